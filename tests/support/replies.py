"""The replies of providers, and what each must mean to a grader. The stand-in serves them.

They are written after the providers' SDKs and their users' reports; none was recorded.
"""

import json
from dataclasses import dataclass

from gaia_grpc.client import Usage
from tests.support.stand_in import APIS, CORRECT, WRONG, Says

NOTHING, TOKENS, ESTIMATE = "nothing", "tokens", "estimate"
OPENAI = ("openai",)
LATER = {"retry-after": "600"}
HTML = {"content-type": "text/html"}
SPENT = "has reached the account's spending limit"
NO_CREDIT = "has no credit left for the account, or has reached its spending limit"
NO_API = "sent something that is no reply of its API"
MIDWAY = "has failed during its reply"
NO_REPLY = "the model refused, or its reply was cut off"


@dataclass(frozen=True)
class Failure:
    """A reply that brings no mark."""

    says: Says
    reason: str
    """The end of the pause's reason, if all calls get it."""
    pause_s: float | None
    retried: bool = False
    """What happens if only one call gets it."""
    books: str = NOTHING
    apis: tuple = APIS

    def booked(self, grader, *, example_fails):
        """Returns the usage of the attempt: this call and that of the example."""
        if self.books == ESTIMATE:
            return grader.estimate
        calls = 2 if self.books == TOKENS else 0 if example_fails else 1
        return grader.price.usage(*(calls * count for count in Says().tokens))


def error(status, text, pause_s, *, retried=False, books=NOTHING, headers=None, **fields):
    says = Says(status=status, headers=headers or {}, error=fields)
    return Failure(says, f"{text} (HTTP {status})", pause_s, retried, books)


def code(name):
    return {"error_code": name}


FAILURES = {
    "redirect": error(307, "so the base URL is wrong", 300, headers={"location": "/elsewhere"}),
    "rejected": error(400, "rejects the request", 300),
    "spending limit": error(
        400, SPENT, 300, message="You have reached your specified API usage limits."
    ),
    "low credit": error(400, NO_CREDIT, 300, message="Your credit balance is too low."),
    "budget of a gateway": error(400, SPENT, 300, type="budget_exceeded"),
    "account on hold": error(
        400, "disabled the account", 300, details=code("organization_on_hold")
    ),
    "encryption key": error(400, "encryption key", 300, details=code("cmek_key_disabled")),
    "key with 400": error(400, "refuses the key", 300, details=[{"reason": "API_KEY_INVALID"}]),
    "key": error(401, "refuses the key", 300),
    "payment": error(402, "asks for payment", 300),
    "payment for now": error(402, "asks for payment", 600, retried=True, headers=LATER),
    "forbidden": error(403, "to use the model", 300),
    "unknown model": error(404, "or the base URL is wrong", 300),
    "request timeout": error(408, "timed out", 90, retried=True, books=ESTIMATE),
    "conflict": error(409, "reports a conflict", None, retried=True),
    "too large": error(413, "rejects the request", 300),
    "rate": error(429, "limits the rate", 600, retried=True, headers=LATER),
    "rate in ms": error(
        429, "limits the rate", 2.5, retried=True, headers={"retry-after-ms": "2500", **LATER}
    ),
    "rate called quota": error(
        429,
        "limits the rate",
        None,
        retried=True,
        message="Over quota; check your billing details.",
    ),
    "tier's limit": error(429, SPENT, 300, details=code("enforced_spend_limit_reached")),
    "contract's limit": error(429, SPENT, 300, details=code("contract_spend_limit_reached")),
    "project's limit": error(429, SPENT, 300, code="project_spend_limit_exceeded"),
    "no credit": error(429, NO_CREDIT, 300, type="insufficient_quota"),
    "failed": error(500, "has failed", None, retried=True),
    "bad gateway": Failure(
        Says(status=502, body="<html>", headers=HTML), "has failed (HTTP 502)", None, retried=True
    ),
    "unavailable": error(503, "is unavailable", 600, retried=True, headers=LATER),
    "gateway timeout": error(504, "timed out at a gateway", 90, retried=True, books=ESTIMATE),
    "proxy timeout": error(524, "timed out at a gateway", 90, retried=True, books=ESTIMATE),
    "overloaded": error(529, "is overloaded", None, retried=True),
    "error with 200": Failure(
        Says(body='{"error": {"code": 502}}'), "has failed", None, retried=True, apis=OPENAI
    ),
    "failed midway": Failure(Says('{"p1": tr', end="error"), MIDWAY, 90, True, ESTIMATE, OPENAI),
    "out of resources": Failure(
        Says("", end="insufficient_system_resource"), MIDWAY, 90, True, ESTIMATE, OPENAI
    ),
    "filtered": Failure(Says(end="content_filter"), NO_REPLY, 90, books=TOKENS, apis=OPENAI),
    "context full": Failure(Says(end="model_length"), NO_REPLY, 90, books=TOKENS, apis=OPENAI),
    "dropped": Failure(Says(end="drop"), "broke the connection", 90, True, ESTIMATE),
    "page": Failure(Says(body="<html>Pixies</html>", headers=HTML), NO_API, 90, True, ESTIMATE),
    "no JSON": Failure(Says(body="Pixies"), NO_API, 90, True, ESTIMATE),
    "empty": Failure(Says(body="{}"), NO_API, 90, True, ESTIMATE),
    "refusal": Failure(Says(end="refusal"), NO_REPLY, 90, books=TOKENS),
    "cut": Failure(Says(CORRECT, end="cut"), NO_REPLY, 90, books=TOKENS),
    "invalid": Failure(Says("Pixies"), "is not the JSON asked for", 90, books=TOKENS),
}


@dataclass(frozen=True)
class Success:
    """A reply with the mark `WRONG`."""

    says: Says
    tokens: tuple | None = Says().tokens
    """The billed ones; None if the reply does not tell."""
    apis: tuple = APIS

    def booked(self, grader) -> Usage:
        return grader.estimate if self.tokens is None else grader.price.usage(*self.tokens)


def thought(tokens, **usage):
    return Says(usage={"completion_tokens_details": {"reasoning_tokens": tokens}, **usage})


SUCCESSES = {
    "plain": Success(Says()),
    "fenced": Success(Says(f"```json\n{json.dumps(WRONG)}\n```\n")),
    "thinking in the text": Success(Says(f"<think>\n{{so}}\n</think>\n\n{json.dumps(WRONG)}")),
    "ended by eos": Success(Says(end="eos"), apis=OPENAI),
    "ended without a reason": Success(Says(end=None), apis=OPENAI),
    "in parts": Success(Says(in_parts=True), apis=OPENAI),
    "thinking in the reply's tokens": Success(thought(30, total_tokens=550), apis=OPENAI),
    "thinking only in the total": Success(Says(usage={"total_tokens": 1_450}), (500, 950), OPENAI),
    "thinking only in the details": Success(thought(900), (500, 950), OPENAI),
    "thinking in both": Success(thought(900, total_tokens=1_450), (500, 950), OPENAI),
    "no usage": Success(Says(tokens=None), None),
    "negative usage": Success(Says(tokens=(-1, 5)), None),
    "absurd usage": Success(Says(tokens=(10**15, 5)), None),
}

INVALID = Says(status=400, error={"param": None})
NO_STORE = {
    "Gemini": Says(status=400, error={"message": 'Unknown name "store": Cannot find field.'}),
    "Mistral": Says(status=422, error={"type": "extra_forbidden", "loc": ["body", "store"]}),
    "Azure": Says(status=400, error={"message": "Unrecognized request argument supplied: store"}),
}
DIALECTS = {
    "OpenAI": ({}, {"store", "max_tokens", "temperature"}),
    "OpenAI, reasoning": (
        {"max_tokens": Says(status=400, error={"param": "max_tokens"}), "temperature": INVALID},
        {"store", "max_completion_tokens"},
    ),
    "LiteLLM, reasoning": ({"temperature": INVALID}, {"store", "max_completion_tokens"}),
    "Gemini": ({"store": NO_STORE["Gemini"]}, {"max_tokens", "temperature"}),
    "Azure, old and reasoning": (
        {"max_tokens": INVALID, "store": NO_STORE["Azure"]},
        {"max_completion_tokens"},
    ),
    "Mistral": (
        {"store": NO_STORE["Mistral"], "max_completion_tokens": Says(status=422)},
        {"max_tokens", "temperature"},
    ),
}
"""By server with OpenAI's API: how it refuses fields, and the optional fields that it must get."""

"""Calls of the OpenAI and Anthropic SDKs as steps, with a fake provider."""

import asyncio
import json
import subprocess
import sys
from dataclasses import dataclass
from datetime import date
from http.client import parse_headers
from importlib import import_module
from io import BytesIO
from typing import TypeVar
from urllib.error import HTTPError

import httpx2
import openai
import pytest
from openai.types.chat import ChatCompletion, ParsedChatCompletion
from pydantic import BaseModel

from gaia_grpc.app import App, retrying, step
from gaia_grpc.client._typed.values._step_errors import load_error, store_error
from gaia_grpc.client._typed.values._step_values import StepCodec

# The SDKs cause these warnings themselves, in `parse` and `to_dict`.
pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:Pydantic serializer warnings")]
T = TypeVar("T", bound=BaseModel)
ASK = {"model": "m", "max_tokens": 9, "messages": [{"role": "user", "content": "Mark this"}]}
INPUT = {"model": "m", "input": "Mark this"}
TEXT = '{"points": 3, "day": "2026-01-02"}'
CALL = {"id": "1", "type": "function", "function": {"name": "Mark", "arguments": TEXT}}
MESSAGE = {"role": "assistant", "content": TEXT, "tool_calls": [CALL]}
RESPONSES = {
    "completions": {
        "object": "chat.completion",
        "created": 1,
        "choices": [{"index": 0, "finish_reason": "stop", "message": MESSAGE}],
    },
    "responses": {
        "output": [{"type": "message", "content": [{"type": "output_text", "text": TEXT}]}]
    },
    "embeddings": {"data": [{"index": 0, "object": "embedding", "embedding": [0.1, 1]}]},
    "messages": {
        "type": "message",
        "role": "assistant",
        "content": [
            {"type": "text", "text": TEXT},
            {"type": "tool_use", "id": "1", "name": "find", "input": {"b": 1, "a": 2}},
        ],
        "usage": {"input_tokens": 1, "output_tokens": 2},
    },
}
NONSTANDARD = {"service_tier": "on_demand", "stop_reason": "new", "id": 7, "usage": {"queue": 1}}


class Mark(BaseModel):
    points: int
    day: date


@dataclass
class Answer:
    day: date
    response: ChatCompletion


class Provider:
    def __init__(self, fields, status=200):
        self.fields, self.status, self.calls = fields, status, 0
        transport = httpx2.MockTransport(self.respond)
        options = {"base_url": "http://127.0.0.1:9", "api_key": "dummy", "max_retries": 0}
        self.blocking = openai.OpenAI(**options, http_client=httpx2.Client(transport=transport))
        options["http_client"] = httpx2.AsyncClient(transport=transport)
        self.openai = openai.AsyncOpenAI(**options)
        self.chat = self.openai.chat.completions
        # Its import takes seconds, which each process that only collects this file would pay.
        self.messages = import_module("anthropic").AsyncAnthropic(**options).messages

    def respond(self, request):
        self.calls += 1
        body = {"id": "1", "model": "m", **RESPONSES[request.url.path.rpartition("/")[2]]}
        headers = {
            "x-request-id": "r",
            "request-id": "r",
            "retry-after": "7",
            "set-cookie": "dummy",
        }
        return httpx2.Response(self.status, json=body | self.fields, headers=headers)

    async def ask(self) -> ChatCompletion:
        return await self.chat.create(**ASK)

    async def answer(self) -> list[Answer]:
        return [Answer(date.min, await self.ask())]

    async def parse(self) -> ParsedChatCompletion[Mark]:
        return await self.chat.parse(**ASK, response_format=Mark)

    async def extract(self, schema: type[T]) -> T:
        return (await self.chat.parse(**ASK, response_format=schema)).choices[0].message.parsed


STEPS = {
    "create": lambda at: step("a", at.chat.create, **ASK),
    "blocking": lambda at: step("a", at.blocking.chat.completions.create, **ASK),
    "lambda": lambda at: step("a", lambda: at.chat.create(**ASK)),
    "parse": lambda at: step("a", at.chat.parse, **ASK, response_format=Mark),
    "tools": lambda at: step(
        "a", at.chat.parse, **ASK, tools=[openai.pydantic_function_tool(Mark)]
    ),
    "responses": lambda at: step("a", at.openai.responses.create, **INPUT),
    "responses.parse": lambda at: step("a", at.openai.responses.parse, **INPUT, text_format=Mark),
    "embeddings": lambda at: step("a", at.openai.embeddings.create, **INPUT),
    "messages": lambda at: step("a", at.messages.create, **ASK),
    "messages.parse": lambda at: step("a", at.messages.parse, **ASK, output_format=Mark),
    "wrapper": lambda at: step("a", at.ask),
    "wrapper of parse": lambda at: step("a", at.parse),
    "dataclass": lambda at: step("a", at.answer),
    "generic helper": lambda at: step("a", at.extract, Mark),
}


@pytest.mark.parametrize("fields", [{}, NONSTANDARD], ids=["standard", "nonstandard"])
@pytest.mark.parametrize("name", STEPS)
async def test_each_run_gets_the_response_of_one_call(name, fields, caplog):
    provider, seen, store = Provider(fields), [], {}
    expected = await STEPS[name](Provider(fields))

    @App().task("ask")
    async def ask(_: None) -> None:
        seen.append(await STEPS[name](provider))

    await ask.local(None, store)
    await ask.local(None, store)
    assert (seen, provider.calls) == ([expected, expected], 1)
    assert "unchanged" not in caplog.text
    if hasattr(expected, "to_dict"):  # what the SDK would send in the next request
        assert seen[1].to_dict() == expected.to_dict()
        assert seen[1]._request_id == "r"


def test_a_new_worker_that_has_only_imported_the_sdks_reads_the_responses():
    names = ["tools", "responses", "embeddings", "messages"]
    responses = [asyncio.run(STEPS[name](Provider(NONSTANDARD))) for name in names]
    responses[0].choices[0].message.tool_calls[0].function.parsed_arguments = None
    program = (
        f"import anthropic, json, openai, {StepCodec.__module__} as values\n"
        "print([each.to_dict() for each in values.StepCodec(int).load(json.loads(input()))])"
    )
    entry = json.dumps(StepCodec(int).store(responses))
    printed = subprocess.check_output([sys.executable, "-c", program], input=entry, text=True)
    assert printed.strip() == str([each.to_dict(warnings=False) for each in responses])


@pytest.mark.parametrize(("name", "sdk"), [("create", "openai"), ("messages", "anthropic")])
async def test_a_flow_catches_the_same_error_after_a_wait(name, sdk):
    provider, seen, store, app = Provider({"error": {"code": "quota"}}, 429), [], {}, App()

    @app.task("child")
    async def child(_: None) -> None: ...

    @app.flow("flow")
    async def flow(_: None) -> None:
        try:
            await STEPS[name](provider)
        except import_module(sdk).RateLimitError as error:
            wait = error.response.headers.get("Retry-After")
            seen.append((error.status_code, wait, error.request_id, error.body, repr(error)))
            seen[-1] += (type(error), error.response.text, error.response.json())
        await child.map("wait", [None])

    await flow.local(None, store)
    assert (seen[1], seen[1][:3], provider.calls) == (seen[0], (429, "7", "r"), 1)
    assert b"dummy" not in store["checkpoint"]


async def with_httpx(provider):
    client = httpx2.Client(transport=httpx2.MockTransport(provider.respond))
    client.get("http://127.0.0.1:9/messages").raise_for_status()


async def with_urllib(provider):
    headers = parse_headers(BytesIO(b"Retry-After: 7\r\n\r\n"))
    with HTTPError("http://127.0.0.1:9", provider.status, "busy", headers, BytesIO()) as error:
        raise error


async def with_an_agent(provider):
    client = import_module("pydantic_ai.providers.openai").OpenAIProvider
    model = import_module("pydantic_ai.models.openai").OpenAIChatModel
    agent = import_module("pydantic_ai").Agent
    await agent(model("m", provider=client(openai_client=provider.openai))).run("Mark this")


@pytest.mark.parametrize(
    "call", [STEPS["create"], STEPS["messages"], with_httpx, with_urllib, with_an_agent]
)
async def test_retrying_finds_the_delay_in_the_error_of_each_library(call):
    with pytest.raises(Exception, match="429") as raised:
        await call(Provider({"error": {"code": "quota"}}, 429))
    assert retrying(call).delay_s(raised.value, tries=1) == 7


async def test_the_error_for_a_truncated_response_keeps_its_completion():
    choice = {"finish_reason": "length", "message": {"content": "word " * 4_000}}
    with pytest.raises(openai.LengthFinishReasonError) as raised:
        await Provider({"choices": [choice], "usage": {"total_tokens": 9}}).parse()
    assert load_error(store_error(raised.value)).completion == raised.value.completion

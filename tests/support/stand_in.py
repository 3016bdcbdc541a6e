"""A stand-in for a provider of language models, on loopback. It speaks both APIs."""

import json
import threading
from contextlib import suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from gaia_grpc.cli.workers import choices
from gaia_grpc.grading.model import ModelGrader, Price
from gaia_grpc.grading.providers import PROVIDERS, Endpoint
from tests.support.patience import PATIENCE_S

APIS = ("anthropic", "openai")
KEY = "dummy-key-4711"
PRICE = Price(2.0, 10.0)
WRONG = {"p1": False, "unsure": False, "hint": "Think of the air."}
CORRECT = {"p1": True, "unsure": False, "hint": ""}


@dataclass
class Says:
    """What the stand-in does with one call."""

    mark: object = field(default_factory=lambda: WRONG)
    """The model's reply: a text, or what becomes JSON."""
    status: int = 200
    headers: dict = field(default_factory=dict)
    error: dict = field(default_factory=dict)
    """More fields of an error."""
    body: str | None = None
    """Replaces the whole reply of the API."""
    end: str = "done"
    """Or `cut`, `refusal`, and `drop`, which closes the connection instead.

    With OpenAI's API, any other value is the `finish_reason`."""
    tokens: tuple | None = (500, 50)
    usage: dict = field(default_factory=dict)
    """More fields of the usage."""
    in_parts: bool = False
    """Whether the content of OpenAI's API is a list."""
    gate: threading.Event | None = None
    """The reply waits for it."""


@dataclass
class Call:
    path: str
    headers: dict
    body: dict
    says: Says

    @property
    def prompt(self):
        return self.body["messages"][-1]["content"]


class StandIn:
    """Answers each call by the next of `script`, and by `usual` when that is empty.

    Before that it refuses a request with a field of `unknown`, by that field's reply.
    """

    def __init__(self):
        self.script, self.usual, self.calls = [], Says(), []
        self.unknown = {}
        self._server = ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
        self._server.stand_in = self
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        self._thread = threading.Thread(target=self._server.serve_forever, args=(0.005,))

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *error):
        for call in self.calls:
            if call.says.gate:
                call.says.gate.set()
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()

    def base_url(self, api):
        return self.url + ("/v1" if api == "openai" else "")

    def grader(self, api, model="small", timeout_s=PATIENCE_S):
        endpoint = Endpoint(model, self.base_url(api), KEY, timeout_s=timeout_s)
        return ModelGrader(PROVIDERS[api](endpoint), PRICE)

    def options(self, api, model="small"):
        """Those of `gaia worker`; the key comes from `environment`."""
        return ["--model", f"{api}:{model}", "--base-url", self.base_url(api), "--price", "2,10"]


def seal(monkeypatch):
    """Leaves only a dummy key, and no way to a real provider."""
    monkeypatch.setattr(choices, "ANTHROPIC_URL", "http://127.0.0.1:1")
    for kind in PROVIDERS.values():
        monkeypatch.setenv(kind.key_variable, KEY)
        monkeypatch.delenv(f"{kind.package.upper()}_BASE_URL", raising=False)


class _Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        owner = self.server.stand_in
        request = self.rfile.read(int(self.headers["content-length"])).decode()
        says = next((owner.unknown[at] for at in json.loads(request) if at in owner.unknown), None)
        says = says or (owner.script.pop(0) if owner.script else owner.usual)
        headers = {name.lower(): value for name, value in self.headers.items()}
        owner.calls.append(Call(self.path, headers, json.loads(request), says))
        if says.gate:
            says.gate.wait(PATIENCE_S)
        if says.end == "drop":
            return
        if says.status != 200:  # as careless as a server can be
            error = {"type": "error", "message": f"{request} {headers}", **says.error}
            reply = {"type": "error", "error": error}
        else:
            reply = _message(says) if self.path.endswith("/messages") else _completion(says)
        body = (json.dumps(reply) if says.body is None else says.body).encode()
        with suppress(OSError):  # the caller has given up
            self.send_response(says.status)
            sent = {"content-type": "application/json", "content-length": len(body), **says.headers}
            for name, value in sent.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *arguments):
        pass


def _text(says):
    return says.mark if isinstance(says.mark, str) else json.dumps(says.mark)


def _message(says):
    thinking = {"type": "thinking", "thinking": "Let me see.", "signature": "x"}
    return {
        "type": "message",
        "role": "assistant",
        "content": [thinking, {"type": "text", "text": _text(says)}],
        "stop_reason": {"done": "end_turn", "cut": "max_tokens", "refusal": "refusal"}[says.end],
        "usage": says.tokens and {"input_tokens": says.tokens[0], "output_tokens": says.tokens[1]},
    }


def _completion(says):
    said = {"content": _text(says)}
    if says.end == "refusal":
        said = {"content": None, "refusal": "No."}
    elif says.in_parts:
        thinking = {"type": "thinking", "thinking": [{"type": "text", "text": "Let me see."}]}
        said = {"content": [thinking, {"type": "text", "text": _text(says)}]}
    reason = {"done": "stop", "refusal": "stop", "cut": "length"}.get(says.end, says.end)
    choice = {"message": said, "finish_reason": reason}
    usage = says.tokens and {"prompt_tokens": says.tokens[0], "completion_tokens": says.tokens[1]}
    return {"object": "chat.completion", "choices": [choice], "usage": usage and usage | says.usage}

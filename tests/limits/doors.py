"""The doors and the socket as targets for fuzzing: the ASGI app in this process, and a real peer.

An input is the query, lines of headers, an empty line, and the body. The path is fixed, and no
caller is an operator, so no input reaches a call that makes the peer connect to something.
"""

import asyncio
import gzip
import json
import socket
import time
from collections.abc import Iterator
from contextlib import AsyncExitStack, contextmanager
from functools import partial
from pathlib import Path
from unittest import mock

from gaia.metrics.v1.metrics_pb2 import PublishMetricsRequest
from google.protobuf.json_format import ParseDict
from structlog.testing import capture_logs

from gaia_grpc.testing import Cluster
from gaia_grpc.web.access import load_tokens
from gaia_grpc.web.app import create_app
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.doors import holders
from gaia_grpc.web.signin.config import DoorsConfig, Platform, Provider
from gaia_grpc.web.site import open_site
from tests.limits.readers import BATCH, STATEMENT, Target
from tests.support.doors import PUBLISH

ANSWERS = "/api/gaia.answer.v1.AnswerService"
WHO = {"studentId": "ana", "classroomId": "5b", "appName": "math"}
ANSWER = {**WHO, "questionId": "q1", "text": "light", "answerKey": "k1"}
JSON = "application/json"
MESSAGES = (
    {"type": "subscribe", "topic": "lesson", "classroom_id": "5b", "at_ms": 1},
    {"type": "subscribe", "topic": "alerts", "classroom_id": "5b"},
    {"type": "act", "do": "put_seats", "classroom_id": "5b", "student_ids": ["ana", ""]},
    {
        "type": "act",
        "do": "intervene",
        "student_id": "ana",
        "teacher_id": "kim",
        "kind": "guidance",
    },
    {"type": "act", "do": "snooze", "alert_id": "a-1", "teacher_id": "kim", "seconds": 60},
    {"type": "act", "do": "export_lessons", "classroom_id": "5b", "time_zone": "UTC", "end_ms": 5},
)


def request(body: object, kind: str = JSON, query: str = "", *headers: str) -> bytes:
    head = "\n".join((query, f"content-type: {kind}", *headers))
    return f"{head}\n\n".encode() + (body if isinstance(body, bytes) else json.dumps(body).encode())


class Web:
    """Calls the app as its server would, and fails if the app reports a bug."""

    def __init__(self, runner: asyncio.Runner, app) -> None:
        self._runner = runner
        self._app = app

    def ask(self, method: str, path: str, token: str, data: bytes) -> tuple[int, bytes]:
        head, _, body = data.partition(b"\n\n")
        query, *lines = head.split(b"\n")
        pairs = (line.partition(b":") for line in lines)
        headers = [(name.lower(), value.strip()) for name, _, value in pairs]
        # The server checks the length, and lets no control character into a header.
        headers = [
            (name, bytes(each for each in value if 32 <= each != 127))
            for name, value in headers
            if name != b"content-length"
        ]
        if token:
            headers.append((b"authorization", f"Bearer {token}".encode()))
        scope = {"type": "http", "method": method, "path": path, "query_string": query}
        sent = self._call(scope, headers, [{"type": "http.request", "body": body}])
        assert not any(b"\n" in value or b"\r" in value for _, value in sent[0]["headers"])
        assert sent[0]["status"] != 500, sent
        return sent[0]["status"], b"".join(each.get("body", b"") for each in sent)

    def talk(self, token: str, data: bytes, times: int = 1) -> dict:
        """Sends a hello and a message; returns the first answer after the welcome."""
        hello = json.dumps({"type": "hello", "token": token})
        texts = (hello, *[data.decode(errors="replace")] * times)
        messages = [{"type": "websocket.receive", "text": text} for text in texts]
        scope = {"type": "websocket", "path": "/ws", "query_string": b""}
        sent = self._call(scope, [], [{"type": "websocket.connect"}, *messages])
        return json.loads(sent[2]["text"].encode()) if sent[2:] else sent[-1]

    def _call(self, scope: dict, headers: list, messages: list[dict]) -> list[dict]:
        sent: list[dict] = []
        answered = asyncio.Event()

        async def receive() -> dict:
            if messages:
                return messages.pop(0)
            await answered.wait()
            return {"type": f"{scope['type']}.disconnect", "code": 1000}

        async def send(message: dict) -> None:
            sent.append(message)
            # After the accept and the welcome; a heartbeat ends a message that gets no answer.
            if scope["type"] == "websocket" and len(sent) > 2:
                answered.set()

        known = {"headers": headers, "state": {}, "client": ("127.0.0.1", 1), "scheme": "http"}
        with capture_logs() as logs:
            self._runner.run(self._app({**scope, **known}, receive, send))
        assert not [each for each in logs if each["event"] in ("door_failed", "socket_failed")], (
            logs
        )
        return sent


@contextmanager
def door_targets(folder: Path) -> Iterator[dict[str, Target]]:
    """Yields the targets. The provider and the LMS are a port of this process that refuses."""
    tokens = load_tokens(folder / "tokens.json")
    with socket.socket() as nobody, asyncio.Runner() as runner:
        nobody.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{nobody.getsockname()[1]}"
        stack = AsyncExitStack()
        try:
            web = Web(runner, runner.run(_start(stack, folder, url, tokens)))
            yield _targets(web, url, tokens)
        finally:
            runner.run(stack.aclose())


async def _start(stack: AsyncExitStack, folder: Path, url: str, tokens):
    stack.enter_context(mock.patch.object(holders, "CALLS_A_SECOND", 1_000_000))
    stack.enter_context(mock.patch.object(holders, "POINTS_A_SECOND", 1e12))
    stack.enter_context(mock.patch.object(holders, "SOURCES_AN_HOUR", 1_000_000))
    cluster = await stack.enter_async_context(Cluster(1))
    async with cluster.client() as client:
        await client.classrooms.put("5b", teacher_ids=["kim"], student_ids=["ana"])
        await client.questions.put("5b", "q1", "What do plants need?", ["light"])
    doors = DoorsConfig(
        public_url="http://127.0.0.1",
        provider=Provider(url, "gaia", "dummy"),
        platforms=(Platform("lms", url, "c", ("1",), url, url, url, {}),),
        key_file=folder / "key.pem",
    )
    config = WebConfig(cluster.addresses, "127.0.0.1:0", doors=doors)
    return create_app(await stack.enter_async_context(open_site(config, tokens)))


def _targets(web: Web, url: str, tokens) -> dict[str, Target]:
    def door(path: str, token: str, *seeds: bytes, method: str = "POST") -> Target:
        return Target(partial(web.ask, method, path, token), seeds)

    pass_ = json.loads(web.ask("POST", "/passes", tokens.app, request(WHO))[1])["pass"]
    metrics = {"batches": [BATCH]}
    binary = ParseDict(metrics, PublishMetricsRequest()).SerializeToString()
    publish = (
        request(metrics, JSON, "", "connect-timeout-ms: 5000", "connect-protocol-version: 1"),
        request(binary, "application/proto"),
        request(b"\0%b%b" % (len(binary).to_bytes(4), binary), "application/grpc-web+proto"),
        request(gzip.compress(binary, mtime=0), "application/proto", "", "content-encoding: gzip"),
    )
    statement = {**STATEMENT, "timestamp": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
    part = b"--b\r\nContent-Type: application/json\r\n\r\n%b\r\n--b--"
    statements = (
        request([statement]),
        request(statement, JSON, f"statementId={STATEMENT['id']}"),
        request(part % json.dumps(statement).encode(), "multipart/mixed; boundary=b"),
    )
    form = "application/x-www-form-urlencoded"
    login = request(f"iss={url}&client_id=c&login_hint=1&lti_message_hint=2".encode(), form)
    state = web.ask("POST", "/lti/login", "", login)[1].split(b'name="state" value="')[1]
    launch = b"state=%b&id_token=eyJhbGciOiJSUzI1NiJ9.e30.AA" % state.partition(b'"')[0]
    browser = (
        "cookie: gaia-signin=a; b=c",
        "accept-language: de-DE,en;q=0.5",
        "x-forwarded-prefix: /a",
    )
    given = (f"authorization: Bearer {pass_}", "gaia-school: oak")
    return {
        "publish": door(PUBLISH, tokens.app, *publish),
        "publish with a pass": door(PUBLISH, pass_, *publish),
        "credential": door(
            PUBLISH,
            "",
            request(metrics, JSON, "", *given),
            request(metrics, JSON, "", "authorization: Basic bWF0aDp4"),
        ),
        "answer": door(f"{ANSWERS}/SubmitAnswer", pass_, request(ANSWER)),
        "passes": door("/passes", tokens.app, request({**WHO, "lifetimeS": 60})),
        "statements": door("/xapi/class/5b/statements", tokens.app, *statements),
        "statements with a pass": door("/xapi/statements", pass_, *statements),
        "lti login": door("/lti/login", "", login),
        "lti launch": door("/lti/launch", "", request(launch, form, "", *browser)),
        "lti choose": door(
            "/lti/choose", "", request(b"choice=%b" % state.partition(b'"')[0], form)
        ),
        "lti board": door("/lti/board", "", request(b"ticket=%b" % state.partition(b'"')[0], form)),
        # No secret is right, so nothing is fetched from the address in an input.
        "lti register": door(
            "/lti/register/secret",
            "",
            request(b"", form, f"openid_configuration={url}&registration_token=1", *browser),
            method="GET",
        ),
        "sign-in": door(
            "/signin/done", "", request(b"", form, "code=1&state=2", *browser), method="GET"
        ),
        "socket": Target(
            partial(web.talk, tokens.teacher),
            [json.dumps({"id": "1", **each}).encode() for each in MESSAGES],
        ),
    }

"""/api/ of a secure cluster with real clients: connect-web in Chromium, `buf curl` and curl."""

import asyncio
import base64
import gzip
import json
import shutil
import struct
import subprocess
import sys
import zlib
from pathlib import Path

import grpc
import pytest
import pytest_asyncio
from gaia.access.v1 import access_pb2
from gaia.task.v1 import task_pb2
from google.protobuf import json_format
from google.protobuf.message_factory import GetMessageClass
from google.rpc import error_details_pb2, status_pb2

from gaia_grpc.client.rpc_errors import to_gaia_error
from gaia_grpc.services.registry import SERVICES
from gaia_grpc.web.doors.gateway import LEFT_OUT, PACKAGES, public_methods
from tests.services.test_callers import CLOSED
from tests.support.doors import PUBLISH, Chunks, batch, fetch, open_doors
from tests.support.node import run_tool
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few
from tests.web.lesson import app_site
from tools.benchmarks.figures import peak_resident_mb

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

BUF = str(Path(sys.executable).with_name("buf"))
METHODS = dict(public_methods())
TASKS = "/gaia.task.v1.TaskService/"
ENQUEUE = f"/api{TASKS}EnqueueTask"
REQUESTS = {
    "SubscribeAlerts": {"fromNow": True},
    "WatchClassroom": {"classroomId": "5b"},
    "WatchAnswers": {"classroomId": "5b"},
    "GetClassroom": {"classroomId": "5b"},
    "GetTask": {"taskId": "t-999999999999"},
    "PublishMetrics": batch(studentId="ana", appName="math"),
}
"""Other RPCs get an empty request, which many refuse."""
ENCODINGS = ("json", "binary", "grpc-web")
SECRET = "Ana-Lena-wrote-this"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def doors():
    async with open_doors(secure=True) as doors:
        doors.app = await doors.add_class("5b", "ana")
        yield doors
    assert SECRET not in doors.web.output


@pytest.fixture(scope="module")
def schema(tmp_path_factory):
    """Each call of `buf` would otherwise compile the `.proto` files again."""
    image = tmp_path_factory.mktemp("schema") / "image.binpb"
    subprocess.run([BUF, "build", "-o", image], cwd=ROOT, check=True, timeout=PATIENCE_S)
    return image


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def call(doors, schema, tmp_path_factory):
    """Calls an RPC by connect-web, from a page of another site."""
    pytest.importorskip("playwright.async_api")
    from tests.web.browser import open_browser

    folder = tmp_path_factory.mktemp("connect-web")
    plugin = {"local": "protoc-gen-es", "out": str(folder), "opt": "target=js", "strategy": "all"}
    template = {"version": "v2", "plugins": [plugin]}
    inner = [f"--exclude-path=gaia/{name}" for name in ("command", "raft")]
    run_tool(BUF, "generate", schema, "--template", json.dumps(template), *inner, cwd=ROOT)
    (folder / "services.js").write_text(
        "".join(
            f'export {{ {name.title()}Service }} from "./gaia/{name}/v1/{name}_pb.js";\n'
            for name in PACKAGES
        )
    )
    shutil.copy(Path(__file__).with_name("connect_client.js"), folder)
    script = run_tool("esbuild", "connect_client.js", "--bundle", cwd=folder)
    with app_site() as (origin, files):
        files["/client.js"] = "text/javascript", script
        files["/"] = "text/html", '<script src="/client.js"></script>'
        async with open_browser() as browser:
            page = await browser.new_page()
            await page.goto(origin)

            async def call(encoding, path, request, token=doors.operator_token):
                url = f"{doors.web.origin}/api"
                given = {"encoding": encoding, "path": path, "request": request, "token": token}
                return await page.evaluate("(given) => call(given)", {"url": url, **given})

            yield call


async def over_grpc(doors, path, fields):
    """Returns the code and the reason that the same request gets from a peer itself."""
    method = METHODS[path]
    request = json_format.ParseDict(fields, GetMessageClass(method.input_type)())
    channel = doors.client.peer().channel
    make = channel.unary_stream if method.server_streaming else channel.unary_unary
    token = (("authorization", f"Bearer {doors.operator_token}"),)
    rpc = make(path)(request.SerializeToString(), metadata=token, timeout=PATIENCE_S)
    try:
        await (rpc.read() if method.server_streaming else rpc)
    except grpc.aio.AioRpcError as error:
        return error.code().value[0], to_gaia_error(error).instance_reason
    finally:
        rpc.cancel()
    return 0, None


def detail(outcome, kind):
    return kind.FromString(bytes(outcome["details"][kind.DESCRIPTOR.full_name]))


async def test_every_rpc_is_served_or_left_out_by_name():
    public = {
        f"/{service.full_name}/{method.name}"
        for service in SERVICES.values()
        for method in service.methods
    }
    assert public == METHODS.keys() | LEFT_OUT.keys()
    assert not any(method.client_streaming for method in METHODS.values())


async def test_connect_web_gets_from_every_rpc_what_grpc_gets(doors, call):
    answered, task = set(), (await doors.client.tasks.enqueue("tutor")).task
    requests = {**REQUESTS, "WatchOutput": {"taskId": task.task_id}}
    for place, (path, method) in enumerate(METHODS.items()):
        request = requests.get(method.name, {})
        expected = await over_grpc(doors, path, request)
        # Unary RPCs share their code, so in CI they take turns in the encodings.
        in_turn = ENCODINGS[place % 3 :] + ENCODINGS[: place % 3]
        for encoding in ENCODINGS if method.server_streaming else few(in_turn, 1):
            outcome = await call(encoding, path, request)
            assert (outcome["code"], outcome.get("reason")) == expected, (path, encoding, outcome)
            if outcome["code"]:
                assert detail(outcome, error_details_pb2.ErrorInfo).reason == expected[1]
            else:
                answered.add(path)
    assert {path for path, method in METHODS.items() if method.server_streaming} < answered


@pytest.mark.parametrize("encoding", ENCODINGS)
async def test_connect_web_carries_values_and_details(doors, call, encoding):
    request = {"taskType": "grade", "payload": "AP8=", "studentId": "ana", "requestId": encoding}
    task = (await call(encoding, f"{TASKS}EnqueueTask", request))["answer"]["task"]
    again = (await call(encoding, f"{TASKS}EnqueueTask", request))["answer"]["task"]
    assert (again["taskId"], task["studentId"]) == (task["taskId"], "ana")
    assert (await doors.client.tasks.get(task["taskId"])).task.payload == b"\x00\xff"
    watched = await call(encoding, f"{TASKS}WatchTasks", {"taskId": task["taskId"]})
    assert task["taskId"] in json.dumps(watched["answer"])
    wrong = await call(encoding, f"{TASKS}EnqueueTask", {"taskType": "a b"})
    assert detail(wrong, error_details_pb2.BadRequest).field_violations[0].field == "task_type"
    denied = await call(encoding, f"{TASKS}EnqueueTask", request, doors.app)
    assert (denied["code"], denied["reason"]) == (7, "ROLE")
    assert "Bearer" in (await call(encoding, f"{TASKS}EnqueueTask", {}, ""))["message"]
    for name in ("EnqueueTask", "WatchTasks"):
        nobody = await call(encoding, TASKS + name, {}, "")
        assert (nobody["code"], nobody["reason"]) == (16, "UNAUTHENTICATED")


async def test_a_caller_gets_only_its_rpcs_and_its_tasks_over_http(doors, call):
    token = await doors.add("shop", access_pb2.ROLE_CALLER, task_types=["essay"])
    encoding = ENCODINGS[0]
    for path in sorted(CLOSED & METHODS.keys()):
        assert (await call(encoding, path, {}, token))["reason"] == "ROLE", path
    own = (await call(encoding, f"{TASKS}EnqueueTask", {"taskType": "essay"}, token))["answer"]
    other = (await doors.client.tasks.enqueue("essay")).task
    for task_id, reason in ((own["task"]["taskId"], None), (other.task_id, "NOT_FOUND")):
        outcome = await call(encoding, f"{TASKS}CancelTask", {"taskId": task_id}, token)
        assert outcome.get("reason") == reason


@pytest.mark.parametrize("protocol", ["connect", "grpcweb"])
async def test_buf_curl_calls_and_reads_a_stream(doors, schema, protocol, tmp_path):
    async def curl(path, request):
        process = await asyncio.create_subprocess_exec(
            BUF, "curl", "--schema", schema, "--protocol", protocol, "-d", json.dumps(request),
            "-H", f"Authorization: Bearer {doors.operator_token}", f"{doors.web.origin}/api{path}",
            stdout=asyncio.subprocess.PIPE, stderr=asyncio.subprocess.STDOUT,
            env={"HOME": str(tmp_path)},
        )  # fmt: skip
        return (await process.communicate())[0].decode(), process.returncode

    printed, code = await curl(f"{TASKS}EnqueueTask", {"taskType": "grade"})
    assert (code, json.loads(printed)["task"]["state"]) == (0, "TASK_STATE_PENDING")
    assert (await curl("/gaia.cluster.v1.ClusterService/TakeSnapshot", {}))[1] == 0
    printed, code = await curl("/gaia.cluster.v1.ClusterService/DownloadSnapshot", {})
    assert (code, '"data"' in printed) == (0, True), printed[:500]


@pytest.mark.parametrize(
    "authorization", [None, "", "Bearer", "Bearer  ", "Basic Og==", "Bearer x"]
)
async def test_without_a_token_no_rpc_runs_as_the_web_process(doors, authorization):
    headers = {} if authorization is None else {"Authorization": authorization}
    # An unknown token makes the peer ask its leader, which it does only so often.
    paths = (
        [PUBLISH.removeprefix("/api"), f"{TASKS}GetTask"]
        if authorization == "Bearer x"
        else METHODS
    )
    for path in paths:
        answer = await fetch(doors.web, f"/api{path}", {}, headers=headers)
        assert answer.status == 401, path
        assert answer.headers["Access-Control-Allow-Origin"] == "*"


async def test_the_cluster_audits_the_caller_and_gets_its_headers(doors):
    teacher = await doors.add("kim", access_pb2.ROLE_TEACHER)
    get = "/api/gaia.classroom.v1.ClassroomService/GetClassroom"
    found = await fetch(doors.web, get, {"classroomId": "5b"}, teacher)
    assert found.json["classroom"]["studentIds"] == ["ana"]
    asked = access_pb2.ListAuditEventsRequest(principal_id="kim")
    async with asyncio.timeout(PATIENCE_S):
        while not (await doors.client.call(lambda p: p.access.ListAuditEvents, asked)).events:  # noqa: ASYNC110
            await asyncio.sleep(0.05)

    async def enqueue(**headers):
        request = {"taskType": "grade", "requestId": "same"}
        named = {f"Gaia-{name}": value for name, value in headers.items()}
        return await fetch(doors.web, ENQUEUE, request, doors.operator_token, headers=named)

    ids = [(await enqueue(Client=name)).json["task"]["taskId"] for name in "aba"]
    assert ids[0] == ids[2] != ids[1]
    assert (await enqueue(School="elsewhere")).refusal == (400, "WRONG_CELL")
    assert (await enqueue(Client="ä")).refusal == (400, "INVALID_ARGUMENT")


async def test_a_claim_waits_for_its_task(doors):
    token = doors.operator_token
    register = "/api/gaia.session.v1.SessionService/RegisterSession"
    asked = {"name": "w", "tier": 1, "provider": "p", "maxConcurrentTasks": 1}
    registered = await fetch(doors.web, register, asked, token)
    assert registered.status == 200, registered.body
    claim = {"sessionId": registered.json["session"]["sessionId"], "taskTypes": ["late"]}
    claiming = asyncio.ensure_future(
        fetch(doors.web, f"/api{TASKS}ClaimTasks", {**claim, "wait": "60s"}, token)
    )
    while not claiming.done() and not (await doors.client.tasks.stats()).waiting_claims:  # noqa: ASYNC110
        await asyncio.sleep(0.02)
    await doors.client.tasks.enqueue("late")
    assert (await claiming).json["tasks"][0]["taskType"] == "late"


def envelope(data, flags=0):
    return struct.pack(">BI", flags, len(data)) + data


GZIP = {"Content-Encoding": "gzip"}
BAD = {
    "no JSON": (f'{{"{SECRET}'.encode(), {}, 400, "BAD_JSON"),
    "no text": (b"\xff\xfe\xff", {}, 400, "BAD_JSON"),
    "no object": (b"[1]", {}, 400, "BAD_JSON"),
    "unknown field": ({SECRET: 1}, {}, 400, "BAD_MESSAGE"),
    "lone surrogate": (b'{"\\ud800": 1}', {}, 400, "BAD_MESSAGE"),
    "endless number": (b'{"batches": %s}' % (b"9" * 5_000), {}, 400, "BAD_JSON"),
    "deep nesting": (b'{"batches":' * 100_000, {}, 400, "BAD_JSON"),
    "countless values": (b'{"batches":[%s{}]}' % (b"{}," * 1_000_000), {}, 413, "TOO_LARGE"),
    "5 MiB": (b" " * (5 << 20), {}, 413, "TOO_LARGE"),
    "5 MiB in chunks": (Chunks([b" " * (1 << 20)] * 5), {}, 413, "TOO_LARGE"),
    "bad gzip": (b"no gzip", GZIP, 400, "BAD_GZIP"),
    "cut gzip": (gzip.compress(b"{}")[:-4], GZIP, 400, "BAD_GZIP"),
    "other packing": (b"{}", {"Content-Encoding": "br"}, 415, "ENCODING"),
    "no protobuf": (b"\xff\xff", {"Content-Type": "application/proto"}, 400, "BAD_MESSAGE"),
    "native gRPC": (envelope(b""), {"Content-Type": "application/grpc"}, 415, "CONTENT_TYPE"),
    "a form": (b"a=1", {"Content-Type": "application/x-www-form-urlencoded"}, 415, "CONTENT_TYPE"),
    "bad time": (b"{}", {"Connect-Timeout-Ms": "soon"}, 400, "BAD_HEADER"),
    "other version": (b"{}", {"Connect-Protocol-Version": "2"}, 400, "BAD_HEADER"),
    "no number": (b'{"batches": [{"metrics": [{"value": 1e999}]}]}', {}, 400, "BAD_MESSAGE"),
    "odd header": (b"[", {"Connect-Odd": "\xff"}, 400, "BAD_JSON"),
}


@pytest.mark.parametrize("name", BAD)
async def test_bad_input_gets_a_status_and_a_reason(doors, name):
    body, headers, *refusal = BAD[name]
    for path in (PUBLISH, ENQUEUE):  # the short way and the library's
        answer = await fetch(doors.web, f"{path}?{SECRET}", body, doors.app, headers=headers)
        assert answer.refusal == tuple(refusal), (path, answer.body)
        assert answer.json["message"]
        assert answer.headers["Access-Control-Allow-Origin"] == "*"


async def test_bytes_must_be_base64_but_may_look_like_a_word(doors):
    def enqueue(payload):
        body = {"taskType": "bytes", "payload": payload}
        return fetch(doors.web, ENQUEUE, body, doors.operator_token)

    for payload in ("hello world!", "essay 7", {"essay": 7}, 7):
        answer = await enqueue(payload)
        assert answer.refusal == (400, "BAD_MESSAGE")
        assert "payload is bytes in base64" in answer.json["message"]
    inner = {"calls": [{"request": "hello world!"}]}
    path = "/api/gaia.batch.v1.BatchService/RunBatch"
    answer = await fetch(doors.web, path, inner, doors.operator_token)
    assert "request is bytes in base64" in answer.json["message"]
    for payload, stored in (("test", "test"), ("-_8", "+/8="), ("ZXNz\nYXk=\n", "ZXNzYXk=")):
        task_id = (await enqueue(payload)).json["task"]["taskId"]
        assert (await doors.client.tasks.get(task_id)).task.payload == base64.b64decode(stored)


@pytest.mark.parametrize("form", ["grpc-web+proto", "grpc-web-text"])
async def test_a_refusal_of_grpc_web_has_its_status_in_the_headers(doors, form):
    """The package grpc-web reads no other type of content, and no message after another status."""
    answer = await fetch(doors.web, ENQUEUE, b"", headers={"Content-Type": f"application/{form}"})
    told = [answer.headers[name] for name in ("Content-Type", "Grpc-Status", "Gaia-Reason")]
    assert told == ["application/grpc-web", "16", "UNAUTHENTICATED"]
    assert (answer.status, answer.body) == (200, b"")
    status = status_pb2.Status.FromString(
        base64.b64decode(answer.headers["Grpc-Status-Details-Bin"])
    )
    assert (status.code, len(status.details)) == (16, 1)


async def test_grpc_web_has_a_text_form(doors):
    text = {"Content-Type": "application/grpc-web-text"}
    framed = envelope(task_pb2.EnqueueTaskRequest(task_type="as-text").SerializeToString())
    body = base64.b64encode(framed[:5]) + base64.b64encode(framed[5:])
    answer = await fetch(doors.web, ENQUEUE, body, doors.operator_token, headers=text)
    assert answer.headers["Content-Type"] == "application/grpc-web-text+proto"
    fours = range(0, len(answer.body), 4)  # as the package grpc-web decodes it
    data = b"".join(base64.b64decode(answer.body[at : at + 4], validate=True) for at in fours)
    end = 5 + int.from_bytes(data[1:5])
    assert task_pb2.EnqueueTaskResponse.FromString(data[5:end]).task.task_type == "as-text"
    assert b"grpc-status: 0" in data[end:]
    answer = await fetch(doors.web, ENQUEUE, framed, doors.operator_token, headers=text)
    assert answer.refusal == (200, "BAD_MESSAGE")


async def test_clients_get_the_headers_and_codes_that_they_wait_for(doors):
    for agent, offered in (("curl/8", ["Bearer", 'Basic realm="GAIA"']), ("Mozilla/5", ["Bearer"])):
        answer = await fetch(doors.web, PUBLISH, {}, headers={"User-Agent": agent})
        assert answer.headers.get_all("WWW-Authenticate") == offered
    asking = {"Access-Control-Request-Headers": "authorization,x.trace"}
    allowed = await fetch(doors.web, PUBLISH, method="OPTIONS", headers=asking)
    assert allowed.headers["Access-Control-Allow-Headers"] == "authorization,x.trace"
    packed = await fetch(doors.web, PUBLISH, {}, doors.app, headers={"Content-Encoding": "br"})
    assert packed.json["code"] == "unimplemented"


async def test_a_bomb_is_not_unpacked_beyond_the_limit(doors):
    packer = zlib.compressobj(wbits=31)
    start = packer.compress(b" " * (1 << 20)) + packer.flush(zlib.Z_FULL_FLUSH)
    bomb = start + (packer.compress(b" " * (1 << 20)) + packer.flush(zlib.Z_FULL_FLUSH)) * 500
    before_mb = peak_resident_mb([doors.web.process.pid])
    answer = await fetch(doors.web, PUBLISH, bomb, doors.app, headers=GZIP)
    assert answer.refusal == (413, "TOO_LARGE")
    web = {"Content-Type": "application/grpc-web", "Grpc-Encoding": "gzip"}
    answer = await fetch(doors.web, PUBLISH, envelope(bomb, 1), doors.app, headers=web)
    assert (answer.headers["Gaia-Reason"], b"grpc-status: 8" in answer.body) == ("TOO_LARGE", True)
    assert peak_resident_mb([doors.web.process.pid]) < before_mb + 100


async def test_a_large_packed_body_within_the_limits_arrives(doors):
    metrics = [{"metricType": "keypress", "value": 1}] * 5_000
    body = json.dumps(batch(source="large", studentId="ana", appName="big", metrics=metrics))
    answer = await fetch(doors.web, PUBLISH, gzip.compress(body.encode()), doors.app, headers=GZIP)
    assert answer.json["results"][0]["acceptedCount"] == 5_000


async def test_other_paths_and_methods_are_told_and_never_redirected(doors):
    for path in ("/api", "/api/", f"{PUBLISH}/", *(f"/api{each}" for each in LEFT_OUT)):
        assert (await fetch(doors.web, path, {}, doors.app)).refusal == (404, "NO_METHOD")
    answer = await fetch(doors.web, PUBLISH, None, doors.app, method="GET")
    assert (answer.refusal, answer.headers["Allow"]) == ((405, "METHOD"), "POST")


async def test_each_route_has_its_own_headers(doors):
    asking = {"Origin": "http://localhost", "Access-Control-Request-Headers": "authorization"}
    allowed = await fetch(doors.web, PUBLISH, method="OPTIONS", headers=asking)
    assert (allowed.status, allowed.headers["Access-Control-Max-Age"]) == (204, "7200")
    for path in ("/passes", "/", "/apifoo"):
        answer = await fetch(doors.web, path, method="OPTIONS", headers=asking)
        assert "Access-Control-Allow-Origin" not in answer.headers
        assert ("Content-Security-Policy" in answer.headers) == (path != "/passes")
    script = await fetch(doors.web, "/sdk/v1/gaia.js", method="GET")
    assert script.headers["Cross-Origin-Resource-Policy"] == "cross-origin"
    known = {"If-None-Match": script.headers["ETag"]}
    assert (await fetch(doors.web, "/sdk/v1/gaia.js", method="GET", headers=known)).status == 304
    assert (await fetch(doors.web, "/sdk/v1/../app.py", method="GET")).status == 404

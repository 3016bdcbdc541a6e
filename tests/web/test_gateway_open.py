"""The doors of an open cluster, what they do when processes end, and older set-ups."""

import asyncio
import json
import re
import shutil
import struct
from contextlib import asynccontextmanager

import pytest
import pytest_asyncio

from gaia_grpc.testing import WebProcess
from gaia_grpc.web.doors.gateway import public_methods
from tests.support.doors import PUBLISH, batch, fetch, open_doors
from tests.support.pages import FENCED, ROOT
from tests.support.patience import PATIENCE_S
from tests.web.support import open_socket

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

STATUS = "/api/gaia.cluster.v1.ClusterService/GetStatus"
WATCH = "/api/gaia.cluster.v1.ClusterService/WatchStatus"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def doors():
    async with open_doors(secure=False, peers=3) as doors:
        yield doors


@asynccontextmanager
async def watch(web, token):
    """Yields what returns the next message of a stream in Connect JSON, or its end."""
    reader, writer = await asyncio.open_connection(*web.address.split(":"))
    head = f"POST {WATCH} HTTP/1.1\r\nHost: gaia\r\nAuthorization: Bearer {token}\r\n"
    head += "Content-Length: 7\r\n"
    writer.write(f"{head}Content-Type: application/connect+json\r\n\r\n".encode())
    writer.write(struct.pack(">BI", 0, 2) + b"{}")

    async def read():
        size = int(await reader.readline(), 16)
        return json.loads((await reader.readexactly(size + 2))[5:])

    try:
        async with asyncio.timeout(PATIENCE_S):
            await reader.readuntil(b"\r\n\r\n")
            yield read
    finally:
        writer.close()


async def end_of(read):
    while "status" in (message := await read()):
        continue
    return message["error"]["code"], message["metadata"]["gaia-reason"][0]


async def test_an_open_cluster_has_no_free_door(doors):
    web = doors.web
    for path, _ in public_methods():
        for token in (None, "", "x" * 32):
            assert (await fetch(web, f"/api{path}", {}, token)).status == 401, path
    assert (await fetch(web, STATUS, {}, web.tokens.operator)).json["writable"]
    for token in (web.tokens.teacher, web.app_token):
        assert (await fetch(web, STATUS, {}, token)).refusal == (403, "ROLE")
    sent = batch(studentId="ana", appName="math")
    assert (await fetch(web, PUBLISH, sent, web.tokens.teacher)).status == 403
    assert (await fetch(web, PUBLISH, sent, web.app_token)).status == 200
    ana = await doors.get_pass(web.app_token, "ana", "5b")
    assert (await fetch(web, PUBLISH, batch(), ana)).status == 200
    assert (await fetch(web, STATUS, {}, ana)).refusal == (403, "ROLE")
    async with open_socket(web, web.app_token) as socket:
        assert await socket.closed_with() == 4401


@pytest.mark.parametrize("page", ["docs/apps/http.md", "docs/apps/browsers.md"])
async def test_the_curl_lines_of_the_manual_work(doors, page):
    if not shutil.which("curl"):
        pytest.skip("needs curl")
    blocks = [code for kind, code in FENCED.findall((ROOT / page).read_text()) if kind == "sh"]
    lines = [code for code in blocks if re.search(r"^curl ", code, re.M)]
    assert lines
    for code in lines:
        process = await asyncio.create_subprocess_exec(
            "bash", "-ec", code.replace("127.0.0.1:8080", doors.web.address),
            stdout=asyncio.subprocess.PIPE,
            env={
                "PATH": "/usr/bin:/bin",
                "OPERATOR": doors.web.tokens.operator,
                "APP": doors.web.app_token,
                "PASS": await doors.get_pass(doors.web.app_token, "ana", "5b"),
            },
        )  # fmt: skip
        printed = json.loads((await process.communicate())[0])
        assert printed.keys() & {"task", "pass", "results"}, (code, printed)


async def test_a_read_only_secret_file_of_0_2_0_serves_pages_and_doors(doors, tmp_path):
    old = json.dumps({"teacher": "t" * 32, "operator": "o" * 32})
    file = tmp_path / "tokens.json"
    file.write_text(old)
    file.chmod(0o400)
    with await asyncio.to_thread(WebProcess, doors.cluster.addresses, file) as web:
        async with open_socket(web, "t" * 32) as socket:
            assert (await socket.receive("welcome"))["role"] == "teacher"
        [app] = re.findall(r"^apps .* token (\S+)$", web.output, re.M)
        sent = batch(source="old", studentId="ben", appName="math")
        assert (await fetch(web, PUBLISH, sent, app)).status == 200
        foreign = await doors.get_pass(doors.web.app_token, "ben", "5b")
        assert (await fetch(web, PUBLISH, batch(), foreign)).refusal == (401, "PASS_INVALID")
    assert (file.read_text(), list(tmp_path.iterdir())) == (old, [file])


async def test_a_web_process_that_stops_tells_its_streams_and_waiting_calls(doors):
    with await doors.start_web() as web:
        async with watch(web, doors.operator_token) as read:
            await read()
            await doors.client.locks.acquire("held", owner="other", lease=600)
            wanted = {"name": "held", "holder": "web", "wait": "60s"}
            acquire = "/api/gaia.lock.v1.LockService/AcquireLock"
            waiting = asyncio.ensure_future(fetch(web, acquire, wanted, doors.operator_token))
            while not waiting.done() and not (await doors.client.locks.get("held")).lock.waiting:  # noqa: ASYNC110
                await asyncio.sleep(0.02)
            stopping = asyncio.ensure_future(asyncio.to_thread(web.stop))
            assert await end_of(read) == ("unavailable", "DRAINING")
        assert (await waiting).refusal == (503, "OUTCOME_UNKNOWN")
        assert await stopping == 0


async def test_a_stream_ends_with_its_peer_and_calls_go_on_at_the_others(doors):
    token = doors.operator_token
    async with watch(doors.web, token) as read:
        node_id = (await read())["status"]["nodeId"]
        await doors.cluster.aio.kill(node_id)
        assert (await end_of(read))[0] == "unavailable"
    async with watch(doors.web, token) as read:
        assert (await read())["status"]["nodeId"] != node_id
    await doors.cluster.aio.leader()
    sent = batch(source="after", studentId="cem", appName="math")
    assert (await fetch(doors.web, PUBLISH, sent, token)).status == 200

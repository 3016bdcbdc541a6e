"""Nothing is lost while a proxy responds in the place of the peers."""

import asyncio
from contextlib import asynccontextmanager

import pytest

from gaia_grpc.client import Client, Worker
from gaia_grpc.errors import OutcomeUnknownError, UnavailableError
from gaia_grpc.http2.choice import TRANSPORTS
from gaia_grpc.testing import WebProcess, peer_environment
from gaia_grpc.testing._conformance._error_server import NOT_FOUND, serve_error
from gaia_grpc.testing.proxy import Proxy
from tests.support.doors import PUBLISH, batch, fetch
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few

RESPONSES = {
    "404": NOT_FOUND,
    "403": ({":status": "403"}, b""),
    "page": ({":status": "200", "content-type": "text/html"}, b"<!DOCTYPE html>"),
}


@pytest.fixture(scope="module")
def cluster(gaia_module_cluster):
    return gaia_module_cluster(1)


@pytest.fixture
async def proxy(cluster):
    proxy = Proxy(cluster.addresses[0])
    await proxy.listen()
    yield proxy
    await proxy.close()


@asynccontextmanager
async def outage(proxy, kind):
    peer = proxy.target
    with serve_error(*RESPONSES[kind]) as proxy.target:
        await proxy.reset()
        try:
            yield
        finally:
            proxy.target = peer
            await proxy.reset()


@pytest.mark.parametrize("library", TRANSPORTS)
@pytest.mark.parametrize(
    "kind", ["404", *(pytest.param(each, marks=pytest.mark.long) for each in ("403", "page"))]
)
async def test_the_sdk_loses_nothing(proxy, kind, library, tmp_path):
    name, runs, may_end = f"{library}-{kind}", asyncio.Queue(), asyncio.Event()
    options = {"discover_peers": False, "transport": library}
    async with asyncio.timeout(PATIENCE_S), Client.connect(proxy.address, **options) as client:
        spool = await client.metrics.open_spool(tmp_path)
        app = client.metrics.buffer(
            student_id=name, app_name="math", classroom_id=name, spool=spool
        )
        worker = Worker(client, name=name)

        @worker.task(name)
        async def handle(job):
            runs.put_nowait(job.attempt)
            await may_end.wait()
            return b"done"

        async def use_lock():
            async with client.locks.hold(name, owner=name):
                return "held"

        async with worker, client.alerts.listen(classroom_id=name) as alerts:
            task = await client.tasks.enqueue(name)
            await runs.get()
            waits = asyncio.gather(alerts.next(), client.tasks.result(task))
            async with outage(proxy, kind):
                may_end.set()
                app.record("help")
                calls = asyncio.gather(client.tasks.enqueue("other"), use_lock())
                with pytest.raises((UnavailableError, OutcomeUnknownError), match="a proxy"):
                    await client.tasks.enqueue("other", timeout=2)
            (event, result), (other, lock) = await waits, await calls
            await app.flush()
        assert (event.alert.student_id, other.task.task_type, lock) == (name, "other", "held")
        assert (result, runs.qsize()) == (b"done", 0)
        assert (app.counters.acknowledged, app.counters.rejected) == (1, 0)


async def test_the_web_server_reports_an_outage(proxy, monkeypatch):
    pinned = peer_environment({"GAIA_DISCOVER_PEERS": "false"})
    monkeypatch.setattr(f"{WebProcess.__module__}.peer_environment", lambda: pinned)
    web = await asyncio.to_thread(WebProcess, [proxy.address])
    metrics = batch(studentId="ana", appName="math")
    requests = {PUBLISH: metrics, "/api/gaia.task.v1.TaskService/GetTask": {"taskId": "t-1"}}
    token = web.tokens.operator
    try:
        for kind in few(list(RESPONSES), 1):
            async with outage(proxy, kind):
                # With a timeout of the caller, a stall of 50 ms would turn the 503 into a 504.
                calls = (fetch(web, path, request, token) for path, request in requests.items())
                for response in await asyncio.gather(*calls):
                    assert response.status == 503, (kind, response.body)
        response = await fetch(web, PUBLISH, metrics, token)
        assert response.json["results"][0]["acceptedCount"] == 1
    finally:
        await asyncio.to_thread(web.stop)

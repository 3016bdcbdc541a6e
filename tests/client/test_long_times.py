"""Waits, handlers and pauses that last longer than every default timer, on a virtual clock.

The SDK and the client ports have their default settings. They speak nghttp2, which needs no thread.
"""

import ast
import asyncio
import re
from functools import cache

import pytest

from gaia_grpc.client import Worker
from gaia_grpc.errors import LockLostError
from gaia_grpc.http2.choice import NGHTTP2, VARIABLE
from tests.support import twin_cluster
from tests.support.pages import ROOT
from tests.support.twin_cluster import TwinCluster
from tests.support.virtual_time import in_virtual_time

pytestmark = [pytest.mark.slow, pytest.mark.uncounted]

LONG_S = 20 * 60
"""Longer than request.retention, task.claim_timeout and each timer of the SDK."""


@pytest.fixture(autouse=True)
def without_threads(monkeypatch):
    monkeypatch.setenv(VARIABLE, NGHTTP2)
    monkeypatch.setattr(twin_cluster, "TICK_S", 0.25)


async def long_time(seconds=LONG_S):
    loop = asyncio.get_running_loop()
    await asyncio.wait([loop.create_future()], timeout=seconds)


def freeze():
    """As when a machine is suspended: no code runs, and then all timers are due."""
    asyncio.get_running_loop().now_s += LONG_S


@cache
def sdk_timers():
    """Returns the seconds of the SDK's constants of 5 s or more, by name."""
    timers = []
    for path in sorted((ROOT / "gaia_grpc/client").rglob("*.py")):
        for node in ast.parse(path.read_text()).body:
            if not isinstance(node, ast.Assign | ast.AnnAssign):
                continue
            found = re.fullmatch(r"([A-Z_]+_S)(: Final)? = ([\d.]+)", ast.unparse(node))
            if found and float(found[3]) >= 5 and not found[1].endswith("_PER_S"):
                timers.append((f"{path.stem}.{found[1]}", float(found[3])))
    return timers


def test_these_tests_outlast_each_timer_of_the_sdk():
    assert ("retry.MAX_TIMEOUT_S", 300) in sdk_timers()
    assert max(seconds for _, seconds in sdk_timers()) < LONG_S


@in_virtual_time
async def test_a_long_wait_for_a_worker_and_a_long_handler_give_one_result():
    runs = []
    async with TwinCluster() as cluster, cluster.client() as app, cluster.client() as host:
        task = (await app.tasks.enqueue("grade", b"essay")).task
        waiting = asyncio.create_task(app.tasks.result(task.task_id))
        await long_time()
        worker = Worker(host, name="grader")

        @worker.task
        async def grade(job):
            runs.append(job.attempt)
            await long_time()
            return b"A"

        async with worker:
            assert await waiting == b"A"
        assert runs == [1]


@in_virtual_time
async def test_a_reader_outlasts_a_long_silence_of_the_handler_on_one_stream():
    async with TwinCluster() as cluster, cluster.client() as app, cluster.client() as host:
        worker = Worker(host, name="tutor")

        @worker.task
        async def tutor(job):
            job.write("Let me think")
            await long_time()
            job.write(": yes")

        async with worker, app.tasks.output(await app.tasks.enqueue("tutor")) as output:
            assert [each.text async for each in output] == ["Let me think", ": yes"]
            assert output.reconnects == 0


@in_virtual_time
async def test_a_worker_that_was_idle_for_long_gets_the_next_task_at_once():
    async with TwinCluster() as cluster, cluster.client() as app, cluster.client() as host:
        worker = Worker(host, name="grader")

        @worker.task
        async def grade(job):
            return job.payload

        async with worker:
            await long_time()
            task = (await app.tasks.enqueue("grade", b"essay")).task
            assert await app.tasks.result(task.task_id, timeout=1) == b"essay"
            [session] = [each async for each in app.sessions.list()]
            assert session.incarnation == 1


@in_virtual_time
async def test_a_lock_is_kept_for_long_after_a_long_wait():
    order = []

    async def hold(client, name):
        async with client.locks.hold("report", owner=name, wait=3 * LONG_S) as held:
            order.append(f"{name} begins")
            await long_time()
            held.check()
            order.append(f"{name} ends")

    async with TwinCluster() as cluster, cluster.client() as one, cluster.client() as other:
        await asyncio.gather(hold(one, "first"), hold(other, "second"))
    assert [each.split()[1] for each in order] == ["begins", "ends"] * 2


@in_virtual_time
async def test_callers_that_wait_for_over_a_minute_get_a_lock_in_turn():
    """If each call began at the end of the queue, the third caller would never get it."""
    order = []

    async def hold_again_and_again(client, name):
        while len(order) < 7:
            async with client.locks.hold("report", owner=name, wait=None):
                order.append(name)
                await long_time(45)

    async with TwinCluster() as cluster, cluster.client() as client:
        await asyncio.gather(*(hold_again_and_again(client, name) for name in "abc"))
    assert sorted(order[:3]) == ["a", "b", "c"]
    assert order == order[:3] * 3


@in_virtual_time
async def test_a_holder_that_was_frozen_learns_that_its_lock_is_lost():
    async with TwinCluster() as cluster, cluster.client() as client:
        with pytest.raises(LockLostError):  # noqa: PT012 - the block's end may raise it too
            async with client.locks.hold("report", owner="first") as held:
                freeze()
                held.check()


@in_virtual_time
async def test_a_frozen_worker_goes_on_and_its_task_has_one_result():
    async with TwinCluster() as cluster, cluster.client() as app, cluster.client() as host:
        worker = Worker(host, name="grader")

        @worker.task
        async def grade(job):
            if job.attempt == 1:
                freeze()
                await long_time()
            return str(job.attempt).encode()

        async with worker:
            task = (await app.tasks.enqueue("grade")).task
            assert await app.tasks.result(task.task_id) == b"2"
        assert (await app.tasks.get(task.task_id)).task.retry_count == 1


@in_virtual_time
async def test_a_watch_and_a_publisher_go_on_after_a_long_silence():
    async with (
        TwinCluster() as cluster,
        cluster.client() as app,
        cluster.client() as board,
        board.alerts.listen(classroom_id="room") as alerts,
    ):
        metrics = app.metrics.buffer(student_id="ben", app_name="math", classroom_id="room")
        metrics.record("answer")
        assert await alerts.next(timeout=LONG_S) is None
        for _ in range(5):
            metrics.record("error")
        assert (await alerts.next(timeout=5)).alert.student_id == "ben"

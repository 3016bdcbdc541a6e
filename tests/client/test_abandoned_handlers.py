"""A handler that runs on after the end of its claim loses its slot, up to a bound."""

import asyncio
import contextlib
import logging
import threading

import pytest

from gaia_grpc.client import Worker, attempts
from tests.client.worker_queue import Queue
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually


@pytest.fixture(autouse=True)
def short_waits(monkeypatch):
    monkeypatch.setattr(attempts, "ABANDON_AFTER_S", 0.01)
    monkeypatch.setattr(attempts, "CLEAN_UP_S", 0.01)


@pytest.fixture
def may_end():
    event = threading.Event()
    yield event
    event.set()


def hanging(kind, may_end):
    def thread(job):
        may_end.wait(PATIENCE_S)
        raise ValueError("nobody wants to know")

    async def ignores_cancel(job):
        while not may_end.is_set():
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.sleep(0.01)

    return {"thread": thread, "async": ignores_cancel}[kind]


async def essay(job):
    return b"A"


@pytest.mark.parametrize("kind", ["thread", "async"])
@pytest.mark.parametrize("end", ["timeout", "cancelled", "deadline", "session"])
async def test_the_next_task_runs_however_the_claim_ended(
    peers, connect, caplog, may_end, kind, end
):
    queue = Queue(peers[0], "t1", "t2:essay")
    queue.deadline_s = 0.01 if end == "deadline" else None
    worker = Worker(await connect(peers[0]), name="w")
    worker.task("grade", timeout=0.05 if end == "timeout" else None)(hanging(kind, may_end))
    worker.task("essay")(essay)
    async with worker:
        try:
            await eventually(lambda: worker.counters.busy)
            queue.session_failed = end == "session"
            if end in ("cancelled", "deadline"):
                queue.stale.add("t1")
            if end == "cancelled":
                queue.held.clear()
            await eventually(lambda: worker.counters.completed)
            assert (worker.counters.abandoned, worker.counters.busy) == (1, 1)
        finally:
            may_end.set()
        await eventually(lambda: not worker.counters.abandoned)
    assert queue.lines("completed") == ["completed t2 7 A"]
    assert [each.error_type for each in queue.failures] == ["TimeoutError"] * (end == "timeout")
    assert worker.counters.busy == 0
    assert "abandons the handler of task t1" in caplog.text


async def test_past_the_bound_the_worker_claims_nothing_and_sends_no_heartbeats(
    peers, connect, caplog, may_end
):
    queue = Queue(peers[0], "t1", "t2", "t3:essay")
    pauses = []
    worker = Worker(
        await connect(peers[0]), name="w", max_abandoned=1, draw=lambda: pauses.append(0) or 0.0
    )
    worker.task("grade", timeout=0.01)(hanging("thread", may_end))
    worker.task("essay")(essay)

    async def heartbeats_after_pauses():
        """Each pause between heartbeats draws a number."""
        before = len(pauses)
        await eventually(lambda: len(pauses) >= before + 2)
        return len(queue.lines("heartbeat"))

    async with worker:
        await eventually(lambda: worker.counters.abandoned == 2)
        assert await heartbeats_after_pauses() == await heartbeats_after_pauses()
        assert list(queue.waiting) == ["t3:essay"]
        [error] = [each for each in caplog.records if each.levelno == logging.ERROR]
        assert "max_abandoned is 1" in error.message
        queue.session_failed = True
        may_end.set()
        await eventually(lambda: worker.counters.registrations == 2 and queue.lines("completed t3"))


async def test_past_the_bound_a_running_handler_keeps_its_session(peers, connect, may_end):
    queue = Queue(peers[0], "t1", "t2:essay")
    worker = Worker(await connect(peers[0]), name="w", concurrency=2, max_abandoned=0)
    worker.task("grade", timeout=0.01)(hanging("thread", may_end))

    @worker.task("essay")
    async def long_essay(job):
        await eventually(lambda: worker.counters.abandoned)
        before = len(queue.lines("heartbeat"))
        await queue.until(lambda: len(queue.lines("heartbeat")) >= before + 2)

    async with worker:
        await queue.until(lambda: bool(queue.lines("completed t2")))


async def test_a_thread_that_a_stop_left_behind_counts_after_the_next_start(
    peers, connect, may_end
):
    queue = Queue(peers[0], "t1")
    worker = Worker(await connect(peers[0]), name="w", grace=0.01)
    worker.task("grade")(hanging("thread", may_end))
    for left in (1, 2):
        async with worker:
            await eventually(lambda left=left: worker.counters.busy == left)
        assert worker.counters.abandoned == left
        queue.waiting.append("t1")

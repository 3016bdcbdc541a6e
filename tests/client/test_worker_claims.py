"""The worker notices lost claims at once, and sends nothing with their tokens.

Tests named after a complaint cover the worker's part of it. The complaints are frequent reports
from users of other queues: a job ran twice, a result came late or never.
"""

import asyncio
import threading
import time
from collections.abc import AsyncIterator

import pytest
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from google.protobuf.message import Message

from gaia_grpc.client import (
    BlockingJob,
    Job,
    Worker,
    attempts,
    held_claim,
)
from gaia_grpc.client._worker import _reports
from gaia_grpc.errors import (
    StaleClaimError,
)
from tests.client.conftest import Connect
from tests.client.fake_peer import Context, FakePeer
from tests.client.worker_queue import Queue
from tests.support.patience import PATIENCE_S

Peers = tuple[FakePeer, FakePeer]


async def essay_handler(job: Job) -> bytes:
    return b"A"


def changed(state: task_pb2.TaskState.ValueType, token: int) -> task_pb2.WatchTasksResponse:
    task = task_pb2.Task(task_id="t1", state=state, claim_token=token)
    return task_pb2.WatchTasksResponse(task=task)


async def test_only_a_handler_that_runs_for_a_while_gets_guards(
    peers: Peers, connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    guarded = []

    async def keep(claim):
        guarded.append(claim.task.task_id)
        slow_is_guarded.set()

    async def grade(task):
        if task.task_id == "slow":
            await slow_is_guarded.wait()

    slow_is_guarded = asyncio.Event()
    monkeypatch.setattr(held_claim.HeldClaim, "keep", keep)
    queue = Queue(peers[0], "quick", "slow")
    async with Worker(await connect(peers[0]), name="w", handler=grade):
        await queue.until(lambda: len(queue.lines("completed")) == 2)
    assert guarded == ["slow"]


async def test_progress_starts_the_guards_early(peers, connect, monkeypatch):
    guarded, is_guarded = [], asyncio.Event()

    async def keep(claim):
        guarded.append(claim.task.task_id)
        is_guarded.set()

    monkeypatch.setattr(attempts, "GUARDS_AFTER_S", 0.0)
    monkeypatch.setattr(held_claim, "_MAX_UNGUARDED_S", 3_600.0)
    monkeypatch.setattr(held_claim.HeldClaim, "keep", keep)
    queue = Queue(peers[0], "silent", "reporting", claim_s=36_000)
    worker = Worker(await connect(peers[0]), name="w", concurrency=2)

    @worker.task("grade")
    async def grade(job):
        if job.task_id == "reporting":
            job.progress(0.5)
        await is_guarded.wait()

    async with worker:
        await queue.until(lambda: len(queue.lines("completed")) == 2)
    assert guarded == ["reporting"]


async def test_complaint_1_a_job_longer_than_its_claim_is_renewed_from_a_thread_too(
    peers: Peers, connect: Connect
) -> None:
    queue = Queue(peers[0], "t1", claim_s=0.3)
    worker = Worker(await connect(peers[0]), name="w")
    done = threading.Event()

    @worker.task("grade")
    def grade(job: BlockingJob) -> bytes:
        done.wait(PATIENCE_S)
        return b"late"

    async with worker:
        await queue.until(lambda: len(queue.lines("extended")) >= 3)
        done.set()
        await queue.until(lambda: bool(queue.lines("completed")))
    assert queue.lines("completed") == ["completed t1 7 late"]
    assert worker.counters.lost == 0
    assert 2 <= worker.counters.extended <= len(queue.lines("extended"))


@pytest.fixture
def watched_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(held_claim, "WATCH_AFTER_S", 0.0)


@pytest.mark.usefixtures("watched_at_once")
async def test_a_task_that_is_called_off_cancels_its_handler_at_once(
    peers: Peers, connect: Connect, caplog: pytest.LogCaptureFixture
) -> None:
    """Changes from before the claim, and the task's own completion, do not end it."""
    caplog.set_level("INFO", "gaia_grpc.worker")
    queue = Queue(peers[0], "t1")
    started, ended = asyncio.Event(), asyncio.Event()
    jobs: list[Job] = []

    async def changes(
        request: task_pb2.WatchTasksRequest, context: Context
    ) -> AsyncIterator[Message]:
        assert request.task_id == "t1"
        yield task_pb2.WatchTasksResponse(applied_index=3)
        before = changed(task_pb2.TASK_STATE_PENDING, 6)
        yield task_pb2.WatchTasksResponse(kind=task_pb2.WATCH_KIND_EXISTING, tasks=[before.task])
        yield task_pb2.WatchTasksResponse(kind=task_pb2.WATCH_KIND_COMPLETE)
        yield before
        yield changed(task_pb2.TASK_STATE_CLAIMED, 7)
        await started.wait()
        yield changed(task_pb2.TASK_STATE_CANCELLED, 7)
        await asyncio.Event().wait()

    peers[0].streams["WatchTasks"] = changes
    worker = Worker(await connect(peers[0]), name="w")

    @worker.task("grade")
    async def grade(job: Job) -> bytes:
        jobs.append(job)
        started.set()
        try:
            await asyncio.Event().wait()
        finally:
            ended.set()
        return b""

    async with worker, asyncio.timeout(PATIENCE_S):
        await ended.wait()
        await queue.until(lambda: worker.counters.lost == 1)
    assert jobs[0].lost
    assert jobs[0].lost_because == "the task is CANCELLED"
    assert "task t1 was lost by this worker: 'the task is CANCELLED'" in caplog.messages
    assert not peers[0].of("ExtendClaim"), "a watch that shows the task costs no write"
    assert not peers[0].of("CompleteTask")
    assert not peers[0].of("FailTask")


@pytest.mark.usefixtures("watched_at_once")
async def test_a_thread_is_told_and_keeps_its_slot_while_it_has_time_to_end(
    peers: Peers, connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(attempts, "ABANDON_AFTER_S", PATIENCE_S)
    queue = Queue(peers[0], "t1", "t2")
    lost, may_end = threading.Event(), threading.Event()

    async def changes(
        request: task_pb2.WatchTasksRequest, context: Context
    ) -> AsyncIterator[Message]:
        if request.task_id == "t1":
            yield changed(task_pb2.TASK_STATE_CLAIMED, 8)
        await asyncio.Event().wait()

    peers[0].streams["WatchTasks"] = changes
    worker = Worker(await connect(peers[0]), name="w")
    refusals: list[StaleClaimError] = []

    @worker.task("grade")
    def grade(job: BlockingJob) -> bytes:
        if job.task_id == "t1":
            assert job.wait(PATIENCE_S)
            try:
                job.checkpoint(b"too late")
            except StaleClaimError as refusal:
                refusals.append(refusal)
            lost.set()
            may_end.wait(PATIENCE_S)
        return b"done"

    async with worker:
        assert await asyncio.to_thread(lost.wait, PATIENCE_S)
        await queue.until(lambda: len(queue.lines("heartbeat")) >= 2)
        assert len(peers[0].of("ClaimTasks")) == 1, "one slot, and a thread is in it"
        may_end.set()
        await queue.until(lambda: bool(queue.lines("completed")))
    assert queue.lines("completed") == ["completed t2 7 done"]
    assert "stop here" in refusals[0].message
    assert not peers[0].of("ExtendClaim")


async def test_complaint_4_a_result_for_a_lost_claim_is_never_sent(
    peers: Peers, connect: Connect
) -> None:
    """The session fails and registers again while a thread works. Its result is not sent."""
    queue = Queue(peers[0], "t1")
    worker = Worker(await connect(peers[0]), name="w", concurrency=2)
    started, may_end, ended = threading.Event(), threading.Event(), threading.Event()

    @worker.task("grade")
    def grade(job: BlockingJob) -> bytes:
        if job.task_id == "t1":
            started.set()
            may_end.wait(PATIENCE_S)
            ended.set()
        return b"done"

    async with worker:
        assert await asyncio.to_thread(started.wait, PATIENCE_S)
        queue.session_failed = True
        await queue.until(lambda: bool(queue.lines("registered w 2")))
        may_end.set()
        assert await asyncio.to_thread(ended.wait, PATIENCE_S)
        queue.waiting.append("t2")
        queue.note("enqueued")
        await queue.until(lambda: bool(queue.lines("completed")))
    assert [request.task_id for request in peers[0].of("CompleteTask")] == ["t2"]
    assert (worker.counters.lost, worker.counters.completed) == (1, 1)


async def test_a_heartbeat_that_counts_fewer_claims_makes_the_worker_ask(
    peers: Peers, connect: Connect
) -> None:
    """The watch misses a change. The next heartbeat notices it, long before the renewal."""
    queue = Queue(peers[0], "t1", claim_s=3_600)
    cancelled = asyncio.Event()
    worker = Worker(await connect(peers[0]), name="w")

    @worker.task("grade")
    async def grade(job: Job) -> bytes:
        queue.held.clear()
        queue.stale.add("t1")
        try:
            await asyncio.Event().wait()
        finally:
            cancelled.set()
        return b""

    async with worker, asyncio.timeout(PATIENCE_S):
        await cancelled.wait()
    assert len(peers[0].of("ExtendClaim")) == 1
    assert worker.counters.lost == 1


@pytest.mark.parametrize("registered_late", [False, True])
async def test_a_grant_from_before_the_session_failed_is_asked_about_first(
    peers: Peers, connect: Connect, registered_late: bool
) -> None:
    """Also while the worker has lost its session and has no new one yet."""
    queue = Queue(peers[0], "t1")
    plain = peers[0].answers["ClaimTasks"]
    plain_register = peers[0].answers["RegisterSession"]
    runs: list[str] = []

    async def register(request: session_pb2.RegisterSessionRequest, context: Context) -> Message:
        answer = await plain_register(request, context)
        if registered_late and queue.incarnation == 2:
            await queue.until(lambda: bool(runs or peers[0].of("ExtendClaim")))
        return answer

    async def claim(request: task_pb2.ClaimTasksRequest, context: Context) -> Message:
        answer = await plain(request, context)
        if queue.incarnation == 1:
            queue.session_failed = True
            await queue.until(lambda: queue.incarnation == 2)
            queue.stale.add("t1")
            queue.waiting.append("t2")
        return answer

    peers[0].answers["ClaimTasks"] = claim
    peers[0].answers["RegisterSession"] = register
    worker = Worker(await connect(peers[0]), name="w")

    @worker.task("grade")
    async def grade(job: Job) -> bytes:
        runs.append(job.task_id)
        return b""

    async with worker:
        await queue.until(lambda: bool(queue.lines("completed")))
    assert runs == ["t2"]
    assert worker.counters.lost == 1


async def test_complaint_5_a_claim_whose_answer_was_lost_is_asked_again_by_its_id(
    peers: Peers, connect: Connect
) -> None:
    queue = Queue(peers[0], "t1")
    plain = peers[0].answers["ClaimTasks"]
    granted: dict[str, Message] = {}
    peers[0].status.peers.clear()

    async def claim(request: task_pb2.ClaimTasksRequest, context: Context) -> Message:
        if request.request_id not in granted:
            granted[request.request_id] = await plain(request, context)
            await asyncio.Event().wait()  # the claim succeeds, but the answer is lost
        return granted[request.request_id]

    peers[0].answers["ClaimTasks"] = claim
    client = await connect(peers[0], timeout=1, attempt_timeout=1)
    worker = Worker(client, name="w", claim_wait=0.1, draw=lambda: 0.0)
    worker.task("grade")(essay_handler)
    async with worker:
        await queue.until(lambda: bool(queue.lines("completed")))
    assert queue.lines("completed") == ["completed t1 7 A"]


async def test_a_completion_with_an_unknown_outcome_is_repeated_until_it_is_known(
    peers: Peers, connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The call gives up, but the worker does not, since the work is done."""
    monkeypatch.setattr(_reports, "OUTCOME_TIMEOUT_S", 0.5)
    monkeypatch.setattr(_reports, "REPORT_PAUSE_S", 0.01)
    queue = Queue(peers[0], "t1")
    plain = peers[0].answers["CompleteTask"]
    lost_answers = 3
    peers[0].status.peers.clear()

    async def complete(request: task_pb2.CompleteTaskRequest, context: Context) -> Message:
        nonlocal lost_answers
        answer = await plain(request, context)
        if lost_answers:
            lost_answers -= 1
            await asyncio.Event().wait()
        return answer

    peers[0].answers["CompleteTask"] = complete
    worker = Worker(await connect(peers[0]), name="w")
    worker.task("grade")(essay_handler)
    async with worker:
        await queue.until(lambda: len(queue.lines("completed")) >= 4)
    assert set(queue.lines("completed")) == {"completed t1 7 A"}
    assert (worker.counters.completed, worker.counters.lost) == (1, 0)


async def test_a_claim_that_does_not_wait_is_not_asked_in_a_busy_loop(
    peers: Peers, connect: Connect
) -> None:
    queue = Queue(peers[0])
    asked: list[float] = []

    async def claim(request: task_pb2.ClaimTasksRequest, context: Context) -> Message:
        asked.append(time.monotonic())
        queue.note("claim")
        return task_pb2.ClaimTasksResponse()

    peers[0].answers["ClaimTasks"] = claim
    worker = Worker(await connect(peers[0]), name="w", draw=lambda: 0.5)
    worker.task("grade")(essay_handler)
    began = time.monotonic()  # a call that is slow to arrive counts as a wait
    async with worker:
        await queue.until(lambda: len(asked) >= 3)
    assert asked[1] - began >= 0.24
    assert asked[2] - began >= 0.74


@pytest.mark.parametrize("threaded", [False, True], ids=["async", "thread"])
async def test_complaint_2_a_handler_that_hangs_does_not_hold_its_task_for_ever(
    peers: Peers, connect: Connect, threaded: bool
) -> None:
    """The worker renews the claim while the handler runs, so only a time limit can end it."""
    queue = Queue(peers[0], "t1", "t2:essay", claim_s=0.2)
    worker = Worker(await connect(peers[0]), name="w")
    told = threading.Event()

    if threaded:

        @worker.task("grade", timeout=1)
        def hangs(job: BlockingJob) -> bytes:
            if job.wait(PATIENCE_S):
                told.set()
            return b"late"
    else:

        @worker.task("grade", timeout=1)
        async def hangs_too(job: Job) -> bytes:
            try:
                await asyncio.Event().wait()
            finally:
                told.set()
            return b"late"

    worker.task("essay")(essay_handler)
    async with worker:
        await queue.until(lambda: bool(queue.lines("completed t2")))
    assert told.is_set()
    assert queue.lines("extended t1")
    assert queue.lines("failed") == [
        "failed t1 TimeoutError: the handler ran longer than 1 s False"
    ]
    assert (worker.counters.failed, worker.counters.lost) == (1, 0)
    assert [request.task_id for request in peers[0].of("CompleteTask")] == ["t2"]

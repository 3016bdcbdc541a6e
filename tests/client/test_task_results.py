"""Waiting for a task: its result, and errors that say what to do next."""

import asyncio
from contextlib import suppress

import grpc
import pytest
from gaia.common.v1.common_pb2 import CONSISTENCY_LINEARIZABLE, CONSISTENCY_LOCAL
from gaia.task.v1 import task_pb2

from gaia_grpc.client import JSON, new_task
from gaia_grpc.client import connect_blocking as connect_script
from gaia_grpc.client.task_results import FINISHED, MIN_INTERVAL_S, WAIT_S, finished
from gaia_grpc.errors import (
    FailedPreconditionError,
    InvalidArgumentError,
    NotFoundError,
    OutcomeUnknownError,
    OverloadedError,
    TaskCancelledError,
    TaskFailedError,
    TaskNotDoneError,
    UnavailableError,
    UndecodableError,
)
from gaia_grpc.state.tasks.endings import DEADLINE_TEXT
from tests.client.conftest import Connect
from tests.client.fake_peer import Context, FakePeer, refuse
from tests.support.patience import PATIENCE_S
from tests.support.virtual_time import in_virtual_time

Peers = tuple[FakePeer, FakePeer]

PENDING = task_pb2.TASK_STATE_PENDING
COMPLETED = task_pb2.TASK_STATE_COMPLETED
FAILED = task_pb2.TASK_STATE_FAILED
CANCELLED = task_pb2.TASK_STATE_CANCELLED


class OneTask:
    """A peer with one task. A read that waits ends when the test says so."""

    def __init__(self, peer: FakePeer, task: task_pb2.Task | None = None) -> None:
        self.task = task or task_pb2.Task(task_id="t1", task_type="grade", state=PENDING)
        self.gone = False
        self.changed = asyncio.Event()
        self.watched = asyncio.Event()
        peer.answers |= {"GetTask": self.get, "EnqueueTask": self.enqueue}

    def set(self, **fields: object) -> None:
        self.task.MergeFrom(task_pb2.Task(**fields))  # type: ignore[arg-type]  # fields by name
        self.changed.set()

    async def get(
        self, request: task_pb2.GetTaskRequest, context: Context
    ) -> task_pb2.GetTaskResponse:
        if request.HasField("wait") and self.task.state not in FINISHED:
            self.watched.set()
            with suppress(TimeoutError):
                await asyncio.wait_for(self.changed.wait(), request.wait.ToMilliseconds() / 1000)
            self.changed.clear()
        if self.gone or request.task_id != self.task.task_id:
            await refuse(context, grpc.StatusCode.NOT_FOUND, "NOT_FOUND", message="no task 't1'")
        return task_pb2.GetTaskResponse(task=self.task)

    async def enqueue(
        self, request: task_pb2.EnqueueTaskRequest, context: Context
    ) -> task_pb2.EnqueueTaskResponse:
        return task_pb2.EnqueueTaskResponse(task=self.task)


async def test_the_result_of_a_task_that_is_done_comes_at_once(
    peers: Peers, connect: Connect
) -> None:
    one = OneTask(peers[0])
    one.set(state=COMPLETED, result=b"A")
    client = await connect(peers[0])
    assert await client.tasks.result("t1") == b"A"
    assert await client.tasks.result(one.task) == b"A"
    assert not any(each.HasField("wait") for each in peers[0].of("GetTask"))


async def test_a_result_is_waited_for_and_decoded(peers: Peers, connect: Connect) -> None:
    one = OneTask(peers[0])
    client = await connect(peers[0])
    waiting = asyncio.create_task(client.tasks.result("t1", codec=JSON, timeout=PATIENCE_S))
    await one.watched.wait()
    one.set(state=task_pb2.TASK_STATE_CLAIMED)
    one.set(state=COMPLETED, result=b'{"grade":"A"}')
    assert await waiting == {"grade": "A"}


async def test_run_enqueues_and_waits(peers: Peers, connect: Connect) -> None:
    one = OneTask(peers[0])
    client = await connect(peers[0])
    waiting = asyncio.create_task(
        client.tasks.run("grade", {"essay": 7}, codec=JSON, deadline=60, timeout=PATIENCE_S)
    )
    await one.watched.wait()
    one.set(state=COMPLETED, result=b"[1,2]")
    assert await waiting == [1, 2]
    [read] = peers[0].of("GetTask")
    assert (read.without_payload, read.consistency) == (True, CONSISTENCY_LOCAL)
    [request] = peers[0].of("EnqueueTask")
    assert (request.payload, request.deadline.seconds) == (b'{"essay":7}', 60)


async def test_a_dead_letter_says_what_failed_and_what_to_do(
    peers: Peers, connect: Connect
) -> None:
    one = OneTask(peers[0])
    one.set(
        state=FAILED,
        last_error="ValueError: no answer key",
        last_error_type="ValueError",
        retry_count=4,
    )
    client = await connect(peers[0])
    with pytest.raises(TaskFailedError) as caught:
        await client.tasks.result("t1")
    error = caught.value
    assert (error.task_id, error.task_type, error.state) == ("t1", "grade", "FAILED")
    assert (error.error_type, error.retry_count) == ("ValueError", 4)
    assert error.last_error == "ValueError: no answer key"
    assert error.message == (
        "task t1 (grade) failed for good after 4 failed attempts: ValueError: no answer key; see "
        "its history (`gaia tasks get t1`), fix the cause, then requeue it "
        "(tasks.requeue, `gaia tasks requeue t1`)"
    )
    assert isinstance(error, FailedPreconditionError)


@pytest.mark.parametrize("claim_token", [0, 1])
async def test_a_task_that_no_worker_took_says_so(
    peers: Peers, connect: Connect, claim_token: int
) -> None:
    OneTask(peers[0]).set(state=FAILED, last_error=DEADLINE_TEXT, claim_token=claim_token)
    with pytest.raises(TaskFailedError, match="the deadline passed") as caught:
        await (await connect(peers[0])).tasks.result("t1")
    assert ("a worker takes the type 'grade'" in caught.value.message) == (not claim_token)


async def test_a_cancelled_task_says_so(peers: Peers, connect: Connect) -> None:
    one = OneTask(peers[0])
    client = await connect(peers[0])
    waiting = asyncio.create_task(client.tasks.result("t1", timeout=PATIENCE_S))
    await one.watched.wait()
    one.set(state=CANCELLED, last_error="holidays")
    with pytest.raises(TaskCancelledError, match=r"was cancelled: holidays; .* requeue it"):
        await waiting


async def test_the_end_of_the_patience_is_not_the_end_of_the_task(
    peers: Peers, connect: Connect
) -> None:
    OneTask(peers[0])
    client = await connect(peers[0])
    with pytest.raises(TaskNotDoneError, match=r"not done after 1 s \(it is PENDING\)") as caught:
        await client.tasks.result("t1", timeout=1)
    assert caught.value.state == "PENDING"
    assert "wait again, or ask `gaia tasks explain t1`" in caught.value.message
    assert not peers[0].of("CancelTask")


HELD = task_pb2.Task(task_id="t1", state=task_pb2.TASK_STATE_SCHEDULED, hold_reason="a new step")
HOLD = {"error": "a new step", "error_type": "Held", "claim_token": 1}


def claimed_after(*events):
    history = [*events, {"claim_token": 3}]
    return task_pb2.Task(task_id="t1", state="TASK_STATE_CLAIMED", claim_token=3, history=history)


class Waited:
    """A connection whose calls get these tasks or errors, each at the end of its wait."""

    timeout, attempt_timeout = 30, 5

    def __init__(self, *outcomes):
        self.outcomes, self.waits_s, self.consistencies = list(outcomes), [], []

    def require_open(self):
        pass

    async def call(self, _, request, **options):
        options.get("before_attempt", bool)(request)
        self.consistencies.append(request.consistency)
        self.waits_s.append(request.wait.ToMilliseconds() / 1000)
        if not self.outcomes:
            await asyncio.Event().wait()
        outcome = self.outcomes.pop(0) if len(self.outcomes) > 1 else self.outcomes[0]
        if isinstance(outcome, Exception):
            raise outcome
        await asyncio.sleep(self.waits_s[-1])
        return task_pb2.GetTaskResponse(task=outcome)


@pytest.mark.parametrize(
    ("tasks", "text"),
    [
        ([], "no peer answered): wait again"),
        ([HELD], "SCHEDULED): it is held: a new step"),
        ([claimed_after(), HELD], "SCHEDULED): it is held: a new step"),
        ([HELD, claimed_after(HOLD)], "CLAIMED): it was held: a new step"),
        ([HELD, claimed_after(HOLD, {"claim_token": 2})], "CLAIMED): wait again"),
        ([HELD, task_pb2.Task(state="TASK_STATE_BLOCKED")], "BLOCKED): wait again"),
    ],
)
@in_virtual_time
async def test_the_end_of_the_patience_names_a_hold_until_the_task_gets_past_it(tasks, text):
    began_s = asyncio.get_running_loop().time()
    with pytest.raises(TaskNotDoneError) as caught:
        await finished(Waited(*tasks), task_pb2.GetTaskRequest(task_id="t1"), 20)
    assert text in caught.value.message
    assert asyncio.get_running_loop().time() - began_s == pytest.approx(20)


@pytest.mark.parametrize(
    "stale", [NotFoundError("no task"), task_pb2.Task(state=FAILED), task_pb2.Task(state=CANCELLED)]
)
@in_virtual_time
async def test_a_peer_that_lags_does_not_end_the_wait(stale):
    """It lacks the new task, or still shows the end from before a requeue."""
    done = task_pb2.Task(state=COMPLETED, result=b"B")
    connection = Waited(stale, HELD, done)
    assert await finished(connection, task_pb2.GetTaskRequest(task_id="t1"), None, HELD) == done
    assert connection.consistencies == [
        CONSISTENCY_LOCAL,
        CONSISTENCY_LINEARIZABLE,
        CONSISTENCY_LOCAL,
    ]


@pytest.mark.parametrize("timeout_s", [0.1, 0.5, 5, 70])
@in_virtual_time
async def test_a_timeout_names_a_recent_state_of_a_new_task(timeout_s):
    request, new = task_pb2.GetTaskRequest(task_id="t1"), task_pb2.Task(state=PENDING)
    with pytest.raises(TaskNotDoneError, match="it is CLAIMED"):
        await finished(Waited(claimed_after()), request, timeout_s, new)


@in_virtual_time
async def test_after_the_first_response_no_time_and_no_outage_ends_the_wait():
    errors = [UnavailableError("no"), OutcomeUnknownError("no"), OverloadedError("no")] * 100
    done, request = task_pb2.Task(state=COMPLETED), task_pb2.GetTaskRequest(task_id="t1")
    connection = Waited(*[HELD] * 100, *errors, done)
    assert await finished(connection, request, None) == done
    assert connection.waits_s[:3] == [0, WAIT_S, WAIT_S]
    assert asyncio.get_running_loop().time() >= 100 * WAIT_S + 299 * MIN_INTERVAL_S
    with pytest.raises(UnavailableError):
        await finished(Waited(errors[0], done), request, None)


@pytest.mark.parametrize("name", ["idempotency_key", "student_id"])
async def test_an_empty_filter_does_not_list_all_tasks(peers: Peers, connect: Connect, name: str):
    client = await connect(peers[0])
    with pytest.raises(ValueError, match=f"{name} is empty"):
        await anext(client.tasks.list(**{name: ""}))


@pytest.mark.parametrize("begun", [False, True])
async def test_a_task_that_is_no_longer_kept(peers: Peers, connect: Connect, begun: bool) -> None:
    one = OneTask(peers[0])
    one.gone = not begun
    client = await connect(peers[0])
    waiting = asyncio.create_task(client.tasks.result("t1", timeout=PATIENCE_S))
    if begun:
        await one.watched.wait()
        one.gone = True
        one.set()
    with pytest.raises(NotFoundError, match=r"another caller.*no longer kept"):
        await waiting


async def test_an_outage_is_waited_out_within_the_patience_of_the_caller(
    peers: Peers, connect: Connect
) -> None:
    """The outage is longer than the client's limit for one call."""
    one = OneTask(peers[0])
    one.set(state=COMPLETED, result=b"A")
    outage_ends = asyncio.get_running_loop().time() + 0.6

    async def get(request: task_pb2.GetTaskRequest, context: Context) -> task_pb2.GetTaskResponse:
        if asyncio.get_running_loop().time() < outage_ends:
            await refuse(context, grpc.StatusCode.UNAVAILABLE, "NO_QUORUM")
        return await one.get(request, context)

    for peer in peers:
        peer.answers["GetTask"] = get
    client = await connect(peers[0], timeout=0.2)
    assert await client.tasks.result("t1", timeout=PATIENCE_S) == b"A"
    outage_ends = float("inf")
    with pytest.raises((UnavailableError, TaskNotDoneError)):
        await client.tasks.result("t1", timeout=0.5)


async def test_what_the_codec_cannot_read(peers: Peers, connect: Connect) -> None:
    one = OneTask(peers[0])
    one.set(state=COMPLETED, result=b"\xff")
    client = await connect(peers[0])
    with pytest.raises(UndecodableError, match="not valid JSON"):
        await client.tasks.result("t1", codec=JSON)
    with pytest.raises(InvalidArgumentError, match="encoded as JSON"):
        await client.tasks.enqueue("grade", object(), codec=JSON)
    with pytest.raises(InvalidArgumentError, match=r"dict is not bytes: .*codec=JSON"):
        await client.tasks.enqueue("grade", {"essay": 7})
    assert not peers[0].of("EnqueueTask")


@pytest.mark.parametrize("value", [None, 1, "ä", [1, {"a": None}], {"b": 1.5, "a": True}])
def test_json_goes_both_ways(value: object) -> None:
    assert JSON.decode(JSON.encode(value)) == value


def test_json_is_the_same_bytes_for_the_same_content() -> None:
    """This matters for idempotency keys, which compare bytes."""
    expected = '{"a":"ä","b":1}'.encode()
    assert JSON.encode({"b": 1, "a": "ä"}) == JSON.encode({"a": "ä", "b": 1}) == expected
    assert JSON.decode(b"") is None
    with pytest.raises(InvalidArgumentError):
        JSON.encode(float("nan"))


async def test_dependencies_are_named_by_what_enqueueing_returned(
    peers: Peers, connect: Connect
) -> None:
    OneTask(peers[0])
    client = await connect(peers[0])
    first = await client.tasks.enqueue("fetch")
    await client.tasks.enqueue("grade", depends_on=[first, first.task, "t9"], deadline=1.5)
    request = peers[0].of("EnqueueTask")[1]
    assert list(request.depends_on) == ["t1", "t1", "t9"]
    assert request.deadline.ToMilliseconds() == 1_500
    assert not peers[0].of("EnqueueTask")[0].HasField("deadline")
    with pytest.raises(InvalidArgumentError, match="no id"):
        await client.tasks.enqueue("grade", depends_on=[task_pb2.Task()])
    for one in ("t1", first, first.task):  # and not "t" and "1"
        assert list(new_task("grade", depends_on=one).depends_on) == ["t1"]
    for delay in ("10s", float("nan"), float("inf")):
        with pytest.raises(InvalidArgumentError, match="number of seconds"):
            await client.tasks.enqueue("grade", delay=delay)  # type: ignore[arg-type]  # on purpose
    task = new_task("grade", {"a": 1}, codec=JSON, depends_on=["#0"], delay=0)
    assert (task.payload, list(task.depends_on)) == (b'{"a":1}', ["#0"])
    assert task.HasField("delay")


async def test_a_task_is_named_by_what_enqueueing_returned(peers: Peers, connect: Connect) -> None:
    one = OneTask(peers[0])
    client = await connect(peers[0])
    enqueued = await client.tasks.enqueue("grade")
    assert (await client.tasks.get(enqueued)).task == one.task
    assert (await client.tasks.get(enqueued.task)).task == one.task
    with pytest.raises(InvalidArgumentError, match="no id"):
        await client.tasks.cancel(task_pb2.Task())


async def test_scripts_wait_too(peers: Peers) -> None:
    one = OneTask(peers[0])
    one.set(state=COMPLETED, result=b"3")

    def script() -> tuple[bytes, object, object]:
        with connect_script(peers[0].address) as client:
            return (
                client.tasks.result("t1"),
                client.tasks.result("t1", codec=JSON),
                client.tasks.run("grade", 1, codec=JSON, timeout=PATIENCE_S),
            )

    assert await asyncio.to_thread(script) == (b"3", 3, 3)

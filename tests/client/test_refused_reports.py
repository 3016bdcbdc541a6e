"""A proxy that keeps refusing a worker's call fails that attempt. One that restarts does not."""

import asyncio

import grpc
import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.app import App, step
from gaia_grpc.client import Release, Worker, current_job, held_claim, session_keeper
from gaia_grpc.client._worker import _reports
from gaia_grpc.client.rpc_errors import PROXY_ERROR
from gaia_grpc.errors import OutcomeUnknownError
from tests.client.fake_peer import refuse
from tests.client.worker_queue import Queue
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

CAUSE = "ProxyRefusalError: a proxy refuses the {} of task t1, although heartbeats pass"


@pytest.fixture
def queue(peers):
    return Queue(peers[0], "t1", "t2:essay")


@pytest.fixture
async def worker(peers, connect, queue):
    worker = Worker(await connect(peers[0]), name="w", grace=0)
    worker.task("essay")(lambda job: b"A")
    return worker


@pytest.fixture
def short_calls(monkeypatch):
    """A call that times out on a busy machine is retried."""
    for module, timeout in ((_reports, "OUTCOME_TIMEOUT_S"), (held_claim, "OUTPUT_TIMEOUT_S")):
        monkeypatch.setattr(module, timeout, 0.3)
        monkeypatch.setattr(module, "CONFIRM_S", 0.3)
    monkeypatch.setattr(_reports, "REPORT_PAUSE_S", 0)
    monkeypatch.setattr(held_claim, "RETRY_S", 0)


def block(queue, method, is_blocked=lambda request: request.task_id == "t1"):
    forward = queue.peer.answers[method]

    async def proxy(request, context):
        if is_blocked(request):
            await refuse(context, grpc.StatusCode.PERMISSION_DENIED, message="Forbidden")
        return await forward(request, context)

    queue.peer.answers[method] = proxy


def report_state(queue, state):
    async def get(request, context):
        return task_pb2.GetTaskResponse(task=task_pb2.Task(state=state, claim_token=7))

    queue.peer.answers["GetTask"] = get


@pytest.mark.parametrize("part", ["result", "release", "error", "steps"])
async def test_the_attempt_fails_with_the_cause(worker, queue, caplog, short_calls, part):
    app = App()

    def one() -> int:
        return 1

    @app.task("grade")
    async def grade(_: None) -> None:
        if part == "steps":
            await step("one", one)
        elif part != "result":
            raise Release() if part == "release" else ValueError("DROP TABLE")

    queue.payloads["t1"] = b"null"
    block(queue, "CompleteTask")
    block(queue, "ReleaseTask")
    block(queue, "ExtendClaim", lambda request: request.checkpoint)
    block(queue, "FailTask", lambda request: b"DROP TABLE" in request.SerializeToString())
    await app.register(worker)
    async with worker:
        await queue.until(lambda: queue.lines("completed t2") and queue.failures)
    failure = queue.failures[0]
    assert failure.error.startswith(CAUSE.format(part))
    assert "Forbidden" in failure.error
    assert not failure.permanent
    assert f"a proxy refuses the {part} of task t1" in caplog.text


@pytest.mark.parametrize("part", ["output", "children"])
async def test_output_and_children_fail_the_attempt_too(peers, connect, queue, monkeypatch, part):
    async def refused(*_, **__):
        raise OutcomeUnknownError("Forbidden", reason=PROXY_ERROR)

    monkeypatch.setattr(held_claim, "RETRY_S", 0)
    client, app = await connect(peers[0]), App()
    monkeypatch.setattr(client.tasks, "write", refused)
    monkeypatch.setattr(client, "call", refused)  # it enqueues the children
    child = app.remote("child", int, int)

    @app.flow("grade")
    async def grade(_: None) -> None:
        if part == "output":
            current_job().write("text")
        else:
            await child.map("children", [1])

    queue.payloads["t1"] = b"null"
    await app.register(worker := Worker(client, name="w", grace=0))
    async with worker:
        await queue.until(lambda: queue.failures)
    assert queue.failures[0].error.startswith(CAUSE.format(part))


async def test_the_slot_is_freed_if_the_failure_is_refused_too(worker, queue, caplog, short_calls):
    worker.task("grade")(lambda job: b"large")
    block(queue, "CompleteTask")
    block(queue, "FailTask")
    async with worker:
        await eventually(lambda: worker.counters.lost and worker.counters.completed)
    assert "stays claimed until its claim expires" in caplog.text


async def test_a_refused_result_keeps_its_claim_until_a_cancellation(worker, queue, monkeypatch):
    monkeypatch.setattr(_reports, "OUTCOME_TIMEOUT_S", 2 * PATIENCE_S)
    worker.task("grade")(lambda job: b"large")
    block(queue, "CompleteTask")
    report_state(queue, task_pb2.TASK_STATE_CANCELLED)
    async with worker:
        await queue.until(lambda: len(queue.lines("extended t1")) >= 2)
        queue.stale.add("t1")
        await eventually(lambda: worker.counters.lost and worker.counters.completed)
    assert not queue.failures


async def test_a_result_without_a_response_ends_with_its_claim(worker, queue, caplog, short_calls):
    async def swallow(request, context):
        await asyncio.Future()

    worker.task("grade")(lambda job: b"large")
    queue.peer.answers["CompleteTask"] = swallow
    report_state(queue, task_pb2.TASK_STATE_PENDING)
    async with worker:
        await eventually(lambda: worker.counters.lost)
    assert "the result of task t1 is sent again" in caplog.text


async def test_a_restarting_proxy_loses_nothing(worker, queue, monkeypatch, short_calls):
    monkeypatch.setattr(session_keeper, "PROMPT_S", 0.1)
    is_down = False

    def failed_reports():
        return sum("timeout of 0.3 s" in each for each in worker.counters.errors)

    @worker.task("grade")
    async def grade(job):
        nonlocal is_down
        is_down = True
        return b"paid for"

    for method in ("CompleteTask", "Heartbeat", "ExtendClaim"):
        block(queue, method, lambda request: is_down)
    async with worker:
        await eventually(lambda: failed_reports() >= 3 or queue.failures)
        is_down = False
        await queue.until(lambda: queue.lines("completed t2"))
    assert (queue.lines("completed t1")[:1], queue.failures) == (["completed t1 7 paid for"], [])

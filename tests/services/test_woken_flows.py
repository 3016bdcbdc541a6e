"""A woken or retried flow continues as it began: its attempt, and the races that it has decided."""

import asyncio

import pytest
from gaia.task.v1.task_pb2 import TASK_EVENT_KIND_CANCELLED, TASK_STATE_SCHEDULED, TaskState

from gaia_grpc.app import Signal, sleep, step
from gaia_grpc.client import Fail, current_job
from gaia_grpc.client._typed.waits import _limits
from gaia_grpc.errors import TaskFailedError
from tests.client.test_typed_waits import race
from tests.services.test_typed_conversations import inbox
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.services.test_typed_waits import DAY_S, blocked, verdict
from tests.support.served_peer import TIMEOUT_S, eventually

# ruff: noqa: F811 - the fixture is imported

pytestmark = pytest.mark.twin_only
stop = Signal("stop", None)


def failing(attempts, count):
    """Returns a step's function that fails `count` times, and notes each attempt."""

    async def call() -> str:
        attempts.append(current_job().attempt)
        if len(attempts) <= count:
            raise ConnectionError("HTTP 503")
        return "called"

    return call


@pytest.mark.parametrize("channel", ["signal", "earlier message"])
async def test_a_flow_that_asks_a_teacher_in_its_last_attempt_keeps_her_mark(rig, channel):
    model_attempts, publish_attempts = [], []

    @rig.app.flow("grade")
    async def grade(_: None) -> str | None:
        try:
            return await step("model", failing(model_attempts, 4))
        except ConnectionError:
            if current_job().attempt <= 3:
                raise
        await step("ask-teacher", int)
        mark = await (verdict.wait if channel == "signal" else inbox.next)(timeout=DAY_S)
        await step("publish", failing(publish_attempts, 2))
        await stop.wait(timeout=DAY_S)
        return mark

    task = await rig.start(grade, None, max_retries=3)
    if channel != "signal":  # the flow then stays on its worker, and still gets its retries again
        await rig.tasks.send_message(task, "inbox", b'"good"')
    async with rig.worker():
        handle = grade.handle(task.task_id)
        if channel == "signal":
            await blocked(rig, task.task_id)
            await handle.send(verdict, "good")
        await blocked(rig, task.task_id)
        await handle.send(stop, None)
        assert await handle.result(timeout=TIMEOUT_S) == "good"
    assert (model_attempts, publish_attempts) == ([1, 2, 3, 4], [4, 4, 4])


async def test_a_flow_keeps_its_attempt_if_its_first_step_follows_the_wait(rig):
    @rig.app.flow("grade")
    async def grade(_: None) -> str:
        rig.calls["run"] += 1
        if rig.calls["run"] == 1:
            raise ConnectionError("HTTP 503")
        if current_job().attempt == 1:
            return "the model's mark"
        return await step("store", str, await verdict.wait(timeout=DAY_S))

    async with rig.worker():
        await blocked(rig, (handle := await grade.enqueue(None)).task_id)
        await handle.send(verdict, "good")
        assert await handle.result(timeout=TIMEOUT_S) == "good"


async def test_a_requeue_restarts_the_attempts_that_followed_a_wait(rig):
    attempts = []

    @rig.app.flow("review")
    async def review(_: None) -> str:
        await inbox.next(timeout=DAY_S)
        listener = asyncio.create_task(inbox.next(timeout=DAY_S))
        try:
            return await step("publish", failing(attempts, 5))
        except ConnectionError as error:
            if current_job().attempt > 3:
                raise Fail("the server is down") from error
            raise
        finally:
            listener.cancel()

    async with rig.worker():
        handle = await review.enqueue(None, max_retries=3)
        await handle.send(inbox, "approved")
        with pytest.raises(TaskFailedError, match="the server is down"):
            await handle.result(timeout=TIMEOUT_S)
        await rig.tasks.requeue(handle.task_id)
        assert await review.handle(handle.task_id).result(timeout=TIMEOUT_S) == "called"
    assert attempts == [1, 2, 3, 4, 1, 2]


async def test_a_requeue_restarts_the_attempts_of_a_flow_that_has_waited_only_for_a_map(rig):
    first_attempts, attempts = [], []

    @rig.app.task("child")
    async def child(_: None) -> None:
        pass

    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        await step("first", failing(first_attempts, 1))
        await child.map("map", [None])
        await step("last", failing(attempts, 1))

    async with rig.worker():
        await rig.tasks.requeue(task := await rig.run(flow, None, max_retries=1))
        await rig.wait(task)
    assert attempts == [2, 1]


async def test_a_flow_without_steps_keeps_its_own_checkpoint_through_a_retry_and_a_wait(rig):
    @rig.app.flow("export")
    async def export(_: None) -> str:
        rig.calls["run"] += 1
        if rig.calls["run"] == 1:
            raise ConnectionError("HTTP 503")
        await verdict.wait(timeout=DAY_S)
        await current_job().checkpoint(b"1")
        return repr(current_job().previous_checkpoint)

    async with rig.worker():
        await blocked(rig, (handle := await export.enqueue(None)).task_id)
        await handle.send(verdict, None)
        assert await handle.result(timeout=TIMEOUT_S) == "b''"


@pytest.mark.parametrize("has_backlog", [False, True])
@pytest.mark.parametrize("has_step", [False, True])
async def test_a_loop_races_each_message_against_one_stop_signal(
    rig, has_backlog, has_step, caplog
):
    @rig.app.flow("collect")
    async def collect(_: None) -> list[str]:
        answers = []
        while True:
            message = asyncio.create_task(inbox.next(timeout=DAY_S))
            stopped = asyncio.create_task(stop.wait(timeout=DAY_S))
            await asyncio.wait([message, stopped], return_when=asyncio.FIRST_COMPLETED)
            stopped.cancel()
            if message.cancel():
                break
            answers.append(message.result())
            if has_step:
                await step(f"answer-{len(answers)}", int)
        await verdict.wait(timeout=DAY_S)
        return answers

    async def send_all():
        for each in "abc":
            if not has_backlog:
                await blocked(rig, task.task_id)
            await rig.tasks.send_message(task, "inbox", f'"{each}"'.encode())
        await rig.tasks.send_signal(task, "stop", b"null")
        rig.node.advance(1)
        await rig.tasks.send_message(task, "inbox", b'"late"')

    task = await rig.start(collect, None)
    if has_backlog:
        await send_all()
    async with rig.worker():
        if not has_backlog:
            await send_all()
        await blocked(rig, task.task_id)
        await (handle := collect.handle(task.task_id)).send(verdict, None)
        assert await handle.result(timeout=TIMEOUT_S) == ["a", "b", "c"]
    assert caplog.messages == [f"flow {task.task_id} ends without having read 1 of its messages"]


@pytest.mark.parametrize("has_step", [False, True])
async def test_a_wait_that_a_run_cancels_and_begins_again_is_open_after_that_run(
    rig, has_step, monkeypatch
):
    async def cancel_late(*arguments, real=rig.tasks.cancel_children):
        await asyncio.sleep(0.04)  # the second cancellation is unsent when its wait begins again
        await real(*arguments)

    async def until_cancelled(task_id):
        while await open_waits(task_id):
            pass

    async def open_waits(task_id):
        waits = rig.tasks.list(parent=task_id, state=TASK_STATE_SCHEDULED)
        return [each.idempotency_key.partition("/")[0] async for each in waits]

    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        rig.calls["runs"] += 1
        waits = [asyncio.create_task(each.wait(timeout=DAY_S)) for each in (verdict, stop)]
        await inbox.next(timeout=DAY_S)
        for each in waits:
            each.cancel()
        await asyncio.wait(waits)
        if has_step:
            await step("look", until_cancelled, current_job().task_id)
        await stop.wait(timeout=DAY_S)

    monkeypatch.setattr(rig.tasks, "cancel_children", cancel_late)
    async with rig.worker():
        await blocked(rig, (handle := await flow.enqueue(None)).task_id)
        await handle.send(inbox, "a")
        await blocked(rig, handle.task_id)
        assert (await open_waits(handle.task_id), rig.calls["runs"]) == (["stop"], 2)


async def test_a_run_cancels_a_map_that_it_has_started_and_a_requeue_continues_another(rig):
    @rig.app.task("child")
    async def child(text: str) -> None:
        pass

    async def states(task_id):
        return [TaskState.Name(each.state) async for each in rig.tasks.list(parent=task_id)]

    async def until_started(task_id) -> None:
        while len(await states(task_id)) < 2:
            pass

    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        await child.map("first", ["a"])
        await race(
            map=child.map("lost", ["a"], delay=DAY_S),
            step=step("look", until_started, current_job().task_id),
        )
        await child.map("later", ["b"], delay=DAY_S)

    expected = ["TASK_STATE_COMPLETED", "TASK_STATE_CANCELLED", "TASK_STATE_SCHEDULED"]
    async with rig.worker() as worker:
        handle = await flow.enqueue(None)
        await eventually(lambda: worker.counters.released >= 2)
        assert await states(handle.task_id) == expected
        await handle.cancel()
        await rig.tasks.requeue(handle.task_id)
        while (state := (await handle.status()).state) in ("PENDING", "CLAIMED"):
            pass
        assert (state, await states(handle.task_id)) == ("BLOCKED", expected)


@pytest.mark.parametrize("has_own_names", [False, True])
async def test_a_repeated_sleep_needs_its_own_name_and_then_gets_a_new_end(rig, has_own_names):
    @rig.app.flow("chat")
    async def chat(_: None) -> None:
        for turn in range(2):
            quiet = sleep(f"quiet-{turn}" if has_own_names else "quiet", 600)
            await race(message=inbox.next(timeout=DAY_S), quiet=quiet)
            await step(f"answer-{turn}", int)

    async def end_of_sleep():
        await blocked(rig, handle.task_id)
        return min(each.until for each in (await handle.status()).waits)

    async with rig.worker():
        handle = await chat.enqueue(None)
        first_end = await end_of_sleep()
        rig.node.advance(2_000)
        await handle.send(inbox, "ice")
        if has_own_names:
            assert await end_of_sleep() > first_end
        else:
            assert "cancelled sleep 'quiet' again" in (await rig.wait(handle.task_id)).last_error


@pytest.mark.parametrize("is_undone", [False, True])
async def test_a_retry_restarts_the_loser_of_a_race_only_if_no_step_has_followed(rig, is_undone):
    began = asyncio.Event()

    async def book():
        rig.calls["book"] += 1
        began.set()
        await asyncio.Event().wait()

    @rig.app.flow("trip")
    async def trip(_: None) -> None:
        if not is_undone:
            began.clear()  # or the retry could cancel the step before it begins
        work = asyncio.create_task(step("book", book))
        await began.wait()
        await stop.wait(timeout=DAY_S)
        work.cancel()
        await asyncio.wait([work])
        if is_undone:
            await step("undo", rig.calls.update, ["undo"])
        raise TimeoutError("the booking took too long")

    async with rig.worker():
        handle = await trip.enqueue(None, max_retries=1)
        await began.wait()
        await handle.send(stop, None)
        with pytest.raises(TaskFailedError, match="too long"):
            await handle.result(timeout=TIMEOUT_S)
    assert rig.calls == ({"book": 1, "undo": 1} if is_undone else {"book": 2})


async def test_a_retry_starts_no_child_of_a_map_that_has_lost_and_was_undone(rig):
    book = rig.app.remote("book", None, None)

    @rig.app.flow("trip")
    async def trip(_: None) -> None:
        await race(work=book.map("room", [None]), limit=stop.wait(timeout=DAY_S))
        await step("undo", int)
        raise TimeoutError("the booking took too long")

    async with rig.worker():
        await blocked(rig, (handle := await trip.enqueue(None)).task_id)
        await handle.send(stop, None)
        with pytest.raises(TaskFailedError, match="too long"):
            await handle.result(timeout=TIMEOUT_S)
    [child] = [each async for each in rig.tasks.list(parent=handle.task_id, task_type="book")]
    history = (await rig.tasks.get(child.task_id)).task.history
    assert [each.kind for each in history].count(TASK_EVENT_KIND_CANCELLED) == 1


@pytest.mark.parametrize("limit", [10, 11, 12])
async def test_one_warning_of_children_comes_even_if_a_message_crosses_the_threshold(
    rig, limit, monkeypatch, caplog
):
    @rig.app.flow("chat")
    async def chat(_: None) -> None:
        while True:
            await inbox.next(timeout=DAY_S)

    monkeypatch.setattr(_limits, "MAX_CHILDREN", limit)
    monkeypatch.setattr("gaia_grpc.client._typed.waits._children.MAX_CHILDREN", limit)
    async with rig.worker():
        handle = await chat.enqueue(None)
        for _ in range(7):
            await blocked(rig, handle.task_id)
            await handle.send(inbox, "ice")
    warning = f"task {handle.task_id} has used 80 % of its 10,000 children"
    assert [each.partition(";")[0] for each in caplog.messages] == [warning]

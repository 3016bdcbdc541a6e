"""`continue_as_new` holds a run that would repeat work, but never unchanged, deterministic code.

The peer's clock stands still. So a flow that reads no message lets its round's second pass itself.
"""

import asyncio
from contextlib import suppress
from functools import partial

import pytest
from gaia.task.v1.task_pb2 import TASK_STATE_FAILED, TASK_STATE_SCHEDULED

from gaia_grpc.app import App, patched, sleep, step
from gaia_grpc.client import Release, Retry, current_job
from gaia_grpc.client._typed.replay._run import current_run
from gaia_grpc.client._typed.waits._children import Wait
from gaia_grpc.client.tasks import TasksApi
from gaia_grpc.common.task_parts import ROUND_MS
from gaia_grpc.errors import ResourceExhaustedError
from tests.client.test_typed_changed_programs import without_marks
from tests.services.test_typed_rounds import after_two, deploy_chat, inbox, new_app, send
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.services.test_typed_waits import DAY_S, blocked, verdict
from tests.support.served_peer import TIMEOUT_S

# ruff: noqa: F811 - the fixture is imported


async def hold_reason(rig, task):
    async with asyncio.timeout(TIMEOUT_S):
        while not (reason := (await rig.tasks.get(task.task_id)).task.hold_reason):  # noqa: ASYNC110
            await asyncio.sleep(0.01)
    return reason


async def forget_marks(rig, task):
    """Gives the woken flow the journal that 0.12.0 stores."""
    session = (await rig.client.sessions.register("old", provider="test")).session.session_id
    [claimed] = (await rig.tasks.claim(session, task_types=[task.task_type])).tasks
    await rig.tasks.extend(claimed, checkpoint=without_marks(claimed.checkpoint))
    await rig.tasks.release(claimed)


async def never(_):
    return False


async def after_two_if_patched(turn):
    return turn >= 2 and await patched(f"continue-{turn}")


@pytest.mark.parametrize("is_old", [False, True])
@pytest.mark.parametrize("has_summary", [False, True])
async def test_a_chat_that_has_got_beyond_a_new_call_is_held_and_loses_nothing(
    rig, has_summary, is_old
):
    old = deploy_chat(rig, never)
    await send(rig, task := await rig.start(old, []), *"abcd")
    async with rig.worker():
        await blocked(rig, task.task_id)
    await send(rig, task, "e")
    if is_old:
        await forget_marks(rig, task)
    deploy_chat(rig, after_two, has_summary=has_summary)
    async with rig.worker():
        assert "where it had called the mailbox 'inbox'" in await hold_reason(rig, task)
        assert len((await rig.app.check()).unfit) == 1
    chat = deploy_chat(rig, after_two_if_patched)
    await rig.node.let_pass(1_000)
    async with rig.worker():
        await blocked(rig, task.task_id)
        await send(rig, task, "f", "bye")
        handle = chat.handle(task.task_id)
        assert await handle.result(timeout=TIMEOUT_S) == [*"ABCDEF"]
        assert (await handle.status()).round == 1
    assert rig.calls == dict.fromkeys("abcdef", 1)


async def test_a_flow_without_steps_that_has_read_beyond_a_new_call_is_held_too(rig):
    def deploy(bound):
        new_app(rig)

        @rig.app.flow("batches")
        async def batches(_: None) -> None:
            for _turn in range(bound):
                await inbox.next(timeout=DAY_S)
            return batches.continue_as_new(None)

        return batches

    await send(rig, task := await rig.start(deploy(10), None), *"abc")
    async with rig.worker():
        await blocked(rig, task.task_id)
    deploy(2)
    await send(rig, task, "d")
    async with rig.worker():
        assert "where it had called" in await hold_reason(rig, task)


async def test_concurrent_steps_that_are_only_replayed_hide_no_repeated_message(rig):
    async def summarize() -> None:
        await asyncio.gather(step("first half", int), step("second half", int))

    async def checks(turn, bound=None):
        await asyncio.gather(step(f"spelling-{turn}", int), step(f"content-{turn}", int))
        if turn == bound:
            await step("summary", summarize)
        return turn == bound

    await send(rig, task := await rig.start(deploy_chat(rig, checks), []), *"abcd")
    async with rig.worker():
        await blocked(rig, task.task_id)
    deploy_chat(rig, partial(checks, bound=2))
    await send(rig, task, "bye")
    async with rig.worker():
        assert "where it had called" in await hold_reason(rig, task)


@pytest.mark.parametrize(("work", "last"), [("step", 3), ("map", 3), ("both", 1), ("map", 1)])
async def test_a_loop_without_messages_does_not_repeat_its_work_either(rig, work, last):
    def deploy(bound):
        new_app(rig)

        @rig.app.task("part")
        async def part(turn: int) -> None:
            rig.calls[f"map {turn}"] += 1

        @rig.app.flow("sync")
        async def sync(_: None) -> None:
            await rig.node.let_pass(ROUND_MS)
            for turn in range(last + 1):
                if turn == bound:
                    return sync.continue_as_new(None)
                if work == "step" or (work == "both" and not turn):
                    await step(f"step-{turn}", rig.calls.update, [f"step {turn}"])
                else:
                    await part.map(f"map-{turn}", [turn], delay=DAY_S if turn == last else 0)
            return await verdict.wait(timeout=DAY_S)

        return sync

    async def is_in_last_wait():
        found = rig.tasks.list(parent=task, state=TASK_STATE_SCHEDULED)
        if has_begun := bool([each async for each in found]):
            await blocked(rig, task.task_id)
        return has_begun

    task = await rig.start(deploy(None), None)
    async with rig.worker(), asyncio.timeout(TIMEOUT_S):
        while not await is_in_last_wait():  # noqa: ASYNC110
            await asyncio.sleep(0.01)
    before = rig.calls.copy()
    sync = deploy(1)
    if work == "step":
        await sync.handle(task.task_id).send(verdict, "good")
    else:
        [child] = [each async for each in rig.tasks.list(parent=task, state=TASK_STATE_SCHEDULED)]
        await rig.tasks.cancel(child)
    async with rig.worker():
        assert "where it had called" in await hold_reason(rig, task)
    assert rig.calls == before


@pytest.mark.parametrize("waits_again", [False, True])
@pytest.mark.parametrize("reaction", ["step", "map", "messages"])
@pytest.mark.parametrize("has_step", [False, True])
async def test_unchanged_code_may_continue_after_a_requeue_has_changed_its_path(
    rig, has_step, reaction, waits_again
):
    @rig.app.task("part")
    async def part(name: str) -> None:
        rig.calls[name] += 1
        if name == "work" and rig.calls[name] == 1:
            raise ValueError(name)

    @rig.app.flow("sync")
    async def sync(number: int) -> str:
        if number:
            return "done"
        await rig.node.let_pass(ROUND_MS)
        if has_step:
            await step("fetch", int)
        if reaction == "messages":
            await inbox.next(timeout=DAY_S)
        [outcome] = await part.map("work", ["work"], max_retries=0)
        if outcome is not None:
            await react()
            raise Retry(str(outcome)) from outcome
        if waits_again:
            await part.map("publish", ["publish"])
        return sync.continue_as_new(1)

    async def react():
        if reaction == "messages":
            for _ in range(2):
                await inbox.next(timeout=DAY_S)
        else:
            await (step("report", int) if reaction == "step" else part.map("report", ["report"]))

    await send(rig, task := await rig.start(sync, 0, max_retries=0), *"abc")
    async with rig.worker():
        assert (await rig.wait(task)).state == TASK_STATE_FAILED
        await rig.tasks.requeue(task)
        assert await sync.handle(task.task_id).result(timeout=TIMEOUT_S) == "done"


async def test_a_retry_in_an_earlier_round_does_not_turn_the_guard_off(rig):
    async def page(number: int) -> None:
        rig.calls[number] += 1
        if (number, rig.calls[number]) == (0, 1):
            raise ConnectionError
        if (number, rig.calls[number]) == (5, 1):
            is_far.set()
            await asyncio.Event().wait()

    def deploy(bound):
        new_app(rig)

        @rig.app.flow("sync")
        async def sync(first: int) -> None:
            await rig.node.let_pass(ROUND_MS)
            for number in range(first, 6):
                if number == first + bound:
                    return sync.continue_as_new(number)
                await step(f"page-{number}", page, number)
            return None

        return sync

    is_far = asyncio.Event()
    task = await rig.start(deploy(3), 0)
    async with rig.worker(grace=0), asyncio.timeout(TIMEOUT_S):
        await is_far.wait()
    deploy(1)
    async with rig.worker():
        assert "where it had called" in await hold_reason(rig, task)


@pytest.mark.parametrize("is_clock_in_step", [False, True])
async def test_a_round_that_ends_by_a_clock_must_read_it_in_a_step(rig, is_clock_in_step):
    def clock() -> int:
        return now_s

    @rig.app.flow("chat")
    async def chat(earlier: list[str]) -> list[str]:
        start_s, answers = await step("start", clock), []
        while (question := await inbox.next(timeout=DAY_S)) != "bye":
            turn = len(answers)
            answers.append((await step(f"answer-{turn}", rig.ask, question)).text)
            seen_s = await step(f"now-{turn}", clock) if is_clock_in_step else clock()
            if seen_s - start_s >= DAY_S:
                return chat.continue_as_new(earlier + answers)
        return earlier + answers

    now_s = 0
    await send(rig, task := await rig.start(chat, []), *"abc")
    async with rig.worker():
        await blocked(rig, task.task_id)
        now_s = DAY_S
        await send(rig, task, "d", "bye")
        if is_clock_in_step:
            assert await chat.handle(task.task_id).result(timeout=TIMEOUT_S) == [*"ABCD"]
        else:
            assert "where it had called" in await hold_reason(rig, task)
    assert set(rig.calls.values()) == {1}


async def test_a_retry_may_read_fewer_messages_than_arrived_during_the_failed_attempt(rig):
    async def model() -> None:
        if current_job().attempt == 1:
            raise ConnectionError

    @rig.app.flow("chat")
    async def chat(first: str | None) -> list[str]:
        if first is not None:
            return [first, *[await inbox.next(timeout=DAY_S) for _ in range(2)]]
        try:
            await step("model", model)
        except ConnectionError:
            await send(rig, task, *"bc")
            for _ in range(3):
                await inbox.next(timeout=DAY_S)
            raise
        return chat.continue_as_new(await inbox.next(timeout=DAY_S))

    await send(rig, task := await rig.start(chat, None), "a")
    async with rig.worker():
        assert await chat.handle(task.task_id).result(timeout=TIMEOUT_S) == [*"abc"]


async def test_a_sleep_or_map_with_the_name_of_a_mailbox_counts_as_no_message(rig):
    @rig.app.task("part")
    async def part(_: int) -> None:
        pass

    @rig.app.flow("sync")
    async def sync(number: int) -> str:
        if number:
            return "done"
        await inbox.next(timeout=DAY_S)
        await part.map("inbox", range(3))
        await sleep("inbox", 60)
        return sync.continue_as_new(1)

    await send(rig, task := await rig.start(sync, 0), "a")
    async with rig.worker(), asyncio.timeout(TIMEOUT_S):
        sleeps = partial(rig.tasks.list, parent=task, state=TASK_STATE_SCHEDULED)
        while not [each async for each in sleeps()]:  # noqa: ASYNC110
            await asyncio.sleep(0.01)
        await blocked(rig, task.task_id)
        await rig.node.let_pass(60_010)
        assert await sync.handle(task.task_id).result(timeout=TIMEOUT_S) == "done"


async def test_a_message_that_only_a_stopped_run_has_read_in_a_race_goes_to_the_next_round(
    rig, monkeypatch
):
    """The second run gets a message just after the window has ended, and stores no journal."""

    @rig.app.flow("batches")
    async def batches(first: list[str] | None) -> list[list[str]]:
        if first is not None:
            return [first, [await inbox.next(timeout=DAY_S)]]
        rig.calls["runs"] += 1
        if rig.calls["runs"] == 2:
            await current_run.get().children.start_wait(Wait(mailbox="inbox", read_count=1), DAY_S)
            raise Release
        batch = []

        async def collect():
            while True:
                batch.append(await inbox.next(timeout=DAY_S))

        collector = asyncio.create_task(collect())
        await sleep("window", 60)
        collector.cancel()
        return batches.continue_as_new(batch)

    monkeypatch.setattr("gaia_grpc.client._worker._reports.RELEASE_PAUSE_S", 0)
    task = await rig.start(batches, None)
    async with rig.worker():
        await blocked(rig, task.task_id)
    await rig.node.let_pass(60_010)
    await send(rig, task, "late")
    async with rig.worker():
        assert await batches.handle(task.task_id).result(timeout=TIMEOUT_S) == [[], ["late"]]
    assert rig.calls["runs"] == 3


@pytest.mark.parametrize(
    ("reader", "read_count", "has_error"),
    [("function", 1, False), ("function", 1, True), ("branch", 0, False), ("branch", 1, False)],
)
async def test_unchanged_code_may_read_fewer_messages_if_a_step_ends_sooner_after_a_stop(
    rig, reader, read_count, has_error
):
    """The first run reads all messages during the step. In the second, it ends after fewer."""

    async def model() -> None:
        await may_end.wait()
        if has_error:
            raise ConnectionError

    async def ask():
        with suppress(ConnectionError):
            await step("model", model)
        has_ended.set()

    async def collect(batch):
        while not has_read_all.is_set() or len(batch) < read_count:
            batch.append(await inbox.next(timeout=DAY_S))
            if batch == ["a"] and reader == "branch":  # the next run only replays its calls
                await step("confirm", int)
            if len(batch) == 3:
                has_read_all.set()
                return
        may_end.set()
        await has_ended.wait()

    @rig.app.flow("batches")
    async def batches(first: list[str] | None) -> list[list[str]]:
        if first is not None:
            return [first, [await inbox.next(timeout=DAY_S) for _ in range(3 - len(first))]]
        batch = []
        main, other = (ask(), collect(batch)) if reader == "branch" else (collect(batch), ask())
        branch = asyncio.create_task(other)
        await main
        await branch
        return batches.continue_as_new(batch)

    has_read_all, may_end, has_ended = asyncio.Event(), asyncio.Event(), asyncio.Event()
    await send(rig, task := await rig.start(batches, None), *"abc")
    async with rig.worker(grace=0), asyncio.timeout(TIMEOUT_S):
        await has_read_all.wait()
    await rig.node.let_pass(ROUND_MS)
    async with rig.worker():
        rounds = await batches.handle(task.task_id).result(timeout=TIMEOUT_S)
    assert rounds == [[*"abc"[:read_count]], [*"abc"[read_count:]]]


@pytest.mark.parametrize("later_call", ["sleep", "step"])
async def test_unchanged_code_may_read_fewer_messages_in_a_run_that_only_replays_the_race(
    rig, later_call
):
    """Run 1 stops with an empty journal. Run 2 stores a shorter race, and leaves its worker."""

    async def summarize() -> None:
        if rig.calls["runs"] == 2:
            is_summarizing.set()
            await asyncio.Event().wait()

    @rig.app.flow("batches")
    async def batches(first: list[str] | None) -> list[list[str]]:
        if first is not None:
            return [first, [await inbox.next(timeout=DAY_S) for _ in range(2)]]
        rig.calls["runs"] += 1
        export = asyncio.create_task(step("export", is_exported.wait))
        batch = [await inbox.next(timeout=DAY_S)]
        if not is_exported.is_set():
            batch += [await inbox.next(timeout=DAY_S) for _ in range(2)]
            has_read_all.set()
        await export
        await (sleep("pause", 60) if later_call == "sleep" else step("summary", summarize))
        return batches.continue_as_new(batch)

    has_read_all, is_exported, is_summarizing = asyncio.Event(), asyncio.Event(), asyncio.Event()
    await send(rig, task := await rig.start(batches, None), *"abc")
    async with rig.worker(grace=0), asyncio.timeout(TIMEOUT_S):
        await has_read_all.wait()
    is_exported.set()
    async with rig.worker(grace=0), asyncio.timeout(TIMEOUT_S):
        await (blocked(rig, task.task_id) if later_call == "sleep" else is_summarizing.wait())
    await rig.node.let_pass(60_010)
    async with rig.worker():
        assert await batches.handle(task.task_id).result(timeout=TIMEOUT_S) == [["a"], ["b", "c"]]
    assert rig.calls["runs"] == 3


@pytest.mark.parametrize(("work", "end"), [("map", "stop"), ("map", "call"), ("step", "stop")])
async def test_work_that_only_a_slower_run_has_begun_in_a_branch_does_not_fail_the_flow(
    rig, monkeypatch, work, end
):
    """The first run is released during its step, or its call fails. The second one is faster."""

    async def continue_as_new(tasks, *arguments, real=TasksApi.continue_as_new, **options):
        if rig.calls["runs"] == 1:
            raise ResourceExhaustedError("the queue is full")
        return await real(tasks, *arguments, **options)

    async def work_in_branch():
        await (step("note", int) if work == "step" else idle.map("parts", [None]))

    async def draft() -> None:
        if rig.calls["runs"] == 1:
            async with asyncio.timeout(TIMEOUT_S):
                while not has_work((await rig.tasks.get(current_job().task_id)).task):  # noqa: ASYNC110
                    await asyncio.sleep(0.01)
            if end == "stop":
                raise Release

    def has_work(task):
        return task.child_count or b"note" in task.checkpoint

    idle = App().remote("idle", type(None), None)

    @rig.app.flow("sync")
    async def sync(number: int) -> str:
        if number:
            return "done"
        rig.calls["runs"] += 1
        await rig.node.let_pass(ROUND_MS)
        if rig.calls["runs"] == 1:
            branches.append(asyncio.create_task(work_in_branch()))
        await step("draft", draft)
        for each in branches:
            each.cancel()
        return sync.continue_as_new(1)

    branches = []
    monkeypatch.setattr(TasksApi, "continue_as_new", continue_as_new)
    monkeypatch.setattr("gaia_grpc.client._worker._reports.RELEASE_PAUSE_S", 0)
    async with rig.worker():
        assert await (await sync.enqueue(0)).result(timeout=TIMEOUT_S) == "done"
    assert rig.calls["runs"] == 2

"""`view`, `waiting` and `replay` at their edges. tests/e2e/test_views.py has random histories."""

import asyncio
from contextlib import suppress

import pytest

from gaia_grpc.app import Dialog, Signal, sleep, step
from gaia_grpc.client import Fail, Worker, current_job, task_filter
from gaia_grpc.errors import (
    FailedPreconditionError,
    NotFoundError,
    TaskFailedError,
    TaskNotDoneError,
    UndecodableError,
)
from tests.services.test_flow_remedies import rig, status_once  # noqa: F401 - a fixture
from tests.services.test_typed_waits import DAY_S, blocked
from tests.support.served_peer import TIMEOUT_S

# ruff: noqa: F811 - the fixture is imported

pytestmark = pytest.mark.twin_only

tutor, verdict = Dialog("tutor", str, reply=str), Signal("verdict", bool, about=list[str])


@pytest.mark.parametrize("trouble", ["held", "failed"])
async def test_a_view_shows_a_chat_that_is_in_trouble_without_its_wrong_messages(rig, trouble):
    @rig.app.task("answer")
    async def answer(text: str) -> str:
        rig.calls["answers"] += 1
        return text.upper()

    @rig.app.flow("chat")
    async def chat(history: list[str]) -> None:
        is_broken = rig.calls["answers"] == 2
        if is_broken and trouble == "failed":
            raise Fail("a bug")
        await step("new" if is_broken else "old", int)
        turn = await tutor.next(timeout=DAY_S)
        await turn.reply(answer, turn.message)
        if turn.message == "a":
            await Signal("go", bool, lasting=True).wait(timeout=DAY_S)
        return chat.continue_as_new([*history, turn.message])

    async with rig.worker():
        assert await chat.view("ana", tutor) == (None, [])
        handle = await chat.ensure("ana", [])
        for text in "abc":
            with suppress(TaskNotDoneError):
                await handle.ask(tutor, text, message_id=f"id-{text}", timeout=0)
        await rig.tasks.send_message(handle.task_id, "tutor", b"42")
        await handle.send(Signal("go", bool), True)
        await status_once(rig, handle, lambda at: at.hold_reason or at.state == "FAILED")
        state, [second, third] = await asyncio.to_thread(chat.view_blocking, "ana", tutor)
        assert (state, second.message_id, third.message, third.reply) == (["a"], "id-b", "c", None)
        assert await second.reply.result(timeout=TIMEOUT_S) == "B"


async def test_a_sleep_is_listed_too_and_only_the_item_with_another_type_fails(rig, monkeypatch):
    monkeypatch.setattr("gaia_grpc.client._typed.api._task.WAITS_PER_PAGE", 2)

    @rig.app.flow("review")
    async def review(kind: str) -> None:
        if kind == "sleep":
            await sleep("first-day", DAY_S, unless=verdict, about=["draft"])
        elif kind == "number":
            await Signal("verdict", bool, about=int).wait(timeout=DAY_S, about=1)
        else:
            await verdict.wait(timeout=DAY_S)

    async with rig.worker():
        for kind in ("sleep", "number", "none"):
            await blocked(rig, (await review.enqueue(kind, student_id="ana")).task_id)
        first, second, third = await asyncio.to_thread(list, review.waiting_blocking(verdict))
        assert (first.about, first.student_id, third.about) == (["draft"], "ana", None)
        with pytest.raises(UndecodableError):
            _ = second.about
        await first.handle.send(verdict, True)
        assert len([each async for each in review.waiting(verdict)]) == 2


@pytest.mark.parametrize(
    ("signal", "about", "text"),
    [
        (Signal("verdict", bool), ["a"], "declare the signal verdict with about="),
        (verdict, "a", "does not fit list"),
        (verdict, ["a" * 70_000], "exceeds 64 KiB"),
    ],
)
async def test_a_wrong_about_fails_the_flow(rig, signal, about, text):
    @rig.app.flow("review")
    async def review(_: None) -> None:
        await signal.wait(timeout=DAY_S, about=about)

    with pytest.raises(Fail, match=text):
        await review.local(None)


@pytest.fixture
def essay(rig):
    @rig.app.task("mark")
    async def mark(text: str) -> int:
        return len(text)

    @rig.app.flow("essay")
    async def essay(text: str) -> int:
        draft = await step(rig.calls.get("name", "draft"), rig.ask, text)
        current_job().write("written")
        [points] = await mark.map("marks", [draft.text])
        if text == "own error":
            raise Fail("no good")
        if text == "failed step":
            await step("publish", [].pop)
        return points if await verdict.wait(timeout=DAY_S) else 0

    rig.mark = mark
    return essay


async def test_a_replay_ends_as_the_task_does_and_writes_nothing(rig, essay):
    async def replay(handle):
        before = len(rig.node.commands)
        try:
            return await essay.replay(handle.task_id)
        finally:
            assert all(at.HasField("record_heartbeats") for at in rig.node.commands[before:])

    async with rig.worker(claim_wait=60):
        texts = "ice", "own error", "failed step"
        waiting, own, failed = [await essay.enqueue(each, max_retries=0) for each in texts]
        await rig.wait(own.task_id), await rig.wait(failed.task_id)
        await status_once(rig, waiting, lambda at: at.waits and at.state == "BLOCKED")
    await rig.app.register(Worker(rig.client, name="only its connection"))
    with pytest.raises(TaskNotDoneError):
        await replay(waiting)
    with pytest.raises(Fail, match="no good"):
        await replay(own)
    with pytest.raises(TaskFailedError, match="IndexError"):
        await replay(failed)
    await waiting.send(verdict, True)
    assert await replay(waiting) == 3  # no worker has seen the signal
    rig.calls["name"] = "renamed"
    with pytest.raises(Fail, match="'renamed' where it had called the step 'draft'"):
        await replay(waiting)
    assert [rig.calls[each] for each in texts] == [1, 1, 1]


async def test_a_task_without_steps_or_with_deleted_children_is_refused(rig, essay):
    async with rig.worker():
        await (handle := await essay.enqueue("ice")).send(verdict, True)
        assert await handle.result(timeout=TIMEOUT_S) == await essay.replay(handle.task_id) == 3
        [child] = [each async for each in rig.tasks.list(task_type="mark")]
        with pytest.raises(FailedPreconditionError, match="no stored step or child"):
            await rig.mark.replay(child.task_id)
        with pytest.raises(NotFoundError):
            await rig.mark.replay(handle.task_id)
        await rig.tasks.delete_all(task_filter(task_type="mark"))
        with pytest.raises(FailedPreconditionError, match="children have expired"):
            await essay.replay(handle.task_id)


async def test_a_replay_has_the_apps_lifespan_and_never_returns_another_result(rig):
    @rig.app.lifespan
    async def connect():
        clients["model"] = str.upper
        yield
        clients.clear()

    @rig.app.task("shout")
    async def shout(text: str) -> str:
        return await step("shout", clients["model"], text) + ending

    clients, ending = {}, "!"
    async with rig.worker():
        task = await rig.run(shout, "ice")
    await rig.app.register(Worker(rig.client, name="only its connection"))
    assert (await shout.replay(task.task_id), clients) == ("ICE!", {})
    ending = "?"
    with pytest.raises(FailedPreconditionError, match="another result"):
        await shout.replay(task.task_id)

"""The remedy that a hold or a refusal names works for a flow that is waiting."""

import asyncio
from contextlib import suppress
from functools import partial

import pytest

from gaia_grpc.app import Dialog, Mailbox, Signal, patched, sleep, step
from gaia_grpc.client import Client, Fail, Pause, Retry
from gaia_grpc.errors import TaskFailedError, TaskNotDoneError
from tests.services.test_typed_tasks import Rig
from tests.services.test_typed_waits import DAY_S
from tests.support.served_peer import TIMEOUT_S

pytestmark = pytest.mark.twin_only

go, tutor = Signal("go", bool), Dialog("tutor", str, reply=str)


@pytest.fixture
async def rig(serve):
    """The tests move the clock faster than a worker sends heartbeats."""
    settings = {"session.degraded_after": "1h", "session.failed_after": "2h"}
    async with (
        serve(settings | {"task.retry_base": "0ms"}) as peer,
        Client.connect(peer.address, discover_peers=False, timeout=TIMEOUT_S) as client,
    ):
        yield Rig(client, peer.node)


async def status_once(rig, handle, condition):
    """Moves the clock meanwhile, since a held task is tried again only after a delay."""
    async with asyncio.timeout(TIMEOUT_S):
        while not condition(status := await handle.status()):
            rig.node.advance(0 if status.state == "CLAIMED" else 200)
            await asyncio.sleep(0.005)
    return status


async def assert_held(rig, handle, remedy):
    reason = (await status_once(rig, handle, lambda at: at.hold_reason)).hold_reason
    assert remedy in reason
    assert len(reason.split(". ")) <= 2, reason


async def complete(rig, handle):
    await status_once(rig, handle, lambda at: at.state == "COMPLETED")


async def test_partial_frees_a_flow_whose_step_has_changed_an_argument(rig):
    def send(message):
        rig.calls["sent"] += 1
        message["sent"] = True

    @rig.app.flow("mail")
    async def mail(message: dict[str, bool]) -> None:
        await (step("send", partial(send, message)) if is_fixed else step("send", send, message))
        await sleep("pause", 0)

    is_fixed = False
    async with rig.worker():
        await assert_held(rig, handle := await mail.enqueue({}), "functools.partial")
        is_fixed = True
        await complete(rig, handle)
    assert rig.calls["sent"] == 1


async def test_a_flow_that_is_held_for_its_signal_changes_to_a_mailbox(rig):
    @rig.app.flow("weekly")
    async def weekly(week: int) -> None:
        if is_fixed and await patched("mailbox"):
            await approvals.next(timeout=DAY_S)
        else:
            await Signal("go", bool, lasting=is_fixed).wait(timeout=DAY_S)
        await step("publish", published.append, week)
        return weekly.continue_as_new(week + 1) if week < 2 else None

    is_fixed, published, approvals = False, [], Mailbox("approvals", bool)
    async with rig.worker():
        await (handle := await weekly.enqueue(1)).send(go, True)
        await assert_held(rig, handle, "lasting=True")
        is_fixed = True
        await status_once(rig, handle, lambda at: at.round and at.state == "BLOCKED")
        assert published == [1]
        await handle.send(approvals, True)
        await handle.result(timeout=TIMEOUT_S)
    assert published == [1, 2]


async def test_a_requeue_frees_a_flow_whose_clock_has_skipped_a_sleep(rig):
    @rig.app.flow("reminder")
    async def reminder(_: None) -> None:
        rig.calls["runs"] += 1
        if rig.calls["runs"] == 1:
            await sleep("until-due", 0.01)
        await step("remind", rig.ask, "remind")

    async with rig.worker():
        await assert_held(rig, handle := await reminder.enqueue(None), "cancel and requeue")
        await handle.cancel()
        await rig.tasks.requeue(handle.task_id)
        await handle.result(timeout=TIMEOUT_S)
    assert rig.calls["remind"] == 1


async def test_a_requeue_from_the_start_answers_the_unread_messages_in_order(rig):
    @rig.app.task("answer")
    async def answer(text: str) -> str:
        return text.upper()

    @rig.app.flow("chat")
    async def chat(history: list[str]) -> None:
        turn = await tutor.next(timeout=DAY_S)
        reply = await turn.reply(answer, turn.message)
        if not is_fixed and await go.wait(timeout=DAY_S):
            raise Fail("a bug")
        return chat.continue_as_new([*history, reply])

    is_fixed = False
    async with rig.worker():
        handle = await chat.ensure("ana", [])
        for text in "ab":
            with suppress(TaskNotDoneError):
                await handle.ask(tutor, text, message_id=text, timeout=0)
        await handle.send(go, True)
        with pytest.raises(TaskFailedError):
            await handle.result(timeout=TIMEOUT_S)
        is_fixed = True
        await rig.tasks.requeue(handle.task_id, from_start=True)
        for text in "ab":
            reply = await handle.ask(tutor, text, message_id=text)
            assert await reply.result(timeout=TIMEOUT_S) == text.upper()
        assert await chat.state("ana") == ["A", "B"]


@pytest.mark.parametrize(
    ("error", "calls"), [(Fail("declined"), 1), (Pause(after=0.001), 7), (OSError("down"), 4)]
)
async def test_a_bare_retry_keeps_the_meaning_of_its_cause(rig, error, calls):
    async def charge():
        rig.calls["charge"] += 1
        if rig.calls["charge"] < 7:
            raise error

    @rig.app.task("pay")
    async def pay(_: None) -> None:
        try:
            await step("charge", charge)
        except Exception as cause:
            await step("report", int)
            raise Retry from cause

    async with rig.worker():
        handle = await pay.enqueue(None)
        await status_once(rig, handle, lambda at: at.state in ("COMPLETED", "FAILED"))
    assert rig.calls["charge"] == calls


async def test_the_last_error_says_why_no_retry_repeats_a_caught_failure(rig):
    @rig.app.task("batch")
    async def batch(_: None) -> None:
        with suppress(IndexError):
            await step("ana", [].pop)
        await step("ben", int)
        raise RuntimeError("1 mail has failed")

    async with rig.worker():
        failed = await rig.run(batch, None)
    assert "has failed\nNo retry repeats the failed step 'ana'" in failed.last_error


@pytest.mark.parametrize(
    ("end", "runs"), [("own error", 1), ("quoted id", 1), ("cause", 2), ("no step", 2)]
)
async def test_a_requeue_repeats_a_failed_child_unless_a_step_has_used_it(rig, end, runs):
    @rig.app.task("mark")
    async def mark(_: None) -> int:
        rig.calls["mark"] += 1
        raise Fail("unreadable")

    @rig.app.flow("portfolio")
    async def portfolio(_: None) -> None:
        [outcome] = await mark.map("marks", [None])
        if end != "no step":
            await step("gradebook", dict, student="s17", value=None, event="marked")
        if end == "cause":
            raise Fail("no marks") from outcome
        raise Fail(str(outcome) if end == "quoted id" else "the mail server is down")

    async with rig.worker():
        await rig.tasks.requeue((failed := await rig.run(portfolio, None)).task_id)
        await rig.wait(failed)
    assert rig.calls["mark"] == runs

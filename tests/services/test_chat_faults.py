"""A chat meets changed code, wrong input and a backlog, through a worker and the client port."""

import asyncio
from dataclasses import dataclass

import pytest
from gaia.task.v1.task_pb2 import AskRequest, EnqueueTaskRequest

from gaia_grpc.app import App, Dialog, Signal, step
from gaia_grpc.client import Fail, Retry, current_job
from gaia_grpc.client._typed.waits._messages import NEXT_MESSAGES
from gaia_grpc.errors import (
    FailedPreconditionError,
    InvalidArgumentError,
    TaskFailedError,
    TaskNotDoneError,
)
from gaia_grpc.state.tasks.encoding import MAX_LISTED_CHILDREN
from tests.services.test_dialogs import chats, inbox, no_reply, tutor, until  # noqa: F401
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.services.test_typed_waits import DAY_S, blocked
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import TIMEOUT_S

# ruff: noqa: F811 - the fixtures are imported

pytestmark = pytest.mark.twin_only

verdict = Signal("verdict", bool)


@dataclass
class Question:
    text: str


def put(chats, handle, text, mailbox="tutor", wait_s=0):
    """Asks as a plain stub does."""
    address = {"task_id": handle.task_id, "mailbox": mailbox, "message_id": text}
    request = AskRequest(**address, value=f'"{text}"'.encode(), wait={"seconds": wait_s})
    return chats.rig.client.call(lambda peer: peer.tasks.Ask, request)


@pytest.mark.parametrize("change", ["argument", "task", "retry"])
async def test_a_message_keeps_its_first_reply(chats, change):
    @chats.rig.app.task("other")
    async def other(texts: list[str]) -> str:
        raise Fail("it must not run")

    @chats.rig.app.flow("changing")
    async def changing(_: None) -> str:
        turn, is_new = await tutor.next(timeout=DAY_S), chats.calls["ice"]
        task = other if is_new and change == "task" else chats.answer
        text = await turn.reply(task, [f"ice{current_job().attempt}" if is_new else "ice"])
        if change == "retry" and current_job().attempt == 1:
            raise Retry("503")
        return text

    async with chats.rig.worker():
        reply = await (handle := await changing.ensure("ana", None)).ask(tutor, "ice")
        assert await handle.result(timeout=TIMEOUT_S) == await reply.result() == "About ice"
    assert chats.calls == {"ice": 1}


async def test_a_state_that_does_not_decode_is_held_until_the_code_fits(chats):
    async with chats.rig.worker():
        await chats.say("ice")
        await blocked(chats.rig, (handle := await chats.chat.find("ana")).task_id)
    old, chats.rig.app = chats.rig.app, App()

    @chats.rig.app.flow("chat")
    async def chat(_: Question) -> None:
        pass

    async with chats.rig.worker():
        await put(chats, handle, "wood")
        await until(handle, lambda status: "its state does not fit" in status.hold_reason)
    chats.rig.app = old
    await chats.rig.node.let_pass(2_000)
    async with chats.rig.worker():
        assert await chats.say("wood") == "About wood"


async def test_a_wrong_message_names_its_field_to_the_sender_and_in_the_log(chats, caplog):
    questions = Dialog("questions", Question, reply=str)

    @chats.rig.app.flow("strict")
    async def strict(_: None) -> str:
        return (await questions.next(timeout=DAY_S)).message.text

    async with chats.rig.worker():
        handle = await strict.ensure("ana", None)
        error = await no_reply(handle.ask(Dialog("questions", dict, reply=str), {"txet": "secret"}))
        await no_reply(handle.ask(questions, Question("ice")))
        assert await handle.result(timeout=TIMEOUT_S) == "ice"
    for text in (error, caplog.text):
        assert ("text: Field required" in text, "secret" in text) == (True, False)


async def test_an_ensure_without_a_payload_blocks_no_key(chats):
    request = EnqueueTaskRequest(task_type="chat", idempotency_key="ana", ensure=True)
    async with chats.rig.worker():
        wrong = (await chats.rig.client.call(lambda peer: peer.tasks.EnqueueTask, request)).task
        await chats.rig.wait(wrong)
        assert "payload does not fit" in await no_reply(put(chats, wrong, "ice", wait_s=60))
        assert await chats.say("ice") == "About ice"


@pytest.mark.parametrize("count", [1, NEXT_MESSAGES + 2])
async def test_a_misspelt_dialog_is_named_and_leaves_no_message(chats, count):
    handle = await chats.chat.ensure("ana", [])
    for number in range(count):
        await put(chats, handle, f"m{number}", "tuter")
    await put(chats, handle, "early", "inbox")
    async with chats.rig.worker():
        for text in (f"m{count - 1}", "late"):
            error = await no_reply(put(chats, handle, text, "tuter", wait_s=60))
            assert "no dialog tuter; the flow reads tutor" in error
        await chats.say("ice")
        await until(handle, lambda status: status.round)
    assert (await handle.status()).unread_messages == 1


async def test_a_flow_that_makes_its_dialogs_as_it_runs_keeps_an_early_message(chats):
    @chats.rig.app.flow("exam")
    async def exam(_: None) -> list[str]:
        parts = (Dialog(f"part-{number}", str, reply=str) for number in (1, 2))
        return [(await each.next(timeout=DAY_S)).message for each in parts]

    async with chats.rig.worker():
        await put(chats, handle := await exam.ensure("ana", None), "b", "part-2")
        await blocked(chats.rig, handle.task_id)
        assert not (await put(chats, handle, "b", "part-2")).reply_task_id
        await put(chats, handle, "a", "part-1")
        assert await handle.result(timeout=TIMEOUT_S) == ["a", "b"]


async def test_the_timeout_of_ask_says_what_else_the_flow_waits_for(chats):
    other = Dialog("other", str, reply=str)
    async with chats.rig.worker():
        await put(chats, handle := await chats.chat.ensure("ana", []), "ice", other.name)
        await blocked(chats.rig, handle.task_id)
        with pytest.raises(TaskNotDoneError, match="but it waits for a message in tutor"):
            await handle.ask(other, "ice", message_id="ice", timeout=0)


async def test_a_wrong_approval_holds_its_flow_until_a_right_one_comes(chats):
    @chats.rig.app.flow("review")
    async def review(_: None) -> bool:
        await step("draft", chats.rig.ask, "draft")
        return await verdict.wait(timeout=DAY_S)

    async with chats.rig.worker():
        handle = await review.enqueue(None)
        await chats.tasks.send_signal(handle.task_id, "verdict", b'{"ok": 1}')
        await until(handle, lambda status: "the signal verdict: " in status.hold_reason)
        await handle.send(verdict, True)
        assert await handle.result(timeout=TIMEOUT_S) is True
    assert chats.calls == {"draft": 1}


async def test_an_approval_that_a_run_has_used_is_not_replaced(chats):
    @chats.rig.app.flow("review")
    async def review(_: None) -> None:
        await Signal("verdict", Question if chats.calls else bool).wait(timeout=DAY_S)
        await chats.answer.map("publish", [["ice"]])

    async with chats.rig.worker():
        await (handle := await review.enqueue(None)).send(verdict, True)
        with pytest.raises(TaskFailedError, match="an earlier run has used it"):
            await handle.result(timeout=TIMEOUT_S)


async def test_a_reply_gets_the_headers_of_its_flow_and_its_message(chats):
    async with chats.rig.worker():
        handle = await chats.chat.ensure("ana", [], headers={"lang": "de", "traceparent": "1"})
        reply = await handle.ask(tutor, "ice", headers={"page": "7"}, timeout=TIMEOUT_S)
    headers = (await chats.tasks.get(reply.task_id)).task.headers
    assert {each.key: each.value for each in headers} == {"lang": "de", "page": "7"}
    for wrong in ({"page": 7}, {"a b": ""}):
        with pytest.raises(InvalidArgumentError, match="headers"):
            await handle.ask(tutor, "ice", headers=wrong)


async def test_a_turn_lists_only_the_next_messages_of_a_backlog(chats, monkeypatch):
    async def call(*arguments, real=chats.rig.client.connection.call, **options):
        if hasattr(response := await real(*arguments, **options), "omitted_messages"):
            sizes.append(len(response.tasks))
        return response

    sizes, texts = [], [f"m{number}" for number in range(MAX_LISTED_CHILDREN + 6)]
    handle = await chats.chat.ensure("ana", [])
    for text in texts:
        await put(chats, handle, text)
    monkeypatch.setattr(chats.rig.client.connection, "call", call)
    async with chats.rig.worker():
        await chats.say(texts[-1])
        assert (await chats.state())[::2] == texts[-20:]  # the chat keeps 20 turns
    assert len(sizes) <= 2 * len(texts), "one run begins a reply, and one takes it in"
    assert max(sizes) == NEXT_MESSAGES + 2  # with the wait and the reply


@pytest.mark.parametrize("stop", ["signal", "message", "none"])
async def test_a_branch_gets_the_whole_backlog_from_before_a_stop_without_a_pause(chats, stop):
    @chats.rig.app.flow("drain")
    async def drain(_: None) -> list[str]:
        async def read_all():
            while True:
                read.append(await inbox.next(timeout=DAY_S))

        read = []
        if stop == "none":
            return [await inbox.next(timeout=DAY_S) for _ in texts]
        await (verdict.wait if stop == "signal" else tutor.next)(timeout=DAY_S)
        reading = asyncio.create_task(read_all())
        await asyncio.sleep(0)
        reading.cancel()
        return read

    handle, texts = await drain.enqueue(None), [f"m{at}" for at in range(2 * NEXT_MESSAGES)]
    for text in texts:
        await handle.send(inbox, text)
    await (handle.send(verdict, True) if stop == "signal" else put(chats, handle, "stop"))
    async with chats.rig.worker():
        assert await handle.result(timeout=TIMEOUT_S) == texts


async def test_a_backlog_does_not_shift_the_children_that_a_retry_has_discarded(chats):
    @chats.rig.app.flow("again")
    async def again(_: None) -> None:
        if current_job().attempt == 1:
            raise Retry("503", from_start=True)
        await chats.answer.map("renamed" if chats.calls else "first", [["ice"]])

    handle = await again.enqueue(None)
    for number in range(2 * NEXT_MESSAGES):
        await handle.send(inbox, str(number))
    async with chats.rig.worker():
        await until(handle, lambda status: status.hold_reason or status.state == "COMPLETED")
    assert chats.calls == {"ice": 1}


async def test_ensure_goes_back_to_the_first_account_before_the_next_claim(chats):
    async with chats.rig.worker():
        await chats.say("ice", account="a")
        await chats.state()
        await blocked(chats.rig, (await chats.chat.find("ana")).task_id)
        await chats.chat.ensure("ana", [], account="b")
        reply = await chats.ask("wood", account="a")
        assert (await chats.tasks.get(reply.task_id)).task.account == "a"


async def test_a_skipped_message_stays_skipped_once_its_type_is_accepted(chats):
    narrow, wide = Dialog("tutor", str, reply=str), Dialog("tutor", str | int, reply=str)
    deployed = [narrow]

    @chats.rig.app.task("echo")
    async def echo(text: str) -> str:
        return text

    @chats.rig.app.flow("widened")
    async def widened(_: None) -> None:
        while True:
            turn = await deployed[-1].next(timeout=DAY_S)
            await turn.reply(echo, str(turn.message))

    async with chats.rig.worker():
        handle = await widened.ensure("ana", None)
        with pytest.raises(FailedPreconditionError, match="declined"):
            await handle.ask(wide, 7, timeout=PATIENCE_S)
        assert await (await handle.ask(wide, "ice", timeout=PATIENCE_S)).result() == "ice"
        deployed.append(wide)
        for message in (8, 9):
            reply = await handle.ask(wide, message, timeout=PATIENCE_S)
            assert await reply.result() == str(message)

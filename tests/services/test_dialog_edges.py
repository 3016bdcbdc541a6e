"""Dialogs with the role `caller`, a student's export, a lost worker, and limits."""

import asyncio
from contextlib import AsyncExitStack

import pytest

from gaia_grpc.app import App, Dialog
from gaia_grpc.client import Client, current_job
from gaia_grpc.errors import (
    NotFoundError,
    PermissionDeniedError,
    TaskFailedError,
)
from gaia_grpc.services.access.rights import CALLER
from tests.services.test_dialogs import IDLE_S, Chats, chats, shown, tutor  # noqa: F401
from tests.services.test_typed_tasks import Rig, rig  # noqa: F401 - a fixture
from tests.support.secure_peer import add, serve_school
from tests.support.served_peer import TIMEOUT_S

# ruff: noqa: F811 - the fixtures are imported


@pytest.fixture
async def callers(tmp_path):
    """Gives the chat as each of three callers sees it, while a worker runs it."""
    async with AsyncExitStack() as stack:
        peer = await stack.enter_async_context(serve_school(data_dir=str(tmp_path)))
        for name in ("shop", "other"):
            await add(peer, name, role=CALLER, task_types=["chat"])
        await add(peer, "follower", role=CALLER, follow_types=["chat"])
        shared = await stack.enter_async_context(
            Client.connect(peer.address, credentials="", connect_timeout=0, discover_peers=False)
        )

        def client_of(token):
            return Client(shared.connection.with_token(token), connect_timeout=0, clock=None)

        def chat_of(token):
            (app := App())._caller.share(client_of(token))
            return app.remote("chat", list[str], list[str])

        Chats(worker := Rig(client_of("w1")))
        await stack.enter_async_context(worker.worker())
        yield [chat_of(each) for each in ("shop", "other", "follower")]


async def test_a_caller_needs_only_the_type_of_the_flow_and_has_its_own_keys(callers):
    own, other, _ = callers
    handle = await own.ensure("ana", [], student_id="ana")
    reply = await handle.ask(tutor, "ice", message_id="1", timeout=TIMEOUT_S)
    assert await shown(reply) == await reply.result(timeout=TIMEOUT_S) == "About ice"
    assert await own.state("ana") == ["ice", "About ice"]
    await (await handle.ask(tutor, "slow", timeout=TIMEOUT_S)).cancel()
    assert await other.state("ana") is None
    assert (await other.ensure("ana", [])).task_id != handle.task_id
    stolen = other.handle(handle.task_id)
    stolen._has_its_type = True  # or the read of its type would be refused first
    with pytest.raises(NotFoundError):
        await stolen.ask(tutor, "ice", message_id="1")


async def test_a_follower_may_ask_but_not_cancel(callers):
    own, _, follower = callers
    handle = follower.handle((await own.ensure("ana", [])).task_id)
    assert await shown(await handle.ask(tutor, "ice", timeout=TIMEOUT_S)) == "About ice"
    with pytest.raises(PermissionDeniedError):
        await (await handle.ask(tutor, "slow", timeout=TIMEOUT_S)).cancel()


async def test_the_export_of_a_student_has_the_messages_replies_and_state_of_each_flow(chats):
    async with chats.rig.worker():
        await chats.say("bye", student_id="ana")
        await (await chats.chat.find("ana")).result(timeout=TIMEOUT_S)
        await chats.say("ice", student_id="ana")
        await chats.say("wood", key="ben", student_id="ben")
        await chats.state()
    data = await chats.rig.client.classrooms.export_student_data("ana")
    results = {each.result for each in data.tasks}
    assert results >= {b'"bye"', b'"About bye"', b'"ice"', b'"About ice"'}
    assert b'["ice","About ice"]' in [each.payload for each in data.tasks]
    assert [each.data for each in data.task_outputs] == [b"About bye", b"About ice"]
    assert b"wood" not in data.SerializeToString()


@pytest.mark.parametrize(("student", "calls"), [("ana", 1), ("ben", 2)])
async def test_the_next_flow_of_a_key_gets_no_reply_of_another_student(chats, student, calls):
    async with chats.rig.worker():
        await chats.say("bye", key="tablet", student_id="ana")
        await (await chats.chat.find("tablet")).result(timeout=TIMEOUT_S)
        await chats.say("bye", key="tablet", student_id=student)
    assert chats.calls == {"bye": calls}


async def test_the_deletion_of_a_student_ends_a_waiting_ask_and_the_state(chats):
    await chats.chat.ensure("ana", ["old"], student_id="ana")
    asking = await chats.start_asking("ice")
    await chats.rig.client.classrooms.delete_student_data("ana")
    with pytest.raises(NotFoundError):
        async with asyncio.timeout(TIMEOUT_S / 2):
            await asking
    assert await chats.state() is None


async def test_a_reply_that_loses_its_worker_restarts_and_only_it_is_paid_again(chats):
    async with chats.rig.worker(grace=0):
        await chats.say("ice")
        chunks = (await chats.ask("slow")).output()
        assert (await anext(chunks)).text == "About "
    chats.may_answer.set()
    async with chats.rig.worker():
        rest = [each async for each in chunks]
        assert await chats.state() == ["ice", "About ice", "slow", "About slow"]
    assert (rest[0].restarted, "".join(each.text for each in rest)) == (True, "About slow")
    assert chats.calls == {"ice": 1, "slow": 2}


async def test_a_reply_past_its_limit_fails_alone_and_a_state_past_it_fails_the_flow(chats):
    sizes = Dialog("sizes", int, reply=None)

    @chats.rig.app.task("long")
    async def long(size: int) -> None:
        current_job().write("x" * size)

    @chats.rig.app.flow("hoarder")
    async def hoarder(_: str) -> None:
        turn = await sizes.next(timeout=IDLE_S)
        error = await turn.reply(long, turn.message)
        return hoarder.continue_as_new("failed" if error else "x" * (1 << 20))

    async with chats.rig.worker():
        handle = await hoarder.ensure("ana", "")
        with pytest.raises(TaskFailedError, match=r"task\.max_output_kib"):
            await (await handle.ask(sizes, (1 << 20) + 1)).result(timeout=TIMEOUT_S)
        await (await handle.ask(sizes, 1)).result(timeout=TIMEOUT_S)
        with pytest.raises(TaskFailedError, match="payload"):
            await hoarder.state("ana", timeout=TIMEOUT_S)

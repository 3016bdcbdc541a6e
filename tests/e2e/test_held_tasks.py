"""A hold shows wherever a caller or an operator looks, and ends once a worker's code fits."""

import asyncio
import os
from collections import Counter
from contextlib import asynccontextmanager

import pytest

from gaia_grpc.app import App, Mailbox, step
from gaia_grpc.cli.main import main
from gaia_grpc.client import Worker, current_job
from gaia_grpc.client._typed._status import read_status
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.errors import TaskNotDoneError
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

pytestmark = pytest.mark.embedded_only

REASON = "it has stored 'charge', but calls 'bill': roll the code back"
CHATS = 1_000 if os.environ.get("GAIA_LONG") else 10
INBOX = Mailbox("inbox", str)


async def test_a_hold_shows_everywhere_and_ends_by_itself(cluster3, client3, capsys):
    async def unfit(job):
        await client3.tasks.pause("held.order", "so that no claim hides the hold")
        raise Hold(REASON)

    async def gaia(*words):
        address = ",".join(cluster3.addresses)
        assert await asyncio.to_thread(main, ["tasks", *words, "--cluster", address]) == 0
        return " ".join(capsys.readouterr().out.split())

    task_id = (await client3.tasks.enqueue("held.order", max_retries=0)).task_id
    worker = Worker(client3, name="unfit")
    worker.task("held.order")(unfit)
    async with worker, client3.tasks.watch(task_id=task_id) as changes, asyncio.timeout(PATIENCE_S):
        async for change in changes:
            if any(each.hold_reason for each in (change.task, *change.tasks)):
                break

    assert (await read_status(client3, task_id, "held.order")).hold_reason == REASON
    assert f"{task_id} is held: {REASON}" in await gaia("list", "--type", "held.order")
    assert f"held {REASON}" in await gaia("get", task_id)
    assert f"held ({REASON})" in await gaia("explain", task_id)
    assert f"held: 1 of held.order; see `gaia tasks explain {task_id}`" in await gaia("stats")
    for timeout_s in (0.1, 1, PATIENCE_S):
        with pytest.raises(TaskNotDoneError) as raised:
            await client3.tasks.result(task_id, timeout=timeout_s)
        if "no peer answered" not in str(raised.value):
            break
    assert f"it is held: {REASON}" in str(raised.value)

    async def fit(job):
        return str(job.attempt).encode()

    await client3.tasks.resume("held.order")
    worker = Worker(client3, name="fit")
    worker.task("held.order")(fit)
    async with worker:
        assert await client3.tasks.result(task_id, timeout=PATIENCE_S) == b"1"


@asynccontextmanager
async def deployed(client, step_name, answers):
    """Serves the chat, whose steps have this name."""
    app = App()

    async def answer(question: str) -> None:
        answers[question] += 1
        current_job().write(question[-1])

    @app.flow("held.chat")
    async def chat(_: None) -> int:
        for turn in range(2):
            await step(f"{step_name}-{turn}", answer, await INBOX.next(timeout=86_400))
        return turn

    worker = Worker(client, name=step_name, concurrency=16)
    await app.register(worker)
    async with worker:
        yield chat


async def until_chats(client, field, count):
    while True:
        types = (await client.tasks.stats(by_type=True)).types
        if any(at.task_type == "held.chat" and getattr(at, field) == count for at in types):
            return
        await asyncio.sleep(0.1)


@pytest.mark.timeout(900)
async def test_chats_outlast_a_bad_deployment_and_its_rollback(client3):
    answers = Counter()

    async def send(chat, ids, letter):
        await asyncio.gather(*(chat.handle(each).send(INBOX, f"{each} {letter}") for each in ids))

    async with deployed(client3, "answer", answers) as chat:
        ids = [at.task_id for at in await asyncio.gather(*map(chat.enqueue, [None] * CHATS))]
        await send(chat, ids, "a")
        await eventually(lambda: len(answers) == CHATS)
        await until_chats(client3, "blocked", CHATS)
    async with deployed(client3, "renamed", answers) as chat:
        await send(chat, ids, "b")
        await until_chats(client3, "held", CHATS)
        await send(chat, ids, "c")
        assert "answer-0" in (await first_hold(chat.handle(ids[0])))
    assert len(answers) == CHATS
    async with deployed(client3, "answer", answers) as chat:
        handles = [chat.handle(each) for each in ids]
        assert await asyncio.gather(*(each.result() for each in handles)) == [1] * CHATS
        for handle in handles:
            assert "".join([each.text async for each in handle.output()]) == "ab"
            assert (await handle.status()).unread_messages == 1
    assert answers == Counter(f"{each} {letter}" for each in ids for letter in "ab")


async def first_hold(handle):
    while not (reason := (await handle.status()).hold_reason):  # noqa: ASYNC110
        await asyncio.sleep(0.01)
    return reason

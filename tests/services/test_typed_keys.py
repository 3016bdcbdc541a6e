"""The keys of typed tasks and of children, across deployments and releases."""

from typing import Any

import pytest
from gaia.task.v1 import task_pb2
from pydantic import BaseModel, create_model

from gaia_grpc.app import App, Mailbox
from gaia_grpc.client import JSON, Client, Worker
from gaia_grpc.errors import AlreadyExistsError
from tests.support.served_peer import TIMEOUT_S

PAGES = {2: "b", 10: "c", 1: "a"}


@pytest.fixture
async def client(serve):
    async with (
        serve() as peer,
        Client.connect(peer.address, discover_peers=False, timeout=TIMEOUT_S) as client,
    ):
        yield client


async def test_a_key_ignores_the_order_that_the_task_keeps(client):
    app = App()

    @app.task("read")
    async def read(pages: dict[int, str]) -> list[int]:
        return list(pages)

    @app.flow("book")
    async def book(pages: dict[int, str]) -> Any:
        return await read.map("read", [pages])

    async def enqueue_sorted(key):
        """Sends the bytes of release 0.7.0."""
        payload = b'{"1":"a","10":"c","2":"b"}'
        return (await client.tasks.enqueue("book", payload, idempotency_key=key)).task_id

    await app.register(worker := Worker(client, name="w"))
    async with worker:
        first = await book.enqueue(PAGES, idempotency_key="new")
        assert await first.result(timeout=TIMEOUT_S) == [[2, 10, 1]]
        reordered = book.spec(dict(sorted(PAGES.items())), idempotency_key="new")
        [again] = (await client.tasks.enqueue_batch([reordered])).tasks
        assert first.task_id == again.task_id == await enqueue_sorted("new")
        old = await enqueue_sorted("old")
        assert (await book.enqueue(PAGES, idempotency_key="old")).task_id == old
        with pytest.raises(AlreadyExistsError):
            await book.enqueue({**PAGES, 1: "other"}, idempotency_key="new")


class Update(BaseModel):
    name: str | None = None
    address: str | None = None


async def test_a_partial_update_repeats_a_key_or_message_with_all_its_fields(client):
    app, edits, update = App(), Mailbox("edits", Update), Update(name="Ana")
    whole = b'{"address":null,"name":"Ana"}'

    @app.flow("edit")
    async def edit(first: Update) -> list[list[str]]:
        updates = [first, await edits.next(timeout=86_400), await edits.next(timeout=86_400)]
        return [sorted(each.model_fields_set) for each in updates]

    await app.register(worker := Worker(client, name="w"))
    old = await client.tasks.enqueue("edit", whole, idempotency_key="old")
    assert (await edit.enqueue(update, idempotency_key="old")).task_id == old.task_id
    handle = await edit.enqueue(update, idempotency_key="new")
    again = await client.tasks.enqueue("edit", whole, idempotency_key="new")
    assert again.task_id == handle.task_id
    await client.tasks.send_message(handle.task_id, "edits", whole, message_id="old")
    for message_id in "old", "new", "new":
        await handle.send(edits, update, message_id=message_id)
    with pytest.raises(AlreadyExistsError):
        await handle.send(edits, Update(name="Ben"), message_id="old")
    async with worker:
        assert await handle.result(timeout=TIMEOUT_S) == [["name"], ["address", "name"], ["name"]]


async def deploy(client, calls, model, map_name="ask", **defaults):
    """Returns a worker whose flow fails after its map, unless the default model is large."""
    app = App()
    kind = create_model("Question", **{name: (str, each) for name, each in defaults.items()})

    @app.task("ask")
    async def ask(question: kind) -> str:
        calls.append(question.size)
        return question.size

    @app.flow("flow")
    async def flow(_: None) -> list[str]:
        answers = await ask.map(map_name, [kind(size=model)])
        assert defaults["size"] == "large"
        return answers

    await app.register(worker := Worker(client, name="w"))
    return worker


async def run_again(client, task, worker):
    async with await worker:
        await client.tasks.requeue(task)
        return await client.tasks.wait(task, timeout=TIMEOUT_S)


@pytest.fixture
async def begun(client):
    async with await deploy(client, [], "large", size="small", tone="dry"):
        task = await client.tasks.enqueue("flow", max_retries=0)
        return await client.tasks.wait(task, timeout=TIMEOUT_S)


@pytest.mark.parametrize("others", [{"tone": "dry"}, {"tone": "kind", "added": ""}])
async def test_a_flow_keeps_its_children_when_defaults_change(client, begun, others):
    task = await run_again(
        client, begun, deploy(client, calls := [], "large", size="large", **others)
    )
    assert (JSON.decode(task.result), calls) == (["large"], [])


async def test_a_changed_argument_needs_a_new_name_for_its_map(client, begun):
    task = await run_again(client, begun, deploy(client, calls := [], "huge", size="large"))
    assert (task.state, task.last_error_type) == (task_pb2.TASK_STATE_FAILED, "StepChanged")
    assert "Rename this map" in task.last_error
    task = await run_again(client, begun, deploy(client, calls, "huge", "ask-2", size="large"))
    assert (JSON.decode(task.result), calls) == (["huge"], ["huge"])

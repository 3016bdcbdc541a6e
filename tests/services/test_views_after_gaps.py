"""Views of the SDK after their connection broke, and the records changed meanwhile."""

import asyncio
from contextlib import asynccontextmanager
from types import SimpleNamespace

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError, TaskCancelledError
from gaia_grpc.testing.process import free_ports
from gaia_grpc.testing.proxy import Proxy
from tests.support.served_peer import TIMEOUT_S, eventually

pytestmark = pytest.mark.twin_only


@pytest.fixture
async def line(serve):
    """`far` reaches the peer through a proxy, which is down during `gap`. `near` needs none."""
    options = {"discover_peers": False, "timeout": TIMEOUT_S}

    @asynccontextmanager
    async def gap():
        await proxy.refuse()
        await proxy.reset()
        yield
        await proxy.listen()

    async with serve({"task.retry_base": "0ms"}) as peer:
        await (proxy := Proxy(peer.address, *free_ports(1))).listen()
        async with (
            Client.connect(peer.address, **options) as near,
            Client.connect(proxy.address, **options) as far,
        ):
            yield SimpleNamespace(near=near, far=far, gap=gap, peer=peer)
        await proxy.close()


async def catch_up(view, watch, noun, last_id):
    """Applies the messages of a watch to the view, until that has this record."""
    while last_id not in view or not watch.through_index:
        message = await watch.next()
        if message.kind == task_pb2.WATCH_KIND_RESYNC:
            view.clear()
        records = [getattr(message, noun)] if message.HasField(noun) else []
        for record in (*records, *getattr(message, f"{noun}s")):
            view[getattr(record, f"{noun}_id")] = record
            if message.kind == task_pb2.WATCH_KIND_REMOVED:
                del view[getattr(record, f"{noun}_id")]
    return view


async def delete(tasks, task):
    await tasks.cancel(task)
    await tasks.delete_all(task_pb2.TaskFilter(task_type=task.task.task_type))


@pytest.mark.parametrize("only", [{}, {"state": task_pb2.TASK_STATE_PENDING}], ids=["all", "state"])
async def test_a_watch_of_tasks_equals_a_fresh_one_after_each_gap(line, only):
    tasks, view = line.near.tasks, {}
    last = await tasks.enqueue("grade")
    async with line.far.tasks.watch(**only) as watch:
        for _ in range(2):
            changed, deleted, last = [await tasks.enqueue(at) for at in ("grade", "old", "grade")]
            await catch_up(view, watch, "task", last.task_id)
            async with line.gap():
                await tasks.cancel(changed)
                await delete(tasks, deleted)
                await delete(tasks, await tasks.enqueue("old"))
                last = await tasks.enqueue("grade")
            await catch_up(view, watch, "task", last.task_id)
            async with tasks.watch(**only) as fresh:
                assert view == await catch_up({}, fresh, "task", last.task_id)
        assert watch.reconnects >= 2


async def test_a_watch_of_sessions_equals_a_fresh_one_after_a_gap(line):
    sessions, view = line.near.sessions, {}
    busy, gone = [(await sessions.register(name)).session.session_id for name in "ab"]
    async with line.far.sessions.watch() as watch:
        await catch_up(view, watch, "session", gone)
        async with line.gap():
            await line.near.tasks.enqueue("grade")
            await line.near.tasks.claim(busy)
            await sessions.deregister(gone)
            added = (await sessions.register("c")).session.session_id
        await catch_up(view, watch, "session", added)
    assert {name: each.claimed_tasks for name, each in view.items()} == {busy: 1, added: 0}


@pytest.mark.parametrize("is_retried", [False, True], ids=["same attempt", "new attempt"])
async def test_an_output_that_ends_in_half_a_character_is_whole_after_a_gap(line, is_retried):
    tasks, session = line.near.tasks, await line.peer.register()
    await tasks.enqueue("tutor")
    [task] = (await tasks.claim(session.session_id)).tasks
    await tasks.write(task, b"Zo\xc3", offset=0)
    async with line.far.tasks.output(task) as output:
        shown = (await output.next()).text
        async with line.gap():
            if is_retried:
                await tasks.fail(task, "once")
                [task] = (await tasks.claim(session.session_id, wait=TIMEOUT_S)).tasks
                await tasks.write(task, b"Chloe reads", offset=0)
            else:
                await tasks.write(task, b"\xab reads", offset=3)
            await tasks.complete(task, b"done")
        async for chunk in output:
            shown = chunk.text if chunk.restarted else shown + chunk.text
        assert await output.result() == b"done"
    assert shown == ("Chloe reads" if is_retried else "Zoë reads")


async def test_each_wait_for_a_result_learns_its_own_end_in_a_gap(line):
    tasks, session = line.near.tasks, await line.peer.register()
    completed, cancelled, deleted = [await tasks.enqueue(at) for at in ("grade", "grade", "old")]
    waits = [line.far.tasks.result(each) for each in (completed, cancelled, deleted)]
    outcomes = asyncio.gather(*waits, return_exceptions=True)
    await eventually(lambda: line.peer.port.services.calls.apart == 3)
    async with line.gap():
        await tasks.complete((await tasks.claim(session.session_id)).tasks[0], b"done")
        await tasks.cancel(cancelled)
        await delete(tasks, deleted)
    result, *errors = await outcomes
    assert (result, *map(type, errors)) == (b"done", TaskCancelledError, NotFoundError)

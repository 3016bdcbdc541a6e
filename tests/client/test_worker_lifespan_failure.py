"""A worker does not outlive its lifespan hooks."""

import asyncio

import pytest

from gaia_grpc.client import Worker
from gaia_grpc.errors import FailedPreconditionError
from tests.client.worker_queue import Queue
from tests.support.served_peer import eventually


def refreshing(library, outage):
    """Returns a hook whose background task fails at the outage."""

    async def refresh_token():
        await outage.wait()
        raise ConnectionError("the token service is down")

    async def with_asyncio():
        async with asyncio.TaskGroup() as group:
            task = group.create_task(refresh_token())
            yield
            task.cancel()

    async def with_anyio():
        async with pytest.importorskip("anyio").create_task_group() as group:
            group.start_soon(refresh_token)
            yield
            group.cancel_scope.cancel()

    return with_asyncio if library == "asyncio" else with_anyio


@pytest.mark.parametrize("library", ["asyncio", "anyio"])
@pytest.mark.parametrize(("grace", "outcome"), [(600, "completed t1 7 "), (0, "released t1 7")])
async def test_it_ends_its_tasks_within_the_hooks_and_raises_the_error(
    peers, connect, caplog, library, grace, outcome
):
    pytest.importorskip(library)
    queue, outage = Queue(peers[0], "t1", "t2"), asyncio.Event()
    worker = Worker(await connect(peers[0]), name="w", grace=grace)

    async def http_client():
        yield
        queue.done.append("closed")

    for hook in (http_client, refreshing(library, outage), http_client):
        worker.lifespan(hook)

    @worker.task
    async def grade(job):
        outage.set()
        await eventually(lambda: job.stopping and grace)

    with pytest.raises(ExceptionGroup) as raised:
        await worker.run()
    assert raised.group_contains(ConnectionError, match="the token service is down")
    assert queue.events == ["registered w 1", outcome, "deregistered 1", "closed", "closed"]
    assert caplog.text.count("worker w stops, because a lifespan hook has failed") == 1


async def test_it_also_stops_for_a_hook_that_hides_its_error(peers, connect):
    queue, worker = Queue(peers[0]), Worker(await connect(peers[0]), name="w")
    worker.task("grade")(lambda job: None)

    @worker.lifespan
    async def limited():
        async with asyncio.timeout(0):
            yield

    with pytest.raises(FailedPreconditionError, match="a lifespan hook was cancelled"):
        await worker.run()
    assert queue.lines("deregistered")


async def test_the_end_of_the_loop_is_no_failure_of_a_hook(peers, connect, caplog):
    Queue(peers[0])
    worker, ends = Worker(await connect(peers[0]), name="w"), []
    worker.task("grade")(lambda job: None)

    @worker.lifespan
    async def hook():
        try:
            yield
        finally:
            ends.append(True)

    await worker.start()
    tasks = {each for each in asyncio.all_tasks() if each.get_name().startswith("worker ")}
    for task in tasks:  # as `asyncio.run` does, here before the worker's task has begun
        task.cancel()
    await eventually(lambda: all(task.done() for task in tasks))
    assert (len(tasks), ends) == (2, [True])
    assert "has failed" not in caplog.text


async def test_nor_is_it_while_the_worker_waits_for_the_cluster(
    peers, connect, caplog, monkeypatch
):
    worker, is_waiting = Worker(await connect(peers[0]), name="w"), asyncio.Event()
    worker.task("grade")(lambda job: None)
    monkeypatch.setattr(
        worker._keeper, "register_first", lambda: is_waiting.set() or asyncio.Future()
    )

    @worker.lifespan
    async def hook():
        yield

    starting = asyncio.create_task(worker.start())
    await is_waiting.wait()
    [hooks] = [each for each in asyncio.all_tasks() if each.get_name().startswith("worker ")]
    for task in (hooks, starting):
        task.cancel()
    await eventually(lambda: hooks.done() and starting.done())
    assert "has failed" not in caplog.text

"""A program under gevent, which asserts its results."""

# ruff: noqa: E402

from gevent import monkey

monkey.patch_all()

import asyncio
import os

import gevent
import greenlet

from gaia_grpc.app import App
from gaia_grpc.client import Client, Retry, Worker, connect_blocking

app = App()


@app.task("double")
def double(number: int) -> int:
    gevent.sleep(0.01)
    return 2 * number


def concurrently(function, arguments):
    return [each.get() for each in [gevent.spawn(function, each) for each in arguments]]


def plain_handler():
    with connect_blocking() as client:
        worker = client.worker(name="grader")

        @worker.task
        def grade(job):
            if job.attempt == 1:
                job.checkpoint(b"page 1")
                raise Retry("later", after=0.01)
            assert not job.wait(0.01)
            return job.previous_checkpoint + client.tasks.get(job.task.task_id).task.payload

        with worker:
            assert client.tasks.run("grade", b" of 2", max_retries=1) == b"page 1 of 2"


def switches_within_tasks():
    """The current task belongs to the system thread too."""

    async def switch(job):
        task = asyncio.current_task()
        gevent.sleep(0.05)  # as a database driver or a lock of `logging` does
        return job.payload if asyncio.current_task() is task else b"another task"

    def work(name):
        with connect_blocking() as client:
            worker = client.worker(name=name)
            worker.task(name)(switch)
            with worker:
                return client.tasks.run(name, name.encode(), max_retries=0)

    assert concurrently(work, "abc") == [b"a", b"b", b"c"]


def stream_that_outlives_another_client():
    with connect_blocking() as client:
        with connect_blocking():
            statuses = client.cluster.watch_status()
            next(statuses)
        client.tasks.enqueue("change")
        assert next(statuses, None) is not None
        statuses.close()


def app_and_asyncio_worker():
    """uvloop does not know gevent. `gaia worker` runs on it."""
    import uvloop

    async def work(handles):
        async with Client.connect() as client:
            await app.register(worker := Worker(client, name="doubler"))
            async with worker:
                return [await each.result() for each in handles]

    for run in (asyncio.run, uvloop.run):
        assert run(work(concurrently(double.enqueue_blocking, range(3)))) == [0, 2, 4]


def forked_child():
    with connect_blocking() as client:
        parent, loop = os.getpid(), client._portal.loop
        loop.call_soon_threadsafe(lambda: os.getpid() == parent or os._exit(1))
        if not (child := os.fork()):
            gevent.sleep(0.05)
            os._exit(0)
        assert os.waitpid(child, 0)[1] == 0, "the client's loop ran in the child"
        client.tasks.enqueue("after-fork")


def removed_trace_function():
    with connect_blocking() as client:
        greenlet.settrace(None)
        assert client.tasks.enqueue("traced").task.task_type == "traced"
        assert asyncio._get_running_loop() is None


plain_handler()
switches_within_tasks()
stream_that_outlives_another_client()
forked_child()
removed_trace_function()
app_and_asyncio_worker()

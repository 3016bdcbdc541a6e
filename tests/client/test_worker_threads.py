"""A worker reuses its threads, and a handler's subtasks and threads can't end or disable it."""

import asyncio
import contextvars
import gc
import sys
import threading
import weakref

import pytest

from gaia_grpc.app import App, step
from gaia_grpc.client import Worker, current_job
from gaia_grpc.client._handlers import _executor, _threads
from gaia_grpc.client._handlers._executor import DefaultExecutor
from gaia_grpc.client._handlers._threads import ThreadPool, current_pool, in_thread
from tests.client.worker_queue import Queue
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

value = contextvars.ContextVar("value", default="unset")


async def test_handlers_and_steps_share_a_thread_but_no_context(peers, connect):
    queue = Queue(peers[0], "t1:plain", "t2:steps", "t3:plain", "t4:steps")
    queue.payloads = dict.fromkeys(("t1", "t2", "t3", "t4"), b"null")
    app, worker, threads = App(), Worker(await connect(peers[0]), name="w"), set()

    @app.task("plain")
    def plain(_: None) -> str:
        return look()

    @app.task("steps")
    async def steps(_: None) -> str:
        await step("first", look)
        return await step("second", look)

    def look() -> str:
        threads.add(threading.current_thread())
        found = f"{current_job().task_id} {value.get()}"
        value.set("left over")
        return found

    await app.register(worker)
    async with worker:
        await queue.until(lambda: len(queue.lines("completed")) == 4)
    assert sorted(queue.lines("completed")) == [
        f'completed t{n} 7 "t{n} unset"' for n in range(1, 5)
    ]
    [thread] = threads
    await eventually(lambda: not thread.is_alive())


async def test_the_further_threads_of_a_burst_end_and_idle_ones_keep_nothing(monkeypatch):
    monkeypatch.setattr(_threads, "SURPLUS_S", 0.01)
    current_pool.set(pool := ThreadPool(2, print))
    together, argument = threading.Barrier(5), asyncio.Event()

    def meet(_):
        together.wait(PATIENCE_S)
        return threading.current_thread()

    threads = await asyncio.gather(*(in_thread(meet, argument, name="step") for _ in range(5)))
    reference = weakref.ref(argument)
    del argument
    await eventually(lambda: sum(each.is_alive() for each in threads) == 2)
    await eventually(lambda: gc.collect(0) is not None and reference() is None)
    pool.close()
    await eventually(lambda: not any(each.is_alive() for each in threads))


async def test_only_calls_that_are_still_awaited_fill_the_executor(monkeypatch):
    monkeypatch.setattr(_executor, "MAX_CALLS", 1)
    abandoned, started, may_end = [], threading.Event(), threading.Event()
    executor, loop = DefaultExecutor(abandoned.append), asyncio.get_running_loop()
    ran = []
    hanging = loop.run_in_executor(executor, lambda: started.set() or may_end.wait(PATIENCE_S))
    withdrawn, waiting = (loop.run_in_executor(executor, ran.append, n) for n in (1, 2))
    await eventually(started.is_set)
    assert not ran
    withdrawn.cancel()
    hanging.cancel()
    await waiting
    await asyncio.to_thread(executor.shutdown)
    [ended] = abandoned
    assert (ran, ended.done()) == ([2], False)
    may_end.set()
    await ended


@pytest.mark.parametrize("way", ["gather", "wait_for", "group", "cancelled"])
async def test_an_exit_in_a_subtask_fails_only_its_attempt(peers, connect, way):
    queue, loop = Queue(peers[0], "t1", "t2:essay"), asyncio.get_running_loop()
    worker, created = Worker(await connect(peers[0]), name="w"), []

    def earlier_factory(loop, coroutine, **options):
        created.append(asyncio.Task(coroutine, loop=loop, **options))
        return created[-1]

    async def leave():
        sys.exit(2)

    @worker.task("grade")
    async def grade(job):
        if way == "gather":
            await asyncio.gather(asyncio.to_thread(sys.exit, 2))
        elif way == "wait_for":
            await asyncio.wait_for(leave(), PATIENCE_S)
        elif way == "group":
            async with asyncio.TaskGroup() as group:
                group.create_task(leave())
        else:
            (task := asyncio.create_task(coroutine := leave())).cancel()
            await asyncio.wait({task})
            raise ValueError(f"{task in created} {coroutine.cr_frame} {'leave()' in repr(task)}")

    worker.task("essay")(lambda job: b"A")
    loop.set_task_factory(earlier_factory)
    running = asyncio.create_task(worker.run(signals=True))
    await queue.until(lambda: queue.lines("completed t2"))
    worker.request_stop()
    await running
    assert loop.get_task_factory() is earlier_factory
    loop.set_task_factory(None)
    expected = "ValueError: True None True" if way == "cancelled" else "an exit: SystemExit(2)"
    assert expected in queue.failures[0].traceback

"""A failed or abandoned call leaves nothing in its thread for the next, and nothing in memory."""

import asyncio
import contextvars
import gc
import threading
import weakref
from contextlib import suppress

import pytest

from gaia_grpc.app import App, step
from gaia_grpc.client import Release, Worker, current_job
from gaia_grpc.client._handlers._executor import DefaultExecutor
from gaia_grpc.client._handlers._threads import ThreadPool
from tests.client.worker_queue import Queue
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

local = threading.local()


def look() -> str:
    return getattr(local, "row", "nothing")


def succeed() -> None:
    local.row = "a row"


def fail() -> None:
    succeed()
    raise ValueError


def release() -> None:
    succeed()
    raise Release


def close_a_loop() -> None:
    succeed()
    asyncio.set_event_loop(loop := asyncio.new_event_loop())
    loop.close()


def leave_a_loop_running() -> None:
    """As Playwright does, with a greenlet."""
    succeed()
    asyncio._set_running_loop(asyncio.AbstractEventLoop())


def keep_a_loop() -> None:
    """As `run_sync` of pydantic-ai does. A shared async client works only on that loop."""
    succeed()
    asyncio.set_event_loop(loop := asyncio.new_event_loop())
    weakref.finalize(threading.current_thread(), loop.close)


def run_a_loop() -> None:
    succeed()
    asyncio.run(asyncio.sleep(0))


def declare(app, name, kind, function):
    async def in_step(_: None) -> str | None:
        return await step(name, function)

    def plain(_: None) -> str | None:
        return function()

    app.task(name)(plain if kind == "plain" else in_step)


@pytest.fixture
async def run_tasks(peers, connect, monkeypatch):
    """Runs one task of each type, one after another, and returns their queue."""
    monkeypatch.setattr("gaia_grpc.client._worker._reports.RELEASE_PAUSE_S", 0)

    async def run(app, *task_types):
        queue = Queue(peers[0], *(f"{name}:{name}" for name in task_types))
        queue.payloads = dict.fromkeys(task_types, b"null")
        await app.register(worker := Worker(await connect(peers[0]), name="w"))
        async with worker:
            await queue.until(lambda: queue.lines(f"completed {task_types[-1]}"))
        return queue

    return run


@pytest.mark.parametrize("kind", ["plain", "step"])
@pytest.mark.parametrize(
    ("first", "seen"),
    [
        (succeed, "a row"),
        (run_a_loop, "a row"),
        (keep_a_loop, "a row"),
        (fail, "nothing"),
        (release, "nothing"),
        (close_a_loop, "nothing"),
        (leave_a_loop_running, "nothing"),
    ],
)
async def test_only_a_clean_success_leaves_its_thread_to_the_next_task(
    run_tasks, kind, first, seen
):
    app = App()
    declare(app, "first", kind, first)
    declare(app, "next", kind, look)
    queue = await run_tasks(app, "first", "next")
    assert queue.lines("completed next") == [f'completed next 7 "{seen}"']


async def test_a_loop_that_is_left_running_gets_a_warning(run_tasks, caplog):
    app = App()
    for function in (close_a_loop, leave_a_loop_running):
        declare(app, function.__name__, "plain", function)
    await run_tasks(app, "close_a_loop", "leave_a_loop_running")
    [warning] = [each for each in caplog.messages if "event loop" in each]
    assert warning.startswith("task leave_a_loop_running has left an event loop running")


@pytest.mark.parametrize("end", ["error", "timeout"])
async def test_a_failed_attempt_leaves_nothing_of_its_successful_steps(run_tasks, end):
    app = App()

    @app.task("first", timeout=0.5 if end == "timeout" else None)
    async def first(_: None) -> None:
        await step("add", succeed)
        if end == "timeout":
            await asyncio.Future()
        raise ValueError

    declare(app, "next", "step", look)
    queue = await run_tasks(app, "first", "next")
    assert queue.lines("completed") == ['completed next 7 "nothing"']


async def test_a_failed_step_leaves_nothing_even_if_its_error_is_caught(run_tasks):
    app = App()

    @app.task("both")
    async def both(_: None) -> str:
        with suppress(ValueError):
            await step("fail", fail)
        return await step("look", look)

    assert (await run_tasks(app, "both")).lines("completed") == ['completed both 7 "nothing"']


async def test_only_the_threads_of_the_failed_attempt_are_replaced():
    pool = ThreadPool(2, print)
    failed, other = pool.take("a"), pool.take("b")
    for thread, claim_token in ((failed, 7), (other, 8)):
        thread.last_claim = "t1", claim_token
        pool.give_back(thread)
    pool.replace_threads_of(("t1", 7))
    await eventually(lambda: not failed.thread.is_alive())
    taken = [pool.take("c") for _ in range(3)]
    assert (other in taken, failed in taken) == (True, False)
    pool.close()
    for thread in taken:
        pool.give_back(thread)


async def test_a_closed_pool_closes_its_connections_also_those_that_come_back_later(monkeypatch):
    pool, closed = ThreadPool(1, print), []
    monkeypatch.setattr(
        "gaia_grpc.client._handlers._threads.close_connections",
        lambda: closed.append(threading.current_thread()),
    )
    idle, abandoned = pool.take("idle"), pool.take("abandoned")
    pool.give_back(idle)
    pool.close()
    await eventually(lambda: idle.thread in closed)
    assert abandoned.thread not in closed
    pool.give_back(abandoned)
    await eventually(lambda: abandoned.thread in closed)


async def test_a_handler_that_returns_after_its_timeout_leaves_nothing(peers, connect):
    queue, worker = Queue(peers[0], "t1:slow"), Worker(await connect(peers[0]), name="w")

    @worker.task("slow", timeout=0.01)
    def slow(job):
        succeed()
        with suppress(Exception):
            job.wait(PATIENCE_S)

    worker.task("next")(lambda job: look().encode())
    async with worker:
        await queue.until(lambda: queue.lines("failed t1"))
        await eventually(lambda: not worker.counters.busy)
        queue.waiting.append("t2:next")
        queue.note("enqueued")
        await queue.until(lambda: queue.lines("completed"))
    assert queue.lines("completed") == ["completed t2 7 nothing"]


async def test_a_step_that_returns_after_its_cancellation_leaves_nothing(run_tasks):
    app, may_end, threads = App(), threading.Event(), []

    def slow() -> None:
        succeed()
        threads.append(threading.current_thread())
        may_end.wait(PATIENCE_S)

    @app.task("first")
    async def first(_: None) -> None:
        running = asyncio.create_task(step("slow", slow))
        await eventually(lambda: threads)
        running.cancel()
        await asyncio.wait({running})
        may_end.set()
        await eventually(lambda: threads[0].name != "step slow" or not threads[0].is_alive())

    declare(app, "next", "step", look)
    queue = await run_tasks(app, "first", "next")
    assert queue.lines("completed") == ["completed first 7 null", 'completed next 7 "nothing"']


@pytest.mark.parametrize(("first", "is_kept"), [(succeed, True), (fail, False)])
async def test_the_executor_replaces_the_thread_of_a_failed_call(first, is_kept):
    executor, threads = DefaultExecutor(print), []

    def call():
        threads.append(threading.current_thread())
        first()

    with suppress(ValueError):
        await asyncio.get_running_loop().run_in_executor(executor, call)
    await eventually(lambda: threads[0].name != "gaia executor" or not threads[0].is_alive())
    assert threads[0].is_alive() == is_kept
    await asyncio.to_thread(executor.shutdown)


async def test_the_executor_replaces_the_thread_of_an_abandoned_call():
    executor, threads, may_end = DefaultExecutor(lambda _: None), [], threading.Event()
    call = executor.submit(lambda: threads.append(threading.current_thread()) or may_end.wait())
    await eventually(lambda: threads)
    call.cancel()
    may_end.set()
    await eventually(lambda: not threads[0].is_alive())
    await asyncio.to_thread(executor.shutdown)


async def test_the_executor_starts_a_call_at_once_and_in_its_context():
    executor, started = DefaultExecutor(print), threading.Event()
    tag = contextvars.ContextVar("tag")
    tag.set("ana")
    call = asyncio.get_running_loop().run_in_executor(executor, lambda: started.set() or tag.get())
    assert started.wait(PATIENCE_S)  # this blocks the loop
    assert await call == "ana"
    await asyncio.to_thread(executor.shutdown)


class Essay:
    """Stands for a large local variable."""


@pytest.mark.parametrize("kind", ["plain", "async", "step", "to_thread"])
async def test_the_variables_of_a_failed_handler_are_freed_without_a_collection(
    run_tasks, kind, monkeypatch
):
    app, references = App(), []
    asyncio.get_running_loop().set_default_executor(DefaultExecutor(print))
    monkeypatch.setattr("gaia_grpc.client.attempts.LOG.disabled", True)  # pytest keeps records
    monkeypatch.setattr("gaia_grpc.client._handlers._sqlalchemy._open_transactions", list)

    def mark(_: None = None) -> None:
        essay = Essay()
        references.append(weakref.ref(essay))
        raise ValueError(current_job().task_id)

    async def on_loop(_: None) -> None:
        if kind == "async":
            mark()
        await (step("mark", mark) if kind == "step" else asyncio.to_thread(mark))

    @app.task("next")
    async def is_freed(_: None) -> None:
        await eventually(lambda: references[0]() is None)

    app.task("first")(mark if kind == "plain" else on_loop)
    gc.disable()
    try:
        queue = await run_tasks(app, "first", "next")
    finally:
        gc.enable()
    assert queue.lines("failed") == ["failed first ValueError: first False"]

"""Hooks around each attempt, and around a worker's life."""

import asyncio
import contextvars
import sys
import threading
from contextlib import asynccontextmanager, contextmanager, nullcontext

import pytest

from gaia_grpc.app import App
from gaia_grpc.client import Fail, Pause, Release, Retry, Worker, current_job
from gaia_grpc.client._handlers import _lifespan
from gaia_grpc.client._handlers._hooks import Hook, await_within
from gaia_grpc.client.jobs import _Suspend
from gaia_grpc.errors import AlreadyExistsError, ConfigError
from tests.client.worker_queue import Queue

value = contextvars.ContextVar("value", default="unset")
both_kinds = pytest.mark.parametrize("is_async", [False, True])


@pytest.fixture
def queue(peers):
    return Queue(peers[0], "t1", "t2")


@pytest.fixture
async def worker(peers, connect, queue):
    return Worker(await connect(peers[0]), name="w")


def of_kind(function, is_async):
    async def on_loop(job):
        return function(job)

    return on_loop if is_async else function


def hook_of_kind(generator, is_async):
    async def on_loop(*arguments):
        with contextmanager(generator)(*arguments):
            yield

    return on_loop if is_async else generator


async def outcomes(worker, queue, count=2):
    def ends():
        return [line for line in queue.done if line.startswith(("completed", "failed"))]

    async with worker:
        await queue.until(lambda: len(ends()) == count)
    return sorted(ends())


@both_kinds
async def test_a_plain_hook_runs_in_the_thread_of_the_handler(worker, queue, is_async):
    seen = []

    def note(what):
        seen.append((what, current_job().task_id, threading.get_ident()))

    @worker.around_attempt
    def hook(job):
        note("before")
        token = value.set(job.task_id)
        yield
        value.reset(token)
        note("after")

    worker.task("grade")(of_kind(lambda job: note(value.get()), is_async))
    assert await outcomes(worker, queue) == ["completed t1 7 ", "completed t2 7 "]
    first = [(what, thread) for what, task_id, thread in seen if task_id == "t1"]
    thread = first[0][1]
    assert first == [("before", thread), ("t1", thread), ("after", thread)]
    assert (thread == threading.get_ident()) == is_async


@both_kinds
async def test_the_order_of_hooks_and_the_tasks_that_they_cover(peers, connect, is_async):
    queue, app = Queue(peers[0], "t1:typed", "t2:other"), App()
    queue.payloads["t1"] = b"null"
    worker = Worker(await connect(peers[0]), name="w", handler=lambda _: value.get().encode())

    def hook(name):
        def add(job):
            value.set(f"{value.get()} {name}")
            yield

        return add

    def plain(_: None) -> str:
        return value.get()

    async def on_loop(_: None) -> str:
        return value.get()

    app.task("typed")(on_loop if is_async else plain)
    app.around_attempt(contextmanager(hook("app")))
    worker.around_attempt(hook("first"))
    await app.register(worker)
    worker.around_attempt(hook("second"))
    worker.around_attempt(asynccontextmanager(hook_of_kind(hook("async"), True)))
    assert await outcomes(worker, queue) == [
        'completed t1 7 "unset async first second app"',
        "completed t2 7 unset async first second",
    ]


@both_kinds
@pytest.mark.parametrize("hook_is_async", [False, True])
@pytest.mark.parametrize("place", ["before", "after"])
@pytest.mark.parametrize("error", [OSError("no database"), SystemExit(2)])
async def test_a_hook_that_raises_fails_only_its_attempt(
    worker, queue, is_async, hook_is_async, place, error
):
    def hook(job):
        if (job.task_id, place) == ("t1", "before"):
            raise error
        yield
        if job.task_id == "t1":
            raise error

    worker.around_attempt(hook_of_kind(hook, hook_is_async))
    worker.task("grade")(of_kind(lambda job: b"A", is_async))
    completed, failed = await outcomes(worker, queue)
    assert completed == "completed t2 7 A"
    assert failed.startswith("failed t1")
    assert type(error).__name__ in failed


@both_kinds
@pytest.mark.parametrize("hook_is_async", [False, True])
async def test_a_hook_can_replace_an_error_but_not_suppress_it(
    worker, queue, is_async, hook_is_async
):
    def hook(job):
        try:
            yield
        except ZeroDivisionError as error:
            if job.task_id == "t1":
                raise Fail("hopeless") from error

    worker.around_attempt(hook_of_kind(hook, hook_is_async))
    worker.task("grade")(of_kind(lambda job: 1 // 0, is_async))
    replaced, kept = await outcomes(worker, queue)
    assert replaced == "failed t1 hopeless True"
    assert kept.startswith("failed t2 ZeroDivisionError")


async def raised_within(hook, error):
    async def handler():
        raise error

    with pytest.raises(Exception) as raised:  # noqa: PT011
        await await_within([Hook(hook, "job")], None, handler)
    return raised.value


OUTCOMES = [_Suspend(), Release(), Pause(after=5), Fail("no"), Retry(after=5)]


@pytest.mark.parametrize("error", [*OUTCOMES, KeyError(), ExceptionGroup("own", [Fail()])])
async def test_the_task_groups_of_a_hook_do_not_hide_how_the_handler_ends(error):
    async def hook(job):
        async with asyncio.TaskGroup(), asyncio.TaskGroup():
            yield

    assert await raised_within(hook, error) is error


@pytest.mark.parametrize("outcome", OUTCOMES)
async def test_a_hook_can_replace_an_error_inside_its_task_group(outcome):
    async def hook(job):
        async with asyncio.TaskGroup():
            try:
                yield
            except KeyError:
                raise outcome from None

    assert await raised_within(hook, KeyError()) is outcome


async def test_an_error_in_the_task_group_of_a_hook_is_not_lost_beside_a_wait():
    async def hook(job):
        try:
            yield
        except Release as error:
            raise ExceptionGroup("both", [error, KeyError()]) from None

    assert len((await raised_within(hook, _Suspend())).exceptions) == 2


async def test_a_plain_hook_also_covers_the_coroutine_of_a_decorated_handler(worker, queue):
    @worker.around_attempt
    def hook(job):
        value.set("hooked")
        yield

    async def grade():
        return value.get().encode()

    worker.task("grade")(lambda job: grade())
    assert await outcomes(worker, queue) == ["completed t1 7 hooked", "completed t2 7 hooked"]


async def test_a_function_that_is_no_hook_gets_a_message(worker, queue):
    with pytest.raises(ConfigError, match="must be a function that yields once"):
        worker.lifespan(asyncio.Event().wait)
    with pytest.raises(ConfigError, match="must take one argument, the job"):
        worker.around_attempt(lambda: nullcontext())
    with pytest.raises(ConfigError, match="must take no argument"):
        App().lifespan(lambda worker: nullcontext())
    worker.around_attempt(lambda job: None)
    worker.task("grade")(lambda job: None)
    assert "returned NoneType: it must yield once" in (await outcomes(worker, queue))[0]


@both_kinds
@pytest.mark.parametrize("yields", [0, 2])
async def test_a_hook_that_does_not_yield_once_is_named(worker, queue, is_async, yields):
    def plain(job):
        yield from range(yields)

    async def on_loop(job):
        for _ in range(yields):
            yield

    hook = worker.around_attempt(on_loop if is_async else plain)
    worker.task("grade")(lambda job: None)
    for outcome in await outcomes(worker, queue):
        assert f"the hook {hook.__qualname__} must yield exactly once" in outcome


@both_kinds
async def test_a_lifespan_surrounds_the_session_and_sets_variables(worker, queue, is_async):
    threads = []

    def lifespan():
        threads.append(threading.get_ident())
        queue.done.append("start")
        token = value.set("shared")
        yield
        value.reset(token)
        threads.append(threading.get_ident())
        queue.done.append("stop")

    app = App()
    app.lifespan(hook_of_kind(lifespan, is_async))
    await app.register(worker)
    worker.task("grade")(lambda job: value.get().encode())
    assert await outcomes(worker, queue) == ["completed t1 7 shared", "completed t2 7 shared"]
    assert queue.events[:2] + queue.events[-2:] == [
        "start",
        "registered w 1",
        "deregistered 1",
        "stop",
    ]
    assert threads[0] == threads[1]
    assert (threads[0] == threading.get_ident()) == is_async
    assert value.get() == "unset"


@both_kinds
@pytest.mark.parametrize("cause", ["start", "stop", "name"])
async def test_the_other_lifespans_end_after_an_error(peers, connect, caplog, is_async, cause):
    queue, ended = Queue(peers[0]), []
    worker = Worker(await connect(peers[0]), name="taken" if cause == "name" else "w")
    worker.task("grade")(lambda job: None)

    def good():
        yield
        ended.append(True)

    def bad():
        if cause == "start":
            raise OSError("no database")
        yield
        sys.exit(3)

    worker.lifespan(hook_of_kind(good, is_async))
    worker.lifespan(hook_of_kind(bad, is_async))
    if cause == "stop":
        await outcomes(worker, queue, 0)
    else:
        with pytest.raises(OSError if cause == "start" else AlreadyExistsError):
            await worker.start()
        assert not queue.lines("registered")
    assert ended == [True]
    assert "a lifespan hook failed" in caplog.text


async def test_a_lifespan_that_hangs_does_not_keep_the_worker(worker, queue, caplog, monkeypatch):
    monkeypatch.setattr(_lifespan, "STOP_HOOKS_S", 0.01)

    @worker.lifespan
    async def hanging():
        yield
        await asyncio.Future()

    worker.task("grade")(lambda job: None)
    await outcomes(worker, queue)
    assert "a lifespan hook still runs" in caplog.text

"""Handlers that are plain callables, but return an awaitable or run an event loop of their own."""

import asyncio
import functools
import inspect
import threading

import pytest

from gaia_grpc.client import Worker, attempts, current_job
from tests.client.worker_queue import Queue
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S


def decorated(function):
    def wrapper(job):
        return function(job)

    return wrapper


class CallableObject:
    def __init__(self, function):
        self._function = function

    async def __call__(self, job):
        return await self._function(job)


class AwaitableObject:
    def __init__(self, function, job):
        self._function, self._job = function, job

    def __await__(self):
        return self._function(self._job).__await__()


def with_own_loop(function):
    return functools.wraps(function)(lambda job: asyncio.run(function(job)))


ON_THE_WORKERS_LOOP = {
    "decorator": decorated,
    "wraps": lambda function: functools.wraps(function)(decorated(function)),
    "lambda": lambda function: lambda job: function(current_job()),
    "object": CallableObject,
    "partial": functools.partial,
    "partial of an object": lambda function: functools.partial(CallableObject(function)),
    "awaitable": lambda function: functools.partial(AwaitableObject, function),
}
WRAPPERS = {**ON_THE_WORKERS_LOOP, "asyncio.run": with_own_loop}


@pytest.fixture
def queue(peers):
    return Queue(peers[0], "t1")


@pytest.fixture
async def worker(peers, connect):
    return Worker(await connect(peers[0]), name="w", grace=0)


async def outcome_of(worker, queue, handler, **options):
    worker.task("grade", **options)(handler)
    async with worker:
        await queue.until(lambda: queue.lines(("completed", "failed")))
    [line] = queue.lines(("completed", "failed"))
    return line


@pytest.mark.parametrize("kind", WRAPPERS)
async def test_a_wrapped_coroutine_stores_checkpoints(worker, queue, kind):
    async def grade(job):
        await job.checkpoint(b"draft", progress=0.5)
        first = queue.checkpoints["t1"]
        await asyncio.create_task(current_job().checkpoint(first + b", review"))
        return queue.checkpoints["t1"]

    assert await outcome_of(worker, queue, WRAPPERS[kind](grade)) == "completed t1 7 draft, review"
    assert queue.lines("extended")[0] == "extended t1 0.5"


@pytest.mark.filterwarnings("error")
async def test_a_checkpoint_in_the_handlers_own_loop_needs_no_await(worker, queue):
    async def grade(job):
        job.checkpoint(b"draft")
        return queue.checkpoints["t1"]

    assert await outcome_of(worker, queue, with_own_loop(grade)) == "completed t1 7 draft"


async def test_a_wrapper_can_block_before_it_returns_its_coroutine(worker, queue):
    def wrapper(job):
        assert job.checkpoint(b"started") is None
        assert not job.wait(0)
        return asyncio.sleep(0, queue.checkpoints["t1"])

    assert await outcome_of(worker, queue, wrapper) == "completed t1 7 started"


async def test_a_blocking_wait_on_the_workers_loop_fails_the_attempt(worker, queue):
    async def grade(job):
        job.wait(0.01)

    outcome = await outcome_of(worker, queue, decorated(grade))
    assert outcome.startswith("failed t1 FailedPreconditionError")
    assert "await asyncio.sleep" in outcome


def hanging(started):
    async def grade(job):
        try:
            started.set()
            await asyncio.Event().wait()
        finally:
            await job.checkpoint(b"so far")

    return grade


@pytest.mark.parametrize("kind", ON_THE_WORKERS_LOOP)
async def test_a_stop_cancels_a_wrapped_coroutine_and_releases_its_task(worker, queue, kind):
    started = asyncio.Event()
    worker.task("grade")(WRAPPERS[kind](hanging(started)))
    async with worker:
        await asyncio.wait_for(started.wait(), PATIENCE_S)
    assert (queue.checkpoints, queue.lines("released")) == ({"t1": b"so far"}, ["released t1 7"])


async def test_a_wrapped_coroutine_cleans_up_after_its_timeout(worker, queue, monkeypatch):
    started, any_ends = asyncio.Event(), attempts.any_ends

    async def once_started(futures, timeout_s):
        await started.wait()  # on a busy machine, the timeout could pass in the wrapper's thread
        return await any_ends(futures, timeout_s)

    monkeypatch.setattr(attempts, "any_ends", once_started)
    outcome = await outcome_of(worker, queue, decorated(hanging(started)), timeout=0.01)
    assert outcome.startswith("failed t1 TimeoutError")
    assert queue.checkpoints == {"t1": b"so far"}


async def test_a_coroutine_that_is_returned_after_the_timeout_never_starts(worker, queue):
    may_return, started = threading.Event(), asyncio.Event()
    late = hanging(started)(None)
    worker.task("grade", timeout=0.01)(lambda job: may_return.wait(PATIENCE_S) and late)
    async with worker:
        await queue.until(lambda: queue.lines("failed"))
        may_return.set()
        await until(lambda: inspect.getcoroutinestate(late) == inspect.CORO_CLOSED)
    assert not started.is_set()

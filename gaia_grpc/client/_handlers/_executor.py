"""Executors on a worker's threads. A call that runs on after its cancellation is abandoned."""

import asyncio
import contextvars
import os
import threading
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any

from gaia_grpc.client._handlers._django_connection import watch_connections
from gaia_grpc.client._handlers._threads import ThreadPool, Work

MAX_CALLS = min(32, (os.cpu_count() or 1) + 4)
"""As in Python's own executor."""


class Call(Future[Any]):
    """A future that notices a cancellation that comes too late."""

    has_failed = False
    """Whether the function has raised, or its caller has left while it ran."""

    def __init__(self, function: Work, on_left: Callable[[Call], object]) -> None:
        """`on_left` is called, in any thread, if the function runs on without its caller."""
        super().__init__()
        self._function, self._on_left = function, on_left

    def cancel(self) -> bool:
        is_cancelled = super().cancel()
        if not is_cancelled and self.running():
            self.has_failed = True
            self._on_left(self)
        return is_cancelled

    def run(self) -> None:
        if self.set_running_or_notify_cancel():
            try:
                self.set_result(self._function())
            except BaseException as error:
                self.has_failed = True
                self.set_exception(error)
                del self  # the traceback has this frame, and would keep itself alive


def call_on_loop(pool: ThreadPool, function: Callable[..., object], *arguments: object) -> None:
    with suppress(RuntimeError):  # the loop is closed
        pool.loop.call_soon_threadsafe(function, *arguments)


def abandon(pool: ThreadPool, call: Call) -> None:
    """Reports a call that runs on without its caller. It must be called on the pool's loop."""
    ended: asyncio.Future[None] = pool.loop.create_future()
    call.add_done_callback(lambda _: call_on_loop(pool, ended.set_result, None))
    pool.on_abandoned(ended)


def _keeping_iterators(function: Work) -> object:
    """The thread closes Django's old connections next, but a later call may read on from one."""
    connections = watch_connections()
    result = function()
    for each in connections:
        each.leave_to_cursors()
    return result


class DefaultExecutor(ThreadPoolExecutor):
    """Serves `asyncio.to_thread`. Abandoned calls neither fill it nor delay the process's end.

    It uses nothing of its base class, which asyncio requires.
    """

    def __init__(
        self,
        on_abandoned: Callable[[asyncio.Future[Any]], None],
        loop: asyncio.AbstractEventLoop | None = None,
    ) -> None:
        """It must be created in the loop's thread. The loop need not run yet."""
        super().__init__()
        self._pool = ThreadPool(MAX_CALLS, on_abandoned, loop)
        self._loop_thread = threading.get_ident()
        self._waiting: deque[Call] = deque()
        self._running: set[Call] = set()
        self._is_idle = threading.Event()
        self._is_idle.set()

    def submit(self, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Future[Any]:
        # Sentry and OpenTelemetry pass their context on by patching the `submit` of the base class.
        work = partial(contextvars.copy_context().run, function, *args, **kwargs)
        call = Call(
            partial(_keeping_iterators, work), partial(call_on_loop, self._pool, self._leave)
        )
        self._is_idle.clear()
        self._waiting.append(call)
        if threading.get_ident() == self._loop_thread:
            self._start_calls()
        else:
            call_on_loop(self._pool, self._start_calls)
        return call

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """asyncio calls this in another thread, while the loop runs."""
        if wait:
            self._is_idle.wait()
        call_on_loop(self._pool, self._pool.close)

    def _start_calls(self) -> None:
        while self._waiting and len(self._running) < MAX_CALLS:
            self._start(self._waiting.popleft())
        if not self._running:
            self._is_idle.set()

    def _start(self, call: Call) -> None:
        try:
            thread = self._pool.take("gaia executor")
        except RuntimeError as error:  # the system has no more threads
            if call.set_running_or_notify_cancel():
                call.set_exception(error)
            return

        def on_end() -> None:
            thread.is_spoiled |= call.has_failed
            self._pool.give_back(thread)
            self._running.discard(call)
            self._start_calls()

        self._running.add(call)
        thread.run(call.run, contextvars.Context(), on_end, self._pool.loop)

    def _leave(self, call: Call) -> None:
        if call in self._running:
            self._running.remove(call)
            abandon(self._pool, call)
            self._start_calls()

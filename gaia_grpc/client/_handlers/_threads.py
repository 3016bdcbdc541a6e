"""The threads of plain handlers and steps.

They are reused, because libraries keep a database connection for each thread. The loop's own pool
would be too small on a small machine, and a handler that hangs would keep the process from ending.
"""

from __future__ import annotations

import asyncio
import contextvars
import queue
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

from gaia_grpc.client._handlers._django import close_connections, close_old_connections
from gaia_grpc.client.process._gevent import has_green_threads

SURPLUS_S = 60.0
"""How long the further threads of a burst, such as many concurrent steps, are kept."""

Work = Callable[[], object]


class HandlerThread:
    """A daemon thread that runs functions in the order of their arrival."""

    def __init__(self) -> None:
        # A SimpleQueue that was not patched would block all greenlets.
        is_green = "eventlet" in sys.modules or has_green_threads()
        self._inbox: Any = queue.Queue() if is_green else queue.SimpleQueue()
        self.thread = threading.Thread(target=self._serve, name="gaia handler", daemon=True)
        self.thread.start()

    def put(self, work: Work) -> None:
        """Adds a function, which must not raise. Any thread may call this."""
        self._inbox.put(work)

    def end(self) -> None:
        """Ends the thread after the functions that it has."""
        self._inbox.put(None)

    def run(
        self, function: Work, context: contextvars.Context, on_end: Work = lambda: None
    ) -> asyncio.Future[Any]:
        """Returns the future of the function's result. The loop calls `on_end` before it is set."""
        loop = asyncio.get_running_loop()
        done: asyncio.Future[Any] = loop.create_future()

        def finish(result: object, error: BaseException | None) -> None:
            on_end()
            if done.cancelled():
                return
            if error is None:
                done.set_result(result)
            else:
                done.set_exception(error)

        def work() -> None:
            result: object = None
            error: BaseException | None = None
            close_old_connections()
            try:
                result = context.run(function)
            except StopIteration as stop:  # a future rejects StopIteration
                error = RuntimeError(f"the handler raised {stop!r}")
            except BaseException as raised:
                error = raised
            close_old_connections()
            with suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(finish, result, error)

        self.put(work)
        return done

    def _serve(self) -> None:
        while (work := self._inbox.get()) is not None:
            work()
            del work  # an idle thread must not keep the last task in memory
        close_connections()


class ThreadPool:
    """Idle threads. It starts another whenever none is idle. It belongs to one event loop."""

    def __init__(self, size: int, on_abandoned: Callable[[asyncio.Future[Any]], None]) -> None:
        """Keeps `size` idle threads for good. `on_abandoned` is for the calls of executors."""
        self.loop = asyncio.get_running_loop()
        self.on_abandoned = on_abandoned
        self._size = size
        self._idle: list[HandlerThread] = []
        self._trimming: asyncio.TimerHandle | None = None
        self._is_closed = False

    def take(self, name: str) -> HandlerThread:
        """Returns the thread that was used last, so that a quiet worker needs few connections."""
        taken = self._idle.pop() if self._idle else HandlerThread()
        taken.thread.name = name
        return taken

    def give_back(self, thread: HandlerThread) -> None:
        if self._is_closed:
            thread.end()
            return
        self._idle.append(thread)
        if len(self._idle) > self._size and self._trimming is None:
            self._trimming = self.loop.call_later(SURPLUS_S, self._trim)

    def close(self) -> None:
        """Ends the idle threads now, and the others when they are given back."""
        self._is_closed, self._size = True, 0
        if self._trimming is not None:
            self._trimming.cancel()
        self._trim()

    def _trim(self) -> None:
        self._trimming = None
        while len(self._idle) > self._size:
            self._idle.pop(0).end()


current_pool: contextvars.ContextVar[ThreadPool] = contextvars.ContextVar("gaia_threads")
"""The pool of the worker that runs this code."""


def in_thread(
    function: Callable[[Any], Any], argument: object, *, name: str
) -> asyncio.Future[Any]:
    """Starts the function in a thread of the worker, or a new one; returns its result's future."""
    call, context = partial(function, argument), contextvars.copy_context()
    pool = current_pool.get(None)
    if pool is not None and pool.loop is asyncio.get_running_loop():
        thread = pool.take(name)
        return thread.run(call, context, partial(pool.give_back, thread))
    thread = HandlerThread()
    thread.thread.name = name
    done = thread.run(call, context)
    thread.end()
    return done

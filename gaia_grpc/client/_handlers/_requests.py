"""Gives an async handler one thread for its Django queries, as Django's ASGI handler does.

Otherwise all handlers would share asgiref's single thread: its connection would never be renewed,
and one query that hangs would stop them all.
"""

from __future__ import annotations

import asyncio
import contextvars
import sys
import threading
from collections.abc import AsyncIterator, Callable
from concurrent.futures import Executor, Future
from contextlib import asynccontextmanager
from functools import partial
from typing import Any

from gaia_grpc.client._handlers._django import close_old_connections
from gaia_grpc.client._handlers._executor import Call, abandon, call_on_loop
from gaia_grpc.client._handlers._threads import HandlerThread, ThreadPool, current_pool


class _RequestThread(Executor):
    """Runs all calls in one thread, which it takes from the pool at the first call."""

    def __init__(self, pool: ThreadPool, name: str) -> None:
        self._pool, self._name = pool, name
        self._thread: HandlerThread | None = None
        self._open_calls: set[Future[Any]] = set()
        self._taking = threading.Lock()

    def submit(self, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Future[Any]:
        on_left = partial(call_on_loop, self._pool, abandon, self._pool)
        call = Call(partial(function, *args, **kwargs), on_left)
        self._open_calls.add(call)
        call.add_done_callback(self._open_calls.discard)
        with self._taking:
            if self._thread is None:
                self._thread = self._pool.take(self._name)
                self._thread.put(close_old_connections)
        self._thread.put(call.run)
        return call

    async def close(self, clean_up: Callable[[], object]) -> None:
        """Gives the thread back. It does not wait for a call that has outlived the handler."""
        if (thread := self._thread) is not None:
            done = thread.run(
                clean_up, contextvars.Context(), partial(self._pool.give_back, thread)
            )
            if not self._open_calls:
                await asyncio.shield(done)


@asynccontextmanager
async def as_request(name: str) -> AsyncIterator[None]:
    """Within the block, `sync_to_async` uses a thread of the worker, with this name."""
    asgiref, pool = sys.modules.get("asgiref.sync"), current_pool.get(None)
    if pool is None or asgiref is None or not hasattr(asgiref, "sync_to_async"):
        yield
        return
    bridge, request = asgiref.SyncToAsync, asgiref.ThreadSensitiveContext()
    # Only the newest releases of asgiref accept an executor as an argument.
    executor = bridge.context_to_thread_executor[request] = _RequestThread(pool, name)
    bridge.thread_sensitive_context.set(request)
    try:
        yield
    finally:
        del bridge.context_to_thread_executor[request]
        # With what asgiref has noted, a later `async_to_sync` would run on the worker's loop.
        await executor.close(lambda: vars(bridge.threadlocal).clear())

"""A loop in a daemon thread, and wrappers that call methods of asyncio objects on it.

A blocking class lists its methods, as in `enqueue = blocking(TasksApi.enqueue)`. Signature, types
and documentation come from the asyncio class.
"""

from __future__ import annotations

import asyncio
import concurrent.futures
import functools
import threading
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from types import TracebackType
from typing import Any, Concatenate, Generic, ParamSpec, Self, TypeVar

from gaia_grpc.client.process.home import is_forked, require_process
from gaia_grpc.client.process.systems import result_of
from gaia_grpc.common import event_loop
from gaia_grpc.errors import FailedPreconditionError, GaiaError, UnavailableError

P = ParamSpec("P")
R = TypeVar("R")
Item = TypeVar("Item")
Inner = TypeVar("Inner")
Outer = TypeVar("Outer")

PAGE_ITEMS = 256
"""Number of list items to fetch in one call to the loop."""


class Portal:
    """One running loop, for calls from other threads."""

    def __init__(self) -> None:
        from multiprocessing.util import Finalize  # programs on asyncio start faster without it

        require_process()
        self._started: concurrent.futures.Future[asyncio.AbstractEventLoop] = (
            concurrent.futures.Future()
        )
        self._stop = asyncio.Event()
        self._closed = False
        self._thread = threading.Thread(target=self._run_loop, name="gaia client", daemon=True)
        self._thread.start()
        self.loop = self._started.result()
        # The loop must end before the interpreter unloads the modules that it uses. Not `atexit`:
        # children of `multiprocessing` end without it.
        self._at_exit = Finalize(None, self.stop, exitpriority=0)

    def _run_loop(self) -> None:
        with asyncio.Runner() as runner:
            runner.get_loop().set_exception_handler(_handle_loop_error)
            runner.run(self._wait_for_stop())

    async def _wait_for_stop(self) -> None:
        self._started.set_result(asyncio.get_running_loop())
        await self._stop.wait()

    def run(self, coroutine: Coroutine[Any, Any, R]) -> R:
        """Runs the coroutine on the loop and waits for its result. Ctrl-C cancels it.

        Raises:
            UnavailableError: the portal is closed.
            FailedPreconditionError: the caller runs on the loop itself and would block it, or in a
                process that was forked from the portal's.
        """
        try:
            self._require_open()
        except GaiaError:
            coroutine.close()
            raise
        # Not `run_coroutine_threadsafe`: Ctrl-C may come before it returns the future to cancel.
        waiting: concurrent.futures.Future[R] = concurrent.futures.Future()
        try:
            self.loop.call_soon_threadsafe(self._start_task, coroutine, waiting)
            return result_of(waiting)
        except concurrent.futures.CancelledError:
            raise UnavailableError("the client was closed during the call") from None
        finally:
            waiting.cancel()

    def _require_open(self) -> None:
        require_process()
        if self._closed:
            raise UnavailableError("the client is closed")
        if threading.current_thread() is self._thread:
            raise FailedPreconditionError(
                "a blocking call within an async handler would block its event loop: make "
                "the handler a plain function"
            )

    def _start_task(
        self, coroutine: Coroutine[Any, Any, R], waiting: concurrent.futures.Future[R]
    ) -> None:
        """Starts the task on the loop. If the task or `waiting` is cancelled, so is the other."""
        task = self.loop.create_task(coroutine)

        def pass_result(task: asyncio.Task[R]) -> None:
            if task.cancelled():
                waiting.cancel()
                return
            error = task.exception()  # read it even if nobody waits: asyncio logs unread errors
            if not waiting.set_running_or_notify_cancel():
                return
            if error is not None:
                waiting.set_exception(error)
            else:
                waiting.set_result(task.result())

        def cancel_task(waiting: concurrent.futures.Future[R]) -> None:
            if waiting.cancelled() and not self.loop.is_closed():
                self.loop.call_soon_threadsafe(task.cancel)

        task.add_done_callback(pass_result)
        waiting.add_done_callback(cancel_task)

    def call(self, function: Callable[[], R]) -> R:
        """Runs a plain function on the loop, for objects that are bound to it."""

        async def there() -> R:
            return function()

        return self.run(there())

    def stop(self) -> None:
        """Cancels all tasks on the loop and ends the thread; idempotent."""
        if not self._closed:
            self._closed = True
            self._at_exit.cancel()
            self.loop.call_soon_threadsafe(self._stop.set)
            if threading.current_thread() is not self._thread:
                self._thread.join()


def _handle_loop_error(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """Ignores `BlockingIOError`: if two loops use gRPC, one may take the wake-up of the other."""
    if not isinstance(context.get("exception"), BlockingIOError):
        event_loop.report_error(loop, context)


class Facade(Generic[Inner]):
    """The blocking side of an asyncio object."""

    def __init__(self, portal: Portal, inner: Inner) -> None:
        self._portal = portal
        self._inner = inner


class Closing(Facade[Inner], Generic[Inner]):
    """A blocking object that the end of `with` closes."""

    def close(self) -> None:
        """Ends it; idempotent."""

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if not is_forked():  # it is still the parent's
            self.close()


def blocking(
    method: Callable[Concatenate[Any, P], Coroutine[Any, Any, R]],
) -> Callable[Concatenate[Facade[Any], P], R]:
    """Returns the method in a form that blocks until the result is there."""

    @functools.wraps(method)
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> R:
        return self._portal.run(method(self._inner, *args, **kwargs))

    return call


def plain(
    method: Callable[Concatenate[Any, P], R],
) -> Callable[Concatenate[Facade[Any], P], R]:
    """Returns a plain method in a form that runs on the loop."""

    @functools.wraps(method)
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> R:
        return self._portal.call(lambda: method(self._inner, *args, **kwargs))

    return call


def direct(
    method: Callable[Concatenate[Any, P], R],
) -> Callable[Concatenate[Facade[Any], P], R]:
    """Returns a method that is safe in any thread, so that it need not run on the loop."""

    @functools.wraps(method)
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> R:
        return method(self._inner, *args, **kwargs)

    return call


def wrapped(
    method: Callable[Concatenate[Any, P], Inner], facade: Callable[[Portal, Inner], Outer]
) -> Callable[Concatenate[Facade[Any], P], Outer]:
    """Returns the method in a form that turns the asyncio object of its result into `facade`."""

    @functools.wraps(method, updated=())
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> Outer:
        inner = self._portal.call(lambda: method(self._inner, *args, **kwargs))
        return facade(self._portal, inner)

    return call


def listing(
    method: Callable[Concatenate[Any, P], AsyncIterator[Item]],
) -> Callable[Concatenate[Facade[Any], P], Items[Item]]:
    """Returns the same list as an iterator that fetches many items at a time."""
    return wrapped(method, functools.partial(Items[Item], at_once=PAGE_ITEMS))


def streaming(
    method: Callable[Concatenate[Any, P], AsyncIterator[Item]],
) -> Callable[Concatenate[Facade[Any], P], Items[Item]]:
    """Returns the same stream as an iterator that blocks until each message; close it."""
    return wrapped(method, Items[Item])


class Items(Closing[AsyncIterator[Item]], Iterator[Item]):
    """A blocking iterator over an asynchronous one."""

    def __init__(self, portal: Portal, inner: AsyncIterator[Item], *, at_once: int = 1) -> None:
        super().__init__(portal, inner)
        self._at_once = at_once
        self._fetched: list[Item] = []
        self._end: BaseException | None = None

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Item:
        if not self._fetched and self._end is None:
            self._portal.run(self._fetch())
            self._fetched.reverse()
        if self._fetched:
            return self._fetched.pop()
        if self._end is None or isinstance(self._end, StopAsyncIteration):
            raise StopIteration
        raise self._end

    async def _fetch(self) -> None:
        """Fetches the next items. An error is kept until the items before it are used up."""
        try:
            while len(self._fetched) < self._at_once:
                self._fetched.append(await anext(self._inner))
        except Exception as end:
            self._end = end

    def close(self) -> None:
        """Ends the stream at the peer; idempotent."""
        end = getattr(self._inner, "aclose", None) or getattr(self._inner, "close", None)
        if end is not None:
            self._portal.run(end())

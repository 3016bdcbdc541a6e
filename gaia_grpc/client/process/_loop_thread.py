"""The life cycle of a client that all threads may use: the blocking client, and that of an `App`.

Its event loop runs in a daemon thread, until the client is closed or the program ends.
"""

import asyncio
import concurrent.futures
import sys
import threading
from collections.abc import Callable, Coroutine
from typing import Any

from gaia_grpc.client.process._exits import after_exit_handlers, at_end_of_child
from gaia_grpc.client.process._gevent import (
    has_eventlet_threads,
    has_green_threads,
    new_green_loop,
    running_loop,
)
from gaia_grpc.client.process.home import Loop, is_forked, require_process
from gaia_grpc.client.process.systems import result_of
from gaia_grpc.common import event_loop
from gaia_grpc.errors import FailedPreconditionError, GaiaError, UnavailableError

CLOSED_DURING_CALL = "the client was closed during the call"
PROGRAM_IS_ENDING = "the program is ending: make this call earlier, or in an atexit handler"

_running: dict[LoopThread, None] = {}


class LoopCalls:
    """Runs coroutines on a loop, for callers in any thread."""

    def __init__(self, loop: Loop) -> None:
        self.loop = loop
        self.is_stopped = False

    def run[R](self, coroutine: Coroutine[Any, Any, R]) -> R:
        """Runs the coroutine on the loop and waits for its result. Ctrl-C cancels it.

        Raises:
            UnavailableError: the loop has stopped.
            FailedPreconditionError: the caller runs on the loop itself and would block it, or in a
                process that was forked from the loop's.
        """
        # Not `run_coroutine_threadsafe`: Ctrl-C may come before it returns the future to cancel.
        waiting: concurrent.futures.Future[R] = concurrent.futures.Future()
        try:
            self._submit(coroutine, waiting, blocks=True)
            return result_of(waiting)
        except concurrent.futures.CancelledError:
            raise UnavailableError(CLOSED_DURING_CALL) from None
        finally:
            waiting.cancel()

    async def run_async[R](self, coroutine: Coroutine[Any, Any, R]) -> R:
        """The same as `run`, for a caller on any event loop."""
        try:
            if asyncio.get_running_loop() is self.loop and not self.is_stopped:
                return await coroutine
            waiting: concurrent.futures.Future[R] = concurrent.futures.Future()
            self._submit(coroutine, waiting, blocks=False)
            return await asyncio.wrap_future(waiting)
        except asyncio.CancelledError:
            if (caller := asyncio.current_task()) is None or caller.cancelling():
                raise
            raise UnavailableError(CLOSED_DURING_CALL) from None

    def _submit[R](
        self,
        coroutine: Coroutine[Any, Any, R],
        waiting: concurrent.futures.Future[R],
        *,
        blocks: bool,
    ) -> None:
        try:
            require_process()
            if self.is_stopped:
                raise UnavailableError("the client is closed")
            _require_threads()
            if blocks and running_loop() is self.loop:
                raise FailedPreconditionError(
                    "a blocking call within an async handler would block its event loop: make "
                    "the handler a plain function"
                )
            self.loop.call_soon_threadsafe(self._start_task, coroutine, waiting)
        except GaiaError:
            coroutine.close()
            raise
        except RuntimeError:  # another thread has just closed the loop
            coroutine.close()
            waiting.cancel()
        if self.is_stopped:  # the loop may end before it starts the task
            waiting.cancel()

    def _start_task[R](
        self, coroutine: Coroutine[Any, Any, R], waiting: concurrent.futures.Future[R]
    ) -> None:
        """Starts the task on the loop. If the task or `waiting` is cancelled, so is the other."""
        if (sniffio := sys.modules.get("sniffio")) is not None:
            # This context is a copy of the caller's, which may tell anyio and httpx to use trio.
            sniffio.current_async_library_cvar.set(None)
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


class LoopThread(LoopCalls):
    """A new loop in a daemon thread."""

    def __init__(self) -> None:
        require_process()
        _require_threads()
        self._started: concurrent.futures.Future[Loop] = concurrent.futures.Future()
        self._stop = asyncio.Event()
        self._thread = threading.Thread(target=self._run_loop, name="gaia client", daemon=True)
        self._thread.start()
        super().__init__(self._started.result())
        _running[self] = None
        at_end_of_child(_stop_all)

    def _run_loop(self) -> None:
        new_loop = new_green_loop if has_green_threads() or has_eventlet_threads() else None
        try:
            with asyncio.Runner(loop_factory=new_loop) as runner:
                runner.get_loop().set_exception_handler(_handle_loop_error)
                runner.run(self._wait_for_stop())
        except BaseException as error:
            if self._started.done():
                raise
            self._started.set_exception(error)
        finally:
            self.is_stopped = True

    async def _wait_for_stop(self) -> None:
        self._started.set_result(asyncio.get_running_loop())
        await self._stop.wait()

    def stop(self) -> None:
        """Cancels all tasks on the loop and ends the thread; idempotent."""
        _running.pop(self, None)
        if not self.is_stopped:
            self.is_stopped = True
            self.loop.call_soon_threadsafe(self._stop.set)
            if threading.current_thread() is not self._thread:
                self._thread.join()


def close_and_stop(thread: LoopThread, close: Callable[[], Coroutine[Any, Any, None]]) -> None:
    """Closes a client on its loop and ends the thread, unless the program's end has done so."""
    try:
        if not thread.loop.is_closed():
            thread.run(close())
    finally:
        thread.stop()


def _handle_loop_error(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """Ignores `BlockingIOError`: if two loops use gRPC, one may take the wake-up of the other."""
    if not isinstance(context.get("exception"), BlockingIOError):
        event_loop.report_error(loop, context)


def _require_threads() -> None:
    """While the interpreter unloads its modules, no other thread runs, so a call would hang."""
    if sys.is_finalizing():
        raise UnavailableError(PROGRAM_IS_ENDING)


def _stop_all() -> None:
    """Ends the loops before the interpreter unloads the modules that they use."""
    if not is_forked():
        for thread in reversed(list(_running)):
            thread.stop()


after_exit_handlers(_stop_all)

"""Notices that a program ends its tasks while its client is still open.

It either cancels all tasks, as `asyncio.run` does, or waits for `asyncio.all_tasks()`. These
include the tasks of idle streams. asyncio announces neither, but a task of our own sees both.
"""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

Handler = Callable[[], Awaitable[None]]


class Lifetime(asyncio.Task[None]):
    """Runs while a client has links."""

    def __init__(self, on_awaited: Handler, on_cancelled: Handler) -> None:
        self._has_links = True
        self._should_end = asyncio.Event()
        super().__init__(self._run(on_awaited, on_cancelled), name="gaia: open connections")
        self._log_destroy_pending = False  # as in `background_task`

    def end(self) -> None:
        self._has_links = False
        self._should_end.set()

    def add_done_callback(self, callback: Any, /, **options: Any) -> None:
        """Every way of waiting for a task calls this."""
        super().add_done_callback(callback, **options)
        self._should_end.set()

    async def _run(self, on_awaited: Handler, on_cancelled: Handler) -> None:
        try:
            await self._should_end.wait()
            if self._has_links:
                await on_awaited()
        except asyncio.CancelledError:
            await on_cancelled()
            raise


async def end_late_lifetimes() -> None:
    """Ends the streams that were opened after the loop had cancelled its tasks."""
    running = [task for task in asyncio.all_tasks() if isinstance(task, Lifetime)]
    if late := [task for task in running if not task.cancelling()]:
        await asyncio.wait(late)

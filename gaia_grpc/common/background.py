"""Tasks that a program may leave behind."""

import asyncio
from collections.abc import Coroutine
from typing import Any


def background_task[T](work: Coroutine[Any, Any, T], name: str | None = None) -> asyncio.Task[T]:
    """Starts a task that asyncio does not report if its loop, or a forked child, ends first."""
    task = asyncio.create_task(work, name=name)
    task._log_destroy_pending = False  # type: ignore[attr-defined]
    return task

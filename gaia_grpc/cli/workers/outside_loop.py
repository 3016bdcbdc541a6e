"""Runs the start-up code of an application as plain Python does: without a running event loop.

Django refuses queries on a loop, and `asyncio.run` fails there. Code that needs the loop, as it
could up to release 0.8.0, is called a second time, on the loop.
"""

from __future__ import annotations

import asyncio
import contextvars
from asyncio import _enter_task, _leave_task, _set_running_loop
from collections.abc import Callable
from typing import TypeVar

from gaia_grpc.cli.output import print_note

T = TypeVar("T")

NO_LOOP = "no running event loop"


def call_before_loop(runner: asyncio.Runner, function: Callable[[], T], what: str) -> T:
    """Calls the function while the runner's loop is the current one, but does not run."""

    async def on_loop() -> tuple[T, contextvars.Context]:
        return function(), contextvars.copy_context()

    asyncio.set_event_loop(runner.get_loop())
    try:
        return function()
    except RuntimeError as error:
        _note_second_call(error, what)
    finally:
        asyncio.set_event_loop(runner.get_loop())  # `asyncio.run` removes it
    result, context = runner.run(on_loop())
    for variable, value in context.items():
        variable.set(value)
    return result


def call_beside_loop(function: Callable[[], T], what: str) -> T:
    """Calls the function from a task, with the loop hidden. In a thread it could set no signals."""
    loop, task = asyncio.get_running_loop(), asyncio.current_task()
    if task is not None:
        _leave_task(loop, task)
        _set_running_loop(None)
        try:
            return function()
        except RuntimeError as error:
            _note_second_call(error, what)
        finally:
            asyncio.set_event_loop(loop)
            _set_running_loop(loop)
            _enter_task(loop, task)
    return function()


def _note_second_call(error: RuntimeError, what: str) -> None:
    """Raises the error unless it is due to the missing loop."""
    if NO_LOOP not in str(error):
        raise error
    print_note(
        f"note: {what} needs a running event loop, so it is repeated on the worker's; move that "
        "code into an async lifespan hook"
    )

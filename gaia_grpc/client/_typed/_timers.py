"""Finds the tasks that a timer of asyncio limits. Such a timer ends with the run, and never fires.

asyncio has no interface for this, so this module reads the suspended coroutines and some private
attributes. It only reads, and finds less if they change. It needs only the standard library, so
that a test can run it with any Python.
"""

from __future__ import annotations

import asyncio
import gc
import inspect
from collections.abc import Iterable, Iterator
from itertools import pairwise
from types import CoroutineType, FunctionType, GeneratorType, MethodType
from typing import Any

_Awaited = Iterator[tuple[Iterable[object], bool]]
"""Futures, and whether a timer limits the wait for them."""


def tasks_under_timers(main: asyncio.Task[Any], function: object) -> set[object]:
    """`function` is a suspended coroutine of `main`. The timers outside it are the worker's."""
    found, seen = set[object](), set[tuple[object, bool]]()
    pending: list[tuple[object, bool]] = [(main, False)]
    while pending:
        future, is_inside = item = pending.pop()
        if not asyncio.isfuture(future) or item in seen:
            continue
        seen.add(item)
        coroutine = function if future is main else _coroutine_of(future)
        for others, is_timed in _awaited_by(future, coroutine):
            pending += [(each, is_inside or is_timed) for each in others]
        if is_inside or is_timed:  # the last is that of the place where it is suspended
            found.add(future)
    return found


def _awaited_by(future: asyncio.Future[Any], coroutine: object) -> _Awaited:
    """Goes from the outermost block to the innermost, and ends with what is awaited there."""
    is_timed = False
    for each in _stack(coroutine):
        for block in _open_blocks(each):
            if isinstance(block, asyncio.Timeout):
                is_timed |= block.when() is not None
            elif isinstance(block, asyncio.TaskGroup):
                yield getattr(block, "_tasks", ()), is_timed
        for futures, has_timer in _waits_in(each):
            yield futures, is_timed or has_timer
    gathered = getattr(future, "_children", ())
    yield [getattr(future, "_fut_waiter", None), *gathered, *_shielded(future)], is_timed


def _open_blocks(coroutine: CoroutineType[Any, Any, Any]) -> Iterator[object]:
    """An `async with` keeps the `__aexit__` of its context manager, until it calls that."""
    for each, following in pairwise([*gc.get_referents(coroutine), None]):
        if isinstance(each, MethodType | FunctionType) and each.__name__ == "__aexit__":
            yield getattr(each, "__self__", following)  # Python 3.14 does not bind it
    if _is_call_of(coroutine, "TaskGroup.__aexit__"):
        yield inspect.getcoroutinelocals(coroutine).get("self")


def _waits_in(coroutine: CoroutineType[Any, Any, Any]) -> _Awaited:
    """Covers `wait`, `wait_for` and a loop over `as_completed`."""
    if _is_call_of(coroutine, "wait") or _is_call_of(coroutine, "wait_for"):
        arguments = inspect.getcoroutinelocals(coroutine)
        futures = [arguments.get("fut"), *arguments.get("fs", ())]
        is_race = arguments.get("return_when") == asyncio.FIRST_COMPLETED
        has_timer = arguments.get("timeout") is not None
        yield futures, has_timer or (is_race and any(map(_is_asleep, futures)))
    for each in gc.get_referents(coroutine):
        if isinstance(each, GeneratorType) and each.__qualname__ == "as_completed":
            state = inspect.getgeneratorlocals(each)
            yield state.get("todo", ()), state.get("timeout") is not None
        elif type(each).__name__ == "_AsCompletedIterator":  # from Python 3.13 on
            yield getattr(each, "_todo", ()), getattr(each, "_timeout_handle", None) is not None


def _shielded(future: asyncio.Future[Any]) -> Iterator[object]:
    for callback, _ in getattr(future, "_callbacks", None) or ():
        if isinstance(callback, FunctionType) and callback.__qualname__.startswith("shield."):
            yield inspect.getclosurevars(callback).nonlocals.get("inner")


def _is_asleep(future: object) -> bool:
    sleeps = (each for each in _stack(_coroutine_of(future)) if _is_call_of(each, "sleep"))
    return any(inspect.getcoroutinelocals(each).get("delay", 0) > 0 for each in sleeps)


def _coroutine_of(future: object) -> object:
    return future.get_coro() if isinstance(future, asyncio.Task) else None


def _stack(coroutine: object) -> Iterator[CoroutineType[Any, Any, Any]]:
    while isinstance(coroutine, CoroutineType):
        yield coroutine
        coroutine = coroutine.cr_await


def _is_call_of(coroutine: CoroutineType[Any, Any, Any], name: str) -> bool:
    """`name` is that of a function of asyncio."""
    if coroutine.__qualname__ != name or coroutine.cr_frame is None:
        return False
    return str(coroutine.cr_frame.f_globals.get("__name__")).startswith("asyncio.")

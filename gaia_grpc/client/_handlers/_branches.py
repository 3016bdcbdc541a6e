"""Gives the asyncio tasks of a typed task's function the same hashes in each run.

Otherwise their addresses decide the order of a set, such as those that `asyncio.wait` returns. That
order depends only on the hashes and the insertions, so equal hashes do no harm.

Each creator counts its tasks by the name of their function. So neither another branch, nor the
SDK's own tasks, which differ between runs, nor a renamed function changes a number.
"""

import asyncio
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

type Factory = Callable[..., Any]


class Branches:
    """The asyncio tasks of one run of a function."""

    def __init__(self) -> None:
        self.counts: dict[str, int] = {}
        """Those of the function itself, by name."""
        self.open_count = 0

    def note_end(self, _: object) -> None:
        self.open_count -= 1


current_branches: ContextVar[Branches | None] = ContextVar("gaia_branches", default=None)
"""None inside a step, whose tasks a replay lacks."""
_CREATOR_SHIFT = 48
"""A set reads such high bits only after many collisions. So the creator's own number, which varies
under `as_completed`, spreads thousands of first children, but does not order a few."""


class Branch(asyncio.Task[Any]):
    def __init__(self, number: int, coroutine: Any, **options: Any) -> None:
        self.number, self.counts = number, dict[str, int]()  # an eager one runs in the next line
        super().__init__(coroutine, **options)

    def __hash__(self) -> int:
        return self.number


class _IdleLoop:
    """Shows what Sentry's or the eager factory makes of a coroutine. It runs nothing."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop, self.is_eager = loop, False

    def __getattr__(self, name: str) -> Any:
        return getattr(self._loop, name)

    def is_running(self) -> bool:
        self.is_eager = True  # only an eager task asks
        return False

    def call_soon(self, *_: Any, **__: Any) -> None:
        pass


class BranchFactory:
    """A task factory. An earlier one creates all other tasks."""

    def __init__(self, previous: Factory | None) -> None:
        self.previous = previous

    def __getattr__(self, name: str) -> Any:
        """anyio and Sentry recognize a factory by its attributes."""
        return getattr(self.previous, name)

    def __call__(self, loop: Any, coroutine: Any, **options: Any) -> Any:
        return create_task(self.previous, loop, coroutine, **options)


def create_task(factory: Factory | None, loop: Any, coroutine: Any, **options: Any) -> Any:
    if (branches := current_branches.get()) is None or isinstance(loop, _IdleLoop):
        if factory is None:
            return asyncio.Task(coroutine, loop=loop, **options)
        return factory(loop, coroutine, **options)
    counts, number, name = branches.counts, 0, getattr(coroutine, "__qualname__", "")
    if isinstance(creator := asyncio.current_task(loop), Branch):
        counts, number = creator.counts, creator.number % 4_093 << _CREATOR_SHIFT
    counts[name] = count = counts.get(name, 0) + 1
    # Another factory may keep its tasks and wait for them, so it must not get one that never runs.
    is_eager = getattr(factory, "__code__", None) is asyncio.eager_task_factory.__code__
    if factory is not None and (is_eager or hasattr(factory, "_is_sentry_task_factory")):
        model = factory(idle := _IdleLoop(loop), coroutine, **options)
        model._log_destroy_pending = False
        coroutine = model.get_coro()
        options |= {"name": model.get_name(), "eager_start": idle.is_eager}
    branches.open_count += 1
    branch = Branch(number + count, coroutine, loop=loop, **options)
    branch.add_done_callback(branches.note_end)
    return branch


def number_branches(loop: asyncio.AbstractEventLoop) -> Branches:
    """Covers the tasks that the caller creates from now on. The loop keeps the factory."""
    current_branches.set(branches := Branches())
    if not isinstance(factory := loop.get_task_factory(), BranchFactory):
        loop.set_task_factory(BranchFactory(factory))
    return branches

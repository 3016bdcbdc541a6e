"""Finds the failures that a step or map has followed. It may have undone or replaced work.

A call follows a failure if it begins after its branch has seen that failure. A new asyncio task has
seen what its creator had, so this is kept in the context.
"""

import asyncio
from collections.abc import Awaitable, Generator, Iterable, Iterator
from contextvars import ContextVar
from typing import Any

from gaia_grpc.client._typed.replay._journal import Entry

_raised_here: ContextVar[tuple[Entry, ...]] = ContextVar("gaia_raised_here", default=())
_raised_in_branches: ContextVar[tuple[tuple[Entry, asyncio.Task[Any]], ...]] = ContextVar(
    "gaia_raised_in_branches", default=()
)
"""Those at the moment at which the task's function last resumed."""


class Followers:
    def __init__(self) -> None:
        self.names: dict[Entry, str] = {}
        """The first finished call that has followed each failure."""
        self._of_branches: dict[Entry, asyncio.Task[Any]] = {}
        """The failures that nothing has followed, with their tasks."""
        self.has_news = False

    def add_failure(self, entry: Entry, branch: asyncio.Task[Any] | None) -> None:
        """The running task gets this failure. `branch` is that task, if the function can ask it."""
        _raised_here.set((*_raised_here.get(), entry))
        if branch is not None:
            self._of_branches[entry], self.has_news = branch, True

    def seen(self) -> tuple[Entry, ...]:
        """Returns the failures to which a call that begins now may react."""
        if not (of_branches := _raised_in_branches.get()):
            return _raised_here.get()
        return *_raised_here.get(), *(entry for entry, task in of_branches if _was_asked(task))

    def add_follower(self, name: str, failures: Iterable[Entry]) -> None:
        """This call of the running task has finished, and began when these were `seen`."""
        _raised_here.set(())
        for each in failures:
            self.names.setdefault(each, name)
            self.has_news |= self._of_branches.pop(each, None) is not None

    def tell_function(self) -> None:
        _raised_in_branches.set(tuple(self._of_branches.items()))
        self.has_news = False

    def clear(self) -> None:
        """The errors of the tasks refer to the run."""
        self._of_branches.clear()


def _was_asked(task: asyncio.Task[Any]) -> bool:
    """Returns whether somebody may know the task's error.

    Only the flag behind asyncio's "exception was never retrieved" tells. Without it, a failure
    would merely stay where a retry could have repeated it.
    """
    return task.done() and not getattr(task, "_log_traceback", False)


class Watched[T]:
    """Awaits the task's function, and tells it of the failures of its branches when it resumes."""

    def __init__(self, function: Awaitable[T], followers: Followers) -> None:
        self._function, self._followers = function.__await__(), followers
        self.close, self.__wrapped__ = self._function.close, function

    def __await__(self) -> Generator[Any, Any, T]:
        return self  # type: ignore[return-value]  # a generator would chain each thrown error

    def __iter__(self) -> Iterator[Any]:
        return self

    def send(self, value: Any = None) -> Any:
        if self._followers.has_news:
            self._followers.tell_function()
        return self._function.send(value)

    __next__ = send

    def throw(self, *error: Any) -> Any:
        if self._followers.has_news:
            self._followers.tell_function()
        try:
            return self._function.throw(*error)
        finally:
            del error  # its traceback refers to this frame

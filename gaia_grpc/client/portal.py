"""A loop in a daemon thread, and wrappers that call methods of asyncio objects on it.

A blocking class lists its methods, as in `enqueue = blocking(TasksApi.enqueue)`. Signature, types
and documentation come from the asyncio class.
"""

import functools
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from typing import Any, Concatenate, Self

from gaia_grpc.client.process._loop_thread import LoopThread
from gaia_grpc.client.process.home import is_forked

PAGE_ITEMS = 256
"""Number of list items to fetch in one call to the loop."""


class Portal(LoopThread):
    """One running loop, for calls from other threads."""

    def call[R](self, function: Callable[[], R]) -> R:
        """Runs a plain function on the loop, for objects that are bound to it."""

        async def there() -> R:
            return function()

        return self.run(there())


class Facade[Inner]:
    """The blocking side of an asyncio object."""

    def __init__(self, portal: Portal, inner: Inner) -> None:
        self._portal = portal
        self._inner = inner


class Closing[Inner](Facade[Inner]):
    """A blocking object that the end of `with` closes."""

    def close(self) -> None:
        """Ends it; idempotent."""

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        if not is_forked():  # it is still the parent's
            self.close()


def blocking[**P, R](
    method: Callable[Concatenate[Any, P], Coroutine[Any, Any, R]],
) -> Callable[Concatenate[Facade[Any], P], R]:
    """Returns the method in a form that blocks until the result is there."""

    @functools.wraps(method)
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> R:
        return self._portal.run(method(self._inner, *args, **kwargs))

    return call


def plain[**P, R](
    method: Callable[Concatenate[Any, P], R],
) -> Callable[Concatenate[Facade[Any], P], R]:
    """Returns a plain method in a form that runs on the loop."""

    @functools.wraps(method)
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> R:
        return self._portal.call(lambda: method(self._inner, *args, **kwargs))

    return call


def direct[**P, R](
    method: Callable[Concatenate[Any, P], R],
) -> Callable[Concatenate[Facade[Any], P], R]:
    """Returns a method that is safe in any thread, so that it need not run on the loop."""

    @functools.wraps(method)
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> R:
        return method(self._inner, *args, **kwargs)

    return call


def wrapped[**P, Inner, Outer](
    method: Callable[Concatenate[Any, P], Inner], facade: Callable[[Portal, Inner], Outer]
) -> Callable[Concatenate[Facade[Any], P], Outer]:
    """Returns the method in a form that turns the asyncio object of its result into `facade`."""

    @functools.wraps(method, updated=())
    def call(self: Facade[Any], /, *args: P.args, **kwargs: P.kwargs) -> Outer:
        inner = self._portal.call(lambda: method(self._inner, *args, **kwargs))
        return facade(self._portal, inner)

    return call


def listing[**P, Item](
    method: Callable[Concatenate[Any, P], AsyncIterator[Item]],
) -> Callable[Concatenate[Facade[Any], P], Items[Item]]:
    """Returns the same list as an iterator that fetches many items at a time."""
    return wrapped(method, functools.partial(Items[Item], at_once=PAGE_ITEMS))


def streaming[**P, Item](
    method: Callable[Concatenate[Any, P], AsyncIterator[Item]],
) -> Callable[Concatenate[Facade[Any], P], Items[Item]]:
    """Returns the same stream as an iterator that blocks until each message; close it."""
    return wrapped(method, Items[Item])


class Items[Item](Closing[AsyncIterator[Item]], Iterator[Item]):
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

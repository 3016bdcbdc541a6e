"""Finds the calls that may depend on a true patch, so that their outcomes can name it.

Code that does not ask for a stored patch is either older, or has dropped the patch after its use.
Only the latter makes these calls. `Path` holds the former, and gives up a patch that has none.
"""

import asyncio
from contextvars import ContextVar

from gaia_grpc.client._typed.replay._order import Call, Order, running_task

_asked_here: ContextVar[tuple[str, ...]] = ContextVar("gaia_patches", default=())


class OpenPatches(dict[str, list[tuple[Order, asyncio.Task[object]]]]):
    """The patches that no finished call names yet, each with the places that have asked for it."""

    def add(self, name: str, order: Order) -> None:
        self.setdefault(name, []).append((order, running_task()))
        _asked_here.set((*filter(self.__contains__, _asked_here.get()), name))

    def known_here(self, order: Order) -> list[str]:
        """A new asyncio task knows what its creator did. A finished one may have returned it."""
        return [
            name
            for name, places in self.items()
            if any(at is order and (name in _asked_here.get() or by.done()) for at, by in places)
        ]

    def close(self, call: Call) -> None:
        for name in call.patches:
            self.pop(name, None)

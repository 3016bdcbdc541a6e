"""One visitor's share of a web process, with all sockets together."""

import asyncio
import time
from collections.abc import Callable, Hashable
from typing import Final
from weakref import WeakValueDictionary

from gaia_grpc.common.rate import Rate

CHARACTERS_A_SECOND: Final = 1_000_000
CHARACTERS_AT_ONCE: Final = 10_000_000
EXPORTS_AT_ONCE: Final = 1


class Shares:
    """A visitor is known by a token. In an open cluster all share one, so there by a socket."""

    def __init__(self, now_s: Callable[[], float] = time.monotonic) -> None:
        self._characters = Rate(now_s, CHARACTERS_AT_ONCE / CHARACTERS_A_SECOND)
        self._exports: WeakValueDictionary[Hashable, asyncio.Semaphore] = WeakValueDictionary()

    def count_text(self, who: Hashable, characters: int) -> float:
        """Counts a message; returns for how many seconds it must wait."""
        wait_s = self._characters.missing_s(who, CHARACTERS_A_SECOND, characters)
        self._characters.count(who, CHARACTERS_A_SECOND, characters)
        return wait_s

    def exporting(self, who: Hashable) -> asyncio.Semaphore:
        """Returns what an export must hold: each takes megabytes, and a thread of the process."""
        return self._exports.setdefault(who, asyncio.Semaphore(EXPORTS_AT_ONCE))

"""Timeouts that nearly never run out, on one timer.

A timer of the loop for each call would cost more than checking its request.
"""

import asyncio
import math
from collections.abc import Callable, Hashable

SEARCH_PAUSE_S = 2e-6
"""For each timeout that is left, so that searching takes a small share of the loop's time."""


class Expiries:
    """Timeouts by a key of their owner's choice; not thread-safe."""

    def __init__(self) -> None:
        self._running: dict[Hashable, tuple[float, Callable[[], object]]] = {}
        self._timer: asyncio.TimerHandle | None = None
        self._due_s = math.inf

    def __len__(self) -> int:
        return len(self._running)

    def add(self, key: Hashable, timeout_s: float, expire: Callable[[], object]) -> None:
        """Calls `expire` after the timeout, unless the key is removed before."""
        loop = asyncio.get_running_loop()
        at_s = loop.time() + timeout_s
        self._running[key] = at_s, expire
        if at_s < self._due_s:
            self._set_timer(at_s)

    def remove(self, key: Hashable) -> None:
        self._running.pop(key, None)

    def _set_timer(self, at_s: float) -> None:
        if self._timer is not None:
            self._timer.cancel()
        self._due_s = at_s
        self._timer = asyncio.get_running_loop().call_at(at_s, self._expire)

    def _expire(self) -> None:
        running = self._running
        now_s = max(asyncio.get_running_loop().time(), self._due_s)  # timers may run early
        self._timer, self._due_s = None, math.inf
        try:
            for key in [key for key, (at_s, _) in running.items() if at_s <= now_s]:
                if key in running:
                    running.pop(key)[1]()
        finally:
            if running:
                next_s = min(at_s for at_s, _ in running.values())
                self._set_timer(max(next_s, now_s + SEARCH_PAUSE_S * len(running)))

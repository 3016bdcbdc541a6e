"""The clock of a simulated class: faster than real time, but held while an answer is due.

A class must give the same alerts at any speed and through any failover. Students send the time of
this clock as `sent_at_ms`, and the cluster's windows end there. So the clock must not run far ahead
of a measurement that is not made or not acknowledged yet. At 60 times the speed an election of half
a second takes 30 s of class. That could push the first errors of a burst out of its 60-s window.
"""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

LEAD_MS = 5_000
"""The clock may run so far ahead of a held time."""
SLICE_S = 0.02
"""Time between two looks at the clock while it is held."""


class ClassClock:
    """Counts milliseconds since the begin of class; `speed` class seconds pass in one second."""

    def __init__(
        self,
        *,
        speed: float,
        length_ms: int,
        now_s: Callable[[], float],
        lead_ms: int = LEAD_MS,
    ) -> None:
        if speed <= 0:
            raise ValueError("speed must be above 0")
        self._speed = speed
        self._length_ms = length_ms
        self._now_s = now_s
        self._lead_ms = lead_ms
        self._held: dict[int, int] = {}
        self._next_hold = 0
        self._read_at_s = now_s()
        self._stopped = False
        self._class_ms = 0.0
        self.held_ms = 0.0
        """Class time lost by holds so far."""

    def stop(self) -> None:
        self.now_ms()
        self._stopped = True

    def start(self) -> None:
        self._read_at_s = self._now_s()
        self._stopped = False

    def now_ms(self) -> int:
        """Returns class time, which never goes back and never passes the end."""
        if self._stopped:
            return int(self._class_ms)
        now_s = self._now_s()
        target = self._class_ms + (now_s - self._read_at_s) * 1_000.0 * self._speed
        self._read_at_s = now_s
        reached = max(self._class_ms, min(target, float(self._limit_ms())))
        if reached < self._length_ms:
            self.held_ms += target - reached
        self._class_ms = reached
        return int(reached)

    def _limit_ms(self) -> int:
        held_until = min(self._held.values()) + self._lead_ms if self._held else self._length_ms
        return min(held_until, self._length_ms)

    @property
    def over(self) -> bool:
        return self.now_ms() >= self._length_ms

    async def until(self, at_ms: int) -> None:
        """Waits until class time reaches `at_ms` or the end of class."""
        goal_ms = min(at_ms, self._length_ms)
        while True:
            left_ms = goal_ms - self.now_ms()
            if left_ms <= 0:
                return
            wait_s = left_ms / 1_000.0 / self._speed
            await asyncio.sleep(wait_s if goal_ms <= self._limit_ms() else SLICE_S)

    @asynccontextmanager
    async def hold(self, at_ms: int) -> AsyncIterator[None]:
        """Inside the block the clock stays below `at_ms` + LEAD_MS.

        The block may wait for a held time in the future. Other holds delay it only until they end.
        """
        self.now_ms()
        self._next_hold += 1
        number = self._next_hold
        self._held[number] = at_ms
        try:
            yield
        finally:
            self.now_ms()
            del self._held[number]

"""The slow lane: holders who send much take turns, so that all others find the peers free."""

from __future__ import annotations

import asyncio
from collections import deque
from typing import Final

LANE_POINTS_A_SECOND: Final = 10_000
HOLDERS_A_WIDTH: Final = 12
"""For so many who wait, the lane takes as much again: a whole school may return after an outage."""
CATCH_UP_S: Final = 0.005
"""A wide lane has turns that are shorter than a pass of a busy loop."""


class Lane:
    """Spaces work out in time, and serves the holders in rotation, however many calls each has."""

    def __init__(self) -> None:
        self._waiting: dict[str, deque[tuple[asyncio.Future[None], int]]] = {}
        self._free_s = 0.0
        """The loop's time at which the next turn may begin."""
        self._timer: asyncio.TimerHandle | None = None

    async def turn(self, holder: str, points: int) -> None:
        """Returns when the holder may do work of so many points."""
        turn: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._waiting.setdefault(holder, deque()).append((turn, points))
        if self._timer is None:
            self._begin_turns()
        await turn

    def _begin_turns(self) -> None:
        loop = asyncio.get_running_loop()
        now_s, self._timer = loop.time(), None
        while self._waiting and self._free_s <= now_s:
            holder = next(iter(self._waiting))
            turns = self._waiting.pop(holder)
            turn, points = turns.popleft()
            if turns:
                self._waiting[holder] = turns
            if not turn.cancelled():
                turn.set_result(None)
                width = 1 + len(self._waiting) // HOLDERS_A_WIDTH
                turn_s = points / (width * LANE_POINTS_A_SECOND)
                self._free_s = max(self._free_s, now_s - CATCH_UP_S) + turn_s
        if self._waiting:
            self._timer = loop.call_at(self._free_s, self._begin_turns)

"""The slow lane: holders who send much take turns, so that all others find the peers free."""

import asyncio
import heapq
import itertools
from typing import Final

LANE_POINTS_A_SECOND: Final = 10_000
HOLDERS_A_WIDTH: Final = 12
"""For so many who wait, the lane takes as much again: a whole school may return after an outage."""
LONGEST_TURN_POINTS: Final = 1_000
"""A larger batch delays its own holder, and not all who wait."""
CATCH_UP_S: Final = 0.005
"""A wide lane has turns that are shorter than a pass of a busy loop."""


class Lane:
    """Spaces work out in time. Each holder gets the same points, by self-clocked fair queueing."""

    def __init__(self) -> None:
        self._turns: list[tuple[int, int, str, int, asyncio.Future[None]]] = []
        """Heap of (its holder's points after the turn, number, holder, points, future)."""
        self._numbers = itertools.count()
        self._served = 0
        """The points after the turn that began last. A holder who begins to wait starts here."""
        self._waiting: dict[str, int] = {}
        """Holder -> its points after its last turn."""
        self._free_s = 0.0
        """The loop's time at which the next turn may begin."""
        self._timer: asyncio.TimerHandle | None = None

    async def turn(self, holder: str, points: int, timeout_s: float) -> bool:
        """Waits until the holder may do work of so many points; returns False after the timeout."""
        turn: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        after = self._waiting[holder] = self._waiting.get(holder, self._served) + points
        heapq.heappush(self._turns, (after, next(self._numbers), holder, points, turn))
        if self._timer is None:
            self._begin_turns()
        try:
            async with asyncio.timeout(timeout_s):
                await turn
        except TimeoutError:
            return False
        return True

    def _begin_turns(self) -> None:
        loop = asyncio.get_running_loop()
        now_s, self._timer = loop.time(), None
        while self._turns and self._free_s <= now_s:
            self._served, _, holder, points, turn = heapq.heappop(self._turns)
            if self._waiting[holder] == self._served:
                del self._waiting[holder]
            if not turn.cancelled():
                turn.set_result(None)
                width = 1 + len(self._waiting) // HOLDERS_A_WIDTH
                turn_s = min(points, LONGEST_TURN_POINTS) / (width * LANE_POINTS_A_SECOND)
                self._free_s = max(self._free_s, now_s - CATCH_UP_S) + turn_s
        if self._turns:
            self._timer = loop.call_at(self._free_s, self._begin_turns)

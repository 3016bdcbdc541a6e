"""Lets small commands or reads wait while earlier ones are on their way, so that they go as one.

Each round of the log costs the same for one command or a hundred: a write and a sync on every disk,
and a message to and from each follower. A command that comes alone waits for nothing.
"""

import asyncio
from collections.abc import Callable

GATHER_S = 0.005
"""Longest wait. A round takes less on a local network; on a slow one several are on their way."""
ENOUGH_BYTES = 16_384
"""Commands of this size together are worth a round of their own."""


class Gathering:
    """Decides when the collected commands or reads begin a round."""

    def __init__(self, is_on_its_way: Callable[[], bool], wake: Callable[[], None]) -> None:
        """`is_on_its_way` tells whether an earlier round still waits for its quorum."""
        self._is_on_its_way = is_on_its_way
        self._wake = wake
        self._loop = asyncio.get_running_loop()
        self._sent_at_s = float("-inf")
        self._timer: asyncio.TimerHandle | None = None

    def may_go(self, size_bytes: int = 0) -> bool:
        """Returns whether they go now; otherwise there is a turn when they may."""
        now_s = self._loop.time()
        left_s = self._sent_at_s + GATHER_S - now_s
        if left_s > 0 and size_bytes < ENOUGH_BYTES and self._is_on_its_way():
            if self._timer is None:
                self._timer = self._loop.call_later(left_s, self._end)
            return False
        self._sent_at_s = now_s
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None
        return True

    def _end(self) -> None:
        self._timer = None
        self._wake()

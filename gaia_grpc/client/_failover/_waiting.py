"""Continues a wait for a task or a lock that the cluster has ended early.

The cluster ends a wait if its connection breaks, or if its peer does not accept a grant. A retry
gets that same outcome, so the rest of the wait needs a new request.
"""

import asyncio

FIRST_INTERVAL_S = 0.25
"""The least time between the starts of two requests. It doubles with each pause."""
MAX_INTERVAL_S = 2.0
MIN_WAIT_S = 0.01
"""A shorter wait is not worth a request."""


class Waiting:
    """The time for which a caller has asked to wait, over all its requests."""

    def __init__(self, wait_s: float) -> None:
        self._now_s = asyncio.get_running_loop().time
        self._sent_s = self._now_s()
        self._until_s = self._sent_s + wait_s
        self._interval_s = FIRST_INTERVAL_S

    async def next_wait_s(self) -> float:
        """Returns the wait of the next request; 0 if the time is up.

        Backs off only if requests end at once: during a pause, the caller could miss its turn.
        """
        if (pause_s := min(self._sent_s + self._interval_s, self._until_s) - self._now_s()) > 0:
            self._interval_s = min(2 * self._interval_s, MAX_INTERVAL_S)
            await asyncio.sleep(pause_s)
        self._sent_s = self._now_s()
        left_s = self._until_s - self._sent_s
        return left_s if left_s >= MIN_WAIT_S else 0.0

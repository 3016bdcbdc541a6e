"""Decides whether more metrics arrive than the peer has CPU time for.

Long waits alone don't show that: behind a slow disk the event loop is idle, and after an election
they end at once. Nor does a busy loop alone, since callers that wait for each response fill it too.
"""

import math
from collections.abc import Callable

from gaia_grpc.services.overload.pace import Pace
from gaia_grpc.services.overload.thresholds import (
    BEGINS_AFTER_S,
    ENDS_AFTER_S,
    LONG_WAIT_S,
    MIN_LOAD,
)

COMMIT_WEIGHT = 0.2


class Overload:
    """Lasts while the event loop is busy, and calls keep waiting long for their commands."""

    def __init__(self, pace: Pace, now_s: Callable[[], float]) -> None:
        self.commit_s = 0.0
        """The usual time from proposing a command to its result."""
        self._pace = pace
        self._now_s = now_s
        self._first_s = self._last_s = -math.inf
        """The times of the first and the last long wait in a series."""

    @property
    def is_active(self) -> bool:
        if self._now_s() - self._last_s >= ENDS_AFTER_S:
            return False
        return self._last_s - self._first_s >= BEGINS_AFTER_S and self._pace.load >= MIN_LOAD

    def note_command(self, queued_s: float, commit_s: float) -> None:
        """Takes the time for which an applied command's calls waited for it, and its own time."""
        self.commit_s += COMMIT_WEIGHT * (commit_s - self.commit_s)
        if queued_s + commit_s >= LONG_WAIT_S:
            self._note_long_wait()

    def note_open_command(self, age_s: float) -> None:
        """Takes the age of a command without a result. Under a flood, all commands time out."""
        if age_s >= LONG_WAIT_S:
            self.commit_s = max(self.commit_s, age_s)
            self._note_long_wait()

    def _note_long_wait(self) -> None:
        if self._pace.load >= MIN_LOAD:
            now_s = self._now_s()
            if now_s - self._last_s >= ENDS_AFTER_S:
                self._first_s = now_s
            self._last_s = now_s

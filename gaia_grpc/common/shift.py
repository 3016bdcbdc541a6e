"""A correction of recorded times, which the state and the audit log both make."""

from typing import NamedTuple


class Shift(NamedTuple):
    """Moves the times after `since_ms`. It keeps their order: none moves back past that moment."""

    since_ms: int
    by_ms: int
    applied_index: int = 0

    def move(self, time_ms: int) -> int:
        return time_ms if time_ms <= self.since_ms else max(self.since_ms, time_ms + self.by_ms)

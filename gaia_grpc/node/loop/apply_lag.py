"""Decides whether a follower's state is too old to serve clients.

A follower that is short of CPU time stores the log in time, but applies it ever later. It compares
itself with what the leader has applied, which heartbeats report. So while all peers are equally
overloaded, none counts as behind, and no client moves in vain.
"""

import math
from collections import deque

BEHIND_S = 2.0
CAUGHT_UP_S = 0.5
LATE_CHECKS = 3
"""After a pause of the process, all entries seem late for a moment."""
FIRST_WAIT_S, LONGEST_WAIT_S = 2.0, 60.0
"""It must keep up for this long before it serves again: its clients may have been the cause."""
FORGET_AFTER_S = 600.0
"""After this time in good health, the wait is the shortest one again."""
MAX_REPORTS = 100


class ApplyLag:
    """Times are seconds of a monotonic clock."""

    def __init__(self) -> None:
        self._reports: deque[tuple[int, float]] = deque()
        """Indexes that the leader has applied and this peer has not, and when it heard of each."""
        self._is_loading = True
        self._late_checks = 0
        self._is_slow = False
        self._wait_s = 0.0
        self._late_at_s = -math.inf

    @property
    def is_behind(self) -> bool:
        return self._is_loading or self._is_slow

    @property
    def is_slow(self) -> bool:
        """Whether it has fallen behind while it was running."""
        return self._is_slow

    def note_leader(self, applied_index: int, now_s: float) -> None:
        if len(self._reports) == MAX_REPORTS:
            self._reports.pop()
        self._reports.append((applied_index, now_s))

    def note_loading(self, *, is_restoring: bool, has_entries: bool) -> None:
        """A peer is loading from its start or a snapshot until it has applied all that it holds."""
        self._is_loading = is_restoring or (self._is_loading and has_entries)

    def check(self, applied_index: int, now_s: float) -> None:
        reports = self._reports
        while reports and reports[0][0] <= applied_index:
            reports.popleft()
        lag_s = now_s - reports[0][1] if reports and not self._is_loading else 0.0
        self._late_checks = self._late_checks + 1 if lag_s >= BEHIND_S else 0
        if self._is_slow:
            if lag_s > CAUGHT_UP_S:
                self._late_at_s = now_s
            self._is_slow = now_s - self._late_at_s < self._wait_s
        elif self._late_checks >= LATE_CHECKS:
            is_again = now_s - self._late_at_s < FORGET_AFTER_S
            self._wait_s = min(4 * self._wait_s, LONGEST_WAIT_S) if is_again else FIRST_WAIT_S
            self._is_slow, self._late_at_s = True, now_s

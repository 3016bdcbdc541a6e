"""The largest fall between two rows of values, moved on with each new value.

A row is a few values that follow one another. A fall goes from an earlier row to a later one that
shares no value with it, and both lie in one window. Each value is looked at a constant number of
times, however many the window holds. The answer depends on the series alone, so no snapshot needs
this.
"""

from bisect import bisect_right
from collections import deque
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from gaia_grpc.state.windows.series import Series

TRIM_AT_LEAST = 64

Event = tuple[int, int]
"""(time in milliseconds, negative value): at one instant the better ones come first."""


@dataclass(frozen=True, slots=True)
class Fall:
    """The falls that some new values made."""

    at_ms: int
    """End of the first row that lies low enough."""
    largest: int
    """The largest difference between the sums of two rows."""
    hold_until_ms: int
    """Time from which on no window has such a fall, as far as is known."""


class FallSearch:
    """Looks for falls in one series, whose values must come in the order of time."""

    __slots__ = ("_best", "_last_ms", "_new", "_oldest", "_row", "_rows", "series", "size",
                 "stale", "window_ms")  # fmt: skip

    def __init__(self, series: Series, size: int, window_ms: int) -> None:
        """`size` is the number of values in a row."""
        self.series = series
        self.size = size
        self.window_ms = window_ms
        self.stale = False
        """Whether a value came late, so that all must be searched anew."""
        self._new: list[tuple[int, int]] = []
        self._last_ms = -1
        self._row: deque[Event] = deque(maxlen=size)
        self._rows: deque[tuple[int, int]] = deque()
        """(begin, sum) of the rows that share a value with the next one."""
        self._best: list[tuple[int, int]] = []
        """Earlier rows that may be the best; each is worse than the one before."""
        self._oldest = 0

    def add(self, times: Sequence[int], values: Sequence[int]) -> None:
        """Takes in values that were added to the series."""
        if not self.stale:
            self._new.extend(zip(times, values, strict=True))
            self.stale = min(times, default=self._last_ms + 1) <= self._last_ms

    def is_current(self, from_ms: int) -> bool:
        """Returns whether all values from `from_ms` on are new. It forgets the falls of others."""
        return not self.stale and from_ms > self._last_ms

    def take_new(self) -> list[tuple[int, int]]:
        """Returns (time, value) of all that came since the last time."""
        taken, self._new = self._new, []
        return taken

    def feed(self, events: Iterable[Event], from_ms: int, enough: int) -> Fall | None:
        """Goes on with later events; returns the falls of at least `enough` to rows that end at
        `from_ms` or later."""
        at_ms = hold_until_ms = largest = 0
        for event in events:
            self._last_ms = end_ms = event[0]
            self._row.append(event)
            if len(self._row) < self.size:
                continue
            total = -sum([value for _, value in self._row])
            self._admit_rows(end_ms)
            self._rows.append((self._row[0][0], total))
            if end_ms < from_ms or self._oldest == len(self._best):
                continue
            fall = self._best[self._oldest][1] - total
            if fall < enough:
                continue
            at_ms = at_ms or end_ms
            largest = max(largest, fall)
            # Rows in `_best` get worse. The last one that is still better by enough ends last.
            past = bisect_right(
                self._best, -(total + enough), self._oldest, key=lambda row: -row[1]
            )
            hold_until_ms = max(hold_until_ms, self._best[past - 1][0] + self.window_ms)
        return Fall(at_ms, largest, hold_until_ms) if at_ms else None

    def _admit_rows(self, end_ms: int) -> None:
        """Lets a row that shares no value with the present one take part; drops old ones."""
        best = self._best
        if len(self._rows) == self.size:
            row = self._rows.popleft()
            while len(best) > self._oldest and best[-1][1] <= row[1]:
                best.pop()
            best.append(row)
        while self._oldest < len(best) and best[self._oldest][0] <= end_ms - self.window_ms:
            self._oldest += 1
        if self._oldest >= TRIM_AT_LEAST:
            del best[: self._oldest]
            self._oldest = 0

"""Time: the two clocks of the machine, and the log time that a leader makes from one of them.

The state machine knows only log time. It begins at the wall time at which the cluster was created.
Then it advances by the leader's monotonic clock, never by more than `MAX_ADVANCE_MS` a step, and
stands still without a leader. So a suspended machine, a stopped process or a jump of the wall clock
expires nothing by itself: only a command lets log time catch up (loop/real_time.py).
"""

import time
from typing import Protocol

MAX_ADVANCE_MS = 500
MAX_SILENCE_MS = 5_000
MAX_IDLE_SILENCE_MS = 60_000


def entry_needed_ms(written_ms: int, due_ms: int | None) -> int:
    """Returns the log time at which the log needs an entry, if none is written before.

    `written_ms` is the time of the last entry, `due_ms` the next time that the state machine waits
    for. A new leader starts at the time of the last entry, so the time since then is lost. While
    something is due, an entry is written every `MAX_SILENCE_MS`: otherwise a task that is due in
    hours might never be, in a quiet cluster whose leaders change. While nothing is due,
    `MAX_IDLE_SILENCE_MS` is enough; it keeps expired metric windows from appearing again.
    """
    if due_ms is None:
        return written_ms + MAX_IDLE_SILENCE_MS
    return min(due_ms, written_ms + MAX_SILENCE_MS)


class Clock(Protocol):
    """The clocks that a driver reads. Tests set them by hand."""

    def monotonic_ns(self) -> int:
        """Nanoseconds since any fixed moment; never goes back."""
        ...

    def wall_ms(self) -> int:
        """Milliseconds since 1970. It may be wrong, and jump in both directions."""
        ...


class SystemClock:
    def monotonic_ns(self) -> int:
        return time.monotonic_ns()

    def wall_ms(self) -> int:
        return time.time_ns() // 1_000_000


class LogClock:
    """The log time of a leader; stopped while the peer does not lead."""

    __slots__ = ("_base_ns", "_clock", "_last_ns", "paused", "running")

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._last_ns = 0
        self._base_ns = 0
        self.running = False
        self.paused = False

    def start(self, elapsed_ms: int) -> None:
        """Continues from the log time of the applied log."""
        self._base_ns = elapsed_ms * 1_000_000
        self._last_ns = self._clock.monotonic_ns()
        self.running = True

    def stop(self) -> None:
        self.running = False

    def advance_ms(self, most_ms: int | None = None) -> int:
        """Adds the time since the last call and returns the log time in milliseconds.

        At `most_ms` it stands still.
        """
        now_ns = self._clock.monotonic_ns()
        passed_ns = min(now_ns - self._last_ns, MAX_ADVANCE_MS * 1_000_000)
        self._last_ns = now_ns
        if not self.paused:
            self._base_ns += passed_ns
        if most_ms is not None:
            self._base_ns = min(self._base_ns, most_ms * 1_000_000)
        return self._base_ns // 1_000_000

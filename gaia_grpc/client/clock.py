"""Clocks for the times of metrics."""

import time
from collections.abc import Callable

from gaia_grpc.client.process.systems import elapsed_ns

Clock = Callable[[], int]
"""Returns milliseconds since 1970, or of a simulated time."""


def wall_clock_ms() -> int:
    """Returns milliseconds since 1970 by this machine's clock."""
    return time.time_ns() // 1_000_000


class SteadyClock:
    """A clock that starts with the wall clock's time and does not follow when that is set.

    The cluster chooses the window of a live metric by its age, `sent_at_ms` minus `event_time_ms`.
    If the clock were set between the two (a tablet reaches its time server), a new metric would
    look an hour old, or be in the future.
    """

    def __init__(
        self,
        wall_clock_ms: Clock = wall_clock_ms,
        elapsed_ns: Callable[[], int] = elapsed_ns,
    ) -> None:
        """Reads both clocks once, to know their difference."""
        self._elapsed_ns = elapsed_ns
        self._offset_ns = wall_clock_ms() * 1_000_000 - elapsed_ns()

    def __call__(self) -> int:
        """Returns milliseconds since 1970."""
        return (self._elapsed_ns() + self._offset_ns) // 1_000_000

"""Decides from the peer's load how long calls that may wait (`may_wait`) do so.

Most of a batch's cost belongs to its call and to its round of the log. So a busy peer saves rounds:
it lets such calls linger, and stores many together. If it is still short of CPU time, it saves
calls: it delays their responses. A device has one call open at a time, and its next call has all
batches that it has made meanwhile.

The load is the share of time in which the event loop runs or waits for a core. Delays begin at
0.12.
"""

import math
import time
from collections.abc import Callable

from gaia_grpc.common.cpu_time import wanted_cpu_s
from gaia_grpc.services.overload.thresholds import DELAYING_LOAD, LINGERING_LOAD

MAX_LINGER_S = 0.25
MIN_CALLS_A_SECOND = 100
"""Delays never aim at fewer calls than this. They would save little, and make boards late."""
SAMPLE_S = 0.1
RISE_S, FALL_S = 0.3, 3.0
"""The load follows an increase quickly. A decrease may be the effect of the waits themselves."""


def _share(load: float, bounds: tuple[float, float]) -> float:
    low, high = bounds
    return min(max((load - low) / (high - low), 0.0), 1.0)


class Pace:
    """Measures the event loop's thread, so only that thread may use it."""

    def __init__(
        self,
        max_delay_s: float,
        now_s: Callable[[], float] = time.monotonic,
        cpu_s: Callable[[], float] = wanted_cpu_s,
    ) -> None:
        self.delayed = 0
        """Responses that are delayed now."""
        self.delayed_total = 0
        self._max_delay_s = max_delay_s
        self._now_s, self._cpu_s = now_s, cpu_s
        self._sampled_s, self._sampled_cpu_s = now_s(), cpu_s()
        self._load = self._calls_a_second = self._last_due_s = 0.0
        self._calls = 0

    @property
    def load(self) -> float:
        """The share of the last seconds in which the event loop wanted a core."""
        now_s = self._now_s()
        if (passed_s := now_s - self._sampled_s) >= SAMPLE_S:
            cpu_s = self._cpu_s()
            load = min((cpu_s - self._sampled_cpu_s) / passed_s, 1.0)
            weight = -math.expm1(-passed_s / (RISE_S if load > self._load else FALL_S))
            self._load += weight * (load - self._load)
            weight = -math.expm1(-passed_s)
            self._calls_a_second += weight * (self._calls / passed_s - self._calls_a_second)
            self._sampled_s, self._sampled_cpu_s, self._calls = now_s, cpu_s, 0
        return self._load

    @property
    def linger_s(self) -> float:
        """The pause between two rounds of calls that may wait."""
        return MAX_LINGER_S * _share(self.load, LINGERING_LOAD)

    @property
    def delay_s(self) -> float:
        """The longest time from the arrival of a device's call to its response."""
        wanted_s = self._max_delay_s * _share(self.load, DELAYING_LOAD)
        return min(wanted_s, self._devices / MIN_CALLS_A_SECOND)

    @property
    def _devices(self) -> float:
        """A device sends about once a second, unless it waits for its response."""
        return max(self.delayed, self._calls_a_second)

    def plan_response(self, arrived_s: float) -> float:
        """Returns the time at which the response to a call is due.

        The responses are spread evenly. With the same delay for all, the devices that called in the
        first second would go on calling within one second, and not at all in the next two.
        """
        delay_s = self.delay_s
        turn_s = max(self._last_due_s, self._now_s()) + delay_s / max(self._devices, 1)
        due_s = min(turn_s, arrived_s + delay_s)
        self._last_due_s = max(self._last_due_s, due_s)
        return due_s

    def count_call(self) -> None:
        """Counts a call whose response may be delayed."""
        self._calls += 1

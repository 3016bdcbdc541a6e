"""Calls a function again and again, and measures each call."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field

from tools.benchmarks.figures import quantile, repeat_until


@dataclass(slots=True)
class Calls:
    """Durations of all calls in seconds, and the seconds from the first to the last."""

    durations: list[float] = field(default_factory=list)
    seconds: float = 0.0

    @property
    def rate(self) -> float:
        """Calls a second."""
        return len(self.durations) / self.seconds

    def milliseconds(self, percent: float) -> float:
        """Returns a quantile of the durations."""
        return quantile(self.durations, percent) * 1e3


async def repeat(call: Callable[[], Awaitable[object]], seconds: float, in_flight: int) -> Calls:
    """Keeps `in_flight` calls running for `seconds`, and makes each at least once."""
    calls = Calls()
    begin_s = time.perf_counter()
    until_s = begin_s + seconds

    async def run_in_turn() -> None:
        now_s = time.perf_counter()
        for _ in repeat_until(until_s):
            await call()
            call_begin_s, now_s = now_s, time.perf_counter()
            calls.durations.append(now_s - call_begin_s)

    async with asyncio.TaskGroup() as group:
        for _ in range(in_flight):
            group.create_task(run_in_turn())
    calls.seconds = time.perf_counter() - begin_s
    return calls

"""Measures the machine's speed during a case. On shared cores it varies twofold within minutes."""

import asyncio
import statistics
import time
from collections.abc import Awaitable
from dataclasses import replace

from tools.benchmarks.figures import Figure

STEPS = 5_000
"""They take about 0.2 ms, which hardly disturbs a measurement of latency."""
PAUSE_S = 0.25


def _steps_a_microsecond() -> float:
    began_ns, total = time.thread_time_ns(), 0
    for number in range(STEPS):
        total += number & 7
    return STEPS * 1_000 / max(time.thread_time_ns() - began_ns, 1)


async def with_machine_speed(measuring: Awaitable[list[Figure]]) -> list[Figure]:
    """Returns the figures, each with the median speed while they were measured."""
    speeds = [_steps_a_microsecond()]

    async def sample() -> None:
        while True:
            await asyncio.sleep(PAUSE_S)
            speeds.append(_steps_a_microsecond())

    sampling = asyncio.create_task(sample())
    try:
        figures = await measuring
    finally:
        sampling.cancel()
    return [replace(each, machine_speed=statistics.median(speeds)) for each in figures]

"""A client writes at half of its highest rate, and keeps that rate while there is no quorum."""

import asyncio
import time

from gaia_grpc.errors import GaiaError
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, quantile

TASK_TYPE = "bench.outage"
CALLERS = 256
BEFORE_S, OUTAGE_S, AFTER_S = 4.0, 8.0, 20.0
STEP_S = 0.01
TOLERANCE = 3
"""The latency is back to usual once a second's median is at most so many times the earlier one."""


async def recover(bed: Bed) -> list[Figure]:
    """Pauses both followers (SIGSTOP), and measures how long the backlog of writes lasts."""
    rate = await _highest_rate(bed) / 2
    leader = await bed.cluster.aio.leader()
    before_s, outage_s, after_s = map(bed.seconds, (BEFORE_S, OUTAGE_S, AFTER_S))
    loop, back_s = asyncio.get_running_loop(), before_s + outage_s
    for node_id in set(bed.cluster.node_ids) - {leader}:
        loop.call_later(before_s, bed.cluster.pause, node_id)
        loop.call_later(back_s, bed.cluster.resume, node_id)
    cpu_s = time.process_time()
    latencies, failed = await _write(bed, rate, int(rate * (back_s + after_s)) + 1)
    cpu_us = (time.process_time() - cpu_s) / len(latencies) * 1e6

    def median(from_s: float, until_s: float) -> float:
        return quantile(latencies[int(from_s * rate) : int(until_s * rate) + 1], 50)

    usual_s, recovery_s = median(0, before_s), 0.0
    while recovery_s < after_s:
        recovery_s += 1
        if median(back_s + recovery_s - 1, back_s + recovery_s) <= TOLERANCE * usual_s:
            break
    how = (
        f"3 peers, 1 client of the SDK, {rate:,.0f} writes a second, {outage_s:g} s without a "
        f"quorum; usual median {usual_s * 1e3:.1f} ms, longest {max(latencies):.1f} s"
    )
    name, count = "usual latency again after an outage", len(latencies)
    return [
        Figure(
            name,
            recovery_s,
            "s",
            how,
            first=15.0,
            samples=count,
            operations=count,
            client_cpu_us=cpu_us,
        ),
        Figure(
            "writes that succeed despite it",
            100 * (1 - failed / count),
            "%",
            f"{failed} of {count:,} failed",
            first=100.0,
            higher_is_better=True,
        ),
    ]


async def _highest_rate(bed: Bed) -> float:
    began_s, count = time.monotonic(), 0

    async def write() -> None:
        nonlocal count
        while time.monotonic() < began_s + bed.seconds(BEFORE_S):
            await bed.client.tasks.enqueue(TASK_TYPE)
            count += 1

    await asyncio.gather(*(write() for _ in range(bed.scaled(CALLERS))))
    return count / (time.monotonic() - began_s)


async def _write(bed: Bed, rate: float, count: int) -> tuple[list[float], int]:
    """Returns the time of each write from when it was due, and the number of failures."""
    began_s, latencies, failed = time.monotonic(), [0.0] * count, 0

    async def write(number: int) -> None:
        nonlocal failed
        try:
            await bed.client.tasks.enqueue(TASK_TYPE)
        except GaiaError:
            failed += 1
        latencies[number] = time.monotonic() - began_s - number / rate

    async with asyncio.TaskGroup() as group:
        for number in range(count):
            if (early_s := began_s + number / rate - time.monotonic()) > 0:
                await asyncio.sleep(early_s + STEP_S)
            group.create_task(write(number))
    return latencies, failed

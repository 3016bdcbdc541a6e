"""The case of devices that send by themselves: each has a client and a connection of its own."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence
from contextlib import AsyncExitStack

from gaia_grpc.benchmarks.bed import Bed
from gaia_grpc.benchmarks.figures import Figure, cpu_seconds, quantile
from gaia_grpc.client import Client, MetricsBuffer
from gaia_grpc.common.open_files import raise_limit

SIZES = ((300, 2), (1_000, 20))
"""Devices, and the metrics in each one's batch."""
BATCHES = 10
"""Batches of each device, one a second."""
CLASS_SIZE = 30
NEVER_S = 3_600.0


async def devices(bed: Bed) -> list[Figure]:
    """Measures whether the devices keep pace, and what a batch costs the busiest peer."""
    raise_limit()
    figures = []
    for count, metrics in SIZES:
        async with AsyncExitStack() as stack:
            name = bed.name("device")
            buffers = [
                await _connect(stack, bed, name, number) for number in range(bed.scaled(count))
            ]
            figures += await _measure(bed, buffers, metrics)
    return figures


async def _connect(stack: AsyncExitStack, bed: Bed, name: str, number: int) -> MetricsBuffer:
    """Returns the buffer of a new client, which has found the leader by its first batch."""
    client = await stack.enter_async_context(Client.connect(bed.cluster.addresses, timeout=30.0))
    buffer = client.metrics.buffer(
        student_id=f"{name}.{number}",
        app_name="math",
        classroom_id=f"{name}.{number // CLASS_SIZE}",
        flush_interval=NEVER_S,
    )
    buffer.record("keypress")
    await buffer.flush()
    return buffer


async def _measure(bed: Bed, buffers: Sequence[MetricsBuffer], metrics: int) -> list[Figure]:
    interval_s = bed.seconds(1.0)
    delays_s: list[float] = []
    before_s = [cpu_seconds(pid) for pid in bed.pids]
    client_s = time.process_time()
    begin_s = time.perf_counter()

    async def send(buffer: MetricsBuffer, first_s: float) -> None:
        for number in range(2 if bed.quick else BATCHES):
            # Counted from the plan, so that a slow cluster does not lower the load unnoticed.
            due_s = first_s + number * interval_s
            await asyncio.sleep(due_s - time.perf_counter())
            for _ in range(metrics):
                buffer.record("keypress")
            await buffer.flush()
            delays_s.append(time.perf_counter() - due_s)

    async with asyncio.TaskGroup() as group:
        for number, buffer in enumerate(buffers):
            group.create_task(send(buffer, begin_s + interval_s * number / len(buffers)))
    took_s = time.perf_counter() - begin_s
    client_s = time.process_time() - client_s
    used_s = [cpu_seconds(pid) - before for pid, before in zip(bed.pids, before_s, strict=True)]
    batches = len(delays_s)
    named = f"{len(buffers):,} devices with {metrics} metrics a second each"
    how = "3 peers, fsync; a connection and one batch a second for each device, in 1 process"
    return [
        Figure(
            f"from a batch's due time to its acknowledgement, p99, {named}",
            quantile(delays_s, 99) * 1e3,
            "ms",
            f"{how}; {batches * metrics / took_s:,.0f} metrics a second were acknowledged",
            first=100.0,
            samples=batches,
            p50=quantile(delays_s, 50) * 1e3,
        ),
        Figure(
            f"CPU of the busiest peer for a batch, {named}",
            max(used_s) / batches * 1e3,
            "ms",
            how,
            samples=batches,
            operations=batches,
            peer_cpu_us=sum(used_s) / batches * 1e6,
            client_cpu_us=client_s / batches * 1e6,
        ),
    ]

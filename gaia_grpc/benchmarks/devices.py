"""The case of devices that send by themselves: each has a client and a connection of its own."""

from __future__ import annotations

import asyncio
import gc
import time
from collections.abc import Sequence
from contextlib import AsyncExitStack

from gaia.alert.v1 import alert_pb2

from gaia_grpc.benchmarks.bed import Bed
from gaia_grpc.benchmarks.figures import Figure, cpu_seconds
from gaia_grpc.client import Client, MetricsBuffer
from gaia_grpc.common.open_files import raise_limit

WARM_UPS = 5
WARM_UP_BATCHES = 4
BATCHES = 10
"""Batches of each device, one a second."""
FLUSH_SHARE = 0.9
"""Share of the interval after which the SDK's timer sends a batch: before the next one begins."""
ALERTS = 200
CLASS_SIZE = 30
WAIT_S = 120.0
HOW = "3 peers, fsync; each device has a connection and sends one batch a second, all in 1 process"


async def devices(bed: Bed) -> list[Figure]:
    """Measures what a batch costs the busiest peer, and whether a thousand devices keep pace."""
    raise_limit()
    async with AsyncExitStack() as stack:
        figures = await _measure_cost(bed, await _connect(stack, bed, 300, 2), 2)
    async with AsyncExitStack() as stack:
        return figures + await _measure_pace(bed, await _connect(stack, bed, 1_000, 20), 20)


async def _connect(
    stack: AsyncExitStack, bed: Bed, count: int, metrics: int
) -> dict[str, MetricsBuffer]:
    """Returns the buffers of new clients by student. They have sent for a while."""
    name = bed.name("device")
    buffers = {}
    for number in range(bed.scaled(count)):
        client = Client.connect(bed.cluster.addresses, timeout=30.0)
        await stack.enter_async_context(client)
        buffers[f"{name}.{number}"] = client.metrics.buffer(
            student_id=f"{name}.{number}",
            app_name="math",
            classroom_id=f"{name}.{number // CLASS_SIZE}",
            flush_interval=FLUSH_SHARE * bed.seconds(1.0),
        )
    # No real device has the objects of a thousand clients to search for garbage.
    gc.freeze()
    stack.callback(gc.unfreeze)
    # The first batch of a device also opens its stream, so all of them together leave a backlog.
    for _ in range(WARM_UPS):
        await _work(bed, list(buffers.values()), metrics, WARM_UP_BATCHES)
        if all(buffer.counters.pending <= 2 * metrics for buffer in buffers.values()):
            break
    return buffers


async def _work(bed: Bed, buffers: Sequence[MetricsBuffer], metrics: int, batches: int) -> int:
    """Records by a fixed plan, so a slow cluster can't lower the load; returns the batches."""
    interval_s, begin_s = bed.seconds(1.0), time.perf_counter()
    count = len(buffers) * (2 if bed.quick else batches)
    for number in range(count):
        due_s = begin_s + interval_s * number / len(buffers)
        if (early_s := due_s - time.perf_counter()) > 0:
            await asyncio.sleep(early_s)
        for _ in range(metrics):
            buffers[number % len(buffers)].record("keypress")
    return count


async def _measure_cost(bed: Bed, buffers: dict[str, MetricsBuffer], metrics: int) -> list[Figure]:
    before_s = [cpu_seconds(pid) for pid in bed.pids]
    client_s = time.process_time()
    batches = await _work(bed, list(buffers.values()), metrics, BATCHES)
    client_s = time.process_time() - client_s
    used_s = [cpu_seconds(pid) - before for pid, before in zip(bed.pids, before_s, strict=True)]
    return [
        Figure(
            f"CPU of the busiest peer for a batch, {_named(buffers, metrics)}",
            max(used_s) / batches * 1e3,
            "ms",
            HOW,
            first=0.55,
            samples=batches,
            operations=batches,
            peer_cpu_us=sum(used_s) / batches * 1e6,
            client_cpu_us=client_s / batches * 1e6,
        )
    ]


async def _measure_pace(bed: Bed, buffers: dict[str, MetricsBuffer], metrics: int) -> list[Figure]:
    def acknowledged() -> int:
        return sum(buffer.counters.acknowledged for buffer in buffers.values())

    before, begin_s = acknowledged(), time.perf_counter()
    async with asyncio.timeout(WAIT_S), asyncio.TaskGroup() as group:
        alerts = group.create_task(_get_stuck(bed, buffers))
        batches = await _work(bed, list(buffers.values()), metrics, BATCHES)
        rate = (acknowledged() - before) / (time.perf_counter() - begin_s)
    named = _named(buffers, metrics)
    return [
        Figure(
            f"metrics a second that were acknowledged, {named}",
            rate,
            "/s",
            HOW,
            # A batch more or less is under way at the start than at the end.
            first=0.99 * len(buffers) * metrics,
            higher_is_better=True,
            samples=batches,
        ),
        Figure.of_durations(
            f"from errors in a device to the alert, p99, {named}", alerts.result(), HOW, guide=100.0
        ),
    ]


async def _get_stuck(bed: Bed, buffers: dict[str, MetricsBuffer]) -> list[float]:
    """Lets some students make five errors; returns the times from the plan to their alerts."""
    students = list(buffers)[:: len(buffers) // bed.scaled(ALERTS)]
    due_s: dict[str, float] = {}
    delays_s: list[float] = []

    async def err() -> None:
        begin_s, pause_s = time.perf_counter(), bed.seconds(BATCHES) / len(students)
        for number, student_id in enumerate(students):
            due_s[student_id] = begin_s + number * pause_s
            await asyncio.sleep(due_s[student_id] - time.perf_counter())
            buffers[student_id].record("error", 5)

    async with bed.client.alerts.listen() as events, asyncio.TaskGroup() as group:
        group.create_task(err())
        async for event in events:
            if event.change == alert_pb2.ALERT_CHANGE_OPENED and event.alert.student_id in due_s:
                delays_s.append(time.perf_counter() - due_s.pop(event.alert.student_id))
                if len(delays_s) == len(students):
                    break
    return delays_s


def _named(buffers: dict[str, MetricsBuffer], metrics: int) -> str:
    return f"{len(buffers):,} devices with {metrics} metrics a second each"

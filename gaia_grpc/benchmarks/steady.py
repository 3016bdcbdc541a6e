"""Memory under a load that goes on: it must stop growing once retention takes what comes."""

from __future__ import annotations

import asyncio
import time

from gaia.task.v1 import task_pb2

from gaia_grpc.benchmarks.bed import Bed, make_bed
from gaia_grpc.benchmarks.figures import Figure, resident_bytes
from gaia_grpc.benchmarks.queue import PAYLOAD, register_session
from gaia_grpc.testing import Cluster

RATE = 2_000
AT_ONCE = 200
ROUNDS_AT_ONCE = 4
PERIODS = 6
PERIOD_S = 30.0
SETTINGS = {
    "request.retention": "15s",
    "task.retention": "15s",
    "session.degraded_after": "1h",
    "session.failed_after": "2h",
}
SHORT_LOG = {
    "GAIA_STORAGE_SNAPSHOT_EVERY_SIZE_BYTES": str(8 << 20),
    "GAIA_STORAGE_SNAPSHOT_KEEP_SIZE_BYTES": str(8 << 20),
}
"""The log is in memory too. With the default limits it would grow for longer than the run."""


async def steady(bed: Bed) -> list[Figure]:
    """Measures one peer: all hold the same, and three leave two cores no time for this rate."""
    cluster = Cluster(1, settings=SETTINGS, environment=SHORT_LOG)
    async with make_bed(cluster, quick=bed.quick) as own:
        return await _measure_periods(own)


async def _measure_periods(bed: Bed) -> list[Figure]:
    """Starts rounds on a fixed schedule, so that a slow one does not lower the rate."""
    session_id = await register_session(bed)
    room = asyncio.Semaphore(ROUNDS_AT_ONCE)
    figures = []
    async with asyncio.TaskGroup() as rounds:
        for period in range(1, PERIODS + 1):
            begin_s = time.perf_counter()
            sent = most_bytes = 0
            while (took_s := time.perf_counter() - begin_s) < bed.seconds(PERIOD_S):
                await room.acquire()
                rounds.create_task(_run_round(bed, session_id)).add_done_callback(
                    lambda _: room.release()
                )
                sent += AT_ONCE
                most_bytes = max(most_bytes, *map(resident_bytes, bed.pids))
                await asyncio.sleep(begin_s + sent / RATE - time.perf_counter())
            rate = f"{sent / took_s:,.0f} requests a second"
            how = f"1 peer, fsync, {rate}, retention 15 s, log 8 MiB"
            name = f"most memory of a peer up to second {period * PERIOD_S:.0f}"
            figures.append(Figure(name, most_bytes / 2**20, "MB", how, samples=sent))
    return figures


async def _run_round(bed: Bed, session_id: str) -> None:
    """Adds tasks, each with a request id of its own, and completes them in a batch."""
    tasks = bed.client.tasks
    await asyncio.gather(*(tasks.enqueue("grade", PAYLOAD) for _ in range(AT_ONCE)))
    claimed = (await tasks.claim(session_id, max_tasks=AT_ONCE)).tasks
    done = [
        task_pb2.Completion(task_id=each.task_id, claim_token=each.claim_token) for each in claimed
    ]
    await tasks.complete_batch(session_id, done)

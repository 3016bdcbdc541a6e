"""Memory under a load that goes on: it must stop growing once retention takes what comes."""

from __future__ import annotations

import asyncio
import time

from gaia.task.v1 import task_pb2

from gaia_grpc.benchmarks.bed import Bed
from gaia_grpc.benchmarks.figures import Figure, resident_bytes
from gaia_grpc.benchmarks.queue import PAYLOAD, register_session

RATE = 2_000
AT_ONCE = 200
PERIODS = 6
PERIOD_S = 60.0
SETTINGS = {
    "request.retention": "15s",
    "task.retention": "15s",
    "session.degraded_after": "1h",
    "session.failed_after": "2h",
}


async def steady(bed: Bed) -> list[Figure]:
    """Adds tasks, each with a request id of its own, and completes them in batches."""
    tasks = bed.client.tasks
    await bed.client.cluster.update_settings(SETTINGS)
    session_id = await register_session(bed)
    figures = []
    for period in range(1, PERIODS + 1):
        begin_s = time.perf_counter()
        sent = most_bytes = 0
        while (took_s := time.perf_counter() - begin_s) < bed.seconds(PERIOD_S):
            await asyncio.gather(*(tasks.enqueue("grade", PAYLOAD) for _ in range(AT_ONCE)))
            claimed = (await tasks.claim(session_id, max_tasks=AT_ONCE)).tasks
            done = [
                task_pb2.Completion(task_id=each.task_id, claim_token=each.claim_token)
                for each in claimed
            ]
            await tasks.complete_batch(session_id, done)
            sent += AT_ONCE
            most_bytes = max(most_bytes, *map(resident_bytes, bed.pids))
            await asyncio.sleep(begin_s + sent / RATE - time.perf_counter())
        how = f"3 peers, fsync, {sent / took_s:,.0f} requests a second, retention 15 s"
        name = f"most memory of a peer in minute {period}"
        figures.append(Figure(name, most_bytes / 2**20, "MB", how, samples=sent))
    return figures

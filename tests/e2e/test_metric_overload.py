"""With far more metrics than the peers can accept, raft, tasks and sessions work as before."""

import asyncio
import json
import time
from asyncio.subprocess import PIPE, Process
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.plugin import MakeCluster
from tests.e2e.support import eventually, report
from tests.support.forked_commands import python_command
from tests.support.metric_flood import BATCHES_PER_CALL, METRICS_PER_BATCH
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

FLOOD_CALLS = 60
"""Calls of 10,000 metrics: six times the limit of a peer. Rejected ones are repeated at once."""
ROUNDS = 5
"""Number of tasks and of heartbeats that the flood must not hold up."""

SLOW_ELECTIONS = {
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MIN_MS": "3000",
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MAX_MS": "5000",
}
"""Other programs on a busy machine cause no election. A flood that stops the leader still does."""


@asynccontextmanager
async def flood(address: str) -> AsyncIterator[Process]:
    """Sends metrics to one peer from a process of its own, until its input ends."""
    process = await asyncio.create_subprocess_exec(
        *(*python_command(), "-m", "tests.support.metric_flood", address, str(FLOOD_CALLS)),
        stdin=PIPE,
        stdout=PIPE,
    )
    try:
        yield process
    finally:
        if process.returncode is None:
            process.kill()
            await process.wait()


@pytest.fixture
async def cluster(gaia_cluster: MakeCluster) -> Cluster:
    return await asyncio.to_thread(gaia_cluster, 3, environment=SLOW_ELECTIONS, settings=PATIENT)


@pytest.fixture
async def client(cluster: Cluster) -> AsyncIterator[Client]:
    async with cluster.client() as client:
        yield client


@pytest.mark.long
async def test_tasks_and_sessions_stay_responsive_at_five_times_the_load(
    cluster: Cluster, client: Client
) -> None:
    """They are answered while five times as many metrics want to be stored as a peer can hold.

    `make bench` measures how fast.
    """
    leader = cluster.address(await cluster.aio.leader())
    before = await client.cluster.status(address=leader)
    session = (await client.sessions.register("overload-worker", max_concurrent_tasks=1)).session
    waits_s: list[float] = []
    async with flood(leader) as flooding:

        async def is_overloaded() -> bool:
            status = await client.cluster.status(address=leader, timeout=PATIENCE_S)
            return status.metrics.refused_total > before.metrics.refused_total

        await eventually(is_overloaded, "the peer refuses metrics")
        for _ in range(ROUNDS):
            begin_s = time.monotonic()
            await client.tasks.enqueue("overload")
            middle_s = time.monotonic()
            await client.sessions.heartbeat(session.session_id)
            waits_s += [middle_s - begin_s, time.monotonic() - middle_s]
            await asyncio.sleep(0.05)
        assert flooding.returncode is None, "the flood goes on"
        output, _ = await flooding.communicate(b"")  # this ends its input
    assert flooding.returncode == 0
    counts: dict[str, int] = json.loads(output)
    report(f"{counts}; tasks and heartbeats took up to {max(waits_s) * 1e3:.0f} ms")
    assert counts["acknowledged"] > 0
    assert counts["failed"] == 0
    after = await client.cluster.status(address=leader)
    assert (
        FLOOD_CALLS * BATCHES_PER_CALL * METRICS_PER_BATCH >= 5 * after.metrics.max_in_flight_count
    )
    assert (after.term, after.leader_id) == (before.term, before.leader_id)
    assert after.metrics.accepted_total - before.metrics.accepted_total == counts["acknowledged"]
    assert after.metrics.refused_total >= counts["refused"] > 0

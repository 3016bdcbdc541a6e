"""Calls that reach a peer before it has its state."""

import asyncio

import pytest

from gaia_grpc.client import new_task
from gaia_grpc.testing import Cluster
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e

SNAPSHOTS = {"GAIA_STORAGE_SNAPSHOT_EVERY_SIZE_BYTES": "200000"}


async def test_a_peer_that_loads_its_snapshot_rejects_no_valid_call():
    cluster = Cluster(1, environment=SNAPSHOTS)
    async with cluster, cluster.client(timeout=PATIENCE_S) as client:
        for _ in range(30):
            await client.tasks.enqueue_batch([new_task("backlog")] * 1000)
        await until(lambda: cluster.status("n1").snapshot_index)
        await cluster.aio.terminate("n1")
        starting, calls = asyncio.ensure_future(cluster.aio.restart("n1")), []

        async def use():
            # A new client does not wait for the backoff of earlier attempts.
            async with cluster.client(timeout=PATIENCE_S) as own:
                buffer = own.metrics.buffer(student_id="zoë", app_name="math")
                buffer.record("keypress")
                enqueued = own.tasks.enqueue("essay", fair_key="5b")
                await asyncio.gather(buffer.flush(PATIENCE_S), enqueued)

        while not starting.done():
            calls.append(asyncio.create_task(use()))
            # At a fixed rate, a slow start gets ever more clients, and these slow it further.
            await asyncio.wait([starting], timeout=max(0.1, len(calls) / 100))
        await asyncio.gather(starting, *calls)
        stored = (await client.metrics.aggregate("zoë", "math")).aggregate.metrics
        assert sum(each.count for each in stored) == len(calls)

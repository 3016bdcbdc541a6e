"""A stopping worker releases its tasks with their usage, before Kubernetes would kill it."""

import asyncio

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Worker, current_job
from gaia_grpc.http2.choice import NGHTTP2, VARIABLE
from tests.support.twin_cluster import TwinCluster
from tests.support.virtual_time import in_virtual_time

KUBERNETES_GRACE_S = 30


@pytest.fixture(autouse=True)
def in_kubernetes(monkeypatch):
    monkeypatch.setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
    monkeypatch.setenv(VARIABLE, NGHTTP2)


@in_virtual_time
async def test_a_task_is_released_in_time_even_if_its_cleanup_hangs():
    loop, started = asyncio.get_running_loop(), asyncio.Event()

    async def hang(job):
        current_job().use(cost=0.5)
        started.set()
        try:
            await loop.create_future()
        finally:
            await loop.create_future()

    async with TwinCluster() as cluster, cluster.client() as client:
        task_id = (await client.tasks.enqueue("slow")).task.task_id
        async with Worker(client, name="w", handler=hang):
            await started.wait()
            stop_s = loop.time()
        assert loop.time() - stop_s < KUBERNETES_GRACE_S
        task = (await client.tasks.get(task_id)).task
        assert (task.state, task.retry_count) == (task_pb2.TASK_STATE_PENDING, 0)
        assert task.usage.cost_micros == 500_000

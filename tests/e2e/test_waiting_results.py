"""A worker keeps a result for which the queue has no room."""

import pytest

from gaia_grpc.app import App
from gaia_grpc.client import Worker
from gaia_grpc.testing import Cluster
from tests.e2e.support import eventually
from tests.support.patience import PATIENCE_S

DOCUMENTS = 24


@pytest.mark.asyncio
async def test_one_slot_drains_a_full_queue_and_computes_each_result_once():
    app, paid = App(), []

    @app.task("embed")
    async def embed(number: int) -> str:
        paid.append(number)
        return "x" * 1_000_000

    @app.task("summarise")
    async def summarise(_: None) -> None:
        pass

    @app.flow("document")
    async def document(number: int) -> int:
        [vector] = await embed.map("vectors", [number], max_retries=0)
        await summarise.map("summary", [None])
        return len(vector)

    async def have_begun():
        return (await client.tasks.stats()).blocked == DOCUMENTS

    async def has_waiting_result():
        return (await client.tasks.stats()).scheduled > 0

    async with (
        Cluster(1, settings={"task.max_mib": "16"}) as cluster,
        cluster.client(timeout=PATIENCE_S) as client,
    ):
        for name in ("embed", "summarise"):
            await client.tasks.pause(name, "an outage")
        added = await client.tasks.enqueue_batch([document.spec(n) for n in range(DOCUMENTS)])
        await app.register(worker := Worker(client, name="worker", concurrency=1))
        async with worker:
            await eventually(have_begun, "all flows have a child")
            await client.tasks.resume("embed")
            await eventually(has_waiting_result, "a result waits")
            await client.tasks.resume("summarise")
            for each in added.tasks:
                assert await client.tasks.result(each, timeout=PATIENCE_S) == b"1000000"
    assert paid == list(range(DOCUMENTS))

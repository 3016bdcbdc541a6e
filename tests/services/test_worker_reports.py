"""What a worker logs about its handlers, and what it reports for one that it can't stop."""

import asyncio
import logging
import threading

import pytest
import structlog

from gaia_grpc.client import Fail, Retry, Worker
from tests.support.patience import PATIENCE_S

pytestmark = [pytest.mark.slow, pytest.mark.e2e]


@pytest.fixture
async def client(cluster1):
    async with cluster1.client(timeout=PATIENCE_S) as client:
        yield client


async def test_records_of_a_handler_have_the_task_id(client, caplog):
    log, worker = logging.getLogger("app"), Worker(client, name="logs")

    @worker.task
    def logs(job):
        log.warning("plain")
        log.warning("explicit", extra={"task_id": "own"})
        return structlog.contextvars.get_contextvars()["task_id"].encode()

    async with worker:
        task_id = (await client.tasks.run("logs", timeout=PATIENCE_S)).decode()
        log.warning("outside")
    found = [vars(each).get("task_id") for each in caplog.records if each.name == "app"]
    assert found == [task_id, "own", None]


@pytest.mark.parametrize("outcome", [Fail("bad reply"), Retry("bad reply", after=0.01)])
async def test_the_cause_of_a_planned_failure_is_logged(client, caplog, outcome):
    worker = Worker(client, name="parses")

    @worker.task
    async def parses(job):
        if not job.task.retry_count:
            raise outcome from KeyError("points")

    async with worker:
        await client.tasks.wait(await client.tasks.enqueue("parses"), timeout=PATIENCE_S)
    assert "KeyError: 'points'" in caplog.text


async def test_the_usage_of_a_thread_that_outlasts_the_grace_time_is_booked(client):
    paid, worker = threading.Event(), Worker(client, name="pays", grace=0)

    @worker.task
    def pays(job):
        job.use(cost=0.5)
        paid.set()
        job.wait(PATIENCE_S)

    async with worker:
        task = await client.tasks.enqueue("pays")
        assert await asyncio.to_thread(paid.wait, PATIENCE_S)
    task = (await client.tasks.cancel(task)).task
    assert (task.usage.cost_micros, task.retry_count) == (500_000, 0)

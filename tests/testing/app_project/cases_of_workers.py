"""The fixture `gaia_worker`. The test of the manual is added at the end."""

import os

import pytest
from essays import app, mark, web  # noqa: F401
from fastapi.testclient import TestClient  # noqa: F401

from gaia_grpc.app import App
from gaia_grpc.errors import TaskCancelledError

pinned, left = App(os.environ["GAIA_CLUSTER"]), []


@pinned.task("shout")
async def shout(text: str) -> str:
    return text.upper()


@pytest.mark.asyncio
async def test_an_async_test_may_enqueue_before_the_worker_runs(gaia_worker, no_leaks):
    handle = await mark.enqueue("So does wood")
    worker = gaia_worker(app, concurrency=2)
    assert await handle.result(timeout=60) == 3
    assert worker.session.max_concurrent_tasks == 2


def test_an_app_with_addresses_is_moved(gaia_worker):
    gaia_worker(pinned)
    assert shout.enqueue_blocking("moved").result_blocking(timeout=60) == "MOVED"


def test_that_app_has_its_addresses_again(cluster1):
    shout.enqueue_blocking("own addresses")


def test_a_task_is_left(gaia_worker):
    gaia_worker(app)
    left.append(mark.enqueue_blocking("left", delay=3600).task_id)


@pytest.mark.asyncio
async def test_the_next_test_finds_it_cancelled(cluster1):
    async with cluster1.client() as client:
        with pytest.raises(TaskCancelledError):
            await client.tasks.result(left[0], timeout=60)

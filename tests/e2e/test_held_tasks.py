"""A hold shows wherever a caller or an operator looks, and ends once a worker's code fits."""

import asyncio

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import Worker
from gaia_grpc.client._typed._status import read_status
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.errors import TaskNotDoneError
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.embedded_only

REASON = "it has stored 'charge', but calls 'bill': roll the code back"


async def test_a_hold_shows_everywhere_and_ends_by_itself(cluster3, client3, capsys):
    async def unfit(job):
        await client3.tasks.pause("held.order", "so that no claim hides the hold")
        raise Hold(REASON)

    async def gaia(*words):
        address = ",".join(cluster3.addresses)
        assert await asyncio.to_thread(main, ["tasks", *words, "--cluster", address]) == 0
        return " ".join(capsys.readouterr().out.split())

    task_id = (await client3.tasks.enqueue("held.order", max_retries=0)).task_id
    worker = Worker(client3, name="unfit")
    worker.task("held.order")(unfit)
    async with worker, client3.tasks.watch(task_id=task_id) as changes, asyncio.timeout(PATIENCE_S):
        async for change in changes:
            if any(each.hold_reason for each in (change.task, *change.tasks)):
                break

    assert (await read_status(client3, task_id)).hold_reason == REASON
    assert f"{task_id} is held: {REASON}" in await gaia("list", "--type", "held.order")
    assert f"held {REASON}" in await gaia("get", task_id)
    assert f"held ({REASON})" in await gaia("explain", task_id)
    assert f"held: 1 of held.order; see `gaia tasks explain {task_id}`" in await gaia("stats")
    for timeout_s in (0.1, 1, PATIENCE_S):
        with pytest.raises(TaskNotDoneError) as raised:
            await client3.tasks.result(task_id, timeout=timeout_s)
        if "no peer answered" not in str(raised.value):
            break
    assert f"it is held: {REASON}" in str(raised.value)

    async def fit(job):
        return str(job.attempt).encode()

    await client3.tasks.resume("held.order")
    worker = Worker(client3, name="fit")
    worker.task("held.order")(fit)
    async with worker:
        assert await client3.tasks.result(task_id, timeout=PATIENCE_S) == b"1"

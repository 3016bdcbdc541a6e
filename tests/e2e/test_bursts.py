"""A thousand completions at the same time: none is lost, even if the leader dies."""

import asyncio
from contextlib import AsyncExitStack

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.e2e.support import live_session
from tests.support.patience import PATIENCE_S

BURST = 1_000
COMPLETED = task_pb2.TASK_STATE_COMPLETED


@pytest.mark.parametrize(
    "is_killed", [pytest.param(False, marks=pytest.mark.long), True], ids=["calm", "leader-killed"]
)
async def test_burst_of_a_thousand_completions_loses_nothing(
    cluster3: Cluster, is_killed: bool
) -> None:
    """Each completion is a call of its own. Each peer gets a third of them."""
    task_type = f"burst-{is_killed}"
    async with AsyncExitStack() as stack:
        clients = [
            await stack.enter_async_context(Client.connect(address, timeout=PATIENCE_S))
            for address in cluster3.addresses
        ]
        client = clients[0]
        before = await client.tasks.stats()
        await client.tasks.enqueue_batch([task_type] * BURST)
        session = await stack.enter_async_context(
            live_session(client, task_type, capacity=BURST, every=5)
        )
        tasks = (
            await client.tasks.claim(session.session_id, max_tasks=BURST, task_types=[task_type])
        ).tasks
        assert len(tasks) == BURST
        answered = 0
        leader = await cluster3.aio.leader()

        async def complete(number: int, task: task_pb2.Task) -> None:
            nonlocal answered
            await clients[number % 3].tasks.complete(task, b"%d" % number)
            answered += 1
            if is_killed and answered == BURST // 5:
                cluster3.kill(leader)  # blocking on purpose: no other task runs meanwhile

        async with asyncio.TaskGroup() as group:
            for number, task in enumerate(tasks):
                group.create_task(complete(number, task))

        after = await client.tasks.stats()
        assert after.completed_total - before.completed_total == BURST
        found = await asyncio.gather(*(client.tasks.get(task.task_id) for task in tasks))
        assert [int(one.task.result) for one in found] == list(range(BURST))
        assert {one.task.state for one in found} == {COMPLETED}
        kinds = [event.kind for one in found for event in one.task.history]
        assert kinds.count(task_pb2.TASK_EVENT_KIND_COMPLETED) == BURST
        assert (await client.sessions.get(session.session_id)).session.claimed_tasks == 0
    await cluster3.aio.heal()
    await cluster3.aio.assert_equal_logs_and_hashes()

"""Batches whose items deserve different treatment, in both orders."""

import pytest
from gaia.command.v1.command_pb2 import Command
from gaia.metrics.v1 import metrics_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.services.metrics.refused_batches import WRONG_CELL, call_refusal
from tests.support.served_peer import TIMEOUT_S, serve_peer

BOTH_ORDERS = pytest.mark.parametrize("step", [1, -1])


@pytest.mark.parametrize("keys", [("a", ""), ("", "b"), ("a", "b")])
async def test_a_forwarded_batch_may_be_repeated_also_if_a_task_has_no_key(keys, monkeypatch):
    tasks = [{"task_type": "essay", "idempotency_key": each} for each in keys]
    async with serve_peer() as peer:
        propose = peer.node.propose

        async def twice(command, *arguments, **options):
            if Command.FromString(command).HasField("enqueue_tasks"):
                await propose(command, *arguments, **options)
            return await propose(command, *arguments, **options)

        monkeypatch.setattr(peer.node, "propose", twice)
        request = task_pb2.BatchEnqueueTasksRequest(tasks=tasks)
        await peer.tasks.BatchEnqueueTasks(request, timeout=TIMEOUT_S)
        listed = await peer.tasks.ListTasks(task_pb2.ListTasksRequest(), timeout=TIMEOUT_S)
    assert len(listed.tasks) == 2


@BOTH_ORDERS
def test_a_call_with_a_batch_that_the_old_cell_has_stored_is_not_sent_to_the_new_one(step):
    moved = metrics_pb2.BatchResult(status=metrics_pb2.BATCH_STATUS_REFUSED, reason=WRONG_CELL)
    stored = metrics_pb2.BatchResult(status=metrics_pb2.BATCH_STATUS_DUPLICATE)
    assert call_refusal([moved, stored][::step]) is None
    assert call_refusal([moved, moved]) is not None

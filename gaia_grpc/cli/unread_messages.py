"""Reports the unread messages of flows that a requeue from the start discards."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress

from gaia.task.v1 import task_pb2

from gaia_grpc.cli.output import counted, print_note
from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError

REQUEUED_STATES = (task_pb2.TASK_STATE_FAILED, task_pb2.TASK_STATE_CANCELLED)


async def count_unread(client: Client, task_id: str) -> int:
    request = task_pb2.GetTaskRequest(task_id=task_id, without_payload=True)
    return int((await client.call(lambda peer: peer.tasks.GetTask, request)).task.unread_messages)


def note_discarded(task_id: str, unread: int) -> None:
    if unread:
        print_note(f"discarded {counted(unread, 'unread message')} of {task_id}")


@asynccontextmanager
async def noting_discarded(client: Client, tasks: task_pb2.TaskFilter) -> AsyncIterator[None]:
    """Surrounds a bulk requeue. Only the cluster can apply a filter, so this looks afterwards."""
    before: dict[str, int] = {}
    for state in [tasks.state] if tasks.state else REQUEUED_STATES:
        async for task in client.tasks.list(state=state, task_type=tasks.task_type):
            with suppress(NotFoundError):
                if task.child_count and (unread := await count_unread(client, task.task_id)):
                    before[task.task_id] = unread
    yield
    for task_id, unread in before.items():
        with suppress(NotFoundError):
            if (await client.tasks.get(task_id)).task.state not in REQUEUED_STATES:
                note_discarded(task_id, unread)

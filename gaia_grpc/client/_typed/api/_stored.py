"""Reads a stored task with its children, and runs its function again without changing it."""

import asyncio
from collections.abc import Container, Sequence
from contextlib import suppress
from typing import Any

from gaia.access.v1 import access_pb2
from gaia.task.v1.task_pb2 import TASK_STATE_COMPLETED, GetTaskRequest, Task

from gaia_grpc.client._handlers._hooks import Hook
from gaia_grpc.client._handlers._lifespan import Lifespan
from gaia_grpc.client._typed.stand_ins._dry_run import DryClaim
from gaia_grpc.client._typed.stand_ins._local import failure_of, run_once
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.client.client import Client
from gaia_grpc.client.jobs import _NextRound, _Suspend
from gaia_grpc.client.task_results import FINISHED, outcome_error, require_type, state_word
from gaia_grpc.common.task_parts import read_entries
from gaia_grpc.errors import (
    FailedPreconditionError,
    PermissionDeniedError,
    TaskNotDoneError,
    UnavailableError,
)

MAX_READS = 5
CHANGING = "its children change while they are read"
MAY_READ_OWN = access_pb2.ROLE_CALLER, access_pb2.ROLE_WORKER, access_pb2.ROLE_OPERATOR
NOT_STORED = "task %s can't be replayed: %s"

type Stored = tuple[Task, list[Task]]


async def require_role(client: Client, roles: Container[int], refusal: str) -> None:
    """A reader gets tasks without their contents, which would look like flows that have not run."""
    with suppress(FailedPreconditionError):  # the cluster is not secure
        request = access_pb2.GetPrincipalRequest()
        principal = (await client.call(lambda peer: peer.access.GetPrincipal, request)).principal
        if principal.role not in roles:
            raise PermissionDeniedError(refusal)


async def read_stored(client: Client, task_id: str) -> tuple[Task, list[Task] | None]:
    """Returns the task and its children, or None for these if they keep changing."""
    again = GetTaskRequest(task_id=task_id, without_payload=True)
    for _ in range(MAX_READS):
        if not (task := (await client.tasks.get(task_id)).task).child_count:
            return task, []
        children = [each async for each in client.tasks.list(parent=task_id, with_results=True)]
        later = (await client.call(lambda peer: peer.tasks.GetTask, again)).task
        if (later.round, len(children)) == (task.round, task.child_count):  # or they are newer
            return task, children
    return task, None


async def read_for_replay(client: Client, task_id: str, task_type: str) -> Stored:
    await require_role(client, MAY_READ_OWN, "a replay must read the task's payload and steps")
    task, children = await read_stored(client, task_id)
    require_type(task, task_type)
    if children is None:
        raise UnavailableError(NOT_STORED % (task_id, f"{CHANGING}; try again"))
    if task.payload_evicted:
        raise FailedPreconditionError(NOT_STORED % (task_id, "a full queue has evicted its steps"))
    if not (children or read_entries(task.checkpoint)):  # all its work may be outside steps
        cause = "it has no stored step or child; to do its work again, use `local`"
        raise FailedPreconditionError(NOT_STORED % (task_id, cause))
    return task, children


async def replay(handler: Any, claim: DryClaim, hooks: Sequence[Hook] = ()) -> bytes:
    """Returns the result. `hooks` are those of a worker's life, which may provide its clients."""
    task, claim.children.is_check = claim.task, False
    lifespan = Lifespan(hooks, on_interrupted=lambda: False)
    try:
        context = await lifespan.begin()
        result = await asyncio.create_task(run_once(handler, claim), context=context.copy())
    except Hold as hold:
        if task.state == TASK_STATE_COMPLETED and task.child_count:
            hold.reason += ". Or some of its children have expired"
        raise failure_of(hold) from None
    except _Suspend:
        result = None
    finally:
        claim.abandon("the replay has ended")
        await lifespan.end()
    if not (result is None or isinstance(result, _NextRound)):
        return result
    if task.state == TASK_STATE_COMPLETED:
        raise other_end(task, "makes a further call")
    if task.state in FINISHED:  # a journal forgets the error of the step that a requeue repeats
        raise outcome_error(task)
    raise TaskNotDoneError(
        f"the replay of task {task.task_id} has reached the end of what is stored",
        task_id=task.task_id,
        task_type=task.task_type,
        state=state_word(task),
    )


def other_end(task: Task, difference: str) -> FailedPreconditionError:
    cause = f"it {difference}, so its children have expired, or it depends on more than its steps"
    return FailedPreconditionError(NOT_STORED % (task.task_id, cause))

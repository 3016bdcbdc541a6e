"""Finds the flows and dependents that stay failed when the tasks that failed them are requeued."""

from collections.abc import AsyncIterable, AsyncIterator, Callable, Sequence
from typing import Final

lazy from gaia.task.v1 import task_pb2

from gaia_grpc.common.failure_causes import FailureGroup, group_failures
from gaia_grpc.errors import GaiaError

MAX_READ: Final = 1_000
"""And one for each requeued task, so that other dead letters don't slow a requeue down."""


async def find_left_failed(
    requeued: Sequence[task_pb2.Task],
    newest_failed: AsyncIterable[task_pb2.Task],
    is_own: Callable[[task_pb2.Task], bool] = lambda _: True,
) -> list[FailureGroup]:
    """Returns those of the newest dead letters that can be requeued next, by their causes.

    It is only a hint, so an error gives nothing: the requeue has succeeded.
    """
    task_ids = {each.task_id for each in requeued}
    parent_ids = {each.parent_task_id for each in requeued}

    async def related() -> AsyncIterator[task_pb2.Task]:
        read = []
        async for task in newest_failed:
            read.append(task)
            if len(read) == MAX_READ + len(requeued):
                break
        # In the order of their ids, a flow comes before what depends on it.
        for task in filter(is_own, reversed(read)):
            is_related = task.task_id in parent_ids or not task_ids.isdisjoint(task.depends_on)
            if is_related and task.task_id not in task_ids and not task.outcome_used:
                yield task

    try:
        return await group_failures(related()) if requeued else []
    except GaiaError:
        return []

"""Typed calls that cancel, requeue and delete tasks by a filter."""

from collections.abc import Callable

from gaia.task.v1 import task_pb2

from gaia_grpc.client.calls._arguments import Seconds, checked_api, names_bad_arguments
from gaia_grpc.client.calls._text import clean_name
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.task_reads import TaskReads
from gaia_grpc.client.task_specs import TaskRef, optional_duration, task_id_of


@names_bad_arguments
def task_filter(
    *,
    task_type: str | None = None,
    state: task_pb2.TaskState.ValueType = task_pb2.TASK_STATE_UNSPECIFIED,
    error_type: str | None = None,
    older_than: Seconds | None = None,
    newer_than: Seconds | None = None,
    account: str | None = None,
    fair_key: str | None = None,
    task_id: TaskRef | None = None,
    cancel_id: int | None = None,
    student_id: str | None = None,
) -> task_pb2.TaskFilter:
    """Returns a filter for `cancel_all`, `requeue_all` and `delete_all`.

    A task must match all that is set. Its age counts from its creation. An empty string raises
    `ValueError`, since it would silently widen the filter. With the `cancel_id` of a response of
    `cancel_all`, `requeue_all` undoes exactly that cancel.
    """
    if "" in (task_type, error_type, account, fair_key, task_id, student_id) or cancel_id == 0:
        raise ValueError("a value of the filter is empty: fill it in, or leave it out")
    return task_pb2.TaskFilter(
        task_type=task_type or "",
        state=state,
        error_type=error_type or "",
        older_than=optional_duration(older_than),
        newer_than=optional_duration(newer_than),
        account=account or "",
        fair_key=fair_key or "",
        task_id=task_id_of(task_id) if task_id else "",
        cancel_id=cancel_id or 0,
        student_id=student_id or "",
    )


async def update_all(
    connection: Connection,
    request: task_pb2.BulkUpdateTasksRequest,
    on_step: Callable[[task_pb2.BulkUpdateTasksResponse], object] = lambda step: None,
) -> task_pb2.BulkUpdateTasksResponse:
    """Makes all steps of a bulk action; returns their sums. `on_step` gets each response."""
    count = skipped = dependents = skipped_children = 0
    while True:
        request.request_id = ""
        step: task_pb2.BulkUpdateTasksResponse = await connection.call(
            lambda peer: peer.tasks.BulkUpdateTasks, request
        )
        on_step(step)
        dependents += step.dependents
        skipped_children += step.skipped_children
        count, skipped = count + step.count, skipped + step.skipped
        if request.dry_run or not step.next_page_token:
            step.count, step.skipped, step.dependents = count, skipped, dependents
            step.skipped_children = skipped_children
            return step
        request.page_token = step.next_page_token


@checked_api
class BulkActions(TaskReads):
    """The part of `TasksApi` for bulk actions. In a secure cluster they need an operator."""

    async def cancel_all(
        self,
        tasks: task_pb2.TaskFilter,
        reason: str = "",
        *,
        dry_run: bool = False,
        include_children: bool = False,
    ) -> task_pb2.BulkUpdateTasksResponse:
        """Cancels the unfinished tasks that match a `task_filter` and exist now.

        The response's `count` says how many, and `dependents` how many others fail with them.
        With `dry_run` they are only counted. Children whose outcome a flow needs or has used are
        counted in `skipped_children` and stay unchanged, unless you set `include_children`.
        """
        request = task_pb2.BulkUpdateTasksRequest(
            action=task_pb2.BULK_ACTION_CANCEL,
            filter=tasks,
            reason=clean_name(reason),
            dry_run=dry_run,
            include_children=include_children,
        )
        return await update_all(self._connection, request)

    async def requeue_all(
        self,
        tasks: task_pb2.TaskFilter,
        *,
        from_start: bool = False,
        dry_run: bool = False,
        include_children: bool = False,
    ) -> task_pb2.BulkUpdateTasksResponse:
        """Requeues the matching tasks that are FAILED or CANCELLED now; see `cancel_all`."""
        request = task_pb2.BulkUpdateTasksRequest(
            action=task_pb2.BULK_ACTION_REQUEUE,
            filter=tasks,
            from_start=from_start,
            dry_run=dry_run,
            include_children=include_children,
        )
        return await update_all(self._connection, request)

    async def delete_all(
        self, tasks: task_pb2.TaskFilter, *, dry_run: bool = False, include_children: bool = False
    ) -> task_pb2.BulkUpdateTasksResponse:
        """Deletes the matching tasks that are finished now; see `cancel_all`."""
        request = task_pb2.BulkUpdateTasksRequest(
            action=task_pb2.BULK_ACTION_DELETE,
            filter=tasks,
            dry_run=dry_run,
            include_children=include_children,
        )
        return await update_all(self._connection, request)

"""The rules of the role `caller`: it enqueues tasks of its types, and knows only its own tasks.

Every other task does not exist for it. Unlike a worker, it never adopts a task without an owner.
Children belong to the owner of their flow.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.access.record import Principal
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.declarations import Check
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.tasks.enqueue import unknown_dependency
from gaia_grpc.state.tasks.table import TaskTable


class CallerRules:
    """Judges the commands and queries of callers; rules.py asks it."""

    def __init__(self, tasks: TaskTable) -> None:
        self._tasks = tasks
        self.rules: Mapping[Check, Callable[[Principal, Any], None]] = {
            Check.NEW_TASKS: self._check_new_tasks,
            Check.TASK: self._check_task,
            Check.READS_TASK: self._check_task,
            Check.WATCHES_TASK: self._check_watch,
            Check.CHILDREN: self._check_parent,
        }
        """These replace the rules of the other roles."""

    def _is_foreign(self, principal: Principal, task_id: str) -> bool:
        task = self._tasks.find(task_id)
        return task is not None and task.owner != principal.number

    def _require_own(self, principal: Principal, task_id: str) -> None:
        if self._is_foreign(principal, task_id):
            raise refusal.not_found("task", task_id)

    def _check_new_tasks(self, principal: Principal, body: command_pb2.EnqueueTasks) -> None:
        for position, spec in enumerate(body.tasks):
            if spec.task_type not in principal.task_types:
                raise _denied(
                    f"this caller's token lacks the task type {spec.task_type!r}: an operator can "
                    "change that with `gaia access set`",
                    f"tasks[{position}].task_type",
                )
            for place, name in enumerate(spec.depends_on):
                if self._is_foreign(principal, name):
                    raise unknown_dependency(name, f"tasks[{position}].depends_on[{place}]")

    def _check_task(self, principal: Principal, body: Any) -> None:
        self._require_own(principal, body.task_id)

    def _check_watch(self, principal: Principal, body: query_pb2.WatchTasksQuery) -> None:
        # Each read of a watch is judged, so an id that no task has yet reveals nothing.
        if not body.filter.task_id:
            raise _denied("a caller watches only one of its own tasks", "task_id")
        self._require_own(principal, body.filter.task_id)

    def _check_parent(self, principal: Principal, body: task_pb2.ListTasksRequest) -> None:
        if not body.parent_task_id:
            raise _denied("a caller lists only the children of its own tasks", "parent_task_id")
        self._require_own(principal, body.parent_task_id)


def _denied(message: str, field: str) -> Refused:
    return refused(refusal.PERMISSION_DENIED, "NOT_YOURS", message, field=field, transient=True)

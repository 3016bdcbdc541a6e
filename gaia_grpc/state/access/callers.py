"""The rules of the role `caller`: it enqueues tasks of its types, and knows only some tasks.

It reads, watches and signals its own tasks and those that it follows. It cancels and depends on
only its own. Every other task does not exist for it. Unlike a worker, it never adopts a task
without an owner. Children belong to the owner of their flow, and are followed with it.

A caller that is removed and added again is another owner. Its earlier idempotency keys add new
tasks, unless it follows their type.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from string.templatelib import Template
from typing import Any

from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.access.record import Principal
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.declarations import Check
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.tasks.enqueue import unknown_dependency
from gaia_grpc.state.tasks.record import Task, task_id_of
from gaia_grpc.state.tasks.table import TaskTable


def is_in_school(task: Task, school_id: str) -> bool:
    """Returns False if a call and a task name different schools."""
    return not school_id or task.school_id in ("", school_id)


@dataclass(slots=True)
class CallerSight:
    """The tasks that one call of a caller reaches. A task that does not exist is not hidden."""

    tasks: TaskTable
    principal: Principal
    school_id: str

    def hides(self, task_id: str) -> bool:
        """Returns whether the caller neither owns nor follows the task."""
        task = self.tasks.find(task_id)
        return task is not None and self.hides_task(task)

    def hides_task(self, task: Task) -> bool:
        return task.owner != self.principal.number and not self._follows(task)

    def is_foreign(self, task_id: str) -> bool:
        """Returns whether the caller does not own the task."""
        task = self.tasks.find(task_id)
        return task is not None and task.owner != self.principal.number

    def _follows(self, task: Task) -> bool:
        if task.task_type in self.principal.follow_types:
            return is_in_school(task, self.school_id)
        parent = self.tasks.find(task_id_of(task.parent)) if task.parent else None
        return parent is not None and self._follows(parent)


def _require_visible(sight: CallerSight, task_id: str) -> None:
    if sight.hides(task_id):
        raise refusal.not_found("task", task_id)


def _check_new_tasks(sight: CallerSight, body: command_pb2.EnqueueTasks) -> None:
    for position, spec in enumerate(body.tasks):
        if spec.task_type not in sight.principal.task_types:
            raise _denied(
                t"this caller's token lacks the task type {spec.task_type!r}: an operator can "
                t"change that with `gaia access set`",
                f"tasks[{position}].task_type",
            )
        for place, name in enumerate(spec.depends_on):
            if sight.is_foreign(name):
                field = f"tasks[{position}].depends_on[{place}]"
                if sight.hides(name):
                    raise unknown_dependency(name, field)
                raise _denied(f"a caller can't depend on {name}, which it only follows", field)


def _check_own(sight: CallerSight, body: Any) -> None:
    _require_visible(sight, body.task_id)
    if sight.is_foreign(body.task_id):
        raise _denied("the task belongs to another principal: this caller follows it", "task_id")


def _check_visible(sight: CallerSight, body: Any) -> None:
    _require_visible(sight, body.task_id)


def _check_watch(sight: CallerSight, body: query_pb2.WatchTasksQuery) -> None:
    # Each read of a watch is judged, so an id that no task has yet reveals nothing.
    if not body.filter.task_id:
        raise _denied("a caller watches only one task at a time", "task_id")
    _require_visible(sight, body.filter.task_id)


def _check_list(sight: CallerSight, body: task_pb2.ListTasksRequest) -> None:
    """The query itself leaves hidden tasks out of a list by key or signal."""
    if not (body.parent_task_id or body.idempotency_key or body.signal):
        text = "a caller lists tasks only by parent or by idempotency key, and waits by signal"
        raise _denied(text, "parent_task_id")
    _require_visible(sight, body.parent_task_id)


def _denied(message: str | Template, field: str) -> Refused:
    return refused(refusal.PERMISSION_DENIED, "NOT_YOURS", message, field=field, transient=True)


CALLER_RULES: Mapping[Check, Callable[[CallerSight, Any], None]] = {
    Check.NEW_TASKS: _check_new_tasks,
    Check.TASK: _check_own,
    Check.SIGNAL: _check_visible,
    Check.READS_TASK: _check_visible,
    Check.WATCHES_TASK: _check_watch,
    Check.LISTS_TASKS: _check_list,
    Check.OWN_KEY: lambda sight, body: None,
}
"""These replace the rules of the other roles."""

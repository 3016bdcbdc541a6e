"""A task as callers see it, with what other tasks and the settings add to its record."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from gaia.task.v1 import task_pb2

from gaia_grpc.state.base.commands import KEPT_OUTPUT_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.causes import error_with_causes
from gaia_grpc.state.tasks.children import Children
from gaia_grpc.state.tasks.optional_fields import TaskExtras
from gaia_grpc.state.tasks.policies import TaskPolicies
from gaia_grpc.state.tasks.record import FAILED, Task


@dataclass(slots=True)
class TaskViews:
    _context: Context
    _tasks: Mapping[int, Task]
    _policies: TaskPolicies
    _extras: TaskExtras
    _children: Children

    def message(
        self, task: Task, *, payload: bool = False, result: bool = False, history_most: int = 0
    ) -> task_pb2.Task:
        """Returns the task as callers see it, with its optional fields."""
        message = task_pb2.Task()
        self.show(task, message)
        if task.state == FAILED:
            message.last_error = error_with_causes(task, self._tasks, self._extras)
        if payload:
            message.payload, message.checkpoint = task.payload, task.checkpoint
            message.MergeFromString(task.headers)
        if result:
            message.result, message.traceback = task.result, task.traceback.decode()
        if history_most:
            message.history.extend(task.events(history_most))
        return message

    def show(self, task: Task, message: task_pb2.Task) -> None:
        """Fills an empty message in its place: a copy would cost as much again."""
        paused_ms = self._context.calendar.paused_ms
        task.show(message, paused_ms)
        if (extra := self._extras.get(task.number)) is not None:
            extra.show(message, paused_ms)
        if task.number in self._children.by_parent:
            message.child_count = len(self._children.current(task))
            message.open_child_count = len(self._children.open_of(task.number))

    def show_granted(self, task: Task, message: task_pb2.Task) -> None:
        """Shows a claimed task to its holder.

        Clients take the length of the claim from its end and `update_time`, so a skip moves both.
        """
        self.show(task, message)
        message.payload, message.checkpoint = task.payload, task.checkpoint
        if task.headers:
            message.MergeFromString(task.headers)
        if self._context.feature_level >= KEPT_OUTPUT_LEVEL:
            message.kept_output_bytes = task.kept_output_bytes
            message.max_output_bytes = self._context.settings.integer("task.max_output_kib") << 10
        if paused_ms := self._context.calendar.paused_ms:
            began_ms = task.claim_expire_ms - self._policies.claim_timeout_ms(task.task_type)
            message.update_time.FromMilliseconds(max(task.update_ms, began_ms + paused_ms))

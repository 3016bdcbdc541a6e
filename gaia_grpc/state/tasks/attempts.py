"""A part of the store: counts the attempts of a task, and resets them."""

from typing import TYPE_CHECKING

from gaia_grpc.state.base.commands import (
    LONG_FLOWS_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.flows.children import WAIT_ENDED
from gaia_grpc.state.tasks.policies import TaskPolicies
from gaia_grpc.state.tasks.record import (
    Task,
)

if TYPE_CHECKING:
    from gaia_grpc.state.tasks.store import TaskStore


class TaskAttempts:
    def __init__(self, context: Context, store: TaskStore, policies: TaskPolicies) -> None:
        self._context, self._store, self._policies = context, store, policies

    def follow_policy(self, task: Task) -> None:
        """Gives a claimed task the retries that its policy has by now."""
        if task.follows_policy:
            self._store.frozen.changing(task.number)
            task.max_retries = self._policies.max_retries(task.task_type)

    def count_attempt(self, task: Task, error: str, error_type: str, traceback: bytes) -> None:
        """Counts a failed attempt."""
        self._store.history.note_error(
            task, error, b"" if self._store.memory.is_overdrawn() else traceback
        )
        task.retry_count += 1
        if self._store.has_rules:
            self._store.totals.failed_attempts += 1
            self._store.type_totals[task.task_type].failed_attempts += 1
        self._store.extras.set_error_type(task.number, error_type)

    def note_accident(self, task: Task) -> None:
        """Lets a new message resume a task that is about to fail; see dialogs.py."""
        self._store.frozen.changing(task.number)
        task.set_rare(is_resumable=True)

    def reset_attempts(self, task: Task) -> None:
        """Gives a requeued task all its retries again, without a deadline and without its age."""
        self.reset_age(task)
        task.retry_count = task.lost_sessions = 0
        self._store.extras.reset(task.number)

    def note_resumed(self, task: Task) -> None:
        if task.rare.news == WAIT_ENDED:
            self.reset_retries(task)

    def reset_retries(self, task: Task) -> None:
        """A flow that has got past a wait has overcome the failures before it."""
        self._store.frozen.changing(task.number)
        if self._context.feature_level >= LONG_FLOWS_LEVEL:  # a replay must see the same attempt
            task.set_rare(waited_retries=max(task.rare.waited_retries, task.retry_count))
        task.retry_count = 0

    def reset_age(self, task: Task) -> None:
        self._store.frozen.changing(task.number)
        task.epoch = self._store.age.first_epoch()

    def note_cancel(self, task: Task, cancel_id: int) -> None:
        """Sets the bulk cancel that ends the task."""
        self._store.frozen.changing(task.number)
        task.set_rare(cancel_id=cancel_id)

    def undo_cancel(self, task: Task) -> None:
        """Like `reset_attempts`, but the task keeps its attempts, its delay and its deadline."""
        self.reset_age(task)
        self._store.extras.rearm(task.number)

    def set_lost_sessions(self, task: Task, count: int) -> None:
        """Sets the losses in a row of a task that is not pending."""
        self._store.frozen.changing(task.number)
        task.lost_sessions = count

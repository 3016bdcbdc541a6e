"""Collects the tasks that an entry changes, and tells their watches at its end."""

from collections.abc import Mapping

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.changes import ChangeLog
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.record import State, Stub, Task, task_id_of


class ChangedTasks:
    def __init__(self, context: Context, tasks: Mapping[int, Task]) -> None:
        self._context = context
        self._tasks = tasks
        self.log = ChangeLog[State, Stub](context)
        self._before: dict[Task, State | None] = {}
        """In the order of their first change, which follows from the entry."""
        self.note = self._before.setdefault
        """Takes a changed task and its former state, which is None for a new one."""

    def end_entry(self) -> list[str]:
        """Returns the ids of the tasks that the entry has removed."""
        if not self._before:
            return []
        index, touch = self._context.index, self._context.touch
        changes: list[tuple[int, int, State | None, State | None, Stub | None]] = []
        removed = []
        touch(topics.TASKS)
        for task, before in self._before.items():
            number = task.number
            touch(topics.task(task_id := task_id_of(number)))
            if number in self._tasks:
                changes.append((index, number, before, task.state, None))
            else:
                changes.append((index, number, before, None, task.stub))
                removed.append(task_id)
        self._before.clear()
        self.log.note_all(changes)
        return removed

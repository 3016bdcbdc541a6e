"""Finds retained tasks: by number, by id, by idempotency key, and in the order of their numbers."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.number_runs import NumberRuns
from gaia_grpc.state.tasks.record import (
    Task,
    task_number_of,
)


class TaskLookup:
    def __init__(self, context: Context) -> None:
        self._context = context
        self.by_number: dict[int, Task] = {}
        self._by_key: dict[tuple[str, str], Task] = {}
        self._numbers_by_key: dict[str, int | list[int]] = {}
        """The tasks with a key, in all scopes. Most keys have one, and a list would cost memory."""
        self._runs = runs = NumberRuns()
        self.set_state = runs.set_state
        self.candidates_after = runs.candidates_after
        self.candidates_before = runs.candidates_before

    def add(self, task: Task) -> None:
        """Adds the newest task."""
        number = task.number
        self.by_number[number] = task
        self._runs.add(number, task.state, task.task_type)
        if (key := task.key) is not None:
            self._by_key[key] = task
            known = self._numbers_by_key.setdefault(key[1], number)
            if known == number:
                return
            if isinstance(known, int):
                self._numbers_by_key[key[1]] = [known, number]
            else:
                known.append(number)

    def remove(self, task: Task) -> None:
        del self.by_number[task.number]
        self._runs.remove(task.number)
        if (key := task.key) is not None:
            del self._by_key[key]
            known = self._numbers_by_key[key[1]]
            if isinstance(known, int):
                del self._numbers_by_key[key[1]]
                return
            del known[bisect_left(known, task.number)]
            if len(known) == 1:
                self._numbers_by_key[key[1]] = known[0]

    def find(self, task_id: str) -> Task | None:
        return self.by_number.get(task_number_of(task_id))

    def existing(self, task_id: str) -> Task:
        """Returns the task. Raises `Refused` (NOT_FOUND)."""
        task = self.by_number.get(task_number_of(task_id))
        if task is not None:
            return task
        if 0 < task_number_of(task_id) <= self._context.calendar.number_floor:
            raise refusal.refused(
                refusal.NOT_FOUND,
                "NOT_FOUND",
                f"no task {task_id}: the id is from before the cluster was restored from a backup, "
                "which may have lacked the task; add it again",
                details={"task_id": task_id, "restored": "true"},
            )
        raise refusal.not_found("task", task_id)

    def numbered(self, number: int) -> Task | None:
        """Returns the task with this number, or None."""
        return self.by_number.get(number)

    def with_key(self, key: tuple[str, str]) -> Task | None:
        """Returns the task of an idempotency key (principal, key), or None."""
        return self._by_key.get(key)

    def numbers_with_key(self, key: str) -> Sequence[int]:
        """Returns the tasks with this key, of all principals, schools and parents, ascending."""
        known = self._numbers_by_key.get(key, ())
        return (known,) if isinstance(known, int) else known

    def after(self, number: int) -> Iterator[Task]:
        """Yields the tasks with higher numbers, ascending."""
        return filter(None, map(self.by_number.get, self._runs.candidates_after(number)))

    def before(self, number: int) -> Iterator[Task]:
        """Yields the tasks with lower numbers, descending."""
        return filter(None, map(self.by_number.get, self._runs.candidates_before(number)))

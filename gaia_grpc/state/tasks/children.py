"""The children of each task. This index follows from the tasks, so it is in no snapshot.

A parent needs its children until it is completed, dropped or requeued from the start. A child has
no dependencies, so tasks never need each other in a cycle.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Mapping
from typing import Final

from gaia_grpc.state.tasks.record import COMPLETED, OPEN_STATES, Task
from gaia_grpc.state.tasks.removable import Removable

MAX_DEPTH: Final = 16
"""Ends a flow that starts itself without end."""


class Children:
    def __init__(self, tasks: Mapping[int, Task], removable: Removable) -> None:
        self._tasks = tasks
        self._removable = removable
        self.by_parent: dict[int, list[int]] = {}
        """Ascending, and never empty. It includes those that a requeue from the start discarded."""
        self.open: dict[int, set[int]] = {}

    def current(self, parent: Task, after: int = 0) -> list[int]:
        """Returns the numbers of the children that were not discarded, ascending."""
        numbers = self.by_parent.get(parent.number, [])
        return numbers[bisect_right(numbers, max(after, parent.children_after)) :]

    def open_of(self, number: int) -> set[int]:
        return self.open.get(number, set())

    def ancestors(self, task: Task) -> Iterator[Task]:
        while (parent := self._tasks.get(task.parent)) is not None:
            yield (task := parent)

    def add(self, child: Task) -> None:
        """Adds the newest task."""
        self.by_parent.setdefault(child.parent, []).append(child.number)
        self.update(child)
        if self._is_needed(child):
            self._removable.hold((child.number,))

    def update(self, child: Task) -> None:
        if child.state in OPEN_STATES:
            self.open.setdefault(child.parent, set()).add(child.number)
        elif numbers := self.open.get(child.parent):
            numbers.discard(child.number)
            if not numbers:
                del self.open[child.parent]

    def remove(self, child: Task) -> None:
        numbers = self.by_parent[child.parent]
        del numbers[bisect_left(numbers, child.number)]
        if not numbers:
            del self.by_parent[child.parent]
        if self._is_needed(child):
            self._removable.release((child.number,))

    def _is_needed(self, child: Task) -> bool:
        parent = self._tasks.get(child.parent)
        return bool(parent and parent.state != COMPLETED and child.number > parent.children_after)

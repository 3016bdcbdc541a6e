"""The children of each task. This index follows from the tasks, so it is in no snapshot.

A parent needs its children until it is completed, dropped or requeued from the start. A child has
no dependencies, so tasks never need each other in a cycle.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator, Mapping
from typing import Final

from gaia_grpc.state.base.commands import WHOLE_FLOWS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.limits.usage import MOST_IN_A_SUM
from gaia_grpc.state.tasks.record import COMPLETED, OPEN_STATES, Task
from gaia_grpc.state.tasks.removable import Removable

MAX_DEPTH: Final = 16
"""Ends a flow that starts itself without end."""
MAX_SUMMED: Final = 20_000
"""Descendants whose cost one read adds up."""


def _count_steps(checkpoint: bytes) -> int:
    """Leaves out the lines that record events. Parsing would take too long for apply."""
    return checkpoint.count(b"\n") - checkpoint.count(b',"value":null,"event":"')


class Children:
    def __init__(
        self,
        context: Context,
        tasks: Mapping[int, Task],
        removable: Removable,
        changing: Callable[[int], None],
    ) -> None:
        """`changing` is called before a task's record in a snapshot changes."""
        self._context = context
        self._changing = changing
        self._tasks = tasks
        self._removable = removable
        self.by_parent: dict[int, list[int]] = {}
        """Ascending, and never empty. It includes those that a requeue from the start discarded."""
        self.open: dict[int, set[int]] = {}
        self.open_work = 0
        """The number of open children that are no waits."""

    def current(self, parent: Task, after: int = 0) -> list[int]:
        """Returns the numbers of the children that were not discarded, ascending."""
        numbers = self.by_parent.get(parent.number, [])
        return numbers[bisect_right(numbers, max(after, parent.rare.children_after)) :]

    def open_of(self, number: int) -> set[int]:
        return self.open.get(number, set())

    def ancestors(self, task: Task) -> Iterator[Task]:
        while (parent := self._tasks.get(task.parent)) is not None:
            yield (task := parent)

    def total_cost_micros(self, task: Task) -> int:
        """Returns the cost of a task and its descendants; 0 if they are too many."""
        numbers, total = [task.number], 0
        for number in numbers:
            numbers.extend(self.by_parent.get(number, ()))
            if len(numbers) - 1 > MAX_SUMMED:
                return 0
            if (share := self._tasks[number].share) is not None:
                total += share.usage.cost_micros + share.reported.cost_micros
        return min(total, MOST_IN_A_SUM)

    def inherit(self, child: Task, parent: Task) -> None:
        """Fills in a child that is not stored yet."""
        child.parent, child.owner, child.school_id = parent.number, parent.owner, parent.school_id
        if self._context.feature_level >= WHOLE_FLOWS_LEVEL:
            child.ancestry = parent.path

    def first_epoch(self, task: Task, current_epoch: int) -> int:
        """Returns the epoch of a task that becomes claimable. A child is as old as its flow."""
        parent = self._tasks.get(task.parent) if task.ancestry else None
        if parent is None or parent.state not in OPEN_STATES or parent.epoch < 0:
            return current_epoch
        return parent.epoch

    def note_checkpoint(self, parent: Task, checkpoint: bytes) -> None:
        """A step that is stored after all children have finished may rest on their outcomes."""
        has_outcomes = parent.number in self.by_parent and parent.number not in self.open
        if not has_outcomes or self._context.feature_level < WHOLE_FLOWS_LEVEL:
            return
        has_steps = checkpoint.startswith(b'{"step":')
        if not has_steps or _count_steps(checkpoint) > _count_steps(parent.checkpoint):
            self._changing(parent.number)
            parent.set_rare(used_children=self.by_parent[parent.number][-1])

    def set_requeue_from(self, parent: Task, number: int) -> None:
        self._changing(parent.number)
        parent.set_rare(requeue_from=number)

    def add(self, child: Task) -> None:
        """Adds the newest task."""
        self.by_parent.setdefault(child.parent, []).append(child.number)
        self.update(child)
        if self.is_needed(child):
            self._removable.hold((child.number,))

    def update(self, child: Task) -> None:
        is_open = child.state in OPEN_STATES
        if not child.is_wait:
            self.open_work += is_open - (child.number in self.open.get(child.parent, ()))
        if is_open:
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
        if self.is_needed(child):
            self._removable.release((child.number,))

    def is_needed(self, child: Task) -> bool:
        parent = self._tasks.get(child.parent)
        return bool(
            parent and parent.state != COMPLETED and child.number > parent.rare.children_after
        )

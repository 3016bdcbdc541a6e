"""Finds the tasks that name a student. It follows from the tasks, so it is in no snapshot."""

from collections.abc import Iterable, Iterator
from heapq import merge
from itertools import takewhile
from typing import Final, NamedTuple

from gaia_grpc.state.base.sorted_keys import SortedKeys
from gaia_grpc.state.tasks.record import Task

AFTER_ALL: Final = 1 << 64
"""No task has this number."""


class Group(NamedTuple):
    """The tasks of a student that belong to one school. A child is in the group of its flow."""

    student_id: str
    school_id: str
    account: str
    """Set only without a `school_id`, since it may then be the id of a school."""


def _key(task: Task) -> tuple[str, str, str, int]:
    return task.rare.student_id, task.school_id, "" if task.school_id else task.school, task.number


class StudentIndex:
    """One sorted collection, since most students have too few tasks for one of their own."""

    def __init__(self) -> None:
        self._keys = SortedKeys[tuple[str, str, str, int]]()
        self.by_type: dict[str, int] = {}
        """The number of tasks that name any student; never 0."""
        self.unnamed_runs: dict[tuple[str, str], int] = {}
        """By schedule and type, the number of its tasks that name none; never 0."""

    def count_unnamed_run(self, task: Task, change: int) -> None:
        key = task.schedule, task.task_type
        if count := self.unnamed_runs.pop(key, 0) + change:
            self.unnamed_runs[key] = count

    def add(self, task: Task) -> None:
        self._keys.add(_key(task))
        self.by_type[task.task_type] = self.by_type.get(task.task_type, 0) + 1

    def remove(self, task: Task) -> None:
        self._keys.remove(_key(task))
        self.by_type[task.task_type] -= 1
        if not self.by_type[task.task_type]:
            del self.by_type[task.task_type]

    def groups_of(self, student_id: str) -> list[Group]:
        """Returns the groups that have tasks, sorted."""
        groups, start = [], (student_id, "", "", 0)
        while (key := next(self._keys.after(start), None)) and key[0] == student_id:
            groups.append(group := Group(*key[:3]))
            start = (*group, AFTER_ALL)
        return groups

    def numbers(
        self, groups: Iterable[Group], start: int = 0, *, descending: bool = False
    ) -> Iterator[int]:
        """Yields the numbers that follow `start`. No task may be added or removed meanwhile."""
        return merge(*[self._of(each, start, descending) for each in groups], reverse=descending)

    def _of(self, group: Group, start: int, descending: bool) -> Iterator[int]:
        keys = (self._keys.before if descending else self._keys.after)((*group, start))
        return (key[3] for key in takewhile(lambda key: key[:3] == group, keys))

    def count(self, group: Group) -> int:
        return self._keys.count_between((*group, 0), (*group, AFTER_ALL))

    def newest(self, group: Group) -> int:
        """Returns the highest number of a group; 0 if it has no tasks."""
        return next(self._of(group, AFTER_ALL, True), 0)

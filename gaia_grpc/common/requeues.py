"""Finds the dead letters that may be requeued at once, so that their writes share commits."""

from collections.abc import Iterator, Sequence
from typing import Final

lazy from gaia.task.v1 import task_pb2

REQUEUED_AT_ONCE: Final = 200


def independent_groups(tasks: Sequence[task_pb2.Task]) -> Iterator[list[str]]:
    """Takes tasks in the order of their ids, and yields groups of ids.

    A task comes in a later group than its parent and its dependencies, whose requeue decides its
    own. Only such a task is overtaken. It gets its place in the queue from those anyway.
    """
    for start in range(0, len(tasks), REQUEUED_AT_ONCE):
        depths: dict[str, int] = {}
        groups: dict[int, list[str]] = {}
        for task in tasks[start : start + REQUEUED_AT_ONCE]:
            depth = 1 + max(depths.get(each, 0) for each in (task.parent_task_id, *task.depends_on))
            depths[task.task_id] = depth
            groups.setdefault(depth, []).append(task.task_id)
        yield from groups.values()

"""Bounds the bytes and the number of tasks, from feature level 26 on.

Finished tasks make room in the order in which they finished, whatever their retention. Two rules
change that order:

- A task that finished within `RESULT_GRACE_MS` stays, since its caller is about to read the result.
  New tasks are refused meanwhile, and their callers retry.
- Dead letters go last. But if they take over half of the bound, they go before new tasks are
  refused or new results are dropped.

A worker's report is never refused. So results may exceed the bound by `OVERDRAFT_SHARE`, and so may
the errors, checkpoints and output of open tasks. Beyond that the grace ends, and errors are cut.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import MEMORY_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.counts import TaskCounts
from gaia_grpc.state.tasks.lazy_heap import LazyHeap
from gaia_grpc.state.tasks.record import FAILED, FINISHED_STATES, Event, State, Task

SETTING: Final = "task.max_mib"
TASK_BYTES: Final = 600
"""A task without its content, with its entries in all indexes."""
KEY_BYTES: Final = 300
EVENT_BYTES: Final = 150
DEPENDENCY_BYTES: Final = 100
RESULT_GRACE_MS: Final = 10_000
OVERDRAFT_SHARE: Final = 4
"""One part in so many."""
CUT_ERROR_CHARACTERS: Final = 100
CUT_HISTORY_EVENTS: Final = 4
DROPS_PER_FINISH: Final = 10
"""For task.max_finished. An entry may finish 1,000 tasks."""
MAX_DROPS: Final = 2_000
"""For one call. So many of the smallest tasks make room for a result of 1 MiB."""
DROP_US: Final = 8
_NUMBER_BITS: Final = 64


def text_bytes(text: str) -> int:
    """Python needs up to 4 bytes for each character of a string that is not ASCII."""
    return len(text) if text.isascii() else 4 * len(text)


def event_bytes(event: Event) -> int:
    return EVENT_BYTES + text_bytes(event[4]) if event[4] else EVENT_BYTES


def new_task_bytes(payload_bytes: int, key: str | None, dependencies: int) -> int:
    key_bytes = 0 if key is None else KEY_BYTES + text_bytes(key)
    return TASK_BYTES + payload_bytes + key_bytes + dependencies * DEPENDENCY_BYTES


def task_bytes(task: Task, dependencies: int) -> int:
    """Measures a task of a snapshot. The store keeps the same sum up to date with each change."""
    return (
        new_task_bytes(len(task.payload), task.key[1] if task.key else None, dependencies)
        + len(task.result)
        + len(task.checkpoint)
        + len(task.output or b"")
        + text_bytes(task.last_error)
        + sum(map(event_bytes, task.history or ()))
    )


class FinishOrder:
    """Either the dead letters or the other finished tasks, oldest first. It is no state."""

    def __init__(self, tasks: Mapping[int, Task], *, dead: bool) -> None:
        self._tasks = tasks
        self._states = [state for state in FINISHED_STATES if (state == FAILED) == dead]
        self._heap = LazyHeap()

    def add(self, task: Task) -> None:
        self._heap.add(task.update_ms << _NUMBER_BITS | task.number)

    def remove_one(self) -> None:
        """Notes that a task was dropped or requeued."""
        self._heap.leave(self._is_live)

    def first(self) -> Task | None:
        key = self._heap.first(self._is_live)
        return None if key is None else self._task_of(key)

    def _task_of(self, key: int) -> Task | None:
        return self._tasks.get(key & ((1 << _NUMBER_BITS) - 1))

    def _is_live(self, key: int) -> bool:
        task = self._task_of(key)
        is_finished = task is not None and task.state in self._states
        return is_finished and task is not None and task.update_ms == key >> _NUMBER_BITS


class TaskMemory:
    """Decides which finished tasks go, and which new content is refused."""

    def __init__(
        self,
        context: Context,
        tasks: Mapping[int, Task],
        counts: TaskCounts,
        drop: Callable[[Task], None],
    ) -> None:
        self._context = context
        self._counts = counts
        self._drop = drop
        self._dead = FinishOrder(tasks, dead=True)
        self._others = FinishOrder(tasks, dead=False)

    def order_of(self, state: State) -> FinishOrder:
        return self._dead if state == FAILED else self._others

    @property
    def is_bounded(self) -> bool:
        return self._context.feature_level >= MEMORY_LEVEL

    @property
    def _bound(self) -> int:
        return self._context.settings.integer(SETTING) << 20

    def is_overdrawn(self, more_bytes: int = 0) -> bool:
        """Returns whether the open tasks have used up their overdraft."""
        bound = self._bound
        is_beyond = self._counts.open_bytes + more_bytes > bound + bound // OVERDRAFT_SHARE
        return is_beyond and self.is_bounded

    def admit(self, size_bytes: int) -> None:
        """Makes room for new tasks, or raises `Refused`."""
        counts, bound = self._counts, self._bound
        if counts.total_bytes + size_bytes <= bound or not size_bytes or not self.is_bounded:
            return
        if size_bytes > bound:
            raise self._full("this call alone needs more: send fewer tasks", retry_after_ms=0)
        if counts.open_bytes + size_bytes > bound:
            raise self._full("unfinished tasks fill it")
        if not self._drop_down_to(bound - size_bytes, grace=True):
            raise self._full("it is full, and finished tasks make room within seconds")

    def admit_growth(self, growth_bytes: int, what: str) -> None:
        """Raises `Refused` if a checkpoint or output has no room."""
        if growth_bytes > 0 and self.is_overdrawn(growth_bytes):
            raise self._full(f"unfinished tasks fill it, so the {what} was not stored")

    def trim(self) -> None:
        """Drops finished tasks after a task has finished or grown."""
        counts, bound = self._counts, self._bound
        max_finished = self._context.settings.integer("task.max_finished")
        for _ in range(min(counts.finished - max_finished, DROPS_PER_FINISH)):
            self._drop_next(dead_prevail=2 * counts[FAILED] > max_finished, grace=False)
        if counts.total_bytes > bound and not self._drop_down_to(bound, grace=True):
            limit = max(bound, counts.open_bytes) + bound // OVERDRAFT_SHARE
            self._drop_down_to(limit, grace=False)

    def _drop_down_to(self, size_bytes: int, *, grace: bool) -> bool:
        counts, half = self._counts, self._bound // 2
        for _ in range(MAX_DROPS):
            if counts.total_bytes <= size_bytes:
                break
            if not self._drop_next(dead_prevail=counts.size_bytes[FAILED] > half, grace=grace):
                break
        return counts.total_bytes <= size_bytes

    def _drop_next(self, *, dead_prevail: bool, grace: bool) -> bool:
        young_after_ms = self._context.now_ms - RESULT_GRACE_MS
        task = self._others.first()
        if task is None or (dead_prevail and task.update_ms > young_after_ms):
            task = self._dead.first()
        if task is None or (grace and task.update_ms > young_after_ms):
            return False
        self._context.work.spent_us += DROP_US
        self._drop(task)
        return True

    def _full(self, cause: str, retry_after_ms: int = 1_000) -> refusal.Refused:
        return refusal.refused(
            refusal.RESOURCE_EXHAUSTED,
            "QUEUE_FULL",
            f"tasks may use {self._bound >> 20} MiB of memory ({SETTING}); {cause}",
            details={"setting": SETTING},
            retry_after_ms=retry_after_ms,
        )

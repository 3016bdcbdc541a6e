"""The counters and times of each task type, for monitoring.

They outlive the tasks, so that a type that runs once a night keeps its series. A type that loses
its place is dropped: added to `OTHER_TYPES`, its whole past would look like a sudden increase.
Times are in work time, since a sum could not give back a wrong skip of log time.
"""

from bisect import bisect_left
from collections.abc import Iterable
from dataclasses import asdict, dataclass, field
from typing import Final

from gaia.command.v1.snapshot_pb2 import TaskTypeTotals

from gaia_grpc.common.histogram import TASK_BOUNDS_MS
from gaia_grpc.state.base.commands import TYPE_TOTALS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.limits.usage import MOST_IN_A_SUM
from gaia_grpc.state.tasks.counts import TaskCounts

MOST_TYPES: Final = 50
OTHER_TYPES: Final = "*"
"""Stands for all types that have no place of their own. It is no valid type."""


def _no_times() -> list[int]:
    return [0] * (len(TASK_BOUNDS_MS) + 1)


@dataclass(slots=True)
class Totals:
    """The fields of a `TaskTypeTotals`."""

    task_type: str
    completed: int = 0
    failed_attempts: int = 0
    dead_letters: int = 0
    cost_micros: int = 0
    queue_ms: int = 0
    queue_counts: list[int] = field(default_factory=_no_times)
    work_ms: int = 0
    work_counts: list[int] = field(default_factory=_no_times)

    def message(self) -> TaskTypeTotals:
        fields = asdict(self)
        for name in ("cost_micros", "queue_ms", "work_ms"):
            fields[name] = min(fields[name], MOST_IN_A_SUM)
        return TaskTypeTotals(**fields)


class TypeTotals(dict[str, Totals]):
    """Any type can be looked up. As a dictionary, it costs the usual case no call."""

    def __init__(self, context: Context, counts: TaskCounts) -> None:
        self._context = context
        self._counts = counts
        self._unstored = Totals("")

    def __missing__(self, task_type: str) -> Totals:
        if self._context.feature_level < TYPE_TOTALS_LEVEL:
            return self._unstored
        if len(self) - (OTHER_TYPES in self) >= MOST_TYPES:
            if unused := self._counts.without_tasks(self.keys() - {OTHER_TYPES}):
                del self[min(unused)]
            else:
                task_type = OTHER_TYPES
        if task_type not in self:
            self[task_type] = Totals(task_type)
        return self[task_type]

    def add_queue_time(self, task_type: str, length_ms: int) -> None:
        totals = self[task_type]
        totals.queue_ms += length_ms
        totals.queue_counts[bisect_left(TASK_BOUNDS_MS, length_ms)] += 1

    def add_work_time(self, task_type: str, length_ms: int) -> None:
        totals = self[task_type]
        totals.work_ms += length_ms
        totals.work_counts[bisect_left(TASK_BOUNDS_MS, length_ms)] += 1

    def messages(self) -> list[TaskTypeTotals]:
        return [self[name].message() for name in sorted(self)]

    def restore(self, records: Iterable[TaskTypeTotals]) -> None:
        for each in records:
            self[each.task_type] = Totals(
                each.task_type,
                each.completed,
                each.failed_attempts,
                each.dead_letters,
                each.cost_micros,
                each.queue_ms,
                each.queue_counts[:],
                each.work_ms,
                each.work_counts[:],
            )

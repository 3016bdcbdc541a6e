"""The output that a task keeps from its ended rounds. It always goes from the front, by rounds.

It goes to leave room for the next round (rounds.py), in a full queue (memory.py), and when it is as
old as the retention of its type. A writer's offset does not count dropped bytes, so a claimed task
keeps them until its claim ends. A finished task keeps them as long as it is kept itself.

The indexes and timers follow from the tasks and the retentions, so they are in no snapshot.
"""

from collections.abc import Callable, Mapping
from typing import Final

from gaia_grpc.state.base.commands import LONG_LIFE_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.sorted_keys import SortedKeys
from gaia_grpc.state.base.sweep import STEP_MS
from gaia_grpc.state.base.timers import Timer
from gaia_grpc.state.tasks.counts import TaskCounts
from gaia_grpc.state.tasks.policies import TaskPolicies
from gaia_grpc.state.tasks.record import BLOCKED, PENDING, SCHEDULED, RoundEnd, Task
from gaia_grpc.state.tasks.removable import AgeOrder

TIMER: Final = "task.earlier_output"
PERIODS: Final = 8
"""Of a retention. The rounds that end within one period expire together, with the last of them."""
MOST_ENDS: Final = 2 * PERIODS
"""Only a change of the retention can lead to so many."""
TASKS_PER_TIMER: Final = 100
DROP_US: Final = 20
_WAITING: Final = (PENDING, SCHEDULED, BLOCKED)


class EarlierOutput:
    """All times are work times."""

    def __init__(
        self,
        context: Context,
        tasks: Mapping[int, Task],
        policies: TaskPolicies,
        counts: TaskCounts,
        changing: Callable[[int], None],
    ) -> None:
        self._context = context
        self._tasks = tasks
        self._policies = policies
        self._counts = counts
        self._changing = changing
        self._idle = AgeOrder(tasks)
        self.size_bytes = 0
        """Of the tasks that are neither claimed nor finished."""
        self._by_type: dict[str, SortedKeys[tuple[int, int]]] = {}
        """(time of the first end, number) of these tasks."""
        self._timers: dict[str, tuple[int, Timer]] = {}
        context.timers.register(TIMER, self._expire, work_time=True)
        policies.on_change = self._set_timer

    def end_round(self, task: Task, drop_bytes: int) -> None:
        """Drops so many bytes of a claimed task, and lets each later attempt keep the others."""
        self._changing(task.number)
        size_bytes = len(task.output or b"")
        if self._context.feature_level >= LONG_LIFE_LEVEL:
            drop_bytes = max(drop_bytes, self._expired_bytes(task))
            task.set_rare(round_ends=self._with_new_end(task, size_bytes))
        task.kept_output_bytes = size_bytes
        task.set_rare(earlier_output_bytes=size_bytes)
        self._drop(task, drop_bytes)

    def evict_longest_idle(self) -> None:
        if (task := self._idle.first()) is not None:
            self._drop_waiting(task, task.rare.earlier_output_bytes)

    def _with_new_end(self, task: Task, size_bytes: int) -> tuple[RoundEnd, ...]:
        now_ms = self._context.work_ms
        ends = [(min(time_ms, now_ms), offset) for time_ms, offset in _ends(task)]
        if size_bytes == task.rare.earlier_output_bytes:
            return tuple(ends)
        period_ms = self._policies.retention_ms(task.task_type) // PERIODS
        if ends and (ends[-1][0] // period_ms == now_ms // period_ms or len(ends) == MOST_ENDS):
            ends.pop()
        return (*ends, (now_ms, task.rare.dropped_output_bytes + size_bytes))

    def _expired_bytes(self, task: Task) -> int:
        last_ms = self._context.work_ms - self._policies.retention_ms(task.task_type)
        offsets = [offset for time_ms, offset in _ends(task) if time_ms <= last_ms]
        return offsets[-1] - task.rare.dropped_output_bytes if offsets else 0

    def _drop_waiting(self, task: Task, size_bytes: int) -> None:
        self._context.work.spent_us += DROP_US
        self._changing(task.number)
        self.leave(task)
        self._drop(task, size_bytes)
        self.enter(task)

    def _drop(self, task: Task, size_bytes: int) -> None:
        if size_bytes and task.output:
            rare = task.rare
            dropped_bytes = rare.dropped_output_bytes + size_bytes
            self._counts.resize(task, -size_bytes)
            task.output = task.output[size_bytes:] or None
            task.kept_output_bytes -= size_bytes
            task.set_rare(
                earlier_output_bytes=rare.earlier_output_bytes - size_bytes,
                dropped_output_bytes=dropped_bytes,
                round_ends=tuple([each for each in rare.round_ends if each[1] > dropped_bytes]),
            )

    # --- indexes

    def enter(self, task: Task) -> None:
        """Indexes a task in its new state."""
        if task.rare.earlier_output_bytes and task.state in _WAITING:
            self._idle.add(task)
            self.size_bytes += task.rare.earlier_output_bytes
            self._by_type.setdefault(task.task_type, SortedKeys()).add(_expiry_key(task))
            self._set_timer(task.task_type)

    def leave(self, task: Task) -> None:
        """Must be called before the task's state changes."""
        if task.rare.earlier_output_bytes and task.state in _WAITING:
            self._idle.remove(task)
            self.size_bytes -= task.rare.earlier_output_bytes
            of_type = self._by_type[task.task_type]
            of_type.remove(_expiry_key(task))
            if of_type.first() is None:
                del self._by_type[task.task_type]
            self._set_timer(task.task_type)

    # --- a timer for each type

    def set_timers(self) -> None:
        """Must be called when the feature level or task.retention has changed, and after a load."""
        for task_type in sorted(self._by_type):
            self._set_timer(task_type)

    def _first_of(self, task_type: str) -> tuple[int, int] | None:
        """Returns the first time of expiry, and the number of its task."""
        of_type = self._by_type.get(task_type)
        if of_type is None or (first := of_type.first()) is None:
            return None
        return first[0] + self._policies.retention_ms(task_type), first[1]

    def _set_timer(self, task_type: str) -> None:
        if self._context.feature_level < LONG_LIFE_LEVEL:
            return
        first, timers = self._first_of(task_type), self._context.timers
        due_ms = None if first is None else -(-first[0] // STEP_MS) * STEP_MS
        if (current := self._timers.get(task_type)) is not None:
            if current[0] == due_ms:
                return
            timers.cancel(self._timers.pop(task_type)[1])
        if due_ms is not None:
            self._timers[task_type] = due_ms, timers.schedule(due_ms, TIMER, task_type)

    def _expire(self, key: int | str) -> None:
        task_type = str(key)
        del self._timers[task_type]
        for _ in range(TASKS_PER_TIMER):
            if (first := self._first_of(task_type)) is None or first[0] > self._context.work_ms:
                break
            task = self._tasks[first[1]]
            self._drop_waiting(task, self._expired_bytes(task))
        self._set_timer(task_type)


def _ends(task: Task) -> tuple[RoundEnd, ...]:
    """Level 32 has only noted a log time. With it, the output may last longer, but not shorter."""
    rare = task.rare
    if rare.round_ends or not rare.earlier_output_bytes:
        return rare.round_ends
    return ((rare.round_ms, rare.dropped_output_bytes + rare.earlier_output_bytes),)


def _expiry_key(task: Task) -> tuple[int, int]:
    return _ends(task)[0][0], task.number

"""How many tasks are in each state, in all and by type."""

from __future__ import annotations

from operator import itemgetter

from gaia_grpc.state.tasks.record import FINISHED_STATES, OPEN_STATES, State, Task

_FINISHED, _OPEN = itemgetter(*FINISHED_STATES), itemgetter(*OPEN_STATES)


class TaskCounts:
    """Updated with each change of a task, so that a question costs the same for any number."""

    def __init__(self) -> None:
        self._all: dict[State, int] = dict.fromkeys((*OPEN_STATES, *FINISHED_STATES), 0)
        self._by_type: dict[str, dict[State, int]] = {}

    def __getitem__(self, state: State) -> int:
        """Returns the number of all tasks in a state."""
        return self._all[state]

    @property
    def finished(self) -> int:
        """The number of finished tasks that are retained."""
        return sum(_FINISHED(self._all))

    @property
    def open(self) -> int:
        """The number of tasks that are not finished."""
        return sum(_OPEN(self._all))

    def enter(self, task: Task, state: State) -> None:
        """Counts a task that comes into a state."""
        self._all[state] += 1
        counts = self._by_type.setdefault(task.task_type, {})
        counts[state] = counts.get(state, 0) + 1

    def leave(self, task: Task, state: State) -> None:
        """Counts a task that leaves a state."""
        self._all[state] -= 1
        counts = self._by_type[task.task_type]
        counts[state] -= 1
        if not counts[state]:
            del counts[state]
            if not counts:
                del self._by_type[task.task_type]

    def types(self) -> list[str]:
        """Returns all types that have tasks, sorted."""
        return sorted(self._by_type)

    def of_type(self, task_type: str, state: State) -> int:
        """Returns the number of tasks of a type in a state."""
        return self._by_type.get(task_type, {}).get(state, 0)

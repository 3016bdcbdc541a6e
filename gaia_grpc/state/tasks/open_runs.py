"""The unfinished tasks of each schedule, also triggered and requeued ones. It is no state."""

from collections.abc import Callable

from gaia_grpc.state.tasks.record import OPEN_STATES, Task, task_id_of


class OpenRuns:
    def __init__(self) -> None:
        self.on_idle: Callable[[str], None] = lambda schedule: None
        """Called when the last unfinished task of a schedule finishes."""
        self._numbers: dict[str, set[int]] = {}

    def update(self, task: Task) -> None:
        """Follows the state of a task that a schedule has created."""
        if task.state in OPEN_STATES:
            self._numbers.setdefault(task.schedule, set()).add(task.number)
        elif numbers := self._numbers.get(task.schedule):
            numbers.discard(task.number)
            if not numbers:
                del self._numbers[task.schedule]
                self.on_idle(task.schedule)

    def oldest_id(self, schedule: str) -> str:
        """Returns "" if all its tasks have finished."""
        numbers = self._numbers.get(schedule)
        return task_id_of(min(numbers)) if numbers else ""

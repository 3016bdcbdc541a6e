"""Tasks that no worker's code fits. This is a part of the store.

Only a worker can tell whether its code fits, so a held task is offered again after each delay. Its
hold lasts until an attempt ends in another way.

The first delay is 1 s, and each further one is twice as long, up to a minute.
"""

from collections.abc import Callable
from typing import Final

from gaia_grpc.state.tasks.counts import TaskCounts
from gaia_grpc.state.tasks.memory import text_bytes
from gaia_grpc.state.tasks.record import PENDING, SCHEDULED, Task

FIRST_DELAY_MS: Final = 1_000
LONGEST_DELAY_MS: Final = 60_000
BATCH_MS: Final = 10_000


def hold_reason_of(task: Task) -> str:
    """Returns why the task is held. One that is claimed is not, since this worker may fit."""
    return task.rare.hold_reason if task.state in (PENDING, SCHEDULED) else ""


def next_delay_ms(task: Task) -> int:
    return min(2 * task.rare.hold_delay_ms or FIRST_DELAY_MS, LONGEST_DELAY_MS)


def batched_delay_ms(delay_ms: int, now_ms: int) -> int:
    """Ends a long delay a little early, together with those of other held tasks.

    Their claims and releases then share requests and log entries. One batch for the whole minute
    would keep the workers from other tasks for seconds.
    """
    return delay_ms - (now_ms + delay_ms) % BATCH_MS if delay_ms == LONGEST_DELAY_MS else delay_ms


class Holds:
    def __init__(self, counts: TaskCounts, changing: Callable[[int], None]) -> None:
        """`changing` is called before a task's record in a snapshot changes."""
        self._counts = counts
        self._changing = changing
        self.by_type: dict[str, set[int]] = {}
        """The numbers of the held tasks; never empty. It follows from the tasks."""

    def put(self, task: Task, reason: str, delay_ms: int, signal: str = "") -> None:
        self._changing(task.number)
        self._counts.resize(task, text_bytes(reason) - text_bytes(task.rare.hold_reason))
        task.set_rare(hold_reason=reason, hold_delay_ms=delay_ms, unfit_signal=signal)

    def end(self, task: Task) -> None:
        self.put(task, "", 0)
        self.update(task)

    def update(self, task: Task) -> None:
        """Notes the state of a task that has a reason, or has just lost it."""
        numbers = self.by_type.setdefault(task.task_type, set())
        (numbers.add if hold_reason_of(task) else numbers.discard)(task.number)
        if not numbers:
            del self.by_type[task.task_type]

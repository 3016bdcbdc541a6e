"""The events and the last error of each task. Both are cut when the queue is overdrawn."""

from dataclasses import dataclass

from gaia.task.v1 import task_pb2

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import FrozenInOrder
from gaia_grpc.state.tasks.counts import TaskCounts
from gaia_grpc.state.tasks.flows.children import Children
from gaia_grpc.state.tasks.memory import (
    CUT_ERROR_CHARACTERS,
    CUT_HISTORY_EVENTS,
    EVENT_BYTES,
    TaskMemory,
    event_bytes,
    text_bytes,
)
from gaia_grpc.state.tasks.record import (
    CLAIM_EVENTS,
    Event,
    EventKind,
    Task,
)

EVENT_US = 25
"""Cost of a new task, and of each later event with the change that it records."""


@dataclass(slots=True)
class TaskHistory:
    _context: Context
    _counts: TaskCounts
    _memory: TaskMemory
    _frozen: FrozenInOrder[Task]
    _children: Children

    def record(self, task: Task, kind: EventKind, error: str = "", error_type: str = "") -> None:
        """Adds an event to the task's history, which keeps the last task.max_history."""
        if self._frozen.is_active:
            self._frozen.changing(task.number)
        context = self._context
        context.work.spent_us += EVENT_US
        error = error and self.fitted(error)
        if kind in CLAIM_EVENTS:
            event: Event = (kind, context.now_ms, task.session_id, task.claim_token, error)
        else:
            event = (kind, context.now_ms, "", 0, error)
        if error_type:
            event = (*event[:5], error_type)
        change_bytes = event_bytes(event) if error else EVENT_BYTES
        if (history := task.history) is None:
            task.history = [event]
        else:
            kept, most = len(history), context.settings.integer("task.max_history")
            if CUT_HISTORY_EVENTS <= kept < most and self._memory.is_overdrawn():
                most = kept
            history.append(event)
            if kept >= most:
                change_bytes -= sum(map(event_bytes, history[:-most]))
                del history[:-most]
        self._counts.resize(task, change_bytes)

    def forget_attempt(self, task: Task) -> None:
        """Removes the events of the last attempt, and of the delay before it."""
        self._frozen.changing(task.number)
        events, available = task.history, task_pb2.TASK_EVENT_KIND_AVAILABLE
        while events and (events[-1][3] == task.claim_token or events[-1][0] == available):
            self._counts.resize(task, -event_bytes(events.pop()))

    def note_error(self, task: Task, error: str, traceback: bytes = b"") -> None:
        """Sets the last error, or the reason of a cancellation."""
        self._frozen.changing(task.number)
        error = self.fitted(error)
        self._counts.resize(task, text_bytes(error) - text_bytes(task.last_error))
        self._counts.resize(task, len(traceback) - len(task.rare.traceback))
        task.last_error = error
        self._children.note_raised(task, ())
        if traceback != task.rare.traceback:
            task.set_rare(traceback=traceback)

    def fitted(self, error: str) -> str:
        is_long = len(error) > CUT_ERROR_CHARACTERS
        return error[:CUT_ERROR_CHARACTERS] if is_long and self._memory.is_overdrawn() else error

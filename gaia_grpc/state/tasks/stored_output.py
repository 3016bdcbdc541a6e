"""Changes the output of a task. output.py decides which change a write makes."""

from collections.abc import Callable
from dataclasses import dataclass

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import CONVERSATION_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.counts import TaskCounts
from gaia_grpc.state.tasks.memory import TaskMemory
from gaia_grpc.state.tasks.record import Task


@dataclass(slots=True)
class StoredOutput:
    _context: Context
    _counts: TaskCounts
    _memory: TaskMemory
    _changing: Callable[[int], None]

    def append_output(self, task: Task, data: bytes) -> None:
        """Adds to the output of a claimed task. That is no event, and wakes only its readers."""
        self._changing(task.number)
        task.output = task.output or bytearray()
        task.output += data
        self._counts.resize(task, len(data))
        self._context.touch(topics.task_output(task.task_id))
        self._memory.trim()

    def continue_output(self, task: Task) -> None:
        """Lets the later attempts of a task that waits continue its output; see output.py."""
        if not task.rare.output_token and self._context.feature_level >= CONVERSATION_LEVEL:
            self._changing(task.number)
            task.set_rare(output_token=task.claim_token)

    def confirm_output(self, task: Task, size_bytes: int) -> None:
        """Notes that the attempt has repeated so many bytes of the earlier output."""
        self._changing(task.number)
        task.set_rare(unconfirmed_bytes=task.rare.unconfirmed_bytes - size_bytes)

    def discard_unconfirmed_output(self, task: Task) -> None:
        """Readers then begin again."""
        if task.rare.unconfirmed_bytes and task.output:
            self._changing(task.number)
            self._counts.resize(task, -task.rare.unconfirmed_bytes)
            task.output = task.output[: task.written_bytes] or None
            task.set_rare(unconfirmed_bytes=0, output_token=task.claim_token)
            self._context.touch(topics.task_output(task.task_id))

    def truncate_output(self, task: Task) -> None:
        """Discards the output that was not kept with the checkpoint."""
        if task.output:
            self._changing(task.number)
            self._counts.resize(task, task.kept_output_bytes - len(task.output))
            task.output = task.output[: task.kept_output_bytes] or None

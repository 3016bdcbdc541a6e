"""Finds and erases what users wrote about a task in stored outcomes: its keys, student and errors.

The task's id, state and times stay, so a retry still gets its outcome and applies nothing twice.
"""

from collections.abc import Collection, Container, Iterable, Sequence
from operator import attrgetter
from typing import Final

from gaia.command.v1.command_pb2 import CommandResult, CompletionResults, Refusal, TaskResults
from gaia.task.v1 import task_pb2

TEXT_FIELDS: Final = (
    "idempotency_key",
    "fair_key",
    "account",
    "last_error",
    "last_error_type",
    "student_id",
)
"""No stored outcome has a payload, checkpoint, result or history."""
KEY_REUSED_TEXT: Final = "the idempotency_key came with other content before"
REFERENCE_BYTES: Final = 160
"""The memory of the index for one task in one outcome."""

_texts_of = attrgetter(*TEXT_FIELDS)
_TAGS: Final = frozenset(
    result.SerializeToString()[:1]
    for result in (
        CommandResult(tasks=TaskResults()),
        CommandResult(completions=CompletionResults()),
        CommandResult(refusal=Refusal()),
    )
)
"""The first byte of the outcomes that may have such text. Others need not be parsed."""


class TaskTexts:
    """The keys of the outcomes that have text of each task. It follows from the outcomes."""

    def __init__(self) -> None:
        # Most tasks are in one outcome, and a dict for each would triple the memory.
        self._keys: dict[str, str | dict[str, None]] = {}
        self._in_series: dict[str, tuple[str, ...]] = {}
        """The reverse, for the few outcomes of calls in flight. Others are parsed at their end."""
        self.size_bytes = 0

    def add(self, key: str, task_ids: Collection[str], *, in_series: bool) -> None:
        if in_series and task_ids:
            self._in_series[key] = tuple(task_ids)
        for task_id in task_ids:
            self.size_bytes += REFERENCE_BYTES
            known = self._keys.get(task_id)
            if isinstance(known, dict):
                known[key] = None
            else:
                self._keys[task_id] = key if known is None else {known: None, key: None}

    def leave_series(self, key: str) -> Sequence[str]:
        """Returns the tasks with text in an outcome that has belonged to a series until now."""
        return self._in_series.pop(key, ())

    def remove(self, key: str, task_ids: Iterable[str]) -> None:
        for task_id in task_ids:
            self.size_bytes -= REFERENCE_BYTES
            known = self._keys[task_id]
            if isinstance(known, dict) and len(known) > 1:
                del known[key]
            else:
                del self._keys[task_id]

    def take(self, task_ids: Iterable[str]) -> list[str]:
        """Forgets the tasks; returns the keys of the outcomes that the caller must now clean."""
        keys: list[str] = []
        for task_id in task_ids:
            known = self._keys.pop(task_id, ())
            keys.extend((known,) if isinstance(known, str) else known)
        self.size_bytes -= len(keys) * REFERENCE_BYTES
        keys = sorted(set(keys))
        for key in keys:
            if left := tuple([each for each in self.leave_series(key) if each in self._keys]):
                self._in_series[key] = left
        return keys


def without_texts(outcome: bytes, task_ids: Container[str]) -> bytes:
    """Returns the outcome without the text of these tasks."""
    result = CommandResult.FromString(outcome)
    for task in _tasks_in(result):
        if task.task_id in task_ids:
            for name in TEXT_FIELDS:
                task.ClearField(name)
    if any(task_id in task_ids for task_id in _quoted_in(result)):
        result.refusal.message = KEY_REUSED_TEXT
    return result.SerializeToString(deterministic=True)


def tasks_with_text(outcome: bytes) -> Collection[str]:
    """Returns each task whose text is in the outcome, once."""
    if outcome[:1] not in _TAGS:
        return ()
    result = CommandResult.FromString(outcome)
    if tasks := _tasks_in(result):
        return {task.task_id: None for task in tasks if any(_texts_of(task))}
    return _quoted_in(result)


def _tasks_in(result: CommandResult) -> Sequence[task_pb2.Task]:
    return result.tasks.tasks[:] or [each.task for each in result.completions.outcomes[:]]


def _quoted_in(result: CommandResult) -> Sequence[str]:
    """Returns the task whose idempotency key a refusal quotes, if any."""
    refusal = result.refusal
    if refusal.reason != "IDEMPOTENCY_KEY_REUSED" or refusal.message == KEY_REUSED_TEXT:
        return ()
    return [detail.value for detail in refusal.details if detail.key == "task_id"]

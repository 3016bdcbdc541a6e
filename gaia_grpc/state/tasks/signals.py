"""Sleeps and signals. A wait is a child that stays SCHEDULED until the cluster completes it.

Its result is the signal's value, or empty if its time ran out. Its payload is the name of the
signal that ends it. A signal that comes before its wait adds that wait, and completes it at once.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import PARENT_ENDED, WAIT_TYPE, wait_key
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.tasks.endings import TaskEndings
from gaia_grpc.state.tasks.enqueue import child_scope
from gaia_grpc.state.tasks.record import (
    CANCELLED,
    COMPLETED,
    EARLY_SIGNAL,
    OPEN_STATES,
    SCHEDULED,
    Task,
    state_name,
    task_id_of,
)
from gaia_grpc.state.tasks.store import TaskStore

WOKEN: Final = b"1"
"""The result of a sleep that its signal has ended."""


class TaskSignals:
    def __init__(
        self,
        context: Context,
        store: TaskStore,
        endings: TaskEndings,
        add_children: Callable[[Task, Sequence[command_pb2.TaskSpec]], None],
        claimed: Callable[[str, int, str], Task],
    ) -> None:
        self._context = context
        self._store = store
        self._endings = endings
        self._add_children = add_children
        self._claimed = claimed

    def add_wait(self, body: command_pb2.AddWait) -> command_pb2.CommandResult:
        """Adds the wait unless it exists. A sleep whose signal has come ends at once."""
        parent = self._claimed(body.task_id, body.claim_token, body.session_id)
        sent = self._find(parent, wait_key("", body.signal)) if body.signal else None
        key = wait_key(body.sleep, body.signal)
        wait = self._add(parent, key, body.signal.encode(), body.duration_ms)
        if sent is not None and sent.result and wait.state == SCHEDULED:
            # A sleep that was cancelled with its flow may have ended before the signal came.
            result = WOKEN if sent.update_ms < wait.available_ms else b""
            self._endings.follow_up(self._endings.complete(wait, result, None))
        return command_pb2.CommandResult(done=command_pb2.Done())

    def send(self, body: task_pb2.SendSignalRequest) -> command_pb2.CommandResult:
        """Stores the first value of a signal, and ends the sleeps that name it."""
        parent, key = self._store.existing(body.task_id), wait_key("", body.signal)
        if not body.value:
            raise refusal.invalid("value", "value is empty")
        if parent.is_wait:
            raise refusal.invalid("task_id", "this is a wait: send the signal to its parent")
        wait = self._find(parent, key)
        if wait is not None and wait.result == body.value:
            return _sent(existing=True)
        self._check_first_and_in_time(parent, wait, body.signal)
        self._store.memory.admit_growth(parent, len(body.value), "signal")
        if wait is None or wait.state != SCHEDULED:
            wait = self._add(parent, key, EARLY_SIGNAL, 0)
        self._endings.complete(wait, body.value, None)
        self._end_sleeps(parent, body.signal.encode())
        self._endings.follow_up(None)
        return _sent(existing=False)

    def _check_first_and_in_time(self, parent: Task, wait: Task | None, signal: str) -> None:
        if wait is not None and wait.result:
            message = f"the signal {signal} of task {parent.task_id} has another value already"
            raise refused(refusal.ALREADY_EXISTS, "SIGNAL_ALREADY_SENT", message)
        is_open = parent.state in OPEN_STATES
        if wait is not None:
            # A cancelled wait has no timer, and that of another may be due in a later entry.
            is_over = is_open and wait.available_ms <= self._context.now_ms
            if wait.state == COMPLETED or is_over:
                raise _too_late("SIGNAL_EXPIRED", parent, f"its wait for {signal} has timed out")
            is_suspended = self._store.extras.error_type(wait.number) == PARENT_ENDED
            if is_open and wait.state == CANCELLED and not is_suspended:
                raise _too_late("SIGNAL_EXPIRED", parent, f"its wait for {signal} was cancelled")
        if not is_open:
            raise _too_late("TASK_FINISHED", parent, f"it is {state_name(parent.state)}")

    def _end_sleeps(self, parent: Task, signal: bytes) -> None:
        numbers = sorted(self._store.children.open_of(parent.number))
        for child in filter(None, map(self._store.numbered, numbers)):
            is_current = child.number > parent.rare.children_after
            if child.is_wait and child.payload == signal and is_current:
                self._endings.complete(child, WOKEN, None)

    def _find(self, parent: Task, key: str) -> Task | None:
        child = self._store.with_key((child_scope(parent), key))
        if child is not None and not child.is_wait:
            message = f"the child {child.task_id} has the key {key!r}, which this wait needs"
            raise refused(refusal.ALREADY_EXISTS, "IDEMPOTENCY_KEY_REUSED", message)
        return child

    def _add(self, parent: Task, key: str, payload: bytes, duration_ms: int) -> Task:
        """Returns the new or known wait. One that was cancelled with its flow continues."""
        known = self._find(parent, key)
        spec = command_pb2.TaskSpec(
            task_type=WAIT_TYPE,
            idempotency_key=key,
            payload=payload,
            delay_ms=max(duration_ms, 1),  # without a delay it would be pending
        )
        self._add_children(parent, [spec])
        return known or self._store.existing(task_id_of(self._store.last_number))


def _sent(*, existing: bool) -> command_pb2.CommandResult:
    result = command_pb2.CommandResult()
    result.tasks.existing.append(existing)
    return result


def _too_late(reason: str, parent: Task, cause: str) -> Refused:
    message = f"task {parent.task_id} no longer accepts the signal: {cause}"
    details = {"task_id": parent.task_id, "state": state_name(parent.state)}
    return refused(refusal.FAILED_PRECONDITION, reason, message, details=details)

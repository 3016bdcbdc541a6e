"""Waits for a task. Returns its result, or raises an error that says what to do next."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

from gaia.task.v1 import task_pb2

from gaia_grpc.client.calls._text import counted
from gaia_grpc.client.watches import TaskWatch
from gaia_grpc.errors import (
    NotFoundError,
    TaskCancelledError,
    TaskFailedError,
    TaskNotDoneError,
    TaskOutcomeError,
)

FINISHED = (
    task_pb2.TASK_STATE_COMPLETED,
    task_pb2.TASK_STATE_FAILED,
    task_pb2.TASK_STATE_CANCELLED,
)
GONE = task_pb2.TASK_STATE_UNSPECIFIED
"""State of a task in a watch when the cluster no longer keeps it."""
DEADLINE_TEXT = "the deadline passed"
"""The cluster's `last_error` for a task that was not done in time."""

Get = Callable[[], Awaitable[task_pb2.Task]]
Watch = Callable[[], TaskWatch]


async def finished(get: Get, watch: Watch, task_id: str, timeout: float | None) -> task_pb2.Task:
    """Waits until a task is COMPLETED, FAILED or CANCELLED; returns it with its result.

    The watch, whose peer may be behind, says when to read again. A task that it shows with a result
    needs no read, since COMPLETED is final.

    Raises:
        TaskNotDoneError: the task is still open after `timeout` seconds.
        NotFoundError: it never existed, or the cluster no longer keeps it.
    """
    last: list[task_pb2.Task] = []
    try:
        async with asyncio.timeout(timeout) as limit:
            return await _finished(get, watch, last)
    except TimeoutError as error:
        if not limit.expired():
            raise
        state = state_word(last[0]) if last else "in an unknown state: no peer answered"
        waited_s = round(timeout or 0, 2)
        advice = f"wait again, or ask `gaia tasks explain {task_id}` what it waits for"
        if last and last[0].hold_reason:
            was = "was" if last[0].state == task_pb2.TASK_STATE_CLAIMED else "is"
            advice = f"it {was} held: {last[0].hold_reason}"
        raise TaskNotDoneError(
            f"task {task_id} is not done after {waited_s:g} s (it is {state}): {advice}",
            **_fields(last[0] if last else task_pb2.Task(task_id=task_id)),
        ) from error
    except NotFoundError as error:
        if "restored" in error.metadata:
            raise
        raise NotFoundError(
            f"{error.message}: it never existed, belongs to another caller, or is no longer kept "
            "(task.retention, task.max_finished, task.max_mib)",
            metadata=error.metadata,
        ) from error


async def _finished(get: Get, watch: Watch, last: list[task_pb2.Task]) -> task_pb2.Task:
    while True:
        task = await get()
        _note(last, task)
        if task.state in FINISHED:
            return task
        async with watch() as changes:
            is_shown = False
            async for change in changes:
                seen = change.tasks[:]
                if change.HasField("task"):
                    seen.append(change.task)
                if seen and seen[-1].result:
                    return seen[-1]
                # A peer that is behind reports old states. It may not even know the task yet.
                if any(one.state in FINISHED or one.state == GONE for one in seen):
                    break
                if seen:
                    _note(last, seen[-1])
                is_shown = bool(seen) or (is_shown and change.kind != task_pb2.WATCH_KIND_RESYNC)
                if change.kind == task_pb2.WATCH_KIND_COMPLETE and not is_shown:
                    # No event tells of a task that a restore lost, or that went during a gap.
                    await get()


def _note(last: list[task_pb2.Task], task: task_pb2.Task) -> None:
    """Keeps the reason of a hold during a claim, which may end in the same hold."""
    if last and task.state == task_pb2.TASK_STATE_CLAIMED:
        task.hold_reason = last[0].hold_reason
    last[:] = [task]


def require_type(task: task_pb2.Task, task_type: str) -> task_pb2.Task:
    """Returns the task. One of another type is not found, since its id may come from a user."""
    if task.task_type != task_type:
        raise NotFoundError(f"task {task.task_id} is not of the type {task_type}")
    return task


def result_of(task: task_pb2.Task) -> bytes:
    """Returns the result of a finished task.

    Raises:
        TaskFailedError: the task failed for good.
        TaskCancelledError: somebody cancelled it.
    """
    if task.state == task_pb2.TASK_STATE_COMPLETED:
        return task.result
    raise outcome_error(task)


def outcome_error(task: task_pb2.Task) -> TaskOutcomeError:
    """Returns the error for a finished task without a result."""
    named = f"task {task.task_id} ({task.task_type})"
    again = f"requeue it (tasks.requeue, `gaia tasks requeue {task.task_id}`)"
    if task.state == task_pb2.TASK_STATE_CANCELLED:
        why = f": {task.last_error}" if task.last_error else ""
        return TaskCancelledError(
            f"{named} was cancelled{why}; if you still need it, {again}", **_fields(task)
        )
    kind = f"{task.last_error_type}: " if task.last_error_type else ""
    why = task.last_error.removeprefix(kind) or "no reason was given"
    if task.last_error == DEADLINE_TEXT and not task.claim_token:
        return TaskFailedError(
            f"{named} failed for good: {why}, and no worker had taken it; check that a worker "
            f"takes the type {task.task_type!r} and has room for it, and that it did not wait for "
            f"a delay or another task, then {again}",
            **_fields(task),
        )
    attempts = counted(task.retry_count, "failed attempt")
    # Such an error has its own advice, and a plain requeue would only repeat it.
    advice = "" if "requeue --from-start" in why else f", fix the cause, then {again}"
    error = TaskFailedError(
        f"{named} failed for good after {attempts}: {kind}{why}; see its "
        f"history (`gaia tasks get {task.task_id}`){advice}",
        **_fields(task),
    )
    if task.traceback:
        error.add_note(f"In the worker:\n{task.traceback}")
    return error


def _fields(task: task_pb2.Task) -> dict[str, Any]:
    return {
        "task_id": task.task_id,
        "task_type": task.task_type,
        "state": state_word(task),
        "error_type": task.last_error_type,
        "last_error": task.last_error,
        "retry_count": task.retry_count,
    }


def state_word(task: task_pb2.Task) -> str:
    """Returns the name of the state, or its number if this version does not know it."""
    known = task_pb2.TaskState.values()
    name = task_pb2.TaskState.Name(task.state) if task.state in known else str(task.state)
    return name.removeprefix("TASK_STATE_")

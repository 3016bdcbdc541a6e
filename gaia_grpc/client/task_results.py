"""Waits for a task. Returns its result, or raises an error that says what to do next."""

import asyncio
import math
from contextlib import suppress
from typing import Any

from gaia.common.v1.common_pb2 import CONSISTENCY_LINEARIZABLE, CONSISTENCY_LOCAL
from gaia.task.v1 import task_pb2
from grpc.aio import UnaryUnaryMultiCallable

from gaia_grpc.client.calls._text import counted
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.resources import duration
from gaia_grpc.common.task_parts import HOLD_TYPE
from gaia_grpc.errors import (
    NotFoundError,
    OutcomeUnknownError,
    OverloadedError,
    TaskCancelledError,
    TaskFailedError,
    TaskNotDoneError,
    TaskOutcomeError,
    UnavailableError,
)

FINISHED = (
    task_pb2.TASK_STATE_COMPLETED,
    task_pb2.TASK_STATE_FAILED,
    task_pb2.TASK_STATE_CANCELLED,
)
DEADLINE_TEXT = "the deadline passed"
"""The cluster's `last_error` for a task that was not done in time."""
WAIT_S = 50
"""The wait of one call; proxies end a silent one after a minute. Pings find a frozen peer."""
LAST_WAIT_S = 0.25
"""A wait ends so long before the caller's timeout, whose error can then name the task's state."""
MIN_INTERVAL_S = 0.25
"""Between two calls for one task. A peer that stops responds without waiting."""


async def finished(
    connection: Connection,
    request: task_pb2.GetTaskRequest,
    timeout: float | None,
    known: task_pb2.Task | None = None,
    task_type: str = "",
) -> task_pb2.Task:
    """Waits until a task is COMPLETED, FAILED or CANCELLED; returns it with its result.

    `known` is the task as it was just enqueued. It replaces the first read, which makes sure that a
    peer responds and that the task has this type. From then on, no outage ends the wait.

    Raises:
        TaskNotDoneError: the task is still open after `timeout` seconds.
        NotFoundError: it never existed, or the cluster no longer keeps it.
    """
    task = known if known is not None and known.state not in FINISHED else None
    try:
        async with asyncio.timeout(timeout) as limit:
            if task is None:
                # The caller's timeout, since the connection's would end during an outage.
                task = (await connection.call(_get_task, request, timeout=timeout)).task
                if task_type:
                    require_type(task, task_type)
            end_s, now_s = limit.when() or math.inf, asyncio.get_running_loop().time
            while task.state not in FINISHED:
                next_s = now_s() + MIN_INTERVAL_S
                task = await _next_state(connection, request, end_s) or task
                if task.state not in FINISHED:
                    await asyncio.sleep(next_s - now_s())
            return task
    except TimeoutError as error:
        if not limit.expired():
            raise
        raise _not_done(request.task_id, task, timeout or 0) from error
    except NotFoundError as error:
        if "restored" in error.metadata:
            raise
        raise NotFoundError(
            f"{error.message}: it never existed, belongs to another caller, or is no longer kept "
            "(task.retention, task.max_finished, task.max_mib)",
            metadata=error.metadata,
        ) from error


def _get_task(
    peer: Peer,
) -> UnaryUnaryMultiCallable[task_pb2.GetTaskRequest, task_pb2.GetTaskResponse]:
    return peer.tasks.GetTask


async def _next_state(
    connection: Connection, request: task_pb2.GetTaskRequest, end_s: float
) -> task_pb2.Task | None:
    """A local read spares a round of the log. But its peer may lack the task, or its requeue."""
    request.consistency = CONSISTENCY_LOCAL
    with suppress(NotFoundError):
        task = await _wait_once(connection, request, end_s)
        if (
            task is None
            or task.state == task_pb2.TASK_STATE_COMPLETED
            or task.state not in FINISHED
        ):
            return task
    request.consistency = CONSISTENCY_LINEARIZABLE
    return await _wait_once(connection, request, end_s)


async def _wait_once(
    connection: Connection, request: task_pb2.GetTaskRequest, end_s: float
) -> task_pb2.Task | None:
    """Returns None during an outage."""

    def set_wait(request: task_pb2.GetTaskRequest) -> None:
        if (left_s := max(end_s - asyncio.get_running_loop().time(), 0)) < WAIT_S + LAST_WAIT_S:
            request.wait.CopyFrom(duration(max(left_s - LAST_WAIT_S, left_s / 2)))

    request.wait.seconds = WAIT_S
    try:
        found = await connection.call(
            _get_task,
            request,
            timeout=connection.timeout + WAIT_S,
            attempt_timeout=connection.attempt_timeout + WAIT_S,
            before_attempt=set_wait,
        )
    except UnavailableError, OutcomeUnknownError, OverloadedError:
        connection.require_open()
        return None
    except asyncio.CancelledError:
        if not (own := asyncio.current_task()) or not own.cancelling():
            connection.require_open()  # closing the client cancels its calls
        raise
    return found.task


def _not_done(task_id: str, task: task_pb2.Task | None, timeout_s: float) -> TaskNotDoneError:
    state = state_word(task) if task else "in an unknown state: no peer answered"
    task = task or task_pb2.Task(task_id=task_id)
    advice = f"wait again, or ask `gaia tasks explain {task_id}` what it waits for"
    if task.hold_reason:
        advice = f"it is held: {task.hold_reason}"
    elif task.state == task_pb2.TASK_STATE_CLAIMED:  # the claim may end in the same hold
        earlier = [each for each in task.history if each.claim_token != task.claim_token]
        if earlier and earlier[-1].error_type == HOLD_TYPE:
            advice = f"it was held: {earlier[-1].error}"
    return TaskNotDoneError(
        f"task {task_id} is not done after {round(timeout_s, 2):g} s (it is {state}): {advice}",
        **_fields(task),
    )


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

"""Typed calls of TaskService that claim tasks, or need a claim."""

import asyncio
import contextlib
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from gaia.task.v1 import task_pb2

from gaia_grpc.client._failover._series import OWN_ID
from gaia_grpc.client._failover._waiting import Waiting
from gaia_grpc.client._tasks._usage import Usage, optional_usage
from gaia_grpc.client.calls._arguments import Seconds, checked_api, to_seconds
from gaia_grpc.client.calls._text import clean_name, clean_text
from gaia_grpc.client.resources import duration
from gaia_grpc.client.task_reads import TaskReads
from gaia_grpc.client.task_specs import (
    optional_duration,
)
from gaia_grpc.common.task_parts import (
    MAX_CANCELLED_CHILDREN,
    MAX_RAISED_CHILDREN,
    MAX_TRACEBACK_CHARACTERS,
)
from gaia_grpc.common.usage_bounds import (
    LONGEST_PAUSE_MS,
    MOST_HOLD_CHARACTERS,
    MOST_REASON_CHARACTERS,
)
from gaia_grpc.errors import FailedPreconditionError, GaiaError, NotFoundError

MAX_ERROR_CHARACTERS = 4_096
MAX_ERROR_TYPE_CHARACTERS = 128


@checked_api
class ClaimCalls(TaskReads):
    """The part of `TasksApi` for workers."""

    async def claim(
        self,
        session_id: str,
        *,
        max_tasks: int = 1,
        wait: Seconds = 0.0,
        task_types: Sequence[str] = (),
        include_unmatched: bool = False,
        incarnation: int = 0,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> task_pb2.ClaimTasksResponse:
        """Claims up to `max_tasks` tasks; waits up to `wait` seconds (at most 60) for the first.

        With `incarnation`, the call gets no tasks if the session has registered again since. If a
        call without `request_id` is cancelled, the tasks that it got are released. With your own
        `request_id`, a failure may end the wait early, since a request has only one outcome.
        A response has at most about 3 MiB, so it may have fewer large tasks than are pending.
        """
        wait = to_seconds(wait)
        timeout = self._connection.timeout if timeout is None else to_seconds(timeout)
        request = task_pb2.ClaimTasksRequest(
            session_id=session_id,
            max_tasks=max_tasks,
            wait=duration(wait) if wait else None,
            task_types=task_types,
            include_unmatched=include_unmatched,
            incarnation=incarnation,
            request_id=request_id or OWN_ID,
        )
        waiting = Waiting(wait) if wait and not request_id else None
        response: task_pb2.ClaimTasksResponse | None = None
        try:
            while True:
                try:
                    response = await self._connection.call(
                        lambda peer: peer.tasks.ClaimTasks,
                        request,
                        timeout=timeout + wait,
                        attempt_timeout=self._connection.attempt_timeout + wait,
                    )
                except (FailedPreconditionError, NotFoundError) as error:
                    if response is None:
                        raise
                    # A wait ends with its session, without an error. A degraded one may recover.
                    if error.instance_reason != "SESSION_DEGRADED":
                        return response
                if not waiting or response.tasks or not (wait := await waiting.next_wait_s()):
                    return response
                request.wait.CopyFrom(duration(wait))
                request.request_id = OWN_ID
        except asyncio.CancelledError:
            if not request_id and request.request_id != OWN_ID:
                self._connection.start_chore(self._give_back(request))
            raise

    async def _give_back(self, claim: task_pb2.ClaimTasksRequest) -> None:
        """Releases the tasks of a claim whose caller has left. Its repetition tells which."""
        claim.ClearField("wait")
        with contextlib.suppress(GaiaError):  # they go back when their claim or session ends
            answer = await self._connection.call(lambda peer: peer.tasks.ClaimTasks, claim)
            releases = [self.release(task, usage=Usage()) for task in answer.tasks]
            await asyncio.gather(*releases, return_exceptions=True)

    async def extend(
        self,
        task: task_pb2.Task,
        *,
        progress: float = 0.0,
        checkpoint: bytes = b"",
        kept_output_bytes: int = 0,
        checkpoint_offset: int | None = None,
        last_used_child: str | None = None,
        usage: Usage | None = None,
        timeout: Seconds | None = None,
    ) -> task_pb2.ExtendClaimResponse:
        """Renews a claim; raises `StaleClaimError` if it is no longer valid.

        With a `checkpoint`, the next attempt keeps the first `kept_output_bytes` of the output.
        With `checkpoint_offset` it continues the stored one. `usage` is that of the attempt so far.
        The checkpoint rests on the outcomes of the children up to `last_used_child`.
        """
        return await self._connection.call(
            lambda peer: peer.tasks.ExtendClaim,
            task_pb2.ExtendClaimRequest(
                **_claim_of(task),
                progress=progress,
                checkpoint=checkpoint,
                kept_output_bytes=kept_output_bytes,
                checkpoint_offset=checkpoint_offset,
                last_used_child=last_used_child,
                usage=optional_usage("usage", usage),
                request_id=OWN_ID,
            ),
            timeout=timeout,
        )

    async def write(
        self,
        task: task_pb2.Task,
        data: bytes,
        *,
        offset: int,
        skipped_crc32: int | None = None,
        timeout: Seconds | None = None,
    ) -> task_pb2.WriteOutputResponse:
        """Appends to the output of a claimed task, which has `offset` bytes so far.

        Handlers use `job.write` instead. With `skipped_crc32` and no data, a task that has waited
        confirms the first `offset` bytes of its earlier output.
        """
        request = task_pb2.WriteOutputRequest(
            **_claim_of(task), offset=offset, data=data, skipped_crc32=skipped_crc32
        )
        return await self._connection.call(
            lambda peer: peer.tasks.WriteOutput, request, timeout=timeout
        )

    async def complete(
        self,
        task: task_pb2.Task,
        result: bytes = b"",
        *,
        usage: Usage | None = None,
        wait_for_room: bool = False,
        refuse_unread: Sequence[str] = (),
        timeout: Seconds | None = None,
    ) -> task_pb2.CompleteTaskResponse:
        """Completes a claimed task; raises `StaleClaimError` if the claim is no longer valid.

        Without `usage` the session's estimate is booked, also by `fail` and `release`.
        With `wait_for_room`, a full queue raises `ResourceExhaustedError` instead of failing the
        attempt. Then repeat the call within 60 s. If a mailbox of `refuse_unread` has an unread
        message, it raises `FailedPreconditionError`, and the claim stays.
        """
        return await self._connection.call(
            lambda peer: peer.tasks.CompleteTask,
            task_pb2.CompleteTaskRequest(
                task_id=task.task_id,
                claim_token=task.claim_token,
                session_id=task.claimed_by,
                result=result,
                wait_for_room=wait_for_room,
                refuse_unread=refuse_unread or None,
                usage=optional_usage("usage", usage),
            ),
            timeout=timeout,
        )

    async def complete_batch(
        self,
        session_id: str,
        completions: Iterable[task_pb2.Completion],
        *,
        timeout: Seconds | None = None,
    ) -> task_pb2.BatchCompleteTasksResponse:
        """Completes up to 1,000 tasks in one log entry. Each has its own outcome."""
        return await self._connection.call(
            lambda peer: peer.tasks.BatchCompleteTasks,
            task_pb2.BatchCompleteTasksRequest(
                session_id=session_id, completions=list(completions)
            ),
            timeout=timeout,
        )

    async def fail(
        self,
        task: task_pb2.Task,
        error: str,
        *,
        permanent: bool = False,
        error_type: str = "",
        traceback: str = "",
        retry_delay: Seconds | None = None,
        raised_children: Sequence[str] | None = None,
        usage: Usage | None = None,
        timeout: Seconds | None = None,
    ) -> task_pb2.FailTaskResponse:
        """Reports a failed attempt. A retry follows, unless `permanent` is set or none is left.

        `error_type` is the kind of the error, which a policy may declare final. `retry_delay`
        replaces the normal wait before the retry, in seconds. A requeue repeats the failed children
        in the maps of `raised_children`.
        """
        raised = task_pb2.RaisedChildren(child_ids=(raised_children or ())[:MAX_RAISED_CHILDREN])
        return await self._connection.call(
            lambda peer: peer.tasks.FailTask,
            task_pb2.FailTaskRequest(
                **_claim_of(task),
                error=clean_text(error)[:MAX_ERROR_CHARACTERS],
                permanent=permanent,
                error_type=clean_name(error_type[:MAX_ERROR_TYPE_CHARACTERS]),
                traceback=clean_text(traceback)[-MAX_TRACEBACK_CHARACTERS:],
                retry_delay=optional_duration(retry_delay),
                raised=None if raised_children is None else raised,
                usage=optional_usage("usage", usage),
            ),
            timeout=timeout,
        )

    async def release(
        self,
        task: task_pb2.Task,
        *,
        usage: Usage | None = None,
        pause: str | None = None,
        pause_for: Seconds | None = None,
        wait_for_children: bool = False,
        hold_reason: str = "",
        unfit_signal: str = "",
        awaited_key: str = "",
        timeout: Seconds | None = None,
    ) -> task_pb2.ReleaseTaskResponse:
        """Gives a claimed task back to the queue. The attempt does not count.

        With a reason in `pause`, or seconds in `pause_for`, it also pauses the session's limit; see
        `Pause`. With `wait_for_children` or `hold_reason` only this task waits; see the RPC
        ReleaseTask.
        """
        request = task_pb2.ReleaseTaskRequest(
            **_claim_of(task),
            usage=optional_usage("usage", usage),
            wait_for_children=wait_for_children,
            hold_reason=clean_name(hold_reason[:MOST_HOLD_CHARACTERS]),
            unfit_signal=unfit_signal,
            awaited_key=awaited_key,
        )
        if pause is not None or pause_for is not None:
            request.pause.reason = clean_name((pause or "")[:MOST_REASON_CHARACTERS])
            # The length comes from a provider, so any number must do.
            if (seconds := to_seconds(pause_for) or 0) > 0:
                request.pause.duration.CopyFrom(duration(min(seconds, LONGEST_PAUSE_MS / 1000)))
        return await self._connection.call(
            lambda peer: peer.tasks.ReleaseTask, request, timeout=timeout
        )

    async def add_wait(
        self,
        task: task_pb2.Task,
        length: Seconds,
        *,
        sleep: str = "",
        signal: str = "",
        mailbox: str = "",
        read_count: int = 0,
        wait_index: int = 0,
        close: bool = False,
        has_message: bool = False,
        about: bytes = b"",
        timeout: Seconds | None = None,
    ) -> task_pb2.AddWaitResponse:
        """Adds a child to a claimed task that ends after `length` seconds, or with the `signal`.

        With a name in `sleep`, the signal is optional and may still be sent afterwards. Then call
        `release` with `wait_for_children`. A wait for a `mailbox` ends once that has over
        `read_count` messages; with `close`, its timeout refuses further ones. Flows use `sleep`,
        `Signal` and `Mailbox` instead.
        """
        request = task_pb2.AddWaitRequest(
            **_claim_of(task),
            sleep=sleep,
            signal=signal,
            duration=duration(length),
            mailbox=mailbox,
            read_count=read_count,
            wait_index=wait_index,
            close=close,
            has_message=has_message,
            about=about,
        )
        return await self._connection.call(
            lambda peer: peer.tasks.AddWait, request, timeout=timeout
        )

    async def continue_as_new(
        self,
        task: task_pb2.Task,
        payload: bytes,
        *,
        read_counts: Mapping[str, int] | None = None,
        usage: Usage | None = None,
        timeout: Seconds | None = None,
    ) -> task_pb2.ContinueAsNewResponse:
        """Ends the claim, and lets the task begin its next round with this payload.

        `read_counts` says how many of each mailbox's oldest messages are used up. The RPC
        ContinueAsNew describes what stays.
        """
        counts = (read_counts or {}).items()
        request = task_pb2.ContinueAsNewRequest(
            **_claim_of(task),
            payload=payload,
            read_counts=[task_pb2.ReadCount(mailbox=name, count=count) for name, count in counts],
            usage=optional_usage("usage", usage),
        )
        return await self._connection.call(
            lambda peer: peer.tasks.ContinueAsNew, request, timeout=timeout
        )

    async def cancel_children(
        self,
        task: task_pb2.Task,
        idempotency_keys: Sequence[str],
        *,
        timeout: Seconds | None = None,
    ) -> None:
        """Cancels the unfinished children and waits of a claimed task that have these keys."""
        for end in range(len(idempotency_keys), 0, -MAX_CANCELLED_CHILDREN):
            keys = idempotency_keys[max(end - MAX_CANCELLED_CHILDREN, 0) : end]
            request = task_pb2.CancelChildTasksRequest(**_claim_of(task), idempotency_keys=keys)
            await self._connection.call(
                lambda peer: peer.tasks.CancelChildTasks, request, timeout=timeout
            )


def _claim_of(task: task_pb2.Task) -> dict[str, Any]:
    return {"task_id": task.task_id, "claim_token": task.claim_token, "session_id": task.claimed_by}

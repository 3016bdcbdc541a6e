"""The command and the response of `ClaimTasks`, and how it waits for a task."""

from collections.abc import Iterator, Sequence
from functools import lru_cache

from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import FieldViolation
from gaia_grpc.services.ingress import Change, Outcome
from gaia_grpc.services.port.answer_size import shorten_errors
from gaia_grpc.services.port.deadlines import milliseconds
from gaia_grpc.services.waits import Waiting, WaitKind, Waits
from gaia_grpc.state.base.topics import claim_wait

type ClaimWaits = Waits[query_pb2.ClaimWaitResult]


def _outcome(result: query_pb2.QueryResult) -> query_pb2.ClaimWaitResult | None:
    return None if result.claim_wait.waiting else result.claim_wait


def _cancellation(waiting: Waiting, timed_out: bool) -> command_pb2.Command:
    body = command_pb2.CancelClaimWait(
        waiter_id=waiting.waiter_id, attempt=waiting.attempt, timed_out=timed_out
    )
    return command_pb2.Command(cancel_claim_wait=body)


def _acceptance(waiter_ids: Sequence[int]) -> command_pb2.Command:
    body = command_pb2.AcceptWaits(waiter_ids=waiter_ids)
    return command_pb2.Command(accept_claim_waits=body)


CLAIM_WAIT: WaitKind[query_pb2.ClaimWaitResult] = WaitKind(
    name="claim",
    waiting=lambda result: result.claim,
    topic=claim_wait,
    outcome=_outcome,
    must_accept=lambda result: result.claim_wait.must_accept,
    acceptance=_acceptance,
    cancellation=_cancellation,
)


@lru_cache(maxsize=256)
def _claim_command(
    session_id: str,
    max_tasks: int,
    task_types: tuple[str, ...],
    include_unmatched: bool,
    incarnation: int = 0,
    wait_ms: int = 0,
    ingress_id: int = 0,
    accept_ms: int = 0,
    leading_index: int = 0,
) -> command_pb2.Command:
    """A worker makes the same claim again and again. Nobody may change the shared command."""
    body = command_pb2.ClaimTasks(
        session_id=session_id,
        max_tasks=max_tasks,
        task_types=task_types,
        include_unmatched=include_unmatched,
        incarnation=incarnation,
        wait_ms=wait_ms,
        ingress_id=ingress_id,
        accept_ms=accept_ms,
        leading_index=leading_index,
    )
    return command_pb2.Command(claim_tasks=body)


def claim(
    request: task_pb2.ClaimTasksRequest,
    ingress_id: int = 0,
    accept_ms: int = 0,
    leading_index: int = 0,
) -> Change:
    task_types = tuple(request.task_types[:])
    asked = request.session_id, request.max_tasks or 1, task_types, request.include_unmatched
    # A retry has less time to wait, and may reach another peer, also one that does not know
    # incarnations. It is the same request, so the digest leaves these fields out.
    attempt = request.incarnation, milliseconds(request.wait) if ingress_id else 0, ingress_id
    digest_body = _claim_command(*asked) if any(attempt) else None
    command = _claim_command(*asked, *attempt, accept_ms, leading_index)
    return Change(command, request.request_id, False, digest_body)


def check_claim(request: task_pb2.ClaimTasksRequest) -> Iterator[FieldViolation]:
    """`fail_over_budget` needs a `request_id`."""
    # The call may end between its commands, and only a retry gets the other tasks then.
    if request.fail_over_budget and not request.request_id:
        yield FieldViolation("request_id", "is required with fail_over_budget")


def claim_at_once(request: task_pb2.ClaimTasksRequest) -> Change | None:
    return None if request.HasField("wait") or request.fail_over_budget else claim(request)


def claimed(
    outcome: Outcome, tasks: Sequence[task_pb2.Task], children: Sequence[task_pb2.Task]
) -> task_pb2.ClaimTasksResponse:
    response = task_pb2.ClaimTasksResponse(
        term=outcome.term, applied_index=outcome.index, children=children or None
    )
    add = response.tasks.add
    for task in shorten_errors(tasks[:]):
        add().CopyFrom(task)
    return response


def claimed_at_once(outcome: Outcome) -> task_pb2.ClaimTasksResponse | None:
    """A claim that does not wait may repeat one that does."""
    result = outcome.result.claim
    return None if result.waiter_id else claimed(outcome, result.tasks, result.children)

"""Redirects, retries, request ids, deadlines and errors of calls."""

import asyncio
import time

import grpc
import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.client.retry import MAX_REDIRECTS, Attempts, Next
from gaia_grpc.client.rpc_errors import UNREACHABLE
from gaia_grpc.errors import (
    AlreadyExistsError,
    FailedPreconditionError,
    GaiaError,
    InvalidArgumentError,
    NotFoundError,
    OutcomeUnknownError,
    OverloadedError,
    PermissionDeniedError,
    ResourceExhaustedError,
    StaleClaimError,
    UnauthenticatedError,
    UnavailableError,
    UnimplementedError,
)
from gaia_grpc.testing.proxy import Proxy
from tests.client.conftest import Connect
from tests.client.fake_peer import Context, FakePeer, never, refuse
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

Peers = tuple[FakePeer, FakePeer]
Request = task_pb2.EnqueueTaskRequest
Response = task_pb2.EnqueueTaskResponse


async def accept(request: Request, context: Context) -> Response:
    return Response(task=task_pb2.Task(task_id="t1", task_type=request.task_type))


async def test_a_call_reaches_the_peer_with_a_request_id_and_the_client_id(
    peers: Peers, connect: Connect
) -> None:
    a, _ = peers
    a.answers["EnqueueTask"] = accept
    client = await connect(a, client_id="me")
    assert (await client.tasks.enqueue("grade", b"x")).task.task_id == "t1"
    [request] = a.of("EnqueueTask")
    assert request.request_id
    assert ("EnqueueTask", request, "me") in a.requests
    assert request.payload == b"x"


async def test_each_call_has_its_own_request_id_and_a_given_one_is_kept(
    peers: Peers, connect: Connect
) -> None:
    a, _ = peers
    a.answers["EnqueueTask"] = accept
    client = await connect(a)
    for request_id in ("", "", "mine"):
        await client.tasks.enqueue("grade", request_id=request_id)
    first, second, third = (request.request_id for request in a.of("EnqueueTask"))
    assert first != second
    assert third == "mine"


async def test_the_leader_trailer_sends_the_next_call_to_the_leader(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers

    async def forwarded(request: Request, context: Context) -> Response:
        context.set_trailing_metadata((("gaia-leader", b.address),))
        return await accept(request, context)

    a.answers["EnqueueTask"], b.answers["EnqueueTask"] = forwarded, accept
    client = await connect(a, b)
    await client.tasks.enqueue("grade")
    await client.tasks.enqueue("grade")
    assert (len(a.of("EnqueueTask")), len(b.of("EnqueueTask"))) == (1, 1)


async def test_a_peer_that_does_not_lead_redirects_the_same_request(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers

    async def redirect(request: Request, context: Context) -> Response:
        await refuse(context, grpc.StatusCode.UNAVAILABLE, "NOT_LEADER", leader=b.address)

    a.answers["EnqueueTask"], b.answers["EnqueueTask"] = redirect, accept
    client = await connect(a)
    await client.tasks.enqueue("grade")
    assert a.of("EnqueueTask") == b.of("EnqueueTask")


async def test_two_peers_that_name_each_other_are_not_asked_in_a_busy_loop(
    peers: Peers, connect: Connect
) -> None:
    """The client follows a few hints at once, and then pauses before the next attempt."""
    a, b = peers
    times: list[float] = []
    for peer, other in ((a, b), (b, a)):

        async def redirect(request: Request, context: Context, to: str = other.address) -> Response:
            times.append(time.monotonic())
            if len(times) == MAX_REDIRECTS + 2:
                return await accept(request, context)
            await refuse(context, grpc.StatusCode.UNAVAILABLE, "NOT_LEADER", leader=to)

        peer.answers["EnqueueTask"] = redirect
    client = await connect(a)
    await client.tasks.enqueue("grade")
    assert times[-1] - times[-2] >= 0.39
    assert abs(len(a.of("EnqueueTask")) - len(b.of("EnqueueTask"))) <= 1


async def test_a_lost_connection_repeats_the_same_request_at_another_peer(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers
    arrived = asyncio.Event()

    async def hang(request: Request, context: Context) -> Response:
        arrived.set()
        await asyncio.Event().wait()
        return Response()

    a.answers["EnqueueTask"], b.answers["EnqueueTask"] = hang, accept
    client = await connect(a)
    call = asyncio.create_task(client.tasks.enqueue("grade"))
    await arrived.wait()
    await a.stop()
    assert (await call).task.task_id == "t1"
    assert a.of("EnqueueTask") == b.of("EnqueueTask")


def test_a_peer_that_has_not_failed_is_asked_without_a_pause() -> None:
    attempts = Attempts(lambda: 0.5)
    step = attempts.after(UnavailableError("the connection is lost", reason=UNREACHABLE))
    assert step is Next.SILENT_PEER
    assert attempts.pause_s(step, fresh_peer=True) == 0
    assert attempts.pause_s(step, fresh_peer=False) > 0


async def test_a_dead_leader_that_a_follower_still_names_is_not_asked_again(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers

    async def stale_hint(request: Request, context: Context) -> Response:
        context.set_trailing_metadata((("gaia-leader", a.address),))
        return await accept(request, context)

    b.answers["EnqueueTask"] = stale_hint
    client = await connect(a)
    await a.stop()
    for _ in range(3):
        await client.tasks.enqueue("grade")
    assert len(b.of("EnqueueTask")) == 3
    assert client.peer().address == b.address


async def test_no_quorum_is_retried_and_ends_as_unavailable_within_the_budget(
    peers: Peers, connect: Connect
) -> None:
    """A call with the usual budget, which began earlier, still goes on by then."""
    a, b = peers

    async def no_quorum(request: Request, context: Context) -> Response:
        code = grpc.StatusCode.UNAVAILABLE
        await refuse(context, code, "NO_QUORUM", retry_after_ms=100, message="no leader")

    a.answers["EnqueueTask"] = b.answers["EnqueueTask"] = no_quorum
    client = await connect(a)
    patient = asyncio.create_task(client.tasks.enqueue("another"))
    with pytest.raises(UnavailableError, match="no leader") as caught:
        await client.tasks.enqueue("grade", timeout=1.5)
    assert not patient.done()
    patient.cancel()
    assert caught.value.instance_reason == "NO_QUORUM"
    assert caught.value.retry_after_ms == 100
    assert isinstance(caught.value.__cause__, grpc.aio.AioRpcError)
    requests = a.of("EnqueueTask") + b.of("EnqueueTask")
    assert 2 <= sum(request.task_type == "grade" for request in requests) <= 9


async def test_an_overloaded_peer_is_asked_again_after_the_time_it_names(
    peers: Peers, connect: Connect
) -> None:
    a, _ = peers
    times: list[float] = []

    async def overloaded_once(request: Request, context: Context) -> Response:
        times.append(time.monotonic())
        if len(times) == 1:
            code = grpc.StatusCode.RESOURCE_EXHAUSTED
            await refuse(context, code, "OVERLOADED", retry_after_ms=200)
        return await accept(request, context)

    a.answers["EnqueueTask"] = overloaded_once
    client = await connect(a)
    await client.tasks.enqueue("grade")
    first, second = a.of("EnqueueTask")
    assert first == second
    assert times[1] - times[0] >= 0.2


async def test_enqueues_outlast_an_overload_although_one_of_them_is_cancelled(peers, connect):
    a, _ = peers

    async def overloaded_once(request, context):
        if a.of("EnqueueTask").count(request) == 1 and request.task_type != "later":
            code = grpc.StatusCode.RESOURCE_EXHAUSTED
            await refuse(context, code, "OVERLOADED", retry_after_ms=100)
        return await accept(request, context)

    a.answers["EnqueueTask"] = overloaded_once
    client = await connect(a, timeout=PATIENCE_S)
    pauses = client.connection._supervisor.pauses
    first, *others = [asyncio.create_task(client.tasks.enqueue(name)) for name in "abc"]
    await eventually(lambda: any(pauses.values()) or first.done())
    first.cancel()
    assert [each.task.task_type for each in await asyncio.gather(*others)] == ["b", "c"]
    await eventually(lambda: not pauses)
    assert (await client.tasks.enqueue("later")).task.task_type == "later"


@pytest.mark.parametrize("case", ["a read", "a large enqueue", "no quorum"])
async def test_the_pause_of_any_other_call_holds_back_no_later_one(peers, connect, case):
    a, _ = peers
    method = "GetTask" if case == "a read" else "EnqueueTask"
    code, reason = grpc.StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED"
    if case == "no quorum":
        code, reason = grpc.StatusCode.UNAVAILABLE, "NO_QUORUM"

    async def refuse_first(request, context):
        if len(a.of(method)) == 1:
            await refuse(context, code, reason, retry_after_ms=200_000)
        return task_pb2.GetTaskResponse() if case == "a read" else Response()

    def call(**options):
        if case == "a read":
            return client.tasks.get("t1", **options)
        return client.tasks.enqueue("a", bytes(50_000 * (case == "a large enqueue")), **options)

    a.answers[method] = refuse_first
    client = await connect(a, discover_peers=False)
    refused = asyncio.create_task(call(timeout=300))
    await eventually(lambda: bool(a.of(method)))
    for _ in range(3):  # meanwhile the refusal arrives
        await call(timeout=100)
    assert not refused.done()
    refused.cancel()


async def test_an_enqueue_whose_client_closes_during_an_overload_is_not_repeated(peers, connect):
    a, _ = peers

    async def overloaded(request, context):
        await refuse(context, grpc.StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED", retry_after_ms=100)

    a.answers["EnqueueTask"] = overloaded
    client = await connect(a, timeout=PATIENCE_S)
    supervisor = client.connection._supervisor
    call = asyncio.create_task(client.tasks.enqueue("grade"))
    await eventually(lambda: any(supervisor.pauses.values()))
    await client.close()
    with pytest.raises(UnavailableError, match="closed"):
        await call
    assert not supervisor._links


async def test_a_call_that_a_flooded_peer_cancels_is_repeated_after_a_pause(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers
    times: list[float] = []

    async def cancels(request: Request, context: Context) -> Response:
        times.append(time.monotonic())
        if len(times) <= 5:
            await context.abort(grpc.StatusCode.CANCELLED, "CANCELLED")
        return await accept(request, context)

    a.answers["EnqueueTask"] = b.answers["EnqueueTask"] = cancels
    client = await connect(a)
    await client.tasks.enqueue("grade")
    assert a.of("EnqueueTask") + b.of("EnqueueTask") == a.of("EnqueueTask")[:1] * 6
    assert times[-1] - times[0] >= 0.1


async def test_a_full_table_without_a_retry_time_is_an_error_at_once(
    peers: Peers, connect: Connect
) -> None:
    a, _ = peers

    async def full(request: Request, context: Context) -> Response:
        await refuse(context, grpc.StatusCode.RESOURCE_EXHAUSTED, "RESOURCE_EXHAUSTED")

    a.answers["EnqueueTask"] = full
    client = await connect(a)
    with pytest.raises(ResourceExhaustedError):
        await client.tasks.enqueue("grade")
    assert len(a.of("EnqueueTask")) == 1


async def test_a_mutation_without_an_answer_ends_as_outcome_unknown(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers
    a.answers["EnqueueTask"] = b.answers["EnqueueTask"] = never
    client = await connect(a, attempt_timeout=0.5)
    with pytest.raises(OutcomeUnknownError) as caught:
        await client.tasks.enqueue("grade", timeout=2)
    requests = a.of("EnqueueTask") + b.of("EnqueueTask")
    assert len(requests) >= 2
    assert {request.request_id for request in requests} == {caught.value.metadata["request_id"]}


async def test_an_attempt_gets_more_time_than_the_last_one(peers: Peers, connect: Connect) -> None:
    a, b = peers

    async def slow(request: Request, context: Context) -> Response:
        if context.time_remaining() < 0.3:
            await never(request, context)
        return task_pb2.EnqueueTaskResponse(task=task_pb2.Task(task_id="t1"))

    a.answers["EnqueueTask"] = b.answers["EnqueueTask"] = slow
    client = await connect(a, attempt_timeout=0.1)
    assert (await client.tasks.enqueue("grade")).task.task_id == "t1"


async def test_a_read_without_an_answer_is_unavailable_and_not_unknown(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers
    a.answers["GetTask"] = b.answers["GetTask"] = never
    client = await connect(a, attempt_timeout=0.1)
    with pytest.raises(UnavailableError):
        await client.tasks.get("t1", timeout=0.3)


async def test_a_peer_that_fails_inside_is_asked_three_times(
    peers: Peers, connect: Connect
) -> None:
    a, _ = peers

    async def broken(request: Request, context: Context) -> Response:
        await refuse(context, grpc.StatusCode.INTERNAL, "INTERNAL", message="error id 7")

    a.answers["EnqueueTask"] = broken
    client = await connect(a)
    with pytest.raises(OutcomeUnknownError, match="error id 7"):
        await client.tasks.enqueue("grade")
    assert len(a.of("EnqueueTask")) == 3


@pytest.mark.parametrize(
    ("code", "reason", "expected"),
    [
        (grpc.StatusCode.NOT_FOUND, "NOT_FOUND", NotFoundError),
        (grpc.StatusCode.ALREADY_EXISTS, "ALREADY_EXISTS", AlreadyExistsError),
        (grpc.StatusCode.FAILED_PRECONDITION, "STALE_CLAIM", StaleClaimError),
        (grpc.StatusCode.FAILED_PRECONDITION, "SESSION_FAILED", FailedPreconditionError),
        (grpc.StatusCode.PERMISSION_DENIED, "PERMISSION_DENIED", PermissionDeniedError),
        (grpc.StatusCode.UNAUTHENTICATED, "CREDENTIAL_REVOKED", UnauthenticatedError),
        (grpc.StatusCode.UNIMPLEMENTED, "UNIMPLEMENTED", UnimplementedError),
    ],
)
async def test_a_refusal_is_raised_at_once_as_its_class(
    peers: Peers,
    connect: Connect,
    code: grpc.StatusCode,
    reason: str,
    expected: type[GaiaError],
) -> None:
    a, _ = peers

    async def no(request: Request, context: Context) -> Response:
        await refuse(context, code, reason, message="no", metadata={"holder": "s2"})

    a.answers["EnqueueTask"] = no
    client = await connect(a)
    with pytest.raises(expected) as caught:
        await client.tasks.enqueue("grade")
    assert type(caught.value) is expected
    assert caught.value.message == "no"
    assert caught.value.instance_reason == reason
    assert caught.value.metadata == {"holder": "s2"}
    assert len(a.of("EnqueueTask")) == 1


async def test_bad_fields_come_back_with_their_violations(peers: Peers, connect: Connect) -> None:
    a, _ = peers

    async def no(request: Request, context: Context) -> Response:
        code, bad = grpc.StatusCode.INVALID_ARGUMENT, (("task_type", "must be set"),)
        await refuse(context, code, "INVALID_ARGUMENT", violations=bad)

    a.answers["EnqueueTask"] = no
    client = await connect(a)
    with pytest.raises(InvalidArgumentError) as caught:
        await client.tasks.enqueue("")
    [violation] = caught.value.violations
    assert (violation.field, violation.description) == ("task_type", "must be set")


async def test_one_peer_that_answers_is_enough_and_the_others_are_learned(
    peers: Peers, connect: Connect
) -> None:
    a, b = peers
    dead = await FakePeer().start()
    await dead.stop()
    a.status.leader_address = b.address
    b.answers["EnqueueTask"] = accept
    client = await connect(dead, a)
    assert set(client.addresses) == {dead.address, a.address, b.address}
    await client.tasks.enqueue("grade")
    assert len(b.of("EnqueueTask")) == 1


async def test_nobody_there_is_an_error_that_names_the_addresses(connect: Connect) -> None:
    dead = await FakePeer().start()
    await dead.stop()
    with pytest.raises(UnavailableError, match=dead.address) as caught:
        await connect(dead, connect_timeout=0.3)
    assert "UNKNOWN" not in caught.value.message  # the inner text of gRPC


async def test_an_app_may_start_while_nobody_is_there(peers: Peers, connect: Connect) -> None:
    dead = await FakePeer().start()
    await dead.stop()
    peers[0].answers["EnqueueTask"] = accept
    client = await connect(dead, peers[0], connect_timeout=0)
    assert client.metrics.buffer(student_id="ana", app_name="math").record("blur")
    assert not peers[0].of("GetStatus")
    await client.tasks.enqueue("grade")
    assert len(peers[0].of("EnqueueTask")) == 1


async def test_a_call_to_nobody_was_not_applied(peers: Peers, connect: Connect) -> None:
    a, b = peers
    client = await connect(a)
    await a.stop()
    await b.stop()
    with pytest.raises(UnavailableError) as caught:
        await client.tasks.enqueue("grade", timeout=1)
    assert not isinstance(caught.value, OutcomeUnknownError)


async def test_a_restarted_peer_is_reached_again(peers: Peers, connect: Connect) -> None:
    a, b = peers
    await b.stop()
    a.answers["EnqueueTask"] = accept
    client = await connect(a)
    await client.tasks.enqueue("grade")
    await a.stop()
    call = asyncio.create_task(client.tasks.enqueue("grade"))
    await asyncio.sleep(0)
    await a.start(a.address)
    assert (await call).task.task_id == "t1"


async def test_lists_follow_the_page_tokens(peers: Peers, connect: Connect) -> None:
    a, _ = peers

    async def page(
        request: task_pb2.ListTasksRequest, context: Context
    ) -> task_pb2.ListTasksResponse:
        number = int(request.page_token or "0")
        return task_pb2.ListTasksResponse(
            tasks=[task_pb2.Task(task_id=f"t{number}")],
            next_page_token=str(number + 1) if number < 2 else "",
        )

    a.answers["ListTasks"] = page
    client = await connect(a)
    assert [task.task_id async for task in client.tasks.list()] == ["t0", "t1", "t2"]


async def test_the_status_of_every_peer_or_why_not(peers: Peers, connect: Connect) -> None:
    a, b = peers
    client = await connect(a)
    await b.stop()
    found = await client.cluster.statuses()
    assert not isinstance(found[a.address], Exception)
    assert isinstance(found[b.address], UnavailableError)


async def test_overload_that_lasts_ends_as_overload(peers: Peers, connect: Connect) -> None:
    a, _ = peers

    async def overloaded(request: Request, context: Context) -> Response:
        code = grpc.StatusCode.RESOURCE_EXHAUSTED
        await refuse(context, code, "OVERLOADED", retry_after_ms=100)

    a.answers["EnqueueTask"] = overloaded
    client = await connect(a)
    with pytest.raises(OverloadedError):
        await client.tasks.enqueue("grade", timeout=1)


async def test_a_closed_client_says_so(peers: Peers) -> None:
    client = await Client.connect(peers[0].address)
    await client.close()
    await client.close()
    with pytest.raises(UnavailableError, match="closed"):
        await client.tasks.enqueue("grade")


async def test_a_line_that_needs_a_second_to_connect_is_used(peers: Peers) -> None:
    """Each attempt to connect must get more time than the wait between two attempts."""
    slow_line = Proxy(peers[0].address)
    slow_line.backward.delay_s = 1.0
    await slow_line.listen()
    try:
        async with Client.connect(slow_line.address, connect_timeout=60, attempt_timeout=60):
            assert slow_line.connections == 1
    finally:
        await slow_line.close()


async def test_a_client_refuses_a_call_from_another_event_loop(peers, connect):
    client = await connect(peers[0])
    with pytest.raises(FailedPreconditionError, match="connect on each loop"):
        await asyncio.to_thread(asyncio.run, client.tasks.get("t1", timeout=1))

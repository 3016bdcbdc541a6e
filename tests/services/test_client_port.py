"""The client port: malformed requests, errors, deadlines, health, reflection and shutdown."""

import asyncio
from typing import Any

import grpc
import pytest
from gaia.alert.v1 import alert_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2, task_pb2_grpc
from google.protobuf import descriptor_pb2
from google.protobuf.descriptor import MethodDescriptor
from grpc_health.v1 import health_pb2
from grpc_reflection.v1alpha import reflection_pb2

from gaia_grpc.common import open_files
from gaia_grpc.errors import OutcomeUnknownError, OverloadedError, UnavailableError
from gaia_grpc.services import client_port
from gaia_grpc.services.client_port import HEALTH_NAME
from gaia_grpc.services.port import leader_hint
from gaia_grpc.services.port.health import LIVENESS, HealthService
from gaia_grpc.services.port.leader_hint import LeaderHint
from gaia_grpc.services.registry import OPEN_SERVICES, SERVICES
from gaia_grpc.services.settings_cache import SettingsCache
from tests.services.conftest import HOUR_MS
from tests.support.fake_node import FakeNode
from tests.support.served_peer import (
    TIMEOUT_S,
    Failure,
    Serve,
    ServedPeer,
    eventually,
    failure_of,
    serve_peer,
)

health: Any = health_pb2  # the published type stubs do not know List yet
SERVING = health_pb2.HealthCheckResponse.SERVING
NOT_SERVING = health_pb2.HealthCheckResponse.NOT_SERVING
METHODS = [method for service in SERVICES.values() for method in service.methods]


def path_of(method: MethodDescriptor) -> str:
    return f"/{method.containing_service.full_name}/{method.name}"


async def call_raw(peer: ServedPeer, method: MethodDescriptor, data: bytes) -> Failure:
    """Calls a method of any kind with raw bytes; returns how it fails."""
    channel: Any = peer.channel
    path = path_of(method)
    # Not written as a stream: grpcio could replace the status of a refusal (grpc#36066).
    if method.client_streaming or method.server_streaming:
        return await failure_of(channel.unary_stream(path)(data, timeout=TIMEOUT_S))
    return await failure_of(channel.unary_unary(path)(data, timeout=TIMEOUT_S))


@pytest.mark.slow
@pytest.mark.twin_only  # no log is asked
async def test_malformed_protobuf_is_refused_by_every_method(peer: ServedPeer) -> None:
    assert METHODS
    for method in METHODS:
        failure = await call_raw(peer, method, b"\xff\xff\xff")
        assert failure.code is grpc.StatusCode.INVALID_ARGUMENT, method.full_name
        assert failure.reason == "MALFORMED_PROTOBUF", method.full_name


async def test_an_unknown_method_of_a_known_service(peer: ServedPeer) -> None:
    call: Any = peer.channel.unary_unary("/gaia.task.v1.TaskService/Nothing")
    failure = await failure_of(call(b"", timeout=TIMEOUT_S))
    assert (failure.code, failure.domain) == (grpc.StatusCode.UNIMPLEMENTED, "gaia")


# --- errors of the log -------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("error", "code", "reason"),
    [
        (UnavailableError("no quorum"), grpc.StatusCode.UNAVAILABLE, "NO_QUORUM"),
        (OverloadedError("full"), grpc.StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED"),
    ],
)
async def test_failures_of_the_log(
    peer: ServedPeer, error: Any, code: grpc.StatusCode, reason: str
) -> None:
    peer.node.error = error
    failure = await failure_of(peer.register())
    assert (failure.code, failure.reason) == (code, reason)
    assert failure.retry_after_ms
    assert failure.leader == peer.node.status().leader_address


@pytest.mark.parametrize(
    ("identity", "code"),
    [
        ({}, grpc.StatusCode.UNKNOWN),
        ({"request_id": "r"}, grpc.StatusCode.UNAVAILABLE),
        ({"idempotency_key": "k"}, grpc.StatusCode.UNAVAILABLE),
    ],
)
async def test_an_unknown_outcome_is_unavailable_only_if_the_call_may_be_repeated(
    peer: ServedPeer, identity: dict[str, str], code: grpc.StatusCode
) -> None:
    """Clients of other languages repeat an UNAVAILABLE call by themselves."""
    peer.node.error = OutcomeUnknownError("lost", retry_after_ms=100)
    request = task_pb2.EnqueueTaskRequest(task_type="t", **identity)
    failure = await failure_of(peer.tasks.EnqueueTask(request, timeout=TIMEOUT_S))
    assert (failure.code, failure.reason) == (code, "OUTCOME_UNKNOWN")
    assert bool(failure.retry_after_ms) == bool(identity)
    # A completion has a token, so it needs no request_id.
    done = task_pb2.CompleteTaskRequest(task_id="t", claim_token=1, session_id="s")
    failure = await failure_of(peer.tasks.CompleteTask(done, timeout=TIMEOUT_S))
    assert failure.code is grpc.StatusCode.UNAVAILABLE


@pytest.mark.usefixtures("early_answers")
async def test_a_write_without_answer_ends_within_its_deadline(peer: ServedPeer) -> None:
    peer.node.answers.clear()
    request = task_pb2.EnqueueTaskRequest(task_type="t", request_id="r")
    failure = await failure_of(peer.tasks.EnqueueTask(request, timeout=2))
    # A late answer would be DEADLINE_EXCEEDED, which the client makes itself.
    assert (failure.code, failure.reason) == (
        grpc.StatusCode.UNAVAILABLE,
        "OUTCOME_UNKNOWN",
    )
    peer.node.answers.set()


async def test_a_call_without_deadline_gets_the_default() -> None:
    node = FakeNode()
    seen: list[float] = []

    async def propose(command: bytes, *, timeout_s: float) -> Any:
        seen.append(timeout_s)
        raise UnavailableError("no quorum")

    node.propose = propose  # type: ignore[method-assign]  # the test looks at its arguments
    async with serve_peer(node) as peer:
        request = task_pb2.EnqueueTaskRequest(task_type="t")
        await failure_of(peer.tasks.EnqueueTask(request))
        await failure_of(peer.tasks.EnqueueTask(request, timeout=1_000))
        await failure_of(peer.tasks.EnqueueTask(request, timeout=9))
    assert seen[0] == 5.0
    assert seen[1] == 60.0
    assert 4.0 < seen[2] < 8.95


# --- health ------------------------------------------------------------------------------------


async def check_health(peer: ServedPeer, service: str = "") -> object:
    request = health_pb2.HealthCheckRequest(service=service)
    return (await peer.health.Check(request, timeout=TIMEOUT_S)).status


async def test_health_follows_whether_writes_can_succeed(peer: ServedPeer) -> None:
    for service in ("", HEALTH_NAME, *OPEN_SERVICES):
        assert await check_health(peer, service) == SERVING
    watch = peer.health.Watch(health_pb2.HealthCheckRequest(service="gaia.task.v1.TaskService"))
    statuses: Any = watch
    assert (await statuses.read()).status == SERVING
    peer.node.set_status(writable=False)
    assert (await statuses.read()).status == NOT_SERVING
    assert await check_health(peer) == NOT_SERVING
    peer.node.set_status(writable=True)
    assert (await statuses.read()).status == SERVING
    peer.port.health.drain()
    assert (await statuses.read()).status == NOT_SERVING
    peer.node.set_status(writable=True)
    assert await check_health(peer) == NOT_SERVING
    assert not peer.port.health.serving
    watch.cancel()


async def test_health_misses_no_change_between_two_waits(peer, monkeypatch):
    monkeypatch.setattr("gaia_grpc.services.port.health.FOLLOW_INTERVAL_S", 3_600)
    service = HealthService(peer.node, ())
    service.start()
    peer.node.set_status(writable=False)
    try:
        await eventually(lambda: not service.serving)
    finally:
        await service.close()


async def test_a_new_watch_and_the_list_are_as_current_as_the_status(peer):
    service = HealthService(peer.node, ())
    watch = service.Watch(health_pb2.HealthCheckRequest(), None)
    assert (await anext(watch)).status == SERVING
    await watch.aclose()
    peer.node.set_status(writable=False)
    assert (await service.List(None, None)).statuses[""].status == NOT_SERVING


async def test_a_peer_without_a_quorum_is_alive(peer: ServedPeer) -> None:
    watch: Any = peer.health.Watch(health_pb2.HealthCheckRequest(service=LIVENESS))
    assert (await watch.read()).status == SERVING
    peer.node.set_status(writable=False)
    await eventually(lambda: not peer.port.health.serving)
    assert await check_health(peer, LIVENESS) == SERVING
    peer.port.health.drain()
    assert await check_health(peer, LIVENESS) == SERVING
    watch.cancel()


async def test_health_of_an_unknown_service(peer: ServedPeer) -> None:
    failure = await failure_of(
        peer.health.Check(health_pb2.HealthCheckRequest(service="no.such"), timeout=TIMEOUT_S)
    )
    assert failure.code is grpc.StatusCode.NOT_FOUND
    watch: Any = peer.health.Watch(health_pb2.HealthCheckRequest(service="no.such"))
    assert (await watch.read()).status == health_pb2.HealthCheckResponse.SERVICE_UNKNOWN
    watch.cancel()


async def test_health_lists_every_service(peer: ServedPeer) -> None:
    stub: Any = peer.health
    response = await stub.List(health.HealthListRequest(), timeout=TIMEOUT_S)
    assert set(response.statuses) == {"", LIVENESS, HEALTH_NAME, *OPEN_SERVICES}
    assert {entry.status for entry in response.statuses.values()} == {SERVING}


async def test_health_is_answered_when_all_calls_are_taken(serve: Serve) -> None:
    async with serve(max_concurrent_calls=1) as peer:
        peer.node.answers.clear()
        held = peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="t"), timeout=TIMEOUT_S)
        await eventually(lambda: peer.port.calls.running == 1)
        assert await check_health(peer) == SERVING
        status = cluster_pb2.GetStatusRequest()
        failure = await failure_of(peer.cluster.GetStatus(status, timeout=TIMEOUT_S))
        assert failure.reason == "OVERLOADED"
        peer.node.answers.set()
        await held


# --- reflection --------------------------------------------------------------------------------


@pytest.mark.parametrize("version", ["v1", "v1alpha"])
async def test_reflection_lists_and_describes_every_service(peer: ServedPeer, version: str) -> None:
    path = f"/grpc.reflection.{version}.ServerReflection/ServerReflectionInfo"
    channel: Any = peer.channel
    call = channel.stream_stream(
        path,
        reflection_pb2.ServerReflectionRequest.SerializeToString,
        reflection_pb2.ServerReflectionResponse.FromString,
    )
    requests = [reflection_pb2.ServerReflectionRequest(list_services="")]
    requests += [
        reflection_pb2.ServerReflectionRequest(file_containing_symbol=name)
        for name in OPEN_SERVICES
    ]
    listed, *described = [answer async for answer in call(iter(requests), timeout=TIMEOUT_S)]
    names = {service.name for service in listed.list_services_response.service}
    assert names >= {*OPEN_SERVICES, HEALTH_NAME}
    assert len(described) == len(OPEN_SERVICES)
    for answer in described:
        assert answer.file_descriptor_response.file_descriptor_proto


async def test_reflection_describes_a_method_with_comments_and_json_names(
    peer: ServedPeer,
) -> None:
    channel: Any = peer.channel
    call = channel.stream_stream(
        "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
        reflection_pb2.ServerReflectionRequest.SerializeToString,
        reflection_pb2.ServerReflectionResponse.FromString,
    )
    service = "gaia.task.v1.TaskService"
    requests = [
        reflection_pb2.ServerReflectionRequest(file_containing_symbol=f"{service}.{name}")
        for name in ("GetTask", "NoMethod")
    ]
    found, missing = [answer async for answer in call(iter(requests), timeout=TIMEOUT_S)]
    assert missing.error_response.error_code == grpc.StatusCode.NOT_FOUND.value[0]
    data = found.file_descriptor_response.file_descriptor_proto
    files = {file.name: file for file in map(descriptor_pb2.FileDescriptorProto.FromString, data)}
    assert "google/protobuf/duration.proto" in files
    tasks = files["gaia/task/v1/task.proto"]
    names = {message.name: message for message in tasks.message_type}
    assert names["Task"].field[0].json_name == "taskId"
    comments = [location.leading_comments for location in tasks.source_code_info.location]
    assert " GetTask reads one task. With `wait`, it waits for the task's end.\n" in comments


# --- life --------------------------------------------------------------------------------------


async def test_calls_in_flight_finish_and_new_ones_go_elsewhere(serve: Serve) -> None:
    async with serve() as peer:
        peer.node.answers.clear()
        held = peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="t"), timeout=TIMEOUT_S)
        await eventually(lambda: peer.port.calls.running == 1)
        stopping = asyncio.ensure_future(peer.port.stop())
        await eventually(lambda: peer.port.services.drain.started)
        failure = await failure_of(peer.register())
        assert (failure.code, failure.reason) == (grpc.StatusCode.UNAVAILABLE, "DRAINING")
        peer.node.answers.set()
        assert (await held).task.task_id
        await stopping


@pytest.mark.usefixtures("patient_collector")
async def test_a_heartbeat_that_was_collected_is_sent_before_the_end(serve: Serve) -> None:
    async with serve(heartbeat_collect_ms=HOUR_MS) as peer:
        session = await peer.register()
        beat = peer.sessions.Heartbeat(
            session_pb2.HeartbeatRequest(session_id=session.session_id), timeout=TIMEOUT_S
        )
        await eventually(lambda: peer.port.calls.running == 1)
        await peer.port.services.close(TIMEOUT_S)
        assert (await beat).session.session_id == session.session_id
        late = session_pb2.HeartbeatRequest(session_id=session.session_id)
        failure = await failure_of(peer.sessions.Heartbeat(late, timeout=TIMEOUT_S))
        assert failure.reason == "DRAINING"


async def test_a_drain_gives_up_on_commands_that_never_end(serve: Serve) -> None:
    async with serve(drain_timeout_ms=100, heartbeat_collect_ms=0) as peer:
        session = await peer.register()
        peer.node.answers.clear()
        beat = peer.sessions.Heartbeat(
            session_pb2.HeartbeatRequest(session_id=session.session_id), timeout=TIMEOUT_S
        )
        await eventually(lambda: bool(peer.node.commands[-1].HasField("record_heartbeats")))
        await peer.port.stop()
        failure = await failure_of(beat)
        assert failure.code is grpc.StatusCode.UNAVAILABLE
        peer.node.answers.set()


@pytest.mark.twin_only
async def test_a_drain_without_a_quorum_does_not_wait_for_calls(
    serve: Serve, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(client_port, "QUORUM_LOST_S", 0.01)
    async with serve(drain_timeout_ms=HOUR_MS) as peer:
        peer.node.answers.clear()
        held = peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="t"), timeout=TIMEOUT_S)
        await eventually(lambda: peer.port.calls.running == 1)
        peer.node.set_status(writable=False)
        await peer.port.stop()
        assert (await failure_of(held)).code is grpc.StatusCode.UNAVAILABLE
        peer.node.answers.set()


async def test_the_leader_hint_is_renewed() -> None:
    node = FakeNode()
    hint = LeaderHint(node)
    assert hint() == "127.0.0.1:5001"
    node.set_status(leader="n2")
    await eventually(lambda: hint() == "127.0.0.1:5002")


async def test_a_leader_after_none_is_named_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """A call may wait for it, and be answered as soon as it is there."""
    monkeypatch.setattr(leader_hint, "KEEP_S", 3_600)
    node = FakeNode()
    node.set_status(leader="")
    hint = LeaderHint(node)
    assert hint() == ""
    node.set_status(leader="n2")
    assert hint() == "127.0.0.1:5002"


async def test_settings_are_read_once_a_version() -> None:
    node = FakeNode({"metrics.max_future": "5s"})
    cache = SettingsCache(node)
    assert await cache.number("metrics.max_future") == 5_000
    assert await cache.number("session.heartbeat_interval") == 10_000
    assert len(node.reads) == 1


@pytest.mark.twin_only
async def test_clients_beyond_the_limit_of_open_files_are_refused(
    serve: Serve, monkeypatch: pytest.MonkeyPatch
) -> None:
    """They try another peer, while this one can still open files and reach the others."""
    monkeypatch.setattr(open_files, "most_clients", lambda: 2)
    own_connection = [("grpc.use_local_subchannel_pool", 1)]
    async with serve() as peer:
        await peer.register()
        async with grpc.aio.insecure_channel(peer.address, own_connection) as second:
            await asyncio.wait_for(second.channel_ready(), TIMEOUT_S)
            async with grpc.aio.insecure_channel(peer.address, own_connection) as third:
                stub = task_pb2_grpc.TaskServiceStub(third)
                request = task_pb2.EnqueueTaskRequest(task_type="t")
                failure = await failure_of(stub.EnqueueTask(request, timeout=TIMEOUT_S))
                assert failure.code is grpc.StatusCode.UNAVAILABLE
        assert await check_health(peer) == SERVING


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.twin_only
@pytest.mark.slow
async def test_a_crowd_that_comes_at_once_is_served(serve: Serve) -> None:
    """By default gRPC cancels some calls without details if 1,000 arrive at once."""
    # On a busy machine the last of them waits longer for its first write than a subscriber may.
    async with serve(subscriber_write_timeout_ms=250_000) as peer:
        request = alert_pb2.SubscribeAlertsRequest(from_now=True)
        calls = [peer.alerts.SubscribeAlerts(request) for _ in range(2_500)]
        first = await asyncio.gather(*(call.read() for call in calls))
        assert all(isinstance(message, alert_pb2.SubscribeAlertsResponse) for message in first)
        for call in calls:
            call.cancel()

"""An overloaded peer sheds ordinary metrics that it can't store in time, and nothing else."""

from copy import copy
from types import SimpleNamespace

import grpc
import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.client import buffer
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.services.access.guard import Guard
from gaia_grpc.services.batches.merging import Merger
from gaia_grpc.services.batches.single import SHED_RESULT
from gaia_grpc.services.metrics import publishing
from gaia_grpc.services.overload.gate import DrainRate
from gaia_grpc.services.overload.metrics import ENDS_AFTER_S, Overload
from gaia_grpc.services.overload.shedding import PUBLISH_METRICS
from tests.services.streams import test_devices
from tests.services.streams.test_devices import (
    LONG_S,
    Device,
    begin_a_round,
    publisher_of,
    request_of,
    rounds,
    waiting,
)
from tests.services.test_metric_overload import Clock, drain, make_gate
from tests.services.test_monitoring import paged, samples, value
from tests.support.secure_peer import as_, serve_school
from tests.support.served_peer import eventually, failure_of
from tests.support.streamed_calls import answers_of, exchange, message_of, raw_stream, streaming

served = test_devices.served
EXHAUSTED = grpc.StatusCode.RESOURCE_EXHAUSTED


@pytest.mark.parametrize(
    ("load", "commands", "is_overload"),
    [
        pytest.param(1.0, [(1.0, 0.1)] * 20, True, id="a lasting backlog"),
        pytest.param(1.0, [(0.0, 0.5)] * 4, True, id="long iterations of the loop"),
        pytest.param(0.3, [(2.0, 1.0)] * 20, False, id="a slow disk"),
        pytest.param(
            1.0, [(0.0, 2.0)] + [(2.0, 0.05)] * 9 + [(0, 0.05)] * 30, False, id="election"
        ),
        pytest.param(1.0, [(0.05, 0.05)] * 99, False, id="callers that wait for responses"),
    ],
)
def test_overload_needs_a_busy_loop_and_long_waits_that_last(load, commands, is_overload):
    clock, seen = Clock(), []
    overload = Overload(SimpleNamespace(load=load), clock)
    for queued_s, commit_s in commands:
        clock.now_s += commit_s
        overload.note_command(queued_s, commit_s)
        seen.append(overload.is_active)
    assert (any(seen), seen[-1]) == (is_overload, is_overload)
    clock.now_s += ENDS_AFTER_S + 0.01
    assert not overload.is_active


@pytest.mark.parametrize("has_leader", [True, False])
async def test_commands_without_a_result_show_overload_unless_there_is_an_election(
    served, has_leader
):
    gate, clock = served.port.metric_gate, Clock()
    gate.overload = Overload(SimpleNamespace(load=1.0), clock)
    served.node.answers.clear()
    calls = [served.metrics.PublishMetrics(call_of("first"))]
    await eventually(lambda: served.node.commands)
    [command] = publisher_of(served)._commands.values()
    if not has_leader:
        served.node.set_status(role=RoleName.CANDIDATE, leader="", writable=False)
        await eventually(lambda: not served.port.services.quorum.is_current)
    for number in (1, 2):
        command.proposed_s -= 1
        clock.now_s += 1
        calls.append(served.metrics.PublishMetrics(call_of(f"later-{number}")))
        await waiting(served, number)
    assert (gate.overload.is_active, gate.overload.commit_s >= 2) == (has_leader, has_leader)
    served.node.answers.set()
    for call in calls:
        call.cancel()


def test_the_gate_expects_a_wait_from_its_rate():
    gate = make_gate(clock := Clock())
    drain(gate, clock, rate=100)
    gate.admit("held", 250, 10)
    assert [gate.drains_in_time("new", each) for each in (5, 7)] == [False, True]
    assert [gate.drains_in_time("held", each) for each in (4, 5)] == [False, True]


def test_bursts_of_acknowledgements_do_not_inflate_the_rate():
    rate = DrainRate(clock := Clock())
    rate.busy()
    for pause_s in (0.06, 0.34) * 20:
        clock.now_s += pause_s
        rate.acknowledged(200)
    assert rate.per_second() == pytest.approx(1_000, rel=0.15)


def call_of(student_id, metric_type="keypress", sequence=1, **fields):
    request = request_of(student_id, **fields)
    request.batches[0].sequence, request.batches[0].metrics[0].metric_type = sequence, metric_type
    return request


@pytest.fixture
async def behind(served, monkeypatch):
    """An overloaded peer whose backlog has a command's worth of calls, and does not move."""
    monkeypatch.setattr(Overload, "is_active", True)
    monkeypatch.setattr(DrainRate, "per_second", lambda _: 0.0)
    monkeypatch.setattr(publishing, "PATIENT_BATCHES", 1)
    begin_a_round(served)
    first = served.metrics.PublishMetrics(call_of("first"))
    await waiting(served, 1)
    yield served
    first.cancel()


@pytest.mark.parametrize("batches", [1, 500], ids=["flat path", "alone"])
async def test_an_ordinary_call_is_shed_on_arrival_and_counted(behind, batches):
    request = request_of("ana", batches)
    failure = await failure_of(behind.metrics.PublishMetrics(request))
    assert (failure.code, failure.reason, failure.retry_after_ms) == (EXHAUSTED, "OVERLOADED", 1000)
    assert (rounds(behind), behind.port.metric_gate.metrics, behind.port.calls.running) == (
        [],
        1,
        1,
    )
    async with paged(behind) as page:
        found = await samples(page)
    assert value(found, "gaia_student_metrics_overloaded") == 1
    assert value(found, "gaia_student_metrics_shed_calls_total", stage="arrival") == 1
    assert value(found, "gaia_student_metrics_total", outcome="refused") == batches
    calls = behind.port.calls.ended["/gaia.metrics.v1.MetricsService/PublishMetrics"]
    assert calls.by_code == {EXHAUSTED.name: 1}


async def test_a_call_that_expires_in_the_backlog_is_shed_unless_no_leader_is_known(behind):
    publisher, stats = publisher_of(behind), behind.port.metric_gate.stats
    publisher._expire(*publisher._backlog.patient)
    calls = behind.port.calls.ended[PUBLISH_METRICS].by_code
    await eventually(lambda: calls == {EXHAUSTED.name: 1})
    assert (stats.shed_from_backlog, stats.refused) == (1, 1)
    second = behind.metrics.PublishMetrics(call_of("second"))
    await waiting(behind, 1)
    behind.node.set_status(role=RoleName.CANDIDATE, leader="", writable=False)
    await eventually(lambda: not behind.port.services.quorum.is_current)
    publisher._expire(*publisher._backlog.patient)
    assert (await failure_of(second)).code is grpc.StatusCode.UNAVAILABLE


async def test_urgent_types_and_a_flush_pass_the_backlog(behind):
    names = sorted(buffer.URGENT_TYPES)
    for name in names:
        await behind.metrics.PublishMetrics(call_of(name, name, may_wait=False))
    await exchange(stream := await raw_stream(behind), call_of("flush", may_wait=False))
    assert rounds(behind) == [[name] for name in (*names, "flush")]
    stream.cancel()


async def test_only_a_browser_becomes_urgent_by_waiting(behind):
    own = publisher_of(behind)._waits
    call = behind.metrics.PublishMetrics(call_of("browser", sender_id="ana"))
    await waiting(behind, 2)
    for each in list(own._waits):
        own._expire(each)
    await call
    assert rounds(behind) == [["browser"]]


async def test_a_stream_is_shed_on_arrival_only_if_it_does_not_wait_for_responses(behind):
    stream = await raw_stream(behind)
    await stream.write(message_of(call_of("ana"), call_of("ana", sequence=2), ping=True))
    message = await stream.read()
    assert (message.failed_call_ids, message.failures[0].code) == ([1], EXHAUSTED.value[0])
    assert behind.port.metric_gate.metrics == 2
    stream.cancel()


async def test_a_backlog_leaves_room_for_other_calls(behind):
    publisher_of(behind)._max_waits = 1
    [result] = await exchange(stream := await raw_stream(behind), call_of("ana"), timeouts_ms=[60])
    assert result.code == EXHAUSTED.value[0]
    stream.cancel()


async def test_a_stream_sheds_before_the_usual_path_and_counts_as_usual(behind, monkeypatch):
    publisher_of(behind)._max_waits = 1
    monkeypatch.setattr(Merger, "perform", lambda *_: pytest.fail("the usual path"))
    stream = await raw_stream(behind)
    [result] = await exchange(stream, request_of("ana", 3), ping=True)
    stats = behind.port.metric_gate.stats
    assert (result, stats.shed_on_arrival, stats.refused) == (SHED_RESULT, 1, 3)
    assert behind.port.calls.ended[PUBLISH_METRICS].by_code == {EXHAUSTED.name: 1}
    stream.cancel()


async def test_a_malformed_call_gets_its_own_error_under_overload(behind):
    stream = await raw_stream(behind)
    [result] = await exchange(stream, call_of("ana"), requests=[b"\xff"])
    assert result.code == grpc.StatusCode.INVALID_ARGUMENT.value[0]
    stream.cancel()


@pytest.mark.parametrize(
    ("token", "code"), [("tablets", EXHAUSTED), ("kim", grpc.StatusCode.PERMISSION_DENIED)]
)
async def test_only_a_caller_with_the_right_learns_of_the_overload(monkeypatch, token, code):
    monkeypatch.setattr(Overload, "is_active", True)
    async with serve_school() as peer:
        publisher_of(peer)._max_waits = 0
        stream = await raw_stream(peer, token)
        [result] = await exchange(stream, call_of("ana"), ping=True)
        assert result.code == code.value[0]
        stream.cancel()


async def test_a_token_is_shed_early_while_it_is_known_and_refused_once_it_has_ended(monkeypatch):
    monkeypatch.setattr(Overload, "is_active", True)
    monkeypatch.setattr(Guard, "start", lambda _: None)  # it would end the stream a moment later
    async with serve_school() as peer:
        publisher_of(peer)._max_waits = 0
        stream = await raw_stream(peer, "tablets")
        with monkeypatch.context() as patch:
            patch.setattr(Merger, "perform", lambda *_: pytest.fail("the usual path"))
            assert await exchange(stream, call_of("ana"), ping=True) == [SHED_RESULT]
        deletion = access_pb2.DeletePrincipalRequest(principal_id="tablets")
        await peer.access.DeletePrincipal(deletion, **as_("pat"))
        [result] = await exchange(stream, call_of("ana"), ping=True)
        assert result.code == grpc.StatusCode.UNAUTHENTICATED.value[0]
        stream.cancel()


@pytest.mark.parametrize("ending", ["hurry", "response"])
async def test_refusals_on_a_stream_share_a_message(behind, monkeypatch, ending):
    publisher_of(behind)._max_waits = 1
    ingress = behind.port.services._ingress
    monkeypatch.setattr(ingress, "limits", limits := copy(ingress.limits))
    object.__setattr__(limits, "max_metric_delay_ms", 1000 * LONG_S)
    monkeypatch.setattr("gaia_grpc.services.batches.stream.REFUSAL_DELAY_SHARE", 10)
    stream, stats = await raw_stream(behind), behind.port.metric_gate.stats
    for number in (1, 2):
        await stream.write(message_of(call_of("ana", sequence=number), call_ids=[number]))
        await eventually(lambda number=number: stats.shed_on_arrival == number)
    urgent = message_of(call_of("ben", may_wait=False))
    await stream.write(message_of(hurry=True) if ending == "hurry" else urgent)
    assert (await stream.read()).failed_call_ids == [1, 2]
    stream.cancel()


async def test_a_late_call_is_not_proposed_and_the_sdk_retries_it_as_urgent_after_help(behind):
    gate = behind.port.metric_gate
    async with streaming(behind) as client:
        (device := Device(client, "ana")).send_by_timer()
        await waiting(behind, 2)
        gate.overload.commit_s = LONG_S
        publisher_of(behind)._end_linger()
        await eventually(lambda: gate.stats.shed_from_backlog == 2)
        assert (rounds(behind), gate.metrics) == ([], 0)
        device.buffer.record("help", 1)
        await device.buffer.flush()
    assert (gate.stats.accepted + gate.stats.late, gate.stats.duplicate) == (2, 0)


async def test_the_calls_of_a_source_become_neighbours_in_their_order(served):
    begin_a_round(served)
    stream = await raw_stream(served)
    await stream.write(message_of(*[call_of(name, sequence=n) for n in (1, 2) for name in "ab"]))
    await waiting(served, 4)
    publisher_of(served)._end_linger()
    await answers_of(stream, 4)
    batches = served.node.commands[0].publish_metrics.batches
    assert [f"{each.source_id}{each.sequence}" for each in batches] == ["a1", "a2", "b1", "b2"]
    stream.cancel()

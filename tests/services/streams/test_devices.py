"""Batches that only the timer has sealed share rounds of the log; nothing else waits for them."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator

import grpc
import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import Client
from gaia_grpc.client._failover import _stream
from gaia_grpc.client.buffer import MetricsBuffer
from gaia_grpc.services.metrics import publishing
from gaia_grpc.services.metrics import waiting as waits
from gaia_grpc.services.overload.pace import Pace
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import ServedPeer, eventually, serve_peer
from tests.support.streamed_calls import exchange, raw_stream, streaming

LONG_S = 10 * PATIENCE_S


class Device:
    """An app whose flush interval passes by hand."""

    def __init__(self, client: Client, student_id: str) -> None:
        self._now_ms = 1_700_000_000_000
        self.buffer: MetricsBuffer = client.metrics.buffer(
            student_id=student_id,
            app_name="math",
            source_id=student_id,
            flush_interval=LONG_S,
            clock=lambda: self._now_ms,
        )

    def send_by_timer(self) -> None:
        self.buffer.record("keypress", 1)
        self._now_ms += round(LONG_S * 1000)
        self.buffer.tick()


@pytest.fixture
async def served(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[ServedPeer]:
    monkeypatch.setattr(_stream, "SHARE_S", LONG_S)
    monkeypatch.setattr(Pace, "linger_s", 0.0)
    monkeypatch.setattr(Pace, "delay_s", 0.0)
    async with serve_peer() as peer:
        monkeypatch.setattr(publisher_of(peer)._waits._expiries, "add", lambda *_: None)
        yield peer


@pytest.fixture
def short_of_cpu(served, monkeypatch):
    monkeypatch.setattr(Pace, "delay_s", LONG_S)


def rounds(peer: ServedPeer) -> list[list[str]]:
    """Returns the students of each command."""
    commands = [each.publish_metrics for each in peer.node.commands]
    return [[batch.student_id for batch in each.batches] for each in commands]


def publisher_of(peer):
    return peer.port.services._publisher


def begin_a_round(peer: ServedPeer) -> None:
    """As after a command of a busy peer, but until the end of the test."""
    publisher_of(peer)._linger = object()


async def waiting(peer: ServedPeer, count: int) -> None:
    await eventually(lambda: len(publisher_of(peer)._backlog) == count)


def request_of(student_id, batches=1, **fields):
    request = metrics_pb2.PublishMetricsRequest(**{"may_wait": True} | fields)
    for sequence in range(1, batches + 1):
        ids = {"source_id": student_id, "student_id": student_id, "app_name": "math"}
        batch = request.batches.add(source_epoch=1, sequence=sequence, **ids)
        batch.metrics.add(metric_type="keypress", value=1)
    return request


async def test_an_urgent_metric_passes_the_batches_of_others_which_share_a_round(served):
    async with streaming(served) as one, streaming(served) as two, streaming(served) as three:
        begin_a_round(served)
        Device(one, "ana").send_by_timer()
        await waiting(served, 1)
        Device(two, "ben").send_by_timer()
        await waiting(served, 2)
        assert served.port.services.metric_gate.metrics == 2
        Device(three, "cem").buffer.record("help", 1)
        await eventually(lambda: rounds(served) == [["cem"]])
        publisher_of(served)._end_linger()
        await eventually(lambda: rounds(served) == [["cem"], ["ana", "ben"]])


@pytest.mark.parametrize("behind", [0, 1])
@pytest.mark.parametrize("by", ["urgent metric", "flush"])
async def test_nothing_urgent_waits_behind_a_call_that_may_wait(
    served: ServedPeer, by: str, behind: int
) -> None:
    begin_a_round(served)
    async with streaming(served) as client:
        device = Device(client, "ana")
        device.send_by_timer()
        await waiting(served, 1)
        for _ in range(behind):
            device.send_by_timer()
        if by == "flush":
            await device.buffer.flush()
        else:
            device.buffer.record("error", 1)
        await eventually(lambda: sum(map(len, rounds(served))) == 1 + behind + (by != "flush"))
        calls = served.port.calls.ended["/gaia.metrics.v1.MetricsService/PublishMetrics"]
        assert calls.by_code.keys() <= {"OK"}, "no call had to run out of time"


async def test_calls_of_one_message_share_a_command_and_fail_alone(served: ServedPeer) -> None:
    def call(student_id: str, value: float = 1.0) -> metrics_pb2.PublishMetricsRequest:
        batch = metrics_pb2.MetricBatch(
            source_id=f"of-{student_id}",
            source_epoch=1,
            sequence=1,
            student_id=student_id,
            app_name="math",
            metrics=[metrics_pb2.Metric(metric_type="keypress", value=value)],
        )
        return metrics_pb2.PublishMetricsRequest(batches=[batch])

    stream = await raw_stream(served)
    answers = await exchange(stream, call("ana"), call(""), call("ana", 2.0), call("ben"))
    codes = ["OK", "INVALID_ARGUMENT", "ALREADY_EXISTS", "OK"]
    assert [each.code for each in answers] == [grpc.StatusCode[name].value[0] for name in codes]
    [result] = metrics_pb2.PublishMetricsResponse.FromString(answers[3].response).results
    assert (result.source_id, result.accepted_count) == ("of-ben", 1)
    assert rounds(served) == [["ana", "ana", "ben"]]
    counts = served.port.calls.ended["/gaia.metrics.v1.MetricsService/PublishMetrics"]
    assert counts.by_code == Counter(codes)
    stream.cancel()


@pytest.mark.parametrize(("linger_s", "stored"), [(0.0, 2), (LONG_S, 1)], ids=["idle", "busy"])
async def test_only_a_busy_peer_lets_a_batch_linger_after_a_round(
    served, monkeypatch, linger_s, stored
):
    monkeypatch.setattr(Pace, "linger_s", linger_s)
    await served.metrics.PublishMetrics(request_of("ana"))
    call = served.metrics.PublishMetrics(request_of("ben"))
    await eventually(lambda: len(rounds(served)) + len(publisher_of(served)._backlog) == 2)
    await served.metrics.PublishMetrics(request_of("help", may_wait=False))
    assert len(rounds(served)) == stored + 1
    call.cancel()


async def test_a_backlog_goes_one_command_at_a_time_and_help_passes_it(served, monkeypatch):
    monkeypatch.setattr(publishing, "PATIENT_BATCHES", 2)
    served.node.answers.clear()
    begin_a_round(served)
    calls = []
    for name in "abcde":
        calls.append(served.metrics.PublishMetrics(request_of(name)))
        await waiting(served, len(calls))
    publisher_of(served)._end_linger()
    await eventually(lambda: rounds(served) == [["a", "b"]])
    calls.append(served.metrics.PublishMetrics(request_of("help", may_wait=False)))
    await eventually(lambda: rounds(served) == [["a", "b"], ["help"]])
    served.node.answers.set()
    await asyncio.gather(*calls)
    assert rounds(served)[2:] == [["c", "d"], ["e"]]


async def test_urgent_calls_that_keep_the_log_full_do_not_starve_the_others(served, monkeypatch):
    monkeypatch.setattr(publishing, "MAX_COMMANDS_IN_LOG", 1)
    served.node.answers.clear()
    calls = []
    for name in ("urgent", "patient", "later"):
        calls.append(served.metrics.PublishMetrics(request_of(name, may_wait=name == "patient")))
        await eventually(lambda: served.port.metric_gate.metrics == len(calls))
    served.node.answers.set()
    await asyncio.gather(*calls)
    assert rounds(served) == [["urgent"], ["patient"], ["later"]]


@pytest.mark.usefixtures("short_of_cpu")
@pytest.mark.parametrize("by", ["error", "hesitation", "help", "flush", "drain"])
async def test_a_device_gathers_batches_behind_a_delayed_response_until_it_is_urgent(served, by):
    pace = served.port.metric_gate.pace
    async with streaming(served) as client:
        device = Device(client, "ana")
        device.send_by_timer()
        await eventually(lambda: pace.delayed == 1)
        device.send_by_timer()
        device.send_by_timer()
        await client.tasks.enqueue("another-call")
        assert [each for each in rounds(served) if each] == [["ana"]]
        if by == "flush":
            await device.buffer.flush()
        elif by == "drain":
            served.port.services.end_waits()
        else:
            device.buffer.record(by, 1)
        gathered = ["ana"] * (2 + (by not in ("flush", "drain")))
        await eventually(lambda: [each for each in rounds(served) if each] == [["ana"], gathered])
    assert (pace.delayed, pace.delayed_total, len(publisher_of(served)._waits)) == (0, 1, 0)


@pytest.mark.usefixtures("short_of_cpu")
async def test_no_response_is_delayed_for_a_sender_that_cannot_hurry_or_has_many_batches(served):
    await served.metrics.PublishMetrics(request_of("stub"), timeout=PATIENCE_S)
    stream = await raw_stream(served)
    invalid = request_of("invalid")
    invalid.batches[0].app_name = ""
    many = request_of("server", waits.MAX_DELAYED_BATCHES + 1)
    await exchange(stream, request_of("browser", sender_id="ana"), many, invalid)
    assert served.port.metric_gate.pace.delayed_total == 0
    stream.cancel()


async def test_each_wait_ends_by_itself_and_delayed_calls_leave_room_for_others(monkeypatch):
    monkeypatch.setattr(Pace, "plan_response", lambda _, arrived_s: arrived_s + 1.0)
    async with serve_peer(max_concurrent_calls=4) as served:
        stream = await raw_stream(served)
        answers = await exchange(stream, *map(request_of, "abc"))
        assert [each.code for each in answers] == [0] * 3
        assert served.port.metric_gate.pace.delayed_total <= 2
        begin_a_round(served)
        await served.metrics.PublishMetrics(request_of("browser", sender_id="ana"))
        await served.metrics.PublishMetrics(request_of("hasty"), timeout=3)
        stream.cancel()


async def test_a_batch_that_has_lingered_is_placed_as_if_it_had_not(served):
    begin_a_round(served)
    request = request_of("ana")
    request.batches[0].sent_at_ms = 1_000_000
    call = served.metrics.PublishMetrics(request)
    await waiting(served, 1)
    await asyncio.sleep(0.05)
    publisher_of(served)._end_linger()
    await call
    assert served.node.commands[0].publish_metrics.batches[0].sent_at_ms >= 1_000_040

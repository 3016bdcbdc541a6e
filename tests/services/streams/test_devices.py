"""Batches that only the timer has sealed share rounds of the log; nothing else waits for them."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import AsyncIterator

import grpc
import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import Client
from gaia_grpc.client.buffer import MetricsBuffer
from gaia_grpc.client.calls import _stream
from gaia_grpc.services.metrics import sharing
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
    async with serve_peer() as peer:
        monkeypatch.setattr(sharing_of(peer)._expiries, "add", lambda *_: None)
        yield peer


def rounds(peer: ServedPeer) -> list[list[str]]:
    """Returns the students of each command."""
    commands = [each.publish_metrics for each in peer.node.commands]
    return [[batch.student_id for batch in each.batches] for each in commands]


def sharing_of(peer: ServedPeer) -> sharing.Sharing:
    return peer.port.services._publisher.sharing


def begin_a_round(peer: ServedPeer) -> None:
    """As after a command, but until the end of the test."""
    sharing_of(peer)._until_s = time.monotonic() + LONG_S


async def waiting(peer: ServedPeer, count: int) -> None:
    await eventually(lambda: len(sharing_of(peer)) == count)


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
        sharing_of(served)._until_s = 0.0
        sharing_of(served)._look()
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

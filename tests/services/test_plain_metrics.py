"""Metrics keep their meaning if a sender without an SDK leaves out `sent_at_ms` or a value."""

import re
from pathlib import Path

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.common.batch_times import MAX_TIME_MS, add_wait
from gaia_grpc.services.metrics.backlog import Backlog
from gaia_grpc.state.base import work
from gaia_grpc.state.windows.spellings import WORDS
from tests.support.served_peer import TIMEOUT_S

DEVICE_MS = 1_500_000_000_000
"""The device's clock is wrong by years."""


def batch_of(metrics, **fields):
    return metrics_pb2.MetricBatch(
        source_id="tablet", source_epoch=1, sequence=1, classroom_id="5b", student_id="ana",
        app_name="math", metrics=metrics, **fields,
    )  # fmt: skip


def five_errors(apart_ms):
    times = [DEVICE_MS - each * apart_ms for each in range(5)]
    return [{"metric_type": "error", "value": 1, "event_time_ms": each} for each in times]


async def by_call(peer, batch):
    request = metrics_pb2.PublishMetricsRequest(batches=[batch])
    [result] = (await peer.metrics.PublishMetrics(request, timeout=TIMEOUT_S)).results
    return result


async def by_stream(peer, batch):
    request = metrics_pb2.StreamMetricsRequest(batch=batch)
    [response] = [each async for each in peer.metrics.StreamMetrics([request], timeout=TIMEOUT_S)]
    return response.result


@pytest.fixture(params=[by_call, by_stream])
def publish(request):
    return request.param


async def patterns(peer):
    response = await peer.alerts.ListAlerts(alert_pb2.ListAlertsRequest(), timeout=TIMEOUT_S)
    return [each.pattern for each in response.alerts]


async def test_errors_that_are_ten_minutes_apart_raise_no_alert(peer, publish):
    result = await publish(peer, batch_of(five_errors(600_000)))
    assert (result.accepted_count, result.late_count) == (1, 4)
    assert await patterns(peer) == []


async def test_errors_that_are_seconds_apart_raise_an_alert(peer, publish):
    result = await publish(peer, batch_of(five_errors(2_000)))
    assert (result.accepted_count, result.zero_value_count) == (5, 0)
    assert await patterns(peer) == ["excessive_errors"]


async def test_a_retry_with_sent_at_is_a_duplicate(peer, publish):
    await publish(peer, batch_of(five_errors(600_000)))
    result = await publish(peer, batch_of(five_errors(600_000), sent_at_ms=DEVICE_MS + 900))
    assert (result.status, result.late_count) == (metrics_pb2.BATCH_STATUS_DUPLICATE, 4)


@pytest.mark.parametrize(("metric_type", "count"), [("help", 1), ("error", 6)])
async def test_events_without_a_value_count_nothing_and_the_result_says_so(
    peer, publish, metric_type, count
):
    for status in (metrics_pb2.BATCH_STATUS_ACCEPTED, metrics_pb2.BATCH_STATUS_DUPLICATE):
        result = await publish(peer, batch_of([{"metric_type": metric_type}] * count))
        assert (result.status, list(result.rejected)) == (status, [])
        assert (result.accepted_count, result.zero_value_count) == (count, count)
    assert await patterns(peer) == []


@pytest.mark.parametrize(
    ("batch", "sent_at_ms"),
    [
        (batch_of(five_errors(1_000)), DEVICE_MS + 250),
        (batch_of(five_errors(1_000), sent_at_ms=DEVICE_MS + 9), DEVICE_MS + 259),
        (batch_of(five_errors(1_000), timeline_id="recorded"), 0),
        (batch_of([{"metric_type": "error"}]), 0),
        (batch_of([], sent_at_ms=MAX_TIME_MS), MAX_TIME_MS),
        (batch_of([], sent_at_ms=2**63 - 1), 2**63 - 1),
    ],
    ids=["event times", "both times", "timeline", "no time", "last time", "invalid time"],
)
def test_a_wait_makes_live_metrics_older(batch, sent_at_ms):
    add_wait(batch, 250)
    assert batch.sent_at_ms == sent_at_ms


def test_the_contract_names_each_type_of_the_detector():
    contract = Path(__file__).parents[2] / "protos/gaia/metrics/v1/metrics.proto"
    [comment] = re.findall(r"((?://.*\n)+)message Metric \{", contract.read_text(encoding="utf-8"))
    synonyms = {"errors", "mistake"}
    assert set(re.findall(r"`(\w+)`", comment)) == WORDS.keys() - synonyms


async def test_a_call_goes_back_once_for_all_batches_that_an_entry_leaves(peer, monkeypatch):
    """Each time costs as much as the call has students."""
    entries, put_back = [], Backlog.put_back

    def noted(backlog, call):
        entries.append(peer.node.machine.applied_index)
        put_back(backlog, call)

    monkeypatch.setattr(Backlog, "put_back", noted)
    monkeypatch.setattr(work, "ENTRY_US", 1)
    monkeypatch.setattr(work, "FRESH_US", 1)
    batches = [batch_of(five_errors(2_000)) for _ in range(4)]
    for number, batch in enumerate(batches):
        batch.student_id = batch.source_id = f"s{number}"
    request = metrics_pb2.PublishMetricsRequest(batches=batches)
    response = await peer.metrics.PublishMetrics(request, timeout=TIMEOUT_S)
    assert [each.accepted_count for each in response.results] == [5] * 4
    assert len(entries) == len(set(entries)) > 1

"""Sends a recorded log to a cluster, on a timeline of its own.

Event times stay as recorded. The log is cut into slices of one second of event time, which are sent
in order, one call at a time. So no metric is late, and windows and alerts are the same at any speed
and through any failover. Only the waiting is shorter: it is divided by the speed, and a pause of
the whole class (a night, a weekend) takes one second.
"""

import asyncio
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Protocol

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.classroom.recordings import RecordedMetric
from gaia_grpc.errors import InvalidArgumentError

SLICE_MS = 1_000
MAX_BATCHES_PER_CALL = 200
PAUSE_MS = 30 * 60_000
"""A longer gap in the log counts as one second of waiting."""
PAUSE_WAIT_MS = 1_000


@dataclass(frozen=True, slots=True)
class Slice:
    """The metrics of one second of the log."""

    at_ms: int
    """End of the slice, sent as `sent_at_ms`."""
    wait_ms: int
    """Waiting time since the begin of the log, with shortened pauses."""
    metrics: tuple[RecordedMetric, ...]


@dataclass(slots=True)
class ReplayCounts:
    """Counts sent metrics by outcome; the four outcomes add up to `sent` after each call."""

    sent: int = 0
    accepted: int = 0
    late: int = 0
    rejected: int = 0
    refused: int = 0
    """Metrics of batches that were refused as a whole."""
    duplicate_batches: int = 0
    """Batches that an earlier attempt had stored, although its answer was lost."""
    calls: int = 0
    call_seconds: list[float] = field(default_factory=list)
    reasons: dict[str, int] = field(default_factory=dict)
    at_ms: int = 0
    """Event time of the last slice that was sent."""


def cut(metrics: Iterable[RecordedMetric]) -> Iterator[Slice]:
    """Cuts a sorted log into slices; the same log gives the same slices."""
    pending: list[RecordedMetric] = []
    wait_ms = 0
    last_ms: int | None = None
    for metric in metrics:
        end_ms = -(-metric.at_ms // SLICE_MS) * SLICE_MS
        if last_ms is None:
            last_ms = end_ms
        if end_ms != last_ms:
            yield Slice(last_ms, wait_ms, tuple(pending))
            pending = []
            gap_ms = end_ms - last_ms
            wait_ms += PAUSE_WAIT_MS if gap_ms > PAUSE_MS else gap_ms
            last_ms = end_ms
        pending.append(metric)
    if last_ms is not None:
        yield Slice(last_ms, wait_ms, tuple(pending))


class Publishing(Protocol):
    async def publish(
        self, batches: Sequence[metrics_pb2.MetricBatch]
    ) -> metrics_pb2.PublishMetricsResponse:
        """Returns one result for each batch."""
        ...


class Sink(Protocol):
    """The part of a client that a replay needs."""

    @property
    def metrics(self) -> Publishing: ...


class Replayer:
    """Sends the slices of a log to a cluster."""

    def __init__(
        self,
        client: Sink,
        *,
        timeline_id: str,
        classroom_id: str,
        source_id: str,
        source_epoch: int,
        speed: float,
    ) -> None:
        """`speed` divides the waiting time; 0 means no waiting."""
        self._client = client
        self._timeline_id = timeline_id
        self._classroom_id = classroom_id
        self._source_id = source_id
        self._source_epoch = source_epoch
        self._speed = speed
        self._next_sequence = 1
        self.counts = ReplayCounts()

    async def run(self, slices: Iterable[Slice], report: Callable[[], None] = lambda: None) -> None:
        """Sends all slices; raises the SDK's errors if the cluster stays unavailable."""
        begin_s = time.perf_counter()
        batches: list[metrics_pb2.MetricBatch] = []
        for part in slices:
            due_s = begin_s + self._wall_s(part)
            if batches and (len(batches) >= MAX_BATCHES_PER_CALL or due_s > time.perf_counter()):
                await self._send(batches)
                report()
                batches = []
            if due_s > time.perf_counter():
                await asyncio.sleep(due_s - time.perf_counter())
            batches += self._batches(part)
            self.counts.at_ms = part.at_ms
        if batches:
            await self._send(batches)
            report()

    def _wall_s(self, part: Slice) -> float:
        return part.wait_ms / 1_000.0 / self._speed if self._speed else 0.0

    def _batches(self, part: Slice) -> list[metrics_pb2.MetricBatch]:
        """Returns a batch for each student and app, in the order of the slice."""
        groups: dict[tuple[str, str], list[RecordedMetric]] = {}
        for metric in part.metrics:
            groups.setdefault((metric.student_id, metric.app_name), []).append(metric)
        found = []
        for (student_id, app_name), metrics in groups.items():
            found.append(
                metrics_pb2.MetricBatch(
                    source_id=self._source_id,
                    source_epoch=self._source_epoch,
                    sequence=self._next_sequence,
                    sent_at_ms=part.at_ms,
                    timeline_id=self._timeline_id,
                    classroom_id=self._classroom_id,
                    student_id=student_id,
                    app_name=app_name,
                    metrics=[
                        metrics_pb2.Metric(
                            metric_type=metric.metric_type,
                            value=metric.value,
                            event_time_ms=metric.at_ms,
                        )
                        for metric in metrics
                    ],
                )
            )
            self._next_sequence += 1
        return found

    async def _send(self, batches: Sequence[metrics_pb2.MetricBatch]) -> None:
        counts = self.counts
        sent_at_s = time.perf_counter()
        answer = await self._client.metrics.publish(batches)
        counts.call_seconds.append(time.perf_counter() - sent_at_s)
        counts.calls += 1
        if len(answer.results) != len(batches):
            raise InvalidArgumentError("the answer has another number of results than was sent")
        for batch, result in zip(batches, answer.results, strict=True):
            count_result(counts, len(batch.metrics), result)


def count_result(counts: ReplayCounts, metrics: int, result: metrics_pb2.BatchResult) -> None:
    """Adds the outcome of one batch of `metrics` metrics."""
    counts.sent += metrics
    if result.status == metrics_pb2.BATCH_STATUS_REFUSED:
        counts.refused += metrics
        counts.reasons[result.reason] = counts.reasons.get(result.reason, 0) + metrics
        return
    if result.status == metrics_pb2.BATCH_STATUS_DUPLICATE:
        counts.duplicate_batches += 1
    counts.late += result.late_count
    counts.rejected += len(result.rejected)
    counts.accepted += metrics - result.late_count - len(result.rejected)
    for item in result.rejected:
        counts.reasons[item.reason] = counts.reasons.get(item.reason, 0) + 1

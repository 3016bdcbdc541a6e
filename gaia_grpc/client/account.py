"""Counters of one buffer. They add up at every moment, from any thread."""

import logging
import threading
from collections.abc import Callable

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import gaps
from gaia_grpc.client.clock import Clock
from gaia_grpc.client.counters import MetricsCounters

LOG = logging.getLogger("gaia_grpc.metrics")


class Account:
    """Counts the outcomes of a buffer's metrics and notes which metrics are missing.

    It is the `Owner` of the buffer's batches, or of those that an earlier process left in a spool.
    `lock` guards everything here and is held only briefly.
    """

    def __init__(self, clock: Clock, *, spooled: bool, gap_noted: Callable[[], None]) -> None:
        """`gap_noted` is called on the loop when the cluster must learn about missing metrics."""
        self.lock = threading.Lock()
        self.counters = MetricsCounters()
        self.gaps = gaps.GapLedger()
        self.settled_batches = 0
        self.last_refusal = ""
        self.held_because = ""
        """The cluster's message, if the latest answer was that a batch may not be sent yet."""
        self._logged_reasons: set[str] = set()
        """Each reason is logged once: an app that repeats its mistake must not fill the log."""
        self._clock = clock
        self._spooled = spooled
        self._gap_noted = gap_noted
        self._ended = False
        self._unsaved = 0
        """Metrics that are only in memory, because the disk rejected them."""

    def snapshot(self) -> MetricsCounters:
        """Returns a copy of the counts."""
        with self.lock:
            return self.counters.copy()

    def end(self) -> None:
        """Counts metrics without an outcome as spooled, or as dropped if no disk has them."""
        with self.lock:
            self._ended = True
            given_up = self._unsaved if self._spooled else self.counters.pending
            self.counters.dropped += given_up
            self.counters.spooled += self.counters.pending - given_up
            self.counters.pending = 0

    @property
    def gave_up(self) -> bool:
        """Whether the buffer has ended with batches that nobody will send."""
        return self._ended and not self._spooled and self.settled_batches < self.counters.batches

    def recovered(self, metrics: int) -> None:
        """Counts metrics that an earlier process left on disk."""
        with self.lock:
            self.counters.recovered += metrics
            self.counters.spooled += metrics

    def attempted(self, metrics: int) -> None:
        with self.lock:
            self.counters.sent += metrics

    def parked(self, metrics: int) -> None:
        with self.lock:
            if not self._ended:
                self.counters.pending -= metrics
                self.counters.spooled += metrics

    def loaded(self, metrics: int) -> None:
        with self.lock:
            if not self._ended:
                self.counters.spooled -= metrics
                self.counters.pending += metrics

    def unsaved(self, metrics: int) -> None:
        with self.lock:
            self._unsaved += metrics
            if self._ended and metrics > 0:
                self.counters.spooled -= metrics
                self.counters.dropped += metrics

    def held(self, reason: str, detail: str) -> None:
        with self.lock:
            self.held_because = detail
            new_reasons = self._new_reason(reason, detail)
        for text in new_reasons:
            LOG.warning("metrics are buffered until the cluster accepts them: %s", text)

    def lost(self, metrics: int) -> None:
        now_ms = self._clock()
        with self.lock:
            self.settled_batches += 1
            self.counters.spooled -= metrics
            self.counters.dropped += metrics
            if metrics:
                self.gaps.add(gaps.UNKNOWN_TYPE, now_ms, gaps.BUFFER_FULL, metrics)
        self._report_gaps()

    def settled(self, message: metrics_pb2.MetricBatch, result: metrics_pb2.BatchResult) -> None:
        metrics = len(message.metrics)
        now_ms = self._clock()
        with self.lock:
            self.settled_batches += 1
            self.held_because = ""
            if not self._ended:
                self.counters.pending -= metrics
            elif self._spooled:
                self.counters.spooled -= metrics
            else:
                return  # `end` has counted it as dropped already
            self.counters.settle(metrics, result)
            new_reasons = self._note_refusals(message, result, now_ms)
        for text in new_reasons:
            LOG.warning("metrics of the app %r are refused: %s", message.app_name, text)
        self._report_gaps()

    def _report_gaps(self) -> None:
        if self.gaps and not self._ended:
            self._gap_noted()

    def _note_refusals(
        self, message: metrics_pb2.MetricBatch, result: metrics_pb2.BatchResult, now_ms: int
    ) -> list[str]:
        """Notes rejected metrics as missing, for the next batch to report.

        Returns the reasons that were not logged before.
        """
        new_reasons: list[str] = []
        if result.status != metrics_pb2.BATCH_STATUS_REFUSED:
            self.counters.gaps_told += sum(mark.count for mark in message.omissions)
            for refusal in result.rejected:
                metric = message.metrics[refusal.index]
                self._note_refused(metric, now_ms)
                new_reasons += self._new_reason(refusal.reason, f"type {metric.metric_type[:40]!r}")
        elif message.metrics:
            # A batch without metrics was rejected for its omissions: do not send those again.
            new_reasons += self._new_reason(result.reason, result.message)
            self.gaps.add_omissions(message.omissions)
            for metric in message.metrics:
                self._note_refused(metric, now_ms)
        return new_reasons

    def _new_reason(self, reason: str, detail: str) -> list[str]:
        self.last_refusal = reason
        if reason in self._logged_reasons:
            return []
        self._logged_reasons.add(reason)
        return [f"{reason} ({detail})"]

    def _note_refused(self, metric: metrics_pb2.Metric, now_ms: int) -> None:
        self.gaps.add(metric.metric_type, min(metric.event_time_ms, now_ms), gaps.REFUSED)

"""Limits how many metrics a peer holds between their arrival and their acknowledgement.

Beyond the limits a call is rejected with a retry time, and its sender keeps the metrics in its own
buffer. A stream is not read any further, so that HTTP/2 flow control stops its sender.

The retry time is computed from the rate of recent acknowledgements. Each rejected call gets a later
time than those rejected before it; otherwise all would return at once and be rejected again. Rates
and times belong to this peer alone and are not replicated.
"""

import asyncio
import math
import time
from collections import Counter, deque
from collections.abc import Callable
from dataclasses import dataclass

from gaia_grpc.config import LimitsConfig
from gaia_grpc.errors import OverloadedError
from gaia_grpc.services.overload.metrics import Overload
from gaia_grpc.services.overload.pace import Pace
from gaia_grpc.services.overload.thresholds import (
    MAX_RUN_WAIT_SHARE,
    MAX_WAIT_SHARE,
    PRESSURE_BEGINS,
    PRESSURE_ENDS,
)

SHARE_OF_A_SOURCE = 4
"""A source may use a quarter of the room, so that it can't block the others."""
SHARE_OF_STREAMS = 2
"""All streams together may use half of the room, since streams wait for room and calls don't."""
URGENT_SHARE = 0.125
"""Calls that may wait leave this share of the room, or their backlog would keep urgent ones out."""
MAX_OVERLAPPING = 10_000
LEAST_RETRY_MS = 10
LONGEST_RETRY_MS = 5_000
UNKNOWN_RETRY_MS = 200
"""Retry time until the first acknowledgement."""
RATE_INTERVAL_S = 0.050
RATE_MEMORY_S = 1.0
STALLED_AFTER_S = 1.0
"""After this time without an acknowledgement the old rate is no longer used."""


@dataclass(slots=True)
class Hold:
    """The room that one call, or one batch of a stream, uses."""

    source_id: str
    metrics: int
    size_bytes: int
    streamed: bool
    released: bool = False


@dataclass(slots=True)
class IngestStats:
    """Counters of metrics at this peer since its start."""

    accepted: int = 0
    late: int = 0
    duplicate: int = 0
    """Metrics of batches that were already stored."""
    rejected: int = 0
    sampled: int = 0
    over_limit: int = 0
    refused: int = 0
    """Metrics of calls that got a retry time."""
    refused_calls: int = 0
    shed_on_arrival: int = 0
    shed_from_backlog: int = 0
    """Both count refused calls that an overloaded peer could not have stored in time."""

    def count_refusal(self, metrics: int) -> None:
        self.refused += metrics
        self.refused_calls += 1


class DrainRate:
    """Measures acknowledged metrics a second, only while some are waiting."""

    def __init__(self, now_s: Callable[[], float]) -> None:
        self._now_s = now_s
        self._rate = 0.0
        self._since_s: float | None = None
        self._count = 0

    def busy(self) -> None:
        """Starts the measurement, since metrics are waiting now."""
        if self._since_s is None:
            self._since_s, self._count = self._now_s(), 0

    def idle(self) -> None:
        """Stops it, since none are waiting."""
        self._take(self._now_s())
        self._since_s = None

    def acknowledged(self, count: int) -> None:
        self._count += count
        now_s = self._now_s()
        if self._since_s is not None and now_s - self._since_s >= RATE_INTERVAL_S:
            self._take(now_s)
            self._since_s, self._count = now_s, 0

    def per_second(self) -> float:
        """Returns the rate, or 0 before the first measurement."""
        if self._since_s is None:
            return self._rate
        waited_s = self._now_s() - self._since_s
        if waited_s < STALLED_AFTER_S:
            return self._rate
        return min(self._rate, self._count / waited_s)

    def _take(self, now_s: float) -> None:
        if self._since_s is None or not self._count:
            return
        passed_s = max(now_s - self._since_s, 1e-3)
        # By time, since acknowledgements come in bursts, and short intervals would count too much.
        weight = -math.expm1(-passed_s / RATE_MEMORY_S) if self._rate else 1.0
        self._rate += weight * (self._count / passed_s - self._rate)


class MetricGate:
    """Admits metrics while there is room; not thread-safe."""

    def __init__(self, limits: LimitsConfig, now_s: Callable[[], float] = time.monotonic) -> None:
        self.max_metrics = limits.max_metrics_in_flight
        self.max_size_bytes = limits.max_metric_size_bytes_in_flight
        self.metrics = 0
        """Held now."""
        self.size_bytes = 0
        self.stats = IngestStats()
        self.rate = DrainRate(now_s)
        self.pace = Pace(limits.max_metric_delay_ms / 1000, now_s)
        self.overload = Overload(self.pace, now_s)
        self._now_s = now_s
        self._streamed = 0
        self._of_source: Counter[str] = Counter()
        self._overlapping: set[str] = set()
        """Sources that had several calls here since the gate was last empty."""
        self._waiting: deque[tuple[asyncio.Future[None], Hold]] = deque()
        self._promised_s = 0.0
        """Future room is promised to rejected calls up to this time."""
        self._pressure = False

    @property
    def under_pressure(self) -> bool:
        """Whether the peer holds so much that it may sample metrics."""
        filled = max(self.metrics / self.max_metrics, self.size_bytes / self.max_size_bytes)
        self._pressure = filled >= (PRESSURE_ENDS if self._pressure else PRESSURE_BEGINS)
        return self._pressure

    def waits_for_responses(self, source_id: str) -> bool:
        """Notes a new call; returns False once a source has sent one while another was held."""
        if source_id in self._of_source:
            if len(self._overlapping) >= MAX_OVERLAPPING:
                self._overlapping.clear()
            self._overlapping.add(source_id)
        return source_id not in self._overlapping

    def drains_in_time(self, source_id: str, timeout_s: float) -> bool:
        """Returns whether a call behind all that is held can expect to meet its deadline."""
        share = MAX_RUN_WAIT_SHARE if source_id in self._of_source else MAX_WAIT_SHARE
        return self.metrics <= self.rate.per_second() * share * timeout_s

    def admit(
        self, source_id: str, metrics: int, size_bytes: int, *, may_wait: bool = False
    ) -> Hold:
        """Reserves room for a call; raises `OverloadedError` if there is none."""
        hold = self._hold(source_id, metrics, size_bytes, streamed=False)
        missing = self._missing(hold, URGENT_SHARE * self.max_metrics if may_wait else 0)
        if missing > 0:
            self.stats.count_refusal(metrics)
            raise OverloadedError(
                f"{self.metrics} metrics are waiting at this peer",
                retry_after_ms=self._retry_after_ms(hold, missing),
                metadata={"metrics_in_flight": str(self.metrics)},
            )
        self._take(hold)
        return hold

    async def wait(self, source_id: str, metrics: int, size_bytes: int) -> Hold:
        """Waits for room for a batch of a stream; first come, first served."""
        hold = self._hold(source_id, metrics, size_bytes, streamed=True)
        if not self._waiting and self._missing(hold) <= 0:
            self._take(hold)
            return hold
        granted: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._waiting.append((granted, hold))
        try:
            await granted
        except asyncio.CancelledError:
            if granted.done() and not granted.cancelled():
                self.release(hold)
            raise
        return hold

    def release(self, hold: Hold) -> None:
        """Frees the room. A second call does nothing."""
        if hold.released:
            return
        hold.released = True
        self.metrics -= hold.metrics
        self.size_bytes -= hold.size_bytes
        if hold.streamed:
            self._streamed -= hold.metrics
        self._of_source[hold.source_id] -= hold.metrics
        if not self._of_source[hold.source_id]:
            del self._of_source[hold.source_id]
        while self._waiting:
            granted, waiting = self._waiting[0]
            if not granted.done():
                if self._missing(waiting) > 0:
                    break
                self._take(waiting)
                granted.set_result(None)
            self._waiting.popleft()
        if not self.metrics:
            self.rate.idle()
            self._overlapping.clear()

    def _hold(self, source_id: str, metrics: int, size_bytes: int, *, streamed: bool) -> Hold:
        """Counts more than a source's share as that share; otherwise it would never be admitted."""
        return Hold(
            source_id,
            min(max(metrics, 1), -(-self.max_metrics // SHARE_OF_A_SOURCE)),
            min(size_bytes, -(-self.max_size_bytes // SHARE_OF_A_SOURCE)),
            streamed,
        )

    def _missing(self, hold: Hold, spare: float = 0) -> float:
        """Returns how many metrics must leave first; 0 or less if there is room."""
        metrics_per_byte = self.max_metrics / self.max_size_bytes
        missing = max(
            self.metrics + hold.metrics - self.max_metrics + spare,
            (self.size_bytes + hold.size_bytes - self.max_size_bytes) * metrics_per_byte + spare,
            self._of_source[hold.source_id]
            + hold.metrics
            - -(-self.max_metrics // SHARE_OF_A_SOURCE),
        )
        if hold.streamed:
            share = -(-self.max_metrics // SHARE_OF_STREAMS)
            missing = max(missing, self._streamed + hold.metrics - share)
        return missing

    def _take(self, hold: Hold) -> None:
        if not self.metrics:
            self.rate.busy()
        self.metrics += hold.metrics
        self.size_bytes += hold.size_bytes
        self._of_source[hold.source_id] += hold.metrics
        if hold.streamed:
            self._streamed += hold.metrics

    def _retry_after_ms(self, hold: Hold, missing: float) -> int:
        rate = self.rate.per_second()
        if rate <= 0:
            return LONGEST_RETRY_MS if self.stats.accepted else UNKNOWN_RETRY_MS
        now_s = self._now_s()
        promised_s = max(self._promised_s, now_s + missing / rate) + hold.metrics / rate
        self._promised_s = min(promised_s, now_s + LONGEST_RETRY_MS / 1000)
        return max(LEAST_RETRY_MS, round((self._promised_s - now_s) * 1000))

"""The metrics buffer of one student in one app.

Any thread may call `record`. It never waits and never touches network or disk. A batch is sealed at
100 metrics, one second after its first metric, or on `flush()`. Urgent types (error, hesitation,
help) seal it at once, since a teacher waits for them.

Memory is bounded. Beyond `max_pending` metrics without an outcome, `record` drops the newest one,
counts it and returns False. The buffer keeps the oldest, because they may have reached the cluster
already: dropping them would make the counts wrong. The next batch tells the cluster which metrics
are missing, so that each window knows how complete it is. With a spool, batches that do not fit
into memory are on disk, and the limit is the spool's size.
"""

import asyncio
import threading
import time
from collections.abc import Callable
from types import TracebackType
from typing import Self

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import gaps
from gaia_grpc.client.account import Account
from gaia_grpc.client.calls._arguments import Seconds, check_argument, to_seconds
from gaia_grpc.client.calls._cleanup import shielded
from gaia_grpc.client.calls._right_or_wrong import ONE_ANSWER, RIGHT, WRONG, Answers, answer_kind
from gaia_grpc.client.calls._text import counted
from gaia_grpc.client.clock import Clock, wall_clock_ms
from gaia_grpc.client.counters import MetricsCounters
from gaia_grpc.client.process.home import require_home
from gaia_grpc.client.publisher import MetricsPublisher
from gaia_grpc.client.source import SealedBatch, Source
from gaia_grpc.errors import GaiaError, InvalidArgumentError, UnavailableError

FLUSH_SIZE = 100
FLUSH_INTERVAL_S = 1.0
PATIENT_S = 0.5
"""With at least this flush interval, a batch may wait at the peer for those of other devices."""
MAX_PENDING = 10_000
CLOSE_TIMEOUT_S = 30.0
SPOOLED_CLOSE_TIMEOUT_S = 2.0
"""Short, because the spool keeps the rest for the next start."""
URGENT_TYPES = frozenset({"error", "hesitation", "help"})

Ripe = tuple[list[metrics_pb2.Metric], list[metrics_pb2.Omission], bool]
"""A complete batch that is not sealed yet: its metrics, which metrics are missing, and whether only
its age has completed it."""


class MetricsBuffer:
    """Collects metrics and publishes them in batches. Use `client.metrics.buffer(...)`."""

    def __init__(
        self,
        publisher: MetricsPublisher,
        source: Source,
        *,
        student_id: str,
        app_name: str,
        classroom_id: str = "",
        timeline_id: str = "",
        clock: Clock = wall_clock_ms,
        flush_size: int = FLUSH_SIZE,
        flush_interval: Seconds = FLUSH_INTERVAL_S,
        max_pending: int = MAX_PENDING,
        urgent_types: frozenset[str] = URGENT_TYPES,
        on_close: Callable[[MetricsBuffer], None] | None = None,
    ) -> None:
        """Needs a running loop. `clock` returns milliseconds, for a timeline its simulated time."""
        self._loop = asyncio.get_running_loop()
        self._loop_thread = threading.get_ident()
        self._on_close = on_close
        self._publisher = publisher
        self._source = source
        self._template = metrics_pb2.MetricBatch(
            student_id=student_id,
            app_name=app_name,
            classroom_id=classroom_id,
            timeline_id=timeline_id,
        )
        self._clock = clock
        self._flush_size = flush_size
        self._flush_interval = to_seconds(flush_interval)
        self._max_pending = max_pending
        self._urgent_types = urgent_types
        self._timer: asyncio.TimerHandle | None = None
        self._account = Account(clock, spooled=source.spool is not None, gap_noted=self._gap_noted)
        # Any thread may change the following, under the lock, which is held only briefly.
        self._lock = self._account.lock
        self._open: list[metrics_pb2.Metric] = []
        self._opened_at_ms = 0
        self._opened_at_s = 0.0
        self._complete: list[Ripe] = []
        self._gaps = self._account.gaps
        self._answers = Answers(app_name)
        self._unsealed = 0
        self._advance_requested = False
        self._closed = False
        self._counters = self._account.counters

    @property
    def counters(self) -> MetricsCounters:
        """A copy of the counts, which add up."""
        return self._account.snapshot()

    @property
    def last_refusal(self) -> str:
        """Why the cluster rejected the latest batch or metric; empty if it rejected none."""
        return self._account.last_refusal

    @property
    def buffered(self) -> int:
        """Number of metrics that are in no sealed batch yet."""
        return self._unsealed

    def now_ms(self) -> int:
        """Returns the time of the buffer's clock, for `event_time_ms`."""
        return self._clock()

    def record(
        self, metric_type: str, value: float = 1.0, event_time_ms: int | None = None
    ) -> bool:
        """Records one measurement. Any thread may call it. Returns False if the buffer is full.

        Args:
            metric_type: name of the measurement.
            value: its value; for events such as `correct` and `error` their number. `correct` with
                False is recorded as one `error`.
            event_time_ms: its time by the buffer's clock; None is now.

        Raises:
            InvalidArgumentError: an argument has a wrong type.
            UnavailableError: the buffer is closed, or its loop has ended.
            FailedPreconditionError: the process was forked after the buffer was made.
        """
        require_home(self._loop)
        now_ms = self._clock()
        try:
            metric = metrics_pb2.Metric(
                metric_type=metric_type,
                value=value,
                event_time_ms=now_ms if event_time_ms is None else event_time_ms,
            )
        except TypeError, ValueError:
            check_argument("metric_type", "str", metric_type)
            check_argument("value", "float", value)
            check_argument("event_time_ms", "int", event_time_ms)
            raise
        kind = answer_kind(metric_type)
        with self._lock:
            if self._closed:
                raise UnavailableError("the metrics buffer is closed")
            if kind:
                self._answers.adjust(metric, kind, value)
            self._complete_if_old(now_ms)
            taken = self._has_room()
            self._counters.recorded += 1
            if taken:
                self._take(metric, now_ms)
            else:
                self._counters.dropped += 1
                self._gaps.add(metric.metric_type, metric.event_time_ms, gaps.BUFFER_FULL)
            wake = not self._advance_requested and (
                bool(self._complete) or (taken and len(self._open) == 1)
            )
            self._advance_requested |= wake
        if kind:
            self._answers.warn_of_zeros(least=2)  # after the first, the other kind may follow
        if wake:
            self._wake()
        return taken

    def answer(self, correct: bool, event_time_ms: int | None = None) -> bool:
        """Records one answer of the student, as `correct` or as `error`; see `record`."""
        if correct not in (True, False):  # "false" would be right, and None wrong
            raise InvalidArgumentError(f"correct must be True or False, not {correct!r}")
        return self.record(RIGHT if correct else WRONG, ONE_ANSWER, event_time_ms)

    def _has_room(self) -> bool:
        spool = self._source.spool
        if spool is None:
            return self._counters.pending < self._max_pending
        return not spool.full and self._unsealed < self._max_pending

    def _take(self, metric: metrics_pb2.Metric, now_ms: int) -> None:
        if not self._open:
            self._opened_at_ms = now_ms
            self._opened_at_s = time.monotonic()
        self._open.append(metric)
        self._unsealed += 1
        self._counters.pending += 1
        if len(self._open) >= self._flush_size or metric.metric_type in self._urgent_types:
            self._complete_batch()

    def _complete_if_old(self, now_ms: int) -> None:
        """Needed besides the timer, since a simulated clock may run faster than the loop's."""
        if self._open and now_ms - self._opened_at_ms >= self._flush_interval * 1000:
            self._complete_batch(by_time=True)

    def _complete_batch(self, *, by_time: bool = False) -> None:
        """Ends the open batch. The caller holds the lock."""
        if self._open or self._gaps:
            self._complete.append((self._open, self._gaps.take(), by_time))
            self._open = []
            self._counters.batches += 1

    def tick(self) -> None:
        """Seals the open batch if it is older than the flush interval by the buffer's own clock."""
        require_home(self._loop)
        now_ms = self._clock()
        with self._lock:
            self._complete_if_old(now_ms)
        self._wake()

    def seal(self) -> None:
        """Passes all buffered metrics to the publisher; does not wait for their outcome."""
        require_home(self._loop)
        with self._lock:
            self._complete_batch()
        self._wake()

    def _wake(self) -> None:
        if threading.get_ident() == self._loop_thread:
            self._advance()
            return
        try:
            self._loop.call_soon_threadsafe(self._advance)
        except RuntimeError:
            raise UnavailableError("the loop of the metrics buffer has ended") from None

    def _advance(self) -> None:
        """Publishes complete batches and sets the timer for the next one. Runs on the loop."""
        with self._lock:
            self._advance_requested = False
            complete, self._complete = self._complete, []
            self._unsealed = len(self._open)
            opened_at_s = self._opened_at_s if self._open else None
        if complete and self._timer is not None:
            self._timer.cancel()
            self._timer = None
        for metrics, omissions, by_time in complete:
            message = metrics_pb2.MetricBatch()
            message.CopyFrom(self._template)
            message.metrics.extend(metrics)
            message.omissions.extend(omissions)
            message.sent_at_ms = self._clock()
            may_wait = by_time and self._flush_interval >= PATIENT_S and not message.timeline_id
            batch = SealedBatch(message, self._account, self._clock, may_wait=may_wait)
            self._publisher.submit(self._source, batch)
        if opened_at_s is not None and self._timer is None:
            age_s = time.monotonic() - opened_at_s
            self._set_timer(max(self._flush_interval - age_s, 0.0))

    def _set_timer(self, delay_s: float) -> None:
        self._timer = self._loop.call_later(delay_s, self._timer_fired)

    def _gap_noted(self) -> None:
        if self._timer is None and not self._closed:
            self._set_timer(self._flush_interval)

    def _timer_fired(self) -> None:
        self._timer = None
        with self._lock:
            self._complete_batch(by_time=True)
        self._advance()

    async def flush(self, timeout: Seconds = 30.0) -> None:
        """Sends all buffered metrics and waits until everything recorded so far has an outcome.

        Raises:
            UnavailableError: some have none within `timeout` seconds. Nothing is lost: the buffer
                keeps these batches and sends them again, unless it is closed and has no spool.
        """
        if self._account.gave_up:
            raise UnavailableError("the buffer is closed, and dropped what it had not delivered")
        if undelivered := await self._deliver(to_seconds(timeout)):
            raise UnavailableError(f"{undelivered}; kept for another try")

    async def _deliver(self, timeout_s: float) -> str:
        """Flushes; returns how many metrics have no outcome in time and why, or "" if all have."""
        self.seal()
        self._publisher.hurry(self._source)
        target = self._counters.batches
        try:
            async with asyncio.timeout(timeout_s):
                while self._account.settled_batches < target:
                    await self._publisher.wait_call()
        except TimeoutError:
            counts, last = self.counters, self._publisher.last_error
            # The publisher's last error may be about another buffer.
            cause = self._account.held_because or (last.message if last else "no answer yet")
            metrics = counted(counts.pending + counts.spooled, "metric")
            return f"{metrics} not delivered within {timeout_s:g} s ({cause})"
        return ""

    async def close(self, timeout: Seconds | None = None) -> None:
        """Flushes for at most `timeout` seconds (by default 30, or 2 with a spool), then ends.

        The rest counts as dropped, or stays in the spool for the next start.

        Raises:
            UnavailableError: metrics were dropped.
        """
        timeout = to_seconds(timeout)
        with self._lock:
            if self._closed:
                return
            self._closed = True
        self._answers.warn_of_zeros(least=1)
        spooled = self._source.spool is not None
        if timeout is None:
            timeout = SPOOLED_CLOSE_TIMEOUT_S if spooled else CLOSE_TIMEOUT_S
        try:
            if (undelivered := await self._deliver(timeout)) and not spooled:
                raise UnavailableError(
                    f"{undelivered}; dropped, because the buffer closes and has no spool"
                )
        finally:
            if self._timer is not None:
                self._timer.cancel()
            if not spooled:
                self._publisher.withdraw(self._source, self._account)
            self._account.end()
            if self._on_close is not None:
                self._on_close(self)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        try:
            with shielded():
                await self.close()
        except GaiaError:
            if error is None:
                raise

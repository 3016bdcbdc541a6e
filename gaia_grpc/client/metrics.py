"""MetricsService: typed calls, and the buffers of student apps."""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Iterable
from pathlib import Path
from typing import TypedDict, Unpack

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client.buffer import (
    FLUSH_INTERVAL_S,
    FLUSH_SIZE,
    MAX_PENDING,
    URGENT_TYPES,
    MetricsBuffer,
)
from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api, to_seconds
from gaia_grpc.client.clock import Clock, SteadyClock
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.counters import MetricsCounters
from gaia_grpc.client.process.loop_end import LoopEnd
from gaia_grpc.client.publisher import MetricsPublisher
from gaia_grpc.client.resources import LINEARIZABLE, Consistency
from gaia_grpc.client.source import Source
from gaia_grpc.client.spool import SPOOL_BYTES, Spool
from gaia_grpc.client.streams import silence_after, watch
from gaia_grpc.common.ids import check_plain_ids, check_school_id
lazy from gaia_grpc.client.presets import (
    ComprehensionApp,
    MathApp,
    PianoApp,
    ReadingApp,
    TypingApp,
)


class BufferOptions(TypedDict, total=False):
    """Options of all kinds of buffers; see `MetricsApi.buffer`."""

    source_id: str | None
    source_epoch: int | None
    timeline_id: str
    clock: Clock | None
    flush_size: int
    flush_interval: Seconds
    max_pending: int
    urgent_types: frozenset[str]
    spool: Spool | None


@checked_api
class MetricsApi(Api):
    """Calls of MetricsService, buffers and spools."""

    def __init__(self, connection: Connection, clock: Clock | None = None) -> None:
        super().__init__(connection)
        self._clock = clock or SteadyClock()
        self._publisher: MetricsPublisher | None = None
        self._loop_end: LoopEnd | None = None
        self._buffers: dict[int, MetricsBuffer] = {}
        self._buffers_made = 0
        self._closed_counts = MetricsCounters()
        self._closed_spooled: list[MetricsBuffer] = []
        self._spools: dict[Path, Spool] = {}

    @property
    def publisher(self) -> MetricsPublisher:
        """The publisher, which all buffers of this client share."""
        self._connection.require_open()
        if self._publisher is None:
            self._publisher = MetricsPublisher(self._connection, self._clock)
            self._loop_end = LoopEnd(self._close_all, lambda: self.counters.dropped)
        return self._publisher

    def buffer(
        self,
        *,
        student_id: str,
        app_name: str,
        classroom_id: str = "",
        source_id: str | None = None,
        source_epoch: int | None = None,
        timeline_id: str = "",
        clock: Clock | None = None,
        flush_size: int = FLUSH_SIZE,
        flush_interval: Seconds = FLUSH_INTERVAL_S,
        max_pending: int = MAX_PENDING,
        urgent_types: frozenset[str] = URGENT_TYPES,
        spool: Spool | None = None,
    ) -> MetricsBuffer:
        """Returns a buffer for one student in one app. Closing the client flushes it.

        Args:
            student_id: the student.
            app_name: the app.
            classroom_id: the student's classroom.
            source_id: id of this installation of the app, the same after a restart. Buffers may
                share it. By default each buffer gets its own.
            source_epoch: grows at each start of the source; by default its start time in ms.
            timeline_id: name of a recorded or simulated timeline; empty for live metrics.
            clock: returns milliseconds, for a timeline its simulated time.
            flush_size: number of metrics that seals a batch.
            flush_interval: seconds after which a batch is sealed.
            max_pending: the buffer drops new metrics while this many have no outcome.
            urgent_types: metric types that seal their batch at once.
            spool: keeps batches on disk until they have an outcome, and sets the source.

        Raises:
            InvalidArgumentError: an id is missing or has characters that ids can't have.
        """
        student_id = check_school_id("student_id", student_id)
        app_name = check_school_id("app_name", app_name)
        classroom_id = check_school_id("classroom_id", classroom_id, required=False)
        check_plain_ids(source_id=source_id, timeline_id=timeline_id)
        self._buffers_made += 1
        number = self._buffers_made
        source = spool.source if spool else self._source(source_id, source_epoch, number)
        buffer = MetricsBuffer(
            self.publisher,
            source,
            student_id=student_id,
            app_name=app_name,
            classroom_id=classroom_id,
            timeline_id=timeline_id,
            clock=clock or self._clock,
            flush_size=flush_size,
            flush_interval=flush_interval,
            max_pending=max_pending,
            urgent_types=urgent_types,
            on_close=lambda _: self._forget(number),
        )
        self._buffers[number] = buffer
        return buffer

    def _source(self, source_id: str | None, epoch: int | None, number: int) -> Source:
        if source_id:  # the publisher keeps it, since a later buffer must continue its sequence
            return self.publisher.source(source_id, epoch)
        return self.publisher._new_source(f"{self._connection.client_id}:{number}", epoch)

    def typing(
        self,
        *,
        student_id: str,
        classroom_id: str = "",
        app_name: str = "typing",
        **options: Unpack[BufferOptions],
    ) -> TypingApp[MetricsBuffer]:
        """Returns a buffer for a typing app; see `buffer` for the options."""
        return TypingApp(
            self.buffer(
                student_id=student_id, app_name=app_name, classroom_id=classroom_id, **options
            )
        )

    def math(
        self,
        *,
        student_id: str,
        classroom_id: str = "",
        app_name: str = "math",
        **options: Unpack[BufferOptions],
    ) -> MathApp[MetricsBuffer]:
        """Returns a buffer for a math app; see `buffer` for the options."""
        return MathApp(
            self.buffer(
                student_id=student_id, app_name=app_name, classroom_id=classroom_id, **options
            )
        )

    def reading(
        self,
        *,
        student_id: str,
        classroom_id: str = "",
        app_name: str = "reading",
        **options: Unpack[BufferOptions],
    ) -> ReadingApp[MetricsBuffer]:
        """Returns a buffer for a reading app; see `buffer` for the options."""
        return ReadingApp(
            self.buffer(
                student_id=student_id, app_name=app_name, classroom_id=classroom_id, **options
            )
        )

    def piano(
        self,
        *,
        student_id: str,
        classroom_id: str = "",
        app_name: str = "piano",
        **options: Unpack[BufferOptions],
    ) -> PianoApp[MetricsBuffer]:
        """Returns a buffer for a piano app; see `buffer` for the options."""
        return PianoApp(
            self.buffer(
                student_id=student_id, app_name=app_name, classroom_id=classroom_id, **options
            )
        )

    def comprehension(
        self,
        *,
        student_id: str,
        classroom_id: str = "",
        app_name: str = "comprehension",
        **options: Unpack[BufferOptions],
    ) -> ComprehensionApp[MetricsBuffer]:
        """Returns a buffer for a comprehension app; see `buffer` for the options."""
        return ComprehensionApp(
            self.buffer(
                student_id=student_id, app_name=app_name, classroom_id=classroom_id, **options
            )
        )

    def _forget(self, number: int) -> None:
        buffer = self._buffers.pop(number, None)
        if buffer is not None:
            self._closed_spooled = [*self._add_up_closed(), buffer]

    @property
    def counters(self) -> MetricsCounters:
        """Counts of all buffers of this client together, closed ones included."""
        self._closed_spooled = self._add_up_closed()
        parts = [buffer.counters for buffer in (*self._closed_spooled, *self._buffers.values())]
        parts += [spool.counters for spool in self._spools.values()]
        return MetricsCounters.total([self._closed_counts, *parts])

    def _add_up_closed(self) -> list[MetricsBuffer]:
        """Adds up the counts of closed buffers; returns those whose counts may still change."""
        spooled: list[MetricsBuffer] = []
        for buffer in self._closed_spooled:
            counts = buffer.counters
            if counts.spooled:
                spooled.append(buffer)
            else:
                self._closed_counts.add(counts)
        return spooled

    async def open_spool(
        self,
        directory: str | Path,
        *,
        source_id: str = "",
        max_bytes: int = SPOOL_BYTES,
        sync: bool = False,
    ) -> Spool:
        """Opens a directory that keeps batches until they have an outcome; see `Spool`.

        The client first sends all that an earlier process left there. Several buffers may use the
        spool. A second call for the same directory returns the same spool.

        Args:
            directory: created if it is missing. Only this client may use it.
            source_id: id of this installation of the app. The directory keeps it; by default it is
                random.
            max_bytes: at this size `record` drops new metrics.
            sync: writes each batch through to the disk (fdatasync), so that it also survives a
                power failure.

        Raises:
            StorageError: another process uses the directory, or it has another source_id.
        """
        path = _absolute(directory)
        spool = self._spools.get(path)
        if spool is None:
            spool = await Spool.open(
                path, source_id=source_id, max_bytes=max_bytes, sync=sync, clock=self._clock
            )
            self._spools[path] = spool
            self.publisher.adopt(spool.source)
        return spool

    async def publish(
        self, batches: Iterable[metrics_pb2.MetricBatch], *, timeout: Seconds | None = None
    ) -> metrics_pb2.PublishMetricsResponse:
        """Publishes batches as they are. Source, epoch and sequence make a repeat safe."""
        return await self._connection.call(
            lambda peer: peer.metrics.PublishMetrics,
            metrics_pb2.PublishMetricsRequest(batches=list(batches)),
            timeout=timeout,
        )

    async def aggregate(
        self,
        student_id: str,
        app_name: str,
        *,
        timeline_id: str = "",
        at_ms: int = 0,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> metrics_pb2.GetAggregateResponse:
        """Reads the rolling window of one student in one app."""
        request = metrics_pb2.GetAggregateRequest(
            student_id=student_id,
            app_name=app_name,
            timeline_id=timeline_id,
            at_ms=at_ms,
            consistency=consistency,
        )
        return await self._call(lambda peer: peer.metrics.GetAggregate, request, timeout)

    def aggregates(
        self,
        classroom_id: str,
        *,
        timeline_id: str = "",
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[metrics_pb2.Aggregate]:
        """Yields the windows of a classroom, ordered by student and app."""
        request = metrics_pb2.ListAggregatesRequest(
            classroom_id=classroom_id,
            timeline_id=timeline_id,
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.metrics.ListAggregates, request, "aggregates")

    def history(
        self,
        student_id: str,
        app_name: str,
        *,
        timeline_id: str = "",
        start_ms: int = 0,
        end_ms: int = 0,
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[metrics_pb2.HistoryWindow]:
        """Yields past windows, oldest first. They do not overlap."""
        request = metrics_pb2.GetHistoryRequest(
            student_id=student_id,
            app_name=app_name,
            timeline_id=timeline_id,
            start_ms=start_ms,
            end_ms=end_ms,
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.metrics.GetHistory, request, "windows")

    def watch_classroom(
        self,
        classroom_id: str,
        *,
        timeline_id: str = "",
        interval: Seconds = 5.0,
        with_answers: bool = False,
        pause: Seconds = 0.0,
        address: str | None = None,
    ) -> AsyncGenerator[metrics_pb2.WatchClassroomResponse]:
        """Yields windows when they change, and every `interval` seconds; all after a reconnect.

        With `with_answers` each window also has its answers over time. With `pause` (at most 5 s)
        the peer gathers the changes that follow an update, which costs both sides less.
        """
        interval = to_seconds(interval)
        return watch(
            self._connection,
            lambda peer: peer.metrics.WatchClassroom,
            metrics_pb2.WatchClassroomRequest(
                classroom_id=classroom_id,
                timeline_id=timeline_id,
                interval_ms=round(interval * 1000),
                pause_ms=round(to_seconds(pause) * 1000),
                with_answers=with_answers,
            ),
            silence=silence_after(interval),
            address=address,
        )

    async def close(self) -> None:
        """Flushes and closes all buffers at the same time, then the publisher.

        Raises:
            UnavailableError: some metrics could not be delivered.
        """
        if self._loop_end is not None:
            await self._loop_end.cancel()
        await self._close_all(None)

    async def _close_all(self, timeout: float | None) -> None:
        ends = await asyncio.gather(
            *(buffer.close(timeout) for buffer in list(self._buffers.values())),
            return_exceptions=True,
        )
        if self._publisher is not None:
            await self._publisher.close()
        for end in ends:
            if isinstance(end, BaseException):
                raise end


def _absolute(directory: str | Path) -> Path:
    return Path(directory).expanduser().resolve()

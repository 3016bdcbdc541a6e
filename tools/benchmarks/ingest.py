"""Cases about metrics as apps send them: single batches, streams, and buffers of the SDK."""

import asyncio
import itertools
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass, field

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import LOCAL, MetricsBuffer
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, cpu_seconds, repeat_until
from tools.benchmarks.stream import count_of

TYPES = ("keypress", "response_time", "accuracy", "correct", "attempts")
SHAPE_SECONDS = 4.0
STREAMS = 20
STREAM_AHEAD = 16
"""Batches that one stream sends without waiting for their acknowledgement."""
SDK_STUDENTS = 100
BUFFER = 100
LESSON_STUDENTS = 100
LESSON_RATE = 20
"""Metrics of one student a second."""
LESSON_ROUNDS = 100


@dataclass(slots=True)
class Feed:
    """Makes batches for many students, and counts the acknowledged metrics."""

    name: str
    students: int
    metrics_per_batch: int
    types: int = 4
    timeline_id: str = ""
    acknowledged: int = 0
    _epoch: int = field(default_factory=lambda: time.time_ns() // 1_000_000)
    _numbers: itertools.count[int] = field(default_factory=itertools.count)
    _metrics: list[metrics_pb2.Metric] = field(default_factory=list)

    def batch(self) -> metrics_pb2.MetricBatch:
        """Returns the next batch; the students take turns."""
        if not self._metrics:
            self._metrics = [
                metrics_pb2.Metric(metric_type=TYPES[place % self.types], value=90.0 + place % 10)
                for place in range(self.metrics_per_batch)
            ]
        round_number, student = divmod(next(self._numbers), self.students)
        return metrics_pb2.MetricBatch(
            source_id=f"{self.name}.{student}",
            source_epoch=self._epoch,
            sequence=round_number + 1,
            sent_at_ms=time.time_ns() // 1_000_000,
            timeline_id=self.timeline_id,
            classroom_id=f"{self.name}.{student // 30}",
            student_id=f"{self.name}.{student}",
            app_name="math",
            metrics=self._metrics,
        )

    async def call(self, bed: Bed, batches: int) -> None:
        """Publishes so many batches in one call."""
        request = metrics_pb2.PublishMetricsRequest(batches=[self.batch() for _ in range(batches)])
        answer = await bed.client.call(lambda peer: peer.metrics.PublishMetrics, request)
        self.acknowledged += sum(result.accepted_count for result in answer.results)

    async def call_all(self, bed: Bed, count: int, batches: int, until_s: float) -> None:
        """Keeps `count` calls in flight until `until_s`."""

        async def caller() -> None:
            for _ in repeat_until(until_s):
                await self.call(bed, batches)

        async with asyncio.TaskGroup() as group:
            for _ in range(count):
                group.create_task(caller())

    async def stream_all(self, bed: Bed, count: int, until_s: float) -> None:
        """Keeps `count` streams to the leader busy until `until_s`."""
        leader = bed.cluster.peer(await bed.cluster.aio.leader())
        stub = bed.client.peer(leader.address).metrics

        async def stream() -> None:
            ahead = asyncio.Semaphore(STREAM_AHEAD)

            async def requests() -> AsyncIterator[metrics_pb2.StreamMetricsRequest]:
                for _ in repeat_until(until_s):
                    await ahead.acquire()
                    yield metrics_pb2.StreamMetricsRequest(batch=self.batch())

            async for answer in stub.StreamMetrics(requests()):
                ahead.release()
                self.acknowledged += answer.result.accepted_count

        async with asyncio.TaskGroup() as group:
            for _ in range(count):
                group.create_task(stream())


async def measure(
    bed: Bed, name: str, how: str, feed: Feed, work: Callable[[float], Awaitable[None]]
) -> Figure:
    """Measures the metrics acknowledged a second while `work(until_s)` runs."""
    leader = bed.cluster.peer(await bed.cluster.aio.leader()).pid
    took_s = 0.0

    async def run() -> int:
        nonlocal took_s
        begin_s = time.perf_counter()
        await work(begin_s + bed.seconds(SHAPE_SECONDS))
        took_s = time.perf_counter() - begin_s
        return feed.acknowledged

    leader_s = cpu_seconds(leader)
    cost = await bed.cost(run)
    leader_us = (cpu_seconds(leader) - leader_s) / cost.operations * 1e6
    follower_us = (cost.peer_cpu_us - leader_us) / 2
    return Figure(
        name,
        feed.acknowledged / took_s,
        "/s",
        f"3 peers, fsync, 1 client, {how}; CPU a metric: leader {leader_us:.2f} µs, "
        f"each follower {follower_us:.2f} µs",
        guide=20_000.0,
        higher_is_better=True,
        samples=feed.acknowledged,
        operations=cost.operations,
        peer_cpu_us=cost.peer_cpu_us,
        client_cpu_us=cost.client_cpu_us,
        log_bytes=cost.log_bytes,
        peak_peer_mb=cost.peak_peer_mb,
    )


async def shapes(bed: Bed) -> list[Figure]:
    """Measures metrics a second in large and small batches, in calls and in streams."""
    figures = []
    for what, calls, batches, metrics in (
        (f"one batch of {BUFFER} a call", 64, 1, BUFFER),
        ("20 batches of 10 a call", 16, 20, 10),
        ("one batch of 10 a call", 64, 1, 10),
    ):
        feed = Feed(bed.name("shape"), 1_000, metrics)

        async def work(
            until_s: float, feed: Feed = feed, calls: int = calls, batches: int = batches
        ) -> None:
            await feed.call_all(bed, calls, batches, until_s)

        how = f"{calls} calls in flight, 1,000 students"
        name = f"metrics acknowledged a second, {what}"
        figures.append(await measure(bed, name, how, feed, work))
    feed = Feed(bed.name("shape"), 1_000, BUFFER)
    figures.append(
        await measure(
            bed,
            f"metrics acknowledged a second, StreamMetrics, batches of {BUFFER}",
            f"{STREAMS} streams with {STREAM_AHEAD} batches in flight each, 1,000 students",
            feed,
            lambda until_s: feed.stream_all(bed, STREAMS, until_s),
        )
    )
    return figures


async def students(bed: Bed) -> list[Figure]:
    """Measures a hundred students who send at the same time, each with its own SDK buffer."""
    feed = Feed(bed.name("sdk"), SDK_STUDENTS, BUFFER)
    flushes_s: list[float] = []

    async def student(number: int, until_s: float) -> None:
        async with bed.client.metrics.buffer(
            student_id=f"{feed.name}.{number}", app_name="math", classroom_id=feed.name
        ) as buffer:
            for _ in repeat_until(until_s):
                for place in range(BUFFER):
                    buffer.record(TYPES[place % 4], 90.0 + place % 10)
                begin_s = time.perf_counter()
                await buffer.flush()
                flushes_s.append(time.perf_counter() - begin_s)
                feed.acknowledged += BUFFER

    async def work(until_s: float) -> None:
        async with asyncio.TaskGroup() as group:
            for number in range(SDK_STUDENTS):
                group.create_task(student(number, until_s))

    name = f"metrics acknowledged a second, {SDK_STUDENTS} students at a time through the SDK"
    how = f"buffers of {BUFFER}, flushed one after the other"
    figure = await measure(bed, name, how, feed, work)
    return [
        figure,
        Figure.of_durations(
            f"SDK flush of {BUFFER} metrics acknowledged, {SDK_STUDENTS} students at a time, p99",
            flushes_s,
            "3 peers, fsync, 1 client; all of them send as fast as they can",
        ),
    ]


async def lesson(bed: Bed) -> list[Figure]:
    """Measures the time from `record` in an app to the teacher's view, while a class works."""
    room = bed.name("class")
    count = LESSON_STUDENTS if not bed.quick else 5
    buffers = [
        bed.client.metrics.buffer(student_id=f"{room}.{number}", app_name="math", classroom_id=room)
        for number in range(count)
    ]
    durations: list[float] = []
    ending = asyncio.Event()

    async def typing(buffer: MetricsBuffer, number: int) -> None:
        while not ending.is_set():
            buffer.record("keypress", float(number))
            await asyncio.sleep(1 / LESSON_RATE)

    async with asyncio.TaskGroup() as group:
        for number, buffer in enumerate(buffers):
            group.create_task(typing(buffer, number))
        updates = bed.client.metrics.watch_classroom(room)
        seen = 0
        for _ in range(bed.scaled(LESSON_ROUNDS)):
            begin_s = time.perf_counter()
            buffers[0].record("help")
            target = seen + 1
            async for update in updates:
                seen = max([seen, *(count_of(each, "help") for each in update.aggregates)])
                if seen >= target:
                    break
            durations.append(time.perf_counter() - begin_s)
        ending.set()
    for buffer in buffers:
        await buffer.close()
    return [
        Figure.of_durations(
            f"SDK record (urgent) to WatchClassroom update, {LESSON_STUDENTS} students, p99",
            durations,
            f"3 peers, fsync, 1 client, {count} students in one classroom at {LESSON_RATE} metrics "
            "a second each meanwhile",
            guide=200.0,
            first=10.0,
        )
    ]


async def reading(bed: Bed) -> list[Figure]:
    """Measures how many aggregates a peer returns a second while new metrics change them."""
    feed = Feed(bed.name("read"), 30, BUFFER)
    request = metrics_pb2.ListAggregatesRequest(
        classroom_id=f"{feed.name}.0", page_size=1_000, consistency=LOCAL
    )
    await feed.call(bed, 30)
    returned = 0
    begin_s = time.perf_counter()
    until_s = begin_s + bed.seconds(SHAPE_SECONDS)
    async with asyncio.TaskGroup() as group:
        group.create_task(feed.call_all(bed, 1, 4, until_s))
        for _ in repeat_until(until_s):
            page = await bed.client.call(lambda peer: peer.metrics.ListAggregates, request)
            returned += len(page.aggregates)
    took_s = time.perf_counter() - begin_s
    return [
        Figure(
            "aggregates returned a second, while they change",
            returned / took_s,
            "/s",
            "3 peers, fsync, 1 client, one call at a time, a classroom of 30 students, 4 metric "
            f"types each; meanwhile {feed.acknowledged / took_s:,.0f} metrics a second for these "
            f"students, in batches of {BUFFER}",
            guide=100.0,
            higher_is_better=True,
            samples=returned,
        )
    ]

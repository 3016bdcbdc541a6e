"""Cases about many students: the cost of a metric, the memory of a full school and term."""

import time

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.errors import invariant
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, quantile, resident_bytes
from tools.benchmarks.ingest import TYPES, Feed, measure
from tools.benchmarks.results import measure_results
from tools.benchmarks.web.pages import open_weeks

STUDENT_COUNTS = (10, 1_000, 100_000)
KEYS_BATCH = 10
KEYS_BATCHES_PER_CALL = 200
SCHOOL_STUDENTS = 1_000
SCHOOL_APPS = 3
SCHOOL_TYPES = 5
SCHOOL_RATE = 20
"""Metrics of one student a second, over all apps and types."""
SCHOOL_SECONDS = 300
STEP_SECONDS = 15
"""Seconds of one student in one app that one batch holds: 100 metrics."""
HOUR_MS = 3_600_000
CLASS_SIZE, LESSONS_A_DAY, TERM_DAYS = 25, 6, 120
LESSONS_A_BATCH = 16
LESSON = (("correct", 31, 0), ("error", 9, 1_320_000), ("hint", 3, 2_640_000))
"""Type, value and milliseconds after the start: a record as large as that of a real lesson."""
READS = 5


async def keys(bed: Bed) -> list[Figure]:
    """Measures the same load spread over 10, 1,000 and 100,000 students."""
    figures: list[Figure] = []
    await bed.widen_windows()
    for count in STUDENT_COUNTS:
        students = count if not bed.quick else min(count, 100)
        feed = Feed(bed.name("keys"), students, KEYS_BATCH)
        # Gives each student a window before the measurement.
        while feed.acknowledged < students * KEYS_BATCH:
            await feed.call(bed, KEYS_BATCHES_PER_CALL)
        feed.acknowledged = 0

        async def work(until_s: float, feed: Feed = feed) -> None:
            await feed.call_all(bed, 4, KEYS_BATCHES_PER_CALL, until_s)

        figure = await measure(
            bed,
            f"metrics acknowledged a second, {count:,} students",
            f"4 calls of {KEYS_BATCHES_PER_CALL} batches of {KEYS_BATCH} in flight",
            feed,
            work,
        )
        figures.append(figure)
        if len(figures) > 1:
            figures.append(
                Figure(
                    f"CPU of a metric with {count:,} students, compared with 10",
                    (figure.peer_cpu_us or 0.0) / (figures[0].peer_cpu_us or 1.0),
                    "times",
                    "all three peers together; each student's batches are far apart",
                    samples=figure.samples,
                )
            )
    return figures


async def school(bed: Bed) -> list[Figure]:
    """Measures the memory of the windows after five minutes of a whole school."""
    pids = bed.pids
    before = [resident_bytes(pid) for pid in pids]
    timeline = bed.name("school")
    students = SCHOOL_STUDENTS if not bed.quick else 5
    base_ms = time.time_ns() // 1_000_000
    begin_s = time.perf_counter()
    sent = 0
    for step in range(SCHOOL_SECONDS // STEP_SECONDS):
        batches = [
            _school_batch(timeline, student, app, step, base_ms)
            for student in range(students)
            for app in range(SCHOOL_APPS)
        ]
        for place in range(0, len(batches), 20):
            request = metrics_pb2.PublishMetricsRequest(batches=batches[place : place + 20])
            answer = await bed.client.call(lambda peer: peer.metrics.PublishMetrics, request)
            sent += sum(result.accepted_count for result in answer.results)
    took_s = time.perf_counter() - begin_s
    grown = max(resident_bytes(pid) - size for pid, size in zip(pids, before, strict=True))
    how = (
        f"3 peers, {students:,} students x {SCHOOL_APPS} apps x {SCHOOL_TYPES} types, "
        f"{SCHOOL_RATE} metrics a second each: {sent:,} metrics of 5 minutes, sent in {took_s:.0f} "
        "s; growth of the largest peer's memory, with the log entries that it keeps"
    )
    return [
        Figure("memory of a full 5-minute window", grown / 2**20, "MB", how, samples=sent),
        Figure("memory of a metric in its window", grown / max(sent, 1), "B", how, samples=sent),
    ]


def _school_batch(
    timeline: str, student: int, app: int, step: int, base_ms: int
) -> metrics_pb2.MetricBatch:
    count = SCHOOL_RATE * STEP_SECONDS // SCHOOL_APPS
    begin_ms = base_ms + step * STEP_SECONDS * 1_000
    return metrics_pb2.MetricBatch(
        source_id=f"{timeline}.{student}.{app}",
        source_epoch=1,
        sequence=step + 1,
        sent_at_ms=begin_ms + STEP_SECONDS * 1_000,
        timeline_id=timeline,
        classroom_id=f"{timeline}.{student // 30}",
        student_id=f"{timeline}.{student}",
        app_name=f"app-{app}",
        metrics=[
            metrics_pb2.Metric(
                metric_type=TYPES[place % SCHOOL_TYPES],
                value=float(place),
                event_time_ms=begin_ms + place * STEP_SECONDS * 1_000 // count + 1,
            )
            for place in range(count)
        ],
    )


async def term(bed: Bed) -> list[Figure]:
    """Measures a term's lessons and results: their memory, and the time to read one class."""
    classes, days = (2, 3) if bed.quick else (SCHOOL_STUDENTS // CLASS_SIZE, TERM_DAYS)
    await bed.client.cluster.update_settings({"lesson.silence": "30m", "lesson.retention": "121d"})
    before = await bed.memory_without_log()
    now_ms = time.time_ns() // 1_000_000
    starts_ms = [
        now_ms - (day + 1) * 24 * HOUR_MS + 2 * lesson * HOUR_MS
        for day in range(days)
        for lesson in range(LESSONS_A_DAY)
    ]
    await _send_term(bed, 0, starts_ms)
    reads = 1 if bed.quick else READS
    alone_s = await _read_term(bed, len(starts_ms), reads)
    for number in range(1, classes):
        await _send_term(bed, number, starts_ms)
    grown = await bed.memory_without_log() - before
    weeks_s = await _read_term(bed, len(starts_ms), reads)
    how = (
        f"3 peers, {classes} classes of {CLASS_SIZE} with ids of 36 characters, {LESSONS_A_DAY} "
        f"lessons a day for {days} days, sent as late metrics and so without alerts"
    )
    rows = classes * CLASS_SIZE * len(starts_ms)
    memory = f"{how}; growth of a peer, without the log entries that it keeps"
    page = f"{how}; from the subscription at a web process to all records, without drawing them"
    return [
        Figure("memory of a term's lessons", grown / 2**20, "MB", memory, guide=60, samples=rows),
        Figure("a class's weeks on a page", weeks_s * 1e3, "ms", page, guide=1_000, samples=reads),
        Figure(
            "a class's weeks among all classes, compared with alone",
            weeks_s / alone_s,
            "times",
            page,
            samples=reads,
        ),
        *await measure_results(bed),
    ]


async def _send_term(bed: Bed, number: int, starts_ms: list[int]) -> None:
    for place in range(0, len(starts_ms), LESSONS_A_BATCH):
        metrics = [
            metrics_pb2.Metric(metric_type=kind, value=value, event_time_ms=start_ms + after_ms)
            for start_ms in starts_ms[place : place + LESSONS_A_BATCH]
            for kind, value, after_ms in LESSON
        ]
        batches = [
            metrics_pb2.MetricBatch(
                source_id=f"term.{number}.{student}",
                source_epoch=1,
                sequence=place + 1,
                sent_at_ms=time.time_ns() // 1_000_000,
                classroom_id=f"term.{number}",
                student_id=f"{number:018d}{student:018d}",
                app_name="math",
                metrics=metrics,
            )
            for student in range(CLASS_SIZE)
        ]
        request = metrics_pb2.PublishMetricsRequest(batches=batches)
        await bed.client.call(lambda peer: peer.metrics.PublishMetrics, request)


async def _read_term(bed: Bed, lessons: int, reads: int) -> float:
    """Returns the median seconds until a page has all lessons of the first class."""
    durations = []
    for _ in range(reads):
        took_s, rows = await open_weeks(bed, "term.0")
        durations.append(took_s)
        invariant(rows == lessons * CLASS_SIZE, f"the term has {rows} records")
    return quantile(durations, 50)

"""Tasks, metrics and alerts: each alone, then all at the same time, as in a school."""

import asyncio
import time

from gaia_grpc.errors import invariant
from tools.benchmarks.alerts import error_batches
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.figures import Figure, quantile, repeat_until
from tools.benchmarks.ingest import BUFFER, Feed
from tools.benchmarks.load import repeat
from tools.benchmarks.queue import register_session, run_cycle
from tools.benchmarks.stream import now_ms

SECONDS = 5.0
CYCLES_IN_FLIGHT = 16
CALLS_IN_FLIGHT = 4
BATCHES_PER_CALL = 5


async def mixed(bed: Bed) -> list[Figure]:
    """Measures each part alone, then together: the difference is what the others cost it."""
    seconds = bed.seconds(SECONDS)
    cycles, metrics = await _cycles(bed, seconds), await _metrics(bed, seconds)
    alerts = quantile(await _alerts(bed, seconds), 99) * 1e3
    together = await asyncio.gather(
        _cycles(bed, seconds), _metrics(bed, seconds), _alerts(bed, seconds)
    )
    how = "3 peers, fsync, 1 client process"
    return [
        Figure(
            "mixed load: task cycles a second",
            together[0],
            "/s",
            f"{how}, {CYCLES_IN_FLIGHT} cycles in flight; without the other load {cycles:,.0f}",
            higher_is_better=True,
        ),
        Figure(
            "mixed load: metrics acknowledged a second",
            together[1],
            "/s",
            f"{how}, {CALLS_IN_FLIGHT} calls of {BATCHES_PER_CALL} batches of {BUFFER} in flight; "
            f"without the other load {metrics:,.0f}",
            higher_is_better=True,
        ),
        Figure.of_durations(
            "mixed load: publish to alert received, p99",
            together[2],
            f"{how}, one alert at a time; without the other load {alerts:.1f} ms",
            guide=500.0,
            first=100.0,
        ),
    ]


async def _cycles(bed: Bed, seconds: float) -> float:
    """Returns task cycles a second."""
    task_type = bed.name("mixed")
    session_id = await register_session(bed)
    calls = await repeat(lambda: run_cycle(bed, session_id, task_type), seconds, CYCLES_IN_FLIGHT)
    return calls.rate


async def _metrics(bed: Bed, seconds: float) -> float:
    """Returns metrics acknowledged a second."""
    feed = Feed(bed.name("mixed"), 1_000, BUFFER)
    begin_s = time.perf_counter()
    await feed.call_all(bed, CALLS_IN_FLIGHT, BATCHES_PER_CALL, begin_s + seconds)
    return feed.acknowledged / (time.perf_counter() - begin_s)


async def _alerts(bed: Bed, seconds: float) -> list[float]:
    """Returns the seconds from five errors of a student to the alert, one after the other."""
    room = bed.name("mixed")
    durations: list[float] = []
    until_s = time.perf_counter() + seconds
    async with bed.client.alerts.listen(classroom_id=room) as alerts:
        for _ in repeat_until(until_s):
            student = f"{room}.{len(durations)}"
            begin_s = time.perf_counter()
            await bed.client.metrics.publish(error_batches(room, [student], now_ms()))
            event = await alerts.next(HANG_TIMEOUT_S)
            durations.append(time.perf_counter() - begin_s)
            invariant(event is not None and event.alert.student_id == student, "another alert came")
    return durations

"""Whole classes on three real peers: students, workers and teachers at the same time.

A class has 30 students with three apps, who send 6,000 metrics in 5 minutes. Five of them get into
trouble. Five workers grade 100 papers, and four teachers get each alert, two of them on web pages.
The audit compares all that the cluster holds with what was planned. The classes run 60 times faster
than real ones, or in real time with `GAIA_LONG=1`. In CI, leaders die only in a smaller class.
"""

import asyncio
import json
import os
import random
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import asynccontextmanager

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.classroom.school import ClassOptions, ClassReport, School
from gaia_grpc.testing import Cluster, SocketAlerts, WebProcess
from gaia_grpc.testing.plugin import MakeCluster
from tests.e2e.support import eventually
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import NOBODY_IS_LOST, PATIENT

pytestmark = [pytest.mark.embedded_only, pytest.mark.timeout(1_200)]

LONG = bool(os.environ.get("GAIA_LONG"))
SAMPLE_S = 0.1

RecordProperty = Callable[[str, object], None]


@pytest.fixture
def cluster3(log_name: str, gaia_cluster: MakeCluster) -> Cluster:
    """New for each class: audits and restarts would read the log of an earlier one again."""
    return gaia_cluster(3, settings={**PATIENT, **NOBODY_IS_LOST})


@pytest.fixture
def web(cluster3: Cluster) -> Iterator[WebProcess]:
    with WebProcess(cluster3.addresses) as web:
        yield web


def options(*, speed: float, seed: int) -> ClassOptions:
    return ClassOptions(speed=1.0 if LONG else speed, seed=seed)


async def hold(
    cluster: Cluster,
    school: School,
    web: WebProcess,
    before_audit: Callable[[], Awaitable[object]],
) -> ClassReport:
    """Holds the class while two teachers look at web pages; checks that they got each alert."""
    subject = {"classroom_id": school.run_id, "timeline_id": school.run_id}
    async with (
        web.alerts(**subject) as first,
        web.alerts(**subject) as second,
        collected(first) as seen_by_first,
        collected(second) as seen_by_second,
        cluster.client() as client,
    ):
        report = await school.run(before_audit)
        alerts = [alert async for alert in client.alerts.list(**subject)]
        last = max(alert.last_sequence for alert in alerts)

        async def all_seen() -> bool:
            return all(
                seen and seen[-1].sequence >= last for seen in (seen_by_first, seen_by_second)
            )

        await eventually(all_seen, "every alert is on both web pages")
        events = []
        async with client.alerts.listen(**subject, after_sequence=0) as kept:
            while not events or events[-1].sequence < last:
                events.append(await anext(kept))
    for seen in (seen_by_first, seen_by_second):
        assert [event.sequence for event in seen] == [event.sequence for event in events]
    opened = [each.alert for each in events if each.change == alert_pb2.ALERT_CHANGE_OPENED]
    assert sorted(each.alert_id for each in opened) == sorted(alert.alert_id for alert in alerts)
    return report


@asynccontextmanager
async def collected(alerts: SocketAlerts) -> AsyncIterator[list[alert_pb2.AlertEvent]]:
    """Yields the list to which each event is added during the block."""
    seen: list[alert_pb2.AlertEvent] = []

    async def collect() -> None:
        async for event in alerts:
            seen.append(event)

    task = asyncio.create_task(collect())
    try:
        yield seen
    finally:
        task.cancel()
        await asyncio.wait({task})


async def reach(school: School, class_ms: float) -> None:
    """Waits for a time in class."""
    while True:
        if school.progress.class_ms >= class_ms:
            return
        await asyncio.sleep(SAMPLE_S / 10)


def check(report: ClassReport, *, metrics: int = 6_000, papers: int = 100) -> None:
    """Checks that every number is right, and that the class was no smaller than it should be."""
    assert [(row.what, row.expected, row.found) for row in report.rows if not row.ok] == []
    assert len(report.rows) == 21
    assert report.alert.count == 2 * 2 * 5, "two teachers, two events for each student in trouble"
    expected = {row.what: row.expected for row in report.rows}
    assert expected["sessions registered = healthy"] == "10"
    assert expected["metrics planned = recorded by the SDK"] == str(metrics)
    assert expected["frustration events injected = alerts raised"] == "5"
    assert expected["tasks enqueued = completed, each exactly once"] == str(papers)
    assert expected["peers with equal state hashes"] == "3"


def record(record_property: RecordProperty, report: ClassReport) -> None:
    """Keeps the figures for `make report`. No test judges them."""
    for row in report.rows:
        record_property(row.what, row.found)
    record_property("metrics a second", report.metrics_per_s)
    record_property("error to acknowledgement, p99", report.publish.p99_ms)
    record_property("error to alert, p99", report.alert.p99_ms)


async def test_full_system_a_class_reconciles_to_the_last_metric(
    cluster3: Cluster, web: WebProcess, record_property: RecordProperty
) -> None:
    school = School(cluster3.addresses, options(speed=60.0, seed=1))
    report = await hold(cluster3, school, web, cluster3.aio.heal)
    check(report)
    record(record_property, report)


@pytest.mark.parametrize(
    ("size", "metrics", "kills"),
    [
        pytest.param(
            ClassOptions(students=10, papers=30, speed=30.0, seed=2), 2_000, 2, id="small"
        ),
        pytest.param(options(speed=30.0, seed=2), 6_000, 3, id="whole", marks=pytest.mark.long),
    ],
)
async def test_full_system_leaders_killed_at_random_moments_change_no_number(
    cluster3: Cluster,
    web: WebProcess,
    record_property: RecordProperty,
    size: ClassOptions,
    metrics: int,
    kills: int,
) -> None:
    # Leaders die before the last papers come, also on a machine on which a class takes longer.
    school = School(cluster3.addresses, size)
    draw = random.Random(None if LONG else 2)
    moments = sorted(draw.uniform(0.05, 0.8) * school.plan.length_ms for _ in range(kills))
    term = cluster3.status("n1").term
    loop = asyncio.get_running_loop()
    begin_s = loop.time()
    killed: list[tuple[float, float]] = []
    """Seconds at which a leader died, and at which the next one took writes."""
    acknowledged: list[tuple[float, int]] = []

    async def kill_leaders() -> None:
        for moment in moments:
            await reach(school, moment)
            leader = await cluster3.aio.leader(PATIENCE_S)
            await cluster3.aio.kill(leader)
            dead_s = loop.time() - begin_s
            await cluster3.aio.leader(PATIENCE_S)
            killed.append((dead_s, loop.time() - begin_s))
            await cluster3.aio.restart(leader)

    async def sample() -> None:
        while True:
            acknowledged.append((loop.time() - begin_s, school.progress.metrics_acknowledged))
            await asyncio.sleep(SAMPLE_S)

    killing, sampling = asyncio.create_task(kill_leaders()), asyncio.create_task(sample())
    try:
        report = await hold(cluster3, school, web, lambda: asyncio.wait_for(killing, PATIENCE_S))
    finally:
        killing.cancel()
        sampling.cancel()
        await asyncio.wait({killing, sampling})
    check(report, metrics=metrics, papers=size.papers)
    assert len(killed) == kills
    assert cluster3.status("n1").term >= term + kills
    if metrics == 6_000:  # `make report` shows the whole class
        record(record_property, report)
        record_property("killed", json.dumps(killed))
        record_property("acknowledged", json.dumps(acknowledged))

"""Five classes of growing size whose apps send at a fixed rate, as `make bench ONLY=load`."""

import asyncio
import time
from collections.abc import Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass

from gaia_grpc.client import Client, MetricsBuffer
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure
from tools.benchmarks.ingest import TYPES

TICK_S = 0.02
STINT_S = 5.0
"""So long a student stays in one app."""
CLOSE_TIMEOUT_S = 60.0
SHARE = 0.95
"""A scenario passes if the cluster takes so much of the planned rate, and loses nothing."""


@dataclass(frozen=True, slots=True)
class Scenario:
    """A class, and how fast it works."""

    name: str
    students: int
    apps: int
    """Apps that each student uses in turn."""
    rate: int
    """Metrics of one student a second."""
    seconds: float
    clients: int
    """Connections that the students share."""


SCENARIOS = (
    Scenario("light", 10, 1, 5, 10.0, 5),
    Scenario("medium", 50, 3, 10, 30.0, 10),
    Scenario("heavy", 200, 5, 15, 60.0, 20),
    Scenario("stress", 500, 10, 20, 120.0, 50),
    Scenario("spike", 100, 5, 50, 30.0, 25),
)


async def load(bed: Bed) -> list[Figure]:
    """Measures what the cluster takes of each scenario's rate, and what it loses."""
    return [figure for scenario in SCENARIOS for figure in await _measure(bed, scenario)]


async def _measure(bed: Bed, scenario: Scenario) -> list[Figure]:
    room = bed.name(scenario.name)
    seconds = bed.seconds(scenario.seconds)
    async with AsyncExitStack() as stack:
        clients = [
            await stack.enter_async_context(Client.connect(bed.cluster.addresses, timeout=30.0))
            for _ in range(scenario.clients)
        ]
        students = [
            _open_apps(clients[number % len(clients)], scenario, room, f"{room}.{number}")
            for number in range(scenario.students)
        ]
        begin_s = time.perf_counter()
        async with asyncio.TaskGroup() as group:
            for place in range(scenario.clients):
                mine = students[place :: scenario.clients]
                group.create_task(_send(mine, scenario.rate, begin_s, seconds))
        buffers = [buffer for apps in students for buffer in apps]
        # What an overloaded cluster has not taken by then is missing.
        closing = (buffer.close(CLOSE_TIMEOUT_S) for buffer in buffers)
        await asyncio.gather(*closing, return_exceptions=True)
        took_s = time.perf_counter() - begin_s
    recorded = sum(buffer.counters.recorded for buffer in buffers)
    kept = 0
    async for aggregate in bed.client.metrics.aggregates(room):
        kept += aggregate.accepted_total
    planned = scenario.students * scenario.rate
    how = (
        f"3 peers, fsync, {scenario.clients} clients in one process, {scenario.students} students "
        f"with {scenario.apps} apps each, one after the other for {STINT_S:g} s, {scenario.rate} "
        f"metrics a second each for {seconds:g} s, in buffers of 100"
    )
    return [
        Figure(
            f"load {scenario.name}: metrics acknowledged a second",
            kept / took_s,
            "/s",
            how,
            guide=SHARE * planned,
            first=SHARE * planned,
            higher_is_better=True,
            samples=kept,
        ),
        Figure(
            f"load {scenario.name}: metrics that are missing",
            float(round(planned * seconds) - kept),
            "",
            f"of {planned * seconds:,.0f} planned; {recorded - kept:,} of them recorded and lost",
            guide=0.0,
            samples=recorded,
        ),
    ]


def _open_apps(client: Client, scenario: Scenario, room: str, student: str) -> list[MetricsBuffer]:
    return [
        client.metrics.buffer(
            student_id=student, app_name=f"app-{number}", classroom_id=room, source_id=student
        )
        for number in range(scenario.apps)
    ]


async def _send(
    students: Sequence[Sequence[MetricsBuffer]], rate: int, begin_s: float, seconds: float
) -> None:
    """Records for each student what is due, until the time is over."""
    total = round(rate * seconds)
    sent = 0
    while sent < total:
        await asyncio.sleep(TICK_S)
        due = min(total, int((time.perf_counter() - begin_s) * rate))
        for number in range(sent, due):
            for apps in students:
                app = apps[int(number / (rate * STINT_S)) % len(apps)]
                app.record(TYPES[number % len(TYPES)], float(number % 100))
        sent = due

"""Starts each system in turn, several times over, and compares the medians.

Systems that run at the same time would take each other's cores, and one round could fall into a
slow minute of the machine.
"""

import statistics
import tempfile
import time
from collections.abc import Callable, Mapping
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from gaia_grpc.http2.choice import NGHTTP2
from tools.benchmarks.figures import Figure, cpu_seconds, quantile
from tools.benchmarks.load import repeat
from tools.benchmarks.others import steps, turns
from tools.benchmarks.others.celery import start_celery
from tools.benchmarks.others.dbos import start_dbos
from tools.benchmarks.others.etcd import start_etcd
from tools.benchmarks.others.install import MissingError
from tools.benchmarks.others.jetstream import start_jetstream
from tools.benchmarks.others.own import (
    start_echo,
    start_gaia,
    start_gaia_with_chats,
    start_gaia_with_steps,
    start_gaia_with_stubs,
)
from tools.benchmarks.others.system import Call, System
from tools.benchmarks.others.temporal import start_temporal

Start = Callable[[Path], AbstractAsyncContextManager[System | steps.StepSystem]]

ROUNDS = 5
CHAT_ROUNDS = 3
IN_FLIGHT = 64
SECONDS = 2.0
CLAIMS_A_SECOND = 100

GAIA = "GAIA"
STUBS = "GAIA with single calls"
ON_NGHTTP2 = "GAIA on nghttp2"
STUBS_ON_NGHTTP2 = "GAIA on nghttp2 with single calls"
ECHO = "bare gRPC"
ETCD = "etcd"
JETSTREAM = "JetStream"
CELERY = "Celery with Redis"
TYPED = "GAIA with typed tasks"
DBOS = "DBOS with PostgreSQL"
SYSTEMS: Mapping[str, Start] = {
    GAIA: start_gaia,
    STUBS: start_gaia_with_stubs,
    ON_NGHTTP2: partial(start_gaia, transport=NGHTTP2),
    STUBS_ON_NGHTTP2: partial(start_gaia_with_stubs, transport=NGHTTP2),
    ECHO: start_echo,
    ETCD: start_etcd,
    JETSTREAM: start_jetstream,
    CELERY: start_celery,
    TYPED: start_gaia_with_steps,
    DBOS: start_dbos,
}
DIALOG = "GAIA with a dialog"
TEMPORAL = "Temporal with an update"
TUNED_TEMPORAL = "tuned Temporal with an update"
DBOS_CHAT = "DBOS with messages and events"
CHAT_SYSTEMS: Mapping[str, Start] = {
    DIALOG: start_gaia_with_chats,
    TEMPORAL: start_temporal,
    TUNED_TEMPORAL: partial(start_temporal, is_tuned=True),
    DBOS_CHAT: partial(start_dbos, chats=True),
}
HOW: Mapping[str, str] = {
    GAIA: "3 peers, fsync, through the SDK",
    STUBS: "3 peers, fsync, each write a call to the leader",
    ON_NGHTTP2: "3 peers, fsync, through the SDK",
    STUBS_ON_NGHTTP2: "3 peers, fsync, each write a call to the leader",
    ECHO: "1 process that stores nothing",
    ETCD: "3 members, fsync, a new key a write",
    JETSTREAM: "3 servers, 3 replicas, `sync_interval: always`",
    CELERY: "1 Redis, `appendfsync always`, not replicated",
    TYPED: "3 peers, fsync; caller and worker in 1 process",
    DBOS: "1 PostgreSQL, fsync, not replicated, polled every 10 ms; caller and worker in 1 process",
    DIALOG: "3 peers, fsync; caller and worker in 1 process",
    TEMPORAL: "1 development server, SQLite, fsync, not replicated; caller and worker in 1 process",
    TUNED_TEMPORAL: "1 development server, SQLite with a write-ahead log, fsync, not replicated; "
    "eager activities, no sandbox; caller and worker in 1 process",
    DBOS_CHAT: "1 PostgreSQL, fsync, not replicated; caller and worker in 1 process",
}

IDLE_WRITE = "one write, idle, p50"
CLAIM = "one claim, idle, p50"
SLOW_CLAIM = "one claim, idle, p99"
"""etcd has no claims. Its writes stand for them."""
LATENCIES = (IDLE_WRITE, CLAIM, SLOW_CLAIM, steps.LONE, steps.DIRECT, turns.LONE)
WRITES = f"writes a second, {IN_FLIGHT} in flight"
CYCLE = "task cycles a second, one at a time"
CYCLES = f"task cycles a second, {IN_FLIGHT} in flight"


@dataclass(frozen=True, slots=True)
class Ratio:
    """A figure of one system divided by that of another, and the goal for it."""

    measure: str
    system: str
    other: str
    goal: float | None = None


RATIOS = (
    Ratio(IDLE_WRITE, GAIA, ETCD, 2.3),
    Ratio(WRITES, GAIA, ETCD, 1.3),
    Ratio(WRITES, STUBS, ECHO, 0.5),
    Ratio(WRITES, STUBS, ETCD, 0.33),
    Ratio(WRITES, STUBS_ON_NGHTTP2, ETCD, 0.65),
    Ratio(CLAIM, GAIA, ETCD, 2.4),
    Ratio(CLAIM, ON_NGHTTP2, ETCD, 1.6),
    Ratio(SLOW_CLAIM, GAIA, ETCD, 1.6),
    Ratio(SLOW_CLAIM, ON_NGHTTP2, ETCD, 1.2),
    Ratio(CYCLES, GAIA, JETSTREAM, 0.8),
    Ratio(CYCLES, GAIA, CELERY, 1.0),
    Ratio(steps.RATE, TYPED, DBOS),
    Ratio(steps.LONE, TYPED, DBOS),
    Ratio(turns.RATE, DIALOG, TEMPORAL, 3.0),
    Ratio(turns.RATE, DIALOG, TUNED_TEMPORAL, 3.0),
    Ratio(turns.RATE, DIALOG, DBOS_CHAT, 2.0),
    Ratio(turns.LONE, DIALOG, TEMPORAL),
    Ratio(turns.LONE, DIALOG, TUNED_TEMPORAL),
    Ratio(turns.LONE, DIALOG, DBOS_CHAT),
)


@dataclass(slots=True)
class Samples:
    """The figures of all rounds for one system and one measure."""

    values: list[float] = field(default_factory=list)
    cpu_us: list[float] = field(default_factory=list)
    client_cpu_us: list[float] = field(default_factory=list)
    calls: int = 0


Measured = dict[tuple[str, str], Samples]


async def compare(
    systems: Mapping[str, Start] = SYSTEMS, *, quick: bool = False, tell: Callable[[str], None]
) -> tuple[list[Figure], list[str]]:
    """Returns the figures, and a line for each system that could not be measured."""
    rounds, seconds = (1, 0.2) if quick else (ROUNDS, SECONDS)
    measured: Measured = {}
    left_out: dict[str, str] = {}
    for number in range(1, rounds + 1):
        for name, start in systems.items():
            last = min(rounds, CHAT_ROUNDS) if name in CHAT_SYSTEMS else rounds
            if name in left_out or number > last:
                continue
            tell(f"{name}, round {number} of {last}")
            try:
                with tempfile.TemporaryDirectory(prefix="gaia-bench-") as folder:
                    async with start(Path(folder)) as system:
                        if isinstance(system, System):
                            await _measure(measured, name, system, seconds)
                        else:
                            await _measure_steps(measured, name, system, quick=quick)
            except MissingError as error:
                left_out[name] = f"{name}: {error}"
    return [*_describe(measured), *_divide(measured)], list(left_out.values())


async def _measure(measured: Measured, name: str, system: System, seconds: float) -> None:
    async def measure(measure: str, call: Call, in_flight: int) -> None:
        samples = measured.setdefault((measure, name), Samples())
        before_s = sum(map(cpu_seconds, system.pids))
        client_s = time.process_time()
        calls = await repeat(call, seconds, in_flight)
        client_s = time.process_time() - client_s
        used_s = sum(map(cpu_seconds, system.pids)) - before_s
        samples.values.append(calls.milliseconds(50) if measure == IDLE_WRITE else calls.rate)
        samples.cpu_us.append(used_s / len(calls.durations) * 1e6)
        samples.client_cpu_us.append(client_s / len(calls.durations) * 1e6)
        samples.calls += len(calls.durations)

    async def timed_write() -> float:
        return (await repeat(system.write, 0.0, 1)).durations[0]

    await repeat(system.write, seconds / 4, IN_FLIGHT)  # the first calls are slower
    await measure(IDLE_WRITE, system.write, 1)
    if (timed := system.timed_claim or (timed_write if name == ETCD else None)) is not None:
        durations = [await timed() for _ in range(round(CLAIMS_A_SECOND * seconds) or 1)]
        for latency, percent in ((CLAIM, 50), (SLOW_CLAIM, 99)):
            samples = measured.setdefault((latency, name), Samples())
            samples.values.append(quantile(durations, percent) * 1e3)
            samples.calls += len(durations)
    await measure(WRITES, system.write, IN_FLIGHT)
    if system.cycle:
        await measure(CYCLE, system.cycle, 1)
        await measure(CYCLES, system.cycle, IN_FLIGHT)


async def _measure_steps(
    measured: Measured, name: str, system: steps.StepSystem, *, quick: bool
) -> None:
    sizes = (8, 2) if quick else (steps.TASKS, steps.LONE_TASKS)
    for measure, result in (await system.measure(*sizes)).items():
        samples = measured.setdefault((measure, name), Samples())
        samples.values.append(result.value)
        samples.calls += result.tasks
        if measure not in LATENCIES:
            samples.cpu_us.append(result.cpu_us)
            samples.client_cpu_us.append(result.client_cpu_us)


def _describe(measured: Measured) -> list[Figure]:
    return [
        Figure(
            f"{measure}: {name}",
            statistics.median(samples.values),
            "ms" if measure in LATENCIES else "/s",
            HOW.get(name, ""),
            higher_is_better=measure not in LATENCIES,
            samples=samples.calls,
            operations=samples.calls if samples.cpu_us else 0,
            peer_cpu_us=statistics.median(samples.cpu_us or [0.0]) or None,
            client_cpu_us=statistics.median(samples.client_cpu_us or [0.0]) or None,
        )
        for (measure, name), samples in sorted(measured.items())
    ]


def _divide(measured: Measured) -> list[Figure]:
    """Returns the ratios whose two systems were measured."""
    figures = []
    for ratio in RATIOS:
        own = measured.get((ratio.measure, ratio.system))
        other = measured.get((ratio.measure, ratio.other))
        if own and other:
            figures.append(
                Figure(
                    f"{ratio.measure}: {ratio.system}, compared with {ratio.other}",
                    statistics.median(own.values) / statistics.median(other.values),
                    "times",
                    "medians of this run",
                    first=ratio.goal,
                    higher_is_better=ratio.measure not in LATENCIES,
                    samples=len(own.values),
                )
            )
    return figures

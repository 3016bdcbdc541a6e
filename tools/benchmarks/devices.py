"""Cases of devices that send by themselves, each on a connection of its own."""

import asyncio
import gc
import os
import tempfile
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager, suppress
from itertools import chain, cycle, islice
from pathlib import Path
from typing import NamedTuple

from gaia.access.v1 import access_pb2
from gaia.alert.v1 import alert_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import Client
from gaia_grpc.common.credentials import Credentials, read_credentials
from gaia_grpc.errors import ConfigError
from gaia_grpc.testing._principals import keep_principal
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, cpu_seconds, peak_resident_mb, repeat_until
from tools.benchmarks.metric_ages import MetricAges
from tools.benchmarks.simulated import Device, encode_metrics

DEVICES = 1_000
REAL_DEVICES = 300
APPS = ("math", "reading", "typing")
WORK = (*(*("keypress",) * 8, "click") * 2, "keypress", "wpm")
RIGHT = (*WORK[3:], "response_time", "accuracy", "correct")
WRONG = (*RIGHT[:-1], "error")
PLAN = (*(RIGHT, *(WORK,) * 14) * 9, WRONG, *(WORK,) * 14)
"""A student's batches: an answer every 15 s, and every tenth one wrong."""
KEYS = (("keypress",) * 2,)
STUCK = ("error",) * 5
WARM_UP_BATCHES = 4
BATCHES = 10
"""Batches of each device, one a second."""
LESSON_BATCHES = 900
SHORT_BATCHES = 30
SHORT_PEERS = {"GAIA_STORAGE_SNAPSHOT_EVERY_SIZE_BYTES": str(12 << 20)}
"""A short lesson writes a little more, so each peer takes a snapshot in it."""
WINDOW_S = 300
FILLS_AT_ONCE = 6
FLUSH_SHARE = 0.9
"""Share of the interval after which the SDK's timer sends a batch: before the next one begins."""
ALERTS = 200
CLASS_SIZE = 30
WAIT_S = 15.0
"""An alert that has not come so long after the last batch is missing."""
CONNECT_S = 120.0
HOW = "3 peers, fsync; each device has a connection and sends one batch a second"
SIMULATED = f"{HOW}; the devices are simulated, and cost little"

Send = Callable[[Sequence[str]], Awaitable[None]]


async def devices(bed: Bed) -> list[Figure]:
    """Measures what a batch of the SDK costs, and whether a thousand devices keep pace."""
    return [await _measure_real_clients(bed), *await _hold_lesson(bed, BATCHES, ALERTS)]


async def long_lesson(bed: Bed) -> list[Figure]:
    """The same devices for 15 minutes, in which the peers write snapshots."""
    return await _hold_lesson(bed, LESSON_BATCHES, DEVICES)


async def short_lesson(bed: Bed) -> list[Figure]:
    """The worst half minute of a long lesson: windows are full, and each peer takes a snapshot."""
    return await _hold_lesson(bed, SHORT_BATCHES, ALERTS, is_late=True)


async def one_core_lesson(bed: Bed) -> list[Figure]:
    """The same with the peers and the load on one core, as on a machine that is too small."""
    with _on_one_core([os.getpid(), *bed.pids]):
        return await _hold_lesson(bed, SHORT_BATCHES, ALERTS, is_late=True, where="one core")


async def small_lesson(bed: Bed) -> list[Figure]:
    """One class, for which no peer needs to delay anything."""
    return await _hold_lesson(bed, SHORT_BATCHES, CLASS_SIZE, count=CLASS_SIZE)


@contextmanager
def _on_one_core(pids: Sequence[int]) -> Iterator[None]:
    def pin(cores: set[int]) -> None:
        for thread in [each for pid in pids for each in Path(f"/proc/{pid}/task").glob("*")]:
            with suppress(ProcessLookupError):
                os.sched_setaffinity(int(thread.name), cores)

    if not hasattr(os, "sched_setaffinity"):
        raise ConfigError("only Linux can keep processes on one core")
    usual = os.sched_getaffinity(0)
    pin({min(usual)})
    try:
        yield
    finally:
        pin(usual)


async def reconnect(bed: Bed) -> list[Figure]:
    """Lets all devices of a secure cluster connect again at once, as after a break of the Wi-Fi."""

    async def connect(device: Device) -> float:
        await device.connect()
        return time.perf_counter() - begin_s

    async with _simulate(bed) as simulated:
        term = (await bed.client.cluster.status()).term
        await asyncio.gather(*(each.close() for each in simulated))
        begin_s = time.perf_counter()
        async with asyncio.timeout(CONNECT_S):
            took_s = await asyncio.gather(*map(connect, simulated))
        elections = (await bed.client.cluster.status()).term - term
    named = f"{len(simulated):,} devices reconnect with TLS at once"
    how = "3 secure peers; the devices are simulated in 1 process, whose handshakes count too"
    return [
        Figure.of_durations(f"until a device's stream is open, p99, {named}", took_s, how),
        Figure(f"elections while {named}", elections, "", how, first=0, samples=len(took_s)),
    ]


@asynccontextmanager
async def _simulate(
    bed: Bed, count: int = DEVICES, *, is_late: bool = False
) -> AsyncIterator[list[Device]]:
    """Yields connected devices that have sent for a while; a third of them uses each peer."""
    name, addresses = bed.name("device"), bed.cluster.addresses
    students = [f"{name}.{number}" for number in range(bed.scaled(count))]
    credentials = await admit_apps(bed, students) if bed.cluster.credentials else {}
    simulated = []
    for number, student_id in enumerate(students):
        address, app = (
            addresses[number % len(addresses)],
            APPS[number // len(addresses) % len(APPS)],
        )
        simulated.append(
            Device(address, student_id, class_of(student_id), credentials.get(app), app)
        )
    if is_late:
        await _fill_windows(bed, simulated)
    async with AsyncExitStack() as stack:
        async with asyncio.timeout(CONNECT_S):
            for device in simulated:
                stack.push_async_callback(device.close)
                await device.connect()
        freeze(stack)
        await _work(bed, [each.send for each in simulated], PLAN, WARM_UP_BATCHES)
        yield simulated


def class_of(student_id: str) -> str:
    name, _, number = student_id.rpartition(".")
    return f"{name}.class{int(number) // CLASS_SIZE}"


async def admit_apps(bed: Bed, students: Sequence[str]) -> dict[str, Credentials]:
    """Returns the credentials of each app, for these students."""
    for first in range(0, len(students), CLASS_SIZE):
        members = students[first : first + CLASS_SIZE]
        await bed.client.classrooms.put(class_of(members[0]), student_ids=members)
    with tempfile.TemporaryDirectory(prefix="gaia-bench-") as folder:
        for app in APPS:
            wanted = access_pb2.PutPrincipalRequest(
                principal_id=bed.name(app), role=access_pb2.ROLE_APP, all_classrooms=True
            )
            await keep_principal(Path(bed.cluster.credentials), wanted, Path(folder, app))
        return {app: read_credentials(Path(folder, app)) for app in APPS}


async def _fill_windows(bed: Bed, simulated: Sequence[Device]) -> None:
    """Stores what each device would have sent in the time of a window."""
    seconds, waiting = bed.scaled(WINDOW_S), iter(simulated)
    metrics = encode_metrics(tuple(chain(*islice(cycle(PLAN), seconds))), seconds * 1000)

    async def fill() -> None:
        for device in waiting:
            device.add_batch(request := metrics_pb2.PublishMetricsRequest(), metrics)
            request.batches[0].source_id += ".before"  # a source belongs to its first principal
            await bed.client.call(lambda peer: peer.metrics.PublishMetrics, request)

    await asyncio.gather(*(fill() for _ in range(FILLS_AT_ONCE)))


def freeze(stack: AsyncExitStack) -> None:
    """No real device has the objects of a thousand others to search for garbage."""
    gc.freeze()
    stack.callback(gc.unfreeze)


async def _work(
    bed: Bed, senders: Sequence[Send], plan: Sequence[Sequence[str]], batches: int
) -> int:
    """Sends by a fixed plan, so a slow cluster can't lower the load; returns the batches."""
    interval_s, begin_s = bed.seconds(1.0), time.perf_counter()
    count = len(senders) * (2 if bed.quick else batches)
    for number in range(count):
        due_s = begin_s + interval_s * number / len(senders)
        if (early_s := due_s - time.perf_counter()) > 0:
            await asyncio.sleep(max(early_s, 0.001))  # the loop would spin for a shorter time
        second, place = divmod(number, len(senders))
        await senders[place](plan[(place + second - batches) % len(plan)])
    return count


async def _measure_real_clients(bed: Bed) -> Figure:
    async def connect(student_id: str) -> Send:
        client = Client.connect(bed.cluster.addresses, timeout=30.0)
        await stack.enter_async_context(client)
        buffer = client.metrics.buffer(
            student_id=student_id,
            app_name="math",
            classroom_id=class_of(student_id),
            flush_interval=FLUSH_SHARE * bed.seconds(1.0),
        )

        async def send(metric_types: Sequence[str]) -> None:
            for each in metric_types:
                buffer.record(each)

        return send

    name = bed.name("client")
    async with AsyncExitStack() as stack:
        senders = [await connect(f"{name}.{each}") for each in range(bed.scaled(REAL_DEVICES))]
        freeze(stack)
        await _work(bed, senders, KEYS, WARM_UP_BATCHES)
        before_s, client_s = [cpu_seconds(pid) for pid in bed.pids], time.process_time()
        batches = await _work(bed, senders, KEYS, BATCHES)
        client_s = time.process_time() - client_s
        used_s = [cpu_seconds(pid) - was for pid, was in zip(bed.pids, before_s, strict=True)]
    named = f"{len(senders):,} devices with 2 metrics a second each"
    return Figure(
        f"CPU of the busiest peer for a batch, {named}",
        max(used_s) / batches * 1e3,
        "ms",
        f"{HOW}; real clients of the SDK, all in 1 process",
        first=0.55,
        samples=batches,
        operations=batches,
        peer_cpu_us=sum(used_s) / batches * 1e6,
        client_cpu_us=client_s / batches * 1e6,
    )


async def _hold_lesson(
    bed: Bed,
    seconds: int,
    alerts: int,
    *,
    is_late: bool = False,
    count: int = DEVICES,
    where: str = "",
) -> list[Figure]:
    async with _simulate(bed, count, is_late=is_late) as simulated, asyncio.TaskGroup() as group:
        first_index = (await bed.client.cluster.status()).commit_index
        ages = MetricAges(first_index, simulated)
        watching = group.create_task(ages.watch(bed))
        stuck = simulated[:: len(simulated) // bed.scaled(alerts)]
        delays = group.create_task(get_stuck(bed, stuck, bed.seconds(seconds)))
        before = sum(each.sent for each in simulated)
        peers_s, client_s = -sum(map(cpu_seconds, bed.pids)), -time.process_time()
        begin_s = time.perf_counter()
        batches = await _work(bed, [each.send for each in simulated], PLAN, seconds)
        took_s = time.perf_counter() - begin_s
        await _wait_for_responses(simulated)
        stored = sum(each.acknowledged for each in simulated) - before
        snapshots = await _count_snapshots(bed, first_index, bed.seconds(WAIT_S) if is_late else 0)
        peers_s += sum(map(cpu_seconds, bed.pids))
        client_s += time.process_time()
        # Peers that fall behind must not look cheap.
        done = max(len(ages.ages_s), 1)
        alerts_s = [*chain(*await delays)]  # a missing alert counts with the time waited for it
        await _wait_for_responses(simulated)
        watching.cancel()
    missing = sum(each.sent - each.acknowledged for each in simulated)
    term = (await bed.client.cluster.status()).term
    named = f"{len(simulated):,} devices with {len(WORK)} metrics a second each" + (
        where and f", {where}"
    )
    how = (
        f"{SIMULATED}; {'secure' if bed.cluster.credentials else 'open'}, {len(APPS)} apps, "
        f"{len(set(WORK))} types in a batch, {len(set(RIGHT))} with an answer; "
        f"for {seconds} s, up to term {term}; {snapshots} peers took snapshots; "
        f"{missing:,} metrics were not stored"
    )
    return [
        Figure(
            f"metrics a second that were acknowledged, {named}",
            stored / took_s,
            "/s",
            how,
            first=0.99 * len(simulated) * len(WORK),
            higher_is_better=True,
            samples=batches,
            operations=done,
            peer_cpu_us=peers_s / done * 1e6,
            client_cpu_us=client_s / batches * 1e6,
            peak_peer_mb=peak_resident_mb(bed.pids),
        ),
        Figure.of_durations(
            f"from errors in a device to the alert, p99, {named}", alerts_s, how, guide=100.0
        ),
        ages.figure(named, how, goal_ms=1_100.0 if count == CLASS_SIZE else 4_500.0),
    ]


async def _wait_for_responses(simulated: Sequence[Device]) -> None:
    for _ in repeat_until(time.perf_counter() + WAIT_S):
        if not any(each.is_calling for each in simulated):
            return
        await asyncio.sleep(0.1)


async def _count_snapshots(bed: Bed, first_index: int, wait_s: float) -> int:
    """Counts the peers with a later snapshot. Busy peers put theirs off, which saves no CPU."""
    end_s = time.perf_counter() + wait_s
    while True:
        peers = [await bed.client.cluster.status(address=each) for each in bed.cluster.addresses]
        count = sum(each.snapshot_index > first_index for each in peers)
        if count == len(peers) or time.perf_counter() >= end_s:
            return count
        await asyncio.sleep(0.2)


class AlertDelays(NamedTuple):
    arrived_s: list[float]
    missing_s: list[float]


async def get_stuck(bed: Bed, stuck: Sequence[Device], seconds: float) -> AlertDelays:
    """Lets one student after the other make errors; returns the times from the plan to alerts."""
    due_s: dict[str, float] = {}
    delays_s: list[float] = []

    async def err() -> None:
        begin_s = time.perf_counter()
        for number, device in enumerate(stuck):
            due_s[device.student_id] = at_s = begin_s + number * seconds / len(stuck)
            await asyncio.sleep(at_s - time.perf_counter())
            await device.send(STUCK)

    async with bed.client.alerts.listen() as events, asyncio.TaskGroup() as group:
        group.create_task(err())
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds + WAIT_S):
                async for event in events:
                    student_id = event.alert.student_id
                    if event.alert.severity >= alert_pb2.SEVERITY_HIGH and student_id in due_s:
                        delays_s.append(time.perf_counter() - due_s.pop(student_id))
                        if len(delays_s) == len(stuck):
                            break
    return AlertDelays(delays_s, [time.perf_counter() - each for each in due_s.values()])

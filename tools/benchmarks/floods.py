"""Floods a cluster with plain calls, while probes, a worker and a reader use it too."""

import asyncio
import itertools
import time
from collections.abc import Awaitable, Callable
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any

import grpc
from gaia.cluster.v1 import cluster_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from grpc_health.v1 import health_pb2

from gaia_grpc.common.credentials import HEADER, Credentials, read_credentials
from gaia_grpc.http2.choice import GRPCIO, open_channel
from gaia_grpc.http2.tls import ClientTls
from gaia_grpc.services.overload.arrivals import VITAL
from gaia_grpc.services.overload.backlog import ENQUEUE_TASK, PUBLISH_METRICS
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.devices import APPS, WORK, admit_apps, class_of
from tools.benchmarks.figures import Figure, cpu_seconds, quantile, resident_bytes
from tools.benchmarks.fixed_rate import TIMEOUT_S
from tools.benchmarks.frames import Callers, Counts
from tools.benchmarks.overload import count_stored_batches
from tools.benchmarks.simulated import Device, encode_metrics

CONNECTIONS, STUDENTS = 300, 1_500
GOAL_PERCENTS = {2: 80, 3: 60}
"""The share of the capacity that is acknowledged, by the multiple that is offered."""
GOAL_UNACKNOWLEDGED_PERCENT = 5
GOAL_LATENCY_FACTOR = 2
GOAL_WAITING_MB = 600
WARM_UP_S, CAPACITY_S, RECOVERY_S, PROBE_INTERVAL_S = 2, 10, 10, 1
LATENCY_SAMPLES = 50
WORKER_TYPE = "bench.beside-flood"

Count = Callable[[], Awaitable[float]]


async def tasks(bed: Bed) -> list[Figure]:
    """Each call adds a task of 100 bytes."""
    request = task_pb2.EnqueueTaskRequest(task_type="bench.flood", payload=bytes(100))

    async def count_stored() -> float:
        return (await bed.client.tasks.stats()).enqueued_total

    callers = Callers(ENQUEUE_TASK, request.SerializeToString, _credentials(bed))
    return await _run(bed, callers, count_stored, "EnqueueTask")


async def metrics(bed: Bed) -> list[Figure]:
    """Each call has a batch without `may_wait`."""
    name = bed.name("device")
    students = [f"{name}.{number}" for number in range(bed.scaled(STUDENTS))]
    credentials = (await admit_apps(bed, students))[APPS[0]]
    devices = itertools.cycle(
        [Device("", each, class_of(each), None, APPS[0]) for each in students]
    )
    await bed.widen_windows()

    def make_request() -> bytes:
        request = metrics_pb2.PublishMetricsRequest()
        next(devices).add_batch(request, encode_metrics(tuple(WORK)))
        return request.SerializeToString()

    callers = Callers(PUBLISH_METRICS, make_request, credentials)
    return await _run(bed, callers, partial(count_stored_batches, bed), "PublishMetrics")


def _credentials(bed: Bed) -> Credentials | None:
    return read_credentials(Path(path)) if (path := bed.cluster.credentials) else None


async def _run(bed: Bed, callers: Callers, count_stored: Count, method: str) -> list[Figure]:
    named = f"plain {method} {'with' if bed.cluster.credentials else 'without'} TLS"
    count, seconds = bed.scaled(CONNECTIONS), bed.seconds(CAPACITY_S)
    with closing(callers):
        await callers.connect(bed.cluster.addresses, count)
        await callers.run(bed.seconds(WARM_UP_S), TIMEOUT_S, in_flight=count)
        cpu_s = -sum(map(cpu_seconds, bed.pids))
        await callers.finish(counts := await callers.run(seconds, TIMEOUT_S, in_flight=count))
        cpu_s += sum(map(cpu_seconds, bed.pids))
        capacity, cpu_us = counts.acknowledged / seconds, cpu_s / max(counts.acknowledged, 1) * 1e6
        how = f"{count} connections to 3 peers, with one call in flight each"
        name = f"capacity, {named}"
        figures = [Figure(name, capacity, "/s", how, higher_is_better=True, peer_cpu_us=cpu_us)]
        for factor in GOAL_PERCENTS:
            figures += await _flood(bed, callers, count_stored, capacity, factor, named)
        figures.append(await _flood_without_deadlines(bed, callers, capacity, named))
    return figures


async def _flood(
    bed: Bed, callers: Callers, count_stored: Count, capacity: float, factor: int, named: str
) -> list[Figure]:
    seconds, others = bed.seconds(bed.flood_s), Bystanders(bed)
    usual_s = await _latency_s(bed)
    await others.prepare(int(seconds / PROBE_INTERVAL_S) + 1)
    stored, term = -await count_stored(), (await bed.client.cluster.status()).term
    cpu_s = -sum(map(cpu_seconds, bed.pids))
    async with asyncio.TaskGroup() as group:
        group.create_task(others.run(seconds))
        counts = await callers.run(seconds, TIMEOUT_S, rate=factor * capacity)
        cpu_s += sum(map(cpu_seconds, bed.pids))
        in_time = counts.acknowledged  # the rest of the queue would flatter a short flood
        group.create_task(callers.finish(counts))
        await asyncio.sleep(bed.seconds(RECOVERY_S))
    stored += await count_stored()
    slowdown = await _latency_s(bed) / usual_s
    elections = (await bed.client.cluster.status()).term - term
    named, how = f"{factor} times the capacity, {named}", _describe(counts, seconds)
    surplus = 100 * (stored / max(counts.acknowledged, 1) - 1)
    return [
        Figure(
            f"acknowledged, as a share of the capacity, {named}",
            100 * in_time / seconds / capacity,
            "%",
            how,
            first=GOAL_PERCENTS[factor],
            higher_is_better=True,
            samples=counts.sent,
            peer_cpu_us=cpu_s / max(in_time, 1) * 1e6,
        ),
        Figure(
            f"stored but not acknowledged, {named}",
            surplus,
            "%",
            how,
            first=GOAL_UNACKNOWLEDGED_PERCENT,
        ),
        *[
            Figure(f"failed {each}, {named}", n, "", how, first=0)
            for each, n in others.failed.items()
        ],
        Figure(f"elections, {named}", elections, "", how, first=0),
        Figure(
            f"p50 of a write {RECOVERY_S} s later, as a multiple of that before, {named}",
            slowdown,
            "",
            f"{usual_s * 1e3:.1f} ms before",
            first=GOAL_LATENCY_FACTOR,
        ),
    ]


async def _flood_without_deadlines(
    bed: Bed, callers: Callers, capacity: float, named: str
) -> Figure:
    seconds, factor = bed.seconds(bed.flood_s), max(GOAL_PERCENTS)
    before = [resident_bytes(pid) for pid in bed.pids]
    counts = await callers.run(seconds, None, rate=factor * capacity)
    growth = max(resident_bytes(pid) - old for pid, old in zip(bed.pids, before, strict=True))
    async with asyncio.timeout(HANG_TIMEOUT_S):
        await callers.finish(counts)
    name = f"growth of a peer's memory, {factor} times the capacity without deadlines, {named}"
    how = f"{_describe(counts, seconds)}; it includes what was stored"
    return Figure(name, growth / 2**20, "MB", how, first=GOAL_WAITING_MB)


def _describe(counts: Counts, seconds: float) -> str:
    return (
        f"{counts.sent:,} calls in {seconds:g} s without retries: {counts.acknowledged:,} "
        f"acknowledged, {counts.refused:,} refused, {counts.timed_out:,} timed out"
    )


async def _latency_s(bed: Bed) -> float:
    durations = []
    for _ in range(bed.scaled(LATENCY_SAMPLES)):
        began_s = time.perf_counter()
        await bed.client.tasks.enqueue("bench.latency")
        durations.append(time.perf_counter() - began_s)
    return quantile(durations, 50)


class Bystanders:
    """Plain stubs that call once a second, and never retry. Each probe has a new connection."""

    def __init__(self, bed: Bed) -> None:
        self.failed = {"probes": 0, "heartbeats": 0, "reads": 0, "tasks of a worker": 0}
        self._bed = bed
        self._tls, self._metadata = None, list[tuple[str, str]]()
        if (credentials := _credentials(bed)) is not None:
            self._tls = ClientTls(credentials.ca, credentials.server_name)
            self._metadata.append((HEADER, f"Bearer {credentials.token}"))

    async def prepare(self, rounds: int) -> None:
        client = self._bed.client
        added = [await client.tasks.enqueue(WORKER_TYPE) for _ in range(rounds)]
        self._task_ids = [each.task.task_id for each in added]
        request = session_pb2.RegisterSessionRequest(
            name=self._bed.name("worker"), max_concurrent_tasks=rounds
        )
        sessions = client.peer(self._bed.cluster.addresses[0]).sessions
        self._session = (await sessions.RegisterSession(request, timeout=30)).session

    async def run(self, seconds: float) -> None:
        addresses, began_s = itertools.cycle(self._bed.cluster.addresses), time.monotonic()
        async with asyncio.TaskGroup() as group:
            for address, task_id in zip(addresses, self._task_ids, strict=False):
                group.create_task(self._count("probes", self._probe(address)))
                peer, own = self._bed.client.peer(address), self._own()
                beat = peer.sessions.Heartbeat(
                    session_pb2.HeartbeatRequest(**own), timeout=TIMEOUT_S
                )
                group.create_task(self._count("heartbeats", beat))
                read = peer.tasks.GetTask(
                    task_pb2.GetTaskRequest(task_id=task_id), timeout=TIMEOUT_S
                )
                group.create_task(self._count("reads", read))
                group.create_task(self._count("tasks of a worker", self._work(address)))
                await asyncio.sleep(min(PROBE_INTERVAL_S, began_s + seconds - time.monotonic()))

    def _own(self) -> dict[str, Any]:
        return {"session_id": self._session.session_id, "incarnation": self._session.incarnation}

    async def _count(self, kind: str, call: Awaitable[object]) -> None:
        try:
            await call
        except grpc.aio.AioRpcError:
            self.failed[kind] += 1

    async def _probe(self, address: str) -> None:
        options = [("grpc.use_local_subchannel_pool", 1)]
        check, _, get_status = VITAL
        async with open_channel(GRPCIO, address, options, self._tls) as channel:
            liveness = health_pb2.HealthCheckRequest(service="liveness")
            for path, request in ((check, liveness), (get_status, cluster_pb2.GetStatusRequest())):
                call: Any = channel.unary_unary(path)
                await call(request.SerializeToString(), timeout=TIMEOUT_S, metadata=self._metadata)

    async def _work(self, address: str) -> None:
        stub = self._bed.client.peer(address).tasks
        wanted = task_pb2.ClaimTasksRequest(**self._own(), task_types=[WORKER_TYPE], max_tasks=1)
        for task in (await stub.ClaimTasks(wanted, timeout=TIMEOUT_S)).tasks:
            done = task_pb2.CompleteTaskRequest(
                task_id=task.task_id, claim_token=task.claim_token, session_id=wanted.session_id
            )
            await stub.CompleteTask(done, timeout=TIMEOUT_S)

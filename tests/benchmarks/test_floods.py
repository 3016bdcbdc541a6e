"""The figures of a flood, from scripted counts, and the calls that are made beside it."""

import asyncio
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.testing import Cluster
from tools.benchmarks import floods
from tools.benchmarks.bed import Bed, make_bed
from tools.benchmarks.frames import Counts


class FakeCluster:
    """Stands for two peers and their callers. Its capacity is 100 calls a second."""

    def __init__(self):
        self.cpu_s, self.stored, self.bytes, self.now_s = 50.0, 7_000, {1: 0, 2: 0}, 0.0
        self.latency_s, self.flooded_until_s, self.steps = 0.002, 0.0, []
        self.client = SimpleNamespace(tasks=self, cluster=AsyncMock())
        self.client.cluster.status.return_value.term = 3
        self.credentials, self.addresses, self.node_ids = None, [], [1, 2]

    def peer(self, node_id):
        return SimpleNamespace(pid=node_id)

    async def stats(self):
        return SimpleNamespace(enqueued_total=self.stored)

    async def enqueue(self, task_type):
        self.now_s += self.latency_s if self.now_s >= self.flooded_until_s else 0.05

    async def sleep(self, seconds):
        self.now_s += seconds

    async def connect(self, addresses, count):
        self.steps.append(f"{count} connections")

    def close(self):
        pass

    async def run(self, seconds, timeout_s, *, rate=0, in_flight=0):
        self.steps.append((seconds, rate or "capacity"))
        self.cpu_s += seconds
        if not rate:
            return Counts(sent=100 * seconds, acknowledged=100 * seconds - 50)
        self.stored += 44 * seconds
        self.latency_s *= 1.5
        self.flooded_until_s = self.now_s + 5
        self.bytes = {pid: size + pid * 30 * 2**20 for pid, size in self.bytes.items()}
        return Counts(sent=40 * seconds, acknowledged=30 * seconds)

    async def finish(self, counts):
        counts.acknowledged += counts.open


@pytest.fixture
def cluster(monkeypatch):
    fake = FakeCluster()
    waits = SimpleNamespace(sleep=fake.sleep, TaskGroup=asyncio.TaskGroup, timeout=asyncio.timeout)
    monkeypatch.setattr(floods, "asyncio", waits)
    return fake


async def test_the_figures_follow_from_the_counts(cluster, monkeypatch):
    monkeypatch.setattr(floods, "time", SimpleNamespace(perf_counter=lambda: cluster.now_s))
    monkeypatch.setattr(floods, "Callers", lambda *_: cluster)
    monkeypatch.setattr(floods, "Bystanders", lambda _: others)
    monkeypatch.setattr(floods, "cpu_seconds", lambda _: cluster.cpu_s)
    monkeypatch.setattr(floods, "resident_bytes", lambda pid: cluster.bytes[pid])
    others = AsyncMock(failed={"reads": 4})

    capacity, *flooded, growth = await floods.tasks(Bed(cluster, cluster.client, flood_s=20))

    warm_up, rates = (2, "capacity"), [(20, 200), (20, 300), (20, 300)]
    assert cluster.steps == ["300 connections", warm_up, (10, "capacity"), *rates]
    assert [(call[0], *call.args) for call in others.method_calls] == [
        ("prepare", 21),
        ("run", 20),
    ] * 2
    assert (capacity.name, capacity.value) == ("capacity, plain EnqueueTask without TLS", 100)
    assert capacity.peer_cpu_us == pytest.approx(2 * 10 / 1_000 * 1e6)
    # Acknowledged in time, stored but not acknowledged, failed reads, elections, later latency.
    assert [each.value for each in flooded] == pytest.approx([30, 10, 4, 0, 1.5] * 2)
    assert flooded[0].peer_cpu_us == pytest.approx(2 * 20 / 600 * 1e6)
    assert (growth.value, "800 acknowledged" in growth.how) == (60, True)


async def test_a_flood_of_metrics_has_batches_that_no_window_drops(cluster, monkeypatch):
    monkeypatch.setattr(floods, "admit_apps", AsyncMock(return_value={floods.APPS[0]: None}))
    monkeypatch.setattr(floods, "Callers", lambda path, make_request, _: make_request)
    monkeypatch.setattr(floods, "_run", run := AsyncMock())
    await floods.metrics(Bed(cluster, cluster.client, quick=True))
    [batch] = metrics_pb2.PublishMetricsRequest.FromString(run.call_args.args[1]()).batches
    assert batch.metrics
    assert "metrics.max_per_window" in cluster.client.cluster.update_settings.call_args.args[0]


@pytest.mark.slow
async def test_the_bystanders_call_once_a_second_and_count_each_failure(cluster):
    async with make_bed(Cluster(1, secure=True), quick=True) as bed:
        others = floods.Bystanders(bed)
        await others.prepare(2)
        await others.run(600)
        assert (cluster.now_s, {*others.failed.values()}) == (2, {0})
        assert (await bed.client.tasks.stats()).completed_total == 2
        bed.cluster.kill("n1")
        await others.run(600)
        assert [*others.failed.values()] == [2] * 4

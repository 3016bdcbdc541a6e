"""A snapshot hurries only while the log grows, and the log stays bounded."""

import asyncio
from itertools import count
from types import SimpleNamespace

import pytest

from gaia_grpc.config import StorageConfig
from gaia_grpc.node.snapshots import pacing, taking
from gaia_grpc.node.snapshots.pacing import (
    GENTLE_GROWTH,
    GENTLE_PAUSE_S,
    HURRIED_PAUSE_S,
    LONG_PAUSE_S,
    QUICK_GROWTH,
    QUICK_MS,
    Pacing,
)
from gaia_grpc.node.snapshots.taking import Snapshots
from tests.node.test_snapshots import enqueue_some, snapshotting
from tests.support.local_cluster import running, until
from tests.support.patience import PATIENCE_S
from tests.support.virtual_cluster import pass_time, time_until, virtual_cluster
from tests.support.virtual_time import in_virtual_time

TICK_MS = 10


@pytest.mark.parametrize(
    ("burst", "growth_a_second", "during_burst", "later"),
    [
        (3.0, 0.0, HURRIED_PAUSE_S, GENTLE_PAUSE_S),
        (3.0, 0.001, HURRIED_PAUSE_S, LONG_PAUSE_S),
        (3.0, 0.02, HURRIED_PAUSE_S, HURRIED_PAUSE_S),
        (0.1, 0.001, GENTLE_PAUSE_S, LONG_PAUSE_S),
        (0.1, 0.02, GENTLE_PAUSE_S, GENTLE_PAUSE_S),
    ],
)
def test_a_snapshot_hurries_only_while_the_log_grows_quickly(
    burst, growth_a_second, during_burst, later
):
    paced, pauses = Pacing(is_awaited=False), []
    for now_ms in range(0, 3 * QUICK_MS, TICK_MS):
        paced.on_tick(burst + growth_a_second * now_ms / 1000, TICK_MS)
        pauses.append(paced.pause_s)
    ticks = QUICK_MS // TICK_MS
    assert pauses == [during_burst] * ticks + [later] * 2 * ticks


def test_a_snapshot_that_is_awaited_always_hurries():
    paced = Pacing(is_awaited=True)
    paced.on_tick(0.0, 10 * QUICK_MS)
    assert paced.pause_s == HURRIED_PAUSE_S


@pytest.mark.parametrize(
    ("hurries", "paused_s", "slice_s"),
    [(True, 0.001, 0.001), (True, 0.012, 0.006), (True, 0.5, 0.010), (False, 0.5, 0.001)],
)
def test_a_hurried_snapshot_takes_longer_slices_of_a_busy_loop(hurries, paused_s, slice_s):
    assert Pacing(is_awaited=hurries).slice_s(paused_s) == slice_s


@pytest.mark.parametrize("growth_a_second", [0.001, 0.005, 0.0099, 0.011, 0.05, 1.0])
def test_the_log_is_bounded_even_if_only_a_hurried_snapshot_advances(growth_a_second):
    paced, growth, needed_s = Pacing(is_awaited=False), 0.0, 20
    left_ms = 1000 * needed_s
    while left_ms:
        growth += growth_a_second * TICK_MS / 1000
        paced.on_tick(growth, TICK_MS)
        left_ms -= TICK_MS * (paced.pause_s == HURRIED_PAUSE_S)
    assert growth <= GENTLE_GROWTH + 1.02 * needed_s * max(QUICK_GROWTH, growth_a_second)


async def test_a_peer_paces_its_snapshot_by_the_growth_of_its_log(tmp_path, monkeypatch):
    pauses, is_held, copy = {}, True, Snapshots._copy

    async def held_copy(snapshots, encoder, writer):
        def is_released():
            pauses[snapshots] = snapshots._pacing.pause_s
            return not is_held

        await until(is_released)
        await copy(snapshots, encoder, writer)

    monkeypatch.setattr(Snapshots, "_copy", held_copy)
    monkeypatch.setattr(pacing, "QUICK_MS", 10**9)
    async with running(snapshotting(tmp_path, StorageConfig(snapshot_every_entries=80))) as cluster:
        leader = await cluster.leader()
        await enqueue_some(cluster, leader, 80)
        await until(lambda: list(pauses.values()) == [GENTLE_PAUSE_S] * 3)
        await enqueue_some(cluster, leader, 20)
        await until(lambda: set(pauses.values()) == {HURRIED_PAUSE_S})
        monkeypatch.setattr(pacing, "QUICK_MS", 1)
        await enqueue_some(cluster, leader, 5)
        await until(lambda: set(pauses.values()) == {GENTLE_PAUSE_S})
        is_held = False
        await until(lambda: cluster.drivers[leader].status().snapshot_index)


@pytest.fixture
def slow_records(monkeypatch):
    """Each step of a copy takes 0.6 ms of a slice. A snapshot that does not hurry takes seconds."""
    clock = SimpleNamespace(
        perf_counter_ns=count(0, 600_000).__next__,
        monotonic=lambda: asyncio.get_running_loop().time(),
    )
    monkeypatch.setattr(taking, "time", clock)
    monkeypatch.setattr(pacing, "GENTLE_PAUSE_S", 0.2)
    monkeypatch.setattr(pacing, "LONG_PAUSE_S", 0.2)


@pytest.mark.usefixtures("slow_records")
@in_virtual_time
async def test_a_request_hurries_the_snapshot_under_way_and_not_the_next_one(tmp_path):
    async with virtual_cluster(tmp_path, 1, snapshot_every_entries=40) as cluster:
        driver = cluster.drivers["n1"]
        for _ in range(2):
            before = driver.status().snapshot_index
            while driver.status().applied_index < before + 40:
                await cluster.write()
            await pass_time(1)
            assert driver.status().snapshot_index == before
            taken = asyncio.create_task(driver.take_snapshot(timeout_s=PATIENCE_S))
            assert await time_until(taken.done) < 0.5
            assert driver.status().snapshot_index >= before + 40


@pytest.mark.usefixtures("slow_records")
@in_virtual_time
async def test_a_snapshot_that_replaces_a_damaged_one_hurries(tmp_path):
    async with virtual_cluster(tmp_path, 1) as cluster:
        driver = cluster.drivers["n1"]
        await asyncio.gather(*(cluster.write() for _ in range(20)))
        driver.inbound.running().snapshots.renew()
        assert await time_until(lambda: driver.status().snapshot_index) < 0.2


@pytest.mark.usefixtures("slow_records")
@in_virtual_time
async def test_long_pauses_of_a_busy_loop_leave_a_snapshot_fewer_slices(tmp_path, monkeypatch):
    async with virtual_cluster(tmp_path, 1) as cluster:
        driver, slices = cluster.drivers["n1"], []
        stats = driver.inbound.running().snapshots.stats
        await asyncio.gather(*(cluster.write() for _ in range(100)))
        for pause_s in (0.001, 0.006, 0.02):
            monkeypatch.setattr(pacing, "HURRIED_PAUSE_S", pause_s)
            await cluster.write()
            await driver.take_snapshot(timeout_s=PATIENCE_S)
            slices.append(stats.slices - sum(slices))
        assert slices[0] > 3 * slices[1] > 6 * slices[2]


@pytest.mark.usefixtures("slow_records")
@pytest.mark.parametrize(
    "limit", [{"snapshot_every_entries": 40}, {"snapshot_every_size_bytes": 800}]
)
@in_virtual_time
async def test_the_growth_towards_either_limit_of_the_log_hurries_a_snapshot(tmp_path, limit):
    async with virtual_cluster(tmp_path, 1, **limit) as cluster:
        driver = cluster.drivers["n1"]
        for _ in range(40):
            await cluster.write()
        await pass_time(1)
        assert driver.status().snapshot_index == 0
        for _ in range(20):
            await cluster.write()
        assert await time_until(lambda: driver.status().snapshot_index) < 0.5

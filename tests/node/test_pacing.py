"""A snapshot hurries only while the log grows, and the log stays bounded."""

import pytest

from gaia_grpc.config import StorageConfig
from gaia_grpc.node.snapshots import pacing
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
from gaia_grpc.state.machine import StateMachine
from tests.node.test_snapshots import enqueue_some, snapshotting
from tests.support.local_cluster import running, until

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
        # Text about a deleted student must not wait for a slow snapshot.
        monkeypatch.setattr(StateMachine, "late_text_index", 100)
        await until(lambda: set(pauses.values()) == {HURRIED_PAUSE_S})
        is_held = False
        await until(lambda: cluster.drivers[leader].status().snapshot_index)

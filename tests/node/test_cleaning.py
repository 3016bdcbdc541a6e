"""What leaves the state leaves the files of each peer, unasked.

1. Each deletion is followed by a cleaning on each peer within a bounded time, also across a
   restart or the installation of a snapshot.
2. However many deletions there are, a peer's cleanings keep their distance.
3. No two peers begin a cleaning together. Of three equal peers, no two clean at the same time.
"""

import asyncio
import time
from itertools import combinations, pairwise
from random import Random
from unittest.mock import Mock

import pytest

from gaia_grpc.node import resources
from gaia_grpc.node.api import Resources
from gaia_grpc.node.snapshots import cleaning, pacing, taking
from gaia_grpc.node.snapshots.cleaning import DELAY_MS, PAUSE_MS, ROUND_MS, SPACING, Cleaning
from gaia_grpc.node.snapshots.taking import Snapshots
from gaia_grpc.state.spanning import cleaning as days
from tests.node.test_disk_reports import fail_a_snapshot
from tests.state.harness import command
from tests.support.local_cluster import engine_of, result_of
from tests.support.quick_run import few
from tests.support.virtual_cluster import LIMIT_S, pass_time, time_until, virtual_cluster
from tests.support.virtual_time import in_virtual_time

STEP_MS = 100


def cleanings(deletions_ms, place, takes_ms, offset_ms):
    """Returns the wall times at which a peer begins. Its monotonic clock has an offset."""
    schedule, begun, waiting = Cleaning(DELAY_MS, ROUND_MS), [], sorted(deletions_ms)
    schedule.takes_ms, wall_ms = takes_ms, 0
    while waiting:
        wall_ms = max(wall_ms + STEP_MS, waiting[0])
        if schedule.is_due(wall_ms + offset_ms, wall_ms, place):
            begun.append(wall_ms)
            waiting = [each for each in waiting if each > wall_ms]
            wall_ms += takes_ms
            schedule.pause(wall_ms + offset_ms)
    return begun


@pytest.mark.parametrize("seed", few(range(500), 20))
def test_cleanings_are_soon_rare_and_in_turn(seed):
    draw = Random(seed)
    size, is_even = draw.choice((3, 5)), seed % 2
    deletions_ms = [draw.randrange(0, 900_000, STEP_MS) for _ in range(draw.choice((1, 9, 300)))]
    usual_ms = draw.choice((100, 1_000, 2_000, 7_000, 40_000))
    takes_ms = [usual_ms * (1 if is_even else draw.choice((1, 2, 3))) for _ in range(size)]
    begun = [
        cleanings(deletions_ms, number / size, takes_ms[number], draw.randrange(10**6))
        for number in range(size)
    ]
    for own, own_ms in zip(begun, takes_ms, strict=True):
        pause_ms = own_ms + max(PAUSE_MS, SPACING * own_ms)
        turn_ms = max(ROUND_MS, 2 * SPACING * own_ms) + STEP_MS
        assert own[0] <= min(deletions_ms) + DELAY_MS + turn_ms
        for at in deletions_ms:
            assert any(at <= each <= at + pause_ms + turn_ms for each in own)
        assert all(later - earlier >= pause_ms for earlier, later in pairwise(own))
    least_ms = max(ROUND_MS / size, usual_ms if is_even and size == 3 else 0)
    for one, other in combinations(begun, 2):
        assert all(abs(a - b) >= least_ms for a in one for b in other)


@pytest.fixture
def begun(monkeypatch):
    """Makes all waits ten times shorter; lists each peer's snapshots, and which hurried."""
    found, copy = {}, Snapshots._copy

    async def noted_copy(snapshots, encoder, writer):
        found.setdefault(snapshots, []).append((snapshots._now_ms, snapshots._pacing.is_awaited))
        await copy(snapshots, encoder, writer)

    monkeypatch.setattr(Snapshots, "_copy", noted_copy)
    monkeypatch.setattr(cleaning, "PAUSE_MS", PAUSE_MS // 10)
    monkeypatch.setattr(cleaning, "SPACING", 0)  # a snapshot takes real time
    monkeypatch.setattr(taking, "ROUND_MS", ROUND_MS // 10)
    monkeypatch.setattr(taking, "DELAY_MS", DELAY_MS // 10)
    monkeypatch.setattr(pacing, "SLICE_S", 1.0)
    return found


async def do(cluster, **body):
    driver = cluster.drivers[await cluster.leader()]
    applied = await driver.propose(command(**body).SerializeToString(), timeout_s=LIMIT_S)
    assert not result_of(applied).refusal.reason


async def enrol(cluster, student_id):
    await do(cluster, put_classroom={"classroom_id": student_id[-2:], "student_ids": [student_id]})


def holding(cluster, text):
    """Returns the peers that have the text in a file."""
    files = [each for each in cluster.root.rglob("*") if each.is_file()]
    found = [each for each in files if text.encode() in each.read_bytes()]
    return sorted({each.relative_to(cluster.root).parts[0] for each in found})


@pytest.mark.parametrize("seed", few(range(30), 1))
@in_virtual_time
async def test_no_history_of_deletions_and_restarts_leaves_a_student_in_a_file(
    tmp_path, begun, seed
):
    draw, down = Random(seed), None
    async with virtual_cluster(tmp_path) as cluster:
        await enrol(cluster, "stays-xx")
        for number in range(12):
            student_id = f"pupil-{number:02}"
            await enrol(cluster, student_id)
            await pass_time(draw.choice((0, 0.1, 0.5)))
            if down and draw.random() < 0.5:
                await cluster.start(down)
                down = None
            elif not down and draw.random() < 0.4:
                await cluster.crash(down := draw.choice(cluster.names))
            if number % 2:
                await do(cluster, delete_student_data={"student_id": student_id})
            else:
                await do(cluster, delete_classroom={"classroom_id": student_id[-2:]})
            await pass_time(draw.choice((0, 0.1, 1)))
        if down:
            await cluster.start(down)
        await do(cluster, advance_time={})
        await pass_time((PAUSE_MS + 2 * ROUND_MS) / 10_000)
        assert holding(cluster, "pupil-") == []
        assert holding(cluster, "stays-xx") == ["n1", "n2", "n3"]
    for own in begun.values():
        assert not any(is_awaited for _, is_awaited in own)
        assert all(later[0] - earlier[0] >= PAUSE_MS // 10 for earlier, later in pairwise(own))


@pytest.mark.usefixtures("begun")
@in_virtual_time
async def test_the_peers_of_an_idle_cluster_clean_one_after_the_other(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        await enrol(cluster, "pupil-01")
        await do(cluster, delete_student_data={"student_id": "pupil-01"})
        for left in (2, 1, 0):
            assert await time_until(lambda at=left: len(holding(cluster, "pupil-")) == at) > 0.05


@pytest.mark.usefixtures("begun")
@in_virtual_time
async def test_a_crash_between_the_snapshot_and_the_shortening_of_the_log_loses_no_cleaning(
    tmp_path,
):
    async with virtual_cluster(tmp_path, 1) as cluster:
        await enrol(cluster, "pupil-01")
        engine_of(cluster.drivers["n1"]).writer.compact = lambda base: None
        await do(cluster, delete_student_data={"student_id": "pupil-01"})
        await time_until(lambda: cluster.drivers["n1"].status().snapshot_index)
        await cluster.crash("n1")
        assert holding(cluster, "pupil-") == ["n1"]
        await cluster.start("n1")
        await time_until(lambda: not holding(cluster, "pupil-"))


@in_virtual_time
async def test_one_cleaning_a_day_covers_what_no_deletion_does(tmp_path, begun, monkeypatch):
    monkeypatch.setattr(days, "EVERY_MS", 4_000)
    async with virtual_cluster(tmp_path, 1) as cluster:
        await do(cluster, advance_time={})
        await enrol(cluster, "pupil-01")
        await do(cluster, put_classroom={"classroom_id": "01"})
        for second in range(1, 11):
            await pass_time(1.01)
            assert holding(cluster, "pupil-") == ["n1"] * (second <= 4)
            await do(cluster, advance_time={})
    assert [len(each) for each in begun.values()] == [2]


async def enrol_and_delete(cluster):
    await enrol(cluster, "pupil-01")
    await do(cluster, delete_student_data={"student_id": "pupil-01"})
    await do(cluster, advance_time={})  # the deletion need not be the last entry


@pytest.mark.usefixtures("begun")
@in_virtual_time
async def test_a_peer_that_missed_a_deletion_cleans_its_files_when_it_gets_the_snapshot(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        await enrol(cluster, "pupil-01")
        await cluster.agree()
        await cluster.crash("n3")
        await do(cluster, delete_student_data={"student_id": "pupil-01"})
        await do(cluster, advance_time={})
        await time_until(lambda: holding(cluster, "pupil-") == ["n3"])
        await cluster.start("n3")
        await time_until(lambda: not holding(cluster, "pupil-"))


@in_virtual_time
async def test_a_backup_replaces_a_cleaning_and_the_next_deletion_waits_again(
    tmp_path, begun, monkeypatch
):
    monkeypatch.setattr(taking, "DELAY_MS", 500)
    async with virtual_cluster(tmp_path, 1) as cluster:
        await enrol_and_delete(cluster)
        await pass_time(0.1)
        await cluster.drivers["n1"].take_snapshot(timeout_s=LIMIT_S)
        await pass_time(1.5)
        assert [len(each) for each in begun.values()] == [1]
        await enrol_and_delete(cluster)
        assert await time_until(lambda: not holding(cluster, "pupil-")) > 0.4


@in_virtual_time
async def test_a_slow_cleaning_runs_alone_and_is_followed_by_a_longer_pause(
    tmp_path, begun, monkeypatch
):
    copy = Snapshots._copy

    async def slow_copy(*arguments):
        await copy(*arguments)
        await pass_time(0.3)

    monkeypatch.setattr(Snapshots, "_copy", slow_copy)
    monkeypatch.setattr(taking, "time", Mock(wraps=time, monotonic=asyncio.get_running_loop().time))
    monkeypatch.setattr(cleaning, "PAUSE_MS", 0)
    monkeypatch.setattr(cleaning, "SPACING", 5)
    async with virtual_cluster(tmp_path, 1) as cluster:
        for _ in range(2):
            await enrol_and_delete(cluster)
            await time_until(lambda: not holding(cluster, "pupil-"))
    [[(first_ms, _), (second_ms, _)]] = begun.values()
    assert second_ms - first_ms > 5 * 300


@pytest.mark.usefixtures("begun")
@in_virtual_time
async def test_restarted_peers_with_a_large_state_keep_their_turns_further_apart(
    tmp_path, monkeypatch
):
    async with virtual_cluster(tmp_path) as cluster:
        for driver in cluster.drivers.values():
            snapshot = await driver.take_snapshot(timeout_s=LIMIT_S)
        await cluster.close()
        monkeypatch.setattr(taking, "_BYTES_A_MS", snapshot.size_bytes / 2_000)
        monkeypatch.setattr(cleaning, "SPACING", 1)
        await cluster.start()
        await enrol_and_delete(cluster)
        await time_until(lambda: len(holding(cluster, "pupil-")) == 2)
        assert await time_until(lambda: len(holding(cluster, "pupil-")) == 1) > 0.5


@in_virtual_time
async def test_no_cleaning_fills_a_disk_that_has_no_room_for_a_snapshot(
    tmp_path, begun, monkeypatch
):
    monkeypatch.setattr(resources, "measure", lambda _: Resources(0, 0, 0))
    async with virtual_cluster(tmp_path, 1) as cluster:
        await fail_a_snapshot(cluster.drivers["n1"])
        begun.clear()
        await enrol_and_delete(cluster)
        await pass_time(1)
    assert not begun

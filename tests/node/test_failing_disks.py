"""A member that stores nothing is seen, and no removal, write or step-down makes that worse."""

import asyncio
import errno
import os
import threading
from contextlib import asynccontextmanager, suppress
from dataclasses import replace

import pytest

from gaia_grpc.config import StorageConfig
from gaia_grpc.errors import ConfigurationRefusedError, OutcomeUnknownError
from gaia_grpc.node import handover
from gaia_grpc.node.members import reconfiguration
from gaia_grpc.node.snapshots.transfer import OutgoingFile
from gaia_grpc.services.cluster_control import furthest_voter
from gaia_grpc.services.monitoring.families import _of_status
from gaia_grpc.storage.files import SystemFile, SystemFiles
from tests.node.test_real_time import HOUR, SetClock, hours_skipped, shift
from tests.node.test_snapshots import has_compacted, is_not_heard
from tests.support.local_cluster import (
    FAST,
    LocalCluster,
    engine_of,
    enqueue,
    read_setting,
    running,
    until,
)
from tests.support.patience import PATIENCE_S

STALL_MS = 300


@pytest.fixture
async def cluster(tmp_path, monkeypatch):
    monkeypatch.setattr(reconfiguration, "_ASK_PATIENCE_S", 0.1)
    cluster = LocalCluster(tmp_path)
    cluster.storage = StorageConfig(snapshot_keep_entries=1, disk_stall_ms=STALL_MS)
    cluster.clocks = {name: SetClock() for name in cluster.names}
    async with running(cluster):
        await cluster.leader()
        await cluster.agree()
        yield cluster


async def roles(cluster):
    """Returns the leader's driver, and the names of the two followers."""
    leader = await cluster.leader()
    return cluster.drivers[leader], *(name for name in cluster.names if name != leader)


@asynccontextmanager
async def hanging(cluster, *names):
    responds = threading.Event()
    for name in names:
        log = cluster.directories[name].log
        log.write = lambda batches, write=log.write: responds.wait() and write(batches)
    try:
        yield
    finally:
        responds.set()


def not_storing(driver):
    return [each.node_id for each in driver.status().members if each.stores_nothing]


def gauges(status, name):
    return [at.value for each in _of_status(status) for at in each.samples if at.name == name]


async def write(driver):
    return await driver.propose(enqueue(0), timeout_s=PATIENCE_S)


async def leave_behind(cluster, leader, name):
    """Stops a follower, and compacts the entries that it lacks."""
    await cluster.crash(name)
    await until(lambda: is_not_heard(cluster, leader.status().node_id, name))
    for _ in range(15):
        await write(leader)
    index = (await leader.take_snapshot(timeout_s=PATIENCE_S)).index
    await until(lambda: has_compacted(leader, index))
    return index


async def test_a_follower_whose_disk_hangs_is_reported(cluster):
    leader, healthy, failed = await roles(cluster)
    async with hanging(cluster, failed):
        await write(leader)
        await until(lambda: not_storing(leader) == not_storing(cluster.drivers[failed]) == [failed])
        assert cluster.drivers[failed].status().stalled_write_ms > STALL_MS
        await until(lambda: all(each.reachable for each in leader.status().members))
        status = leader.status()
        assert gauges(status, "gaia_raft_member_storing").count(0) == 1
        [stalled_s] = gauges(cluster.drivers[failed].status(), "gaia_log_write_stalled_seconds")
        assert stalled_s > STALL_MS / 1000
        level = replace(status, members=[replace(at, match_index=1) for at in status.members])
        assert handover.furthest_reachable(level) == furthest_voter(level) == healthy
    await until(lambda: not_storing(leader) == [])
    await until(lambda: cluster.drivers[failed].status().stalled_write_ms == 0)


@pytest.mark.parametrize("is_dead", [False, True], ids=["hangs", "dead"])
async def test_no_removal_leaves_a_majority_that_stores_nothing(cluster, is_dead):
    """No write has shown the fault to the leader yet."""
    leader, healthy, failed = await roles(cluster)
    async with hanging(cluster, *[failed] * (not is_dead)):
        if is_dead:
            await cluster.crash(failed)
        for removed in (healthy, leader.status().node_id):
            with pytest.raises(ConfigurationRefusedError, match=f"stored at {failed}; repair"):
                await cluster.drivers[healthy].remove_peer(removed, timeout_s=PATIENCE_S)
        await write(leader)
        change = await leader.remove_peer(failed, timeout_s=PATIENCE_S)
        assert failed not in [each.node_id for each in change.members]
        await write(leader)


async def test_a_removal_that_restores_the_majority_needs_none_before(cluster):
    leader, first, second = await roles(cluster)
    await leader.remove_peer(first, timeout_s=PATIENCE_S)
    async with hanging(cluster, second):
        writing = asyncio.create_task(write(leader))
        await until(lambda: not leader.status().writable)
        await leader.remove_peer(second, timeout_s=PATIENCE_S)
        await writing


async def test_a_write_during_an_outage_gets_the_time_of_its_end(cluster):
    leader, *_ = await roles(cluster)
    async with hanging(cluster, *cluster.names):
        with suppress(OutcomeUnknownError):
            await leader.propose(enqueue(0), timeout_s=0.1)
        await until(lambda: engine_of(leader).time.clock.paused)
        shift(cluster, HOUR)
        writing = asyncio.create_task(hours_skipped(leader, cluster.clocks["n1"]))
        assert await read_setting(leader, "task.max_retries") == "3"
    assert await writing == 1


async def test_a_write_follows_a_skip_that_is_too_slow_to_wait_for(cluster):
    """On very slow disks log time needs the next skip as soon as one is applied."""
    leader, *_ = await roles(cluster)
    engine = engine_of(leader)
    async with hanging(cluster, *cluster.names):
        shift(cluster, HOUR)
        index = engine.core.last_index
        writing = asyncio.create_task(hours_skipped(leader, cluster.clocks["n1"]))
        await until(lambda: engine.core.last_index >= index + 2)
    assert await writing == 1


async def test_the_leader_waits_for_the_snapshot_that_restores_its_majority(cluster, monkeypatch):
    leader, lost, behind = await roles(cluster)
    await leave_behind(cluster, leader, behind)
    is_sending, may_end, usual = asyncio.Event(), asyncio.Event(), OutgoingFile.read

    async def read(*arguments):
        is_sending.set()
        await may_end.wait()
        return await usual(*arguments)

    monkeypatch.setattr(OutgoingFile, "read", read)
    monkeypatch.setattr(handover, "MAX_BACKOFF", 2)
    await cluster.start(behind)
    await is_sending.wait()
    try:
        await cluster.crash(lost)
        engine, term = engine_of(leader), leader.status().term
        writing = asyncio.create_task(write(leader))
        limit_ticks = 3 * FAST.election_timeout_max_ms // FAST.tick_ms
        await until(lambda: engine.disk.commit_wait_ticks > limit_ticks or engine.core.term != term)
    finally:
        may_end.set()
    assert (await writing).term == leader.status().term == term


@pytest.mark.parametrize("has_quota", [False, True], ids=["small disk", "quota"])
async def test_a_snapshot_that_does_not_fit_is_a_full_disk(cluster, monkeypatch, has_quota):
    leader, _, behind = await roles(cluster)
    index = await leave_behind(cluster, leader, behind)
    usual = SystemFile.write

    def write_header_only(file, offset_bytes, data):
        if offset_bytes:
            raise OSError(errno.EDQUOT, os.strerror(errno.EDQUOT))
        usual(file, offset_bytes, data)

    with monkeypatch.context() as patch:
        if has_quota:
            patch.setattr(SystemFile, "write", write_header_only)
        else:
            patch.setattr(SystemFiles, "free_bytes", lambda _: 100)
        await cluster.start(behind)
        follower = cluster.drivers[behind]
        await until(lambda: follower.status().disk_full)
        await until(lambda: not list((cluster.root / behind).rglob("*.part")), 5)
        await until(lambda: not_storing(leader) == [behind])
    await until(lambda: follower.status().applied_index >= index)
    await until(lambda: not follower.status().disk_full)

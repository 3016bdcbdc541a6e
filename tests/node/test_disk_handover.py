"""A leader hands over when the others can store what it can't, and only then."""

import asyncio
import threading
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from types import SimpleNamespace

import pytest

from gaia_grpc.config import StorageConfig
from gaia_grpc.errors import (
    OutcomeUnknownError,
    ResourceExhaustedError,
    StorageFullError,
    UnavailableError,
)
from gaia_grpc.node import handover
from gaia_grpc.node.loop import writer
from gaia_grpc.node.loop.disk_watch import DiskWatch
from gaia_grpc.raft.effects import RoleName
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

ELECTION_TICKS = FAST.election_timeout_max_ms // FAST.tick_ms


class Disks:
    def __init__(self, cluster, leader):
        self.cluster = cluster
        self.names = [leader, *(name for name in cluster.names if name != leader)]
        self.leader = cluster.drivers[leader]
        self.full = set()
        self.respond = threading.Event()
        self.respond.set()
        for name, directory in cluster.directories.items():
            directory.log.write = self._faulty(name, directory.log.write)

    def _faulty(self, name, write):
        def faulty(batches):
            self.respond.wait()
            if name in self.full:
                raise StorageFullError("no space left")
            write(batches)

        return faulty

    def statuses(self):
        return [driver.status() for driver in self.cluster.drivers.values()]

    async def start_write(self):
        with suppress(OutcomeUnknownError):
            await self.leader.propose(enqueue(0), timeout_s=0.3)

    async def pass_election_timeouts(self, count):
        stats = engine_of(self.leader).stats
        end = stats.ticks + count * ELECTION_TICKS
        await until(lambda: stats.ticks >= end)

    async def write_everywhere(self):
        for driver in self.cluster.drivers.values():
            await driver.propose(enqueue(0), timeout_s=PATIENCE_S)

    async def expect_storage_full(self):
        await until(lambda: all(each.out_of_space for each in self.statuses()))
        assert not any(each.writable for each in self.statuses())
        for driver in self.cluster.drivers.values():
            with pytest.raises(ResourceExhaustedError) as refused:
                await driver.propose(enqueue(0), timeout_s=PATIENCE_S)
            assert refused.value.instance_reason == "STORAGE_FULL"


@pytest.fixture(autouse=True)
def _retry_soon(monkeypatch):
    monkeypatch.setattr(writer, "FULL_RETRY_S", 0.01)


@asynccontextmanager
async def faulty_disks(path, **storage):
    """Also checks that the cluster recovers afterwards."""
    cluster = LocalCluster(path)
    cluster.storage = StorageConfig(**storage)
    async with running(cluster):
        disks = Disks(cluster, await cluster.leader())
        await cluster.agree()
        try:
            yield disks
        finally:
            disks.full.clear()
            disks.respond.set()
        await until(lambda: all(each.writable for each in disks.statuses()))
        await disks.write_everywhere()
        await cluster.agree()


async def test_leader_with_a_full_disk_hands_over_and_refuses_no_write(tmp_path):
    async with faulty_disks(tmp_path) as disks, asyncio.timeout(PATIENCE_S):
        old = disks.names[0]
        disks.full.add(old)
        while disks.leader.status().leader_id in (old, ""):
            await disks.write_everywhere()
        term = disks.leader.status().term
        await disks.pass_election_timeouts(2)
        await disks.write_everywhere()
        assert {each.term for each in disks.statuses()} == {term}
        assert [each.node_id for each in disks.statuses() if not each.writable] == [old]


@pytest.mark.parametrize("places", [(0, 1, 2), (0, 1), (1, 2)])
async def test_without_space_on_a_majority_the_leader_stays_and_time_stops(
    tmp_path, monkeypatch, places
):
    monkeypatch.setattr(handover, "MAX_BACKOFF", 3)
    async with faulty_disks(tmp_path) as disks:
        disks.full.update(disks.names[place] for place in places)
        await disks.start_write()
        await disks.expect_storage_full()
        await disks.pass_election_timeouts(0.1)
        stopped_ms = engine_of(disks.leader).time.now_ms()
        await disks.pass_election_timeouts(3)
        assert disks.leader.status().role is RoleName.LEADER
        assert engine_of(disks.leader).time.now_ms() == stopped_ms
        assert await read_setting(disks.leader, "task.max_retries") == "3"


async def test_full_disk_beside_a_lost_peer_is_named_as_the_cause(tmp_path):
    async with faulty_disks(tmp_path) as disks:
        await disks.cluster.crash(disks.names[2])
        disks.full.add(disks.names[0])
        await disks.start_write()
        await disks.expect_storage_full()


async def test_full_disks_that_prevent_an_election_are_named_as_the_cause(tmp_path):
    async with faulty_disks(tmp_path) as disks:
        disks.full.update(disks.names)
        await disks.start_write()
        engine_of(disks.leader).step_down()
        await until(lambda: not any(each.leader_id for each in disks.statuses()))
        await disks.expect_storage_full()


async def test_equally_slow_disks_keep_their_leader_and_stop_its_time(tmp_path):
    async with faulty_disks(tmp_path, disk_stall_ms=100) as disks:
        disks.respond.clear()
        await disks.start_write()
        await disks.pass_election_timeouts(0.5)
        stopped_ms = engine_of(disks.leader).time.now_ms()
        await disks.pass_election_timeouts(2)
        assert {each.leader_id for each in disks.statuses()} == {disks.names[0]}
        assert engine_of(disks.leader).time.now_ms() == stopped_ms


async def test_no_peer_stays_writable_if_all_disks_hang(tmp_path, monkeypatch):
    monkeypatch.setattr(handover, "MAX_BACKOFF", 2)
    async with faulty_disks(tmp_path) as disks:
        disks.respond.clear()
        await disks.start_write()
        await until(lambda: not any(each.writable for each in disks.statuses()))
        assert not any(each.out_of_space for each in disks.statuses())


def test_time_in_the_queue_is_no_stall():
    watch = DiskWatch(stall_ticks=20)
    watch.submitted(1)
    watch.submitted(2)
    for write in (1, 2):
        for _ in range(12):
            watch.tick()
        assert not watch.stalled
        watch.persisted(write)


@pytest.mark.parametrize(("others_ticks", "tolerated_ticks"), [(0, 20), (12, 68), (70, 100)])
def test_a_stall_is_judged_by_the_speed_of_the_other_disks(others_ticks, tolerated_ticks):
    watch = DiskWatch(stall_ticks=20)
    watch.submitted(1)
    for tick in range(tolerated_ticks):
        watch.tick(awaits_commit=tick < others_ticks)
    assert not watch.cannot_store
    watch.tick()
    assert watch.cannot_store


def test_the_speed_of_the_other_disks_during_one_stall_does_not_excuse_the_next():
    watch, tolerated_ticks = DiskWatch(stall_ticks=20), []
    for write, others_ticks in enumerate((0, 12, 0), 1):
        watch.submitted(write)
        for tick in range(1_000):
            watch.tick(awaits_commit=tick < others_ticks)
            if watch.cannot_store:
                tolerated_ticks.append(tick)
                break
        watch.persisted(write)
    assert tolerated_ticks == [20, 68, 20]


async def test_a_transfer_fails_at_once_if_the_old_leader_wins_again(tmp_path):
    cluster = LocalCluster(tmp_path)
    async with running(cluster):
        disks = Disks(cluster, await cluster.leader())
        await cluster.agree()
        engine, before = engine_of(disks.leader), disks.leader.status()
        disks.full.add(disks.names[1])
        log = SimpleNamespace(status=lambda: replace(before, term=before.term + 2))
        with pytest.raises(UnavailableError, match="did not go"):
            await handover.transfer(engine, log, disks.names[1], {}, 3_600)

"""When a starting or joining peer counts its state as loaded."""

import asyncio
from dataclasses import replace

import pytest
from gaia.command.v1.command_pb2 import Command

from gaia_grpc.node import loading
from gaia_grpc.node.loop import applier
from gaia_grpc.node.snapshots.restoring import Restorer
from gaia_grpc.node.stream import log as stream_log
from gaia_grpc.node.stream.log import StreamLog
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.transport.api import ForwardedCall
from tests.support.local_cluster import FAST, LocalCluster, enqueue, running, until
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import running_cell
from tests.support.virtual_cluster import virtual_cluster
from tests.support.virtual_time import in_virtual_time


@pytest.fixture
def watch(monkeypatch):
    """Collects a peer's status whenever entries are about to be applied."""

    def start(find_log):
        seen, run = [], applier.Applier.run

        def watched(self, **options):
            if (log := find_log()) is not None:
                seen.append(log.status())
            return run(self, **options)

        monkeypatch.setattr(applier.Applier, "run", watched)
        return seen

    return start


async def write(log, count):
    for _ in range(count):
        applied = await log.propose(enqueue(0), timeout_s=PATIENCE_S)
    return applied.index


async def test_restarted_peer_needs_no_leader_for_its_state_but_for_its_last_entry(tmp_path, watch):
    async with running(LocalCluster(tmp_path)) as cluster:
        name = await cluster.leader()
        await cluster.drivers[name].take_snapshot(timeout_s=PATIENCE_S)
        last_index = await write(cluster.drivers[name], 5)
        await cluster.close()
        seen = watch(lambda: cluster.drivers.get(name))
        await cluster.start(name)
        status = cluster.drivers[name].status
        assert {each.has_state for each in seen if each.applied_index < last_index - 1} == {False}
        assert (status().has_state, status().has_caught_up) == (True, False)
        await cluster.start(*(other for other in cluster.names if other != name))
        await until(lambda: status().has_caught_up)
        assert status().applied_index >= last_index


async def test_joining_peer_has_no_state_while_it_receives_old_entries(tmp_path, watch):
    cluster = LocalCluster(tmp_path, ("n1",))
    cluster.consensus = replace(
        FAST, max_entries_per_append=1, max_inflight_appends=1, max_inflight_partial_appends=1
    )
    async with running(cluster):
        last_index = await write(cluster.drivers[await cluster.leader()], 200)
        await cluster.wait_to_join("n2")
        seen = watch(lambda: cluster.drivers["n2"])
        await cluster.add("n2", via="n1")
        await until(lambda: cluster.drivers["n2"].status().has_state)
        early = [each for each in seen if each.applied_index <= last_index]
        assert {(each.has_state, each.writable) for each in early} == {(False, False)}


@in_virtual_time
async def test_replica_has_its_state_once_it_has_started(monkeypatch):
    before, start = [], StreamLog.start

    async def watched(self):
        before.append(self.status().has_state)
        await start(self)

    monkeypatch.setattr(StreamLog, "start", watched)
    async with running_cell("n1") as cell:
        assert before == [False]
        assert cell.logs["n1"].status().has_state


@in_virtual_time
async def test_starting_replica_shows_no_state_while_it_applies_old_entries(watch):
    async with running_cell("n1") as cell:
        await cell.logs["n1"].take_snapshot(timeout_s=PATIENCE_S)
        last_index = await write(cell.logs["n1"], 5)
        seen = watch(lambda: cell.logs.get("n2"))
        await cell.start("n2")
    early = [each for each in seen if 0 < each.applied_index < last_index]
    assert {(each.has_state, each.writable) for each in early} == {(False, False)}


@in_virtual_time
async def test_state_below_the_served_level_is_neither_shown_nor_changed(tmp_path, monkeypatch):
    async with running_cell("n1") as cell, virtual_cluster(tmp_path, 1) as cluster:
        for module, log in ((stream_log, cell.logs["n1"]), (loading, cluster.drivers["n1"])):
            assert (log.status().has_state, log.status().writable) == (True, True)
            monkeypatch.setattr(module, "SERVED_LEVEL", FEATURE_LEVEL + 1)
            assert (log.status().has_state, log.status().writable) == (False, False)


async def test_leader_without_its_state_refuses_no_forwarded_command_for_its_level(
    tmp_path, monkeypatch
):
    may_load, read = asyncio.Event(), Restorer._read

    async def read_late(self, reader):
        await may_load.wait()
        return await read(self, reader)

    command = Command(acquire_lock={"name": "grades", "holder": "ana"}).SerializeToString()
    call = ForwardedCall(command, int(PATIENCE_S * 1000))
    async with running(LocalCluster(tmp_path, ("n1",))) as cluster:
        old = cluster.drivers[await cluster.leader()]
        await old.take_snapshot(timeout_s=PATIENCE_S)
        await cluster.close()
        monkeypatch.setattr(Restorer, "_read", read_late)
        starting = asyncio.create_task(cluster.start("n1"))
        await until(lambda: cluster.drivers.get("n1", old) is not old)
        driver = cluster.drivers["n1"]
        await until(lambda: driver.status().leader_id == "n1")
        early = await driver.inbound.peer.router.answer_forwarded(call)
        may_load.set()
        await starting
        assert early.reason == "NO_QUORUM"
        await driver.propose(command, timeout_s=PATIENCE_S)

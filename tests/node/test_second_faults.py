"""After a recovery, peers treat the same fault as they did the first time. In virtual time."""

import asyncio
import errno
import shutil
from dataclasses import replace
from itertools import product
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from structlog.testing import capture_logs

from gaia_grpc.errors import OutcomeUnknownError
from gaia_grpc.node import resources
from gaia_grpc.node.handover import AutomaticHandover
from gaia_grpc.node.loop import real_time
from gaia_grpc.node.routing import Router
from gaia_grpc.node.snapshots.compacting import Compactor
from gaia_grpc.raft.effects import RoleName
from tests.node.test_disk_reports import ELECTION_S, events
from tests.node.test_real_time import HOUR, hours_skipped
from tests.support.local_cluster import change_setting, engine_of
from tests.support.memory_transport import MemoryTransport
from tests.support.virtual_cluster import LIMIT_S, pass_time, time_until, virtual_cluster
from tests.support.virtual_time import ImmediateDisk, in_virtual_time

HANDOVER_S = {"is_full": 0.2, "hangs": 0.6}


def fill(cluster, *names):
    """Fills these disks, and gives all others space."""
    for name in cluster.names:
        cluster.disks[name].is_full = name in names


@pytest.mark.parametrize("faults", list(product(HANDOVER_S, repeat=2)))
@in_virtual_time
async def test_a_leader_hands_over_at_once_each_time_that_its_disk_fails(tmp_path, faults):
    async with virtual_cluster(tmp_path) as cluster:
        status = cluster.drivers["n1"].status
        for fault in faults:
            setattr(cluster.disks["n1"], fault, True)
            await cluster.write()
            took_s = await time_until(lambda: status().role is not RoleName.LEADER)
            assert took_s < HANDOVER_S[fault]
            setattr(cluster.disks["n1"], fault, False)
            successor = cluster.drivers[await cluster.leader()]
            await pass_time(ELECTION_S)
            await successor.transfer_leadership("n1", timeout_s=LIMIT_S)


@in_virtual_time
async def test_each_outage_is_blamed_on_space_only_if_the_disks_are_full_again(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        for is_full in (True, False, True):
            with capture_logs() as lines:
                fill(cluster, *["n2", "n3"] * is_full)
                cluster.hang("n2", "n3")
                writing = asyncio.create_task(cluster.write())
                await pass_time(3 * ELECTION_S)
                assert [each.status().out_of_space for each in cluster.drivers.values()] == [
                    is_full
                ] * 3
                fill(cluster)
                cluster.hang()
                await writing
                await pass_time(ELECTION_S)
            assert len(events(lines, "cluster_out_of_space")) == 3 * is_full
            assert all(each.status().writable for each in cluster.drivers.values())


@in_virtual_time
async def test_a_member_is_reported_at_each_loss_and_no_more_after_its_removal(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        leader = cluster.drivers["n1"]
        await leader.propose(change_setting("alert.peer_lost_after", "1s", "r"), timeout_s=LIMIT_S)
        lost = engine_of(leader).applier.machine.lost_peers
        for is_removed in (False, True):
            await cluster.crash("n3")
            assert 0.8 < await time_until(lambda: lost() == ("n3",)) < 2
            await (cluster.remove("n3") if is_removed else cluster.start("n3"))
            assert await time_until(lambda: not lost()) < 1


@in_virtual_time
async def test_each_older_copy_of_a_data_directory_is_logged_once_and_catches_up(tmp_path):
    async def restart_after(step, *paths):
        await cluster.crash("n3")
        step(*paths)
        await cluster.start("n3")
        await cluster.write()
        await cluster.agree()

    def put_back(copy):
        cluster.wipe("n3")
        copy.rename(tmp_path / "n3")

    async with virtual_cluster(tmp_path) as cluster:
        for _ in range(2):
            await restart_after(shutil.copytree, tmp_path / "n3", tmp_path / "copy")
            with capture_logs() as lines:
                await restart_after(put_back, tmp_path / "copy")
                await pass_time(ELECTION_S)
            logged = ["went_back_in_time", "caught_up"]
            assert events(lines, *logged) == logged


@in_virtual_time
async def test_clocks_that_disagree_are_logged_once_each_time(tmp_path, monkeypatch):
    async def identify(transport, name, *rest, usual=MemoryTransport.identify):
        response = await usual(transport, name, *rest)
        return replace(response, wall_ms=response.wall_ms + leads_ms.get(name, 0))

    leads_ms = {}
    monkeypatch.setattr(MemoryTransport, "identify", identify)
    monkeypatch.setattr(real_time, "RETRY_MS", 100)
    monkeypatch.setattr(real_time, "CHECK_EVERY_MS", 300)
    async with virtual_cluster(tmp_path) as cluster:
        for leads_ms in [{"n2": HOUR, "n3": -HOUR}, {}] * 2:
            with capture_logs() as lines:
                await pass_time(0.8)
            assert len(events(lines, "clocks_disagree")) == bool(leads_ms)
        await cluster.write()


@in_virtual_time
async def test_a_weekend_between_two_terms_of_one_leader_is_no_jump_of_its_clock(tmp_path):
    async with virtual_cluster(tmp_path, 1) as cluster:
        leader = cluster.drivers["n1"]
        await cluster.write()
        await pass_time(0.1)
        engine_of(leader).step_down()
        await pass_time(0.1)
        cluster.clock.shift_ms += 72 * HOUR
        assert await hours_skipped(leader, cluster.clock) == 72
        assert [each.reported for each in leader.status().clock.held_skips] == [False]


@in_virtual_time
async def test_resources_are_measured_again_after_each_failure(tmp_path, monkeypatch):
    failure = OSError(errno.EIO, "the disk does not answer")
    monkeypatch.setattr(resources, "measure", Mock(side_effect=[failure, 1, failure, 2]))
    meter, seen = resources.ResourceMeter(tmp_path, ImmediateDisk(""), tick_ms=60_000), []
    with capture_logs() as lines:
        for _ in range(4):
            meter.on_tick()
            await pass_time(1)
            seen.append(meter.latest)
    assert (seen, len(events(lines, "not_measured"))) == ([None, 1, 1, 2], 2)


def test_the_files_are_cleaned_once_after_each_deletion():
    writer, core = Mock(), Mock(first_index=10)
    compactor, counts = Compactor(SimpleNamespace(writer=writer, core=core), None, 1), []
    for deletion_index in (0, 7, 7, 9, 7, 9, 10):
        compactor.clean(deletion_index)
        counts.append(writer.clean.call_count)
    assert counts == [0, 1, 1, 2, 2, 2, 2]


def test_a_leader_that_kept_its_office_through_one_stall_tries_to_hand_over_in_the_next():
    core = Mock(role=RoleName.LEADER, commit_index=9, durable_index=8)
    engine = Mock(core=core, **{"disk.commit_wait_ticks": 0, "applier.restoring": False})
    handover = AutomaticHandover(engine, Mock(), lambda: "n2", Mock(), patience_ticks=10)
    for count in (1, 2):
        for engine.disk.cannot_store in [True] * 30 + [False]:
            handover.on_tick()
        assert (engine.transfer.call_count, engine.step_down.call_count) == (count, 0)


@in_virtual_time
async def test_a_full_disk_is_not_blamed_once_its_peer_is_out_of_reach(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        fill(cluster, "n2", "n3")
        writing = asyncio.create_task(cluster.write())
        status = cluster.drivers["n1"].status
        await time_until(lambda: status().out_of_space)
        cluster.isolate("n1")
        await time_until(lambda: not status().out_of_space)
        writing.cancel()


async def test_a_leader_that_is_elected_again_counts_as_a_change():
    router, counts = Router(Mock(), Mock(), Mock(), "status", Mock()), []
    for leader, term in (("n1", 1), ("", 1), ("n1", 1), ("", 2), ("n1", 2)):
        router.leader_changed(leader, term)
        counts.append(router.leaders)
    assert counts == [1, 1, 1, 1, 2]


@pytest.mark.parametrize("turns", range(5))
async def test_a_forwarded_call_is_given_up_however_soon_the_leader_is_reported_again(turns):
    """A new leader reports its role at the election, and again when its log time starts."""
    transport = Mock(forward=lambda *_: asyncio.Event().wait())
    router = Router(Mock(), transport, Mock(), "status", Mock())
    call = asyncio.create_task(router.change_there("n2", Mock(), LIMIT_S))
    await asyncio.sleep(0)
    router.leader_changed("n1", 2)
    for _ in range(turns):
        await asyncio.sleep(0)
    router.leader_changed("n1", 2)
    with pytest.raises(OutcomeUnknownError, match="the leader changed"):
        await call

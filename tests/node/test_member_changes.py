"""Removals and promotions among learners, failed disks and other changes, in virtual time."""

import asyncio
import gc
from contextlib import contextmanager
from unittest.mock import patch

import pytest
from structlog.testing import capture_logs

from gaia_grpc.errors import ConfigurationRefusedError, UnavailableError
from gaia_grpc.node.members.reconfiguration import Promoter
from tests.support.loop_errors import collect_loop_errors
from tests.support.memory_transport import MemoryTransport
from tests.support.virtual_cluster import STALL_S, TICK_S, pass_time, time_until, virtual_cluster
from tests.support.virtual_time import in_virtual_time


def no_promotions():
    return patch.object(Promoter, "on_tick")


async def add_learner(cluster, name):
    """Something must keep it from getting its vote."""
    if name not in cluster.drivers:
        await cluster.wait_to_join(name)
    with pytest.raises(UnavailableError, match="stays a learner"):
        await cluster.add(name, via="n1", timeout_s=0.3)


@contextmanager
def refused_with(text):
    with pytest.raises(ConfigurationRefusedError, match=text):
        yield


def refused_for(names):
    return refused_with(f"stored at {names}; repair")


@pytest.fixture
def receivers(monkeypatch):
    """The members whose snapshots advance."""
    names = set()
    monkeypatch.setattr(MemoryTransport, "is_snapshot_advancing", lambda _, name: name in names)
    return names


@in_virtual_time
async def test_a_learner_does_not_replace_a_failed_voter_in_a_removal(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        with no_promotions():
            await add_learner(cluster, "n4")
            cluster.hang("n3")
            with refused_for("n3"):
                await cluster.remove("n2")
            assert cluster.not_storing() == ["n3"]
            await cluster.write()


@pytest.mark.parametrize(("removed", "failed"), [("n2", ["n4"]), ("n4", ["n3", "n4"])])
@in_virtual_time
async def test_a_learner_that_stores_nothing_prevents_no_removal(tmp_path, removed, failed):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.disks["n4"].hangs = True
        await add_learner(cluster, "n4")
        cluster.hang(*failed)
        assert {*await cluster.remove(removed)} == {"n1", "n2", "n3", "n4"} - {removed}
        await cluster.write()


@in_virtual_time
async def test_the_last_voter_is_not_removed_in_favour_of_a_learner(tmp_path):
    async with virtual_cluster(tmp_path, 1) as cluster:
        with no_promotions():
            await add_learner(cluster, "n2")
            with pytest.raises(ConfigurationRefusedError, match="last member with a vote"):
                await cluster.remove("n1")


@in_virtual_time
async def test_a_removal_needs_only_a_majority_of_the_remaining_voters(tmp_path):
    async with virtual_cluster(tmp_path, 5) as cluster:
        cluster.hang("n5")
        assert await cluster.remove("n2") == ["n1", "n3", "n4", "n5"]
        assert await cluster.remove("n3") == ["n1", "n4", "n5"]
        with refused_for("n5"):
            await cluster.remove("n4")


@in_virtual_time
async def test_a_refused_removal_is_not_made_later_and_can_be_repeated_after_a_repair(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.hang("n3")
        with capture_logs() as lines:
            with refused_for("n3"):
                await cluster.remove("n2")
            cluster.hang()
            await pass_time(0.5)
            assert (cluster.voters(), cluster.not_storing()) == (["n1", "n2", "n3"], [])
            assert await cluster.remove("n2") == ["n1", "n3"]
        assert [each["peer"] for each in lines if each["event"] == "removing"] == ["n2"]


@in_virtual_time
async def test_a_removal_waits_a_moment_for_a_disk_that_has_failed(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.hang("n3")
        removing = asyncio.create_task(cluster.remove("n2"))
        await pass_time(1.5)
        assert (cluster.not_storing(), removing.done()) == (["n3"], False)
        cluster.hang()
        assert await removing == ["n1", "n3"]


@in_virtual_time
async def test_a_removal_waits_for_a_slow_voter_beside_a_lost_one(tmp_path):
    async with virtual_cluster(tmp_path, 5, disk_stall_ms=5_000) as cluster:
        await cluster.crash("n5")
        cluster.disks["n4"].write_s = 2.3
        assert await cluster.remove("n2") == ["n1", "n3", "n4", "n5"]


@pytest.mark.parametrize(
    ("timeout_s", "named"),
    [(60, "stored at n4; repair"), (1, "reached n3, .* stored at n4; try again when n3 has")],
)
@in_virtual_time
async def test_a_refusal_comes_in_time_and_names_a_slow_voter_only_at_the_deadline(
    tmp_path, timeout_s, named
):
    async with virtual_cluster(tmp_path, 4, disk_stall_ms=5_000) as cluster:
        await cluster.crash("n4")
        if "n3" in named:
            cluster.hang("n3")
        else:
            await cluster.remove("n3")
        removing = asyncio.create_task(cluster.remove("n2", timeout_s))
        assert await time_until(removing.done) < min(timeout_s, 2.5)
        with refused_with(named):
            await removing


@in_virtual_time
async def test_a_refusal_does_not_name_a_voter_that_is_only_slow(tmp_path):
    async with virtual_cluster(tmp_path, 5, disk_stall_ms=5_000) as cluster:
        await cluster.crash("n4")
        await cluster.crash("n5")
        cluster.disks["n3"].write_s = 3
        with refused_for("n4, n5"):
            await cluster.remove("n2")


@in_virtual_time
async def test_the_leaders_own_disk_must_prove_itself_too(tmp_path):
    async with virtual_cluster(tmp_path, disk_stall_ms=5_000) as cluster:
        cluster.hang("n1")
        with refused_with("not reached n1; try again"):
            await cluster.remove("n2", timeout_s=1)


@pytest.mark.parametrize(
    ("size", "removed", "advice"),
    [
        (3, "n1", "n2, n3; repair that first"),
        (3, "n2", "n3; repair that first"),
        (3, "n3", "n2; repair that first"),
        (4, "n4", "n2, n3; repair or remove that first"),
    ],
)
@in_virtual_time
async def test_a_refusal_offers_only_a_removal_that_succeeds(tmp_path, size, removed, advice):
    async with virtual_cluster(tmp_path, size) as cluster:
        await cluster.crash("n3")
        cluster.hang("n2")
        with refused_with(advice):
            await cluster.remove(removed)
        if "or remove" in advice:
            assert await cluster.remove("n3") == ["n1", "n2", "n4"]


@in_virtual_time
async def test_a_short_removal_names_a_failed_voter_as_failed(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.hang("n3")
        with refused_for("n3"):
            await cluster.remove("n2", timeout_s=1)


@in_virtual_time
async def test_a_removal_waits_for_a_voter_that_gets_and_installs_a_snapshot(tmp_path, receivers):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.hang("n3")
        receivers.add("n3")
        with refused_with("not reached n3; try again when n3 has caught up$"):
            await cluster.remove("n2", timeout_s=3)
        removing = asyncio.create_task(cluster.remove("n2"))
        await pass_time(2.5)
        receivers.clear()
        await pass_time(4 * STALL_S)
        assert cluster.catching_up() == cluster.not_storing() == ["n3"]
        cluster.hang()
        assert await removing == ["n1", "n3"]
        assert cluster.catching_up() == []


@pytest.mark.parametrize("cause", ["snapshot", "return"])
@in_virtual_time
async def test_a_member_that_is_catching_up_has_failed_if_it_then_stores_nothing(
    tmp_path, receivers, cause
):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.hang("n3")
        await cluster.write()
        if cause == "snapshot":
            receivers.add("n3")
            await pass_time(1)
            receivers.clear()
        else:
            cluster.network.cut("n1", "n3")
            await pass_time(0.2)
            assert (cluster.not_storing(), cluster.catching_up()) == (["n3"], [])
            cluster.network.heal()
            await time_until(cluster.catching_up)
        allowed_s = await time_until(lambda: not cluster.catching_up())
        assert allowed_s == pytest.approx(5 * STALL_S, abs=0.2)
        assert cluster.not_storing() == ["n3"]


@in_virtual_time
async def test_a_waiting_removal_does_not_undo_one_that_has_passed_it(tmp_path):
    async with virtual_cluster(tmp_path, 5) as cluster:
        cluster.hang("n4", "n5")
        first = asyncio.create_task(cluster.remove("n2"))
        await pass_time(0.22)
        assert await cluster.remove("n5") == ["n1", "n2", "n3", "n4"]
        assert await first == ["n1", "n3", "n4"]


@in_virtual_time
async def test_a_removal_whose_leader_changes_is_decided_by_the_next_one(tmp_path):
    errors = collect_loop_errors()
    async with virtual_cluster(tmp_path) as cluster:
        cluster.isolate("n1")
        removing = asyncio.create_task(cluster.remove("n3"))
        await time_until(lambda: cluster.drivers["n2"].status().leader_id in ("n2", "n3"))
        cluster.network.heal()
        assert await removing == ["n1", "n2"]
    gc.collect()
    assert errors == []


@in_virtual_time
async def test_a_new_machine_does_not_inherit_the_failure_of_its_name(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        await cluster.crash("n3")
        await pass_time(1)
        await cluster.remove("n3")
        cluster.wipe("n3")
        await cluster.wait_to_join("n3")
        await cluster.add("n3", via="n1")
        assert cluster.not_storing() == []
        assert await cluster.remove("n2") == ["n1", "n3"]


@pytest.mark.parametrize("fault", ["hanging disk", "cut link"])
@in_virtual_time
async def test_a_learner_that_has_caught_up_gets_no_vote_while_it_stores_nothing(tmp_path, fault):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.disks["n4"].hangs = True
        await add_learner(cluster, "n4")
        with no_promotions():
            cluster.hang()
            await cluster.agree()
            await pass_time(0.1)
            if fault == "cut link":
                cluster.isolate("n4")
            else:
                cluster.hang("n4")
                await cluster.write()
                await pass_time(2 * STALL_S)
        await pass_time(0.2)
        assert cluster.voters() == ["n1", "n2", "n3"]
        cluster.hang()
        cluster.network.heal()
        await time_until(lambda: "n4" in cluster.voters())


@in_virtual_time
async def test_a_learner_that_stores_nothing_does_not_hold_back_a_later_one(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.disks["n4"].hangs = True
        await add_learner(cluster, "n4")
        await cluster.wait_to_join("n5")
        await cluster.add("n5", via="n1")
        assert cluster.voters() == ["n1", "n2", "n3", "n5"]


@pytest.mark.parametrize("case", ["new data", "old data", "beside a learner"])
@in_virtual_time
async def test_a_member_that_is_added_again_must_catch_up_again(tmp_path, case):
    async with virtual_cluster(tmp_path, disk_stall_ms=5_000) as cluster:
        if case == "beside a learner":
            cluster.disks["n5"].hangs = True
            await add_learner(cluster, "n5")
        await cluster.wait_to_join("n4")
        await cluster.add("n4", via="n1")
        await cluster.remove("n4")
        await pass_time(0.1)
        if case == "new data":
            await cluster.crash("n4")
            cluster.wipe("n4")
            await cluster.wait_to_join("n4")
        for _ in range(5):
            await cluster.write()
        cluster.hang("n4", "n5")
        await add_learner(cluster, "n4")
        cluster.hang()
        await time_until(lambda: "n4" in cluster.voters())


async def assert_that_n4_must_catch_up(cluster):
    """Its disk hangs, but not for so long that this alone would keep it from its vote."""
    await pass_time(0.5)
    assert cluster.voters() == ["n1", "n2", "n3"]
    assert "n4" not in cluster.not_storing()
    cluster.disks["n4"].hangs = False
    await time_until(lambda: "n4" in cluster.voters())


async def leave_one_entry_behind(cluster, name):
    cluster.disks[name].hangs = False
    await pass_time(0.2)
    cluster.disks[name].hangs = True
    await cluster.write()


@in_virtual_time
async def test_a_member_that_is_removed_and_added_between_two_checks_must_catch_up(tmp_path):
    async with virtual_cluster(tmp_path, disk_stall_ms=5_000) as cluster:
        cluster.disks["n5"].hangs = True
        await add_learner(cluster, "n5")
        await cluster.wait_to_join("n4")
        await cluster.add("n4", via="n1")
        await pass_time(0.1)
        with no_promotions():
            await cluster.remove("n4")
            await add_learner(cluster, "n4")
            await leave_one_entry_behind(cluster, "n4")
        await assert_that_n4_must_catch_up(cluster)


@in_virtual_time
async def test_a_peer_that_leads_again_notes_anew_how_far_a_learner_must_get(tmp_path):
    async with virtual_cluster(tmp_path, disk_stall_ms=5_000) as cluster:
        cluster.disks["n4"].hangs = True
        await add_learner(cluster, "n4")
        with no_promotions():
            await cluster.drivers["n1"].transfer_leadership("n2", timeout_s=5)
            await cluster.drivers["n2"].transfer_leadership("n1", timeout_s=5)
            await leave_one_entry_behind(cluster, "n4")
        await assert_that_n4_must_catch_up(cluster)


@in_virtual_time
async def test_a_learner_that_always_lags_a_little_gets_its_vote_while_writes_go_on(tmp_path):
    async with virtual_cluster(tmp_path) as cluster:
        cluster.disks["n4"].hangs = True
        await add_learner(cluster, "n4")
        await cluster.write()
        cluster.disks["n4"].hangs, cluster.disks["n4"].write_s = False, 5 * TICK_S
        for _ in range(50):
            await cluster.write()
            await pass_time(TICK_S)
        assert "n4" in cluster.voters()


@in_virtual_time
async def test_members_change_with_ticks_that_are_longer_than_the_pauses_between_checks(tmp_path):
    consensus = {
        "tick_ms": 200,
        "heartbeat_interval_ms": 200,
        "election_timeout_min_ms": 1_000,
        "election_timeout_max_ms": 2_000,
    }
    async with virtual_cluster(tmp_path, 1, consensus) as cluster:
        await cluster.wait_to_join("n2")
        await cluster.add("n2", via="n1")
        assert cluster.voters() == ["n1", "n2"]


@in_virtual_time
async def test_a_promotion_that_is_never_committed_logs_no_error(tmp_path):
    errors = collect_loop_errors()
    async with virtual_cluster(tmp_path) as cluster:
        with no_promotions():
            await add_learner(cluster, "n4")
        cluster.hang("n2", "n3")
        await time_until(lambda: "n4" in cluster.voters())
    await pass_time(0)
    gc.collect()
    assert errors == []

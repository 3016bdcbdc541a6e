"""A peer that comes back with less than it confirmed, and one that the others leave behind."""

from copy import deepcopy

import pytest

from gaia_grpc.raft.effects import ReadId
from gaia_grpc.raft.election import ABSTAIN_TIMEOUTS
from gaia_grpc.raft.messages import AppendRequest
from tests.support.cluster import Cluster

TIMEOUT = Cluster()["n1"].config.election_ticks_max


def rolled_back(*, third_lags=False):
    """n1 leads. n2 has confirmed several appends, and has lost them."""
    cluster = Cluster()
    leader, peer = cluster.elect("n1"), cluster["n2"]
    older = deepcopy(peer.disk)
    if third_lags:
        cluster.isolate("n3")
    leader.node.propose([b"x"] * 4 * leader.config.max_entries_per_append)
    cluster.stabilize()
    peer.crash()
    peer.disk = older
    peer.start()
    return cluster


def exchange(cluster, wanted=lambda envelope: True):
    cluster.deliver(wanted)
    for peer in cluster.peers.values():
        peer.settle()


def until_noticed(cluster):
    for _ in range(TIMEOUT):
        if cluster["n2"].node.lost:
            return cluster
        cluster["n1"].node.tick()
        exchange(cluster)
    raise AssertionError("nobody noticed")


@pytest.mark.parametrize("is_compacted", [False, True])
def test_it_catches_up_by_itself_and_counts_again(is_compacted):
    cluster = rolled_back()
    if is_compacted:
        cluster["n1"].compact()
    assert until_noticed(cluster)["n2"].node.is_left_behind
    cluster.tick(TIMEOUT)
    assert cluster["n2"].disk.load().hard_state.lost is None
    assert not cluster["n2"].node.is_left_behind
    cluster["n3"].crash()
    [written] = cluster["n1"].node.propose([b"y"])
    cluster.stabilize()
    assert cluster["n2"].node.commit_index == written.index


def test_until_then_it_confirms_no_read():
    cluster = until_noticed(rolled_back(third_lags=True))
    cluster["n1"].node.request_read(ReadId("n1", 1, 1))
    for _ in range(6):
        cluster["n1"].node.tick()
        exchange(
            cluster,
            lambda each: not (isinstance(each.payload, AppendRequest) and each.payload.entries),
        )
    assert not cluster["n1"].grants
    cluster.tick(TIMEOUT)
    assert cluster["n1"].grants


def test_also_after_a_restart_it_lets_nobody_lead_who_lacks_what_it_lost():
    cluster = until_noticed(rolled_back(third_lags=True))
    committed = cluster["n1"].node.commit_index
    # So that n3 is as far as n2, and the logs alone would allow the vote.
    cluster["n3"].crash()
    stored = cluster["n2"].disk.load()
    cluster["n3"].disk._entries = list(stored.entries)
    cluster["n1"].crash()
    cluster["n2"].crash()
    cluster.wire.clear()
    cluster.heal()
    cluster["n2"].start()
    cluster["n3"].start()
    cluster.tick(3 * ABSTAIN_TIMEOUTS * TIMEOUT)
    assert cluster.leader() is None
    cluster["n1"].start()
    cluster.tick(3 * TIMEOUT)
    assert cluster["n2"].node.commit_index > committed


def test_its_vote_is_the_last_resort_for_a_peer_that_has_everything():
    cluster = until_noticed(rolled_back())
    cluster["n1"].crash()
    cluster.wire.clear()
    cluster.tick((ABSTAIN_TIMEOUTS - 1) * TIMEOUT)
    assert cluster.leader() is None
    cluster.tick(3 * TIMEOUT)
    assert cluster.leader() is cluster["n3"]
    assert cluster["n2"].node.lost is None


def test_a_follower_whose_answers_are_lost_knows_that_it_is_left_behind():
    cluster = Cluster()
    leader = cluster.elect("n1")
    cluster.cuts.append(("n2", "n1"))
    for _ in range(3 * TIMEOUT):
        leader.node.propose([b"x"])
        cluster.tick()
        assert not cluster["n3"].node.is_left_behind
    assert cluster["n2"].node.leader_id == "n1"
    assert cluster["n2"].node.is_left_behind
    cluster.heal()
    cluster.tick(TIMEOUT)
    assert not cluster["n2"].node.is_left_behind


def test_a_candidate_whose_disk_hangs_does_not_raise_its_term_again():
    cluster = Cluster()
    for _ in range(4 * TIMEOUT):
        cluster["n1"].node.tick()
        cluster.deliver()
        for peer in cluster.peers.values():
            peer.take()
    assert cluster["n1"].node.term == 1


def test_a_follower_that_gets_on_too_slowly_stays_left_behind():
    cluster = Cluster()
    leader, slow, seen = cluster.elect("n1"), cluster["n2"].node, []
    for tick in range(12 * TIMEOUT):
        leader.node.propose([b"x"] * leader.config.max_entries_per_append)
        leader.node.tick()
        slow.tick()
        for _ in range(4):
            exchange(cluster, lambda each: each.from_node != "n2")
        if tick % TIMEOUT == 0:
            exchange(cluster)
        seen.append((slow.commit_index, slow.is_left_behind))
    later = seen[6 * TIMEOUT :]
    assert later[0][0] < later[-1][0]
    assert all(is_left_behind for _, is_left_behind in later)

"""A leader that is slow now and then keeps its office, and a dead one still loses it."""

import random

import pytest

from gaia_grpc.raft.patience import CALM_TIMEOUTS, MOST, Patience
from gaia_grpc.raft.types import NodeId
from tests.support.cluster import Cluster, Peer, config
from tests.support.memory_log import MemoryLog

STALL_TICKS = 25
"""Longer than any election timeout of these clusters."""
N1, N2 = NodeId("n1"), NodeId("n2")


def running_cluster(seed: int) -> Cluster:
    """Returns three peers, one of which leads."""
    cluster, draw = Cluster(3), random.Random(seed)
    for name in cluster.voters:
        cluster.peers[name] = Peer(
            config(name, cluster.voters), MemoryLog(), cluster.wire.append, draw.randint
        )
    run(cluster, 100)
    return cluster


def run(cluster: Cluster, ticks: int) -> None:
    for _ in range(ticks):
        cluster.tick()


def stall_leader(cluster: Cluster) -> None:
    """Lets time pass for the others only, and then hands the leader all that came meanwhile."""
    leader = cluster.leader()
    assert leader is not None
    name = leader.node_id
    for _ in range(STALL_TICKS):
        for peer in cluster.peers.values():
            if peer is not leader:
                peer.node.tick()
                peer.settle()
        while cluster.deliver(lambda envelope: name not in (envelope.from_node, envelope.to_node)):
            for peer in cluster.peers.values():
                if peer is not leader:
                    peer.settle()


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.parametrize("seed", range(5))
def test_a_leader_that_stalls_again_and_again_costs_few_elections(seed: int) -> None:
    cluster = running_cluster(seed)
    terms = []
    for _ in range(40):
        stall_leader(cluster)
        run(cluster, 100)
        terms.append(cluster["n1"].node.term)
    assert terms[0] > 1, "the first stall costs an election"
    assert terms[-1] == terms[9], "later stalls cost none"


@pytest.mark.parametrize("seed", range(5))
def test_a_silent_leader_is_replaced_also_after_false_alarms(seed: int) -> None:
    cluster = running_cluster(seed)
    for _ in range(10):
        stall_leader(cluster)
        run(cluster, 100)
    leader = cluster.leader()
    assert leader is not None
    leader.crash()
    run(cluster, 2 * MOST * leader.config.election_ticks_max)
    assert cluster.leader() not in (None, leader)


def test_only_a_peer_that_is_heard_soon_after_was_a_false_alarm() -> None:
    patience = Patience()
    patience.suspect((N1,))
    patience.heard(N2)
    for _ in range(20):
        patience.tick(20)
    patience.heard(N1)
    assert patience.factor == 1
    patience.suspect((N1,))
    patience.heard(N1)
    patience.heard(N1)
    assert patience.factor == 4


def test_the_wait_gets_shorter_again_in_quiet_times() -> None:
    patience = Patience(MOST)
    factors = []
    for _ in range(4):
        for _ in range(CALM_TIMEOUTS * 20):
            patience.tick(20)
        factors.append(patience.factor)
    assert factors == [4, 2, 1, 1]

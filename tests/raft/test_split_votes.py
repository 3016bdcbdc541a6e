"""Elections between candidates that start at the same moment (5.2)."""

from collections.abc import Callable

import pytest

from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.messages import PreVoteRequest
from gaia_grpc.raft.types import NodeId, Term
from tests.support.cluster import Cluster, Peer, config, names
from tests.support.memory_log import MemoryLog

ALIKE = 6
"""Number of equal draws of the two candidates: three elections."""


def drawing(then: int) -> Callable[[int, int], int]:
    """Returns a draw: at first the longest timeout, like the rival's, later `then` ticks less."""
    drawn = 0

    def draw(low: int, high: int) -> int:
        nonlocal drawn
        drawn += 1
        return high if drawn <= ALIKE else max(low, high - then)

    return draw


def test_b14_two_candidates_do_not_split_the_votes_for_ever() -> None:
    """5.2: "Raft uses randomized election timeouts to ensure that split votes are rare and that
    they are resolved quickly." Without the third vote, both candidates need each other's. If a
    candidate kept its first timeout, it would meet its rival again in each election."""
    cluster = Cluster(3)
    for name, then in (("n1", 8), ("n2", 0)):
        peer = Peer(
            config(name, names(3)), MemoryLog(), cluster.wire.append, draw_timeout=drawing(then)
        )
        cluster.peers[peer.node_id] = peer
    split = 0
    for _ in range(40 * cluster["n1"].config.election_ticks_max):
        for name in ("n1", "n2"):
            cluster[name].node.tick()
            cluster[name].settle()
        # n3 grants both pre-votes before the rivals hear each other, and does nothing else.
        cluster.deliver(lambda each: each.to_node == "n3" and type(each.payload) is PreVoteRequest)
        cluster["n3"].settle()
        cluster.deliver(lambda envelope: envelope.from_node == "n3")
        cluster.isolate("n3")
        cluster.stabilize()
        cluster.heal()
        if all(cluster[name].node.role is RoleName.CANDIDATE for name in ("n1", "n2")):
            split = max(split, cluster["n1"].node.term)
        if cluster.leader() is not None:
            break
    leader = cluster.leader()
    assert split >= Term(1), "the votes were never split: the test shows nothing"
    assert leader is not None
    assert leader.node_id == "n1"


def without_leader():
    """Returns a cluster whose leader n3 has just crashed, and the term that it led."""
    cluster = Cluster(3)
    cluster["n3"].node.campaign()
    cluster.stabilize()
    cluster["n3"].crash()
    return cluster, cluster["n1"].node.term


@pytest.mark.parametrize("order", [("n1", "n2"), ("n2", "n1")])
def test_pre_votes_that_cross_give_a_leader_without_a_timeout(order):
    cluster, term = without_leader()
    for name in order:
        cluster[name].node.peer_lost(NodeId("n3"), term)
    cluster.stabilize()
    assert (cluster["n1"].node.role, cluster["n1"].node.term) == (RoleName.LEADER, term + 1)


def test_a_follower_that_has_noticed_the_loss_votes_before_its_own_turn():
    cluster, term = without_leader()
    cluster["n2"].node.peer_lost(NodeId("n3"), term, campaign=False)
    assert cluster["n2"].node.role is RoleName.FOLLOWER
    cluster["n1"].node.peer_lost(NodeId("n3"), term)
    cluster.stabilize()
    assert cluster["n1"].node.role is RoleName.LEADER


def test_a_pre_candidate_whose_request_was_lost_holds_up_its_rival_for_one_heartbeat_only():
    cluster, term = without_leader()
    first, second = cluster["n1"], cluster["n2"]
    first.node.peer_lost(NodeId("n3"), term)
    first.node.take_effects()  # its requests never leave
    for _ in range(first.config.heartbeat_ticks):
        first.node.tick()
    second.node.peer_lost(NodeId("n3"), term)
    cluster.stabilize()
    assert second.node.role is RoleName.LEADER

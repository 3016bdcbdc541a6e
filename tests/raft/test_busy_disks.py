"""Followers whose disks store nothing for a long time."""

from gaia_grpc.raft.durability import MAX_WAITING_MESSAGES
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.messages import AppendRequest, AppendResponse, Envelope
from tests.support.cluster import Cluster


def test_busy_followers_keep_their_leader_but_count_as_silent():
    leader = Cluster(3).elect("n1")
    leader.node.propose([b"x"])
    ticks = 3 * leader.config.election_ticks_max
    for _ in range(ticks):
        leader.node.tick()
        leader.settle()
        leader.node.step(Envelope("n2", "n1", 1, AppendResponse(True, 1, 0, 0, 0, 1)))
    assert leader.node.role is RoleName.LEADER
    assert leader.node.progress("n2").heard_ticks_ago == ticks


def test_only_a_confirmation_shows_that_a_follower_stores():
    leader = Cluster(3).elect("n1")
    node = leader.node

    def stored_ticks_ago_after(response):
        node.tick()
        leader.settle()
        node.step(Envelope("n2", "n1", 1, response))
        return node.progress("n2").stored_ticks_ago

    assert stored_ticks_ago_after(AppendResponse(True, 1, 0, 0, 0, 0)) == 0, "nothing waits"
    node.propose([b"x"])
    assert stored_ticks_ago_after(AppendResponse(True, 1, 0, 0, 0, 0)) == 1, "its disk is busy"
    assert stored_ticks_ago_after(AppendResponse(False, 0, 2, 1, 1, 0)) == 2, "a refusal"
    assert stored_ticks_ago_after(AppendResponse(True, 1, 0, 0, 0, 0)) == 3, "only a probe"
    assert stored_ticks_ago_after(AppendResponse(True, 2, 0, 0, 0, 0)) == 0


def test_responses_that_wait_for_a_full_disk_are_bounded():
    node = Cluster(3).elect("n1").node

    def heartbeat(number):
        node.step(Envelope("n2", "n1", 2, AppendRequest(1, 1, (), 1, number)))
        return node.take_effects()

    new_term = heartbeat(1).write
    for number in range(2, 1_001):
        assert not heartbeat(number).messages
    node.persisted(new_term.write_number)
    sent = node.take_effects().messages
    assert (len(sent), sent[-1].payload.round) == (MAX_WAITING_MESSAGES, 1_000)

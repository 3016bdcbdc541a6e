"""Inputs that arrive before the effects of earlier ones are carried out.

Only then do the last index and the durable one differ, or the commit index and the applied one.
"""

import pytest

from gaia_grpc.raft.messages import (
    AppendResponse,
    PreVoteRequest,
    SnapshotRequest,
    TimeoutNow,
    VoteRequest,
    VoteResponse,
)
from gaia_grpc.raft.types import SnapshotMeta
from tests.raft.scripted import HEARTBEAT, Scripted, append, heartbeat, leading, to
from tests.support.cluster import entry, log_of


def with_unwritten_entries():
    """Returns n1, which follows n2 in term 7 and has three entries in memory only."""
    peer = Scripted()
    peer.hear("n2", heartbeat(), term=7)
    peer.step("n2", append((0, 0), log_of(7, 7, 7)))
    assert peer.node.durable_index == 0
    return peer


def test_a_successor_asks_for_votes_with_the_entries_that_it_is_still_writing():
    assert to("n3", with_unwritten_entries().hear("n2", TimeoutNow())) == [VoteRequest(3, 7, True)]


def test_a_pre_candidate_counts_the_entries_that_it_is_still_writing():
    peer = with_unwritten_entries()
    peer.node.peer_lost("n2", 7)
    request, response = to("n3", peer.hear("n3", PreVoteRequest(3, 7), term=8))
    assert (request, response.granted) == (PreVoteRequest(3, 7), False)


def test_a_voter_counts_the_entries_that_it_is_still_writing():
    sent = with_unwritten_entries().hear("n3", VoteRequest(2, 7, True), term=8)
    assert to("n3", sent) == [VoteResponse(False)]


def test_entries_that_are_still_being_written_are_not_lost():
    peer = with_unwritten_entries()
    peer.hear("n2", heartbeat((7, 3), lost=3))
    assert peer.node.lost is None


@pytest.mark.parametrize(("term", "index"), [(7, 3), (3, 7)])
def test_entries_that_arrive_together_with_a_snapshot_are_stored_after_it(term, index):
    peer, following = Scripted(), entry(term, index + 1)
    peer.step("n2", SnapshotRequest(SnapshotMeta(index, term, b"")), term=term)
    peer.hear("n2", append((term, index), [following]))
    assert peer.disk.load().entries == (following,)


def test_a_change_of_the_members_follows_entries_that_are_still_being_written():
    leader = leading()
    leader.node.propose([b"x", b"y"])
    leader.change("n1 n2")
    assert leader.node.configuration_index == 4


def test_a_leader_is_ready_as_soon_as_its_first_entry_is_committed():
    leader = Scripted()
    leader.win()
    leader.step("n2", AppendResponse(True, 1, 0, 0, 0, leader.last_round))
    assert leader.node.is_ready_leader
    leader.change("n1 n2")
    assert leader.node.configuration_index == 2


def test_a_leaders_own_match_is_what_its_disk_has():
    leader = leading()
    leader.write(2)
    leader.node.propose([b"x"])
    node = leader.node
    assert (node.commit_index, node.match_index("n1"), node.last_index) == (1, 3, 4)


def test_lost_entries_that_were_committed_in_the_same_turn_must_be_made_good():
    leader = leading(5)
    leader.write(4)
    leader.confirm("n2")
    leader.tick(HEARTBEAT)
    leader.step("n3", AppendResponse(True, 5, 0, 0, 0, leader.last_round))
    [request] = to("n2", leader.refuse("n2", 5, 1))
    assert request.lost_index == 5

"""Who gets a vote or a pre-vote, and who may ask for one."""

import pytest

from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.messages import (
    PreVoteRequest,
    PreVoteResponse,
    SnapshotRequest,
    TimeoutNow,
    VoteRequest,
    VoteResponse,
)
from gaia_grpc.raft.types import EntryKind, SnapshotMeta
from tests.raft.scripted import LEASE, TIMEOUT, Scripted, append, heartbeat, leading, to
from tests.support.cluster import entry, restored


def grants_pre_vote(peer, term, log=(9, 9), rival="n3"):
    """`log` is the rival's last term and index."""
    [response] = to(rival, peer.hear(rival, PreVoteRequest(log[1], log[0]), term))
    return response.granted


def test_a_leader_supports_no_rival_however_long_its_own_election_took():
    peer = Scripted()
    peer.ask_for_votes()
    peer.tick(LEASE)
    peer.hear("n2", VoteResponse(True))
    assert not grants_pre_vote(peer, term=2)
    peer.hear("n3", VoteRequest(9, 9), term=2)
    assert (peer.node.role, peer.node.term) == (RoleName.LEADER, 1)


def test_a_pre_vote_for_an_earlier_term_is_refused():
    peer = Scripted(stored=restored(term=5))
    assert [grants_pre_vote(peer, term) for term in (4, 5, 6)] == [False, True, True]


def test_a_term_that_has_a_leader_gets_no_second_election_even_after_the_lease():
    peer = Scripted()
    peer.hear("n2", heartbeat(), term=1)
    peer.tick(LEASE)
    assert not grants_pre_vote(peer, term=1)
    assert peer.hear("n3", VoteRequest(9, 9), term=1) == [("n3", VoteResponse(False))]
    assert grants_pre_vote(peer, term=2)


def test_no_pre_vote_is_granted_while_a_vote_is_being_written():
    peer = Scripted()
    peer.step("n2", VoteRequest(0, 0), term=1)
    peer.take()
    assert not grants_pre_vote(peer, term=2)
    assert grants_pre_vote(peer, term=2)


def asking():
    """Returns n1, which has the lowest id, with a pre-vote for term 3 under way."""
    peer = Scripted(stored=restored(1, 2))
    peer.node.campaign()
    peer.output()
    return peer


@pytest.mark.parametrize(
    ("term", "log", "gives_way"),
    [(3, (2, 2), False), (3, (2, 3), True), (4, (2, 2), True), (2, (2, 2), True)],
)
def test_the_lower_id_wins_only_a_tie_of_crossing_pre_votes(term, log, gives_way):
    peer = asking()
    assert grants_pre_vote(peer, term, log) == gives_way
    assert peer.node.role is (RoleName.FOLLOWER if gives_way else RoleName.PRE_CANDIDATE)


def test_a_pre_candidate_gives_way_to_a_rival_that_has_refused_it():
    peer = asking()
    peer.hear("n3", PreVoteResponse(False))
    assert grants_pre_vote(peer, 3, (2, 2))


def test_one_refusal_of_three_voters_ends_no_pre_vote():
    peer = asking()
    peer.hear("n3", PreVoteResponse(False))
    peer.hear("n2", PreVoteResponse(True), term=3)
    assert peer.node.role is RoleName.CANDIDATE


def test_a_pre_vote_that_was_granted_for_an_earlier_election_does_not_count():
    peer = asking()
    peer.hear("n2", PreVoteResponse(True), term=3)
    peer.tick(TIMEOUT)
    peer.hear("n3", PreVoteResponse(True), term=3)
    assert (peer.node.role, peer.node.term) == (RoleName.PRE_CANDIDATE, 3)


def test_a_repeated_request_of_the_winner_does_not_make_its_voter_forget_it():
    peer = Scripted()
    peer.hear("n2", VoteRequest(0, 0), term=1)
    peer.hear("n2", heartbeat())
    assert peer.hear("n2", VoteRequest(0, 0)) == [("n2", VoteResponse(True))]
    assert peer.node.leader_id == "n2"


def test_a_candidate_does_not_take_an_earlier_write_for_that_of_its_vote():
    """As the only voter, it would lead a term that it forgets in a crash."""
    peer = Scripted()
    alone = entry(1, 1, b"n1", EntryKind.CONFIGURATION)
    peer.step("n2", append((0, 0), [alone]), term=1)
    peer.take()
    peer.step("n2", TimeoutNow())
    peer.take()
    peer.persist()
    assert peer.node.role is RoleName.CANDIDATE
    peer.persist()
    assert peer.node.role is RoleName.LEADER


@pytest.mark.parametrize(
    "message", [heartbeat(), SnapshotRequest(SnapshotMeta(5, 1, b"")), VoteRequest(9, 9)]
)
def test_a_request_of_an_earlier_term_gets_one_refusal_and_a_response_gets_none(message):
    peer = Scripted(stored=restored(term=5))
    [refusal] = to("n2", peer.hear("n2", message, term=4))
    assert not (refusal.granted if isinstance(message, VoteRequest) else refusal.success)
    assert peer.hear("n2", refusal, term=4) == []


# --- who may ask -------------------------------------------------------------------------------


def with_change(before, after, commit=1):
    """Returns n4, whose log has these two configurations, as a follower of n2."""
    peer = Scripted("n4", voters=0)
    changes = [
        entry(1, 1 + n, each, EntryKind.CONFIGURATION) for n, each in enumerate((before, after))
    ]
    peer.hear("n2", append((0, 0), changes, commit), term=1)
    return peer


@pytest.mark.parametrize("occasion", ["timeout", "lost leader", "handover", "campaign"])
@pytest.mark.parametrize(
    ("before", "after", "commit", "asks"),
    [
        (b"n1,n2", b"n1,n2+n4", 1, False),
        (b"n1,n2+n4", b"n1,n2", 1, False),
        (b"n1,n2+n4", b"n1,n2,n4", 1, True),
        (b"n1,n2,n4", b"n1,n2+n4", 1, True),
        (b"n1,n2,n4", b"n1,n2+n4", 2, False),
    ],
)
def test_only_a_voter_or_one_whose_removal_may_fail_asks_for_votes(
    before, after, commit, asks, occasion
):
    peer = with_change(before, after, commit)
    if occasion == "timeout":
        peer.tick(TIMEOUT)
    elif occasion == "lost leader":
        peer.node.peer_lost("n2", 1)
    elif occasion == "handover":
        peer.hear("n2", TimeoutNow())
    else:
        peer.hear("n1", VoteResponse(False), term=2)
        peer.node.campaign()
    assert (peer.node.role in (RoleName.PRE_CANDIDATE, RoleName.CANDIDATE)) == asks


def test_a_campaign_disturbs_neither_a_leader_nor_an_election():
    follower, candidate = Scripted(), Scripted()
    follower.hear("n2", heartbeat(), term=1)
    candidate.ask_for_votes()
    for peer in (follower, candidate):
        peer.node.campaign()
        assert peer.output() == []


def test_a_lost_peer_disturbs_neither_a_candidate_nor_a_leader():
    candidate = Scripted()
    candidate.ask_for_votes()
    for peer in (candidate, leading()):
        peer.node.peer_lost("n2", peer.node.term)
        assert not peer.node.has_effects


def test_a_repeated_handover_starts_no_second_election():
    peer = Scripted()
    peer.ask_for_votes()
    assert peer.hear("n2", TimeoutNow()) == []
    assert peer.node.term == 1

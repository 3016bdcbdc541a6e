"""Each quorum with each kind of member: learners, members in transition, and former members."""

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.messages import (
    AppendRequest,
    PreVoteRequest,
    PreVoteResponse,
    TimeoutNow,
    VoteRequest,
    VoteResponse,
)
from tests.raft.scripted import HEARTBEAT, LEASE, TIMEOUT, Scripted, leading, receivers

LEARNERS = ("n4", "n5", "n6")


def with_learners():
    return leading(3, LEARNERS), LEARNERS, ["n2"]


def after_a_demotion():
    leader = leading(4, ("n5", "n6"))
    leader.change("n1 n2 n3", "n4 n5 n6")
    return leader, LEARNERS, ["n2"]


def after_a_removal():
    leader = leading(4)
    leader.change("n1 n2 n3")
    return leader, ["n4"], ["n2"]


def after_a_promotion():
    leader = leading(3, LEARNERS)
    leader.change("n1 n2 n3 n4", "n5 n6")
    return leader, ["n2", "n5", "n6"], ["n2", "n4"]


def after_its_own_removal():
    """With an odd number of voters left, counting itself would change no majority."""
    leader = leading(3)
    leader.change("n2 n3")
    return leader, ["n2"], ["n2", "n3"]


def after_its_own_demotion():
    leader = leading(3)
    leader.change("n2 n3", "n1")
    return leader, ["n2"], ["n2", "n3"]


populations = pytest.mark.parametrize(
    "population",
    [
        with_learners,
        after_a_demotion,
        after_a_removal,
        after_a_promotion,
        after_its_own_removal,
        after_its_own_demotion,
    ],
)
"""Each returns a leader, peers that make no quorum with it, and the fewest that do. A change of the
members is in force, but not committed."""


@populations
def test_only_a_majority_of_the_voters_confirms_a_read(population):
    leader, too_few, enough = population()
    leader.read()
    leader.confirm(*too_few, index=1)
    assert leader.granted == []
    leader.confirm(*enough, index=1)
    assert leader.granted == [(1, 1)]


@populations
def test_a_majority_of_the_voters_confirms_a_read_while_all_others_are_silent(population):
    leader, _, enough = population()
    leader.read()
    leader.confirm(*enough, index=1)
    assert leader.granted == [(1, 1)]


@populations
def test_only_a_majority_of_the_voters_commits(population):
    leader, too_few, enough = population()
    leader.write()
    leader.confirm(*too_few)
    assert leader.node.commit_index == 1
    leader.confirm(*enough)
    assert leader.node.commit_index == leader.node.last_index


@populations
def test_a_leader_steps_down_when_no_majority_of_the_voters_responds(population):
    leader, too_few, _ = population()
    for _ in range(TIMEOUT - 1):
        leader.tick()
        leader.confirm(*too_few, index=1)
    assert leader.node.quorum_ok
    leader.tick()
    assert not leader.node.quorum_ok
    assert leader.node.role is not RoleName.LEADER


@populations
def test_a_leader_stays_while_a_majority_of_the_voters_responds(population):
    leader, _, enough = population()
    for _ in range(2 * TIMEOUT):
        leader.tick()
        leader.confirm(*enough, index=1)
    assert (leader.node.role, leader.node.quorum_ok) == (RoleName.LEADER, True)


def test_a_waiting_read_is_confirmed_when_the_quorum_shrinks_to_those_who_responded():
    leader = leading(4)
    leader.read()
    leader.confirm("n2")
    assert leader.granted == []
    leader.change("n1 n2 n3")
    assert leader.granted == [(1, 1)]


def test_a_read_sends_heartbeats_to_the_voters_only():
    assert receivers(AppendRequest, leading(3, LEARNERS).read()) == ["n2", "n3"]


def test_learners_are_not_asked_for_votes_and_their_votes_do_not_count():
    peer = Scripted("n1", 3, LEARNERS)
    peer.node.campaign()
    assert receivers(PreVoteRequest, peer.output()) == ["n2", "n3"]
    for name in LEARNERS:
        peer.hear(name, PreVoteResponse(True), term=1)
    assert peer.node.role is RoleName.PRE_CANDIDATE
    assert receivers(VoteRequest, peer.hear("n2", PreVoteResponse(True), term=1)) == ["n2", "n3"]
    for name in LEARNERS:
        peer.hear(name, VoteResponse(True))
    assert peer.node.role is RoleName.CANDIDATE
    peer.hear("n3", VoteResponse(True))
    assert peer.node.role is RoleName.LEADER


def test_refusals_of_learners_end_no_election():
    peer = Scripted("n1", 3, LEARNERS)
    peer.ask_for_votes()
    for name in ("n2", *LEARNERS):
        peer.hear(name, VoteResponse(False))
    assert peer.node.role is RoleName.CANDIDATE
    peer.hear("n3", VoteResponse(False))
    assert peer.node.role is RoleName.FOLLOWER


@pytest.mark.parametrize("population", [with_learners, after_a_demotion])
def test_a_learner_never_succeeds_the_leader_even_with_the_longest_log(population):
    leader, learners, _ = population()
    leader.write(2)
    leader.confirm(*learners)
    leader.confirm("n3", index=2)
    with pytest.raises(InvalidArgumentError, match="not a voter"):
        leader.node.transfer("n4")
    leader.node.step_down()
    assert receivers(TimeoutNow, leader.output()) == ["n3"]


def test_a_voter_that_responded_lately_succeeds_the_leader_before_a_silent_one_with_more():
    leader = leading()
    leader.write()
    leader.confirm("n2")
    leader.tick(LEASE)
    leader.confirm("n3", index=1)
    leader.node.step_down()
    assert receivers(TimeoutNow, leader.output()) == ["n3"]


def test_of_two_voters_that_responded_lately_the_one_with_more_succeeds_the_leader():
    leader = leading()
    leader.write()
    leader.confirm("n3")
    leader.tick(LEASE - 1)
    leader.confirm("n2", index=1)
    leader.node.step_down()
    assert receivers(TimeoutNow, leader.output()) == ["n3"]


def test_a_voter_that_only_refuses_appends_keeps_its_leader_in_office():
    leader = leading()
    leader.write()
    for _ in range(2 * TIMEOUT):
        leader.tick()
        leader.refuse("n2", 2, 1)
    assert leader.node.role is RoleName.LEADER


def test_a_leader_without_other_voters_names_no_successor():
    leader = leading(1, LEARNERS)
    leader.node.step_down()
    assert leader.output() == []


def test_a_new_voter_has_a_whole_timeout_for_its_first_response():
    leader = leading(1)
    leader.tick(3 * TIMEOUT)
    leader.change("n1 n2")
    assert leader.ticks_until(lambda: leader.node.role is not RoleName.LEADER) == TIMEOUT


def test_a_member_that_returns_under_its_name_confirms_nothing_from_before():
    leader = leading(3)
    leader.change("n1 n2")
    leader.confirm("n2")
    leader.read()
    leader.confirm("n3", index=1)
    leader.change("n1 n2 n3")
    leader.tick(HEARTBEAT)
    assert (leader.granted, leader.node.match_index("n3")) == ([], 0)

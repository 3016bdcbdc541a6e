"""When a peer starts an election, and how false alarms and failed elections change that time."""

import pytest

from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.messages import (
    PreVoteRequest,
    PreVoteResponse,
    TimeoutNow,
    VoteRequest,
    VoteResponse,
)
from gaia_grpc.raft.patience import CALM_TIMEOUTS, MOST, STEP
from tests.raft.scripted import HEARTBEAT, LEASE, TIMEOUT, Scripted, append, heartbeat, leading, to
from tests.support.cluster import entry, restored


def until_pre_vote(peer):
    """Returns the ticks until the peer asks for pre-votes."""
    for count in range(1, 1000):
        if any(isinstance(payload, PreVoteRequest) for _, payload in peer.tick()):
            return count
    raise AssertionError("it never asks")


def until_step_down(leader):
    return leader.ticks_until(lambda: leader.node.role is not RoleName.LEADER)


def time_for_an_election(peer):
    peer.ask_for_votes()
    return until_pre_vote(peer)


def after_a_failed_election(**options):
    peer = Scripted(**options)
    assert time_for_an_election(peer) == TIMEOUT
    return peer


def following(**options):
    peer = Scripted(**options)
    peer.hear("n2", heartbeat(), term=max(1, peer.node.term))
    return peer


def after_a_false_alarm():
    peer = following()
    until_pre_vote(peer)
    peer.hear("n2", heartbeat())
    return peer


# --- what restarts the timer -------------------------------------------------------------------


@pytest.mark.parametrize("own_term", [0, 1])
def test_the_first_message_of_a_leader_restarts_the_timer(own_term):
    peer = Scripted(stored=restored(term=own_term))
    peer.tick(TIMEOUT - 1)
    peer.hear("n2", heartbeat(), term=1)
    assert until_pre_vote(peer) == TIMEOUT


def test_a_candidate_has_a_whole_timeout_however_long_its_pre_vote_took():
    peer = Scripted()
    peer.node.campaign()
    peer.tick(TIMEOUT - 1)
    peer.hear("n2", PreVoteResponse(True), term=1)
    assert until_pre_vote(peer) == TIMEOUT


def test_a_candidate_that_loses_waits_a_whole_timeout():
    peer = Scripted()
    peer.ask_for_votes()
    peer.tick(TIMEOUT - 1)
    for voter in ("n2", "n3"):
        peer.hear(voter, VoteResponse(False))
    assert peer.node.role is RoleName.FOLLOWER
    assert until_pre_vote(peer) == TIMEOUT


def test_a_refused_vote_does_not_restart_the_timer():
    peer = Scripted(stored=restored(1, 1))
    peer.tick(TIMEOUT - 2)
    assert peer.hear("n2", VoteRequest(1, 1), term=2) == [("n2", VoteResponse(False))]
    assert until_pre_vote(peer) == 2


def test_the_timer_stands_still_while_a_vote_is_being_written():
    peer = Scripted(stored=restored(term=1))
    peer.step("n2", VoteRequest(0, 0))
    peer.take()
    for _ in range(2 * TIMEOUT):
        peer.node.tick()
    assert peer.output() == [("n2", VoteResponse(True))]
    assert until_pre_vote(peer) == TIMEOUT


# --- failed elections --------------------------------------------------------------------------


def test_each_failed_election_doubles_the_time_for_the_next_up_to_a_limit():
    peer = Scripted()
    assert [time_for_an_election(peer) // TIMEOUT for _ in range(6)] == [1, 2, 4, 8, 16, 16]


def test_pre_votes_are_repeated_at_the_usual_rate_and_are_no_failed_elections():
    peer = after_a_failed_election()
    assert [until_pre_vote(peer) for _ in range(3)] == [TIMEOUT] * 3
    assert time_for_an_election(peer) == 2 * TIMEOUT


def test_a_vote_for_a_candidate_that_never_leads_is_a_failed_election():
    peer = Scripted()
    peer.hear("n2", VoteRequest(0, 0), term=1)
    until_pre_vote(peer)
    assert time_for_an_election(peer) == 2 * TIMEOUT


@pytest.mark.parametrize(
    ("is_granted", "term", "timeouts"), [(True, 4, 2), (True, 3, 1), (True, 5, 1), (False, 3, 1)]
)
def test_giving_way_is_a_failed_election_only_if_the_own_pre_vote_was_granted(
    is_granted, term, timeouts
):
    peer = Scripted("n2", stored=restored(term=3))
    peer.node.campaign()
    assert PreVoteResponse(True) in to("n1", peer.hear("n1", PreVoteRequest(0, 0), term=4))
    peer.hear("n1", PreVoteResponse(is_granted), term=term)
    until_pre_vote(peer)
    assert time_for_an_election(peer) == timeouts * TIMEOUT


def test_only_the_commit_of_an_entry_of_the_current_term_ends_the_backoff():
    def backoff_after_committing(index):
        peer = after_a_failed_election()
        peer.hear("n2", append((0, 0), [entry(1, 1), entry(2, 2)], commit=index), term=2)
        peer.hear("n2", TimeoutNow())
        return until_pre_vote(peer) // TIMEOUT

    assert [backoff_after_committing(index) for index in (1, 2)] == [2, 1]


def test_a_commit_does_not_end_the_backoff_while_the_log_has_no_entry_of_the_current_term():
    peer = after_a_failed_election()
    peer.hear("n2", append((0, 0), [entry(1, 1)], commit=1), term=2)
    peer.hear("n2", TimeoutNow())
    assert until_pre_vote(peer) == 2 * TIMEOUT


def test_after_a_failed_election_a_tie_of_pre_votes_is_held_for_longer():
    peer = after_a_failed_election()
    peer.tick(2 * HEARTBEAT - 1)
    assert to("n3", peer.hear("n3", PreVoteRequest(0, 0), term=2)) == [PreVoteResponse(False)]
    peer.tick()
    assert to("n3", peer.hear("n3", PreVoteRequest(0, 0), term=2)) == [PreVoteResponse(True)]


def test_a_leader_that_never_commits_is_a_failed_election_and_the_next_one_gets_longer():
    peer, times = Scripted(), []
    for _ in range(3):
        peer.win()
        times.append(until_step_down(peer) // TIMEOUT)
        peer.tick(TIMEOUT)  # an earlier response would show a false alarm
    assert times == [1, 2, 4]


def test_a_leader_that_has_committed_is_no_failed_election():
    leader = leading()
    until_step_down(leader)
    leader.tick(TIMEOUT)
    assert time_for_an_election(leader) == TIMEOUT


# --- false alarms ------------------------------------------------------------------------------


def test_after_a_false_alarm_a_follower_waits_longer_for_its_leader():
    assert until_pre_vote(after_a_false_alarm()) == STEP * TIMEOUT


def test_after_a_false_alarm_the_lease_lasts_longer():
    peer = after_a_false_alarm()
    peer.tick(STEP * LEASE - 1)
    assert peer.hear("n3", PreVoteRequest(0, 0), term=2) == [("n3", PreVoteResponse(False))]
    peer.tick()
    assert peer.hear("n3", PreVoteRequest(0, 0), term=2) == [("n3", PreVoteResponse(True))]


@pytest.mark.parametrize(("delay", "factor"), [(TIMEOUT - 1, MOST), (TIMEOUT, STEP)])
def test_a_second_false_alarm_within_a_timeout_lengthens_the_wait_again(delay, factor):
    peer = after_a_false_alarm()
    until_pre_vote(peer)
    peer.tick(delay)
    peer.hear("n2", heartbeat())
    assert until_pre_vote(peer) == factor * TIMEOUT


def test_a_new_leader_after_a_silent_one_is_no_false_alarm():
    peer = following()
    until_pre_vote(peer)
    peer.hear("n3", heartbeat(), term=2)
    assert until_pre_vote(peer) == TIMEOUT


def test_a_false_alarm_does_not_slow_down_elections():
    peer = after_a_false_alarm()
    until_pre_vote(peer)
    peer.tick(TIMEOUT)
    assert time_for_an_election(peer) == TIMEOUT


def leader_after_a_false_alarm():
    leader = leading()
    until_step_down(leader)
    leader.confirm("n2")
    leader.win()
    leader.confirm("n2", "n3")
    return leader


def test_after_a_false_alarm_a_leader_waits_longer_for_its_followers():
    assert until_step_down(leader_after_a_false_alarm()) == STEP * TIMEOUT


def test_a_leader_reports_a_quorum_during_its_longer_wait():
    leader = leader_after_a_false_alarm()
    leader.tick(STEP * TIMEOUT - 1)
    assert leader.node.quorum_ok


@pytest.mark.parametrize(
    ("silence", "factor"), [(STEP * TIMEOUT // 2, STEP), (STEP * TIMEOUT // 2 - 1, STEP // 2)]
)
def test_a_leader_shortens_its_wait_only_if_half_of_it_would_have_been_enough(silence, factor):
    leader = leader_after_a_false_alarm()
    for _ in range(CALM_TIMEOUTS * TIMEOUT // silence + 1):
        for _ in range(silence):
            leader.node.tick()
        leader.confirm("n2")
    assert until_step_down(leader) == factor * TIMEOUT


# --- ticks that the driver may sleep through ---------------------------------------------------


def test_a_follower_may_sleep_until_a_heartbeat_is_overdue():
    peer, idle = following(), []
    for _ in range(HEARTBEAT + 4):
        idle.append(peer.node.idle_ticks)
        peer.tick()
    assert idle == [4, 3, 2, 1, 0, 0, 0]


def test_a_peer_without_a_leader_may_not_sleep():
    assert Scripted().node.idle_ticks == 0


def test_a_leader_may_sleep_until_its_heartbeat_or_until_a_response_is_overdue():
    leader, idle = leading(3, ("n4", "n5")), []
    for _ in range(2 * HEARTBEAT + 1):
        idle.append(leader.node.idle_ticks)
        leader.tick()
        leader.confirm("n4", "n5")
    assert idle == [2, 1, 0, 1, 0, 0, 0]


def test_a_leader_that_hands_over_may_not_sleep():
    leader = leading()
    leader.node.transfer("n2")
    assert leader.node.idle_ticks == 0

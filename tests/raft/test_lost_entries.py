"""The single rules for a follower that has less than it confirmed; see also test_rolled_back.py."""

import pytest

from gaia_grpc.raft.election import ABSTAIN_TIMEOUTS
from gaia_grpc.raft.messages import PreVoteRequest, SnapshotRequest, VoteRequest
from gaia_grpc.raft.types import EntryId, HardState, Restored, SnapshotMeta
from tests.raft.scripted import HEARTBEAT, TIMEOUT, Scripted, append, heartbeat, leading, to
from tests.support.cluster import entry, log_of, restored

# --- the follower ------------------------------------------------------------------------------


def told(*lost_indexes):
    """Returns a follower with three entries, whose leader has named these entries as lost."""
    peer = Scripted(stored=restored(1, 1, 1))
    for index in lost_indexes:
        peer.hear("n2", heartbeat((1, 3), lost=index))
    return peer


def stored_loss(peer):
    return peer.disk.load().hard_state.lost


def test_a_loss_is_on_disk_although_term_and_vote_are_unchanged():
    assert stored_loss(told(5)) == EntryId(1, 5)


@pytest.mark.parametrize("indexes", [(5, 7), (7, 5)])
def test_of_two_losses_the_larger_counts(indexes):
    assert stored_loss(told(*indexes)) == EntryId(1, 7)


@pytest.mark.parametrize("index", [2, 3])
def test_a_late_notice_of_a_loss_that_is_made_good_changes_nothing(index):
    assert told(index).node.lost is None


def test_a_loss_ends_on_disk_with_the_last_lost_entry():
    peer = told(5)
    peer.hear("n2", append((1, 3), [entry(1, 4)]))
    assert stored_loss(peer) == EntryId(1, 5)
    peer.hear("n2", append((1, 4), [entry(1, 5)]))
    assert stored_loss(peer) is None


def test_a_snapshot_ends_a_loss():
    peer = told(5)
    peer.hear("n2", SnapshotRequest(SnapshotMeta(5, 1, b"")))
    assert (peer.node.lost, stored_loss(peer)) == (None, None)


def test_a_stored_loss_that_the_stored_log_makes_good_ends_at_the_start():
    peer = Scripted(stored=Restored(HardState(1, "", 0, EntryId(1, 2)), log_of(1, 1)))
    assert peer.node.lost is None


@pytest.mark.parametrize("kind", [PreVoteRequest, VoteRequest])
@pytest.mark.parametrize(
    ("timeouts", "last_index", "is_granted"),
    [(ABSTAIN_TIMEOUTS - 1, 5, False), (ABSTAIN_TIMEOUTS, 4, False), (ABSTAIN_TIMEOUTS, 5, True)],
)
def test_it_votes_only_late_and_only_for_a_peer_with_all_that_it_lost(
    kind, timeouts, last_index, is_granted
):
    peer = told(5)
    assert peer.tick(timeouts * TIMEOUT) == []
    [response] = to("n3", peer.hear("n3", kind(last_index, 1), term=2))
    assert response.granted == is_granted


# --- the leader --------------------------------------------------------------------------------


def leader_with_confirmed_entries():
    """All three have the entries up to 5, and a new round has begun since."""
    leader = leading()
    leader.write(4)
    leader.confirm("n2", "n3")
    leader.tick(HEARTBEAT)
    return leader


def lost_index_for_n2(leader):
    [*_, request] = to("n2", leader.tick(HEARTBEAT))
    return request.lost_index


@pytest.mark.parametrize(("rejected", "hint"), [(5, 2), (5, 5), (7, 2)])
def test_a_refusal_below_what_was_confirmed_shows_a_loss(rejected, hint):
    leader = leader_with_confirmed_entries()
    [request] = to("n2", leader.refuse("n2", rejected, hint))
    assert (request.previous_index, request.lost_index) == (hint, 5)
    assert leader.node.match_index("n2") == 0


def test_a_refusal_from_before_the_confirmation_shows_no_loss():
    leader = leader_with_confirmed_entries()
    leader.write()
    leader.confirm("n2")
    leader.refuse("n2", 5, 2)
    assert (leader.node.match_index("n2"), lost_index_for_n2(leader)) == (6, 0)


def test_a_repeated_confirmation_does_not_hide_a_loss():
    leader = leader_with_confirmed_entries()
    leader.confirm("n2", round=leader.last_round - 1)
    leader.refuse("n2", 5, 2)
    assert lost_index_for_n2(leader) == 5


def test_only_committed_entries_must_be_made_good():
    leader = leading(5)
    leader.write(4)
    leader.confirm("n3", index=3)
    leader.confirm("n2")
    leader.tick(HEARTBEAT)
    leader.refuse("n2", 5, 1)
    assert lost_index_for_n2(leader) == leader.node.commit_index == 3


def test_entries_that_only_others_confirmed_need_not_be_made_good():
    leader = leader_with_confirmed_entries()
    leader.write(2)
    leader.confirm("n3")
    leader.refuse("n2", 5, 2)
    assert lost_index_for_n2(leader) == 5


def test_entries_of_earlier_leaders_must_be_made_good_before_the_first_commit():
    leader = Scripted(voters=5, stored=restored(1, 1, 1))
    leader.win()
    leader.confirm("n2", index=2)
    leader.tick(HEARTBEAT)
    leader.refuse("n2", 2, 0)
    assert lost_index_for_n2(leader) == 4


def test_a_second_loss_during_the_catch_up_does_not_lower_what_must_be_made_good():
    leader = leader_with_confirmed_entries()
    leader.refuse("n2", 5, 1)
    leader.confirm("n2", index=3)
    leader.tick(HEARTBEAT)
    leader.refuse("n2", 3, 1)
    assert lost_index_for_n2(leader) == 5


def test_a_delayed_confirmation_from_before_the_loss_does_not_count():
    leader = leader_with_confirmed_entries()
    leader.write()
    round_before = leader.last_round
    leader.refuse("n2", 5, 2)
    leader.confirm("n2", round=round_before)
    assert (leader.node.commit_index, lost_index_for_n2(leader)) == (5, 5)
    leader.confirm("n2")
    assert (leader.node.commit_index, lost_index_for_n2(leader)) == (6, 0)


def test_a_read_that_it_confirmed_before_the_loss_needs_another_voter():
    leader = leading(5)
    leader.tick(HEARTBEAT)
    leader.read()
    leader.confirm("n2")
    leader.refuse("n2", 1, 0)
    leader.confirm("n3")
    assert leader.granted == []
    leader.confirm("n4")
    assert leader.granted == [(1, 1)]


def test_the_loss_ends_for_the_leader_with_the_last_lost_entry():
    leader = leader_with_confirmed_entries()
    leader.refuse("n2", 5, 2)
    leader.confirm("n2", index=4)
    assert lost_index_for_n2(leader) == 5
    leader.confirm("n2", index=5)
    assert lost_index_for_n2(leader) == 0


# --- a follower that is left behind ------------------------------------------------------------


def lagging(ticks):
    """Returns a follower that has lacked the committed entry 1 for so long."""
    peer = Scripted()
    peer.hear("n2", heartbeat(), term=1)
    for _ in range(3 * TIMEOUT):
        peer.tick()
        peer.hear("n2", heartbeat())
    for _ in range(ticks):
        peer.hear("n2", heartbeat(commit=1))
        peer.tick()
    return peer


def test_a_follower_is_left_behind_after_two_timeouts_without_a_committed_entry():
    assert [lagging(2 * TIMEOUT + each).node.is_left_behind for each in (-1, 0)] == [False, True]


def test_a_follower_that_was_late_stays_left_behind_until_it_reaches_an_index_in_time():
    peer = lagging(2 * TIMEOUT)
    peer.hear("n2", append((0, 0), [entry(1, 1)], commit=2))
    assert peer.node.is_left_behind
    peer.hear("n2", append((1, 1), [entry(1, 2)], commit=3))
    assert not peer.node.is_left_behind


def test_a_follower_that_reaches_an_index_just_in_time_is_not_left_behind():
    peer = lagging(2 * TIMEOUT - 1)
    peer.hear("n2", append((0, 0), [entry(1, 1)], commit=2))
    assert not peer.node.is_left_behind


def test_a_follower_that_has_caught_up_is_not_left_behind():
    peer = lagging(2 * TIMEOUT)
    peer.hear("n2", append((0, 0), [entry(1, 1)], commit=1))
    assert not peer.node.is_left_behind


def test_a_follower_that_catches_up_late_and_lags_again_at_once_is_left_behind():
    peer = lagging(2 * TIMEOUT)
    peer.hear("n2", append((0, 0), [entry(1, 1)], commit=1))
    peer.hear("n2", heartbeat((1, 1), commit=2))
    assert peer.node.is_left_behind


def test_a_follower_that_only_refuses_appends_is_left_behind():
    peer = Scripted()
    for _ in range(2 * TIMEOUT):
        peer.hear("n2", heartbeat((1, 9), commit=9), term=1)
        peer.tick()
    assert peer.node.is_left_behind


@pytest.mark.parametrize(("commit", "is_left_behind"), [(0, False), (2, True)])
def test_a_longer_log_of_an_earlier_term_does_not_hide_missing_commits(commit, is_left_behind):
    peer = Scripted(stored=restored(1, 1, 1, 1, 1))
    for _ in range(2 * TIMEOUT):
        peer.hear("n2", heartbeat((2, 3), commit), term=2)
        peer.tick()
    assert peer.node.is_left_behind == is_left_behind


def test_a_leader_is_not_left_behind():
    assert not leading().node.is_left_behind

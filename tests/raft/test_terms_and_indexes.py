"""Each rule that compares entries, with terms and indexes that point in opposite directions.

A log is newer if its last term is later, however short it is: the tail of an earlier term may be
long, and still hold nothing that was committed.
"""

import pytest

from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.election import ABSTAIN_TIMEOUTS
from gaia_grpc.raft.messages import AppendResponse, PreVoteRequest, SnapshotRequest, VoteRequest
from gaia_grpc.raft.types import EntryId, HardState, Restored, SnapshotMeta
from tests.raft.scripted import HEARTBEAT, TIMEOUT, Scripted, append, heartbeat, leading, to
from tests.support.cluster import entry, log_of, restored

MARK = EntryId(term=5, index=8)
TERM = 20
"""The current term, which is no entry's term or index."""

ends = pytest.mark.parametrize(
    ("end", "reaches_mark"),
    [
        pytest.param(EntryId(6, 3), True, id="later term, shorter"),
        pytest.param(EntryId(4, 12), False, id="earlier term, longer"),
        pytest.param(EntryId(4, 8), False, id="earlier term, as long"),
        pytest.param(EntryId(5, 7), False, id="same term, shorter"),
        pytest.param(MARK, True, id="the same"),
        pytest.param(EntryId(5, 9), True, id="same term, longer"),
    ],
)
requests = pytest.mark.parametrize(
    "request_for",
    [
        pytest.param(lambda end: PreVoteRequest(end.index, end.term), id="pre-vote"),
        pytest.param(lambda end: VoteRequest(end.index, end.term), id="vote"),
        pytest.param(lambda end: VoteRequest(end.index, end.term, True), id="handover"),
    ],
)


def log_up_to(end):
    return log_of(1, *[end.term] * (end.index - 1))


def with_log(end, lost=None):
    return Scripted(stored=Restored(HardState(TERM, "", 0, lost), log_up_to(end)))


def with_snapshot(end):
    snapshot = SnapshotMeta(end.index, end.term, b"")
    return Scripted(stored=Restored(HardState(TERM), (), snapshot, end))


def grants(peer, request):
    [response] = to("n3", peer.hear("n3", request, term=TERM + 1))
    return response.granted


# --- votes -------------------------------------------------------------------------------------


@ends
@requests
@pytest.mark.parametrize("voter", [with_log, with_snapshot])
def test_a_vote_needs_a_log_that_is_as_new_as_the_voters(voter, request_for, end, reaches_mark):
    assert grants(voter(MARK), request_for(end)) == reaches_mark


@pytest.mark.parametrize(
    ("end", "gives_way"),
    [(MARK, False), (EntryId(6, 3), True), (EntryId(6, 8), True), (EntryId(4, 12), False)],
)
def test_a_pre_candidate_gives_way_to_a_later_term_of_any_length(end, gives_way):
    peer = with_log(MARK)
    peer.node.campaign()
    peer.output()
    assert grants(peer, PreVoteRequest(end.index, end.term)) == gives_way
    assert peer.node.role is (RoleName.FOLLOWER if gives_way else RoleName.PRE_CANDIDATE)


# --- a follower that has lost entries ----------------------------------------------------------


@ends
@requests
def test_a_vote_after_a_loss_needs_a_log_as_new_as_the_lost_one(request_for, end, reaches_mark):
    peer = with_log(EntryId(1, 1), lost=MARK)
    for _ in range(ABSTAIN_TIMEOUTS * TIMEOUT):
        peer.node.tick()
    assert grants(peer, request_for(end)) == reaches_mark


@ends
@pytest.mark.parametrize("way", ["append", "snapshot", "restart"])
def test_a_loss_ends_with_a_log_as_new_as_the_lost_one(way, end, reaches_mark):
    peer = with_log(end if way == "restart" else EntryId(1, 1), lost=MARK)
    if way == "append":
        peer.hear("n2", append((1, 1), log_up_to(end)[1:]))
    elif way == "snapshot":
        peer.hear("n2", SnapshotRequest(SnapshotMeta(end.index, end.term, b"")))
    peer.output()
    assert (peer.node.last_term, peer.node.last_index) == (end.term, end.index)
    assert peer.disk.load().hard_state.lost == (None if reaches_mark else MARK)


@pytest.mark.parametrize("previous", [(1, 1), (3, 6)], ids=["append fits", "append is refused"])
def test_a_long_log_of_an_earlier_term_does_not_make_good_a_loss(previous):
    """An older copy of the disk may hold a tail that the leader has overwritten since."""
    peer = with_log(EntryId(4, 32))
    peer.hear("n2", heartbeat(previous, lost=8))
    assert peer.disk.load().hard_state.lost == EntryId(TERM, 8)


def test_a_loss_in_a_later_term_replaces_one_at_a_higher_index():
    peer = with_log(EntryId(1, 1), lost=EntryId(5, 32))
    peer.hear("n2", heartbeat((1, 1), lost=8))
    assert peer.disk.load().hard_state.lost == EntryId(TERM, 8)


# --- conflicts ---------------------------------------------------------------------------------


def terms_of(peer):
    return [each.term for each in peer.node.entries(peer.node.first_index, 100)]


conflicts = pytest.mark.parametrize(
    ("term", "index"), [(term, index) for term in (4, 6) for index in (3, 8, 12)]
)
"""An earlier and a later term than that of `MARK`: before it, at it and after it."""


@conflicts
def test_an_append_after_an_entry_of_another_term_is_refused(term, index):
    peer = with_log(MARK)
    [response] = to("n2", peer.hear("n2", heartbeat((term, index), commit=index)))
    assert (response.success, response.rejected_index, peer.node.commit_index) == (False, index, 0)
    hint = (1, 1) if term < MARK.term else (MARK.term, min(index, MARK.index))
    assert (response.hint_term, response.hint_index) == hint


@conflicts
def test_entries_of_another_term_replace_a_tail_of_any_length(term, index):
    peer = with_log(MARK)
    peer.hear("n2", append((0, 0), log_up_to(EntryId(term, index))))
    assert terms_of(peer) == [1] + [term] * (index - 1)


@conflicts
def test_a_snapshot_of_another_term_replaces_a_log_of_any_length(term, index):
    peer, snapshot = with_log(MARK), SnapshotMeta(index, term, b"")
    [response] = to("n2", peer.hear("n2", SnapshotRequest(snapshot)))
    assert (peer.installs, peer.applied, terms_of(peer)) == ([snapshot], [], [])
    assert (response.match_index, peer.node.last_term, peer.node.last_index) == (index, term, index)


@pytest.mark.parametrize("has_lost_entries", [False, True])
@pytest.mark.parametrize(("hint", "meets_at"), [((2, 6), 3), ((5, 2), 2)])
def test_a_leader_goes_back_to_the_hinted_term_and_index(hint, meets_at, has_lost_entries):
    leader = Scripted(stored=restored(2, 2, 2, 5, 5, 5, 5, 5, term=TERM))
    leader.win()
    if has_lost_entries:
        leader.confirm("n2", index=8)
        leader.tick(HEARTBEAT)
    refusal = AppendResponse(False, 0, 8, hint[1], hint[0], leader.last_round)
    [request] = to("n2", leader.hear("n2", refusal))
    assert (request.previous_index, bool(request.lost_index)) == (meets_at, has_lost_entries)


@pytest.mark.parametrize(("term", "hint", "lost_index"), [(1, 5, 0), (TERM, 2, 5)])
def test_only_the_hinted_index_shows_a_loss(term, hint, lost_index):
    leader = leading(stored=restored(term=term - 1))
    leader.write(6)
    leader.confirm("n2", "n3", index=5)
    leader.tick(HEARTBEAT)
    [request] = to("n2", leader.refuse("n2", 7, hint))
    assert (request.previous_index, request.lost_index) == (hint, lost_index)


def test_a_leader_of_an_earlier_term_learns_which_append_was_refused():
    [response] = to("n2", with_log(MARK).hear("n2", heartbeat((4, 12), commit=2), term=6))
    assert (response.success, response.rejected_index) == (False, 12)


# --- snapshots ---------------------------------------------------------------------------------


@pytest.mark.parametrize("base", [EntryId(2, 9), EntryId(9, 2)])
def test_a_conflict_after_a_snapshot_removes_only_the_entries_that_differ(base):
    peer = with_snapshot(base)
    first, second, third = (entry(10, base.index + each) for each in (1, 2, 3))
    peer.hear("n2", append((base.term, base.index), [first, second, third]))
    other = entry(11, second.index)
    peer.hear("n3", append((10, first.index), [other]), term=TERM + 1)
    assert peer.node.entries(first.index, 9) == peer.disk.load().entries == (first, other)


@pytest.mark.parametrize(("term", "index"), [(2, 6), (5, 7)])
def test_a_late_snapshot_changes_nothing_and_confirms_only_committed_entries(term, index):
    """The entry after the own snapshot may differ from the leader's."""
    peer = with_snapshot(MARK)
    peer.hear("n2", append((MARK.term, MARK.index), [entry(6, 9)]))
    snapshot = SnapshotMeta(index, term, b"")
    [response] = to("n3", peer.hear("n3", SnapshotRequest(snapshot), term=TERM + 1))
    assert (response.match_index, peer.installs, terms_of(peer)) == (MARK.index, [], [6])


def test_an_own_snapshot_is_dropped_if_a_received_one_has_a_higher_index():
    peer = with_snapshot(EntryId(2, 9))
    assert peer.node.compact(SnapshotMeta(5, 2, b""), keep_entries=0) == EntryId(2, 9)


def test_an_own_snapshot_replaces_a_received_one_that_has_a_lower_index():
    peer = with_snapshot(EntryId(9, 2))
    peer.hear("n2", append((9, 2), [entry(9, 3)], commit=3))
    assert peer.compact() == EntryId(9, 3)


def test_a_snapshot_counts_as_committed_although_the_stored_commit_index_is_lower():
    assert with_snapshot(MARK).node.commit_index == MARK.index

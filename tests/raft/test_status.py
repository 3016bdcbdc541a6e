"""What the core tells its driver about a peer in each role."""

import pytest

from gaia_grpc.errors import NotLeaderError
from gaia_grpc.raft.messages import SnapshotRequest
from gaia_grpc.raft.types import NO_NODE, SnapshotMeta
from tests.raft.scripted import TIMEOUT, Scripted, leading
from tests.support.cluster import restored


def test_a_former_leader_has_no_successor_and_no_view_of_followers():
    leader = leading()
    leader.node.transfer("n2")
    leader.node.step_down()
    assert (leader.node.transfer_to, leader.node.progress("n2")) == (NO_NODE, None)


def test_a_leader_has_no_quorum_as_soon_as_a_change_leaves_only_silent_voters():
    leader = leading()
    for _ in range(TIMEOUT):
        leader.tick()
        leader.confirm("n2")
    assert leader.node.quorum_ok
    leader.change("n1 n3")
    assert not leader.node.quorum_ok


@pytest.mark.parametrize("term", [1, 9])
def test_a_snapshot_is_being_installed_only_until_its_write_is_done(term):
    peer = Scripted()
    assert not peer.node.is_installing
    peer.step("n2", SnapshotRequest(SnapshotMeta(5, term, b"")), term=term)
    assert peer.node.is_installing
    peer.settle()
    assert not peer.node.is_installing


def test_a_refused_proposal_names_the_current_term():
    with pytest.raises(NotLeaderError, match="n1 does not lead in term 7"):
        Scripted(stored=restored(2, term=7)).write()


def test_no_more_entries_are_returned_than_were_asked_for():
    node = Scripted(stored=restored(1, 1, 1, 1, 1)).node
    assert [each.index for each in node.entries(2, 2)] == [2, 3]


def test_entries_of_the_compacted_part_are_not_replaced_by_later_ones():
    leader = leading()
    leader.write(9)
    leader.confirm("n2", "n3")
    leader.compact(index=5)
    assert leader.node.entries(1, 3) == ()


def test_the_first_stored_entry_after_a_probe_shows_that_a_follower_stores():
    leader = Scripted()
    leader.win()
    leader.tick(2)
    leader.confirm("n2")
    assert leader.node.progress("n2").stored_ticks_ago == 0

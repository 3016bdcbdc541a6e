"""What a leader sends when: reads, snapshots, probes and handovers, one after another."""

import pytest

from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.messages import (
    AppendRequest,
    AppendResponse,
    SnapshotRequest,
    TimeoutNow,
    VoteResponse,
)
from tests.raft.scripted import (
    HEARTBEAT,
    TIMEOUT,
    Scripted,
    append,
    heartbeat,
    leading,
    receivers,
    to,
)
from tests.support.cluster import entry, restored

# --- reads -------------------------------------------------------------------------------------


def test_each_of_two_reads_needs_its_own_round_and_gets_its_own_index():
    leader = leading()
    leader.read(1)
    first_round = leader.last_round
    leader.write()
    leader.confirm("n2", round=first_round - 1)
    leader.read(2)
    leader.confirm("n2", round=first_round)
    assert leader.granted == [(1, 1)]
    leader.confirm("n3")
    assert leader.granted == [(1, 1), (2, 2)]


def test_a_round_counts_although_the_follower_confirmed_an_entry_during_it():
    leader = leading()
    leader.write()
    leader.read()
    leader.confirm("n2", round=leader.last_round - 1)
    leader.confirm("n2")
    assert leader.granted == [(1, 1)]


def test_a_late_response_to_an_older_round_does_not_withdraw_a_confirmation():
    leader = leading(5)
    leader.read()
    leader.confirm("n2")
    leader.confirm("n2", round=leader.last_round - 1)
    leader.confirm("n3")
    assert leader.granted == [(1, 1)]


def test_responses_of_a_leaders_earlier_term_count_for_nothing_in_its_next():
    leader = leading()
    leader.read(1)
    leader.write(2)
    late = AppendResponse(True, 3, 0, 0, 0, leader.last_round)
    leader.node.step_down()
    leader.win()
    leader.confirm("n3")
    leader.read(2)
    leader.hear("n2", late, term=1)
    assert (leader.granted, leader.node.match_index("n2")) == ([], 0)
    assert [each.counter for each in leader.dropped] == [1]


def test_a_follower_never_reports_the_round_of_an_earlier_leader_or_term():
    peer = Scripted()
    peer.hear("n2", heartbeat(round=9), term=1)
    for term, sender in ((2, "n2"), (3, "n3")):
        [response] = to(sender, peer.hear(sender, heartbeat(round=5 - term), term))
        assert response.round == 5 - term


def test_a_read_does_not_replace_the_heartbeat_that_reveals_a_lost_append():
    leader = leading()
    leader.write()
    for _ in range(HEARTBEAT):
        leader.node.tick()
    assert [each.previous_index for each in to("n2", leader.read())] == [2]
    assert [each.previous_index for each in to("n2", leader.read(2))] == [1]


# --- appends -----------------------------------------------------------------------------------


def test_a_follower_responds_to_a_heartbeat_while_its_disk_is_busy():
    peer = Scripted(stored=restored(1))
    peer.step("n2", append((1, 1), [entry(1, 2)]))
    peer.step("n2", heartbeat((1, 2), round=2))
    [response] = [each.payload for each in peer.take().messages]
    assert (response.match_index, response.round) == (1, 2)


def test_a_heartbeat_of_a_new_term_confirms_the_entries_that_are_written_with_the_term():
    peer = Scripted(stored=restored(1))
    peer.step("n2", append((1, 1), [entry(1, 2)]))
    responses = to("n3", peer.hear("n3", heartbeat((1, 2)), term=2))
    assert [each.match_index for each in responses] == [2]


def test_a_new_member_gets_entries_without_waiting_for_a_heartbeat():
    assert "n4" in receivers(AppendRequest, leading().change("n1 n2 n3", "n4"))


def test_a_commit_by_the_leaders_own_write_is_announced_at_once():
    leader = leading()
    leader.node.propose([b"x"])
    leader.take()
    leader.step("n2", AppendResponse(True, 2, 0, 0, 0, 1))
    leader.take()
    leader.sent.clear()
    assert [each.commit_index for each in to("n2", leader.output())] == [2]


def test_an_unreachable_follower_gets_entries_again_only_after_it_responds():
    leader = leading()
    leader.write()
    leader.node.report_unreachable("n2")
    assert to("n2", leader.write()) == []
    [probe] = to("n2", leader.tick(HEARTBEAT))
    assert (probe.previous_index, probe.entries) == (1, ())
    [request] = to("n2", leader.confirm("n2", index=1))
    assert [each.index for each in request.entries] == [2, 3]


def test_a_commit_notice_that_may_be_lost_is_repeated_after_the_probe():
    leader = leading()
    leader.write()
    leader.confirm("n2", index=1)
    leader.confirm("n3")
    leader.tick(HEARTBEAT)
    leader.node.report_unreachable("n2")
    assert [each.commit_index for each in to("n2", leader.confirm("n2"))] == [2]


def test_a_refusal_counts_as_a_sign_of_life_while_entries_are_under_way():
    leader = leading()
    leader.write()
    leader.tick(2)
    leader.refuse("n2", 2, 1)
    assert leader.node.progress("n2").heard_ticks_ago == 0


def test_a_follower_that_stores_some_of_the_entries_under_way_is_not_busy():
    leader = leading()
    leader.write()
    leader.write()
    leader.tick(2)
    leader.confirm("n2", index=2)
    progress = leader.node.progress("n2")
    assert (progress.heard_ticks_ago, progress.stored_ticks_ago, progress.inflight) == (0, 0, 1)


# --- snapshots ---------------------------------------------------------------------------------


def sending_a_snapshot():
    """n2 has entry 1, and is being sent a snapshot up to entry 4."""
    leader = leading()
    leader.write(3)
    leader.confirm("n3")
    leader.compact()
    assert receivers(SnapshotRequest, leader.refuse("n2", 4, 1)) == ["n2"]
    return leader


def ticks_until_next_snapshot(leader, most=4 * TIMEOUT):
    """n2 refuses each heartbeat. Returns None if no snapshot is offered within `most` ticks."""
    for count in range(1, most):
        if to("n2", leader.tick()) and receivers(SnapshotRequest, leader.refuse("n2", 4, 1)):
            return count
        leader.confirm("n3")
    return None


def test_a_snapshot_is_not_sent_again_while_its_transfer_lasts():
    leader = sending_a_snapshot()
    leader.node.report_unreachable("n2")
    assert ticks_until_next_snapshot(leader) is None


def test_the_delivery_of_one_snapshot_does_not_count_for_the_next():
    leader = sending_a_snapshot()
    leader.node.report_snapshot("n2", delivered=True)
    assert TIMEOUT <= ticks_until_next_snapshot(leader) < TIMEOUT + HEARTBEAT
    assert ticks_until_next_snapshot(leader) is None


def test_a_failed_transfer_is_not_repeated_before_the_next_heartbeat():
    leader = sending_a_snapshot()
    leader.node.report_snapshot("n2", delivered=False)
    assert to("n2", leader.write()) == []
    assert ticks_until_next_snapshot(leader) == HEARTBEAT


@pytest.mark.parametrize("is_reported_first", [True, False])
@pytest.mark.parametrize("delivered", [True, False])
def test_a_follower_that_has_the_snapshot_gets_entries_whatever_the_transfer_reports(
    delivered, is_reported_first
):
    leader = sending_a_snapshot()
    if is_reported_first:
        leader.node.report_snapshot("n2", delivered)
    leader.confirm("n2")
    if not is_reported_first:
        leader.node.report_snapshot("n2", delivered)
    for _ in range(2 * TIMEOUT):
        leader.tick()
        assert leader.node.progress("n2").state == "replicate"
        leader.confirm("n2")


# --- handovers ---------------------------------------------------------------------------------


def hand_over(leader, successor):
    leader.node.transfer(successor)
    return receivers(TimeoutNow, leader.output())


def ticks_until_it_takes_writes(leader):
    for count in range(1, 3 * TIMEOUT):
        leader.tick()
        leader.confirm("n2", "n3")
        if not leader.node.transfer_to:
            return count
    raise AssertionError("it never gives up")


@pytest.mark.parametrize(("second", "ticks", "told"), [("n2", 1, []), ("n3", TIMEOUT, ["n3"])])
def test_only_another_successor_restarts_a_handover(second, ticks, told):
    leader = leading()
    assert hand_over(leader, "n2") == ["n2"]
    leader.tick(TIMEOUT - 1)
    leader.confirm("n2", "n3")
    assert hand_over(leader, second) == told
    assert ticks_until_it_takes_writes(leader) == ticks


def test_a_handover_late_in_a_term_has_its_whole_time():
    leader = leading()
    for _ in range(2):
        assert hand_over(leader, "n2") == ["n2"]
        assert ticks_until_it_takes_writes(leader) == TIMEOUT


def test_only_the_successor_ends_a_handover_by_being_unreachable():
    leader = leading()
    hand_over(leader, "n2")
    leader.node.report_unreachable("n3")
    assert leader.node.transfer_to == "n2"


def test_a_removed_leader_hands_over_anew_after_a_failed_handover():
    leader = leading(4)
    hand_over(leader, "n2")
    ticks_until_it_takes_writes(leader)
    leader.change("n2 n3 n4")
    leader.write()
    leader.confirm("n2", "n3", index=2)
    leader.tick(TIMEOUT - 1)
    assert leader.node.role is RoleName.LEADER
    assert receivers(TimeoutNow, leader.confirm("n2")) == ["n2"]
    assert leader.node.role is RoleName.LEARNER


def test_a_leader_that_learns_of_a_later_term_from_a_learner_steps_down():
    leader = leading(3, ("n4",))
    leader.hear("n4", VoteResponse(False), term=2)
    assert (leader.node.role, leader.node.term) == (RoleName.FOLLOWER, 2)


def test_a_removed_leader_hands_over_although_a_tick_comes_in_the_turn_of_the_commit():
    leader = leading()
    for _ in range(TIMEOUT):
        leader.tick()
        leader.confirm("n2", "n3")
    leader.change("n2 n3")
    for name in ("n2", "n3"):
        leader.step(name, AppendResponse(True, 2, 0, 0, 0, leader.last_round))
    assert receivers(TimeoutNow, leader.tick()) == ["n2"]

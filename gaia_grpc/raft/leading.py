"""A leader's side: taking office, commit, reads, check-quorum (5.3, 5.4.2; thesis 6.2, 6.4).

No append is sent from here: the functions set `must_send`, and `sending` does the rest once a turn.
"""

from gaia_grpc.errors import invariant
from gaia_grpc.raft.core import Core
from gaia_grpc.raft.messages import AppendResponse, SnapshotRequest
from gaia_grpc.raft.progress import Heartbeat, Progress, ProgressState
from gaia_grpc.raft.quorum import reached_by_majority
from gaia_grpc.raft.roles import Leader
from gaia_grpc.raft.types import NO_NODE, Entry, EntryKind, Index, NodeId


def start_leading(core: Core) -> None:
    """Becomes leader and appends a no-op. Entries of older terms commit only below an entry of the
    own term (5.4.2), and only then is the commit index known to be current (section 8)."""
    next_index = Index(core.log.last_index + 1)
    leader = Leader(term_start=next_index)
    core.become_leader(leader)
    follow_configuration(core, leader)
    core.log.append((Entry(core.term, next_index, EntryKind.NOOP, b""),))


def follow_configuration(core: Core, leader: Leader) -> None:
    """Replicates to the members of the configuration in force, and counts its voters.

    A new peer starts with an empty record, even if its name was used before.
    """
    known, next_index = leader.progress_of, Index(core.log.last_index + 1)
    leader.progress_of = {
        peer: known.get(peer) or Progress(peer, False, next_index, last_heard_ticks=leader.ticks)
        for peer in core.peers
    }
    leader.progress = tuple(leader.progress_of.values())
    for each in leader.progress:
        each.is_voter = each.node_id in core.members.voters
    leader.must_send = True


def tick(core: Core, leader: Leader) -> None:
    """Sends heartbeats, checks the quorum, and gives up a transfer that takes too long."""
    leader.ticks += 1
    timeout_ticks = core.patience.factor * core.config.election_ticks_max
    silent_ticks = _ticks_without_quorum(core, leader)
    if silent_ticks >= timeout_ticks:
        core.patience.suspect(core.peers)
        if not has_quorum(core, leader):
            if core.commit_index < leader.term_start:
                core.patience.election_failed()
            core.become_follower(core.term, NO_NODE)
            return
    elif 2 * silent_ticks >= timeout_ticks:
        core.patience.keep()
    if leader.transfer_to != NO_NODE:
        leader.transfer_elapsed_ticks += 1
        if leader.transfer_elapsed_ticks >= timeout_ticks:
            leader.transfer_to = NO_NODE
            if core.is_removed:
                core.become_follower(core.term, NO_NODE)
                return
    leader.heartbeat_elapsed_ticks += 1
    if leader.heartbeat_elapsed_ticks >= core.config.heartbeat_ticks:
        leader.heartbeat_elapsed_ticks = 0
        leader.round += 1
        leader.must_send = True
        for progress in leader.progress:
            progress.heartbeat = Heartbeat.TICK
            delivered_ticks = progress.delivered_ticks
            if delivered_ticks is not None and (
                leader.ticks - delivered_ticks >= core.config.election_ticks_max
            ):
                progress.probe(Index(progress.match_index + 1))  # delivered, then lost there


def has_quorum(core: Core, leader: Leader) -> bool:
    """Whether a quorum has answered within an election timeout (check-quorum)."""
    longest = max(core.patience.factor, core.patience.backoff) * core.config.election_ticks_max
    return _ticks_without_quorum(core, leader) < longest


def _ticks_without_quorum(core: Core, leader: Leader) -> int:
    heard = [each.last_response_ticks for each in leader.progress if each.is_voter]
    if core.is_voter:
        heard.append(leader.ticks)
    return leader.ticks - reached_by_majority(heard)


def ticks_until_due(core: Core, leader: Leader) -> int:
    """Returns which tick from now is the first with a heartbeat, or with an overdue answer."""
    if leader.transfer_to != NO_NODE:
        return 1
    return min(
        core.config.heartbeat_ticks - leader.heartbeat_elapsed_ticks,
        core.config.overdue_ticks - _ticks_without_quorum(core, leader),
    )


def on_append_response(core: Core, from_node: NodeId, response: AppendResponse) -> None:
    """Handles an answer of this term: any confirms the leader, success may commit entries."""
    leader = core.role
    if not isinstance(leader, Leader):
        return
    progress = leader.progress_of.get(from_node)
    if progress is None:
        return  # not a member (any more)
    progress.note_response(response, leader.ticks)
    if response.round < progress.first_round:
        return
    if not response.success and progress.went_back(response):
        leader.round += 1
        leader.must_send = True
        hint_index, _ = core.log.last_at_or_below(response.hint_index, response.hint_term)
        # Only committed entries rest on its word. Those of earlier leaders lie before term_start.
        lost_index = max(leader.term_start, min(progress.match_index, core.commit_index))
        progress.start_anew(Index(hint_index + 1), lost_index, leader.round)
        return
    if response.round > progress.round_acknowledged and not progress.lost_index:
        invariant(response.round <= leader.round, "an answer to a round that was not sent")
        progress.round_acknowledged = response.round
        grant_reads(core, leader)
    if response.success:
        invariant(response.match_index <= core.log.last_index, "an answer beyond our log")
        if progress.acknowledge(response.match_index):
            progress.round_of_match = leader.round
            advance_commit(core, leader)
    else:
        hint_index, _ = core.log.last_at_or_below(response.hint_index, response.hint_term)
        if progress.refuse(response.rejected_index, hint_index):
            _offer_snapshot(core, progress)
    if progress.state is ProgressState.SNAPSHOT:
        progress.leave_snapshot(core.log.first_index)
    leader.must_send = True


def _offer_snapshot(core: Core, progress: Progress) -> None:
    """Offers a snapshot, once, to a follower that needs compacted entries (section 7)."""
    snapshot = core.snapshot
    if snapshot is not None and progress.next_index < core.log.first_index:
        progress.await_snapshot(snapshot.index)
        core.send(progress.node_id, SnapshotRequest(snapshot))


def advance_commit(core: Core, leader: Leader) -> None:
    """Commits the entries that a majority has on disk, if the last of them is of this term.

    Counting the copies of an older term's entry is not enough (5.4.2, Figure 8): a leader with a
    newer, shorter log may still overwrite it.
    """
    matches = [
        0 if each.lost_index else each.match_index for each in leader.progress if each.is_voter
    ]
    if core.is_voter:
        matches.append(core.durability.durable_index)
    index = Index(reached_by_majority(matches))
    if index >= leader.term_start and core.commit_to(index):
        leader.must_send = True


def grant_reads(core: Core, leader: Leader) -> None:
    """Answers the reads whose round a quorum, this leader included, has confirmed."""
    if leader.reads.rounds:
        rounds = [each.round_acknowledged for each in leader.progress if each.is_voter]
        if core.is_voter:
            rounds.append(leader.round)
        core.read_grants += leader.reads.confirm(reached_by_majority(rounds))


def report_snapshot(core: Core, leader: Leader, peer: NodeId, *, delivered: bool) -> None:
    """Notes how the transfer ended that a `SnapshotRequest` asked for.

    A failed one is tried again, but not before the next heartbeat, which prevents a busy loop.
    """
    progress = leader.progress_of.get(peer)
    if progress is None or progress.state is not ProgressState.SNAPSHOT:
        return
    if delivered:
        progress.delivered_ticks = leader.ticks
    else:
        progress.probe(Index(progress.match_index + 1))
        progress.probe_sent = True


def report_unreachable(core: Core, leader: Leader, peer: NodeId) -> None:
    """Goes back to probing `peer`, as the messages to it are lost; gives up a transfer to it.

    A snapshot goes over its own connection and has its own report.
    """
    progress = leader.progress_of.get(peer)
    if progress is not None and progress.state is not ProgressState.SNAPSHOT:
        progress.probe(Index(progress.match_index + 1))
        progress.probe_sent = True
    if peer == leader.transfer_to:
        leader.transfer_to = NO_NODE


def start_read_round(core: Core, leader: Leader) -> None:
    """Starts a round for the waiting reads, once the own no-op is committed. Before that the commit
    index may be older than writes that the last leader has acknowledged."""
    if not leader.reads.waiting or core.commit_index < leader.term_start:
        return
    leader.round += 1
    leader.reads.start_round(leader.round, core.commit_index)
    for progress in leader.progress:
        if progress.is_voter and progress.heartbeat is Heartbeat.NONE:
            progress.heartbeat = Heartbeat.READ
    grant_reads(core, leader)

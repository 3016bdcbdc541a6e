"""A follower's side of replication (5.3): check, append, learn the commit index, answer.

A follower on a rolled-back disk lacks entries that it once acknowledged. It logs
`went_back_in_time`, and `caught_up` when it has them again. Until then, even across a restart, it
is not healthy, is part of no quorum, and does not vote. It could never catch up without a leader,
so after 5 s without one it votes for a peer that has all the entries that it lost. Only the leader
that received the acknowledgements detects a rollback, and a forgotten vote is never detected.
"""

from gaia_grpc.errors import invariant
from gaia_grpc.raft.core import Core
from gaia_grpc.raft.messages import AppendRequest, AppendResponse, SnapshotRequest
from gaia_grpc.raft.roles import Follower, Leader
from gaia_grpc.raft.types import NO_NODE, Entry, EntryId, Index, NodeId, Term


def _follow_sender(core: Core, from_node: NodeId) -> Follower:
    """Follows the sender: only a leader sends appends or snapshots in its term."""
    invariant(not isinstance(core.role, Leader), f"two leaders in term {core.term}")
    role = core.role
    if not isinstance(role, Follower) or role.leader_id == NO_NODE:
        role = core.become_follower(core.term, from_node)
    else:
        core.election_elapsed_ticks = 0
    invariant(role.leader_id == from_node, f"two leaders in term {core.term}")
    return role


def on_append_request(core: Core, from_node: NodeId, request: AppendRequest) -> None:
    """Handles an append or heartbeat of this term."""
    role = _follow_sender(core, from_node)
    is_new_round = request.round > role.round_seen
    if is_new_round:
        role.round_seen = request.round
    if request.lost_index:
        core.note_loss(EntryId(core.term, request.lost_index))
    _await(core, role, request.commit_index)
    if not core.log.matches(request.previous_index, request.previous_term) and (
        request.previous_index >= core.log.first_index - 1
    ):
        _refuse(core, from_node, request, role.round_seen)
        return
    _append(core, request)
    # This request has verified our log only up to here. Our own log may be longer and differ there.
    # So neither the acknowledgement nor the commit index may look at its end.
    match_index = Index(request.previous_index + len(request.entries))
    core.commit_to(min(request.commit_index, match_index))
    if role.awaited_index < request.commit_index:
        _await(core, role, request.commit_index)
    if not request.entries and core.durability.hard_state_is_durable():
        # A heartbeat does not wait for the disk, or slow disks would look like a lost quorum.
        match_index = min(match_index, core.durability.durable_index)
    if request.entries or is_new_round:
        _acknowledge(core, from_node, match_index, role.round_seen)


def _await(core: Core, role: Follower, commit_index: Index) -> None:
    if role.awaited_index <= core.commit_index:
        role.was_late = role.awaited_ticks >= 2 * core.config.election_ticks_max
        role.awaited_index, role.awaited_ticks = commit_index, 0


def is_left_behind(core: Core) -> bool:
    """Whether this peer lacks entries that were committed two election timeouts ago or more.

    It may hear each heartbeat all the same: if its answers are lost, or its disk hangs.
    """
    role = core.role
    return core.lost is not None or (
        isinstance(role, Follower)
        and role.awaited_index > core.commit_index
        and (role.was_late or role.awaited_ticks >= 2 * core.config.election_ticks_max)
    )


def on_snapshot_request(core: Core, from_node: NodeId, request: SnapshotRequest) -> None:
    """Handles a complete snapshot from the leader (section 7). The answer is that of an append.

    A late, older snapshot changes nothing: all its entries are committed here. Nothing is removed
    either if the log already holds its last entry: "if instead the follower receives a snapshot
    that describes a prefix of its log, ... entries following the snapshot are still valid and must
    be retained".
    """
    role = _follow_sender(core, from_node)
    meta = request.meta
    if meta.index <= core.commit_index:
        match_index = core.commit_index
    else:
        match_index = meta.index
        if core.log.matches(meta.index, meta.term):
            core.commit_to(meta.index)
        else:
            core.install(meta)
    _acknowledge(core, from_node, match_index, role.round_seen)


def _append(core: Core, request: AppendRequest) -> None:
    """Does steps 3 and 4 of AppendEntries in Figure 2."""
    entries: tuple[Entry, ...] = request.entries
    skipped = core.log.first_index - 1 - request.previous_index
    if skipped > 0:
        # Compacted entries are committed, hence the same in the leader's log.
        entries = entries[skipped:]
    if not entries:
        return
    if entries[0].index <= core.log.last_index:
        position = core.log.first_conflict(entries)
        if position is None:
            return
        entries = entries[position:]
        if entries[0].index <= core.log.last_index:
            core.truncate(entries[0].index)
    core.append(entries)


def _acknowledge(core: Core, to_node: NodeId, match_index: Index, round_seen: int) -> None:
    """Answers once the entries and the term are on disk; at once, if they already are."""
    response = AppendResponse(True, match_index, Index(0), Index(0), Term(0), round_seen)
    durability = core.durability
    if match_index <= durability.durable_index and durability.hard_state_is_durable():
        core.send(to_node, response)
    else:
        core.send_when_durable(to_node, response)


def _refuse(core: Core, to_node: NodeId, request: AppendRequest, round_seen: int) -> None:
    hint_index, hint_term = core.log.last_at_or_below(request.previous_index, request.previous_term)
    core.send_when_durable(
        to_node,
        AppendResponse(False, Index(0), request.previous_index, hint_index, hint_term, round_seen),
    )


def refuse_stale_leader(core: Core, to_node: NodeId, rejected_index: Index) -> None:
    """Tells a leader of an older term about ours (5.1).

    Without the answer a peer with a higher term would be stuck: it refuses the leader's appends,
    and the others ignore its vote requests because of their lease.
    """
    core.send_when_durable(
        to_node,
        AppendResponse(False, Index(0), rejected_index, Index(0), Term(0), 0),
    )

"""The public face of the consensus core: one peer of a Raft cluster, as a pure computation.

Give it inputs (`tick`, `step`, `propose`, `request_read`, `persisted`, ...). Then take its work
with `take_effects`, and do that by the rules in `effects.py`. It does no I/O, reads no clock, draws
no random numbers and calls nothing back. It must not be used from two threads.
"""

from collections.abc import Callable, Sequence

from gaia_grpc.errors import NotLeaderError
from gaia_grpc.raft import election, following, handover, inbox, leading, sending
from gaia_grpc.raft.config import RaftConfig
from gaia_grpc.raft.core import Core
from gaia_grpc.raft.effects import Effects, ReadId, RoleChange, RoleName
from gaia_grpc.raft.messages import Envelope
from gaia_grpc.raft.progress import PeerProgress
from gaia_grpc.raft.roles import Leader
from gaia_grpc.raft.types import (
    NO_NODE,
    Entry,
    EntryId,
    EntryKind,
    Index,
    Members,
    NodeId,
    Restored,
    SnapshotMeta,
    Term,
)

_NOTHING = Effects()


class RaftNode:
    __slots__ = ("_announced", "_announced_role", "_core")

    def __init__(
        self,
        config: RaftConfig,
        restored: Restored,
        draw_timeout: Callable[[int, int], int],
        decode_members: Callable[[bytes], Members],
    ) -> None:
        """`draw_timeout(low, high)` returns ticks, both ends included. `decode_members` reads the
        members out of a CONFIGURATION entry."""
        self._core = Core(config, restored, draw_timeout, decode_members)
        self._announced = self._role_now()
        self._announced_role = self._core.role

    # --- inputs ----------------------------------------------------------------------------------

    def tick(self) -> None:
        core = self._core
        core.patience.tick(core.config.election_ticks_max)
        if isinstance(core.role, Leader):
            leading.tick(core, core.role)
        else:
            election.tick(core)

    @property
    def idle_ticks(self) -> int:
        """How many of the next ticks have no effect, unless another input comes before them.

        None without a leader, or once a message is overdue. A stalled driver must drop those
        ticks, and it can't tell a stall from sleep.
        """
        core = self._core
        if isinstance(core.role, Leader):
            due = leading.ticks_until_due(core, core.role)
        elif core.leader_id != NO_NODE:
            due = core.config.overdue_ticks - core.election_elapsed_ticks
        else:
            return 0
        return max(0, due - 1)

    def step(self, envelope: Envelope) -> None:
        """Handles one message; ignores messages for other peers.

        It accepts senders that are no members, if the transport does: a peer that lags behind, or
        that joins, does not know every leader and candidate (thesis 4.1). Only members are counted.
        """
        core = self._core
        if envelope.to_node != core.node_id or envelope.from_node in (NO_NODE, core.node_id):
            return
        core.patience.heard(envelope.from_node)
        if envelope.term == core.term or inbox.follow_term(core, envelope):
            inbox.dispatch(core, envelope)

    def propose(self, commands: Sequence[bytes]) -> tuple[EntryId, ...]:
        """Appends the commands to the log of a leader. They may or may not get committed.

        Raises `NotLeaderError` if this peer does not lead or is handing over: nothing was done.
        """
        core, leader = self._core, self._proposer_or_raise()
        term, first = core.term, core.log.last_index + 1
        entries = [
            Entry(term, Index(index), EntryKind.COMMAND, command)
            for index, command in enumerate(commands, first)
        ]
        core.log.append(entries)
        leader.must_send = True
        return tuple([EntryId(term, entry.index) for entry in entries])

    def propose_configuration(self, data: bytes) -> EntryId:
        """Appends a change of the members. It is in force at once, and may still be taken back.

        Raises `NotLeaderError`, and `ConfigurationRefusedError` if the change is not safe now.
        """
        return handover.propose_configuration(self._core, self._proposer_or_raise(), data)

    def request_read(self, read_id: ReadId) -> None:
        """Asks for a linearizable read. It ends in `read_grants` or in `reads_dropped`.

        Raises `NotLeaderError`.
        """
        leader = self._leader_or_raise()
        leader.reads.waiting.append(read_id)
        leader.must_send = True

    def persisted(self, write_number: int) -> None:
        """Notes that all writes up to `write_number` are on disk."""
        core = self._core
        core.messages += core.durability.complete(write_number)
        if isinstance(core.role, Leader):
            leading.advance_commit(core, core.role)
        else:
            election.on_durable(core)

    def peer_lost(self, peer: NodeId, term: Term, campaign: bool = True) -> None:
        """Notes that the process of `peer`, seen as leader of `term`, is gone.

        Without `campaign` this peer only becomes free to vote for another.
        """
        election.on_peer_lost(self._core, peer, term, campaign=campaign)

    def campaign(self) -> None:
        """Starts an election now if no leader is known: a new cluster waits for no timeout."""
        election.on_campaign(self._core)

    def transfer(self, to: NodeId) -> None:
        """Hands leadership over to a voter; gives up after one election timeout.

        Raises `NotLeaderError`, and `InvalidArgumentError` if `to` is not a voter.
        """
        handover.start_transfer(self._core, self._leader_or_raise(), to)

    def step_down(self) -> None:
        """Gives up leadership at once, if this peer leads."""
        if isinstance(self._core.role, Leader):
            handover.step_down(self._core, self._core.role)

    def report_unreachable(self, peer: NodeId) -> None:
        """Notes that messages to `peer` are lost: the leader probes from its last known match."""
        if isinstance(self._core.role, Leader):
            leading.report_unreachable(self._core, self._core.role, peer)

    def report_snapshot(self, peer: NodeId, delivered: bool) -> None:
        """Notes how a transfer ended; called once for each `SnapshotRequest` to `peer`."""
        if isinstance(self._core.role, Leader):
            leading.report_snapshot(self._core, self._core.role, peer, delivered=delivered)

    def compact(self, meta: SnapshotMeta, keep_entries: int) -> EntryId:
        """Forgets log entries, once a snapshot of the own state at `meta.index` is durable.

        `meta.index` must be durable, and handed out as committed. The last `keep_entries` before it
        stay for followers that lag. Returns the base of the log. That is the old one if a newer
        snapshot was installed meanwhile.
        """
        return self._core.compact(meta, keep_entries)

    # --- outputs ---------------------------------------------------------------------------------

    @property
    def has_effects(self) -> bool:
        """Whether `take_effects` would return anything."""
        core = self._core
        return bool(
            core.messages
            or (isinstance(core.role, Leader) and core.role.must_send)
            or core.commit_index > core.emitted_index
            or core.durability.owes_write(core.log.last_index)
            or core.read_grants
            or core.reads_dropped
            or core.configuration_changed
            or self._role_changed()
        )

    def take_effects(self) -> Effects:
        """Hands out all work that is due since the last call, once."""
        core = self._core
        if isinstance(core.role, Leader) and core.role.must_send:
            sending.send_appends(core, core.role)
        if not self.has_effects:
            return _NOTHING
        write, messages_after_write = core.durability.hand_out(core.log, core.hard_state())
        committed = core.log.slice(core.emitted_index + 1, core.commit_index)
        core.emitted_index = core.commit_index
        role_change = self._role_now() if self._role_changed() else None
        self._announced = role_change or self._announced
        self._announced_role = core.role
        configuration = core.configurations.in_force.data if core.configuration_changed else None
        core.configuration_changed = False
        effects = Effects(
            messages=tuple(core.messages),
            write=write,
            messages_after_write=messages_after_write,
            install=core.install_owed,
            committed=committed,
            read_grants=tuple(core.read_grants),
            reads_dropped=tuple(core.reads_dropped),
            role_change=role_change,
            configuration=configuration,
        )
        core.install_owed = None
        core.messages.clear()
        core.read_grants.clear()
        core.reads_dropped.clear()
        return effects

    # --- status ----------------------------------------------------------------------------------

    @property
    def node_id(self) -> NodeId:
        return self._core.node_id

    @property
    def role(self) -> RoleName:
        return self._core.role_name

    @property
    def term(self) -> Term:
        return self._core.term

    @property
    def voted_for(self) -> NodeId:
        """The peer that got this peer's vote in the current term; `NO_NODE` if none did."""
        return self._core.voted_for

    @property
    def leader_id(self) -> NodeId:
        """The known leader of the current term, or `NO_NODE`."""
        return self._core.leader_id

    @property
    def transfer_to(self) -> NodeId:
        """The voter that this leader is handing over to; `NO_NODE` if there is none."""
        leader = self._core.role
        return leader.transfer_to if isinstance(leader, Leader) else NO_NODE

    @property
    def commit_index(self) -> Index:
        return self._core.commit_index

    @property
    def first_index(self) -> Index:
        return self._core.log.first_index

    @property
    def last_index(self) -> Index:
        return self._core.log.last_index

    @property
    def last_term(self) -> Term:
        return self._core.log.last_term

    @property
    def durable_index(self) -> Index:
        """Index of the last entry in memory that is also on this peer's disk."""
        return self._core.durability.durable_index

    @property
    def snapshot(self) -> SnapshotMeta | None:
        """The newest snapshot of this peer, own or installed."""
        return self._core.snapshot

    @property
    def is_installing(self) -> bool:
        """Whether a received snapshot is replacing the log and its write is not done. Until then no
        other snapshot may take its place in the store."""
        core = self._core
        return core.snapshot is not None and core.durability.durable_index < core.snapshot.index

    @property
    def members(self) -> Members:
        """The members by the configuration in force, committed or not."""
        return self._core.members

    @property
    def configuration(self) -> bytes:
        """The configuration in force; empty if neither log nor snapshot holds one."""
        return self._core.configurations.in_force.data

    @property
    def configuration_index(self) -> Index:
        """Index of its entry, or of the snapshot that held it; may be above `commit_index`."""
        return self._core.configurations.in_force.index

    def configuration_at(self, index: Index) -> bytes:
        """Returns the configuration of a log that ends at `index`, which is not before the
        snapshot. The next snapshot's meta data holds it."""
        return self._core.configurations.at(index).data

    @property
    def quorum_ok(self) -> bool:
        """Whether this peer leads and a quorum has answered it within an election timeout."""
        core = self._core
        return isinstance(core.role, Leader) and leading.has_quorum(core, core.role)

    @property
    def is_ready_leader(self) -> bool:
        """Whether this leader may serve: it has committed an entry of its own term."""
        core = self._core
        return isinstance(core.role, Leader) and core.commit_index >= core.role.term_start

    @property
    def lost(self) -> EntryId | None:
        """The entry that this peer must reach again, if it is known to have gone back in time."""
        return self._core.lost

    @property
    def is_left_behind(self) -> bool:
        """Whether this peer knows that the others have long gone on without it."""
        return following.is_left_behind(self._core)

    def entry_term(self, index: Index) -> Term:
        """Returns the term of an entry of the log; 0 if it has none at `index`."""
        return self._core.log.term_at(index)

    def entries(self, first: Index, count: int) -> tuple[Entry, ...]:
        """Returns up to `count` entries from `first` on, as far as the log has them."""
        return self._core.log.slice(first, min(first + count - 1, self._core.log.last_index))

    def match_index(self, peer: NodeId) -> Index:
        """Returns how far `peer` has the leader's log on disk; 0 if not leading or not known."""
        core = self._core
        if not isinstance(core.role, Leader):
            return Index(0)
        if peer == core.node_id:
            return core.durability.durable_index
        progress = core.role.progress_of.get(peer)
        return Index(0) if progress is None else progress.match_index

    def progress(self, peer: NodeId) -> PeerProgress | None:
        """Returns a leader's view of another member; None for others, or if not leading."""
        leader = self._core.role
        known = leader.progress_of.get(peer) if isinstance(leader, Leader) else None
        return known.view(leader.ticks) if known and isinstance(leader, Leader) else None

    # --- inside ----------------------------------------------------------------------------------

    def _role_now(self) -> RoleChange:
        core = self._core
        return RoleChange(core.role_name, core.term, core.leader_id)

    def _role_changed(self) -> bool:
        core, announced = self._core, self._announced
        # Term, role and leader change only with a new role object, so the usual answer is cheap.
        return (core.role is not self._announced_role or core.configuration_changed) and (
            core.term != announced.term
            or core.role_name is not announced.role
            or core.leader_id != announced.leader_id
        )

    def _leader_or_raise(self) -> Leader:
        core = self._core
        if isinstance(core.role, Leader):
            return core.role
        raise NotLeaderError(
            f"{core.node_id} does not lead in term {core.term}", leader_id=core.leader_id
        )

    def _proposer_or_raise(self) -> Leader:
        leader = self._leader_or_raise()
        if leader.transfer_to != NO_NODE:
            raise NotLeaderError(f"{self.node_id} is handing over to {leader.transfer_to}")
        return leader

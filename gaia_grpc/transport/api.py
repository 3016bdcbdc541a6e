"""The transport interface: calls to other peers, and calls from them.

`GrpcTransport` is used in production. `MemoryTransport` is for tests, with loss, delay and cut
links. Both carry the same plain values: protobuf and gRPC stay inside this package.

Everything runs on one event loop. `send` and the `on_...` methods without `async` never block. The
transport calls the handler from its own tasks, one call at a time, in the order of arrival per
peer.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Protocol

from gaia_grpc.raft.messages import Envelope
from gaia_grpc.raft.types import NO_NODE, Entry, Index, NodeId, SnapshotMeta, Term

NO_CLUSTER_YET = "is not part of a cluster yet"
"""The end of the refusal of a peer that has not founded its cluster yet."""


@dataclass(frozen=True, slots=True)
class Hello:
    """Introduces the sender to the receiver, in each stream and each unary call.

    The receiver refuses unless every field fits. `to_peer_uuid` names the receiver's data
    directory. So a peer whose directory was wiped refuses requests for votes and entries that were
    meant for the old one.
    """

    cluster_id: str
    from_node: NodeId
    from_peer_uuid: str
    to_node: NodeId
    to_peer_uuid: str
    client_address: str = ""
    feature_level: int = 0
    software_version: str = ""
    configuration_index: int = 0
    """Index of an entry at which the sender's configuration was in force; 0 if it has none."""
    configuration_term: int = 0
    """Term of that entry."""


@dataclass(frozen=True, slots=True)
class Member:
    """One peer of a configuration; the shape of `gaia.raft.v1.Member`."""

    node_id: NodeId
    peer_uuid: str
    peer_address: str
    client_address: str
    learner: bool = False
    former_addresses: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Founding:
    """The record of the founding peer, which every other founding peer copies."""

    cluster_id: str
    members: tuple[Member, ...]
    entries: tuple[Entry, ...]


@dataclass(frozen=True, slots=True)
class IdentifyRequest:
    """Introduces a peer that may not know its cluster yet; all lists are sorted by name.

    `listed_peers` are its `--peer` values (node id, peer address), `settings` its `--set` pairs.
    """

    node_id: NodeId
    peer_uuid: str
    listed_peers: tuple[tuple[NodeId, str], ...] = ()
    settings: tuple[tuple[str, str], ...] = ()


@dataclass(frozen=True, slots=True)
class IdentifyResponse:
    """Identity of the answering peer; `empty` if its data directory has no log and no vote."""

    node_id: NodeId
    peer_uuid: str
    client_address: str
    empty: bool
    bootstrapping: bool
    listed_peers: tuple[tuple[NodeId, str], ...] = ()
    settings: tuple[tuple[str, str], ...] = ()
    founding: Founding | None = None
    feature_level: int = 0
    software_version: str = ""
    wall_ms: int = 0
    memory_limit_bytes: int = 0
    disk_full: bool = False
    out_of_space: bool = False


@dataclass(frozen=True, slots=True)
class MemberChange:
    """Adds or removes one member, on request of an operator."""

    remove: bool
    node_id: NodeId
    peer_uuid: str = ""
    peer_address: str = ""


@dataclass(frozen=True, slots=True)
class ForwardedCall:
    """One call on its way to the leader. `timeout_ms` is the rest of the caller's deadline.

    With `command` the leader proposes it and answers once it is applied. With `change` it changes
    the members; the result is a serialized `gaia.raft.v1.Configuration`. With neither it confirms
    its leadership and answers with a read index (thesis 6.4).
    """

    command: bytes | None
    timeout_ms: int
    change: MemberChange | None = None

    @property
    def is_read(self) -> bool:
        """Whether the call changes nothing: then a lost answer leaves no doubt."""
        return self.command is None and self.change is None


@dataclass(frozen=True, slots=True)
class AppliedCommand:
    """Position of a forwarded command in the log, and its result."""

    term: Term
    index: Index
    result: bytes


@dataclass(frozen=True, slots=True)
class ReadIndexGrant:
    """A peer that has applied `index` may answer; `elapsed_ms` is the leader's log time."""

    index: Index
    elapsed_ms: int = 0


@dataclass(frozen=True, slots=True)
class ForwardFailure:
    """The call failed in the cluster, not in the state machine.

    `reason` is that of an error class in `gaia_grpc.errors`. Only after OUTCOME_UNKNOWN may the
    command be applied. `leader_id` names the leader if it is known; `message` is for people.
    """

    reason: str
    message: str
    leader_id: NodeId = NO_NODE
    retry_after_ms: int = 0


ForwardedOutcome = AppliedCommand | ReadIndexGrant | ForwardFailure


@dataclass(frozen=True, slots=True)
class PeerStats:
    """Counters of one peer since the start; `queued` is a current value."""

    sent: int = 0
    received: int = 0
    dropped: int = 0
    queued: int = 0
    connects: int = 0
    breaks: int = 0
    refused: int = 0
    """Messages and connections that were refused because of a wrong identity."""


class OutgoingSnapshot(Protocol):
    """A snapshot that is being sent; the driver reads it from its store."""

    @property
    def meta(self) -> SnapshotMeta:
        """Its meta data; may be newer than the requested one."""
        ...

    @property
    def size_bytes(self) -> int: ...

    @property
    def sha256(self) -> bytes: ...

    async def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        """Returns up to `size_bytes` of the content from `offset_bytes` on."""
        ...

    async def close(self) -> None:
        """Releases the snapshot; idempotent."""
        ...


class SnapshotSink(Protocol):
    """Stores one incoming transfer, chunk by chunk."""

    @property
    def stored_size_bytes(self) -> int:
        """Size of the content so far. The sender continues from here."""
        ...

    async def append(self, data: bytes) -> None:
        """Stores the next chunk, whose CRC was right; raises `StorageFullError`."""
        ...

    async def finish(self) -> None:
        """Checks the digest of the complete content, syncs it, and hands the snapshot to the core.

        Raises `StorageDamagedError` if the digest differs; then the sender starts again.
        """
        ...

    async def close(self) -> None:
        """Ends the transfer. The stored part stays for the next one. Idempotent."""
        ...


class InboundHandler(Protocol):
    """The driver's side. No method may block; an exception ends the call that caused it."""

    def hello(self, peer: NodeId) -> Hello:
        """Returns our introduction to `peer`; called for each stream and each unary call.

        Also called for a peer that was just accepted but is not a known member; `to_peer_uuid` is
        "" then.
        """
        ...

    def accepts(self, hello: Hello) -> str | None:
        """Returns None to accept the sender, otherwise the reason in one line.

        The transport then answers FAILED_PRECONDITION (IDENTITY_REFUSED) and logs the reason once.
        It also ends our own stream to a peer that is refused here.
        """
        ...

    def on_hello(self, hello: Hello) -> None:
        """Notes the sender's introduction, with its feature level and software version.

        Called after each `accepts` that returned None, for both directions: a peer that accepts our
        stream introduces itself too.
        """
        ...

    def on_message(self, envelope: Envelope) -> None:
        """Handles a message, which may be old, repeated or out of order."""
        ...

    def on_stream_broken(self, peer: NodeId) -> None:
        """Notes that our append stream to `peer` broke; messages without an answer may be lost."""
        ...

    def on_leader_gone(self, peer: NodeId, term: Term) -> None:
        """Notes that the process of a leader is gone.

        Its append stream ended without CLOSING, and its port refuses connections. `term` is the
        highest term seen on that stream.
        """
        ...

    async def open_snapshot(self, meta: SnapshotMeta) -> OutgoingSnapshot | None:
        """Returns the newest complete snapshot at or after `meta.index`; None if there is none.

        Neither this nor the snapshot's methods are cancelled while they run; `close` is called
        once.
        """
        ...

    async def receive_snapshot(
        self, from_node: NodeId, term: Term, meta: SnapshotMeta, size_bytes: int, sha256: bytes
    ) -> SnapshotSink:
        """Begins or resumes a transfer from the leader of `term`; ends another one first.

        Raises `SnapshotRefusedError` (reason STALE_TERM if that leader was replaced) or
        `UnavailableError` if the snapshot is not wanted. The sink's `append` may raise them too, if
        the term changes meanwhile. The sink's methods are not cancelled while they run, and `close`
        is called once at the end.
        """
        ...

    def on_snapshot_sent(self, peer: NodeId, meta: SnapshotMeta, delivered: bool) -> None:
        """Notes how a transfer to `peer` ended; called once for each `SnapshotRequest`.

        `meta` belongs to the snapshot that was sent, or to the requested one if there was none.
        Called in a turn of its own, even while `PeerTransport.close` or the removal of the peer
        waits.
        """
        ...

    async def on_forward(self, call: ForwardedCall) -> ForwardedOutcome:
        """Answers a follower's call; cancelled when the follower or its deadline is gone."""
        ...

    def on_identify(self, request: IdentifyRequest) -> IdentifyResponse:
        """Answers any peer, because at the founding nobody has a cluster id yet."""
        ...


class PeerTransport(Protocol):
    """The connection to the other peers."""

    async def start(self, inbound: InboundHandler) -> None:
        """Starts to deliver messages. Connections open when they are first needed."""
        ...

    def send(self, envelope: Envelope) -> None:
        """Queues a message; never blocks. A full queue drops and counts it: Raft sends it again.

        A `SnapshotRequest` starts a transfer, which ends in `InboundHandler.on_snapshot_sent`. Each
        peer gets one at a time; further requests are ignored meanwhile.
        """
        ...

    def set_peers(self, addresses: Mapping[NodeId, str]) -> None:
        """Replaces the other members, with their peer addresses (host:port); never blocks.

        A connection to each of them is kept open. Links and transfers to removed peers and to old
        addresses end. So do connections from peers that `InboundHandler.accepts` refuses now. Our
        own name is ignored.

        `send` drops and counts messages to other peers, except answers (AppendResponse and votes).
        Those reach every peer that asked, because a joining peer knows no members yet.
        """
        ...

    def can_call(self, peer: NodeId) -> bool:
        """Returns False if connecting to a member keeps failing. Its calls may still reach us."""
        ...

    def is_snapshot_advancing(self, peer: NodeId) -> bool:
        """Returns whether a snapshot is on its way to `peer`, and is getting somewhere."""
        ...

    def cancel_snapshots(self) -> None:
        """Ends all transfers, as this peer leads no more; each is reported as not delivered."""
        ...

    async def forward(
        self, peer: NodeId, call: ForwardedCall, timeout_s: float
    ) -> ForwardedOutcome:
        """Passes a call to `peer`, which should be the leader.

        Raises `UnavailableError` if the call was definitely not applied (not sent, or refused), or
        was a read. Raises `OutcomeUnknownError` if a command was sent and got no answer.
        `timeout_s` covers everything.
        """
        ...

    async def identify(
        self, peer: NodeId, request: IdentifyRequest, timeout_s: float
    ) -> IdentifyResponse:
        """Returns the identity of the peer at the address of `peer`; raises `UnavailableError`."""
        ...

    async def identify_at(
        self, address: str, request: IdentifyRequest, timeout_s: float
    ) -> IdentifyResponse:
        """Returns the identity of the peer at any address.

        Raises like `identify`, but as soon as an attempt to connect has failed.
        """
        ...

    async def close(self) -> None:
        """Ends open streams with a CLOSING frame and waits for every task; idempotent."""
        ...

    def stats(self) -> Mapping[NodeId, PeerStats]:
        """Returns the counters of each peer, in the order of node ids."""
        ...

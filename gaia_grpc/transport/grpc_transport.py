"""`GrpcTransport`: the peer transport over gRPC.

One channel to each peer carries our requests: an append stream, a forward stream and votes. A
second one carries large forwarded calls, so that nothing waits behind them. The requests of others
arrive at `RaftServicer` on this peer's own server. Answers use the connection of their request.
"""

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial

import grpc
from gaia.raft.v1 import raft_pb2 as pb
from gaia.raft.v1 import raft_pb2_grpc

from gaia_grpc.common.resolver import prefetch
from gaia_grpc.errors import IdentityRefusedError, InvalidArgumentError, UnavailableError, invariant
from gaia_grpc.raft.messages import (
    AppendRequest,
    AppendResponse,
    Envelope,
    PreVoteRequest,
    PreVoteResponse,
    SnapshotRequest,
    TimeoutNow,
    VoteRequest,
    VoteResponse,
)
from gaia_grpc.raft.types import NodeId, Term
from gaia_grpc.transport.api import (
    ForwardedCall,
    ForwardedOutcome,
    IdentifyRequest,
    IdentifyResponse,
    InboundHandler,
    PeerStats,
)
from gaia_grpc.transport.append_stream import AppendStream
from gaia_grpc.transport.channels import PeerChannels, PeerSecurity
from gaia_grpc.transport.forward_stream import ForwardStream
from gaia_grpc.transport.links import Counters, TaskSet, log, log_refusal
from gaia_grpc.transport.options import TransportOptions, for_snapshots
from gaia_grpc.transport.servicer import RaftServicer
from gaia_grpc.transport.snapshot_outbox import SnapshotOutbox
from gaia_grpc.transport.snapshot_stream import SnapshotStream
from gaia_grpc.transport.wire import (
    hello_to_proto,
    vote_request_to_proto,
    vote_response_from_proto,
)
from gaia_grpc.transport.wire_calls import (
    identify_request_to_proto,
    identify_response_from_proto,
)

Request = AppendRequest | PreVoteRequest | VoteRequest | TimeoutNow | SnapshotRequest

MAX_STRANGERS = 64


@dataclass(slots=True)
class _Link:
    """All connections to one peer."""

    inbound: InboundHandler
    channel: grpc.aio.Channel
    stub: raft_pb2_grpc.RaftServiceAsyncStub
    appends: AppendStream
    forwards: ForwardStream
    large_channel: grpc.aio.Channel
    large_forwards: ForwardStream
    snapshots: SnapshotOutbox
    counters: Counters
    address: str
    peer_uuid: str
    """The data directory that the peer's certificate must name; empty without TLS, and for any."""
    streams: TaskSet = field(default_factory=TaskSet)
    unary: TaskSet = field(default_factory=TaskSet)
    unary_in_flight: int = 0
    refusal: str = ""

    def close_streams(self) -> None:
        self.appends.close()
        self.forwards.close()
        self.large_forwards.close()


class GrpcTransport:
    """`PeerTransport` over gRPC. Add it to the peer-port server before that server starts."""

    def __init__(
        self,
        node_id: NodeId,
        addresses: Mapping[NodeId, str],
        options: TransportOptions | None = None,
        security: PeerSecurity | None = None,
    ) -> None:
        """`addresses` are the peer addresses (host:port) of all peers, including this one.

        With `security` all connections to other peers use TLS.
        """
        self._node_id = node_id
        self._addresses = dict(sorted(addresses.items()))
        self._options = options or TransportOptions()
        self._channels = PeerChannels(self._options, security)
        self._snapshot_channels = PeerChannels(for_snapshots(self._options), security)
        self._counters: dict[NodeId, Counters] = {}
        self._servicer = RaftServicer(
            node_id, self._addresses, self._counters, self._options, self._end_backoff
        )
        self._inbound: InboundHandler | None = None
        self._links: dict[NodeId, _Link] = {}
        self._retiring = TaskSet()
        self._strangers: dict[NodeId, Counters] = {}
        self._knows_members = self._closed = False

    def add_to_server(self, server: grpc.aio.Server) -> None:
        raft_pb2_grpc.add_RaftServiceServicer_to_server(self._servicer, server)

    async def start(self, inbound: InboundHandler) -> None:
        invariant(self._inbound is None, "the transport was started twice")
        self._inbound = inbound
        self._open_links(inbound)
        self._servicer.start(inbound)

    def set_peers(self, addresses: Mapping[NodeId, str]) -> None:
        if self._closed:
            return
        # The servicer uses the same dict to check whether a silent leader is still there.
        self._addresses.clear()
        self._addresses.update(sorted(addresses.items()))
        for peer, link in list(self._links.items()):
            is_same = self._peer_uuid(peer, link.inbound) == link.peer_uuid
            if self._addresses.get(peer) != link.address or not is_same:
                del self._links[peer]
                # Close it at once: an answer of the old peer must not count as one of the new.
                link.appends.close()
                self._retiring.spawn(self._retire(link), f"retire-link-to-{peer}")
            if peer not in self._addresses:
                self._counters.pop(peer, None)
        self._knows_members = True
        for link in self._links.values():
            link.forwards.keep_open()
        if self._inbound is not None:
            self._open_links(self._inbound)
            self._servicer.recheck()

    def can_call(self, peer: NodeId) -> bool:
        link = self._links.get(peer)
        return link is not None and link.forwards.down_ms < self._options.unreachable_after_ms

    def _peer_uuid(self, peer: NodeId, inbound: InboundHandler) -> str:
        """Returns the data directory that a certificate must name, as far as it is known."""
        if not self._channels.are_secure:
            return ""
        try:
            return inbound.hello(peer).to_peer_uuid
        except UnavailableError:
            return ""  # this peer does not know its cluster yet

    def renew_connections(self) -> None:
        """Replaces the channels to all peers, because a channel reads its certificate only once."""
        if not self._closed:
            self._retiring.spawn(self._renew(), "renew-connections")

    async def _renew(self) -> None:
        """Replaces one link after the other, so that a leader never loses most of its followers."""
        for peer, link in list(self._links.items()):
            if self._links.get(peer) is link and not self._closed:
                self._links[peer] = self._open_link(peer, link.address, link.inbound)
                await self._retire(link)
                link.inbound.on_stream_broken(peer)  # answers on the old one were ignored

    def _end_backoff(self, peer: NodeId) -> None:
        """Connects anew if the channel waits after a failure, which grpcio can't cut short."""
        link = None if self._closed else self._links.get(peer)
        if link and link.channel.get_state() is grpc.ChannelConnectivity.TRANSIENT_FAILURE:
            self._links[peer] = self._open_link(peer, link.address, link.inbound)
            link.appends.close()
            self._retiring.spawn(self._retire(link), f"retire-link-to-{peer}")
        elif link:
            link.forwards.retry_now()

    def _open_links(self, inbound: InboundHandler) -> None:
        for peer, address in self._addresses.items():
            if peer != self._node_id and peer not in self._links:
                self._links[peer] = self._open_link(peer, address, inbound)
        self._links = dict(sorted(self._links.items()))

    def _open_link(self, peer: NodeId, address: str, inbound: InboundHandler) -> _Link:
        prefetch(address)  # a follower may first need it for an election
        peer_uuid = self._peer_uuid(peer, inbound)
        channel = self._channels.open(address, peer_uuid)
        stub = raft_pb2_grpc.RaftServiceStub(channel)
        large_channel = self._channels.open(address, peer_uuid)
        large_stub = raft_pb2_grpc.RaftServiceStub(large_channel)
        counters = self._counters.get(peer) or self._strangers.pop(peer, None) or Counters()
        self._counters[peer] = counters
        appends = AppendStream(self._node_id, peer, stub, inbound, self._options, counters)
        forwards = ForwardStream(peer, stub, inbound, self._options)
        if self._knows_members:
            replaced = self._links.get(peer)
            forwards.keep_open(replaced.forwards.down_since_s if replaced else None)
        large_forwards = ForwardStream(peer, large_stub, inbound, self._options)
        open_channel = partial(self._snapshot_channels.open, address, peer_uuid)
        carrier = SnapshotStream(peer, open_channel, inbound, self._options)
        snapshots = SnapshotOutbox(peer, inbound, carrier.carry)
        link = _Link(
            inbound,
            channel,
            stub,
            appends,
            forwards,
            large_channel,
            large_forwards,
            snapshots,
            counters,
            address,
            peer_uuid,
        )
        if self._channels.are_secure:
            watch = self._channels.watch(channel, peer, address, peer_uuid)
            link.unary.spawn(watch, f"watch-{peer}")
        link.streams.spawn(appends.run(), f"appends-to-{peer}")
        link.streams.spawn(forwards.run(), f"forwards-to-{peer}")
        link.streams.spawn(large_forwards.run(), f"large-forwards-to-{peer}")
        return link

    def is_snapshot_advancing(self, peer: NodeId) -> bool:
        link = self._links.get(peer)
        return link is not None and link.snapshots.is_advancing

    def cancel_snapshots(self) -> None:
        for link in self._links.values():
            link.snapshots.cancel()

    async def _retire(self, link: _Link) -> None:
        """Ends a link. Its append stream says CLOSING, so that this is not taken for a crash."""
        link.close_streams()
        await link.snapshots.close()
        await link.unary.close()
        await link.streams.join(2 * self._options.closing_timeout_ms / 1000)
        await link.streams.close()
        await link.channel.close(None)
        await link.large_channel.close(None)

    def send(self, envelope: Envelope) -> None:
        """Queues a message; never blocks. If it can't be sent, it is dropped and counted."""
        if self._closed:
            return
        peer, term, payload = envelope.to_node, envelope.term, envelope.payload
        counters = self._counters.get(peer)
        if counters is None:
            counters = self._counters_of_stranger(peer)
        kept = False
        match payload:
            case AppendResponse():
                kept = self._servicer.answer_append(peer, term, payload)
                counters.sent += kept
            case PreVoteResponse() | VoteResponse():
                kept = self._servicer.answer_vote(peer, term, payload)
                counters.sent += kept
            case _:
                link = self._links.get(peer)
                if link is not None:
                    kept = self._send_request(link, peer, term, payload)
        counters.dropped += not kept

    def _send_request(self, link: _Link, peer: NodeId, term: Term, payload: Request) -> bool:
        match payload:
            case AppendRequest():
                return link.appends.send(term, payload)
            case SnapshotRequest(meta):
                return link.snapshots.request(term, meta)
            case _:
                if link.unary_in_flight >= self._options.max_votes_in_flight:
                    return False
                link.unary_in_flight += 1
                link.unary.spawn(self._send_unary(peer, link, term, payload), f"unary-to-{peer}")
                return True

    def _counters_of_stranger(self, peer: NodeId) -> Counters:
        """Returns counters for a peer that is no known member. Only a few are kept, for `stats`."""
        if peer not in self._strangers and len(self._strangers) >= MAX_STRANGERS:
            self._strangers.pop(next(iter(self._strangers)))
        return self._strangers.setdefault(peer, Counters())

    async def _send_unary(
        self,
        peer: NodeId,
        link: _Link,
        term: Term,
        payload: PreVoteRequest | VoteRequest | TimeoutNow,
    ) -> None:
        inbound = link.inbound
        # The deadlines include the connection: the peer may just be starting.
        link.counters.sent += 1
        try:
            hello = inbound.hello(peer)
            if isinstance(payload, TimeoutNow):
                request = pb.TimeoutNowRequest(hello=hello_to_proto(hello), term=term)
                timeout_s = self._options.transfer_timeout_ms / 1000
                await link.stub.TimeoutNow(request, timeout=timeout_s, wait_for_ready=True)
                return
            answer = await link.stub.RequestVote(
                vote_request_to_proto(term, payload, hello),
                timeout=self._options.vote_timeout_ms / 1000,
                wait_for_ready=True,
            )
            envelope = vote_response_from_proto(answer, peer, self._node_id)
        except grpc.aio.AioRpcError as error:
            self._note_refusal(peer, link, error)
        except (IdentityRefusedError, InvalidArgumentError) as error:
            log.warning("vote ignored", peer=peer, error=error.message)
        else:
            link.counters.received += 1
            inbound.on_message(envelope)
        finally:
            link.unary_in_flight -= 1

    def _note_refusal(self, peer: NodeId, link: _Link, error: grpc.aio.AioRpcError) -> None:
        if error.code() is not grpc.StatusCode.FAILED_PRECONDITION:
            return
        link.counters.refused += 1
        details = error.details() or ""
        if link.refusal != details:
            link.refusal = details
            log_refusal("peer refuses us", peer, details, link.counters)

    async def forward(
        self, peer: NodeId, call: ForwardedCall, timeout_s: float
    ) -> ForwardedOutcome:
        """See `PeerTransport.forward`; also raises `OverloadedError`."""
        link = self._links.get(peer)
        if link is None or self._closed:
            raise UnavailableError(f"no way to peer {peer}")
        is_large = len(call.command or b"") > self._options.max_shared_call_size_bytes
        return await (link.large_forwards if is_large else link.forwards).call(call, timeout_s)

    async def identify(
        self, peer: NodeId, request: IdentifyRequest, timeout_s: float
    ) -> IdentifyResponse:
        """Returns the peer's identity; waits for it to start, within the timeout."""
        link = self._links.get(peer)
        if link is None or self._closed:
            raise UnavailableError(f"no way to peer {peer}")
        return await _identify(link.stub, f"peer {peer}", request, timeout_s, wait_for_ready=True)

    async def identify_at(
        self, address: str, request: IdentifyRequest, timeout_s: float
    ) -> IdentifyResponse:
        """See `PeerTransport.identify_at`. Uses a connection of its own."""
        if self._closed:
            raise UnavailableError("this peer is stopping")
        async with self._channels.open(address) as channel:
            stub = raft_pb2_grpc.RaftServiceStub(channel)
            return await _identify(
                stub, f"the peer at {address}", request, timeout_s, wait_for_ready=False
            )

    async def close(self) -> None:
        if self._closed:
            return
        self._closed = True
        links = list(self._links.values())
        for link in links:
            link.close_streams()
        await self._servicer.close()
        await asyncio.gather(*(self._retire(link) for link in links))
        await self._retiring.join(2 * self._options.closing_timeout_ms / 1000)
        await self._retiring.close()

    def stats(self) -> Mapping[NodeId, PeerStats]:
        """Returns the counters of each peer, also of some strangers, in the order of node ids."""
        queued = {peer: link.appends.queued for peer, link in self._links.items()}
        known = {**self._strangers, **self._counters}
        return {peer: known[peer].snapshot(queued.get(peer, 0)) for peer in sorted(known)}


async def _identify(
    stub: raft_pb2_grpc.RaftServiceAsyncStub,
    who: str,
    request: IdentifyRequest,
    timeout_s: float,
    *,
    wait_for_ready: bool,
) -> IdentifyResponse:
    try:
        message = await stub.Identify(
            identify_request_to_proto(request), timeout=timeout_s, wait_for_ready=wait_for_ready
        )
        return identify_response_from_proto(message)
    except grpc.aio.AioRpcError as error:
        raise UnavailableError(f"{who} does not answer: {error.code().name}") from error
    except InvalidArgumentError as error:
        raise UnavailableError(f"{who}: {error.message}") from error
    except asyncio.CancelledError:
        # A closed channel cancels its calls. Only a cancellation of our own task is passed on.
        task = asyncio.current_task()
        if task is not None and task.cancelling():
            raise
        raise UnavailableError(f"the link to {who} was ended") from None

"""The known peers, which of them to ask next, and which of their addresses may be used.

An address that the user gave is always used. The peers name more addresses, and such a one may be
wrong from here: a container's port is mapped to another one, or a cluster has moved and somebody
else has its port now. So before the first call on each new connection to it, the peer there is
asked for its cluster. That must be the cluster which the given addresses lead to at this time.
Until it is known, another peer forwards the calls.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable
from weakref import WeakSet

import grpc
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.client.peer import CHANNEL_OPTIONS as CHANNEL_OPTIONS
from gaia_grpc.client.peer import MAX_MESSAGE_SIZE_BYTES as MAX_MESSAGE_SIZE_BYTES
from gaia_grpc.client.peer import Peer as Peer
from gaia_grpc.client.rpc_errors import UNREACHABLE
from gaia_grpc.common.credentials import Credentials
from gaia_grpc.errors import UnavailableError
from gaia_grpc.http2.choice import GRPCIO

Status = cluster_pb2.GetStatusResponse

CHECK_TIMEOUT_S = 5.0
"""Time for a new connection and its first answer, also on a slow line."""
CHECK_WAIT_S = 1.0
"""A call waits this long for a check, and then tries another peer. The check goes on."""
GIVEN_TIMEOUT_S = 0.25
"""A given peer that does not answer in this time counts with its last answer."""


class PeerSet:
    """The known peers, in the order of discovery."""

    SUSPECT_S = 1.0
    """A peer that did not answer is not asked for this long, if there is another one."""
    RECHECK_S = 10.0
    """A leader whose address failed the check is not checked for this long, as others forward."""
    SPREAD_AGAIN_S = 60.0

    def __init__(
        self,
        addresses: Iterable[str],
        credentials: Credentials | None = None,
        transport: str = GRPCIO,
    ) -> None:
        self._transport = transport
        self._credentials = credentials
        self._peers = {address: Peer(address, credentials, transport) for address in addresses}
        self._given = tuple(self._peers.values())
        self._preferred = self._given[0].address
        self._cluster_ids: set[str] = set()
        self._looks: dict[str, tuple[float, asyncio.Task[Status | None]]] = {}
        """The newest request for each peer's status, with the loop time of its start."""
        self._checks: dict[str, asyncio.Task[bool]] = {}
        self.streams: WeakSet[object] = WeakSet()
        """The open streams at all these peers."""

    # --- known peers ---

    @property
    def addresses(self) -> tuple[str, ...]:
        """Client addresses of all known peers."""
        return tuple(self._peers)

    @property
    def preferred(self) -> Peer:
        """The peer to ask next: the leader, if it is known."""
        return self._peers[self._preferred]

    def get(self, address: str) -> Peer:
        """Returns the peer at `address`; adds it if it is new."""
        peer = self._peers.get(address)
        if peer is None:
            peer = self._peers[address] = Peer(address, self._credentials, self._transport)
        return peer

    def hand_out(self, address: str) -> Peer:
        """Returns the peer for a caller that chose the address, whatever is there.

        That caller may open a new connection, so the next call of others compares the cluster.
        """
        peer = self.get(address)
        peer.cluster_id = ""
        return peer

    def learn(self, answers: Iterable[tuple[Peer, Status | None]]) -> None:
        """Takes the present answers of peers: their cluster, and the addresses that they name."""
        told = [(peer, answer) for peer, answer in answers if answer is not None]
        # A restored cluster has a new id, so the present answers replace the earlier ones.
        given = {answer.cluster_id for peer, answer in told if peer in self._given} - {""}
        self._cluster_ids = given or self._cluster_ids
        for peer, answer in told:
            if self.is_ours(peer, answer):
                for member in answer.peers:
                    if member.client_address:
                        self.get(member.client_address)

    def is_ours(self, peer: Peer, answer: Status) -> bool:
        """Returns whether the peer was given, or has answered as part of the same cluster."""
        return peer in self._given or answer.cluster_id in self._cluster_ids

    # --- the next peer ---

    def follow(self, leader: str, now: float) -> None:
        """Prefers `leader`, unless it did not answer a moment ago.

        The exception is for a follower that still names a dead leader.
        """
        if now - self.get(leader).failed_at >= self.SUSPECT_S:
            self._preferred = leader

    def suggest(self, leader: str, now: float) -> asyncio.Task[bool] | None:
        """Prefers `leader` as soon as it may be called; returns the check, if one is needed."""
        peer = self.get(leader)
        if self.may_call(peer):
            self.follow(leader, now)
            return None
        if now - peer.failed_at < self.RECHECK_S:
            return None
        check = self._check(peer)

        def checked(check: asyncio.Task[bool]) -> None:
            if not check.cancelled() and check.result():
                self.follow(leader, asyncio.get_running_loop().time())

        check.add_done_callback(checked)
        return check

    def spread(self, share: float, now: float) -> Peer:
        """Returns this client's own peer for calls that any peer may serve; `share` is in [0, 1).

        No call waits for a connection to it, or tries it soon after a failure.
        """
        peer = self._peers[self.addresses[int(share * len(self._peers))]]
        if now - peer.failed_at >= self.SPREAD_AGAIN_S:
            if not self.may_call(peer):
                self._check(peer)
            elif peer.channel.get_state(try_to_connect=True) is grpc.ChannelConnectivity.READY:
                return peer
        return self.preferred

    def pass_over(self, peer: Peer, now: float, *, silent: bool) -> bool:
        """Prefers another peer; returns False if all of them failed within `SUSPECT_S`."""
        if silent:
            peer.failed_at = now
        others = self.after(peer.address)
        fresh = [other for other in others if now - other.failed_at >= self.SUSPECT_S]
        if fresh:
            self._preferred = fresh[0].address
            return True
        if others:
            self._preferred = min(others, key=lambda other: other.failed_at).address
        return False

    def after(self, address: str) -> list[Peer]:
        """Returns all other peers, as a ring that begins after `address`."""
        ring = list(self._peers)
        at = ring.index(address) if address in self._peers else -1
        return [self._peers[name] for name in ring[at + 1 :] + ring[: max(at, 0)]]

    # --- the cluster behind an address ---

    def may_call(self, peer: Peer) -> bool:
        """Returns whether the address was given, or leads to the same cluster by its connection."""
        return peer in self._given or (
            peer.cluster_id in self._cluster_ids
            and peer.channel.get_state() is grpc.ChannelConnectivity.READY
        )

    async def require(self, peer: Peer) -> None:
        """Returns once the peer may be called; otherwise raises `UnavailableError`."""
        if self.may_call(peer):
            return
        check = self._check(peer)
        await asyncio.wait({check}, timeout=CHECK_WAIT_S)
        if not check.done() or check.cancelled() or not check.result():
            raise UnavailableError(
                f"{peer.address}, which a peer named, does not answer as part of the same cluster",
                reason=UNREACHABLE,
            )

    def _check(self, peer: Peer) -> asyncio.Task[bool]:
        """Returns the running check of the peer, or starts one."""
        check = self._checks.get(peer.address)
        if check is None:
            check = self._checks[peer.address] = asyncio.create_task(self._compare(peer))
            check.add_done_callback(lambda _: self._checks.pop(peer.address, None))
        return check

    async def _compare(self, peer: Peer) -> bool:
        patience_s = GIVEN_TIMEOUT_S if self._cluster_ids else CHECK_TIMEOUT_S
        asked = (peer, *self._given)
        answers = await asyncio.gather(
            peer_status(peer, CHECK_TIMEOUT_S),
            *(peer_status(given, patience_s) for given in self._given),
        )
        self.learn(zip(asked, answers, strict=True))
        if self.may_call(peer):
            return True
        peer.failed_at = asyncio.get_running_loop().time()
        return False

    def look_at(
        self, peer: Peer, timeout_s: float, *, max_age_s: float
    ) -> asyncio.Task[Status | None]:
        """Returns a running or recent request for the peer's status, or starts one."""
        now_s = asyncio.get_running_loop().time()
        began_s, look = self._looks.get(peer.address, (now_s, None))
        if look is None or (look.done() and now_s - began_s >= max_age_s):
            look = asyncio.create_task(peer_status(peer, timeout_s))
            self._looks[peer.address] = now_s, look
        return look

    async def close(self) -> None:
        """Closes every channel, which cancels the calls on it."""
        checks = [*self._checks.values(), *(look for _, look in self._looks.values())]
        for check in checks:
            check.cancel()
        if checks:
            await asyncio.wait(checks)
        for peer in self._peers.values():
            await peer.channel.close()


async def peer_status(peer: Peer, timeout: float) -> Status | None:
    """Returns the peer's status, or None if it does not answer in time."""
    if peer.channel.get_state() is not grpc.ChannelConnectivity.READY:
        peer.cluster_id = ""  # this call opens a connection, and others may use it before it ends
    try:
        status = await peer.cluster.GetStatus(cluster_pb2.GetStatusRequest(), timeout=timeout)
    except grpc.aio.AioRpcError as error:
        # A rejection is an answer too: the peer is there.
        silent = error.code() in (
            grpc.StatusCode.DEADLINE_EXCEEDED,
            grpc.StatusCode.UNAVAILABLE,
            grpc.StatusCode.CANCELLED,
        )
        peer.cluster_id = ""
        return None if silent else Status()
    peer.cluster_id = status.cluster_id
    return status

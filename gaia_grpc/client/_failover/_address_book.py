"""The supervisor's interface to the known peers. `PeerSet` is the part that programs may use."""

import asyncio
from collections.abc import Iterable
from concurrent.futures import Future
from contextlib import suppress

import grpc

from gaia_grpc.client.channels import CHECK_TIMEOUT_S, PeerSet, Status, peer_status
from gaia_grpc.client.peer import Peer
from gaia_grpc.http2.choice import GRPCIO


class AddressBook(PeerSet):
    needs_discovery = True
    """Whether the members of the cluster may still be unknown."""

    @property
    def uses_grpcio(self) -> bool:
        return self._transport == GRPCIO

    def discover_at(self, peer: Peer) -> None:
        """Asks the peer for the members in the background, with one request at a time."""
        if peer.address in self.given:  # any other one is asked before its first call
            self._share(("discovery", peer.address), lambda: self._discover_at(peer), 0)

    async def _discover_at(self, peer: Peer) -> None:
        with suppress(grpc.aio.UsageError):  # it was replaced and closed meanwhile
            self.learn([(peer, await peer_status(peer, CHECK_TIMEOUT_S))])

    def learn(self, answers: Iterable[tuple[Peer, Status | None]]) -> None:
        answers = list(answers)
        super().learn(answers)
        for peer, status in answers:
            if status is not None and self.is_ours(peer, status):
                # A peer that is still starting may not know the addresses of the others.
                is_rejected = not status.node_id
                if status.writable or is_rejected:
                    self.needs_discovery = False

    def adopt(self, peer: Peer) -> None:
        """Gives later calls to its address this connection."""
        self._replace(peer)

    def release(self, peer: Peer) -> bool:
        """Forgets a connection that nothing uses any more; returns whether to close it."""
        if peer.calls or peer.is_lent or self._peers[peer.address] is peer:
            return False
        self._replaced = [each for each in self._replaced if each is not peer]
        if look := self._requests.pop(peer, None):
            look[1].cancel()
        return True

    def cancel_requests(self) -> None:
        """Cancels the running requests for a status."""
        for _, request in self._requests.values():
            request.cancel()

    def interrupt_requests(self, until: Future[None]) -> None:
        """Cancels the RPCs of the running requests for a status, which repeat them later."""
        for peer in (*self._peers.values(), *self._replaced):
            peer.status_requests.interrupt(until)

    async def drain(self) -> None:
        """Lets grpcio deliver the ends of cancelled calls, before the event loop may close.

        It would raise them on the next loop, and leak their sockets. It can't wait for them, but
        an operation that completes at once passes through the same queue.
        """
        if self.uses_grpcio:
            channel = self.preferred.channel
            with suppress(grpc.aio.UsageError, TimeoutError):
                async with asyncio.timeout(CHECK_TIMEOUT_S):
                    for _ in range(2):  # cancelled tasks may end their calls during the first
                        await channel.wait_for_state_change(grpc.ChannelConnectivity.SHUTDOWN)

"""Opens the connections to other peers, with or without TLS, and says why one fails."""

import asyncio
from typing import Final, Protocol

import grpc
import structlog

from gaia_grpc.common.peer_names import name_of_peer
from gaia_grpc.http2.choice import open_channel
from gaia_grpc.http2.tls import ClientTls
from gaia_grpc.raft.types import NodeId
from gaia_grpc.transport.options import TransportOptions, channel_arguments

LOOK_INTERVAL_S = 1.0
PATIENCE_S = 3.0
"""A peer that is not reached for so long may have a certificate that does not fit."""
_FAILING: Final = (grpc.ChannelConnectivity.CONNECTING, grpc.ChannelConnectivity.TRANSIENT_FAILURE)

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.transport")


class PeerSecurity(Protocol):
    """The certificates of a secure peer, as the transport needs them."""

    def to_peers(self, name: str) -> ClientTls:
        """Returns the present certificates, for a new channel to the peer with this name."""
        ...

    async def explain(self, address: str, peer_uuid: str) -> str:
        """Returns why the peer at an address can't be reached; empty if certificates are fine."""
        ...


class PeerChannels:
    """Opens channels. Without `security` they are plain, as in an open cluster."""

    def __init__(self, options: TransportOptions, security: PeerSecurity | None) -> None:
        self._transport = options.transport
        self._arguments = channel_arguments(options)
        self._security = security

    @property
    def are_secure(self) -> bool:
        return self._security is not None

    def open(self, address: str, peer_uuid: str = "") -> grpc.aio.Channel:
        """Opens a channel to the peer with that data directory; without a uuid, to any peer."""
        tls = None if self._security is None else self._security.to_peers(name_of_peer(peer_uuid))
        return open_channel(self._transport, address, self._arguments, tls)

    async def watch(
        self, channel: grpc.aio.Channel, peer: NodeId, address: str, peer_uuid: str
    ) -> None:
        """Logs why a peer is not reached, if its certificate is the reason. Runs until cancelled.

        A certificate that is refused looks like a closed socket from the other side.
        """
        loop = asyncio.get_running_loop()
        failing_since_s = loop.time()
        logged = ""
        while self._security is not None:
            await asyncio.sleep(LOOK_INTERVAL_S)
            state = channel.get_state()
            if state is grpc.ChannelConnectivity.READY:
                logged = ""
            if state not in _FAILING:
                failing_since_s = loop.time()
            elif loop.time() - failing_since_s >= PATIENCE_S:
                reason = await self._security.explain(address, peer_uuid)
                if reason and reason != logged:
                    log.warning("peer_not_reached", peer=peer, address=address, reason=reason)
                    logged = reason
                failing_since_s = loop.time()

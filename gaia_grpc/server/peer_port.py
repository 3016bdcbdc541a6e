"""The port for other peers, and the connections to theirs. Only an embedded log has them."""

import grpc
from gaia.raft.v1 import raft_pb2, raft_pb2_grpc
from grpc_health.v1 import health_pb2_grpc

from gaia_grpc.config import PeerConfig
from gaia_grpc.http2.choice import NGHTTP2, create_nghttp2_server
from gaia_grpc.node.driver import NodeDriver
from gaia_grpc.raft.patience import MAX_BACKOFF
from gaia_grpc.raft.types import NodeId
from gaia_grpc.services.client_port import HEALTH_NAME
from gaia_grpc.services.port.binding import bind
from gaia_grpc.services.port.calls import Calls
from gaia_grpc.services.port.drain import Drain
from gaia_grpc.services.port.health import HealthService
from gaia_grpc.services.port.interceptor import CallInterceptor
from gaia_grpc.services.port.leader_hint import LeaderHint
from gaia_grpc.services.port.reflection import add_reflection
from gaia_grpc.transport.grpc_transport import GrpcTransport
from gaia_grpc.transport.options import TransportOptions, server_arguments
lazy from gaia_grpc.services.access.recovery import RecoveryService
lazy from gaia_grpc.tls.ports import PeerCredentials

PEER_PORT_GRACE_S = 0.2
WINDOW_BYTES = 4 << 20
"""Appends and snapshots may have so much under way, also between distant sites."""
RAFT_NAME = raft_pb2.DESCRIPTOR.services_by_name["RaftService"].full_name


class PeerPort:
    def __init__(
        self,
        driver: NodeDriver,
        transport: GrpcTransport,
        config: PeerConfig,
        tls: PeerCredentials | None = None,
    ) -> None:
        self._credentials = tls.of_peer_port(config.peer_transport) if tls else None
        self.health = HealthService(driver, (RAFT_NAME, HEALTH_NAME))
        self._drain = Drain()
        self._config = config
        calls = Calls(
            leader_address=LeaderHint(driver),
            drain=self._drain,
            limits=config.limits,
            consensus=config.consensus,
        )
        # Raft's servicer has its own errors and deadlines, and every microsecond counts.
        interceptor = CallInterceptor(calls, bypass_prefix=f"/{RAFT_NAME}/")
        self._server = create_peer_server(transport_options(config), interceptor)
        transport.add_to_server(self._server)
        if tls is not None:
            recovery = RecoveryService(driver, tls.folder.peer_uuid, config.data_dir)
            raft_pb2_grpc.add_RecoveryServiceServicer_to_server(recovery, self._server)
        health_pb2_grpc.add_HealthServicer_to_server(self.health, self._server)
        add_reflection(self._server, (RAFT_NAME, HEALTH_NAME))

    async def bind(self) -> None:
        listen = self._config.peer_listen
        await bind(self._server, listen, "peer address", self._credentials)

    async def start(self) -> None:
        self.health.start()
        await self._server.start()

    async def stop(self) -> None:
        """Ends the remaining calls and the server."""
        self._drain.begin()
        await self.health.close()
        await self._server.stop(PEER_PORT_GRACE_S)


def create_peer_server(
    options: TransportOptions, interceptor: grpc.aio.ServerInterceptor | None = None
) -> grpc.aio.Server:
    """Returns the server of the peer port, on the transport of the options."""
    arguments = server_arguments(options)
    if options.transport == NGHTTP2:
        return create_nghttp2_server(interceptor, arguments, window_bytes=WINDOW_BYTES)
    return grpc.aio.server(interceptors=[interceptor] if interceptor else [], options=arguments)


def transport_options(config: PeerConfig) -> TransportOptions:
    """Returns the transport's options from the configuration."""
    return TransportOptions(
        transport=config.peer_transport,
        vote_timeout_ms=MAX_BACKOFF * config.consensus.election_timeout_max_ms,
        transfer_timeout_ms=config.consensus.election_timeout_min_ms,
        unreachable_after_ms=2 * config.consensus.election_timeout_max_ms,
        max_message_size_bytes=config.limits.peer_max_message_size_bytes,
        max_queue_frames=config.limits.peer_queue_frames,
        max_forwards_in_flight=config.consensus.max_pending_proposals,
    )


def make_transport(config: PeerConfig, tls: PeerCredentials | None = None) -> GrpcTransport:
    addresses = {NodeId(node_id): address for node_id, address in config.peers}
    return GrpcTransport(NodeId(config.node_id), addresses, transport_options(config), tls)

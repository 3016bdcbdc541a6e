"""A cell on real NATS servers whose connections can be cut, and a look into those servers."""

import asyncio
import socket
from contextlib import suppress

import nats

from gaia_grpc.config import StreamConfig
from gaia_grpc.testing import JetStreamCluster, free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from gaia_grpc.testing.network import Network
from tests.support.patience import PATIENCE_S

ALONE = StreamConfig(copies=1, start_ms=int(1000 * PATIENCE_S))
"""For streams on one server."""


def ask_nats(servers, call):
    """Returns `await call(jetstream)`, as an operator of the servers would get it."""

    async def ask():
        urls = [f"nats://{each.address}" for each in servers.servers.values() if each.answering]
        client = await nats.connect(urls, reconnect_time_wait=0.1, max_reconnect_attempts=600)
        try:
            async with asyncio.timeout(PATIENCE_S):
                while True:
                    # Servers without a leader don't answer, or say that they can't.
                    with suppress(TimeoutError, nats.js.errors.ServiceUnavailableError):
                        return await call(client.jetstream(timeout=2))
                    await asyncio.sleep(0.1)
        finally:
            await client.close()

    with asyncio.Runner(loop_factory=asyncio.new_event_loop) as runner:
        return runner.run(ask())


class _ProxiedServers(NatsServers):
    def __init__(self, root, network, nowhere):
        super().__init__(root, free_ports(6))
        self._network, self._nowhere = network, nowhere

    def cluster_settings(self, name):
        routes = [
            f"nats://{self._network.link(name, other, server.peer_address)}"
            for other, server in self.servers.items()
            if other != name
        ]
        # Servers tell each other their addresses, and would go around the proxies.
        return super().cluster_settings(name) | {"routes": routes, "advertise": self._nowhere}


class InjuredCell(JetStreamCluster):
    """Each connection to a server or between two goes through `network`."""

    def __init__(self, peers=2, **options):
        super().__init__(peers, **options)
        self.disks, self.former_logs = {}, {}

    @property
    def client_addresses(self):
        return dict(zip(self.node_ids, self.addresses, strict=True))

    def leading_server(self):
        info = ask_nats(self.nats, lambda jetstream: jetstream.stream_info("gaia-log-test-1"))
        return info.cluster.leader

    def _links(self, node_id):
        servers = self.nats.servers.items()
        return {name: self.network.link(node_id, name, each.address) for name, each in servers}

    def _make_servers(self, root):
        self.network = Network()
        self._closed_port = socket.socket()
        self._closed_port.bind(("127.0.0.1", 0))
        nowhere = f"127.0.0.1:{self._closed_port.getsockname()[1]}"
        return _ProxiedServers(root, self.network, nowhere)

    def _log_options(self, node_id):
        return [
            "--engine",
            "nats://" + ",".join(self._links(node_id).values()),
            "--cell",
            self.cell,
        ]

    def _remove(self):
        super()._remove()
        self.network.close()
        self._closed_port.close()

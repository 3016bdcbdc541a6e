"""A cluster with a network and disks that can fail: every connection goes through a proxy.

    with InjuredCluster(3) as cluster:
        cluster.network.isolate(cluster.leader(), cluster.node_ids)

The peers first start with their real addresses, since they compare them when they create the
cluster. Then each restarts with its own list: the addresses of its proxies to the others. Clients
that use `client_addresses` can lose replies (`lose_replies`). `Cluster` itself uses no proxy, so a
test can see a peer that its clients can't reach.
"""

from collections.abc import Mapping
from typing import Any, Self

from gaia_grpc.errors import ConfigError
from gaia_grpc.testing.cluster import Cluster
from gaia_grpc.testing.disk import SmallDisk
from gaia_grpc.testing.network import Network
from gaia_grpc.testing.observed import START_TIMEOUT_S

CLIENTS = "clients"
"""Name of all clients in the network."""


class InjuredCluster(Cluster):
    """Peers n1, n2, ... with a `network` between them, and small disks for some if wanted."""

    def __init__(
        self,
        peers: int = 3,
        *,
        small_disks: Mapping[str, int] | None = None,
        **options: Any,
    ) -> None:
        """Starts nothing yet.

        Args:
            peers: number of peers.
            small_disks: size in bytes of a peer's own disk, by node id.
            options: the options of `Cluster`.
        """
        super().__init__(peers, **options)
        self._small_disks = dict(small_disks or {})
        self._proxied = False
        self.disks: dict[str, SmallDisk] = {}
        self.former_logs: dict[str, str] = {}
        """Logs of peers from before they were replaced, by node id."""
        self._network: Network | None = None

    @property
    def network(self) -> Network:
        """The network between peers and clients; raises `ConfigError` before the start."""
        if self._network is None:
            raise ConfigError("the cluster was not started")
        return self._network

    def start(self, timeout: float = START_TIMEOUT_S) -> Self:
        """Creates the cluster without proxies, then restarts every peer behind its own."""
        self._network = Network()
        try:
            super().start(timeout)
            self._proxied = True
            # Create all proxies while the peers run, so that none takes the port of a peer.
            for node_id in self.node_ids:
                self.peer_addresses(node_id)
            for node_id in self.client_addresses:
                self.terminate(node_id)
            for node_id in self.node_ids:
                self.respawn(node_id)
            self.wait_ready(timeout)
        except BaseException:
            self.stop()
            raise
        return self

    def stop(self) -> None:
        """Ends peers, proxies and disks; idempotent."""
        super().stop()
        self._proxied = False
        if self._network is not None:
            self._network.close()
            self._network = None

    def _prepare(self) -> None:
        super()._prepare()
        for node_id, size_bytes in self._small_disks.items():
            peer = self.peer(node_id)
            self.disks[node_id] = SmallDisk(peer.data_dir, size_bytes)
            peer.prefix = self.disks[node_id].prefix

    def _remove(self) -> None:
        for peer in self._peers.values():
            peer.kill()
        for disk in self.disks.values():
            disk.close()
        self.disks = {}
        super()._remove()

    def peer_addresses(self, node_id: str) -> dict[str, str]:
        """Returns the peer's own address, and those of its proxies to the others."""
        addresses = super().peer_addresses(node_id)
        if not self._proxied:
            return addresses
        return {
            other: address if other == node_id else self.network.link(node_id, other, address)
            for other, address in addresses.items()
        }

    @property
    def client_addresses(self) -> dict[str, str]:
        """Addresses for clients that go through the network, by node id."""
        return {
            node_id: self.network.link(CLIENTS, node_id, self.address(node_id))
            for node_id in self.node_ids
        }

    def lose_replies(self, node_id: str) -> None:
        """Drops the peer's answers to clients until `heal_clients`. Their calls still arrive."""
        self.network.lose(node_id, CLIENTS)

    def heal_clients(self, node_id: str) -> None:
        """Breaks the connections whose answers were lost; clients connect again."""
        self.network.reset(CLIENTS, node_id)
        self.network.heal(CLIENTS, node_id)
        self.network.heal(node_id, CLIENTS)

    def kill(self, *node_ids: str) -> None:
        """Kills the peers. Connections to them are refused until they run again."""
        super().kill(*node_ids)
        for node_id in node_ids:
            self.network.refuse(node_id)

    def respawn(self, node_id: str, *arguments: str) -> None:
        """Starts a peer that has ended; does not wait for it."""
        super().respawn(node_id, *arguments)
        self.network.accept(node_id)

    def restart(self, *node_ids: str, timeout: float = START_TIMEOUT_S) -> None:
        """Kills the peers if they run, starts them on their data, waits until all are ready."""
        for node_id in node_ids:
            self.network.accept(node_id)
        super().restart(*node_ids, timeout=timeout)

    def replace(self, node_id: str, timeout: float = START_TIMEOUT_S) -> None:
        """Replaces a peer that lost its disk by a new one with the same name and addresses."""
        self.kill(node_id)
        self._probe.remove_peer(self.address(self.leader(timeout)), node_id, timeout)
        self.wipe(node_id)
        peer = self.peer(node_id)
        self.former_logs[node_id] = self.former_logs.get(node_id, "") + peer.log()
        peer.log_path.unlink(missing_ok=True)  # `join` waits for a line in it
        self.network.accept(node_id)
        self.join(node_id, timeout)

    def heal(self, timeout: float = START_TIMEOUT_S) -> None:
        """Heals the network and all peers, then waits until they are ready."""
        self.network.heal()
        for node_id in self.node_ids:
            self.network.accept(node_id)
        super().heal(timeout)

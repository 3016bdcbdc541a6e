"""A cluster of real peer processes whose log is on real NATS servers."""

from pathlib import Path
from typing import Any

from gaia_grpc.errors import ConfigError
from gaia_grpc.testing.cluster import Cluster
from gaia_grpc.testing.nats_servers import NatsServers
from gaia_grpc.testing.process import ServerProcess, free_ports


class JetStreamCluster(Cluster):
    """Nobody leads here: `leader` returns one of the peers that take writes."""

    def __init__(
        self, peers: int = 2, *, cell: str = "test", nats: NatsServers | None = None, **options: Any
    ) -> None:
        """Starts nothing yet.

        Args:
            peers: number of peers.
            cell: name of the cluster on the servers.
            nats: running servers, which it shares with others; by default it has three of its own.
            options: the options of `Cluster`, except `backup`.
        """
        if options.get("backup"):
            raise ConfigError("restore a backup by `gaia restore --engine`, and pass `nats`")
        super().__init__(peers, **options)
        self.cell = cell
        self._nats = nats
        self._owns_nats = nats is None

    @property
    def nats(self) -> NatsServers:
        """The servers of the log; raises `ConfigError` before the start."""
        if self._nats is None:
            raise ConfigError("the cluster was not started")
        return self._nats

    def _prepare(self) -> None:
        super()._prepare()
        if self._owns_nats:
            self._nats = self._make_servers(self.peer("n1").log_path.parent)
            self._nats.start()

    def _make_servers(self, root: Path) -> NatsServers:
        return NatsServers(root, free_ports(6))

    def _log_options(self, node_id: str) -> list[str]:
        return ["--engine", self.nats.url, "--cell", self.cell]

    def _give_up(self) -> tuple[Path, list[ServerProcess]]:
        root, processes = super()._give_up()
        if self._owns_nats and self._nats is not None:
            processes += self._nats.servers.values()
            self._nats = None
        return root, processes

    def _remove(self) -> None:
        if self._owns_nats and self._nats is not None:
            for server in self._nats.servers.values():
                server.kill()
        super()._remove()

"""The network between the programs and the peers. Each program has a line of its own."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager

from gaia_grpc.testing._conformance._error_server import NOT_FOUND, serve_error
from gaia_grpc.testing.injured import InjuredCluster

BALANCER = "balancer"


def _port(node_id: str) -> str:
    """Names a peer's port for programs, which the network can close apart from that for peers."""
    return f"{node_id}-clients"


class Lines:
    """With `balanced`, a program has one address, which leads each new connection to one peer.

    Like a Kubernetes Service, that balancer leaves open connections at a peer that has failed.
    """

    def __init__(self, cluster: InjuredCluster, names: Sequence[str], *, balanced: bool) -> None:
        self._network, self._node_ids, self._names = cluster.network, cluster.node_ids, names
        self._balanced = balanced
        self._address_of = cluster.address
        self._peers = {
            name: {
                node_id: self._network.link(name, _port(node_id), cluster.address(node_id))
                for node_id in self._node_ids
            }
            for name in names
        }

    def addresses(self, name: str) -> list[str]:
        """Returns those that a program gets."""
        own = list(self._peers[name].values())
        return [self._network.link(name, BALANCER, own[0])] if self._balanced else own

    def lead_to(self, node_id: str) -> None:
        """Makes the balancer, if there is one, choose this peer."""
        for name in self._names if self._balanced else ():
            self._network.redirect(name, BALANCER, self._peers[name][node_id])

    def close(self, node_ids: Iterable[str]) -> None:
        """Breaks the connections to these peers, and refuses new ones."""
        for port in map(_port, node_ids):
            self._network.refuse(port)
            for name in self._names:
                self._network.reset(name, port)

    def open(self, node_ids: Iterable[str]) -> None:
        """Accepts connections again, at full speed and without losses."""
        for port in map(_port, node_ids):
            for name in self._names:
                self._network.heal(port, name)
                self._network.heal(name, port)
            self._network.accept(port)

    def lose_responses(self, names: Sequence[str]) -> None:
        for port in map(_port, self._node_ids):
            for name in names:
                self._network.lose(port, name)

    @contextmanager
    def without_route(self) -> Iterator[None]:
        """Responds to every request with 404, like a proxy that has just restarted."""
        with serve_error(*NOT_FOUND) as address:
            for node_id in self._node_ids:
                self._reconnect(node_id, address)
            yield
            for node_id in self._node_ids:
                self._reconnect(node_id, self._address_of(node_id))

    def _reconnect(self, node_id: str, address: str) -> None:
        for name in self._names:
            self._network.redirect(name, _port(node_id), address)
            self._network.reset(name, _port(node_id))

    def slow_down(self, bytes_per_s: float) -> None:
        """Limits what each program receives."""
        for name in self._names:
            self._network.limit_to(name, map(_port, self._node_ids), bytes_per_s)

    def slow_down_uploads(self, bytes_per_s: float) -> None:
        """Limits what each program sends."""
        for name in self._names:
            self._network.limit(name, map(_port, self._node_ids), bytes_per_s)

"""The network between peers and from clients to peers: each connection goes through a proxy.

    with Network() as network:
        address = network.link("n1", "n2", peer_address)      n1 uses this address for n2
        network.cut("n1", "n2")                               data from n1 does not reach n2
        network.heal()

A connection carries bytes both ways, whichever side opened it. So data from n1 to n2 has two flows:
the forward flow of connections that n1 opens, and the backward flow of those that n2 opens.

The proxies run on a loop in a thread of their own, so a test that blocks does not stop the network.
"""

import asyncio
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Self

from gaia_grpc.client.portal import Portal
from gaia_grpc.errors import ConfigError
from gaia_grpc.testing.process import free_ports
from gaia_grpc.testing.proxy import Flow, Line, Proxy


@dataclass(frozen=True, slots=True)
class Traffic:
    """Bytes in one direction, and connections between the two, since the start."""

    passed_bytes: int
    held_bytes: int
    discarded_bytes: int
    connections: int


async def _let_connections_close() -> None:
    """Broken connections need some turns of the loop, however slow they are."""
    await asyncio.sleep(0.05)
    for _ in range(20):
        await asyncio.sleep(0)


class Network:
    """Links by (source, target). A source may have any name, such as one for all clients."""

    def __init__(self) -> None:
        self._links: dict[tuple[str, str], Proxy] = {}
        self._portal = Portal()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Breaks all connections and ends the thread; idempotent."""
        if self._portal.is_stopped:
            return
        for proxy in self._links.values():
            self._portal.run(proxy.close())
        self._portal.run(_let_connections_close())
        self._portal.stop()

    # --- links -----------------------------------------------------------------------------------

    def link(self, source: str, target: str, address: str) -> str:
        """Returns an address for `source` that leads to `target`, which listens on `address`."""
        known = self._links.get((source, target))
        if known is not None and known.target == address:
            return known.address

        async def make() -> Proxy:
            proxy = Proxy(address, free_ports(1)[0])
            await proxy.listen()
            return proxy

        proxy = self._portal.run(make())
        self._links[(source, target)] = proxy
        return proxy.address

    def redirect(self, source: str, target: str, address: str) -> None:
        """Leads new connections of a link to another address, as a load balancer does."""
        self._links[(source, target)].target = address

    def traffic(self, source: str, target: str) -> Traffic:
        """Returns the traffic from `source` to `target`, whichever side opened the connections."""
        flows = self._flows(source, target)

        def count() -> Traffic:
            return Traffic(
                sum(flow.passed_bytes for flow in flows),
                sum(flow.held_bytes for flow in flows),
                sum(flow.discarded_bytes for flow in flows),
                sum(proxy.connections for proxy in self._between(source, target)),
            )

        return self._portal.call(count)

    # --- faults ----------------------------------------------------------------------------------

    def cut(self, source: str, target: str, *, both_ways: bool = False) -> None:
        """Holds data from `source` to `target` back until `heal`; `both_ways` cuts both flows."""
        self._each(source, target, Flow.cut)
        if both_ways:
            self._each(target, source, Flow.cut)

    def isolate(self, name: str, others: Iterable[str]) -> None:
        """Cuts `name` off from all `others`, in both directions."""
        for other in others:
            if other != name:
                self.cut(name, other, both_ways=True)

    def delay(self, source: str, target: str, seconds: float) -> None:
        """Delays data from `source` to `target`."""
        self._set(source, target, "delay_s", seconds)

    def limit(self, source: str, targets: Iterable[str], bytes_per_s: float) -> None:
        """Lets all data from `source` to the `targets` share one line of this speed."""
        line = Line(bytes_per_s)
        for target in targets:
            if target != source:
                self._set(source, target, "line", line)

    def limit_to(self, target: str, sources: Iterable[str], bytes_per_s: float) -> None:
        """Lets all data from the `sources` to `target` share one line of this speed."""
        line = Line(bytes_per_s)
        for source in sources:
            self._set(source, target, "line", line)

    def lose(self, source: str, target: str) -> None:
        """Drops data from `source` to `target`. Before `heal`, break the connections by `reset`."""
        self._set(source, target, "discarding", True)

    def reset(self, source: str, target: str) -> None:
        """Breaks all connections between the two. They may reconnect at once."""
        for proxy in self._between(source, target):
            self._portal.run(proxy.reset())

    def refuse(self, target: str) -> None:
        """Refuses new connections to `target`, as if its process had ended."""
        for (_, known), proxy in self._links.items():
            if known == target:
                self._portal.run(proxy.refuse())

    def accept(self, target: str) -> None:
        """Accepts new connections to `target` again."""
        for (_, known), proxy in self._links.items():
            if known == target:
                self._portal.run(proxy.listen())

    def heal(self, source: str | None = None, target: str | None = None) -> None:
        """Ends cuts, delays, limits and losses, in one direction or everywhere."""
        if source is not None and target is not None:
            self._each(source, target, Flow.heal)
            return
        for proxy in self._links.values():
            self._apply((proxy.forward, proxy.backward), Flow.heal)

    # --- inside ----------------------------------------------------------------------------------

    def _between(self, source: str, target: str) -> list[Proxy]:
        pairs = ((source, target), (target, source))
        return [self._links[pair] for pair in pairs if pair in self._links]

    def _flows(self, source: str, target: str) -> list[Flow]:
        flows = []
        if (source, target) in self._links:
            flows.append(self._links[(source, target)].forward)
        if (target, source) in self._links:
            flows.append(self._links[(target, source)].backward)
        if not flows:
            raise ConfigError(f"there is no link between {source} and {target}")
        return flows

    def _each(self, source: str, target: str, change: Callable[[Flow], None]) -> None:
        self._apply(self._flows(source, target), change)

    def _set(self, source: str, target: str, name: str, value: object) -> None:
        self._each(source, target, lambda flow: setattr(flow, name, value))

    def _apply(self, flows: Iterable[Flow], change: Callable[[Flow], None]) -> None:
        async def run() -> None:
            for flow in flows:
                change(flow)

        self._portal.run(run())

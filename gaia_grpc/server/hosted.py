"""A log with its surroundings, ready to be started."""

import asyncio
from contextlib import AsyncExitStack
from dataclasses import dataclass
from typing import Protocol

from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import GaiaError
from gaia_grpc.node.api import ClusterControl, ReplicatedLog, SnapshotSource
lazy from gaia_grpc.server.peer_port import PeerPort
lazy from gaia_grpc.services.monitoring.traces import Traces
lazy from gaia_grpc.tls.ports import PeerCredentials

# `dataclass` evaluates the annotations of its fields, which would load these modules.
type _PeerPort = PeerPort
type _PeerCredentials = PeerCredentials
type _Traces = Traces


class HostedLog(ReplicatedLog, SnapshotSource, Protocol):
    """A log that this process runs."""

    @property
    def failed(self) -> asyncio.Future[GaiaError]:
        """Set when the peer can't go on. Its process must then end with an error."""
        ...

    async def start(self) -> None:
        """Returns once the peer takes part in its cluster; raises a `GaiaError`."""
        ...

    async def hand_over(self) -> None:
        """Lets other peers take over what this one does for all, since it stops."""
        ...

    async def stop(self) -> None:
        """Stops all parts; idempotent."""
        ...


@dataclass(frozen=True, slots=True)
class Hosted:
    """The log of one peer. What stands below `log` exists only with some logs."""

    log: HostedLog
    control: ClusterControl | None = None
    peer_port: _PeerPort | None = None
    tls: _PeerCredentials | None = None
    traces: _Traces | None = None
    is_new: bool = False
    """Whether the peer has belonged to no cluster yet."""


def open_traces(config: PeerConfig, stack: AsyncExitStack) -> Traces | None:
    """Lets a peer take part in traces, if they are on. Only here OpenTelemetry is loaded."""
    if not config.traces:
        return None
    traces = Traces(config.node_id)
    stack.callback(traces.close)
    return traces

"""The event loop that applies the log, as snapshots and reports about members need it."""

from typing import Protocol

from gaia_grpc.errors import GaiaError
from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.node.loop.pending import Proposal
from gaia_grpc.raft.types import SnapshotMeta


class LogHost(Protocol):
    """The event loop of the embedded log, or that of a log over an external stream."""

    @property
    def applier(self) -> Applier: ...

    @property
    def stopped(self) -> bool: ...

    @property
    def durable_index(self) -> int:
        """Index of the last entry that this peer will not lose."""
        ...

    @property
    def is_installing(self) -> bool:
        """Whether another snapshot is about to replace the one that is being restored."""
        ...

    @property
    def speaks_for_all(self) -> bool:
        """Whether this peer reports about the members: one does, so that nothing comes twice."""
        ...

    def snapshot_meta(self) -> SnapshotMeta:
        """Describes the state as it is applied now."""
        ...

    def propose(self, command: bytes) -> Proposal:
        """Queues a command for the log; raises a `GaiaError` if it has no place there now."""
        ...

    def fail(self, error: GaiaError) -> None:
        """Stops the peer after an error that it can't recover from."""
        ...

    def wake(self) -> None:
        """Makes sure that the log is applied further."""
        ...

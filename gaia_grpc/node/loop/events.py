"""The events that an engine reports to its owner."""

from typing import Protocol

from gaia_grpc.errors import GaiaError
from gaia_grpc.raft.effects import RoleChange
from gaia_grpc.raft.types import SnapshotMeta


class EngineEvents(Protocol):
    """Receives the events of an engine; called on the loop, within a turn."""

    def on_role_change(self, change: RoleChange) -> None:
        """Role, term, leader or readiness has changed."""
        ...

    def on_failed(self, error: GaiaError) -> None:
        """The peer can't go on; called once."""
        ...

    def on_configuration(self, data: bytes) -> None:
        """Another configuration is in force."""
        ...

    def on_install(self, meta: SnapshotMeta) -> None:
        """A received snapshot is on disk as the base of the log. It must become the state."""
        ...

    def on_tick(self) -> None: ...

"""Decides whether a member stores entries.

Responses to heartbeats don't wait for the disk, so a reachable member may still store nothing.
Whatever relies on a member's disk asks here. A member that stores nothing either has failed, or is
catching up and needs only time.
"""

from collections.abc import Callable

from gaia_grpc.config import PeerConfig
from gaia_grpc.node.loop.disk_watch import MAINTENANCE_SYNCS
from gaia_grpc.node.loop.engine import Engine
from gaia_grpc.raft.types import NodeId

_LOOK_EVERY_MS = 100


class Storing:
    """All methods are called on the loop."""

    def __init__(
        self,
        engine: Engine,
        is_reachable: Callable[[NodeId], bool],
        is_snapshot_advancing: Callable[[NodeId], bool],
        config: PeerConfig,
    ) -> None:
        self._engine = engine
        self._is_reachable = is_reachable
        self._is_snapshot_advancing = is_snapshot_advancing
        self._stall_ms = config.storage.disk_stall_ms
        self._heartbeat_ms = config.consensus.heartbeat_interval_ms
        self._tick_ms = config.consensus.tick_ms
        self._every_ticks = max(1, _LOOK_EVERY_MS // self._tick_ms)
        self._ticks = 0
        self._due_ticks: dict[NodeId, int] = {}
        """By when a follower must store entries again, after it was lost or got a snapshot."""

    def on_tick(self) -> None:
        """Notes the followers that can't store entries now, however good their disks are."""
        self._ticks += 1
        if self._ticks % self._every_ticks:
            return
        core = self._engine.core
        # It has to store a term or install the snapshot first, which takes several syncs.
        allowed_ms = self._heartbeat_ms + (1 + MAINTENANCE_SYNCS) * self._stall_ms
        self._due_ticks = {name: at for name, at in self._due_ticks.items() if at > self._ticks}
        for name in (*core.members.voters, *core.members.learners):
            is_follower = core.progress(name) is not None
            if is_follower and (self._is_snapshot_advancing(name) or not self._is_reachable(name)):
                self._due_ticks[name] = self._ticks + allowed_ms // self._tick_ms

    def has_failed(self, node_id: NodeId) -> bool:
        """Returns whether the member is lost, or its disk is full or hangs."""
        return self.stores_nothing(node_id) and not self.is_catching_up(node_id)

    def is_catching_up(self, node_id: NodeId) -> bool:
        """Returns whether the member stores nothing as it gets a snapshot, or has just returned."""
        has_time = node_id in self._due_ticks
        return has_time and self._is_reachable(node_id) and self.stores_nothing(node_id)

    def stores_nothing(self, node_id: NodeId) -> bool:
        """Returns whether this peer knows that the member stores no new entries.

        It has failed, or is catching up. Only a leader knows that of other members, and it learns
        of a failed disk only with the next entry.
        """
        engine = self._engine
        if node_id == engine.core.node_id:
            return engine.disk.cannot_store
        progress = engine.core.progress(node_id)
        if progress is None:
            return False
        waited_ms = progress.stored_ticks_ago * self._tick_ms
        return waited_ms > self._limit_ms() or not self._is_reachable(node_id)

    def _limit_ms(self) -> float:
        """A follower whose disk is only as slow as the leader's has not failed.

        An idle follower confirms its log only with each heartbeat.
        """
        recent_ns = self._engine.writer.stats.latest_ns
        own_ms = recent_ns[-1] / 1e6 if recent_ns else 0
        return self._heartbeat_ms + self._stall_ms + MAINTENANCE_SYNCS * min(own_ms, self._stall_ms)

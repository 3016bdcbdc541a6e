"""Decides whether a member stores entries.

Responses to heartbeats don't wait for the disk, so a reachable member may still store nothing.
Whatever relies on a member's disk asks here.
"""

from __future__ import annotations

from collections.abc import Callable

from gaia_grpc.node.loop.disk_watch import MAINTENANCE_SYNCS
from gaia_grpc.node.loop.engine import Engine
from gaia_grpc.raft.types import NodeId


class Storing:
    """All methods are called on the loop."""

    def __init__(
        self, engine: Engine, is_reachable: Callable[[NodeId], bool], stall_ms: int, tick_ms: int
    ) -> None:
        self._engine = engine
        self._is_reachable = is_reachable
        self._stall_ms = stall_ms
        self._tick_ms = tick_ms

    def stores_nothing(self, node_id: NodeId) -> bool:
        """Returns whether this peer knows that the member stores no new entries.

        The member is lost, its disk is full or hangs, or it needs a snapshot. Only a leader knows
        that of other members, and it learns of a failed disk only with the next entry.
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
        """A follower whose disk is only as slow as the leader's has not failed."""
        recent_ns = self._engine.writer.stats.latest_ns
        own_ms = recent_ns[-1] / 1e6 if recent_ns else 0
        return self._stall_ms + MAINTENANCE_SYNCS * min(own_ms, self._stall_ms)

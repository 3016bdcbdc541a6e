"""Finds out whether full disks keep the cluster from storing writes.

A peer with a full disk can't store a new term, so it may send no Raft message, and there may be no
leader. Peers therefore ask each other directly, but only while writes make no progress.

While no majority can store, writes fail with STORAGE_FULL. No claim, session or lock expires, but
`locks.hold` can't know that, and reports its lock as lost after the lease. A peer that has no room
for its own snapshot still accepts writes, and its log grows; under a quota, each retry briefly
fills it.
"""

import asyncio
from collections.abc import Callable, Collection

from gaia_grpc.errors import GaiaError
from gaia_grpc.node.loop.engine import Engine
from gaia_grpc.node.members.membership import Membership
from gaia_grpc.raft.quorum import majority
from gaia_grpc.raft.types import NO_NODE, NodeId
from gaia_grpc.transport.api import IdentifyRequest, IdentifyResponse, PeerTransport

POLL_INTERVAL_S = 0.25
POLL_TIMEOUT_S = 8.0
"""No cluster with a longer round trip can elect a leader."""


class DiskSpace:
    """Keeps `Engine.out_of_space` current. All methods are called on the loop."""

    def __init__(
        self,
        engine: Engine,
        membership: Membership,
        transport: PeerTransport,
        reachable: Callable[[], Collection[NodeId]],
        patience_ticks: int,
    ) -> None:
        """Polling begins after `patience_ticks` without a commit or a leader."""
        self._engine = engine
        self._membership = membership
        self._transport = transport
        self._reachable = reachable
        self._patience_ticks = patience_ticks
        self._leaderless_ticks = 0
        self._polls: dict[NodeId, asyncio.Task[None]] = {}
        self._responses: dict[NodeId, IdentifyResponse] = {}

    def on_tick(self) -> None:
        has_leader = self._engine.core.leader_id != NO_NODE
        self._leaderless_ticks = 0 if has_leader else self._leaderless_ticks + 1
        self.update()

    def update(self) -> None:
        engine = self._engine
        waited_ticks = max(self._leaderless_ticks, engine.disk.commit_wait_ticks)
        if engine.disk.full or waited_ticks > self._patience_ticks:
            self._start_polls()
            engine.set_out_of_space(self._is_out_of_space())
        elif self._polls or engine.out_of_space:
            self.stop()
            engine.set_out_of_space(False)

    def stop(self) -> None:
        """Stops polling, and forgets the responses."""
        for poll in self._polls.values():
            poll.cancel()
        self._polls.clear()
        self._responses.clear()

    def has_majority_without_leader(self) -> bool:
        """Returns whether enough followers respond to this leader, and are not known to be full."""
        return self._is_majority(self._with_space() & {*self._reachable()})

    def _is_out_of_space(self) -> bool:
        core = self._engine.core
        if core.leader_id not in (NO_NODE, core.node_id):
            response = self._responses.get(core.leader_id)
            return response is not None and response.out_of_space
        with_space = self._with_space()
        if len(with_space) == len(self._membership.voters):
            return False
        # A full disk beside a lost peer also stops the cluster. Only a leader can tell that: any
        # other peer may itself be the one that is cut off.
        is_stuck = self._engine.disk.commit_wait_ticks > self._patience_ticks
        if core.leader_id == core.node_id and is_stuck:
            with_space &= {core.node_id, *self._reachable()}
        return not self._is_majority(with_space)

    def _with_space(self) -> set[NodeId]:
        full = {node_id for node_id, response in self._responses.items() if response.disk_full}
        if self._engine.disk.full:
            full.add(self._membership.node_id)
        return set(self._membership.voters) - full

    def _is_majority(self, voters: Collection[NodeId]) -> bool:
        return len(voters) >= majority(len(self._membership.voters))

    def _start_polls(self) -> None:
        for node_id in self._membership.voters:
            if node_id != self._membership.node_id and node_id not in self._polls:
                self._polls[node_id] = asyncio.create_task(self._poll(node_id))

    async def _poll(self, node_id: NodeId) -> None:
        request = IdentifyRequest(self._membership.node_id, self._membership.peer_uuid)
        while not self._engine.stopped:
            try:
                response = await self._transport.identify(node_id, request, POLL_TIMEOUT_S)
            except GaiaError:
                self._responses.pop(node_id, None)
            else:
                self._responses[node_id] = response
            await asyncio.sleep(POLL_INTERVAL_S)

"""Stops a peer at a critical moment, so that a fault hits exactly there."""

import asyncio
from functools import partial

from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.raft.messages import VoteResponse
from gaia_grpc.storage.files import SystemFiles
from gaia_grpc.storage.snapshot_handles import Incoming, Writer
from gaia_grpc.storage.snapshots import FileSnapshotStore
from gaia_grpc.storage.sqlite_log import SqliteLog
from gaia_grpc.transport.grpc_transport import GrpcTransport
from tests.sim.system.disk import Database
from tests.sim.system.hooks import after, before
from tests.sim.system.kernel import KERNEL
from tests.sim.system.world import within

SYNC, COMMIT, VOTE = "a sync", "a commit", "a vote"
WRITING, TRANSFER, LOADING = (f"a snapshot's {each}" for each in ("writing", "transfer", "loading"))
PLACES = (
    (SYNC, before, Database, "make_durable"),
    (SYNC, after, Database, "make_durable"),
    (WRITING, after, Writer, "write"),
    (WRITING, after, SystemFiles, "rename"),
    (WRITING, after, SqliteLog, "compact"),
    (TRANSFER, after, Incoming, "append"),
    (TRANSFER, after, Incoming, "finish"),
    (TRANSFER, after, FileSnapshotStore, "promote"),
    (LOADING, before, Applier, "replace"),
)
FREQUENT = (SYNC, SYNC, COMMIT, COMMIT, COMMIT, COMMIT, VOTE)
OF_SNAPSHOTS = (COMMIT, WRITING, TRANSFER, TRANSFER, LOADING)
MOMENTS = {*FREQUENT, *OF_SNAPSHOTS}


class Moments:
    def __init__(self, world):
        self._world, self._draw = world, world.random("moments")
        self._wanted = self._reached = None
        for place in PLACES:
            _, hook, owner, name = place
            hook(owner, name, partial(self._reach, place))
        after(Applier, "committed", self._committed)
        after(GrpcTransport, "send", self._sent)

    def _committed(self, peer, applier, _):
        if applier.waiting_proposals:  # their callers have no response yet
            self._reach(COMMIT, peer)

    def _sent(self, peer, _, envelope):
        if isinstance(envelope.payload, VoteResponse):
            self._reach(VOTE, peer)

    def _reach(self, place, peer, *_):
        if place is self._wanted and peer in self._world.peers:
            self._wanted = None
            self._reached.set_result(peer)
            peer.process.freeze()
            KERNEL.pause()

    async def wait(self, *, is_brief):
        """Returns a peer that goes on from its moment at the caller's next `await`, or None."""
        world, draw = self._world, self._draw
        moment = draw.choice(
            FREQUENT if is_brief or not world.plan.takes_snapshots else OF_SNAPSHOTS
        )
        if moment in (VOTE, TRANSFER, LOADING):
            await self._provoke(moment)
        self._wanted = draw.choice([each for each in PLACES if each[0] == moment] or [moment])
        self._reached = asyncio.Future()
        await asyncio.wait([self._reached], timeout=2 + 10 * world.plan.step_s)
        self._wanted = None
        if not self._reached.done():
            return None
        peer = self._reached.result()
        peer.process.thaw()
        world.timeline.note_fault(f"{peer.name} is at {moment}")
        world.timeline.counts[f"aimed at {moment}"] += 1
        return peer

    async def _provoke(self, moment):
        world = self._world
        peer = (moment == VOTE and world.leader()) or self._draw.choice(world.peers)
        others = [each.disk.log for each in world.peers if each is not peer]
        with world.progress.during_fault(peer.name):
            world.timeline.note_fault(f"{peer.name} is killed, to cause {moment}")
            peer.crash(cuts_power=False)
            if moment == TRANSFER:
                await within(4, lambda: all(at.base > peer.disk.log.last_index for at in others))
            peer.boot()

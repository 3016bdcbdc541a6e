"""Drills in which a peer needs the leader's snapshot."""

import asyncio
from contextlib import contextmanager
from functools import partial
from unittest.mock import patch

from gaia_grpc.client import task_filter
from gaia_grpc.node.snapshots.transfer import OutgoingFile, SnapshotTransfer
from tests.sim.system.checks.damage import SNAPSHOT, flip
from tests.sim.system.drills.peers import compact, write
from tests.sim.system.drills.running import only_in_turn, peer_drill, recovered
from tests.sim.system.faults.links import held, isolated, refusing, request_ends, reset
from tests.sim.system.faults.machines import faulty_disks
from tests.sim.system.hooks import before
from tests.sim.system.users.scenario import has, listed, same
from tests.sim.system.world import PEER_PORT, until, within

CATCH_UP_S = 5
"""Less than the timeouts that end a stuck transfer."""
CHUNKS = 6


async def _leave_behind(user, peer):
    """Returns the index of a snapshot that the peer needs."""
    leader = user.world.leader()
    while leader.disk.log.base <= peer.disk.log.last_index:
        await write(user, user.world.plan.keep_entries + 2, leader)
        await compact(user, leader)
        await asyncio.sleep(0.05)
    return leader.status().snapshot_index


async def _catches_up(peer, index):
    async with asyncio.timeout(CATCH_UP_S):
        await until(lambda: (own := peer.status()) and own.applied_index >= index)


@contextmanager
def _slow_transfers(chunk_s=0.05):
    """Yields the offsets of the chunks that are sent. Small chunks stand in for a large state."""
    offsets, usual = [], OutgoingFile.read

    async def read(file, offset, size):
        await asyncio.sleep(chunk_s)
        offsets.append(offset)
        return await usual(file, offset, min(size, file.size_bytes // CHUNKS))

    with patch.object(OutgoingFile, "read", read):
        yield offsets


@peer_drill
async def broken_transfers(user):
    """The offer meets a full disk, then the connection breaks, and then one end is killed."""
    world, peer, leader = user.world, user.follower, user.leader

    async def send_chunks():
        offsets.clear()
        await asyncio.wait_for(until(lambda: len(offsets) >= 2, 0.02), CATCH_UP_S)

    peer.crash(cuts_power=False)
    index = await _leave_behind(user, peer)
    with _slow_transfers() as offsets:
        with refusing(world, leader, [peer], PEER_PORT):
            peer.boot()
            await world.all_started()
        with faulty_disks([peer], "is_full"):
            await asyncio.sleep(1)
        await send_chunks()
        reset(peer, PEER_PORT)
        await send_chunks()
        victim = (peer, leader)[world.plan.seed % 2]
        victim.crash(cuts_power=False)
        victim.boot()
    await until(world.leader)
    await _catches_up(peer, index)


@peer_drill
async def majority_needs_a_snapshot(user):
    """The transfer outlasts the leader's patience with a majority that stores nothing."""
    world, peer, leader = user.world, user.follower, user.leader
    others = [each for each in user.others(leader) if each is not peer]
    lost, term = others[: len(world.peers) // 2], leader.status().term
    peer.crash(cuts_power=False)
    await _leave_behind(user, peer)
    with _slow_transfers(chunk_s=2) as offsets:
        peer.boot()
        await until(lambda: offsets)
        for each in lost:
            each.crash(cuts_power=False)
        locking = user.at(leader, "AcquireLock", 30, name=user.name, holder="a")
        await asyncio.sleep(3)
        same([each.node_id for each in leader.status().members if each.catching_up], [peer.name])
        await locking
    has(leader.status(), term=term, leader_id=leader.name)
    for each in lost:
        each.boot()


@peer_drill
async def snapshot_without_space(user):
    """The follower says so and keeps no part of it. The leader tries less and less often."""
    peer, offers = user.follower, []
    before(SnapshotTransfer, "receive", lambda *_: offers.append(None))
    peer.crash(cuts_power=False)
    index = await _leave_behind(user, peer)
    with _slow_transfers() as offsets:
        peer.boot()
        await until(lambda: len(offsets) >= 2, 0.02)
        with faulty_disks([peer], "is_full"):
            await asyncio.sleep(3)
            has(peer.status(), disk_full=True)
            same([path.name for path in peer.disk.folder.rglob("*.part")], [])
            assert len(offers) <= 6, f"{len(offers)} offers to a full disk"
    await _catches_up(peer, index)
    has(peer.status(), disk_full=False)


@peer_drill
async def damaged_snapshot(user):
    """The leader replaces its file. Calls that wait at the follower go on with the new state."""
    world, peer, leader, name = user.world, user.follower, user.leader, f"{user.name}-read"
    with refusing(world, leader, [peer], PEER_PORT):
        await user.at(leader, "AcquireLock", name=name, holder="new")
        read = user.at(peer, "GetLock", name=name)
        index = await _leave_behind(user, peer)
        flip(SNAPSHOT, (30, -9)[world.plan.seed % 2], leader.disk.folder)
    with faulty_disks([leader], "has_failed"):  # so it may log an error
        await _catches_up(peer, index)
        has((await asyncio.wait_for(read, 2)).lock, holder="new")
        await write(user, 1)
        await compact(user, leader)  # a transfer may have read the header before the damage


@peer_drill
@only_in_turn(4)
async def replaced_tail(user):
    """A snapshot replaces the log of a leader whose write the others have committed."""
    world, old, name = user.world, user.leader, user.name
    await user.at(old, "GetLock", name=name)
    enqueue = partial(user.at, old, "EnqueueTask", 60, task_type=name)
    with held([end.other for peer in user.others(old) for end in request_ends(old, peer)]):
        calls = [enqueue(affinity="a")]
        await asyncio.sleep(0.05)
        with isolated(world, old, user.others(old)):
            calls.append(enqueue(affinity="b"))
            await until(lambda: world.leader() not in (None, old))
            await _leave_behind(user, old)
    await recovered(world)
    responses = await asyncio.wait_for(asyncio.gather(*calls), CATCH_UP_S)
    same([each.task.affinity for each in responses], ["a", "b"])
    same(await listed(user.client.tasks.list(task_type=name), "affinity"), ["a", "b"])


@peer_drill
@only_in_turn(3)
async def missed_deletion(user):
    """A peer that learns of it from a snapshot erases the payload from its files too."""
    peer, tasks, secret = user.follower, user.client.tasks, user.draw.randbytes(16)

    def files_with_it():
        paths = peer.disk.folder.rglob("*")
        return [path.name for path in paths if path.is_file() and secret in path.read_bytes()]

    await tasks.cancel(await tasks.enqueue(user.name, secret * 1_000))
    await until(files_with_it)
    peer.crash(cuts_power=False)
    await tasks.delete_all(task_filter(task_type=user.name))
    index = await _leave_behind(user, peer)
    peer.boot()
    await _catches_up(peer, index)
    await within(15, lambda: not files_with_it(), 0.3)
    same(files_with_it(), [])

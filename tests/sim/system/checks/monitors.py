"""Checks that run beside the users: of grants, health, streams and catching up."""

import asyncio
from contextlib import suppress

import grpc
from gaia.command.v1 import query_pb2
from gaia.lock.v1 import lock_pb2
from gaia.lock.v1.lock_pb2_grpc import LockServiceStub
from gaia.task.v1 import task_pb2
from gaia.task.v1.task_pb2_grpc import TaskServiceStub

from gaia_grpc.errors import UnavailableError
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.services.ingress import read
from gaia_grpc.services.port.quorum import Quorum
from tests.chaos.caller import OPTIONS
from tests.sim.system.balancer import is_serving
from tests.sim.system.hooks import before
from tests.sim.system.kernel import KERNEL
from tests.sim.system.task_users import PREFIX
from tests.sim.system.world import until

UNKNOWN = "holder learns of its claim or lock"
HEALTHY = "healthy peer serves a write"
PROBE = "probe"
CUT_OFF_S = 2.5


async def check_holdings(world):
    """Each claim and lock in the leader's state must reach its holder, or be taken back."""
    tasks = query_pb2.Query(list_tasks={"state": task_pb2.TASK_STATE_CLAIMED, "page_size": 1000})
    locks = query_pb2.Query(list_locks={})
    while True:
        await asyncio.sleep(world.plan.pace)
        if (leader := world.leader()) is None:
            continue
        with suppress(UnavailableError):
            log = leader.server.hosted.log
            held = {
                (task.task_id, task.claim_token)
                for task in (await read(log, tasks, ReadConsistency.LOCAL, 1)).list_tasks.tasks
                if task.task_type.startswith(PREFIX)
            } | {
                (lock.name, lock.fencing_token)
                for lock in (await read(log, locks, ReadConsistency.LOCAL, 1)).list_locks.locks
                if lock.name in ("SDK", "stub")
            }
            for each in [*sorted(held), *world.progress.subjects(UNKNOWN)]:
                if each in held and each not in world.known:
                    world.progress.begin(UNKNOWN, each)
                else:
                    world.progress.end(UNKNOWN, each)


async def check_health(world, peer):
    """A peer that keeps reporting SERVING must serve a write, whatever its fault is."""
    request = lock_pb2.AcquireLockRequest(name=PROBE, holder=PROBE)
    timeout_s, draw = world.plan.max_wait_s / 4, world.random(f"health {peer.name}")
    while not world.is_stopping:
        async with grpc.aio.insecure_channel(peer.address, OPTIONS) as channel:
            try:
                if await is_serving(channel, 2):
                    world.progress.begin(HEALTHY, peer.name)
                    await LockServiceStub(channel).AcquireLock(request, timeout=timeout_s)
            except grpc.aio.AioRpcError:
                await asyncio.sleep(0.1)
                continue
        world.progress.end(HEALTHY, peer.name)
        await world.think(draw, 8)


def applied(peer):
    status = peer.status()
    return status.applied_index if status else 0


async def check_catching_up(world, peer):
    """A peer without a fault applies what the others have applied."""
    while True:
        await asyncio.sleep(2 * world.plan.pace)
        await until(peer.status, 1)
        index = max(map(applied, world.peers))
        # It may have to finish loading one snapshot, and then need a newer one. The leader reads
        # both from a disk that is as slow.
        loading_s = 2 * world.plan.load_s
        with world.progress.of(
            "peer catches up", peer.name, peer.name, timer_s=loading_s, margin_s=loading_s
        ):
            await until(lambda index=index: applied(peer) >= index, 0.5)


async def check_cut_off(world, peer):
    """A follower that does not serve must end its streams, or they would look current."""
    peer.served_s = KERNEL.now
    request = task_pb2.WatchTasksRequest(task_type=PROBE, interval_ms=1_000 * world.plan.pace)
    while True:
        async with grpc.aio.insecure_channel(peer.address, OPTIONS) as channel:
            with suppress(grpc.aio.AioRpcError):
                async for _ in TaskServiceStub(channel).WatchTasks(request):
                    is_stale = KERNEL.now - peer.served_s > CUT_OFF_S + world.plan.call_s
                    is_new = not any(each.was_delayed for each in _sockets_of(channel))
                    world.expect(not (is_stale and is_new), f"{peer.name} keeps a stream open")
        await asyncio.sleep(1)


def _sockets_of(channel):
    return [each.transport.other for each in channel.connections]


async def note_serving(world):
    def note(peer, _, own):
        if own.writable or own.leader_id == peer.name:
            peer.served_s = KERNEL.now

    before(Quorum, "note", note)  # at each change, and once a second
    while True:
        for peer in world.peers:
            if peer.process.is_frozen or not peer.server.ready.is_set():
                peer.served_s = KERNEL.now
        await asyncio.sleep(0.5)


def check_notes(world):
    """`gaia repair` trusts the note, so no peer may answer for an entry above it."""

    def check(peer, applier, index):
        noted = peer.server.hosted.log._directory.applied.read()
        is_true = noted is None or index <= max(noted, applier.restored_index)
        world.expect(is_true, f"{peer.name} has applied {index}, but noted {noted}")

    before(Applier, "_wake", check)


async def monitor(world):
    check_notes(world)
    checks = [check_holdings(world), note_serving(world)]
    for check in (check_health, check_catching_up, check_cut_off):
        checks += [check(world, peer) for peer in world.peers]
    tasks = [KERNEL.process.machine.start(each) for each in checks]
    await until(lambda: world.is_stopping, 0.5)
    for task in tasks:
        task.cancel()
    for kind in (UNKNOWN, HEALTHY):
        for subject in world.progress.subjects(kind):
            world.progress.end(kind, subject)

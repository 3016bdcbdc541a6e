"""Checks during a run, and those of `tests/chaos` at its end."""

import asyncio
from contextlib import suppress

import grpc
from gaia.command.v1 import query_pb2
from gaia.lock.v1 import lock_pb2
from gaia.lock.v1.lock_pb2_grpc import LockServiceStub
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import UnavailableError
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.services.ingress import read
from tests.chaos import end_checks, queue_checks
from tests.chaos.caller import OPTIONS
from tests.chaos.final_state import read_peers
from tests.chaos.witness import check_real_time
from tests.sim.system.balancer import is_serving
from tests.sim.system.task_users import PREFIX
from tests.sim.system.world import until

UNKNOWN = "holder learns of its claim or lock"
HEALTHY = "healthy peer serves a write"
PROBE = "probe"


async def check_holdings(world):
    """Each claim and lock in the leader's state must reach its holder, or be taken back."""
    tasks = query_pb2.Query(list_tasks={"state": task_pb2.TASK_STATE_CLAIMED, "page_size": 1000})
    locks = query_pb2.Query(list_locks={})
    while True:
        await asyncio.sleep(1)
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
                if lock.name != PROBE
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
    world.progress.end(HEALTHY, peer.name)


def _applied(peer):
    status = peer.status()
    return status.applied_index if status else 0


async def check_catching_up(world, peer):
    """A peer without a fault applies what the others have applied."""
    while True:
        await asyncio.sleep(2)
        await until(peer.status, 1)
        index = max(map(_applied, world.peers))
        with world.progress.of("peer catches up", peer.name, peer.name):
            await until(lambda index=index: _applied(peer) >= index, 0.5)


async def check_end(world, initial_setting):
    index = max(map(_applied, world.peers))
    await until(lambda: min(map(_applied, world.peers)) >= index)
    index = min(map(_applied, world.peers))
    hashes = {peer.name: peer.status(index).state_hash.hex() for peer in world.peers}
    world.expect(len(set(hashes.values())) == 1, f"the states differ at {index}: {hashes}")
    history = world.history
    # Equal hashes show equal states, so one peer is enough.
    final = await read_peers({world.peers[0].name: world.peers[0].address})
    [tasks], [events] = final.tasks.values(), final.events.values()
    newest = events[-1][0] if events else 0
    for listener in world.listeners:
        await listener.catch_up(newest)
        listener.received.events = [each for each in listener.received.events if each[0] <= newest]
    received = [listener.received for listener in world.listeners]
    recorded = [task for task in tasks if task.task_type.startswith(("job", "register", "sdk"))]
    for check in (
        check_real_time(history),
        end_checks.check_linearizable(history, initial_setting),
        end_checks.check_settings(history),
        end_checks.check_streams(received, final.events, final.operational),
        end_checks.check_metrics(history.of("publish_metrics"), final.students),
        queue_checks.check_durable(history, final.tasks),
        queue_checks.check_once(history, recorded),
        queue_checks.check_intervals(tasks),
        queue_checks.check_tokens(history),
    ):
        world.expect(check.passed, f"{check.name}: {check.violations[:3]}")
    world.timeline.counts["recorded calls"] += len(history)

"""Drills in which a disk fault meets a snapshot, a repeated write or a buffer."""

import asyncio
from contextlib import suppress
from functools import partial
from unittest.mock import patch

from gaia.task.v1 import task_pb2

from gaia_grpc import errors
from gaia_grpc.client import publisher
from tests.chaos.queue_controls import retried
from tests.sim.system.drills.running import peer_drill, recovered
from tests.sim.system.faults.links import held, request_ends, reset
from tests.sim.system.faults.machines import faulty_disks
from tests.sim.system.users.metrics import buffer_of, check_window, record_moves
from tests.sim.system.users.raw import TRANSIENT
from tests.sim.system.users.scenario import has, listed, refused, same
from tests.sim.system.world import PEER_PORT, until, within

METRICS_CALL_S = 1
"""Replaces the SDK's timeout, since an outage that outlasts it would take much CPU time."""
OUTAGE_S = 7.5
"""Just less than the time after which a leader without commits steps down."""


@peer_drill
async def slow_log(user):
    """A peer applies what only the others have stored. Its snapshot must wait for its log."""
    for peer in (user.follower, user.leader):
        with faulty_disks([peer], "log_hangs"):
            write = user.at(peer, "AcquireLock", name=user.name, holder="a")
            await asyncio.sleep(0.05)
            snapshot = asyncio.create_task(retried(partial(user.at, peer, "TakeSnapshot")))
            await asyncio.sleep(0.5)
            newest = max(peer.disk.durable_snapshots(), default=0)
            assert newest <= peer.disk.log.last_index, "a snapshot is ahead of the log"
        await asyncio.gather(write, snapshot)


@peer_drill
async def passing_refusals(user):
    """A refusal for lack of space says nothing about an earlier attempt, or a later one."""
    world, name, peer = user.world, user.name, user.follower
    await user.at(peer, "AcquireLock", name=name, holder="a")  # opens the forwarding stream
    async with buffer_of(user, user.client, flush_size=3) as buffer:
        with held([each.other for each in request_ends(peer, user.leader)]):
            write = user.at(peer, "EnqueueTask", task_type=name)
            await asyncio.sleep(0.1)
            with (
                faulty_disks(world.peers, "is_full"),
                patch.object(publisher, "CALL_TIMEOUT_S", METRICS_CALL_S),
            ):
                await refused(TRANSIENT, user.at(user.leader, "EnqueueTask", 0.5, task_type="full"))
                await until(lambda: user.leader.status().out_of_space)
                reset(user.leader, PEER_PORT)
                with suppress(errors.OutcomeUnknownError):
                    await write
                await until(lambda: all(each.status().out_of_space for each in world.peers))
                values = record_moves(user, buffer, 3)
                with suppress(*TRANSIENT):  # it succeeds if the latest snapshot is current
                    await user.at(peer, "TakeSnapshot")
                await asyncio.sleep(METRICS_CALL_S + 0.5)
        await recovered(world)
    has(buffer.counters, acknowledged=3)
    await check_window(user, values)
    same(len(await listed(user.client.tasks.list(task_type=name))), 1)
    await retried(partial(user.at, peer, "TakeSnapshot"))


@peer_drill
async def disk_of_leader(user):
    """It is full or hangs, and so the leader hands over. After a failed sync, the peer stops."""
    world, old = user.world, user.leader
    write = partial(user.at, user.follower, "AcquireLock", name=user.name, holder="a")
    with faulty_disks([old], ("hangs", "is_full")[world.plan.seed % 2]):
        await write()
        await within(4, lambda: world.leader() not in (None, old))
        assert world.leader() not in (None, old), "a leader that stores nothing keeps leading"
    await recovered(world)
    await write()
    await asyncio.sleep(0.1)
    old.disk.fails_next_sync = True
    if world.plan.seed % 2:
        with suppress(errors.GaiaError):
            await user.at(old, "TakeSnapshot")
    if not old.disk.has_failed:
        await write()
    await asyncio.wait_for(until(old.running.done), 10)
    old.crash(cuts_power=True)
    old.boot()


@peer_drill
async def writes_during_an_outage(user):
    """Their delays begin when they take effect. Reads go on meanwhile."""
    world, leader, kind = user.world, user.leader, user.draw.choice(("hangs", "is_full"))
    enqueue = partial(user.at, leader, "EnqueueTask", task_type=user.name, delay={"seconds": 4})
    with faulty_disks(world.peers, kind):
        first = user.at(leader, "EnqueueTask", task_type=f"{user.name}-first")
        await asyncio.sleep(OUTAGE_S)
        await user.at(leader, "GetLock", 1, name=user.name)
        calls = [enqueue()]
        await asyncio.sleep(0.1)
    if kind == "is_full":  # a retry in the very moment in which writes are accepted again
        await refused(errors.ResourceExhaustedError, calls.pop())
        await until(lambda: not leader.engine.out_of_space, 0.001)
        calls.append(enqueue())
    with suppress(*TRANSIENT):
        await first
    [response] = await asyncio.gather(*calls)
    await asyncio.sleep(0.3)
    found = await user.at(leader, "GetTask", task_id=response.task.task_id)
    has(found.task, state=task_pb2.TASK_STATE_SCHEDULED)


@peer_drill
async def majority_of_disks(user):
    """While they store nothing, the leader is not healthy and no lease expires."""
    world, leader, locks = user.world, user.leader, user.client.locks
    kind, lease_s = (("is_full", 3), ("hangs", 4))[world.plan.seed % 2]
    lock = (await locks.acquire(user.name, owner="a", lease=lease_s)).lock
    with faulty_disks(user.others(leader), kind):
        write = user.at(leader, "EnqueueTask", task_type=user.name)
        await asyncio.sleep(lease_s + 0.1)
        has(leader.status(), writable=False, out_of_space=kind == "is_full")
    with suppress(*TRANSIENT):
        await write
    await until(lambda: world.leader() and world.leader().status().writable, 0.02)
    found = await user.at(world.leader(), "AcquireLock", name=user.name, holder="b")
    has(found.lock, fencing_token=lock.fencing_token)

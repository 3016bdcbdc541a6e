"""What operators do to a running cluster."""

import asyncio
from contextlib import suppress
from functools import partial

import grpc
from gaia.cluster.v1 import cluster_pb2
from gaia.cluster.v1.cluster_pb2_grpc import ClusterServiceStub

from gaia_grpc.client import new_task, task_filter
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.chaos.queue_controls import retried
from tests.sim.system.checks.progress import EVERYBODY
from tests.sim.system.faults.kinds import fault
from tests.sim.system.kernel import KERNEL
from tests.sim.system.world import PeerMachine, until

FILLERS = 20
CHANGE_LIMITS = 6
"""A change of the members may take so many times as long as a call."""


async def change_members(world, draw, peers, method, **fields):
    request = getattr(cluster_pb2, f"{method}Request")(**fields)
    until_s = KERNEL.now + CHANGE_LIMITS * world.plan.max_wait_s
    while True:
        async with grpc.aio.insecure_channel(draw.choice(peers).address) as channel:
            try:
                response = await getattr(ClusterServiceStub(channel), method)(request, timeout=30)
                break
            except grpc.aio.AioRpcError as error:
                if method == "RemovePeer" and error.code() is grpc.StatusCode.NOT_FOUND:
                    return  # an earlier attempt has removed it
                world.expect(KERNEL.now < until_s, f"{method} keeps failing: {error.details()}")
        await asyncio.sleep(1)
    world.witness.check_acknowledged(response)
    votes = any(each.voter for each in response.peers if each.node_id == request.node_id)
    world.expect(votes == (method == "AddPeer"), f"{method} has not changed the voters")


def add_empty_peer(world, draw, others, peer):
    """Starts the peer on a new disk, and returns the task that adds it."""
    peer.kill()
    peer.disk.replace()
    peer.joins = True
    peer.boot()
    names = {"node_id": peer.name, "peer_address": peer.peer_address}
    return asyncio.create_task(change_members(world, draw, others, "AddPeer", **names))


@fault(0.3)
async def restart(world, draw, peer):
    with world.progress.during_fault(peer.name):
        await peer.terminate()
    yield f"{peer.name} has stopped", peer.name
    peer.boot()


@fault(0.1, alone=True)
async def full_queue(world, draw, _):
    """Lowers the bound for a while, since the default needs a million tasks."""
    name = f"filler-{KERNEL.now:.0f}"
    async with world.connect(draw) as client:
        tasks, change = client.tasks, client.cluster.update_settings
        settings = (await retried(client.cluster.settings)).settings.settings
        usual = {each.name: each.value for each in settings if each.name == "task.max_pending"}
        await retried(partial(tasks.enqueue_batch, [new_task(name)] * FILLERS, request_id=name))
        await retried(partial(change, dict.fromkeys(usual, str(FILLERS)), request_id=f"{name}-a"))
        yield "the queue is full", EVERYBODY
        for action in (tasks.cancel_all, tasks.delete_all):
            await retried(partial(action, task_filter(task_type=name)))
        await retried(partial(change, usual, request_id=f"{name}-b"))


@fault(0.3, alone=True)
async def replacement(world, draw, peer):
    """Follows "Replace a machine" of the manual, or removes the peer while it still runs."""
    await world.all_serving()
    others = [each for each in world.peers if each is not peer]
    is_lost = draw.random() < 0.6
    with world.progress.during_fault(peer.name):
        world.timeline.note_fault(f"{peer.name} is {'lost' if is_lost else 'retired'}")
        if is_lost:
            peer.crash(cuts_power=True)
        await change_members(world, draw, others, "RemovePeer", node_id=peer.name)
    yield f"{peer.name} is removed", peer.name
    adding = add_empty_peer(world, draw, others, peer)
    if draw.random() < 0.5:
        await asyncio.sleep(draw.uniform(0, 0.5 + 15 * world.plan.step_s))
        victim = draw.choice(world.peers)
        with world.progress.during_fault(EVERYBODY):
            world.timeline.note_fault(f"{victim.name} is killed while {peer.name} is added")
            victim.crash(cuts_power=False)
            victim.boot()
            await until(lambda: all(each.status() for each in others))
    await adding


@fault(0.15, alone=True)
async def added_peer(world, draw, _):
    await world.all_serving()
    name = f"n{len(world.network.machines)}"
    peer = PeerMachine(world, name, [name, *(each.name for each in world.peers)])
    peer.level = 0
    await add_empty_peer(world, draw, world.peers, peer)
    yield f"{name} is a further member", ""
    await change_members(world, draw, world.peers, "RemovePeer", node_id=name)
    await peer.terminate()


@fault(0.5, alone=True)
async def handover(world, draw, _):
    await until(world.leader)
    leader = world.leader()
    target = draw.choice([each.name for each in world.peers if each is not leader])
    request = cluster_pb2.TransferLeadershipRequest(node_id=target)
    async with grpc.aio.insecure_channel(leader.address) as channel:
        with world.progress.during_fault(), suppress(grpc.aio.AioRpcError):
            response = await ClusterServiceStub(channel).TransferLeadership(request, timeout=5)
            world.expect(response.leader_id == target, "the leadership went to another peer")
            world.timeline.counts["handovers"] += 1
    yield f"{leader.name} was asked to hand over to {target}", ""


@fault(0.1, alone=True)
async def rolling_restart(world, draw, _):
    """It also upgrades the peers of a plan with a `first_level`."""
    for peer in draw.sample(world.peers, len(world.peers)):
        await world.all_serving()
        if peer.level:
            await asyncio.sleep(1.5)
            world.expect(peer.status().feature_level <= peer.level, "the level has risen too early")
        with world.progress.during_fault(peer.name):
            world.timeline.note_fault(f"{peer.name} is restarted")
            await peer.terminate()
            peer.level = 0
            peer.boot()
    await world.all_serving()
    with world.progress.of("newest feature level", ""):
        await until(lambda: peer.status().feature_level == FEATURE_LEVEL)
    yield "all peers were restarted in turn", ""

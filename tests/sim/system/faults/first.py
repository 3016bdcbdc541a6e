"""The first fault of a run. It follows a quiet period, so the manual's exact times must hold."""

import asyncio

from tests.sim.system.balancer import is_serving
from tests.sim.system.faults.links import isolated
from tests.sim.system.security import open_channel
from tests.sim.system.world import until, within

AT_ONCE_S = 0.2
"""Less than an election timeout."""
TIMEOUTS_S = 2


async def first_fault(world):
    draw, leader = world.random("first fault"), world.leader()
    follower = draw.choice([each for each in world.peers if each is not leader])
    turns = [
        (each, leader) for each in (_fill_disk, _cut_off, _kill, _fill_disk, _stop, _hang_disk)
    ]
    turns.append((_cut_off, follower))
    strike, peer = turns[world.plan.seed % len(turns)]
    world.timeline.note_fault(f"the first fault hits {peer.name}: {strike.__name__[1:]}")
    with world.progress.during_fault(peer.name):
        await strike(world, peer)
    world.timeline.counts["timed failovers"] += 1


async def _expect_leader(world, old, limit_s):
    def is_replaced():
        return world.leader() not in (None, old)

    await within(limit_s + 8 * world.plan.step_s, is_replaced, 0.01)
    world.expect(is_replaced(), f"{old.name} is not replaced within {limit_s} s")


async def _kill(world, leader):
    leader.crash(cuts_power=False)
    await _expect_leader(world, leader, AT_ONCE_S)
    leader.boot()


async def _stop(world, leader):
    await asyncio.gather(leader.terminate(), _expect_leader(world, leader, AT_ONCE_S))
    leader.boot()


async def _fill_disk(world, leader):
    await _block_disk(world, leader, "is_full")


async def _hang_disk(world, leader):
    await _block_disk(world, leader, "hangs")


async def _block_disk(world, leader, kind):
    setattr(leader.disk, kind, True)
    await until(lambda: leader.engine.core.last_index > leader.disk.log.last_index, 0.01)
    await _expect_leader(world, leader, 2 * TIMEOUTS_S)
    setattr(leader.disk, kind, False)


async def _cut_off(world, peer):
    leader = world.leader()
    term = leader.status().term
    with isolated(world, peer, [each for each in world.peers if each is not peer]):
        await asyncio.gather(asyncio.sleep(TIMEOUTS_S), _expect_leader(world, peer, TIMEOUTS_S))
        async with open_channel(peer.address) as channel:
            world.expect(not await is_serving(channel, 1), f"{peer.name} is healthy on its own")
    if peer is not leader:
        await world.all_serving()
        world.expect(leader.status().term == term, "a follower has caused an election")

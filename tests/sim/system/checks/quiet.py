"""Periods without a fault: no election, no warning, no error, and strict limits for all waits."""

import asyncio
import math
from contextlib import asynccontextmanager

from tests.sim.system.checks.progress import SETTLES
from tests.sim.system.kernel import KERNEL
from tests.sim.system.world import until

SETTLE_S = 2
"""Longer than the pause before a client or a peer reconnects."""
SHORTEST_DEADLINE_S = 2.5
RECOVERY_S = 60
"""A follower that was slow repeatedly must keep up for so long, before it serves again."""


async def outlast_waits(world, pause_s=2):
    """Returns once all who wait now have made progress. Until then, the next fault can't help."""
    await asyncio.sleep(pause_s)
    since_s = KERNEL.now
    await until(lambda: not world.progress.has_waits_from_before(since_s))


def _has_slow_disk(world, own):
    is_excused = own.leader_id == own.node_id or own.node_id in world.timeline.left_behind
    return world.plan.disks_may_stall and is_excused


def _leadership(world):
    """Returns the term and the leader, if all peers agree on them and serve."""
    found = [peer.status() for peer in world.peers]
    if all(own and own.leader_id and (own.writable or _has_slow_disk(world, own)) for own in found):
        views = {(own.term, own.leader_id) for own in found}
        return views.pop() if len(views) == 1 else None
    return None


async def settle(world):
    """Waits until the cluster and its clients have recovered from the last fault."""
    plan, sockets = world.plan, world.network.sockets
    catching_up_s = 4 * plan.load_s  # two snapshots, each read by the leader and by the follower
    with world.progress.of(SETTLES, "", timer_s=catching_up_s + RECOVERY_S):
        while True:
            await until(lambda: not any(each.is_retransmitting for each in sockets.values()))
            await until(lambda: _leadership(world))
            seen = _leadership(world)
            await outlast_waits(world, SETTLE_S + plan.lookup_s + 4 * plan.step_s)
            if _leadership(world) == seen:
                return


@asynccontextmanager
async def quiet_period(world):
    async def watch():
        while (now := _leadership(world)) == first:  # noqa: ASYNC110
            await asyncio.sleep(0.2)
        timeline.fail(f"without a fault, the term and leader {first} have become {now}")

    timeline, progress = world.timeline, world.progress
    if world.plan.has_stalling_minority:
        yield
        return
    if world.plan.disks_may_stall:
        timeline.harmless |= {"disk_stalled", "disk_works_again"}
    if world.plan.call_s > SHORTEST_DEADLINE_S:
        timeline.harmless.add("call failed")  # users still notice errors within the limit
    await settle(world)
    first, watching = _leadership(world), asyncio.create_task(watch())
    timeline.note_fault("a quiet period begins")
    progress.quiet_since_s = timeline.quiet_since_s = KERNEL.now
    yield
    progress.check()
    watching.cancel()
    timeline.left_behind.clear()
    timeline.counts["quiet seconds"] += round(KERNEL.now - progress.quiet_since_s)
    progress.quiet_since_s = timeline.quiet_since_s = math.inf
    timeline.note_fault("the quiet period ends")

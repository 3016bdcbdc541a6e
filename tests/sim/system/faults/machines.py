"""Faults of processes, disks and clocks."""

import asyncio
from contextlib import contextmanager

from tests.sim.system.checks.progress import EVERYBODY
from tests.sim.system.checks.quiet import outlast_waits
from tests.sim.system.faults.kinds import fault
from tests.sim.system.kernel import KERNEL
from tests.sim.system.world import until

OUTAGE_S = 6


@contextmanager
def faulty_disks(peers, kind):
    for peer in peers:
        setattr(peer.disk, kind, True)
    yield
    for peer in peers:
        setattr(peer.disk, kind, False)


@fault(0.9, sudden=True)
async def crash(world, draw, peer):
    cuts_power = draw.random() < 0.5
    peer.crash(cuts_power=cuts_power)
    yield f"{peer.name} {'loses power' if cuts_power else 'is killed'}", peer.name
    peer.boot()


@fault(0.4, alone=True, sudden=True)
async def blackout(world, draw, _):
    for peer in world.peers:
        peer.crash(cuts_power=True)
    yield "all peers lose power", EVERYBODY
    for peer in world.peers:
        peer.boot()
    await world.all_started()


@fault(0.5, sudden=True)
async def freeze(world, draw, peer):
    peer.process.freeze()
    yield f"{peer.name} is frozen", peer.name
    peer.process.thaw()


@fault(0.15, alone=True)
async def frozen_client(world, draw, _):
    client = draw.choice([each for each in world.clients if "worker" in each.name])
    client.process.freeze()
    yield f"{client.name} is frozen", EVERYBODY
    await asyncio.sleep(draw.choice((0, 0, world.plan.failed_after_s + 2)))
    client.process.thaw()


@fault(0.5)
async def full_disk(world, draw, peer):
    peer.disk.is_full = True
    yield f"the disk of {peer.name} is full", peer.name
    await outlast_waits(world, 0.5)
    peer.disk.is_full = False


@fault(0.35, sudden=True)
async def hanging_disk(world, draw, peer):
    peer.disk.hangs = True
    yield f"the disk of {peer.name} hangs", peer.name
    peer.disk.hangs = False


@fault(0.3)
async def wrong_clock(world, draw, peer):
    error_s = draw.choice((-1, 1)) * draw.choice((5, 3_600, 400 * 86_400))
    peer.clock_error_s += error_s
    yield f"the clock of {peer.name} is wrong by {error_s} s", ""
    peer.clock_error_s -= error_s


@fault(0.15, alone=True)
async def weekend(world, draw, _):
    """The peers are stopped in order, or all machines are suspended."""
    stopped = draw.choice(((), world.peers))
    with world.progress.during_fault(EVERYBODY):
        await asyncio.gather(*(peer.terminate() for peer in stopped))
    hours = draw.choice((1, 14, 62))
    world.skipped_s += hours * 3_600
    for machine in world.network.machines.values():
        machine.clock_error_s += hours * 3_600
    yield f"{hours} hours pass, with {len(stopped)} peers stopped", EVERYBODY
    for peer in stopped:
        peer.boot()
    await world.all_started()


@fault(0.2)
async def failed_sync(world, draw, peer):
    """The next sync would succeed, although the data is lost. So the peer must stop."""
    peer.disk.fails_next_sync = True
    with world.progress.during_fault(peer.name):
        await until(lambda: peer.disk.has_failed)
        with world.progress.of("stop after a failed sync", peer.name):
            await until(peer.running.done)
    peer.crash(cuts_power=True)
    yield f"{peer.name} has stopped after a failed sync", peer.name
    peer.boot()


@fault(0.3, alone=True)
async def outage(world, draw, _):
    """All machines are suspended, or all disks store nothing. That does not count for leases."""

    async def lease_lag_s():
        await until(lambda: (leader := world.leader()) and leader.status().writable)
        paused_ms = world.leader().engine.applier.machine.calendar.paused_ms
        return KERNEL.now - (world.leader().status().elapsed_ms - paused_ms) / 1000

    await world.all_serving()
    before_s, kind = await lease_lag_s(), draw.choice(("freeze", "freeze", "is_full", "hangs"))
    for peer in world.peers:
        peer.process.freeze() if kind == "freeze" else setattr(peer.disk, kind, True)
    end_s = KERNEL.now + OUTAGE_S
    yield f"an outage of all peers: {kind}", EVERYBODY
    await asyncio.sleep(end_s - KERNEL.now)
    for peer in world.peers:
        peer.process.thaw() if kind == "freeze" else setattr(peer.disk, kind, False)
    is_noticed_late = world.plan.is_slow or world.plan.is_long  # it takes a write
    world.expect(await lease_lag_s() > before_s + 2 or is_noticed_late, "an outage shortens leases")

"""Faults that come and go. Each yields its description and who need not make progress meanwhile."""

import asyncio
from contextlib import asynccontextmanager, contextmanager, suppress
from functools import partial

from gaia_grpc.client import new_task, task_filter
from tests.chaos.queue_controls import retried
from tests.sim.system.kernel import KERNEL
from tests.sim.system.progress import EVERYBODY
from tests.sim.system.tcp import RST
from tests.sim.system.timeline import FAULTS as SOURCE
from tests.sim.system.world import CLIENT_PORT, PEER_PORT, until

FAULTS = {}
FILLERS = 20
SESSION_S = 35
"""A session without heartbeats has failed after this time."""


def fault(function):
    FAULTS[function.__name__] = asynccontextmanager(function)


@contextmanager
def _counted(counter, keys):
    counter.update(keys)
    yield
    counter.subtract(keys)


@contextmanager
def _held(sockets):
    for each in sockets:
        each.is_held = True
    yield
    for each in sockets:
        each.release()


def _crash(peer, *, cuts_power):
    peer.kill(cuts_power=cuts_power)
    peer.disk.crash(loses_unsynced=cuts_power)


def _others(world, draw, peer):
    """Returns the other peers, and sometimes all clients too."""
    machines = draw.choice((world.peers, world.network.machines.values()))
    return [each for each in machines if each is not peer]


def _names(machines):
    return ", ".join(each.name for each in machines) if len(machines) < 5 else "all"


@fault
async def crash(world, draw, peer):
    cuts_power = draw.random() < 0.5
    _crash(peer, cuts_power=cuts_power)
    yield f"{peer.name} {'loses power' if cuts_power else 'is killed'}", peer.name
    peer.boot()


@fault
async def restart(world, draw, peer):
    with world.progress.during_fault(peer.name), world.progress.of("orderly stop", peer.name):
        await peer.terminate()
    yield f"{peer.name} has stopped", peer.name
    peer.boot()


@fault
async def blackout(world, draw, _):
    for peer in world.peers:
        _crash(peer, cuts_power=True)
    yield "all peers lose power", EVERYBODY
    for peer in world.peers:
        peer.boot()
    await until(lambda: all(peer.status() for peer in world.peers))


@fault
async def freeze(world, draw, peer):
    peer.process.freeze()
    yield f"{peer.name} is frozen", peer.name
    peer.process.thaw()


@fault
async def frozen_client(world, draw, _):
    client = draw.choice([each for each in world.clients if "worker" in each.name])
    client.process.freeze()
    yield f"{client.name} is frozen", EVERYBODY
    await asyncio.sleep(draw.choice((0, 0, SESSION_S)))
    client.process.thaw()


@fault
async def partition(world, draw, peer):
    others = _others(world, draw, peer)
    routes = [route for other in others for route in ((peer, other), (other, peer))]
    with _counted(world.network.cuts, routes):
        yield f"{peer.name} is cut off from {_names(others)}", peer.name


@fault
async def one_way_cut(world, draw, peer):
    others, is_mute = _others(world, draw, peer), draw.random() < 0.5
    routes = [(peer, other) if is_mute else (other, peer) for other in others]
    with _counted(world.network.cuts, routes):
        direction = "to" if is_mute else "from"
        yield f"{peer.name} loses its packets {direction} {_names(others)}", peer.name


@fault
async def refused_connections(world, draw, peer):
    port = draw.choice((PEER_PORT, PEER_PORT, CLIENT_PORT))
    for each in peer.sockets:
        if each.port == port:
            each.receive(RST)
            each.other.receive(RST)
    rules = [(source, peer, port) for source in world.network.machines.values()]
    with _counted(world.network.refusals, rules):
        yield f"{peer.name} refuses connections to port {port}", peer.name


@fault
async def dead_connection(world, draw, peer):
    busy = sorted(peer.sockets, key=lambda each: -each.sent_s)[:8]
    chosen = draw.sample(busy, min(len(busy), 1))
    with _held([end for each in chosen for end in (each, each.other)]):
        yield f"a connection is silently dead: {' '.join(map(str, chosen))}", ""


@fault
async def forgotten_connection(world, draw, _):
    """A firewall has forgotten one connection of each worker. Calls on the others succeed."""
    workers = [each for each in world.clients if "worker" in each.name and each.sockets]
    chosen = [draw.choice(each.sockets) for each in workers]
    with _held([end for each in chosen for end in (each, each.other)]):
        yield f"connections are silently dead: {', '.join(map(str, chosen))}", ""
        await asyncio.sleep(world.plan.max_wait_s + 6)  # until a new task would be overdue


@fault
async def late_requests(world, draw, peer):
    """New connections work, so a retry overtakes the first attempt."""
    port = draw.choice((PEER_PORT, CLIENT_PORT))
    with _held([each.other for each in peer.sockets if each.port == port]):
        yield f"requests on open connections to {peer.name}:{port} are delayed", ""


@fault
async def dead_name_servers(world, draw, _):
    """Peers that already know each other's addresses must be able to reconnect."""
    await asyncio.sleep(world.plan.lookup_s)
    world.network.has_name_server = False
    for each in list(world.network.sockets.values()):
        if PEER_PORT in (each.port, each.other.port):
            each.receive(RST)
    yield "no name server responds, and all connections between peers break", ""
    world.network.has_name_server = True


@fault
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


ALONE = ("blackout", "dead_name_servers", "frozen_client", "full_queue")
"""These don't overlap with another fault."""


async def inject_faults(world):
    """Hits a minority of the peers again and again, the leader most often."""
    plan, draw = world.plan, world.random("faults")
    until_s = KERNEL.now + plan.seconds
    while KERNEL.now < until_s:
        await world.think(draw, 6)
        await until(lambda: all(peer.status() for peer in world.peers))
        victims = draw.sample(world.peers, draw.randint(1, plan.peers // 2))
        if (leader := world.leader()) and leader not in victims and draw.random() < 0.5:
            victims[0] = leader
        kinds = draw.choices(plan.faults, k=len(victims))
        if any(kind in ALONE for kind in kinds):
            del kinds[1:]
        await asyncio.gather(*map(partial(_inject, world, draw), kinds, victims))
        if draw.random() < 0.5:
            await outlast_waits(world)


async def outlast_waits(world):
    """Returns once all who wait now have made progress. Until then, the next fault can't help."""
    since_s = KERNEL.now + 2
    await asyncio.sleep(2)
    await until(lambda: not world.progress.has_waits_from_before(since_s))


async def _inject(world, draw, kind, peer):
    context = FAULTS[kind](world, draw, peer)
    text, excused = await context.__aenter__()
    world.timeline.note(text, SOURCE)
    world.timeline.counts[f"fault {kind}"] += 1
    with world.progress.during_fault(excused or kind):
        await asyncio.sleep(draw.uniform(0.1, draw.choice((2, 6, 12))))
        if excused != EVERYBODY and draw.random() < 0.5:
            await outlast_waits(world)
        if draw.random() < 0.7:
            await _aim_at_news(world, draw)
        await context.__aexit__(None, None, None)
    world.timeline.note(f"over: {text}", SOURCE)


async def _aim_at_news(world, draw):
    """Returns at about the moment of a grant, so that what the fault has delayed races with it."""
    last_s = world.news_s
    with suppress(TimeoutError):
        async with asyncio.timeout(3):
            await until(lambda: world.news_s != last_s, 0.002)
    await asyncio.sleep(draw.uniform(0, 2 * world.plan.step_s))

"""Faults of the network, the name servers and the proxy."""

import asyncio
from contextlib import contextmanager
from itertools import permutations

from tests.sim.system.checks.progress import EVERYBODY
from tests.sim.system.faults.kinds import fault
from tests.sim.system.tcp import RST
from tests.sim.system.world import CLIENT_PORT, PEER_PORT


@contextmanager
def _counted(counter, keys):
    counter.update(keys)
    yield
    counter.subtract(keys)


@contextmanager
def held(sockets):
    for each in sockets:
        each.is_held = True
    yield
    for each in sockets:
        each.release()


def request_ends(source, target):
    """Returns the ends with which one peer sends requests to another."""
    ends = [each.other for each in target.sockets if each.port == PEER_PORT]
    return [each for each in ends if each.machine is source]


def reset(peer, port):
    for each in peer.sockets:
        if each.port == port:
            each.receive(RST)
            each.other.receive(RST)


def isolated(world, peer, others):
    routes = [route for other in others for route in ((peer, other), (other, peer))]
    return _counted(world.network.cuts, routes)


def refusing(world, source, peers, port):
    """A firewall breaks and refuses the connections of one machine."""
    for each in source.sockets:
        if each.other.port == port and each.other.machine in peers:
            each.receive(RST)
            each.other.receive(RST)
    return _counted(world.network.refusals, [(source, peer, port) for peer in peers])


def _others(world, draw, peer):
    """Returns the other peers, and sometimes all clients too."""
    machines = draw.choice((world.peers, world.network.machines.values()))
    return [each for each in machines if each is not peer]


def _names(machines):
    return ", ".join(each.name for each in machines) if len(machines) < 5 else "all"


@fault(0.6, sudden=True)
async def partition(world, draw, peer):
    others = _others(world, draw, peer)
    with isolated(world, peer, others):
        yield f"{peer.name} is cut off from {_names(others)}", peer.name


@fault(0.4, sudden=True)
async def one_way_cut(world, draw, peer):
    others, is_mute = _others(world, draw, peer), draw.random() < 0.5
    routes = [(peer, other) if is_mute else (other, peer) for other in others]
    with _counted(world.network.cuts, routes):
        direction = "to" if is_mute else "from"
        yield f"{peer.name} loses its packets {direction} {_names(others)}", peer.name


@fault(0.2, alone=True)
async def broken_link(world, draw, peer):
    """Both still reach the third peer, and all clients."""
    other = draw.choice([each for each in world.peers if each is not peer])
    routes = draw.sample([(peer, other), (other, peer)], draw.randint(1, 2))
    with _counted(world.network.cuts, routes), _counted(world.progress.excused, [other.name]):
        yield f"packets are lost: {'; '.join(map(_names, routes))}", peer.name


@fault(0.3, alone=True, sudden=True)
async def dead_switch(world, draw, _):
    """All peers keep running, but none has a majority."""
    with _counted(world.network.cuts, list(permutations(world.peers, 2))):
        yield "no peer reaches another", EVERYBODY


@fault(0.6, sudden=True)
async def refused_connections(world, draw, peer):
    port = draw.choice((PEER_PORT, PEER_PORT, CLIENT_PORT))
    reset(peer, port)
    rules = [(source, peer, port) for source in world.network.machines.values()]
    with _counted(world.network.refusals, rules):
        yield f"{peer.name} refuses connections to port {port}", peer.name


@fault(0.2)
async def dead_connection(world, draw, peer):
    busy = sorted(peer.sockets, key=lambda each: -each.sent_s)[:8]
    chosen = draw.sample(busy, min(len(busy), 1))
    with held([end for each in chosen for end in (each, each.other)]):
        yield f"a connection is silently dead: {' '.join(map(str, chosen))}", ""


@fault(0.08)
async def forgotten_connection(world, draw, _):
    """A firewall has forgotten one connection of each worker. Calls on the others succeed."""
    workers = [each for each in world.clients if "worker" in each.name and each.sockets]
    chosen = [draw.choice(each.sockets) for each in workers]
    with held([end for each in chosen for end in (each, each.other)]):
        yield f"connections are silently dead: {', '.join(map(str, chosen))}", ""
        await asyncio.sleep(world.plan.max_wait_s + 6)  # until a new task would be overdue


@fault(0.4, sudden=True)
async def late_requests(world, draw, peer):
    """New connections work, so a retry overtakes the first attempt."""
    port = draw.choice((PEER_PORT, CLIENT_PORT))
    with held([each.other for each in peer.sockets if each.port == port]):
        yield f"requests on open connections to {peer.name}:{port} are delayed", ""


@fault(0.1, alone=True)
async def dead_name_servers(world, draw, _):
    """Peers that already know each other's addresses must be able to reconnect."""
    await asyncio.sleep(world.plan.lookup_s)
    world.network.has_name_server = False
    for each in list(world.network.sockets.values()):
        if PEER_PORT in (each.port, each.other.port):
            each.receive(RST)
    yield "no name server responds, and all connections between peers break", ""
    world.network.has_name_server = True


@fault(1, alone=True, sudden=True)
async def lost_route(world, draw, _):
    """Only a plan with a balancer has it."""
    world.balancer.set_route(exists=False)
    yield "the proxy has lost its route, and responds with 404", EVERYBODY
    world.balancer.set_route(exists=True)


@fault(1, sudden=True)
async def reset_connections(world, draw, _):
    """The responses in flight are lost, so clients or peers must repeat their requests."""
    port = draw.choice((PEER_PORT, CLIENT_PORT, CLIENT_PORT))
    for peer in world.peers:
        reset(peer, port)
    yield f"all connections to port {port} are reset", ""

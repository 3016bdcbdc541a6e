"""The tables of drills. Each seed runs a share, so that a few seeds in a row have all."""

import asyncio
from contextlib import aclosing, asynccontextmanager

from gaia_grpc.client import Client
from tests.sim.system.checks.progress import EVERYBODY
from tests.sim.system.faults.links import refusing
from tests.sim.system.kernel import KERNEL
from tests.sim.system.users.raw import RawClient
from tests.sim.system.users.scenario import User
from tests.sim.system.world import CLIENT_PORT, until

DRILLS = {}
CLIENT_DRILLS, SECURE_DRILLS = set(), set()
TURNS = 3
"""The drills of clients run together in one turn. Those of peers share the other turns."""
OWN_TURNS = {}
LIMIT_S = 90
FAILED_AFTER_S = 12
SETTINGS = {
    "session.failed_after": f"{FAILED_AFTER_S}s",
    "session.degraded_after": "6s",
    "session.heartbeat_interval": "2s",
    "alert.peer_lost_after": "2s",
}


def client_drill(function):
    """Adds a drill that disturbs only its own clients, so it can run beside others."""
    CLIENT_DRILLS.add(function.__name__)
    DRILLS[function.__name__] = function


def peer_drill(function):
    """Adds a drill that needs the cluster for itself."""
    DRILLS[function.__name__] = function


def only_if_secure(function):
    SECURE_DRILLS.add(function.__name__)
    return function


def only_in_turn(turn):
    """Runs a drill in one of six seeds. Even turns are secure; 2 and 5 are those of clients."""

    def note(function):
        OWN_TURNS[function.__name__] = turn
        return function

    return note


def drills_of(seed):
    turn, own = seed % TURNS, seed % (2 * TURNS)
    of_peers, of_clients = _by_kind(DRILLS)
    names = [name for name in of_peers if OWN_TURNS.get(name) == own]
    if turn == TURNS - 1:
        return (*names, *(name for name in of_clients if OWN_TURNS.get(name, own) == own))
    shared = [name for name in of_peers if name not in OWN_TURNS]
    return (*names, *shared[turn :: TURNS - 1])


def _by_kind(names):
    of_peers = [name for name in names if name not in CLIENT_DRILLS]
    return of_peers, [name for name in names if name in CLIENT_DRILLS]


def _rounds(names):
    """Returns lists of the drills that run together."""
    of_peers, of_clients = _by_kind(names)
    rounds = [[name] for name in of_peers]
    return [*rounds, of_clients] if of_clients else rounds


class DrillUser(User):
    """Has a machine of its own, and uses no balancer."""

    def __init__(self, world, name):
        super().__init__(world, name, None, RawClient(world, world.random(f"{name} stubs")))
        self.machine, self.leader = KERNEL.process.machine, world.leader()
        self.follower = self.draw.choice(self.others(self.leader))
        self.client = self.connect()

    def others(self, peer):
        return [each for each in self.world.peers if each is not peer]

    def connect(self, **options):
        addresses = [each.address for each in (self.leader, *self.others(self.leader))]
        return Client.connect(addresses, connect_timeout=0, **options)

    def offline(self):
        return refusing(self.world, self.machine, self.world.peers, CLIENT_PORT)

    @asynccontextmanager
    async def settings(self, changes):
        cluster = self.client.cluster
        usual = {each.name: each.value for each in (await cluster.settings()).settings.settings}
        await cluster.update_settings(changes)
        yield
        await cluster.update_settings({name: usual[name] for name in changes})

    async def new_session(self, suffix=""):
        response = await self.client.sessions.register(self.name + suffix, max_concurrent_tasks=9)
        return response.session.session_id

    def at(self, peer, rpc, timeout_s=20, metadata=(), /, **fields):
        """Starts a single attempt."""
        return asyncio.create_task(self.raw.attempt(peer, rpc, timeout_s, metadata, **fields))


async def run_drills(world):
    for peer in world.peers:
        peer.slowdown = 1
    async with world.connect(world.random("drills")) as client:
        await client.cluster.update_settings(SETTINGS)
    with world.progress.during_fault(EVERYBODY):
        await recovered(world)
        for names in _rounds(world.plan.drills):
            for name in names:
                world.add_user(name, _run(world, name))
            world.speed_up()
            await until(lambda: all(each.done() for each in world.users))
            await asyncio.wait_for(recovered(world), LIMIT_S)
    world.progress.forget()


async def _run(world, name):
    world.timeline.note_fault(f"drill: {name}")
    async with asyncio.timeout(LIMIT_S):
        user = DrillUser(world, name)
        async with user.client, aclosing(user.raw):
            await user.client.locks.get(name)
            await DRILLS[name](user)
    user.count(f"drill {name}")


async def recovered(world):
    """Waits until each peer has served a read, and no delayed packet is left between them."""
    sockets = [each for peer in world.peers for each in peer.sockets]
    await until(lambda: not any(each.is_retransmitting for each in sockets))
    await world.all_serving()
    await asyncio.sleep(0.3)  # for writes in flight, and a handover that has begun
    await world.all_serving()
    async with aclosing(RawClient(world, None)) as raw:
        for peer in world.peers:
            await raw.attempt(peer, "GetLock", 20, name="recovered")

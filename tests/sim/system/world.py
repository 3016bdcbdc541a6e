"""The machines of one run: peers at their default settings, a balancer, and clients."""

import asyncio
import random

from gaia_grpc.client import Client
from gaia_grpc.config import PeerConfig
from gaia_grpc.http2.choice import NGHTTP2
from gaia_grpc.server.peer_server import PeerServer
from tests.chaos.history import History
from tests.sim.system.balancer import Balancer
from tests.sim.system.kernel import KERNEL
from tests.sim.system.network import DOMAIN, Machine, Network
from tests.sim.system.progress import Progress

CLIENT_PORT, PEER_PORT = 50051, 50061
SCHOOLS = ("oak", "elm")


async def until(condition, poll_s=0.1):
    """Waits for something in another process, whose events this loop can't await."""
    while not condition():  # noqa: ASYNC110
        await asyncio.sleep(poll_s)


class PeerMachine(Machine):
    def __init__(self, network, name, names, folder):
        super().__init__(network, name)
        self.address = f"{self.host}:{CLIENT_PORT}"
        self.disk.folder = folder / name
        self._members = tuple((each, f"{each}{DOMAIN}:{PEER_PORT}") for each in names)

    def boot(self):
        peer_listen, folder = f"{self.host}:{PEER_PORT}", str(self.disk.folder)
        place = self.name, self.address, peer_listen, self._members, folder
        self.server = PeerServer(PeerConfig(*place, transport=NGHTTP2, bootstrap=True))
        self._stop = asyncio.Event()
        self._running = self.start(self.server.run(self._stop))

    async def terminate(self):
        self.process.call_soon(self._stop.set)
        await until(self._running.done)
        self.kill()

    def status(self, at_index=0):
        """Returns None unless the peer runs."""
        is_up = self.process.is_alive and self.server.ready.is_set()
        return self.server.hosted.log.status(at_index) if is_up else None


class World:
    def __init__(self, plan, timeline, folder):
        self.plan, self.timeline = plan, timeline
        self.network = Network(self.random("network"), timeline)
        self.progress = Progress(timeline, plan.max_wait_s)
        self.history = History()
        names = [f"n{number + 1}" for number in range(plan.peers)]
        self.peers = [PeerMachine(self.network, name, names, folder) for name in names]
        self.addresses = [peer.address for peer in self.peers]
        self.clients, self.users, self.listeners = [], [], []
        self.is_stopping = False
        self.known = set()
        """The (task or lock, token) pairs that users have received."""
        self.news_s = 0.0
        """When a user last began a write that ends the wait of another."""

    def random(self, name):
        return random.Random(f"{self.plan.seed} {name}")

    def slow_down(self):
        plan, draw = self.plan, self.random("slowness")
        self.network.lookup_s = plan.lookup_s
        for peer in self.peers:
            peer.delay_s = plan.peer_round_trip_s / 4
        for peer in draw.sample(self.peers, min(plan.slow_disks, plan.peers)):
            peer.disk.sync_s = plan.sync_s
        draw.choice(self.peers).bytes_per_s = plan.bytes_per_s
        draw.choice(self.peers).slowdown = plan.slowdown

    def add_balancer(self):
        machine = Machine(self.network, "balancer")
        machine.start(Balancer([peer.host for peer in self.peers], CLIENT_PORT).run())
        self.addresses = [f"{machine.host}:{CLIENT_PORT}"]

    def add_user(self, name, coroutine):
        machine = Machine(self.network, name)
        machine.delay_s = max(self.plan.client_round_trip_s / 2 - self.peers[0].delay_s, 0)
        machine.bytes_per_s = self.plan.bytes_per_s
        self.clients.append(machine)
        self.users.append(machine.start(coroutine))
        return self.users[-1]

    def connect(self, draw, **options):
        addresses = draw.sample(self.addresses, len(self.addresses))
        discovers = not self.plan.has_balancer
        return Client.connect(addresses, connect_timeout=0, discover_peers=discovers, **options)

    def leader(self):
        """Returns the leader of the highest term; None if no running peer leads."""
        found = [(peer.status(), peer) for peer in self.peers]
        leaders = {own.term: peer for own, peer in found if own and own.leader_id == peer.name}
        return leaders[max(leaders)] if leaders else None

    def announce(self):
        self.news_s = KERNEL.now

    async def think(self, draw, max_s):
        """Pauses a user. In a long run, users are slower, to save CPU time."""
        until_s = KERNEL.now + draw.uniform(0, max_s) * (8 if self.plan.is_long else 1)
        while not self.is_stopping and until_s - KERNEL.now > 0.001:  # noqa: ASYNC110
            await asyncio.sleep(min(until_s - KERNEL.now, 1))

    def expect(self, condition, text):
        if not condition:
            self.timeline.fail(text)

"""Checks each unary call of the SDK, including those that workers and buffers make."""

from itertools import count

from gaia_grpc.client.connection import Connection
from gaia_grpc.transport.grpc_transport import GrpcTransport
from gaia_grpc.transport.options import TransportOptions
from tests.sim.system.hooks import around, before
from tests.sim.system.kernel import KERNEL

METRICS_DELAY_S = 3
"""A peer may delay a call with `may_wait` for so long."""
LOOKUP_S = 0.05
"""A peer waits so long for a name server, and then uses the address that it knows."""
LARGE_BYTES = TransportOptions().max_shared_call_size_bytes
CALL = "SDK call"


class LargeCalls:
    """A follower connects for its first large call, so only that one may wait for a lookup."""

    def __init__(self, world):
        self._world, self._connected, self._resolved_s = world, set(), 0.0
        self.subjects = set()
        before(GrpcTransport, "forward", self._forwarding)

    @property
    def lookup_left_s(self):
        return max(self._resolved_s - KERNEL.now, 0)

    def _forwarding(self, peer, _, leader_id, call, *__):
        # The faults between two quiet periods may have closed the connection.
        route = peer.name, leader_id, self._world.progress.quiet_since_s
        if len(call.command or b"") > LARGE_BYTES and route not in self._connected:
            self._connected.add(route)
            lookup_s = min(self._world.plan.lookup_s, LOOKUP_S)
            self._resolved_s = KERNEL.now + lookup_s
            for subject in self.subjects:
                self._world.progress.extend(CALL, subject, lookup_s)


def check_calls(world):
    numbers, large = count(), LargeCalls(world)

    async def call(usual, connection, method, request, **options):
        subject = f"{type(request).__name__} {next(numbers)} of {KERNEL.process.machine.name}"
        timer_s = request.wait.ToMilliseconds() / 1000 if hasattr(request, "wait") else 0
        timer_s += METRICS_DELAY_S * getattr(request, "may_wait", False)
        calls = 2 if timer_s else 1
        if request.ByteSize() > LARGE_BYTES:
            large.subjects.add(subject)
            timer_s += large.lookup_left_s
        # A client that knows only one peer has to wait for it.
        who = "".join(at.name for at in world.peers if connection.addresses == (at.address,))
        with world.progress.of(CALL, subject, who, timer_s=timer_s, calls=calls):
            response = await usual(connection, method, request, **options)
        world.witness.check_acknowledged(response)
        return response

    around(Connection, "call", call)

"""Checks each unary call of the SDK, including those that workers and buffers make."""

from itertools import count

from gaia_grpc.client.connection import Connection
from gaia_grpc.transport.options import TransportOptions
from tests.sim.system.hooks import around
from tests.sim.system.kernel import KERNEL

METRICS_DELAY_S = 3
"""A peer may delay a call with `may_wait` for so long."""


def check_calls(world):
    numbers = count()

    async def call(usual, connection, method, request, **options):
        subject = f"{type(request).__name__} {next(numbers)} of {KERNEL.process.machine.name}"
        timer_s = request.wait.ToMilliseconds() / 1000 if hasattr(request, "wait") else 0
        timer_s += METRICS_DELAY_S * getattr(request, "may_wait", False)
        calls = 2 if timer_s else 1
        if request.ByteSize() > TransportOptions().max_shared_call_size_bytes:
            timer_s += world.plan.lookup_s  # a follower may first open its connection for these
        # A client that knows only one peer has to wait for it.
        who = "".join(at.name for at in world.peers if connection.addresses == (at.address,))
        with world.progress.of("SDK call", subject, who, timer_s=timer_s, calls=calls):
            response = await usual(connection, method, request, **options)
        world.witness.check_acknowledged(response)
        return response

    around(Connection, "call", call)

"""Calls any RPC by its name at a chosen peer, without the SDK."""

import asyncio
import math
from contextlib import suppress

import grpc
from google.protobuf import descriptor_pool
from google.protobuf.message_factory import GetMessageClass

from gaia_grpc import errors
from gaia_grpc.client.rpc_errors import UNREACHABLE, leader_hint, to_gaia_error
from gaia_grpc.services.registry import SERVICES
from tests.chaos.waiting_clients import METADATA, OPTIONS
from tests.sim.system.kernel import KERNEL
from tests.sim.system.security import OPERATOR_TOKEN, open_channel

RPCS = {
    method.name: method
    for service in SERVICES
    for method in descriptor_pool.Default().FindServiceByName(service).methods
}
TRANSIENT = (
    *(errors.UnavailableError, errors.OutcomeUnknownError),
    *(errors.OverloadedError, errors.ResourceExhaustedError),
)


class RawClient:
    def __init__(self, world, draw, token=OPERATOR_TOKEN, *, peer_waits_s=math.inf):
        """`peer_waits_s` is the time after which a peer gives up, whatever the call's deadline."""
        self._world, self._draw, self._peer_waits_s = world, draw, peer_waits_s
        self._channels = {peer: open_channel(peer.address, OPTIONS, token) for peer in world.peers}

    def start(self, peer, rpc, timeout_s=None, metadata=(), /, **fields):
        method, channel = RPCS[rpc], self._channels[peer]
        request, response = map(GetMessageClass, (method.input_type, method.output_type))
        make = channel.stream_stream if method.client_streaming else channel.unary_unary
        path = f"/{method.containing_service.full_name}/{rpc}"
        call = make(path, request.SerializeToString, response.FromString)
        message = None if method.client_streaming else request(**fields)
        return call(message, timeout=timeout_s, metadata=metadata)

    async def attempt(self, peer, rpc, timeout_s, metadata=(), /, **fields):
        """Raises the SDK's errors."""
        began_s, world = KERNEL.now, self._world
        needed_s = world.plan.call_s + (0 if self._is_connected(peer) else world.plan.lookup_s)
        # After a power cut, only its next call shows that an idle connection is gone.
        is_dead = any(at.transport.other.is_closing() for at in self._channels[peer].connections)
        try:
            response = await (call := self.start(peer, rpc, timeout_s, metadata, **fields))
        except grpc.aio.AioRpcError as status:
            error = to_gaia_error(status)
            given_s = min(timeout_s, self._peer_waits_s)
            had_time = began_s >= world.progress.quiet_since_s and given_s > needed_s
            # A plain channel may still wait for its next attempt to connect.
            is_excused = is_dead or error.instance_reason == UNREACHABLE
            if had_time and isinstance(error, TRANSIENT) and not is_excused:
                world.timeline.fail(f"{rpc} at {peer.name} fails without a fault: {error}")
            raise error from None
        if began_s >= world.progress.quiet_since_s:
            hint = leader_hint(await call.trailing_metadata())
            world.expect(hint == world.leader().address, f"{peer.name} names the leader {hint!r}")
        world.witness.check_acknowledged(response)
        return response

    def _is_connected(self, peer):
        return self._channels[peer].get_state() is grpc.ChannelConnectivity.READY

    async def call(self, rpc, /, **fields):
        """Tries the peers in a random order, so it often reaches one that lags."""
        world, peers = self._world, self._draw.sample(self._world.peers, len(self._channels))
        timeout_s = 0.5 + world.plan.call_s
        lookups_s = world.plan.lookup_s * sum(not self._is_connected(peer) for peer in peers)
        subject = f"{rpc} {self._draw.getrandbits(32)}"
        with world.progress.of("stub call", subject, timer_s=lookups_s, calls=1):
            while True:
                for peer in peers:
                    with suppress(*TRANSIENT):
                        return await self.attempt(peer, rpc, timeout_s, METADATA, **fields)
                await asyncio.sleep(0.5)

    async def aclose(self):
        for channel in self._channels.values():
            await channel.close()

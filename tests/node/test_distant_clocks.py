"""Log time can only catch up after an outage if the leader gets the clocks of a majority."""

import asyncio
from types import SimpleNamespace

from gaia_grpc.errors import UnavailableError
from gaia_grpc.node.loop.real_time import Clocks
from gaia_grpc.node.members.clocks import read_clocks
from tests.support.virtual_time import in_virtual_time

ROUND_TRIP_S = 0.8


async def test_the_clock_of_a_distant_voter_counts():
    async def identify(peer, request, timeout_s):
        if timeout_s < ROUND_TRIP_S:
            raise UnavailableError(f"{peer} does not answer")
        return SimpleNamespace(wall_ms=5_007)

    members = SimpleNamespace(node_id="n1", peer_uuid="u1", voters=("n1", "n2", "n3"))
    transport, clock = SimpleNamespace(identify=identify), SimpleNamespace(wall_ms=lambda: 5_000)
    assert await read_clocks(members, transport, clock) == Clocks([0, 7], 2)


@in_virtual_time
async def test_a_leader_waits_for_a_late_majority_but_only_briefly_for_the_others():
    async def identify(peer, request, timeout_s):
        delay_s = {"n2": 5, "n3": 7}[peer]
        await asyncio.wait([asyncio.Future()], timeout=min(delay_s, timeout_s))
        if timeout_s < delay_s:
            raise UnavailableError(f"{peer} does not answer")
        return SimpleNamespace(wall_ms=65_000)

    members = SimpleNamespace(node_id="n1", peer_uuid="u1", voters=("n1", "n2", "n3"))
    transport, clock = SimpleNamespace(identify=identify), SimpleNamespace(wall_ms=lambda: 5_000)
    assert await read_clocks(members, transport, clock) == Clocks([0, 60_000], 2)

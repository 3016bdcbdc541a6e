"""Log time can only catch up after an outage if the leader gets the clocks of a majority."""

from types import SimpleNamespace

from gaia_grpc.errors import UnavailableError
from gaia_grpc.node.loop.real_time import Clocks
from gaia_grpc.node.members.clocks import read_clocks

ROUND_TRIP_S = 0.8


async def test_the_clock_of_a_distant_voter_counts():
    async def identify(peer, request, timeout_s):
        if timeout_s < ROUND_TRIP_S:
            raise UnavailableError(f"{peer} does not answer")
        return SimpleNamespace(wall_ms=5_007)

    members = SimpleNamespace(node_id="n1", peer_uuid="u1", voters=("n1", "n2", "n3"))
    transport, clock = SimpleNamespace(identify=identify), SimpleNamespace(wall_ms=lambda: 5_000)
    assert await read_clocks(members, transport, clock) == Clocks([0, 7], 2)

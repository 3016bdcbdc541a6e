"""Asks the voters for their wall clocks."""

import asyncio

from gaia_grpc.errors import GaiaError
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.loop.real_time import Clocks
from gaia_grpc.node.members.membership import Membership
from gaia_grpc.raft.types import NodeId
from gaia_grpc.state.base.catching_up import MAX_LAG_MS
from gaia_grpc.transport.api import IdentifyRequest, PeerTransport

MAJORITY_TIMEOUT_S = 8.0
"""A leader has a majority, but its calls may need a name lookup and a new connection."""
OTHERS_TIMEOUT_S = 1.0
"""How much longer the other clocks may take, if those of the first majority differ."""


async def read_clocks(membership: Membership, transport: PeerTransport, clock: Clock) -> Clocks:
    """Returns once a majority shows the same time, or all have answered or failed.

    So a silent peer delays no new leader, unless the other clocks differ.
    """
    request = IdentifyRequest(membership.node_id, membership.peer_uuid)

    async def lead_of(node_id: NodeId) -> int | None:
        try:
            wall_ms = (await transport.identify(node_id, request, MAJORITY_TIMEOUT_S)).wall_ms
        except GaiaError:
            return None
        # Compared on arrival, so a slow answer makes a clock seem behind, and never ahead.
        return wall_ms - clock.wall_ms() if wall_ms else None

    voters = membership.voters
    majority = len(voters) // 2 + 1
    leads_ms = [0] if membership.node_id in voters else []
    asked = [asyncio.create_task(lead_of(each)) for each in voters if each != membership.node_id]
    try:
        for answer in asyncio.as_completed(asked):
            async with asyncio.timeout(OTHERS_TIMEOUT_S if len(leads_ms) >= majority else None):
                if (lead_ms := await answer) is not None:
                    leads_ms.append(lead_ms)
            if len(leads_ms) >= majority and max(leads_ms) - min(leads_ms) <= MAX_LAG_MS:
                break
    except TimeoutError:
        pass  # the majority decides alone
    finally:
        for task in asked:
            task.cancel()
    return Clocks(leads_ms, majority)

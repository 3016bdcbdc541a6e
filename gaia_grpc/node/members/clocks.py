"""Asks the voters for their wall clocks."""

from __future__ import annotations

import asyncio

from gaia_grpc.errors import GaiaError
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.loop.real_time import CHECK_TIMEOUT_S, Clocks
from gaia_grpc.node.members.membership import Membership
from gaia_grpc.raft.types import NodeId
from gaia_grpc.state.base.catching_up import MAX_LAG_MS
from gaia_grpc.transport.api import IdentifyRequest, PeerTransport

ASK_TIMEOUT_S = CHECK_TIMEOUT_S / 2
"""A check takes two round trips: this one, and the commit of its result."""


async def read_clocks(membership: Membership, transport: PeerTransport, clock: Clock) -> Clocks:
    """Returns once a majority shows the same time, or all have answered or failed.

    So a silent peer delays no new leader, unless the other clocks differ.
    """
    request = IdentifyRequest(membership.node_id, membership.peer_uuid)

    async def lead_of(node_id: NodeId) -> int | None:
        try:
            wall_ms = (await transport.identify(node_id, request, ASK_TIMEOUT_S)).wall_ms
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
            if (lead_ms := await answer) is not None:
                leads_ms.append(lead_ms)
            if len(leads_ms) >= majority and max(leads_ms) - min(leads_ms) <= MAX_LAG_MS:
                break
    finally:
        for task in asked:
            task.cancel()
    return Clocks(leads_ms, majority)

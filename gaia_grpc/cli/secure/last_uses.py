"""Asks all peers when tokens were last used: each knows only the calls that it served."""

import asyncio

from gaia.access.v1 import access_pb2
from gaia.common.v1 import common_pb2

from gaia_grpc.cli.connect import ask_statuses, running_peers
from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError

TIMEOUT_S = 2.0


async def add_last_uses(client: Client, principal: access_pb2.Principal) -> list[str]:
    """Fills in the newest use of each token; returns the addresses of peers that do not answer."""
    request = access_pb2.GetPrincipalRequest(
        principal_id=principal.principal_id, consistency=common_pb2.CONSISTENCY_LOCAL
    )
    statuses = await ask_statuses(client, TIMEOUT_S)
    silent = [address for address, status in statuses.items() if not status]
    uses = {each.credential_id: each.last_use_time for each in principal.credentials}

    async def ask(address: str) -> None:
        try:
            answer = await client.cluster.call_peer(
                address, lambda peer: peer.access.GetPrincipal, request, 2 * TIMEOUT_S
            )
        except GaiaError:
            silent.append(address)
            return
        for each in answer.principal.credentials:
            newest = uses.get(each.credential_id)
            if newest is not None and each.last_use_time.ToNanoseconds() > newest.ToNanoseconds():
                newest.CopyFrom(each.last_use_time)

    await asyncio.gather(*(ask(address) for address in running_peers(statuses)))
    return sorted(silent)

"""Asks all peers when tokens were last used: each knows only the calls that it served."""

from __future__ import annotations

import asyncio

import grpc
from gaia.access.v1 import access_pb2
from gaia.common.v1 import common_pb2

from gaia_grpc.client import Client

TIMEOUT_S = 2.0


async def add_last_uses(client: Client, principal: access_pb2.Principal) -> list[str]:
    """Fills in the newest use of each token; returns the addresses of peers that do not answer."""
    request = access_pb2.GetPrincipalRequest(
        principal_id=principal.principal_id, consistency=common_pb2.CONSISTENCY_LOCAL
    )
    silent: list[str] = []
    uses = {each.credential_id: each.last_use_time for each in principal.credentials}

    async def ask(address: str) -> None:
        try:
            answer = await client.peer(address).access.GetPrincipal(
                request, timeout=TIMEOUT_S, metadata=client.connection.metadata
            )
        except grpc.aio.AioRpcError:
            silent.append(address)
            return
        for each in answer.principal.credentials:
            newest = uses.get(each.credential_id)
            if newest is not None and each.last_use_time.ToNanoseconds() > newest.ToNanoseconds():
                newest.CopyFrom(each.last_use_time)

    await asyncio.gather(*map(ask, client.addresses))
    return sorted(silent)

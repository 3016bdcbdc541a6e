"""Calls that are meant for one peer, such as for its status or its audit log.

A target is `HOST:PORT`, or `HOST:PORT/NODE` for a peer behind a load balancer. Such a call names
its peer in the metadata, and any other peer refuses it. It is then retried on a new connection,
since a balancer of TCP keeps each connection at one peer.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Collection
from contextlib import AsyncExitStack, asynccontextmanager
from itertools import count
from typing import Any

import grpc
from google.protobuf.message import Message

from gaia_grpc.client._failover._hedging import HEDGE_DELAY_S, hedged
from gaia_grpc.client.calls._cleanup import shielded
from gaia_grpc.client.channels import PeerSet, Status
from gaia_grpc.client.connection import Connection, UnaryMethod
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.rpc_errors import to_gaia_error
from gaia_grpc.common.addresses import split_target
from gaia_grpc.common.channels import PEER_KEY, WRONG_PEER
from gaia_grpc.errors import GaiaError, OutcomeUnknownError, UnavailableError

TRIES_FOR_A_MEMBER = 10
"""A balancer that chooses at random misses one of three peers this often in 5 of a million runs."""
IMMEDIATE_TRIES = 10
RETRY_DELAY_S = 0.2
"""After an election, a balancer leaves a peer out until its next health check has passed."""
HEDGES = 20
"""At least so many attempts fit into a timeout."""

Found = dict[str, Status | Exception]


async def call_peer[Request: Message, Response: Message](
    connection: Connection,
    target: str,
    method: UnaryMethod[Request, Response],
    request: Request,
    timeout_s: float,
) -> Response:
    """Makes a call that is safe to repeat at exactly one peer."""
    address, node_id = split_target(target)
    if node_id:

        def call(peer: Peer, **options: Any) -> Awaitable[Response]:
            return method(peer)(request, **options)

        async with reach_peer(connection, address, node_id, call, timeout_s) as response:
            return response
    peer = connection.peers.hand_out(address)
    peer.calls += 1
    try:
        return await method(peer)(request, timeout=timeout_s, metadata=connection.metadata)
    except grpc.aio.AioRpcError as error:
        raise to_gaia_error(error) from error
    finally:
        peer.calls -= 1


@asynccontextmanager
async def reach_peer[T](
    connection: Connection,
    address: str,
    node_id: str,
    call: Callable[..., Awaitable[T | None]],
    timeout_s: float,
) -> AsyncIterator[T]:
    """Yields the first result of `call` that is not None, and keeps its connection open."""
    peers, metadata, tries = connection.peers, (*connection.metadata, (PEER_KEY, node_id)), count()
    failure: GaiaError = UnavailableError(
        f"{address} does not lead to {node_id}: use the client address of {node_id} itself"
    )

    async def attempt(left_s: float) -> T | None:
        nonlocal failure
        wait_s = 0 if next(tries) < IMMEDIATE_TRIES else min(RETRY_DELAY_S, left_s / 2)
        await asyncio.sleep(wait_s)
        stack.push_async_callback((peer := peers.connect(address)).channel.close)
        try:
            return await call(peer, timeout=left_s - wait_s, metadata=metadata)
        except grpc.aio.AioRpcError as error:
            if isinstance(cause := to_gaia_error(error), UnavailableError | OutcomeUnknownError):
                failure = cause
            elif cause.instance_reason != WRONG_PEER:
                raise cause from error
        return None

    delay_s = min(HEDGE_DELAY_S, timeout_s / HEDGES)
    max_attempts = TRIES_FOR_A_MEMBER * max(peers.members, 3)
    stack = AsyncExitStack()
    try:
        if (result := await hedged(attempt, timeout_s, delay_s, max_attempts)) is None:
            raise failure
        yield result
    finally:
        with shielded():
            await stack.aclose()


async def find_behind_balancers(peers: PeerSet, found: Found, timeout_s: float) -> Found:
    """Adds the members that only a load balancer leads to.

    `found` has the result for each known address. A balancer's is replaced by one for each peer.
    """
    for address in peers.given:
        living = {at: each for at, each in found.items() if isinstance(each, Status)}
        members = {member.node_id: member for each in living.values() for member in each.peers}
        missing = members.keys() - {each.node_id for each in living.values()}
        if not peers.may_be_balancer(address) or (living and not missing):
            continue
        if address not in living and not isinstance(found[address], OutcomeUnknownError):
            continue  # nobody listens there
        elsewhere = {each.node_id for at, each in living.items() if at != address}
        behind = await _search(peers, address, elsewhere, timeout_s)
        own = living.get(address)
        if not behind.keys() - {own and own.node_id}:
            continue
        behind = {own.node_id: own, **behind} if own else behind
        found = {at: each for at, each in found.items() if at != address}
        for member in [member for each in behind.values() for member in each.peers]:
            if member.node_id in elsewhere:
                continue
            if member.client_address not in living:
                found.pop(member.client_address, None)
            silence = UnavailableError(f"{member.node_id} does not respond through {address}")
            found[f"{address}/{member.node_id}"] = behind.get(member.node_id, silence)
    return found


async def _search(
    peers: PeerSet, address: str, known: Collection[str], timeout_s: float
) -> dict[str, Status]:
    """Opens new connections until all members have responded."""
    found: dict[str, Status] = {}

    async def ask(left_s: float) -> bool | None:
        if (status := await peers._ask_anew(address, left_s)) is None or not status.node_id:
            return None
        found[status.node_id] = status
        return {each.node_id for each in status.peers} <= {*found, *known} or None

    size = max(peers.members, 3)
    await hedged(ask, timeout_s, timeout_s / HEDGES, TRIES_FOR_A_MEMBER * size, 2 * size)
    return found

"""Calls that are meant for one peer, such as for its status or its audit log.

A target is `HOST:PORT`, or `HOST:PORT/NODE` for a peer behind a load balancer. Such a call names
its peer in the metadata, and any other peer refuses it. It is then retried on a new connection,
since a balancer of TCP keeps each connection at one peer.
"""

from __future__ import annotations

import asyncio
from collections.abc import Collection
from contextlib import aclosing
from functools import partial
from itertools import count

import grpc

from gaia_grpc.client._hedging import HEDGE_DELAY_S, hedged_results
from gaia_grpc.client.channels import PeerSet, Status
from gaia_grpc.client.connection import Connection, Request, Response, UnaryMethod
from gaia_grpc.client.rpc_errors import to_gaia_error
from gaia_grpc.common.addresses import split_target
from gaia_grpc.common.channels import PEER_KEY, WRONG_PEER
from gaia_grpc.errors import GaiaError, OutcomeUnknownError, UnavailableError

TRIES_FOR_A_MEMBER = 10
"""A balancer that chooses at random misses one of three peers this often in 5 of a million runs."""
IMMEDIATE_TRIES = 10
RETRY_DELAY_S = 0.2
HEDGES = 20
"""At least so many attempts fit into a timeout."""

Found = dict[str, Status | Exception]


def retry_delay_s(tries: int) -> float:
    """Returns the delay after so many tries that did not reach the peer.

    After an election, a balancer leaves a peer out until its next health check has passed.
    """
    return 0 if tries < IMMEDIATE_TRIES else RETRY_DELAY_S


async def call_peer(
    connection: Connection,
    target: str,
    method: UnaryMethod[Request, Response],
    request: Request,
    timeout_s: float,
) -> Response:
    """Makes a call that is safe to repeat at exactly one peer."""
    address, node_id = split_target(target)
    peers = connection.peers
    if not node_id:
        peer = peers.hand_out(address)
        peer.calls += 1
        try:
            return await method(peer)(request, timeout=timeout_s, metadata=connection.metadata)
        except grpc.aio.AioRpcError as error:
            raise to_gaia_error(error) from error
        finally:
            peer.calls -= 1
    metadata, tries = (*connection.metadata, (PEER_KEY, node_id)), count()

    async def attempt(left_s: float) -> Response | GaiaError:
        await asyncio.sleep(wait_s := min(retry_delay_s(next(tries)), left_s / 2))
        peer = peers.connect(address)
        try:
            return await method(peer)(request, timeout=left_s - wait_s, metadata=metadata)
        except grpc.aio.AioRpcError as error:
            return to_gaia_error(error)
        finally:
            await peer.channel.close()

    failure: GaiaError | None = None
    delay_s = min(HEDGE_DELAY_S, timeout_s / HEDGES)
    max_attempts = TRIES_FOR_A_MEMBER * max(peers.members, 3)
    async with aclosing(hedged_results(attempt, timeout_s, delay_s, max_attempts)) as outcomes:
        async for outcome in outcomes:
            if not isinstance(outcome, GaiaError):
                return outcome
            if outcome.instance_reason == WRONG_PEER:
                continue
            if not isinstance(outcome, UnavailableError | OutcomeUnknownError):
                raise outcome
            failure = outcome
    raise failure or UnavailableError(
        f"{address} does not lead to {node_id}: use the client address of {node_id} itself"
    )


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
    ask, size = partial(peers._ask_anew, address), max(peers.members, 3)
    asks = hedged_results(ask, timeout_s, timeout_s / HEDGES, TRIES_FOR_A_MEMBER * size, 2 * size)
    async with aclosing(asks):
        async for status in asks:
            if status is not None and status.node_id:
                found[status.node_id] = status
                if {each.node_id for each in status.peers} <= {*found, *known}:
                    break
    return found

"""Asks an address for the status of its peer. Behind a load balancer, it may have several."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Sequence

import grpc
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.client.peer import Peer

Status = cluster_pb2.GetStatusResponse
Statuses = Sequence[Status | None]
"""None stands for a request without a response."""

NO_RESPONSE = (
    grpc.StatusCode.DEADLINE_EXCEEDED,
    grpc.StatusCode.UNAVAILABLE,
    grpc.StatusCode.CANCELLED,
)


def any_writable(statuses: Statuses) -> bool:
    return any(each is not None and each.writable for each in statuses)


def lost_members(statuses: Iterable[Status | None]) -> set[str] | None:
    """Returns the members that a leader does not reach; None if no leader has responded."""
    for each in statuses:
        if each is not None and each.writable and each.leader_id == each.node_id:
            return {member.node_id for member in each.peers if not member.reachable}
    return None


async def peer_status(peer: Peer, timeout: float) -> Status | None:
    """Returns the peer's status, or None if it does not respond in time."""
    if peer.channel.get_state() is not grpc.ChannelConnectivity.READY:
        peer.cluster_id = ""  # this call opens a connection, and others may use it before it ends
    began_s = asyncio.get_running_loop().time()
    try:
        status = await peer.cluster.GetStatus(cluster_pb2.GetStatusRequest(), timeout=timeout)
    except grpc.aio.AioRpcError as error:
        peer.cluster_id = ""
        if error.code() in NO_RESPONSE:
            peer.silent_since = min(peer.silent_since, began_s)
            return None
        status = Status()  # a rejection is a response too: the peer is there
    peer.note_response(status.cluster_id, status.node_id)
    return status


async def ask_and_close(connections: Sequence[Peer], timeout: float) -> Statuses:
    """Returns the status on each new connection.

    On a busy line all responses are late. So the time for the others depends on the first one.
    """
    now_s = asyncio.get_running_loop().time
    began_s = now_s()
    asks = [asyncio.create_task(peer_status(each, 4 * timeout)) for each in connections]
    try:
        waiting = set(asks)
        while waiting and not any(each.done() and each.result() for each in asks):
            ended, waiting = await asyncio.wait(
                waiting, timeout=began_s + timeout - now_s(), return_when=asyncio.FIRST_COMPLETED
            )
            if not ended:
                return [None] * len(asks)
        if waiting:
            await asyncio.wait(waiting, timeout=max(timeout / 2, 2 * (now_s() - began_s)))
        return [each.result() if each.done() else None for each in asks]
    finally:
        for each in asks:
            each.cancel()
        # `gather` would pass a cancellation on, and leave the connections open.
        closing = [asyncio.create_task(each.channel.close()) for each in connections]
        await asyncio.wait([*closing, *asks])

"""The SDK asks for a peer's status in the background, so a program can't wait for it to end.

grpcio may crash a child that is forked during such a request. So a fork cancels the request, and
the parent then repeats it.
"""

from __future__ import annotations

import asyncio
from concurrent.futures import Future
from dataclasses import dataclass
from weakref import WeakKeyDictionary

import grpc
from gaia.cluster.v1.cluster_pb2 import GetStatusRequest, GetStatusResponse

from gaia_grpc.client.peer import Peer


@dataclass(eq=False)
class _Request:
    rpc: grpc.aio.UnaryUnaryCall[GetStatusRequest, GetStatusResponse]
    repeat_after: Future[None] | None = None


_open_requests: WeakKeyDictionary[Peer, list[_Request]] = WeakKeyDictionary()


async def request_status(peer: Peer, timeout: float) -> GetStatusResponse:
    """Calls `GetStatus`, and repeats the call if it is interrupted."""
    requests = _open_requests.setdefault(peer, [])
    while True:
        request = _Request(peer.cluster.GetStatus(GetStatusRequest(), timeout=timeout))
        requests.append(request)
        try:
            return await request.rpc
        except asyncio.CancelledError:
            task = asyncio.current_task()
            if request.repeat_after is None or task is None or task.cancelling():
                raise
        finally:
            requests.remove(request)
        await asyncio.wrap_future(request.repeat_after)


def interrupt_status_requests(peer: Peer, until: Future[None]) -> None:
    """Cancels the open requests. They are sent again once `until` is done."""
    for request in _open_requests.get(peer, ()):
        request.repeat_after = until
        request.rpc.cancel()

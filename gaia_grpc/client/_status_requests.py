"""The SDK asks for a peer's status in the background, so a program can't wait for it to end.

grpcio may crash a child that is forked during such a request. So a fork cancels the request, and
the parent then repeats it.
"""

import asyncio
from concurrent.futures import Future
from dataclasses import dataclass
from typing import TYPE_CHECKING

import grpc
from gaia.cluster.v1.cluster_pb2 import GetStatusRequest, GetStatusResponse

if TYPE_CHECKING:  # only the type stubs have these names
    from gaia.cluster.v1.cluster_pb2_grpc import ClusterServiceAsyncStub


@dataclass(eq=False)
class _Request:
    rpc: grpc.aio.UnaryUnaryCall[GetStatusRequest, GetStatusResponse]
    is_interrupted: bool = False


class StatusRequests:
    """The open requests of one connection."""

    def __init__(self) -> None:
        self._open: list[_Request] = []
        self._pause: Future[None] | None = None

    async def get(self, stub: ClusterServiceAsyncStub, timeout: float) -> GetStatusResponse:
        """Calls `GetStatus`, and repeats the call if it is interrupted.

        A repetition that begins after `timeout` is not interrupted. Otherwise a program that forks
        all the time would never learn of the other peers.
        """
        loop = asyncio.get_running_loop()
        until_s = loop.time() + timeout
        while True:
            # A pool forks several times in a row, so the next pause may have begun meanwhile.
            while self._pause is not None and not self._pause.done():
                await asyncio.wrap_future(self._pause)
            request = _Request(stub.GetStatus(GetStatusRequest(), timeout=timeout))
            if loop.time() >= until_s:
                return await request.rpc
            self._open.append(request)
            try:
                return await request.rpc
            except asyncio.CancelledError:
                task = asyncio.current_task()
                if not request.is_interrupted or task is None or task.cancelling():
                    raise
            finally:
                self._open.remove(request)

    def interrupt(self, until: Future[None]) -> None:
        """Cancels the open requests, and sends none before `until` is done."""
        self._pause = until
        for request in self._open:
            request.is_interrupted = True
            request.rpc.cancel()

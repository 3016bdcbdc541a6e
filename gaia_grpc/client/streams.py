"""Server streams that continue at another peer after a failure.

`ResumableStream` reconnects through `_failover/_reader.py`, and its owner makes each request. If
the caller is cancelled or its time is up, the pending read stays, so no message is lost.
"""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import AsyncGenerator, AsyncIterator, Callable
from typing import Any, Self

import grpc
from google.protobuf.message import Message

from gaia_grpc.client._failover._reader import (
    FIRST_MESSAGE_S as FIRST_MESSAGE_S,
)
from gaia_grpc.client._failover._reader import (
    SPREAD_FROM_STREAMS as SPREAD_FROM_STREAMS,
)
from gaia_grpc.client._failover._reader import (
    Reader,
    retrieve_error,
)
from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.calls._cleanup import shielded
from gaia_grpc.client.calls._futures import any_ends
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.peer import Peer
from gaia_grpc.errors import UnavailableError

type StreamMethod[Request: Message, Response: Message] = Callable[
    [Peer], grpc.aio.UnaryStreamMultiCallable[Request, Response]
]

MAX_OVERDUE_S = 6.0
"""If a progress message is later than this, the watch resumes at another peer."""


def silence_after(interval_s: float) -> float:
    """Returns the silence after which a stream with this progress interval leaves its peer."""
    return interval_s + min(2 * interval_s + 1, MAX_OVERDUE_S)


class ResumableStream[Request: Message, Response: Message]:
    """The messages of a stream, over all reconnects. Only one caller may read at a time."""

    def __init__(
        self,
        connection: Connection,
        method: StreamMethod[Request, Response],
        make_request: Callable[[], Request],
        *,
        silence: float,
        timeout: Seconds | None = None,
        address: str | None = None,
        may_spread: bool = False,
    ) -> None:
        """Does no I/O.

        Args:
            connection: the peers.
            method: chooses the stub's method.
            make_request: returns the request for each connect, with the present cursor.
            silence: seconds without a message after which another peer is asked.
            timeout: seconds without an answer from any peer before an error. None gives up only if
                a proxy refuses the new stream for the client's timeout.
            address: the peer to ask first; by default the one that calls go to.
            may_spread: whether the default is any peer, once the client has many streams.
        """
        self._reader = Reader(
            connection, method, make_request, silence, to_seconds(timeout), may_spread
        )
        self._reader.address = address
        self._read: asyncio.Task[Response] | None = None
        self._closed = False
        self.reconnects = 0
        self._reader.on_reconnect = self._count_reconnect

    def _count_reconnect(self) -> None:
        self.reconnects += 1

    @property
    def address(self) -> str | None:
        """The peer that serves the stream, or that is asked next."""
        return self._reader.address

    @property
    def interrupted(self) -> bool:
        """Whether the last attempt failed and no message has arrived since."""
        return self._reader.failures > 0

    @staticmethod
    def time() -> float:
        """Returns the loop's time in seconds, which all timeouts here use."""
        return asyncio.get_running_loop().time()

    async def next(self, timeout: float | None = None) -> Response | None:
        """Returns the next message, or None if none arrived within `timeout` seconds.

        Raises:
            DomainError: the peer rejected the request.
            UnavailableError: no peer answered within the stream's own timeout.
        """
        if not self._closed:
            if self._read is None:
                self._reader.caller.require_open()
                self._read = asyncio.create_task(self._reader.run())
                self._read.add_done_callback(retrieve_error)
            read = self._read
            if not await any_ends({read}, timeout):
                return None
            self._read = None
            if not read.cancelled():
                return read.result()
            self._reader.caller.require_open()
        raise UnavailableError("the stream is closed")

    async def close(self) -> None:
        """Ends the stream and a pending `next`; idempotent."""
        self._closed = True
        self._reader.close()
        if self._read is not None:
            self._read.cancel()
            with shielded():
                await asyncio.wait({self._read})


class Subscription[Item](ABC):
    """An async iterator over a `ResumableStream`; `close` or the end of `async with` ends it."""

    def __init__(self, stream: ResumableStream[Any, Any]) -> None:
        self._stream = stream
        self._closed = False

    @property
    def reconnects(self) -> int:
        """How often the stream had to be opened again."""
        return self._stream.reconnects

    @property
    def interrupted(self) -> bool:
        """Whether the connection is lost at this moment. The SDK reconnects by itself."""
        return self._stream.interrupted

    @property
    def address(self) -> str | None:
        """The peer that serves the stream."""
        return self._stream.address

    @abstractmethod
    async def next(self, timeout: Seconds | None = None) -> Item | None:
        """Returns the next item, or None if none arrived within `timeout` seconds."""

    def __aiter__(self) -> AsyncIterator[Item]:
        return self

    async def __anext__(self) -> Item:
        while not self._closed:
            try:
                item = await self.next()
            except UnavailableError:
                if self._closed:
                    break
                raise
            if item is not None:
                return item
        raise StopAsyncIteration

    async def close(self) -> None:
        """Ends the stream and the iteration; idempotent."""
        self._closed = True
        await self._stream.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, kind: object, error: object, trace: object) -> None:
        await self.close()


async def watch[Request: Message, Response: Message](
    connection: Connection,
    method: StreamMethod[Request, Response],
    request: Request,
    *,
    silence: float,
    address: str | None = None,
) -> AsyncGenerator[Response]:
    """Yields messages, over all reconnects. Without `aclose` the RPC may stay open for a while."""
    stream = ResumableStream(connection, method, lambda: request, silence=silence, address=address)
    try:
        while True:
            message = await stream.next()
            if message is not None:
                yield message
    finally:
        await stream.close()

"""Server streams that continue at another peer after a failure.

`ResumableStream` opens the stream, notices silence, and changes to another peer after any failure
that is not a rejection. Its owner makes the request for each connect. No message is lost: if the
caller is cancelled or its time is up, the pending read stays, since cancelling it would end the
whole RPC.
"""

from __future__ import annotations

import asyncio
from abc import ABC, abstractmethod
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Coroutine
from types import TracebackType
from typing import Any, Generic, Self, TypeVar, cast
from weakref import WeakSet

import grpc
from google.protobuf.message import Message

from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.connection import Connection, Way
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.retry import Attempts, Next
from gaia_grpc.client.rpc_errors import to_gaia_error
from gaia_grpc.common.channels import REQUIRE_LEADER
from gaia_grpc.errors import GaiaError, OutcomeUnknownError, UnavailableError

Request = TypeVar("Request", bound=Message)
Response = TypeVar("Response", bound=Message)
Item = TypeVar("Item")
StreamMethod = Callable[[Peer], grpc.aio.UnaryStreamMultiCallable[Request, Response]]

FIRST_MESSAGE_S = 5.0
SPREAD_FROM_STREAMS = 100
"""Each open stream costs its peer CPU time. So many are too many for the leader alone."""
MAX_OVERDUE_S = 6.0


def silence_after(interval_s: float) -> float:
    """Returns the silence after which a stream with this progress interval leaves its peer."""
    return interval_s + min(2 * interval_s + 1, MAX_OVERDUE_S)


class ResumableStream(Generic[Request, Response]):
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
            timeout: seconds without an answer from any peer before an error; None never gives up.
            address: the peer to ask first; by default the one that calls go to.
            may_spread: whether the default is any peer, once the client has many streams.
        """
        self._may_spread = may_spread
        self._counted_in: WeakSet[object] = WeakSet()
        self._connection = connection
        self._way: Way[Request] | None = None
        """That of the last connect."""
        self._method = method
        self._make_request = make_request
        self._silence = silence
        self._timeout = to_seconds(timeout)
        self._address = address
        self._peer: Peer | None = None
        """The connection of the last connect."""
        self._rpc: grpc.aio.UnaryStreamCall[Request, Response] | None = None
        self._read: asyncio.Task[Response | None] | None = None
        self._read_by = 0.0
        self._attempts = Attempts(connection.draw)
        self._failing_since: float | None = None
        self._not_before = 0.0
        self._closed = False
        self.reconnects = 0

    @property
    def address(self) -> str | None:
        """The peer that serves the stream, or that is asked next."""
        return self._address

    @property
    def interrupted(self) -> bool:
        """Whether the last attempt failed and no message has arrived since."""
        return self._failing_since is not None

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
        loop = asyncio.get_running_loop()
        deadline = None if timeout is None else loop.time() + timeout
        while True:
            if self._closed:
                raise UnavailableError("the stream is closed")
            pause = self._not_before - loop.time()
            if self._read is None and pause <= 0:
                self._open()
            now = loop.time()
            wake = self._not_before if self._read is None else self._read_by
            wait_s = max((wake if deadline is None else min(wake, deadline)) - now, 0)
            read = self._read
            if read is None:
                await asyncio.sleep(wait_s)
            else:
                await asyncio.wait({read}, timeout=wait_s)
                if self._read is not read:
                    continue  # closed meanwhile
                if read.done():
                    message = await self._finish_read()
                    if message is not None:
                        return message
                    continue
                if loop.time() >= self._read_by:
                    await self._fail(OutcomeUnknownError("the stream fell silent"), None)
                    continue
            if deadline is not None and loop.time() >= deadline:
                return None

    def _open(self) -> None:
        self._connection.require_open()
        self._begin_read(self._connect(), max(FIRST_MESSAGE_S, self._silence))

    async def _connect(self) -> Response | None:
        """Opens the stream and returns its first message."""
        way = await self._connection.way(self._make_request())
        peers = way.connection.peers
        if self._way is not None and self._way.connection.peers is not peers:
            self._address = None  # it belongs to the cell that the school has left
        peer = peers.preferred if self._address is None else peers.get(self._address)
        if self._address is None and self._may_spread and len(peers.streams) >= SPREAD_FROM_STREAMS:
            peer = peers.spread(self._connection.draw(), self.time())
        self._counted_in = peers.streams
        self._counted_in.add(self)
        self._way, self._address, self._peer = way, peer.address, peer
        self._peer = peer = await peers.renewed(peer.address)
        await peers.require(peer)
        # The RPC has no deadline, since a watch may last for days. `silence` is its limit instead.
        rpc = self._method(peer)(way.request, metadata=(*way.connection.metadata, REQUIRE_LEADER))
        self._rpc = rpc
        # A load balancer may have given it to a frozen peer, and the next one to another.
        within_s = FIRST_MESSAGE_S * (1 + self._attempts.failed // peers.members)
        try:
            async with asyncio.timeout(within_s if peers.is_shared(peer.address) else None):
                return await _read_one(rpc)
        except TimeoutError:
            raise OutcomeUnknownError("the stream has sent no first message") from None

    def _begin_read(self, reading: Coroutine[Any, Any, Response | None], within_s: float) -> None:
        self._read = asyncio.create_task(reading)
        self._read_by = asyncio.get_running_loop().time() + within_s

    async def _finish_read(self) -> Response | None:
        read = self._read
        if read is None:
            return None
        self._read = None
        if read.cancelled():
            await self._fail(OutcomeUnknownError("the channel was closed"), None)
            return None
        try:
            message = read.result()
        except grpc.aio.AioRpcError as error:
            await self._fail(to_gaia_error(error), error)
            return None
        except GaiaError as error:
            await self._fail(error, None)
            return None
        if message is None or self._rpc is None or self._way is None:
            await self._fail(OutcomeUnknownError("the peer ended the stream"), None)
            return None
        self._attempts = Attempts(self._connection.draw)
        self._failing_since = None
        self._begin_read(_read_one(self._rpc), self._silence)
        self._way.arrived(message)
        return message

    async def _fail(self, failure: GaiaError, cause: grpc.aio.AioRpcError | None) -> None:
        """Chooses the peer for the next connect, or raises the failure."""
        await self._drop()
        step = self._attempts.after(failure)
        now = asyncio.get_running_loop().time()
        if self._failing_since is None:
            self._failing_since = now
        if step is Next.RAISE and isinstance(failure, OutcomeUnknownError):
            # A call gives up after several internal errors of a peer. A stream can continue from
            # its cursor at another one.
            step = Next.OTHER_PEER
        if self._way is not None and self._way.leads_on(failure):
            step = Next.SAME_PEER
        if step is Next.RAISE:
            raise failure from cause
        if self._timeout is not None and now - self._failing_since >= self._timeout:
            raise self._attempts.final_error(
                read=True, timeout_s=self._timeout, request_id=""
            ) from cause
        self.reconnects += 1
        fresh = False
        if step is not Next.SAME_PEER and self._way is not None and self._peer is not None:
            peers, peer = self._way.connection.peers, self._peer
            if step is Next.SILENT_PEER:
                peer.failed_at = now
            elif isinstance(failure, UnavailableError) and peer is peers.preferred:
                peers.pass_over(peer, now, silent=False)  # its LOCAL reads are stale
            following, fresh = peers.choose_after(peer, now)
            self._address = following.address
        self._not_before = now + self._attempts.pause_s(step, fresh_peer=fresh)

    async def _drop(self) -> None:
        rpc, read = self._rpc, self._read
        self._rpc = self._read = None
        self._counted_in.discard(self)
        if rpc is not None:
            rpc.cancel()
        if read is not None:
            read.cancel()
            await asyncio.wait({read})
            if not read.cancelled():
                read.exception()

    async def close(self) -> None:
        """Ends the stream and a pending `next`; idempotent."""
        self._closed = True
        await self._drop()


class Subscription(ABC, Generic[Item]):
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

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.close()


async def _read_one(rpc: grpc.aio.UnaryStreamCall[Request, Response]) -> Response | None:
    """Returns one message, or None at the end of the stream."""
    message: Any = await rpc.read()
    if not isinstance(message, Message):  # the end is an object of a private class
        return None
    return cast(Response, message)


async def watch(
    connection: Connection,
    method: StreamMethod[Request, Response],
    request: Request,
    *,
    silence: float,
    address: str | None = None,
) -> AsyncGenerator[Response, None]:
    """Yields messages, over all reconnects. Without `aclose` the RPC may stay open for a while."""
    stream = ResumableStream(connection, method, lambda: request, silence=silence, address=address)
    try:
        while True:
            message = await stream.next()
            if message is not None:
                yield message
    finally:
        await stream.close()

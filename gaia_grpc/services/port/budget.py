"""Counts the bytes of responses until they are sent, for each connection and for the peer.

The size of a response is known only once it is made. Without room, a large response of a read is
dropped and made again later, and one of a watch ends its stream. That of a write is always sent,
so a write can only be refused before it begins.

So concurrent claims can exceed a budget by the size of their payloads. Pages of lists that are
still being read, and results that wait within `RunBatch`, are not counted.
"""

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

from gaia_grpc.config import ConsensusConfig, LimitsConfig
from gaia_grpc.errors import OverloadedError
from gaia_grpc.services.port.deadlines import Context, log_timeout_s

MAX_CONNECTION_BYTES = 32 << 20
MAX_SHARED_BYTES = 48 << 20
MAX_PEER_BYTES = 64 << 20
PROMPT_BYTES = 256 << 10
"""Only connections with no more than this unsent get the room beyond `MAX_SHARED_BYTES`."""
RESERVED_BYTES = 16 << 20
"""Reads stop so far below each limit. They can wait, and must not crowd out writes and streams."""
SMALL_BYTES = 16 << 10
"""A response up to this size is sent without room too."""
CALL_BYTES = 4 << 10
"""Each response counts so much more, since it keeps its call open."""
WAITING_SHARE = 4
CONNECTION_WAITING_SHARE = 8
"""One of so many calls that a peer admits may wait for room."""


def no_room() -> OverloadedError:
    return OverloadedError(
        "too many responses wait to be sent; read them, or make fewer calls at once"
    )


class ResponseBudget:
    """The unsent responses of one port. The client's address names a connection."""

    def __init__(self, limits: LimitsConfig, consensus: ConsensusConfig) -> None:
        self.unsent_bytes = 0
        self.waiting = 0
        self._max_calls = limits.max_concurrent_calls
        self._consensus = consensus
        self._held: dict[str, int] = {}
        self._queues: dict[str, dict[asyncio.Event, int]] = {}
        """The reads that wait at each connection, oldest first, with their sizes."""
        self._is_wake_due = False

    def hold(self, connection: str, size: int) -> Callable[..., None]:
        """Counts a response until the result is called."""
        self.unsent_bytes += size + CALL_BYTES
        self._held[connection] = self._held.get(connection, 0) + size + CALL_BYTES
        return partial(self._release, connection, size)

    def _release(self, connection: str, size: int, _: object = None) -> None:
        self.unsent_bytes -= size + CALL_BYTES
        if left := self._held.pop(connection) - size - CALL_BYTES:
            self._held[connection] = left
        if self._queues:
            self._wake_soon()

    def _has_room(self, connection: str, reserved: int = 0) -> bool:
        held, total = self._held.get(connection, 0), self.unsent_bytes + reserved
        if held <= PROMPT_BYTES:
            return total < MAX_PEER_BYTES
        return held + reserved < MAX_CONNECTION_BYTES and total < MAX_SHARED_BYTES

    def admit(self, context: Context) -> None:
        """Refuses a new call or stream of a client that is behind with reading and has no room."""
        if self.unsent_bytes >= MAX_CONNECTION_BYTES:
            connection = context.peer()
            if self._held.get(connection, 0) > PROMPT_BYTES and not self._has_room(connection):
                raise no_room()

    def fits(self, message: Any, context: Context) -> bool:
        """Returns whether a stream may send this message."""
        return (
            self.unsent_bytes < MAX_CONNECTION_BYTES
            or self._has_room(context.peer())
            or message.ByteSize() <= SMALL_BYTES
        )

    async def read(
        self, handler: Callable[[Any, Context], Awaitable[Any]], request: Any, context: Context
    ) -> Any:
        """Returns the response of a handler that changes nothing, once there is room for it."""
        response = await handler(request, context)
        if self.unsent_bytes + RESERVED_BYTES < MAX_CONNECTION_BYTES and not self._queues:
            return response
        connection, granted = context.peer(), 0
        while connection in self._queues or not self._has_room(connection, RESERVED_BYTES):
            if (size := response.ByteSize()) <= granted + SMALL_BYTES:
                break
            del response
            await self._reserve(connection, size, log_timeout_s(context, self._consensus))
            try:
                response, granted = await handler(request, context), size
            finally:
                self._release(connection, size)
        return response

    async def _reserve(self, connection: str, size: int, timeout_s: float) -> None:
        """Waits in turn until so many bytes are held for the caller."""
        if (
            self.waiting * WAITING_SHARE >= self._max_calls
            or len(self._queues.get(connection, ())) * CONNECTION_WAITING_SHARE >= self._max_calls
        ):
            raise no_room()
        queue, turn = self._queues.setdefault(connection, {}), asyncio.Event()
        queue[turn] = size
        self.waiting += 1
        try:
            async with asyncio.timeout(timeout_s):
                await turn.wait()
        except (TimeoutError, asyncio.CancelledError) as error:
            if turn.is_set():
                self._release(connection, size)
            else:
                del queue[turn]
                if not queue:
                    del self._queues[connection]
            if isinstance(error, TimeoutError):
                raise no_room() from None
            raise
        finally:
            self.waiting -= 1

    def _wake_soon(self) -> None:
        """Not at once: a read gives its reservation back just before its response is counted."""
        if not self._is_wake_due:
            self._is_wake_due = True
            asyncio.get_running_loop().call_soon(self._wake)

    def _wake(self) -> None:
        """Lets one read of each connection go on, and puts that connection last."""
        self._is_wake_due = False
        for connection in list(self._queues):
            if self._has_room(connection, RESERVED_BYTES):
                queue = self._queues.pop(connection)
                turn = next(iter(queue))
                self.hold(connection, queue.pop(turn))
                turn.set()
                if queue:
                    self._queues[connection] = queue
                    self._wake_soon()

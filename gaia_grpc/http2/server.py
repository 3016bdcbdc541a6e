"""A gRPC server on the event loop: listens, finds handlers, and bounds all connections together."""

import asyncio
import contextlib
import contextvars
import math
import socket
import time
from collections.abc import Coroutine, Mapping, Sequence
from functools import partial
from typing import Any, Final, NamedTuple

import grpc
import structlog

from gaia_grpc.common import cycles
from gaia_grpc.common.addresses import is_wildcard, split_address
from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.headers import Metadata
from gaia_grpc.http2.limits import Limits
from gaia_grpc.http2.pacing import Pacer
from gaia_grpc.http2.server_connection import ServerConnection
from gaia_grpc.http2.tls import ServerTls
from gaia_grpc.http2.types import FlatPath, Hold, Intake

BACKLOG: Final = 4_096
ACCEPTS: Final = 32
"""asyncio accepts so many connections in one iteration of the loop."""
LOG_INTERVAL_S: Final = 10.0
CLEAN_UP_S: Final = 1.0
"""At its end, the server waits so long for cancelled handlers."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.http2")


class _CallDetails(NamedTuple):
    method: str
    invocation_metadata: Metadata


@grpc.aio.Server.register  # grpcio's reflection asks for this
class Server:
    """Serves from `start` to `stop`, and is used like a `grpc.aio.Server`."""

    def __init__(
        self,
        limits: Limits,
        interceptor: grpc.aio.ServerInterceptor | None = None,
        plain: FlatPath | None = None,
        hold: Hold | None = None,
        intake: Intake | None = None,
    ) -> None:
        self.limits = limits
        self.intake = intake
        self.plain = plain
        self.hold = hold
        """Counts the responses of `plain`, which pass no interceptor."""
        self.connections: dict[ServerConnection, None] = {}
        self.handshakes = Pacer()
        self.calls = Pacer()
        """Starts and cancels handlers."""
        self.inflating = asyncio.Lock()
        self.buffered_bytes = 0
        self.running_bytes = 0
        self._interceptor = interceptor
        self._handlers: list[grpc.GenericRpcHandler] = []
        self._sockets: list[tuple[socket.socket, ServerTls | None]] = []
        self._listeners: list[asyncio.Server] = []
        self._ungreeted: dict[ServerConnection, None] = {}
        """The connections whose first settings have not come, oldest first."""
        self._tasks: set[asyncio.Task[None]] = set()
        self._logged_s: dict[str, float] = {}
        self._context = contextvars.copy_context()
        self._is_stopping = False
        self._is_empty = asyncio.Event()

    # --- handlers

    def add_generic_rpc_handlers(self, handlers: Sequence[grpc.GenericRpcHandler]) -> None:
        self._handlers += handlers

    def add_registered_method_handlers(self, service: str, handlers: Mapping[str, Any]) -> None:
        self._handlers.append(grpc.method_handlers_generic_handler(service, dict(handlers)))

    async def find_handler(self, method: str, metadata: Metadata) -> Any:
        """Returns the handler of a call, as the interceptor has wrapped it; None if it has none."""
        details: Any = _CallDetails(method, metadata)
        if self._interceptor is None:
            return await self._find_unwrapped(details)
        return await self._interceptor.intercept_service(self._find_unwrapped, details)

    async def _find_unwrapped(self, details: grpc.HandlerCallDetails) -> Any:
        return next(filter(None, (each.service(details) for each in self._handlers)), None)

    def spawn(self, handling: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        # Not the present context: reading may have resumed in that of another caller's handler.
        task = asyncio.get_running_loop().create_task(handling, context=self._context.copy())
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        return task

    # --- life

    def add_insecure_port(self, address: str) -> int:
        return self._bind(address, None)

    def add_secure_port(self, address: str, tls: ServerTls) -> int:
        """Raises `ConfigError` for certificates that Python's OpenSSL does not take."""
        try:
            tls.context()
        except OSError as error:
            raise ConfigError(f"--transport nghttp2: {error}") from error
        return self._bind(address, tls)

    def _bind(self, address: str, tls: ServerTls | None) -> int:
        """Binds a numeric address and returns the port; raises `RuntimeError`, as grpcio does."""
        host, port = split_address(address)
        # For grpcio, too, either wildcard stands for both families.
        is_dual = is_wildcard(address) and socket.has_dualstack_ipv6()
        family = socket.AF_INET6 if is_dual or ":" in host else socket.AF_INET
        try:
            bound = socket.create_server(
                ("::" if is_dual else host, port), family=family, dualstack_ipv6=is_dual
            )
        except OSError as error:
            raise RuntimeError(f"Failed to bind to address {address}") from error
        self._sockets.append((bound, tls))
        return int(bound.getsockname()[1])

    async def start(self) -> None:
        loop = asyncio.get_running_loop()
        for bound, tls in self._sockets:
            accept = partial(ServerConnection, self, tls)
            self._listeners.append(await loop.create_server(accept, sock=bound, backlog=ACCEPTS))
            bound.listen(BACKLOG)

    async def stop(self, grace: float | None) -> None:
        """Takes no new calls, and cancels those that still run after `grace` seconds."""
        self._is_stopping = True
        if self.intake is not None:
            self.intake.close()
        for listener in self._listeners:
            listener.close()
        for bound, _ in self._sockets[len(self._listeners) :]:
            bound.close()
        try:
            for connection in list(self.connections):
                if connection in self._ungreeted:
                    connection.abort()
                else:
                    connection.send_goaway()
                    connection.flush()
            await self._until_empty(grace or 0.0)
        finally:
            for connection in list(self.connections):
                connection.abort()
        await self._until_empty(CLEAN_UP_S)
        if self._tasks:
            await cycles.wait(self._tasks, timeout=CLEAN_UP_S)

    async def _until_empty(self, timeout_s: float) -> None:
        if self.connections and timeout_s:
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(timeout_s):
                    await self._is_empty.wait()

    # --- connections

    def admit(self, connection: ServerConnection) -> bool:
        """Returns whether a new connection may stay."""
        if self._is_stopping:
            return False
        if len(self.connections) >= self.limits.max_connections:
            self.note_limit("max_connections", connection)
            return False
        if len(self._ungreeted) >= self.limits.max_handshakes:
            # Not the newest, or silent connections would keep all others out.
            oldest = next(iter(self._ungreeted))
            self.note_limit("max_handshakes", oldest)
            del self._ungreeted[oldest]
            oldest.abort()
        self.connections[connection] = None
        self._ungreeted[connection] = None
        self._is_empty.clear()
        return True

    def note_greeting(self, connection: ServerConnection) -> bool:
        """Notes that a connection has sent settings; returns whether these are its first."""
        is_first = connection in self._ungreeted
        self._ungreeted.pop(connection, None)
        return is_first

    def forget(self, connection: ServerConnection) -> None:
        self.connections.pop(connection, None)
        self._ungreeted.pop(connection, None)
        if not self.connections:
            self._is_empty.set()

    def free_memory(self) -> None:
        """Takes memory from the connections that hold most, until an eighth of it is free."""
        for connection in self.connections:
            connection.count()  # bytes leave a socket's buffer without notice
        goal = self.limits.max_buffered_bytes * 7 // 8
        for connection in sorted(self.connections, key=lambda each: -each.counted_bytes):
            if self.buffered_bytes <= goal:
                return
            self.note_limit("max_buffered_bytes", connection)
            connection.shed(self.buffered_bytes - goal)

    def note_limit(self, name: str, connection: ServerConnection) -> None:
        """Logs that a limit has hit a client, but not so often that a client can fill the log."""
        now_s = time.monotonic()
        if now_s - self._logged_s.get(name, -math.inf) >= LOG_INTERVAL_S:
            self._logged_s[name] = now_s
            value = getattr(self.limits, name)
            log.warning("transport_limit", limit=name, value=value, peer=connection.peer)

"""The connection to one NATS server, and to the next when that one fails.

nats-py can reconnect by itself. But it stays with a server that answers pings while it is cut off
from the others, and it first waits until a paused server has taken all that was sent.
"""

from __future__ import annotations

import asyncio
import random
from collections import deque
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Any

import structlog
from nats.aio.client import Client
from nats.aio.msg import Msg
from nats.errors import Error as NatsError
from nats.js import JetStreamContext
from nats.js.errors import APIError

from gaia_grpc.errors import ConfigError, StartupError, StorageFullError, UnavailableError
from gaia_grpc.node.stream.jetstream.credentials import read_login
from gaia_grpc.node.stream.patience import end_task

CALL_TIMEOUT_S = 5.0
NO_ROOM = frozenset({10002, 10023, 10047, 10077})
"""JetStream's error codes for a full account, server or stream."""
_LOOK_S = 0.1
_CLOSE_S = 0.3

log = structlog.get_logger("gaia.node")

Receiver = Callable[[Msg], Awaitable[None]]


class Connection:
    """Subscriptions last from one server to the next; messages in between are lost."""

    def __init__(self, servers: Sequence[str], credentials: str) -> None:
        self.number = 0
        """Grows with each new connection."""
        self.max_payload_bytes = 0
        self._names = ", ".join(servers)
        self._servers = deque(random.sample(servers, len(servers)))
        self._credentials = credentials
        self._client: Client | None = None
        self._receivers: dict[str, Receiver] = {}
        self._keeping: asyncio.Task[None] | None = None
        self._leaves = False

    async def open(self) -> None:
        """Connects unless it has done so; raises like `_connect`."""
        if self._keeping is None:
            await self._connect()
            self._keeping = asyncio.create_task(self._keep(), name="keep-connection")

    async def close(self) -> None:
        await end_task(self._keeping)
        await self._disconnect()

    def try_next_server(self) -> None:
        """Leaves a server that may be cut off from the others."""
        self._leaves = True

    async def subscribe(self, subject: str, receiver: Receiver) -> None:
        """Subscribes now, or with the next connection."""
        self._receivers[subject] = receiver
        with suppress(UnavailableError), self.use() as client:
            await client.subscribe(subject, cb=receiver)

    @contextmanager
    def use(self) -> Iterator[Client]:
        """Lends the client; its errors become `StorageFullError` or `UnavailableError`."""
        if self._client is None or not self._client.is_connected:
            raise UnavailableError(f"no NATS server answers at {self._names}")
        try:
            yield self._client
        except (NatsError, OSError) as error:
            if isinstance(error, APIError) and error.err_code in NO_ROOM:
                raise no_room(error.description) from error
            cause = error.description if isinstance(error, APIError) else str(error)
            raise UnavailableError(
                f"JetStream at {self._names} does not answer ({cause or 'it is off'}): most of its "
                "servers must run and reach each other"
            ) from error

    @contextmanager
    def jetstream(self, timeout_s: float = CALL_TIMEOUT_S) -> Iterator[JetStreamContext]:
        """Like `use`, for the API of JetStream."""
        with self.use() as client:
            yield client.jetstream(timeout=timeout_s)

    async def _connect(self) -> None:
        """Tries each server once.

        Raises `UnavailableError`; `ConfigError` or `StartupError` for a wrong credential.
        """
        login: dict[str, Any] = read_login(self._credentials)
        cause = ""
        for _ in range(len(self._servers)):
            self._servers.rotate()
            self._client = client = Client()
            try:
                await client.connect(
                    self._servers[0],
                    name="gaia",
                    error_cb=self._on_error,
                    allow_reconnect=False,
                    max_reconnect_attempts=1,
                    reconnect_time_wait=0,
                    connect_timeout=1,
                    ping_interval=1,
                    max_outstanding_pings=2,
                    pending_size=0,  # `publish` never waits
                    **login,
                )
                self.number += 1
                for subject, receiver in list(self._receivers.items()):
                    await client.subscribe(subject, cb=receiver)
            except (NatsError, OSError) as error:
                await self._disconnect()
                cause = str(error) or "no answer in time"
                if "authorization" in cause.lower():
                    raise StartupError(
                        f"{self._servers[0]} refuses the credential: --engine-credentials FILE "
                        "must hold one that this server knows"
                    ) from error
            else:
                self.max_payload_bytes, self._leaves = client.max_payload, False
                log.info("engine_connected", server=self._servers[0])
                return
        raise UnavailableError(
            f"no NATS server answers at {self._names} ({cause}): start them, or correct --engine"
        )

    async def _disconnect(self) -> None:
        client, self._client = self._client, None
        if client is not None:
            with suppress(NatsError, OSError):
                async with asyncio.timeout(_CLOSE_S):
                    await client.close()

    async def _keep(self) -> None:
        told = False
        while True:
            await asyncio.sleep(_LOOK_S)
            if self._client is not None and self._client.is_connected and not self._leaves:
                continue
            await self._disconnect()
            try:
                await self._connect()
                told = False
            except (UnavailableError, StartupError, ConfigError) as error:
                if not told:
                    log.warning("engine_lost", reason=error.message)
                told = True

    async def _on_error(self, error: Exception) -> None:
        """Other errors than this end the connection, or show as a gap."""
        if "permissions violation" in str(error).lower():
            log.error("engine_refuses", reason=f"{error}: allow it for this NATS user")


def no_room(description: str | None) -> StorageFullError:
    """Returns the error for one of `NO_ROOM`."""
    return StorageFullError(
        f"JetStream has no room ({description}): free disk space on its servers, or raise the "
        "limit of the account or stream"
    )

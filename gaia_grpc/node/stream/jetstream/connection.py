"""The connection to one NATS server, and to the next when that one fails.

nats-py can reconnect by itself. But it stays with a server that answers pings while it is cut off
from the others, and it first waits until a paused server has taken all that was sent.

A NATS leader that is lost without SIGTERM pauses writes for several seconds, because JetStream's
election times are fixed. In `make long`, the JetStream tests of tests/chaos/test_chaos.py print the
pause of each fault. A peer logs `engine_lost` or `waiting_for_engine` while fewer than two servers
respond.
"""

import asyncio
import random
import re
import time
import weakref
from collections import deque
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from typing import Any
from urllib.parse import urlsplit

import structlog
from nats.aio.client import Client
from nats.aio.msg import Msg
from nats.errors import Error as NatsError
from nats.js import JetStreamContext
from nats.js.errors import APIError

from gaia_grpc.common import cycles
from gaia_grpc.common.addresses import is_loopback
from gaia_grpc.errors import ConfigError, StartupError, StorageFullError, UnavailableError
from gaia_grpc.node.stream.api import RefusedError
from gaia_grpc.node.stream.jetstream.credentials import read_login
from gaia_grpc.node.stream.patience import end_task

CALL_TIMEOUT_S = 5.0
NO_ROOM = frozenset({10002, 10023, 10047, 10077})
"""JetStream's error codes for a full account, server or stream."""
_REFUSALS = frozenset({10003, 10027, 10039, 10052, 10054, 10113, 10120, 10122})
"""JetStream's error codes that healthy servers repeat until an operator changes something."""
_NO_PLACEMENT = 10005
"""JetStream's error code for too few servers that can take a stream; the text has the reasons."""
OLDEST_VERSION = (2, 10)
"""An older server has no `sync_interval`, so a power cut loses what it has acknowledged."""
WANTED_VERSION = (2, 15)
_PROTECTIONS = {"tls_required": "TLS", "auth_required": "a credential"}
"""Fields of a server's greeting, and what they require of each client."""
_LOOK_S = 0.1
_MAX_PAUSE_S = 1.0
_STEADY_S = 2.0
"""A connection that ends sooner counts as a failed attempt."""
_TELL_EVERY_S = 30.0
_CLOSE_S = 0.3
_FLUSH_TIMEOUT_S = 60

log = structlog.get_logger("gaia.node")

Receiver = Callable[[Msg], Awaitable[None]]


def _open_to_others(server: str, lacking: str) -> ConfigError:
    return ConfigError(
        f"{server} admits clients without {lacking}, so others could read and change all data of "
        "this secure cell: configure it as in deploy/nats/nats-server.conf, or set GAIA_INSECURE=1 "
        "where the network is yours alone"
    )


class _Client(Client):
    """Follows the limit on messages. That of an account comes only after the login, and nats-py
    keeps the first one.

    After `close` it has no reference cycles, because a peer may have frozen it.
    """

    def __init__(self, protected: str = "") -> None:
        """`protected` names the server if it must have all `_PROTECTIONS`."""
        super().__init__()
        self._unchecked = protected
        self._ps.nc = weakref.proxy(self)

    async def close(self) -> None:
        try:
            await super().close()
        finally:
            # They are cancelled, and their errors refer to this client.
            self._reading_task = self._ping_interval_task = self._flusher_task = None

    async def _close(self, status: int, do_cbs: bool = True) -> None:
        # nats-py ends its subscriptions only after it has written these, which may fail or hang.
        self._pending, self._pending_data_size = [], 0
        await super()._close(status, do_cbs)

    async def _process_info(self, info: dict[str, Any], initial_connection: bool = False) -> None:
        # The first one is the greeting, which comes before the credential is sent.
        server, self._unchecked = self._unchecked, ""
        if server and (lacks := [each for key, each in _PROTECTIONS.items() if not info.get(key)]):
            raise _open_to_others(server, " or ".join(lacks))
        if info.get("max_payload", 0) > 0:
            self._max_payload = info["max_payload"]
        await super()._process_info(info, initial_connection)


def _version_in(text: str) -> tuple[int, ...]:
    found = re.search(r"(?<!\d)(\d+)\.(\d+)", text)
    return WANTED_VERSION if found is None else (int(found[1]), int(found[2]))


async def _greeted_version(server: str) -> tuple[int, ...]:
    """A server greets before TLS and any credential. One that is down shows by its lag."""
    address = urlsplit(server)
    with suppress(OSError, ValueError):
        async with asyncio.timeout(1):
            reader, writer = await asyncio.open_connection(address.hostname, address.port or 4222)
            with closing(writer):
                greeting = (await reader.readline()).decode()
                return _version_in(greeting.partition('"version"')[2])
    return WANTED_VERSION


class Connection:
    """Subscriptions last from one server to the next; messages in between are lost."""

    def __init__(self, servers: Sequence[str], credentials: str, *, secure: bool = False) -> None:
        """With `secure`, each server beyond loopback must require TLS and a credential."""
        self.number = 0
        """Grows with each new connection."""
        self.version: tuple[int, ...] = WANTED_VERSION
        """Major and minor version of the server."""
        self._quiet_until_s: dict[str, float] = {}
        self._names = ", ".join(servers)
        self._servers = deque(random.sample(servers, len(servers)))
        self._credentials = credentials
        self._protected = set(servers if secure else ())
        self._client: Client | None = None
        self._ready: Client | None = None
        """The last client whose limits are known."""
        self._receivers: dict[str, Receiver] = {}
        self._keeping: asyncio.Task[None] | None = None
        self._leaves = False

    @property
    def max_payload_bytes(self) -> int:
        """The largest message with its headers. The server drops a client that sends more."""
        return 0 if self._ready is None else self._ready.max_payload

    async def open(self) -> None:
        """Connects unless it has done so. Raises like `_connect`, and refuses an old server.

        Later connections only warn of one, so that a running cell survives a server's rollback.
        """
        if self._keeping is None:
            self._protected = {each for each in self._protected if not await _is_local(each)}
            await self._connect()
            if self.version < OLDEST_VERSION:
                await self._disconnect()
                raise StartupError(
                    f"{self._servers[0]} is NATS {dotted(self.version)}, which can lose "
                    "acknowledged writes in a power cut: upgrade all servers to "
                    f"{dotted(WANTED_VERSION)} or newer"
                )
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

    async def flush(self) -> None:
        """Returns once the server has read all that was sent, or the connection has ended."""
        with suppress(UnavailableError), self.use() as client:
            for _ in range(2):  # the first ping may overtake what waits in nats-py
                pong = asyncio.create_task(client.flush(_FLUSH_TIMEOUT_S))
                try:
                    # nats-py goes on waiting after the end of the connection.
                    while client.is_connected and not pong.done():
                        await cycles.wait((pong,), timeout=_LOOK_S)
                finally:
                    if not pong.cancel():
                        pong.exception()  # the connection has ended

    def tell(self, event: str, reason: str) -> None:
        """Logs an error that comes again with each attempt, but not each time."""
        if time.monotonic() >= self._quiet_until_s.get(event, 0.0):
            self._quiet_until_s[event] = time.monotonic() + _TELL_EVERY_S
            log.error(event, reason=reason)

    @contextmanager
    def use(self) -> Iterator[Client]:
        """Lends the client; its errors become `StorageFullError` or `UnavailableError`."""
        if self._ready is None or not self._ready.is_connected:
            raise UnavailableError(f"no NATS server answers at {self._names}")
        try:
            yield self._ready
        except (NatsError, OSError) as error:
            if isinstance(error, APIError) and error.err_code in NO_ROOM:
                raise no_room(error.description) from error
            if isinstance(error, APIError) and _is_refusal(error):
                raise refusal(error.description) from error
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

        Raises `UnavailableError`; `ConfigError` or `StartupError` for a wrong credential,
        and `ConfigError` for a server that is open to others.
        """
        login: dict[str, Any] = read_login(self._credentials)
        cause = limited = ""
        for _ in range(len(self._servers)):
            self._servers.rotate()
            is_protected = self._servers[0] in self._protected
            self._client = client = _Client(self._servers[0] if is_protected else "")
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
                await client.flush(1)  # the account's limits come before the answer
                if is_protected and not login:  # a system account alone makes it claim one
                    raise _open_to_others(self._servers[0], "a credential")
                self.number += 1
                self._ready = client
                for subject, receiver in list(self._receivers.items()):
                    await client.subscribe(subject, cb=receiver)
            except ConfigError:
                await self._disconnect()
                raise
            except (NatsError, OSError) as error:
                await self._disconnect()
                cause = str(client.last_error or error) or "no answer in time"
                if "maximum" in cause.lower():
                    limited = _limit_reached(self._servers[0], cause)
                if "authorization" in cause.lower():
                    raise StartupError(
                        f"{self._servers[0]} refuses the credential: --engine-credentials FILE "
                        "must hold one that this server knows"
                    ) from error
            else:
                self._leaves = False
                log.info("engine_connected", server=self._servers[0])
                self._note_version(str(client.connected_server_version))
                return
        raise UnavailableError(
            limited
            or f"no NATS server answers at {self._names} ({cause}): start them, or correct --engine"
        )

    async def oldest_version(self) -> tuple[int, ...]:
        """Returns the lowest version of the servers that greet; they differ during an upgrade."""
        return min(await asyncio.gather(*map(_greeted_version, self._servers)))

    def _note_version(self, text: str) -> None:
        version = _version_in(text)
        if version < WANTED_VERSION and version != self.version:
            log.warning(
                "engine_too_old",
                server=self._servers[0],
                reason=f"this is NATS {dotted(version)}, and what GAIA promises about stored and "
                f"deleted data needs {dotted(WANTED_VERSION)} or newer: upgrade the servers",
            )
        self.version = version

    async def _disconnect(self) -> None:
        client, self._client = self._client, None
        if client is not None:
            with suppress(NatsError, OSError):
                async with asyncio.timeout(_CLOSE_S):
                    await client.close()

    async def _keep(self) -> None:
        """Connects again: at once after a steady connection, otherwise after a growing pause."""
        told, pause_s, tried_s = False, 0.0, time.monotonic()
        while True:
            await asyncio.sleep(_LOOK_S)
            client = self._client
            if client is not None and client.is_connected and not self._leaves:
                continue
            if client is not None and "maximum" in str(client.last_error).lower():
                reason = _limit_reached(self._servers[0], str(client.last_error))
                self.tell("engine_refuses", reason)
            await self._disconnect()
            was_steady = time.monotonic() - tried_s >= _STEADY_S
            pause_s = 0.0 if was_steady else min(max(2 * pause_s, _LOOK_S), _MAX_PAUSE_S)
            await asyncio.sleep(pause_s)
            try:
                await self._connect()
                told = False
            except (UnavailableError, StartupError, ConfigError) as error:
                if not told:
                    log.warning("engine_lost", reason=error.message)
                told = True
            tried_s = time.monotonic()

    async def _on_error(self, error: Exception) -> None:
        """Other errors than this end the connection, or show as a gap."""
        if "permissions violation" in str(error).lower():
            self.tell("engine_refuses", f"{error}: allow it for this NATS user")


async def _is_local(server: str) -> bool:
    try:
        return await is_loopback(server.partition("://")[2])
    except OSError:  # the name may be known by the time of the connection
        return False


def dotted(version: tuple[int, ...]) -> str:
    """Returns a version as people write it."""
    return ".".join(map(str, version))


def _limit_reached(server: str, cause: str) -> str:
    return f"{server} ends the connection ({cause}): raise that limit of the server or account"


def _is_refusal(error: APIError) -> bool:
    if error.err_code != _NO_PLACEMENT:
        return error.err_code in _REFUSALS
    # A server that is still starting is "offline", a "miscellaneous issue", or not mentioned.
    reasons = error.description or ""
    may_pass = "peer offline" in reasons or "miscellaneous" in reasons
    return not may_pass and ("insufficient storage" in reasons or " tag" in reasons)


def refusal(description: str | None) -> RefusedError:
    """Returns the error for a call that healthy servers don't allow."""
    advice = "change that limit or setting of the NATS account or stream"
    if "max bytes" in (description or ""):
        advice = "set stream.max_size_bytes (GAIA_STREAM_MAX_SIZE_BYTES) to what the account allows"
    elif "insufficient storage" in (description or ""):
        advice = (
            "lower stream.max_size_bytes (GAIA_STREAM_MAX_SIZE_BYTES), or give the servers more "
            "storage (max_file_store)"
        )
    elif " tag" in (description or ""):
        advice = "correct the tags of the NATS servers"
    return RefusedError(f"JetStream refuses ({description}): {advice}")


def no_room(description: str | None) -> StorageFullError:
    """Returns the error for one of `NO_ROOM`."""
    return StorageFullError(
        f"JetStream has no room ({description}): free disk space on its servers, or raise the "
        "limit of the account or stream"
    )

"""Serves `/metrics` over HTTP, and the probes `/ready` and `/live`.

On an address that only this machine reaches, the page is open. Elsewhere a secure peer shows it by
HTTPS, with the certificate of its client port, to whoever has the token of a reader or an operator.
An open peer has neither, so it must be told `--insecure`.

The probes need no token, like gRPC's health check. Kubernetes can't call that one over TLS.

The page is written in pieces, so that other work goes on in between.
"""

import asyncio
import ssl
from collections.abc import Callable, Iterable
from http import HTTPStatus
from http.client import HTTPException, HTTPMessage, parse_headers
from io import BytesIO

from gaia.access.v1 import access_pb2
from prometheus_client import ProcessCollector, generate_latest
from prometheus_client.core import Metric

from gaia_grpc.common.addresses import is_loopback, split_address
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import (
    ConfigError,
    GaiaError,
    PermissionDeniedError,
    StartupError,
    UnauthenticatedError,
)
from gaia_grpc.node.api import ReplicatedLog, SnapshotSource
from gaia_grpc.services.access.guard import Guard
from gaia_grpc.services.client_port import ClientPort
from gaia_grpc.services.monitoring.certificates import ServedCertificates
from gaia_grpc.services.monitoring.families import families
from gaia_grpc.services.monitoring.reading import Reader
lazy from gaia_grpc.tls.ports import PeerCredentials

PATH = "/metrics"
READY_PATH = "/ready"
LIVE_PATH = "/live"
CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8"
READERS = (access_pb2.ROLE_READER, access_pb2.ROLE_DOOR, access_pb2.ROLE_OPERATOR)
MOST_CONNECTIONS = 20
SAMPLES_AT_ONCE = 100
"""Writing them takes about a millisecond."""
MAX_HEAD_BYTES = 16 << 10
TIMEOUT_S = 5.0
"""For each: the TLS handshake, the request, the answer."""


class MetricsPage:
    """One page at one address. `port` is the bound port."""

    def __init__(
        self,
        config: PeerConfig,
        reader: Reader,
        is_ready: Callable[[], bool],
        guard: Guard | None = None,
        certificates: ServedCertificates | None = None,
    ) -> None:
        """A secure peer has a `guard` and `certificates`."""
        self.port = 0
        self._address = config.metrics_listen
        self._insecure = config.insecure
        self._reader = reader
        self._is_ready = is_ready
        self._guard = guard
        self._certificates = certificates
        self._process = ProcessCollector(registry=None)
        self._connections = 0
        self._server: asyncio.Server | None = None

    async def start(self) -> None:
        """Raises `ConfigError` if nothing would protect the page, and `StartupError`."""
        host, port = split_address(self._address)
        context = None
        try:
            if await is_loopback(self._address):
                self._guard = None
            elif self._certificates is not None or not self._insecure:
                context = self._require_tls()
            self._server = await asyncio.start_server(
                self._serve,
                host,
                port,
                limit=MAX_HEAD_BYTES,
                ssl=context,
                ssl_handshake_timeout=None if context is None else TIMEOUT_S,
            )
        except OSError as error:
            reason = error.strerror or str(error)
            raise StartupError(
                f"the address for metrics {self._address} can't be bound: {reason}"
            ) from error
        self.port = self._server.sockets[0].getsockname()[1]

    async def stop(self) -> None:
        if self._server is not None:
            self._server.close()

    def _require_tls(self) -> ssl.SSLContext:
        if self._certificates is None:
            raise ConfigError(
                f"others can reach {self._address}, and nothing would protect the metrics: listen "
                "on 127.0.0.1, or add --insecure where the network is yours alone"
            )
        return self._certificates.newest()

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Answers one request and closes the connection."""
        if self._connections >= MOST_CONNECTIONS:
            writer.close()
            return
        self._connections += 1
        try:
            async with asyncio.timeout(TIMEOUT_S):
                head = await reader.readuntil(b"\r\n\r\n")
            status, body = await self._answer(head)
            writer.write(_response(status, body, is_head=head.startswith(b"HEAD ")))
            async with asyncio.timeout(TIMEOUT_S):
                await writer.drain()
        except OSError, TimeoutError, asyncio.IncompleteReadError, asyncio.LimitOverrunError:
            pass  # the client left, or sent no request
        finally:
            self._connections -= 1
            writer.close()
            if self._certificates is not None:
                self._certificates.newest()

    async def _answer(self, head: bytes) -> tuple[HTTPStatus, bytes]:
        line, _, rest = head.partition(b"\r\n")
        words = line.split()
        if len(words) != 3 or not words[2].startswith(b"HTTP/1."):
            return HTTPStatus.BAD_REQUEST, b"this is not a request of HTTP/1.1\n"
        if words[0] not in (b"GET", b"HEAD"):
            return HTTPStatus.METHOD_NOT_ALLOWED, b"only GET and HEAD\n"
        path = words[1].partition(b"?")[0].decode("latin-1")
        if path == READY_PATH and not self._is_ready():
            return HTTPStatus.SERVICE_UNAVAILABLE, b"this peer accepts no writes\n"
        if path in (READY_PATH, LIVE_PATH):
            return HTTPStatus.OK, b"ok\n"
        if path != PATH:
            return HTTPStatus.NOT_FOUND, f"try {PATH}, {READY_PATH} or {LIVE_PATH}\n".encode()
        try:
            if self._guard is not None:
                headers = parse_headers(BytesIO(rest))
                await _admit(self._guard, headers)
            return HTTPStatus.OK, await self._page()
        except HTTPException:
            return HTTPStatus.BAD_REQUEST, b"the headers can't be read\n"
        except UnauthenticatedError as error:
            return HTTPStatus.UNAUTHORIZED, f"{error.message}\n".encode()
        except GaiaError as error:
            return HTTPStatus.FORBIDDEN, f"{error.message}\n".encode()

    async def _page(self) -> bytes:
        parts: list[bytes] = []
        for family in families(await self._reader.read()):
            samples = family.samples
            for begin in range(0, len(samples), SAMPLES_AT_ONCE):
                family.samples = samples[begin : begin + SAMPLES_AT_ONCE]
                text = generate_latest(_Found((family,)))
                # A family has one header, of two lines.
                parts.append(text.split(b"\n", 2)[2] if begin else text)
                await asyncio.sleep(0)
        return b"".join((*parts, generate_latest(self._process)))


class _Found:
    """Families that were collected already."""

    def __init__(self, found: Iterable[Metric]) -> None:
        self._found = found

    def collect(self) -> Iterable[Metric]:
        return self._found


async def _admit(guard: Guard, headers: HTTPMessage) -> None:
    """Raises `UnauthenticatedError`, or another `GaiaError` for a token that is no reader's."""
    caller = await guard.identify((name.lower(), str(value)) for name, value in headers.items())
    if caller.role not in READERS:
        raise PermissionDeniedError("the metrics are for readers and operators", reason="ROLE")


def _response(status: HTTPStatus, body: bytes, *, is_head: bool) -> bytes:
    head = [
        f"HTTP/1.1 {status.value} {status.phrase}",
        f"Content-Type: {CONTENT_TYPE}",
        f"Content-Length: {len(body)}",
        "Connection: close",
    ]
    if status is HTTPStatus.UNAUTHORIZED:
        head.append("WWW-Authenticate: Bearer")
    return "\r\n".join([*head, "", ""]).encode() + (b"" if is_head else body)


def make_page(
    config: PeerConfig,
    replicated: ReplicatedLog,
    snapshots: SnapshotSource,
    port: ClientPort,
    tls: PeerCredentials | None,
) -> MetricsPage:
    """Returns the page of a peer, which is not open yet."""
    last_backup, audit = port.services.last_backup, port.services.audit
    reader = Reader(replicated, snapshots.times, port.calls, port.metric_gate, last_backup, audit)
    certificates = None if tls is None else ServedCertificates(tls.folder)
    return MetricsPage(
        config, reader, lambda: port.health.serving, port.services.guard, certificates
    )

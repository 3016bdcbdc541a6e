"""Certificates in a form for both transports, and the TLS of the transport nghttp2.

That works on buffers in memory. asyncio's own TLS takes 256 kB for each connection, and shakes all
hands at once.

The transport nghttp2 uses Python's OpenSSL, which may reject weak keys that grpcio accepts.
"""

import contextlib
import os
import ssl
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Final

import grpc

RECORD_BYTES: Final = 16 << 10
"""The buffers get no more at once, because they never shrink."""
ROOTS_VARIABLE: Final = "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH"
"""Names a file that replaces the system's authorities, as for grpcio."""


@dataclass(frozen=True, slots=True)
class Identity:
    """A certificate chain and its key, as PEM."""

    certificate: bytes
    key: bytes = field(repr=False)
    names: tuple[str, ...] = ()
    """The host names in the certificate; needed if a server has several."""

    def has_name(self, name: str) -> bool:
        name = name.lower().removesuffix(".")
        wanted = (name, f"*.{name.partition('.')[2]}")
        return any(each.lower() in wanted for each in self.names)


@dataclass(frozen=True, slots=True)
class ClientTls:
    """The certificates of a channel."""

    ca: bytes = b""
    """Empty for the authorities of the system."""
    name: str = ""
    """The name that the server's certificate must have; empty for the host of the address."""
    identity: Identity | None = None

    def for_grpcio(self) -> grpc.ChannelCredentials:
        own = () if self.identity is None else (self.identity.key, self.identity.certificate)
        return grpc.ssl_channel_credentials(self.ca or None, *own)


@dataclass(frozen=True, slots=True)
class ServerCertificates:
    """The certificates of a server at one time."""

    identities: tuple[Identity, ...]
    """A client gets the first one with the name that it asks for, or else the first."""
    client_ca: bytes = b""
    """If it is given, each client needs a certificate of it."""


class ServerTls:
    """The certificates of a server. `current` is asked at each new connection."""

    def __init__(self, current: Callable[[], ServerCertificates]) -> None:
        self._current = current
        self._shown: ServerCertificates | None = None
        self._context: ssl.SSLContext | None = None

    def for_grpcio(self) -> grpc.ServerCredentials:
        shown = self._current()

        def configure() -> grpc.ServerCertificateConfiguration:
            pairs = [(each.key, each.certificate) for each in shown.identities]
            return grpc.ssl_server_certificate_configuration(pairs, shown.client_ca or None)

        def newest() -> grpc.ServerCertificateConfiguration | None:
            """Returns None while nothing has changed."""
            nonlocal shown
            before, shown = shown, self._current()
            return None if shown == before else configure()

        return grpc.dynamic_ssl_server_credentials(
            configure(),
            newest,  # type: ignore[arg-type]  # None is allowed too
            bool(shown.client_ca),
        )

    def context(self) -> ssl.SSLContext:
        """Returns the context for a new connection.

        Raises `OSError` for unfit certificates. If there were others before, it does so only once,
        and those stay.
        """
        before, self._shown = self._shown, self._current()
        if self._context is None or self._shown != before:
            self._context = _server_context(self._shown)
        return self._context


def _server_context(shown: ServerCertificates) -> ssl.SSLContext:
    contexts = {
        identity: _context(ssl.PROTOCOL_TLS_SERVER, shown.client_ca, identity)
        for identity in shown.identities
    }
    for context in contexts.values():
        # A resumed session would outlive a replaced authority.
        context.num_tickets = 0
        context.options |= ssl.OP_NO_TICKET

    def choose(connection: ssl.SSLObject | ssl.SSLSocket, name: str | None, _: object) -> None:
        for identity, context in contexts.items():
            if name and identity.has_name(name):
                connection.context = context
                return

    first = contexts[shown.identities[0]]
    if len(contexts) > 1:
        first.sni_callback = choose
    return first


@lru_cache(maxsize=16)
def client_context(ca: bytes, identity: Identity | None) -> ssl.SSLContext:
    """Returns the context that all such channels share; raises `OSError` for unfit files."""
    context = _context(ssl.PROTOCOL_TLS_CLIENT, ca, identity)
    if not ca and (roots := os.environ.get(ROOTS_VARIABLE)):
        context.load_verify_locations(roots)
    elif not ca:
        context.load_default_certs()
    return context


def _context(protocol: int, ca: bytes, identity: Identity | None) -> ssl.SSLContext:
    context = ssl.SSLContext(protocol)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.options |= ssl.OP_NO_RENEGOTIATION
    context.set_ciphers("ECDHE+AESGCM:ECDHE+CHACHA20")  # HTTP/2 forbids the others of TLS 1.2
    context.set_alpn_protocols(["h2"])
    if ca:
        context.load_verify_locations(cadata=ca.decode("ascii", "ignore"))
        context.verify_mode = ssl.CERT_REQUIRED
    if identity is not None:
        with _as_file(identity.certificate) as certificate, _as_file(identity.key) as key:
            try:
                context.load_cert_chain(certificate, key, password=b"")
            except OSError as error:  # with a pipe, `ssl` may report a harmless errno as the cause
                reason = getattr(error, "reason", None)
                text = "OpenSSL refuses the certificate or its key"
                raise OSError(f"{text}: {reason}" if reason else text) from error
    return context


@contextlib.contextmanager
def _as_file(content: bytes) -> Iterator[str]:
    """Yields the path of a pipe with this content. `ssl` reads keys only by path.

    So no key is written to a disk, and the loop waits for none.
    """
    reading, writing = os.pipe()

    def write() -> None:
        with contextlib.suppress(BrokenPipeError), open(writing, "wb") as pipe:
            pipe.write(content)

    writer = threading.Thread(target=write, name="tls-key")  # a pipe may take only 4 kB at once
    writer.start()
    try:
        yield f"/dev/fd/{reading}"
    finally:
        os.close(reading)
        writer.join()


class TlsSession:
    """The TLS of one connection, without I/O. Its methods raise `ssl.SSLError`."""

    def __init__(self, context: ssl.SSLContext, server_name: str | None = None) -> None:
        """A client gives the name that it expects."""
        self._received, self._to_send = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(
            self._received, self._to_send, server_name is None, server_name
        )
        self.error: ssl.SSLError | None = None
        """Set by `decrypt` when no more can be read."""

    def shake_hands(self, data: bytes) -> bytes | None:
        """Goes on with the handshake. Returns what came after its end; None if it needs more."""
        for start in range(0, len(data) or 1, RECORD_BYTES):
            self._received.write(data[start : start + RECORD_BYTES])
            with contextlib.suppress(ssl.SSLWantReadError):
                self._tls.do_handshake()
                return self._received.read() + data[start + RECORD_BYTES :]
        return None

    def output(self) -> bytes:
        """Returns what the handshake has to send, also after a failure."""
        return self._to_send.read()

    def decrypt(self, data: bytes) -> bytes:
        """Returns the content of all whole records, up to an `error`."""
        parts = []
        for start in range(0, len(data), RECORD_BYTES):
            self._received.write(data[start : start + RECORD_BYTES])
            try:
                while self._received.pending:
                    parts.append(self._tls.read(RECORD_BYTES))
                    if not parts[-1]:
                        raise ssl.SSLZeroReturnError("the other end has closed TLS")
            except ssl.SSLWantReadError:
                continue
            except ssl.SSLError as error:
                self.error = error
                break
        return b"".join(parts)

    def encrypt(self, data: bytes) -> bytes:
        parts = []
        for start in range(0, len(data), RECORD_BYTES):
            self._tls.write(data[start : start + RECORD_BYTES])
            parts.append(self._to_send.read())
        return b"".join(parts)

    def peer_names(self) -> list[str]:
        """Returns the alternative names in the other end's certificate, if it had to show one."""
        names = (self._tls.getpeercert() or {}).get("subjectAltName", ())
        return [each[1] for each in names if isinstance(each[1], str)]

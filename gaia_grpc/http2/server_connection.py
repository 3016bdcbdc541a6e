"""A server's end of a connection."""

import math
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, cast

import structlog

from gaia_grpc.http2.connection import ENHANCE_YOUR_CALM, Connection
from gaia_grpc.http2.headers import Header
from gaia_grpc.http2.server_call import ServerCall
from gaia_grpc.http2.tls import ServerTls, TlsSession
lazy from gaia_grpc.http2.server import Server

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.http2")


class ServerConnection(Connection):
    """The connection of one client."""

    def __init__(self, server: Server, certificates: ServerTls | None) -> None:
        super().__init__(server.limits, server.inflating, is_server=True)
        self.server = server
        self.peer = ""
        """The client's address, as grpcio writes it."""
        self.counted_bytes = 0
        """Its part of the server's `buffered_bytes`."""
        self._certificates = certificates
        self._handshake_bytes = 0
        self._pinged_s = -math.inf
        self._early_pings = 0

    def connection_made(self, transport: Any) -> None:
        super().connection_made(transport)
        host, port, *_ = transport.get_extra_info("peername") or ("", 0)
        host = host.removeprefix("::ffff:") if "." in host else host
        self.peer = f"ipv6:%5B{host}%5D:{port}" if ":" in host else f"ipv4:{host}:{port}"
        if not self.server.admit(self):
            self.abort()
            return
        self.set_timer(self.loop.call_later(self.limits.handshake_s, self.abort))
        if self._certificates is None:
            self.start()

    def on_handshake(self, data: bytes) -> None:
        self._handshake_bytes += len(data)
        self.wait_with_reading(True)
        self.server.handshakes.defer(partial(self._go_on_with_handshake, data))
        self.on_progress()

    def _go_on_with_handshake(self, data: bytes) -> None:
        if not self.is_lost and self._certificates is not None:
            self.wait_with_reading(False)
            self.shake_hands(self.tls or _new_session(self._certificates), data)

    def read_later(self, read: Callable[[], None]) -> None:
        self.server.calls.defer(read)  # behind the calls that it has brought

    def on_settings(self) -> None:
        if self.server.note_greeting(self):
            self._handshake_bytes = 0
            self.keep_alive()

    def on_request(self, number: int, headers: Sequence[Header]) -> None:
        ServerCall().begin(self, number, headers)

    def on_ping(self) -> None:
        """Applies gRPC's rule: pings may be frequent only while the server sends something."""
        now_s = self.loop.time()
        if self.has_sent:
            self.has_sent, self._early_pings = False, 0
        elif now_s - self._pinged_s < self.limits.min_ping_interval_s:
            self._early_pings += 1
        self._pinged_s = now_s
        if self._early_pings > self.limits.max_early_pings:
            self.server.note_limit("max_early_pings", self)
            self.end(ENHANCE_YOUR_CALM, "too_many_pings")  # gRPC's clients know these words

    def count(self) -> None:
        """Updates its part of the server's `buffered_bytes`."""
        size = 0 if self.is_lost else self.buffered_bytes() + self._handshake_bytes
        self.server.buffered_bytes += size - self.counted_bytes
        self.counted_bytes = size

    def on_progress(self) -> None:
        self.count()
        if self.server.buffered_bytes > self.limits.max_buffered_bytes:
            self.server.free_memory()

    def shed(self, size: int) -> None:
        """Frees so many bytes, or all that it holds.

        It refuses calls that have not begun, the largest first. If most of its memory is something
        else, such as responses that the client does not read, it ends.
        """
        calls = cast("dict[int, ServerCall]", self.streams).values()
        waiting = [call for call in calls if call.may_be_refused]
        if 2 * sum(call.held_bytes for call in waiting) < self.counted_bytes:
            self.end(ENHANCE_YOUR_CALM, "too_much_memory")
            return
        for call in sorted(waiting, key=lambda call: -call.held_bytes):
            size -= call.held_bytes
            call.refuse()
            if size <= 0:
                break
        self.count()

    def on_lost(self) -> None:
        self.count()

    def connection_lost(self, error: Exception | None) -> None:
        super().connection_lost(error)
        self.server.forget(self)


def _new_session(certificates: ServerTls) -> TlsSession:
    try:
        return TlsSession(certificates.context())
    except OSError as error:
        log.error("certificates_refused", reason=str(error), now="the old ones stay")
        return TlsSession(certificates.context())

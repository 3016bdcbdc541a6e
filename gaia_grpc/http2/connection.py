"""One HTTP/2 connection; the part that servers and clients share.

nghttp2 parses and checks every frame. It is ahead of its events: while one is handled, a later
frame of the same read may have closed the stream or the connection. So every method here that sends
ignores nghttp2's refusal, since the event that explains it follows.
"""

import asyncio
import socket
import ssl
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, Final

from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.headers import Header
from gaia_grpc.http2.limits import Limits
from gaia_grpc.http2.tls import TlsSession
lazy from gaia_grpc.http2.stream import Stream

try:
    import ngh2
except ImportError as error:
    raise ConfigError(
        "the transport nghttp2 needs another package: pip install 'gaia-grpc[nghttp2]'"
    ) from error


NO_ERROR: Final = int(ngh2.ErrorCode.NO_ERROR)
REFUSED_STREAM: Final = int(ngh2.ErrorCode.REFUSED_STREAM)
CANCEL: Final = int(ngh2.ErrorCode.CANCEL)
ENHANCE_YOUR_CALM: Final = int(ngh2.ErrorCode.ENHANCE_YOUR_CALM)

CONNECTION_WINDOW_BYTES: Final = 1 << 30
"""Large, so that streams without a reader stop no others. The server bounds the memory itself."""
READ_BYTES: Final = 4 << 10
"""nghttp2 gets so much at once. These bytes can hold 300 calls, or megabytes of headers."""
MAX_WORK: Final = 256
"""After about so many frames, other connections and timers have their turn."""
WRITE_BYTES: Final = 256 << 10
UNSENT_BYTES: Final = 16 << 10
"""A writer waits while its stream has more than this left to send."""
CLOSE_S: Final = 1.0
"""Time for the last bytes of a connection to leave."""


class Connection(asyncio.Protocol):
    """Carries streams over a socket, with or without TLS. Subclasses override the `on_` methods."""

    transport: asyncio.Transport

    def __init__(self, limits: Limits, inflating: asyncio.Lock, *, is_server: bool) -> None:
        self.loop = asyncio.get_running_loop()
        self.limits = limits
        self.inflating = inflating
        """Held while a large message is decompressed."""
        self.streams: dict[int, Stream] = {}
        self.tls: TlsSession | None = None
        self.held_bytes = 0
        """The memory of the streams and of what they have received."""
        self.work = 0
        """Frames that were handled in this iteration of the loop."""
        self.has_sent = False
        """Set whenever headers or data leave."""
        self.is_lost = False
        self.cause = "Socket closed"
        """Why the connection has ended."""
        self._is_server = is_server
        configuration = ngh2.Configuration(
            auto_window_update=False,
            max_inbound_header_list_size=limits.max_header_bytes,
            stream_reset_rate_limit=(limits.max_resets, limits.resets_per_s),
        )
        self._h2 = ngh2.Connection(
            ngh2.Role.SERVER if is_server else ngh2.Role.CLIENT, configuration
        )
        self._unread = b""
        self._queued_bytes = 0
        self._writers: dict[int, asyncio.Event] = {}
        self._is_started = self._is_busy = self._is_flush_due = False
        self._is_full = self._is_waiting = self._has_pinged = False
        self._heard_s = self.loop.time()
        self._timer: asyncio.TimerHandle | None = None

    def on_handshake(self, data: bytes) -> None:
        """Takes bytes that come before `start`."""

    def on_request(self, number: int, headers: Sequence[Header]) -> None:
        """Takes a new stream of the other end."""

    def on_settings(self) -> None:
        """Notes that the other end speaks HTTP/2."""

    def on_ping(self) -> None:
        """Notes a ping, which nghttp2 answers."""

    def on_goaway(self, last_number: int) -> None:
        """Notes that the other end has not begun, and will not begin, streams after this one."""

    def on_progress(self) -> None:
        """Notes that `buffered_bytes` may have changed."""

    def on_lost(self) -> None:
        """Notes the end, before the streams do."""

    # --- start

    def connection_made(self, transport: Any) -> None:
        self.transport = transport
        with suppress(OSError):  # it has ended already
            transport.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def shake_hands(self, tls: TlsSession, data: bytes) -> None:
        """Goes on with the TLS handshake, and starts HTTP/2 at its end."""
        self.tls = tls
        try:
            rest = tls.shake_hands(data)
        except ssl.SSLError as error:
            self._write(tls.output())
            self.close(_describe(error))
            return
        self._write(tls.output())
        if rest is not None:
            self.start()
            self.data_received(rest)

    def start(self) -> None:
        """Sends the first frames of HTTP/2."""
        settings = {
            ngh2.Setting.INITIAL_WINDOW_SIZE: self.limits.window_bytes,
            ngh2.Setting.MAX_HEADER_LIST_SIZE: self.limits.max_metadata_bytes,
        }
        if self._is_server:
            settings[ngh2.Setting.MAX_CONCURRENT_STREAMS] = self.limits.max_streams
        else:
            settings[ngh2.Setting.ENABLE_PUSH] = 0
        self._h2.initiate_connection(settings)
        self._h2.set_local_window_size(CONNECTION_WINDOW_BYTES)
        self._is_started = True
        self.flush()

    # --- reading

    def data_received(self, data: bytes) -> None:
        if self.is_lost:
            return
        self._heard_s, self._has_pinged = self.loop.time(), False
        if not self._is_started:
            self.on_handshake(data)
            return
        self._unread += data if self.tls is None else self.tls.decrypt(data)
        self._read()

    def _read(self) -> None:
        data, start = self._unread, 0
        self._unread, self.work = b"", 0
        while start < len(data) and not self.is_lost:
            if self.work >= MAX_WORK:
                self._unread = data[start:]
                self.wait_with_reading(True)
                self.read_later(self._read_on)
                break
            if start:
                self.on_progress()
            self._receive(data[start : start + READ_BYTES])
            start += READ_BYTES
        if self.tls is not None and self.tls.error is not None and not self._unread:
            self.abort(_describe(self.tls.error))
        self.flush()

    def read_later(self, read: Callable[[], None]) -> None:
        """Lets other work pass before the rest of a read."""
        self.loop.call_soon(read)

    def _read_on(self) -> None:
        self._read()
        if not self._unread:
            self.wait_with_reading(False)

    def _receive(self, data: bytes) -> None:
        try:
            self._h2.receive_data(data)
        except ngh2.NGH2Error as error:
            self._dispatch()  # a response may have come before the fault
            self.abort(str(error))
        else:
            self._dispatch()

    def _dispatch(self) -> bool:
        """Handles nghttp2's events; returns whether there were any."""
        events: list[Any] = self._h2.events()
        self.work += len(events)
        self._is_busy = True
        try:
            for event in events:
                if not self.is_lost:
                    self._handle(event)
        finally:
            self._is_busy = False
        return bool(events)

    def _handle(self, event: Any) -> None:
        kind = type(event)
        if kind is ngh2.DataReceived:
            stream = self.streams.get(event.stream_id)
            if stream is None or stream.is_complete:
                self.acknowledge(event.stream_id, len(event.data))
            else:
                stream.on_data(event.data)
                if event.end_stream:
                    stream.on_end()
        elif kind is ngh2.StreamClosed:
            if (stream := self.streams.get(event.stream_id)) is not None:
                stream.close(event.error_code)
        elif kind is ngh2.RequestReceived:
            self.on_request(event.stream_id, event.headers)
            if event.end_stream and (stream := self.streams.get(event.stream_id)) is not None:
                stream.on_end()
        elif kind is ngh2.ResponseReceived or kind is ngh2.TrailersReceived:
            if (stream := self.streams.get(event.stream_id)) is not None:
                stream.on_headers(event.headers, kind is ngh2.TrailersReceived or event.end_stream)
        elif kind is ngh2.SettingsReceived:
            self.on_settings()
        elif kind is ngh2.PingReceived:
            self.on_ping()
        elif kind is ngh2.GoAwayReceived:
            if event.error_code != NO_ERROR:
                reason = event.debug_data[:100].decode("ascii", "replace")
                self.cause = f"GOAWAY with the error code {event.error_code} {reason}".strip()
            self.on_goaway(event.last_stream_id)
        elif kind is ngh2.ConnectionClosed:
            self.close()

    def wait_with_reading(self, is_waiting: bool) -> None:
        """Leaves further bytes in the socket, or ends that."""
        self._is_waiting = is_waiting
        self._pace_reading()

    def _pace_reading(self) -> None:
        if self.is_lost or self.transport.is_closing():
            return
        # A client that takes no responses may ask for no more. Two ends that wait would hang.
        if self._is_waiting or (self._is_full and self._is_server):
            self.transport.pause_reading()
        else:
            self.transport.resume_reading()

    # --- sending; all of it waits for `flush`

    def can_send_request(self) -> bool:
        try:
            return not self.transport.is_closing() and self._h2.can_send_request
        except ngh2.NGH2Error:
            return False

    def send_request(self, headers: Sequence[Header]) -> int:
        """Returns the number of the new stream. Ask `can_send_request` first."""
        return self._h2.send_request(headers)

    # These run for every call, and `suppress` costs more than they do.

    def send_response(self, number: int, headers: Sequence[Header], *, ends: bool = False) -> None:
        self.has_sent = True
        try:
            self._h2.send_response(number, headers, end_stream=ends)
        except ngh2.NGH2Error:
            return

    def send_trailers(self, number: int, headers: Sequence[Header]) -> None:
        self.has_sent = True
        try:
            self._h2.send_trailers(number, headers)
        except ngh2.NGH2Error:
            return

    def send_data(self, number: int, data: bytes, *, ends: bool = False) -> None:
        self._queued_bytes += len(data)
        try:
            self._h2.send_data(number, data, end_stream=ends)
        except ngh2.NGH2Error:
            return

    def acknowledge(self, number: int, size: int) -> None:
        """Gives the sender room for so many more bytes."""
        try:
            self._h2.acknowledge_received_data(size, number)
            if not self._is_busy and self._h2.want_write:
                self.flush_soon()
        except ngh2.NGH2Error:
            return

    def reset(self, number: int, error_code: int) -> None:
        """Ends a stream, and drops what it has not sent."""
        with suppress(ngh2.NGH2Error):
            self._h2.reset_stream(number, error_code)
        self.flush_soon()

    def send_goaway(self, error_code: int = NO_ERROR, reason: str = "") -> None:
        """Takes no new streams. The connection ends with the last of the others."""
        with suppress(ngh2.NGH2Error):
            self._h2.send_goaway(error_code, debug_data=reason.encode())

    def flush_soon(self) -> None:
        """Lets all that is sent in this iteration of the loop share a system call."""
        if not self._is_flush_due and not self.loop.is_closed():
            self._is_flush_due = True
            self.loop.call_soon(self._flush_if_due)

    def _flush_if_due(self) -> None:
        if self._is_flush_due:
            self.flush()

    def flush(self) -> None:
        """Writes as much as the socket takes. While events are handled, that follows anyway."""
        self._is_flush_due = False
        if self._is_busy or not self._is_started:
            return
        self._write_frames()
        while self._dispatch():
            self._write_frames()
        if self.is_lost:
            return
        before, self._queued_bytes = self._queued_bytes, self._h2.queued_body_size()
        if self._queued_bytes < before:
            self.has_sent = True
            for number in [each for each in self._writers if self.has_room(each)]:
                self.wake_writers(number)
        self.on_progress()

    def _write_frames(self) -> None:
        try:
            while not (self._is_full or self.is_lost):
                if not (data := self._h2.data_to_send(WRITE_BYTES)):
                    return
                self._write(data if self.tls is None else self.tls.encrypt(data))
        except (ngh2.NGH2Error, ssl.SSLError) as error:
            self.abort(str(error))

    def _write(self, data: bytes) -> None:
        if data and not self.transport.is_closing():
            self.transport.write(data)

    def pause_writing(self) -> None:
        self._is_full = True
        self._pace_reading()

    def resume_writing(self) -> None:
        self._is_full = False
        if self._is_server:  # it has not been reading, so this is its only sign of life
            self._heard_s, self._has_pinged = self.loop.time(), False
        self._pace_reading()
        self.flush_soon()

    # --- back pressure

    def has_room(self, number: int) -> bool:
        """Returns whether a writer of this stream need not wait."""
        return self._h2.queued_body_size(number) <= UNSENT_BYTES

    def has_sent_all(self, number: int) -> bool:
        """Returns whether, just after `flush`, nothing of this stream is left to send."""
        return not self._is_full and not self._h2.queued_body_size(number)

    async def drain(self, number: int) -> None:
        """Writes now, and waits while the other end does not take this stream's bytes."""
        self.flush()
        if number in self.streams and not self.has_room(number):
            await self._writers.setdefault(number, asyncio.Event()).wait()

    def wake_writers(self, number: int) -> None:
        if (room := self._writers.pop(number, None)) is not None:
            room.set()

    def buffered_bytes(self) -> int:
        """Returns the memory that depends on what the other end sends, or does not read."""
        if self.is_lost:
            return 0
        unsent = self._queued_bytes + self.transport.get_write_buffer_size()
        return self.held_bytes + len(self._unread) + unsent

    # --- keepalive

    def set_timer(self, timer: asyncio.TimerHandle | None) -> None:
        """Replaces the connection's one timer, which ends with it."""
        if self._timer is not None:
            self._timer.cancel()
        self._timer = timer

    def keep_alive(self) -> None:
        """Pings whenever the other end is silent, and ends the connection if it stays so."""
        limits = self.limits
        if not limits.keepalive_s:
            self.set_timer(None)
            return
        if self._is_waiting:  # this end does not read, so it would miss the response to a ping
            self._heard_s, self._has_pinged = self.loop.time(), False
        if self._has_pinged:
            self.abort("keepalive ping timed out")
            return
        wait_s = self._heard_s + limits.keepalive_s - self.loop.time()
        # A server of gRPC punishes pings on a connection without calls, unless it allows them.
        if wait_s <= 0 and (self.streams or limits.pings_without_calls):
            with suppress(ngh2.NGH2Error):
                self._h2.ping()
            self.flush_soon()
            self._has_pinged, wait_s = True, limits.keepalive_timeout_s
        elif wait_s <= 0:
            wait_s = limits.keepalive_s
        self.set_timer(self.loop.call_later(wait_s, self.keep_alive))

    # --- end

    def end(self, error_code: int = NO_ERROR, reason: str = "") -> None:
        """Ends the connection now, with a GOAWAY if the socket takes it."""
        if self._is_started:
            self._write_frames()
            self.send_goaway(error_code, reason)
            self._write_frames()
        self.abort(reason)

    def close(self, cause: str = "") -> None:
        """Ends the connection after what has been written."""
        if not self.is_lost:
            self.transport.close()
            self._lose(cause)
            self.set_timer(self.loop.call_later(CLOSE_S, self.transport.abort))

    def abort(self, cause: str = "") -> None:
        self.transport.abort()
        self._lose(cause)

    def connection_lost(self, error: Exception | None) -> None:
        self._lose(getattr(error, "strerror", None) or "")
        self.set_timer(None)

    def _lose(self, cause: str) -> None:
        if self.is_lost:
            return
        self.is_lost = True
        self.cause = cause or self.cause
        self._unread = b""
        self.set_timer(None)
        self.on_lost()
        for stream in list(self.streams.values()):
            stream.close(None)


def _describe(error: ssl.SSLError) -> str:
    """Returns the cause without the line of Python's source."""
    causes = [getattr(error, name, None) for name in ("reason", "verify_message")]
    return f"TLS failed: {': '.join(filter(None, causes)) or error.args[-1]}"

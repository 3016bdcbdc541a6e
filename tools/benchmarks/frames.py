"""Plain gRPC calls as ready-made HTTP/2 frames, so that a flood leaves the CPU to the peers.

Like a generated stub, a call has a deadline and is reset when that passes. Response headers are not
decoded: a call that gets a message is acknowledged, and one that ends without is refused.
"""

import asyncio
import itertools
import struct
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from gaia_grpc.common.addresses import split_address
from gaia_grpc.common.credentials import HEADER, Credentials
from gaia_grpc.http2.tls import client_context

DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM = ACK = 1
END_HEADERS = 4
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
HEAD = struct.Struct(">IBI")
"""A frame's length with its type, its flags, and its stream."""
FIRST_WINDOW_BYTES = 65_535
CANCEL = (8).to_bytes(4)
LITERAL, INDEXED_LITERAL, NEWEST_INDEX = b"\x00", b"\x40", 0x80 | 62
TICK_S = 0.005
MAX_CALLS_A_TICK = 500


def _frame(kind: int, flags: int, stream: int, body: bytes = b"") -> bytes:
    return HEAD.pack(len(body) << 8 | kind, flags, stream) + body


def _literal(text: str) -> bytes:
    """Encodes a string of up to 254 bytes for HPACK."""
    size = len(text)
    return bytes((size,) if size < 127 else (127, size - 127)) + text.encode()


def _field(kind: bytes, name: str, value: str) -> bytes:
    return kind + _literal(name) + _literal(value)


@dataclass(slots=True)
class Counts:
    sent: int = 0
    acknowledged: int = 0
    refused: int = 0
    timed_out: int = 0

    @property
    def open(self) -> int:
        return self.sent - self.acknowledged - self.refused - self.timed_out


class _Connection(asyncio.Protocol):
    def __init__(self, fields: Mapping[str, str]) -> None:
        self._headers = b"".join(_field(INDEXED_LITERAL, *each) for each in fields.items())
        self._indexes = bytes(range(NEWEST_INDEX, NEWEST_INDEX + len(fields)))[::-1]
        """Like those of a stub, later calls only refer to the headers of the first."""
        self.calls: dict[int, Counts] = {}
        """The open streams, each with the counts of the step that sent it."""
        self._streams = itertools.count(1, 2)
        self._unread = b""
        self._window_bytes = FIRST_WINDOW_BYTES

    def connection_made(self, transport: Any) -> None:
        self.transport = transport
        room = _frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4))
        transport.write(PREFACE + _frame(SETTINGS, 0, 0) + room)

    def call(self, timeout: bytes, request: bytes, counts: Counts) -> int:
        stream, message = next(self._streams), b"\0" + len(request).to_bytes(4) + request
        self.calls[stream] = counts
        counts.sent += 1
        if self._window_bytes < len(message) or self.transport.is_closing():
            self.calls.pop(stream).timed_out += 1  # a stub would wait for flow control
        else:
            self._window_bytes -= len(message)
            first = _frame(HEADERS, END_HEADERS, stream, self._headers + timeout)
            self._headers = self._indexes
            self.transport.write(first + _frame(DATA, END_STREAM, stream, message))
        return stream

    def expire(self, stream: int) -> None:
        if (counts := self.calls.pop(stream, None)) is not None:
            counts.timed_out += 1
            self.transport.write(_frame(RST_STREAM, 0, stream, CANCEL))

    def data_received(self, data: bytes) -> None:
        data, start = self._unread + data, 0
        while len(data) >= start + HEAD.size:
            word, flags, stream = HEAD.unpack_from(data, start)
            if (end := start + HEAD.size + (word >> 8)) > len(data):
                break
            self._handle(word & 255, flags, stream, data[start + HEAD.size : end])
            start = end
        self._unread = data[start:]

    def _handle(self, kind: int, flags: int, stream: int, body: bytes) -> None:
        if stream in self.calls:
            if kind == DATA and body:
                self.calls.pop(stream).acknowledged += 1
            elif kind == RST_STREAM or (kind == HEADERS and flags & END_STREAM):
                self.calls.pop(stream).refused += 1
        elif kind == WINDOW_UPDATE and not stream:
            self._window_bytes += int.from_bytes(body)
        elif kind in (SETTINGS, PING) and not flags & ACK:
            self.transport.write(_frame(kind, ACK, 0, body if kind == PING else b""))

    def connection_lost(self, error: Exception | None) -> None:
        while self.calls:
            self.calls.popitem()[1].refused += 1


class Callers:
    """Connections that call one method in turn."""

    def __init__(
        self, path: str, make_request: Callable[[], bytes], credentials: Credentials | None
    ) -> None:
        self._path, self._make_request, self._credentials = path, make_request, credentials
        self._connections: deque[_Connection] = deque()
        self._deadlines: deque[tuple[float, _Connection, int]] = deque()

    async def connect(self, addresses: Sequence[str], count: int) -> None:
        loop, tls = asyncio.get_running_loop(), dict[str, Any]()
        if (credentials := self._credentials) is not None:
            context = client_context(credentials.ca, None)
            tls = {"ssl": context, "server_hostname": credentials.server_name or None}
        new = partial(_Connection, self._fields())
        for address in itertools.islice(itertools.cycle(addresses), count):
            _, made = await loop.create_connection(new, *split_address(address), **tls)
            self._connections.append(made)

    def close(self) -> None:
        for connection in self._connections:
            connection.transport.abort()

    async def run(
        self, seconds: float, timeout_s: float | None, *, rate: float = 0, in_flight: int = 0
    ) -> Counts:
        """Makes `rate` calls a second, or keeps some open. Later responses change the result."""
        counts, timeout, began_s = Counts(), b"", time.monotonic()
        if timeout_s is not None:
            timeout = _field(LITERAL, "grpc-timeout", f"{round(timeout_s * 1000)}m")
        while (now_s := time.monotonic()) < began_s + seconds:
            due = in_flight - counts.open if in_flight else (now_s - began_s) * rate - counts.sent
            for _ in range(min(int(due), MAX_CALLS_A_TICK)):
                self._connections.rotate()
                connection = self._connections[0]
                stream = connection.call(timeout, self._make_request(), counts)
                if timeout_s is not None:
                    self._deadlines.append((now_s + timeout_s, connection, stream))
            await self._tick()
        return counts

    async def finish(self, counts: Counts) -> None:
        """Waits until these calls have ended."""
        while counts.open:
            await self._tick()

    async def _tick(self) -> None:
        now_s = time.monotonic()
        await asyncio.sleep(TICK_S)  # first, since a response may be waiting to be read
        while self._deadlines and self._deadlines[0][0] <= now_s:
            _, connection, stream = self._deadlines.popleft()
            connection.expire(stream)

    def _fields(self) -> dict[str, str]:
        fields = {
            ":method": "POST",
            ":scheme": "http" if self._credentials is None else "https",
            ":path": self._path,
            ":authority": "localhost",
            "content-type": "application/grpc",
            "te": "trailers",
        }
        if self._credentials is not None:
            fields[HEADER] = f"Bearer {self._credentials.token}"
        return fields

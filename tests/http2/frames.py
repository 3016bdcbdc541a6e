"""Frames of HTTP/2 by hand (RFC 9113), for what no sound client or server would send."""

import asyncio
import struct
from contextlib import asynccontextmanager, suppress
from typing import NamedTuple

from gaia_grpc.common.addresses import split_address
from tests.http2.interop import SERVICE
from tests.support.patience import PATIENCE_S

DATA, HEADERS, PRIORITY, RST_STREAM, SETTINGS, PUSH, PING, GOAWAY, WINDOW_UPDATE, MORE = range(10)
END_STREAM = ACK = 1
END_HEADERS = 4
NO_ERROR, REFUSED, CANCEL, CALM = 0, 7, 8, 11
FRAME_BYTES = 16_384
MAGIC = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"


class Frame(NamedTuple):
    kind: int
    flags: int
    stream: int
    payload: bytes

    @property
    def error_code(self):
        return int.from_bytes(self.payload[4:8] if self.kind == GOAWAY else self.payload)


def frame(kind, flags=0, stream=0, payload=b""):
    return len(payload).to_bytes(3) + struct.pack(">BBI", kind, flags, stream) + payload


def _text(value):
    size, prefix = len(value) - 127, [127]
    if size < 0:
        return bytes([len(value)]) + value
    while size >= 128:
        size, low = divmod(size, 128)
        prefix.append(128 + low)
    return bytes([*prefix, size]) + value


def block(fields, *, indexed=False):
    """Returns fields as literals of HPACK. The byte 0xBE repeats the last indexed one."""
    first = b"\x40" if indexed else b"\0"
    return b"".join(first + _text(key.encode()) + _text(value.encode()) for key, value in fields)


def headers(stream, content, flags=0):
    parts = [content[at : at + FRAME_BYTES] for at in range(0, len(content), FRAME_BYTES)]
    ends = [0] * (len(parts) - 1) + [END_HEADERS]
    rest = [frame(MORE, end, stream, part) for end, part in zip(ends[1:], parts[1:], strict=True)]
    return frame(HEADERS, flags | ends[0], stream, parts[0]) + b"".join(rest)


def request_block(method, changed=()):
    path = method if method.startswith("/") else f"/{SERVICE}/{method}"
    fields = {":method": "POST", ":scheme": "http", ":path": path, ":authority": "peer"}
    fields |= {"content-type": "application/grpc", "te": "trailers", **dict(changed)}
    return block(fields.items())


def request(stream, method, changed=(), flags=0):
    return headers(stream, request_block(method, changed), flags)


def response(stream):
    return headers(stream, block([(":status", "200"), ("content-type", "application/grpc")]))


def trailers(stream, code=0):
    return headers(stream, block([("grpc-status", str(code))]), END_STREAM)


def message(content, flag=0, length=None):
    return struct.pack(">BI", flag, len(content) if length is None else length) + content


def data(stream, content, flags=0):
    parts = [content[at : at + FRAME_BYTES] for at in range(0, len(content) or 1, FRAME_BYTES)]
    last = frame(DATA, flags, stream, parts.pop())
    return b"".join(frame(DATA, 0, stream, part) for part in parts) + last


def call(stream, method, content=b""):
    return request(stream, method) + data(stream, message(content), END_STREAM)


def reset(stream, code=CANCEL):
    return frame(RST_STREAM, 0, stream, code.to_bytes(4))


def goaway(last_stream, code=NO_ERROR):
    return frame(GOAWAY, payload=struct.pack(">II", last_stream, code))


def ping():
    return frame(PING, payload=bytes(8))


def numbers(count):
    """Returns the first stream numbers of a client."""
    return range(1, 2 * count, 2)


PREFACE = MAGIC + frame(SETTINGS)


class Wire:
    """One end of a connection, which sends nothing by itself."""

    def __init__(self, reader, writer):
        self.reader, self.writer = reader, writer
        self.send = writer.write

    async def next(self):
        """Returns the next frame; None at the end."""
        with suppress(asyncio.IncompleteReadError, ConnectionError):
            async with asyncio.timeout(PATIENCE_S):
                head = await self.reader.readexactly(9)
                payload = await self.reader.readexactly(int.from_bytes(head[:3]))
                return Frame(*struct.unpack(">BBI", head[3:]), payload)
        return None

    async def until(self, kind):
        while (found := await self.next()) is not None:
            if found.kind == kind:
                return found
        raise AssertionError(f"the connection ended without a frame of kind {kind}")

    async def rest(self):
        """Returns all frames until the other end closes."""
        found = []
        while (each := await self.next()) is not None:
            found.append(each)
        return found


@asynccontextmanager
async def connected(address, first=PREFACE):
    wire = Wire(*await asyncio.open_connection(*split_address(address)))
    try:
        wire.send(first)
        yield wire
    finally:
        wire.writer.transport.abort()

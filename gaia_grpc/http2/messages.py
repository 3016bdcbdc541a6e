"""gRPC's messages in the bytes of a stream: a flag for compression, a length, and the content."""

import asyncio
import struct
import zlib
from typing import Final

from grpc import StatusCode

PREFIX: Final = struct.Struct(">BI")
ENCODINGS: Final = b"identity,deflate,gzip"
INFLATE_BYTES: Final = 64 << 10
"""So much is decompressed in one iteration of the loop. 32 kB of gzip can hold 32 MB."""

_WINDOW_BITS: Final = {b"gzip": 31, b"deflate": 15}


class BadMessageError(Exception):
    """A message that ends its call with this status."""

    def __init__(self, code: StatusCode, text: str) -> None:
        super().__init__(text)
        self.code, self.text = code, text


def frame(message: bytes) -> bytes:
    return PREFIX.pack(0, len(message)) + message


def first_size(buffer: bytearray, max_bytes: int) -> int:
    """Returns the size of the first message with its prefix; 0 if it is not complete.

    Raises `BadMessageError` as soon as its prefix is there.
    """
    if len(buffer) < PREFIX.size:
        return 0
    flag, length = PREFIX.unpack_from(buffer)
    if flag > 1:
        raise BadMessageError(StatusCode.INTERNAL, f"a message has the unknown flag {flag}")
    if length > max_bytes:
        text = f"Received message larger than max ({length} vs. {max_bytes})"
        raise BadMessageError(StatusCode.RESOURCE_EXHAUSTED, text)
    size: int = PREFIX.size + length
    return size if size <= len(buffer) else 0


async def inflate(data: bytes, encoding: bytes, max_bytes: int, turn: asyncio.Lock) -> bytes:
    """Returns a compressed message's content; raises `BadMessageError`.

    Large ones are decompressed one at a time, by `turn`, and let other work pass.
    """
    if encoding not in _WINDOW_BITS:
        if encoding in (b"", b"identity"):
            raise BadMessageError(StatusCode.INTERNAL, "a compressed message has no grpc-encoding")
        text = f"grpc-encoding must be one of {ENCODINGS.decode()}"
        raise BadMessageError(StatusCode.UNIMPLEMENTED, text)
    try:
        if len(data) <= INFLATE_BYTES:
            inflater = zlib.decompressobj(_WINDOW_BITS[encoding])
            content = inflater.decompress(data, min(INFLATE_BYTES, max_bytes))
            if inflater.eof and not inflater.unused_data:
                return content
            del inflater, content  # thousands may wait for their turn
        async with turn:
            return await _inflate_slowly(data, _WINDOW_BITS[encoding], max_bytes)
    except zlib.error as error:
        raise BadMessageError(StatusCode.INTERNAL, "a message can't be decompressed") from error


async def _inflate_slowly(data: bytes, window_bits: int, max_bytes: int) -> bytes:
    inflater = zlib.decompressobj(window_bits)
    content = bytearray()
    rest = memoryview(data)
    while not inflater.eof:
        given = rest[:INFLATE_BYTES]
        part = inflater.decompress(given, INFLATE_BYTES)
        used = len(given) - len(inflater.unconsumed_tail)
        if not (part or used or inflater.eof):
            raise zlib.error("the data ends early")
        content += part
        rest = rest[used:]
        if len(content) > max_bytes:
            text = f"Received message larger than max ({max_bytes}) after decompression"
            raise BadMessageError(StatusCode.RESOURCE_EXHAUSTED, text)
        await asyncio.sleep(0)
    if rest or inflater.unused_data:
        raise zlib.error("more data follows")  # grpcio refuses a second gzip member too
    return bytes(content)

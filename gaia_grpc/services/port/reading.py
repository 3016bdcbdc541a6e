"""Reads requests so that a malformed or too large one fails with details.

grpcio alone answers INTERNAL, or sends no details. It also parses all requests that have come in
one round of the event loop. Small calls and heartbeats would wait for all large ones in each round.
"""

import asyncio
from collections.abc import AsyncIterator, Callable
from dataclasses import dataclass
from typing import Any

from google.protobuf.message import DecodeError

from gaia_grpc import errors
from gaia_grpc.http2.duplex import DirectStream

Deserializer = Callable[[bytes], Any]

LARGE_BYTES = 32_768
"""Some 1,500 metrics. A smaller request is parsed in less time than the call itself takes."""


class Unreadable:
    """Replaces a request that could not be parsed, so that the call can raise the error."""

    def __init__(self, reason: str, violation: str) -> None:
        self.reason = reason
        self.violation = violation

    def error(self) -> errors.InvalidArgumentError:
        return errors.InvalidArgumentError(
            f"the request is not readable: {self.violation}",
            [errors.FieldViolation("", self.violation)],
            reason=self.reason,
        )


MALFORMED = Unreadable("MALFORMED_PROTOBUF", "malformed protobuf")


def tolerant(parse: Deserializer, most_bytes: int) -> Deserializer:
    """Returns a deserializer that gives an `Unreadable` for malformed or too large requests.

    gRPC's own limit is higher. Beyond it gRPC rejects the request without details.
    """

    def deserialize(data: bytes) -> Any:
        if len(data) > most_bytes:
            violation = f"has {len(data)} bytes, at most {most_bytes} are allowed"
            return Unreadable("MESSAGE_TOO_LARGE", violation)
        try:
            return parse(data)
        except DecodeError:
            return MALFORMED

    return deserialize


@dataclass(frozen=True, slots=True)
class Unparsed:
    """Replaces a large request until `ParsingQueue` parses it."""

    deserialize: Deserializer
    data: bytes

    def parse(self) -> Any:
        return self.deserialize(self.data)


def deferring(deserialize: Deserializer) -> Deserializer:
    """Returns a deserializer that gives an `Unparsed` for large requests."""
    return lambda data: (
        Unparsed(deserialize, data) if len(data) > LARGE_BYTES else deserialize(data)
    )


class ParsingQueue:
    """Parses at most one large request in a round of the loop, in the order in which they came."""

    def __init__(self) -> None:
        self._turn = asyncio.Lock()

    async def parse(self, request: Unparsed) -> Any:
        async with self._turn:
            await asyncio.sleep(0)
            return request.parse()


def checked(request: Any) -> Any:
    """Returns the request or stream of requests; raises the error of an `Unreadable`."""
    if isinstance(request, Unreadable):
        raise request.error()
    if not hasattr(request, "__aiter__"):
        return request
    if isinstance(request, DirectStream):
        return _CheckedDirectStream(request)
    return _checked_stream(request)


async def _checked_stream(requests: Any) -> AsyncIterator[Any]:
    async for request in requests:
        if isinstance(request, Unreadable):
            raise request.error()
        yield request


class _CheckedDirectStream:
    """Keeps the stream a `DirectStream`, and checks the requests that come by a call too."""

    def __init__(self, requests: DirectStream) -> None:
        self.write_now = requests.write_now
        self._requests = requests

    def __aiter__(self) -> AsyncIterator[Any]:
        return _checked_stream(self._requests)

    @property
    def on_message(self) -> Callable[[Any], object] | None:
        return self._requests.on_message

    @on_message.setter
    def on_message(self, take: Callable[[Any], object] | None) -> None:
        self._requests.on_message = None if take is None else lambda each: take(checked(each))

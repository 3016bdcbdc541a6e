"""Messages as JSON and binary, in the form of `connectrpc`.

protobuf's JSON is written in Python and would be the largest part of a browser's call. So the
request of PublishMetrics, whose fields are all simple, has a short way that gives the same.
protobuf-py reads faster, but holds the GIL throughout: 4 MiB would stall the loop twice as long.
"""

import asyncio
import json
import math
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

from gaia.metrics.v1.metrics_pb2 import PublishMetricsRequest
from google.protobuf.descriptor import FieldDescriptor
from google.protobuf.message import DecodeError, Message

from gaia_grpc.common.json_requests import parse_request
from gaia_grpc.common.wire import read_varint
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.web.doors.exchange import SMALL_BODY_BYTES
from gaia_grpc.web.doors.refusals import too_large
from gaia_grpc.web.json_form import to_json

MAX_VALUES: Final = 400_000
"""4 MiB of metrics have 280,000. Each takes up to 160 bytes of memory, however short it is sent."""
_VARINT: Final = 0
_WITH_LENGTH: Final = 2
_FIXED_BYTES: Final = {1: 8, 5: 4}
"""The wire types of protobuf."""


_PARSER: Final = ThreadPoolExecutor(1, thread_name_prefix="large-bodies")
"""Parses one large body at a time, while the loop serves the small ones."""


@dataclass(slots=True)
class Unparsed:
    """A request as it came. `connectrpc` would parse it on the loop, so it gets this instead."""

    parse: Callable[[bytes, Any], Any]
    data: bytes
    kind: Any

    def read(self) -> Any:
        """Returns the request; raises `InvalidArgumentError`."""
        return self.parse(self.data, self.kind)

    async def message(self) -> Any:
        """Does the same, and keeps a large body off the loop."""
        return self.read() if len(self.data) <= SMALL_BODY_BYTES else await off_loop(self.read)


def off_loop[Result](work: Callable[[], Result]) -> Awaitable[Result]:
    """Does the work for a large body in the thread for these."""
    return asyncio.get_running_loop().run_in_executor(_PARSER, work)


class BinaryCodec:
    """The wire format of protobuf."""

    def name(self) -> str:
        return "proto"

    def encode(self, message: Message) -> bytes:
        return message.SerializeToString()

    def decode(self, data: bytes | bytearray, message_class: Any) -> Any:
        return Unparsed(self.parse, bytes(data), message_class)

    def parse(self, data: bytes, kind: Any) -> Any:
        """Returns the message; raises `InvalidArgumentError`."""
        try:
            if len(data) > 2 * MAX_VALUES:
                _count_values(memoryview(data), kind.DESCRIPTOR, 0)
            return kind.FromString(data)
        except DecodeError, IndexError, ValueError:
            text = f"the body is no {kind.DESCRIPTOR.full_name}"
            raise InvalidArgumentError(text, reason="BAD_MESSAGE") from None


class JsonCodec(BinaryCodec):
    """The JSON form of protobuf. It refuses unknown fields, so that typing errors show."""

    def name(self) -> str:
        return "json"

    def encode(self, message: Message) -> bytes:
        return to_json(message).encode()

    def parse(self, data: bytes, kind: Any) -> Any:
        check_json_size(data)
        if kind is PublishMetricsRequest:
            # Whatever is unusual, such as a number in quotes or a mistake, takes the long way.
            with suppress(KeyError, TypeError, ValueError, OverflowError, RecursionError):
                return kind(**_DECODE_SIMPLE(data.decode()))
        try:
            fields = json.loads(data or b"{}")
        except ValueError as error:
            raise InvalidArgumentError(f"the body is no JSON: {error}", reason="BAD_JSON") from None
        except RecursionError:
            raise InvalidArgumentError("the JSON is nested too deep", reason="BAD_JSON") from None
        if not isinstance(fields, dict):
            raise InvalidArgumentError("the body is no JSON object", reason="BAD_JSON")
        try:
            return parse_request(fields, kind)
        except ValueError as error:
            raise InvalidArgumentError(str(error), reason="BAD_MESSAGE") from None


def check_json_size(data: bytes) -> None:
    """Raises `HttpError` for JSON that would take too much memory."""
    if len(data) > MAX_VALUES and sum(map(data.count, (b",", b"{", b"["))) > MAX_VALUES:
        raise too_large(MAX_VALUES, "values")


def _count_values(data: memoryview, described: Any, count: int) -> int:
    """Adds the texts and messages in a binary message to `count`; raises if they are too many."""
    place = 0
    while place < len(data):
        place, tag = read_varint(data, place)
        if tag & 7 == _VARINT:
            place = read_varint(data, place)[0]
        elif tag & 7 in _FIXED_BYTES:
            place += _FIXED_BYTES[tag & 7]
        elif tag & 7 != _WITH_LENGTH or tag >= 1 << 32:
            raise DecodeError
        elif (count := count + 1) > MAX_VALUES:
            raise too_large(MAX_VALUES, "values")
        else:
            place, length = read_varint(data, place)
            field = described.fields_by_number.get(tag >> 3)
            if field is not None and field.message_type is not None:
                count = _count_values(data[place : place + length], field.message_type, count)
            place += length
    return count


# --- the short way


def _fields(described: Any) -> Iterator[Any]:
    """Yields the fields of a message, and of all messages in it."""
    for field in described.fields:
        yield field
        if field.message_type is not None:
            yield from _fields(field.message_type)


def _rename(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Returns an object with protobuf's names. Raises `KeyError` for an unusual name or type."""
    return {_REQUEST_NAMES[name, type(value)]: value for name, value in pairs}


def _finite(text: str) -> float:
    """Raises `ValueError` for NaN and Infinity, which are no JSON, and for such as 1e999."""
    if not math.isfinite(number := float(text)):
        raise ValueError(text)
    return number


def _usual_types(field: Any) -> tuple[type, ...]:
    """Returns the JSON types for which a message's constructor is as strict as the long way."""
    if field.is_repeated:
        return (list,) if field.message_type is not None else ()
    usual: dict[int, tuple[type, ...]] = {
        FieldDescriptor.TYPE_STRING: (str,),
        FieldDescriptor.TYPE_ENUM: (str,),
        FieldDescriptor.TYPE_INT64: (int,),
        FieldDescriptor.TYPE_DOUBLE: (int, float),
        FieldDescriptor.TYPE_BOOL: (bool,),
    }
    return usual.get(field.type, ())


_REQUEST_NAMES: Final = {
    (field.json_name, kind): field.name
    for field in _fields(PublishMetricsRequest.DESCRIPTOR)
    for kind in _usual_types(field)
}
_DECODE_SIMPLE: Final = json.JSONDecoder(
    object_pairs_hook=_rename, parse_float=_finite, parse_constant=_finite
).decode

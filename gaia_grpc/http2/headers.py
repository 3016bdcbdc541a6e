"""gRPC's metadata, deadlines and statuses as HTTP/2 headers, by gRPC's PROTOCOL-HTTP2.md."""

import math
import re
from base64 import b64decode, b64encode
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Any, Final
from urllib.parse import quote, unquote_to_bytes

from grpc import StatusCode

Header = tuple[bytes, bytes]
Metadata = tuple[tuple[str, Any], ...]

FIELD_BYTES: Final = 32
"""Bytes that HTTP/2 adds to the size of headers for each field."""

_RESERVED: Final = frozenset(
    b":method :scheme :path :authority :status te content-type grpc-timeout grpc-encoding "
    b"grpc-accept-encoding grpc-status grpc-message".split()
)
_KEY = re.compile(r"[0-9a-z_.-]+")
_GRPC = re.compile(rb"application/grpc($|[+;])")
_TIMEOUT = re.compile(rb"(\d{1,9})([HMSmun])")  # grpcio takes one digit more than it must
_MAX_COUNT: Final = 99_999_999
_UNITS_S: Final = {b"n": 1e-9, b"u": 1e-6, b"m": 1e-3, b"S": 1.0, b"M": 60.0, b"H": 3600.0}
_UNQUOTED: Final = bytes(range(0x20, 0x7F)).replace(b"%", b"")
_EDGE = re.compile("^ | $")
_CODES: Final = {b"%d" % code.value[0]: code for code in StatusCode}
_OF_HTTP: Final = {
    b"400": StatusCode.INTERNAL,
    b"401": StatusCode.UNAUTHENTICATED,
    b"403": StatusCode.PERMISSION_DENIED,
    b"404": StatusCode.UNIMPLEMENTED,
    **dict.fromkeys((b"429", b"502", b"503", b"504"), StatusCode.UNAVAILABLE),
}


def size_of(headers: Sequence[Header]) -> int:
    return sum([len(key) + len(value) for key, value in headers]) + FIELD_BYTES * len(headers)


def is_grpc(content_type: bytes) -> bool:
    return _GRPC.match(content_type) is not None


def to_headers(metadata: Iterable[tuple[str, Any]]) -> list[Header]:
    """Returns the headers for metadata; raises `ValueError` for what gRPC does not allow."""
    headers = []
    for key, value in metadata:
        if key.endswith("-bin"):
            data = b64encode(value.encode() if isinstance(value, str) else value).rstrip(b"=")
        elif isinstance(value, str) and value.isascii() and value.isprintable():
            data = value.strip().encode()  # HTTP/2 forbids spaces at the ends
        else:
            raise ValueError(f"the metadata {key!r} is not printable ASCII")
        headers.append((_to_name(key), data))
    return headers


@lru_cache(maxsize=64)
def _to_name(key: str) -> bytes:
    if _KEY.fullmatch(key) is None:
        raise ValueError(f"{key!r} is not a key of metadata")
    return key.encode()


def to_metadata(headers: Iterable[Header]) -> Metadata:
    """Returns the metadata in headers; raises `ValueError` for a binary value that is no base64."""
    metadata: list[tuple[str, Any]] = []
    for name, value in headers:
        if name in _RESERVED:
            continue
        key = name.decode("latin-1")
        if key.endswith("-bin"):
            # A proxy may have joined several values. Padding is optional.
            metadata += [(key, b64decode(part + b"==")) for part in value.split(b",")]
        else:
            metadata.append((key, value.decode("latin-1")))
    return tuple(metadata)


def format_timeout(timeout_s: float) -> bytes:
    """Returns the value of `grpc-timeout`, rounded up."""
    for unit in (b"m", b"S", b"H"):
        if (count := timeout_s / _UNITS_S[unit]) <= _MAX_COUNT:
            return b"%d%s" % (max(math.ceil(count), 1), unit)
    return b"%dH" % _MAX_COUNT


def parse_timeout(value: bytes) -> float:
    """Returns the seconds of `grpc-timeout`; raises `ValueError`."""
    found = _TIMEOUT.fullmatch(value)
    if found is None:
        raise ValueError("grpc-timeout is malformed")
    return int(found[1]) * _UNITS_S[found[2]]


def format_status(code: StatusCode, text: str) -> list[Header]:
    headers = [(b"grpc-status", b"%d" % code.value[0])]
    if text:
        quoted = quote(text, _UNQUOTED, errors="replace")
        headers.append((b"grpc-message", _EDGE.sub("%20", quoted).encode()))
    return headers


def format_trailers(
    code: StatusCode, text: str, metadata: Sequence[tuple[str, Any]]
) -> list[Header]:
    if code is StatusCode.OK and not text and type(metadata) is tuple:
        return _good_trailers(metadata)
    return format_status(code, text) + to_headers(metadata)


@lru_cache(maxsize=16)
def _good_trailers(metadata: Metadata) -> list[Header]:
    """Nearly all calls end alike."""
    return format_status(StatusCode.OK, "") + to_headers(metadata)


def parse_status(fields: Mapping[bytes, bytes]) -> tuple[StatusCode, str]:
    """Returns the status in the last headers of a response, which may be those of a proxy."""
    if b"grpc-status" in fields:
        text = unquote_to_bytes(fields.get(b"grpc-message", b"")).decode(errors="replace")
        return _CODES.get(fields[b"grpc-status"], StatusCode.UNKNOWN), text
    status = fields.get(b":status", b"200")
    text = f"the response is not one of gRPC; its HTTP status is {status.decode('latin-1')}"
    return _OF_HTTP.get(status, StatusCode.UNKNOWN), text

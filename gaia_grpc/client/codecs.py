"""Codecs for payloads and results. The cluster stores bytes and never reads them."""

import json
from typing import Any, Protocol

from gaia_grpc.client.calls._text import counted
from gaia_grpc.errors import InvalidArgumentError, UndecodableError

_ENCODER = json.JSONEncoder(
    ensure_ascii=False, allow_nan=False, sort_keys=True, separators=(",", ":")
)


class Codec[Value](Protocol):
    """Converts values to bytes and back. It has no state, so any thread may use it."""

    def encode(self, value: Value, /) -> bytes:
        """Returns the bytes of a value; raises `InvalidArgumentError` if the value does not fit."""
        ...

    def decode(self, data: bytes, /) -> Value:
        """Returns the value; raises `UndecodableError` if the bytes are not from this codec."""
        ...


class _Bytes:
    """Keeps bytes as they are."""

    def encode(self, value: bytes, /) -> bytes:
        if not isinstance(value, (bytes, bytearray, memoryview)):
            kind = type(value).__name__
            raise InvalidArgumentError(
                f"{kind} is not bytes: encode it, or name a codec (codec=JSON)"
            )
        return bytes(value)

    def decode(self, data: bytes, /) -> bytes:
        return data


class _Json:
    """Compact UTF-8 JSON with sorted keys. No bytes at all mean None."""

    def encode(self, value: Any, /) -> bytes:
        try:
            return _ENCODER.encode(value).encode()
        except (TypeError, ValueError, RecursionError) as error:
            raise InvalidArgumentError(f"the value can't be encoded as JSON: {error}") from error

    def decode(self, data: bytes, /) -> Any:
        if not data:
            return None
        try:
            return json.loads(data)
        except (ValueError, RecursionError) as error:
            raise UndecodableError(
                f"not valid JSON ({counted(len(data), 'byte')}): {error}"
            ) from error


BYTES: Codec[bytes] = _Bytes()
JSON: Codec[Any] = _Json()

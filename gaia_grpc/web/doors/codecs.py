"""Messages as JSON and binary, in the form of `connectrpc`."""

from __future__ import annotations

import json
from typing import Any, Final

from google.protobuf import json_format
from google.protobuf.message import DecodeError, Message

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.web.doors.refusals import CallError

MAX_DEPTH: Final = 20
"""No request is nested half as deep."""


class BinaryCodec:
    """The wire format of protobuf."""

    def name(self) -> str:
        return "proto"

    def encode(self, message: Message) -> bytes:
        return message.SerializeToString()

    def decode(self, data: bytes | bytearray, message_class: type[Any]) -> Any:
        try:
            return self.parse(bytes(data), message_class)
        except InvalidArgumentError as error:
            raise CallError(error) from None

    def parse(self, data: bytes, kind: type[Any]) -> Any:
        """Returns the message; raises `InvalidArgumentError`."""
        try:
            return kind.FromString(data)
        except DecodeError:
            text = f"the body is no {kind.DESCRIPTOR.full_name}"
            raise InvalidArgumentError(text, reason="BAD_MESSAGE") from None


class JsonCodec(BinaryCodec):
    """The JSON form of protobuf. It refuses unknown fields, so that typing errors show."""

    def name(self) -> str:
        return "json"

    def encode(self, message: Message) -> bytes:
        return json.dumps(json_format.MessageToDict(message), separators=(",", ":")).encode()

    def parse(self, data: bytes, kind: type[Any]) -> Any:
        try:
            fields = json.loads(data or b"{}")
        except ValueError as error:
            raise InvalidArgumentError(f"the body is no JSON: {error}", reason="BAD_JSON") from None
        except RecursionError:
            raise InvalidArgumentError("the JSON is nested too deep", reason="BAD_JSON") from None
        if not isinstance(fields, dict):
            raise InvalidArgumentError("the body is no JSON object", reason="BAD_JSON")
        try:
            return json_format.ParseDict(fields, kind(), max_recursion_depth=MAX_DEPTH)
        except Exception as error:  # it lets OverflowError and others through
            raise InvalidArgumentError(str(error), reason="BAD_MESSAGE") from None

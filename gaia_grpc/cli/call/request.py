"""Turns the JSON argument of `gaia call` into a request."""

import json
import sys
from pathlib import Path
from typing import Any

from google.protobuf.message import Message

from gaia_grpc.cli.encoding_option import offering_encoding
from gaia_grpc.common.bounded import parse_json
from gaia_grpc.common.json_requests import NotBase64Error, parse_request
from gaia_grpc.errors import ConfigError
from gaia_grpc.files.text import decode_text, read_text

MAX_REQUEST_BYTES = 128 << 20
MAX_REQUEST_VALUES = 10_000_000
"""Both are more than the JSON of the largest message that a peer takes by default."""


@offering_encoding()
def read_json(data: str, encoding: str = "") -> Any:
    """Returns the value of the JSON argument, also from @FILE or stdin (`-`)."""
    if data == "-":
        given = sys.stdin.buffer.read(MAX_REQUEST_BYTES + 1)
        data = decode_text(given, "the standard input", MAX_REQUEST_BYTES, encoding)
    elif data.startswith("@"):
        try:
            data = read_text(Path(data[1:]), MAX_REQUEST_BYTES, encoding)
        except OSError as error:
            raise ConfigError(f"{data[1:]}: {error.strerror or 'cannot be read'}") from error
    if sum(map(data.count, ",[{")) > MAX_REQUEST_VALUES:
        raise ConfigError(f"the request has more than {MAX_REQUEST_VALUES:,} values")
    try:
        return parse_json(data)
    except ValueError as error:
        raise ConfigError(f"the request is not JSON: {error}") from error


def to_message(value: Any, request_type: type[Message]) -> Message:
    """Returns the request, or raises `ConfigError` if the JSON does not fit its type."""
    if not isinstance(value, dict):
        raise ConfigError(f"the request is not a JSON object: {json.dumps(value)[:60]}")
    try:
        request: Message = parse_request(value, request_type, typed=True)
    except NotBase64Error as error:
        raise ConfigError(f"{error}; `gaia tasks enqueue --payload` takes text") from error
    except ValueError as error:
        raise ConfigError(str(error)) from error
    return request

"""What `connectrpc` lacks of gRPC-Web: its text form, and refusals before the library is asked.

The text form is the binary one in base64. The package grpc-web uses it by default, and has streams
only with it.

Every error has the HTTP status 200 and a `grpc-status`. The package grpc-web has the reason of an
RPC's error only in the details.
"""

import base64
import re
from typing import Final
from urllib.parse import quote

from connectrpc.code import Code
from starlette.types import Message, Send

from gaia_grpc.errors import GaiaError, InvalidArgumentError
from gaia_grpc.web.doors.refusals import code_and_status, error_status, error_text

BINARY: Final = "application/grpc-web"
TEXT: Final = f"{BINARY}-text"
TYPES: Final = (BINARY, f"{BINARY}+proto", f"{BINARY}+json", TEXT, f"{TEXT}+proto")
MAX_TEXT_PARTS: Final = 1_000


def refusal_headers(error: GaiaError) -> list[tuple[str, str]]:
    """Returns the headers of an answer that has only trailers, and so status 200."""
    number = list(Code).index(code_and_status(error)[0]) + 1
    return [
        ("content-type", BINARY),
        ("grpc-status", str(number)),
        ("grpc-message", quote(error_text(error))),
        ("grpc-status-details-bin", base64.b64encode(error_status(error, number)).decode()),
    ]


def from_text(body: bytes) -> bytes:
    """Returns the bytes of a body, whose parts may each end with padding."""
    parts = re.split(rb"(?<==)(?!=)", body.strip(), maxsplit=MAX_TEXT_PARTS)
    try:
        return b"".join([base64.b64decode(each, validate=True) for each in parts])
    except ValueError:
        raise InvalidArgumentError(f"a body of {TEXT} is base64", reason="BAD_MESSAGE") from None


async def send_as_text(send: Send, message: Message) -> None:
    """Sends a part of a binary answer. Each is padded, so that a stream keeps no byte back."""
    if message["type"] == "http.response.start":
        message["headers"] = [
            (name, value.replace(b"-web", b"-web-text") if name == b"content-type" else value)
            for name, value in message["headers"]
        ]
    else:
        message["body"] = base64.b64encode(message["body"])
    await send(message)

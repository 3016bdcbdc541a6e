"""Page tokens: the last key of a page, bound to the filters of the list.

No peer keeps anything for a token. So it works on every peer and after any failure.
"""

import base64
import binascii
import hashlib
from bisect import bisect_right
from collections.abc import Sequence
from typing import Any

from google.protobuf.message import Message

from gaia_grpc.state.base.refusal import Refused, invalid

VERSION = b"1"
DIGEST_BYTES = 6


def encode(request: Message, last_key: str) -> str:
    """Returns a token for the page after `last_key` of this list request."""
    raw = VERSION + _digest_filters(request) + last_key.encode()
    return base64.urlsafe_b64encode(raw).decode().rstrip("=")


def decode(request: Message, token: str) -> str:
    """Returns the key after which the page begins; empty for the first page.

    Raises `Refused` (INVALID_ARGUMENT) if the token is damaged or belongs to another list.
    """
    if not token:
        return ""
    try:
        text = token.replace("-", "+").replace("_", "/")
        raw = base64.b64decode(text + "=" * (-len(text) % 4), validate=True)
        version, digest = raw[:1], raw[1 : 1 + DIGEST_BYTES]
        last_key = raw[1 + DIGEST_BYTES :].decode()
    except (binascii.Error, ValueError) as error:
        raise _invalid_token() from error
    if version != VERSION or digest != _digest_filters(request) or not last_key:
        raise _invalid_token()
    return last_key


def page_size(requested: int, default: int = 100, maximum: int = 1_000) -> int:
    """Returns the size, or the default for 0. Raises `Refused` if it is not in 0 to `maximum`."""
    if not 0 <= requested <= maximum:
        raise invalid("page_size", f"page_size {requested} is not within 0 to {maximum}")
    return requested or default


def page_of(request: Any, keys: Sequence[str]) -> tuple[Sequence[str], str]:
    """Returns the sorted keys that a list request asks for, and the token of the next page."""
    start = bisect_right(keys, decode(request, request.page_token))
    end = start + page_size(request.page_size)
    return keys[start:end], encode(request, keys[end - 1]) if end < len(keys) else ""


def _digest_filters(request: Message) -> bytes:
    """Returns a digest of the filters. Size, token and consistency may differ between pages."""
    bare = type(request)()
    bare.CopyFrom(request)
    for field in ("page_size", "page_token", "consistency"):
        if field in request.DESCRIPTOR.fields_by_name:
            bare.ClearField(field)
    digest = hashlib.sha256(request.DESCRIPTOR.full_name.encode())
    digest.update(bare.SerializeToString(deterministic=True))
    return digest.digest()[:DIGEST_BYTES]


def _invalid_token() -> Refused:
    return invalid("page_token", "the page_token is not one of this list")

"""The state of a sign-in, which the browser keeps. No process stores it, so any may go on."""

import base64
import hashlib
import hmac
import json
from collections.abc import Mapping
from typing import Final
from urllib.parse import parse_qsl, urlencode

from cryptography.fernet import Fernet, InvalidToken
from starlette.requests import cookie_parser

from gaia_grpc.web.doors.exchange import Exchange

LIFETIME_S: Final = 600
"""Time for a sign-in. The cluster knows its nonce for longer, so it sees every replay."""
MAX_FORM_BYTES: Final = 128 << 10


class States:
    """Seals the state of sign-ins of one kind."""

    def __init__(self, secret: str, purpose: str, lifetime_s: int = LIFETIME_S) -> None:
        self._lifetime_s = lifetime_s
        key = hmac.digest(secret.encode(), purpose.encode(), "sha256")
        self._fernet = Fernet(base64.urlsafe_b64encode(key))

    def close(self, state: Mapping[str, str]) -> str:
        return self._fernet.encrypt(json.dumps(state).encode()).decode().rstrip("=")

    def open(self, text: str) -> dict[str, str] | None:
        """Returns the state; None if it was changed or is too old."""
        padded = text + "=" * (-len(text) % 4)
        try:
            state: dict[str, str] = json.loads(self._fernet.decrypt(padded, self._lifetime_s))
        except InvalidToken, ValueError:
            return None
        return state


async def fields_of(exchange: Exchange) -> dict[str, str]:
    """Returns the fields of the query and of a posted form."""
    exchange.most_bytes = MAX_FORM_BYTES
    form = await exchange.body() if exchange.method == "POST" else b""
    return dict(parse_qsl((exchange.scope["query_string"] + b"&" + form).decode(errors="replace")))


def cookie_of(exchange: Exchange, name: str) -> str:
    return cookie_parser(exchange.header("cookie")).get(name, "")


def digest(text: str) -> str:
    """Returns the SHA-256 in the form of PKCE."""
    return base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).decode().rstrip("=")


def with_query(url: str, fields: Mapping[str, str]) -> str:
    """Adds fields to the query that a URL may have already."""
    address, mark, fragment = url.partition("#")
    # Readers of xAPI launches don't take a plus for a space.
    query = urlencode(fields).replace("+", "%20")
    return f"{address}{'&' if '?' in address else '?'}{query}{mark}{fragment}"

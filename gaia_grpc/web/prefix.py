"""The path under which a reverse proxy serves this process, such as `/gaia`.

The proxy removes the prefix from the address and names it in `X-Forwarded-Prefix`. Any client may
send that header, since it changes only the addresses in the answer to that client.

A path has up to 8 segments.
"""

import re
from collections.abc import Mapping
from typing import Any, Final

PREFIX: Final = re.compile(r"(?:/[A-Za-z0-9_~-][A-Za-z0-9._~-]{0,63}){0,8}")
"""Needs no escaping in HTML or a header, and names no other host."""
PREFIX_RULE: Final = "a path may have letters, digits and . _ ~ -"
_OWN_ADDRESS: Final = re.compile(r'\b(?:href|src|action)="(?=/(?!/))')
"""The start of an address from the root, in an attribute."""


def prefix_of(scope: Mapping[str, Any]) -> str:
    """Returns the prefix of a request, without a slash at its end; empty if it has no valid one."""
    for name, value in scope["headers"]:
        if name == b"x-forwarded-prefix":
            prefix: str = value.decode("latin-1").rstrip("/")
            return prefix if PREFIX.fullmatch(prefix) else ""
    return ""


def with_prefix(html: str, prefix: str) -> str:
    """Returns one of our pages with the prefix before each address that begins at the root."""
    return _OWN_ADDRESS.sub(lambda found: found[0] + prefix, html) if prefix else html

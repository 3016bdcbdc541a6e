"""Seals and opens passes: `gaiap.HOLDER.SEALED`. Nothing is stored.

SEALED is the app's token, the ids and the end, under AES-GCM. HOLDER is a keyed hash of the app's
principal and the ids: it is the same in each pass of a student, and does not tell who that is.

A pass from a code also has the key of its hold. It is sealed under another key, so a web process
that knows no holds refuses it.
"""

import base64
import hmac
import json
import os
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import astuple, dataclass, field
from typing import Any, Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from gaia_grpc.errors import UnauthenticatedError

PREFIX: Final = "gaiap."
NONCE_BYTES: Final = 12
HOLDER_CHARACTERS: Final = 20
OWN_APP: Final = "gaia"
"""The app of the page /join."""


@dataclass(frozen=True, slots=True)
class Pass:
    """The right to send metrics and answers of one student, in one classroom and app."""

    holder: str
    token: str = field(repr=False)
    """The app's; empty in a pass from an LMS or a code: the web process calls with its own."""
    student_id: str
    classroom_id: str
    app_name: str
    school_id: str
    end_s: int
    """Seconds since 1970, by the clock of the web processes."""
    hold_key: str = field(default="", repr=False)
    """Only in a pass from a code, which works as long as this hold lasts."""
    cell: str = ""
    """The cell of that hold; empty is the one of `--cluster`."""


class Seal:
    """The key of the passes, which all web processes of a cluster share."""

    def __init__(self, secret: str) -> None:
        self._cipher = cipher_for(secret, "seal")
        self._hold_cipher = cipher_for(secret, "seal with a hold")
        self._holder_key = hmac.digest(secret.encode(), b"holder", "sha256")

    def holder(self, principal_id: str, *ids: str) -> str:
        """Returns the name of whoever has a pass with these ids."""
        digest = hmac.digest(self._holder_key, json.dumps([principal_id, *ids]).encode(), "sha256")
        return digest.hex()[:HOLDER_CHARACTERS]

    def close(self, content: Pass) -> str:
        """Returns the text of a pass."""
        *fields, hold_key, cell = astuple(content)[1:]
        if hold_key:
            sealed = lock(self._hold_cipher, [*fields, hold_key, cell], content.holder)
        else:
            sealed = lock(self._cipher, fields, content.holder)
        return f"{PREFIX}{content.holder}.{sealed}"

    def open(self, text: str) -> Pass:
        """Returns the content of a pass, also after its end. Raises `UnauthenticatedError`."""
        holder, _, sealed = text.removeprefix(PREFIX).partition(".")
        for cipher in (self._cipher, self._hold_cipher):
            if fields := unlock(cipher, sealed, holder):
                return Pass(holder, *fields)
        raise UnauthenticatedError(
            "the pass was changed, or made by a web process with another --secret-file",
            reason="PASS_INVALID",
        )


def cipher_for(secret: str, purpose: str) -> AESGCM:
    """Returns a cipher whose key is derived for one purpose."""
    return AESGCM(hmac.digest(secret.encode(), purpose.encode(), "sha256"))


def lock(cipher: AESGCM, fields: Sequence[object], label: str = "") -> str:
    """Returns a text that hides the fields, and opens only with the same `label`."""
    nonce = os.urandom(NONCE_BYTES)
    plain = json.dumps(fields, ensure_ascii=False, separators=(",", ":"))
    return _to_text(nonce + cipher.encrypt(nonce, plain.encode(), label.encode()))


def unlock(cipher: AESGCM, text: str, label: str = "") -> list[Any]:
    """Returns the fields of such a text; none if it was changed, or has another key."""
    with suppress(InvalidTag, ValueError):
        sealed = base64.urlsafe_b64decode(f"{text}==")
        # The decoder skips stray characters and spare bits, but a pass has one spelling.
        if _to_text(sealed) == text:
            nonce, content = sealed[:NONCE_BYTES], sealed[NONCE_BYTES:]
            return list(json.loads(cipher.decrypt(nonce, content, label.encode())))
    return []


def _to_text(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")

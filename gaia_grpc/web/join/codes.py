"""Typed and scanned codes, and the limits on wrong ones.

A QR holds `/join#CODE.TAG`. TAG is a keyed hash of the code, so a scan is no guess and never waits.
A personal link is `/join#link=ID.TAG`. Browsers send no server what follows the `#`, and the
cluster knows only the ID. So no log has a whole link.
"""

import base64
import hmac
import ipaddress
import math
import time
import unicodedata
from collections import OrderedDict
from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from gaia_grpc.common.rate import Rate
from gaia_grpc.common.roster_limits import LINK_CHARACTERS
from gaia_grpc.errors import ResourceExhaustedError

CODE_LETTERS: Final = 8
TAG_CHARACTERS: Final = 12
LINK_TAG_CHARACTERS: Final = 20
WRONG_AN_ADDRESS: Final = 100
WRONG_IN_ALL: Final = 600
"""Both are for a minute and one web process."""
KEPT_ADDRESSES: Final = 10_000
"""Beyond it, the address that has been inactive longest is forgotten."""
MINUTE_S: Final = 60


def scan_path(pass_key: str, code: str) -> str:
    """Returns the path for the QR of a code. `pass_key` is that of the `WebConfig`."""
    return f"/join#{code}.{tag_of(pass_key, code)}"


def tag_of(pass_key: str, code: str) -> str:
    """Returns the proof that a code comes from a web process."""
    return _keyed_hash(pass_key, f"join code {code}")[:TAG_CHARACTERS]


def _keyed_hash(pass_key: str, text: str) -> str:
    return base64.b32encode(hmac.digest(pass_key.encode(), text.encode(), "sha256")).decode()


def link_path(pass_key: str, link_id: str) -> str:
    """Returns the path of a personal link."""
    return f"/join#link={link_id}.{_link_tag(pass_key, link_id)}"


def _link_tag(pass_key: str, link_id: str) -> str:
    return _keyed_hash(pass_key, f"personal link {link_id}")[:LINK_TAG_CHARACTERS]


def read_link(pass_key: str, text: str) -> str:
    """Returns the id in `ID.TAG`; nothing unless the tag is right.

    Case and punctuation don't count: a chat may have added a full stop or a bracket. A link has no
    0, 1 or 8, so these are letters that somebody has misread on a card.
    """
    text = text.upper().translate(str.maketrans("018", "OIB"))
    signs = "".join(each for each in text if each.isascii() and each.isalnum())
    link_id, tag = signs[:LINK_CHARACTERS], signs[LINK_CHARACTERS:]
    return link_id if hmac.compare_digest(tag, _link_tag(pass_key, link_id)) else ""


def read_code(pass_key: str, text: str) -> tuple[str, bool]:
    """Returns the code in a text, and whether its tag is right.

    Only letters and digits count, in any case and width. The code is empty if it can't be one.
    """
    text = unicodedata.normalize("NFKC", text).upper().rpartition("#")[2]
    signs = "".join(filter(str.isalnum, text))
    code, tag = signs[:CODE_LETTERS], signs[CODE_LETTERS:]
    fits = len(signs) in (CODE_LETTERS, CODE_LETTERS + TAG_CHARACTERS)
    if not (fits and signs.isascii() and code.isalpha()):
        return "", False
    return code, hmac.compare_digest(tag, tag_of(pass_key, code))


@dataclass(slots=True)
class Guess:
    """One code from one network, however often it comes within a minute."""

    network: str
    code: str
    end_s: float
    is_wrong: bool = False
    """Whether that is known, so that a repetition costs the cluster nothing."""


class Guesses:
    """Counts the different wrong codes of each address, and of all together."""

    def __init__(self, now_s: Callable[[], float] = time.monotonic) -> None:
        self._each = Rate(now_s, MINUTE_S, KEPT_ADDRESSES)
        self._all = Rate(now_s, MINUTE_S, 1)
        self._now_s = now_s
        self._counted: OrderedDict[tuple[str, str], Guess] = OrderedDict()
        """Oldest first. The limit of all together bounds their number."""

    def count(self, address: str, code: str) -> Guess:
        """Counts a typed code before it is looked up, or many would pass on the same credit.

        Raises `ResourceExhaustedError`.
        """
        counted, network = self._counted, _network(address)
        while counted and next(iter(counted.values())).end_s <= self._now_s():
            counted.popitem(last=False)
        if (network, code) in counted:
            return counted[network, code]
        wait_s = max(
            self._each.missing_s(network, WRONG_AN_ADDRESS / MINUTE_S),
            self._all.missing_s("", WRONG_IN_ALL / MINUTE_S),
        )
        if wait_s := round(wait_s, 6):
            raise ResourceExhaustedError(
                "too many wrong codes: scan the QR, or wait a minute",
                retry_after_ms=math.ceil(wait_s * 1000),
                reason="TOO_MANY_CODES",
            )
        self._add(network, 1)
        guess = counted[network, code] = Guess(network, code, self._now_s() + MINUTE_S)
        return guess

    def take_back(self, guess: Guess) -> None:
        """Takes back the count of a code that was not wrong, once for all who have sent it."""
        if self._counted.get((guess.network, guess.code)) is guess:
            del self._counted[guess.network, guess.code]
            self._add(guess.network, -1)

    def _add(self, network: str, amount: int) -> None:
        self._each.count(network, WRONG_AN_ADDRESS / MINUTE_S, amount)
        self._all.count("", WRONG_IN_ALL / MINUTE_S, amount)


def _network(address: str) -> str:
    """Returns what one device can't change: of IPv6 it may choose the second half."""
    try:
        found = ipaddress.ip_address(address)
    except ValueError:
        return ""
    if isinstance(found, ipaddress.IPv6Address):
        return str(found.ipv4_mapped or found.packed[:8].hex())
    return str(found)

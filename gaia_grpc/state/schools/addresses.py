"""Finds the teachers whose ids are mail addresses, in any letter case."""

from collections.abc import Iterable
from typing import Final

_LOWER: Final = {
    code: chr(code).lower()
    for code in (*range(0x180), *range(0x391, 0x3AA), *range(0x400, 0x430))
    if len(chr(code).lower()) == 1
}
"""Latin, Greek and Cyrillic. For other letters, `lower` may differ between versions of Python."""


class Addresses:
    """An index, which no snapshot holds. An id with a prefix is no address: an LMS owns those."""

    def __init__(self) -> None:
        self._spellings: dict[str, set[str]] = {}

    def add(self, teacher_ids: Iterable[str]) -> None:
        for each in filter(_is_address, teacher_ids):
            self._spellings.setdefault(each.translate(_LOWER), set()).add(each)

    def remove(self, teacher_ids: Iterable[str]) -> None:
        for each in filter(_is_address, teacher_ids):
            key = each.translate(_LOWER)
            self._spellings[key].remove(each)
            if not self._spellings[key]:
                del self._spellings[key]

    def spellings(self, address: str) -> list[str]:
        """Returns the ids that differ from an address at most in case, sorted."""
        return sorted(self._spellings.get(address.translate(_LOWER), ()))


def _is_address(text: str) -> bool:
    return "@" in text and ":" not in text

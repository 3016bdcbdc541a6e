"""Finds ids that a spreadsheet has taken for numbers: 1001 becomes 1001.0, and 0042 becomes 42."""

import re
from collections.abc import Iterable
from typing import Final

_NUMBER: Final = re.compile(r"((?:[^:]*+:)?)([0-9]++)(?:\.0++)?")
"""With a school's prefix perhaps."""


def respelled(old_ids: Iterable[str], new_ids: Iterable[str]) -> list[tuple[str, str]]:
    """Returns each old id with the new one that is the same number."""
    old = {_number(each): each for each in sorted(old_ids)}
    pairs = ((old.get(_number(each), each), each) for each in sorted(new_ids))
    return [(before, after) for before, after in pairs if before != after]


def _number(text: str) -> str:
    found = _NUMBER.fullmatch(text)
    return found[1] + (found[2].lstrip("0") or "0") if found else text

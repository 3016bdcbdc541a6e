"""Decides once for a table how it names the right choice.

In one row, 2 may be the second choice, the third, or the choice `2`. So a reading counts only if
no row is against it, and if two remain that differ, the teacher is asked.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from gaia_grpc.files.questions import lists
from gaia_grpc.files.questions.headings import heading_of

KEYS: Final = ("letter", "from-1", "text", "from-0", "extra", "first")
"""The likelier first. With `extra` the cell is one more choice; with `first` no cell is needed."""
_BY_NUMBER: Final = {"from-1": 1, "from-0": 0}
_LABELLED: Final = re.compile(r"\(?([a-jA-J1-9]) ?(?:\)|[.:-] ) *+(.++)", re.DOTALL)
_JOINS: Final = frozenset({"", "and", "und", "y"})

Readings = Mapping[str, frozenset[int]]
"""The places of the right choices, from 0, in each reading that a row allows."""


@dataclass(slots=True)
class Decision:
    key: str = ""
    """Nothing if no reading fits the whole table."""
    open: list[str] = field(default_factory=list)
    """The readings among which the teacher should pick."""

    def places(self, readings: Readings) -> frozenset[int] | None:
        """Without a key, a row counts only if it has no number and just one meaning."""
        if self.key:
            return readings.get(self.key)
        meanings = set(readings.values())
        is_sure = len(meanings) == 1 and not readings.keys() & _BY_NUMBER.keys()
        return meanings.pop() if is_sure else None


def readings_of(cells: Sequence[str], choices: Sequence[str], first_number: int = 1) -> Readings:
    """`first_number` is that in the heading of the first choice."""
    marks = [each for cell in cells for each in marks_of(cell)]
    found = {"text": [place for cell in cells for place in _by_text(cell, choices)]}
    if all(each.isdecimal() and len(each) < 3 for each in marks):
        found |= {key: [int(each) - low for each in marks] for key, low in _BY_NUMBER.items()}
    elif all(len(each) == 1 for each in marks):
        found["letter"] = [ord(each) - ord("a") for each in marks]
    elif -1 in found["text"]:
        found["letter"] = [place for cell in cells for place in _by_name(cell, first_number)]
    # A choice that got lost before others is a fault of its row, and says nothing about the key.
    count = max((place for place, each in enumerate(choices, 1) if each), default=0)
    return {
        key: frozenset(places)
        for key, places in found.items()
        if places and all(0 <= each < count for each in places)
    }


def marks_of(cell: str) -> list[str]:
    parts = re.split(r"""[\s,.;|&()\[\]'"]""", cell.lower().removesuffix(".0"))
    return [each for each in parts if each not in _JOINS]


def is_mark(cell: str) -> bool:
    return bool(re.fullmatch("[0-6a-fA-F]", cell))


def _by_name(cell: str, first_number: int) -> list[int]:
    """Reads `Option 2`, and `AC` for two choices."""
    if re.fullmatch("A?B?C?D?E?F?", cell):
        return [ord(each) - ord("A") for each in cell]
    meaning, stem, number = heading_of(cell)
    if meaning in ("choice", "answer") and stem and number is not None:
        return [number - (first_number if cell[-1].isdigit() else 1)]
    return [-1]


def _loose(text: str) -> str:
    return " ".join(text.casefold().split()).removesuffix(".").removesuffix(".0")


def _by_text(cell: str, choices: Sequence[str]) -> list[int]:
    """Returns -1 for a text that is no choice."""
    if not cell:
        return [-1]
    if cell in choices:
        return [choices.index(cell)]
    wanted = _loose(cell)
    bare = [found[2] if (found := _LABELLED.fullmatch(each)) else each for each in choices]
    for texts in (choices, bare):
        if len(same := [at for at, each in enumerate(texts) if _loose(each) == wanted]) == 1:
            return same
    if found := _LABELLED.fullmatch(cell):
        place = int(found[1]) - 1 if found[1].isdigit() else ord(found[1].lower()) - ord("a")
        if place < len(bare) and _loose(bare[place]) == _loose(found[2]):
            return [place]
    parts = lists.literal(cell) or [each.strip() for each in re.split("[,;|\n]", cell)]
    return [choices.index(each) if each and each in choices else -1 for each in parts]


def decide(rows: Sequence[Readings], *, is_template: bool) -> Decision:
    """`rows` are those with choices and a key. The templates of quiz games count from 1."""
    if not rows:
        return Decision("", ["first"])
    known = [each for each in rows if each]
    some = [key for key in KEYS if any(key in each for each in known)]
    fitting = [key for key in some if all(key in each for each in known)]
    if is_template and "from-1" in fitting:
        return Decision("from-1")
    if 2 * len(known) <= len(rows):
        return Decision("", [*some, "extra"])
    if not fitting:
        return Decision("", [] if all(map(Decision().places, known)) else some)
    best = fitting[0]
    if best in _BY_NUMBER and len(known) < len(rows):
        return Decision(best, some)
    differ = any(each[key] != each[best] for key in fitting for each in known)
    return Decision(best, fitting if differ else [])

"""Finds the names in a list without a known heading, and what to ask where two readings fit."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from gaia_grpc.files import grids
from gaia_grpc.files.people import NAME_COLUMNS
from gaia_grpc.files.rows import shorten
from gaia_grpc.files.tables import MAX_LINES_ABOVE, MAX_NAME_LENGTH, name_key

Rows = Sequence[Sequence[str]]

GIVEN: Final = "given"
"""The role of a column with the given name, or with the whole name."""
FAMILY: Final = "family"
BULLET: Final = re.compile(r"\A(?:[0-9]{1,3}[.) ]|[-•*] )")
MIN_ROWS_OF_PATTERN: Final = 3
"""Fewer names may have something in common by chance."""
_DATA: Final = re.compile(r"[0-9@]|\A[mfwdMFWD]\Z")
"""A number, a class, an address or a sex."""
_NAME_WORD: Final = re.compile(
    r"(?:\w{3,}|sur|zu)?(?:name[ns]?|naam)|(?:pre|cog)?nom[eis]?|nombres?|apellidos?|姓名|氏名|名前"
)
_FAMILY_WORD: Final = re.compile(
    r"last|family|surname|(?:nach|zu|familien)name|achternaam|cognome|apellidos?"
)
_LIST_WORD: Final = re.compile(
    r"(?:pupil|student|learner|eleve|alumn[oa]|aluno|estudiante)s?|child(?:ren)?|kind(?:er)?"
    r"|leerling(?:en)?|alunn[oi]|class|[ck]lasse|klas|year|grade|group|gruppe|grupo|curso"
    r"|roster|register|list|lista|\w*liste"
)
_KNOWN: Final = frozenset(name_key(each) for names in NAME_COLUMNS.values() for each in names)


@dataclass(frozen=True, slots=True)
class Answer:
    """What the teacher has said about a list. It counts only if there is a question."""

    header: bool | None = None
    columns: Sequence[str] = ()
    """The role of each column: `GIVEN`, `FAMILY`, or empty."""


@dataclass(frozen=True, slots=True)
class Column:
    heading: str
    example: str
    role: str


@dataclass(slots=True)
class Question:
    """Asks whether a list has a heading, and which columns hold the names."""

    heading: str
    """The lines that may be one."""
    columns: list[Column]
    text: str = ""
    """The list, for a field in which the teacher can change it."""


@dataclass(frozen=True, slots=True)
class Layout:
    headings: Rows
    """The first rows, which may come again on each page of a long list."""
    places: list[int]
    """The columns of a name, in the order of its parts."""
    question: Question | None = None


def find_layout(rows: Rows, answer: Answer) -> Layout:
    """Without an answer, what looks like a heading is one."""
    suspected = _count_headings(rows)
    if not suspected and not _has_unclear_column(rows):
        return Layout((), name_places(rows) or list(range(_width(rows))))
    asked = suspected or 1
    count = suspected if answer.header is None else asked * answer.header
    headings = rows[count - 1] if count else ()
    body = [cells for cells in rows if cells not in rows[:count]]
    roles = answer.columns or _guess_roles(headings, body)
    columns = [
        Column(
            shorten(grids.cell_at(headings, place)),
            shorten(next(iter(_column(body, place)), "")),
            grids.cell_at(roles, place),
        )
        for place in range(_width(rows))
    ]
    places = [
        at for role in (GIVEN, FAMILY) for at, each in enumerate(columns) if each.role == role
    ]
    heading = " / ".join(shorten(", ".join(filter(None, cells))) for cells in rows[:asked])
    return Layout(rows[:count], places, Question(heading, columns))


def name_places(rows: Rows) -> list[int]:
    """Returns the columns in which at least half of the cells may be names."""
    return [place for place in range(_width(rows)) if _share_of_names(rows, place) >= 0.5]


def is_table(rows: Rows) -> bool:
    """Returns whether the commas of these rows divide columns, and not the parts of a name."""
    if len(rows) < 2 or _width(rows) < 2:
        return False
    has_data = any(
        len(_column(rows, place)) > 1 and _share_of_names(rows, place) <= 0.5
        for place in range(1, _width(rows))
    )
    return has_data or (all(rows[0][:2]) and len(rows[0]) > 1 and _has_heading_word(rows))


def _width(rows: Rows) -> int:
    return max(map(len, rows), default=0)


def _column(rows: Rows, place: int) -> list[str]:
    return list(filter(None, (grids.cell_at(cells, place) for cells in rows)))


def _is_data(cell: str) -> bool:
    text = BULLET.sub("", cell)
    return not text or bool(_DATA.search(text))


def _share_of_names(rows: Rows, place: int) -> float:
    cells = _column(rows, place)
    return sum(not _is_data(each) for each in cells) / max(len(cells), 1)


def _has_several_words(cell: str) -> bool:
    return " " in BULLET.sub("", cell).strip()


def _words(text: str) -> set[str]:
    return {name_key(each) for each in re.split(r"[\s/_,-]", text[:MAX_NAME_LENGTH])}


def _has_heading_word(rows: Rows) -> bool:
    """A word that the next row has too is part of the names, as in `Student 1`."""
    first, second = (_words(" ".join(cells)) for cells in [*rows[:2], ()][:2])
    return any(
        each in _KNOWN or _NAME_WORD.fullmatch(each) or _LIST_WORD.fullmatch(each)
        for each in first - second
    )


def _differs(first: str, below: Sequence[str], least: int) -> bool:
    """Returns whether the first cell of a column is of another kind than all below it."""
    if not first or len(below) < least:
        return False
    if all(_is_data(each) != _is_data(first) for each in below):
        return True
    return len(below) >= MIN_ROWS_OF_PATTERN and any(
        not has(first) and all(map(has, below)) for has in (_has_several_words, BULLET.match)
    )


def _is_heading(rows: Rows) -> bool:
    first, below = rows[0], [cells for cells in rows if cells != rows[0]]
    least = 1 if len(first) > 1 else 2
    return _has_heading_word(rows) or any(
        _differs(cell, _column(below, place), least) for place, cell in enumerate(first)
    )


def _count_headings(rows: Rows) -> int:
    """Titles have fewer cells than the table, whose first row may be a heading too."""
    widths = [sum(map(bool, cells)) for cells in rows]
    usual = max(Counter(widths).items(), key=lambda each: each[::-1], default=(0, 0))[0]
    count = 0
    for at, width in enumerate(widths[:MAX_LINES_ABOVE]):
        if _is_heading(rows[at:]):
            count = at + 1
        elif width >= usual:
            break
        if width >= usual > 1:
            break
    return count


def _is_group(rows: Rows, place: int) -> bool:
    """Many students share a house or a teacher, and few a name."""
    cells = _column(rows, place)
    return len(cells) > MIN_ROWS_OF_PATTERN and 2 * len(set(cells)) <= len(cells)


def _has_unclear_column(rows: Rows) -> bool:
    if _width(rows) < 2:
        return False
    places = name_places(rows)
    if len(places) > 2 or any(0 < _share_of_names(rows, at) <= 0.5 for at in range(_width(rows))):
        return True
    if len(places) < 2:
        return False
    is_whole = [len(rows) > 1 and _holds_whole_names(rows, at) for at in places]
    return is_whole == [True, False] or any(_is_group(rows, at) for at in places)


def _holds_whole_names(rows: Rows, place: int) -> bool:
    return all(map(_has_several_words, _column(rows, place)))


def _guess_roles(headings: Sequence[str], body: Rows) -> list[str]:
    words = [_words(grids.cell_at(headings, place)) for place in range(_width(body))]
    places = [at for at in name_places(body) if not _is_group(body, at)] or name_places(body)
    if places and _holds_whole_names(body, places[0]):
        # Whole names need no other column, unless its heading says so.
        places[1:] = [at for at in places[1:] if any(map(_NAME_WORD.fullmatch, words[at]))]
    roles = [""] * len(words)
    for place in places[:2] or range(len(words))[:1]:
        roles[place] = FAMILY if any(map(_FAMILY_WORD.fullmatch, words[place])) else GIVEN
    return roles

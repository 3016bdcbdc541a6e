"""Decides what each column of a table is. Its heading proposes that, and its cells must agree.

Besides the columns that an export writes, these are recognised:

- `choice` (A, Option 1, Antwort 1): one choice; `right` then identifies the right one.
- `choices`, `wrongs` (Options, Incorrect answers): several choices in one cell.
- `mark` (Correct 1, or Correct in a table with a row for each choice): whether a choice is right.
- `picture` (Image, Audio): not imported; the question gets a note.
- `ignore` (Category, Explanation, Time limit).

Several `question` columns, such as a passage and a question about it, are joined.
"""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from gaia_grpc.files.questions import keys
from gaia_grpc.files.questions.headings import FLAGS, KINDS, Heading, heading_of
from gaia_grpc.files.tables import name_key

ROLES: Final = (
    "question", "right", "wrong", "choice", "choices", "wrongs", "mark", "hint", "kind", "unit",
    "tolerance", "form", "place", "point", "spelling_counts", "teacher_marks_all", "set", "picture",
    "ignore",
)  # fmt: skip
OFFERED: Final = ("choice", "choices", "wrong", "wrongs")
_SINGLE: Final = ("hint", "kind", "unit", "tolerance", "form", "place", "set", "choices", "wrongs")
_SAMPLE: Final = 60
"""So many rows are enough to tell which column fits best."""


@dataclass(slots=True, eq=False)
class Column:
    place: int
    name: str
    cells: list[str]
    role: str = ""
    """One of `ROLES`, `counter`, or nothing if it was not understood."""
    is_guessed: bool = False

    @property
    def heading(self) -> Heading:
        return heading_of(self.name)

    @property
    def filled(self) -> list[str]:
        return [each for each in self.cells if each]

    @property
    def title(self) -> str:
        return " ".join(self.name.split()) or f"#{self.place + 1}"


def having(columns: Sequence[Column], *roles: str) -> list[Column]:
    return [each for each in columns if each.role in roles]


def is_own(columns: Sequence[Column]) -> bool:
    """Whether it has the columns of a table that GAIA has saved."""
    return {each.name for each in columns} >= {"question", "kind", "tolerance", "unit", "form"}


def is_flag(cell: str) -> bool:
    return not cell or (name_key(cell) or cell) in FLAGS


def assign_roles(columns: Sequence[Column]) -> None:
    for each in columns:
        each.role = each.heading.meaning
    if not having(columns, "right", "solution"):
        alike = [
            e for e in having(columns, "") if re.search("(?<!in)correc?t|richtig", e.heading.stem)
        ]
        _give(alike[:1], "right", is_guessed=True)
    _find_question(columns)
    _find_choices(columns)
    for each in having(columns, ""):
        if not each.filled or (not each.place and _counts_rows(each.filled)):
            each.role = "counter"
    _find_right(columns)
    for role in _SINGLE:
        _give(having(columns, role)[1:], "")
    if not is_own(columns):
        _give([each for each in columns if each.filled and _is_namesake(each, columns)], "")
        _find_example(columns)
        _guess(columns)


def _give(columns: Iterable[Column], role: str, *, is_guessed: bool = False) -> None:
    for each in columns:
        each.role, each.is_guessed = role, is_guessed


def _mostly(facts: Iterable[object]) -> bool:
    found = [bool(each) for each in facts]
    return 3 * sum(found) > 2 * len(found)


def _counts_rows(cells: Sequence[str]) -> bool:
    is_numbers = all(each.isdecimal() and len(each) < 10 for each in cells)
    return is_numbers and all(int(a) < int(b) for a, b in pairwise(cells))


def _asks(column: Column) -> tuple[bool, int]:
    return _mostly("?" in each for each in column.filled), sum(map(len, set(column.cells)))


def _find_question(columns: Sequence[Column]) -> None:
    named = having(columns, "question", "prompt")
    # `Question` may hold 1, 2, 3, beside a column with the text.
    worded = [
        each
        for each in named
        if not _mostly(re.fullmatch(r"[Qq]?[0-9]++\.?", cell) for cell in each.filled)
    ]
    others = [each for each in having(columns, "") if _mostly("?" in at for at in each.filled)]
    found = having(worded, "question") or worded or ([] if others else named)
    _give(named, "")
    if found:
        _give([max(found, key=_asks)], "question", is_guessed=len(found) > 1)
        return
    others = others or [
        each
        for each in having(columns, "")
        if _mostly(re.search(r"[?\uff1f+*=]| [^ ]++ ", cell) for cell in each.filled)
    ]
    _give(others[:1], "question", is_guessed=True)


def _find_choices(columns: Sequence[Column]) -> None:
    for before, each in pairwise(columns):
        # One heading over several columns.
        is_plural = before.role in ("choices", "wrongs", "answers")
        goes_on = is_plural or (not before.name and before.role in OFFERED)
        if goes_on and not each.name and 2 * len(each.filled) > len(each.cells):
            _give([before, each], "wrong" if "wrong" in before.role else "choice")
    named = having(columns, "choice")
    stems = Counter(each.heading.stem for each in named)
    lone = [e for e in named if e.heading.number is not None and stems[e.heading.stem] == 1]
    if len(named) == 1 or len(named) - len(lone) > 1:
        _give([each for each in lone if len(each.heading.stem) < 2 or not each.filled], "")
    if [name_key(each.name) for each in named] == ["a"]:
        _give(named, "answer")  # Q and A
    answers = having(columns, "answer")
    numbered = [each for each in answers if each.heading.number is not None]
    if not having(columns, *OFFERED):
        if numbered[1:] or (answers[1:] and having(columns, "right")):
            _give(numbered if numbered[1:] else answers, "choice")
        elif having(columns, "right", "answer", "solution"):
            _give(having(columns, "answers"), "choices")


def _find_right(columns: Sequence[Column]) -> None:
    """`Answer` and `Solution` are seldom two right answers, so only one name counts."""
    named = [
        e for role in ("right", "answer", "answers", "solution") for e in having(columns, role)
    ]
    choices = having(columns, "choice")
    marks = [each for each in having(named, "right") if all(map(is_flag, set(each.cells)))]
    marked = choices or having(named, "answer")
    if len(marks) == len(marked) and any(each.filled for each in marks):
        _give(named, "")
        _give(marks, "mark")
        _give(marked, "choice")
        return
    if len(choices) == 1:
        _give(choices, "choices", is_guessed=True)
    if named:
        best = max(named, key=lambda each: (_fit(each, choices), bool(each.filled)))
        others = [each for each in named if each.heading.stem != best.heading.stem]
        has_rival = not choices and any(each.filled for each in others)
        _give(named, "right", is_guessed=has_rival or best.is_guessed)
        _give(others, "")


def _fit(key: Column, choices: Sequence[Column]) -> float:
    """Returns the share of rows with choices in which a column names one. A text counts most."""
    found = [
        keys.readings_of([cell], [each.cells[row] for each in choices])
        for row, cell in enumerate(key.cells[:_SAMPLE])
        if any(each.cells[row] for each in choices)
    ]
    return sum(1 if "text" in each else 0.9 for each in found if each) / max(len(found), 1)


def _is_namesake(column: Column, columns: Sequence[Column]) -> bool:
    """`Unit` may be that of a course, `Type` a subject, and `Point` a score."""
    cells = column.filled
    if column.role == "kind":
        return not any(name_key(each) in KINDS for each in set(cells))
    if column.role in ("point", "place"):
        return all(each[0].isdecimal() and len(each) < 5 for each in cells) == (
            column.role == "point"
        )
    if column.role in ("unit", "form"):
        rights, offered = having(columns, "right"), having(columns, *OFFERED)
        return _mostly(
            cell.split()[-1].isdecimal()
            or any(each.cells[row] for each in offered)
            or not any(sign.isnumeric() for each in rights for sign in each.cells[row][:3])
            for row, cell in enumerate(column.cells)
            if cell
        )
    return False


def _find_example(columns: Sequence[Column]) -> None:
    """In `Question, Wrong, Right, Wrong, B` the header is an example: each row has its own key."""
    answers = having(columns, "right", "wrong")
    right = frozenset(place for place, each in enumerate(answers) if each.role == "right")
    for key in having(columns, "") if having(answers, "wrong") else ():
        named = keys.readings_of([key.name], [each.name for each in answers]).values()
        if keys.is_mark(key.name) and right in named and _fit(key, answers) > 0.7:
            _give(answers, "choice", is_guessed=True)
            _give([key], "right", is_guessed=True)
            return


def _guess(columns: Sequence[Column]) -> None:
    """Looks among the columns that were not understood for the choices and the key."""
    asked, choices = having(columns, "question"), having(columns, "choice")
    rights = having(columns, "right", "mark")
    unknown = [each for each in having(columns, "") if 2 * len(each.filled) >= len(each.cells)][:12]
    if not asked or (rights and having(columns, *OFFERED)):
        return
    # A subject or a level repeats itself.
    varied = [
        each
        for each in unknown
        if each.place > asked[0].place
        and 3 * len(set(each.cells[:_SAMPLE])) > len(each.cells[:_SAMPLE])
    ]
    trials = [(key, choices or [e for e in varied if e is not key]) for key in rights or unknown]
    fits = [(_fit(key, some), key.place, key, some) for key, some in trials if some[1:]]
    if fits and (best := max(fits))[0] > 0.7:
        _give(having(best[3], ""), "choice", is_guessed=True)
        _give(having([best[2]], ""), "right", is_guessed=True)
    elif asked[0].is_guessed and not rights and not having(columns, *OFFERED):
        found = varied or sorted(unknown, key=lambda each: len(set(each.cells)) > 1)[-1:]
        _give(found, "choice" if found[1:] else "right", is_guessed=True)

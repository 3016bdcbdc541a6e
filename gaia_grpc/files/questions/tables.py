"""Questions as the rows of a table: GAIA's own columns, or a column for each choice."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Final

from gaia.answer.v1 import answer_pb2

from gaia_grpc.common import question_limits as limits
from gaia_grpc.files.questions.drafts import (
    FORMS,
    KINDS,
    Draft,
    Remark,
    UnfitError,
    decimal_sign,
    is_number,
    sorted_choices,
)
from gaia_grpc.files.rows import Row, RowCounts, shorten
from gaia_grpc.files.sources import Source
from gaia_grpc.files.spreadsheets import csv_text, original_text
from gaia_grpc.files.tables import MAX_CELL_LENGTH, TOO_WIDE, Table, name_key

MAX_EMPTY_ROWS: Final = 1_000
"""Later ones count as left out, which ends the reading."""


def _words(**spellings: str) -> dict[str, str]:
    return {word: name for name, words in spellings.items() for word in (name, *words.split())}


_COLUMNS: Final = _words(
    question="questiontext frage pregunta",
    kind="type questiontype art typ tipo",
    right="rightanswer answer solution richtig richtigeantwort antwort losung correcta respuesta "
    "respuestacorrecta",
    wrong="wronganswer incorrect incorrectanswer falsch falscheantwort incorrecta "
    "respuestaincorrecta",
    correct="correctanswer correctanswers",
    tolerance="toleranz tolerancia",
    unit="einheit unidad",
    form="forma",
    hint="hinweis tipp pista",
    place="",
    point="",
    spellingcounts="",
    teachermarksall="",
    set="",
    timelimit="",
)
_KINDS: Final = _words(
    text="shortanswer texto",
    choice="multiplechoice singlechoice auswahl opcion eleccion",
    number="numerical zahl numero",
    free="essay frei libre",
)
_FORMS: Final = _words(decimal="dezimal", fraction="bruch fraccion") | {"": "", "any": ""}
_FLAGS: Final = _words(yes="true 1 x ja si wahr", no="false 0 nein falsch") | {"": "no"}
_REPEATED: Final = ("right", "wrong", "point", "option")
_NUMBERS: Final = range(1, limits.MAX_REFERENCES + 1)
_OPTIONAL: Final = (
    *sorted(set(_COLUMNS.values()) - {"question", *_REPEATED}),
    *(f"{name} {number}" for name in _REPEATED for number in _NUMBERS),
)
_KAHOOT_ADDS: Final = re.compile(r"(max[0-9]+characters|chooseatleastone|(?<=timelimit)sec.*)$")
_OPTION: Final = re.compile(r"[a-h]|(answer|option|choice|opcion)([1-9]|[a-h])")
_EMPTY: Final = re.compile(r"|```|:?---+:?")
"""Kahoot numbers its empty rows, and a pasted text may have the fence or rule of Markdown."""
_DATE: Final = re.compile(r"\d{4}-\d\d-\d\d(T[\d:.]+)?|\d\d:\d\d:\d\d")
_WITH_UNIT: Final = re.compile(r"([^A-Za-z%°€$£µ]*[0-9]) ?((?![eE][-+]?[0-9])[A-Za-z%°€$£µ].*)")


def _place_of(mark: str) -> int:
    return int(mark) if mark.isdigit() else ord(mark) - ord("a") + 1


def _renamed(cells: Sequence[str]) -> list[str]:
    """Returns the names of `_OPTIONAL` for a header. Choices may have numbers or letters."""
    keys = [_KAHOOT_ADDS.sub("", name_key(cell)) for cell in cells]
    options = {key for key in keys if _OPTION.fullmatch(key)}
    has_options = len(options) > 1 and "question" in map(_COLUMNS.get, keys)
    seen: Counter[str] = Counter()
    names = []
    for cell, key in zip(cells, keys, strict=True):
        stem = key.rstrip("0123456789")
        name = _COLUMNS.get(key) or _COLUMNS.get(stem, "")
        if has_options and key in options:
            name = "option"
        elif has_options and name == "right":
            name = "correct"
        elif not has_options and name == "correct":
            name = "right"
        seen[name] += 1
        if name == "option":
            names.append(f"{name} {_place_of(key[-1])}")
        elif name in _REPEATED:
            names.append(f"{name} {seen[name]}")
        else:
            names.append(_COLUMNS.get(key, cell))
        if has_options and name == "correct":
            names[-1] = name
    return names


class _Skipped(RowCounts):
    """Keeps the line of each row that the table skips, until it is taken."""

    def __init__(self) -> None:
        super().__init__()
        self.remarks: list[Remark] = []

    def skip(self, line: int, reason: str, cell: str = "") -> None:
        too_long = Remark(line, "too_long", {"column": "row", "most": MAX_CELL_LENGTH})
        self.remarks.append(Remark(line, "more_cells") if TOO_WIDE in reason else too_long)

    def take(self) -> list[Remark]:
        taken, self.remarks = self.remarks, []
        return taken


class QuestionTable:
    """The questions of one table."""

    def __init__(self, source: Source) -> None:
        """Raises `InvalidArgumentError`."""
        self._table = table = Table(source, ("question",), _OPTIONAL, prose=True, rename=_renamed)
        self.title = ""
        """That in the column `set`, once a row with it was read."""
        self._has_options = any(each.startswith("option ") for each in table.columns)
        self._by_text = self._has_options and _names_by_text(table)
        code = "encoding" if table.separator else "workbook"
        self.notes = [Remark(0, code, {"text": text}) for text in table.notes]
        if others := table.other_columns:
            self.notes.append(Remark(0, "other_columns", {"value": shorten(", ".join(others))}))

    def has_decimal_comma(self, drafts: Sequence[Draft]) -> bool:
        """The numbers tell it, or else the separator."""
        numbers = [
            at for each in drafts if each.kind == "number" for at in (*each.right, each.tolerance)
        ]
        shown = set(map(decimal_sign, numbers)) - {""}
        return shown == {","} if len(shown) == 1 else self._table.separator == ";"

    def __iter__(self) -> Iterator[Draft | Remark]:
        """Yields each question, or why it is left out."""
        skipped = _Skipped()
        for row in self._table.read(skipped):
            yield from skipped.take()
            cells = (text for name, text in row.items() if name != "timelimit")
            if skipped.read <= MAX_EMPTY_ROWS and all(map(_EMPTY.fullmatch, cells)):
                continue
            if self._table.separator:
                separator = ";" if self._table.separator == ";" else ","
                row.update({name: original_text(text, separator) for name, text in row.items()})
            self.title = self.title or row["set"]
            try:
                yield self._draft(row)
            except UnfitError as error:
                yield Remark(row.line, error.code, error.parameters)
        yield from skipped.take()

    def _draft(self, row: Row) -> Draft:
        right, wrong = _all(row, "right"), _all(row, "wrong")
        if self._has_options:
            right, wrong = _options(row, by_text=self._by_text)
        draft = Draft(
            row.line,
            row["question"],
            "choice" if _choices(row) else _kind(row, right, wrong),
            right,
            wrong,
            tolerance=row["tolerance"],
            unit=row["unit"],
            form=_one_of(row, "form", _FORMS),
            hint=row["hint"],
            point=_all(row, "point"),
            spelling_counts=_one_of(row, "spellingcounts", _FLAGS) == "yes",
            teacher_marks_all=_one_of(row, "teachermarksall", _FLAGS) == "yes",
        )
        if row["place"] and not re.fullmatch("[1-9]", row["place"]):
            raise UnfitError("bad_value", column="place", value=row["place"])
        draft.place = int(row["place"] or 0)
        if draft.kind == "number":
            draft.right = [_without_unit(draft, each) for each in right]
            draft.tolerance = draft.tolerance.removesuffix(draft.unit).strip()
        # A spreadsheet makes a date of 3/4.
        dates = [each for each in (*right, *wrong) if _DATE.fullmatch(each)]
        if dates and not self._table.separator:
            draft.note("date", value=shorten(dates[0]))
        return draft


def _all(row: Row, name: str) -> list[str]:
    return [text for number in _NUMBERS if (text := row[f"{name} {number}"])]


def _choices(row: Row) -> dict[int, str]:
    """Returns the choices that have a column each, by their places."""
    return {each: text for each in _NUMBERS if (text := row[f"option {each}"])}


def _readings(row: Row) -> tuple[set[int], set[int]]:
    """Returns the choices that `correct` names by their places, and those by their text."""
    options = _choices(row)
    places = {mark: each for each in options for mark in (str(each), chr(ord("a") + each - 1))}
    given = row["correct"].casefold()
    marks = set(re.split(r"[\s,.;)]+", given)) - {""}
    by_place = {places[each] for each in marks} if marks <= places.keys() else set()
    return by_place, {each for each, text in options.items() if text.casefold() == given}


def _names_by_text(table: Table) -> bool:
    """In one row, 2 may be the second choice or the choice `2`. So the other rows decide."""
    readings = map(_readings, islice(table.scan(), MAX_EMPTY_ROWS))
    return sum(bool(by_text) - bool(by_place) for by_place, by_text in readings) > 0


def _options(row: Row, *, by_text: bool) -> tuple[list[str], list[str]]:
    """Returns the right and the wrong ones of choices that have a column each."""
    options = _choices(row).items()
    if not options:
        return [row["correct"]] * bool(row["correct"]), []
    places, texts = _readings(row)
    chosen = (texts or places) if by_text else (places or texts)
    if row["correct"] and not chosen:
        raise UnfitError("bad_value", column="correct", value=row["correct"])
    right = [text for number, text in options if number in chosen]
    return right, [text for number, text in options if number not in chosen]


def _kind(row: Row, right: Sequence[str], wrong: Sequence[str]) -> str:
    if row["kind"]:
        return _one_of(row, "kind", _KINDS)
    if wrong:
        return "choice"
    if row["tolerance"] or row["unit"] or (right and all(map(is_number, right))):
        return "number"
    return "text" if right else "free"


def _one_of(row: Row, column: str, words: dict[str, str]) -> str:
    if (found := words.get(name_key(row[column]))) is None:
        raise UnfitError("bad_value", column=column, value=row[column])
    return found


def _without_unit(draft: Draft, text: str) -> str:
    """Returns the number of `0.75 m`, and gives its unit to the question."""
    found = _WITH_UNIT.fullmatch(text[: limits.MAX_TEXT_CHARACTERS])
    if not found or draft.unit not in ("", found[2]):
        return text
    draft.unit = found[2]
    return found[1]


def write_table(title: str, questions: Sequence[answer_pb2.Question], decimal_comma: bool) -> str:
    """Returns CSV. The columns after `hint` are there if the set needs them."""
    rows = [_cells(each, "," if decimal_comma else ".") for each in questions]
    for row in rows[:1]:
        row["set"] = [title]
    always = ("question", "kind", "right", "wrong", "tolerance", "unit", "form", "hint")
    others = ("place", "point", "spelling_counts", "teacher_marks_all", "set")
    widths = {
        name: max([int(name in always), *(len(row.get(name, ())) for row in rows)])
        for name in (*always, *others)
    }
    columns = [(name, place) for name, width in widths.items() for place in range(width)]
    return csv_text(
        [name for name, _ in columns],
        (["".join(row.get(name, ())[at : at + 1]) for name, at in columns] for row in rows),
        decimal_comma=decimal_comma,
    )


def _with_sign(number: str, sign: str) -> str:
    """A number with the other decimal sign would give that to the imported set."""
    return (
        number
        if decimal_sign(number) in ("", sign)
        else number.translate(str.maketrans(",.", ".,"))
    )


def _cells(question: answer_pb2.Question, sign: str) -> dict[str, list[str]]:
    choices, right = list(question.choices), list(question.references)
    if question.kind == KINDS["number"]:
        right = [_with_sign(each, sign) for each in right]
    cells = {
        "question": [question.text],
        "kind": [next((name for name, kind in KINDS.items() if kind == question.kind), "text")],
        "right": right,
        "wrong": [each for each in choices if each not in right],
        "tolerance": [_with_sign(question.number.tolerance, sign)],
        "unit": [question.number.unit],
        "form": [name for name, form in FORMS.items() if form == question.number.form],
        "hint": [question.hint],
        "point": list(question.rubric),
        "spelling_counts": ["yes"] * question.spelling_counts,
        "teacher_marks_all": ["yes"] * question.teacher_marks_all,
    }
    if choices != sorted_choices(choices):
        cells["place"] = [str(place) for place, each in enumerate(choices, 1) if each in right]
    return cells

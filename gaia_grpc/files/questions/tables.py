"""Questions as the rows of a table, which is read as a whole."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final

from gaia_grpc.files import grids
from gaia_grpc.files.questions import keys, lists
from gaia_grpc.files.questions.columns import (
    OFFERED,
    ROLES,
    Column,
    assign_roles,
    having,
    is_flag,
    is_own,
)
from gaia_grpc.files.questions.drafts import (
    TRUTHS,
    Draft,
    Remark,
    UnfitError,
    decimal_sign,
    is_quantity,
    split_unit,
)
from gaia_grpc.files.questions.headings import FLAGS, KINDS, find_header, words
from gaia_grpc.files.questions.markup import plain_text
from gaia_grpc.files.records import Record
from gaia_grpc.files.rows import shorten
from gaia_grpc.files.spreadsheets import original_text
from gaia_grpc.files.tables import name_key

_FORMS: Final = words(decimal="dezimal", fraction="bruch fraccion") | {"": "", "any": ""}
_DATE: Final = re.compile(r"\d{4}-\d\d-\d\d(T[\d:.]+)?|\d\d:\d\d:\d\d")
_THOUSAND: Final = re.compile(r"-?[1-9][0-9]{0,2}[.,][0-9]{3}")
_TEMPLATE: Final = re.compile(r"time limit \(sec|time in seconds|choose at least one", re.I)
_NOTHING: Final = ("", "na", "nan", "null", "none", "no", "0", "false")


@dataclass(frozen=True, slots=True)
class Reading:
    """The teacher's choices for a table. GAIA decides the rest."""

    columns: Sequence[str] = ()
    """One of `ROLES` for each column from the left, or nothing."""
    key: str = ""
    """One of `KEYS`."""
    header: bool | None = None
    decimal_comma: bool | None = None
    """The sign of the set that gets the questions."""


@dataclass(slots=True)
class Layout:
    """How a table was read."""

    columns: list[dict[str, str]]
    """`name`, `example` and `role` of each."""
    header: bool
    key: str
    keys: list[str]
    """The readings among which the teacher should pick."""
    guessed: bool
    """No heading says which column has the questions, and neither has the teacher."""


@dataclass(slots=True)
class _Row:
    line: int
    cells: defaultdict[str, list[str]]
    """By role."""
    notes: list[str] = field(default_factory=list)
    readings: keys.Readings = field(default_factory=dict)

    def all(self, role: str) -> list[str]:
        return [each for each in self.cells[role] if each]

    def __getitem__(self, role: str) -> str:
        return "\n".join(self.all(role))


class QuestionTable:
    """The questions of one table."""

    def __init__(self, grid: grids.Grid, reading: Reading, true_false: tuple[str, str]) -> None:
        self._grid, self._true_false = grid, true_false
        self._decimal_comma = reading.decimal_comma
        self._values: set[tuple[int, str]] = set()
        """The numbers that a workbook holds as such, with their lines."""
        self._left_out: list[Remark] = []
        self._notes: list[Remark] = []
        header, records = self._divide(reading.header)
        self._columns = columns = [
            Column(place, name, [grids.cell_at(cells, place) for _, cells in records])
            for place, name in enumerate(header)
        ]
        assign_roles(columns)
        for column, role in zip(columns, reading.columns, strict=False):
            if role:
                column.role, column.is_guessed = role, False
        self._rows = self._read_rows(records)
        found = self._decide()
        self._decision = keys.Decision(reading.key) if reading.key else found
        self.title = next(filter(None, (row["set"] for row in self._rows)), "")
        self.layout = Layout(
            [
                {
                    "name": shorten(each.title),
                    "example": shorten(" ".join("".join(each.filled[:1]).split())),
                    "role": each.role if each.role in ROLES else "ignore",
                }
                for each in columns
            ],
            any(header),
            self._decision.key,
            found.open,
            all(e.is_guessed and not e.heading.meaning for e in having(columns, "question")),
        )

    def _divide(self, has_header: bool | None) -> tuple[list[str], list[Record]]:
        """Returns a name for each column, and the rows that fit below them."""
        rows = self._grid.rows[: grids.MAX_ROWS]
        for line, _ in self._grid.rows[grids.MAX_ROWS :]:
            self._left_out.append(Remark(line, "many_rows", {"most": grids.MAX_ROWS}))
        score, place = find_header(rows)
        if has_header is None:
            has_header = bool(score) or _begins_with_names(rows)
            if has_header and not score:
                self._notes.append(Remark(rows[0][0], "guessed_header"))
        first, header = None, [""] * grids.usual_width(rows)
        if has_header and rows:
            first = rows[place][1]
            header, rows = (
                _with_notes(first, rows[place - 1][1] if place else []),
                rows[place + 1 :],
            )
            # A spreadsheet has filled up the header for a few rows that are too long.
            while self._grid.separator and not header[-1] and _is_sparse(rows, len(header) - 1):
                header.pop()
        kept = []
        for line, cells in rows:
            # Quizizz explains its columns in the second row.
            if cells == first or cells[0].startswith("Text of the question"):
                continue
            if score and _is_header(cells):
                self._left_out.append(Remark(line, "other_header"))
                break
            if any(cells[len(header) :]):
                self._left_out.append(Remark(line, "more_cells"))
            else:
                kept.append((line, cells))
        return header, kept

    def _read_rows(self, records: Sequence[Record]) -> list[_Row]:
        read = [each for each in self._columns if each.role not in ("", "ignore", "counter")]
        places = _places_of(having(read, "choice"))
        is_export = is_own(self._columns) and having(read, "set")
        rows, usual = [], grids.usual_width(records)
        for at, (line, cells) in enumerate(records):
            row = _Row(line, defaultdict(list))
            for column in read:
                row.cells[column.role].append(self._text(line, column, column.cells[at]))
                if (line, column.place) in self._grid.numbers:
                    self._values.add((line, split_unit(column.cells[at])[0]))
            for role in ("choice", "mark"):
                texts = dict(zip(places, row.cells[role], strict=False))
                row.cells[role] = [
                    texts.get(each, "") for each in range(max(texts, default=-1) + 1)
                ]
            if len(cells) > max(usual, len(self._columns)):
                row.notes.append("uneven")
            if not is_export and _has_several_rows(cells, self._grid.separator):
                row.notes.append("joined")
            if any(row[role] for role in ("question", "right", *OFFERED)):
                rows.append(row)
        _split_lists(rows, "choices", "choice")
        _split_lists(rows, "wrongs", "wrong")
        return _grouped(rows) if len(places) == 1 and having(read, "mark") else rows

    def _text(self, line: int, column: Column, cell: str) -> str:
        if rich := self._grid.rich.get((line, column.place)):
            return plain_text(rich, keeps_spaces=True, stresses=column.role == "question")[0]
        if self._grid.separator and "'" in cell:
            return original_text(cell, ";" if self._grid.separator == ";" else ",")
        return cell

    def _decide(self) -> keys.Decision:
        rows = [row for row in self._rows if row["choice"] and not _lists_right_texts(row)]
        if not rows or having(self._columns, "mark"):
            return keys.Decision()
        first = int(all(each.heading.number != 0 for each in having(self._columns, "choice")))
        keyed = [row for row in rows if row["right"]]
        for row in keyed:
            row.readings = keys.readings_of(row.all("right"), row.cells["choice"], first)
        is_template = any(_TEMPLATE.search(each.name) for each in self._columns)
        return keys.decide([row.readings for row in keyed], is_template=is_template)

    def notes(self) -> list[Remark]:
        """Returns what the teacher should know about the whole table."""
        filled = [each for each in self._columns if each.filled]
        read = having(filled, "question", "right", *OFFERED)
        named = {
            "guessed_columns": [each for each in filled if each.is_guessed],
            "unknown_columns": having(filled, ""),
            "other_columns": having(filled, "ignore"),
            "bare_numbers": [each for each in read if each.place in self._grid.bare_places],
        }
        notes = [
            Remark(0, code, {"value": ", ".join(shorten(each.title) for each in columns)})
            for code, columns in named.items()
            if columns
        ]
        if self._decision.open:
            notes.append(Remark(0, "open_key"))
        rights = [row["right"] for row in self._rows if row["right"]]
        if not having(filled, *OFFERED) and not is_own(self._columns):
            if not having(self._columns, "right"):
                notes.append(Remark(0, "no_right_column"))
            elif rights[1:] and all(map(keys.is_mark, rights)):
                notes.append(Remark(0, "no_choice_columns"))
        return notes + self._notes

    def settle_sign(self, drafts: Sequence[Draft]) -> bool:
        """Returns whether the table has the decimal comma, and gives it to a workbook's numbers."""
        numbers = [each for each in drafts if each.kind == "number"]
        has_comma = self._has_comma(numbers)
        for each in numbers if has_comma else ():
            each.tolerance, *each.right = (
                text.replace(".", ",") if (each.line, text) in self._values else text
                for text in (each.tolerance, *each.right)
            )
        return has_comma

    def _has_comma(self, numbers: Sequence[Draft]) -> bool:
        """Numbers in texts tell it, or else the set or the separator; then 1.250 gets a note."""
        texts = [
            (each, text)
            for each in numbers
            for text in (*each.right, each.tolerance)
            if (each.line, text) not in self._values
        ]
        shown = {decimal_sign(text) for _, text in texts} - {""}
        if len(shown) == 1:
            return shown == {","}
        separator = self._grid.separator
        if is_own(self._columns) and separator in (";", ","):
            return separator == ";"
        for each, text in texts:
            if _THOUSAND.fullmatch(text):
                each.note("decimal", value=text)
        return separator == ";" if self._decimal_comma is None else self._decimal_comma

    def __iter__(self) -> Iterator[Draft | Remark]:
        """Yields each question, or why it is left out."""
        both: list[_Row | Remark] = [*self._rows, *self._left_out]
        for each in sorted(both, key=lambda each: each.line):
            try:
                yield each if isinstance(each, Remark) else self._draft(each)
            except UnfitError as error:
                yield Remark(each.line, error.code, error.parameters)

    def _draft(self, row: _Row) -> Draft:
        if row["place"] and not re.fullmatch("[1-9]", row["place"]):
            raise UnfitError("bad_value", column="place", value=row["place"])
        is_last = row is self._rows[-1] and not row["kind"]
        if is_last and row["question"].lower() in grids.SUMS and is_quantity(row["right"] or "0"):
            raise UnfitError("no_text")
        kind = KINDS.get(name_key(row["kind"]), "")
        if kind == "unfit" or (row["kind"] and not (kind or row["choice"] or row["wrong"])):
            raise UnfitError("bad_value", column="kind", value=row["kind"])
        draft = Draft(
            row.line,
            row["question"],
            kind,
            row.all("right"),
            row.all("wrong"),
            place=int(row["place"] or 0),
            tolerance=row["tolerance"],
            unit=row["unit"],
            form=_one_of(row, "form", _FORMS),
            hint=row["hint"],
            point=row.all("point"),
            spelling_counts=_one_of(row, "spelling_counts", FLAGS) == "yes",
            teacher_marks_all=_one_of(row, "teacher_marks_all", FLAGS) == "yes",
            notes=[Remark(row.line, code) for code in row.notes],
        )
        if _lists_right_texts(row):
            draft.kind, draft.right = "text", row.all("choice")
        elif row["choice"]:
            self._add_choices(draft, row)
        elif kind in ("", "open", "truth"):
            self._find_kind(draft, row)
        if draft.kind == "number":
            draft.right = [_without_unit(draft, each) for each in draft.right]
            draft.tolerance = draft.tolerance.removesuffix(draft.unit).strip()
        if draft.kind == "text" and not is_own(self._columns):
            for each in [at for at in draft.right if "|" in at or lists.literal(at)][:1]:
                draft.note("one_answer", value=shorten(each))
        if any(name_key(each) not in _NOTHING for each in row.all("picture")):
            draft.note("lost_picture")
        # A spreadsheet makes a date of 3/4.
        dates = [each for each in (*draft.right, *draft.wrong) if _DATE.fullmatch(each)]
        if dates and not self._grid.separator:
            draft.note("date", value=shorten(dates[0]))
        return draft

    def _add_choices(self, draft: Draft, row: _Row) -> None:
        choices, key = row.cells["choice"], self._decision.key
        draft.kind = "choice"
        if key == "extra":
            draft.wrong = [*draft.wrong, *(each for each in choices if each not in draft.right)]
            return
        places = frozenset([0]) if key == "first" else self._decision.places(row.readings)
        if marks := row.cells["mark"]:
            places = frozenset(at for at, e in enumerate(marks) if FLAGS.get(name_key(e)) == "yes")
        if (places is None or not all(choices[each] for each in places)) and row["right"]:
            code = "unclear_key" if row.readings and not key else "bad_key"
            raise UnfitError(code, value=", ".join(row.all("right")))
        right = [choices[each] for each in places or ()]
        draft.offer([(each, each in right) for each in (*choices, *draft.wrong)])

    def _find_kind(self, draft: Draft, row: _Row) -> None:
        right, said = row["right"], draft.kind
        pair = next((each for each in TRUTHS if right.capitalize() in each), None)
        if draft.wrong:
            draft.kind = "choice"
        elif said == "truth" or (pair and not said):
            # Beside choices, 1 may be the second of two.
            if not right or not is_flag(right) or (right.isdigit() and self._decision.key):
                raise UnfitError("bad_key" if right else "no_right", value=right)
            draft.ask_truth(FLAGS[name_key(right)] == "yes", pair or self._true_false)
        elif not right and not (draft.unit or draft.tolerance):
            draft.kind = "free"
            if not said and having(self._columns, "right", *OFFERED):
                draft.note("no_key")
        else:
            units = {split_unit(each)[1] for each in draft.right} - {""}
            is_number = all(map(is_quantity, draft.right)) and len(units) < 2
            draft.kind = "number" if is_number or draft.unit or draft.tolerance else "text"
            # A cross under `Richtig`, beside `Falsch`, is no answer to type.
            roles = OFFERED if right in ("x", "X") else ("choice", "choices")
            if not said and having(self._columns, *roles):
                draft.note("no_choices")


def _has_several_rows(cells: Sequence[str], separator: str) -> bool:
    """Whether each line of a record could be a row, as between two stray quotes."""
    lines = [each for each in separator.join(cells).split("\n") if each.strip()]
    least = min(sum(map(bool, cells)) - 1, 2)
    spans = any(separator and separator in each and "\n" in each for each in cells)
    return spans and all(at.count(separator) >= least for at in lines)


def _is_sparse(rows: Sequence[Record], place: int) -> bool:
    return 2 * sum(bool(grids.cell_at(cells, place)) for _, cells in rows) <= len(rows)


def _is_header(cells: Sequence[str]) -> bool:
    """Only short words: `question` may also be a choice."""
    if not any(each.lower() in ("question", "frage", "pregunta") for each in cells[:2]):
        return False
    is_short = all(each.count(" ") < 3 and "?" not in each for each in cells)
    return is_short and find_header([(0, list(cells))])[0] == 3


def _begins_with_names(rows: Sequence[Record]) -> bool:
    """Whether the first row looks like a header in words that GAIA does not know."""
    if len(rows) < 2:
        return False
    first = rows[0][1]
    for place, cell in enumerate(first):
        below = {grids.cell_at(cells, place) for _, cells in rows if cells != first} - {""}
        is_key = below and all(keys.is_mark(each) and each.isalpha() for each in (cell, *below))
        if is_key or cell.isdecimal() or cell.count(" ") > 1 or "?" in cell or "\uff1f" in cell:
            return False
    return True


def _with_notes(header: Sequence[str], above: Sequence[str]) -> list[str]:
    """Socrative heads its five columns of right letters only in the row above."""
    names, left = list(header), 0
    for place, name in enumerate(header):
        left = 5 if "correct answer" in grids.cell_at(above, place).lower() else left - 1
        if name:
            left = 0
        elif left > 0 and any(header[:place]):
            names[place] = "Correct answer"
    return names


def _places_of(choices: Sequence[Column]) -> list[int]:
    """Returns the place that its heading gives to each column of choices."""
    numbers = [each.heading.number for each in choices if each.heading.number is not None]
    if len(set(numbers)) < len(choices) or len(choices) < 2:
        return list(range(len(choices)))
    return [each - (0 not in numbers) for each in numbers]


def _split_lists(rows: Sequence[_Row], role: str, into: str) -> None:
    rows = [row for row in rows if row[role]]
    separator = lists.separator_of([row[role] for row in rows])
    found = [lists.split(row[role], separator) for row in rows]
    counts = Counter(len(texts) for texts, _ in found)
    usual = max(sorted(counts), key=counts.__getitem__, default=0)
    for row, (texts, is_sure) in zip(rows, found, strict=True):
        row.cells[into] += texts
        if len(texts) == 1 or (not is_sure and len(texts) > usual):
            row.notes.append("uneven")


def _grouped(rows: Sequence[_Row]) -> list[_Row]:
    """Joins the rows of a table that has one for each choice."""
    found: list[_Row] = []
    for row in rows:
        if found and row["question"] in ("", found[-1]["question"]):
            for role in ("choice", "mark"):
                found[-1].cells[role] += row.cells[role]
        else:
            found.append(row)
    return found


def _lists_right_texts(row: _Row) -> bool:
    """Quizizz and Socrative have the right answers of a text in the columns of choices."""
    if not row["choice"] or row["right"] or row["mark"] or not row.cells["right"]:
        return False
    kind = name_key(row["kind"])
    return kind not in ("text", "texto") and KINDS.get(kind) in ("text", "open")


def _one_of(row: _Row, column: str, known: dict[str, str]) -> str:
    if (found := known.get(name_key(row[column]))) is None:
        raise UnfitError("bad_value", column=column, value=row[column])
    return found


def _without_unit(draft: Draft, text: str) -> str:
    """Returns the number of `0.75 m`, and gives its unit to the question."""
    number, unit = split_unit(text)
    if not unit or draft.unit not in ("", unit):
        return text
    draft.unit = unit
    return number

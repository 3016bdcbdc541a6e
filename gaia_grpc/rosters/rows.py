"""Reads the files of an export into rows that have the same cells in each format.

A row has only what the rosters depend on, since the cluster keeps it: no name of a person.
"""

import re
from base64 import b64encode
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Final, NamedTuple

from gaia_grpc.files.exports import DELETED, INACTIVE, Files, Members, is_enabled, word
from gaia_grpc.files.people import ADDRESSES
from gaia_grpc.files.rows import Row, shorten
from gaia_grpc.files.tables import Table
from gaia_grpc.rosters.dates import Dates

MAX_NAME_LENGTH: Final = 128
TERMS: Final = "academicsessions"
DIGEST_BYTES: Final = 6
_TERM_COLUMNS: Final = ("termSourcedIds", "sessionSourcedIds")
_SCHOOL_COLUMNS: Final = ("schoolSourcedId", "orgSourcedId", "School SIS ID", "School DfE Number")
_TERM_DATES: Final = ("Term StartDate", "Term EndDate")
_DETAILS: Final = ("givenName", "First Name", "familyName", "Last Name", *ADDRESSES)
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029]+")

# In each row, `status` is DELETED, INACTIVE or empty, and `begin` and `end` are as `Dates` gives
# them. `line` is its place in the file, or 0 if an earlier export has brought it.


class Term(NamedTuple):
    key: str
    status: str
    begin: str
    end: str
    line: int = 0


class Class(NamedTuple):
    key: str
    status: str
    title: str
    school: str
    terms: str
    """Their keys, with commas between."""
    begin: str
    end: str
    line: int = 0


class Person(NamedTuple):
    key: str
    status: str
    id: str
    """The one that apps send."""
    role: str
    enabled: str
    """`true`, `false`, or a value that can't be read."""
    details: str
    """A digest of the names and addresses, if they suffice to recognize another record."""
    line: int = 0


class Enrollment(NamedTuple):
    key: str
    """A digest of its id, which may be long or hold a name; empty if it has none."""
    status: str
    classroom: str
    person: str
    role: str
    begin: str
    end: str
    line: int = 0


type AnyRow = Term | Class | Person | Enrollment


@dataclass(slots=True)
class File[R: AnyRow]:
    """The rows of one table."""

    key: str
    """The letters of its name."""
    kind: type[R]
    name: str
    """For messages."""
    rows: list[R] | None = None
    """None if the export lacks the file, or it has no usable header."""
    failure: str = ""
    """Why it has no rows."""
    is_delta: bool = False
    """The kept rows stay, except those that its own replace."""
    is_whole: bool = False
    """Whether it should have all rows of the school."""
    notes: list[str] = field(default_factory=list)
    lost: list[str] = field(default_factory=list)
    """Sentences about the rows that can't be read."""


class Contents:
    """All that one export says by itself."""

    def __init__(self, files: Files, id_column: str) -> None:
        """`id_column` has the ids that apps send; if empty, they send the key."""
        self.files = files
        self.form = form = files.format()
        self.id_column = id_column
        self.people = [self._people(each) for each in form.people]
        self.classes = self._classes()
        columns = ("sourcedId", "startDate", "endDate")
        self.terms = self._read(TERMS, Term, columns, ("status",), _terms, is_needed=False)
        self.members = [self._members(each) for each in form.members]

    def _read[R: AnyRow](
        self,
        key: str,
        kind: type[R],
        required: tuple[str, ...],
        optional: tuple[str, ...],
        rows_of: Callable[[Table], Iterator[R]],
        *,
        is_needed: bool = True,
    ) -> File[R]:
        files, table = self.files, None
        # A file that the manifest calls absent may be there. It then makes no claim to be whole.
        is_delta = files.is_delta(key) or (not is_needed and files.modes.get(key) == "absent")
        file = File(key, kind, f"{files.path.name}: {key}.csv", is_delta=is_delta)
        file.is_whole = not is_delta and (is_needed or files.is_promised(key))
        if files.is_unchanged(key):
            return file
        if is_needed:
            table = files.table(key, required, optional)
        else:
            table, file.failure = files.optional_table(key, required, optional)
        if table is not None:
            if files.lacks_mode(key):  # a delta that counted as bulk would replace the table
                files.defects.append(
                    f"the manifest does not say whether {key}.csv is bulk or delta"
                )
            file.name, file.rows, file.notes = table.name, list(rows_of(table)), table.notes
            file.lost = [f"{table.name}: {text}" for text in table.counts.texts()]
        elif files.modes.get(key) == "delta" or (files.is_delta(key) and files.find(key)):
            file.lost = [f"{file.failure}, so its changes are lost"]
        return file

    def _classes(self) -> File[Class]:
        form = self.form

        def rows_of(table: Table) -> Iterator[Class]:
            dates = Dates(table, *_TERM_DATES)
            for row in table:
                title = _CONTROL.sub(" ", row[form.name_column])[:MAX_NAME_LENGTH]
                school = " ".join(filter(None, (row[each] for each in _SCHOOL_COLUMNS)))
                keys = [key.strip() for each in _TERM_COLUMNS for key in row[each].split(",")]
                terms = ",".join(filter(None, keys))
                key = row[form.id_column]
                yield Class(key, _status(row), title, school, terms, *dates.of(row), row.line)

        optional = ("status", *_SCHOOL_COLUMNS, *_TERM_COLUMNS, *_TERM_DATES)
        return self._read(
            form.classes, Class, (form.id_column, form.name_column), optional, rows_of
        )

    def _people(self, file: str) -> File[Person]:
        key_column, id_column = self.form.id_column, self.id_column
        details = [id_column if word(each) == word(id_column) else each for each in _DETAILS]

        def rows_of(table: Table) -> Iterator[Person]:
            for row in table:
                if key := row[key_column]:
                    truth = is_enabled(row["enabledUser"])
                    enabled = shorten(row["enabledUser"]) if truth is None else str(truth).lower()
                    who = _details([row[each] for each in details]) if id_column else ""
                    name = row[id_column or key_column]
                    yield Person(key, _status(row), name, word(row["role"]), enabled, who, row.line)

        required: tuple[str, ...] = (key_column,)
        optional: tuple[str, ...] = ("status", "enabledUser", "role")
        if id_column:
            required += (id_column,)
            optional += tuple(each for each in details if each != id_column)
        return self._read(file, Person, required, optional, rows_of, is_needed=bool(id_column))

    def _members(self, members: Members) -> File[Enrollment]:
        files, stamps = self.files, list[bool]()

        def rows_of(table: Table) -> Iterator[Enrollment]:
            dates = Dates(table, "beginDate", "endDate")
            for row in table:
                stamps.append(bool(row["dateLastModified"]))
                yield Enrollment(
                    row["sourcedId"] and _digest(row["sourcedId"]), _status(row),
                    row[members.class_column], row[members.person_column],
                    members.role or row["role"], *dates.of(row), row.line,
                )  # fmt: skip

        columns = (members.class_column, members.person_column)
        optional = ("status", "beginDate", "endDate", "dateLastModified", "sourcedId")
        required = columns if members.role else (*columns, "role")
        file = self._read(members.file, Enrollment, required, optional, rows_of)
        if stamps and all(stamps) and not (file.is_delta or members.file in files.modes):
            hint = "each row has a dateLastModified; if these are changes, add --delta"
            file.notes.append(f"{file.name}: {hint}")
        return file


def _terms(table: Table) -> Iterator[Term]:
    dates = Dates(table, "startDate", "endDate")
    for row in table:
        yield Term(row["sourcedId"], _status(row), *dates.of(row), row.line)


def _status(row: Row) -> str:
    return status if (status := word(row["status"])) in (DELETED, INACTIVE) else ""


def _details(cells: list[str]) -> str:
    """Namesakes have different addresses, and siblings with one address different names."""
    has_given_name = any(cells[:2])
    return _digest("\n".join(cells)) if has_given_name and any("@" in at for at in cells) else ""


def _digest(text: str) -> str:
    return b64encode(sha256(text.encode()).digest()[:DIGEST_BYTES]).decode()

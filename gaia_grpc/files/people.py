"""Finds people and their names in an export, or in a table as people save it.

Its errors and notes go to a log, so they have counts and line numbers, and no text of the file.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from gaia_grpc.files.exports import DELETED, INACTIVE, ONE_ROSTER, SECTIONS, Files, word
from gaia_grpc.files.rows import CellError, Row, checked_id
from gaia_grpc.files.sources import find_sources
from gaia_grpc.files.tables import Table

ADDRESSES: Final = ("email", "Secondary Email", "username")
_GIVEN: Final = ("preferredGivenName", "preferredFirstName", "givenName", "First Name")
_FAMILY: Final = ("preferredFamilyName", "preferredLastName", "familyName", "Last Name")
_COLUMNS: Final = (*_GIVEN, *_FAMILY, *ADDRESSES, "status", "enabledUser")
_SPELLINGS: Final = {
    "whole": ("name", "Full Name", "Student Name", "Nombre completo", "Nombre", "Nom"),
    "givenName": ("givenName", "Forename", "Rufname", "Vorname", "Nombres", "Prénom"),
    "familyName": (
        "familyName", "Surname", "Nachname", "Familienname", "Apellidos", "Apellido",
        "Nom de famille",
    ),
}  # fmt: skip
"""Columns of a table. `whole` may also hold just the part that has no column of its own."""
_ANY_NAME: Final = (*(each for names in _SPELLINGS.values() for each in names), *_GIVEN, *_FAMILY)


class Person(NamedTuple):
    file: str
    """`student`, `teacher` or `users` in an export; empty in a table."""
    place: str
    """File and line, for a note."""
    id: str
    given: str
    family: str
    whole: str
    row: Row


def find_people(path: Path, id_column: str, notes: list[str]) -> Iterator[Person]:
    """Yields those who have not left, and adds to `notes` what may not be read as meant.

    Raises `InvalidArgumentError` and OSError.
    """
    for file, table, key in _tables(path, id_column, notes):
        has_name = has_two_words = False
        for row in table:
            try:
                person_id = checked_id(row[key], "id")
            except CellError as error:
                table.counts.skip(row.line, error.reason)
                continue
            if word(row["status"]) in (DELETED, INACTIVE):
                continue
            parts = _first(row, _GIVEN), _first(row, _FAMILY), row.get("whole", "")
            name = " ".join(parts)
            has_name = has_name or bool(name.strip())
            has_two_words = has_two_words or "," in name or len(name.split()) > 1
            yield Person(file, f"{table.name}, line {row.line:,}", person_id, *parts, row)
        notes += table.warnings()
        if not has_name:
            notes.append(f"{table.name} has no names")
        elif not file and not has_two_words and table.other_columns:
            notes.append(
                f"{table.name}: each name is one word; if another column has the rest, call it "
                "First Name or Last Name"
            )


def _tables(path: Path, id_column: str, notes: list[str]) -> Iterator[tuple[str, Table, str]]:
    """Yields each table with its file in the export and its column of ids."""
    sources = find_sources(path)
    if len(sources) == 1:
        ids = (id_column,) if id_column else (ONE_ROSTER.id_column, SECTIONS.id_column)
        spellings = {**_SPELLINGS, "id": ("id", *ids), "name": _ANY_NAME, "ids": (id_column,)}
        optional = ("whole", *_COLUMNS, *(["ids"] if id_column else []))
        tables = Table.of_each_sheet(sources[0].as_private(), ("id", "name"), optional, spellings)
        for table in tables:
            if "ids" in table.columns and table.place_of("ids") != table.place_of("id"):
                notes.append(f"{table.name}: its column id is read, not {id_column}")
            yield "", table, "id"
        return
    files = Files(path, delta=False, private=True)
    form = files.format()
    key = id_column or form.id_column
    for file in [each for each in form.people if files.find(each)] or form.people:
        others = [each for each in _COLUMNS if word(each) != word(key)]
        spelling = next((each for each in _COLUMNS if each not in others), key)
        if files.is_delta(file):
            notes.append(f"{path} has changes only, so most names are missing: give a full export")
        yield file, files.table(file, (spelling,), others), spelling


def _first(row: Row, columns: Sequence[str]) -> str:
    return next((row[each] for each in columns if row[each]), "")

"""The people of an export: the ids that apps send for them, and who has left."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field

from gaia_grpc.files.exports import (
    DELETED,
    INACTIVE,
    STUDENT,
    TEACHER,
    Files,
    Format,
    word,
)
from gaia_grpc.files.rows import MAX_EXAMPLES, CellError, Row, checked_id, shorten
from gaia_grpc.files.tables import Table


@dataclass(slots=True)
class _Person:
    """All rows with one key."""

    ids: set[str] = field(default_factory=set)
    roles: set[str] = field(default_factory=set)
    """The roles that the person may still have."""


class People:
    """Finds people by the key that enrollments name."""

    def __init__(self, files: Files, form: Format, id_column: str) -> None:
        """`id_column` has the ids that apps send; if empty, they send the key."""
        self._files = files
        self._key_column = form.id_column
        self._id_column = id_column
        self._people: dict[tuple[str, str], _Person] = {}
        """By file and key: students and teachers with files of their own may share a key."""
        self._places: dict[str, list[tuple[str, int]]] = {}
        """By id: file and line of the people who have it and are not deleted."""
        for file in form.people:
            table = None if files.is_unchanged(file) else self._open(file)
            if table is not None:
                for row in table:
                    self._add(file, row)
                # A row that is lost here shows in the enrollments that need it.
                files.notes += table.warnings()
        self._note_shared_ids()

    def _open(self, file: str) -> Table | None:
        optional = ("status", "enabledUser")
        if self._id_column:
            return self._files.table(file, (self._key_column, self._id_column), optional)
        return self._files.optional_table(file, (self._key_column,), optional)

    def _add(self, file: str, row: Row) -> None:
        if not row[self._key_column]:
            return
        person = self._people.setdefault((file, row[self._key_column]), _Person())
        name = row[self._id_column or self._key_column]
        with suppress(CellError):
            name = checked_id(name, "")
        if name:
            person.ids.add(name)
        if word(row["status"]) in (DELETED, INACTIVE):
            return
        if name:
            self._places.setdefault(name, []).append((file, row.line))
        # A disabled account gives no access. A student without one still sits in the class.
        disabled = word(row["enabledUser"]) == "false"
        person.roles.update([STUDENT] if disabled else [STUDENT, TEACHER])

    def _note_shared_ids(self) -> None:
        shared = [(name, places) for name, places in self._places.items() if len(places) > 1]
        for name, places in shared[:MAX_EXAMPLES]:
            lines = ", ".join(f"{file}.csv line {line:,}" for file, line in places[:MAX_EXAMPLES])
            self._files.notes.append(
                f"{len(places):,} people have the id {shorten(name)} and count as one ({lines})"
            )
        if more := len(shared[MAX_EXAMPLES:]):
            self._files.notes.append(f"further ids that several people have: {more:,}")

    def has_left(self, file: str, key: str, role: str) -> bool:
        """Returns whether a person is deleted, or is a teacher and disabled."""
        person = self._people.get((file, key))
        return person is not None and role not in person.roles

    def id_of(self, file: str, key: str, column: str) -> str:
        """Returns the id of the person whom a column names. Raises `CellError`."""
        if not self._id_column:
            return checked_id(key, column)
        ids = self._people.get((file, key), _Person()).ids
        if len(ids) != 1:
            how_many = "more than one" if ids else "no"
            raise CellError(f"the person has {how_many} {self._id_column}", key)
        return checked_id(next(iter(ids)), self._id_column)

    def leaving(self) -> set[tuple[str, str]]:
        """Returns the roles and ids of those who have left, unless somebody else has the id now."""
        named: set[tuple[str, str]] = set()
        staying: set[tuple[str, str]] = set()
        for (file, key), person in self._people.items():
            named.update((role, name) for role in (STUDENT, TEACHER) for name in person.ids)
            staying.update((role, name) for role in person.roles for name in person.ids)
            if not person.roles and not person.ids:
                self._files.defects.append(
                    f"{file}.csv: {shorten(key)} is deleted, but has no {self._id_column}"
                )
        return named - staying

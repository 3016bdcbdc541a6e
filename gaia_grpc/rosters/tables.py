"""Lays an export over the rows that the cluster keeps of earlier ones, so each table is complete.

A bulk file replaces its table, a delta replaces the rows with its ids, and an absent file changes
nothing. A deleted row needs only its id.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any, Final

from gaia.classroom.v1.classroom_pb2 import KeptExport

from gaia_grpc.common.packed_rows import unpack
from gaia_grpc.files.exports import DELETED
from gaia_grpc.files.rows import RowCounts
from gaia_grpc.rosters.rows import AnyRow, Contents, Enrollment, File

_CONFLICT: Final = "in conflict with the last export"


class Tables:
    """The tables of a school after an export."""

    def __init__(self, contents: Contents, kept: KeptExport) -> None:
        self._contents = contents
        self._kept: dict[str, list[Sequence[str]]] = {each.name: [] for each in kept.files}
        tables = [self._kept[each.name] for each in kept.files]
        for rows in kept.rows:
            for file, cells in unpack(kept, rows):
                tables[file].append(cells)
        self._unusable = contents.form.people if kept.id_column != contents.id_column else ()
        """Tables whose rows have the ids of another column."""
        self.lacking: list[str] = []
        """The files with changes to a table that the cluster does not have."""
        self.classes = self._over_kept(contents.classes, is_needed=True)
        self.terms = self._over_kept(contents.terms, is_needed=False)
        self.members = [self._over_kept(each, is_needed=True) for each in contents.members]
        self.people = [
            self._over_kept(each, is_needed=bool(contents.id_column) or self.had(each))
            for each in contents.people
        ]

    def had(self, file: File[Any]) -> bool:
        """Returns whether the cluster has kept such a table."""
        return file.key in self._kept

    def kept[R: AnyRow](self, file: File[R]) -> list[R]:
        """Returns the rows that the table had before the export."""
        kind: Any = file.kind
        rows = () if file.key in self._unusable else self._kept.get(file.key, ())
        return [kind(*cells) for cells in rows]

    def _over_kept[R: AnyRow](self, file: File[R], *, is_needed: bool) -> File[R]:
        if not file.is_delta:
            return file
        if not self.had(file) or file.key in self._unusable:
            if is_needed or (file.rows and self._contents.files.is_delta(file.key)):
                self.lacking.append(f"{file.key}.csv")
            return file
        old: list[Any] = self.kept(file)
        new: list[Any] = file.rows or []
        counts = RowCounts()
        is_members = file.kind is Enrollment
        rows: list[Any] = _enrollments(old, new, counts) if is_members else _by_key(old, new)
        lost = [*file.lost, *(f"{file.name}: {text}" for text in counts.texts(_CONFLICT))]
        return replace(file, rows=rows, failure="", is_whole=True, lost=lost)


def _by_key[R: AnyRow](old: list[R], new: list[R]) -> list[R]:
    known = {row.key: row for row in old}
    changed = [_completed(row, known.get(row.key)) for row in new]
    named = {row.key for row in new}
    return [*changed, *(row for row in old if row.key not in named)]


def _completed(row: Any, known: Any) -> Any:
    """Fills the empty cells of a deleted row with those that it had."""
    if row.status != DELETED or known is None:
        return row
    return row._make(new or old for new, old in zip(row, known, strict=True))


def _enrollments(
    old: list[Enrollment], new: list[Enrollment], conflicts: RowCounts
) -> list[Enrollment]:
    """Some systems number the rows of each file anew. Their ids would replace unrelated rows."""
    by_key, by_member = defaultdict(list), defaultdict(list)
    for row in old:
        by_key[row.key].append(row)
        by_member[row.classroom, row.person].append(row)
    named = {row.key for row in new}
    replaced: set[Enrollment] = set()
    changed = []
    for row in new:
        of_member = by_member[row.classroom, row.person]
        # Without an id on either side, a row stands for all enrollments of its member.
        own = [at for at in of_member if not row.key or at.key in ("", row.key)]
        if not own and row.key and (others := by_key[row.key]):
            own = [] if others[1:] else others
            if not own or row.person not in ("", own[0].person):
                conflicts.skip(row.line, "its id was that of another person's enrollment")
        elif not own and (own := _ended_by(row, [at for at in of_member if at.key not in named])):
            conflicts.skip(row.line, "it ends an enrollment under another id")
        replaced.update(own)
        changed.append(_completed(row, own[0] if own else None)._replace(key=row.key))
    return [*changed, *(row for row in old if row not in replaced)]


def _ended_by(row: Enrollment, others: Iterable[Enrollment]) -> list[Enrollment]:
    """Returns the enrollments that a row with a new id seems to end."""
    alike = [at for at in others if not at.status and row.role in ("", at.role)]
    if row.status:
        return alike
    return [at for at in alike if at.begin == row.begin and row.end and not at.end]

"""The last known rows of each school's export, to which an import applies the next delta.

An import replaces an export as a whole, and only the version that it has read. So neither another
import nor a student's deletion is ever undone by an import that began before it.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import batched
from typing import Final

from gaia.classroom.v1 import classroom_pb2
from gaia.classroom.v1.classroom_pb2 import KeptExport, PackedRows
from gaia.classroom.v1.student_data_pb2 import ImportedRow
from gaia.command.v1 import query_pb2

from gaia_grpc.common.packed_rows import unpack
from gaia_grpc.common.roster_limits import MAX_KEPT_BYTES
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import KEPT_EXPORTS_LEVEL
from gaia_grpc.state.base.context import Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part, Section

PIECE_STUDENTS: Final = 500
"""Of one record in a snapshot."""
RECORD_BYTES: Final = 4_096
"""Each export counts this much besides its rows, which also bounds their number."""


@dataclass(slots=True)
class _Export:
    head: KeptExport
    """Without its rows."""
    rows: dict[str, bytes]
    """Student -> `PackedRows`, in the order in which the import has sent them."""
    size: int

    @classmethod
    def of(cls, given: KeptExport, version: int) -> _Export:
        head = KeptExport(
            school_id=given.school_id, source=given.source, version=version,
            classroom_ids=given.classroom_ids, id_column=given.id_column, files=given.files,
            texts=given.texts,
        )  # fmt: skip
        made = cls(head, {}, RECORD_BYTES + sum(map(len, (*head.texts, *head.classroom_ids))))
        made.add(given.rows)
        return made

    def add(self, rows: Sequence[PackedRows]) -> None:
        for each in rows:
            self.remove(each.person_id)
            data = self.rows[each.person_id] = each.SerializeToString(deterministic=True)
            self.size += len(data)

    def remove(self, student_id: str) -> None:
        self.size -= len(self.rows.pop(student_id, b""))


class Exports:
    """Handles the exports of ImportClassrooms and GetKeptExports for the table of classrooms."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._records: dict[tuple[str, str], _Export] = {}
        """By school and source."""
        self.queries: Mapping[str, QueryHandler] = {"get_kept_exports": self.get}
        self.parts: Sequence[Part] = (Section("kept_export", self._freeze, self._load),)

    def refuses(self, given: Sequence[KeptExport]) -> bool:
        """Returns whether one of these has changed since the caller has read it."""
        if self._context.feature_level < KEPT_EXPORTS_LEVEL:
            return False
        known = [self._records.get((each.school_id, each.source)) for each in given]
        return [at.head.version if at else 0 for at in known] != [at.version for at in given]

    def put(self, given: Sequence[KeptExport]) -> None:
        """Replaces and deletes exports. Raises `Refused` before it changes any."""
        if not given or self._context.feature_level < KEPT_EXPORTS_LEVEL:
            return
        named = self._context.school_id
        if named and any(each.school_id not in ("", named) for each in given):
            raise refusal.invalid("exports", "an export is that of another school")
        if self.refuses(given):
            raise refusal.refused(
                refusal.FAILED_PRECONDITION,
                "CLASSROOM_CHANGED",
                "the kept export has changed since it was read",
            )
        made = {(at.school_id, at.source): _Export.of(at, self._context.index) for at in given}
        after = {key: at for key, at in (self._records | made).items() if at.head.files}
        if sum([each.size for each in after.values()]) > MAX_KEPT_BYTES:
            raise refusal.refused(
                refusal.RESOURCE_EXHAUSTED,
                "TOO_MANY_ROWS",
                f"the rows of all schools' exports would have more than {MAX_KEPT_BYTES >> 20} "
                "MiB: export fewer past terms, or move a school to another cell",
            )
        self._records = after

    def get(self, body: classroom_pb2.GetKeptExportsRequest, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        result = query_pb2.QueryResult(get_kept_exports=classroom_pb2.GetKeptExportsResponse())
        for key in sorted(key for key, at in self._records.items() if self._reaches(at)):
            record, export = self._records[key], result.get_kept_exports.exports.add()
            head = record.head
            if key == (body.school_id, body.source):
                export.CopyFrom(head)
                export.rows.extend(map(PackedRows.FromString, record.rows.values()))
            else:
                export.school_id, export.source, export.version = *key, head.version
                export.classroom_ids.extend(head.classroom_ids)
        return result

    def not_imported(self, classroom_ids: Sequence[str]) -> tuple[str, ...]:
        """Returns those of the classrooms that no export has, sorted."""
        left = set(classroom_ids)
        for record in self._records.values() if left else ():
            left.difference_update(record.head.classroom_ids)
        return tuple(sorted(left))

    def schools_with(self, student_id: str) -> list[str]:
        """Returns the schools in reach whose exports name a student."""
        return [each.head.school_id for each in self._with(student_id)]

    def of_student(self, student_id: str) -> Iterator[ImportedRow]:
        """Yields a student's rows in reach."""
        for record in self._with(student_id):
            head = record.head
            with suppress(IndexError):  # any operator may write an export
                for file, cells in unpack(head, PackedRows.FromString(record.rows[student_id])):
                    named = zip(head.files[file].columns, cells, strict=True)
                    yield ImportedRow(
                        school_id=head.school_id,
                        source=head.source,
                        file=head.files[file].name,
                        cells=[f"{column}: {text}" for column, text in named if text],
                    )

    def forget_student(self, student_id: str) -> None:
        """Deletes a student's rows in reach."""
        for record in self._with(student_id):
            record.remove(student_id)
            record.head.version = self._context.index

    def _with(self, student_id: str) -> list[_Export]:
        found = sorted(key for key, at in self._records.items() if student_id in at.rows)
        return [self._records[key] for key in found if self._reaches(self._records[key])]

    def _reaches(self, record: _Export) -> bool:
        sight = self._context.sight
        return sight is None or sight.sees_school(record.head.school_id)

    def _freeze(self) -> Iterator[bytes]:
        # Copied now and not in the generator's first step: the table may have changed by then.
        records = [self._records[key] for key in sorted(self._records)]
        return _encode(
            [(at.head.SerializeToString(deterministic=True), [*at.rows.values()]) for at in records]
        )

    def _load(self, data: bytes) -> None:
        stored = KeptExport.FromString(data)
        if stored.files:
            self._records[stored.school_id, stored.source] = _Export.of(stored, stored.version)
        elif self._records:
            next(reversed(self._records.values())).add(stored.rows)
        else:
            raise ValueError("rows of no export")


def _encode(records: Sequence[tuple[bytes, Sequence[bytes]]]) -> Iterator[bytes]:
    for head, rows in records:
        yield head
        for some in batched(rows, PIECE_STUDENTS, strict=False):
            piece = KeptExport(rows=map(PackedRows.FromString, some))
            yield piece.SerializeToString(deterministic=True)

"""One lesson: the rows of its students in one string of bytes.

While they change, they are kept one by one. That is a cache and no state: no answer and no snapshot
shows which rows are packed.
"""

import sys
from bisect import bisect_left
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from gaia_grpc.state.history import varints
from gaia_grpc.state.lessons.row import Row

MAX_STUDENTS: Final = 2_000
OWN_RECORDS: Final = 5
"""A lesson itself takes as much memory as this many rows."""


@dataclass(slots=True, eq=False)
class Lesson:
    """`start_ms` and `last_ms` are the earliest and latest time of its rows."""

    start_ms: int
    last_ms: int
    ended_ms: int = 0
    """Time at which a teacher ended it; 0 if none did."""
    incomplete: bool = False
    students: tuple[str, ...] = ()
    """Sorted. The strings are interned, so that all lessons of a student share one."""
    packed: bytes = b""
    """Size and bytes of each student's row."""
    unpacked: dict[str, Row | bytes] | None = None
    """Takes the place of `packed` while rows change."""
    lone: bool = False
    """It is lone work, and no lesson so far; see lone_work.py."""
    at_home: tuple[str, ...] = ()
    """In lone work, the students whose latest work was at home; sorted."""

    @property
    def records(self) -> int:
        """Its share of `lesson.max_records`."""
        return len(self.students) + OWN_RECORDS

    def place_of(self, student_id: str) -> int | None:
        """Returns a student's position, or None if the lesson has no such row."""
        place = bisect_left(self.students, student_id)
        return place if self.students[place : place + 1] == (student_id,) else None

    def row_to_change(self, student_id: str) -> Row | None:
        """Returns a student's row, which the caller may change until the next `pack`."""
        row = (self.unpacked or self._unpack()).get(student_id)
        if isinstance(row, bytes):
            row = self._unpack()[student_id] = Row.unpack(row)
        return row

    def add(self, student_id: str, time_ms: int) -> Row:
        """Adds the row of a new student, for the caller to change."""
        row = self._unpack()[student_id] = Row(time_ms, time_ms)
        place = bisect_left(self.students, student_id)
        self.students = (*self.students[:place], sys.intern(student_id), *self.students[place:])
        self.last_ms = max(self.last_ms, time_ms)
        return row

    def set_at_home(self, student_id: str, at_home: bool) -> None:
        if at_home != (student_id in self.at_home):
            self.at_home = tuple(sorted({*self.at_home} ^ {sys.intern(student_id)}))

    def remove(self, place: int) -> None:
        """Removes a row, and its traces in the lesson's times."""
        self.set_at_home(self.students[place], False)
        del self._unpack()[self.students[place]]
        self.students = self.students[:place] + self.students[place + 1 :]
        if rows := self.rows(range(len(self.students))):
            self.start_ms = min([row.first_ms for row in rows])
            self.last_ms = max([row.last_ms for row in rows])
        self.pack()

    def rows(self, places: Iterable[int]) -> list[Row]:
        """Returns the rows at these positions, for reading."""
        pieces = self._pieces()
        found = [pieces[place] for place in places]
        return [Row.unpack(each) if isinstance(each, bytes) else each for each in found]

    def pack(self) -> None:
        """Packs all rows."""
        if self.unpacked is None:
            return
        joined = bytearray()
        for piece in self._pieces():
            packed = piece if isinstance(piece, bytes) else piece.pack()
            varints.append(joined, len(packed))
            joined += packed
        self.packed, self.unpacked = bytes(joined), None

    def packed_copy(self) -> Lesson:
        """Returns a copy that later changes do not reach."""
        copied = Lesson(
            self.start_ms, self.last_ms, self.ended_ms, self.incomplete, self.students, self.packed,
            self.unpacked, self.lone, self.at_home,
        )  # fmt: skip
        copied.pack()
        return copied

    def _pieces(self) -> list[Row | bytes]:
        if self.unpacked is not None:
            return [self.unpacked[each] for each in self.students]
        reader = varints.Reader(self.packed)
        return [reader.take_bytes(reader.take()) for _ in self.students]

    def _unpack(self) -> dict[str, Row | bytes]:
        if self.unpacked is None:
            self.unpacked, self.packed = dict(zip(self.students, self._pieces(), strict=True)), b""
        return self.unpacked

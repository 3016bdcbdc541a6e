"""The lessons of all classrooms: their retention, their limit, deletion and snapshots."""

import sys
from bisect import bisect_left, insort
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from gaia.command.v1 import lesson_record_pb2

from gaia_grpc.state.base.commands import TERM_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.base.snapshot_copies import Copies
from gaia_grpc.state.lessons.book import START, Book
from gaia_grpc.state.lessons.lesson import MAX_STUDENTS, Lesson
from gaia_grpc.state.lessons.row import Row

RECORDS_AT_ONCE: Final = 20_000
"""Expired records that one command drops: about 5 ms."""
PACKED_AT_ONCE: Final = 1_000
"""Rows that one command packs: about 5 ms."""
PACK_AFTER_MS: Final = 300_000
PIECE_RECORDS: Final = 1_000
"""Records of lessons in one record of a snapshot: about 0.3 ms."""
SEVERAL_SCHOOLS: Final = "\n"
"""Stands for the school of lessons that no single school may see; no id can hold it."""


def retention_ms(context: Context) -> int:
    """Returns how long records of lessons are kept; 0 if none are made."""
    if context.feature_level < TERM_LEVEL:
        return 0
    return context.settings.milliseconds("lesson.retention")


def is_expired(context: Context, time_ms: int, now_ms: int) -> bool:
    """Returns whether a record of this time has outlived `lesson.retention`."""
    kept_ms = retention_ms(context)
    return not kept_ms or now_ms - time_ms - context.calendar.spared_ms(time_ms) >= kept_ms


class LessonStore:
    """One book for each classroom that has lessons."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self.books: dict[str, Book] = {}
        self.records = 0
        """Counts towards `lesson.max_records`."""
        self.dropped_through_ms = 0
        """Start of the newest lesson that this limit has cost."""
        self._oldest: list[tuple[int, str]] = []
        """Start of each book's first lesson, and its classroom; sorted."""
        self._by_student: dict[str, dict[str, int]] = {}
        """Student -> classroom -> number of lessons."""
        self._unpacked: deque[tuple[int, Lesson]] = deque()
        """Lessons with unpacked rows, each with the time at which they are packed."""
        self.copies: Copies[Book] = Copies(Book.copy, _encode)
        """Call `changing` with a book before each change of it or of its lessons."""
        self.parts: Sequence[Part] = (
            Section("lessons", self._freeze, self._load, thaw=self.copies.thaw),
            Section("dropped_lessons", self._freeze_dropped, self._load_dropped),
        )

    def books_with(self, student_id: str) -> list[Book]:
        """Returns the books that have rows of a student, by classroom."""
        return [self.books[each] for each in sorted(self._by_student.get(student_id, ()))]

    # --- changes

    def begin(self, classroom_id: str, time_ms: int, *, lone: bool) -> tuple[Book, Lesson]:
        """Adds a lesson; the caller adds its first row."""
        lesson = Lesson(time_ms, time_ms, lone=lone)
        return self._insert(classroom_id, lesson), lesson

    def _insert(self, classroom_id: str, lesson: Lesson) -> Book:
        book = self.books.get(classroom_id)
        if book is None:
            book = self.books[classroom_id] = Book(classroom_id)
            self.copies.added(book)
        else:
            self.copies.changing(book)
            self._unlist(book)
        insort(book.lessons, lesson, key=START)
        self._list(book)
        self.records += lesson.records
        for student_id in lesson.students:
            self._count(student_id, classroom_id, 1)
        return book

    def begin_earlier(self, book: Book, lesson: Lesson, time_ms: int) -> None:
        """Moves the start of a lesson back."""
        self.copies.changing(book)
        self._unlist(book)
        lesson.start_ms = time_ms
        self._list(book)

    def row(self, book: Book, lesson: Lesson, student_id: str, time_ms: int = -1) -> Row | None:
        """Returns a row to change. With a time, a missing one is added if the lesson has room."""
        self.copies.changing(book)
        if lesson.unpacked is None:
            now_ms = self._context.now_ms
            if now_ms - lesson.last_ms < PACK_AFTER_MS:
                self._unpacked.append((now_ms + PACK_AFTER_MS, lesson))
            else:
                self._unpacked.appendleft((now_ms, lesson))
        row = lesson.row_to_change(student_id)
        if row is None and time_ms >= 0:
            if len(lesson.students) >= MAX_STUDENTS:
                lesson.incomplete = True
                return None
            row = lesson.add(student_id, time_ms)
            self.records += 1
            self._count(student_id, book.classroom_id, 1)
        return row

    def tidy(self) -> None:
        """Drops the oldest lessons beyond the limit, and packs rows that were unpacked for long."""
        context = self._context
        most = context.settings.integer("lesson.max_records")
        # A command adds far fewer records, so only a lowered limit takes several commands.
        floor = self.records - 10 * RECORDS_AT_ONCE
        while self.records > max(most, floor):
            self.dropped_through_ms = max(self.dropped_through_ms, self._oldest[0][0])
            self._drop_oldest()
        left = PACKED_AT_ONCE
        while left > 0 and self._unpacked and self._unpacked[0][0] <= context.now_ms:
            _, lesson = self._unpacked.popleft()
            left -= len(lesson.unpacked or ())
            lesson.pack()

    def erase_expired(self) -> None:
        """Drops some lessons that have outlived their retention."""
        context, floor = self._context, self.records - RECORDS_AT_ONCE
        while self.records > max(floor, 0):
            if not is_expired(context, self._oldest[0][0], context.now_ms):
                break
            self._drop_oldest()
        self.tidy()

    def _drop_oldest(self) -> None:
        book = self.books[self._oldest[0][1]]
        self.copies.changing(book)
        self._unlist(book)
        lesson = book.lessons.pop(0)
        self._list(book)
        self.records -= lesson.records
        for student_id in lesson.students:
            self._count(student_id, book.classroom_id, -1)

    def forget_student(self, student_id: str) -> int:
        """Removes a student's rows, and lessons that had no others; returns how many rows."""
        count = 0
        for book in self.books_with(student_id):
            self.copies.changing(book)
            self._unlist(book)
            for lesson in book.lessons:
                place = lesson.place_of(student_id)
                if place is not None and book.shows(lesson, self._context.sight):
                    lesson.remove(place)
                    self._count(student_id, book.classroom_id, -1)
                    count += 1
                    self.records -= 1 if lesson.students else 1 + lesson.records
            book.lessons = [lesson for lesson in book.lessons if lesson.students]
            self._list(book)
        return count

    def retire(self, schools: Mapping[str, str]) -> None:
        """Ends the lessons of deleted classrooms, and keeps them from later teachers.

        `schools` has the school of each classroom.
        """
        for classroom_id, school_id in schools.items():
            if (book := self.books.get(classroom_id)) is not None:
                self.copies.changing(book)
                has_older = book.lessons[0].start_ms <= book.deleted_ms
                is_mixed = has_older and book.deleted_school_id not in ("", school_id)
                book.deleted_school_id = SEVERAL_SCHOOLS if is_mixed else school_id
                book.deleted_ms = self._context.now_ms

    def break_off(self) -> None:
        """Ends all running lessons."""
        for book in self.books.values():
            self.copies.changing(book)
            book.break_ms = self._context.now_ms

    def _unlist(self, book: Book) -> None:
        del self._oldest[bisect_left(self._oldest, (book.lessons[0].start_ms, book.classroom_id))]

    def _list(self, book: Book) -> None:
        if book.lessons:
            insort(self._oldest, (book.lessons[0].start_ms, book.classroom_id))
        else:
            del self.books[book.classroom_id]

    def _count(self, student_id: str, classroom_id: str, change: int) -> None:
        counts = self._by_student.setdefault(student_id, {})
        counts[classroom_id] = counts.get(classroom_id, 0) + change
        if not counts[classroom_id]:
            del counts[classroom_id]
            if not counts:
                del self._by_student[student_id]

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        # Metrics may name any classroom, so only `lesson.max_records` bounds the number of books.
        return self.copies.freeze([self.books[each] for each in sorted(self.books)])

    def _load(self, data: bytes) -> None:
        stored = lesson_record_pb2.LessonsRecord.FromString(data)
        names, classroom_id = [sys.intern(each) for each in stored.student_ids], stored.classroom_id
        for each in stored.lessons:
            students = tuple([names[place] for place in each.students])
            lesson = Lesson(
                each.start_ms, each.last_ms, each.ended_ms, each.incomplete, students, each.rows
            )
            lesson.lone = each.lone
            lesson.at_home = tuple([names[place] for place in each.at_home])
            book = self._insert(classroom_id, lesson)
            book.deleted_ms, book.break_ms = stored.deleted_ms, stored.break_ms
            book.deleted_school_id = stored.deleted_school_id

    def _freeze_dropped(self) -> Iterator[bytes]:
        stored = lesson_record_pb2.DroppedLessons(through_ms=self.dropped_through_ms)
        return iter([stored.SerializeToString(deterministic=True)] if stored.through_ms else ())

    def _load_dropped(self, data: bytes) -> None:
        self.dropped_through_ms = lesson_record_pb2.DroppedLessons.FromString(data).through_ms


def _encode(book: Book) -> Iterator[bytes]:
    """Yields a book in pieces, each with the ids of its students once."""
    waiting = deque(book.lessons)
    while waiting:
        stored = lesson_record_pb2.LessonsRecord(
            classroom_id=book.classroom_id,
            deleted_ms=book.deleted_ms,
            break_ms=book.break_ms,
            deleted_school_id=book.deleted_school_id,
        )
        places: dict[str, int] = {}
        room = PIECE_RECORDS
        while waiting and room > 0:
            lesson = waiting.popleft()
            room -= lesson.records
            stored.lessons.add(
                start_ms=lesson.start_ms,
                last_ms=lesson.last_ms,
                ended_ms=lesson.ended_ms,
                incomplete=lesson.incomplete,
                students=[places.setdefault(each, len(places)) for each in lesson.students],
                rows=lesson.packed,
                lone=lesson.lone,
                at_home=[places[each] for each in lesson.at_home],
            )
        stored.student_ids.extend(places)
        yield stored.SerializeToString(deterministic=True)

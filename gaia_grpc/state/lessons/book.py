"""The lessons of one classroom, and to which of them a time belongs.

Late metrics may lengthen a lesson. Those that fall into none create a new lesson, or lone work. Two
existing lessons are never merged.
"""

from bisect import bisect_right
from dataclasses import dataclass, field
from operator import attrgetter
from typing import Final

from gaia_grpc.state.base.context import Sight
from gaia_grpc.state.lessons.lesson import Lesson

MAX_LESSON_MS: Final = 43_200_000
"""A classroom that is never silent gets a new lesson after this long."""
GRACE_MS: Final = 120_000
"""After a teacher has ended a lesson, students finish their answers. That begins no new one,
unless the teacher does: see `LessonTable.make_way`."""
START: Final = attrgetter("start_ms")


@dataclass(slots=True, eq=False)
class Book:
    """Its lessons are sorted by time and do not overlap."""

    classroom_id: str
    lessons: list[Lesson] = field(default_factory=list)
    deleted_ms: int = 0
    """Lessons that began up to this time are those of a deleted classroom with the same id."""
    break_ms: int = 0
    """No lesson goes on past this time: an outage of doubted length, or the next one, follows."""
    deleted_school_id: str = ""
    """The school of that deleted classroom."""
    snapshot: int = 0

    def copy(self) -> Book:
        lessons = [lesson.packed_copy() for lesson in self.lessons]
        return Book(
            self.classroom_id, lessons, self.deleted_ms, self.break_ms, self.deleted_school_id
        )

    def shows(self, lesson: Lesson, sight: Sight | None) -> bool:
        """Returns whether a call reaches a lesson. No teacher sees those of a deleted classroom."""
        if sight is None:
            return True
        if lesson.start_ms > self.deleted_ms:
            return sight.sees(self.classroom_id, "")
        return not sight.teacher_id and sight.sees_school(self.deleted_school_id)

    def begun_by(self, time_ms: int) -> int:
        """Returns how many lessons began up to a time."""
        return bisect_right(self.lessons, time_ms, key=START)

    def last_begun(self, time_ms: int) -> Lesson | None:
        """Returns the last lesson that began up to a time."""
        count = self.begun_by(time_ms)
        return self.lessons[count - 1] if count else None

    def takes_until_ms(self, lesson: Lesson, silence_ms: int) -> int:
        """Returns the time from which metrics belong to a later lesson, if none has begun."""
        until_ms = lesson.ended_ms + GRACE_MS if lesson.ended_ms else lesson.last_ms + silence_ms
        if lesson.start_ms <= self.deleted_ms:
            until_ms = min(until_ms, self.deleted_ms + 1)
        if lesson.start_ms <= self.break_ms:
            until_ms = min(until_ms, self.break_ms + 1)
        return min(until_ms, lesson.start_ms + MAX_LESSON_MS)

    def running(self, now_ms: int, silence_ms: int) -> Lesson | None:
        """Returns the lesson that has not ended."""
        lesson = self.lessons[-1]
        is_over = lesson.ended_ms or now_ms >= self.takes_until_ms(lesson, silence_ms)
        return None if is_over else lesson

    def lesson_of(self, time_ms: int, silence_ms: int) -> Lesson | None:
        """Returns the lesson that takes a metric of this time; None if it begins a new one."""
        count = self.begun_by(time_ms)
        if count and time_ms < self.takes_until_ms(self.lessons[count - 1], silence_ms):
            return self.lessons[count - 1]
        if count == len(self.lessons):
            return None
        later = self.lessons[count]
        is_near = later.start_ms - time_ms < silence_ms and later.last_ms - time_ms < MAX_LESSON_MS
        is_apart = any(time_ms <= at < later.start_ms for at in (self.deleted_ms, self.break_ms))
        return later if is_near and not is_apart else None

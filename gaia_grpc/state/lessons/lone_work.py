"""Tells a lesson from lone work, such as homework or an answer after the bell (level 21).

Both are kept alike. Work begins as lone work, and becomes a lesson for good once enough students
work together. Those at home do not count (level 27; see joining/home.py).

A teacher's code announces a lesson, so the first work under it begins one (level 34). If that
lesson ends by silence, its students count as the class. So a pair can go on after a long talk,
while one late answer in a full class begins nothing.

A student works from her first work until `lesson.silence` after her last.
"""

from bisect import bisect_right
from collections.abc import Iterable, Sequence
from itertools import takewhile
from typing import Final

from gaia_grpc.common.roster_limits import LESSON_STAY_MS
from gaia_grpc.state.lessons.lesson import Lesson
from gaia_grpc.state.lessons.row import Row

SEVERAL: Final = 3


def students_needed(class_size: int) -> int:
    """Returns how many make a lesson: three, or half of a smaller class. Without a roster, one."""
    return max(1, min(SEVERAL, (class_size + 1) // 2))


def group_size(lessons: Sequence[Lesson], work: Lesson, code_ms: int) -> int | None:
    """Returns the size of the largest lesson since a code; None if the work is not under it."""
    if not code_ms or not code_ms <= work.last_ms < code_ms + LESSON_STAY_MS:
        return None
    since = [*takewhile(lambda at: (at.ended_ms or at.last_ms + 1) > code_ms, reversed(lessons))]
    if any(each.ended_ms for each in since):
        return None
    return max([len(each.students) for each in since if not each.lone], default=0)


def most_together(rows: Iterable[Row], silence_ms: int) -> int:
    """Returns how many worked at one time. A student counts until a silence after the last work."""
    worked = [row for row in rows if row.minutes]
    leaving_ms = sorted([row.last_ms + silence_ms for row in worked])
    coming_ms = sorted([row.first_ms for row in worked])
    there = [count - bisect_right(leaving_ms, at_ms) for count, at_ms in enumerate(coming_ms, 1)]
    return max(there, default=0)

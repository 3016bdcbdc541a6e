"""Tells a lesson from lone work, such as homework or an answer after the bell (level 21).

Both are kept alike. Work begins as lone work, and becomes a lesson for good once enough students
work together. Those at home do not count (level 27; see joining/home.py).

A student works from her first work until `lesson.silence` after her last.
"""

from bisect import bisect_right
from collections.abc import Iterable
from typing import Final

from gaia_grpc.state.lessons.row import Row

SEVERAL: Final = 3


def students_needed(class_size: int) -> int:
    """Returns how many make a lesson: three, or half of a smaller class. Without a roster, one."""
    return max(1, min(SEVERAL, (class_size + 1) // 2))


def most_together(rows: Iterable[Row], silence_ms: int) -> int:
    """Returns how many worked at one time. A student counts until a silence after the last work."""
    worked = [row for row in rows if row.minutes]
    leaving_ms = sorted([row.last_ms + silence_ms for row in worked])
    coming_ms = sorted([row.first_ms for row in worked])
    there = [count - bisect_right(leaving_ms, at_ms) for count, at_ms in enumerate(coming_ms, 1)]
    return max(there, default=0)

"""Records of lessons as rows of a table, the same for the command line and the web pages."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime, tzinfo
from math import inf
from typing import Final

from gaia.lesson.v1.lesson_pb2 import Lesson, LessonState, StudentLesson

from gaia_grpc.files.spreadsheets import Verbatim

Cells = Sequence[str | float | None]
Table = tuple[Sequence[str], list[Cells]]

LESSON_COLUMNS = (
    "start_utc", "classroom", "state", "length_minutes", "students", "right", "wrong", "hints",
    "alerts", "stuck", "visited", "waited_in_vain",
)  # fmt: skip
STUDENT_COLUMNS = (
    "start_utc", "classroom", "student", "minutes", "right", "wrong", "hints", "alerts", "stuck",
    "wait_seconds", "waited_in_vain", "visits",
)  # fmt: skip
WORDED: Final = ("stuck", "waited_in_vain", "lone_work", "visits")
"""Columns whose cells are words of GAIA, and not of a school."""


def lesson_table(lessons: Iterable[Lesson], *, with_lone_work: bool = False) -> Table:
    """Returns the columns, and one row for each lesson."""
    rows: list[Cells] = [
        (*_lesson_row(each), *[_yes(each.lone_work)] * with_lone_work) for each in lessons
    ]
    return [*LESSON_COLUMNS, *["lone_work"] * with_lone_work], rows


def student_table(
    lessons: Iterable[Lesson],
    names: Mapping[str, str] | None = None,
    zone: tzinfo | None = None,
    *,
    with_lone_work: bool = False,
    places: Mapping[str, int] | None = None,
    title: str = "",
) -> Table:
    """Returns the columns, and one row for each student in each lesson.

    With `zone` they begin with `start_local`, and with `names` with the student's `name`. With a
    `title` they end with `class`. Students with `places` come first in a lesson, in that order.
    """
    order, titled = places or {}, [title] * bool(title)
    rows: list[Cells] = []
    for lesson in lessons:
        local = [_start(lesson, zone)] if zone else []
        lone = [_yes(lesson.lone_work)] * with_lone_work
        for each in sorted(lesson.students, key=lambda at: order.get(at.student_id, inf)):
            name = [names.get(each.student_id)] if names else []
            rows.append((*name, *local, *student_row(lesson, each), *lone, *titled))
    first = ["name"] * bool(names) + ["start_local"] * bool(zone)
    last = ["lone_work"] * with_lone_work + ["class"] * bool(title)
    return [*first, *STUDENT_COLUMNS, *last], rows


def in_words(columns: Sequence[str], rows: list[Cells], words: Mapping[str, str]) -> Table:
    """Returns a table of students with a reader's words for yes, no and the kinds of visits."""
    if not words:
        return columns, rows

    def reword(column: str, cell: str | float | None) -> str | float | None:
        if column not in WORDED or not isinstance(cell, str):
            return cell
        return ", ".join([words.get(each, each) for each in cell.split()])

    return columns, [list(map(reword, columns, row, strict=False)) for row in rows]


def student_row(lesson: Lesson, student: StudentLesson) -> Cells:
    """Returns the cells of `STUDENT_COLUMNS`."""
    return (
        _start(lesson), lesson.classroom_id, student.student_id, student.minutes, student.right,
        student.wrong, student.hints, len(student.alerts), _yes(student.stuck),
        round(student.wait_ms / 1_000) if student.HasField("wait_ms") else None,
        _yes(student.not_reached),
        " ".join(visit.kind for visit in student.visits) or None,
    )  # fmt: skip


def state_text(lesson: Lesson) -> str:
    """Returns `running`, `ended` or `ended by teacher`."""
    return LessonState.Name(lesson.state).removeprefix("LESSON_STATE_").lower().replace("_", " ")


def _yes(is_so: bool) -> str:
    return "yes" if is_so else "no"


def _start(lesson: Lesson, zone: tzinfo = UTC) -> str:
    moment = datetime.fromtimestamp(lesson.start_ms // 1_000, zone)
    return Verbatim(moment.replace(tzinfo=None).isoformat(" "))


def _lesson_row(lesson: Lesson) -> Cells:
    totals, minutes = lesson.totals, round((lesson.end_ms - lesson.start_ms) / 60_000)
    return (
        _start(lesson), lesson.classroom_id, state_text(lesson), minutes, totals.students,
        totals.right, totals.wrong, totals.hints, totals.alerts, totals.stuck, totals.visited,
        totals.not_reached,
    )  # fmt: skip

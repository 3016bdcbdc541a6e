"""`gaia lessons`: the records of lessons, by classroom and by student."""

import sys
import time
from collections.abc import Sequence
from datetime import UTC, datetime
from typing import Annotated, Any

import typer
from gaia.lesson.v1 import lesson_pb2
from gaia.lesson.v1.lesson_pb2 import ListLessonsResponse

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, LimitOption
from gaia_grpc.cli.output import (
    moment_text,
    print_cut_off,
    print_json,
    print_note,
    print_result,
    print_table,
)
from gaia_grpc.errors import ConfigError
from gaia_grpc.files.lesson_tables import Cells, lesson_table, state_text, student_table
from gaia_grpc.files.spreadsheets import csv_text

app = typer.Typer()

ClassroomArgument = Annotated[str, typer.Argument(metavar="CLASSROOM")]
SinceOption = Annotated[
    str | None,
    typer.Option(
        "--since", metavar="DURATION", help="Only lessons in this last period, such as 7d."
    ),
]
CsvOption = Annotated[bool, typer.Option("--csv", help="Print CSV for a spreadsheet.")]
LoneOption = Annotated[
    bool, typer.Option("--lone-work", help="Include work outside lessons, such as homework.")
]


@app.command("list")
def list_lessons(
    classroom: ClassroomArgument,
    students: Annotated[
        bool, typer.Option("--students", help="One row for each student in each lesson.")
    ] = False,
    since: SinceOption = None,
    limit: LimitOption = 10_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
    csv_output: CsvOption = False,
    lone_work: LoneOption = False,
) -> None:
    """List the lessons of a classroom, newest first."""
    check_form(json_output, csv_output)
    found = _read(
        cluster,
        limit,
        classroom_id=classroom,
        start_ms=_since_ms(since),
        totals_only=not students,
        with_lone_work=lone_work,
    )
    _print(found, json_output, csv_output, students=students, lone_work=lone_work)
    print_cut_off(found, len(found.lessons), " or --since")


@app.command("show")
def show_lesson(
    classroom: ClassroomArgument,
    at: Annotated[
        str | None,
        typer.Option(
            "--at", metavar="TIME", help="A time in the lesson, like '2026-09-01 08:30' (UTC)."
        ),
    ] = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
    csv_output: CsvOption = False,
) -> None:
    """Show the students of the current or last lesson, or of the lesson at the time --at."""
    check_form(json_output, csv_output)
    found = _read(cluster, 1, classroom_id=classroom, end_ms=_at_ms(at) if at else 0)
    found.ClearField("next_page_token")
    if found.lessons and not json_output and not csv_output:
        lesson = found.lessons[0]
        times = f"{moment_text(lesson.start_ms)} to {moment_text(lesson.end_ms)} UTC"
        print(f"{lesson.classroom_id}: {times}, {state_text(lesson)}")
    _print(found, json_output, csv_output, students=True)


@app.command("student")
def list_student(
    student: Annotated[str, typer.Argument(metavar="STUDENT")],
    classroom: Annotated[str, typer.Option("--classroom", help="Only in this classroom.")] = "",
    since: SinceOption = None,
    limit: LimitOption = 10_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
    csv_output: CsvOption = False,
    lone_work: LoneOption = False,
) -> None:
    """List the lessons of a student, newest first."""
    check_form(json_output, csv_output)
    found = _read(
        cluster,
        limit,
        student_id=student,
        classroom_id=classroom,
        start_ms=_since_ms(since),
        with_lone_work=lone_work,
    )
    _print(found, json_output, csv_output, students=True, lone_work=lone_work)
    print_cut_off(found, len(found.lessons), " or --since")


@app.command("end")
def end_lesson(
    classroom: ClassroomArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """End the running lesson of a classroom, and close its open alerts."""
    request = lesson_pb2.EndLessonRequest(classroom_id=classroom)
    answer = ask(cluster, lambda peer: peer.lessons.EndLesson, request)
    text = f"{classroom}: {'the lesson has ended' if answer.ended else 'no lesson is running'}"
    print_result(answer, json_output, text)


def check_form(json_output: bool, csv_output: bool) -> None:
    """Raises `ConfigError` if both forms are asked for."""
    if json_output and csv_output:
        raise ConfigError("choose --json or --csv")


def _since_ms(since: str | None) -> int:
    length = parse_duration("--since", since)
    return 0 if length is None else max(round(time.time() * 1_000) - length.ToMilliseconds(), 0)


def _at_ms(text: str) -> int:
    """Returns the end of the second, minute or day that a time names."""
    try:
        moment = datetime.fromisoformat(text)
    except ValueError:
        raise ConfigError(f"--at: {text!r} is no time like '2026-09-01 08:30'") from None
    moment = moment if moment.tzinfo else moment.replace(tzinfo=UTC)
    length_s = 86_400 if ":" not in text else 1 if moment.second else 60
    return max((int(moment.timestamp()) + length_s) * 1_000 - 1, 1)


def _read(cluster: str, limit: int, **selection: Any) -> ListLessonsResponse:
    request = lesson_pb2.ListLessonsRequest(**selection)
    return ask_all(cluster, lambda peer: peer.lessons.ListLessons, request, "lessons", limit)


def _print(
    found: ListLessonsResponse,
    json_output: bool,
    csv_output: bool,
    *,
    students: bool,
    lone_work: bool = False,
) -> None:
    table = student_table if students else lesson_table
    columns, rows = table(found.lessons, with_lone_work=lone_work)
    if json_output:
        print_json(found)
    else:
        print_rows(columns, rows, "no lessons", as_csv=csv_output)
    if not found.retention_ms:
        print_note("this cluster keeps no lessons: `gaia settings set lesson.retention=365d`")
    if found.dropped_through_ms:
        through = moment_text(found.dropped_through_ms)
        print_note(f"lessons up to {through} UTC were dropped early: raise lesson.max_records")
    if any(lesson.incomplete for lesson in found.lessons):
        print_note("some lessons are incomplete: they exceeded a limit (docs/reference/lessons.md)")


def print_rows(columns: Sequence[str], rows: Sequence[Cells], empty: str, *, as_csv: bool) -> None:
    """Prints a table for people, or CSV."""
    if as_csv:
        sys.stdout.buffer.write(csv_text(columns, rows).encode())
    else:
        headings = [column.replace("_", " ").upper() for column in columns]
        print_table(headings, ([cell_text(cell) for cell in row] for row in rows), empty)


def cell_text(cell: str | float | None) -> str:
    """Returns a cell for people: `-` for none, and at most two decimals."""
    if isinstance(cell, float):
        return f"{cell:.2f}".rstrip("0").rstrip(".")
    return "-" if cell is None else str(cell)

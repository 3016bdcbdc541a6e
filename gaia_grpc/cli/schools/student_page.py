"""A student's data as one HTML page for a parent: plain words, no scripts, made for printing."""

import re
from collections.abc import Iterable, Iterator, Sequence
from html import escape
from itertools import chain
from typing import Final

from gaia.access.v1.access_pb2 import AuditEvent
from gaia.alert.v1.alert_pb2 import AlertChange, Severity
from gaia.answer.v1.answer_pb2 import Outcome, Place, Result
from gaia.classroom.v1.student_data_pb2 import StudentData
from gaia.metrics.v1.metrics_pb2 import Aggregate

from gaia_grpc.cli.output import counted, enum_word, moment_text, printable, time_text
from gaia_grpc.cli.schools.answers import mark_words, proposal_text
from gaia_grpc.cli.schools.lessons import cell_text
from gaia_grpc.cli.schools.student_chats import TaskRows, readable
from gaia_grpc.files.lesson_tables import Cells, student_row

STYLE: Final = """
body { font: 11pt/1.4 system-ui, sans-serif; color: #111; background: #fff; max-width: 60rem;
  margin: 2rem auto; padding: 0 1rem }
h2 { margin: 1.6em 0 .2em; font-size: 1.2em } h2, h2 + p { break-after: avoid }
p { margin: .3em 0 } tr { break-inside: avoid }
table { border-collapse: collapse; width: 100%; font-size: 9pt; font-variant-numeric: tabular-nums }
th, td { text-align: left; vertical-align: top; padding: .2em .5em; border-bottom: 1px solid #bbb;
  overflow-wrap: break-word }
th { vertical-align: bottom; border-color: #111 } tr > :first-child { padding-left: 0 }
time { white-space: nowrap } .number { text-align: right } .table { overflow-x: auto }
.short { margin-top: 1em; padding: .6em .9em; border: 1px solid #111 }
@page { margin: 16mm; font: 9pt system-ui, sans-serif;
  @bottom-right { content: counter(page) " / " counter(pages) } }
@media print { body { margin: 0; padding: 0; max-width: none; font-size: 10pt }
  table { font-size: 8pt } .table { overflow: visible } }
"""
KINDS: Final = {
    "guidance": "explained", "encouragement": "encouraged", "help": "did it together",
    "technical_help": "fixed device", "feedback": "gave feedback", "reassign": "gave a new task",
    "referral": "called someone in",
}  # fmt: skip
"""Kinds of visits, in the words of the board."""
_TIME: Final = re.compile(r"\d{4}-\d\d-\d\d[ \d:]*")
ELSEWHERE: Final = (
    "GAIA knows the student only by this id. The school keeps names, backups, and what its "
    "learning apps store. The student's texts are in the written answers, chats and tasks. "
    "If the school lets a provider's language model read them, the provider may have a copy. "
    "The same export as JSON also has each single metric and all figures behind the alerts."
)


def page_of(data: StudentData, events: Sequence[AuditEvent], made: str) -> str:
    """Returns the whole page; `made` is the time of the export."""
    title = escape(f"Data of {data.student_id}")
    about = (
        _about_school(data),
        _about_work(data),
        _about_tasks(data),
        _about_access(data, events),
    )
    sections = "".join(chain(*about))
    return (
        '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width">'
        f"<title>{title}</title><style>{STYLE}</style></head>\n<body><main><h1>{title}</h1>"
        f"<p>Exported from GAIA on {made}. All times are UTC.</p><p>{ELSEWHERE}</p>\n"
        f"{_in_short(data)}{sections}</main></body></html>\n"
    )


def _in_short(data: StudentData) -> str:
    rows = [each for lesson in data.lessons if not lesson.lone_work for each in lesson.students]
    if not rows:
        return ""
    right, wrong = sum(each.right for each in rows), sum(each.wrong for each in rows)
    visits = counted(sum(len(each.visits) for each in rows), "visit")
    return (
        f'<p class="short"><b>In short:</b> {counted(len(rows), "lesson")} on record, with '
        f"{counted(sum(each.minutes for each in rows), 'minute')} at work, {right:,.0f} right and "
        f"{wrong:,.0f} wrong answers, and {visits} by a teacher.</p>\n"
    )


def _section(
    title: str, meaning: str, columns: str, rows: Iterable[Cells], none: str = "None."
) -> str:
    """`columns` are separated by commas."""
    found = list(rows)
    if not found:
        return f"<h2>{title}</h2><p>{none}</p>\n"
    kinds = [
        ' class="number"' * any(isinstance(cell, int | float) for cell in column)
        for column in zip(*found, strict=True)
    ]

    def line(tag: str, cells: Cells) -> str:
        pairs = zip(kinds, map(_cell, cells), strict=True)
        return f"<tr>{''.join(f'<{tag}{kind}>{text}</{tag}>' for kind, text in pairs)}</tr>\n"

    head, body = line("th", columns.split(", ")), "".join(line("td", row) for row in found)
    return (
        f'<h2>{title}</h2><p>{meaning}</p><div class="table" tabindex="0">'
        f"<table><thead>{head}</thead><tbody>\n{body}</tbody></table></div>\n"
    )


def _cell(cell: str | float | None) -> str:
    text = "<br>".join(escape(printable(line)) for line in cell_text(cell).splitlines())
    return f"<time>{text}</time>" if _TIME.fullmatch(text) else text


def _kind(kind: str) -> str:
    return KINDS.get(kind, kind)


def _app(app_name: str, timeline_id: str) -> str:
    return f"{app_name} (replay {timeline_id})" if timeline_id else app_name


def _place(place: Place) -> str:
    parts = (
        f"{'online' if place.online else 'offline'} since {moment_text(place.since_ms)}",
        place.question_id and f"at question {place.question_id}",
        "with text that is not handed in" if place.writing_question_ids else "",
    )
    return ", ".join(filter(None, parts))


def _classes(data: StudentData) -> str:
    return _section(
        "Classes", "Classes whose lists name the student.",
        "Class, Name, Seat, Name that a teacher typed, A device is signed in, Groups, "
        "A device is remembered, Last seen",
        (
            (
                each.classroom_id, each.name, each.seat + 1 if each.HasField("seat") else None,
                each.typed_name or None, "yes" if each.HasField("hold") else "no",
                ", ".join(each.group_ids) or None, "yes" if each.remembers_device else "no",
                _place(each.place) if each.HasField("place") else None,
            )
            for each in data.memberships
        ),
    )  # fmt: skip


def _about_school(data: StudentData) -> Iterator[str]:
    yield _classes(data)
    yield _section(
        "School records", "What is kept of the school's last export, to apply its next changes.",
        "Export, File, Entry",
        ((each.source or None, each.file, ", ".join(each.cells)) for each in data.imported_rows),
    )  # fmt: skip
    for title, is_lone in (("Lessons", False), ("Work outside lessons", True)):
        rows = [
            (
                *student_row(lesson, each)[:-1],
                ", ".join(_kind(one.kind) for one in each.visits) or None,
            )
            for lesson in data.lessons
            for each in lesson.students
            if lesson.lone_work == is_lone
        ]
        if rows or not is_lone:
            yield _section(
                title,
                "Stuck means that an alert asked for a teacher, or that the student did.",
                "Start, Class, Minutes at work, Right, Wrong, Hints, Alerts, Stuck, "
                "Seconds until a visit, Not reached, Visits",
                ((*row[:2], *row[3:]) for row in rows),
            )
    changes: dict[str, list[str]] = {}
    for event in data.alert_events:
        word = enum_word(AlertChange.Name, event.change, "ALERT_CHANGE").replace("_", " ")
        changes.setdefault(event.alert.alert_id, []).append(word)
    yield _section(
        "Alerts",
        "A program raises them to tell teachers who may need help. They are not marks.",
        "Time, Class, App, Severity, Reason, What happened, Note",
        (
            (
                moment_text(each.detected_at_ms), each.classroom_id,
                _app(each.app_name, each.timeline_id),
                enum_word(Severity.Name, each.severity, "SEVERITY"), each.explanation,
                ", ".join(changes.get(each.alert_id, ())), each.resolution_note,
            )
            for each in data.alerts
        ),
    )  # fmt: skip
    yield _section(
        "Help by teachers", "What teachers have noted.", "Time, Class, Teacher, Kind, Note",
        (
            (
                time_text(each.create_time), each.classroom_id, each.teacher_id, _kind(each.kind),
                each.note,
            )
            for each in data.interventions
        ),
    )  # fmt: skip


def _score_cells(result: Result) -> tuple[int | None, ...]:
    score = result.score
    return (score.right, score.out_of, score.unmarked) if result.HasField("score") else (None,) * 3


def _about_work(data: StudentData) -> Iterator[str]:
    yield _section(
        "Written answers",
        "For practice, not for grades. A program proposes a mark, with ? if it is not sure. "
        "Embedded and model are programs, and a teacher can change their marks.",
        "Time, Class, Question, Answer, Mark, Marked by, Proposal, Hint",
        (
            (
                moment_text(each.answer.submit_ms), each.answer.classroom_id, each.question,
                each.answer.text, *mark_words(each.answer.mark)[1:], proposal_text(each.answer),
                each.answer.mark.hint or None,
            )
            for each in data.answers
        ),
    )  # fmt: skip
    yield _section(
        "Results in sets",
        "They are kept longer than the written answers. For each answered question they have the "
        "outcome, and in brackets the number of tries.",
        "Class, Set, Right, Out of, Not marked, Questions",
        (
            (
                each.result.classroom_id, each.title, *_score_cells(each.result),
                ", ".join(
                    f"{enum_word(Outcome.Name, at.outcome, 'OUTCOME')} ({at.tries})"
                    for at in each.result.questions
                ) or None,
            )
            for each in data.results
        ),
    )  # fmt: skip
    yield _section(
        "Usual share of wrong answers", "Alerts take it into account.", "App, Class, Share",
        (
            (_app(each.app_name, each.timeline_id), each.classroom_id, f"{each.error_rate:.0%}")
            for each in data.usual_rates
        ),
    )  # fmt: skip
    if data.accounts:
        yield _section(
            "Accounts in other systems", "Their answers count for this student.", "App, Account",
            ((each.app_name, each.account_id) for each in data.accounts),
        )  # fmt: skip
    yield _section(
        "Recent work",
        "What the apps have reported: each kind of metric, and how often.",
        "From, To, App, Metrics",
        map(_window_row, [*(each.aggregate for each in data.history), *data.windows]),
    )
    single = sum(len(each.metrics) for each in data.metrics)
    yield (
        "<h2>Short-lived working data</h2>"
        f"<p>{counted(single, 'single metric')}; {counted(len(data.detector_inputs), 'window')} of "
        f"the same work in steps of 5 seconds; {counted(len(data.episodes), 'current episode')} of "
        f"alerts; {counted(data.remembered_events, 'fingerprint')} of answers, so that none counts "
        "twice.</p>\n"
    )


def _about_tasks(data: StudentData) -> Iterator[str]:
    tasks = TaskRows(data)
    for rows in tasks.chats():
        yield _section(
            "Chat",
            "Remembered is what the program keeps for its next reply, such as the chat so far. "
            "The messages and replies that are still stored follow it, and may repeat its end. "
            "The same export as JSON also has the input and the steps of each reply.",
            "Time, What, Text", rows,
        )  # fmt: skip
    if signals := list(tasks.signals()):
        yield _section(
            "Approvals and other signals", "A program can wait for a teacher's decision.",
            "Time, Name, Still waits, What it waits for, Answer", signals,
        )  # fmt: skip
    yield _section(
        "Tasks",
        "Other work that the school's programs do for the student, such as feedback on an essay.",
        "Time, Kind, Input, Steps, Output, Result, Error", tasks.others(),
    )  # fmt: skip
    if data.schedules:
        yield _section(
            "Repeated tasks", "They are started at set times.", "Name, Kind, Input",
            ((at.name, at.task.task_type, readable(at.task.payload)) for at in data.schedules),
        )  # fmt: skip
    if data.HasField("uncertain_tasks"):
        yield (
            "<p><b>This list may be incomplete.</b> The school's programs also keep tasks of which "
            "GAIA can't tell whose they are. Ask the school about them.</p>\n"
        )


def _window_row(window: Aggregate) -> Cells:
    return (
        moment_text(window.window_start_ms),
        moment_text(window.window_end_ms),
        _app(window.app_name, window.timeline_id),
        ", ".join(f"{each.metric_type}: {each.count}" for each in window.metrics) or None,
    )


def _about_access(data: StudentData, events: Sequence[AuditEvent]) -> Iterator[str]:
    yield _section(
        "Devices", "Programs that may send only this student's work.", "Name, Classes",
        ((each.principal_id, ", ".join(each.classroom_ids)) for each in data.principals),
    )  # fmt: skip
    days: dict[tuple[str, str], set[str]] = {}
    for event in events:
        if event.code == "OK":
            who = (time_text(event.time)[:10], event.principal_id)
            days.setdefault(who, set()).add(event.method.rpartition("/")[2])
    yield _section(
        "Recorded access to this data", "From the audit log, by day.", "Day, Who, Calls",
        ((*who, ", ".join(sorted(calls))) for who, calls in days.items()),
        none="None is recorded. Only a secure cluster has an audit log.",
    )  # fmt: skip

"""Prints the checks and timings of `gaia demo` in 80 columns, for a reader who is new to GAIA."""

import textwrap
from collections.abc import Sequence

import typer

lazy from gaia_grpc.classroom.audit import Row
lazy from gaia_grpc.classroom.school import ClassReport

WIDTH = 80
LABEL_WIDTH = 52
VALUE_WIDTH = 10
INDENT = " " * 7

SECTIONS = {
    "Metrics: what students do in their apps": {
        "metrics planned = recorded by the SDK": "recorded by the apps",
        "metrics recorded = acknowledged": "stored by the cluster",
        "metrics late, rejected or dropped": "late, rejected, dropped",
        "metrics acknowledged = aggregated in 5-minute windows": "counted in the last 5 minutes",
        "count and sum of each (student, app, type)": "correct sums by student, app and metric",
        "metrics ever accepted of each (student, app)": "correct counts by student and app",
    },
    "Written answers": {
        "papers handed in = stored and marked": "stored and marked",
        "marks that the teacher gave = kept": "teacher's marks kept",
        "papers marked = metrics of their marks": "marks counted as metrics",
    },
    "Task queue: one grading task for each answer": {
        "tasks enqueued": "enqueued",
        "tasks enqueued = completed, each exactly once": "completed exactly once",
        "attempts made to fail = failed and tried again": "retried after a deliberate failure",
        "claims ended (completed, failed, lost) = granted": "attempts by workers, with retries",
    },
    "Alerts: students who make many errors": {
        "frustration events injected = alerts raised": "raised, one for each burst of errors",
        "alerts that reached excessive_errors, high or critical": "rated high or critical",
        "alerts raised = received by teacher 1": "received once by teacher 1",
        "alerts raised = received by teacher 2": "received once by teacher 2",
        "both teachers received the same events in the same order": (
            "updates that both received in the same order"
        ),
    },
    "Cluster": {
        "sessions registered = healthy": "healthy worker sessions",
        "peers with equal logs": "peers with the same log",
        "peers with equal state hashes": "peers with the same data",
    },
}
"""The label of each check, by its name in `--json`. Programs rely on those names."""
ALWAYS_WITH_NOTE = (
    "papers handed in = stored and marked",
    "frustration events injected = alerts raised",
    "peers with equal logs",
)
"""Their notes explain a count, or name a peer that is down. Other notes only help to debug."""


def print_report(report: ClassReport) -> None:
    """Prints the checks, the timings and, last, whether every check passed."""
    _print_checks(report.rows)
    _print_timings(report)
    failed = sum(not row.ok for row in report.rows)
    if failed:
        typer.secho(f"\n{failed} of {len(report.rows)} checks failed.", fg="red", bold=True)
    else:
        typer.secho(f"\nAll {len(report.rows)} checks passed.", fg="green")


def _print_checks(rows: Sequence[Row]) -> None:
    print("\nThe cluster's data, compared with what the simulated class did:")
    for title, labels in SECTIONS.items():
        _print_heading(title, "expected", "found")
        for row in rows:
            if row.what in labels:
                _print_check(row, labels[row.what], with_note=row.what in ALWAYS_WITH_NOTE)
    for row in rows:
        if not any(row.what in labels for labels in SECTIONS.values()):
            _print_check(row, row.what, with_note=True)


def _print_check(row: Row, label: str, *, with_note: bool) -> None:
    mark = typer.style("ok  ", fg="green") if row.ok else typer.style("FAIL", fg="red", bold=True)
    first, *rest = textwrap.wrap(label, LABEL_WIDTH - len(INDENT))
    values = _columns(_count(row.expected), _count(row.found))
    typer.echo(f"  {mark} {first:<{LABEL_WIDTH - len(INDENT)}}{values}")
    if row.note and (with_note or not row.ok):
        rest += textwrap.wrap(f"({row.note})", WIDTH - len(INDENT))
    for line in rest:
        print(INDENT + line)


def _print_timings(report: ClassReport) -> None:
    _print_heading("Latency during the lesson", "median", "99% within")
    for label, times in (
        ("storing an urgent metric, such as an error", report.publish),
        ("storing a written answer", report.enqueue),
        ("grading a written answer", report.task_cycle),
        ("from a student's error to the teacher's alert", report.alert),
    ):
        values = (f"{ms:,.1f} ms" if times.count else "-" for ms in (times.p50_ms, times.p99_ms))
        print(f"  {label}".ljust(LABEL_WIDTH) + _columns(*values))
    summary = (
        f"The lesson took {report.wall_s:.1f} s, with {report.metrics_per_s:,.0f} metrics and "
        f"{report.tasks_per_s:,.1f} tasks per second. That is the pace of the simulation, "
        "not the cluster's limit."
    )
    print(f"\n{textwrap.fill(summary, WIDTH)}\nLeader changes: {report.failovers}")


def _print_heading(title: str, *columns: str) -> None:
    typer.secho(f"\n{title:<{LABEL_WIDTH}}{_columns(*columns)}", bold=True)


def _columns(*values: str) -> str:
    return "".join(f"  {value:>{VALUE_WIDTH}}" for value in values)


def _count(value: str) -> str:
    """Returns `1,200` for `1200 keys equal`: the label says what is counted."""
    number = value.removesuffix(" keys equal").removesuffix(" pairs equal")
    return f"{int(number):,}" if number.isdigit() else value

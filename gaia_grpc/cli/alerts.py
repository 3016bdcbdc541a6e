"""`gaia alerts`: lists, follows and answers alerts."""

from collections.abc import AsyncGenerator
from typing import Annotated

import typer
from gaia.alert.v1 import alert_pb2

from gaia_grpc.cli.alert_replay import replay_alerts
from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.cli.follow import note_connection
from gaia_grpc.cli.options import (
    DEFAULT_CLUSTER,
    ClusterOption,
    JsonOption,
    LimitOption,
    TimelineOption,
    run_async,
)
from gaia_grpc.cli.output import (
    LOG_TIME,
    ListByDefault,
    enum_word,
    moment_text,
    print_cut_off,
    print_json,
    print_note,
    print_page,
    print_result,
    print_table,
)
from gaia_grpc.client import AlertListener

NOTICE_INTERVAL_S = 0.5
FIRST_INTERVAL_S = 0.05
COLUMNS = (
    "ALERT", "STUDENT", "APP", "PATTERN", "SEVERITY", "STATE", "RISK", "USUAL", "WHY",
)  # fmt: skip

app = typer.Typer(cls=ListByDefault)
app.command("replay")(replay_alerts)

ClassroomOption = Annotated[str, typer.Option("--classroom", help="Only for this classroom.")]
StudentOption = Annotated[str, typer.Option("--student", help="Only for this student.")]
AlertArgument = Annotated[str, typer.Argument(metavar="ALERT_ID")]
TeacherOption = Annotated[
    str,
    typer.Option(
        "--teacher", help="Id of the acting teacher; not needed with a teacher's credentials."
    ),
]
OfTeacherOption = Annotated[
    str, typer.Option("--teacher", help="Only for this teacher's classrooms.")
]
OperationalOption = Annotated[
    bool,
    typer.Option("--operational", help="Alerts about the cluster, not students: failed sessions,"
                 " tasks that failed permanently, lost peers."),
]  # fmt: skip


@app.command("list")
def list_alerts(
    classroom: ClassroomOption = "",
    student: StudentOption = "",
    teacher: OfTeacherOption = "",
    timeline: TimelineOption = "",
    operational: OperationalOption = False,
    limit: LimitOption = 100,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List alerts, newest first.

    RISK is the chance that the student stays stuck for the next 5 minutes (`confidence` in JSON).
    USUAL is that chance for any student of the app.
    """
    request = alert_pb2.ListAlertsRequest(
        filter=alert_pb2.AlertFilter(
            classroom_id=classroom,
            student_id=student,
            teacher_id=teacher,
            timeline_id=timeline,
            kind=_kind(operational),
        )
    )
    found = ask_all(cluster, lambda peer: peer.alerts.ListAlerts, request, "alerts", limit)
    if json_output:
        print_json(found)
        return
    if operational:
        _print_operational(found)
        return
    print_table(
        COLUMNS,
        (
            (
                alert.alert_id,
                alert.student_id,
                alert.app_name,
                alert.pattern,
                enum_word(alert_pb2.Severity.Name, alert.severity, "SEVERITY"),
                enum_word(alert_pb2.AlertState.Name, alert.state, "ALERT_STATE"),
                f"{alert.confidence:.2f}",
                f"{alert.base_rate:.2f}",
                alert.explanation,
            )
            for alert in found.alerts
        ),
        "no alerts",
    )
    print_cut_off(found, len(found.alerts), " or --classroom, --student")


@app.command("watch")
def watch_alerts(
    classroom: ClassroomOption = "",
    student: StudentOption = "",
    teacher: OfTeacherOption = "",
    timeline: TimelineOption = "",
    operational: OperationalOption = False,
    after: Annotated[
        int | None,
        typer.Option("--after", min=0, help="Begin after this SEQUENCE; 0 shows all stored ones."),
    ] = None,
    count: Annotated[
        int | None, typer.Option("--count", min=1, help="Stop after this many events.")
    ] = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Print alert events as they happen, until Ctrl-C.

    If a peer fails, the command continues at another one.
    """

    async def follow() -> None:
        async with connect(cluster) as client:
            listener = client.alerts.listen(
                classroom_id=classroom,
                student_id=student,
                teacher_id=teacher,
                timeline_id=timeline,
                kind=_kind(operational),
                after_sequence=after,
            )
            clock = "" if json_output else "time of the timeline" if timeline else LOG_TIME
            seen = 0
            try:
                async for event in _with_notes(listener, clock):
                    if json_output:
                        print_json(event)
                    else:
                        _print_event(event)
                    seen += 1
                    if seen == count:
                        return
            finally:
                await listener.close()

    run_async(follow())


@app.command("acknowledge")
def acknowledge_alert(
    alert_id: AlertArgument,
    teacher: TeacherOption = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Record that a teacher has seen an alert."""
    request = alert_pb2.AcknowledgeAlertRequest(alert_id=alert_id, teacher_id=teacher)
    alert = ask(cluster, lambda peer: peer.alerts.AcknowledgeAlert, request).alert
    _print_alert(alert, json_output)


@app.command("snooze")
def snooze_alert(
    alert_id: AlertArgument,
    teacher: TeacherOption = "",
    length: Annotated[str, typer.Option("--for", help="How long, for example 10m.")] = "10m",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Mute an alert for some time. If it is still open then, teachers get it again."""
    request = alert_pb2.SnoozeAlertRequest(
        alert_id=alert_id, teacher_id=teacher, duration=parse_duration("--for", length)
    )
    alert = ask(cluster, lambda peer: peer.alerts.SnoozeAlert, request).alert
    _print_alert(alert, json_output)


@app.command("intervene")
def intervene(
    kind: Annotated[
        str,
        typer.Argument(
            metavar="KIND",
            help="help, encouragement, feedback, reassign, referral, guidance or technical_help.",
        ),
    ],
    student: Annotated[str, typer.Option("--student", help="The student.")],
    teacher: TeacherOption = "",
    alert_id: Annotated[str, typer.Option("--alert", help="The alert that led to the help.")] = "",
    app_name: Annotated[
        str,
        typer.Option(
            "--app", help="The app in which the student needed help, if there is no --alert."
        ),
    ] = "",
    note: Annotated[str, typer.Option("--note", help="A note, as free text.")] = "",
    timeline: TimelineOption = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Record how a teacher helped a student. With --alert, this acknowledges the alert too."""
    request = alert_pb2.RecordInterventionRequest(
        kind=kind,
        student_id=student,
        teacher_id=teacher,
        alert_id=alert_id,
        app_name=app_name,
        note=note,
        timeline_id=timeline,
    )
    found = ask(cluster, lambda peer: peer.alerts.RecordIntervention, request).intervention
    print_result(found, json_output, found.intervention_id)


@app.command("interventions")
def list_interventions(
    student: StudentOption = "",
    alert_id: Annotated[str, typer.Option("--alert", help="Only for this alert.")] = "",
    teacher: Annotated[str, typer.Option("--teacher", help="Only for this teacher.")] = "",
    classroom: ClassroomOption = "",
    limit: LimitOption = 100,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List interventions, newest first.

    BEFORE and AFTER show the student's errors in the 5 minutes before and after.
    """
    request = alert_pb2.ListInterventionsRequest(
        student_id=student, alert_id=alert_id, teacher_id=teacher, classroom_id=classroom
    )
    found = ask_all(
        cluster, lambda peer: peer.alerts.ListInterventions, request, "interventions", limit
    )
    print_page(
        found,
        json_output,
        ("INTERVENTION", "STUDENT", "TEACHER", "KIND", "ALERT", "BEFORE", "AFTER", "NOTE"),
        (
            (
                each.intervention_id,
                each.student_id,
                each.teacher_id,
                each.kind,
                each.alert_id or "-",
                _window_text(each.before) if each.HasField("before") else "-",
                _window_text(each.after) if each.HasField("after") else "-",
                each.note,
            )
            for each in found.interventions
        ),
        "no interventions",
        " or --student, --alert",
    )


@app.command("resolve")
def resolve_alert(
    alert_id: AlertArgument,
    teacher: TeacherOption = "",
    note: Annotated[str, typer.Option("--note", help="The reason, as free text.")] = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Close an alert."""
    request = alert_pb2.ResolveAlertRequest(alert_id=alert_id, teacher_id=teacher, note=note)
    alert = ask(cluster, lambda peer: peer.alerts.ResolveAlert, request).alert
    _print_alert(alert, json_output)


def _print_operational(found: alert_pb2.ListAlertsResponse) -> None:
    print_table(
        ("ALERT", "PATTERN", "SUBJECT", "SEVERITY", "STATE", "COUNT", "WHY"),
        (
            (
                alert.alert_id,
                alert.pattern,
                alert.subject,
                enum_word(alert_pb2.Severity.Name, alert.severity, "SEVERITY"),
                enum_word(alert_pb2.AlertState.Name, alert.state, "ALERT_STATE"),
                alert.occurrences,
                alert.explanation,
            )
            for alert in found.alerts
        ),
        "no alerts",
    )
    print_cut_off(found, len(found.alerts), "")


def _kind(operational: bool) -> alert_pb2.AlertKind.ValueType:
    if operational:
        return alert_pb2.ALERT_KIND_OPERATIONAL
    return alert_pb2.ALERT_KIND_UNSPECIFIED


def _window_text(window: alert_pb2.InterventionWindow) -> str:
    return f"{window.errors:g} of {window.decisions:g} wrong, {window.confidence:.2f}"


async def _with_notes(listener: AlertListener, clock: str) -> AsyncGenerator[alert_pb2.AlertEvent]:
    """Yields the events, and prints notes when the stream begins or loses its connection.

    `clock` labels the column of times; it is empty if the output has no columns.
    """
    begun = lost = False
    while True:
        event = await listener.next(timeout=NOTICE_INTERVAL_S if begun else FIRST_INTERVAL_S)
        if not begun and listener.cursor is not None:
            begun = True
            print_note("waiting for alerts ... (Ctrl-C stops)")
            if clock:
                print_note(f"SEQUENCE  RAISED ({clock}, UTC)  CHANGE  SEVERITY  ALERT")
        lost = note_connection(listener, lost)
        if event is not None:
            yield event


def _print_event(event: alert_pb2.AlertEvent) -> None:
    alert = event.alert
    change = enum_word(alert_pb2.AlertChange.Name, event.change, "ALERT_CHANGE")
    severity = enum_word(alert_pb2.Severity.Name, alert.severity, "SEVERITY")
    print(
        f"{event.sequence}  {moment_text(alert.detected_at_ms)}  {change}  {severity}  "
        f"{alert.subject or f'{alert.student_id} in {alert.app_name}'}: "
        f"{alert.pattern}  {alert.explanation}",
        flush=True,
    )


def _print_alert(alert: alert_pb2.Alert, json_output: bool) -> None:
    state = enum_word(alert_pb2.AlertState.Name, alert.state, "ALERT_STATE")
    print_result(alert, json_output, f"{alert.alert_id} {state}")

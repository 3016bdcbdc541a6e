"""`gaia alerts replay`: past alerts, computed again with other settings."""

from typing import Annotated

import typer
from gaia.alert.v1 import alert_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, TimelineOption
from gaia_grpc.cli.output import (
    LOG_TIME,
    counted,
    enum_word,
    moment_text,
    print_note,
    print_plain_json,
    print_table,
)
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.offline.what_if import Difference, differences

MOST_WINDOWS = 1_000_000
NAMES = ("what", "time", "studentId", "appName", "before", "after")
NOT_REPLAYED = "not counted: requests for help, and alerts for wrong written answers"


def replay_alerts(
    classroom: Annotated[str, typer.Option("--classroom", help="The classroom.")],
    since: Annotated[
        str, typer.Option("--since", help="How far to go back, for example 2h.")
    ] = "8h",
    changes: Annotated[
        list[str] | None,
        typer.Option("--set", metavar="NAME=VALUE", help="A setting to try; repeatable."),
    ] = None,
    timeline: TimelineOption = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show how other settings would have changed past alerts.

    Uses the stored input of the detector, in steps of 5 s. Nothing in the cluster changes.
    Requests for help and alerts for wrong written answers are not part of that input.
    """
    pairs = [_parse_setting(change) for change in changes or ()]
    length = parse_duration("--since", since)
    settings = ask(
        cluster, lambda peer: peer.cluster.GetSettings, cluster_pb2.GetSettingsRequest()
    ).settings.settings
    request = metrics_pb2.ListDetectorInputsRequest(classroom_id=classroom, timeline_id=timeline)
    found = ask_all(
        cluster, lambda peer: peer.metrics.ListDetectorInputs, request, "windows", MOST_WINDOWS
    )
    windows = list(found.windows)
    if windows and length is not None:
        newest_ms = max(window.end_ms for window in windows)
        oldest_ms = newest_ms - length.ToMilliseconds()
        windows = [window for window in windows if window.end_ms > oldest_ms]
    before, after, differ = differences(
        windows, [(each.name, each.value) for each in settings], pairs
    )
    rows = [row for difference in differ if (row := _row(difference))]
    print_note(NOT_REPLAYED)
    if json_output:
        print_plain_json(
            {
                "alertsBefore": before,
                "alertsAfter": after,
                "differences": [dict(zip(NAMES, row, strict=True)) for row in rows],
            }
        )
        return
    print(f"{counted(before, 'alert')} with the current settings, {after} with the new ones")
    clock = "time of the timeline" if timeline else LOG_TIME
    print_table(
        ("CHANGE", f"BEGAN ({clock}, UTC)", "STUDENT", "APP", "CURRENT", "NEW"),
        rows,
        "no differences",
    )


def _row(difference: Difference) -> tuple[str, ...]:
    alert = difference.before or difference.after
    if alert is None:
        return ()
    return (
        difference.what,
        moment_text(alert.detected_at_ms),
        alert.student_id,
        alert.app_name,
        _alert_text(difference.before),
        _alert_text(difference.after),
    )


def _alert_text(alert: alert_pb2.Alert | None) -> str:
    if alert is None:
        return "-"
    return f"{alert.pattern} {enum_word(alert_pb2.Severity.Name, alert.severity, 'SEVERITY')}"


def _parse_setting(change: str) -> tuple[str, str]:
    name, equals, value = change.partition("=")
    if not equals:
        raise ConfigError(f"--set: {change!r} is not NAME=VALUE, as in detector.low_enter=0.2")
    return name, value

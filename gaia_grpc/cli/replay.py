"""`gaia replay`: sends recorded logs of students to a cluster, as their apps would."""

import asyncio
import dataclasses
import secrets
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Annotated, Any

import typer
from gaia.alert.v1 import alert_pb2

from gaia_grpc.classroom.observe import quantiles
from gaia_grpc.classroom.recordings import Recording, RecordingFormat, read_recording
from gaia_grpc.classroom.replay import ReplayCounts, Replayer, cut
from gaia_grpc.classroom.staff import describe
from gaia_grpc.cli.connect import require_cluster
from gaia_grpc.cli.encoding_option import EncodingOption, offering_encoding
from gaia_grpc.cli.options import JsonOption, OwnClusterOption, parse_cluster, run_async
from gaia_grpc.cli.output import counted, moment_text, print_note, print_plain_json, print_table
from gaia_grpc.cli.secure.credentials import use_none
from gaia_grpc.client import AlertListener, Client
from gaia_grpc.errors import ConfigError, InvalidArgumentError
lazy from gaia_grpc.testing.cluster import Cluster

REPORT_INTERVAL_S = 1.0
ALERTS_TIMEOUT_S = 15.0
POLL_INTERVAL_S = 0.1
FORMATS = ("assistments", "cognitive-tutor", "csv", "datashop", "xapi")


def replay(
    file: Annotated[
        Path,
        typer.Argument(
            metavar="FILE", help="The recorded events; the file may be compressed or a workbook."
        ),
    ],
    log_format: Annotated[str, typer.Option("--format", help=f"One of {', '.join(FORMATS)}.")],
    speed: Annotated[
        float,
        typer.Option(
            "--speed",
            min=0.0,
            help="Speed, as a multiple of real time; 0 sends as fast as possible.",
        ),
    ] = 60.0,
    limit: Annotated[
        int | None, typer.Option("--limit", min=1, help="Read only this many rows.")
    ] = None,
    encoding: EncodingOption = "",
    cluster: OwnClusterOption = "",
    json_output: JsonOption = False,
) -> int:
    """Replay recorded student events, and verify the results. Exits with 1 if one is wrong.

    The events get their own timeline, separate from live data. Nights and weekends are skipped,
    but event times stay as recorded. The command starts a temporary cluster, unless you give
    --cluster or GAIA_CLUSTER.

    The columns of a csv file, in any order: student_id, app_name, metric_type (error, hint,
    correct, response_time, ...), value, event_time_ms (as in 2026-03-02 09:30:00, in UTC if there
    is no zone, or seconds or milliseconds since 1970). A workbook will do, too.
    """
    if log_format not in FORMATS:
        raise ConfigError(f"--format must be one of {', '.join(FORMATS)}")
    try:
        with offering_encoding():
            recording = read_recording(file, RecordingFormat(log_format), limit, encoding)
    except OSError as error:
        raise ConfigError(f"{file}: {error.strerror or 'cannot be read'}") from error
    if not recording.metrics:
        reasons = "".join(f"; {note}" for note in recording.notes)
        raise InvalidArgumentError(f"{file} holds no row that can be replayed{reasons}")
    for note in recording.notes:
        print_note(f"note: {note}")
    if not json_output:
        print(
            f"{counted(len(recording.metrics), 'metric')} of "
            f"{counted(len(recording.students), 'student')}, from "
            f"{moment_text(recording.first_ms)} to {moment_text(recording.last_ms)} UTC"
        )
    if cluster:
        require_cluster(cluster, quiet=json_output)
    outcome = run_async(_replay(recording, cluster, speed, quiet=json_output))
    rows = _rows(recording, outcome)
    if json_output:
        _print_json(recording, outcome, rows)
    else:
        _print_summary(recording, outcome, rows, lasting=bool(cluster))
    return 0 if all(ok for *_, ok in rows) else 1


class _Outcome:
    """Results of a replay."""

    def __init__(self, timeline_id: str, counts: ReplayCounts) -> None:
        self.timeline_id = timeline_id
        self.counts = counts
        self.alerts: list[alert_pb2.Alert] = []
        self.opened: list[str] = []
        """Ids of the alerts that the stream has opened."""
        self.sequences: list[int] = []
        self.wall_s = 0.0


async def _replay(recording: Recording, cluster: str, speed: float, *, quiet: bool) -> _Outcome:
    async with AsyncExitStack() as stack:
        if cluster:
            addresses: Sequence[str] = parse_cluster(cluster)
        else:
            if not quiet:
                print("starting three peers ...", flush=True)
            use_none()
            addresses = (await stack.enter_async_context(Cluster(3))).addresses
        client = await stack.enter_async_context(Client.connect(addresses, timeout=60.0))
        epoch = time.time_ns() // 1_000_000
        run_id = f"replay-{epoch}-{secrets.token_hex(2)}"
        listener = await stack.enter_async_context(client.alerts.listen(timeline_id=run_id))
        replayer = Replayer(
            client,
            timeline_id=run_id,
            classroom_id=run_id,
            source_id=run_id,
            source_epoch=epoch,
            speed=speed,
        )
        outcome = _Outcome(run_id, replayer.counts)
        follower = asyncio.create_task(_follow(listener, outcome, quiet=quiet))
        begin_s = time.monotonic()
        try:
            await replayer.run(
                cut(recording.metrics), _reporter(replayer.counts, recording, quiet=quiet)
            )
            outcome.wall_s = time.monotonic() - begin_s
            outcome.alerts = [each async for each in client.alerts.list(timeline_id=run_id)]
            await _wait_for_events(listener, outcome.alerts)
        finally:
            follower.cancel()
            await asyncio.wait({follower})
        if not follower.cancelled():
            follower.result()
        return outcome


async def _follow(listener: AlertListener, outcome: _Outcome, *, quiet: bool) -> None:
    async for event in listener:
        outcome.sequences.append(event.sequence)
        if event.change == alert_pb2.ALERT_CHANGE_OPENED:
            outcome.opened.append(event.alert.alert_id)
            if not quiet:
                print(f"{moment_text(event.alert.detected_at_ms)}  {describe(event)}", flush=True)


async def _wait_for_events(listener: AlertListener, alerts: Sequence[alert_pb2.Alert]) -> None:
    """Waits until the stream has sent the events of all listed alerts, or ALERTS_TIMEOUT_S."""
    through = max((alert.last_sequence for alert in alerts), default=0)
    deadline_s = time.monotonic() + ALERTS_TIMEOUT_S
    while True:
        if (listener.cursor or 0) >= through or time.monotonic() > deadline_s:
            return
        await asyncio.sleep(POLL_INTERVAL_S)


def _reporter(counts: ReplayCounts, recording: Recording, *, quiet: bool) -> Any:
    """Returns a function that prints the progress, at most once in REPORT_INTERVAL_S."""
    next_s = time.monotonic() + REPORT_INTERVAL_S

    def report() -> None:
        nonlocal next_s
        if quiet or time.monotonic() < next_s:
            return
        next_s = time.monotonic() + REPORT_INTERVAL_S
        print(
            f"{moment_text(counts.at_ms)}  "
            f"{counts.sent:,} of {len(recording.metrics):,} metrics sent",
            flush=True,
        )

    return report


# --- the summary ----------------------------------------------------------------------------------


def _rows(recording: Recording, outcome: _Outcome) -> list[tuple[str, str, str, bool]]:
    """Returns the checks: (name, expected, found, whether they are equal)."""
    counts = outcome.counts
    skipped = sum(recording.rows_skipped.values())
    ended = counts.accepted + counts.late + counts.rejected + counts.refused
    alert_ids = sorted(alert.alert_id for alert in outcome.alerts)
    unique = len(set(outcome.sequences))
    pairs: list[tuple[str, int, int]] = [
        ("rows read = used + skipped", recording.rows_read, recording.rows_used + skipped),
        ("metrics made of them = sent", len(recording.metrics), counts.sent),
        ("metrics sent = accepted + late + rejected + refused", counts.sent, ended),
        ("alerts raised = opened on the stream", len(alert_ids), len(outcome.opened)),
        ("alert events received = different ones", len(outcome.sequences), unique),
    ]
    rows = [
        (what, f"{expected:,}", f"{found:,}", expected == found) for what, expected, found in pairs
    ]
    same = alert_ids == sorted(outcome.opened)
    rows.append(
        ("the same alerts on the list and on the stream", "yes", "yes" if same else "no", same)
    )
    return rows


def _print_summary(
    recording: Recording,
    outcome: _Outcome,
    rows: Sequence[tuple[str, str, str, bool]],
    *,
    lasting: bool,
) -> None:
    counts = outcome.counts
    print()
    print_table(
        ("", "WHAT", "EXPECTED", "FOUND"),
        (("ok" if ok else "MISMATCH", what, expected, found) for what, expected, found, ok in rows),
        "",
    )
    print()
    print_table(
        ("METRICS", "COUNT"),
        (
            ("accepted into their window", f"{counts.accepted:,}"),
            ("late: counted, in the history only", f"{counts.late:,}"),
            ("rejected one by one", f"{counts.rejected:,}"),
            ("refused with their batch", f"{counts.refused:,}"),
            *((f"  because of {reason}", f"{counts.reasons[reason]:,}")
              for reason in sorted(counts.reasons)),
        ),
        "",
    )  # fmt: skip
    print()
    by_pattern = Counter(alert.pattern for alert in outcome.alerts)
    print_table(
        ("PATTERN", "ALERTS"),
        ((pattern, by_pattern[pattern]) for pattern in sorted(by_pattern)),
        "no alerts",
    )
    print()
    calls = quantiles(counts.call_seconds)
    print(
        f"{counted(len(recording.students), 'student')}, {counted(counts.sent, 'metric')} "
        f"in {outcome.wall_s:.1f} s "
        f"({counts.sent / max(outcome.wall_s, 0.001):,.0f} a second), "
        f"{counted(counts.calls, 'call')}, "
        f"{calls.text()}"
    )
    if lasting:
        print(f"its alerts: gaia alerts list --timeline {outcome.timeline_id}")


def _print_json(
    recording: Recording, outcome: _Outcome, rows: Sequence[tuple[str, str, str, bool]]
) -> None:
    counts = dataclasses.asdict(outcome.counts)
    counts.pop("call_seconds")
    print_plain_json(
        {
            "timelineId": outcome.timeline_id,
            "rowsRead": recording.rows_read,
            "rowsSkipped": recording.rows_skipped,
            "students": len(recording.students),
            "counts": counts,
            "alertsByPattern": dict(Counter(alert.pattern for alert in outcome.alerts)),
            "rows": [
                {"what": what, "expected": expected, "found": found, "ok": ok}
                for what, expected, found, ok in rows
            ],
            "wallSeconds": outcome.wall_s,
            "reconciled": all(ok for *_, ok in rows),
        }
    )

"""Replays on real peers: every metric is counted, and alerts are the same at any speed."""

import json
import os
import time
from pathlib import Path
from typing import Any

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.support.recorded_data import DATA

pytestmark = pytest.mark.e2e

SAMPLE = DATA / "cognitive_tutor_algebra_2006_07_sample.tsv.gz"
needs_sample = pytest.mark.skipif(
    not SAMPLE.exists(), reason="the recorded log of real students is not on this machine"
)
BEGIN_MS = 1_600_000_000_000
ROWS = 2_000 if os.environ.get("GAIA_LONG") else 600


@pytest.fixture
def log(tmp_path: Path) -> Path:
    """Writes a log of two students on two days; ana has two bursts of errors, ben none."""
    rows = ["student_id,app_name,metric_type,value,event_time_ms"]
    for day in (0, 1):
        for step in range(6):
            at_ms = BEGIN_MS + day * 86_400_000 + step * 5_000
            rows.append(f"ana,math,error,1,{at_ms}")
            rows.append(f"ben,math,correct,1,{at_ms + 100}")
    rows.append("ana,math,error,much,0")
    path = tmp_path / "log.csv"
    path.write_text("\n".join(rows) + "\n")
    return path


def replay(capsys: pytest.CaptureFixture[str], cluster: Cluster, *arguments: str) -> dict[str, Any]:
    capsys.readouterr()
    code = main(["replay", *arguments, "--cluster", ",".join(cluster.addresses), "--json"])
    captured = capsys.readouterr()
    assert code == 0, captured.err or captured.out
    report: dict[str, Any] = json.loads(captured.out)
    return report


async def alerts_of(cluster: Cluster, timeline_id: str) -> list[tuple[object, ...]]:
    async with Client.connect(cluster.addresses) as client:
        return [
            (alert.student_id, alert.pattern, alert.severity, alert.detected_at_ms)
            async for alert in client.alerts.list(timeline_id=timeline_id)
        ]


def test_a_log_is_counted_to_the_last_metric(
    cluster: Cluster, capsys: pytest.CaptureFixture[str], log: Path
) -> None:
    report = replay(capsys, cluster, str(log), "--format", "csv", "--speed", "0")
    assert report["reconciled"] is True
    assert (report["rowsRead"], report["students"]) == (25, 2)
    assert report["rowsSkipped"] == {"value is no number": 1}
    counts = report["counts"]
    assert (counts["sent"], counts["accepted"], counts["late"]) == (24, 24, 0)
    assert report["alertsByPattern"] == {"excessive_errors": 2}


async def test_the_speed_changes_no_alert(
    cluster: Cluster, capsys: pytest.CaptureFixture[str], log: Path
) -> None:
    import asyncio

    reports = [
        await asyncio.to_thread(
            replay, capsys, cluster, str(log), "--format", "csv", "--speed", speed
        )
        for speed in ("0", "50")
    ]
    first, second = [await alerts_of(cluster, report["timelineId"]) for report in reports]
    assert first == second
    assert len(first) == 2
    assert reports[0]["counts"]["calls"] < reports[1]["counts"]["calls"]


def test_replays_that_start_in_one_millisecond_stay_apart(cluster, capsys, log, monkeypatch):
    now_ns = time.time_ns()
    monkeypatch.setattr(time, "time_ns", lambda: now_ns)
    first, second = (
        replay(capsys, cluster, str(log), "--format", "csv", "--speed", "0") for _ in range(2)
    )
    assert first["timelineId"] != second["timelineId"]
    assert first["counts"]["accepted"] == second["counts"]["accepted"] == 24


def test_the_summary_is_for_people_too(
    cluster: Cluster, capsys: pytest.CaptureFixture[str], log: Path
) -> None:
    cluster = ",".join(cluster.addresses)
    code = main(["replay", str(log), "--format", "csv", "--speed", "0", "--cluster", cluster])
    printed, notes = capsys.readouterr()
    assert code == 0
    assert notes == "note: 1 row skipped: value is no number: much (line 26)\n"
    assert "alert opened: ana in math, " in printed
    assert "MISMATCH" not in printed


@needs_sample
def test_real_students_are_replayed(cluster: Cluster, capsys: pytest.CaptureFixture[str]) -> None:
    report = replay(
        capsys, cluster, str(SAMPLE), "--format", "cognitive-tutor", "--speed", "0",
        "--limit", str(ROWS),
    )  # fmt: skip
    assert report["rowsRead"] == ROWS
    assert report["counts"]["sent"] == report["counts"]["accepted"] > 2 * ROWS
    assert report["alertsByPattern"]

"""Small, long and secure classes, and `gaia demo`. tests/e2e/test_full_system.py has whole ones."""

import json
from collections import Counter
from dataclasses import replace
from functools import partial

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.classroom.school import ClassOptions, ClassReport, School
from gaia_grpc.cli.demo_report import SECTIONS
from gaia_grpc.cli.main import main
from gaia_grpc.testing import Cluster
from tests.support.quick_run import PEER_COUNT

pytestmark = pytest.mark.e2e

SMALL = ClassOptions(students=9, minutes=2, speed=40.0, papers=20, bursts=5, seed=3)


@pytest.fixture(autouse=True)
def _few_papers(monkeypatch):
    """Grading is most of a small class's work."""
    monkeypatch.setattr("gaia_grpc.cli.demo.ClassOptions", partial(ClassOptions, papers=20))


def wrong(report: ClassReport) -> list[tuple[str, str, str]]:
    return [(row.what, row.expected, row.found) for row in report.rows if not row.ok]


def test_classes_that_start_in_one_millisecond_have_different_ids(monkeypatch):
    monkeypatch.setattr("time.time_ns", lambda: 10**18)
    assert School([], SMALL).run_id != School([], SMALL).run_id


async def test_a_class_of_many_minutes_is_audited_by_its_last_window(cluster: Cluster) -> None:
    options = ClassOptions(students=3, minutes=7, speed=300.0, papers=6, bursts=1, seed=2)
    report = await School(cluster.addresses, options).run(cluster.aio.heal)
    assert wrong(report) == []
    window = next(row for row in report.rows if "aggregated" in row.what)
    assert 0 < int(window.found) < 3 * 7 * 40


async def test_a_secure_class_reconciles_with_a_credential_for_each_member() -> None:
    async with Cluster(PEER_COUNT, secure=True) as cluster:
        school = School(cluster.addresses, SMALL, operator=cluster.credentials)
        report = await school.run(cluster.aio.heal)
        assert wrong(report) == []
        request = access_pb2.ListPrincipalsRequest()
        async with cluster.client() as client:
            found = await client.call(lambda peer: peer.access.ListPrincipals, request)
    assert Counter(access_pb2.Role.Name(each.role) for each in found.principals) == {
        "ROLE_OPERATOR": 1, "ROLE_TEACHER": 3, "ROLE_WORKER": 10, "ROLE_APP": 10
    }  # fmt: skip


def test_a_secure_class_must_fit_into_a_window(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(ValueError, match="use --speed 4 or more"):
        School(["127.0.0.1:1"], replace(SMALL, minutes=10, speed=3.9), operator="operator.json")
    assert main(["demo", "--secure", "--cluster", "127.0.0.1:1"]) == 2
    assert "--secure starts a cluster of its own" in capsys.readouterr().err


@pytest.mark.uncounted
def test_the_demo_command_starts_its_own_peers(capsys: pytest.CaptureFixture[str]) -> None:
    size = ["--students", "6", "--minutes", "1", "--speed", "30"]
    assert main(["demo", *size, "--json"]) == 0
    report = json.loads(capsys.readouterr().out)
    assert report["reconciled"] is True
    assert {row["ok"] for row in report["rows"]} == {True}
    assert {tuple(row) for row in report["rows"]} == {("what", "expected", "found", "ok", "note")}
    labelled = [what for labels in SECTIONS.values() for what in labels]
    assert [row["what"] for row in report["rows"]] == labelled


@pytest.mark.uncounted
def test_the_demo_command_tells_what_it_does(
    cluster: Cluster, capsys: pytest.CaptureFixture[str]
) -> None:
    arguments = ["--students", "6", "--minutes", "1", "--speed", "60"]
    assert main(["demo", *arguments, "--cluster", ",".join(cluster.addresses)]) == 0
    printed = capsys.readouterr().out
    assert "All 21 checks passed." in printed
    assert "alert opened: student-" in printed
    assert "ok stored by the cluster 240 240" in " ".join(printed.split())
    assert [line for line in printed.splitlines() if len(line) > 80] == []


@pytest.mark.e2e
@pytest.mark.uncounted
def test_two_schools_reconcile_in_cells_of_both_engines(capsys) -> None:
    assert main(["demo", "--cells", "--students", "6", "--minutes", "1", "--json"]) == 0
    reports = json.loads(capsys.readouterr().out)
    assert {name: report["rows"][-1]["note"] for name, report in reports.items()} == {
        "north": "its log is on raft",
        "south": "its log is on jetstream",
    }

"""`make evaluate` on made-up logs, in which it is known who struggles."""

import re

import pytest

pytest.importorskip("sklearn", reason="run `make evaluation-tools`")

from tests.evaluation.made_up import STUDENTS, write_logs, write_table
from tests.support.pages import ROOT
from tools.evaluation import data, judge

pytestmark = pytest.mark.uncounted


def test_the_report_says_which_targets_are_met(command, tmp_path, monkeypatch):
    write_logs(tmp_path)
    # The suite runs the real properties anyway.
    (tmp_path / "test_property.py").write_text("def test_it(): assert False")
    monkeypatch.setattr(judge, "PROPERTY_TESTS", [str(tmp_path / "test_property.py")])
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    folder = tmp_path / "report"
    code, printed = command("evaluate", "--data", tmp_path, "--report", folder, "--no-cluster")
    assert code == 1
    met = dict(re.findall(r"^met +(T\d  [^:]+): (.*) \(target", printed, re.MULTILINE))
    missed = re.findall(r"^MISSED  (T\d  [^:]+):", printed, re.MULTILINE)
    assert float(met["T1  AUC"]) > 0.95
    assert float(met["T2  mean AUC of the apps"]) > 0.95
    assert float(met["T3  alerts an hour, tutor"]) > 0
    assert met["T3  alerts an hour, geography"] == "0.00"
    assert met["T4  pushes an hour, SWELL-KW, minutes"] == "0.00"
    # Six students are too few to learn a base rate of one half.
    assert {"T2  ECE, worst app", "T2  replay through peers", "T5  properties"} <= {*missed}
    report = (folder / "report.md").read_text()
    assert f"{len(missed)} of {len(met) + len(missed)} targets are missed" in report
    assert re.search(r"T3 \| precision, tutor \| [^|]+ \| 1\.000 ", report)
    # The weak half is always listed, and nobody else is.
    assert re.search(r"\| algebra \| 0\.500 \| 0\.4\d\d \(\S+\) \| 1\.000 ", report)
    assert met["T6  listings that are right"] == "1.000"
    assert met["T6  listings that are right, sets beside metrics"] == "0.000"
    assert "T6  students listed" in missed
    assert "| 3 | 30 | 0.333 |" in report
    assert f"| tutor | {STUDENTS} |" in report
    assert "for a score: fractions, geography, rotation, statistics, vocabulary." in report
    assert "| SWELL-KW, minutes | 6 | 48 | 0.250 |" in report
    assert "| Freihaut and Goeritz, trials | 5 | 100 |" in report
    pictures = re.findall(r"\]\((.*)\)", report)
    assert len(pictures) == 8
    assert all((folder / name).read_bytes().startswith(b"\x89PNG") for name in pictures)


def test_the_properties_are_tests_of_the_suite():
    assert [name for name in judge.PROPERTY_TESTS if not (ROOT / name).is_file()] == []


def test_logs_with_too_little_struggle_are_refused(command, tmp_path):
    write_logs(tmp_path, struggling=["tutor"])
    code, printed = command("evaluate", "--data", tmp_path, "--report", tmp_path, "--no-cluster")
    assert (code, "needs two apps" in printed) == (2, True)


def test_a_log_that_is_too_short_to_judge_is_refused(command, tmp_path):
    write_logs(tmp_path)
    table = tmp_path / "rotation.csv.gz"
    write_table(table, list(data.rows(table))[:2])
    code, printed = command("evaluate", "--data", tmp_path, "--report", tmp_path, "--no-cluster")
    assert (code, "log of rotation" in printed) == (2, True)


def test_without_data_it_says_so_and_fails(command, tmp_path):
    code, printed = command("evaluate", "--data", tmp_path)
    assert (code, "research logs are not in" in printed) == (2, True)

"""Every target has a proof that exists, and the report says where one is missed."""

from fnmatch import fnmatch
from pathlib import Path

import pytest

from tests.mutants.catalogue import named_tests
from tests.report.behaviour import BEHAVIOUR
from tests.report.figures import FIGURES
from tests.report.judge import Line, Verdict, judge
from tests.report.measure import CommandResult, FunctionResult, Measured, read_tests
from tests.report.page import Page, html, make_page, markdown
from tests.report.target import Target
from tools.benchmarks.run import CASES, FRESH_CASES

TARGETS = [target for section in {**BEHAVIOUR, **FIGURES}.values() for target in section]
FIGURE = {"name": "claim, p99", "guide": 5.0, "unit": "ms", "higher_is_better": False}
FIGURE |= {"spread": [1.0, 1.0, 2.0, 2.0, 3.0, 4.0, 5.6, 9.0]}


def test_each_target_names_a_proof_that_exists() -> None:
    names = {test.rpartition("::")[2] for test in named_tests()}
    for target in TARGETS:
        assert target.tests or target.case or target.command, target.text
        for pattern in target.tests:
            assert any(fnmatch(name, pattern) for name in names), pattern
        assert not target.case or target.case in {**CASES, **FRESH_CASES}, target.case
        assert bool(target.case) == bool(target.figure), target.text


@pytest.mark.parametrize(
    ("target", "verdict", "measured", "note"),
    [
        (Target("x", ("test_a",)), Verdict.MET, "2 tests passed", ""),
        (Target("x", ("test_a",), reason="so"), Verdict.MET, "2 tests passed", "so"),
        (Target("x", ("test_a", "test_b")), Verdict.MISSED, "-", "test_b[1] failure"),
        (Target("x", ("test_a", "test_c")), Verdict.NOT_SHOWN, "-", "test_c skipped"),
        (Target("x", ("test_a", "test_z")), Verdict.NOT_SHOWN, "-", "did not run: test_z"),
        (Target("x", ("test_a",), "papers", limit=50), Verdict.MISSED, "100", "100% more than"),
        (Target("x", ("test_a",), "papers", limit=50, at_least=True), Verdict.MET, "100", ""),
        (Target("x", ("test_a",), "papers", limit=200, bound=90, at_least=True),
         Verdict.GOOD_ENOUGH, "100", "50% less than wanted"),
        (Target("x", ("test_a",), "pens", limit=50), Verdict.NOT_SHOWN, "-", "no value"),
        (Target("x", case="queue", figure="claim"), Verdict.MISSED, "p99 5.6 ms", "12% more"),
        (Target("x", case="queue", figure="enqueue"), Verdict.NOT_SHOWN, "-", "0 figures"),
        (Target("x", case="queue", figure="claim", beside=(("Alone", "queue", "claim"),)),
         Verdict.MISSED, "p99 5.6 ms", "wanted. Alone: 5.6 ms."),
        (Target("x", command="true"), Verdict.MET, "passed in 3 s", ""),
        (Target("x", command="false"), Verdict.MISSED, "-", "ended with 1"),
        (Target("x", command="rm"), Verdict.NOT_SHOWN, "-", "did not run"),
    ],
)  # fmt: skip
def test_a_target_is_met_only_if_all_that_it_names_ran_and_passed(
    target: Target, verdict: Verdict, measured: str, note: str
) -> None:
    results = {
        "test_a": FunctionResult(2, values={"papers": "100, 0 twice"}),
        "test_b": FunctionResult(1, ["test_b[1] failure"]),
        "test_c": FunctionResult(0, ["test_c skipped"]),
    }
    commands = {"true": CommandResult(0, 3.0, None), "false": CommandResult(1, 3.0, None)}
    line = judge(target, Measured(results, [{**FIGURE, "value": 5.6}], commands))
    assert (line.verdict, line.measured) == (verdict, measured)
    assert note in line.note


def test_the_median_of_a_claim_is_judged_apart_from_its_p99() -> None:
    values = {"claim, p50, idle": 3.1, "claim, p99, idle": 5.6, "claim, p99, 100 pending tasks": 1}
    figures = [{**FIGURE, "name": name, "value": value} for name, value in values.items()]
    claims = [target for target in TARGETS if target.text.startswith("claim a task")]
    lines = [judge(target, Measured({}, figures)) for target in claims]
    assert [(line.measured, line.verdict) for line in lines] == [
        ("p50 3.1 ms", Verdict.MET),
        ("p99 5.6 ms", Verdict.MISSED),
    ]


def test_results_of_pytest_are_read_by_function(tmp_path: Path) -> None:
    (tmp_path / "tests.xml").write_text(
        '<testsuites><testsuite><testcase name="test_a[1]" time="1"/><testcase name="test_a[2]" '
        'time="2"><properties><property name="papers" value="7"/></properties></testcase>'
        '<testcase name="test_b" time="0"><skipped/></testcase></testsuite></testsuites>'
    )
    found: dict[str, FunctionResult] = {}
    for _ in range(2):
        read_tests(tmp_path / "tests.xml", found)
    read_tests(tmp_path / "nothing.xml", found)
    assert found == {
        "test_a": FunctionResult(4, values={"papers": "7"}),
        "test_b": FunctionResult(0, ["test_b skipped"] * 2),
    }


def test_no_test_may_take_longer_than_five_minutes(pytestconfig: pytest.Config) -> None:
    assert float(pytestconfig.getini("timeout")) == 300


def test_both_pages_have_all_lines_and_plots_and_keep_text_as_text() -> None:
    line = Line("a <b>|</b>", "`test_a`", "1", "at most 2", Verdict.MISSED, "<i>")
    killed = {"killed": "[[1.0, 1.2]]", "acknowledged": "[[0, 0], [1, 100], [2, 300]]"}
    measured = Measured({"test_a": FunctionResult(1, values=killed)}, [FIGURE])
    page: Page = make_page({"Tasks": [line]}, measured, "today")
    assert page.summary == "1 targets: 1 missed."
    assert r"| a \<b>\|\</b> | `test_a` | 1 | at most 2 | missed. \<i> |" in markdown(page)
    shown = html(page)
    assert "a &lt;b&gt;|&lt;/b&gt;" in shown
    assert "<i>" not in shown
    assert shown.count("<svg") == 2
    assert "200 ms" in shown, "the time without a leader"

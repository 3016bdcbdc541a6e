import json

import pytest

from tests.cost import __main__ as command
from tests.cost import baseline, budget
from tests.cost.counts import PROCESSES


@pytest.fixture
def run(tmp_path, monkeypatch, capsys):
    """Runs the command with a given cost of the leader; budget and baseline are 1,000."""

    def run(leader, *arguments):
        counts = {load: {role: {"a/b.py:f": 1000} for role in PROCESSES} for load in budget.LOADS}
        counts["lone"]["leader"] = {"a/b.py:f": 400, "a/c.py:g": leader - 400}
        monkeypatch.setattr(command, "_measure", lambda *_: counts)
        return command.main(list(map(str, arguments))), " ".join(capsys.readouterr().out.split())

    monkeypatch.setattr(budget, "PATH", tmp_path / "budget.json")
    monkeypatch.setattr(budget.grpcio_versions, "is_tested", lambda: True)
    monkeypatch.setattr(baseline, "PATH", tmp_path / "baseline.json")
    write_baseline()
    run(1000, "--write-budget")
    return run


def write_baseline(loads=budget.LOADS, python=budget.PYTHON, accepted=()):
    counts = {load: dict.fromkeys(PROCESSES, 1000) for load in loads}
    content = {"python": python, "bytecodes": counts, "accepted": accepted}
    baseline.PATH.write_text(json.dumps(content))


@pytest.mark.parametrize("path", [budget.PATH, baseline.PATH], ids=["budget", "baseline"])
def test_the_committed_counts_have_each_load_and_role(path):
    counts = json.loads(path.read_text())["bytecodes"]
    assert list(counts) == list(budget.LOADS)
    assert all(roles.keys() == PROCESSES.keys() for roles in counts.values())


def test_one_count_over_three_percent_fails_until_the_budget_is_rewritten(run):
    assert run(1030)[0] == 0
    status, output = run(1031)
    assert status == 1
    assert "error: lone, leader: 1,031 bytecodes are 3.1 % over the budget of 1,000" in output
    run(1031, "--write-budget")
    assert run(1031)[0] == 0


def test_small_steps_that_each_renew_the_budget_fail_at_the_baseline(run):
    for leader in (1020, 1040, 1060):
        assert run(leader)[0] == 0
        status, output = run(leader, "--write-budget")
        assert status == 0
    assert "the closest to its limit is lone, leader: +6.0 %" in output
    for options in ((), ("--write-budget",), ()):
        status, output = run(1061, *options)
        assert status == 1
        assert "all counts are within the budget" in output
        assert "error: lone, leader: 1,061 bytecodes are 6.1 % over the baseline of 1,000" in output


def test_an_accepted_cost_raises_only_its_own_limit_by_its_bytecodes(run):
    costs = [
        ("lone", "leader", 30),
        ("lone", "leader", 70),
        ("lone", "SDK", 5),
        ("keys", "leader", 9),
    ]
    fields = ("load", "role", "bytecodes")
    write_baseline(accepted=[dict(zip(fields, each, strict=True), reason="a") for each in costs])
    assert run(1160, "--write-budget")[0] == 0
    status, output = run(1161)
    assert status == 1
    assert "16.1 % over the baseline of 1,000; the limit is 1,160" in output


def test_the_committed_baseline_is_for_the_same_python_and_explains_each_cost():
    content = json.loads(baseline.PATH.read_text())
    assert content["python"] == json.loads(budget.PATH.read_text())["python"]
    for cost in content["accepted"]:
        assert cost["role"] in content["bytecodes"][cost["load"]]
        assert cost["reason"]


@pytest.mark.parametrize(
    ("lack", "error"),
    [
        ({"loads": budget.LOADS[1:]}, "error: the baseline lacks the load cycle"),
        ({"python": "cpython 3.1"}, "error: the baseline counts the bytecodes of cpython 3.1,"),
    ],
)
def test_a_budget_for_a_new_load_or_python_needs_its_baseline(run, lack, error):
    write_baseline(**lack)
    status, output = run(1000, "--write-budget")
    assert status == 1
    assert error in output


def test_a_loose_budget_is_pointed_out(run):
    assert "note" not in run(960)[1]
    status, output = run(900)
    assert status == 0
    assert "note: lone, leader: 900 bytecodes are 10.0 % under" in output


def test_another_python_is_not_checked(run, monkeypatch):
    monkeypatch.setattr(budget, "PYTHON", "cpython 3.99")
    status, output = run(2000)
    assert status == 0
    assert "not checked" in output
    assert "cpython 3.99" in output


@pytest.mark.parametrize("option", ["--only=lone", "--secure", "--instructions", "--checkout=."])
def test_other_measurements_neither_check_nor_write_the_budget(run, option):
    assert run(2000, option)[0] == 0
    with pytest.raises(SystemExit):
        run(2000, option, "--write-budget")
    assert run(2000)[0] == 1


def test_a_comparison_names_the_module_that_has_grown(run, tmp_path):
    run(1000, "--save", saved := tmp_path / "saved.json")
    _, output = run(1200, "--only=lone", "--by=module", "--against", saved)
    assert output.endswith(
        "lone 1,000 1,200 1,000 4,200 ratio 1.000 1.200 1.000 1.050 a/c.py +0 +200 +0 +200"
    )
    with pytest.raises(SystemExit, match="has no saved instructions"):
        run(1000, "--instructions", "--against", saved)

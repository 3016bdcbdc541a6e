"""Options that choose what a command does with the results of its work, which is replaced."""

import json

import pytest

from gaia_grpc.testing._conformance import _run
from tests.cli.options.program import run


def test_conformance_prints_json(monkeypatch, capsys):
    monkeypatch.setattr(_run, "run_test", lambda *_, **__: None)
    assert run(["conformance", "--worker", "sh wo", "--json"]) == 0
    [program] = json.loads(capsys.readouterr().out)["programs"]
    assert (program["role"], program["command"]) == ("worker", "sh wo")


@pytest.mark.parametrize(
    ("broken", "untested", "verdict", "error"),
    [
        ({}, {}, "passed", ""),
        ({"failover": "it hung"}, {}, "broke: failover", 'broke the rule "failover": it hung'),
        ({}, {"freeze": "it was idle"}, "not tested: freeze", "tested with freeze: it was idle"),
    ],
)
def test_conformance_fails_unless_each_program_has_passed_every_fault(
    monkeypatch, capsys, broken, untested, verdict, error
):
    def run_test(programs, *_, **__):
        programs[1].broken, programs[1].untested = broken, untested
        programs[1].last_errors = list

    monkeypatch.setattr(_run, "run_test", run_test)
    assert run(["conformance", "--worker", "sh one", "--worker", "sh two"]) == bool(error)
    out, err = capsys.readouterr()
    rows = [" ".join(line.split()) for line in out.splitlines()[1:]]
    assert rows == ["sh one passed", f"sh two {verdict}"]
    assert (error in err, bool(err)) == (True, bool(error))

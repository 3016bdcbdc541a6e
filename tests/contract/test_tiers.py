"""Repetitions leave CI, but run in `make long` and when they are named."""

import os
import re
import subprocess
import sys

import pytest

from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S

PYTEST = (sys.executable, "-m", "pytest", "-p", "tests.support.quick_run", "-rp")
VARIABLES = {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
TESTS = """
import pytest
def test_first(): pass
@pytest.mark.long
def test_repetition(): pass
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("argument", "long", "expected"),
    [
        ("--all", "", ["first"]),
        ("--all", "1", ["first", "repetition"]),
        ("test_some.py", "", ["first", "repetition"]),
    ],
)
def test_a_repetition_runs_only_in_make_long_or_by_name(tmp_path, argument, long, expected):
    (tmp_path / "test_some.py").write_text(TESTS)
    done = subprocess.run(
        [*PYTEST, argument],
        cwd=tmp_path,
        env=os.environ | VARIABLES | {"GAIA_LONG": long},
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    assert re.findall(r"PASSED \S+::test_(\w+)", done.stdout) == expected


@pytest.mark.slow
def test_only_slow_leaves_out_the_quick_tests_of_its_folder_alone(tmp_path):
    for folder in ("state", "states"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / f"test_{folder}.py").write_text(TESTS.replace("long", "slow"))
    done = subprocess.run(
        [*PYTEST, "--all", "--only-slow=state"],
        cwd=tmp_path,
        env=os.environ | VARIABLES,
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    assert re.findall(r"PASSED (\w+)/\S+::test_(\w+)", done.stdout) == [
        ("state", "repetition"),
        ("states", "first"),
        ("states", "repetition"),
    ]


@pytest.mark.slow
def test_only_slow_runs_the_tests_that_the_other_run_has_not_passed(tmp_path):
    (tmp_path / "state").mkdir()
    (tmp_path / "state/test_some.py").write_text(f"{TESTS}def test_first_again(): pass")
    (tmp_path / "other.log").write_text("PASSED state/test_some.py::test_first_again\n")
    done = subprocess.run(
        [*PYTEST, "--all", "--only-slow=state", "--passed=other.log"],
        cwd=tmp_path,
        env=os.environ | VARIABLES | {"GAIA_LONG": ""},
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    assert re.findall(r"PASSED \S+::test_(\w+)", done.stdout) == ["first"]

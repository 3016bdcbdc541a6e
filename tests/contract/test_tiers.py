"""Repetitions leave CI, but run in `make long` and when they are named."""

import os
import re
import subprocess
import sys

import pytest

from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S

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
    variables = {"GAIA_LONG": long, "PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "tests.support.quick_run", "-rp", argument],
        cwd=tmp_path,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=True,
    )
    assert re.findall(r"PASSED \S+::test_(\w+)", done.stdout) == expected

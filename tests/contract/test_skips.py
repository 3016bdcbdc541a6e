"""No test is left out of CI because something is missing there."""

import os
import re
import subprocess
import sys

import pytest

from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S

TESTS = """
import pytest

from tests.support import node

@pytest.mark.skipif(True, reason="strace is not here")
def test_marked(): pass

def test_without_node(monkeypatch, tmp_path):
    monkeypatch.setattr(node, "MODULES", tmp_path)
    node.node_modules()

@pytest.mark.skip(reason="needs GAIA_DATA")
def test_allowed(): pass

@pytest.mark.xfail
def test_known(): assert False
"""


def test_the_rule_holds_for_this_suite(pytestconfig):
    assert pytestconfig.pluginmanager.has_plugin("tests.support.skips")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ci", "options", "summary"),
    [
        ("1", ["--all"], "1 failed, 1 skipped, 1 xfailed, 2 errors"),
        ("", ["--all"], "4 skipped, 1 xfailed"),
        ("1", [], "4 skipped, 1 xfailed"),
    ],
    ids=["in CI", "elsewhere", "in the quick run"],
)
def test_a_skip_for_a_missing_program_fails_only_in_ci(tmp_path, ci, options, summary):
    (tmp_path / "test_programs.py").write_text(TESTS)
    (tmp_path / "test_package.py").write_text("import pytest\npytest.importorskip('absent')")
    plugins = ["-p", "tests.support.quick_run", "-p", "tests.support.skips"]
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *plugins, "--continue-on-collection-errors", *options],
        cwd=tmp_path,
        env=os.environ | {"CI": ci, "PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )
    assert re.findall(r"= (\d.*) in [\d.]+s", done.stdout) == [summary], done.stdout + done.stderr
    assert done.returncode == summary.startswith("1 failed")

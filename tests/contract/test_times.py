"""`pytest --times` counts the CPU time of a test's child processes."""

import csv
import subprocess
import sys

import pytest

from gaia_grpc.testing import peer_environment
from tests.support.times import FILE

pytestmark = pytest.mark.slow

TESTS = """
import subprocess, sys

def test_with_a_busy_child():
    busy = "import time\\nwhile time.process_time() < 0.5: pass"
    subprocess.run([sys.executable, "-c", busy], check=True)
"""


def test_the_report_has_each_folder_and_test_with_the_time_of_its_processes(tmp_path):
    (tmp_path / "tests/busy").mkdir(parents=True)
    (tmp_path / "tests/busy/test_busy.py").write_text(TESTS)
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "tests.support.times", "--times"],
        cwd=tmp_path,
        env=peer_environment({"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}),
        capture_output=True,
        text=True,
        check=True,
    )
    [row] = csv.DictReader((tmp_path / FILE).read_text().splitlines())
    assert float(row["cpu_s"]) >= 0.45
    assert "      1  busy\n" in done.stdout
    assert "      1  tests/busy/test_busy.py::test_with_a_busy_child\n" in done.stdout

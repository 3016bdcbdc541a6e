"""Tools that run outside the environment of `make setup` say what to do."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
WITHOUT_GRPC = (
    "import sys; sys.modules['grpc'] = None; import pytest; pytest.main(['--collect-only'])"
)


def test_pytest_without_the_packages_prints_one_line() -> None:
    done = subprocess.run(
        [sys.executable, "-c", WITHOUT_GRPC],
        cwd=ROOT,
        env={**os.environ, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 1
    assert done.stdout == ""
    assert done.stderr == (
        "error: grpc is missing: run `make setup`, then `source .venv/bin/activate`\n"
    )


@pytest.mark.parametrize("when", [pytest.param("during", marks=pytest.mark.uncounted), "after"])
def test_child_processes_count_no_lines_after_a_pause_of_the_counting(when: str) -> None:
    """Peers that count need three times the time, and do not start as forks."""
    program = "import sys; sys.exit('coverage' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", program], check=False).returncode == 0

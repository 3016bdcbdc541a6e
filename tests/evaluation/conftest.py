import sys

import pytest

from tools.evaluation.__main__ import main


@pytest.fixture
def command(monkeypatch, capsys):
    """Runs `python -m tools.evaluation` in this process; returns its exit code and output."""
    # Intervals need not be exact here, and they take most of the time.
    monkeypatch.setattr("tools.evaluation.scores.DRAWS", 40)

    def run(*arguments):
        monkeypatch.setattr(sys, "argv", ["evaluation", *map(str, arguments)])
        return main(), "".join(capsys.readouterr())

    return run

"""Tables on terminals of different widths, and in a pipe."""

import io
import sys

import pytest
from gaia.task.v1.task_pb2 import Task

from gaia_grpc.cli.output import print_table
from gaia_grpc.cli.tasks.view import show_task

COLUMNS = ("TASK", "STATE", "WHAT IT DOES")
ROWS = [("t-1", "pending", "grades the essays of a whole class"), ("t-2", "failed", "-")]


def table(monkeypatch: pytest.MonkeyPatch, width: int, *, terminal: bool = True) -> list[str]:
    """Prints the table on a terminal of this width, or in a pipe; returns its lines."""
    out = io.StringIO()
    monkeypatch.setattr(out, "isatty", lambda: terminal)
    monkeypatch.setattr(sys, "stdout", out)
    monkeypatch.setenv("COLUMNS", str(width))
    print_table(COLUMNS, ROWS, "none")
    return out.getvalue().splitlines()


def test_a_pipe_gets_one_line_a_row(monkeypatch: pytest.MonkeyPatch) -> None:
    assert table(monkeypatch, 20, terminal=False) == [
        "TASK  STATE    WHAT IT DOES",
        "t-1   pending  grades the essays of a whole class",
        "t-2   failed   -",
    ]


def test_a_wide_terminal_gets_the_same(monkeypatch: pytest.MonkeyPatch) -> None:
    assert table(monkeypatch, 80) == table(monkeypatch, 80, terminal=False)


def test_a_narrower_terminal_gets_the_last_column_folded(monkeypatch: pytest.MonkeyPatch) -> None:
    assert table(monkeypatch, 35) == [
        "TASK  STATE    WHAT IT DOES",
        "t-1   pending  grades the essays of",
        "               a whole class",
        "t-2   failed   -",
    ]


def test_a_narrow_terminal_gets_paragraphs(monkeypatch: pytest.MonkeyPatch) -> None:
    assert table(monkeypatch, 28) == [
        "TASK          t-1",
        "STATE         pending",
        "WHAT IT DOES  grades the",
        "              essays of a",
        "              whole class",
        "",
        "TASK          t-2",
        "STATE         failed",
        "WHAT IT DOES  -",
    ]


def test_one_very_long_cell_widens_no_other_row(capsys):
    print_table(("A", "B"), [("a", "b"), ("x" * 10_000, "y")], "none")
    assert capsys.readouterr().out.splitlines() == ["A  B", "a  b", "x" * 10_000 + "  y"]


@pytest.mark.parametrize(("terminal", "width"), [(False, 113), (True, 70), (True, 200)])
def test_a_long_error_of_a_task_is_wrapped_once(monkeypatch, capsys, terminal, width):
    monkeypatch.setattr(sys.stdout, "isatty", lambda: terminal)
    monkeypatch.setenv("COLUMNS", str(width))
    words = ["no-such-page", "at", "all"] * 40
    show_task(Task(last_error=" ".join(words) + "\n\nend"), json_output=False)
    *lines, empty, end = capsys.readouterr().out.partition("last error")[2].splitlines()
    assert (empty, end.strip()) == ("", "end")
    assert "".join("".join(lines).split()) == "".join(words)
    assert all(width - 15 < len(line) <= width for line in lines[1:-1])
    assert len(lines) > 2
    assert terminal or " ".join(lines).split() == words

"""The view of `gaia demo`: a panel on a terminal, lines in a file."""

import asyncio
import io
import sys

import pytest

from gaia_grpc.classroom.observe import Progress
from gaia_grpc.cli.live import LiveView


class Terminal(io.StringIO):
    def isatty(self) -> bool:
        return True


def progress() -> Progress:
    return Progress(
        length_ms=300_000,
        metrics_planned=6_000,
        tasks_planned=100,
        phase="lesson",
        class_ms=90_000,
        metrics_acknowledged=1_500,
        tasks_completed=30,
        leader="n2",
        peers_up=2,
        peers=3,
        failovers=1,
    )


async def show(shown: Progress) -> None:
    task = asyncio.create_task(LiveView(shown).run())
    for _ in range(3):
        await asyncio.sleep(0)
    shown.tell("n2 leads now, term 7")
    task.cancel()
    await asyncio.wait({task})
    assert task.cancelled()


async def test_a_terminal_gets_a_panel(monkeypatch: pytest.MonkeyPatch) -> None:
    terminal = Terminal()
    monkeypatch.setattr(sys, "stdout", terminal)
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setenv("COLUMNS", "80")
    await show(progress())
    text = terminal.getvalue()
    for part in (
        "GAIA demo: lesson",
        "1:30 of 5:00",
        "1,500 of 6,000",
        "30 of 100 graded",
        "leader n2, 2 of 3 peers up, 1 leader change",
        "1:30  n2 leads now, term 7",
    ):
        assert part in text


@pytest.mark.parametrize("columns", [50, 80])
async def test_a_narrow_terminal_gets_a_panel_of_the_same_height(
    monkeypatch: pytest.MonkeyPatch, columns: int
) -> None:
    terminal = Terminal()
    monkeypatch.setattr(sys, "stdout", terminal)
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setenv("COLUMNS", str(columns))
    shown = progress()
    for _ in range(10):
        shown.tell("alert opened: student-05 in reading, excessive_errors (critical) " * 3)
    await show(shown)
    last = terminal.getvalue().split("GAIA demo")[-1]
    assert last.count("\n") <= 20
    assert all(len(line) <= columns for line in last.splitlines()[1:-1])


async def test_a_file_gets_lines(capsys: pytest.CaptureFixture[str]) -> None:
    await show(progress())
    assert capsys.readouterr().out.splitlines() == [
        "1:30  1,500 metrics stored, 30 answers graded, 2 of 3 peers up, leader n2",
        "1:30  n2 leads now, term 7",
    ]


async def test_long_lines_in_a_file_are_wrapped(capsys):
    shown = progress()
    shown.metrics_acknowledged, shown.leader = 12_000_000, "jetstream"
    shown.tell("peer gaia-2.gaia-peers.oak-primary-school.svc.cluster.example:50051 is down")
    await show(shown)
    printed = capsys.readouterr().out
    assert max(map(len, printed.splitlines())) <= 80
    assert {"down", "jetstream"} <= set(printed.split())

"""Shows the class of `gaia demo`: a panel on a terminal, plain lines in a file or pipe."""

import asyncio
import shutil
import sys
import textwrap
import time

lazy from rich.console import Console, Group, RenderableType
lazy from rich.live import Live
lazy from rich.panel import Panel
lazy from rich.table import Table
lazy from rich.text import Text

from gaia_grpc.cli.demo_report import WIDTH
from gaia_grpc.cli.output import counted
lazy from gaia_grpc.classroom.observe import Progress

REFRESH_S = 0.12
PLAIN_INTERVAL_S = 1.0
EVENT_LINES = 10
BAR_WIDTH = 40
FACTS_WIDTH = 62


class LiveView:
    """Shows a `Progress`."""

    def __init__(self, progress: Progress) -> None:
        self._progress = progress
        self._events_printed = 0
        self._rate_from = (time.monotonic(), 0)
        self._rate = 0.0

    async def run(self) -> None:
        """Shows the class until cancelled; the last state stays on the screen."""
        if sys.stdout.isatty():
            await self._run_panel()
        else:
            await self._run_plain()

    async def _run_panel(self) -> None:
        with Live(self._panel(), console=Console(), auto_refresh=False) as live:
            try:
                while True:
                    live.update(self._panel(), refresh=True)
                    await asyncio.sleep(REFRESH_S)
            finally:
                live.update(self._panel(), refresh=True)

    async def _run_plain(self) -> None:
        next_line_s = 0.0
        try:
            while True:
                self._print_new_events()
                if time.monotonic() >= next_line_s and self._progress.phase == "lesson":
                    next_line_s = time.monotonic() + PLAIN_INTERVAL_S
                    _print_wrapped(self._line())
                await asyncio.sleep(REFRESH_S)
        finally:
            self._print_new_events()

    def _print_new_events(self) -> None:
        events = self._progress.events
        for text in events[self._events_printed :]:
            _print_wrapped(text)
        self._events_printed = len(events)

    def _line(self) -> str:
        progress = self._progress
        return (
            f"{_clock(progress.class_ms)}  {progress.metrics_acknowledged:,} metrics stored, "
            f"{counted(progress.tasks_completed, 'answer')} graded, "
            f"{progress.peers_up} of {progress.peers} peers up, leader {progress.leader or 'none'}"
        )

    def _panel(self) -> RenderableType:
        progress = self._progress
        self._measure_rate()
        facts = Table.grid(padding=(0, 2))
        facts.add_row("lesson", _bar(progress.class_ms, progress.length_ms),
                      f"{_clock(progress.class_ms)} of {_clock(progress.length_ms)}")  # fmt: skip
        facts.add_row("metrics", _bar(progress.metrics_acknowledged, progress.metrics_planned),
                      f"{progress.metrics_acknowledged:,} of {progress.metrics_planned:,} "
                      f"stored, {self._rate:,.0f}/s")  # fmt: skip
        facts.add_row("answers", _bar(progress.tasks_completed, progress.tasks_planned),
                      f"{progress.tasks_completed} of {progress.tasks_planned} graded")  # fmt: skip
        leader = progress.leader or "none"
        facts.add_row("cluster", "", Text(
            f"leader {leader}, {progress.peers_up} of {progress.peers} peers up, "
            f"{counted(progress.failovers, 'leader change')}",
            style="" if progress.leader else "bold red",
        ))  # fmt: skip
        lines = progress.events[-EVENT_LINES:]
        # With line breaks the panel would be higher than the screen.
        events = Text(
            "\n".join(lines + [""] * (EVENT_LINES - len(lines))), no_wrap=True, overflow="ellipsis"
        )
        return Panel(Group(facts, Text(""), events), title=f"GAIA demo: {progress.phase}")

    def _measure_rate(self) -> None:
        now_s, done = time.monotonic(), self._progress.metrics_acknowledged
        since_s, before = self._rate_from
        if now_s - since_s >= 1.0:
            self._rate = (done - before) / (now_s - since_s)
            self._rate_from = (now_s, done)


def _print_wrapped(text: str) -> None:
    print(textwrap.fill(text, WIDTH, subsequent_indent=" " * 6), flush=True)


def _bar(done: int, of: int) -> str:
    # The text beside the bar needs the rest of a narrow terminal.
    width = max(8, min(BAR_WIDTH, shutil.get_terminal_size().columns - FACTS_WIDTH))
    filled = min(width, width * done // max(of, 1))
    return "█" * filled + "░" * (width - filled)


def _clock(milliseconds: int) -> str:
    seconds = milliseconds // 1_000
    return f"{seconds // 60}:{seconds % 60:02d}"

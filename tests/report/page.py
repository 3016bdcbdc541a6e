"""Writes the report as Markdown and as HTML."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from html import escape
from pathlib import Path

from tests.report.judge import Line, Verdict
from tests.report.measure import Measured
from tests.report.plots import plot_durations, plot_failovers

COLUMNS = ("", "shown by", "measured", "wanted", "result")
STYLE = """
:root { color-scheme: light dark }
body { font: 16px/1.5 sans-serif; max-width: 75rem; margin: 2rem auto; padding: 0 1rem }
table { border-collapse: collapse; width: 100%; table-layout: fixed }
th:nth-child(1) { width: 34% }
th:nth-child(2) { width: 26% }
th:nth-child(4) { width: 15% }
th, td { text-align: left; vertical-align: top; padding: .4rem .6rem; border-top: 1px solid #8885 }
td:nth-child(2) { font-size: .8rem; overflow-wrap: anywhere }
.missed, .not-shown { font-weight: bold; color: #c4432b }
.note { font-size: .9rem; opacity: .8 }
svg { width: 100%; height: auto }
"""


@dataclass(slots=True)
class Page:
    """All that the report shows."""

    heading: str
    sections: Mapping[str, Sequence[Line]]
    plots: dict[str, str] = field(default_factory=dict)
    """Caption -> SVG."""

    @property
    def lines(self) -> list[Line]:
        return [line for lines in self.sections.values() for line in lines]

    @property
    def summary(self) -> str:
        """Counts the results."""
        counts = dict.fromkeys(Verdict, 0)
        for line in self.lines:
            counts[line.verdict] += 1
        found = [f"{count} {verdict}" for verdict, count in counts.items() if count]
        return f"{len(self.lines)} targets: {', '.join(found)}."

    @property
    def shortfalls(self) -> list[str]:
        """Says what is missed or not shown, and by how much."""
        return [
            f"{line.verdict}: {line.text.rstrip('.')}: {line.measured}. {line.note}"
            for line in self.lines
            if not line.ok
        ]


def make_page(sections: Mapping[str, Sequence[Line]], measured: Measured, date: str) -> Page:
    """Adds the plots for which there are measurements."""
    page = Page(f"{date}. {measured.machine}".strip(), sections)
    if durations := plot_durations(measured.figures):
        page.plots[
            "Durations. A line goes from the fastest 1 % to the slowest 1 %, the broad part holds "
            "the middle half. Black is the median, red the longest that is allowed."
        ] = durations
    for result in measured.tests.values():
        if "killed" in result.values:
            page.plots["A class while leaders are killed. Red is the time without a leader."] = (
                plot_failovers(
                    json.loads(result.values["acknowledged"]), json.loads(result.values["killed"])
                )
            )
    return page


def write(page: Page, folder: Path) -> Path:
    """Writes both forms and the plots; returns the path of the HTML page."""
    folder.mkdir(parents=True, exist_ok=True)
    for number, plot in enumerate(page.plots.values(), start=1):
        (folder / f"plot-{number}.svg").write_text(plot, encoding="utf-8")
    (folder / "report.md").write_text(markdown(page), encoding="utf-8")
    path = folder / "report.html"
    path.write_text(html(page), encoding="utf-8")
    return path


def markdown(page: Page) -> str:
    """Returns the page for reviews and code hosts."""
    parts = ["# Targets", page.heading, f"**{page.summary}**"]
    parts += ["\n".join(f"- {plain(each)}" for each in page.shortfalls)] if page.shortfalls else []
    for number, caption in enumerate(page.plots, start=1):
        parts.append(f"![{caption}](plot-{number}.svg)\n\n{caption}")
    for title, lines in page.sections.items():
        rows = [f"| {' | '.join(COLUMNS)} |", f"|{' --- |' * len(COLUMNS)}"]
        for line in lines:
            result = f"{line.verdict}. {line.note}" if line.note else line.verdict
            cells = [plain(line.text), line.shown_by, line.measured, line.wanted, plain(result)]
            rows.append(f"| {' | '.join(cells)} |")
        parts += [f"## {title}", "\n".join(rows)]
    return "\n\n".join(parts) + "\n"


def plain(words: str) -> str:
    """Returns a text that a cell of a Markdown table shows as it is."""
    return re.sub(r"([|<*_\\`])", r"\\\1", words)


def html(page: Page) -> str:
    """Returns the page for browsers. It loads nothing."""
    parts = [
        '<!doctype html>\n<html lang="en">\n<meta charset="utf-8">',
        '<meta name="viewport" content="width=device-width">',
        f"<title>GAIA: targets</title>\n<style>{STYLE}</style>",
        f"<h1>Targets</h1>\n<p>{escape(page.heading)}\n<p><strong>{escape(page.summary)}</strong>",
    ]
    parts += ["<ul>", *(f"<li>{escape(each)}" for each in page.shortfalls), "</ul>"]
    for caption, plot in page.plots.items():
        parts.append(f"<figure>\n{plot}\n<figcaption>{escape(caption)}</figcaption>\n</figure>")
    for title, lines in page.sections.items():
        heads = "".join(f"<th>{column}" for column in COLUMNS)
        parts.append(f"<h2>{escape(title)}</h2>\n<table>\n<tr>{heads}")
        parts += [html_row(line) for line in lines]
        parts.append("</table>")
    return "\n".join(parts) + "\n"


def html_row(line: Line) -> str:
    """Returns a row; backquotes become code."""
    kind = line.verdict.replace(" ", "-")
    note = f'<div class="note">{escape(line.note)}</div>' if line.note else ""
    cells = [
        escape(line.text) + note,
        re.sub(r"`([^`]+)`", r"<code>\1</code>", escape(line.shown_by)),
        escape(line.measured),
        escape(line.wanted),
        f'<span class="{kind}">{line.verdict}</span>',
    ]
    return "<tr>" + "".join(f"<td>{cell}" for cell in cells)

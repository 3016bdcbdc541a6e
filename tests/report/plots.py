"""Plots as SVG, in the text's colour, so that they fit light and dark pages."""

import math
from collections.abc import Sequence
from html import escape
from typing import Any

from tools.benchmarks.figures import SPREAD
from tools.benchmarks.run import number

WIDTH = 900
LABELS = 400
"""Width of the names beside the durations."""
RIGHT = 40
ROW = 26
HEIGHT = 240
STEP_S = 0.5
"""Metrics are counted over so many seconds."""
ACCENT = "#1a7f5a"
WARNING = "#c4432b"


def svg(height: int, title: str, parts: Sequence[str]) -> str:
    """Returns a whole image; `title` says what it shows to those who can't see it."""
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" role="img" '
            f'font-family="sans-serif" font-size="13" fill="currentColor" stroke="none">',
            f"<title>{escape(title)}</title>",
            *parts,
            "</svg>",
        ]
    )


def text(x: float, y: float, words: str, anchor: str = "start") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}">{escape(words)}</text>'


def line(x1: float, y1: float, x2: float, y2: float, width: float, colour: str) -> str:
    ends = f'x1="{x1:.1f}" y1="{y1:.1f}" x2="{x2:.1f}" y2="{y2:.1f}"'
    return f'<line {ends} stroke="{colour}" stroke-width="{width:g}"/>'


def plot_durations(figures: Sequence[dict[str, Any]]) -> str:
    """Draws the distribution of each duration: p1 to p99, p25 to p75, the median and the limit."""
    shown = [each for each in figures if each["spread"]]
    if not shown:
        return ""
    places = {percent: place for place, percent in enumerate(SPREAD)}
    values = [value for each in shown for value in (*each["spread"], each["guide"] or 1.0)]
    low = math.floor(math.log10(max(min(values), 0.01)))
    high = max(math.ceil(math.log10(max(values))), low + 1)

    def at(milliseconds: float) -> float:
        share = (math.log10(max(milliseconds, 10.0**low)) - low) / (high - low)
        return LABELS + share * (WIDTH - LABELS - RIGHT)

    bottom = ROW * (len(shown) + 1)
    parts = []
    for power in range(low, high + 1):
        x = at(10.0**power)
        parts.append(line(x, ROW / 2, x, bottom, 0.3, "currentColor"))
        parts.append(text(x, bottom + 16, number(10.0**power, "ms"), "middle"))
    for row, each in enumerate(shown, start=1):
        y, spread = row * ROW, [at(value) for value in each["spread"]]
        parts.append(text(LABELS - 12, y + 4, each["name"].replace(", p99", ""), "end"))
        parts.append(line(spread[places[1]], y, spread[places[99]], y, 2, ACCENT))
        parts.append(line(spread[places[25]], y, spread[places[75]], y, 10, ACCENT))
        median = spread[places[50]]
        parts.append(line(median, y - 8, median, y + 8, 3, "currentColor"))
        if each["guide"]:
            x = at(each["guide"])
            parts.append(line(x, y - 10, x, y + 10, 3, WARNING))
    return svg(bottom + 24, "Durations on a logarithmic axis", parts)


def plot_failovers(
    acknowledged: Sequence[tuple[float, int]], killed: Sequence[tuple[float, float]]
) -> str:
    """Draws the metrics acknowledged a second. Bars show the times without a leader."""
    rates: list[tuple[float, float]] = []
    (begin_s, begin), total = acknowledged[0], acknowledged[-1][1]
    for at_s, count in acknowledged[1:]:
        if begin == total:  # the class is over
            break
        if at_s - begin_s >= STEP_S:
            rates.append((at_s, (count - begin) / (at_s - begin_s)))
            begin_s, begin = at_s, count
    if not rates:
        return ""
    end_s, most = rates[-1][0], max(1.0, *(rate for _, rate in rates))
    left, bottom = 70.0, HEIGHT - 30.0

    def x(seconds: float) -> float:
        return left + seconds / end_s * (WIDTH - left - RIGHT)

    def y(rate: float) -> float:
        return bottom - rate / most * (bottom - 46)

    parts = []
    for place, (dead_s, led_s) in enumerate(killed):
        width = max(x(led_s) - x(dead_s), 2.0)
        size = f'x="{x(dead_s):.1f}" y="36" width="{width:.1f}" height="{bottom - 36:.1f}"'
        parts.append(f'<rect {size} fill="{WARNING}" opacity="0.5"/>')
        # Neighbours take turns in two rows, so that close ones do not overlap.
        label = f"{(led_s - dead_s) * 1e3:,.0f} ms"
        parts.append(text(x(dead_s) + width / 2, 14 + place % 2 * 16, label, "middle"))
    points = " ".join(f"{x(at_s):.1f},{y(rate):.1f}" for at_s, rate in rates)
    parts.append(f'<polyline points="{points}" fill="none" stroke="{ACCENT}" stroke-width="2"/>')
    parts.append(line(left, bottom, WIDTH - RIGHT, bottom, 1, "currentColor"))
    parts.append(text(left - 8, y(most) + 4, number(most, "/s"), "end"))
    parts.append(text(left - 8, bottom, "0", "end"))
    parts += [
        text(x(seconds), bottom + 18, f"{seconds} s", "middle")
        for seconds in range(0, int(end_s) + 1, max(1, int(end_s) // 10))
    ]
    return svg(HEIGHT, "Metrics acknowledged a second while leaders are killed", parts)

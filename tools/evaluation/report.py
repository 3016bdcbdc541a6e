"""Writes the report: tables in Markdown, reliability plots as PNG."""

from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

import matplotlib as mpl
import numpy as np
lazy from matplotlib import pyplot

from tools.evaluation.scores import BINS

INTRODUCTION = """# How good the detector is

It predicts **unproductive struggle in the next 5 minutes**. It reads no emotion, and nothing here
says anything about frustration. No student is part of the fit that judges them. Intervals (95 %)
come from drawing students again. The code that computes inputs, confidences and severities is the
one that the peers run.
"""


class Target(NamedTuple):
    """One line of the table of targets."""

    test: str
    what: str
    wanted: str
    found: str
    met: bool


def table(head: Sequence[str], lines: Sequence[Sequence[str]]) -> str:
    """A Markdown table."""
    found = [" | ".join(head), " | ".join(["---"] * len(head))]
    found += [" | ".join(line) for line in lines]
    return "\n".join(f"| {line} |" for line in found) + "\n"


def target_lines(targets: Sequence[Target]) -> str:
    """A table of the targets, met or missed."""
    return table(
        ("test", "what", "target", "found", "met"),
        [
            (each.test, each.what, each.wanted, each.found, "yes" if each.met else "**no**")
            for each in targets
        ],
    )


def plot(path: Path, title: str, labels: np.ndarray, scores: np.ndarray) -> None:
    """A reliability plot: mean confidence and share of positives of ten bins of equal size."""
    mpl.use("Agg")

    parts = [part for part in np.array_split(np.argsort(scores, kind="stable"), BINS) if len(part)]
    said = [float(scores[part].mean()) for part in parts]
    seen = [float(labels[part].mean()) for part in parts]
    figure, axes = pyplot.subplots(figsize=(5, 5))
    end = max(0.2, *said, *seen) * 1.1
    axes.plot([0, end], [0, end], color="grey", linewidth=1, label="perfect")
    axes.plot(said, seen, marker="o", label="ten bins")
    axes.axhline(float(labels.mean()), color="grey", linestyle=":", label="base rate")
    axes.set(title=title, xlabel="confidence", ylabel="share that struggled")
    axes.set(xlim=(0, end), ylim=(0, end))
    axes.legend()
    figure.tight_layout()
    figure.savefig(path, dpi=120)
    pyplot.close(figure)

"""Scores of predictors, with intervals from drawing students again."""

from collections.abc import Callable
from typing import NamedTuple

import numpy as np
from scipy.stats import rankdata

DRAWS = 500
BINS = 10


class Interval(NamedTuple):
    """A figure and its 95 % interval."""

    value: float
    low: float
    high: float

    def __str__(self) -> str:
        return f"{self.value:.3f} [{self.low:.3f}, {self.high:.3f}]"


class Score(NamedTuple):
    """The scores of one predictor."""

    auc: Interval
    within_auc: float
    """Mean over the students who have both outcomes."""
    brier: Interval
    ece: float


def auc(labels: np.ndarray, scores: np.ndarray) -> float:
    """Area under the ROC curve; nan if all outcomes are equal."""
    bad = labels == 1
    count, others = int(bad.sum()), int((~bad).sum())
    if not count or not others:
        return float("nan")
    return float((rankdata(scores)[bad].sum() - count * (count + 1) / 2) / (count * others))


def brier(labels: np.ndarray, scores: np.ndarray) -> float:
    """Mean squared distance to the outcome."""
    return float(((scores - labels) ** 2).mean())


def calibration_error(labels: np.ndarray, scores: np.ndarray) -> float:
    """Expected calibration error over 10 bins of equal size."""
    total = 0.0
    for part in np.array_split(np.argsort(scores, kind="stable"), BINS):
        if len(part):
            total += abs(float(scores[part].mean() - labels[part].mean())) * len(part)
    return total / len(labels)


def rows_of(groups: np.ndarray) -> list[np.ndarray]:
    """The rows of each group."""
    codes = np.unique(groups, return_inverse=True)[1]
    order = np.argsort(codes, kind="stable")
    return list(np.split(order, np.cumsum(np.bincount(codes))[:-1]))


def bootstrap(groups: np.ndarray, figure: Callable[[np.ndarray], float]) -> Interval:
    """`figure` of the rows of all groups, and of groups drawn with replacement."""
    random = np.random.default_rng(20_261_122)
    parts = rows_of(groups)
    found = []
    for _ in range(DRAWS):
        drawn = random.integers(0, len(parts), len(parts))
        value = figure(np.concatenate([parts[at] for at in drawn]))
        if not np.isnan(value):
            found.append(value)
    low, high = np.percentile(found, [2.5, 97.5])
    return Interval(figure(np.arange(len(groups))), float(low), float(high))


def score(groups: np.ndarray, labels: np.ndarray, scores: np.ndarray) -> Score:
    """Computes all scores of a predictor."""
    within = [
        auc(labels[rows], scores[rows])
        for rows in rows_of(groups)
        if labels[rows].min() != labels[rows].max()
    ]
    return Score(
        bootstrap(groups, lambda rows: auc(labels[rows], scores[rows])),
        float(np.mean(within)) if within else float("nan"),
        bootstrap(groups, lambda rows: brier(labels[rows], scores[rows])),
        calibration_error(labels, scores),
    )


def difference(
    groups: np.ndarray, labels: np.ndarray, first: np.ndarray, second: np.ndarray
) -> Interval:
    """AUC of the first predictor minus that of the second."""
    return bootstrap(
        groups, lambda rows: auc(labels[rows], first[rows]) - auc(labels[rows], second[rows])
    )

"""Fits the three weights of the model for all apps: ridge towards 0, weights of 0 or more.

The scale of the inputs is that of `any-1`. Each app has an intercept of its own, because its base
rate is learnt apart, and the same say, however many students it has.
"""

from collections.abc import Sequence
from dataclasses import replace

import numpy as np
from scipy.optimize import brentq, minimize

from gaia_grpc.state.detector.app_model import HINTS, LAST, USUAL
from gaia_grpc.state.models import any_1
from gaia_grpc.state.models.form import Model
from tools.evaluation.points import Look

RIDGE = 30.0
RELEASED = np.array(
    [
        any_1.MODEL.weights[USUAL].level,
        any_1.MODEL.weights[LAST].now,
        any_1.MODEL.weights[HINTS].now,
    ]
)
"""Weights of the usual error rate, the last 10 answers and the hints."""
type Part = tuple[np.ndarray, np.ndarray]
"""The inputs of one app, a row for each look, and the outcomes."""


def inputs_of(looks: Sequence[Look]) -> np.ndarray:
    """The three inputs in deviations from the cohort, for looks at the released model."""
    return np.array([look.estimate.contributions for look in looks]) / RELEASED


def fit_weights(parts: Sequence[Part], ridge: float = RIDGE) -> np.ndarray:
    """One set of weights for several apps."""
    count = len(parts)
    x = np.vstack([part[0] for part in parts])
    y = np.concatenate([part[1] for part in parts])
    app = np.repeat(np.arange(count), [len(part[1]) for part in parts])
    say = np.array([len(y) / count / len(part[1]) for part in parts])[app]

    def loss(found: np.ndarray) -> tuple[float, np.ndarray]:
        weights = found[count:]
        odds = found[app] + x @ weights
        error = say * (1.0 / (1.0 + np.exp(-odds)) - y)
        value = say @ (np.logaddexp(0.0, odds) - y * odds) + ridge / 2 * (weights**2).sum()
        return value, np.r_[np.bincount(app, error, count), x.T @ error + ridge * weights]

    bounds = [(None, None)] * count + [(0.0, None)] * x.shape[1]
    start = np.zeros(count + x.shape[1])
    return np.asarray(minimize(loss, start, jac=True, method="L-BFGS-B", bounds=bounds).x[count:])


def intercept_for(odds: np.ndarray, mean: float) -> float:
    """The intercept with which the probabilities have this mean."""
    return float(brentq(lambda start: (1 / (1 + np.exp(-odds - start))).mean() - mean, -30, 30))


def model_of(weights: np.ndarray, parts: Sequence[Part]) -> Model:
    """The model with these weights, for an app of which nothing is known yet."""
    released = any_1.MODEL
    starts = [intercept_for(x @ weights, released.base_rate) for x, _ in parts]
    features = list(released.weights)
    features[USUAL] = replace(features[USUAL], level=float(weights[0]))
    features[LAST] = replace(features[LAST], now=float(weights[1]))
    features[HINTS] = replace(features[HINTS], now=float(weights[2]))
    return replace(
        released,
        version="other-apps",
        intercept=float(np.mean(starts)),
        weights=tuple(features),
        calibration=((0.0, 0.0), (1.0, 1.0)),
    )

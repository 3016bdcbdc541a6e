"""The parts of a model. `make fit` writes models as data; a released model never changes."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Weight:
    """One feature of `detector/features.py` in a model."""

    feature: str
    mean: float
    """Mean in the cohort."""
    deviation: float
    """Standard deviation in the cohort; more than 0."""
    now: float
    """Added to the log-odds for each deviation above the mean in the window; 0 or more."""
    level: float
    """The same for the student's own long-run level; 0 or more."""


@dataclass(frozen=True, slots=True)
class Model:
    """A logistic model with weights of 0 or more, and its calibration."""

    version: str
    since_level: int
    """First feature level at which every peer knows the model."""
    base_rate: float
    """Confidence for a student without data."""
    intercept: float
    weights: tuple[Weight, ...]
    """In the order of `features.FEATURES`."""
    calibration: tuple[tuple[float, float], ...]
    """(uncalibrated, calibrated), both ascending from 0 to 1; linear between them."""
    reliability: tuple[tuple[float, float, int], ...]
    """(lowest confidence, share that struggled, number of windows), counted on students that the
    model was not fitted to. Empty if the model was fitted to no data."""

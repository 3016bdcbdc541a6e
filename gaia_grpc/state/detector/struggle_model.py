"""The model: a calibrated probability of unproductive struggle in the next 5 minutes.

It is no reading of an emotion. It is a logistic model on the features (features.py), each as it is
now and as the student's own long-run level (windows/level.py). They are put on the cohort's scale
and capped to [-2, 4]. Weights are 0 or more, so more evidence never lowers a confidence.

With little evidence the result is drawn to the base rate: c = base + (p - base) * m / (m + 6), with
m answers and hints in the window. Below the base rate m counts only right answers, because
otherwise an error would speak against trouble.

If a student does nothing, `stuck` and `low_output` cannot raise a confidence, because standing
still then says nothing. A missing pause, blurred window or the like is no reassurance: these
features count only above the cohort's mean. The long-run level alone raises nothing: without an
error or hint in the window the confidence is at most the base rate.

The model uses only + - * / and comparisons on floats, with tables for exp and log. So every machine
gets the same bits.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final, NamedTuple

from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.base.text import lower
from gaia_grpc.state.detector.features import FAILURE, FEATURES, Reading, read
from gaia_grpc.state.detector.prior_model import logistic
from gaia_grpc.state.models import MODELS
from gaia_grpc.state.models.form import Model
from gaia_grpc.state.windows.level import LEARN_EVERY_MS, NOT_YET, Level
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow

MATH_PREFIX: Final = "math"
SHRINK: Final = 6.0
Z_LOW, Z_HIGH = -2.0, 4.0
SPEAKS: Final = 0.5
"""A group shows trouble if one of its features is this many deviations above the cohort."""
ONLY_ACTIVE: Final = frozenset({"stuck", "low_output"})
ONLY_RAISING: Final = frozenset({"idle", "corrections", "blur", "rapid_repeat", "pace_change"})


@dataclass(frozen=True, slots=True)
class Part:
    """The amount that one feature added to the log-odds."""

    feature: str
    value: float
    cohort: float
    own: float
    """The student's usual value."""
    contribution: float


@dataclass(frozen=True, slots=True)
class Estimate:
    """The model's result for one window."""

    model: Model
    reading: Reading
    confidence: float
    """Calibrated, rounded to millionths."""
    coverage: float
    """Share of the weights whose features had data."""
    ready: bool
    """Whether the guards hold: enough answers, long enough at work, and an error or hint now."""
    groups: int
    """Number of groups of features that show trouble."""
    failing: bool
    """Whether failure is one of them."""
    streak: float
    windows: int
    """Past windows in the student's own level."""
    owns: tuple[float, ...]
    """The student's own level of each feature that the model weighs."""
    contributions: tuple[float, ...]
    """The amount that each of them added to the log-odds."""
    by_app: bool = False
    """Whether the base rate is that of the app (app_model.py)."""

    @property
    def base_rate(self) -> float:
        """Confidence for a student without data."""
        return self.model.base_rate

    @property
    def parts(self) -> list[Part]:
        """The features that have a weight, in their order."""
        weights = self.model.weights
        places = [at for at, each in enumerate(weights) if each.now > 0 or each.level > 0]
        found = []
        for at, own, contribution in zip(places, self.owns, self.contributions, strict=True):
            value, mean = self.reading.values[at], weights[at].mean
            shown = mean if value is None else value
            found.append(Part(weights[at].feature, shown, mean, own, contribution))
        return found


class Term(NamedTuple):
    """One feature of a model, in the form that `evaluate` needs."""

    at: int
    mean: float
    deviation: float
    now: float
    level: float
    raising: bool
    only_active: bool
    group: int
    """One bit."""


_GROUPS: Final = tuple(dict.fromkeys(feature.group for feature in FEATURES))
_FAILURE_BIT: Final = 1 << _GROUPS.index(FAILURE)


def _terms(model: Model) -> tuple[Term, ...]:
    """The features that have a weight."""
    return tuple(
        Term(
            at=at,
            mean=weight.mean,
            deviation=weight.deviation,
            now=weight.now,
            level=weight.level,
            raising=name in ONLY_RAISING,
            only_active=name in ONLY_ACTIVE,
            group=1 << _GROUPS.index(group),
        )
        for at, (weight, (name, group)) in enumerate(zip(model.weights, FEATURES, strict=True))
        if weight.now > 0 or weight.level > 0
    )


class Detector:
    """The models and limits that the settings name."""

    def __init__(self, settings: Settings, models: Mapping[str, Model] = MODELS) -> None:
        """`models` by version; `tools.evaluation` passes models that are not released."""
        self._math = models[settings.text("detector.model_math")]
        self._default = models[settings.text("detector.model_default")]
        self._terms = {each.version: _terms(each) for each in (self._math, self._default)}
        self._every_ms = settings.milliseconds("detector.evaluate_every")
        self._min_decisions = settings.integer("detector.min_decisions")
        self._min_activity_ms = settings.milliseconds("detector.min_activity")
        self._typing_cap = settings.number("detector.typing_cap")

    def model_of(self, app_name: str) -> Model:
        """The model of an app, by the start of its name."""
        return self._math if lower(app_name).startswith(MATH_PREFIX) else self._default

    def due(self, window: StudentWindow, clock_ms: int) -> bool:
        """Whether new metrics may lead to an evaluation; at most one in
        `detector.evaluate_every`."""
        level = window.level
        return (
            level is None
            or level.evaluated_ms == NOT_YET
            or clock_ms - level.evaluated_ms >= self._every_ms
        )

    def learn(self, window: StudentWindow, estimate: Estimate, clock_ms: int) -> None:
        """Stores the time of an evaluation and, every 20 s, adds its window to the student's level.

        Called only with new metrics, because only then the window may change.
        """
        level = window.level
        if level is None:
            level = window.level = Level()
        level.evaluated_ms = clock_ms
        reading = estimate.reading
        known = reading.decisions + reading.hints >= self._min_decisions
        if level.learned_ms != NOT_YET and clock_ms - level.learned_ms < LEARN_EVERY_MS:
            return
        if reading.active and known and reading.activity_ms >= self._min_activity_ms:
            weights = estimate.model.weights
            level.add(
                [
                    weight.mean if value is None else value
                    for weight, value in zip(weights, reading.values, strict=True)
                ],
                clock_ms,
            )

    def evaluate(self, window: StudentWindow, app_name: str, end_ms: int) -> Estimate:
        """Applies the model to the 5 minutes that end at `end_ms`; changes no state."""
        model = self.model_of(app_name)
        terms = self._terms[model.version]
        reading = read(window, end_ms)
        level = window.level
        odds = model.intercept
        owns: list[float] = []
        contributions: list[float] = []
        groups = 0
        available = total = 0.0
        for at, mean, deviation, now, weight, raising, only_active, group in terms:
            own = level.mean(at, mean) if level is not None else mean
            contribution = weight * min(max((own - mean) / deviation, Z_LOW), Z_HIGH)
            value = reading.values[at]
            present = reading.coverage >> at & 1
            if value is not None and now > 0:
                z = min(max((value - mean) / deviation, Z_LOW), Z_HIGH)
                if (z < 0 and raising) or (z > 0 and only_active and not reading.active):
                    z = 0.0
                contribution += now * z
                if z >= SPEAKS and present:
                    groups |= group
            total += now
            if present:
                available += now
            odds += contribution
            owns.append(own)
            contributions.append(contribution)
        if reading.wrong <= 0:
            groups &= ~_FAILURE_BIT
        known = reading.decisions + reading.hints
        troubled = reading.wrong > 0 or reading.hints > 0
        return Estimate(
            model=model,
            reading=reading,
            confidence=self._confidence(model, reading, logistic(odds), troubled=troubled),
            coverage=available / total if total else 0.0,
            ready=(
                known >= self._min_decisions
                and reading.activity_ms >= self._min_activity_ms
                and troubled
            ),
            groups=groups.bit_count(),
            failing=groups & _FAILURE_BIT > 0,
            streak=reading.streak,
            windows=level.count if level is not None else 0,
            owns=tuple(owns),
            contributions=tuple(contributions),
        )

    def _confidence(self, model: Model, reading: Reading, p: float, *, troubled: bool) -> float:
        base = model.base_rate
        known = reading.decisions + reading.hints
        if p < base:
            known = reading.decisions - reading.wrong
        shrunk = base + (p - base) * known / (known + SHRINK)
        confidence = calibrate(model, shrunk)
        if not troubled:
            confidence = min(confidence, base)
        if not known and not reading.wrong:
            confidence = min(confidence, self._typing_cap)
        return round(confidence * MICRO) / MICRO


def calibrate(model: Model, value: float) -> float:
    """The model's calibration, linear between its points."""
    low = model.calibration[0]
    for high in model.calibration[1:]:
        if value <= high[0]:
            return low[1] + (high[1] - low[1]) * (value - low[0]) / (high[0] - low[0])
        low = high
    return low[1]

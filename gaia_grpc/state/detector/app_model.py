"""The model for every app, from feature level 12 on: how likely a student struggles soon.

It is no reading of an emotion. It is a logistic model on three inputs: the wrong answers among the
last 10, the hints of the last 5 minutes, and the student's own usual error rate. Weights are 0 or
more, so more errors or hints never lower a confidence. The app's base rate and shift (app_rate.py)
say how often its students struggle.

With little evidence the result is drawn to the base rate: c = base + (p - base) * m / (m + 6), with
m answers and hints in the window. Below the base rate m counts only right answers. Without an error
or hint in the window the confidence is at most the base rate.

An input counts only if the app sends what it needs. Until an app has sent right and wrong answers,
its answers say nothing.

The model uses only + - * / and comparisons on floats, with tables for exp and log. So every machine
gets the same bits.

The usual error rate is that of one app and classroom. It is kept until the student has not worked
there for `lesson.retention`.
"""

from dataclasses import replace
from itertools import compress
from typing import Final, NamedTuple

from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.detector.answers import NEVER, WINDOW_MS, Answers, read_answers
from gaia_grpc.state.detector.app_rate import SENDS_ANSWERS, SENDS_HINTS, AppRate
from gaia_grpc.state.detector.features import ACTIVE_MS, FEATURES, Reading, log1p
from gaia_grpc.state.detector.prior_model import logistic
from gaia_grpc.state.detector.struggle_model import (
    SHRINK,
    SPEAKS,
    Z_HIGH,
    Z_LOW,
    Estimate,
    calibrate,
)
from gaia_grpc.state.models import any_1
from gaia_grpc.state.models.form import Model, Weight
from gaia_grpc.state.windows.level import LEARN_EVERY_MS, NOT_YET, PRIOR_WINDOWS, Level
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow

STUCK_MS: Final = 60_000
"""No right answer for this long is a kind of trouble, if the student goes on working."""
OWN_VERSION: Final = f"{any_1.MODEL.version}-own"
"""Version in the alerts of a school that uses its own weights."""
ESTIMATE_EVERY_MS: Final = 60_000
_PLACES: Final = {feature.name: at for at, feature in enumerate(FEATURES)}
USUAL, LAST, HINTS = (_PLACES[name] for name in ("error_rate", "wrong_of_last_10", "hints"))


class AppEstimate(NamedTuple):
    """The model's result for one window. Properties compute what only alerts need."""

    model: Model
    answers: Answers
    end_ms: int
    confidence: float
    """Calibrated, rounded to millionths."""
    base_rate: float
    """That of the app."""
    ready: bool
    """Whether the guards hold: enough answers, long enough at work, and an error or hint now."""
    usual: float
    """The student's own usual error rate."""
    windows: int
    """Past windows in it."""
    contributions: tuple[float, float, float]
    """The amounts that the inputs added to the log-odds: usual errors, last 10, hints."""

    @property
    def failing(self) -> bool:
        """Whether many of the last answers were wrong."""
        answers = self.answers
        return answers.wrong > 0 and self._speaks(LAST, answers.wrong_of_last_10)

    @property
    def groups(self) -> int:
        """Number of kinds of trouble: wrong answers, hints, and no right answer for a minute."""
        hints = self._speaks(HINTS, log1p(self.answers.hints))
        answers = self.answers
        since_ms = answers.first_ms if answers.right_ms == NEVER else answers.right_ms
        stuck = answers.wrong > 0 and answers.newest_ms - since_ms >= STUCK_MS
        return self.failing + hints + stuck

    @property
    def streak(self) -> float:
        """Errors since the last right answer."""
        return self.answers.streak

    def _speaks(self, feature: int, value: float) -> bool:
        weight = self.model.weights[feature]
        return value >= weight.mean + SPEAKS * weight.deviation

    def explained(self, *, is_own: bool = True) -> Estimate:
        """The form that an alert's evidence and text are made of.

        `is_own`: the usual error rate is the student's own. The model's is drawn to the cohort's.
        """
        answers = self.answers
        values: list[float | None] = [None] * len(FEATURES)
        values[USUAL] = error_rate(answers)
        values[LAST] = answers.wrong_of_last_10
        values[HINTS] = log1p(answers.hints)
        decided, hinted = answers.decisions > 0, answers.hints > 0
        since_ms = answers.first_ms if answers.right_ms == NEVER else answers.right_ms
        weights = self.model.weights
        usual = self.usual
        if is_own and self.windows:
            usual = max(usual + (usual - weights[USUAL].mean) * PRIOR_WINDOWS / self.windows, 0.0)
        # An `Estimate` has only the features with a weight, and a school may have set one to 0.
        weighed = (weights[USUAL].level > 0, weights[LAST].now > 0, weights[HINTS].now > 0)
        return Estimate(
            model=replace(self.model, base_rate=self.base_rate),
            reading=Reading(
                values=tuple(values),
                coverage=decided << USUAL | decided << LAST | hinted << HINTS,
                wrong=answers.wrong,
                decisions=answers.decisions,
                hints=answers.hints,
                streak=answers.streak,
                since_success_ms=self.end_ms - since_ms if decided else 0,
                active=self.end_ms - answers.newest_ms <= ACTIVE_MS,
                activity_ms=self.end_ms - answers.first_ms,
            ),
            confidence=self.confidence,
            coverage=(decided + hinted) / 2,
            ready=self.ready,
            groups=self.groups,
            failing=self.failing,
            streak=answers.streak,
            windows=self.windows,
            owns=tuple(compress((usual, weights[LAST].mean, weights[HINTS].mean), weighed)),
            contributions=tuple(compress(self.contributions, weighed)),
            by_app=True,
        )


def error_rate(answers: Answers) -> float:
    """The share of wrong answers, drawn to 1 in 4 if there are few."""
    return (answers.wrong + 1.0) / (answers.decisions + 4.0)


def _z(weight: Weight, value: float) -> float:
    z = (value - weight.mean) / weight.deviation
    return Z_LOW if z < Z_LOW else Z_HIGH if z > Z_HIGH else z


def _with_own_weights(settings: Settings) -> Model:
    """The released model, or the same one with the weights that a school has set."""
    model = any_1.MODEL
    features = list(model.weights)
    features[USUAL] = replace(
        features[USUAL], level=settings.number("detector.weight_usual_errors")
    )
    features[LAST] = replace(features[LAST], now=settings.number("detector.weight_recent_errors"))
    features[HINTS] = replace(features[HINTS], now=settings.number("detector.weight_hints"))
    if tuple(features) == model.weights:
        return model
    return replace(model, version=OWN_VERSION, weights=tuple(features), reliability=())


class AppModel:
    """The model with the limits that the settings name."""

    def __init__(self, settings: Settings, model: Model | None = None) -> None:
        """`tools.evaluation` passes models that are not released."""
        self.model = model or _with_own_weights(settings)
        self._min_decisions = settings.integer("detector.min_decisions")
        self._min_activity_ms = settings.milliseconds("detector.min_activity")
        self._typing_cap = settings.number("detector.typing_cap")

    def learn(
        self, window: StudentWindow, found: AppEstimate, clock_ms: int
    ) -> list[tuple[int, int]]:
        """Stores the time of an estimate, and every 20 s adds its window to the student's level.

        Also keeps an estimate a minute until its outcome is known. Returns those that are over, as
        (time, confidence in millionths).
        """
        level = window.level
        if level is None:
            level = window.level = Level()
        level.evaluated_ms = clock_ms
        if level.learned_ms != NOT_YET and clock_ms - level.learned_ms < LEARN_EVERY_MS:
            return []
        answers = found.answers
        if (
            answers.decisions + answers.hints < self._min_decisions
            or clock_ms - answers.first_ms < self._min_activity_ms
            or clock_ms - answers.newest_ms > ACTIVE_MS
        ):
            return []
        level.add([error_rate(answers)], clock_ms)
        over = [each for each in level.estimates if clock_ms - each[0] >= WINDOW_MS]
        del level.estimates[: len(over)]
        if not level.estimates or clock_ms - level.estimates[-1][0] >= ESTIMATE_EVERY_MS:
            level.estimates.append((clock_ms, round(found.confidence * MICRO)))
        # The answers of more than 10 minutes ago are gone.
        return [each for each in over if clock_ms - each[0] <= 2 * WINDOW_MS]

    def evaluate(self, window: StudentWindow, app: AppRate, end_ms: int) -> AppEstimate:
        """Applies the model to the 5 minutes that end at `end_ms`; changes no state."""
        answers = read_answers(window, end_ms)
        wrong, right, hints = answers.wrong, answers.right, answers.hints
        weights = self.model.weights
        level = window.level
        mean = weights[USUAL].mean
        usual = level.mean(USUAL, mean) if level is not None else mean
        by_usual = by_last = by_hints = 0.0
        if app.sends & SENDS_ANSWERS == SENDS_ANSWERS:
            by_usual = weights[USUAL].level * _z(weights[USUAL], usual)
            by_last = weights[LAST].now * _z(weights[LAST], answers.wrong_of_last_10)
        if app.sends & SENDS_HINTS:
            by_hints = weights[HINTS].now * _z(weights[HINTS], log1p(hints))
        base = app.base_rate
        p = calibrate(
            self.model, logistic(self.model.intercept + app.shift + by_usual + by_last + by_hints)
        )
        known = right if p < base else wrong + right + hints
        confidence = base + (p - base) * known / (known + SHRINK)
        troubled = wrong > 0 or hints > 0
        if not troubled:
            confidence = min(confidence, base)
        if not wrong + right + hints:
            confidence = min(confidence, self._typing_cap)
        return AppEstimate(
            self.model,
            answers,
            end_ms,
            round(confidence * MICRO) / MICRO,
            base,
            troubled
            and wrong + right + hints >= self._min_decisions
            and end_ms - answers.first_ms >= self._min_activity_ms,
            usual,
            level.count if level is not None else 0,
            (by_usual, by_last, by_hints),
        )

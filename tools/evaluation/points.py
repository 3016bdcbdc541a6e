"""Looks at each student of an app every 20 s, as the peers do.

A look counts if the model may judge (3 answers or hints, a minute at work, active now) and at least
`MIN_STEPS` steps begin in the next 5 minutes. Its label says whether those go badly: 1.5 or more
errors and hints a step, or 40 % or fewer right at the first try.
"""

from array import array
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from random import Random
from typing import NamedTuple

from gaia_grpc.state.alerts.app_rates import AppRates
from gaia_grpc.state.base.commands import FEATURE_LEVEL, FIRST_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.detector.answers import WINDOW_MS
from gaia_grpc.state.detector.app_model import AppEstimate, AppModel
from gaia_grpc.state.detector.app_rate import outcome_after
from gaia_grpc.state.detector.features import ACTIVE_MS
from gaia_grpc.state.models import any_1
from gaia_grpc.state.models.form import Model
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow
from tools.evaluation.logs import App, Log, Step

GRID_MS = 20_000
MIN_STEPS = 5
BAD_RATE, BAD_SHARE = 1.5, 0.4
SEED = 1


class Look(NamedTuple):
    """The estimate for one student at one time."""

    student: str
    at_ms: int
    estimate: AppEstimate
    known: bool
    """Whether the model may judge."""
    label: int | None
    """1 if the next 5 minutes go badly; None if they have too few steps."""
    outcome: int | None
    """The outcome that the service sees 5 minutes later."""


class Classroom:
    """The students of an app, one after the other. The base rate is learnt as on the peers."""

    def __init__(self, app_name: str, model: Model = any_1.MODEL) -> None:
        """`model` has the weights."""
        self._name = app_name
        self._model = AppModel(Settings(), model)
        # As long as the peers keep a usual error rate (state/lessons/usual.py).
        defaults = Settings().raised(FIRST_LEVEL, FEATURE_LEVEL, is_new=True)
        self._forget_after_ms = defaults.milliseconds("lesson.retention")
        self.rates = AppRates(Context())

    def walk(self, student: str, log: Log) -> Iterator[Look]:
        """Looks from the first metric to the last, without silent stretches."""
        window = StudentWindow("", (student, self._name))
        metrics, place = log.metrics, 0
        ahead = StudentWindow("", (student, self._name))
        for metric in metrics:
            ahead.add(metric.metric_type, [metric.at_ms], _value(metric.value), 0)
        at_ms = -(-metrics[0].at_ms // GRID_MS) * GRID_MS
        while at_ms <= metrics[-1].at_ms + GRID_MS:
            touched = []
            while place < len(metrics) and metrics[place].at_ms <= at_ms:
                each = metrics[place]
                if place and each.at_ms - metrics[place - 1].at_ms >= self._forget_after_ms:
                    window.level = None
                cut_ms = at_ms - 2 * WINDOW_MS
                window.add(each.metric_type, [each.at_ms], _value(each.value), cut_ms)
                touched.append((each.metric_type, each.at_ms, each.at_ms))
                place += 1
            self.rates.note("", self._name, touched)
            found = self._model.evaluate(window, self.rates.get("", self._name), at_ms)
            if found.answers.first_ms >= 0:
                yield Look(
                    student, at_ms, found, may_speak(found),
                    label_of(log.steps, at_ms), outcome_after(ahead, at_ms),
                )  # fmt: skip
                for time_ms, confidence_micro in self._model.learn(window, found, at_ms):
                    self.rates.learn(window, time_ms, confidence_micro)
            elif place < len(metrics):
                at_ms = max(at_ms, metrics[place].at_ms // GRID_MS * GRID_MS)
            at_ms += GRID_MS

    def look_at(self, app: App) -> list[Look]:
        """Looks at all students, in an order drawn once."""
        names = sorted(app)
        Random(SEED).shuffle(names)
        return [look for name in names for look in self.walk(name, app[name])]


def _value(value: float) -> array[int]:
    return array("q", [round(value * MICRO)])


def may_speak(found: AppEstimate) -> bool:
    """The model's guards without the one for errors or hints, so students who do well count too."""
    answers = found.answers
    return (
        answers.decisions + answers.hints >= 3
        and found.end_ms - answers.first_ms >= 60_000
        and found.end_ms - answers.newest_ms <= ACTIVE_MS
    )


def label_of(steps: Sequence[Step], at_ms: int, min_steps: int = MIN_STEPS) -> int | None:
    """Whether the next 5 minutes go badly."""
    first = bisect_right(steps, at_ms, key=_begin)
    following = steps[first : bisect_right(steps, at_ms + WINDOW_MS, key=_begin)]
    if len(following) < min_steps:
        return None
    rate = sum(step.trouble for step in following) / len(following)
    share = sum(step.first_try for step in following) / len(following)
    return int(rate >= BAD_RATE or share <= BAD_SHARE)


def _begin(step: Step) -> int:
    return step.begin_ms


def labelled(looks: Sequence[Look]) -> list[Look]:
    """The looks that count: the model may judge, and there is a label."""
    return [look for look in looks if look.known and look.label is not None]

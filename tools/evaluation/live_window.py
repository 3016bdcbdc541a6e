"""T2 and T3: judges the next 5 minutes in each app, and the alerts about them.

The weights come from the other apps. Base rates are learnt from the app's own outcomes, one student
after the other, by the code that the peers run.

The calibration error is the mean difference between the predicted risk and the share of students
who struggled. Alerts per hour leave out those of patterns. The clock of the algebra excerpts counts
only the steps that they contain, so their working time is understated. Nearly half of their samples
are followed by struggle, so no alerts can be right at twice that rate.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np

from gaia_grpc.errors import ConfigError
from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.detector.severity import MEDIUM, SeverityState, read_ladder, step
from tools.evaluation.fitting import fit_weights, inputs_of, model_of
from tools.evaluation.logs import App
from tools.evaluation.points import GRID_MS, Classroom, Look, labelled
from tools.evaluation.scores import Interval, Score, bootstrap, difference, score

COOLDOWN_MS = 300_000
GAP_MS = 300_000


@dataclass(frozen=True, slots=True)
class Judged:
    """The looks at the students of one app."""

    name: str
    looks: Sequence[Look]

    @property
    def counted(self) -> list[Look]:
        """Those that the model may judge and that have a label."""
        return labelled(self.looks)

    @property
    def hours(self) -> float:
        """Hours in which the model may judge."""
        return sum(look.known for look in self.looks) * GRID_MS / 3_600_000


def judge_apps(apps: Mapping[str, App]) -> list[Judged]:
    """Looks at the students of each app with weights that were fitted to the other apps.

    Raises `ConfigError` if the logs are too small for that.
    """
    parts = {}
    for name, app in apps.items():
        looks = labelled(Classroom(name).look_at(app))
        if not looks:
            raise ConfigError(f"in the log of {name} no student works long enough to be judged")
        labels = np.array([look.label for look in looks], dtype=float)
        if labels.sum() >= LEAST_STRUGGLES:
            parts[name] = (inputs_of(looks), labels)
    if len(parts) < 2:
        raise ConfigError(
            f"the evaluation needs two apps with {LEAST_STRUGGLES} looks that are followed by"
            f" struggle; the logs have {len(parts)}"
        )
    found = []
    for name, app in apps.items():
        others = [part for other, part in parts.items() if other != name]
        model = model_of(fit_weights(others), others)
        found.append(Judged(name, Classroom(name, model).look_at(app)))
    return found


LEAST_STRUGGLES = 100
"""An app with fewer looks that are followed by struggle teaches no weights."""


class AppScore(NamedTuple):
    """How good the confidences in one app are."""

    name: str
    students: int
    looks: int
    base_rate: float
    model: Score
    ahead: Interval
    """AUC above that of the simple rule."""
    known_brier: float
    """Brier score of the second half of the students, when the app's base rate is known."""
    known_base: float
    """The same of their base rate."""
    agreement: float
    """Share of looks whose outcome in the service equals the label."""


def score_app(judged: Judged) -> AppScore:
    """Scores one app; the rule is the share of wrong answers among the last 10."""
    looks = judged.counted
    groups = np.array([look.student for look in looks])
    labels = np.array([look.label for look in looks], dtype=float)
    said = np.array([look.estimate.confidence for look in looks])
    rule = np.array([look.estimate.answers.wrong_of_last_10 for look in looks])
    order = list(dict.fromkeys(groups))
    late = np.isin(groups, order[len(order) // 2 :])
    rate = labels[late].mean()
    seen = [look.outcome == look.label for look in looks if look.outcome is not None]
    return AppScore(
        judged.name,
        len(order),
        len(looks),
        float(labels.mean()),
        score(groups, labels, said),
        difference(groups, labels, said, rule),
        float(((said - labels)[late] ** 2).mean()),
        float(rate * (1 - rate)),
        float(np.mean(seen)),
    )


class Alarm(NamedTuple):
    """One alert of medium or more."""

    student: str
    label: int | None


def alarms(looks: Sequence[Look]) -> Iterator[Alarm]:
    """Alerts that the model raises with the released thresholds, 5 minutes apart."""
    ladder = read_ladder(Settings())
    state, student, before_ms, quiet_ms = SeverityState(), "", 0, 0
    is_open = False
    for look in looks:
        if look.student != student or look.at_ms - before_ms > GAP_MS:
            state, is_open = SeverityState(), False
            quiet_ms = quiet_ms if look.student == student else 0
        student, before_ms = look.student, look.at_ms
        step(state, look.at_ms, look.estimate, ladder)
        if is_open and state.severity < MEDIUM:
            is_open, quiet_ms = False, look.at_ms + COOLDOWN_MS
        elif not is_open and state.severity >= MEDIUM and look.at_ms >= quiet_ms:
            is_open = True
            yield Alarm(student, look.label)


class AlarmScore(NamedTuple):
    """The alerts in one app."""

    name: str
    alerts: int
    an_hour: float
    labelled: int
    precision: Interval | None
    base_rate: float


def score_alarms(judged: Judged) -> AlarmScore:
    """Rate and precision, with an interval over students."""
    found = list(alarms(judged.looks))
    known = [alarm for alarm in found if alarm.label is not None]
    labels = np.array([alarm.label for alarm in known], dtype=float)
    groups = np.array([alarm.student for alarm in known])
    precision = None
    if len(known):
        precision = bootstrap(groups, lambda rows: float(labels[rows].mean()))
    rate = float(np.mean([look.label or 0 for look in judged.counted]))
    return AlarmScore(
        judged.name, len(found), len(found) / judged.hours, len(known), precision, rate
    )

"""How often the students of one app struggle, learnt from what happens.

An estimate is about the next 5 minutes. When they are over, the student's answers and hints show
the outcome. Two numbers follow the outcomes of an app:

- the base rate: the share of the 5 minutes that went badly;
- the shift: added to the log-odds, so that the mean estimate equals the mean outcome.

Early outcomes move both more than later ones. Both are bounded and whole millionths, because they
are part of the snapshot. The record also holds what the app sends: an app that sends no hints, or
no wrong answers, says nothing by their absence.

A silent student's risk returns to the base rate. Once the last answer or hint is 5 minutes old, the
risk counts as below every exit threshold, so the model's alert ends within `alert.exit_after`.

The 5 minutes went badly if the student gave at least 5 answers, and errors plus hints were at least
1.5 times the right answers. A base rate starts at 10 %, and stays between 1 % and 50 %. Above 8 %,
an alert requires a higher risk.
"""

from dataclasses import dataclass
from typing import Final

from gaia_grpc.state.detector.answers import WINDOW_MS, read_answers
from gaia_grpc.state.detector.channels import ACCURACY_TYPE, ERROR_TYPES, SUCCESS_TYPES
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow

SENDS_WRONG, SENDS_RIGHT, SENDS_HINTS = 1, 2, 4
SENDS_ANSWERS: Final = SENDS_WRONG | SENDS_RIGHT
SENT_BY: Final = {
    **dict.fromkeys(ERROR_TYPES, SENDS_WRONG),
    **dict.fromkeys(SUCCESS_TYPES, SENDS_RIGHT),
    ACCURACY_TYPE: SENDS_ANSWERS,
    "hint": SENDS_HINTS,
}
"""Metric type -> what an app with it sends."""

LEAST_ANSWERS: Final = 5
"""Fewer answers in 5 minutes are no outcome."""
BAD_RATE: Final = 1.5
"""Errors and hints for each right answer from which on 5 minutes went badly."""
LOWEST_MICRO, HIGHEST_MICRO = MICRO // 100, MICRO // 2
MOST_SHIFT_MICRO: Final = 3 * MICRO
PRIOR_OUTCOMES: Final = 100
"""The model's base rate counts as so many outcomes."""
REMEMBERED: Final = 1_000
"""From so many outcomes on, older ones fade."""
SHIFT_STEP: Final = 2
"""Log-odds that a wrong estimate moves the shift by, divided by the number of outcomes."""


@dataclass(slots=True)
class AppRate:
    """The rates of one app on one timeline."""

    rate_micro: int
    """Base rate."""
    shift_micro: int = 0
    sends: int = 0
    outcomes: int = 0
    """Number of outcomes so far."""
    changed_ms: int = 0
    """Log time of the last change."""

    @property
    def base_rate(self) -> float:
        return self.rate_micro / MICRO

    @property
    def shift(self) -> float:
        return self.shift_micro / MICRO

    def learn(self, confidence_micro: int, outcome: int) -> None:
        """Takes in one outcome (1 for struggle) and the confidence that was estimated."""
        seen = min(self.outcomes, REMEMBERED) + PRIOR_OUTCOMES
        rate = self.rate_micro + round((outcome * MICRO - self.rate_micro) / seen)
        self.rate_micro = min(max(rate, LOWEST_MICRO), HIGHEST_MICRO)
        shift = self.shift_micro + round(SHIFT_STEP * (outcome * MICRO - confidence_micro) / seen)
        self.shift_micro = min(max(shift, -MOST_SHIFT_MICRO), MOST_SHIFT_MICRO)
        self.outcomes += 1


def outcome_after(window: StudentWindow, from_ms: int) -> int | None:
    """Whether the 5 minutes after a time went badly; None if they have too few answers."""
    found = read_answers(window, from_ms + WINDOW_MS)
    if found.decisions < LEAST_ANSWERS:
        return None
    return int(found.wrong + found.hints >= BAD_RATE * found.right)

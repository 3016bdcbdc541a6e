"""Weighs a student's wrong answers against the right ones, from feature level 29 on.

A student is *failing* if the errors and hints of the last 5 minutes are at least 4, and at least
1.5 times the right answers; or if the last 5 answers are wrong. That is at least MEDIUM, and HIGH
for the 5 in a row. Otherwise, 5 right answers *outweigh* a pattern, which is then LOW.

The ratio is the one by which base rates are learnt (app_rate.py). Both counts are settings.
"""

from dataclasses import dataclass
from typing import Final, NamedTuple

from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.detector.answers import HINT_TYPES, WINDOW_MS, longest_run, read_answers
from gaia_grpc.state.detector.app_rate import BAD_RATE
from gaia_grpc.state.detector.channels import ACCURACY_TYPE, ERROR_TYPES, accuracy_micro
from gaia_grpc.state.detector.error_patterns import ERRORS_GROUP
from gaia_grpc.state.detector.patterns import PERFORMANCE_GROUP, Touched
from gaia_grpc.state.detector.severity import HIGH, IDLE, MEDIUM
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow

TROUBLE_TYPES: Final = frozenset((*ERROR_TYPES, *HINT_TYPES, ACCURACY_TYPE))
OUTWEIGHING_ANSWERS: Final = 5
"""Fewer right answers say too little to lower a pattern."""
OUTWEIGHING_ACCURACIES: Final = 10
"""The same for a fall of the accuracy, which itself consists of 6 answers that may be good."""
STAY_MS: Final = 10_000
"""A severity outlasts its cause by so long, so that one right answer doesn't make it flicker."""


class Verdict(NamedTuple):
    """The judgement of all recent answers of a student."""

    severity: int
    """MEDIUM or HIGH if the student is failing, else IDLE."""
    right: float
    is_mostly_wrong: bool
    """Whether errors and hints reach the ratio, however few they are."""

    def outweighs(self, group: str) -> bool:
        """Returns whether the right answers make a pattern of this group LOW."""
        enough = OUTWEIGHING_ACCURACIES if group == PERFORMANCE_GROUP else OUTWEIGHING_ANSWERS
        if self.severity and group == ERRORS_GROUP:
            return False
        # A typist corrects the errors of a run, which is no second kind of trouble.
        return not self.is_mostly_wrong and self.right >= enough


class NewTrouble(NamedTuple):
    """The errors and hints of a batch."""

    first_ms: int
    is_ordered: bool
    """Whether its errors came after the right answers of the same time."""


def first_trouble_ms(window: StudentWindow, touched: Touched) -> int | None:
    """Returns the time from which a batch has errors, hints or wrong accuracies; None without."""
    found = None
    for name, from_ms, to_ms in touched:
        if name not in TROUBLE_TYPES:
            continue
        if name != ACCURACY_TYPE or _has_wrong_accuracy(window, from_ms, to_ms):
            found = from_ms if found is None else min(found, from_ms)
    return found


def _has_wrong_accuracy(window: StudentWindow, from_ms: int, to_ms: int) -> bool:
    for series, first, last in window.ranges((ACCURACY_TYPE,), from_ms - 1, to_ms):
        values = series.values[first:last]
        lowest = min(values)
        if lowest <= MICRO < max(values):
            # Shares and percentages are mixed, so the lowest value need not be the worst.
            lowest = min(values, key=accuracy_micro)
        if 2 * accuracy_micro(lowest) <= MICRO:
            return True
    return False


class FailingRule:
    """The rule with the counts that the settings name."""

    def __init__(self, settings: Settings) -> None:
        self.is_on = settings.is_on("alert.weigh_answers")
        self._min_errors = settings.integer("alert.failing_errors")
        self._run = settings.integer("alert.excessive_errors")

    def judge(
        self,
        window: StudentWindow,
        now_ms: int,
        *,
        new: NewTrouble | None = None,
        after_ms: int = 0,
    ) -> Verdict:
        """Judges the answers of the last 5 minutes, without those up to `after_ms`.

        A run that `new` completes counts even if a right answer follows, so that the size of
        batches does not matter.
        """
        start_ms = now_ms - WINDOW_MS
        if after_ms:
            start_ms = max(start_ms, after_ms)
        # An app's clock may be ahead of its sent_at_ms.
        end_ms = now_ms + WINDOW_MS
        answers = read_answers(window, end_ms, start_ms)
        trouble = answers.wrong + answers.hints
        is_mostly_wrong = trouble >= BAD_RATE * answers.right
        severity = MEDIUM if is_mostly_wrong and trouble >= self._min_errors else IDLE
        # An accuracy is wrong from one half on.
        if 2 * answers.wrong >= self._run:
            from_ms, is_ordered = new or (end_ms, False)
            run = longest_run(window, (start_ms, end_ms), from_ms, self._run, is_ordered=is_ordered)
            if run >= self._run:
                severity = HIGH
        return Verdict(severity, answers.right, is_mostly_wrong)


@dataclass(frozen=True, slots=True)
class Floor:
    """The lowest severity that a failing student's alert may have."""

    severity: int = IDLE
    held_ms: int = 0
    """Last time at which the rule gave this severity."""

    def after(self, severity: int, now_ms: int) -> Floor:
        """Returns the floor after a verdict. It rises at once, and falls after `STAY_MS`."""
        if severity < self.severity and now_ms - self.held_ms < STAY_MS:
            return self
        return Floor(severity, now_ms) if severity else NO_FLOOR


NO_FLOOR: Final = Floor()

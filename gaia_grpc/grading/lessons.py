"""Judges the embedded grader in simulated lessons, and gives the figures of any grader.

In a lesson 30 random answers to a question are in. The teacher marks the oldest open one, and the
grader looks at the others again, until none is open.
"""

import math
import random
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from gaia_grpc.grading.corpus import Exercise
from gaia_grpc.grading.embedded import EmbeddedGrader, Weights
from gaia_grpc.grading.marks import Mark, Marked

CLASS_SIZE = 30
LESSONS = 3
RESAMPLES = 1_000
Z_95 = 1.96

Interval = tuple[float, float]


@dataclass(slots=True)
class Tally:
    """The counts of one question."""

    answers: int = 0
    automatic: int = 0
    agreed: int = 0
    """Automatic marks that the teacher would have given too."""
    repeats: float = 1.0
    """How often each answer was counted, on average."""
    proposed: int = 0
    """Answers that had an unsure proposal when the teacher marked them."""
    confirmed: int = 0
    """Those of them that got its verdict."""

    def add(self, mark: Mark | None, answer: Marked) -> bool:
        """Counts the mark if it is sure, and returns whether it is."""
        if mark is None or not mark.sure:
            return False
        self.automatic += 1
        self.agreed += mark.correct == answer.correct
        return True


@dataclass(frozen=True, slots=True)
class Figures:
    """Shares from 0 to 1, with their 95 % intervals."""

    automatic: float
    """Answers that were marked without the teacher."""
    automatic_interval: Interval
    agreement: float | None
    """Share of the automatic marks with the teacher's verdict; None if there are none."""
    agreement_interval: Interval | None

    @property
    def automatic_text(self) -> str:
        """`automatic` for people, such as `41.2 % (37.0 to 45.1)`."""
        return _percent(self.automatic, self.automatic_interval)

    @property
    def agreement_text(self) -> str:
        """`agreement` for people."""
        return _percent(self.agreement, self.agreement_interval)


def draw_class(exercise: Exercise, lesson: int, size: int = CLASS_SIZE) -> list[Marked]:
    """Returns random answers, the same for the same question and number of the lesson."""
    draws = random.Random(f"{lesson}:{exercise.question.references[0]}")
    return draws.sample(exercise.answers, min(size, len(exercise.answers)))


def hold_lessons(
    exercise: Exercise, lessons: int = LESSONS, weights: Weights | None = None
) -> Tally:
    """Returns the sum of some lessons with one question."""
    tally = Tally()
    for lesson in range(lessons):
        grader = EmbeddedGrader(exercise.question, weights=weights)
        waiting = draw_class(exercise, lesson)
        tally.answers += len(waiting)
        while waiting := [each for each in waiting if not tally.add(grader.grade(each.text), each)]:
            oldest = waiting.pop(0)
            if (mark := grader.grade(oldest.text)).chance is not None:
                tally.proposed += 1
                tally.confirmed += mark.correct == oldest.correct
            grader.learn(oldest)
    tally.repeats = max(1.0, tally.answers / len(exercise.answers))
    return tally


def figures(tallies: Sequence[Tally]) -> Figures:
    """Returns the figures of some questions; there must be an answer."""
    automatic = [(each.automatic, each.answers, each.repeats) for each in tallies]
    agreed = [(each.agreed, each.automatic, each.repeats) for each in tallies]
    if not any(each.automatic for each in tallies):
        return Figures(0.0, _interval(automatic), None, None)
    return Figures(_share(automatic), _interval(automatic), _share(agreed), _interval(agreed))


def proposal_figures(tallies: Sequence[Tally]) -> Figures:
    """Returns the same figures for the unsure proposals, among the answers left to the teacher."""
    left = [
        Tally(each.answers - each.automatic, each.proposed, each.confirmed, each.repeats)
        for each in tallies
    ]
    return figures(left) if any(each.answers for each in left) else Figures(0, (0, 0), None, None)


def _percent(share: float | None, interval: Interval | None) -> str:
    if share is None or interval is None:
        return "-"
    return f"{100 * share:.1f} % ({100 * interval[0]:.1f} to {100 * interval[1]:.1f})"


def _share(counts: Iterable[tuple[int, int, float]]) -> float:
    parts, wholes, _ = zip(*counts, strict=True)
    return float(sum(parts) / sum(wholes)) if any(wholes) else math.nan


def _interval(counts: Sequence[tuple[int, int, float]]) -> Interval:
    """Returns the interval by resampling whole questions, since their answers are alike.

    It is never narrower than Wilson's, which holds for independent answers: resampling alone would
    claim certainty for a single question, or for one without a mistake.
    """
    share, size = _share(counts), sum(whole / repeats for _, whole, repeats in counts)
    middle = (share + Z_95**2 / (2 * size)) / (1 + Z_95**2 / size)
    half = Z_95 * math.sqrt(share * (1 - share) * size + Z_95**2 / 4) / (size + Z_95**2)
    draws = random.Random(0)
    resampled = (_share(draws.choices(counts, k=len(counts))) for _ in range(RESAMPLES))
    shares = sorted(each for each in resampled if not math.isnan(each))
    tail = len(shares) // 40
    return max(0.0, min(middle - half, shares[tail])), min(1.0, max(middle + half, shares[~tail]))

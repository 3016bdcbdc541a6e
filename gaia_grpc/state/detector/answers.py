"""A student's answers and hints in the 5 minutes that end now: all that the model `any-1` reads.

An accuracy is one answer that went wrong in part, and a completion is one right answer. Errors,
right answers and hints count by their values. Metrics of one instant have no order, so right
answers are taken to come first.
"""

from array import array
from collections.abc import Callable
from typing import Final, NamedTuple

from gaia_grpc.state.detector.channels import ACCURACY_TYPE, ERROR_TYPES, accuracy_micro
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.rolling import RollingSum, Weights
from gaia_grpc.state.windows.series import Series
from gaia_grpc.state.windows.student_window import SEARCHED, SUMMED, StudentWindow

WINDOW_MS: Final = 300_000
LAST_ANSWERS: Final = 10
NEVER: Final = -1
HINT_TYPES: Final = ("hint",)
"""A student's request for `help` is no hint. It has an alert of its own."""

type Answer = tuple[int, int, int]
"""(time, wrong part, number of answers), the last two in millionths."""


class Answers(NamedTuple):
    """Counts of the window, and times in milliseconds (-1: never)."""

    wrong: float
    right: float
    hints: float
    wrong_of_last_10: float
    """Share of the last 10 answers that went wrong; 0 without any."""
    streak: float
    """Errors among them since the last right answer."""
    first_ms: int
    """Time of the first answer or hint."""
    newest_ms: int
    """Time of the newest answer or hint."""
    right_ms: int
    """Time of the newest right answer."""

    @property
    def decisions(self) -> float:
        """Number of answers."""
        return self.wrong + self.right


type Split = Callable[[int], tuple[int, int]]
"""Maps a value to its wrong part and number of answers, in millionths."""
type Total = Callable[[int, int], tuple[int, int]]


def _error(value: int) -> tuple[int, int]:
    return max(value, 0), max(value, 0)


def _correct(value: int) -> tuple[int, int]:
    return 0, max(value, 0)


def _completion(value: int) -> tuple[int, int]:
    return 0, MICRO if value > 0 else 0


def _accuracy(value: int) -> tuple[int, int]:
    return MICRO - accuracy_micro(value), MICRO


def _answers(split: Split) -> Weights:
    return lambda values: [split(value)[1] for value in values]


def _wrong_parts(values: array[int]) -> list[int]:
    return [MICRO - accuracy_micro(value) for value in values]


_KINDS: Final[tuple[tuple[tuple[str, ...], Split, Weights, Total], ...]] = (
    (ERROR_TYPES, _error, _answers(_error), lambda total, _: (total, total)),
    (("correct",), _correct, _answers(_correct), lambda total, _: (0, total)),
    (("completion",), _completion, _answers(_completion), lambda total, _: (0, total)),
    ((ACCURACY_TYPE,), _accuracy, _wrong_parts, lambda total, count: (total, count * MICRO)),
)
"""Metric types, the meaning of one value, and that of many: the numbers to add up, and how their
sum and count give the wrong part and the answers."""
SPARSE: Final = 32
"""Up to this many values, adding all is as fast as moving a rolling sum."""
RANGE_US: Final = 15
VALUES_A_US: Final = 8


def read_answers(window: StudentWindow, end_ms: int, start_ms: int | None = None) -> Answers:
    """Reads `start_ms < t <= end_ms`; by default the 5 minutes that end there."""
    if start_ms is None:
        start_ms = end_ms - WINDOW_MS
    wrong = answers = hints = 0
    times: list[int] = []
    newest: list[Answer] = []
    for types, split, weights, total_of in _KINDS:
        for series, first, last in window.ranges(types, start_ms, end_ms, SUMMED):
            times += (series.times[first], series.times[last - 1])
            count = last - first
            window.work.spent_us += RANGE_US + count // VALUES_A_US
            if series.all_ones(first, last):
                # Each metric is one answer then, so no other order matters.
                bad, all_ = split(MICRO)
                recent = series.times[max(first, last - LAST_ANSWERS) : last]
                newest += [(time_ms, bad, all_) for time_ms in recent]
                wrong += bad * count
                answers += all_ * count
                continue
            searched = max(first, last - SEARCHED) if window.work.is_bounded else first
            _add_newest(newest, series, searched, last, split)
            if count <= SPARSE or series.is_cut(first, start_ms):
                total = sum(weights(series.values[first:last]))
            else:
                total = _rolling(series, weights).over(series, start_ms, end_ms)
            bad, all_ = total_of(total, count)
            wrong += bad
            answers += all_
    for series, first, last in window.ranges(HINT_TYPES, start_ms, end_ms, SUMMED):
        times += (series.times[first], series.times[last - 1])
        hints += sum([value for value in series.values[first:last] if value > 0])
    share, streak, right_ms = _read_newest(newest)
    times.sort()
    return Answers(
        wrong / MICRO,
        (answers - wrong) / MICRO,
        hints / MICRO,
        share,
        streak,
        times[0] if times else NEVER,
        times[-1] if times else NEVER,
        right_ms,
    )


def longest_run(
    window: StudentWindow, span: tuple[int, int], from_ms: int, enough: int, *, is_ordered: bool
) -> int:
    """Counts wrong answers in a row, in `span[0] < t <= span[1]`; exact up to `enough`.

    Returns the run that still lasts, or a longer one that has an answer from `from_ms` on. Each
    metric is one answer here: a sum of errors does not say that they came in a row. Nor do errors
    that share their time with a right answer, unless those from `from_ms` on are `is_ordered`.
    """
    answers: list[tuple[int, bool]] = []
    for types, split, _, _ in _KINDS:
        for series, first, last in window.ranges(types, *span):
            earlier = 0
            for at in range(last - 1, first - 1, -1):
                wrong, count = split(series.values[at])
                if count:
                    answers.append((series.times[at], 2 * wrong >= count))
                    earlier += series.times[at] < from_ms
                if earlier >= enough:
                    break
    window.work.spent_us += RANGE_US + len(answers)
    longest = run = 0
    right_ms = NEVER
    for time_ms, is_wrong in sorted(answers):
        if not is_wrong:
            run, right_ms = 0, time_ms
        elif time_ms != right_ms or (is_ordered and time_ms >= from_ms):
            run += 1
        if time_ms >= from_ms:
            longest = max(longest, run)
    return max(longest, run)


def _rolling(series: Series, weights: Weights) -> RollingSum:
    """The sum that moves on with the clock."""
    found = series.rolling.get(weights)
    if found is None:
        found = series.rolling[weights] = RollingSum(weights)
    return found


def _add_newest(newest: list[Answer], series: Series, first: int, last: int, split: Split) -> None:
    """Adds the last 10 answers, and all at the time of the tenth, as those have no order."""
    left = LAST_ANSWERS * MICRO
    oldest_ms = NEVER
    for at in range(last - 1, first - 1, -1):
        time_ms = series.times[at]
        if left <= 0 and time_ms != oldest_ms:
            break
        wrong, answers = split(series.values[at])
        if answers:
            newest.append((time_ms, wrong, answers))
            left -= answers
            oldest_ms = time_ms


def _read_newest(newest: list[Answer]) -> tuple[float, float, int]:
    """The share of the last 10 answers that went wrong, the errors after the last right one, and
    the time of that one."""
    newest.sort(reverse=True)
    left = LAST_ANSWERS * MICRO
    wrong = streak = 0.0
    right_ms = NEVER
    for time_ms, micro_wrong, micro_answers in newest:
        taken = micro_answers if micro_answers < left else left
        failed = micro_wrong * taken / micro_answers if micro_wrong else 0.0
        wrong += failed
        left -= taken
        if right_ms == NEVER:
            if 2 * micro_wrong < micro_answers:
                right_ms = time_ms
            else:
                streak += failed
        elif not left:
            break
    seen = LAST_ANSWERS * MICRO - left
    return (wrong / seen if seen else 0.0), streak / MICRO, right_ms

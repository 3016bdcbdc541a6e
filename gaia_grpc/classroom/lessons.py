"""Plans all measurements of a simulated class from a seed, and the totals that must result.

Every student works 100 s at a time in each of three apps and makes 40 measurements a minute. So 30
students make 20 a second, and 6,000 in 5 minutes. A few students get a burst of errors in one app,
and give no right answer from then on. All others make at most two errors in any 60 s, so that only
a burst may raise a pattern's alert.
"""

import random
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

APPS = ("typing", "math", "reading")

METRICS_PER_STUDENT_MINUTE = 40
STINT_MS = 100_000
"""How long a student stays in one app."""
WINDOW_MS = 300_000
ERROR_GAP_MS = 45_000
"""With this time between two errors outside of bursts there are at most two in any 60 s."""
BURST_GAP_MS = 5_000
BURST_ERRORS_MIN = 5
BURST_ERRORS_MAX = 8
MICRO = 1_000_000

_ORDINARY: dict[str, tuple[tuple[str, float, float], ...]] = {
    # app: (metric type, least, most), for a student without trouble
    "typing": (("keypress", 1.0, 1.0), ("response_time", 800.0, 1_199.0), ("accuracy", 85.0, 99.0)),
    "math": (("response_time", 800.0, 1_199.0), ("accuracy", 85.0, 99.0), ("correct", 1.0, 1.0)),
    "reading": (
        ("response_time", 800.0, 1_199.0),
        ("accuracy", 85.0, 99.0),
        ("idle", 1.0, 9.0),
    ),
}
_RIGHT_ANSWERS = ("accuracy", "correct")
_SLOW_RESPONSE = ("response_time", 4_000.0, 9_000.0)
"""Takes the place of a right answer of a student who is stuck."""

Key = tuple[str, str, str]
"""(student_id, app_name, metric_type)."""


@dataclass(frozen=True, slots=True)
class Measurement:
    """One planned metric; `at_ms` counts from the begin of class, 0 < at_ms <= its length."""

    at_ms: int
    student_id: str
    app_name: str
    metric_type: str
    value: float
    injected: bool = False


@dataclass(frozen=True, slots=True)
class Burst:
    """A burst of errors of one student in one app."""

    student_id: str
    app_name: str
    times_ms: tuple[int, ...]
    """Times of its errors."""


@dataclass(frozen=True, slots=True)
class Totals:
    """Expected count and sum of one key, exact since values are in millionths."""

    count: int = 0
    sum_micro: int = 0

    def plus(self, value: float) -> Totals:
        return Totals(self.count + 1, self.sum_micro + to_micro(value))


@dataclass(frozen=True, slots=True)
class ClassPlan:
    """All measurements of a class, sorted by time."""

    seed: int
    length_ms: int
    students: tuple[str, ...]
    measurements: tuple[Measurement, ...]
    bursts: tuple[Burst, ...]

    def of_student(self, student_id: str) -> tuple[Measurement, ...]:
        """Returns the measurements of one student, sorted by time."""
        return tuple(each for each in self.measurements if each.student_id == student_id)

    def window_totals(self, end_ms: int | None) -> dict[Key, Totals]:
        """Returns the expected totals of the rolling windows that end at `end_ms` of class.

        None stands for windows that hold the whole class.
        """
        totals: dict[Key, Totals] = defaultdict(Totals)
        for each in self.measurements:
            if end_ms is None or end_ms - WINDOW_MS < each.at_ms <= end_ms:
                key = (each.student_id, each.app_name, each.metric_type)
                totals[key] = totals[key].plus(each.value)
        return dict(totals)

    def accepted_totals(self) -> dict[tuple[str, str], int]:
        """Counts the measurements of each student in each app."""
        return Counter((each.student_id, each.app_name) for each in self.measurements)


def to_micro(value: float) -> int:
    """Returns the value in millionths, as the cluster stores it."""
    return round(value * MICRO)


def plan_class(
    *, seed: int, students: int, minutes: int, bursts: int, error_gap_ms: int = ERROR_GAP_MS
) -> ClassPlan:
    """Plans a class; the same arguments give the same plan.

    `error_gap_ms` is the least time between two errors of a student outside of bursts. Raises
    `ValueError` if the class is too small for so many bursts.
    """
    if students < 1 or minutes < 1 or bursts < 0:
        raise ValueError("a class needs at least one student and one minute")
    rng = random.Random(f"gaia-class:{seed}:{students}:{minutes}:{bursts}")
    names = tuple(f"student-{number:02d}" for number in range(1, students + 1))
    length_ms = minutes * 60_000
    chosen = _choose_bursts(rng, names, length_ms, bursts)
    found: list[Measurement] = []
    for name in names:
        mine = [burst for burst in chosen if burst.student_id == name]
        found += _plan_student(rng, name, length_ms, mine, error_gap_ms)
    found.sort(key=lambda each: (each.at_ms, each.student_id))
    return ClassPlan(seed, length_ms, names, tuple(found), tuple(chosen))


def stints(student_number: int, length_ms: int) -> list[tuple[int, int, str]]:
    """Returns (begin, end, app) of each stint; neighbours start with different apps."""
    return [
        (begin, min(begin + STINT_MS, length_ms), APPS[(student_number + place) % len(APPS)])
        for place, begin in enumerate(range(0, length_ms, STINT_MS))
    ]


def _choose_bursts(
    rng: random.Random, names: Sequence[str], length_ms: int, count: int
) -> list[Burst]:
    """Chooses bursts of different students, spread over the class, each inside one stint."""
    longest_ms = BURST_ERRORS_MAX * BURST_GAP_MS + 5_000
    places: dict[str, list[tuple[int, int, str]]] = {}
    for number, name in enumerate(names):
        fitting = [
            stint for stint in stints(number, length_ms) if stint[1] - stint[0] >= longest_ms
        ]
        if fitting:
            places[name] = fitting
    if count > len(places):
        raise ValueError(f"{count} bursts need {count} students with at least 45 s in one app")
    chosen: list[Burst] = []
    for place, name in enumerate(sorted(rng.sample(sorted(places), count))):
        # Takes stints from the beginning, the middle and the end of class in turn.
        begin_ms, end_ms, app_name = places[name][place % len(places[name])]
        errors = rng.randint(BURST_ERRORS_MIN, BURST_ERRORS_MAX)
        first_ms = begin_ms + rng.randrange(1_000, end_ms - begin_ms - errors * BURST_GAP_MS - 500)
        times = tuple(first_ms + step * BURST_GAP_MS for step in range(errors))
        chosen.append(Burst(name, app_name, times))
    return chosen


def _plan_student(
    rng: random.Random, name: str, length_ms: int, bursts: Sequence[Burst], error_gap_ms: int
) -> list[Measurement]:
    """Plans METRICS_PER_STUDENT_MINUTE measurements a minute, errors of bursts included."""
    number = int(name.rpartition("-")[2]) - 1
    injected = [
        Measurement(at_ms, name, burst.app_name, "error", 1.0, injected=True)
        for burst in bursts
        for at_ms in burst.times_ms
    ]
    count = length_ms * METRICS_PER_STUDENT_MINUTE // 60_000 - len(injected)
    times = sorted(rng.randint(1, length_ms) for _ in range(count))
    plan = stints(number, length_ms)
    next_error_ms = rng.randrange(ERROR_GAP_MS) + 1
    ordinary: list[Measurement] = []
    for at_ms in times:
        app_name = next(app for begin, end, app in plan if begin < at_ms <= end)
        burst_here = any(burst.app_name == app_name for burst in bursts)
        if at_ms >= next_error_ms and not burst_here:
            ordinary.append(Measurement(at_ms, name, app_name, "error", 1.0))
            next_error_ms = at_ms + error_gap_ms + rng.randrange(ERROR_GAP_MS)
            continue
        metric_type, least, most = rng.choice(_ORDINARY[app_name])
        if metric_type in _RIGHT_ANSWERS and any(
            burst.app_name == app_name and at_ms >= burst.times_ms[0] for burst in bursts
        ):
            metric_type, least, most = _SLOW_RESPONSE
        value = round(rng.uniform(least, most), 3)
        ordinary.append(Measurement(at_ms, name, app_name, metric_type, value))
    return ordinary + injected

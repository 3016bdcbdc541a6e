"""The model for all apps: monotone evidence, exact counts, fixed figures, and silent channels."""

import random
from array import array
from collections.abc import Iterable

import pytest
from hypothesis import given
from hypothesis import strategies as st

from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.detector.answers import Answers, read_answers
from gaia_grpc.state.detector.app_model import AppEstimate, AppModel
from gaia_grpc.state.detector.app_rate import SENDS_ANSWERS, SENDS_HINTS, AppRate
from gaia_grpc.state.windows.level import Level
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow
from tests.state.detector.test_struggle_model import (
    END_MS,
    KINDS,
    WINDOW_MS,
    Event,
    answers,
    window_of,
)

MODEL = AppModel(Settings())
ALL = SENDS_ANSWERS | SENDS_HINTS
BASE = MICRO // 10


def judge(events: Iterable[Event], app: AppRate | None = None, end_ms: int = END_MS) -> AppEstimate:
    return MODEL.evaluate(window_of(events), app or AppRate(BASE, sends=ALL), end_ms)


EVENTS = st.lists(
    st.tuples(
        st.sampled_from(KINDS),
        st.integers(END_MS - WINDOW_MS - 20_000, END_MS + 5_000),
        st.sampled_from([-MICRO, 0, MICRO // 2, MICRO, MICRO, 2 * MICRO, 35 * MICRO]),
    ),
    max_size=40,
)
APPS = st.builds(
    AppRate,
    rate_micro=st.sampled_from([MICRO // 100, BASE, MICRO // 2]),
    shift_micro=st.sampled_from([-2 * MICRO, 0, 2 * MICRO]),
    sends=st.sampled_from([0, SENDS_HINTS, SENDS_ANSWERS, ALL]),
)


@given(
    EVENTS,
    st.sampled_from(["error", "errors", "hint"]),
    st.integers(END_MS - WINDOW_MS + 1, END_MS),
    st.sampled_from([MICRO, 3 * MICRO]),
    APPS,
)
def test_more_errors_or_hints_never_lower_a_confidence(
    events: list[Event], kind: str, time_ms: int, value: int, app: AppRate
) -> None:
    before = judge(events, app).confidence
    assert judge([*events, (kind, time_ms, value)], app).confidence >= before


@given(EVENTS, st.randoms(), APPS)
def test_the_order_of_arrival_does_not_matter(
    events: list[Event], shuffle: random.Random, app: AppRate
) -> None:
    mixed = list(events)
    shuffle.shuffle(mixed)
    found = judge(events, app)
    assert judge(mixed, app) == found
    assert 0.0 < found.confidence < 1.0


def count_plainly(events: Iterable[Event], end_ms: int) -> tuple[int, int, int, float, int]:
    """Wrong and right answers, hints, wrong ones of the last 10, and errors since the last right
    one, of events that count once each."""
    inside = sorted(
        (time_ms, kind == "error", kind)
        for kind, time_ms, value in events
        if end_ms - WINDOW_MS < time_ms <= end_ms and kind in ("error", "correct", "hint")
    )
    marks = [wrong for _, wrong, kind in inside if kind != "hint"]
    last = marks[-10:]
    streak = next((at for at, wrong in enumerate(reversed(last)) if not wrong), len(last))
    share = sum(last) / len(last) if last else 0.0
    return sum(marks), len(marks) - sum(marks), len(inside) - len(marks), share, streak


def test_counts_equal_plain_ones_on_10_000_events() -> None:
    draw = random.Random(3)
    window, known, clock_ms = StudentWindow(), [], 400_000
    for _ in range(10_000):
        clock_ms += draw.choice([0, 20, 500, 3_000, 9_000])
        time_ms = clock_ms - draw.choice([0, 0, 0, 700, 90_000])
        event = (draw.choice(["error", "correct", "correct", "hint", "keypress"]), time_ms, MICRO)
        known.append(event)
        window.add(event[0], [time_ms], array("q", [MICRO]), cut_ms=clock_ms - 2 * WINDOW_MS)
        if draw.random() < 0.02:
            found: Answers = read_answers(window, clock_ms)
            expected = count_plainly(known[-3_000:], clock_ms)
            assert found[:5] == pytest.approx(expected)


GOLDEN = [
    ("", 0.1),
    ("ooo", 0.074753),
    ("xxx", 0.135038),
    ("xxxxx", 0.147779),
    ("oooooooxxx", 0.07184),
    ("oxoxoxhhhx", 0.135327),
]


@pytest.mark.parametrize(("pattern", "expected"), GOLDEN)
def test_f7_the_golden_table_of_any_1(pattern: str, expected: float) -> None:
    """A changed figure means a changed model, which needs a new version."""
    assert judge(answers(pattern)).confidence == expected


def test_what_an_app_does_not_send_says_nothing() -> None:
    silent = AppRate(BASE)
    for pattern in ("xxxxxxxxxx", "oooooooooo"):
        known = judge(answers(pattern), silent)
        assert known.contributions == (0.0, 0.0, 0.0)
        assert known.confidence <= 0.1
    no_hints = judge(answers("oxoxoxox"), AppRate(BASE, sends=SENDS_ANSWERS))
    assert no_hints.contributions[2] == 0.0
    assert no_hints.confidence > judge(answers("oxoxoxox")).confidence


def test_a_request_for_help_is_no_hint() -> None:
    asked = [("help", END_MS - at, MICRO) for at in range(5)]
    assert judge([*answers("oxo"), *asked]) == judge(answers("oxo"))


def test_the_app_decides_how_much_the_same_answers_mean() -> None:
    calm = judge(answers("oxoxxx"), AppRate(MICRO // 50, -MICRO, ALL))
    hard = judge(answers("oxoxxx"), AppRate(MICRO // 3, MICRO, ALL))
    assert calm.confidence < 0.1 < 0.3 < hard.confidence
    assert judge([], AppRate(MICRO // 3, MICRO, ALL)).confidence == pytest.approx(1 / 3, abs=1e-6)


def test_severity_counts_what_the_readings_show() -> None:
    kinds = {
        "oooooooooo": 0,
        "oooooohhh": 1,  # hints
        "oooooxxxxx": 2,  # wrong answers, and none right for a while
        "oxxxxxxhhh": 3,
    }
    found = {pattern: judge(answers(pattern, 15_000)).groups for pattern in kinds}
    assert found == kinds
    assert judge(answers("oxxxxxxhhh")).failing
    assert judge(answers("oxxxxxxhhh")).streak == 6


def test_the_usual_error_rate_raises_no_alert_alone() -> None:
    window = window_of(answers("oooooo"))
    window.level = Level(count=1_000, sums_micro=[MICRO * 1_000])
    assert MODEL.evaluate(window, AppRate(BASE, sends=ALL), END_MS).confidence <= 0.1


def test_an_estimate_a_minute_waits_for_its_outcome() -> None:
    window = window_of(answers("oxoxoxoxox"))
    app = AppRate(BASE, sends=ALL)
    over = []
    for second in range(0, 420, 20):
        now_ms = END_MS + 1_000 * second
        window.add("correct", [now_ms], array("q", [MICRO]), 0)
        over += MODEL.learn(window, MODEL.evaluate(window, app, now_ms), now_ms)
    assert [time_ms - END_MS for time_ms, _ in over] == [0, 60_000]
    assert window.level is not None
    assert len(window.level.estimates) == 5
    assert window.level.count == 21
    level = window.level
    assert Level.unpack(level.pack(), level.pack_estimates()) == level


@pytest.mark.slow
def test_sums_that_move_on_equal_those_made_anew() -> None:
    draw = random.Random(5)
    window, known, clock_ms = StudentWindow(), [], 400_000
    for _ in range(4_000):
        clock_ms += draw.choice([0, 20, 500, 2_000])
        time_ms = clock_ms - draw.choice([0, 0, 0, 700, 90_000])
        event = (draw.choice(["accuracy", "error", "completion"]), time_ms, draw.randint(0, MICRO))
        known.append(event)
        window.add(event[0], [time_ms], array("q", [event[2]]), cut_ms=clock_ms - 2 * WINDOW_MS)
        if draw.random() < 0.05:
            end_ms = clock_ms - draw.choice([0, 0, 0, 60_000])
            assert read_answers(window, end_ms) == read_answers(window_of(known[-1_500:]), end_ms)

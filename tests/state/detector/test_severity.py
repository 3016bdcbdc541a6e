"""The severity by the model: thresholds, dwell times, conditions, and no flicker."""

from dataclasses import dataclass, replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.detector.severity import (
    CRITICAL,
    HIGH,
    IDLE,
    LOW,
    MEDIUM,
    SeverityState,
    next_check_ms,
    read_ladder,
    step,
)

LADDER = read_ladder(Settings())
SECOND = 1_000


@dataclass(frozen=True)
class Seen:
    confidence: float
    ready: bool = True
    groups: int = 3
    failing: bool = True
    streak: float = 0.0
    base_rate: float = 0.05


def drive(state: SeverityState, begin_s: int, end_s: int, look: Seen, every_s: int = 5) -> None:
    """Steps every 5 s, from the first second up to the last."""
    for second in range(begin_s, end_s + 1, every_s):
        step(state, second * SECOND, look, LADDER)


def after(seconds: int, look: Seen) -> int:
    state = SeverityState()
    drive(state, 0, seconds, look)
    return state.severity


def test_low_is_entered_at_once() -> None:
    assert after(0, Seen(0.149)) == IDLE
    assert after(0, Seen(0.15)) == LOW


def test_the_thresholds_are_higher_in_an_app_whose_students_struggle_often() -> None:
    # Half as many students as usual don't struggle, so 0.15 becomes 1 - 0.85 / 2 = 0.575.
    assert after(0, Seen(0.57, base_rate=0.54)) == IDLE
    assert after(0, Seen(0.58, base_rate=0.54)) == LOW


def test_medium_needs_two_looks_10_s_apart() -> None:
    assert after(5, Seen(0.3)) == LOW
    assert after(10, Seen(0.3)) == MEDIUM
    state = SeverityState()
    for second, confidence in ((0, 0.3), (5, 0.29), (10, 0.3), (15, 0.3)):
        step(state, second * SECOND, Seen(confidence), LADDER)
    assert state.severity == LOW
    step(state, 20 * SECOND, Seen(0.3), LADDER)
    assert state.severity == MEDIUM


@pytest.mark.parametrize(
    ("look", "expected"),
    [
        (Seen(0.5), HIGH),
        (Seen(0.5, groups=1), MEDIUM),
        (Seen(0.5, failing=False), MEDIUM),
        (Seen(0.5, groups=0), LOW),
        (Seen(0.7, groups=2), HIGH),
        (Seen(0.7, groups=2, streak=8), CRITICAL),
        (Seen(0.7), CRITICAL),
        (Seen(0.7, ready=False), IDLE),
    ],
)
def test_what_a_severity_needs(look: Seen, expected: int) -> None:
    assert after(60, look) == expected


def test_high_takes_20_s_and_critical_60_s() -> None:
    assert after(15, Seen(0.7)) == MEDIUM
    assert after(55, Seen(0.7)) == HIGH
    assert after(60, Seen(0.7)) == CRITICAL


def test_what_stays_high_for_4_minutes_is_critical() -> None:
    assert after(255, Seen(0.46)) == HIGH
    assert after(260, Seen(0.46)) == CRITICAL
    assert after(600, Seen(0.46, groups=2)) == HIGH


def test_a_severity_is_left_below_its_exit_for_60_s() -> None:
    state = SeverityState()
    drive(state, 0, 10, Seen(0.35))
    drive(state, 15, 600, Seen(0.2))
    assert state.severity == MEDIUM
    drive(state, 605, 660, Seen(0.12))
    assert state.severity == MEDIUM
    step(state, 665 * SECOND, Seen(0.12), LADDER)
    assert state.severity == LOW
    drive(state, 670, 730, Seen(0.09, ready=False))
    assert state.severity == IDLE
    assert state.idle


def test_a_flicker_changes_nothing() -> None:
    state = SeverityState()
    drive(state, 0, 10, Seen(0.35))
    for second in range(15, 1_000, 5):
        confidence = 0.19 if second % 55 else 0.2
        assert not step(state, second * SECOND, Seen(confidence), LADDER)
    for second in range(1_000, 2_000, 10):
        step(state, second * SECOND, Seen(0.44), LADDER)
        assert not step(state, (second + 5) * SECOND, Seen(0.46), LADDER)


def test_it_falls_past_what_does_not_hold_either() -> None:
    state = SeverityState()
    drive(state, 0, 60, Seen(0.7))
    drive(state, 65, 125, Seen(0.05))
    assert state.severity == IDLE


def test_ticks_end_with_the_episode() -> None:
    state = SeverityState()
    assert next_check_ms(state, 12_345) is None
    step(state, 12_345, Seen(0.15), LADDER)
    assert next_check_ms(state, 12_345) == 15_000
    assert next_check_ms(state, 15_000) == 20_000


LOOKS = st.lists(
    st.tuples(
        st.integers(250, 30_000),
        st.builds(
            Seen,
            st.sampled_from([0.0, 0.1, 0.15, 0.2, 0.3, 0.45, 0.6, 0.9]),
            st.booleans(),
            st.integers(0, 3),
            st.booleans(),
            st.sampled_from([0.0, 8.0]),
        ),
    ),
    max_size=60,
)


@given(LOOKS)
def test_a_packed_machine_goes_on_as_it_would_have(looks: list[tuple[int, Seen]]) -> None:
    state, restored = SeverityState(), SeverityState()
    clock_ms = 0
    for wait_ms, look in looks:
        clock_ms += wait_ms
        restored = SeverityState.unpack(restored.pack())
        assert step(state, clock_ms, look, LADDER) == step(restored, clock_ms, look, LADDER)
        assert state == restored


@pytest.mark.slow
@given(LOOKS)
def test_it_never_rises_without_need_nor_falls_in_less_than_a_minute(
    looks: list[tuple[int, Seen]],
) -> None:
    state = SeverityState()
    clock_ms = changed_ms = 0
    for wait_ms, look in looks:
        clock_ms += wait_ms
        before = state.severity
        step(state, clock_ms, look, LADDER)
        if state.severity > before:
            assert look.ready or before == HIGH
            assert look.confidence >= LADDER.exit[state.severity - 2 if before == HIGH else 0]
        elif state.severity < before:
            assert look.confidence < LADDER.exit[before - 1]
            assert clock_ms - changed_ms >= LADDER.exit_after_ms
        if state.severity != before:
            changed_ms = clock_ms


@given(LOOKS)
def test_more_confidence_never_gives_a_lower_severity(looks: list[tuple[int, Seen]]) -> None:
    state, higher = SeverityState(), SeverityState()
    clock_ms = 0
    for wait_ms, look in looks:
        clock_ms += wait_ms
        step(state, clock_ms, look, LADDER)
        more = replace(look, confidence=min(look.confidence + 0.1, 1.0))
        step(higher, clock_ms, more, LADDER)
        assert higher.severity >= state.severity


def test_bad_bytes_are_no_machine() -> None:
    for packed in ([], [9, 0, 0, 0, 0, 0, 0], [1, 2, 3]):
        with pytest.raises(ValueError, match="no machine"):
            SeverityState.unpack(packed)


def test_a_second_struggle_rises_and_falls_at_the_same_times_as_the_first() -> None:
    """Each has a short peak and a short dip, which must leave no time on the timers."""
    confidences = [0.5, 0.2, 0.2, *[0.5] * 9, *[0.25] * 9, *[0.5] * 40, *[0.25] * 13, *[0.0] * 14]
    state, changes_s = SeverityState(), []
    for begin_s in (0, 1_000):
        changes_s.append(
            [
                (5 * at, state.severity)
                for at, confidence in enumerate(confidences)
                if step(state, (begin_s + 5 * at) * SECOND, Seen(confidence), LADDER)
            ]
        )
    expected = [(0, LOW), (25, MEDIUM), (35, HIGH), (275, CRITICAL), (365, MEDIUM), (430, IDLE)]
    assert changes_s == [expected] * 2

"""Timers fire in the order of their due times, once, unless they were cancelled."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from gaia_grpc.state.base.calendar import Calendar
from gaia_grpc.state.base.timers import Timer, Timers


def recording(timers: Timers, *kinds: str) -> list[tuple[str, int | str]]:
    fired: list[tuple[str, int | str]] = []
    for kind in kinds:
        timers.register(kind, lambda key, kind=kind: fired.append((kind, key)))  # type: ignore[misc]  # default argument binds the loop variable
    return fired


def test_due_time_then_kind_then_key_decides_the_order() -> None:
    timers = Timers()
    fired = recording(timers, "b", "a")
    for due_ms, kind, key in ((5, "b", 1), (5, "a", 2), (5, "a", 1), (4, "b", 9), (6, "a", 0)):
        timers.schedule(due_ms, kind, key)
    assert timers.next_due_ms() == 4
    assert timers.fire_due(5, limit=100) == 4
    assert fired == [("b", 9), ("a", 1), ("a", 2), ("b", 1)]
    assert timers.next_due_ms() == 6
    assert len(timers) == 1


def test_the_limit_leaves_the_rest_due() -> None:
    timers = Timers()
    fired = recording(timers, "a")
    for key in range(5):
        timers.schedule(1, "a", key)
    assert timers.fire_due(1, limit=3) == 3
    assert timers.next_due_ms() == 1
    assert timers.fire_due(1, limit=3) == 2
    assert [key for _, key in fired] == [0, 1, 2, 3, 4]
    assert timers.next_due_ms() is None


def test_a_timer_that_is_set_again_fires_at_its_new_time_only() -> None:
    timers = Timers()
    fired = recording(timers, "a")
    first = timers.schedule(1, "a", 7)
    timers.cancel(first)
    timers.schedule(1, "a", 7)
    assert timers.fire_due(1, limit=9) == 1
    assert fired == [("a", 7)]


def test_cancelling_a_past_timer_changes_nothing() -> None:
    timers = Timers()
    recording(timers, "a")
    past = timers.schedule(1, "a", 7)
    timers.fire_due(1, limit=9)
    timers.schedule(1, "a", 7)
    timers.cancel(past)
    assert (len(timers), timers.next_due_ms()) == (1, 1)


def test_a_pause_delays_the_timers_in_work_time_and_keeps_their_handles() -> None:
    timers = Timers()
    fired = recording(timers, "a", "c")
    timers.register("b", lambda key: fired.append(("b", key)), work_time=True)
    _, cancelled = timers.schedule(5, "b", 1), timers.schedule(4, "b", 2)
    for due_ms, kind in ((15, "c"), (15, "a"), (6, "c")):
        timers.schedule(due_ms, kind, due_ms)
    timers.pause(10)
    timers.cancel(cancelled)
    timers.schedule(5, "b", 0)
    expected = [(6, "c", 6), (15, "a", 15), (15, "b", 0), (15, "b", 1), (15, "c", 15)]
    assert timers.live() == expected
    assert timers.fire_due(14, limit=9) == 1
    assert timers.fire_due(15, limit=9) == 4
    assert fired == [each[1:] for each in expected]


def test_many_cancelled_timers_leave_nothing() -> None:
    timers = Timers()
    fired = recording(timers, "a")
    kept = [timers.schedule(number, "a", number) for number in range(20_000)]
    for count, timer in enumerate(kept[1::2] + kept[::4]):
        timers.cancel(timer)
        assert timers.next_due_ms() == (0 if count < 10_000 else 2)
    assert len(timers) == 5_000
    assert timers.live() == [(number, "a", number) for number in range(2, 20_000, 4)]
    assert timers.fire_due(20_000, limit=20_000) == 5_000
    assert [key for _, key in fired] == list(range(2, 20_000, 4))


def test_a_timer_with_much_to_do_counts_for_many() -> None:
    timers = Timers()
    fired: list[int | str] = []

    def heavy(key: int | str) -> None:
        fired.append(key)
        timers.spend(2)

    timers.register("a", heavy)
    for key in range(5):
        timers.schedule(1, "a", key)
    timers.spend(100)  # by a command outside a timer: does not count
    assert timers.fire_due(1, limit=5) == 2
    assert timers.fire_due(1, limit=5) == 2
    assert timers.fire_due(1, limit=5) == 1
    assert fired == [0, 1, 2, 3, 4]


def test_a_kind_has_one_handler() -> None:
    timers = Timers()
    recording(timers, "a")
    with pytest.raises(ValueError, match="two handlers"):
        recording(timers, "a")


@given(
    st.lists(st.tuples(st.integers(0, 20), st.booleans()), max_size=600),
    st.integers(0, 25),
)
def test_timers_agree_with_a_sorted_list(plan: list[tuple[int, bool]], now_ms: int) -> None:
    timers = Timers()
    fired = recording(timers, "a")
    kept: list[Timer] = []
    for key, (due_ms, cancel) in enumerate(plan):
        timer = timers.schedule(due_ms, "a", key)
        if cancel:
            timers.cancel(timer)
        else:
            kept.append(timer)
    assert len(timers) == len(kept)
    assert timers.next_due_ms() == (min(kept)[0] if kept else None)
    timers.fire_due(now_ms, limit=10_000)
    assert [key for _, key in fired] == [timer[2] for timer in sorted(kept) if timer[0] <= now_ms]


def test_timers_in_work_time_wait_for_each_pause_and_for_none_before_them():
    calendar = Calendar()
    calendar.paused_ms = 100  # as in a restored state
    timers = Timers(calendar)
    recording(timers, "log")
    timers.register("work", lambda key: None, work_time=True)
    timers.schedule(120, "log", 0)
    timers.schedule(9, "work", 1)
    timers.pause(10)
    timers.schedule(3, "work", 2)
    assert timers.next_due_ms() == 113
    timers.pause(5)
    assert timers.live() == [(118, "work", 2), (120, "log", 0), (124, "work", 1)]
    assert (len(timers), calendar.paused_ms) == (3, 115)
    assert [timers.fire_due(ms, limit=9) for ms in (117, 118, 123, 124)] == [0, 1, 1, 1]


def test_timers_that_are_set_or_cancelled_between_two_steps_keep_the_order():
    timers = Timers()
    fired = recording(timers, "a")
    handles = [timers.schedule(10 * key, "a", key) for key in range(1, 5)]
    assert timers.fire_due(99, limit=9, has_room=lambda: not fired) == 1
    timers.cancel(handles[1])
    timers.schedule(35, "a", 5)
    timers.schedule(5, "a", 6)
    timers.fire_due(99, limit=9)
    assert [key for _, key in fired] == [1, 6, 3, 5, 4]


def test_a_handler_may_cancel_a_due_timer_and_set_an_earlier_one():
    timers = Timers()
    fired = recording(timers, "a")
    cancelled, _ = timers.schedule(2, "a", 2), timers.schedule(3, "a", 3)
    timers.register("b", lambda key: (timers.cancel(cancelled), timers.schedule(0, "a", 0)))
    timers.schedule(1, "b", 1)
    assert timers.fire_due(3, limit=9) == 3
    assert fired == [("a", 0), ("a", 3)]

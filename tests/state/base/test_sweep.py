"""A sweep and its queue, beside a plain list."""

import random

import pytest

from gaia_grpc.state.base import sweep as sweep_module
from gaia_grpc.state.base.sweep import BLOCK_ITEMS, CATCH_UP_MS, Sweep, _Queue
from tests.state.harness import START_MS, Log

WORK_START_MS = START_MS - Log.outage_ms
"""The items of a sweep expire in work time."""


def test_a_quiet_queue_lets_go_of_its_removed_items():
    queue = _Queue()
    for number in range(BLOCK_ITEMS + 100):
        queue.append(number, number)
        if number >= 10:
            assert queue.pop() == (number - 10, number - 10)
        assert sum(len(items) for _, items in queue._blocks) <= 2 * queue.length


def test_a_snapshot_keeps_its_items_while_the_queue_grows_and_shrinks():
    draw, queue, model, snapshots = random.Random(1), _Queue(), [], []
    for turn in range(60):
        for number in range(draw.choice((0, 3, 40, BLOCK_ITEMS))):
            queue.append(turn, number)
            model.append((turn, number))
        snapshots.append((queue.frozen(), list(model)))
        for _ in range(draw.choice((len(model), draw.randint(0, len(model))))):
            assert queue.pop() == model.pop(0)
    for frozen, expected in snapshots:
        assert list(frozen) == expected


class Swept(Log):
    """A sweep of letters, which notes when it drops each of them. Times are in seconds."""

    def __init__(self, **seconds):
        super().__init__()
        self.dropped = []
        self.sweep = Sweep(self.machine._context, "test.sweep", self._note)
        self.add(**seconds)

    def _note(self, item):
        self.dropped.append((item, (self.now_ms - START_MS) / 1_000))

    def add(self, **seconds):
        for item, second in seconds.items():
            self.sweep.add(WORK_START_MS + second * 1_000, item)

    def left(self):
        items = [(item, (ms - WORK_START_MS) / 1_000) for ms, item in self.sweep.items()]
        assert len(self.sweep) == len(items)
        return items

    def run_out(self):
        self.advance(100_000)
        assert (self.left(), self.sweep.first(), self.sweep.due_ms) == ([], None, 0)
        return self.dropped


@pytest.fixture
def small_blocks(monkeypatch):
    monkeypatch.setattr(sweep_module, "BLOCK_ITEMS", 2)


@pytest.mark.usefixtures("small_blocks")
@pytest.mark.parametrize("checked", range(7))
def test_items_expire_in_order_and_in_time_wherever_a_check_stands(checked):
    log = Swept(a=1, b=2, c=3, d=4, e=5, f=6)
    log.sweep.begin_check()
    log.sweep.check(checked, lambda item: item not in "be")
    assert log.sweep.unchecked == 6 - checked
    log.add(g=7)
    expected = [
        (item, second)
        for second, item in enumerate("abcdefg", start=1)
        if item not in "be" or second > checked
    ]
    assert log.left() == expected
    assert log.run_out() == expected
    assert not log.sweep.is_checking


@pytest.mark.usefixtures("small_blocks")
@pytest.mark.parametrize("checked", range(6))
@pytest.mark.parametrize("seconds", [(2, 9, 8, 3, 4), (2, 3, 4, 8, 9), (8, 9, 8, 9, 8)])
def test_shortening_reaches_checked_and_unchecked_items_and_lengthens_none(seconds, checked):
    log = Swept(**dict(zip("abcde", seconds, strict=True)))
    log.sweep.begin_check(checked)
    log.sweep.shorten(WORK_START_MS + 5_000)
    log.add(f=6)
    expected = [(item, min(second, 5)) for item, second in zip("abcde", seconds, strict=True)]
    assert log.left() == [*expected, ("f", 6)]
    assert log.machine.next_due_ms() == START_MS + expected[0][1] * 1_000
    assert log.run_out()[-2:] == [("e", max(second for _, second in expected)), ("f", 6)]


def test_shortening_leaves_one_timer_and_the_items_of_a_snapshot_in_progress():
    log = Swept(a=8, b=9)
    before = log.sweep.items()
    log.sweep.shorten(WORK_START_MS + 5_000)
    assert list(before) == [(WORK_START_MS + 8_000, "a"), (WORK_START_MS + 9_000, "b")]
    log.advance(5_000)
    assert (log.dropped, log.machine.next_due_ms()) == ([("a", 5), ("b", 5)], None)


def test_a_snapshot_in_progress_has_each_item_once_while_a_check_goes_on():
    log = Swept(a=1, b=2, c=3, d=4)
    log.sweep.begin_check(1)
    before = log.sweep.items()
    assert next(before)[1] == "a"
    log.sweep.check(2, lambda item: item != "b")
    log.add(e=5)
    assert [item for _, item in before] == ["b", "c", "d"]


def test_a_check_goes_on_after_the_checked_items_have_expired():
    log = Swept(a=1, b=2, c=3, d=4, e=5)
    log.sweep.begin_check(1)
    log.advance(2_000)
    assert log.sweep.unchecked == 3
    log.sweep.check(9, lambda item: item != "d")
    assert not log.sweep.is_checking
    assert log.run_out() == [("a", 1), ("b", 2), ("c", 3), ("e", 5)]


def test_an_item_with_an_earlier_time_waits_for_those_before_it_and_moves_no_sweep():
    log = Swept(a=3, b=1, c=4)
    assert log.machine.next_due_ms() == START_MS + 3_000
    assert log.run_out() == [("a", 3), ("b", 3), ("c", 4)]


def test_a_sweep_that_reaches_its_limit_goes_on_in_order_without_waiting_a_second(monkeypatch):
    monkeypatch.setattr(sweep_module, "ITEMS_PER_SWEEP", 2)
    log = Swept(a=1, b=1, c=1, d=2)
    log.sweep.begin_check(1)
    assert log.run_out() == [("a", 1), ("b", 1), ("c", (1_000 + CATCH_UP_MS) / 1_000), ("d", 2)]


def test_neither_a_check_nor_a_shortening_of_nothing_moves_the_next_sweep():
    """Its time is in snapshots, which the peers of two versions compare."""
    log = Swept(a=8)
    log.sweep.begin_check()
    log.sweep.check(1, lambda item: False)
    log.sweep.shorten(WORK_START_MS + 5_000)
    assert (log.left(), log.machine.next_due_ms()) == ([], START_MS + 8_000)


@pytest.mark.parametrize(("items", "checked"), [("", 0), ("abc", 1), ("abc", 3)])
def test_a_restored_check_goes_on_where_it_stood_and_only_if_items_are_left(items, checked):
    sweep = Swept(**dict.fromkeys(items, 1)).sweep
    sweep.begin_check(checked)
    assert (sweep.unchecked, sweep.is_checking) == (len(items) - checked, checked < len(items))

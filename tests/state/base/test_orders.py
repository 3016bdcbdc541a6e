"""`SortedKeys` and `IdleOrder` agree with a sort of all keys."""

import random
from itertools import islice, permutations

import pytest

from gaia_grpc.state.base import sorted_keys
from gaia_grpc.state.base.idle_order import IdleOrder
from gaia_grpc.state.base.sorted_keys import SortedKeys
from tests.state.lines import counted_lines


@pytest.mark.parametrize("seed", range(3))
def test_sorted_keys_agree_with_a_set(monkeypatch, seed):
    monkeypatch.setattr(sorted_keys, "BLOCK_KEYS", 4)
    draw, keys, expected = random.Random(seed), SortedKeys(), set()
    for step in range(2_000):
        key = draw.randrange(60)
        if key in expected:
            keys.remove(key)
            expected.remove(key)
        elif step // 400 % 2:
            with pytest.raises(KeyError):
                keys.remove(key)
        else:
            keys.add(key)
            expected.add(key)
        assert list(keys) == sorted(expected)
        assert (len(keys), keys.first()) == (len(expected), min(expected, default=None))
        start = step % 62 - 1
        assert list(keys.after(start)) == [each for each in keys if each > start]
        assert list(keys.before(start))[::-1] == [each for each in keys if each < start]
        assert max(map(len, keys._blocks)) <= 4
        assert len(keys._blocks) <= max(len(expected), 1)


@pytest.mark.parametrize("seed", range(3))
def test_idle_keys_come_by_their_last_use_and_then_by_key(seed):
    draw, order, used = random.Random(seed), IdleOrder(), {}
    for now_ms in range(300):
        for key in draw.sample(range(40), 5):
            order.use(key, now_ms)
            used[key] = now_ms
        uses = [(time_ms, key) for key, time_ms in used.items()]
        if now_ms % 50 == 0:
            order = IdleOrder(uses)
        expected = [key for time_ms, key in sorted(uses) if time_ms <= now_ms - 6]
        assert order.has_idle(now_ms - 6) == bool(expected)
        found = []
        for key in islice(order.idle(now_ms - 6), 3):
            order.remove(key)
            del used[key]
            found.append(key)
        assert found == expected[:3]


def take_idle(order, through_ms):
    taken = []
    for key in islice(order.idle(through_ms), 100):
        order.remove(key)
        taken.append(key)
    return "".join(taken)


@pytest.mark.parametrize("is_restored", [False, True])
def test_uses_may_come_in_any_order_of_time(is_restored):
    for uses in permutations([(10, "d"), (20, "b"), (30, "c"), (40, "a")]):
        order = IdleOrder(uses[:2] if is_restored else ())
        for time_ms, key in uses[2 * is_restored :]:
            order.use(key, time_ms)
        assert [take_idle(order, ms) for ms in (9, 10, 39, 40)] == ["", "d", "bc", "a"], uses


def test_a_key_has_the_time_of_its_last_use_even_if_that_is_earlier():
    order = IdleOrder([(10, "a"), (20, "b"), (30, "c")])
    order.use("c", 5)
    order.use("a", 25)
    assert [take_idle(order, ms) for ms in (5, 24, 25)] == ["c", "b", "a"]


def test_a_key_that_returns_between_two_steps_is_idle_from_then_on():
    order = IdleOrder([(10, key) for key in "abcd"] + [(20, "e")])
    assert next(order.idle(20)) == "a"
    order.remove("a")
    order.remove("a")
    assert next(order.idle(20)) == "b", "the caller stops here, and keeps it"
    order.use("c", 30)
    order.use("a", 31)
    assert [take_idle(order, ms) for ms in (29, 31)] == ["bde", "ca"]
    assert not order.has_idle(99)


def test_keys_that_arrive_in_order_or_against_it_fill_bounded_blocks(monkeypatch):
    monkeypatch.setattr(sorted_keys, "BLOCK_KEYS", 4)
    keys, arrivals = SortedKeys(), [*range(20, 40), *reversed(range(20))]
    for key in arrivals:
        keys.add(key)
        assert max(map(len, keys._blocks)) <= 4
    for count, key in enumerate(arrivals):
        assert list(keys) == sorted(arrivals[count:])
        keys.remove(key)
    assert keys.first() is None


def test_a_use_in_the_order_of_time_looks_at_no_other_key():
    counts = []
    for size in (3, 300):
        order = IdleOrder((key, key) for key in range(size))
        with counted_lines() as lines:
            for key in range(3):
                order.use(key, 1_000)
        counts.append(lines.count)
    assert counts[0] == counts[1]

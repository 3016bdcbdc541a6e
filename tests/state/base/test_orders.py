"""`SortedKeys` and `IdleOrder` agree with a sort of all keys."""

import random
from itertools import islice

import pytest

from gaia_grpc.state.base import sorted_keys
from gaia_grpc.state.base.idle_order import IdleOrder
from gaia_grpc.state.base.sorted_keys import SortedKeys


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

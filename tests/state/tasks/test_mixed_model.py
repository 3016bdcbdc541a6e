"""All features of the queue together, with a small bound and days that pass.

test_model.py compares the order of claims with a plain queue. This checks promises instead.
"""

from collections import Counter

import pytest

from gaia_grpc.state.tasks.evictions import KINDS
from tests.state.tasks.checked_log import BrokenPromiseError
from tests.state.tasks.flow_history import FlowHistory
from tests.state.tasks.mixed_history import MixedHistory
from tests.support.quick_run import few

pytestmark = [pytest.mark.slow, pytest.mark.uncounted]
STEPS = 200


def play(seed, kind=MixedHistory, **options):
    history = kind(seed, **options)
    history.run(STEPS)
    history.drain()
    return history.log.happened


def test_all_promises_hold_in_histories_that_reach_each_kind_of_eviction():
    happened = sum(map(play, range(1, 6)), Counter())
    assert set(happened) == {*KINDS, "dependents", "undone", "missed"}


def test_all_promises_hold_in_histories_with_flows():
    # The seed 1 alone reaches all of these.
    happened = sum((play(seed, FlowHistory) for seed in few((1, 0), 1)), Counter())
    assert set(happened) >= {"blocked", "nested", "payload", "completed"}
    assert set(happened) >= {"skipped", "waited", "revived"}


def test_flows_continue_across_an_upgrade():
    history = FlowHistory(3, level=27, promises={"bound", "resume"})
    history.run(STEPS // 2)
    history.restore()
    history.log.do(raise_feature_level={"level": 28})
    history.log.promises |= {"children", "one requeue", "paid once", "dry run", "undo", "drain"}
    history.run(STEPS // 2)
    history.drain()
    assert history.log.happened["skipped"]


@pytest.mark.long
@pytest.mark.parametrize("seed", range(6, 30))
def test_all_promises_hold_in_many_histories(seed):
    assert play(seed, MixedHistory if seed % 3 else FlowHistory)


@pytest.mark.parametrize("seed", few(range(2), 1))
def test_the_rule_of_eviction_holds_from_an_upgrade_with_a_full_queue_on(seed):
    history = MixedHistory(seed, level=26, promises={"bound"})
    history.run(STEPS // 2)
    history.backlog()
    history.restore()
    history.log.do(raise_feature_level={"level": 27})
    history.log.promises |= {"inputs", "dead letters", "payloads first", "reserve", "reports"}
    history.backlog()
    history.run(STEPS // 2)
    assert history.log.stats().completed_total
    history.restore()


@pytest.mark.parametrize(
    ("promise", "seed"),
    [
        ("dead letters", 0),
        ("reserve", 0),
        ("inputs", 0),
        ("payloads first", 0),
        ("reports", 0),
        ("schools", 1),
        ("keys", 0),
        ("undo", 2),
        ("missed runs", 0),
        ("overlap", 0),
        ("output", 0),
    ],
)
def test_the_model_finds_each_promise_that_level_26_breaks(promise, seed):
    with pytest.raises(BrokenPromiseError, match=f"^{promise},"):
        play(seed, level=26, promises={promise})

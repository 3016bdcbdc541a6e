"""The place of a woken flow in the queue: the model's promises, and an example of each rule."""

from collections import Counter

import pytest

from gaia_grpc.state.base.commands import CONVERSATION_LEVEL, FEATURE_LEVEL, LONG_FLOWS_LEVEL
from gaia_grpc.state.tasks.flows import children, rounds
from tests.state.snapshot_checks import check_frozen, check_restored, rest_of, whole
from tests.state.tasks.queue_model.jobs import INTERVAL_MS, TICK_MS
from tests.state.tasks.queue_model.mix import Mix
from tests.state.tasks.test_flow_age import age_of, old_flow, stopped_map
from tests.state.tasks.test_long_flows import sleep, start_map
from tests.state.tasks.test_signals import DAY_MS, HOUR_MS, WaitLog
from tests.support.quick_run import few


@pytest.mark.slow
@pytest.mark.parametrize("first_seed", few(range(0, 1_000, 20), 1))
def test_random_mixes_break_no_promise(first_seed):
    for seed in few(range(first_seed, first_seed + 20), 8):
        mix = Mix(seed, FEATURE_LEVEL)
        assert mix.run() == {}, seed
        if seed % 10 == 1:
            check_restored(mix.log.entries, len(mix.log.entries) // 2)
            check_frozen(mix.log.entries, len(mix.log.entries) // 2, lambda: 1)


@pytest.mark.slow
@pytest.mark.parametrize("first_seed", few(range(0, 400, 16), 1))
def test_flows_that_live_for_ever_by_rounds_break_no_promise(first_seed, monkeypatch):
    for seed in few(range(first_seed, first_seed + 16), 6):
        # Each claim of the model outlasts the real minimum, so no round would be delayed.
        monkeypatch.setattr(rounds, "ROUND_MS", 1_000 if seed % 2 else 5 * TICK_MS // 2)
        assert Mix(seed, FEATURE_LEVEL, has_rounds=True).run() == {}, seed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("level", "broken"),
    [
        (29, {"priority", "turn", "stop"}),
        (30, {"priority", "turn", "stop", "begun"}),
        (31, {"priority", "turn", "begun"}),
    ],
)
def test_the_model_finds_the_faults_of_the_earlier_rules(level, broken):
    seeds = few((6, 8, 0, 1, 2, 3, 4, 5, 7), 2)  # the first two show each fault
    assert {name for seed in seeds for name in Mix(seed, level).run()} == broken


@pytest.fixture
def log():
    return WaitLog()


def begin_sleep(log, flow, length_ms=1, name="pause"):
    log.add_wait(flow, length_ms, sleep=name, signal="")
    log.suspend(flow)


def claim_all(log):
    """Returns the ids of all pending tasks, in the order of their claims."""
    return [each.task_id for [each] in iter(lambda: list(log.claim(log.session_id)), [])]


def test_the_chats_of_a_class_take_turns(log):
    chats, answers = [log.enqueue("flow", fair_key="5b") for _ in range(10)], Counter()
    for turn in range(50):
        answers[(chat := log.take("flow")).task_id] += 1
        begin_sleep(log, chat, name=f"question-{turn}")
        log.advance(1)
    assert answers == dict.fromkeys(chats, 5)


def test_the_earlier_maps_of_a_flow_give_its_children_no_priority(log):
    flow = log.begin()
    for number in range(3):
        start_map(log, flow, f"part-{number}")
        log.suspend(flow)
        log.advance(4 * INTERVAL_MS)
        log.complete(log.take(f"part-{number}"))
        assert age_of(log, flow) == 4
        flow = sleep(log, log.take("flow"), f"pause-{number}")
    start_map(log, flow, "part")
    urgent = log.enqueue("part", priority=1)
    assert log.take("part").task_id == urgent


def test_woken_flows_wait_for_one_new_task_of_their_type_and_priority(log):
    older, younger = log.begin(), log.begin()
    minor = log.enqueue("flow", priority=-1)
    first, second = log.enqueue("flow"), log.enqueue("flow")
    log.advance(3 * INTERVAL_MS)
    begin_sleep(log, younger, 1)
    begin_sleep(log, older, 2)
    log.advance(2)
    log.check_snapshots()
    assert claim_all(log) == [first, older.task_id, younger.task_id, second, minor]


def test_behind_a_new_task_the_flow_whose_last_turn_is_longest_ago_goes_first(log):
    older, younger = log.begin(), log.begin()
    older = sleep(log, older, "earlier")
    new = log.enqueue("flow")
    begin_sleep(log, older, 1)
    begin_sleep(log, younger, 2)
    log.advance(2)
    assert claim_all(log) == [new, younger.task_id, older.task_id]


def test_a_woken_flow_goes_before_the_children_of_the_task_that_it_follows(log):
    flow = log.begin()
    log.enqueue("flow")
    begin_sleep(log, flow)
    log.advance(1)
    start_map(log, log.take("flow"), "part")
    assert claim_all(log)[0] == flow.task_id


def test_a_released_flow_no_longer_follows_a_task(log):
    flow, first = log.begin(), log.enqueue("flow")
    begin_sleep(log, flow)
    log.advance(1)
    for each in [log.take("flow"), log.take("flow")]:
        log.do(release_task=log.held(each))
    assert claim_all(log) == [flow.task_id, first]


def test_a_wait_that_ends_before_the_flow_leaves_its_worker_counts_too(log):
    flow, first = log.begin(), log.enqueue("flow")
    log.add_wait(flow)
    log.send(flow.task_id)
    log.suspend(flow)
    assert claim_all(log) == [first, flow.task_id]


def test_a_child_flow_waits_for_one_new_flow_of_the_type_above(log):
    start_map(log, outer := log.begin(), "inner")
    log.suspend(outer)
    first, second = log.enqueue("flow"), log.enqueue("flow")
    log.advance(3 * INTERVAL_MS)
    begin_sleep(log, inner := log.take("inner"))
    log.advance(1)
    assert claim_all(log) == [first, inner.task_id, second]


def test_a_flow_that_wakes_while_its_type_is_paused_gets_the_same_place(log):
    flow, first, second = log.begin(), log.enqueue("flow"), log.enqueue("flow")
    begin_sleep(log, flow, HOUR_MS)
    log.do(pause_task_type={"task_type": "flow"})
    log.advance(HOUR_MS)
    log.do(resume_task_type={"task_type": "flow"})
    assert claim_all(log) == [first, flow.task_id, second]


def test_the_paused_backlog_of_the_type_above_lends_no_age(log):
    start_map(log, outer := log.begin(), "inner")
    log.suspend(outer)
    log.enqueue("flow")
    log.do(pause_task_type={"task_type": "flow"})
    begin_sleep(log, inner := log.take("inner"), HOUR_MS)
    log.advance(HOUR_MS)
    assert age_of(log, inner) == 0


@pytest.mark.parametrize("has_child_slept", [False, True])
def test_a_stopped_flow_goes_before_its_queued_children(log, has_child_slept):
    flow = stopped_map(log, has_child_slept)
    log.send(flow.task_id)
    assert (log.take("flow").task_id, age_of(log, flow)) == (flow.task_id, 7)


def test_a_stopped_flow_is_as_old_as_its_oldest_child_even_after_a_child_has_woken(log):
    log.add_wait(flow := old_flow(log), DAY_MS)
    start_map(log, flow, "part")
    start_map(log, flow, "inner")
    log.suspend(flow)
    begin_sleep(log, log.take("inner"))
    log.advance(1)
    assert age_of(log, flow) == 0
    log.send(flow.task_id)
    assert claim_all(log)[0] == flow.task_id


def test_a_flow_in_a_line_takes_no_age_from_the_head_for_the_flow_above(log):
    start_map(log, outer := log.begin(fair_key="5b"), "inner", 2)
    log.suspend(outer)
    begin_sleep(log, log.take("inner"), HOUR_MS)
    log.advance(HOUR_MS)
    assert age_of(log, outer) == 0


@pytest.mark.parametrize(("has_queued_child", "place"), [(False, 3), (True, 1)])
def test_in_a_line_only_a_queued_child_lets_its_flow_pass_others(log, has_queued_child, place):
    log.add_wait(flow := log.begin(fair_key="5b"), DAY_MS)
    start_map(log, flow, "part", 1 + has_queued_child)
    log.suspend(flow)
    log.take("part")
    for _ in range(3):
        log.enqueue("flow", fair_key="5b")
    log.send(flow.task_id)
    assert [log.take("flow").task_id for _ in range(4)].index(flow.task_id) == place


@pytest.mark.parametrize(("most", "age"), [(5, 0), (4, 7)])
def test_beyond_a_limit_a_blocked_child_stands_in_for_its_descendants(log, monkeypatch, most, age):
    """The flow has five: its other wait, two children, and the sleep of each."""
    monkeypatch.setattr(children, "MAX_SUMMED", most)
    log.add_wait(flow := old_flow(log), DAY_MS)
    log.add_wait(flow, DAY_MS, signal="other")
    start_map(log, flow, "inner", 2)
    log.suspend(flow)
    for _ in range(2):
        begin_sleep(log, log.take("inner"), DAY_MS)
    log.advance(2 * INTERVAL_MS)
    log.send(flow.task_id)
    assert age_of(log, flow) == age


def test_the_flows_above_lose_their_age_too_but_not_in_a_snapshot_that_has_begun(log):
    start_map(log, outer := old_flow(log), "inner")
    log.suspend(outer)
    begin_sleep(log, log.take("inner"), HOUR_MS)
    expected, encoder = whole(log.machine), log.machine.begin_snapshot()
    log.advance(HOUR_MS)
    assert (rest_of(encoder), age_of(log, outer)) == (expected, 0)


def test_a_flow_that_waited_at_the_level_before_loses_its_age():
    log = WaitLog(level=LONG_FLOWS_LEVEL)
    begin_sleep(log, flow := old_flow(log))
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    log.advance(1)
    assert age_of(log, flow) == 0


def test_a_flow_above_that_lost_its_age_at_level_30_gets_none_from_a_woken_child():
    log = WaitLog(level=CONVERSATION_LEVEL)
    start_map(log, outer := old_flow(log), "flow")
    log.suspend(outer)
    inner = sleep(log, log.take("flow"), "first")
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    inner = sleep(log, inner, "second")
    log.advance(2 * INTERVAL_MS)
    log.complete(inner)
    assert (log.state(outer.task_id), age_of(log, outer)) == ("PENDING", 0)


def test_the_descendants_that_a_woken_flow_examines_count_as_work_of_the_entry():
    def work_of_waking_us(child_count):
        log = WaitLog()
        log.add_wait(flow := log.begin())
        start_map(log, flow, "part", child_count)
        log.suspend(flow)
        log.send(flow.task_id)
        return log.machine._context.work.spent_us

    assert work_of_waking_us(1 + 10 * children.DESCENDANTS_PER_US) == work_of_waking_us(1) + 10


def test_a_retry_keeps_its_place_although_a_wait_has_ended_during_the_attempt(log):
    flow, first = log.begin(), log.enqueue("flow")
    log.add_wait(flow)
    log.send(flow.task_id)
    log.fail(flow)
    log.advance(10_000)
    assert claim_all(log) == [flow.task_id, first]

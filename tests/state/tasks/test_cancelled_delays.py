"""The delay of a cancelled task, when a skip of log time is taken back and the cancel is undone."""

import pytest

from gaia_grpc.state.base.commands import CANCELLED_DELAY_LEVEL, FEATURE_LEVEL
from tests.state.tasks.flows import FlowLog, bulk

DAY_MS = 86_400_000
SKIP_MS, DELAY_MS = 100 * DAY_MS, 200 * DAY_MS


def enqueued(log):
    return log.enqueue("flow", delay_ms=DELAY_MS)


def retried(log):
    return log.fail(log.begin(), retry_delay_ms=DELAY_MS).task_id


def unblocked(log):
    first = log.begin()
    task_id = log.enqueue("flow", delay_ms=DELAY_MS, depends_on=[first.task_id])
    log.complete(first)
    return task_id


def delay_left_ms(make, steps, level=FEATURE_LEVEL):
    """Runs the steps, and returns how long the task that `make` has delayed must still wait."""
    log = FlowLog(("task.retention", "300d"), level=level)
    real_ms = log.now_ms
    for step in steps.split():
        match step:
            case "delay":
                task_id = make(log)
            case "cancel":
                _, [cancel] = bulk(log, "CANCEL", task_type="flow")
            case "undo":
                bulk(log, "REQUEUE", cancel_id=cancel.cancel_id)
            case "skip":
                log.off_for(SKIP_MS)
            case "back":
                log.do(catch_up={"to_ms": real_ms, "clocks": 2, "agreed": True})
                log.do(take_back_skips={})
    assert log.machine.calendar.taken_back_ms == SKIP_MS
    return log.task(task_id).available_time.ToMilliseconds() - real_ms


@pytest.mark.parametrize("make", [enqueued, retried, unblocked])
@pytest.mark.parametrize(
    "steps",
    [
        "delay skip back",
        "delay cancel skip back undo",
        "delay skip cancel back undo",
        "delay skip cancel undo back",
        "skip delay cancel back undo",
        "skip delay cancel undo back",
    ],
)
def test_a_delay_keeps_its_length(make, steps):
    assert delay_left_ms(make, steps) == DELAY_MS


@pytest.mark.parametrize(
    ("steps", "left_ms"),
    [("delay cancel skip back undo", DELAY_MS - SKIP_MS), ("delay skip back", DELAY_MS)],
)
def test_below_its_level_only_a_cancelled_delay_is_shortened(steps, left_ms):
    assert delay_left_ms(enqueued, steps, level=CANCELLED_DELAY_LEVEL - 1) == left_ms


def wait_for_room(log, first):
    log.complete(first)
    assert log.suspend(log.take("flow"), seconds=9) == "SCHEDULED"


def cancel(log, first):
    log.complete(first)
    bulk(log, "CANCEL", task_type="flow")


@pytest.mark.parametrize(("act", "delay_ms"), [(wait_for_room, 0), (cancel, 9_000)])
def test_a_delay_whose_event_is_gone_moves_back_with_the_skip(act, delay_ms):
    log = FlowLog(("task.max_history", "1"))
    real_ms, first = log.now_ms, log.begin()
    task_id = log.enqueue("flow", delay_ms=delay_ms, depends_on=[first.task_id])
    log.off_for(SKIP_MS)
    act(log, first)
    assert end_after_taking_back(log, real_ms, task_id) == 9_000


@pytest.mark.parametrize("kept_events", ["1", "64"])
def test_an_earlier_attempt_does_not_date_a_delay_that_leaves_no_event(kept_events):
    log = FlowLog(("task.max_history", kept_events))
    real_ms, task_id = log.now_ms, log.fail(log.begin(), retry_delay_ms=1).task_id
    log.off_for(SKIP_MS)
    assert log.suspend(log.take("flow"), seconds=9) == "SCHEDULED"
    assert end_after_taking_back(log, real_ms, task_id) == 9_000


def test_a_task_that_was_requeued_during_the_skip_is_available_at_once():
    log = FlowLog()
    real_ms, task_id = log.now_ms, enqueued(log)
    log.off_for(SKIP_MS)
    log.do(cancel_task={"task_id": task_id})
    log.do(requeue_task={"task_id": task_id})
    assert end_after_taking_back(log, real_ms, task_id) == 0


def end_after_taking_back(log, real_ms, task_id):
    log.do(catch_up={"to_ms": real_ms, "clocks": 2, "agreed": True})
    log.do(take_back_skips={})
    return log.task(task_id).available_time.ToMilliseconds() - real_ms

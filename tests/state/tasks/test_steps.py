"""Appended checkpoints, usage that is reported early, headers and tracebacks."""

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.state.access.school import with_class
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.flows import FlowLog, bulk

HEADERS = [{"key": "traceparent", "value": "secret"}]


@pytest.mark.slow
def test_an_append_stores_each_byte_once_and_leaves_no_gap():
    log = FlowLog()
    task = log.begin()

    def append(offset, data):
        body = log.held(task, checkpoint_offset=offset, checkpoint=data)
        return log.apply_fields(extend_claim=body).refusal.reason

    assert not any([append(0, b"ab"), append(2, b"c"), append(0, b"ab"), append(2, b"cd")])
    assert {append(5, b"f"), append(3, b"xe"), append(-1, b"d")} == {"OUTPUT_OFFSET"}
    log.do(release_task=log.held(task))
    assert (log.take("flow").checkpoint, append(4, b"e")) == (b"abcd", "STALE_CLAIM")
    log.check_snapshots()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("estimate", "end", "booked"),
    [
        (0, lambda log, task: log.advance(700_000), 30),
        (20, lambda log, task: log.advance(700_000), 30),
        (50, lambda log, task: log.advance(700_000), 50),
        (50, lambda log, task: log.fail(task, usage={"cost_micros": 40}), 40),
        (50, FlowLog.pause, 30),
        (0, FlowLog.suspend, 30),
    ],
)
def test_reported_usage_is_booked_once_however_the_attempt_ends(estimate, end, booked):
    log = FlowLog()
    log.do(put_budget={"account": "oak", "cap_micros": 1_000})
    log.enqueue("flow", account="oak")
    [task] = log.claim(log.worker("", cost_micros=estimate))
    for cost in (10, 30, 10):  # the last is a late copy
        log.do(extend_claim=log.held(task, usage={"cost_micros": cost}))
    end(log, task)
    log.advance(5_000)
    assert log.complete(log.take("flow")).task.usage.cost_micros == booked
    assert (log.budget().spent_micros, log.budget().reserved_micros) == (booked, 0)
    log.check_snapshots()


def test_headers_reach_each_attempt_and_a_traceback_goes_with_its_error():
    log = FlowLog()
    task_id = log.fail(log.begin(headers=HEADERS), traceback="é", retry_delay_ms=0).task_id
    size_bytes = log.tasks().size_bytes()
    log.machine = restored(whole(log.machine))
    assert (log.task(task_id).traceback, log.tasks().size_bytes()) == ("é", size_bytes)
    assert log.take("flow").headers[0].value == "secret"
    log.do(cancel_task={"task_id": task_id, "reason": "another error"})
    assert log.task(task_id).traceback == ""


@pytest.mark.parametrize(("caller", "counts"), [("w2", [3, 2]), ("page", [0, 0])])
def test_a_reader_gets_no_headers_traceback_or_result(caller, counts):
    log = with_class()
    task_id, worker = log.enqueue(headers=HEADERS), log.register("worker")
    log.fail(log.claim(worker)[0], traceback="secret", retry_delay_ms=0)
    log.complete(log.claim(worker)[0], result=b"secret")
    with log.caller(caller):
        found = log.task(task_id), log.ask(list_tasks={"with_results": True})
    assert [str(each).count("secret") for each in found] == counts


def test_level_26_ignores_all_new_fields():
    def play(new):
        log, seen = FlowLog(level=26), []
        task = log.begin(**new(headers=HEADERS))
        for offset in (0, 1):
            fields = new(checkpoint_offset=offset, usage={"cost_micros": 5})
            log.do(extend_claim=log.held(task, checkpoint=b"a", **fields))
        seen.append(log.do(release_task=log.held(task, pause={}, **new(wait_for_children=True))))
        log.advance(1_000)
        log.fail(log.take("flow"), permanent=True, **new(traceback="line 3"))
        log.do(requeue_task={"task_id": task.task_id, **new(from_start=True)})
        seen.append(log.task(task.task_id))
        bulk(log, "CANCEL", task_type="flow")
        bulk(log, "REQUEUE", task_type="flow", **new(from_start=True))
        return seen, log.task(task.task_id), log.tasks().size_bytes()

    assert play(dict) == play(lambda **fields: {})


@pytest.mark.slow
@pytest.mark.parametrize("level", [27, FEATURE_LEVEL])
def test_a_renewal_says_when_running_attempts_have_spent_the_budget(level):
    log, stops = FlowLog(level=level), level >= 28
    log.do(put_budget={"account": "oak", "cap_micros": 10})
    ended, first, second, free = (log.begin(account="oak") for _ in range(4))

    def report(task, cost):
        body = log.held(task, usage={"cost_micros": cost})
        return log.do(extend_claim=body).tasks.tasks[0].over_budget

    assert not report(ended, 3)
    log.complete(ended)
    assert not any([report(first, 2), report(first, 4), report(second, 2)])
    assert [report(second, 3), report(first, 4), report(free, 0)] == [stops, stops, False]
    log.fail(first, permanent=True, error_type="BudgetSpent")
    assert bool(log.open_alerts("budget_spent")) == stops
    log.do(put_budget={"account": "oak", "cap_micros": 11})
    assert not report(second, 3)
    log.check_snapshots()

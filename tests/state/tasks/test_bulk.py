"""Bulk actions by a filter."""

import random
from collections import Counter

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base import page_tokens
from gaia_grpc.state.tasks import bulk
from gaia_grpc.state.tasks.bulk import MAX_CHANGED, MAX_EXAMINED
from tests.state.harness import Log
from tests.state.snapshot_checks import restored, whole
from tests.support.quick_run import few


def request(action, page_token="", **wanted):
    return {"action": f"BULK_ACTION_{action}", "filter": wanted, "page_token": page_token}


def steps(log, action, page_token="", school_id="", **wanted):
    """Runs an action to its end; returns the count of each step."""
    counts = []
    while page_token or not counts:
        body = request(action, page_token, **wanted)
        step = log.do(bulk_update_tasks=body, school_id=school_id).bulk_update
        counts.append(step.count)
        page_token = step.next_page_token
    return counts


def in_state(log, state):
    found = log.ask(list_tasks={"state": f"TASK_STATE_{state}", "page_size": 1_000})
    return [task.task_id for task in found.list_tasks.tasks]


def fill(log, task_type, count):
    log.do(enqueue_tasks={"tasks": [{"task_type": task_type}] * count})


@pytest.mark.parametrize(
    ("wanted", "expected"),
    [
        ({"task_type": "b"}, "typed"),
        ({"state": "TASK_STATE_CLAIMED"}, "claimed"),
        ({"error_type": "Timeout"}, "retried"),
        ({"older_than": {"seconds": 5}}, "old"),
        ({"newer_than": {"seconds": 5}}, "typed claimed retried paid lined"),
        ({"account": "oak"}, "paid"),
        ({"fair_key": "5b"}, "lined"),
        ({"task_id": "t-000000000002"}, "typed"),
        ({"task_id": "nonsense"}, ""),
        ({"task_type": "b", "account": "oak"}, ""),
    ],
)
def test_a_task_must_match_every_field_of_the_filter(wanted, expected):
    log = Log()
    tasks = {"old": log.enqueue("a")}
    log.advance(6_000)
    tasks |= {"typed": log.enqueue("b"), "claimed": log.enqueue("c"), "retried": log.enqueue("c")}
    tasks |= {"paid": log.enqueue("a", account="oak"), "lined": log.enqueue("a", fair_key="5b")}
    log.fail(log.claim(log.register("w", capacity=2), 2, task_types=["c"])[1], error_type="Timeout")
    counted = log.ask(count_tasks=request("CANCEL", **wanted)).count_tasks
    assert in_state(log, "CANCELLED") == []
    assert steps(log, "CANCEL", counted.page_token, **wanted) == [counted.count]
    assert in_state(log, "CANCELLED") == [tasks[name] for name in expected.split()]


def test_each_step_is_bounded_and_later_tasks_are_not_covered():
    log = Log()
    fill(log, "bad", 2 * MAX_CHANGED + 1)
    fill(log, "good", MAX_EXAMINED)
    first = log.do(bulk_update_tasks=request("CANCEL", task_type="bad")).bulk_update
    later = log.enqueue("bad")
    assert first.count == 0
    rest = steps(log, "CANCEL", first.next_page_token, task_type="bad")
    assert rest == [MAX_CHANGED, MAX_CHANGED, 1]
    assert log.task(later).state == task_pb2.TASK_STATE_PENDING
    assert steps(log, "REQUEUE", task_type="bad")[:3] == [MAX_CHANGED, MAX_CHANGED, 1]


def test_a_repeated_requeue_leaves_a_task_that_has_failed_again():
    log = Log()
    worker, task_id = log.register("w"), log.enqueue("bad")
    log.fail(log.claim(worker)[0], permanent=True)
    token = log.ask(count_tasks=request("REQUEUE", task_type="bad")).count_tasks.page_token
    assert steps(log, "REQUEUE", token, task_type="bad") == [1]
    log.advance(1)
    log.fail(log.claim(worker)[0], permanent=True)
    assert steps(log, "REQUEUE", token, task_type="bad") == [0]
    assert in_state(log, "FAILED") == [task_id]


def test_a_cancelled_chain_leaves_no_dead_letter_and_can_be_requeued():
    log = Log()
    first = log.enqueue("root")
    second = log.enqueue("bad", depends_on=[first])
    third = log.enqueue("bad", depends_on=[second])
    steps(log, "CANCEL", newer_than={"seconds": 1})
    assert in_state(log, "CANCELLED") == [first, second, third]
    step = log.do(bulk_update_tasks=request("REQUEUE", task_type="bad")).bulk_update
    assert (step.count, step.skipped) == (0, 2)
    assert steps(log, "REQUEUE", state="TASK_STATE_CANCELLED") == [3]
    assert in_state(log, "BLOCKED") == [second, third]


def test_a_full_queue_ends_a_requeue_where_it_can_continue():
    log = Log(("task.max_pending", "3"))
    fill(log, "bad", 3)
    steps(log, "CANCEL", task_type="bad")
    good = log.enqueue("good")
    step = log.do(bulk_update_tasks=request("REQUEUE", task_type="bad")).bulk_update
    rest = request("REQUEUE", step.next_page_token, task_type="bad")
    assert (step.count, log.refuse(bulk_update_tasks=rest).reason) == (2, "QUEUE_FULL")
    log.do(cancel_task={"task_id": good})
    assert log.do(bulk_update_tasks=rest).bulk_update.count == 1


def test_only_finished_tasks_are_deleted_and_the_peers_are_told_to_erase_them():
    log = Log()
    log.enqueue("bad", payload=b"secret payload", idempotency_key="k")
    waiting = log.enqueue("bad")
    log.complete(log.claim(log.register("w"))[0], result=b"secret result")
    assert log.machine.deletion_index == 0
    assert steps(log, "DELETE", task_type="bad") == [1]
    assert in_state(log, "PENDING") == [waiting]
    snapshot = whole(log.machine)
    assert b"secret" not in snapshot
    assert restored(snapshot).deletion_index == log.machine.applied_index
    assert log.machine.deletion_index == log.machine.applied_index
    log.advance(2 * 86_400_000)
    assert log.stats().purged_total == 1


def test_a_call_for_a_school_covers_only_its_account():
    log = Log()
    log.do(put_school={"school_id": "oak"})
    own, *_ = (log.enqueue("bad", account=account) for account in ("oak", "elm", ""))
    assert steps(log, "CANCEL", school_id="oak", account="elm") == [0]
    steps(log, "CANCEL", school_id="oak", task_type="bad")
    assert in_state(log, "CANCELLED") == [own]


def test_requests_that_could_do_harm_are_refused():
    log = Log()
    token = log.ask(count_tasks=request("CANCEL", task_type="a")).count_tasks.page_token
    made_up = page_tokens.encode(
        task_pb2.BulkUpdateTasksRequest(**request("CANCEL", task_type="a")), "x"
    )
    for body, field in (
        (request("CANCEL"), "filter"),
        (request("UNSPECIFIED", task_type="a"), "action"),
        (request("DELETE", state="TASK_STATE_PENDING"), "filter.state"),
        (request("DELETE", token, task_type="a"), "page_token"),
        (request("CANCEL", made_up, task_type="a"), "page_token"),
    ):
        assert log.refuse(bulk_update_tasks=body).field == field


def sums(log, action, *, dry_run=False, **wanted):
    """Returns the sums of all steps, and the last step."""
    found, token = Counter(), ""
    while True:
        body = request(action, token, **wanted)
        step = (
            log.ask(count_tasks=body).count_tasks
            if dry_run
            else log.do(bulk_update_tasks=body).bulk_update
        )
        found.update(count=step.count, skipped=step.skipped, dependents=step.dependents)
        if not (token := step.next_page_token):
            return found, step


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(10), 4))
def test_a_dry_run_predicts_the_action_and_an_undo_restores_each_task(seed, monkeypatch):
    def picture():
        tasks = map(log.task, ids)
        return [(each.state, each.available_time, each.deadline_time) for each in tasks]

    monkeypatch.setattr(bulk, "MAX_EXAMINED", 4)
    log, draw, ids = Log(), random.Random(seed), []
    for _ in range(40):
        times = {"delay_ms": draw.choice((0, 5_000)), "deadline_ms": draw.choice((0, 9_000))}
        inputs = draw.sample(ids, min(len(ids), draw.choice((0, 0, 1, 2))))
        ids.append(log.enqueue(draw.choice("abc"), depends_on=inputs, **times))
    sums(log, "CANCEL", task_id=draw.choice(ids))
    for wanted in ({"task_type": "a"}, {"task_id": ids[0]}):
        before, (predicted, _) = picture(), sums(log, "CANCEL", dry_run=True, **wanted)
        done, step = sums(log, "CANCEL", **wanted)
        assert done == predicted
        log.machine = restored(whole(log.machine))
        predicted, _ = sums(log, "REQUEUE", dry_run=True, cancel_id=step.cancel_id)
        assert sums(log, "REQUEUE", cancel_id=step.cancel_id)[0] == predicted
        assert picture() == before
    sums(log, "CANCEL", newer_than={"seconds": 1})
    predicted, _ = sums(log, "REQUEUE", dry_run=True, task_type="b")
    assert predicted["skipped"]
    assert sums(log, "REQUEUE", task_type="b")[0] == predicted


def test_the_error_of_a_deleted_task_does_not_stay_in_its_dependents():
    log = Log()
    last = log.enqueue("leaf", depends_on=[log.enqueue("leaf", depends_on=[log.enqueue("root")])])
    log.fail(log.claim(log.register("w"))[0], error="secret", permanent=True)
    assert log.task(last).last_error.endswith("is FAILED: secret")
    steps(log, "DELETE", task_type="root")
    assert b"secret" not in whole(log.machine)


@pytest.mark.parametrize(("bound", "expected"), [("older_than", "old"), ("newer_than", "new")])
def test_the_age_in_a_filter_counts_from_the_enqueue_and_not_the_last_change(bound, expected):
    log = Log()
    tasks = {"old": log.enqueue()}
    log.advance(6_000)
    log.claim(log.register("w"))
    tasks["new"] = log.enqueue()
    steps(log, "CANCEL", **{bound: {"seconds": 5}})
    assert in_state(log, "CANCELLED") == [tasks[expected]]

"""What age, count and bytes may remove, and what stays because accepted work needs it."""

import pytest

from gaia_grpc.common.memory_plan import MIB
from gaia_grpc.state.tasks.memory import RESULT_GRACE_MS
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.state.tasks.small_queue import (
    BOUND_MIB,
    DAY_MS,
    LARGE,
    fill,
    is_kept,
    kill,
    memory,
    run,
    small,
)


def evicted(log):
    return {each.kind: each.total for each in log.stats().evictions if each.total}


def test_an_input_outlives_its_retention_until_its_dependent_is_completed():
    log, session = small()
    part = run(log, session, b"", b"mark")
    join = log.enqueue(depends_on=[part])
    log.fail(log.claim(session)[0], permanent=True)
    log.advance(3 * DAY_MS)
    middle = len(log.entries)
    log.do(requeue_task={"task_id": join})
    [task] = log.claim(log.register("monday"))
    assert log.task(part).result == b"mark"
    log.complete(task)
    log.advance(1_000)
    assert (is_kept(log, part), evicted(log)) == (False, {})
    check_restored(log.entries, middle)


def test_a_long_chain_of_dead_letters_expires_whole():
    log, _ = small()
    tasks = [{"task_type": "a", "depends_on": [f"#{at - 1}"] if at else []} for at in range(1_500)]
    first = log.do(enqueue_tasks={"tasks": tasks}).tasks.tasks[0].task_id
    log.do(cancel_task={"task_id": first})
    log.advance(13 * DAY_MS)
    assert is_kept(log, first)
    log.advance(DAY_MS + 5_000)
    assert memory(log).used_bytes == 0


@pytest.mark.parametrize("max_finished", ["2", "1000"])
def test_inputs_stay_at_both_bounds_and_leave_room_for_new_results(max_finished):
    log, session = small(("task.max_finished", max_finished))
    parts = [run(log, session, b"", LARGE) for _ in range(2)]
    log.enqueue("join", depends_on=parts, delay_ms=DAY_MS)
    for _ in range(20):
        last = run(log, session, b"", LARGE)
        log.advance(RESULT_GRACE_MS)
    assert all(is_kept(log, each) for each in (*parts, last))
    assert list(evicted(log)) == ["completed"]


def test_a_new_task_does_not_evict_its_own_input():
    log, session = small()
    ids = [run(log, session, b"", LARGE) for _ in range(16)]
    log.advance(RESULT_GRACE_MS)
    log.enqueue(payload=LARGE, depends_on=ids[:1])
    assert [is_kept(log, each) for each in ids[:3]] == [True, False, True]


@pytest.mark.parametrize(("count", "kept"), [(3, 3), (8, 4)])
@pytest.mark.parametrize("state", ["failed", "cancelled"])
def test_a_backlog_leaves_requeueable_tasks_a_quarter_and_other_types_a_tenth(state, count, kept):
    log, session = small()
    for _ in range(count):
        if state == "failed":
            kill(log, session, LARGE)
        else:
            log.do(cancel_task={"task_id": log.enqueue(payload=LARGE)})
    log.advance(RESULT_GRACE_MS)
    fill(log, "essay")
    log.enqueue("tutor", payload=bytes(400_000))
    for number in range(9):
        fill(log, f"other-{number}")
    assert getattr(log.stats(), state) == kept
    assert evicted(log).get(state, 0) == count - kept
    assert memory(log).used_bytes <= BOUND_MIB * MIB


def test_a_backlog_at_max_pending_does_not_stop_other_types():
    log, _ = small(("task.max_pending", "80"))
    assert [fill(log, name, sizes=[0]) for name in "abcdef"] == [80, 2, 2, 2, 2, 0]


def test_payloads_go_before_results_and_keys():
    log, session = small()
    first = log.enqueue(payload=LARGE, idempotency_key="k")
    log.complete(log.claim(session)[0], result=b"mark")
    log.advance(RESULT_GRACE_MS)
    others = [run(log, session) for _ in range(16)]
    task = log.task(first)
    assert (task.payload, task.payload_evicted, task.result) == (b"", True, b"mark")
    assert not log.task(others[0]).payload_evicted
    assert log.enqueue(payload=LARGE, idempotency_key="k") == first
    log.advance(7_000)
    [report] = [each for each in log.stats().evictions if each.total]
    assert (report.kind, report.total, report.since_last.seconds) == ("payload", 1, 7)
    check_frozen(log.entries, 7, lambda: 0)
    check_restored(log.entries, len(log.entries))


def test_inputs_that_exceed_the_bound_fail_their_attempts_and_stop_no_other_type():
    log, session = small()
    parts = [log.enqueue(max_retries=0) for _ in range(30)]
    join = log.enqueue("join", depends_on=parts)
    reasons = [log.complete(each, result=LARGE).refusal.reason for each in log.claim(session, 30)]
    assert reasons == [""] * 20 + ["STALE_CLAIM"] * 10
    assert "task.max_mib" in log.task(join).last_error
    assert evicted(log) == {"rejected_result": 10}
    log.enqueue("tutor", payload=bytes(100_000))
    log.do(update_settings={"changes": [{"name": "task.max_mib", "value": "64"}]})
    for task_id in (*parts[20:], join):
        log.do(requeue_task={"task_id": task_id})
    for each in log.claim(session, 10, task_types=["grade"]):
        log.complete(each, result=LARGE)
    assert log.claim(session, task_types=["join"])
    assert all(log.task(each).result == LARGE for each in parts)


def test_a_queue_that_was_filled_at_level_26_keeps_its_inputs_serves_others_and_drains():
    log, session = small(level=26)
    part, dead = run(log, session, b"", LARGE), kill(log, session, LARGE)
    log.enqueue("join", depends_on=[part])
    backlog = fill(log, "essay")
    log.do(raise_feature_level={"level": 27})
    upgraded = len(log.entries)
    log.advance(RESULT_GRACE_MS)
    assert fill(log, "essay") == 0
    log.enqueue("tutor", payload=bytes(100_000))
    while claimed := log.claim(session, task_types=["essay", "tutor"]):
        log.complete(claimed[0], result=bytes(200_000))
    assert log.stats().completed_total == backlog + 2
    assert (is_kept(log, part), is_kept(log, dead)) == (True, True)
    check_restored(log.entries, upgraded)


def test_a_cancelled_backlog_with_dependents_goes_before_older_dead_letters():
    log, session = small()
    dead = kill(log, session, LARGE)
    for _ in range(14):
        log.enqueue("join", depends_on=[log.enqueue("essay", payload=LARGE)])
    log.do(bulk_update_tasks={"action": "BULK_ACTION_CANCEL", "filter": {"task_type": "essay"}})
    log.advance(RESULT_GRACE_MS)
    assert fill(log, "essay", sizes=[1_000_000]) == 10
    assert is_kept(log, dead)

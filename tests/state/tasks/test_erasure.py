"""A task's text leaves the stored responses with the task."""

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.requests import table
from tests.state.harness import Log
from tests.state.snapshot_checks import check_frozen, check_restored, merged_calls, restored, whole

SPEC = {
    "task_type": "private",
    "affinity": "general",
    **{name: f"secret-{name}" for name in ("idempotency_key", "fair_key", "account")},
}
OTHER = {"task_type": "other", "idempotency_key": "kept"}
DELETE = {"action": "BULK_ACTION_DELETE", "filter": {"task_type": "private"}}


def run_task(log):
    """Stores each kind of response about one task; returns the commands."""
    sent = []

    def send(**body):
        sent.append({**body, "request_id": f"r{len(sent)}"})
        return log.apply_fields(**sent[-1])

    session_id = log.register("w")
    claim = {"session_id": session_id, "max_tasks": 1, "task_types": ["private"]}
    send(enqueue_tasks={"tasks": [SPEC, SPEC, OTHER]})
    assert "secret" in send(enqueue_tasks={"tasks": [{**SPEC, "priority": 1}]}).refusal.message
    calls = [({"enqueue_tasks": {"tasks": [SPEC]}}, 1)]
    log.do(merged_calls=merged_calls(calls, {"series": "a", "below": 1}))
    task = send(claim_tasks=claim).claim.tasks[0]
    send(extend_claim=log.held(task, checkpoint=b"secret"))
    send(fail_task=log.held(task, error="secret-error", error_type="secret-type"))
    send(cancel_task={"task_id": task.task_id, "reason": "secret-reason"})
    send(requeue_task={"task_id": task.task_id})
    task = send(claim_tasks=claim).claim.tasks[0]
    done = {"task_id": task.task_id, "claim_token": task.claim_token, "result": b"secret"}
    send(complete_tasks={"session_id": session_id, "completions": [done]})
    return sent


@pytest.mark.parametrize("first_level", [26, FEATURE_LEVEL])
def test_a_deletion_erases_the_text_and_retries_apply_nothing(first_level):
    log = Log(level=first_level)
    sent = run_task(log)
    log.machine = restored(whole(log.machine))
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    log.do(bulk_update_tasks=DELETE)
    assert b"secret" not in whole(log.machine)
    retries = [log.apply_fields(**each) for each in sent]
    assert all(each.repeated_from_index for each in retries)
    shown = [(task.task_id[-1], task.idempotency_key) for task in retries[0].tasks.tasks]
    assert shown == [("1", ""), ("1", ""), ("2", "kept")]
    assert (retries[1].refusal.reason, log.stats().enqueued_total) == ("IDEMPOTENCY_KEY_REUSED", 2)
    size_bytes = restored(whole(log.machine))._requests.size_bytes()
    assert log.machine._requests.size_bytes() == size_bytes
    log.advance(3_600_000)
    assert log.machine._requests.size_bytes() == 0
    check_restored(log.entries, len(sent))
    check_frozen(log.entries, len(sent), lambda: 1)


@pytest.mark.parametrize(("level", "is_erased"), [(26, False), (FEATURE_LEVEL, True)])
def test_a_deletion_that_matches_nothing_erases_an_expired_task(level, is_erased):
    log = Log(("task.retention", "2s"), level=level)
    run_task(log)
    log.advance(4_000)
    assert log.do(bulk_update_tasks=DELETE).bulk_update.count == 0
    assert (b"secret" not in whole(log.machine)) == is_erased
    assert (log.machine.deletion_index == log.machine.applied_index) == is_erased


def test_a_deletion_reads_only_the_responses_of_its_tasks_and_each_once(monkeypatch):
    log, read = Log(), []
    for number in range(20):
        log.do(enqueue_tasks={"tasks": [OTHER]}, request_id=f"r{number}")
    batch = [{"task_type": "private", "fair_key": "secret"}] * 20
    log.do(enqueue_tasks={"tasks": batch}, request_id="batch")
    log.do(bulk_update_tasks={**DELETE, "action": "BULK_ACTION_CANCEL"})
    unpack = table.unpack
    monkeypatch.setattr(table, "unpack", lambda packed: read.append(packed) or unpack(packed))
    assert (log.do(bulk_update_tasks=DELETE).bulk_update.count, len(read)) == (20, 1)


def test_a_deletion_erases_an_error_that_is_the_only_text_of_its_task():
    log = Log()
    log.enqueue("private")
    [task] = log.claim(log.register("w"))
    log.do(fail_task=log.held(task, error="secret", permanent=True), request_id="r")
    log.do(bulk_update_tasks=DELETE)
    assert b"secret" not in whole(log.machine)

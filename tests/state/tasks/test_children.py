"""Children, and the parent that waits for them."""

import pytest

from gaia_grpc.common.task_parts import MAX_CHILDREN
from gaia_grpc.state.tasks import dependencies
from gaia_grpc.state.tasks.bulk import MAX_CHANGED
from gaia_grpc.state.tasks.dependencies import CHILDREN_PER_ENTRY
from gaia_grpc.state.tasks.flows.children import MAX_DEPTH
from tests.state.access.school import with_class
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.flows import FlowLog, bulk, specs, sums


@pytest.fixture
def log():
    log = FlowLog(("task.retention", "1m"), ("task.dead_retention", "5m"))
    yield log
    log.check_snapshots()


def test_a_parent_resumes_when_its_last_child_has_finished_in_any_way(log):
    flow_id = log.map(log.begin(), 3)
    waiter = log.wait(log.session_id, task_types=["flow"])
    log.complete(log.take("part"), result=b"7")
    log.fail(log.take("part"), permanent=True, traceback="line 3")
    last = log.fail(log.take("part"))
    assert log.states() == "BLOCKED COMPLETED FAILED SCHEDULED"
    log.do(cancel_task={"task_id": last.task_id})
    [flow] = log.waited(waiter).tasks
    assert (flow.child_count, flow.open_child_count, flow.retry_count) == (3, 0, 0)
    found = log.children(flow_id, with_results=True).tasks
    assert [(at.result, at.traceback) for at in found] == [(b"7", ""), (b"", "line 3"), (b"", "")]
    assert (log.spawn(flow, 3), log.suspend(flow)) == ("", "PENDING")
    assert log.states() == "PENDING COMPLETED FAILED CANCELLED"
    assert log.spawn(flow, 4) == "STALE_CLAIM"


@pytest.mark.uncounted
def test_ten_thousand_children_are_the_limit_and_are_cancelled_in_batches():
    log = FlowLog()
    flow = log.begin()
    reasons = [log.spawn(flow, 1_000, first) for first in range(0, MAX_CHILDREN, 1_000)]
    assert not any([*reasons, log.spawn(flow, 1)])
    assert log.spawn(flow, 1, MAX_CHILDREN) == "INVALID_ARGUMENT"
    log.do(cancel_task={"task_id": flow.task_id})
    log.machine = restored(whole(log.machine))
    for left in reversed(range(0, MAX_CHILDREN, CHILDREN_PER_ENTRY)):
        assert log.stats().pending == left
        log.advance(1)
    dry, steps = bulk(log, "DELETE", task_id=flow.task_id)
    assert dry == sums(steps) == (1, MAX_CHILDREN)
    assert (max(at.dependents for at in steps), log.tasks().size_bytes()) == (MAX_CHANGED, 0)


def test_a_page_of_results_is_bounded_in_bytes():
    log = FlowLog()
    flow_id = log.map(log.begin(), 3)
    for _ in range(3):
        log.complete(log.take("part"), result=bytes(600_000))
    first = log.children(flow_id, with_results=True)
    second = log.children(flow_id, with_results=True, page_token=first.next_page_token)
    assert [[at.idempotency_key for at in page.tasks] for page in (first, second)] == [
        ["0", "1"],
        ["2"],
    ]


def test_the_deadline_of_a_waiting_flow_cancels_all_levels(log):
    flow = log.begin(deadline_ms=5_000)
    for _ in range(MAX_DEPTH):
        log.map(flow, 1, task_type="flow")
        flow = log.take("flow")
    assert log.spawn(flow, 1) == "INVALID_ARGUMENT"
    log.advance(5_000)
    assert log.states() == "FAILED" + " CANCELLED" * MAX_DEPTH
    assert log.complete(flow).refusal.reason == "STALE_CLAIM"


def test_the_deadline_of_a_child_resumes_its_parent(log):
    log.map(log.begin(), 1, deadline_ms=5_000)
    log.advance(5_000)
    assert log.states() == "PENDING FAILED"


@pytest.mark.parametrize(("retries", "states"), [(0, "FAILED CANCELLED"), (1, "PENDING PENDING")])
def test_a_lost_session_may_hold_a_parent_and_its_child(retries, states):
    log = FlowLog(("session.degraded_after", "15s"), ("session.failed_after", "30s"))
    log.spawn(log.begin(max_retries=retries), 1)
    log.take("part")
    log.advance(40_000)
    assert log.states() == states
    log.check_snapshots()


@pytest.mark.parametrize("is_completed", [True, False])
def test_children_outlive_their_retention_until_the_parent_is_completed_or_gone(log, is_completed):
    log.map(log.begin(), 2)
    log.complete(log.take("part"))
    log.fail(log.take("part"), permanent=True)
    log.advance(600_000)
    assert log.states() == "PENDING COMPLETED FAILED"
    flow = log.take("flow")
    log.complete(flow) if is_completed else log.fail(flow, permanent=True)
    log.advance(30_000)
    assert log.states() == ("COMPLETED" if is_completed else "FAILED COMPLETED FAILED")
    log.advance(300_000)
    assert log.states() == ""


def test_children_continue_after_a_requeue_with_their_delay_and_deadline(log):
    flow_id = log.map(log.begin(), 1, delay_ms=5_000, deadline_ms=9_000)
    log.do(cancel_task={"task_id": flow_id})
    log.do(requeue_task={"task_id": flow_id})
    log.map(log.take("flow"), 1)
    assert log.states() == "BLOCKED SCHEDULED"
    log.advance(9_000)
    assert log.states() == "PENDING FAILED"


@pytest.mark.parametrize("wanted", [{"task_type": "flow"}, {"fair_key": "5b"}])
def test_an_undo_restores_the_children_and_their_dependents(log, wanted):
    flow_id = log.map(log.begin(fair_key="5b"), 2)
    log.enqueue(depends_on=[log.children(flow_id).tasks[0].task_id])
    dry, steps = bulk(log, "CANCEL", **wanted)
    assert dry == sums(steps) == (1, 3)
    assert log.states() == "CANCELLED CANCELLED CANCELLED FAILED"
    dry, steps = bulk(log, "REQUEUE", cancel_id=steps[0].cancel_id)
    assert dry == sums(steps)
    log.map(log.take("flow"), 2)
    assert log.states() == "BLOCKED PENDING PENDING BLOCKED"


def test_a_requeue_from_the_start_discards_steps_output_and_children(log):
    flow = log.begin()
    log.do(write_output=log.held(flow, data=b"text"))
    log.do(extend_claim=log.held(flow, checkpoint=b"step", kept_output_bytes=4))
    log.spawn(flow, 2)
    log.complete(log.take("part"))
    log.fail(flow, permanent=True)
    log.do(requeue_task={"task_id": flow.task_id, "from_start": True})
    flow = log.take("flow")
    assert (flow.checkpoint, flow.kept_output_bytes, flow.child_count) == (b"", 0, 0)
    log.map(flow, 1)
    assert log.states() == "BLOCKED COMPLETED CANCELLED PENDING"
    log.advance(70_000)
    assert log.states() == "BLOCKED PENDING"


@pytest.mark.parametrize(("from_start", "rest"), [(True, "CANCELLED"), (False, "PENDING")])
def test_a_requeue_may_come_before_all_children_are_cancelled(monkeypatch, log, from_start, rest):
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 1)
    flow_id = log.map(log.begin(), 3)
    log.do(cancel_task={"task_id": flow_id})
    log.do(requeue_task={"task_id": flow_id, "from_start": from_start})
    log.spawn(log.take("flow"), 1, 3)
    log.advance(10)
    assert log.states() == f"CLAIMED {rest} {rest} CANCELLED PENDING"


def test_a_requeue_from_the_start_cancels_a_child_that_was_requeued_by_itself(log):
    flow_id = log.map(log.begin(), 1)
    log.do(cancel_task={"task_id": flow_id})
    bulk(log, "REQUEUE", task_type="part")
    bulk(log, "REQUEUE", task_type="flow", from_start=True)
    assert log.states() == "PENDING CANCELLED"


def test_a_filter_cancels_a_child_that_was_requeued_without_its_failed_flow(log):
    log.spawn(flow := log.begin(), 1)
    log.fail(child := log.take("part"), permanent=True)
    log.fail(flow, permanent=True)
    log.do(requeue_task={"task_id": child.task_id})
    bulk(log, "CANCEL", task_type="part")
    assert log.states() == "FAILED CANCELLED"


def test_no_bulk_requeue_runs_what_was_discarded(log):
    flow_id = log.map(log.begin(), 1)
    log.map(log.take("part"), 1, task_type="flow")
    log.do(cancel_task={"task_id": flow_id})
    dry, steps = bulk(log, "REQUEUE", task_type="flow", from_start=True)
    assert dry == sums(steps) == (1, 0)
    bulk(log, "REQUEUE", state="TASK_STATE_CANCELLED")
    assert log.states() == "PENDING CANCELLED CANCELLED"


def test_a_deletion_erases_all_descendants_and_discarded_children(log):
    secret = {"payload": b"secret", "headers": [{"key": "secret", "value": "secret"}]}
    log.do(enqueue_tasks={"tasks": specs(1, task_type="flow", **secret)}, request_id="a")
    [flow] = log.do(
        claim_tasks={"session_id": log.session_id, "max_tasks": 1}, request_id="b"
    ).claim.tasks
    log.spawn(flow, 1, **secret)
    log.map(log.take("part"), 2, **secret)
    log.do(fail_task=log.held(flow, permanent=True, traceback="secret"), request_id="c")
    log.do(requeue_task={"task_id": flow.task_id, "from_start": True}, request_id="d")
    log.complete(log.take("flow"))
    dry, steps = bulk(log, "DELETE", task_type="flow")
    assert dry == sums(steps) == (1, 3)
    assert b"secret" not in whole(log.machine)


def test_children_belong_to_the_owner_and_school_of_their_parent():
    log = with_class()
    for school in ("oak", "elm"):
        log.do(put_school={"school_id": school})
    with log.caller("w1"):
        log.do(enqueue_tasks={"tasks": specs(1, fair_key="5b", account="oak")}, school_id="oak")
    with log.caller("w2"):
        [flow] = log.claim(log.register("worker"))
        log.do(enqueue_child_tasks=log.held(flow, tasks=specs(2, task_type="a")), school_id="elm")
        child = log.ask(list_tasks={"parent_task_id": flow.task_id}).list_tasks.tasks[0]
        denied = log.refuse(cancel_task={"task_id": child.task_id}).reason
    assert (child.school_id, child.account, child.fair_key) == ("oak", "oak", "5b")
    with log.caller("w1"):
        assert log.refuse(enqueue_child_tasks=log.held(flow, tasks=specs(3))).reason == denied
        log.do(cancel_task={"task_id": child.task_id})
    counts = [
        bulk(log, "CANCEL", school_id=at, task_type="a", include_children=True)[0]
        for at in ("elm", "oak")
    ]
    assert counts == [(0, 0), (1, 0)]

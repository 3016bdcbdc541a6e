"""Requeues and filters respect the outcomes that a flow needs or has used."""

import pytest

from gaia_grpc.common.task_parts import MAX_CHILDREN
from gaia_grpc.state.base.commands import FEATURE_LEVEL, LONG_FLOWS_LEVEL
from gaia_grpc.state.tasks import dependencies
from gaia_grpc.state.tasks.record import task_id_of
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.flows import FlowLog, bulk, skipped, sums

STEP = b'{"step":"publish","value":null}\n'
EVENT = b'{"step":"a#map","value":null,"event":"map"}\n'


@pytest.fixture
def log():
    log = FlowLog()
    yield log
    log.check_snapshots()


def fail_map(log, flow, name, count=1):
    """Returns the flow in its next run."""
    for index in range(count):
        log.spawn(flow, 1, idempotency_key=f"{name}/{index}/x", deadline_ms=1)
    log.suspend(flow)
    log.advance(5)
    return log.take("flow")


def requeue(log, task):
    return log.do(requeue_task={"task_id": task.task_id}).tasks.requeued_children


@pytest.mark.parametrize(
    ("line", "error", "states"),
    [
        (b"", "", "BLOCKED FAILED FAILED PENDING"),
        (EVENT, "", "BLOCKED FAILED FAILED PENDING"),
        (STEP, "", "PENDING FAILED FAILED FAILED"),
        (STEP, "task t-000000000004 failed", "BLOCKED FAILED FAILED PENDING"),
        (STEP, "task t-000000000002 failed", "BLOCKED PENDING PENDING FAILED"),
    ],
)
def test_a_requeue_covers_the_failures_that_were_raised_or_not_built_on(log, line, error, states):
    flow = fail_map(log, fail_map(log, log.begin(), "a", 2), "b")
    log.do(extend_claim=log.held(flow, checkpoint=line))
    log.do(fail_task=log.held(flow, permanent=True, error=error))
    used = [each.outcome_used for each in log.children(flow.task_id).tasks]
    assert (requeue(log, flow), log.states()) == (used.count(False), states)


NAMED = "task t-000000000002 failed"
LIKE_AN_EVENT = b'{"step":"row","value":{"id":1,"value":null,"event":"marked"}}\n'


@pytest.mark.parametrize(
    ("stored", "failure", "states"),
    [
        ({"checkpoint": LIKE_AN_EVENT}, {}, "PENDING FAILED FAILED FAILED"),
        ({"checkpoint": STEP, "last_used_child": ""}, {}, "BLOCKED FAILED FAILED PENDING"),
        ({"checkpoint": STEP, "last_used_child": 3}, {}, "BLOCKED FAILED FAILED PENDING"),
        ({"checkpoint": EVENT, "last_used_child": 4}, {}, "PENDING FAILED FAILED FAILED"),
        ({"checkpoint": STEP}, {"error": NAMED, "raised": []}, "PENDING FAILED FAILED FAILED"),
        ({"checkpoint": STEP}, {"error": NAMED, "raised": [4]}, "BLOCKED FAILED FAILED PENDING"),
        ({"checkpoint": STEP}, {"raised": [2, 99]}, "BLOCKED PENDING PENDING FAILED"),
    ],
)
def test_what_a_worker_states_counts_whatever_its_texts_say(log, stored, failure, states):
    flow = fail_map(log, fail_map(log, log.begin(), "a", 2), "b")
    if number := stored.get("last_used_child"):
        stored = stored | {"last_used_child": task_id_of(number)}
    if "raised" in failure:
        failure = failure | {"raised": {"child_ids": [*map(task_id_of, failure["raised"])]}}
    log.do(extend_claim=log.held(flow, **stored))
    log.do(fail_task=log.held(flow, permanent=True, **failure))
    log.machine = restored(whole(log.machine))
    requeue(log, flow)
    assert log.states() == states


def test_the_reason_of_a_cancellation_raises_no_child(log):
    flow = fail_map(log, log.begin(), "a")
    log.do(extend_claim=log.held(flow, checkpoint=STEP))
    log.do(cancel_task={"task_id": flow.task_id, "reason": NAMED})
    assert requeue(log, flow) == 0


def test_a_worker_may_name_only_the_children_of_its_task(log):
    flow, other = fail_map(log, log.begin(), "a"), log.enqueue("other")
    extend = log.held(flow, checkpoint=STEP, last_used_child=other)
    assert "no child" in log.refuse(extend_claim=extend).message
    assert "no child" in log.refuse(fail_task=log.held(flow, raised={"child_ids": [other]})).message


def test_a_script_may_requeue_a_child_that_has_just_followed_its_flow(log):
    log.fail(flow := fail_map(log, log.begin(), "a"), permanent=True)
    requeue(log, flow)
    requeue(log, log.take("part"))
    assert log.states() == "BLOCKED CLAIMED"
    assert log.refuse(requeue_task={"task_id": flow.task_id}).reason == "ILLEGAL_TRANSITION"


@pytest.mark.parametrize("per_entry", [1, 200])
def test_a_filter_requeues_nested_flows_with_their_children(log, monkeypatch, per_entry):
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", per_entry)
    log.map(log.begin(), 2, task_type="flow")
    for _ in range(2):
        log.fail(fail_map(log, log.take("flow"), "a", 2), permanent=True)
    log.fail(log.take("flow"), permanent=True)
    dry, steps = bulk(log, "REQUEUE", state="TASK_STATE_FAILED")
    assert (dry, sums(steps), skipped(steps)) == ((1, 6), (1, 2), 0)
    for _ in range(10):
        log.advance(1)
    assert log.states() == "BLOCKED BLOCKED BLOCKED" + " PENDING" * 4


@pytest.mark.uncounted
def test_ten_thousand_children_are_requeued_in_batches():
    log, batch = FlowLog(), dependencies.CHILDREN_PER_ENTRY
    log.map(log.begin(), MAX_CHILDREN, deadline_ms=1)
    while log.stats().blocked:
        log.advance(1)
    log.fail(flow := log.take("flow"), permanent=True)
    assert requeue(log, flow) == MAX_CHILDREN
    log.machine = restored(whole(log.machine))
    for count in range(batch, MAX_CHILDREN + 1, batch):
        assert (log.stats().pending, log.stats().blocked) == (count, 1)
        log.advance(1)


@pytest.mark.parametrize("action", ["CANCEL", "REQUEUE", "DELETE"])
def test_a_filter_skips_the_children_of_a_waiting_flow_unless_it_is_told(log, action):
    log.map(fail_map(log, log.begin(), "a"), 1)
    dry, steps = bulk(log, action, task_type="part")
    assert (dry, skipped(steps), log.states()) == ((0, 0), 1, "BLOCKED FAILED PENDING")
    dry, steps = bulk(log, action, task_type="part", include_children=True)
    assert dry == sums(steps) == (1, 0)


@pytest.mark.parametrize(
    ("completes", "states"), [(False, "PENDING PENDING"), (True, "COMPLETED CANCELLED")]
)
def test_an_undo_restores_a_child_only_while_its_flow_can_read_it(log, completes, states):
    log.map(log.begin(), 1)
    _, [step] = bulk(log, "CANCEL", task_type="part", include_children=True)
    log.advance(5)
    if completes:
        log.complete(log.take("flow"))
    _, steps = bulk(log, "REQUEUE", cancel_id=step.cancel_id)
    assert (skipped(steps), log.states()) == (completes, states)


def test_a_flow_from_before_the_upgrade_gets_its_children_only_after_it():
    log = FlowLog(level=27)
    flow = fail_map(log, fail_map(log, log.begin(), "a"), "b")
    log.fail(flow, permanent=True)
    assert (requeue(log, flow), log.states()) == (0, "PENDING FAILED FAILED")
    log.fail(log.take("flow"), permanent=True)
    log.do(raise_feature_level={"level": 28})
    assert (requeue(log, flow), log.states()) == (1, "BLOCKED FAILED PENDING")
    log.check_snapshots()


def test_a_child_that_was_cancelled_with_its_flow_is_no_outcome_for_the_next_run(log):
    flow_id = log.map(log.begin(), 1)
    log.do(cancel_task={"task_id": flow_id})
    requeue(log, log.task(flow_id))
    log.take("flow")
    assert log.states() == "CLAIMED CANCELLED"
    assert not log.children(flow_id).tasks[0].outcome_used


def test_an_error_that_names_a_child_of_another_flow_leaves_the_map_of_that_name_used(log):
    other, flow = fail_map(log, log.begin(), "a"), fail_map(log, log.begin(), "a")
    [foreign] = log.children(other.task_id).tasks
    log.do(extend_claim=log.held(flow, checkpoint=STEP))
    log.do(fail_task=log.held(flow, permanent=True, error=f"task {foreign.task_id} failed"))
    assert (requeue(log, flow), log.states()) == (0, "CLAIMED FAILED PENDING FAILED")


def test_a_signal_wakes_a_requeued_flow_only_after_all_its_children_have_followed(log, monkeypatch):
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 1)
    flow = log.begin()
    log.do(add_wait=log.held(flow, signal="verdict", duration_ms=60_000))
    log.spawn(flow, 2, deadline_ms=10)
    log.advance(20)
    log.do(cancel_task={"task_id": log.children(flow.task_id).tasks[0].task_id})
    log.fail(flow, permanent=True)
    assert (requeue(log, flow), log.states()) == (3, "BLOCKED SCHEDULED FAILED FAILED")
    log.do(send_signal={"task_id": flow.task_id, "signal": "verdict", "value": b"yes"})
    assert log.states() == "BLOCKED COMPLETED PENDING FAILED"
    log.advance(1)
    assert log.states() == "PENDING COMPLETED PENDING PENDING"


@pytest.mark.parametrize("level", [LONG_FLOWS_LEVEL - 1, FEATURE_LEVEL])
@pytest.mark.parametrize("is_open", [False, True])
def test_a_filter_requeues_the_child_of_a_map_that_is_open_beside_a_newer_sleep(level, is_open):
    log = FlowLog(level=level)
    flow = log.begin()
    for index in range(2):
        log.spawn(flow, 1, idempotency_key=f"essays/{index}/x")
    log.fail(log.take("part"), permanent=True)
    if not is_open:
        log.complete(log.take("part"))
    log.do(add_wait=log.held(flow, sleep="reminder", duration_ms=60_000))
    log.suspend(flow)
    _, steps = bulk(log, "REQUEUE", task_type="part")
    is_requeued = is_open and level >= LONG_FLOWS_LEVEL
    assert (sums(steps)[0], skipped(steps)) == (is_requeued, not is_requeued)


def test_a_cancelled_sleep_is_no_child_of_an_open_map_with_its_name(log):
    log.do(add_wait=log.held(flow := log.begin(), sleep="essays", duration_ms=60_000))
    [wait] = log.children(flow.task_id).tasks
    log.do(cancel_task={"task_id": wait.task_id})
    for name in ("essays", "mails"):
        log.spawn(flow, 1, idempotency_key=f"{name}/0/x")
    log.suspend(flow)
    assert log.task(wait.task_id).outcome_used


def test_a_used_failure_stays_used_when_a_later_child_without_a_map_is_open(log):
    log.spawn(flow := log.begin(), 1)
    log.fail(child := log.take("part"), permanent=True)
    log.do(extend_claim=log.held(flow, checkpoint=STEP))
    log.spawn(flow, 1, first=1)
    log.suspend(flow)
    assert log.task(child.task_id).outcome_used


@pytest.mark.parametrize(
    ("checkpoint", "is_used"),
    [(STEP + EVENT, False), (STEP + EVENT + STEP, True), (EVENT + STEP, False), (b"own", True)],
)
def test_only_a_further_step_uses_a_failure(log, checkpoint, is_used):
    log.do(extend_claim=log.held(flow := log.begin(), checkpoint=STEP))
    log.do(extend_claim=log.held(flow := fail_map(log, flow, "a"), checkpoint=checkpoint))
    log.fail(flow, permanent=True)
    assert log.children(flow.task_id).tasks[0].outcome_used == is_used


def test_an_undo_restores_a_child_whose_flow_had_completed_before_the_cancel(log):
    log.spawn(flow := log.begin(), 1)
    log.advance(5)
    log.complete(flow)
    log.advance(5)
    _, [step] = bulk(log, "CANCEL", task_type="part")
    assert log.states() == "COMPLETED CANCELLED"
    _, steps = bulk(log, "REQUEUE", cancel_id=step.cancel_id)
    assert (skipped(steps), log.states()) == (0, "COMPLETED PENDING")

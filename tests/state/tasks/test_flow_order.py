"""Flows that have begun finish first."""

import pytest

from tests.state.tasks.flows import FlowLog


@pytest.fixture
def log():
    log = FlowLog(("task.ageing_interval", "1m"))
    yield log
    log.check_snapshots()


def claims(log):
    return b" ".join(each.payload for each in log.claim(log.session_id, 100)).decode()


def test_children_have_the_age_and_place_of_their_root_but_their_own_priority(log):
    flow = log.begin()
    later = log.enqueue(payload=b"later")
    log.enqueue(payload=b"urgent", priority=1)
    log.advance(180_000)
    log.spawn(flow, 1, payload=b"low", priority=-1)
    log.spawn(flow, 1, 1, payload=b"child")
    assert [each.priority for each in log.children(flow.task_id).tasks] == [-1, 0]
    assert log.claim(log.session_id)[0].payload == b"urgent"
    assert "its flow is older" in str(log.ask(explain_assignment={"task_id": later}))
    assert claims(log) == "child later low"


def test_a_nested_flow_finishes_before_its_siblings(log):
    log.map(log.begin(), 3, task_type="flow", payload=b"third")
    first, second = log.take("flow"), log.take("flow")
    log.spawn(second, 1, payload=b"2")
    log.spawn(first, 2, payload=b"1")
    assert claims(log) == "1 1 2 third"


def test_a_line_is_ordered_by_root_and_keys_still_take_turns(log):
    old, new, other = (log.begin(fair_key=key) for key in "aab")
    log.spawn(new, 2, payload=b"new")
    log.enqueue("part", payload=b"plain", fair_key="a")
    log.spawn(old, 3, payload=b"old")
    log.spawn(other, 3, payload=b"b")
    log.do(cancel_task={"task_id": log.children(old.task_id).tasks[0].task_id})
    assert claims(log) == "new b old b old b new plain"


def test_children_from_before_the_upgrade_keep_their_place():
    log = FlowLog(level=27)
    flow = log.begin()
    log.enqueue(payload=b"plain")
    log.spawn(flow, 1, payload=b"before")
    log.do(raise_feature_level={"level": 28})
    log.spawn(flow, 1, 1, payload=b"after")
    assert claims(log) == "after plain before"
    log.check_snapshots()


def test_a_signal_that_a_flow_does_not_wait_for_leaves_its_age(log):
    flow_id = log.map(log.begin(payload=b"flow"), 1)
    child = log.take("part")
    log.advance(60_000)
    log.enqueue(payload=b"later")
    log.advance(120_000)
    log.do(send_signal={"task_id": flow_id, "signal": "verdict", "value": b"yes"})
    log.complete(child)
    assert claims(log) == "flow later"

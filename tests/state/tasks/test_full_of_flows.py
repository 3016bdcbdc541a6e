"""A queue that is full of flows drains, and children stay within its bounds."""

from itertools import pairwise

import pytest

from gaia_grpc.state.tasks.memory import TaskMemory
from tests.state.tasks.flows import FlowLog
from tests.state.tasks.small_queue import fill

BOUND = 150_000


@pytest.fixture
def log(monkeypatch):
    """The smallest setting would need 25,000 tasks."""
    monkeypatch.setattr(TaskMemory, "_bound", BOUND)
    return FlowLog()


def drain(log, levels, width, **spec):
    """Works like the SDK with one slot; returns the highest number of open tasks and of bytes."""
    child_types, counts = dict(pairwise(levels)), log.tasks()._store.counts
    max_open = max_bytes = 0
    while counts.open:
        completed = log.stats().completed_total
        while tasks := log.claim(log.session_id):
            [task] = tasks
            if task.child_count or task.task_type not in child_types:
                log.complete(task)
            else:
                reason = log.spawn(task, width, task_type=child_types[task.task_type], **spec)
                log.suspend(task, {"": 0, "QUEUE_FULL": 10}[reason])
            max_open, max_bytes = max(max_open, counts.open), max(max_bytes, counts.total_bytes)
        assert log.stats().completed_total > completed, f"{counts.open} tasks wait for ever"
        log.advance(10_000)
    return max_open, max_bytes


@pytest.mark.parametrize("levels", ["ab", "abc"])
@pytest.mark.parametrize("size", [0, 5_000])
@pytest.mark.uncounted
def test_flows_that_fill_the_bytes_all_end(log, levels, size):
    count = fill(log, "a", [size])
    _, max_bytes = drain(log, levels, 1, payload=bytes(size // 2))
    assert log.stats().completed_total == count * len(levels)
    assert max_bytes < 1.6 * BOUND


@pytest.mark.parametrize(("levels", "per_flow"), [("ab", 4), ("abc", 13), ("abcd", 40)])
@pytest.mark.parametrize("max_pending", [8, 2])
def test_flows_that_fill_or_exceed_the_count_all_end(levels, per_flow, max_pending):
    log = FlowLog()
    log.fill(8, task_type="a")
    log.do(update_settings={"changes": [{"name": "task.max_pending", "value": str(max_pending)}]})
    max_open, _ = drain(log, levels, 3)
    assert log.stats().completed_total == 8 * per_flow
    assert max_open < 8 + 2 * per_flow


def test_eviction_takes_the_input_of_a_child_but_not_its_result(log):
    flow_id = log.map(log.begin(), 1, payload=bytes(50_000), headers=[{"key": "a"}])
    log.complete(log.take("part"), result=bytes(50_000))
    log.advance(60_000)
    fill(log, "other", [5_000])
    child = log.task(log.children(flow_id).tasks[0].task_id)
    assert (child.payload_evicted, len(child.headers), len(child.result)) == (True, 0, 50_000)


@pytest.mark.parametrize("part", ["payload", "checkpoint", "traceback"])
def test_the_failed_children_of_a_running_flow_stay_within_the_bound(log, part):
    flow, sizes = log.begin(), {"payload": 0, "checkpoint": 0, "traceback": 0, part: 8_000}
    for key in range(50):
        if not log.spawn(flow, 1, key, payload=bytes(sizes["payload"])):
            child = log.take("part")
            log.apply_fields(extend_claim=log.held(child, checkpoint=bytes(sizes["checkpoint"])))
            log.fail(child, permanent=True, traceback="x" * sizes["traceback"])
    assert BOUND < log.tasks().size_bytes() < 1.6 * BOUND
    log.do(cancel_task={"task_id": flow.task_id})
    log.advance(60_000)
    assert fill(log, "other", [8_000]) > 5


def test_failed_children_leave_room_for_the_results_of_other_tasks():
    log = FlowLog(("task.max_finished", "3"))
    log.map(log.begin(), 4, deadline_ms=1)
    log.advance(1)
    log.enqueue("other")
    log.complete(log.take("other"))
    assert log.states() == "PENDING FAILED FAILED FAILED FAILED COMPLETED"

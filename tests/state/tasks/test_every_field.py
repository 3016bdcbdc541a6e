"""Each field of a new task reaches every place that needs it. A new field is tested by itself.

base/test_new_fields.py checks its feature level.
"""

import pytest
from gaia.task.v1.task_pb2 import NewTask

from gaia_grpc.services.task_specs import task_spec
from gaia_grpc.state.tasks.memory import RESULT_GRACE_MS
from tests.sim.system.checks.contents import contents_of, differences
from tests.state.new_fields import fill
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.flows import FlowLog
from tests.state.tasks.small_queue import is_kept
from tests.support.field_values import paths_of, two_of

SAMPLES = {
    "depends_on": {"depends_on": ["t-000000000001"]},
    "ordered_payload": {"ordered_payload": b"x", "idempotency_key": "k"},
}
"""For fields that need a certain value, or another field."""
FIELDS = set(NewTask.DESCRIPTOR.fields_by_name)
NOT_COMPARED = {"idempotency_key", "headers", "ordered_payload"}
COMPARED_AT_EVERY_LEVEL = {
    *("task_type", "payload", "affinity", "priority", "max_retries"),
    *("delay", "deadline", "depends_on"),
}
"""The digest of 0.1.0 has these. Never add one."""
REFUSED_BELOW_THEIR_LEVEL = {"fair_key", "account", "student_id"}
NOT_IN_TEMPLATES = {"idempotency_key", "headers", "ordered_payload", "depends_on"}
NOT_IN_CHILDREN = {"depends_on", "fair_key", "account", "student_id"}


def new_task(name="", **fields):
    task = NewTask(**{"task_type": "grade", **SAMPLES.get(name, {}), **fields})
    if name and name not in SAMPLES:
        fill(task, NewTask.DESCRIPTOR.fields_by_name[name])
    return task


def two_tasks(path, **fields):
    """Returns tasks that differ only in the value of one field, which both have."""
    name = path.partition(".")[0]
    one, other = two_of(new_task(name, **fields), path)
    if name == "depends_on":
        one.depends_on[0], other.depends_on[0] = "t-000000000001", "t-000000000002"
    return one, other


def paths_without(names):
    return [path for path in paths_of(NewTask.DESCRIPTOR) if path.partition(".")[0] not in names]


def with_flow(*settings):
    """Returns a log whose first task is a claimed flow."""
    log = FlowLog(*settings)
    return log, log.begin()


def enqueue(log, task):
    return log.do(enqueue_tasks={"tasks": [task_spec(task)]}).tasks.tasks[0].task_id


def shown(log, task_id, *left_out):
    task = log.task(task_id)
    for name in ("task_id", *left_out):
        task.ClearField(name)
    return task


@pytest.mark.parametrize("name", sorted(FIELDS))
def test_the_stored_task_shows_the_field(name):
    log, _ = with_flow()
    bare, task_id = enqueue(log, new_task()), enqueue(log, new_task(name))
    advice = f"copy {name} in `task_spec`, and carry it through state/tasks/ to `Task`"
    assert shown(log, task_id) != shown(log, bare), advice


@pytest.mark.parametrize("name", sorted(FIELDS))
def test_a_snapshot_keeps_the_field(name):
    log, _ = with_flow()
    enqueue(log, new_task(name))
    log.do(cancel_task={"task_id": enqueue(log, new_task(name, idempotency_key="finished"))})
    twin = restored(whole(log.machine))
    lost = list(differences(contents_of(log.machine), contents_of(twin)))
    assert not lost, f"add {name} to TaskRecord in snapshot.proto, and to state/tasks/codec.py"
    check_equal(log.machine, twin)


@pytest.mark.parametrize("name", sorted(FIELDS - NOT_COMPARED))
def test_an_idempotency_key_compares_the_field(name):
    log, _ = with_flow()
    enqueue(log, new_task(idempotency_key="k"))
    other = task_spec(new_task(name, idempotency_key="k"))
    reason = log.apply_fields(enqueue_tasks={"tasks": [other]}).refusal.reason
    advice = f"list {name} in NOT_COMPARED, or add it to `content_digest` where it is set"
    assert reason == "IDEMPOTENCY_KEY_REUSED", advice


@pytest.mark.parametrize(
    "name", sorted(FIELDS - COMPARED_AT_EVERY_LEVEL - REFUSED_BELOW_THEIR_LEVEL)
)
def test_a_field_that_older_peers_ignore_leaves_the_digest_alone(name):
    """During an upgrade, a request and its retry may reach peers of different versions."""
    bare, filled = (task_spec(new_task(at, idempotency_key="k")) for at in ("", name))
    advice = f"leave {name} out of `content_digest`, or refuse it below its feature level"
    assert filled.content_digest == bare.content_digest, advice


@pytest.mark.parametrize("name", sorted(FIELDS - NOT_IN_TEMPLATES))
def test_a_schedule_passes_the_field_on(name):
    log, _ = with_flow()
    direct = enqueue(log, new_task(name))
    log.do(put_schedule={"name": "n", "task": new_task(name), "interval": {"seconds": 60}})
    [run] = log.do(trigger_schedule={"name": "n"}).tasks.tasks
    advice = f"copy {name} in `_spec` of state/spanning/schedules.py"
    assert shown(log, run.task_id) == shown(log, direct), advice


@pytest.mark.parametrize("name", sorted(FIELDS - NOT_IN_CHILDREN))
def test_a_child_gets_the_field(name):
    (log, flow), task = with_flow(), new_task(name, idempotency_key="k")
    log.do(enqueue_child_tasks=log.held(flow, tasks=[task_spec(task)]))
    [child] = log.children(flow.task_id).tasks
    advice = f"pass {name} on in `add_children` of state/tasks/enqueue.py"
    assert shown(log, child.task_id, "parent_task_id") == shown(log, enqueue(log, task)), advice


# --- two values: code that notices only whether a field is set passes the tests above


@pytest.mark.parametrize("path", paths_without(()))
def test_the_stored_task_shows_each_value_also_after_a_snapshot(path):
    found = []
    for task in two_tasks(path):
        log, _ = with_flow()
        log.enqueue("other")
        task_id = enqueue(log, task)
        found.append(shown(log, task_id))
        log.machine = restored(whole(log.machine))
        assert shown(log, task_id) == found[-1]
    assert found[0] != found[1]


@pytest.mark.parametrize("state", ["pending", "finished", "evicted"])
@pytest.mark.parametrize("path", paths_without(NOT_COMPARED))
def test_an_idempotency_key_tells_two_values_apart(path, state):
    log, _ = with_flow(("task.max_finished", "1"))
    log.enqueue("other")
    one, other = two_tasks(path, idempotency_key="k")
    task_id = enqueue(log, one)
    if state != "pending":
        log.do(cancel_task={"task_id": task_id})
    if state == "evicted":
        log.advance(RESULT_GRACE_MS)
        log.do(cancel_task={"task_id": log.enqueue("later")})
        log.advance(RESULT_GRACE_MS)
    assert is_kept(log, task_id) == (state != "evicted")
    refusal = log.refuse(enqueue_tasks={"tasks": [task_spec(other)]})
    assert (refusal.reason, enqueue(log, one)) == ("IDEMPOTENCY_KEY_REUSED", task_id)


@pytest.mark.parametrize("path", paths_without(NOT_IN_TEMPLATES))
def test_a_changed_schedule_passes_the_new_value_on(path):
    log, _ = with_flow()
    for task in two_tasks(path):
        log.do(put_schedule={"name": "n", "task": task, "interval": {"seconds": 60}})
        [run] = log.do(trigger_schedule={"name": "n"}).tasks.tasks
        assert shown(log, run.task_id) == shown(log, enqueue(log, task))
        log.do(cancel_task={"task_id": run.task_id})


@pytest.mark.parametrize("path", paths_without({*NOT_IN_CHILDREN, "idempotency_key"}))
def test_each_child_of_one_command_gets_its_own_value(path):
    (log, flow), tasks = with_flow(), two_tasks(path)
    tasks[0].idempotency_key, tasks[1].idempotency_key = "ab"
    log.do(enqueue_child_tasks=log.held(flow, tasks=map(task_spec, tasks)))
    for child, task in zip(log.children(flow.task_id).tasks, tasks, strict=True):
        assert shown(log, child.task_id, "parent_task_id") == shown(log, enqueue(log, task))

"""An idempotency key keeps its meaning for the retention, also if a bound evicts its task."""

import random
import tracemalloc

import pytest
from gaia.access.v1.access_pb2 import ROLE_CALLER
from gaia.task.v1 import task_pb2

from gaia_grpc.common.memory_plan import MIB
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.base.work import ENTRY_US
from gaia_grpc.state.tasks import evicted_keys
from gaia_grpc.state.tasks.memory import RESULT_GRACE_MS
from tests.state.access.school import School
from tests.state.base.test_frozen import check_unchanged_by
from tests.state.snapshot_checks import check_frozen, check_restored, restored, whole
from tests.state.tasks.flows import FlowLog
from tests.state.tasks.small_queue import DAY_MS, LARGE, is_kept, memory, run, small
from tests.support.quick_run import few

ONE = ("task.max_finished", "1")


def enqueue(log, key, payload=b"", task_type="grade", **fields):
    """Returns the reason of a refusal, or the task's id, its state, and whether it existed."""
    spec = {"task_type": task_type, "idempotency_key": key, "payload": payload, **fields}
    result = log.apply_fields(enqueue_tasks={"tasks": [spec]})
    if result.HasField("refusal"):
        return result.refusal.reason
    return result.tasks.tasks[0].task_id, result.tasks.tasks[0].state, result.tasks.existing[0]


def finish(log, session, key, result=b""):
    task_id = enqueue(log, key)[0]
    log.complete(log.claim(session)[0], result=result)
    return task_id


@pytest.mark.parametrize("level", [32, FEATURE_LEVEL])
@pytest.mark.parametrize("bound", ["count", "bytes"])
def test_the_key_of_an_evicted_task_makes_no_second_task(level, bound):
    log, session = small(*[ONE] * (bound == "count"), level=level)
    first = finish(log, session, "order-7")
    while is_kept(log, first):
        log.advance(RESULT_GRACE_MS)
        run(log, session, b"", LARGE)
    if level == 32:
        assert enqueue(log, "order-7")[1:] == (task_pb2.TASK_STATE_PENDING, False)
        return
    assert enqueue(log, "order-7") == (first, task_pb2.TASK_STATE_COMPLETED, True)
    assert enqueue(log, "order-7", b"other") == "IDEMPOTENCY_KEY_REUSED"
    batch = [{"task_type": "grade", "idempotency_key": "order-7"}]
    batch += [{"task_type": "mail", "depends_on": ["#0"]}]
    assert log.refuse(enqueue_tasks={"tasks": batch}).reason == "NOT_FOUND"
    assert log.stats().pending == 0
    log.advance(DAY_MS)
    assert memory(log).used_bytes == 0
    assert enqueue(log, "order-7")[1:] == (task_pb2.TASK_STATE_PENDING, False)


def test_a_shorter_retention_ends_the_keys_too():
    log, session = small(ONE)
    first, _ = [finish(log, session, key) for key in "ab"]
    log.do(update_settings={"changes": [{"name": "task.retention", "value": "1m"}]})
    log.advance(59_000)
    assert enqueue(log, "a")[0] == first
    log.advance(1_000)
    assert memory(log).used_bytes == 0


def skip(log, length_ms):
    log.do(catch_up={"to_ms": log.now_ms + length_ms, "clocks": 2, "agreed": True})
    log.now_ms += length_ms


@pytest.mark.parametrize("level", [32, 33])
@pytest.mark.parametrize("outage_ms", [DAY_MS - 1_000, 5 * DAY_MS])
def test_an_outage_ends_no_key_whatever_level_its_task_finished_at(level, outage_ms):
    log, session = small(ONE, level=level)
    first = finish(log, session, "a")
    skip(log, outage_ms)
    log.do(raise_feature_level={"level": 33})
    finish(log, session, "b")
    log.advance(DAY_MS - 1_000)
    assert (is_kept(log, first), enqueue(log, "a")[0]) == (False, first)


def test_a_new_principal_of_the_same_name_does_not_get_the_evicted_task():
    log = School(ONE)
    log.secure()
    ids = []
    for retention_s in (9_000, 60):  # the key of the first principal outlasts that of the second
        log.do(put_task_policy={"task_type": "grade", "retention": {"seconds": retention_s}})
        log.add("app", ROLE_CALLER, task_types=["grade"])
        with log.caller("app"):
            task_id, _, existed = enqueue(log, "a")
            ids.append(task_id)
            for each in (task_id, log.enqueue()):
                log.do(cancel_task={"task_id": each})
            assert not existed
            assert enqueue(log, "a") == (task_id, task_pb2.TASK_STATE_CANCELLED, True)
        assert not is_kept(log, task_id)
        log.do(delete_principal={"principal_id": "app"})
    assert ids[0] != ids[1]


def test_keys_take_at_most_half_of_the_bound_and_never_stop_tasks_without_one(monkeypatch):
    monkeypatch.setattr(evicted_keys, "BUCKET_BYTES", MIB)
    log, session = small(ONE)
    ids = [finish(log, session, f"key-{number}") for number in range(9)]
    refusal = log.refuse(enqueue_tasks={"tasks": [{"task_type": "a", "idempotency_key": "new"}]})
    assert (refusal.reason, "shorten task.retention" in refusal.message) == ("QUEUE_FULL", True)
    for _ in range(20):
        run(log, session)
    assert [enqueue(log, f"key-{number}")[0] for number in range(9)] == ids
    log.advance(DAY_MS)
    assert enqueue(log, "new")[2] is False


def keys_ratio(log):
    return log.ask(get_queue_stats={"by_type": True}).get_queue_stats.evicted_keys_ratio


def test_the_stats_show_how_near_the_keys_are_to_their_bound(monkeypatch):
    monkeypatch.setattr(evicted_keys, "BUCKET_BYTES", MIB)
    log, session = small(ONE)
    for number in range(9):
        finish(log, session, f"key-{number}")
        assert keys_ratio(log) == pytest.approx(number / 8, abs=0.001)
    assert (keys_ratio(log) > 1, enqueue(log, "new")) == (True, "QUEUE_FULL")


def test_the_keys_count_as_used_memory_and_a_full_queue_names_them(monkeypatch):
    monkeypatch.setattr(evicted_keys, "BUCKET_BYTES", MIB)
    log, session = small(ONE)
    log.enqueue("import", payload=bytes(10 * MIB), delay_ms=DAY_MS)
    large = {"tasks": [{"task_type": "import", "payload": bytes(5 * MIB)}]}
    assert "keys" not in log.refuse(enqueue_tasks=large).message
    for key in "abc":
        finish(log, session, key)
    assert memory(log).used_bytes // MIB == 12
    assert "keys of evicted tasks 2 MiB" in log.refuse(enqueue_tasks=large).message


def test_the_children_of_a_flow_leave_no_key():
    log = FlowLog(ONE)
    log.spawn(flow := log.begin(), 1)
    log.complete(child := log.take("part"))
    log.complete(flow)
    log.do(cancel_task={"task_id": log.enqueue()})
    assert (is_kept(log, child.task_id), keys_ratio(log)) == (False, 0)


def test_each_key_leaves_the_memory_when_its_own_task_would_have_expired():
    log = FlowLog(ONE)
    log.do(put_task_policy={"task_type": "mail", "retention": {"seconds": 60}})
    for task_type in ("grade", "mail", "other"):
        enqueue(log, task_type, task_type=task_type)
        log.complete(log.take(task_type))
        log.advance(20_000)
    both = keys_ratio(log)
    log.advance(21_000)
    assert keys_ratio(log) == both / 2 > 0
    log.advance(DAY_MS - 80_000)
    assert keys_ratio(log) == 0


def test_keys_that_expire_together_go_within_the_work_of_each_entry(monkeypatch):
    log, session = small(ONE)
    for key in "abc":
        finish(log, session, key)
    run(log, session, b"")
    one = keys_ratio(log) / 3
    monkeypatch.setattr(evicted_keys, "BUCKETS_PER_TIMER", 1)
    monkeypatch.setattr(evicted_keys, "BUCKET_US", ENTRY_US)
    log.advance(DAY_MS - 1_000)
    log.now_ms += 2_000
    check_unchanged_by(log, "advance_time")
    assert keys_ratio(log) == pytest.approx(2 * one)


def test_the_key_of_a_task_of_level_32_lasts_from_its_end_and_not_from_its_enqueue():
    log, _ = small(ONE, level=32)
    first = enqueue(log, "a")[0]
    log.advance(10 * DAY_MS)
    log.complete(log.claim(session := log.register("late"))[0])
    log.do(raise_feature_level={"level": 33})
    second = finish(log, session, "b")
    assert (is_kept(log, first), enqueue(log, "a")[0]) == (False, first)
    assert enqueue(log, "b")[0] == second


def test_a_key_that_two_evicted_tasks_had_returns_the_newer_one():
    log, session = small(ONE)
    finish(log, session, "a")
    run(log, session, b"")
    body = {"tasks": [{"task_type": "grade", "idempotency_key": "a"}], "ensure": True}
    [newer] = log.do(enqueue_tasks=body).tasks.tasks
    log.enqueue()
    for _ in range(2):
        end_a_task(log, session, "fail")
    assert not is_kept(log, newer.task_id)
    assert enqueue(log, "a") == (newer.task_id, task_pb2.TASK_STATE_FAILED, True)


def test_an_evicted_task_is_returned_with_its_type_affinity_and_school():
    log, _ = small(ONE)
    log.do(put_school={"school_id": "oak"})
    spec = {"task_type": "grade", "affinity": "math", "idempotency_key": "a"}
    [first] = log.do(enqueue_tasks={"tasks": [spec]}, school_id="oak").tasks.tasks
    for each in (first.task_id, log.enqueue()):
        log.do(cancel_task={"task_id": each})
    [task] = log.do(enqueue_tasks={"tasks": [spec]}, school_id="oak").tasks.tasks
    assert (task.task_id, is_kept(log, task.task_id)) == (first.task_id, False)
    assert (task.task_type, task.affinity, task.school_id) == ("grade", "math", "oak")


def test_a_schedule_runs_while_keys_are_refused_and_leaves_none(monkeypatch):
    monkeypatch.setattr(evicted_keys, "BUCKET_BYTES", MIB)
    log, session = small(ONE)
    for number in range(9):
        finish(log, session, f"key-{number}")
    run(log, session, b"")
    before = keys_ratio(log)
    schedule = {"name": "often", "interval": {"seconds": 1}, "task": {"task_type": "grade"}}
    log.do(put_schedule=schedule)
    for _ in range(3):
        log.advance(1_000)
        [revision] = log.ask(due_schedules={}).due_schedules.revisions
        times = {"due_ms": [log.now_ms], "checked_ms": log.now_ms, "next_ms": log.now_ms + 1_000}
        log.do(run_schedule={"name": "often", "revision": revision, **times})
        assert log.stats().pending == 1
        log.complete(log.claim(session)[0])
    assert (keys_ratio(log), enqueue(log, "new")) == (before, "QUEUE_FULL")


def test_a_dependency_on_an_evicted_task_is_refused_with_its_key_and_a_remedy():
    log, session = small(ONE)
    for key in ("scan-7", "other"):
        finish(log, session, key)
    first = {"task_type": "grade", "idempotency_key": "scan-7"}
    second = {"task_type": "mail", "idempotency_key": "mail-7", "depends_on": ["#0"]}
    refusal = log.refuse(enqueue_tasks={"tasks": [first, second]})
    assert (refusal.reason, refusal.field) == ("NOT_FOUND", "tasks[1].depends_on[0]")
    for part in ("'#0'", "'scan-7'", "completed", "evicted", "new key"):
        assert part in refusal.message
    log.do(enqueue_tasks={"tasks": [first | {"idempotency_key": "scan-7b"}, second]})


@pytest.mark.parametrize("how", ["fail", "cancel", "complete"])
def test_an_evicted_task_without_a_result_says_how_to_run_it_again(how):
    log, session = small(ONE)
    for key in "abc":
        enqueue(log, key)
        end_a_task(log, session, how)
    found = log.do(enqueue_tasks={"tasks": [{"task_type": "grade", "idempotency_key": "a"}]}).tasks
    [task] = found.tasks
    assert (found.existing[0], is_kept(log, task.task_id)) == (True, False)
    if how == "complete":
        assert not task.last_error
    else:
        assert "evicted" in task.last_error
        assert "new idempotency_key" in task.last_error


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.parametrize("buckets", [16, evicted_keys.BUCKETS])
def test_the_count_is_close_to_the_memory_that_keys_take(monkeypatch, buckets):
    monkeypatch.setattr(evicted_keys, "BUCKETS", buckets)
    log, _ = small()
    store = log.tasks()._store
    task = store.find(log.enqueue())
    tracemalloc.start()
    try:
        for number in range(3_000):
            store.expiry.keys.add(task, ("", f"order-{number}"), None)
        used_bytes, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert 0.7 < store.counts.key_bytes / used_bytes < 1.5


def is_open(log, task_id):
    return is_kept(log, task_id) and log.task(task_id).state == task_pb2.TASK_STATE_PENDING


def end_a_task(log, session, how):
    for task in log.claim(session):
        if how == "cancel":
            log.do(cancel_task={"task_id": task.task_id})
        elif how == "fail":
            log.fail(task, permanent=True)
        else:
            log.complete(task)


@pytest.mark.parametrize("seed", few(range(40), 1))
def test_a_full_queue_treats_each_key_as_a_queue_with_room_does(seed, monkeypatch):
    """Both begin at level 32, whose finished tasks leave no key, or one that lasts longer."""
    monkeypatch.setattr(evicted_keys, "BUCKETS", 2)
    monkeypatch.setattr(evicted_keys, "BUCKETS_PER_TIMER", 1)
    source = random.Random(seed)
    times = ("task.retention", "40s"), ("task.dead_retention", "90s")
    full, session = small(("task.max_finished", "3"), *times, level=32)
    roomy, _ = small(*times, level=32)
    logs, keys, from_evicted = (full, roomy), {}, 0
    for log in logs:
        log.do(put_task_policy={"task_type": "mail", "retention": {"seconds": 20}})
    for step in range(400):
        if step == 40:
            keys = {key: at for key, at in keys.items() if is_open(full, at)}
            for log in logs:
                log.do(raise_feature_level={"level": FEATURE_LEVEL})
        choice = source.random()
        if choice < 0.5:
            is_new = step < 40 or source.random() < 0.4
            key = f"k{step}" if is_new or not keys else source.choice([*keys][-25:])
            spec = key, source.choice([b"", b"", b"", b"x"]), "mail" if key[-1] < "3" else "grade"
            found = enqueue(full, *spec)
            assert found == enqueue(roomy, *spec), step
            if not isinstance(found, str):
                keys[key] = found[0]
                from_evicted += not is_kept(full, found[0])
        elif choice < 0.8:
            how = source.choice(["complete", "complete", "fail", "cancel"])
            for log in logs:
                end_a_task(log, session, how)
        elif choice < 0.82:
            for log in logs:
                skip(log, 300_000)
        elif choice < 0.98:
            length_ms = 1_000 * source.randrange(1, 8)
            for log in logs:
                log.advance(length_ms)
        else:
            full.machine = restored(whole(full.machine))
    assert from_evicted > 5
    check_restored(full.entries, len(full.entries) // 2)
    assert check_frozen(full.entries, len(full.entries) // 2, lambda: 2)
    full.advance(100_000)
    assert full.tasks()._store.counts.key_bytes == 0

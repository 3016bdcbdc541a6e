"""task.max_mib: what counts, what goes first, and what is never refused."""

import tracemalloc
from itertools import pairwise

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.common.memory_plan import MIB
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.tasks.memory import RESULT_GRACE_MS
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.small_queue import (
    BOUND_MIB,
    DAY_MS,
    LARGE,
    is_kept,
    kill,
    memory,
    run,
    small,
)

BOTH_LEVELS = pytest.mark.parametrize("level", [26, FEATURE_LEVEL])
FITTING = {26: 16, FEATURE_LEVEL: 15}
"""Large payloads of one type."""


def refusal_of(log, *payloads):
    tasks = [{"task_type": "grade", "affinity": "general", "payload": each} for each in payloads]
    return log.refuse(enqueue_tasks={"tasks": tasks})


def alerts(log):
    found = log.ask(count_records={}).count_records.operational_alerts
    return next(each.count for each in found if each.kind == "memory_high")


def test_payloads_checkpoints_errors_and_results_count():
    log, session = small()
    sizes = [memory(log).used_bytes]
    log.enqueue(payload=b"p" * 50_000, max_retries=3)
    sizes.append(memory(log).used_bytes)
    [task] = log.claim(session)
    log.do(extend_claim=log.held(task, checkpoint=b"c" * 20_000))
    sizes.append(memory(log).used_bytes)
    log.fail(task, "e" * 1_000)
    sizes.append(memory(log).used_bytes)
    log.advance(60_000)
    log.complete(log.claim(session)[0], result=b"r" * 80_000)
    sizes.append(memory(log).used_bytes)
    growth = [after - before for before, after in pairwise(sizes)]
    assert growth == pytest.approx([50_000, 20_000, 2_000, 80_000], abs=1_000)
    check_equal(log.machine, restored(whole(log.machine)))
    log.advance(2 * DAY_MS)
    assert memory(log).used_bytes == 0


@pytest.mark.uncounted
def test_the_count_is_close_to_the_memory_that_tasks_take():
    log, session = small()
    tracemalloc.start()
    try:
        before, _ = tracemalloc.get_traced_memory()
        for number in range(500):
            log.enqueue(payload=bytes(2_000), idempotency_key=f"answer-{number}")
            log.complete(log.claim(session)[0], result=b"right")
            log.entries.clear()
            log.machine.take_touched()
        after, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert 0.7 < memory(log).used_bytes / (after - before) < 1.5


@BOTH_LEVELS
def test_the_oldest_finished_tasks_make_room(level):
    log, session = small(level=level)
    ids = []
    for _ in range(40):
        ids.append(run(log, session, b"", LARGE))
        assert memory(log).used_bytes <= BOUND_MIB * MIB
        log.advance(1_000)
    assert [each for each in ids if is_kept(log, each)] == ids[-16:]


@BOTH_LEVELS
def test_a_result_stays_until_its_caller_could_read_it(level):
    log, session = small(level=level)
    ids = [run(log, session, b"", LARGE) for _ in range(16)]
    refusal = refusal_of(log, LARGE)
    assert (refusal.reason, refusal.retry_after_ms > 0) == ("QUEUE_FULL", True)
    assert is_kept(log, ids[0])
    log.advance(RESULT_GRACE_MS)
    log.enqueue(payload=LARGE)
    assert [is_kept(log, each) for each in ids[:2]] == [False, True]


@BOTH_LEVELS
def test_a_full_queue_names_its_setting_and_lets_all_work_end(level):
    log, session = small(level=level)
    ids = [log.enqueue(payload=LARGE) for _ in range(FITTING[level])]
    refusal = refusal_of(log, LARGE)
    assert (refusal.reason, [at.value for at in refusal.details]) == (
        "QUEUE_FULL",
        ["task.max_mib"],
    )
    assert "task.max_mib" in refusal.message
    log.do(cancel_task={"task_id": ids[-1]})
    log.fail(log.claim(session)[0], permanent=True)
    for _ in range(len(ids) - 2):
        done = log.complete(log.claim(session)[0], result=LARGE)
        assert done.task.state == task_pb2.TASK_STATE_COMPLETED
        assert memory(log).used_bytes <= 1.25 * BOUND_MIB * MIB
    assert log.stats().pending == 0


def test_a_call_that_can_never_fit_is_not_worth_a_retry():
    log, _ = small()
    refusal = refusal_of(log, *[LARGE] * 17)
    assert (refusal.reason, refusal.retry_after_ms) == ("QUEUE_FULL", 0)


@BOTH_LEVELS
def test_checkpoints_and_errors_of_open_tasks_are_bounded(level):
    log, session = small(level=level)
    for _ in range(FITTING[level]):
        log.enqueue("waits", payload=LARGE)
    for _ in range(100):
        log.enqueue(max_retries=5)
    tasks = log.claim(session, 100, task_types=["grade"])
    replies = [
        log.apply_fields(extend_claim=log.held(at, checkpoint=bytes(65_536))) for at in tasks
    ]
    assert replies[0].HasField("refusal") is False
    assert replies[-1].refusal.reason == "QUEUE_FULL"
    errors = [log.fail(task, "e" * 2_000).last_error for task in tasks]
    assert len(errors[-1]) == 100
    assert memory(log).used_bytes < 1.26 * BOUND_MIB * MIB


@pytest.mark.parametrize("limit", [("task.max_finished", "10"), ("task.max_mib", "16")])
def test_dead_letters_outlive_completed_tasks(limit):
    log = Log(limit)
    session = log.register("worker")
    dead = [kill(log, session, LARGE) for _ in range(3)]
    for _ in range(30):
        run(log, session, b"", LARGE)
        log.advance(1_000)
        log.beat(session)
    assert log.stats().completed < 15
    assert all(is_kept(log, each) for each in dead)


@BOTH_LEVELS
def test_dead_letters_that_fill_the_queue_make_room_at_last(level):
    log, session = small(level=level)
    dead = [kill(log, session, LARGE) for _ in range(16)]
    log.advance(RESULT_GRACE_MS)
    log.enqueue(payload=LARGE)
    assert [is_kept(log, each) for each in dead[:2]] == [False, True]


def test_a_dead_letter_lasts_fourteen_days_on_a_new_cluster():
    log = Log()
    session = log.register("worker")
    dead, done = kill(log, session), run(log, session, b"")
    log.advance(14 * DAY_MS - 60_000)
    assert (is_kept(log, dead), is_kept(log, done)) == (True, False)
    log.advance(120_000)
    assert not is_kept(log, dead)


def test_the_operator_has_an_alert_from_eighty_percent_until_below_seventy():
    log, _ = small()
    ids, seen = [], []
    for _ in range(14):
        ids.append(log.enqueue(payload=LARGE))
        seen.append(alerts(log))
    assert seen == [0] * 13 + [1]
    log.do(update_settings={"changes": [{"name": "task.max_mib", "value": "18"}]})
    assert alerts(log) == 1
    log.do(update_settings={"changes": [{"name": "task.max_mib", "value": "20"}]})
    assert alerts(log) == 0


def test_an_upgrade_deletes_nothing_and_leaves_room_for_twice_as_much():
    log = Log(level=25)
    session = log.register("worker")
    ids = [run(log, session), kill(log, session)]
    # This stands for 3,000 MiB of payloads.
    log.tasks()._store.counts.total_bytes += 3_000 * MIB
    log.do(raise_feature_level={"level": 26})
    table = memory(log)
    assert 2 * table.used_bytes <= table.max_bytes < 2 * table.used_bytes + MIB
    log.advance(RESULT_GRACE_MS)
    log.beat(session)
    ids.append(run(log, session))
    assert all(is_kept(log, each) for each in ids)
    settings = log.ask(get_settings={}).get_settings.settings.settings
    assert {each.name: each.value for each in settings}["task.dead_retention"] == "0ms"


def test_a_caller_can_read_the_result_without_the_payload():
    log, session = small()
    asked = {"task_id": run(log, session, result=b"A"), "without_payload": True}
    task = log.ask(get_task=asked).get_task.task
    assert (task.payload, task.result) == (b"", b"A")


def test_a_shorter_retention_frees_finished_tasks_but_no_dead_letter():
    log, session = small(("task.retention", "30d"))
    ids = [kill(log, session), run(log, session)]
    log.do(update_settings={"changes": [{"name": "task.retention", "value": "10s"}]})
    ids.append(run(log, session))
    check_equal(log.machine, restored(whole(log.machine)))
    log.advance(11_000)
    assert [is_kept(log, each) for each in ids] == [True, False, False]
    check_equal(log.machine, restored(whole(log.machine)))
    log.advance(14 * DAY_MS)
    assert not is_kept(log, ids[0])

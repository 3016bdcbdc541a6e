"""A task belongs to its school: pauses, bulk actions and idempotency keys."""

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL, TASK_SCHOOL_LEVEL
from gaia_grpc.state.tasks.pending_index import PendingIndex
from tests.state.harness import Log
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.test_bulk import in_state, steps
from tests.state.tasks.test_pauses import ids, pause

SCHOOLS = ("oak", "elm", "")


def with_schools(**options):
    log = Log(**options)
    for school in SCHOOLS[:2]:
        log.do(put_school={"school_id": school})
    return log


def enqueue(log, school, **fields):
    body = {"tasks": [{"task_type": "bad", **fields}]}
    return log.do(enqueue_tasks=body, school_id=school).tasks.tasks[0].task_id


@pytest.mark.parametrize("fields", [{}, {"fair_key": "5b"}])
@pytest.mark.parametrize("types", [(), ("bad",)])
def test_a_pause_for_a_school_holds_exactly_its_tasks(fields, types):
    log = with_schools()
    own, *others = (enqueue(log, school, **fields) for school in SCHOOLS)
    log.do(pause_task_type={"task_type": "bad"}, school_id="oak")
    log.machine = restored(whole(log.machine))
    worker = log.register("w", capacity=10)
    assert ids(log.claim(worker, 10, task_types=types)) == others
    waiter = log.wait(worker)
    pause(log)
    assert log.refuse(resume_task_type={"task_type": "bad"}, school_id="elm").reason == "NOT_FOUND"
    log.do(resume_task_type={"task_type": "bad"})
    assert (log.waited(waiter).waiting, log.task(own).pause.school_id) == (True, "oak")
    log.do(resume_task_type={"task_type": "bad"}, school_id="oak")
    assert ids(log.waited(waiter).tasks) == [own]


def test_a_bulk_action_covers_the_tasks_of_a_school_without_a_budget():
    log = with_schools()
    own, *_ = (enqueue(log, school) for school in SCHOOLS)
    steps(log, "CANCEL", school_id="oak", task_type="bad")
    assert in_state(log, "CANCELLED") == [own]


def test_each_school_has_its_own_keys():
    log = with_schools()
    first = [enqueue(log, school, idempotency_key="k") for school in SCHOOLS[::-1]]
    log.machine = restored(whole(log.machine))
    assert [enqueue(log, school, idempotency_key="k") for school in SCHOOLS[::-1]] == first
    assert len(set(first)) == 3


@pytest.mark.parametrize("school", ["oak", ""])
def test_a_retry_across_the_upgrade_creates_no_second_task(school):
    log = with_schools(level=26)
    first = enqueue(log, school, idempotency_key="k")
    log.do(raise_feature_level={"level": 27})
    assert enqueue(log, school, idempotency_key="k") == first
    assert enqueue(log, "elm", idempotency_key="k", payload=b"other") != first


def test_a_deadline_that_passes_during_a_pause_names_the_pause():
    log = with_schools()
    tasks = [enqueue(log, school, deadline_ms=1) for school in SCHOOLS]
    log.do(pause_task_type={"task_type": "bad"}, school_id="oak")
    log.advance(1)
    assert ["paused" in log.task(each).last_error for each in tasks] == [True, False, False]


def test_a_claim_costs_the_same_beside_any_number_of_paused_types(monkeypatch):
    def counted(index, place, passes):
        lengths.append(len(index._orders.get(place, ())))
        return first(index, place, passes)

    log, lengths, first = Log(), [], PendingIndex._first
    for number in range(50):
        log.enqueue(f"paused-{number}", priority=1)
        pause(log, f"paused-{number}")
    free = log.enqueue("free")
    monkeypatch.setattr(PendingIndex, "_first", counted)
    assert ids(log.claim(log.register("w"))) == [free]
    assert lengths == [1, 1]


def test_a_retry_finds_its_task_although_an_older_task_without_a_school_has_the_key():
    log = with_schools(level=TASK_SCHOOL_LEVEL - 1)
    old = enqueue(log, "", idempotency_key="k", payload=b"old")
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    first, retry = (enqueue(log, "oak", idempotency_key="k", payload=b"new") for _ in range(2))
    assert old != first == retry

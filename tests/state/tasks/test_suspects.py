"""A task that kills its worker fails alone."""

import pytest
from gaia.task.v1 import task_pb2

from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole

SLOTS = 8


def lose_all_sessions(log):
    """Also lets the delays of all retries pass."""
    log.advance(10 * 60_000)


def work(log, killers):
    """Runs a worker that is restarted after each crash, until no task is open."""
    for _ in range(40):
        session = log.register("worker", capacity=SLOTS)
        while tasks := log.claim(session, SLOTS):
            if killers & {task.task_id for task in tasks}:
                break
            for task in tasks:
                log.complete(task)
        lose_all_sessions(log)
        check_equal(log.machine, restored(whole(log.machine)))
        if not (stats := log.stats()).pending and not stats.scheduled:
            return
    raise AssertionError("the tasks never end")


@pytest.mark.slow
@pytest.mark.parametrize("max_retries", [1, 3])
@pytest.mark.parametrize("killers", [(0,), (7,), (2, 5, 12)])
@pytest.mark.parametrize("fair_key", ["", "room-1"])
def test_only_the_tasks_that_kill_their_worker_become_dead_letters(killers, max_retries, fair_key):
    log = Log()
    ids = [log.enqueue(max_retries=max_retries, fair_key=fair_key) for _ in range(2 * SLOTS)]
    guilty = {ids[at] for at in killers}
    work(log, guilty)
    tasks = [log.task(each) for each in ids]
    assert {at.task_id for at in tasks if at.state == task_pb2.TASK_STATE_FAILED} == guilty
    for task in tasks:
        if task.task_id in guilty:
            assert "its worker was lost in each of its last" in task.last_error
        else:
            assert task.state == task_pb2.TASK_STATE_COMPLETED
            assert task.retry_count <= len(killers)


def suspects(log, count):
    ids = [log.enqueue(max_retries=3) for _ in range(count)]
    for _ in range(2):
        assert len(log.claim(log.register("worker", capacity=SLOTS), SLOTS)) == count
        lose_all_sessions(log)
    return ids


def test_a_worker_runs_one_suspect_at_a_time_and_the_explanation_says_so():
    log = Log()
    ids = suspects(log, 3)
    other = log.enqueue()
    session = log.register("worker", capacity=SLOTS)
    assert [task.task_id for task in log.claim(session, SLOTS)] == [ids[0], other]
    [why] = log.ask(explain_assignment={"task_id": ids[1]}).explain_assignment.explanations
    assert list(why.obstacles) == [task_pb2.ASSIGNMENT_OBSTACLE_HOLDS_SUSPECT]


def test_a_waiting_claim_gets_the_next_suspect_when_the_first_has_ended():
    log = Log()
    ids = suspects(log, 2)
    session = log.register("worker", capacity=SLOTS)
    [first] = log.claim(session, SLOTS)
    waiter = log.wait(session)
    log.complete(first)
    assert [task.task_id for task in log.waited(waiter).tasks] == [ids[1]]


def test_a_task_without_retries_never_runs_twice():
    log = Log()
    ids = [log.enqueue(max_retries=0) for _ in range(2)]
    log.claim(log.register("worker", capacity=SLOTS), SLOTS)
    lose_all_sessions(log)
    assert {log.task(each).state for each in ids} == {task_pb2.TASK_STATE_FAILED}


def test_the_end_of_another_claim_makes_no_room_for_a_second_suspect():
    log = Log()
    suspects(log, 2)
    log.enqueue()
    session = log.register("worker", capacity=SLOTS)
    _, other = log.claim(session, SLOTS)
    log.complete(other)
    assert log.claim(session) == []


@pytest.mark.parametrize("end", ["failure", "suspension", "hold", "requeue"])
def test_a_task_is_no_suspect_after_its_worker_has_survived_it_or_after_a_requeue(end):
    log = Log()
    ids = suspects(log, 2)
    session = log.register("worker", capacity=SLOTS)
    [first] = log.claim(session, SLOTS)
    if end == "failure":
        log.fail(first, retry_delay_ms=0)
    elif end == "suspension":
        log.do(release_task=log.held(first, wait_for_children=True))
    elif end == "hold":
        log.do(release_task=log.held(first, hold_reason="other steps"))
        log.advance(1_000)
    else:
        log.do(cancel_task={"task_id": first.task_id})
        log.do(requeue_task={"task_id": first.task_id})
    assert sorted(task.task_id for task in log.claim(session, SLOTS)) == ids


def test_a_second_loss_with_others_is_free_also_after_a_message_has_reset_the_retries():
    log = Log()
    flow_id, _ = log.enqueue("flow"), log.enqueue("other")
    log.claim(log.register("worker", capacity=SLOTS), SLOTS)
    lose_all_sessions(log)
    flow, _ = log.claim(log.register("worker", capacity=SLOTS), SLOTS)
    log.do(send_signal={"task_id": flow_id, "mailbox": "chat", "message_id": "a", "value": b"1"})
    log.do(add_wait=log.held(flow, mailbox="chat", duration_ms=9_000))
    assert (flow.retry_count, log.task(flow_id).retry_count) == (1, 0)
    lose_all_sessions(log)
    assert log.task(flow_id).retry_count == 0

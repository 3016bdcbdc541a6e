"""Tasks that no worker's code fits."""

import random
from collections import Counter

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base.commands import HELD_LAST_LEVEL
from tests.state.base.test_frozen import check_unchanged_by
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.support.quick_run import few

REASON = "the task has stored the step 'charge', but the function calls 'bill'"
WAITING = (task_pb2.TASK_STATE_PENDING, task_pb2.TASK_STATE_SCHEDULED)


def hold(log, task, reason=REASON):
    """Sends what the SDK sends."""
    pause = {"duration": {"seconds": 5}}
    log.do(release_task=log.held(task, hold_reason=reason, wait_for_children=True, pause=pause))


def delay_ms(log, task_id):
    return log.task(task_id).available_time.ToMilliseconds() - log.now_ms


def explanation(log, task_id):
    return log.ask(explain_assignment={"task_id": task_id}).explain_assignment.explanation


def begin(**options):
    log = Log(("session.degraded_after", "1h"), ("session.failed_after", "2h"), **options)
    return log, log.register("w", capacity=9), log.enqueue("chat", max_retries=0)


def test_the_delay_doubles_up_to_a_minute_and_costs_no_attempt_and_no_history():
    log, worker, chat = begin()
    delays, histories = [], set()
    for _ in range(9):
        hold(log, *log.claim(worker))
        delays.append(delay_ms(log, chat))
        histories.add(tuple(each.error for each in log.task(chat).history))
        log.advance(delays[-1] - 1)
        assert log.claim(worker) == []
        log.advance(1)
    assert 50_000 < delays.pop(6) <= 60_000  # it joins a batch
    assert delays == [1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]
    assert histories == {("", "", REASON)}
    assert (log.task(chat).retry_count, log.stats().failed_attempts_total) == (0, 0)


def test_tasks_with_the_longest_delay_are_offered_in_six_batches_a_minute():
    log, worker, _ = begin()
    offers = Counter()
    for second in range(300):
        if second in range(1, 60):
            log.enqueue("chat")
        while tasks := log.claim(worker):
            offers[second] += len(tasks)
            for each in tasks:
                hold(log, each)
        log.advance(1_000)
    batches = [count for second, count in offers.items() if second >= 240]
    assert (sum(batches), len(batches) <= 6, max(batches) < 20) == (60, True, True)


@pytest.mark.parametrize("level", [HELD_LAST_LEVEL - 1, HELD_LAST_LEVEL])
@pytest.mark.parametrize("fair_key", ["", "5b"])
@pytest.mark.parametrize("is_child", [False, True])
def test_a_held_task_does_not_overtake_one_that_has_waited_longer(level, fair_key, is_child):
    log, worker, _ = begin(level=level)
    [task] = log.claim(worker)
    if is_child:
        child = {"task_type": "chat", "idempotency_key": "reply"}
        log.do(enqueue_child_tasks=log.held(task, tasks=[child]))
        log.do(release_task=log.held(task, wait_for_children=True))
        log.advance(600_000)  # the parent has aged
        [task] = log.claim(worker)
    hold(log, task)
    older = log.enqueue("essay", fair_key=fair_key)
    log.advance(delay_ms(log, task.task_id))
    newer = log.enqueue("essay")
    check_equal(log.machine, twin := restored(whole(log.machine)))
    log.machine = twin
    first = [older, task.task_id] if level >= HELD_LAST_LEVEL else [task.task_id, older]
    assert [each.task_id for each in log.claim(worker, 3)] == [*first, newer]


def test_a_hold_ends_with_an_attempt_that_fits_and_the_next_one_begins_anew():
    log, worker, chat = begin()
    for _ in range(3):
        hold(log, *log.claim(worker))
        log.advance(4_000)
    assert log.task(chat).hold_reason == REASON
    assert REASON in explanation(log, chat)
    [task] = log.claim(worker)
    assert not log.task(chat).hold_reason
    log.do(release_task=log.held(task, wait_for_children=True))
    assert not log.task(chat).hold_reason
    hold(log, *log.claim(worker), "another")
    assert (log.task(chat).hold_reason, delay_ms(log, chat)) == ("another", 1_000)


def test_a_held_chat_takes_messages_and_keeps_the_output_that_it_did_not_repeat():
    log, worker, chat = begin()
    [task] = log.claim(worker)
    log.do(write_output=log.held(task, data=b"first answer"))
    log.do(add_wait=log.held(task, mailbox="inbox", duration_ms=3_600_000))
    log.do(release_task=log.held(task, wait_for_children=True))
    message = {"task_id": chat, "mailbox": "inbox", "value": b"1"}
    log.do(send_signal=message | {"message_id": "a"})
    hold(log, *log.claim(worker))
    log.do(send_signal=message | {"message_id": "b"})
    assert (log.task(chat).unread_messages, log.task(chat).hold_reason) == (2, REASON)
    assert log.tasks()._store.existing(chat).output == b"first answer"


def test_a_hold_books_no_estimate_and_pauses_no_limit():
    log = Log()
    body = {"name": "w", "max_concurrent_tasks": 1, "limit": "acme", "estimate": {"cost_micros": 9}}
    worker = log.do(register_session=body | {"specialty": "general"}).session.session.session_id
    _, other = log.enqueue("chat"), log.enqueue("grade")
    hold(log, *log.claim(worker))
    assert log.stats().usage_total.cost_micros == 0
    assert [each.task_id for each in log.claim(worker)] == [other]


def test_a_hold_books_what_the_attempt_has_used():
    log, worker, _ = begin()
    [task] = log.claim(worker)
    log.do(release_task=log.held(task, hold_reason=REASON, usage={"cost_micros": 7}))
    assert log.stats().usage_total.cost_micros == 7


@pytest.mark.parametrize("is_queued", [False, True])
@pytest.mark.parametrize("is_held", [False, True])
def test_a_hold_frees_its_slot_for_a_waiting_claim_as_a_completion_does(is_held, is_queued):
    log = Log()
    worker = log.register("w")
    waiter, first = log.wait(worker, task_types=["grade"]), log.enqueue("chat")
    [task] = log.claim(worker)
    other = log.enqueue("grade") if is_queued else ""
    hold(log, task) if is_held else log.complete(task)
    other = other or log.enqueue("grade")
    assert (task.task_id, [each.task_id for each in log.waited(waiter).tasks]) == (first, [other])


def test_the_explanation_of_a_held_task_says_when_a_worker_tries_it_again():
    log, worker, chat = begin()
    hold(log, *log.claim(worker))
    assert "a worker tries it again in 1.0 s" in explanation(log, chat)


def test_a_snapshot_that_has_begun_has_the_hold_of_a_task_that_is_cancelled():
    log, worker, chat = begin()
    hold(log, *log.claim(worker))
    check_unchanged_by(log, "cancel_task", task_id=chat)


def test_a_long_hold_gains_no_priority():
    log, worker, _ = begin()
    log.do(update_settings={"changes": [{"name": "task.ageing_interval", "value": "10s"}]})
    for _ in range(8):
        hold(log, *log.claim(worker))
        log.advance(delay_ms(log, "t-000000000001"))
    urgent = log.enqueue("grade", priority=1)
    assert [each.task_id for each in log.claim(worker)] == [urgent]


def test_a_flow_names_its_held_child():
    log, worker, flow = begin()
    [task] = log.claim(worker)
    children = [{"task_type": "part", "idempotency_key": "k"}]
    log.do(enqueue_child_tasks=log.held(task, tasks=children))
    log.do(release_task=log.held(task, wait_for_children=True))
    [child] = log.claim(worker)
    hold(log, child)
    assert f"its child {child.task_id} is held ({REASON})" in explanation(log, flow)


def test_at_the_level_of_the_last_release_it_is_a_delay():
    log, worker, chat = begin(level=32)
    hold(log, *log.claim(worker))
    assert (log.task(chat).hold_reason, delay_ms(log, chat)) == ("", 5_000)


@pytest.mark.parametrize("seed", few(range(8), 2))
def test_exactly_the_waiting_tasks_whose_last_attempt_held_them_are_held(seed):
    pick, log = random.Random(seed), Log()
    ids = [log.enqueue(kind, deadline_ms=pick.choice([0, 90_000])) for kind in "aabbb"]
    expected = {}
    for step in range(60):
        worker = log.register(f"w{step}")
        for task in log.claim(worker):
            expected.pop(task.task_id, None)
            match pick.choice(["hold"] * 4 + ["fail", "release", "lose"]):
                case "hold":
                    hold(log, task, expected.setdefault(task.task_id, pick.choice(["x", "é" * 9])))
                case "fail":
                    log.fail(task)
                case "release":
                    log.do(release_task=log.held(task))
        if pick.random() < 0.2:
            name = pick.choice(["cancel_task", "requeue_task"])
            log.apply_fields(**{name: {"task_id": pick.choice(ids)}})
        log.advance(pick.choice([0, 1_000, 9_000]))
        tasks = [log.task(each) for each in ids]
        waiting = {each.task_id for each in tasks if each.state in WAITING}
        expected = {key: value for key, value in expected.items() if key in waiting}
        assert {each.task_id: each.hold_reason for each in tasks if each.hold_reason} == expected
        for counts in log.stats().types:
            held = [
                at.task_id for at in tasks if at.hold_reason and at.task_type == counts.task_type
            ]
            assert (counts.held, counts.held_task_id) == (len(held), min(held, default=""))
        if step % 10 == 0:
            copy = restored(whole(log.machine))
            check_equal(log.machine, copy)
            log.machine = copy

"""The cost of a claim or a move does not grow with the queue (counted, not timed)."""

import pytest

from tests.state.harness import Log
from tests.state.lines import counted_lines


def filled(pending: int) -> Log:
    log = Log()
    specs = [
        {
            "task_type": f"type {number % 7}",
            "affinity": ("math", "general", "art")[number % 3],
            "priority": number % 11,
        }
        for number in range(pending)
    ]
    log.do(enqueue_tasks={"tasks": specs})
    return log


@pytest.mark.slow
@pytest.mark.parametrize("types", [[], ["type 1"], ["nobody has it"]])
def test_a_claim_takes_as_many_lines_whatever_is_pending(types: list[str]) -> None:
    counts = []
    for pending in (600, 12_000):
        log = filled(pending)
        session = log.register("worker", specialty="math", capacity=100)
        with counted_lines() as lines:
            for _ in range(10):
                log.claim(session, task_types=types)
        counts.append(lines.count)
    assert counts[1] <= 1.05 * counts[0]


def test_tasks_that_went_leave_nothing_in_the_index() -> None:
    log = filled(500)
    session = log.register("worker", capacity=1_000)
    index = log.tasks()._store.index
    assert len(index) == 500
    for task in log.claim(session, 500):
        log.do(release_task=log.held(task))
    assert len(index) == 500
    for task in log.claim(session, 500):
        log.complete(task)
    assert len(index) == 0


@pytest.mark.slow
@pytest.mark.uncounted
def test_claiming_from_one_end_keeps_the_index_small() -> None:
    log = Log()
    session = log.register("worker", specialty="math")
    old = log.enqueue(affinity="art")  # stays first among all tasks; no session asks for it
    for _ in range(2_000):
        log.enqueue(affinity="math")
        log.complete(log.claim(session)[0])
    assert len(log.tasks()._store.index) == 1
    assert log.task(old).state == 1


def test_a_queue_of_waiters_shrinks_as_they_leave() -> None:
    log = Log()
    session = log.register("worker")
    keeper = log.wait(session)
    for _ in range(500):
        log.do(cancel_claim_wait={"waiter_id": log.wait(session)})
    places = log.tasks()._assignment.waits._queues.values()
    assert {len(queue) for queues in places for queue in queues.values()} == {1}
    task_id = log.enqueue()
    assert [task.task_id for task in log.waited(keeper).tasks] == [task_id]


def test_odd_specialties_wait_for_their_own_tasks_only() -> None:
    log = Log()
    for odd in ("*any", "*every", "ONE", "\x00"):
        waiter = log.wait(log.register(odd, specialty=odd))
        log.enqueue(affinity="math")
        assert log.waited(waiter).waiting
        log.enqueue(affinity=odd)
        assert not log.waited(waiter).waiting

"""A result that has no room waits at its worker."""

import pytest

from gaia_grpc.state.tasks.memory import TaskMemory
from gaia_grpc.state.tasks.waiting_results import WAITING_RESULT_MS
from tests.state.tasks.flows import FlowLog, offer_result


@pytest.fixture(autouse=True)
def small_bound(monkeypatch):
    monkeypatch.setattr(TaskMemory, "_bound", 100_000)


def offer(log, task):
    return offer_result(log, task, bytes(80_000))


def full(**options):
    """Returns the log, and a running child whose result fits once the first flow has ended."""
    log = FlowLog(**options)
    for _ in range(2):
        log.map(log.begin(), 1, max_retries=0)
    assert not offer(log, log.take("part"))
    return log, log.take("part")


@pytest.mark.slow
@pytest.mark.parametrize("late_ms", [0, WAITING_RESULT_MS])
def test_it_waits_longer_than_a_claim_and_is_booked_once(late_ms):
    log, child = full()
    for _ in range(15):
        assert offer(log, child) == "QUEUE_FULL"
        log.advance(WAITING_RESULT_MS - 1)
        assert log.states() == "PENDING COMPLETED BLOCKED SCHEDULED"
    assert "keeps the result" in str(log.ask(explain_assignment={"task_id": child.task_id}))
    log.advance(late_ms)
    log.complete(log.take("flow"))
    assert offer(log, child) == offer(log, child) == ""
    task = log.task(child.task_id)
    assert (len(task.result), task.retry_count, task.usage.cost_micros) == (80_000, 0, 7)
    assert [each.task_id for each in log.claim(log.session_id, 9)] == [child.parent_task_id]
    log.check_snapshots()


@pytest.mark.parametrize("is_requeued", [False, True])
def test_a_new_claim_or_a_requeue_makes_it_stale(is_requeued):
    log, child = full()
    offer(log, child)
    if is_requeued:
        log.do(cancel_task={"task_id": child.task_id})
        log.do(requeue_task={"task_id": child.task_id})
    else:
        log.advance(WAITING_RESULT_MS)
        assert offer(log, log.take("part")) == "QUEUE_FULL"
    assert offer(log, child) == "STALE_CLAIM"


def test_below_its_level_the_attempt_fails():
    log, child = full(level=27)
    assert (offer(log, child), log.task(child.task_id).retry_count) == ("STALE_CLAIM", 1)


def test_only_the_claim_that_waits_may_offer_its_result_again():
    log, child = full()
    offer(log, child)
    stranger = type(child)(task_id=child.task_id, claim_token=child.claim_token)
    stranger.claimed_by = log.register("stranger")
    assert offer_result(log, stranger, b"small") == "STALE_CLAIM"
    assert log.complete(child).refusal.reason == "STALE_CLAIM", "this call does not wait for room"
    assert offer_result(log, child, b"small") == ""


def test_a_newer_claim_that_was_released_does_not_inherit_the_wait_of_the_older():
    log, older = full()
    offer(log, older)
    log.advance(WAITING_RESULT_MS)
    log.do(release_task=log.held(newer := log.take("part")))
    assert [offer_result(log, each, b"small") for each in (older, newer)] == ["STALE_CLAIM"] * 2


def test_a_delay_that_was_renewed_during_a_skip_moves_back_with_the_skip():
    """The second try comes before the overdue timer, so it leaves no event."""
    log, child = full()
    offer(log, child)
    real_ms = log.now_ms
    log.do(catch_up={"to_ms": real_ms + 86_400_000, "clocks": 2, "agreed": True})
    log.now_ms = log.machine.elapsed_ms
    assert offer(log, child) == "QUEUE_FULL"
    log.do(catch_up={"to_ms": real_ms, "clocks": 2, "agreed": True})
    log.do(take_back_skips={})
    assert log.task(child.task_id).available_time.ToMilliseconds() == real_ms + WAITING_RESULT_MS

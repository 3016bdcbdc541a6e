"""The times that a task shows, where its enqueue, its availability and its last change differ."""

import pytest

from tests.state.harness import START_MS, Log


@pytest.fixture
def log():
    """Its only task was enqueued at the start, and has been pending since 5 s later."""
    log = Log()
    log.enqueue(delay_ms=5_000)
    log.advance(8_000)
    return log


def seconds(*times):
    return [(each.ToMilliseconds() - START_MS) / 1_000 for each in times]


def test_a_claim_and_its_extension_change_only_the_time_of_the_last_change(log):
    [task] = log.claim(log.register("w"))
    assert seconds(task.create_time, task.available_time, task.update_time) == [0, 5, 8]
    log.advance(3_000)
    log.do(extend_claim=log.held(task))
    task = log.task(task.task_id)
    assert seconds(task.create_time, task.available_time, task.update_time) == [0, 5, 11]
    assert seconds(*[each.time for each in task.history]) == [0, 5, 8, 11]


def test_the_time_in_the_queue_begins_when_the_delay_has_ended(log):
    [grade] = log.stats().types
    assert seconds(grade.next_available_time) == [5]
    longest_ms = log.ask(count_records={}).count_records.longest_pending_ms
    assert 3_000 <= longest_ms < 4_024  # it is counted in steps of 1,024 ms

"""The counts for monitoring agree with the lists that clients read."""

from collections import Counter
from collections.abc import Iterable

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import query_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from tests.state.harness import Log
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import busy_log
from tests.support.quick_run import few

SECOND_MS = 1_024


def counts(log: Log) -> query_pb2.CountRecordsResult:
    return log.ask(count_records={}).count_records


def by_kind(found: Iterable[query_pb2.RecordCount]) -> dict[str, int]:
    return {each.kind: each.count for each in found}


def test_alerts_are_counted_while_they_are_open() -> None:
    lesson = Lesson(("detector.min_decisions", "1000"))
    lesson.errors(50, 40, 30, 20, 10, 0)
    lesson.errors(50, 40, 30, 20, 10, 0, student="replayed", timeline_id="a recording")
    lesson.register("w1")
    lesson.advance(60_000)
    assert by_kind(counts(lesson).sessions) == {"healthy": 0, "degraded": 0, "failed": 1}
    assert by_kind(counts(lesson).operational_alerts) == {
        "session_failed": 1, "task_dead_lettered": 0, "peer_lost": 0, "certificate_expires": 0,
        "clock_wrong": 0, "clock_skipped": 0, "limit_paused": 0, "budget_spent": 0,
        "memory_high": 0,
    }  # fmt: skip
    (alert,) = lesson.alerts()
    word = alert_pb2.Severity.Name(alert.severity).removeprefix("SEVERITY_").lower()
    found = by_kind(counts(lesson).student_alerts)
    assert found == {"low": 0, "medium": 0, "high": 0, "critical": 0} | {word: 1}
    lesson.do(resolve_alert={"alert_id": alert.alert_id, "teacher_id": "t1"})
    assert set(by_kind(counts(lesson).student_alerts).values()) == {0}


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(4), 2))
def test_sessions_and_the_longest_wait_are_those_of_the_lists(seed: int) -> None:
    log = busy_log(seed)
    for number in range(3):
        log.enqueue(priority=number)
        log.advance(5_000)
    sessions = log.ask(list_sessions={"page_size": 1_000}).list_sessions.sessions
    health = Counter(session_pb2.Health.Name(each.health) for each in sessions)
    found = {
        f"HEALTH_{word.upper()}": count for word, count in by_kind(counts(log).sessions).items()
    }
    assert {name: count for name, count in found.items() if count} == dict(health)
    pending = log.ask(list_tasks={"state": task_pb2.TASK_STATE_PENDING, "page_size": 1_000})
    since_ms = min(task.available_time.ToMilliseconds() for task in pending.list_tasks.tasks)
    assert 0 <= counts(log).longest_pending_ms - (log.now_ms - since_ms) < SECOND_MS


def test_an_empty_queue_has_no_longest_wait() -> None:
    log = Log()
    worker = log.register("w1")
    log.enqueue()
    log.advance(9_000)
    assert counts(log).longest_pending_ms >= 9_000
    log.do(claim_tasks={"session_id": worker, "max_tasks": 1})
    assert counts(log).longest_pending_ms == 0

"""A student who asks for help gets an alert at once, and one that ends with a visit."""

from __future__ import annotations

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.base.commands import HELP_LEVEL
from gaia_grpc.state.detector.patterns import HELP_HOLDS_MS
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import check_restored

OPEN, RESOLVED = alert_pb2.ALERT_STATE_OPEN, alert_pb2.ALERT_STATE_RESOLVED
ESCALATED = alert_pb2.ALERT_STATE_ESCALATED
MINUTE_MS = 60_000


def lesson_of(level: int = HELP_LEVEL, *settings: tuple[str, str]) -> Lesson:
    lesson = Lesson(("detector.min_decisions", "1000"), *settings, level=level)
    lesson.do(put_classroom={"classroom_id": "5b", "teacher_ids": ["kim"]})
    return lesson


def ask(lesson: Lesson, ago_ms: int = 0, metric_type: str = "help", **place: str) -> None:
    asked = [(metric_type, 1, lesson.now_ms - ago_ms)]
    lesson.publish(asked, **{"classroom_id": "5b", **place})


def requests(lesson: Lesson) -> list[tuple[str, int]]:
    return [(alert.pattern, alert.state) for alert in lesson.alerts()]


def test_a_request_is_pushed_at_once_and_a_hint_is_none() -> None:
    lesson = lesson_of()
    ask(lesson, metric_type="hint")
    assert requests(lesson) == []
    ask(lesson, metric_type="help_request")
    (alert,) = lesson.alerts()
    assert (alert.pattern, alert.severity) == ("asked_for_help", alert_pb2.SEVERITY_HIGH)
    assert (alert.teacher_id, alert.pushed) == ("kim", True)
    assert alert.explanation.startswith("asked for help")


def test_requests_of_one_student_in_one_app_are_one_alert() -> None:
    lesson = lesson_of()
    for _ in range(3):
        ask(lesson)
        lesson.advance(10_000)
    ask(lesson, app="typing")
    assert requests(lesson) == [("asked_for_help", OPEN)] * 2


def test_a_request_needs_no_place_in_the_push_budget() -> None:
    lesson = lesson_of(HELP_LEVEL, ("alert.push_budget", "1"))
    lesson.errors(40, 30, 20, 10, 0, classroom_id="5b")
    for number in range(3):
        ask(lesson, student=f"pupil-{number}")
    assert [alert.pushed for alert in lesson.alerts()] == [True] * 4


@pytest.mark.parametrize("app_name", ["math", "typing"])
def test_a_visit_answers_all_requests_of_the_student(app_name: str) -> None:
    lesson = lesson_of()
    ask(lesson)
    ask(lesson, student="ben")
    visit = {"student_id": "ana", "teacher_id": "kim", "kind": "help", "app_name": app_name}
    lesson.do(record_intervention=visit)
    assert {alert.student_id: alert.state for alert in lesson.alerts()} == {
        "ana": RESOLVED,
        "ben": OPEN,
    }
    ask(lesson, ago_ms=1_000)  # arrived late: the teacher has been there since
    assert len(lesson.alerts()) == 2
    lesson.advance(MINUTE_MS)
    ask(lesson)
    assert requests(lesson) == [
        ("asked_for_help", OPEN), ("asked_for_help", OPEN), ("asked_for_help", RESOLVED)
    ]  # fmt: skip
    for begin_at in range(1, len(lesson.entries)):
        check_restored(lesson.entries, begin_at)


def test_a_request_ends_15_minutes_after_the_last_one() -> None:
    lesson = lesson_of()
    ask(lesson)
    lesson.advance(10 * MINUTE_MS)
    ask(lesson)
    lesson.advance(10 * MINUTE_MS)
    assert requests(lesson) == [("asked_for_help", ESCALATED)]
    lesson.advance(5 * MINUTE_MS + 5_000)
    assert requests(lesson) == [("asked_for_help", RESOLVED)]
    ask(lesson, ago_ms=HELP_HOLDS_MS)  # so old that nobody waits any more
    assert len(lesson.alerts()) == 1


def test_a_student_whom_nobody_came_to_is_pushed_again() -> None:
    lesson = lesson_of()
    ask(lesson)
    lesson.do(acknowledge_alert={"alert_id": "alert-1", "teacher_id": "kim"})
    ask(lesson)
    lesson.advance(6 * MINUTE_MS)
    for _ in range(3):
        ask(lesson)
    assert lesson.changes() == ["OPENED", "ACKNOWLEDGED", "PUSHED"]
    (alert,) = lesson.alerts()
    assert (alert.state, alert.acknowledged_by) == (OPEN, "")


def test_a_request_with_the_value_0_is_none() -> None:
    lesson = lesson_of()
    lesson.publish([("help", 0, lesson.now_ms)], classroom_id="5b")
    lesson.publish([("help", 0, 1)], timeline_id="log", sent_at_ms=1)
    assert lesson.alerts() == lesson.alerts(timeline_id="log") == []


def test_below_the_level_a_request_is_no_alert() -> None:
    lesson = lesson_of(HELP_LEVEL - 1)
    ask(lesson)
    assert requests(lesson) == []

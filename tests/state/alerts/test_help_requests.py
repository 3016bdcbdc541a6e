"""A student who asks for help gets an alert at once, and one that ends with a visit."""

from __future__ import annotations

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.lesson.v1 import lesson_pb2

from gaia_grpc.state.base.commands import HELP_LEVEL, LATER_REQUESTS_LEVEL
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


BY_KIM = {"alert_id": "alert-1", "teacher_id": "kim"}
VISIT = {"student_id": "ana", "teacher_id": "kim", "kind": "help"}
MUTES = [("acknowledge_alert", BY_KIM), ("snooze_alert", BY_KIM | {"duration_ms": 5 * MINUTE_MS})]
ENDS = [
    ("record_intervention", VISIT),
    ("record_intervention", VISIT | BY_KIM),
    ("resolve_alert", BY_KIM),
]


def waits(lesson: Lesson) -> bool:
    """Returns whether the newest alert is open and not muted."""
    alert = lesson.alerts()[0]
    return alert.state == OPEN and alert.muted_until_ms <= lesson.now_ms


@pytest.mark.parametrize("level", [LATER_REQUESTS_LEVEL - 1, LATER_REQUESTS_LEVEL])
@pytest.mark.parametrize(("command", "fields"), [*ENDS, MUTES[1]])
@pytest.mark.parametrize("until", ["before the first", "between", "at the last", "absent"])
def test_an_action_answers_only_the_requests_up_to_its_time(until, command, fields, level):
    lesson = lesson_of(level)
    lesson.advance(MINUTE_MS)
    times = {"absent": 0, "before the first": lesson.now_ms - 1, "between": lesson.now_ms + 5_000}
    ask(lesson, ago_ms=2_000)
    if until != "before the first":
        lesson.advance(10_000)
        times["at the last"] = lesson.now_ms
        ask(lesson)
    lesson.advance(10_000)
    lesson.do(**{command: fields | {"answers_until_ms": times[until]}})
    is_later = level == LATER_REQUESTS_LEVEL and until in ("before the first", "between")
    assert waits(lesson) == is_later
    check_restored(lesson.entries, len(lesson.entries) - 1)


@pytest.mark.parametrize(("command", "fields"), ENDS)
def test_a_later_request_that_arrives_after_the_note_opens_an_alert(command, fields):
    lesson = lesson_of(LATER_REQUESTS_LEVEL)
    ask(lesson)
    lesson.advance(MINUTE_MS)
    lesson.do(**{command: fields | {"answers_until_ms": lesson.now_ms - 10_000}})
    ask(lesson, ago_ms=11_000)
    assert not waits(lesson)
    ask(lesson, ago_ms=9_000)
    assert waits(lesson)


def test_a_visit_takes_back_its_acknowledgement_of_a_later_request():
    lesson = lesson_of(LATER_REQUESTS_LEVEL)
    lesson.advance(MINUTE_MS)
    until = {"answers_until_ms": lesson.now_ms - 1}
    ask(lesson)
    lesson.do(acknowledge_alert=BY_KIM)
    lesson.do(record_intervention=VISIT | until | {"teacher_id": "lee"})
    assert not waits(lesson)
    lesson.do(record_intervention=VISIT | until)
    assert waits(lesson)


@pytest.mark.parametrize("fields", [VISIT, VISIT | BY_KIM])
def test_the_record_counts_a_later_request_as_not_answered(fields):
    lesson = lesson_of(LATER_REQUESTS_LEVEL)
    lesson.do(put_classroom={"classroom_id": "5b", "teacher_ids": ["kim"], "student_ids": ["ana"]})
    for student in ("ana", "ben", "cy"):
        ask(lesson, metric_type="correct", student=student)
    ask(lesson)
    ask(lesson, app="typing")
    lesson.advance(10_000)
    ask(lesson)
    lesson.do(record_intervention=fields | {"answers_until_ms": lesson.now_ms - 5_000})
    request = lesson_pb2.ListLessonsRequest(classroom_id="5b")
    (record,) = lesson.ask(list_lessons=request).list_lessons.lessons
    ana = record.students[0]
    assert [bool(each.visit_ms) for each in ana.alerts] == [False, True]
    assert len(ana.visits) == 1


@pytest.mark.parametrize("level", [LATER_REQUESTS_LEVEL - 1, LATER_REQUESTS_LEVEL])
@pytest.mark.parametrize(("command", "fields"), MUTES)
def test_new_requests_end_a_mute_with_one_push(command, fields, level):
    lesson = lesson_of(level)
    ask(lesson)
    lesson.advance(MINUTE_MS)
    lesson.do(**{command: fields})
    ask(lesson, ago_ms=MINUTE_MS + 1_000)  # older than the one that the teacher saw
    assert not waits(lesson)
    for _ in range(20):
        lesson.advance(5_000)
        ask(lesson)
    ends_mute = level == LATER_REQUESTS_LEVEL
    assert waits(lesson) == ends_mute
    assert lesson.changes()[2:] == ["PUSHED"] * ends_mute
    check_restored(lesson.entries, 4)

"""A student who asks for help gets an alert at once, and one that ends with a visit."""

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.lesson.v1 import lesson_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL, HELP_LEVEL, LATER_REQUESTS_LEVEL
from gaia_grpc.state.detector.patterns import HELP_HOLDS_MS
from tests.state.access.school import with_class
from tests.state.metrics.lessons import ROOM, Lesson
from tests.state.snapshot_checks import check_restored

OPEN, RESOLVED = alert_pb2.ALERT_STATE_OPEN, alert_pb2.ALERT_STATE_RESOLVED
ACKNOWLEDGED, ESCALATED = alert_pb2.ALERT_STATE_ACKNOWLEDGED, alert_pb2.ALERT_STATE_ESCALATED
MINUTE_MS = 60_000


def lesson_of(*settings: tuple[str, str], level: int = FEATURE_LEVEL) -> Lesson:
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
    lesson = lesson_of(("alert.push_budget", "1"))
    lesson.errors(40, 30, 20, 10, 0, classroom_id="5b")
    for number in range(3):
        ask(lesson, student=f"pupil-{number}")
    assert [alert.pushed for alert in lesson.alerts()] == [True] * 4


@pytest.mark.slow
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
    lesson = lesson_of(level=HELP_LEVEL - 1)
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


@pytest.mark.slow
@pytest.mark.parametrize("level", [LATER_REQUESTS_LEVEL - 1, FEATURE_LEVEL])
@pytest.mark.parametrize(("command", "fields"), [*ENDS, MUTES[1]])
@pytest.mark.parametrize("until", ["before the first", "between", "at the last", "absent"])
def test_an_action_answers_only_the_requests_up_to_its_time(until, command, fields, level):
    lesson = lesson_of(level=level)
    lesson.advance(MINUTE_MS)
    times = {"absent": 0, "before the first": lesson.now_ms - 1, "between": lesson.now_ms + 5_000}
    ask(lesson, ago_ms=2_000)
    if until != "before the first":
        lesson.advance(10_000)
        times["at the last"] = lesson.now_ms
        ask(lesson)
    lesson.advance(10_000)
    lesson.do(**{command: fields | {"answers_until_ms": times[until]}})
    is_later = level >= LATER_REQUESTS_LEVEL and until in ("before the first", "between")
    assert waits(lesson) == is_later
    check_restored(lesson.entries, len(lesson.entries) - 1)


@pytest.mark.parametrize(("command", "fields"), ENDS)
def test_a_later_request_that_arrives_after_the_note_opens_an_alert(command, fields):
    lesson = lesson_of()
    ask(lesson)
    lesson.advance(MINUTE_MS)
    lesson.do(**{command: fields | {"answers_until_ms": lesson.now_ms - 10_000}})
    ask(lesson, ago_ms=11_000)
    assert not waits(lesson)
    ask(lesson, ago_ms=9_000)
    assert waits(lesson)


def test_a_visit_takes_back_its_acknowledgement_of_a_later_request():
    lesson = lesson_of()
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
    lesson = lesson_of()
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


@pytest.mark.parametrize("level", [LATER_REQUESTS_LEVEL - 1, FEATURE_LEVEL])
@pytest.mark.parametrize(("command", "fields"), MUTES)
def test_new_requests_end_a_mute_with_one_push(command, fields, level):
    lesson = lesson_of(level=level)
    ask(lesson)
    lesson.advance(MINUTE_MS)
    lesson.do(**{command: fields})
    ask(lesson, ago_ms=MINUTE_MS + 1_000)  # older than the one that the teacher saw
    assert not waits(lesson)
    for _ in range(20):
        lesson.advance(5_000)
        ask(lesson)
    ends_mute = level >= LATER_REQUESTS_LEVEL
    assert waits(lesson) == ends_mute
    assert lesson.changes()[2:] == ["PUSHED"] * ends_mute
    check_restored(lesson.entries, 5)


def test_a_visit_answers_the_earlier_request_in_one_app_and_not_the_later_in_another():
    for earlier, later in (("math", "typing"), ("typing", "math")):
        lesson = lesson_of()
        ask(lesson, app=later)
        ask(lesson, app=earlier)
        lesson.advance(10_000)
        ask(lesson, app=later)
        lesson.do(record_intervention=VISIT | {"answers_until_ms": lesson.now_ms - 5_000})
        states = {alert.app_name: alert.state for alert in lesson.alerts()}
        assert states == {earlier: RESOLVED, later: OPEN}


def test_a_visit_about_an_ended_request_leaves_a_later_one_open():
    lesson = lesson_of()
    ask(lesson)
    lesson.do(resolve_alert=BY_KIM)
    lesson.advance(10_000)
    ask(lesson)
    lesson.do(record_intervention=VISIT | BY_KIM | {"answers_until_ms": lesson.now_ms - 5_000})
    assert [(each.state, each.interventions) for each in lesson.alerts()] == [
        (OPEN, 0),
        (RESOLVED, 1),
    ]


def test_a_visit_answers_no_request_in_a_classroom_of_another_teacher():
    school = with_class()
    with school.caller("pat"):
        school.do(
            put_classroom={"classroom_id": "room-2", "teacher_ids": ["lee"], "student_ids": ["ana"]}
        )
        ask(school, classroom_id="room-2", app="typing")
        ask(school, classroom_id=ROOM)
    with school.caller("kim"):
        school.do(record_intervention=VISIT)
    with school.caller("pat"):
        states = {alert.classroom_id: alert.state for alert in school.alerts()}
    assert states == {"room-2": OPEN, ROOM: RESOLVED}


def test_a_visit_acknowledges_the_alert_of_a_pattern_beside_a_later_request():
    lesson = lesson_of()
    lesson.errors(2, 1, 0, classroom_id="5b")
    lesson.advance(10_000)
    ask(lesson)
    lesson.do(record_intervention=VISIT | BY_KIM | {"answers_until_ms": lesson.now_ms - 5_000})
    assert requests(lesson) == [("asked_for_help", OPEN), ("repeated_errors", ACKNOWLEDGED)]


def test_a_visit_that_names_a_later_request_leaves_it_as_it_is():
    lesson = lesson_of()
    ask(lesson)
    lesson.do(record_intervention=VISIT | BY_KIM | {"answers_until_ms": lesson.now_ms - 1})
    assert lesson.changes() == ["OPENED"]


@pytest.mark.parametrize(("command", "fields"), [*ENDS[1:], MUTES[1]])
def test_the_time_of_an_action_spares_no_alert_of_a_pattern(command, fields):
    lesson = lesson_of()
    lesson.errors(2, 1, 0, classroom_id="5b")
    lesson.do(**{command: fields | {"answers_until_ms": lesson.now_ms - MINUTE_MS}})
    assert not waits(lesson)


def test_the_time_of_an_action_does_not_shorten_the_cooldown_of_a_pattern():
    lesson = lesson_of()
    lesson.errors(2, 1, 0, classroom_id="5b")
    lesson.do(resolve_alert=BY_KIM | {"answers_until_ms": lesson.now_ms - 10 * MINUTE_MS})
    lesson.errors(0, classroom_id="5b")
    assert requests(lesson) == [("repeated_errors", RESOLVED)]


@pytest.mark.parametrize(("command", "fields"), ENDS)
def test_an_action_with_a_time_ahead_of_the_clock_answers_no_future_request(command, fields):
    lesson = lesson_of()
    ask(lesson)
    lesson.do(**{command: fields | {"answers_until_ms": lesson.now_ms + MINUTE_MS}})
    lesson.advance(1_000)
    ask(lesson)
    assert waits(lesson)


@pytest.mark.parametrize(("command", "fields"), ENDS)
@pytest.mark.parametrize(
    ("level", "has_time"), [(FEATURE_LEVEL, False), (LATER_REQUESTS_LEVEL - 1, True)]
)
def test_without_a_time_that_counts_an_action_answers_requests_on_their_way(
    level, has_time, command, fields
):
    lesson = lesson_of(level=level)
    ask(lesson)
    lesson.advance(MINUTE_MS)
    lesson.do(**{command: fields | {"answers_until_ms": (lesson.now_ms - 10_000) * has_time}})
    ask(lesson, ago_ms=1_000)
    assert requests(lesson) == [("asked_for_help", RESOLVED)]


def test_a_visit_in_a_replay_leaves_its_later_request_and_the_live_one():
    lesson = lesson_of()
    ask(lesson, timeline_id="replay")
    ask(lesson, ago_ms=9_000)
    visit = VISIT | BY_KIM | {"timeline_id": "replay"}
    lesson.do(record_intervention=visit | {"answers_until_ms": lesson.now_ms - 1})
    assert lesson.changes(timeline_id="replay") == lesson.changes() == ["OPENED"]
    lesson.do(record_intervention=visit)
    assert (lesson.alerts(timeline_id="replay")[0].state, waits(lesson)) == (RESOLVED, True)


@pytest.mark.parametrize(("command", "fields"), MUTES)
def test_a_copy_of_the_request_or_one_in_another_app_ends_no_mute(command, fields):
    lesson = lesson_of()
    ask(lesson)
    lesson.advance(1_000)
    lesson.do(**{command: fields})
    ask(lesson, ago_ms=1_000)
    ask(lesson, app="typing")
    assert lesson.alerts()[1].muted_until_ms == lesson.now_ms + 5 * MINUTE_MS


@pytest.mark.parametrize(("command", "fields"), MUTES)
def test_a_request_that_ends_a_mute_is_escalated_two_minutes_later(command, fields):
    lesson = lesson_of()
    ask(lesson)
    lesson.do(**{command: fields})
    lesson.advance(3 * MINUTE_MS)
    ask(lesson)
    (alert,) = lesson.alerts()
    assert (alert.acknowledged_by, alert.muted_until_ms) == ("", lesson.now_ms - 5_000)
    lesson.advance(2 * MINUTE_MS - 5_001)
    assert lesson.changes()[2:] == ["PUSHED"]
    lesson.advance(5 * MINUTE_MS)
    assert lesson.changes()[2:] == ["PUSHED", "ESCALATED"]


def test_a_request_that_ends_a_snooze_leaves_an_escalated_alert_with_its_second_teacher():
    lesson = lesson_of()
    ask(lesson)
    lesson.advance(3 * MINUTE_MS)
    lesson.do(snooze_alert=MUTES[1][1])
    ask(lesson)
    lesson.advance(10 * MINUTE_MS)
    assert lesson.changes() == ["OPENED", "ESCALATED", "SNOOZED", "PUSHED"]


def test_a_request_after_a_mute_does_not_move_its_end():
    lesson = lesson_of()
    ask(lesson)
    end_ms = lesson.do(acknowledge_alert=BY_KIM).alert.muted_until_ms
    lesson.advance(end_ms - lesson.now_ms)
    ask(lesson)
    (alert,) = lesson.alerts()
    assert (alert.state, alert.muted_until_ms) == (OPEN, end_ms)


def test_a_mute_at_the_start_of_a_replay_ends_at_no_negative_time():
    lesson = lesson_of()
    lesson.publish([("help", 1, 1_000)], timeline_id="replay", sent_at_ms=1_000)
    lesson.do(acknowledge_alert=BY_KIM)
    lesson.publish([("help", 1, 2_000)], timeline_id="replay", sent_at_ms=2_000)
    (alert,) = lesson.alerts(timeline_id="replay")
    assert (alert.state, alert.muted_until_ms) == (OPEN, 0)

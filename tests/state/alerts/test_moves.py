"""An open alert follows its student to another classroom."""

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL, MOVES_LEVEL
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import check_restored

FIVE = (40, 30, 20, 10, 0)
OPEN, RESOLVED = alert_pb2.ALERT_STATE_OPEN, alert_pb2.ALERT_STATE_RESOLVED


def two_rooms(level: int = FEATURE_LEVEL) -> Lesson:
    """Kim teaches 5b, where ana struggles, and lee teaches 6a."""
    lesson = Lesson(("detector.min_decisions", "1000"), level=level)
    lesson.do(put_classroom={"classroom_id": "5b", "teacher_ids": ["kim"]})
    lesson.do(put_classroom={"classroom_id": "6a", "teacher_ids": ["lee"]})
    lesson.errors(*FIVE, classroom_id="5b")
    return lesson


def test_the_alert_opens_in_the_new_classroom_and_closes_in_the_old_one() -> None:
    lesson = two_rooms()
    lesson.do(acknowledge_alert={"alert_id": "alert-1", "teacher_id": "kim"})
    lesson.advance(1_000)
    lesson.publish([("keypress", 1, lesson.now_ms)], classroom_id="6a")
    (here,) = lesson.alerts(teacher_id="lee")
    assert (here.classroom_id, here.teacher_id, here.state) == ("6a", "lee", OPEN)
    assert (here.acknowledged_by, here.muted_until_ms, here.pushed) == ("", 0, True)
    (there,) = lesson.alerts(teacher_id="kim")
    assert (there.classroom_id, there.state) == ("5b", RESOLVED)
    assert there.resolution_note == "the student is in 6a now"
    same = ("pattern", "severity", "explanation", "detected_at_ms", "student_id", "app_name")
    assert [getattr(here, name) for name in same] == [getattr(there, name) for name in same]
    assert lesson.changes(classroom_id="5b") == ["OPENED", "ACKNOWLEDGED", "RESOLVED"]
    assert lesson.changes(classroom_id="6a") == ["OPENED"]
    for begin_at in range(1, len(lesson.entries)):
        check_restored(lesson.entries, begin_at)


def test_a_snooze_stays_in_the_old_classroom() -> None:
    lesson = two_rooms()
    lesson.do(snooze_alert={"alert_id": "alert-1", "teacher_id": "kim", "duration_ms": 300_000})
    lesson.advance(1_000)
    lesson.publish([("keypress", 1, lesson.now_ms)], classroom_id="6a")
    (here,) = lesson.alerts(teacher_id="lee")
    assert (here.muted_until_ms, here.snoozed) == (0, False)


def test_the_episode_goes_on_and_ends_at_its_time() -> None:
    left, stayed = two_rooms(), two_rooms()
    for lesson, room in ((left, "6a"), (stayed, "5b")):
        lesson.advance(30_000)
        lesson.publish([("keypress", 1, lesson.now_ms)], classroom_id=room)
        lesson.advance(300_000)
    assert left.alerts()[0].resolved_at_ms == stayed.alerts()[0].resolved_at_ms > 0


def test_each_kind_of_alert_moves_once() -> None:
    lesson = two_rooms()
    lesson.publish([("pause", 45, lesson.now_ms)], classroom_id="5b")
    before = {alert.pattern: alert.severity for alert in lesson.alerts(classroom_id="5b")}
    assert len(before) == 2
    for _ in range(3):
        lesson.publish([("keypress", 1, lesson.now_ms)], classroom_id="6a")
    after = {alert.pattern: alert.severity for alert in lesson.alerts(classroom_id="6a")}
    assert after == before
    assert lesson.changes(classroom_id="6a") == ["OPENED", "OPENED"]


def test_the_quiet_time_after_an_alert_ends_with_the_classroom() -> None:
    lesson = two_rooms()
    lesson.do(resolve_alert={"alert_id": "alert-1", "teacher_id": "kim"})
    lesson.errors(0, classroom_id="5b")
    assert len(lesson.alerts()) == 1
    lesson.errors(0, classroom_id="6a")
    assert [alert.teacher_id for alert in lesson.alerts()] == ["lee", "kim"]


def test_a_batch_without_a_classroom_moves_nothing() -> None:
    lesson = two_rooms()
    lesson.errors(0, classroom_id="")
    assert [alert.classroom_id for alert in lesson.alerts()] == ["5b"]


def test_below_the_level_the_alert_stays() -> None:
    lesson = two_rooms(MOVES_LEVEL - 1)
    lesson.errors(0, classroom_id="6a")
    assert [(alert.classroom_id, alert.state) for alert in lesson.alerts()] == [("5b", OPEN)]
    lesson.do(raise_feature_level={"level": MOVES_LEVEL})
    lesson.errors(0, classroom_id="5b")
    assert [alert.classroom_id for alert in lesson.alerts() if alert.state == OPEN] == ["5b"]

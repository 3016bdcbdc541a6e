"""Alerts for operators: session failed, task dead-lettered, peer lost, certificate expires."""

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import command_pb2

from gaia_grpc.state.alerts import operational as operational_alerts
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import check_restored

OPERATIONAL = alert_pb2.ALERT_KIND_OPERATIONAL
RESOLVED = alert_pb2.ALERT_STATE_RESOLVED
DAY_MS = 24 * 3600 * 1000


def troubles(lesson: Lesson) -> list[alert_pb2.Alert]:
    return lesson.alerts(kind=OPERATIONAL)


def dead_letter(lesson: Lesson, task_type: str, count: int) -> None:
    for _ in range(count):
        lesson.enqueue(task_type, delay_ms=500, deadline_ms=1_000)
    lesson.advance(1_000)


def test_the_alert_of_a_lost_peer_names_its_disk_too_from_level_29():
    texts = []
    for level in (28, 29):
        lesson = Lesson(level=level)
        lesson.do(report_peer={"node_id": "n2", "lost": True})
        texts += [each.explanation for each in lesson.alerts(kind="ALERT_KIND_OPERATIONAL")]
    assert texts == [
        "the member n2 does not answer the leader",
        "the member n2 does not respond, or stores nothing; see `gaia doctor`",
    ]


def test_the_alert_of_a_lost_peer_keeps_its_text_when_it_ends():
    lesson = Lesson()
    for lost in (True, False):
        lesson.do(report_peer={"node_id": "n2", "lost": lost})
    opened, ended = lesson.events(kind=OPERATIONAL).events
    assert ended.alert.explanation == opened.alert.explanation


def test_a_failed_session_is_an_alert_until_it_registers_again() -> None:
    lesson = Lesson()
    lesson.register("w1")
    lesson.advance(15_000)
    lesson.advance(15_000)
    (alert,) = troubles(lesson)
    assert (alert.pattern, alert.subject, alert.severity) == (
        "session_failed", "w1", alert_pb2.SEVERITY_MEDIUM,
    )  # fmt: skip
    assert (alert.student_id, alert.classroom_id, alert.kind) == ("", "", OPERATIONAL)
    assert lesson.alerts() == []
    assert lesson.events().events == []
    lesson.register("w1")
    assert troubles(lesson)[0].state == RESOLVED
    assert lesson.changes(kind=OPERATIONAL) == ["OPENED", "RESOLVED"]


def test_a_session_that_is_forgotten_or_leaves_leaves_no_open_alert() -> None:
    lesson = Lesson(("session.retention", "60s"))
    lesson.register("w1")
    left = lesson.register("w2")
    lesson.do(deregister_session={"session_id": left})
    for _ in range(8):
        lesson.advance(15_000)
    assert [each.subject for each in troubles(lesson)] == ["w1"]
    assert troubles(lesson)[0].state == RESOLVED


def test_dead_letters_are_counted_by_type_in_one_alert_with_few_events() -> None:
    lesson = Lesson()
    dead_letter(lesson, "grade", 30)
    dead_letter(lesson, "tutor", 1)
    for _ in range(20):
        lesson.advance(1_000)
    tutor, grade = troubles(lesson)
    assert (grade.pattern, grade.subject, grade.occurrences) == ("task_dead_lettered", "grade", 30)
    assert grade.explanation == "30 task(s) of the type grade failed for good"
    assert (tutor.subject, tutor.occurrences) == ("tutor", 1)
    assert lesson.changes(kind=OPERATIONAL) == ["OPENED", "OPENED", "RECURRED"]
    lesson.advance(600_000)
    assert {each.state for each in troubles(lesson)} == {RESOLVED}
    dead_letter(lesson, "grade", 1)
    assert troubles(lesson)[0].occurrences == 1


def test_dead_letters_of_a_cascade_count_too() -> None:
    lesson = Lesson()
    first = lesson.enqueue("grade")
    for _ in range(5):
        lesson.enqueue("report", depends_on=[first])
    lesson.do(cancel_task={"task_id": first})
    lesson.advance(10_000)
    (alert,) = troubles(lesson)
    assert (alert.subject, alert.occurrences) == ("report", 5)


def test_a_lost_member_is_told_once_until_it_is_back() -> None:
    lesson = Lesson()
    for _ in range(3):
        lesson.do(report_peer={"node_id": "n2", "lost": True})
    (alert,) = troubles(lesson)
    assert (alert.pattern, alert.subject, alert.severity, alert.occurrences) == (
        "peer_lost", "n2", alert_pb2.SEVERITY_HIGH, 1,
    )  # fmt: skip
    lesson.do(report_peer={"node_id": "n3", "lost": False})
    lesson.do(report_peer={"node_id": "n2", "lost": False})
    assert troubles(lesson)[0].state == RESOLVED
    assert lesson.changes(kind=OPERATIONAL) == ["OPENED", "RESOLVED"]
    assert lesson.refuse(report_peer={"lost": True}).field == "node_id"


def test_a_certificate_is_one_alert_whose_severity_follows_the_reports() -> None:
    lesson = Lesson()

    def report(severity: int) -> None:
        lesson.do(report_certificate={"node_id": "n1", "severity": severity})

    report(0)  # a peer whose certificates are fine
    assert troubles(lesson) == []
    for severity in (medium := alert_pb2.SEVERITY_MEDIUM, medium, alert_pb2.SEVERITY_HIGH):
        report(severity)
        lesson.advance(DAY_MS)
    (alert,) = troubles(lesson)
    assert (alert.pattern, alert.subject, alert.severity, alert.occurrences) == (
        "certificate_expires", "n1", alert_pb2.SEVERITY_HIGH, 1,
    )  # fmt: skip
    begin_at = len(lesson.entries)
    report(medium)
    report(0)
    check_restored(lesson.entries, begin_at)
    assert lesson.changes(kind=OPERATIONAL) == [
        "OPENED", "SEVERITY_RAISED", "SEVERITY_LOWERED", "RESOLVED",
    ]  # fmt: skip
    assert lesson.refuse(report_certificate={"severity": medium}).field == "node_id"


def test_the_alert_of_a_certificate_ends_when_its_peer_reports_no_more() -> None:
    lesson = Lesson()
    report = {"node_id": "n1", "severity": alert_pb2.SEVERITY_MEDIUM}
    lesson.do(report_certificate=report)
    lesson.advance(DAY_MS)
    lesson.do(report_certificate=report)
    begin_at = len(lesson.entries)
    lesson.advance(2 * DAY_MS - 1)
    assert troubles(lesson)[0].state == alert_pb2.ALERT_STATE_OPEN
    lesson.advance(1)
    assert troubles(lesson)[0].state == RESOLVED
    check_restored(lesson.entries, begin_at)


def test_below_level_11_a_report_about_a_certificate_is_refused() -> None:
    lesson = Lesson(level=10)
    report = {"node_id": "n1", "severity": alert_pb2.SEVERITY_MEDIUM}
    assert lesson.refuse(report_certificate=report).reason == "FEATURE_LEVEL"


def test_an_operator_acknowledges_snoozes_and_resolves() -> None:
    lesson = Lesson()
    dead_letter(lesson, "grade", 1)
    lesson.do(acknowledge_alert={"alert_id": "alert-1", "teacher_id": "op"})
    lesson.do(snooze_alert={"alert_id": "alert-1", "teacher_id": "op", "duration_ms": 1_000})
    lesson.do(resolve_alert={"alert_id": "alert-1", "teacher_id": "op", "note": "fixed"})
    assert lesson.changes(kind=OPERATIONAL) == ["OPENED", "ACKNOWLEDGED", "SNOOZED", "RESOLVED"]
    assert troubles(lesson)[0].resolution_note == "fixed"
    lesson.advance(1_000_000)
    assert len(lesson.changes(kind=OPERATIONAL)) == 4


def test_beyond_many_the_rest_shares_one_alert(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(operational_alerts, "MOST_OPEN", 2)
    lesson = Lesson()
    for task_type in ("a", "b", "c", "d"):
        dead_letter(lesson, task_type, 1)
    lesson.advance(10_000)
    assert [(each.subject, each.occurrences) for each in troubles(lesson)] == [
        ("*", 2), ("b", 1), ("a", 1),
    ]  # fmt: skip


def test_below_level_3_nothing_of_it_happens() -> None:
    lesson = Lesson(level=2)
    lesson.register("w1")
    lesson.advance(30_000)
    lesson.advance(30_000)
    assert troubles(lesson) == []
    for name in ("snooze_alert", "record_intervention"):
        refusal = lesson.refuse(**{name: {}})
        assert refusal == command_pb2.Refusal(
            kind=command_pb2.REFUSAL_KIND_UNIMPLEMENTED,
            reason="UNIMPLEMENTED",
            message=f"{name} is not served yet",
        )
    assert lesson.refuse(report_peer={"node_id": "n2"}).reason == "FEATURE_LEVEL"


def test_a_restored_machine_goes_on_counting() -> None:
    lesson = Lesson(("session.retention", "60s"))
    lesson.register("w1")
    lesson.do(report_peer={"node_id": "n2", "lost": True})
    for _ in range(4):
        dead_letter(lesson, "grade", 3)
    begin_at = len(lesson.entries)
    for _ in range(8):
        lesson.advance(15_000)
        dead_letter(lesson, "grade", 2)
    lesson.advance(700_000)
    check_restored(lesson.entries, begin_at)

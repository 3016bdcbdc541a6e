"""Who hears of an alert that lists a student, and of one that no longer does."""

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts import model
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.state.alerts.answering import (
    CRITICAL,
    HIGH,
    LOW,
    MEDIUM,
    NO_PATTERNS,
    NO_RISK,
    ONE_LISTING_LEVEL,
    act,
    answer,
    change_setting,
    events,
    known_app,
    no_need,
    pushes,
    send_at_once,
    severity,
    standing,
    wait,
)
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import check_frozen, restored, whole


@pytest.mark.parametrize(("gap_ms", "wanted"), [(59_999, [HIGH]), (60_000, [HIGH, CRITICAL])])
def test_a_higher_severity_is_pushed_a_minute_after_the_last_push(gap_ms, wanted):
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxxx")
    lesson.advance(gap_ms)
    lesson.errors(*[0] * 5)
    assert (severity(lesson), pushes(lesson)) == (CRITICAL, wanted)


def test_in_an_app_without_right_answers_a_higher_severity_is_pushed_at_once():
    lesson = Lesson(*NO_RISK)
    answer(lesson, "x" * 8)
    assert pushes(lesson) == [HIGH, CRITICAL]


def test_the_time_until_the_next_push_counts_from_the_last_one():
    lesson = known_app(*NO_RISK, ("alert.push_again_after", "10m"))
    pushed = []
    for _ in range(5):
        send_at_once(lesson, "xxxxx" + "o" * 9)
        pushed.append(lesson.alerts()[0].pushed)
        lesson.advance(400_000)
    assert (pushed, len(lesson.alerts())) == ([True, False, True, False, True], 5)


def test_a_push_that_came_too_soon_needs_no_further_batch():
    lesson = known_app(*NO_RISK, *NO_PATTERNS, ("alert.push_again_after", "2m"))
    answer(lesson, "xxxxx")
    no_need(lesson)
    answer(lesson, "xxxxx")
    wait(lesson, 110)
    assert pushes(lesson) == [HIGH]
    before = len(lesson.entries)
    wait(lesson, 15)
    assert pushes(lesson) == [HIGH, HIGH]
    check_frozen(lesson.entries, before, lambda: 0)


def test_at_level_29_an_alert_that_came_too_soon_for_a_push_gets_one_after_a_later_batch():
    limits = ("alert.push_again_after", "2m"), ("alert.exit_after", "0ms")
    lesson = known_app(*NO_RISK, *limits, level=ONE_LISTING_LEVEL)
    answer(lesson, "xxxxx")
    no_need(lesson)
    answer(lesson, "xxxxx")
    wait(lesson, 110)
    assert pushes(lesson) == [HIGH]
    answer(lesson, "o", every_s=6, student="ben")
    before = len(lesson.entries)
    wait(lesson, 150)
    assert pushes(lesson) == [HIGH, HIGH]
    check_frozen(lesson.entries, before, lambda: 0)


def test_an_acknowledged_alert_gets_no_later_push():
    short = ("alert.push_again_after", "2m"), ("alert.acknowledged_mute", "10s")
    lesson = known_app(*NO_RISK, *short)
    answer(lesson, "xxxxx")
    no_need(lesson)
    answer(lesson, "xxxxx")
    act(lesson, "acknowledge_alert", *standing(lesson))
    answer(lesson, "xx", every_s=75)
    assert (severity(lesson), pushes(lesson)) == (HIGH, [HIGH])


def test_a_medium_alert_is_pushed_once_when_its_risk_has_become_high():
    lesson = known_app(
        *NO_PATTERNS,
        ("alert.excessive_errors", "99"),
        ("detector.medium_after", "1h"),
        ("alert.push_again_after", "0ms"),
    )
    answer(lesson, "xh" * 5, every_s=8)
    assert (severity(lesson), pushes(lesson)) == (MEDIUM, [])
    answer(lesson, "xh" * 4, every_s=8)
    assert (severity(lesson), pushes(lesson)) == (MEDIUM, [MEDIUM])


def test_a_run_with_a_high_risk_is_pushed_once_the_app_is_known(monkeypatch):
    monkeypatch.setattr(model, "PRIOR_OUTCOMES", 0)
    lesson = known_app()
    send_at_once(lesson, "xh" * 10)
    assert standing(lesson)[0].confidence > 0.2
    assert pushes(lesson) == [HIGH]


def test_without_the_rule_a_high_risk_is_pushed_again_within_the_hour():
    slow = [(f"detector.{name}_after", "1h") for name in ("medium", "high", "critical")]
    lesson = known_app(*slow, ("alert.weigh_answers", "off"))
    answer(lesson, "xxxxx")
    lesson.advance(600_000)
    send_at_once(lesson, "xxxxx" + "h" * 30)
    assert standing(lesson)[0].confidence > 0.3
    assert pushes(lesson) == [HIGH, HIGH]


def test_a_request_for_help_is_pushed_at_any_risk_and_uses_up_no_push(monkeypatch):
    monkeypatch.setattr(model, "PRIOR_OUTCOMES", 0)
    lesson = known_app(*NO_RISK)
    answer(lesson, "o" * 9 + "?")
    assert standing(lesson)[0].confidence < 0.2
    monkeypatch.undo()
    answer(lesson, "xxxxx")
    assert [(each.pattern, each.pushed) for each in standing(lesson)] == [
        ("excessive_errors", True),
        ("asked_for_help", True),
    ]


def test_a_request_for_help_is_pushed_right_after_another_push():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxxx?")
    assert pushes(lesson) == [HIGH, HIGH]


def test_a_push_that_waits_stays_when_the_alert_falls_and_still_lists():
    lesson = known_app(*NO_RISK, ("alert.push_budget", "1"), *NO_PATTERNS)
    for student in ("cem", "ana"):
        answer(lesson, "xxxxx", student=student)
    answer(lesson, "o")
    wait(lesson, 20)
    assert (severity(lesson), pushes(lesson, student_id="ana")) == (MEDIUM, [])
    wait(lesson, 40)
    assert pushes(lesson, student_id="ana") == [MEDIUM]


def test_a_push_that_waits_outlasts_a_new_risk():
    lesson = known_app(*NO_RISK, ("alert.push_budget", "1"))
    for student in ("cem", "ana"):
        answer(lesson, "xxxxx", student=student)
    answer(lesson, "h" * 9)
    wait(lesson, 60)
    assert lesson.changes(student_id="ana")[-2:] == ["UPDATED", "PUSHED"]


@pytest.mark.parametrize(("level", "count"), [(ONE_LISTING_LEVEL, 2), (FEATURE_LEVEL, 1)])
def test_the_time_until_the_next_push_counts_from_the_sending_from_level_30_on(level, count):
    limits = ("alert.push_budget", "1"), ("alert.push_again_after", "30s")
    lesson = known_app(*NO_RISK, *NO_PATTERNS, *limits, level=level)
    for student in ("cem", "ana"):
        answer(lesson, "xxxxx", student=student)
    answer(lesson, "o", every_s=35, student="ben")
    wait(lesson, 5)
    assert pushes(lesson, student_id="ana") == []
    change_setting(lesson, "alert.push_budget", "9")
    wait(lesson, 5)
    no_need(lesson)
    answer(lesson, "xxxxx")
    assert pushes(lesson, student_id="ana") == [HIGH] * count


def test_a_push_that_waits_comes_at_the_end_of_a_snooze():
    lesson = known_app(*NO_RISK, ("alert.push_budget", "1"))
    for student in ("cem", "ana"):
        answer(lesson, "xxxxx", student=student)
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=90_000)
    wait(lesson, 85)
    assert pushes(lesson, student_id="ana") == []
    wait(lesson, 5)
    assert pushes(lesson, student_id="ana") == [HIGH]


def test_an_alert_that_has_fallen_to_medium_is_escalated():
    lesson = known_app(*NO_RISK, *NO_PATTERNS)
    answer(lesson, "xxxxxo")
    wait(lesson, 120)
    (alert,) = standing(lesson)
    assert (alert.severity, alert.state) == (MEDIUM, alert_pb2.ALERT_STATE_ESCALATED)


@pytest.mark.parametrize(
    ("before", "after", "wanted"), [("", "", 2), ("o" * 20, "", 1), ("", "o" * 20, 1)]
)
def test_a_snoozed_alert_comes_back_only_if_it_lists_the_student(before, after, wanted):
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxxx" + before)
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=30_000)
    answer(lesson, after)
    wait(lesson, 35)
    assert standing(lesson)
    assert len(pushes(lesson)) == wanted


# --- subscribers with a least severity


@pytest.mark.parametrize(("level", "last"), [(ONE_LISTING_LEVEL, LOW), (FEATURE_LEVEL, HIGH)])
def test_a_subscriber_gets_each_fall_of_an_alert_that_had_its_severity(level, last):
    lesson = known_app(*NO_RISK, *NO_PATTERNS, level=level)
    answer(lesson, "p" + "x" * 5 + "o")
    wait(lesson, 15)
    answer(lesson, "oooo")
    wait(lesson, 200)
    found = [(each.change, each.alert.severity) for each in events(lesson, min_severity=HIGH)]
    lowered = alert_pb2.ALERT_CHANGE_SEVERITY_LOWERED
    assert found[-3:] == [
        (lowered, MEDIUM),
        (lowered, LOW),
        (alert_pb2.ALERT_CHANGE_RESOLVED, last),
    ]


def test_a_subscriber_gets_nothing_of_a_later_low_alert_of_the_same_student():
    lesson = known_app(*NO_RISK, ("alert.cooldown", "0ms"))
    for marks in ("xxxxx" + "o" * 20, "xoxox"):
        answer(lesson, marks)
        wait(lesson, 130)
    assert [bool(each.resolved_at_ms) for each in lesson.alerts()] == [True, True]
    assert {each.alert.alert_id for each in events(lesson, min_severity=MEDIUM)} == {"alert-1"}


def test_a_restored_peer_tells_a_subscriber_of_a_fall_too():
    lesson = known_app()
    answer(lesson, "xxxxx" + "o" * 20)
    lesson.machine = restored(whole(lesson.machine))
    assert lesson.changes(min_severity=HIGH)[-1] == "SEVERITY_LOWERED"

"""A student has one mute and one limit of pushes, whichever of her alerts is open."""

import pytest

from tests.state.alerts.answering import (
    CRITICAL,
    HIGH,
    NO_PATTERNS,
    NO_RISK,
    ONE_LISTING_LEVEL,
    act,
    answer,
    events,
    known_app,
    no_need,
    pushes,
    standing,
    wait,
)
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_frozen, restored, whole

MUTE_MS = 300_000
VISIT = ("record_intervention", {"student_id": "ana", "kind": "help"})
ACTIONS = [("acknowledge_alert", {}), ("snooze_alert", {"duration_ms": MUTE_MS}), VISIT]


def two_apps(*settings, **level):
    return known_app(*NO_RISK, *settings, apps=("reading", "math"), **level)


def mutes(lesson, **place):
    return [each.muted_until_ms for each in standing(lesson, **place)]


@pytest.mark.parametrize(("command", "fields"), ACTIONS)
def test_an_action_on_one_alert_mutes_the_students_others_but_not_her_request(command, fields):
    lesson = two_apps()
    answer(lesson, "xxx", student="cem")
    answer(lesson, "xxx", app="math")
    answer(lesson, "xxx")
    if command == VISIT[0]:
        fields = {**fields, "answers_until_ms": lesson.now_ms}  # or it would close the request
    answer(lesson, "?", app="math")
    act(lesson, command, *standing(lesson), **fields)
    assert mutes(lesson, app="math") == [0, lesson.now_ms + MUTE_MS]
    assert mutes(lesson, student="cem") == [0]


@pytest.mark.parametrize(("command", "fields"), ACTIONS[1:])
def test_the_mute_outlasts_its_alert_and_a_restart(command, fields):
    lesson = two_apps(("alert.push_again_after", "0ms"), *NO_PATTERNS)
    answer(lesson, "xxxxx")
    before = len(lesson.entries)
    act(lesson, command, *standing(lesson), **fields)
    until_ms = lesson.now_ms + MUTE_MS
    answer(lesson, "o" * 30)
    assert standing(lesson) == []
    check_frozen(lesson.entries, before, lambda: 0)
    lesson.machine = restored(whole(lesson.machine))
    answer(lesson, "xxxxx", app="math")
    assert (mutes(lesson, app="math"), pushes(lesson)) == ([until_ms], [HIGH])
    wait(lesson, 270)
    assert pushes(lesson) == [HIGH, HIGH]


def test_an_acknowledgement_mutes_no_alert_after_the_last_one_has_ended():
    lesson = two_apps(*NO_PATTERNS)
    answer(lesson, "xxxxx")
    act(lesson, "acknowledge_alert", *standing(lesson))
    answer(lesson, "o" * 30 + "xxxxx")
    assert (mutes(lesson), len(lesson.alerts())) == ([0], 2)


@pytest.mark.parametrize(("after_ms", "is_muted"), [(300_000, True), (300_001, False)])
def test_a_visit_mutes_if_its_alert_ended_while_the_teacher_was_on_the_way(after_ms, is_muted):
    lesson = two_apps(*NO_PATTERNS)
    answer(lesson, "xxxxx" + "o" * 30)
    (ended,) = lesson.alerts()
    lesson.advance(ended.resolved_at_ms + after_ms - lesson.now_ms)
    act(lesson, VISIT[0], ended, **VISIT[1])
    until_ms = lesson.now_ms + MUTE_MS if is_muted else 0
    answer(lesson, "xxxxx")
    assert mutes(lesson) == [until_ms]


def test_a_mute_that_is_over_is_not_given_to_a_new_alert():
    lesson = two_apps(("alert.acknowledged_mute", "3s"))
    answer(lesson, "xxx")
    act(lesson, "acknowledge_alert", *standing(lesson))
    answer(lesson, "xxx", app="math")
    assert mutes(lesson, app="math") == [0]


def test_a_shorter_snooze_replaces_the_mute_of_all_alerts():
    lesson = two_apps()
    answer(lesson, "xxx", app="math")
    answer(lesson, "xxx")
    for duration_ms in (MUTE_MS, 1):
        act(lesson, "snooze_alert", *standing(lesson), duration_ms=duration_ms)
    assert mutes(lesson, app="math") == [lesson.now_ms + 1]
    answer(lesson, "xxx", app="music")
    assert mutes(lesson, app="music") == [0]


def test_all_alerts_of_a_student_say_whether_the_last_action_was_a_snooze():
    lesson = two_apps()
    answer(lesson, "xxx", app="math")
    answer(lesson, "xxx")
    for snoozes in (False, True, False, True):
        action = (
            ("snooze_alert", {"duration_ms": MUTE_MS}) if snoozes else ("acknowledge_alert", {})
        )
        act(lesson, action[0], *standing(lesson), **action[1])
        assert [each.snoozed for each in lesson.alerts()] == [snoozes] * 2


def test_actions_on_each_alert_in_turn_cause_no_further_events():
    lesson = two_apps()
    answer(lesson, "xxx", app="math")
    answer(lesson, "xxx")
    for alert in lesson.alerts():
        act(lesson, "acknowledge_alert", alert)
        lesson.advance(200)
    assert lesson.changes()[2:] == ["ACKNOWLEDGED", "SNOOZED", "ACKNOWLEDGED"]


@pytest.mark.parametrize("keeps_one", [False, True])
def test_closing_the_last_alert_ends_the_mute(keeps_one):
    lesson = two_apps()
    answer(lesson, "xxx" * keeps_one, app="math")
    answer(lesson, "xxx")
    act(lesson, VISIT[0], *standing(lesson), **VISIT[1])
    until_ms = lesson.now_ms + MUTE_MS
    no_need(lesson)
    answer(lesson, "xxxxx")
    assert mutes(lesson) == [until_ms if keeps_one else 0]


def test_the_mute_of_a_request_for_help_is_its_own():
    lesson = two_apps()
    answer(lesson, "?")
    act(lesson, "acknowledge_alert", *standing(lesson))
    answer(lesson, "xxx", app="math")
    assert mutes(lesson, app="math") == [0]
    act(lesson, "acknowledge_alert", *standing(lesson, app="math"))
    answer(lesson, "?", app="math")
    assert (mutes(lesson, app="math")[0], pushes(lesson)) == (0, [HIGH, HIGH])


@pytest.mark.parametrize("app", ["reading", "math"])
def test_another_classroom_has_neither_the_mute_nor_the_limit(app):
    lesson = two_apps(*NO_PATTERNS)
    answer(lesson, "xxxxx")
    act(lesson, VISIT[0], *standing(lesson), **VISIT[1])
    answer(lesson, "xxxxx", app=app, classroom_id="6a")
    assert (mutes(lesson, app=app), pushes(lesson, classroom_id="6a")) == ([0], [HIGH])


def test_a_second_app_is_pushed_only_for_a_higher_severity():
    lesson = two_apps()
    answer(lesson, "xxxxx")
    wait(lesson, 60)
    answer(lesson, "xxxxx", app="math")
    answer(lesson, "xxxxx", student="cem")
    assert (pushes(lesson, student_id="ana"), pushes(lesson, student_id="cem")) == ([HIGH], [HIGH])
    answer(lesson, "xxx", app="math")
    assert pushes(lesson, student_id="ana") == [HIGH, CRITICAL]


@pytest.mark.parametrize("order", [list, reversed])
def test_the_end_of_a_snooze_pushes_only_the_most_severe_alert(order):
    lesson = two_apps(("alert.push_again_after", "0ms"))
    answer(lesson, "xxxxx")
    answer(lesson, "x" * 8, app="math")
    before = len(pushes(lesson))
    for alert in order(lesson.alerts()):
        act(lesson, "snooze_alert", alert, duration_ms=10_000)
        lesson.advance(200)
    wait(lesson, 15)
    assert pushes(lesson)[before:] == [CRITICAL]


def test_a_push_that_waits_for_the_budget_also_waits_for_the_mute():
    lesson = two_apps(("alert.push_budget", "1"), ("alert.acknowledged_mute", "90s"))
    answer(lesson, "xxxxx", student="cem")
    answer(lesson, "xxxxx")
    answer(lesson, "xxx", app="math")
    act(lesson, "acknowledge_alert", *standing(lesson, app="math"))
    wait(lesson, 85)
    assert pushes(lesson, student_id="ana") == []
    wait(lesson, 5)
    assert pushes(lesson, student_id="ana") == [HIGH]


def test_a_push_that_was_never_sent_does_not_count():
    lesson = two_apps(("alert.acknowledged_mute", "60s"))
    answer(lesson, "xxx")
    act(lesson, VISIT[0], *standing(lesson), **VISIT[1])
    answer(lesson, "xx" + "o" * 30)
    wait(lesson, 400)
    assert pushes(lesson) == []
    answer(lesson, "xxxxx")
    assert pushes(lesson) == [HIGH]


@pytest.mark.parametrize(("marks", "wanted"), [("xxxxx", [HIGH]), ("x" * 8, [CRITICAL])])
def test_a_push_that_waits_counts_for_her_other_alerts(marks, wanted):
    lesson = two_apps(("alert.push_budget", "1"), ("alert.acknowledge_timeout", "0ms"))
    answer(lesson, "xxxxx", student="cem")
    answer(lesson, "xxxxx")
    answer(lesson, marks, app="math")
    wait(lesson, 250)
    assert pushes(lesson, student_id="ana") == wanted


def end_lesson(lesson):
    assert lesson.do(end_lesson={"classroom_id": ROOM}).lesson_end.ended


def note_visit_after_the_end(lesson):
    end_lesson(lesson)
    wait(lesson, 200)
    act(lesson, VISIT[0], *lesson.alerts(), **VISIT[1])


@pytest.mark.parametrize("end", [end_lesson, note_visit_after_the_end, lambda it: wait(it, 660)])
def test_the_next_lesson_has_neither_the_mute_nor_the_limit(end):
    lesson = two_apps(*NO_PATTERNS)
    answer(lesson, "xxxxx")
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=3_600_000)
    answer(lesson, "o" * 30)
    before = len(lesson.entries)
    end(lesson)
    answer(lesson, "xxxxx", app="math")
    assert (mutes(lesson, app="math"), pushes(lesson)) == ([0], [HIGH, HIGH])
    check_frozen(lesson.entries, before, lambda: 0)


@pytest.mark.parametrize(("action", "count"), [(ACTIONS[1], 2), (ACTIONS[0], 1)])
def test_only_a_snooze_of_her_other_alert_repeats_a_students_push(action, count):
    lesson = two_apps()
    answer(lesson, "xxxxx")
    answer(lesson, "xxxxx", app="math")
    act(lesson, action[0], *standing(lesson, app="math"), **action[1])
    answer(lesson, "x" * 16, every_s=20)
    assert pushes(lesson)[:2].count(HIGH) == count


def test_a_second_teacher_is_called_once_for_one_listing():
    lesson = two_apps()
    answer(lesson, "xxxxx")
    wait(lesson, 60)
    answer(lesson, "x" * 8, app="math")
    answer(lesson, "xxx", app="music")
    wait(lesson, 125)
    assert [each.pushed for each in events(lesson) if each.alert.escalated_at_ms].count(True) == 1
    assert lesson.changes().count("ESCALATED") == 2


def test_an_escalation_does_not_delay_the_push_of_a_higher_severity():
    lesson = two_apps()
    answer(lesson, "xxxxx")
    wait(lesson, 120)
    answer(lesson, "x" * 8)
    assert ("ESCALATED" in lesson.changes(), pushes(lesson)) == (True, [HIGH, CRITICAL])


def test_an_alert_that_waits_for_no_push_does_not_replace_the_one_after_a_snooze():
    lesson = two_apps()
    answer(lesson, "xxxxx")
    answer(lesson, "x" * 8, app="math")
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=10_000)
    wait(lesson, 10)
    assert pushes(lesson) == [HIGH, HIGH]


def test_late_metrics_of_an_earlier_lesson_leave_the_mute():
    lesson = two_apps()
    then_ms = lesson.now_ms
    wait(lesson, 660)
    answer(lesson, "xxx")
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=MUTE_MS)
    until_ms = lesson.now_ms + MUTE_MS
    lesson.publish([("correct", 1, then_ms)])
    wait(lesson, 150)
    assert standing(lesson) == []
    answer(lesson, "xxxxx")
    assert mutes(lesson) == [until_ms]


def test_a_snooze_does_not_lose_a_push_that_waits_for_the_budget():
    lesson = two_apps(("alert.push_budget", "1"), ("alert.weigh_answers", "off"))
    answer(lesson, "xxxxx", student="cem")
    answer(lesson, "xxxxx")
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=10_000)
    assert pushes(lesson, student_id="ana") == []
    wait(lesson, 60)
    assert pushes(lesson, student_id="ana") == [HIGH]


def test_a_push_does_not_replace_a_more_severe_one_that_was_snoozed_before_the_upgrade():
    lesson = two_apps(("alert.push_again_after", "0ms"), level=ONE_LISTING_LEVEL)
    answer(lesson, "x" * 8)
    answer(lesson, "xxx", app="math")
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=10_000)
    lesson.do(raise_feature_level={"level": ONE_LISTING_LEVEL + 1})
    before = len(pushes(lesson))
    answer(lesson, "xx", app="math")
    wait(lesson, 10)
    assert pushes(lesson)[before:] == [HIGH, CRITICAL]


def test_a_batch_with_late_and_new_metrics_leaves_the_mute():
    lesson = two_apps()
    then_ms = lesson.now_ms
    wait(lesson, 660)
    answer(lesson, "xxx")
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=MUTE_MS)
    until_ms = lesson.now_ms + MUTE_MS
    lesson.publish([("correct", 1, then_ms), ("correct", 1, lesson.now_ms)])
    wait(lesson, 150)
    assert standing(lesson) == []
    answer(lesson, "xxxxx")
    assert mutes(lesson) == [until_ms]

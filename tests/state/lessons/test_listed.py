"""The record of a lesson dates an alert from when it listed its student."""

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.lessons import table
from gaia_grpc.state.lessons.queries import _unanswered
from gaia_grpc.state.lessons.row import Row, RowAlert
from tests.state.alerts.answering import (
    HIGH,
    LOW,
    MEDIUM,
    NO_RISK,
    ONE_LISTING_LEVEL,
    act,
    answer,
    known_app,
    no_need,
    severity,
    standing,
    wait,
)
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import restored, whole

VISIT = {"student_id": "ana", "teacher_id": "kim", "kind": "help", "app_name": "reading"}


def row(lesson):
    (record,) = lesson.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
    return next(each for each in record.students if each.student_id == "ana")


def with_low_alert(*settings, **level):
    lesson = known_app(*NO_RISK, *settings, **level)
    lesson.do(put_classroom={"classroom_id": ROOM, "student_ids": ["ana", "ben"]})
    answer(lesson, "o" * 9 + "xoxoxo")
    return lesson


def test_a_visit_before_a_student_is_listed_does_not_count_for_the_listing():
    lesson = with_low_alert()
    lesson.do(record_intervention=VISIT)
    answer(lesson, "xxxxx")
    ana = row(lesson)
    assert (len(ana.visits), [each.visit_ms for each in ana.alerts]) == (1, [0])


def test_a_listed_alert_that_rises_keeps_its_start_and_its_visit():
    lesson = known_app(*NO_RISK)
    lesson.do(put_classroom={"classroom_id": ROOM, "student_ids": ["ana", "ben"]})
    answer(lesson, "xxx")
    listed_ms = lesson.now_ms
    lesson.advance(2_000)
    lesson.do(record_intervention=VISIT)
    answer(lesson, "xx")
    assert severity(lesson) == HIGH
    (alert,) = row(lesson).alerts
    assert (alert.start_ms, alert.visit_ms) == (listed_ms, listed_ms + 2_000)


def test_an_alert_keeps_the_time_of_its_first_visit():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    first_ms = lesson.now_ms
    for _ in range(2):
        lesson.do(record_intervention=VISIT)
        lesson.advance(2_000)
    ana = row(lesson)
    assert (len(ana.visits), [each.visit_ms for each in ana.alerts]) == (2, [first_ms])


def test_an_alert_ends_in_the_record_when_a_teacher_closes_it():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    lesson.advance(2_000)
    no_need(lesson)
    assert [each.end_ms for each in row(lesson).alerts] == [lesson.now_ms]


@pytest.mark.parametrize("rule", ["on", "off"])
def test_at_level_29_a_rise_from_low_to_medium_is_the_start_only_while_the_rule_is_on(rule):
    lesson = known_app(*NO_RISK, ("alert.weigh_answers", rule), level=ONE_LISTING_LEVEL)
    answer(lesson, "op")
    opened_ms = lesson.now_ms
    answer(lesson, "x")
    assert severity(lesson) == MEDIUM
    starts = [each.start_ms for each in row(lesson).alerts]
    assert starts == [lesson.now_ms if rule == "on" else opened_ms]


def test_at_level_29_listing_a_student_in_one_app_leaves_her_alert_in_another_as_it_was():
    lesson = with_low_alert(level=ONE_LISTING_LEVEL)
    answer(lesson, "xxx", app="math")
    in_math_ms = lesson.now_ms
    lesson.do(record_intervention=VISIT)
    answer(lesson, "xxxxx")
    assert sorted((each.start_ms, each.visit_ms) for each in row(lesson).alerts) == [
        (in_math_ms, in_math_ms),
        (lesson.now_ms, 0),
    ]


# --- each listing has an entry

SHORT_MUTE = ("alert.acknowledged_mute", "5s")


def visit(lesson):
    act(lesson, "record_intervention", *standing(lesson), student_id="ana", kind="help")


def recover(lesson):
    """Gives right answers until the alert is low; returns the time at which it fell."""
    while severity(lesson) > LOW:
        answer(lesson, "o")
    assert standing(lesson)
    return lesson.now_ms


def end(lesson):
    assert lesson.do(end_lesson={"classroom_id": ROOM}).lesson_end.ended
    lesson.machine = restored(whole(lesson.machine))
    return row(lesson)


@pytest.mark.parametrize("rule", ["on", "off"])
def test_a_rise_from_low_to_medium_is_the_start(rule):
    lesson = known_app(*NO_RISK, ("alert.weigh_answers", rule))
    answer(lesson, "opx")
    assert [each.start_ms for each in row(lesson).alerts] == [lesson.now_ms]


def test_a_second_spell_without_a_visit_is_not_reached():
    lesson = with_low_alert(SHORT_MUTE)
    answer(lesson, "xxxxx")
    first_ms = lesson.now_ms
    visit(lesson)
    fell_ms = recover(lesson)
    assert not row(lesson).waiting
    answer(lesson, "xxxxx")
    second_ms = lesson.now_ms
    assert row(lesson).waiting
    lesson.advance(2_000)
    ana = end(lesson)
    assert [
        (each.start_ms, each.end_ms, each.visit_ms, each.unanswered) for each in ana.alerts
    ] == [
        (first_ms, fell_ms, first_ms, False),
        (second_ms, lesson.now_ms, 0, True),
    ]
    assert (ana.not_reached, len(lesson.alerts())) == (True, 1)


def test_each_spell_has_its_own_highest_severity():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    recover(lesson)
    answer(lesson, "h" * 30)
    assert [each.severity for each in end(lesson).alerts] == [HIGH, MEDIUM]


@pytest.mark.parametrize(("lasts_s", "not_reached"), [(10, False), (60, True)])
def test_a_spell_that_the_mute_after_a_visit_hid_is_not_unanswered(lasts_s, not_reached):
    lesson = with_low_alert(("alert.acknowledged_mute", "70s"))
    answer(lesson, "xxxxx")
    visit(lesson)
    recover(lesson)
    answer(lesson, "xxxxx")
    wait(lesson, lasts_s)
    ana = end(lesson)
    assert ([each.stuck for each in ana.alerts], ana.not_reached) == ([True, True], not_reached)


def test_a_snoozed_spell_is_unanswered_although_a_visit_came_long_before():
    lesson = with_low_alert(SHORT_MUTE)
    lesson.do(record_intervention=VISIT)
    answer(lesson, "xxxxx")
    act(lesson, "snooze_alert", *standing(lesson), duration_ms=60_000)
    assert end(lesson).not_reached


def test_a_visit_answers_the_later_alerts_of_the_same_spell():
    lesson = with_low_alert()
    answer(lesson, "xxx", app="math")
    listed_ms = lesson.now_ms
    lesson.advance(2_000)
    lesson.do(record_intervention=VISIT)
    answer(lesson, "xxxxx")
    found = [(each.start_ms, each.visit_ms) for each in row(lesson).alerts]
    assert found == [(listed_ms, listed_ms + 2_000)] * 2


def test_a_visit_that_names_a_fallen_alert_counts_for_its_last_spell():
    lesson = with_low_alert()
    for _ in range(2):
        answer(lesson, "xxxxx")
        recover(lesson)
    visit(lesson)
    assert [each.visit_ms for each in row(lesson).alerts] == [0, lesson.now_ms]


def test_the_spells_of_a_student_are_limited_like_her_alerts(monkeypatch):
    monkeypatch.setattr(table, "MAX_ALERTS", 2)
    lesson = with_low_alert()
    for _ in range(3):
        answer(lesson, "xxxxx")
        recover(lesson)
    (record,) = lesson.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
    assert (len(row(lesson).alerts), record.incomplete) == (2, True)


@pytest.mark.parametrize("action", [visit, no_need])
@pytest.mark.parametrize(("minutes", "is_answered"), [(4, True), (6, False)])
def test_an_action_on_a_low_alert_answers_only_a_recent_spell(action, minutes, is_answered):
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    recover(lesson)
    answer(lesson, "oooox" * 4 * minutes, every_s=3)
    action(lesson)
    assert [each.unanswered for each in row(lesson).alerts] == [not is_answered]


def test_a_visit_that_names_an_ended_alert_counts_however_late_it_is_noted():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    fell_ms = recover(lesson)
    wait(lesson, 500)
    act(lesson, "record_intervention", *lesson.alerts(), student_id="ana", kind="help")
    assert [(each.end_ms, each.visit_ms) for each in row(lesson).alerts] == [
        (fell_ms, lesson.now_ms)
    ]


def test_a_later_alert_of_a_spell_takes_the_first_visit_of_that_spell():
    lesson = with_low_alert()
    times_ms = []
    for marks in ("", "xxx", ""):
        answer(lesson, marks, app="math")
        lesson.advance(1_000)
        lesson.do(record_intervention=VISIT)
        times_ms.append(lesson.now_ms)
    answer(lesson, "xxxxx")
    assert [each.visit_ms for each in row(lesson).alerts] == [times_ms[1]] * 2


def test_a_visit_that_muted_nothing_does_not_answer_a_later_spell():
    lesson = with_low_alert()
    lesson.do(record_intervention=VISIT)
    answer(lesson, "xxxxx")
    assert end(lesson).not_reached


def test_an_alert_that_rises_again_within_one_listing_goes_on_in_its_entry():
    lesson = with_low_alert()
    answer(lesson, "xxxxx", app="math")
    answer(lesson, "h" * 20)
    recover(lesson)
    lesson.do(snooze_alert={"alert_id": "alert-1", "teacher_id": "kim", "duration_ms": 1})
    assert [bool(each.end_ms) for each in row(lesson).alerts] == [True, False]
    answer(lesson, "xxxxx")
    assert [(each.end_ms, each.severity) for each in row(lesson).alerts] == [(0, HIGH)] * 2


def test_an_old_visit_does_not_make_a_spell_unanswered_that_a_later_mute_hid():
    lesson = with_low_alert(("alert.acknowledged_mute", "70s"))
    lesson.do(record_intervention=VISIT)
    answer(lesson, "oooox" * 5, every_s=3)
    answer(lesson, "xxxxx")
    visit(lesson)
    recover(lesson)
    answer(lesson, "xxxxx")
    assert [each.unanswered for each in end(lesson).alerts] == [False, False]


def test_a_second_visit_to_a_fallen_alert_leaves_the_time_of_the_first():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    first_ms = lesson.now_ms
    visit(lesson)
    recover(lesson)
    visit(lesson)
    assert [each.visit_ms for each in row(lesson).alerts] == [first_ms]


def test_at_level_29_a_visit_that_names_an_ended_alert_counts_for_it():
    lesson = with_low_alert(level=ONE_LISTING_LEVEL)
    answer(lesson, "xxxxx")
    wait(lesson, 500)
    act(lesson, "record_intervention", *lesson.alerts(), student_id="ana", kind="help")
    assert [each.visit_ms for each in row(lesson).alerts] == [lesson.now_ms]


def test_a_listing_that_a_teacher_closes_is_answered():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    no_need(lesson)
    assert not end(lesson).not_reached


def test_a_change_of_a_fallen_alert_leaves_the_end_of_its_spell():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    fell_ms = recover(lesson)
    lesson.advance(1_000)
    act(lesson, "acknowledge_alert", *standing(lesson))
    assert [each.end_ms for each in row(lesson).alerts] == [fell_ms]


def test_an_alert_that_found_no_room_in_the_record_can_rise(monkeypatch):
    monkeypatch.setattr(table, "MAX_ALERTS", 1)
    lesson = with_low_alert()
    answer(lesson, "xxxxx", app="math")
    assert (severity(lesson, app="math"), len(row(lesson).alerts)) == (HIGH, 1)


@pytest.mark.parametrize(("level", "count"), [(ONE_LISTING_LEVEL, 0), (FEATURE_LEVEL, 1)])
def test_only_from_level_30_on_a_rise_adds_an_alert_that_the_record_lacks(
    level, count, monkeypatch
):
    with monkeypatch.context() as patch:
        patch.setattr(table, "MAX_ALERTS", 0)
        lesson = with_low_alert(level=level)
    answer(lesson, "xxxxx")
    assert (severity(lesson), len(lesson.alerts()), len(row(lesson).alerts)) == (HIGH, 1, count)


@pytest.mark.parametrize(("minutes", "is_answered"), [(4, True), (6, False)])
def test_no_need_answers_the_recent_listings_too(minutes, is_answered):
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    recover(lesson)
    answer(lesson, "oooox" * 4 * minutes, every_s=3)
    answer(lesson, "xxxxx")
    no_need(lesson)
    ana = end(lesson)
    assert [each.unanswered for each in ana.alerts if each.stuck] == [not is_answered, False]
    assert ana.not_reached != is_answered


def test_no_need_does_not_answer_a_later_listing():
    lesson = with_low_alert()
    answer(lesson, "xxxxx")
    no_need(lesson)
    answer(lesson, "xxxxx")
    assert [each.unanswered for each in end(lesson).alerts if each.stuck] == [False, True]


@pytest.mark.parametrize("closes_request", [True, False])
def test_no_need_keeps_a_request_for_help_and_a_listing_apart(closes_request):
    ended = RowAlert(1, 1_000, HIGH, asked=not closes_request, end_ms=2_000)
    closed = RowAlert(2, 1_000, HIGH, asked=closes_request, end_ms=3_000, closed_by_teacher=True)
    assert _unanswered(Row(1_000, 3_000, alerts=[ended, closed])) == [ended]

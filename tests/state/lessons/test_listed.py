"""The record of a lesson dates an alert from when it listed its student."""

import pytest

from tests.state.alerts.answering import (
    HIGH,
    MEDIUM,
    NO_RISK,
    answer,
    known_app,
    no_need,
    severity,
)
from tests.state.metrics.lessons import ROOM

VISIT = {"student_id": "ana", "teacher_id": "kim", "kind": "help", "app_name": "reading"}


def row(lesson):
    (record,) = lesson.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
    return next(each for each in record.students if each.student_id == "ana")


def with_low_alert(*settings):
    lesson = known_app(*NO_RISK, *settings)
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
def test_a_rise_from_low_to_medium_is_the_start_only_while_the_rule_is_on(rule):
    lesson = known_app(*NO_RISK, ("alert.weigh_answers", rule))
    answer(lesson, "op")
    opened_ms = lesson.now_ms
    answer(lesson, "x")
    assert severity(lesson) == MEDIUM
    starts = [each.start_ms for each in row(lesson).alerts]
    assert starts == [lesson.now_ms if rule == "on" else opened_ms]


def test_listing_a_student_in_one_app_leaves_her_alert_in_another_as_it_was():
    lesson = with_low_alert()
    answer(lesson, "xxx", app="math")
    in_math_ms = lesson.now_ms
    lesson.do(record_intervention=VISIT)
    answer(lesson, "xxxxx")
    assert sorted((each.start_ms, each.visit_ms) for each in row(lesson).alerts) == [
        (in_math_ms, in_math_ms),
        (lesson.now_ms, 0),
    ]

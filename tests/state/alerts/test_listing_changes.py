"""The list follows upgrades and settings in both directions, also for alerts from before."""

import pytest

from gaia_grpc.state.alerts import model
from gaia_grpc.state.base.commands import FEATURE_LEVEL, LIFE_LEVEL
from tests.state.alerts.answering import (
    CRITICAL,
    HIGH,
    LOW,
    MEDIUM,
    NO_PATTERNS,
    NO_RISK,
    UNWEIGHED_LEVEL,
    answer,
    change_setting,
    events,
    known_app,
    no_need,
    severity,
    standing,
    wait,
)
from tests.state.snapshot_checks import check_restored

RULE = "alert.weigh_answers"


def upgrade(lesson):
    lesson.do(raise_feature_level={"level": FEATURE_LEVEL})


@pytest.mark.parametrize("level", [LIFE_LEVEL - 1, UNWEIGHED_LEVEL])
def test_an_alert_from_before_the_rule_lists_a_student_who_goes_on_failing(level):
    lesson = known_app(*NO_RISK * (level >= LIFE_LEVEL), level=level)
    answer(lesson, "xxxx")
    upgrade(lesson)
    answer(lesson, "o", student="ben")
    answer(lesson, "x")
    wait(lesson, 250)
    assert [(each.alert_id, each.resolved_at_ms) for each in lesson.alerts()] == [("alert-1", 0)]
    assert severity(lesson) >= HIGH


def test_a_subscriber_learns_that_an_alert_from_before_the_rule_has_fallen():
    lesson = known_app(level=UNWEIGHED_LEVEL)
    answer(lesson, "ooooooox" * 5)
    upgrade(lesson)
    answer(lesson, "o")
    wait(lesson, 200)
    assert lesson.changes(min_severity=HIGH) == ["SEVERITY_RAISED", "SEVERITY_LOWERED", "RESOLVED"]


def test_a_right_answer_does_not_lower_a_critical_alert_from_before_the_rule(monkeypatch):
    monkeypatch.setattr(model, "PRIOR_OUTCOMES", 0)
    lesson = known_app(*NO_RISK, level=UNWEIGHED_LEVEL)
    answer(lesson, "x" * 8)
    upgrade(lesson)
    answer(lesson, "o", every_s=5)
    assert severity(lesson) == CRITICAL


def test_before_the_rule_a_subscriber_gets_only_events_of_its_severity():
    lesson = known_app(*NO_PATTERNS, level=UNWEIGHED_LEVEL)
    answer(lesson, "xh" * 12, every_s=8)
    answer(lesson, "o" * 60, every_s=6)
    assert {"SEVERITY_LOWERED", "RESOLVED"} <= {*lesson.changes()}
    assert {each.alert.severity for each in events(lesson, min_severity=HIGH)} == {HIGH}


def test_before_the_rule_a_new_risk_is_no_event():
    lesson = known_app(*NO_PATTERNS, level=UNWEIGHED_LEVEL)
    answer(lesson, "xh" * 12, every_s=8)
    assert severity(lesson) == HIGH
    assert "UPDATED" not in lesson.changes()


def test_before_the_rule_an_alert_that_the_risk_has_held_is_dated_to_the_end_of_its_pattern():
    lesson = known_app(level=UNWEIGHED_LEVEL)
    answer(lesson, "xh" * 10, every_s=4)
    last_ms = lesson.now_ms
    wait(lesson, 200)
    assert standing(lesson)
    wait(lesson, 300)
    assert 0 < lesson.alerts()[0].resolved_at_ms - last_ms <= 120_000


def test_no_need_from_before_the_rule_does_not_discount_earlier_answers():
    lesson = known_app(*NO_RISK, level=UNWEIGHED_LEVEL)
    answer(lesson, "xxx")
    no_need(lesson)
    upgrade(lesson)
    answer(lesson, "h")
    assert severity(lesson) == MEDIUM


def test_a_low_pattern_does_not_end_no_need_for_an_alert_of_the_first_levels():
    lesson = known_app(level=LIFE_LEVEL - 1)
    answer(lesson, "xxx")
    upgrade(lesson)
    answer(lesson, "o", student="ben")
    wait(lesson, 65)
    no_need(lesson)
    answer(lesson, "ph")
    assert severity(lesson) == LOW


def test_an_upgrade_lists_nobody_for_earlier_answers_until_a_new_one_is_wrong():
    lesson = known_app(*NO_RISK, level=UNWEIGHED_LEVEL)
    answer(lesson, "hhhh")
    upgrade(lesson)
    answer(lesson, "op")
    wait(lesson, 10)
    assert severity(lesson) == LOW
    answer(lesson, "h")
    assert severity(lesson) == MEDIUM


def test_a_student_who_failed_before_the_rule_was_turned_off_is_not_listed_when_it_is_on_again():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxx")
    change_setting(lesson, RULE, "off")
    wait(lesson, 130)
    assert standing(lesson) == []
    change_setting(lesson, RULE, "on")
    wait(lesson, 10)
    assert standing(lesson) == []
    check_restored(lesson.entries, 8)


def test_no_need_holds_no_longer_than_the_rule():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    no_need(lesson)
    change_setting(lesson, RULE, "off")
    answer(lesson, "xxxp")
    assert severity(lesson) == HIGH


def test_errors_that_came_while_the_rule_was_off_list_nobody_when_it_is_turned_on():
    lesson = known_app(*NO_RISK, (RULE, "off"))
    answer(lesson, "hhhh")
    change_setting(lesson, RULE, "on")
    wait(lesson, 10)
    assert lesson.alerts() == []


@pytest.mark.parametrize(("first", "then"), [("on", "off"), ("off", "on")])
def test_a_low_alert_is_escalated_only_while_the_rule_is_off(first, then):
    lesson = known_app(*NO_RISK, ("alert.exit_after", "5m"), (RULE, first))
    answer(lesson, "xxxxx" + "o" * 20)
    change_setting(lesson, RULE, then)
    answer(lesson, "o")
    wait(lesson, 120)
    assert ("ESCALATED" in lesson.changes()) == (then == "off")


def test_the_number_of_errors_that_list_can_be_lowered_and_raised():
    lesson = known_app(*NO_RISK)
    change_setting(lesson, "alert.failing_errors", "2")
    answer(lesson, "hh")
    assert severity(lesson) == MEDIUM
    change_setting(lesson, "alert.failing_errors", "3")
    wait(lesson, 15)
    assert standing(lesson) == []


def test_the_length_of_a_run_can_be_lowered_and_raised():
    lesson = known_app(*NO_RISK)
    change_setting(lesson, "alert.excessive_errors", "4")
    answer(lesson, "xxxx", every_s=35)
    assert severity(lesson) == HIGH
    change_setting(lesson, "alert.excessive_errors", "6")
    answer(lesson, "x", every_s=35)
    assert severity(lesson) == MEDIUM


@pytest.mark.parametrize(
    ("level", "least", "most"), [(UNWEIGHED_LEVEL, 25, 30), (FEATURE_LEVEL, 2, 4)]
)
def test_before_the_rule_the_usual_errors_are_drawn_to_those_of_all_students(level, least, most):
    lesson = known_app(level=level)
    answer(lesson, "o" * 60, every_s=2)
    answer(lesson, "xxx")
    (usual,) = [each.own for each in standing(lesson)[0].evidence if each.feature == "error_rate"]
    assert least < 100 * usual < most

"""After a teacher has closed an alert, only later answers or a worse pattern list the student."""

import pytest

from tests.state.alerts.answering import (
    HIGH,
    LOW,
    MEDIUM,
    NO_RISK,
    act,
    answer,
    known_app,
    no_need,
    patterns,
    severity,
    standing,
    wait,
)
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_frozen, check_restored


def with_two_alerts():
    """Returns a lesson, the alert of Ana's errors, and the less severe one of her pause."""
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxp")
    pause, errors = standing(lesson)
    assert (errors.severity, pause.severity) == (HIGH, MEDIUM)
    return lesson, errors, pause


@pytest.mark.parametrize("order", [1, -1])
def test_answers_count_from_the_last_of_two_closed_alerts(order):
    lesson, *alerts = with_two_alerts()
    for alert in alerts[::order]:
        answer(lesson, "hh")
        act(lesson, "resolve_alert", alert)
    answer(lesson, "hhh")
    assert standing(lesson) == []
    answer(lesson, "h")
    assert severity(lesson) == MEDIUM


def test_a_pattern_must_be_worse_than_both_closed_alerts():
    lesson, _, _ = with_two_alerts()
    no_need(lesson)
    answer(lesson, "xx")
    assert severity(lesson) < MEDIUM


def test_a_pattern_must_be_worse_than_the_closed_alert_has_ever_been():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxxxooooo")
    wait(lesson, 15)
    assert severity(lesson) == LOW
    no_need(lesson)
    answer(lesson, "xxx")
    assert severity(lesson) < MEDIUM


def test_a_pattern_that_right_answers_outweigh_does_not_end_no_need():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    no_need(lesson)
    answer(lesson, "o" * 10 + "xoxoxoxox" + "h" * 12)
    assert severity(lesson) == LOW


def test_hints_that_earlier_right_answers_outweigh_do_not_end_no_need():
    lesson = known_app(*NO_RISK, ("alert.cooldown", "1h"))
    answer(lesson, "o" * 9)
    lesson.advance(200_000)
    answer(lesson, "xxxxxo")
    no_need(lesson)
    answer(lesson, "hhhh" + "oooo")
    lesson.advance(100_000)
    answer(lesson, "h")
    assert standing(lesson) == []


def test_a_run_that_began_before_no_need_lists_a_fluent_student():
    lesson = known_app(*NO_RISK)
    answer(lesson, "o" * 20 + "xxxx")
    assert severity(lesson) == LOW
    no_need(lesson)
    answer(lesson, "x")
    assert patterns(lesson) == {"excessive_errors": HIGH}


def test_a_low_pattern_does_not_end_no_need():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhp")
    no_need(lesson)
    answer(lesson, "bh")
    assert severity(lesson) == LOW


def test_after_no_need_two_patterns_together_list_nobody():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    no_need(lesson)
    answer(lesson, "xpb")
    assert patterns(lesson) == {"prolonged_hesitation": LOW, "repeated_corrections": LOW}


def test_new_trouble_ends_no_need_for_all_closed_alerts():
    lesson, _, _ = with_two_alerts()
    no_need(lesson)
    wait(lesson, 60)
    before = len(lesson.entries)
    answer(lesson, "hhhh" + "oooo" + "xbp")
    assert patterns(lesson) == {"mixed_struggle": HIGH, "prolonged_hesitation": MEDIUM}
    check_frozen(lesson.entries, before, lambda: 0)


def test_a_second_no_need_discounts_the_answers_since_the_first():
    lesson = known_app(*NO_RISK)
    for _ in range(2):
        answer(lesson, "hhh")
        assert standing(lesson) == []
        answer(lesson, "h")
        assert severity(lesson) == MEDIUM
        no_need(lesson)
    answer(lesson, "hhh")
    assert standing(lesson) == []


def test_no_need_ends_with_the_cooldown():
    lesson = known_app(*NO_RISK, ("alert.cooldown", "30s"))
    answer(lesson, "hhhh")
    no_need(lesson)
    answer(lesson, "h", every_s=25)
    assert standing(lesson) == []
    answer(lesson, "h", every_s=10)
    assert severity(lesson) == MEDIUM


@pytest.mark.parametrize(("after_ms", "wanted"), [(29_999, 0), (30_000, MEDIUM)])
def test_the_cooldown_of_a_pattern_ends_between_two_checks(after_ms, wanted):
    lesson = known_app(*NO_RISK, ("alert.cooldown", "30s"))
    answer(lesson, "xxx", app="math")
    no_need(lesson, app="math")
    lesson.advance(after_ms)
    lesson.errors(0, app="math")
    assert severity(lesson, app="math") == wanted


def test_after_no_need_answers_still_count_for_only_5_minutes():
    lesson = known_app(*NO_RISK, ("alert.cooldown", "1h"))
    answer(lesson, "hhhh")
    no_need(lesson)
    answer(lesson, "o" * 9)
    lesson.advance(300_000)
    answer(lesson, "hhhh")
    assert severity(lesson) == MEDIUM


def test_an_alert_that_ended_by_itself_discounts_no_answers():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxx")
    wait(lesson, 130)
    assert standing(lesson) == []
    answer(lesson, "h")
    assert severity(lesson) == MEDIUM


def test_closing_a_request_for_help_leaves_a_failing_student_listed():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh?")
    act(lesson, "resolve_alert", standing(lesson)[0])
    wait(lesson, 30)
    assert patterns(lesson) == {"struggle": MEDIUM}


def test_a_request_for_help_is_not_weighed_after_no_need_or_among_right_answers():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    no_need(lesson)
    answer(lesson, "?" + "o" * 20)
    assert patterns(lesson) == {"asked_for_help": HIGH}


def test_no_need_for_one_of_two_alerts_lets_the_other_end_with_its_pattern():
    lesson, errors, _ = with_two_alerts()
    answer(lesson, "hh")
    act(lesson, "resolve_alert", errors)
    wait(lesson, 130)
    assert standing(lesson) == []


def test_the_end_of_a_lesson_takes_a_failing_student_off_the_list_for_good():
    lesson = known_app()
    answer(lesson, "xxxxx")
    lesson.do(end_lesson={"classroom_id": ROOM})
    wait(lesson, 30)
    answer(lesson, "x")
    assert severity(lesson) < MEDIUM
    assert lesson.alerts()[-1].resolution_note == "the lesson has ended"


def test_no_need_holds_on_a_restored_peer():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    before = len(lesson.entries)
    no_need(lesson)
    answer(lesson, "hh", every_s=5)
    check_restored(lesson.entries, before + 1)
    check_frozen(lesson.entries, before, lambda: 0)

"""A corrected mark takes a student off the list only if the rule no longer holds without it."""

import pytest

from tests.state.alerts.answering import (
    ANY_RISK,
    NO_RISK,
    answer,
    change_setting,
    wait,
)
from tests.state.answers.quiz import APP, CORRECT, WRONG, Quiz

RULE = "alert.weigh_answers"


@pytest.mark.parametrize(("hints", "wanted"), [(3, []), (4, ["struggle"])])
def test_a_correction_ends_the_alert_of_a_student_who_then_is_not_failing(hints, wanted):
    quiz = Quiz(*NO_RISK)
    answer(quiz, "o", student="ben", app=APP)
    answer_id = quiz.graded(WRONG)
    answer(quiz, "h" * hints, app=APP)
    assert quiz.standing() == ["struggle"]
    quiz.mark(CORRECT, answer_id)
    assert quiz.standing() == wanted
    wait(quiz, 30)
    assert (quiz.standing(), len(quiz.alerts())) == (wanted, 1)


def test_a_correction_ends_an_alert_from_before_the_rule_whatever_the_hints():
    quiz = Quiz(*NO_RISK, (RULE, "off"))
    answer(quiz, "o", student="ben", app=APP)
    answer_id = quiz.graded(WRONG)
    answer(quiz, "xxhhhh", app=APP)
    assert quiz.standing() == ["repeated_errors"]
    change_setting(quiz, RULE, "on")
    quiz.mark(CORRECT, answer_id)
    assert quiz.standing() == []


@pytest.mark.parametrize(("marks", "wanted"), [("ooo", []), ("ohoo", ["struggle"])])
def test_without_the_rule_a_correction_ends_an_alert_only_if_the_risk_is_gone(marks, wanted):
    quiz = Quiz(*ANY_RISK, ("detector.min_decisions", "4"), (RULE, "off"))
    answer_id = quiz.graded(WRONG)
    answer(quiz, marks, every_s=5, app=APP)
    assert quiz.standing() == ["struggle"]
    quiz.mark(CORRECT, answer_id)
    assert (quiz.standing(), len(quiz.alerts())) == (wanted, 1)


def test_without_the_rule_a_risk_that_was_not_yet_evaluated_keeps_no_corrected_alert():
    quiz = Quiz(*ANY_RISK, ("detector.evaluate_every", "1m"), (RULE, "off"))
    answer_id = quiz.graded(WRONG)
    answer(quiz, "xx" + "h" * 9, app=APP)
    assert quiz.standing() == ["repeated_errors"]
    quiz.mark(CORRECT, answer_id)
    assert quiz.standing() == []

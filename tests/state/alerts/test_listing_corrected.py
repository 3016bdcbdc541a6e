"""A corrected mark takes a student off the list only if the rule no longer holds without it."""

import pytest

from tests.state.alerts.answering import (
    NO_RISK,
    answer,
    wait,
)
from tests.state.answers.quiz import APP, CORRECT, WRONG, Quiz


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

"""Marks as metrics, and the alert wrong_answers."""

import pytest
from gaia.alert.v1 import alert_pb2

from tests.state.answers.quiz import APP, CORRECT, ROOM, WRONG, Quiz
from tests.state.metrics.lessons import counts

MINUTE_MS = 60_000


@pytest.fixture
def quiz():
    return Quiz(("answer.max_attempts", "100"))


def wrong_run(quiz, length=3, **fields):
    ids = []
    for _ in range(length):
        assert quiz.standing() == []
        quiz.advance(90_000)
        ids.append(quiz.graded(WRONG, **fields))
    return ids


def test_three_wrong_answers_90_s_apart_reach_the_board_until_they_are_old(quiz):
    wrong_run(quiz)
    [alert] = quiz.alerts()
    assert (alert.pattern, alert.severity) == ("wrong_answers", alert_pb2.SEVERITY_MEDIUM)
    assert (alert.classroom_id, alert.student_id, alert.app_name) == (ROOM, "ana", APP)
    assert alert.explanation.startswith("3 written answers in a row were marked wrong")
    quiz.advance(90_000)
    quiz.graded(WRONG)
    quiz.advance(12 * MINUTE_MS - 1_000)
    assert [each.alert_id for each in quiz.alerts() if not each.resolved_at_ms] == [alert.alert_id]
    quiz.advance(6_000)
    assert quiz.standing() == []


def test_five_answers_from_an_hour_ago_raise_nothing_and_count_for_their_time(quiz):
    quiz.publish([("hint", 1, quiz.now_ms)])
    ids, then_ms = [quiz.submit() for _ in range(5)], quiz.now_ms
    quiz.advance(60 * MINUTE_MS)
    quiz.mark(WRONG, *ids)
    assert (quiz.alerts(), counts(quiz.window())) == ([], {})
    [past] = quiz.ask(get_history={"student_id": "ana", "app_name": APP}).get_history.windows
    assert past.aggregate.window_start_ms < then_ms <= past.aggregate.window_end_ms
    assert counts(past.aggregate) == {"error": 5, "hand_in": 5, "hint": 1}
    [lesson] = quiz.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
    assert (lesson.end_ms, lesson.totals.wrong) == (then_ms, 5)


def test_it_ends_with_a_right_answer_and_follows_corrections(quiz):
    ids = wrong_run(quiz)
    quiz.submit()
    quiz.report(quiz.take(), WRONG)
    assert quiz.standing() == ["wrong_answers"], "an answer without a mark ends nothing"
    quiz.mark(CORRECT, ids[0])
    assert quiz.standing() == []
    quiz.mark(0, ids[0])
    assert quiz.standing() == ["wrong_answers"]
    quiz.graded(CORRECT)
    assert quiz.standing() == []


@pytest.mark.parametrize(
    "between", [{"sure": False}, {"student": "ben"}, {"app_name": "math"}], ids=str
)
def test_a_run_is_of_one_student_in_one_app_without_a_gap(quiz, between):
    wrong_run(quiz, 1)
    quiz.advance(90_000)
    quiz.graded(WRONG, **between)
    wrong_run(quiz, 2 if "sure" in between else 1)
    assert quiz.alerts() == []


def test_a_teacher_who_closes_it_has_a_quiet_time(quiz):
    wrong_run(quiz)
    quiz.do(resolve_alert={"alert_id": quiz.alerts()[0].alert_id, "teacher_id": "kim"})
    wrong_run(quiz, 4)
    assert quiz.standing() == ["wrong_answers"]


def test_marks_after_the_end_of_the_lesson_raise_nothing(quiz):
    wrong_run(quiz, 2)
    quiz.advance(90_000)
    last = quiz.submit()
    assert quiz.do(end_lesson={"classroom_id": ROOM}).lesson_end.ended
    quiz.mark(WRONG, last)
    assert quiz.alerts() == []


def test_its_numbers_are_settings():
    quiz = Quiz(("alert.wrong_answers", "2"), ("alert.wrong_answers_window", "100s"))
    wrong_run(quiz, 2)
    assert quiz.standing() == ["wrong_answers"]
    quiz.advance(15_000)
    assert quiz.standing() == []


def test_a_late_mark_does_not_take_a_student_back_from_another_classroom(quiz):
    ids = [quiz.submit() for _ in range(3)]
    quiz.publish([("correct", 1, quiz.now_ms)], classroom_id="6a")
    quiz.mark(WRONG, *ids)
    assert (quiz.window().classroom_id, counts(quiz.window())) == (
        "6a",
        {"correct": 1, "hand_in": 3},
    )
    assert quiz.alerts() == []
    [lesson] = quiz.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
    assert lesson.totals.wrong == 3

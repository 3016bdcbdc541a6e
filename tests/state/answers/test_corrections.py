"""Hand-ins are work, and records and alerts follow each change of a mark."""

import pytest

from gaia_grpc.state.base.commands import RECORDS_LEVEL
from tests.state.answers.quiz import CORRECT, MARKED, OPEN, REGRADE, ROOM, WRONG, Quiz
from tests.state.metrics.lessons import counts
from tests.state.snapshot_checks import check_restored


@pytest.fixture
def quiz():
    return Quiz(("answer.max_attempts", "100"))


def record(quiz):
    [lesson] = quiz.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
    return lesson.students[0]


def figures(quiz):
    return record(quiz).right, record(quiz).wrong


def test_a_hand_in_is_work_and_brings_the_student_into_its_classroom(quiz):
    quiz.publish([("hint", 1, quiz.now_ms)], classroom_id="6a")
    quiz.submit(key="k")
    quiz.submit(key="k")
    assert (quiz.window().classroom_id, counts(quiz.window())["hand_in"]) == (ROOM, 1)
    assert (record(quiz).minutes, figures(quiz)) == (1, (0, 0))


@pytest.mark.parametrize(("count", "apart_ms"), [(3, 1_000), (3, 90_000), (8, 10_000)])
def test_alerts_that_a_slip_has_raised_end_with_it_and_leave_nobody_stuck(quiz, count, apart_ms):
    ids = []
    for _ in range(count):
        quiz.advance(apart_ms)
        ids.append(quiz.submit())
    quiz.mark(WRONG, *ids)
    quiz.advance(20_000)
    assert quiz.standing()
    assert record(quiz).stuck
    quiz.mark(CORRECT, *ids)
    assert (quiz.standing(), record(quiz).stuck, figures(quiz)) == ([], False, (count, 0))
    quiz.advance(60_000)
    assert quiz.standing() == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("apart_ms", "count", "corrected", "is_stuck"),
    [
        (90_000, 3, 0, False),
        (1_000, 3, 2, False),
        (90_000, 5, 2, False),
        (90_000, 4, 0, True),
        (90_000, 4, 3, True),
        (1_000, 5, 2, True),
    ],
)
def test_a_correction_in_the_evening_leaves_only_alerts_that_still_have_a_ground(
    quiz, apart_ms, count, corrected, is_stuck
):
    ids = []
    for _ in range(count):
        quiz.advance(apart_ms)
        ids.append(quiz.graded(WRONG))
    quiz.do(end_lesson={"classroom_id": ROOM})
    quiz.advance(5 * 3_600_000)
    assert record(quiz).waited_in_vain
    quiz.mark(CORRECT, ids[corrected])
    assert (record(quiz).stuck, record(quiz).waited_in_vain) == (is_stuck, is_stuck)
    check_restored(quiz.entries, len(quiz.entries) - 1)


def test_a_correction_leaves_a_request_for_help_and_an_alert_that_got_a_visit(quiz):
    ids = [quiz.graded(WRONG) for _ in range(3)]
    quiz.do(put_classroom={"classroom_id": ROOM, "student_ids": ["ana"]})
    quiz.do(record_intervention={"student_id": "ana", "teacher_id": "kim", "kind": "help"})
    quiz.publish([("help", 1, quiz.now_ms)])
    quiz.do(end_lesson={"classroom_id": ROOM})
    before = record(quiz).alerts
    quiz.mark(CORRECT, *ids)
    assert (record(quiz).alerts, {each.asked for each in before}) == (before, {False, True})


def test_a_correction_leaves_an_alert_that_holds_without_it(quiz):
    answer_id = quiz.graded(WRONG)
    quiz.errors(0, 0, 0)
    quiz.mark(CORRECT, answer_id)
    assert quiz.standing() == ["repeated_errors"]


def test_a_student_who_gets_it_right_at_last_was_stuck_before(quiz):
    for _ in range(4):
        quiz.advance(90_000)
        last = quiz.graded(WRONG)
    quiz.mark(CORRECT, last)
    assert (quiz.standing(), record(quiz).stuck) == ([], True)


@pytest.mark.parametrize(
    ("change", "kept"),
    [
        ({"hint": "other"}, (1, 1)),
        ({"references": ["less dense", "lighter"]}, (1, 0)),
        ({"references": ["lighter"]}, (0, 0)),
        ({"rubric": ["names density"]}, (0, 0)),
        ({"spelling_counts": True}, (0, 0)),
    ],
    ids=str,
)
def test_a_changed_question_takes_back_the_graders_marks_that_it_puts_in_doubt(quiz, change, kept):
    quiz.graded(CORRECT)
    quiz.graded(WRONG)
    quiz.mark(CORRECT, quiz.graded(WRONG))
    quiz.put(**change)
    assert figures(quiz) == (kept[0] + 1, kept[1])
    assert quiz.pending(REGRADE) == (kept != (1, 1))


def test_a_grader_that_has_read_the_old_reference_is_asked_again(quiz):
    answer_id, task = quiz.submit(), quiz.take()
    quiz.put(references=["lighter"])
    assert quiz.report(task, CORRECT, answer_id, sure=True) == 0
    again = quiz.take(REGRADE)
    quiz.put(references=["floats"])
    assert quiz.report(again, CORRECT, answer_id, sure=True) == 0
    assert quiz.seen().state == OPEN
    assert quiz.report(quiz.take(REGRADE), WRONG, answer_id, sure=True) == 1
    assert quiz.seen().state == MARKED
    check_restored(quiz.entries, len(quiz.entries) - 2)


def test_a_mark_from_before_the_upgrade_keeps_its_figures():
    quiz = Quiz(level=RECORDS_LEVEL - 1)
    old, unmarked = quiz.graded(WRONG), quiz.submit()
    quiz.mark(CORRECT, old)
    quiz.put(references=["lighter"])
    assert (counts(quiz.window()), figures(quiz)) == ({"error": 1}, (0, 1))
    quiz.do(raise_feature_level={"level": RECORDS_LEVEL})
    quiz.mark(WRONG, old, unmarked)
    quiz.mark(CORRECT, old, unmarked)
    assert figures(quiz) == (1, 1)


def test_one_read_has_many_marks_and_a_version_that_follows_them(quiz):
    ids = [quiz.submit(key=key) for key in "ab"]
    quiz.submit(student="ben", key="c")

    def read():
        return quiz.ask(get_mark=quiz.ids(key="a", more_keys=["b", "c"])).get_mark

    before = read()
    quiz.mark(CORRECT, quiz.submit(key="d"))
    assert read() == before
    quiz.mark(WRONG, ids[1])
    assert [each.state for each in read().more_marks] == [MARKED, 0]
    assert read().version != before.version

"""Lists whose items deserve different outcomes, in both orders."""

import pytest
from gaia.answer.v1.answer_pb2 import VERDICT_CORRECT

from tests.state.answers.quiz import Quiz
from tests.state.answers.sets import CODE, FREE, NUMBER, TEXT, OwnClass

BOTH_ORDERS = pytest.mark.parametrize("step", [1, -1])


@BOTH_ORDERS
def test_a_number_is_correct_if_it_equals_one_of_the_right_answers(step):
    room = OwnClass(questions=[NUMBER | {"references": ["2", "-2"][::step]}])
    answers = {"Ana": "2", "Ben": "-2", "Cem": "0"}
    for name, text in answers.items():
        room.hand_in(text, name=name)
    assert [room.marks(name) for name in answers] == [["correct"], ["correct"], ["wrong"]]


@BOTH_ORDERS
def test_removing_one_of_two_references_withdraws_a_graders_correct_mark(step):
    quiz = Quiz()
    quiz.put(references=["less dense", "lighter"][::step])
    answer_id = quiz.graded(VERDICT_CORRECT)
    assert quiz.answer(answer_id).mark.verdict == VERDICT_CORRECT
    quiz.put(references=["less dense"])
    assert not quiz.answer(answer_id).mark.verdict


@BOTH_ORDERS
def test_one_free_answer_among_others_refuses_the_whole_mark(step):
    room = OwnClass(questions=[TEXT, FREE])
    room.hand_in("it is lighter", place=0)
    room.hand_in("nothing", place=1)
    answers = room.ask(list_answers={**room.room, "page_size": 10}).list_answers.answers
    ids = [each.answer_id for each in answers][::step]
    body = {**room.room, "answer_ids": ids, "verdict": VERDICT_CORRECT}
    assert room.refuse(mark_answers=body).reason == "NOT_MARKED"
    assert room.marks() == ["unspecified"]


@pytest.mark.parametrize("name", ["Ana", "Cem"])
def test_one_student_who_is_signed_in_for_the_lesson_is_enough_for_a_lesson(name):
    room = OwnClass()
    room.do(open_join={**room.room, "code": CODE, "stay": "STAY_LESSON"})
    assert not room.take(name)
    room.do(close_join=room.room)
    assert not room.ask(get_join=room.room).get_join.outside_lesson
    room.leave("key", name)
    assert room.ask(get_join=room.room).get_join.outside_lesson


def test_a_code_is_enough_for_a_lesson_before_anybody_has_joined():
    room = OwnClass()
    assert room.ask(get_join=room.room).get_join.outside_lesson
    room.do(open_join={**room.room, "code": CODE})
    assert not room.ask(get_join=room.room).get_join.outside_lesson


@pytest.mark.parametrize("marked", [0, 1])
def test_a_right_try_counts_beside_one_without_a_mark(marked):
    room = OwnClass(questions=[TEXT])
    for text in ("it is lighter", "it has air in it"):
        room.hand_in(text)
    answer_id = room.ask(list_answers=room.room).list_answers.answers[marked].answer_id
    room.do(mark_answers={**room.room, "answer_ids": [answer_id], "verdict": VERDICT_CORRECT})
    [result] = room.results()
    assert (result.score.right, result.score.unmarked) == (1, 0)

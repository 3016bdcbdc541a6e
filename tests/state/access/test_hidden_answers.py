"""An answer that the caller can't see changes none of its results."""

import pytest

from gaia_grpc.state.answers.table import MAX_WAITING
from gaia_grpc.state.base.commands import FEATURE_LEVEL, SHARES_LEVEL
from tests.state.access.school import with_class
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_restored

LEVELS = pytest.mark.parametrize("level", [SHARES_LEVEL - 1, FEATURE_LEVEL])


def question(text="Why?", name="q", room=ROOM):
    return {"classroom_id": room, "question_id": name, "text": text, "references": ["so"]}


def hand_in(school, student, name="q", room=ROOM):
    ids = {"classroom_id": room, "student_id": student, "app_name": "math", "question_id": name}
    return school.apply_fields(submit_answer={**ids, "answer_key": name, "text": "so"})


def after_ben_left(level, *writers):
    school = with_class(level)
    school.do(put_question=question())
    for student in writers:
        hand_in(school, student)
    school.do(change_classroom={"classroom_id": ROOM, "remove_student_ids": ["ben"]})
    return school


@LEVELS
def test_a_question_with_only_hidden_answers_takes_a_new_text_and_loses_them(level):
    school = after_ben_left(level, "ben")
    assert "has answers" in school.refuse(put_question=question("How?")).message
    with school.caller("kim"):
        school.do(put_question=question() | {"hint": "Think."})
        result = school.apply_fields(put_question=question("How?"))
    left = school.ask(list_answers={"classroom_id": ROOM}).list_answers.answers
    assert (result.HasField("refusal"), len(left)) == ((0, 0) if level >= SHARES_LEVEL else (1, 1))
    check_restored(school.entries, len(school.entries) - 1)


def test_a_visible_answer_keeps_the_text_and_a_hidden_one_makes_no_further_page():
    school = after_ben_left(FEATURE_LEVEL, "ana", "ben")
    with school.caller("kim"):
        assert "has answers" in school.refuse(put_question=question("How?")).message
        page = school.ask(list_answers={"classroom_id": ROOM, "page_size": 1}).list_answers
    assert (len(page.answers), page.next_page_token) == (1, "")


@LEVELS
def test_answers_that_wait_in_another_classroom_refuse_no_hand_in(level):
    school = with_class(level)
    school.do(put_question=question())
    for name in map(str, range(MAX_WAITING + 1)):
        school.do(put_question=question(name=name, room="room-2"))
        last = hand_in(school, "ana", name, "room-2")
    assert last.refusal.reason == "TOO_MANY_ANSWERS"
    with school.caller("tablets"):
        assert hand_in(school, "ana").HasField("hand_in") == (level >= SHARES_LEVEL)

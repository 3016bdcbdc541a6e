"""A watch that follows the changes has the picture that reading all would give."""

import pytest

from gaia_grpc.state.answers import changes
from tests.state.answers.quiz import ROOM
from tests.state.answers.sets import CLOSED, NUMBER, OwnClass
from tests.state.answers.test_simulated import RandomLesson


def news(machine, watch, after=-1):
    return machine.ask(answer_changes={"watch": watch, "after": after}).answer_changes


def by_id(questions, answers):
    return {each.question_id: each for each in questions} | {at.answer_id: at for at in answers}


@pytest.mark.slow
@pytest.mark.parametrize(("seed", "kept"), [(0, 200), (1, 2)])
def test_no_change_of_a_random_lesson_is_missed(seed, kept, monkeypatch):
    monkeypatch.setattr(changes, "KEPT", kept)
    lesson, room = RandomLesson(seed), {"classroom_id": ROOM}
    known, position, followed = {}, -1, 0
    for _ in range(150):
        for _ in range(lesson.draw.randint(1, 4)):
            lesson.step()
        answers = [each for each in lesson.answers() if each.question_id == "q"]
        whole = by_id(lesson.ask(list_questions=room).list_questions.questions, answers)
        found = news(lesson, room | {"question_id": "q"}, position)
        if found.HasField("changes"):
            assert known | by_id(found.changes.questions, found.changes.answers) == whole
            followed += len(found.changes.answers)
        known, position = whole, found.position
    assert followed > 10


def test_a_hand_in_is_read_alone_and_many_in_parts():
    room = OwnClass(questions=[NUMBER] * 12)
    position = news(room, room.set_ids).position
    for place in range(12):
        room.hand_in("1", place)
    first = news(room, room.set_ids, position)
    rest = news(room, room.set_ids, first.position)
    parts = [(len(each.changes.answers), each.changes.more) for each in (first, rest)]
    assert parts == [(10, True), (2, False)]

    room.hand_in("2", name="Ben")
    one = news(room, room.set_ids, rest.position)
    assert [each.text for each in one.changes.answers] == ["2"]
    assert [each.counts.automatic for each in one.changes.questions] == [2]
    assert not news(room, room.room | {"set_id": "other"}, position).changes.answers
    with room.caller("lee"):
        asked = {"watch": room.set_ids, "after": position}
        assert room.query(answer_changes=asked).refusal.reason == "NOT_FOUND"
    room.do(put_set=room.revised(state=CLOSED))
    assert not news(room, room.set_ids, one.position).HasField("changes")


def test_only_a_changed_window_has_figures():
    room = OwnClass()
    room.hand_in("1")
    room.hand_in("1", name="Ben")
    asked = {"page": room.room, "least_version": room.machine.applied_index}
    found = room.ask(window_changes=asked).window_changes
    assert [each.student_id for each in found.page.aggregates] == [room.ids["Ben"]]
    assert found.unchanged == [f"{room.ids['Ana']}\ngaia"]


def test_a_wait_for_the_students_follows_the_title_of_their_class():
    room = OwnClass()
    before = room.ask(get_join=room.room).get_join.version
    room.do(put_own_class=room.room | {"name": "6b"})
    assert room.ask(get_join=room.room).get_join.version != before

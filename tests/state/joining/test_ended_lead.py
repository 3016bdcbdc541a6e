"""A pace that the teacher has left on classwork ends when no sign of a lesson is left."""

import pytest

from tests.state.answers.sets import FREE, OwnClass

MINUTE_MS = 60_000
JUST_LED_MS = 15 * MINUTE_MS


def paced():
    """Returns a class whose students sign in, and whose teacher has just paced its set."""
    room = OwnClass()
    room.lead(paced_question_id=room.set.question_ids[0])
    return room


def is_paced(room):
    (shown,) = [each for each in room.work().sets if each.set_id == room.set.set_id]
    return bool(shown.paced_question_id)


def test_it_holds_for_15_minutes_after_the_last_step_of_the_teacher():
    room = paced()
    room.wait(JUST_LED_MS - 1)
    assert is_paced(room)
    room.wait(1)
    assert not is_paced(room)


def test_it_holds_while_the_teacher_leads_another_set():
    room = paced()
    other = room.do(put_set=room.new_set([FREE])).question_set
    room.wait(JUST_LED_MS)
    assert not is_paced(room)
    room.lead(set_id=other.set_id, paused=True)
    assert is_paced(room)


def test_it_holds_while_a_lesson_runs():
    room = paced()
    room.wait(JUST_LED_MS)
    for name in ("Ben", "Cem"):
        room.hand_in("1", name=name)
    assert is_paced(room)


def test_it_holds_while_a_code_is_valid():
    room = paced()
    room.wait(JUST_LED_MS)
    code = room.do(open_join={**room.room, "code": "CODE"}).join_code
    assert is_paced(room)
    room.wait(code.end_ms - room.now_ms)
    assert not is_paced(room)


@pytest.mark.parametrize("stays", [("STAY_LESSON", "STAY_WEEK"), ("STAY_WEEK", "STAY_LESSON")])
def test_it_holds_while_any_device_is_signed_in_for_one_lesson(stays):
    room = OwnClass()
    for name, stay in zip(("Ben", "Cem"), stays, strict=True):
        room.do(open_join={**room.room, "code": stay, "stay": stay})
        assert not room.take(name, name, stay)
    end_ms = min(room.member(name).hold.end_ms for name in ("Ben", "Cem"))
    room.wait(end_ms - room.now_ms - JUST_LED_MS - 1)
    room.lead(paced_question_id=room.set.question_ids[0])
    room.wait(JUST_LED_MS)
    assert is_paced(room)
    room.now_ms += 1  # also before the timer of the hold has fired
    assert not is_paced(room)

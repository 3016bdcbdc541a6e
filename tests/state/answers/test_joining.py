"""Codes, holds and a teacher's own classes."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_DOOR

from gaia_grpc.state.base.commands import LATER_IDS_LEVEL
from tests.state.access.school import digest
from tests.state.answers.sets import CODE, OwnClass

MINUTE_MS, DAY_MS = 60_000, 86_400_000


@pytest.fixture
def room():
    room = OwnClass()
    room.do(open_join={**room.room, "code": CODE})
    return room


def as_operator(room, **command):
    with room.caller("pat"):
        return room.do(**command)


def switch(name, value):
    return {"update_settings": {"changes": [{"name": f"classroom.{name}", "value": value}]}}


def test_the_first_device_gets_a_name_and_its_retry_is_safe(room):
    assert [room.take(key=key) for key in ("key", "other", "key")] == ["", "NAME_HELD", ""]
    assert (room.holds(), room.holds(key="other")) == (True, False)
    assert room.take("Ben", code="ZZZZZZZZ") == "NO_SUCH_CODE"
    room.snapshot()


def test_a_code_ends_after_15_minutes_and_its_holds_after_3_hours(room):
    room.take()
    room.advance(15 * MINUTE_MS)
    assert (room.take("Ben"), room.take(), room.holds()) == ("NO_SUCH_CODE", "", True)
    room.advance(165 * MINUTE_MS)
    assert not room.holds()
    assert CODE.encode() not in room.snapshot()
    assert digest("key") not in room.snapshot()


def test_a_new_code_or_a_stop_ends_the_last_one(room):
    room.do(open_join={**room.room, "code": "NEW"})
    assert (room.take(), room.take(code="NEW")) == ("NO_SUCH_CODE", "")
    room.do(close_join=room.room)
    assert (room.take("Ben", code="NEW"), room.holds()) == ("NO_SUCH_CODE", True)


ENDS = {
    "free": lambda room: {"free_names": {**room.room, "student_ids": [room.ids["Ana"]]}},
    "free all": lambda room: {"free_names": {**room.room, "everybody": True}},
    "leave": lambda room: {"leave_name": {**room.student("Ana"), "key_sha256": digest("key")}},
    "end of the lesson": lambda room: {"end_lesson": room.room},
    "roster": lambda room: {
        "change_classroom": {**room.room, "remove_student_ids": [room.ids["Ana"]]}
    },
    "forget": lambda room: {"delete_student_data": {"student_id": room.ids["Ana"]}},
    "deletion": lambda room: {"delete_classroom": room.room},
    "setting": lambda room: switch("join_codes", "off"),
    "restore": lambda room: {"renew_cluster": {"number_floor": 1 << 40}},
}


@pytest.mark.parametrize("end", ENDS)
def test_what_ends_a_hold(room, end):
    room.take()
    as_operator(room, **ENDS[end](room))
    assert room.work(key="key") == "NAME_FREED"
    assert digest("key") not in room.snapshot()
    assert (room.take("Ben") == "NO_SUCH_CODE") == (
        end in ("deletion", "setting", "restore", "end of the lesson")
    )


def test_a_hold_for_a_week_outlasts_lessons(room):
    room.do(open_join={**room.room, "code": "WEEK", "stay": "STAY_WEEK"})
    room.take(code="WEEK")
    room.do(end_lesson=room.room)
    room.advance(7 * DAY_MS - 1)
    assert room.holds()
    room.advance(1)
    assert not room.holds()


def test_the_next_holder_reads_no_earlier_text_or_mark(room):
    room.take()
    room.hand_in("3/5")
    room.do(free_names={**room.room, "everybody": True})
    room.take(key="next")
    shown = room.work(key="next").sets[0].questions[0]
    assert (list(shown.answers), shown.earlier_answers, shown.attempts_left) == ([], 1, 4)


def test_a_teacher_needs_the_settings_except_to_delete(room):
    for name in ("join_codes", "own_classes"):
        as_operator(room, **switch(name, "off"))
    assert room.refuse(open_join={**room.room, "code": CODE}).reason == "JOIN_CODES_OFF"
    rename = {**room.room, "names": [{"student_id": room.ids["Ana"], "name": "Anna"}]}
    for body in ({"name": "6a"}, {**room.room, "add_names": ["Dan"]}, rename):
        assert room.refuse(put_own_class=body).reason == "OWN_CLASSES_OFF"
    room.do(put_own_class={**room.room, "remove_student_ids": [room.ids["Ana"]]})
    room.do(delete_own_class=room.room)


def test_a_teacher_reaches_no_other_class_and_no_foreign_id(room):
    roster = {"classroom_id": "7c", "teacher_ids": ["kim"], "student_ids": ["eva"]}
    as_operator(room, put_classroom=roster)
    eva = [{"student_id": "eva", "name": "Eva"}]
    assert room.refuse(put_own_class={**room.room, "names": eva}).reason == "NOT_FOUND"
    assert room.refuse(put_own_class={"name": "6a", "teacher_id": "lee"}).reason == "OTHER_TEACHER"
    room.do(put_own_class={"classroom_id": "7c", "names": eva})
    for change in ({"add_names": ["Dan"]}, {"remove_student_ids": ["eva"]}, {"name": "Mine"}):
        assert room.refuse(put_own_class={"classroom_id": "7c", **change}).reason == "NOT_OWN_CLASS"
    assert room.refuse(delete_own_class={"classroom_id": "7c"}).reason == "NOT_OWN_CLASS"
    with room.caller("lee"):
        of_codes = ("open_join", "close_join", "free_names", "confirm_names")
        for name in (*of_codes, "put_own_class", "delete_own_class"):
            assert room.refuse(**{name: room.room}).reason == "NOT_FOUND"
        assert room.query(get_join=room.room).refusal.reason == "NOT_FOUND"


def test_a_door_of_an_lms_takes_no_codes(room):
    with room.caller("pat"):
        room.add("lms", ROLE_DOOR, id_prefixes=["lms:"], lms_only=True)
    with room.caller("lms"):
        for asked in ({"look_up_code": {"code": CODE}}, {"get_work": room.student("Ana")}):
            assert room.query(**asked).refusal.reason == "NOT_YOUR_CLASS"


def test_the_export_has_name_and_hold_and_a_removed_student_leaves_no_trace(room):
    room.take()
    room.hand_in("4711")
    with room.caller("pat"):
        data = room.ask(
            export_student_data={"student_id": room.ids["Ana"]}
        ).export_student_data.data
    assert (data.memberships[0].typed_name, data.memberships[0].hold.stay) == ("Ana Berg", 1)
    room.do(put_own_class={**room.room, "remove_student_ids": [room.ids["Ana"]]}, request_id="r")
    left = room.snapshot()
    assert not [each for each in ("Ana Berg", room.ids["Ana"], "4711") if each.encode() in left]
    assert b"Ben Cole" in left
    assert room.machine.deletion_index == room.machine.applied_index


def test_a_slow_hand_in_brings_no_removed_student_back(room):
    room.do(put_own_class={**room.room, "remove_student_ids": [room.ids["Ana"]]})
    body = {"app_name": "gaia", "answer_key": "k", "question_id": room.set.question_ids[0]}
    with room.caller("pat"):  # as in an open cluster, no rule of access holds an operator back
        refusal = room.refuse(submit_answer={**room.student("Ana"), **body, "text": "1"})
    assert refusal.reason == "NOT_YOUR_CLASS"


def test_deleting_the_class_forgets_its_students_but_not_those_of_the_school(room):
    as_operator(room, change_classroom={**room.room, "add_student_ids": ["pupil-17"]})
    room.ids["Eva"] = "pupil-17"
    for name in room.ids:
        room.hand_in("1", name=name)
    room.do(delete_own_class=room.room)
    room.snapshot()
    for _ in room.ids:
        room.do(advance_time={})
    left = room.snapshot()
    assert [name for name, each in room.ids.items() if each.encode() in left] == ["Eva"]
    assert b"Fractions" not in left


def test_names_go_400_days_after_the_last_code(room):
    room.advance(300 * DAY_MS)
    room.do(open_join={**room.room, "code": "AGAIN"})
    for days, names in ((399, 3), (1, 0)):
        room.advance(days * DAY_MS)
        room.do(advance_time={})
        assert sum(bool(each.name) for each in room.members()) == names


def test_limits_and_the_school_of_a_new_class(room):
    too_many = {**room.room, "add_names": ["X"] * 58}
    assert room.refuse(put_own_class=too_many).reason == "TOO_MANY_STUDENTS"
    as_operator(room, put_school={"school_id": "oak"})
    with room.caller("pat"):
        room.do(put_classroom={"classroom_id": "7c", "teacher_ids": ["kim"]}, school_id="oak")
    made = {room.do(put_own_class={"name": "6a"}).own_class_id for _ in range(19)}
    schools = {
        room.ask(get_classroom={"classroom_id": at}).get_classroom.classroom.school_id
        for at in made
    }
    assert (len(made), schools) == (19, {"oak"})
    assert room.refuse(put_own_class={"name": "6a"}).reason == "TOO_MANY_OWN_CLASSES"


@pytest.mark.parametrize("level", [LATER_IDS_LEVEL, LATER_IDS_LEVEL - 1])
def test_the_ids_of_later_students_sort_last_from_their_level_on(level):
    room, names = OwnClass(level=level), [f"New {at}" for at in range(12)]
    for name in names:
        room.do(put_own_class=room.room | {"add_names": [name]})
    members = sorted(room.members(), key=lambda each: each.student_id)
    assert ([each.name for each in members[3:]] == names) == (level == LATER_IDS_LEVEL)

"""Who is online, and at which question."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_DOOR
from gaia.classroom.v1.student_data_pb2 import StudentData

from gaia_grpc.cli.schools.student_page import page_of
from gaia_grpc.state.base import topics
from gaia_grpc.state.joining import places
from gaia_grpc.web.topics.presence import read_presence
from tests.state.answers.sets import OwnClass
from tests.state.answers.test_joining import DAY_MS, ENDS, MINUTE_MS, as_operator


@pytest.fixture
def room():
    return OwnClass()


def shown(room):
    return room.ask(get_places=room.room).get_places.places


def online(room):
    names = {student_id: name for name, student_id in room.ids.items()}
    return {names[each.student_id]: each.online for each in shown(room)}


def test_a_place_is_dated_by_its_question_and_wakes_only_its_own_topic(room):
    start_ms, first = room.now_ms, room.set.question_ids[0]
    assert room.report(room.place(since_ms=5))
    room.advance(1_000)
    room.machine.take_touched()
    assert not room.report(room.place())
    assert room.machine.take_touched() == []
    room.report(room.place(writing_question_ids=[first, "hello teacher", first]))
    assert room.machine.take_touched() == [topics.places(room.set.classroom_id)]
    assert [(at.since_ms, at.writing_question_ids) for at in shown(room)] == [(start_ms, [first])]
    room.report(room.place(question_id="hello teacher"))
    assert [(at.since_ms, at.question_id) for at in shown(room)] == [(start_ms + 1_000, "")]


def test_the_export_and_its_page_have_the_place(room):
    room.report(room.place(writing_question_ids=room.set.question_ids))
    assert room.membership().place == shown(room)[0]
    page = page_of(StudentData(memberships=[room.membership()]), [], "today")
    assert "online since 2023-11-14 22:13:20, at question q-1, with text that is not" in page


def test_one_lease_keeps_all_online_and_an_offline_place_goes_after_45_minutes(room):
    room.report(room.place(), room.place("Ben"))
    for _ in range(2):
        room.advance(44_999)
        assert (room.report(), online(room)) == (False, {"Ana": True, "Ben": True})
    room.advance(45_000)
    assert online(room) == {"Ana": False, "Ben": False}
    assert {each.question_id for each in shown(room)} == {room.set.question_ids[0]}
    assert room.report(room.place())
    room.snapshot()
    room.advance(45 * MINUTE_MS)
    assert online(room) == {"Ana": False}


def test_a_name_that_is_held_for_a_week_is_absent_on_the_next_day(room):
    def state():
        return read_presence([room.member()], shown(room))[room.ids["Ana"]].state

    room.do(open_join={**room.room, "code": "WEEK", "stay": "STAY_WEEK"})
    assert (room.take(code="WEEK"), state()) == ("", "in")
    room.report(room.place(key="key"))
    room.advance(45_000)
    assert state() == "offline"
    room.advance(45 * MINUTE_MS)
    room.snapshot()
    assert (room.holds(), state()) == (True, "out")
    room.report(room.place(key="key"))
    assert state() == "online"


def test_an_outage_of_the_cluster_turns_nobody_offline(room):
    room.report(room.place())
    room.do(catch_up={"to_ms": room.now_ms + DAY_MS // 2, "clocks": 2, "agreed": True})
    room.now_ms += DAY_MS // 2
    room.advance(1_000)
    assert (room.report(), online(room)) == (False, {"Ana": True})


def test_a_retry_hears_again_that_the_reporter_was_unknown(room):
    assert [room.report(request_id=each) for each in "aab"] == [True, True, False]


def test_a_page_that_went_on_at_another_process_stays_online(room):
    room.report(room.place())
    room.report(room.place(), reporter="other")
    room.report(room.place(online=False))
    room.advance(30_000)
    room.report(reporter="other")
    room.advance(30_000)
    assert online(room) == {"Ana": True}
    room.report(room.place(online=False), room.place("Ben"), reporter="other")
    assert online(room) == {"Ana": False, "Ben": True}
    room.do(end_lesson=room.room)
    assert online(room) == {"Ben": True}


@pytest.mark.parametrize("end", ENDS)
def test_a_place_goes_with_its_hold_and_no_late_report_brings_it_back(room, end):
    room.join("key")
    room.report(room.place(key="key"))
    assert online(room) == {"Ana": True}
    as_operator(room, **ENDS[end](room))
    assert room.report(room.place(key="key")) == (end == "restore")
    with room.caller("pat"):
        assert not shown(room)
    room.snapshot()


def test_a_deleted_student_leaves_no_trace_and_a_late_report_marks_the_log(room):
    room.report(room.place(), room.place("Ben"), request_id="r")
    as_operator(room, **ENDS["forget"](room))
    room.report(room.place("Ben"))
    assert room.machine.deletion_index < room.machine.applied_index
    room.report(room.place())
    assert room.machine.deletion_index == room.machine.applied_index
    assert room.ids["Ana"].encode() not in room.snapshot()


@pytest.mark.parametrize("names", [("Ana", "Ben"), ("Ben", "Ana")])
def test_a_deleted_students_place_beside_a_classmates_marks_the_log_for_erasure(room, names):
    as_operator(room, **ENDS["forget"](room))
    room.report(*map(room.place, names))
    assert room.machine.deletion_index == room.machine.applied_index


def test_callers_stay_within_what_is_theirs(room):
    course = {"classroom_id": "lms:1"}
    with room.caller("pat"):
        room.add("lms", ROLE_DOOR, id_prefixes=["lms:"], lms_only=True)
        for school_id in ("oak", "elm"):
            room.do(put_school={"school_id": school_id})
        room.do(put_classroom={**course, "student_ids": ["lms:eva"]}, school_id="oak")
    eva = room.place(**course, student_id="lms:eva")
    room.report(room.place("Ben"))
    assert room.report(room.place(), room.place("Ben", online=False), door="lms")
    assert online(room) == {"Ben": True}
    for school_id, count in (("elm", 0), ("oak", 1)):
        assert room.report(eva, door="lms", school_id=school_id)
        with room.caller("pat"):
            assert len(room.ask(get_places=course).get_places.places) == count
    assert room.query(get_places=course).refusal.reason == "NOT_FOUND"


def test_limits_and_a_lapse_that_takes_several_entries(room, monkeypatch):
    students = [f"s{number}" for number in range(1_001)]
    as_operator(room, change_classroom={**room.room, "add_student_ids": students})
    room.report(*[room.place(student_id=each) for each in students])
    monkeypatch.setattr(places, "MAX_REPORTERS", 1)
    assert room.refuse(report_places={"reporter_id": "other"}).reason == "RESOURCE_EXHAUSTED"
    room.now_ms += 45_000
    room.do(advance_time={})
    assert (len(shown(room)), sum(each.online for each in shown(room))) == (1_000, 200)
    room.snapshot()
    assert room.report()


def test_a_device_whose_hold_has_expired_does_not_come_online(room):
    room.join("old")
    room.now_ms += DAY_MS  # no timer has removed the hold yet
    room.join("new", name="Ben")
    room.report(room.place(key="old"), room.place("Ben", key="new"))
    assert online(room) == {"Ben": True}

"""Seating plans: who may see them, what they survive, and how they go."""

import pytest

from gaia_grpc.state.base.commands import TERM_LEVEL
from tests.state.access.school import with_class
from tests.state.metrics.lessons import ROOM
from tests.state.snapshots import restored, whole_snapshot


def plan(*seats, classroom_id=ROOM, turned=False):
    listed = [{"place": place, "student_id": student} for place, student in seats]
    return {"classroom_id": classroom_id, "seats": listed, "turned": turned}


def seats_of(school):
    found = school.ask(get_seats={"classroom_id": ROOM}).get_seats
    return (
        [(each.place, each.student_id) for each in found.plan.seats]
        if found.HasField("plan")
        else None
    )


def roster(*students):
    return {"classroom_id": ROOM, "teacher_ids": ["kim"], "student_ids": students}


@pytest.fixture
def school():
    school = with_class()
    assert seats_of(school) is None
    with school.caller("kim"):
        school.do(put_seats=plan((7, "ana"), (0, "ben"), (3, "cem"), turned=True), request_id="r")
    return school


def test_only_the_teachers_of_a_class_see_and_move_its_seats(school):
    with school.caller("lee"):
        assert school.refuse(put_seats=plan()).reason == "NOT_FOUND"
        assert school.query(get_seats={"classroom_id": ROOM}).refusal.reason == "NOT_FOUND"
        school.do(put_seats=plan(classroom_id="room-2"))
    school.do(change_classroom={"classroom_id": ROOM, "add_teacher_ids": ["lee"]})
    with school.caller("lee"):
        assert seats_of(school) == [(0, "ben"), (7, "ana")]
        assert school.ask(get_seats={"classroom_id": ROOM}).get_seats.plan.turned


def test_seats_survive_changes_of_the_roster_and_hide_who_has_left(school):
    school.do(put_classroom=roster("ana", "cem"))
    assert seats_of(school) == [(7, "ana")]
    school.do(import_classrooms={"classrooms": [roster("ana", "ben")]})
    assert seats_of(school) == [(0, "ben"), (7, "ana")]


def test_a_deleted_student_leaves_no_seat_even_outside_the_roster(school):
    school.do(put_classroom=roster("ana", "zoe"))
    assert b"ben" in whole_snapshot(school.machine)
    school.do(delete_student_data={"student_id": "ben"})
    assert b"ben" not in whole_snapshot(school.machine)
    assert seats_of(school) == [(7, "ana")]


def test_a_later_class_with_the_same_id_inherits_no_seats(school):
    school.do(delete_classroom={"classroom_id": ROOM})
    assert school.refuse(put_seats=plan()).reason == "NOT_FOUND"
    school.do(put_classroom=roster("ana", "ben"))
    assert seats_of(school) is None


def test_a_snapshot_has_the_seats(school):
    data = whole_snapshot(school.machine)
    school.machine = restored(data)
    assert whole_snapshot(school.machine) == data
    assert seats_of(school) == [(0, "ben"), (7, "ana")]


@pytest.mark.parametrize(
    "seats", [[(0, "ana"), (0, "ben")], [(0, "ana"), (1, "ana")], [(1_000, "ana")], [(0, "")]]
)
def test_an_impossible_plan_is_refused(school, seats):
    assert school.refuse(put_seats=plan(*seats)).field == "seats"


def test_an_older_level_has_no_seats():
    assert with_class(TERM_LEVEL - 1).refuse(put_seats=plan()).reason == "FEATURE_LEVEL"

"""A plan tells the classrooms of its school from those of another school, and of none."""

import pytest
from gaia.classroom.v1.classroom_pb2 import Classroom

from gaia_grpc.rosters.dates import Stage
from gaia_grpc.rosters.enrollments import digest_of
from gaia_grpc.rosters.plan import Policy, Target, make_plan
from gaia_grpc.rosters.reader import Export, Roster
from tests.rosters.test_damage import SETTINGS

DELTA = {"has_all_classes": False, "has_all_members": False}


def room(name, school_id, **fields):
    return Classroom(classroom_id=name, name="A", school_id=school_id, **fields)


def planned(school_id, rooms, rosters=(), **export):
    """With `school_id`, the cell also serves elm. Without, it serves only oak."""
    others = ["elm" if school_id else "oak"]
    target = Target({each.classroom_id: each for each in rooms}, SETTINGS, school_id, others)
    return make_plan(Export({at.classroom_id: at for at in rosters}, **export), target, Policy())


def changed(plan):
    return [each.after.classroom_id for each in plan.changes]


def test_classrooms_of_other_schools_and_ended_classes_do_not_count_as_not_in_the_files():
    owners = {"1a": "oak", "1b": "oak", "2a": "oak", "2b": "oak", "3a": "", "4a": "elm"}
    rosters = [Roster("1a", "A"), Roster("1b", "A", stage=Stage.ENDED)]
    plan = planned("oak", [room(*each) for each in owners.items()], rosters)
    assert (plan.changes, plan.unchanged, plan.not_in_files) == ([], 1, 3)


@pytest.mark.parametrize(("school_id", "left"), [("oak", ["5b"]), ("", ["5b", "6a"])])
def test_a_deleted_person_leaves_only_the_classrooms_of_the_named_school(school_id, left):
    rooms = [room("5b", "oak", teacher_ids=["kim"]), room("6a", "", teacher_ids=["kim"])]
    assert changed(planned(school_id, rooms, leaving={("teacher", "kim")}, **DELTA)) == left


@pytest.mark.parametrize(
    ("school_id", "owner", "is_added"),
    [("oak", "oak", True), ("oak", "", True), ("", "oak", True), ("oak", "elm", False)],
)
def test_a_classroom_of_another_school_vouches_for_no_teacher(school_id, owner, is_added):
    rooms, rosters = [room("6a", owner, teacher_ids=["kim"])], [Roster("5b", "A", {"kim"})]
    plan = planned(
        school_id, rooms, rosters, has_people=True, unlisted={("teacher", "kim")}, **DELTA
    )
    assert [each.after.teacher_ids for each in plan.changes] == [["kim"] * is_added]


@pytest.mark.parametrize("role", ["teacher", "student"])
@pytest.mark.parametrize(("owner", "changes"), [("", ["5b"]), ("oak", []), ("elm", [])])
def test_outdated_enrollments_give_a_school_only_a_classroom_of_none(role, owner, changes):
    known = {f"{role}_ids": ["7"], "enrollments": {f"{role}s": [digest_of("old")]}}
    given = {f"{role}_ids": {"7"}, "enrollments": {(role, "7"): {digest_of("new")}}}
    plan = planned("oak", [room("5b", owner, **known)], [Roster("5b", "A", **given)])
    assert (changed(plan), plan.problems) == (changes, [])


@pytest.mark.parametrize(("owner", "is_new"), [("", True), ("gone", False)])
def test_a_classroom_that_is_taken_over_shares_its_people_anew_if_it_had_no_school(owner, is_new):
    rooms = [room("5b", owner, student_ids=["7"]), room("6a", "elm", student_ids=["7"])]
    plan = planned("oak", rooms, [Roster("5b", "B", student_ids={"7"})])
    assert ["would share these ids: student 7" in at for at in plan.problems] == [True] * is_new

"""A plan tells the classrooms of its school from those of another school, and of none."""

import pytest
from gaia.classroom.v1.classroom_pb2 import Classroom

from gaia_grpc.rosters.dates import Stage
from gaia_grpc.rosters.plan import Policy, Target, make_plan
from gaia_grpc.rosters.reader import Export, Roster
from tests.rosters.test_damage import SETTINGS

DELTA = {"has_all_classes": False}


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


@pytest.mark.parametrize(("other", "left"), [("oak", ["5b", "own:1"]), ("elm", []), ("", [])])
def test_a_teacher_who_has_left_her_only_school_leaves_her_own_classes(other, left):
    rooms = [room("own:1", "", teacher_ids=["kim"]), room("5b", other, teacher_ids=["kim"])]
    assert changed(planned("oak", rooms, leaving={("teacher", "kim")})) == left


@pytest.mark.parametrize(
    ("owner", "is_imported", "left"), [("oak", True, ["4b"]), ("oak", False, []), ("elm", True, [])]
)
def test_a_class_that_dropped_out_before_the_upgrade_loses_unlisted_teachers(
    owner, is_imported, left
):
    people = {"teacher_ids": ["kim", "lee"], "student_ids": ["ana"]}
    rooms = [room("4b", owner, enrollments={"with_people": is_imported}, **people)]
    plan = planned("oak", rooms, teachers={"lee"})
    assert changed(plan) == left
    assert all(
        [*at.after.teacher_ids, *at.after.student_ids] == ["lee", "ana"] for at in plan.changes
    )


@pytest.mark.parametrize(("owner", "is_new"), [("", True), ("gone", False)])
def test_a_classroom_that_is_taken_over_shares_its_people_anew_if_it_had_no_school(owner, is_new):
    rooms = [room("5b", owner, student_ids=["7"]), room("6a", "elm", student_ids=["7"])]
    plan = planned("oak", rooms, [Roster("5b", "B", student_ids={"7"})])
    assert ["would share these ids: student 7" in at for at in plan.problems] == [True] * is_new


@pytest.mark.parametrize("flag", ["with_people", "with_terms"])
@pytest.mark.parametrize("name", ["5b", "7c"])
def test_the_first_import_after_the_upgrade_needs_the_files_that_the_last_one_had(flag, name):
    rooms, rosters = [room("5b", "oak", enrollments={flag: True})], [Roster(name, "A", {"kim"})]
    [problem] = planned("oak", rooms, rosters, lacks_terms=True).problems
    assert "the last import had" in problem
    assert planned("oak", rooms, rosters, teachers={"kim"}).problems == []

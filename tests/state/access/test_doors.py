"""Apps for all classrooms, and the role of doors."""

import pytest
from gaia.access.v1 import access_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.base.commands import DOORS_LEVEL, FEATURE_LEVEL, SHARES_LEVEL
from tests.state.access.school import APP, READER, with_class
from tests.state.metrics.lessons import ROOM
from tests.state.snapshots import restored, whole_snapshot
from tests.state.test_schools_apart import publish

DOOR = access_pb2.ROLE_DOOR
ACCEPTED = metrics_pb2.BATCH_STATUS_ACCEPTED
FOR_ALL = [{"role": APP, "all_classrooms": True}, {"role": DOOR}]


@pytest.mark.parametrize("fields", FOR_ALL)
def test_metrics_of_every_classroom_pass_if_its_roster_names_the_student(fields):
    school = with_class()
    school.add("all", **fields)
    with school.caller("all"):
        assert school.errors(1, student="ana").status == ACCEPTED
        assert school.errors(1, student="cem", classroom_id="room-2").status == ACCEPTED
        for wrong in ({"student": "cem"}, {"classroom_id": "none"}, {"timeline_id": "t"}):
            refused = school.errors(1, **wrong)
            assert (refused.reason, refused.cause) == ("NOT_YOUR_CLASS", "")


@pytest.mark.parametrize("fields", FOR_ALL)
def test_a_missing_classroom_is_found_in_the_rosters_as_they_are_now(fields):
    school = with_class()
    school.add("all", **fields)

    def placed():
        with school.caller("all"):
            result = school.errors(1, student="cem", classroom_id="")
        return result.message or school.window("cem").classroom_id

    assert placed() == "room-2"
    school.do(change_classroom={"classroom_id": "new", "add_student_ids": ["cem"]})
    assert "several" in placed()
    school.do(delete_classroom={"classroom_id": "room-2"})
    assert placed() == "new"
    school.do(delete_student_data={"student_id": "cem"})
    assert "no roster" in placed()


@pytest.mark.parametrize(
    "command",
    [
        {"put_classroom": {"classroom_id": ROOM}},
        {"put_classroom": {"classroom_id": "lms:1", "teacher_ids": ["kim"]}},
        {"put_classroom": {"classroom_id": "lms:1", "student_ids": ["ana"]}},
        {"put_classroom": {"classroom_id": "new"}},
        {"change_classroom": {"classroom_id": "lms:1", "add_teacher_ids": ["kim"]}},
        {"change_classroom": {"classroom_id": "lms:1", "remove_teacher_ids": ["kim"]}},
        {"change_classroom": {"classroom_id": "lms:1", "remove_student_ids": ["ana"]}},
        {"put_classroom": {"classroom_id": "lms:mixed", "student_ids": ["lms:a"]}},
        {"change_classroom": {"classroom_id": ROOM, "add_teacher_ids": ["lms:t"]}},
        {"change_classroom": {"classroom_id": "lms:1", "add_student_ids": ["ana"]}},
        {"change_classroom": {"classroom_id": "lms:1", "add_student_ids": ["other:a"]}},
        {"change_classroom": {"classroom_id": "lms:mixed", "add_teacher_ids": ["lms:t"]}},
    ],
)
def test_a_door_changes_only_rosters_in_which_all_ids_are_its_own(command):
    school = with_class()
    school.add("web", DOOR, id_prefixes=["lms:", "moodle:"])
    school.add("plain", DOOR)
    school.do(put_classroom={"classroom_id": "lms:mixed", "student_ids": ["ana"]})
    own = {"classroom_id": "lms:1", "add_teacher_ids": ["lms:t"], "add_student_ids": ["moodle:a"]}
    with school.caller("web"):
        assert school.do(change_classroom=own).classroom.student_ids == ["moodle:a"]
        assert school.refuse(**command).reason == "NOT_YOUR_ROSTER"
    with school.caller("plain"):
        assert school.refuse(change_classroom=own).reason == "NOT_YOUR_ROSTER"


def test_the_questions_of_a_class_are_for_its_apps_and_for_those_of_all_classrooms():
    school = with_class()
    school.add("all", APP, all_classrooms=True)
    school.add("web", DOOR)

    def reasons(token):
        with school.caller(token):
            found = [school.query(list_question_texts={"classroom_id": at}) for at in (ROOM, "6a")]
        return [each.refusal.reason for each in found]

    assert reasons("tablets") == ["", "NOT_YOUR_CLASS"]
    assert reasons("all") == reasons("web") == ["", ""]


@pytest.mark.parametrize(("level", "room"), [(SHARES_LEVEL - 1, ""), (FEATURE_LEVEL, "oak-5b")])
def test_the_school_of_a_batch_decides_between_two_students_with_one_id(level, room):
    school = with_class(level)
    for name in ("elm", "oak"):
        school.do(put_school={"school_id": name})
        roster = {"classroom_id": f"{name}-5b", "student_ids": ["17"], "same_people": True}
        school.do(put_classroom=roster, school_id=name)
    school.add("all", APP, all_classrooms=True)
    with school.caller("all"):
        assert "several" in publish(school, "").message
        assert bool(publish(school, "", school="oak").accepted_count) == bool(room)
    found = school.query(get_aggregate={"student_id": "17", "app_name": "math"})
    assert found.get_aggregate.aggregate.classroom_id == room


def test_a_door_reads_no_more_than_a_reader():
    school = with_class()
    school.add("web", DOOR)
    school.errors(5, 4, 3, 2, 1, student="ana")
    task_id = school.enqueue(payload=b"essay")
    assert school.alerts()
    with school.caller("web"):
        assert school.alerts() == []
        assert school.task(task_id).payload == b""


@pytest.mark.parametrize(
    ("fields", "field"),
    [
        ({"role": READER, "all_classrooms": True}, "all_classrooms"),
        ({"role": APP, "all_classrooms": True, "classroom_ids": [ROOM]}, "all_classrooms"),
        ({"role": APP, "classroom_ids": [ROOM], "id_prefixes": ["lms:"]}, "id_prefixes"),
        ({"role": DOOR, "id_prefixes": [""]}, "id_prefixes"),
        ({"role": DOOR, "id_prefixes": ["room"]}, "id_prefixes"),
    ],
)
def test_a_field_must_fit_the_role(fields, field):
    assert with_class().refuse(put_principal={"principal_id": "x", **fields}).field == field


def test_below_their_level_apply_knows_neither():
    school = with_class(DOORS_LEVEL - 1)
    assert school.refuse(put_principal={"principal_id": "x", "role": DOOR}).field == "role"
    body = {"principal_id": "x", "role": APP, "classroom_ids": [ROOM], "all_classrooms": True}
    found = school.do(put_principal=body | {"id_prefixes": ["lms:"]}).principal
    assert (found.all_classrooms, found.id_prefixes) == (False, [])


def test_a_snapshot_keeps_both():
    school = with_class()
    school.add("all", APP, all_classrooms=True)
    school.add("web", DOOR, id_prefixes=["lms:"])
    school.machine = restored(whole_snapshot(school.machine))
    found = school.ask(list_principals={}).list_principals.principals
    assert [each.principal_id for each in found if each.all_classrooms] == ["all"]
    assert [list(each.id_prefixes) for each in found if each.role == DOOR] == [["lms:"]]

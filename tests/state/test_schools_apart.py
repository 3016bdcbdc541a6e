"""Two schools whose exports both count from 1."""

import random

import pytest
from gaia.classroom.v1.classroom_pb2 import Classroom

from gaia_grpc.rosters.plan import Policy, Target, make_plan
from gaia_grpc.rosters.reader import Export, Roster
from gaia_grpc.state.base.commands import FEATURE_LEVEL, SHARES_LEVEL
from tests.state.access.school import APP, School
from tests.state.snapshot_checks import check_restored

LIMITS = {"classroom.max_classrooms": "100", "classroom.max_members": "1000"}


def room(name, teachers="7", students="17"):
    return {"classroom_id": name, "teacher_ids": teachers.split(), "student_ids": students.split()}


def imports(school, *rooms, **fields):
    return {"import_classrooms": {"classrooms": rooms, **fields}, "school_id": school}


def with_oak(level=FEATURE_LEVEL):
    log = School(level=level).secure()
    for school in ("oak", "elm"):
        log.do(put_school={"school_id": school})
    log.do(**imports("oak", room("oak-5b")))
    return log


def rooms_of(log, school=""):
    return list(log.ask(list_classrooms={}, school_id=school).list_classrooms.classrooms)


def publish(log, classroom, app="math", school="", student="17"):
    batch = {"classroom_id": classroom, "student_id": student, "app_name": app}
    batch |= {"school_id": school, "event_id": str(log.machine.applied_index)}
    column = {"metric_type": "help", "time_offsets_ms": bytes(8), "values_micro": b"\1" + bytes(7)}
    return log.do(publish_metrics={"batches": [{**batch, "columns": [column]}]}).publish.results[0]


def lessons_of(log, school):
    found = log.ask(list_lessons={"student_id": "17"}, school_id=school).list_lessons.lessons
    return sorted(each.classroom_id for each in found)


def test_an_import_that_would_join_people_is_refused_until_it_is_confirmed():
    log = with_oak()
    wanted = (room("elm-6a", "8", "18"), room("elm-5b"))
    refusal = log.refuse(**imports("elm", *wanted), request_id="r")
    assert refusal.reason == "IDS_SHARED"
    assert "teacher 7 (oak), student 17 (oak)." in refusal.message
    assert not rooms_of(log, "elm")
    assert b"student 17" not in b"".join(log.machine.encode())
    log.do(**imports("elm", *wanted, same_people=True))
    # They change their class, which joins nobody anew.
    log.do(**imports("elm", room("elm-6a", "7 8", "17 18"), room("elm-5b", "", "")))
    assert "teacher 8 (elm)." in log.refuse(**imports("oak", room("oak-5b", "7 8"))).message
    assert log.refuse(**imports("", room("oak-5b", "7 8"))).reason == "IDS_SHARED"
    log.do(**imports("oak", room("oak-5b", "7 18", "8 17")))  # another role is another person


def test_single_changes_report_shared_ids_also_when_repeated():
    log = with_oak()
    roster = room("elm-5b", "7 8", "18") | {"same_people": True}
    put = {"put_classroom": roster, "school_id": "elm", "request_id": "r"}
    for _ in range(2):
        assert (log.do(**put).shared.teacher_ids, log.do(**put).shared.student_ids) == (["7"], [])
    change = {"classroom_id": "elm-5b", "add_student_ids": ["17"], "remove_teacher_ids": ["7"]}
    shared = log.do(change_classroom=change | {"same_people": True}).shared
    assert (shared.teacher_ids, shared.student_ids) == ([], ["17"])
    assert not log.do(put_classroom=room("club")).HasField("shared")


def test_below_the_level_schools_are_joined_as_before():
    log = with_oak(SHARES_LEVEL - 1)
    log.do(**imports("elm", room("elm-5b"), prefixed_ids=True))
    assert not log.do(put_classroom=room("elm-5b"), school_id="elm").HasField("shared")
    assert len(rooms_of(log, "elm")) == 2
    assert not log.ask(list_schools={}).list_schools.schools[0].prefixed_ids
    assert publish(log, "oak-5b", school="elm").accepted_count == 1
    deleted = log.do(delete_student_data={"student_id": "17"}, school_id="oak").deleted
    assert (deleted.removed_memberships, deleted.id_is_shared) == (2, False)


def test_the_plan_and_apply_refuse_the_same_imports():
    draw, log, verdicts = random.Random(1), with_oak(), set()
    for step in range(150):
        school = draw.choice(["oak", "elm", ""])
        names = [f"{school or draw.choice(['oak', 'elm'])}-{draw.randrange(3)}" for _ in range(2)]
        rosters = {
            name: Roster(name, "", {str(draw.randrange(9))}, {str(draw.randrange(9))})
            for name in names
        }
        if not school:  # a plan needs one, and takes over a classroom that has none
            school, name = names[0][:3], f"{names[0]}-{step}"
            teacher, student = str(draw.randrange(9)), str(draw.randrange(9))
            log.do(put_classroom=room(name, teacher, student))
            rosters = {name: Roster(name, "", {teacher}, {student})}
        rooms = {each.classroom_id: each for each in rooms_of(log)}
        target = Target(rooms, LIMITS, school, {"oak", "elm"} - {school})
        plan = make_plan(Export(rosters), target, Policy())
        changes = [each.after for each in plan.changes]
        result = log.apply_fields(**imports(school, *changes))
        assert bool(plan.problems) == (result.refusal.reason == "IDS_SHARED")
        verdicts.add(bool(plan.problems))
        if plan.problems and draw.random() < 0.3:
            log.do(**imports(school, *changes, same_people=True))
    assert verdicts == {True, False}


def test_one_import_without_a_school_cannot_give_two_schools_a_new_id():
    log = with_oak()
    log.do(**imports("elm", room("elm-5b", "8", "18")))
    both = room("oak-5b", "7", "17 19"), room("elm-5b", "8", "18 19")
    assert "student 19 (oak)." in log.refuse(**imports("", *both)).message


def test_a_hidden_classroom_with_the_same_id_is_named_as_the_cause():
    log = with_oak()
    new = {**room("oak-5b", "8", "18"), "expected_update_time": Classroom().update_time}
    assert log.refuse(**imports("elm", new)).reason == "NAME_TAKEN"


def test_a_school_keeps_its_prefix():
    log = with_oak()
    log.do(**imports("elm", room("elm:5b", "elm:7", "elm:17"), prefixed_ids=True))
    log.do(**imports("elm", room("elm:6a", "elm:7", "elm:18")))
    log.do(close_school={"school_id": "elm"})
    log.do(put_school={"school_id": "elm"})
    assert [each.prefixed_ids for each in log.ask(list_schools={}).list_schools.schools] == [1, 0]
    check_restored(log.entries, len(log.entries) - 1)


def test_a_prefix_does_not_change_since_when_a_school_is_open():
    log = with_oak()
    before = log.ask(list_schools={}).list_schools
    log.advance(5_000)
    log.do(**imports("elm", prefixed_ids=True))
    [elm] = log.ask(list_schools={"after_index": before.through_index}).list_schools.schools
    assert (elm.prefixed_ids, elm.update_time) == (True, before.schools[0].update_time)


def test_a_deletion_spares_the_stored_outcomes_of_another_school():
    log = with_oak()
    log.do(**imports("elm", room("elm-5b"), same_people=True))
    calls = {}
    for school in ("oak", "elm"):
        publish(log, f"{school}-5b", app=school)
        [alert] = log.ask(list_alerts={}, school_id=school).list_alerts.alerts
        app = {"principal_id": school, "role": APP, "classroom_ids": [f"{school}-5b"]}
        about = {"alert_id": alert.alert_id, "teacher_id": "7"}
        calls[school, "alert"] = {"acknowledge_alert": about}
        calls[school, "intervention"] = {
            "record_intervention": {**about, "student_id": "17", "kind": "help"}
        }
        calls[school, "principal"] = {"put_principal": {**app, "student_id": "17"}}

    def naming():
        results = {
            key: log.do(**call, request_id="-".join(key), school_id=key[0])
            for key, call in calls.items()
        }
        return [key[0] for key, result in results.items() if getattr(result, key[1]).student_id]

    assert naming() == ["oak"] * 3 + ["elm"] * 3
    log.do(delete_student_data={"student_id": "17"}, school_id="oak")
    assert naming() == ["elm"] * 3
    log.do(delete_student_data={"student_id": "17"})
    assert naming() == []


def test_a_refusal_names_ten_people_and_counts_the_rest():
    log, many = with_oak(), " ".join(map(str, range(20, 32)))
    log.do(**imports("oak", room("oak-6a", "", many)))
    refusal = log.refuse(**imports("elm", room("elm-6a", "", many)))
    assert "student 29 (oak) and 2 more." in refusal.message


def test_an_app_of_all_classrooms_stays_in_the_school_that_it_names():
    log = with_oak()
    log.add("lms", APP, all_classrooms=True)
    with log.caller("lms"):
        assert publish(log, "", school="elm").reason == "NOT_YOUR_CLASS"
    log.do(**imports("elm", room("elm-5b"), same_people=True))
    with log.caller("lms"):
        assert publish(log, "", school="elm").accepted_count == 1
    assert lessons_of(log, "") == ["elm-5b"]


@pytest.mark.parametrize("shared", [True, False])
def test_a_school_forgets_what_is_its_own(shared):
    log = with_oak()
    log.do(**imports("elm", room("elm-5b", "8", "17" if shared else "18"), same_people=True))
    for school in ("oak", "elm"):
        log.do(put_classroom=room(f"{school}-old", "", ""), school_id=school)
        log.add(school, APP, classroom_ids=[f"{school}-5b"], student_id="17")
    for name in ("oak-5b", "elm-5b", "oak-old", "elm-old", "club"):
        publish(log, name, app=name)
    for school in ("oak", "elm"):
        log.do(delete_classroom={"classroom_id": f"{school}-old"})
    check_restored(log.entries, len(log.entries) - 1)
    assert lessons_of(log, "oak") == ["club", "oak-5b", "oak-old"]
    deleted = log.do(delete_student_data={"student_id": "17"}, school_id="oak").deleted
    assert deleted.id_is_shared == shared
    # The club may have elm's child, if elm has one with this id.
    assert lessons_of(log, "") == ["club"] * shared + ["elm-5b", "elm-old"]
    assert deleted.removed_windows == deleted.removed_alerts == 2 - shared
    apps = log.ask(list_principals={"role": APP}).list_principals.principals
    assert [each.principal_id for each in apps] == ["elm"]
    log.advance(3_600_000)
    check_restored(log.entries, len(log.entries) - 1)
    log.do(delete_student_data={"student_id": "17"})
    assert not lessons_of(log, "")


def test_a_school_reads_no_history_that_another_measured_under_the_same_id():
    log = with_oak()
    log.do(put_classroom=room("oak-6a"), school_id="oak")
    for name in ("oak-6a", "oak-5b"):
        publish(log, name)
        log.advance(660_000)
    asked = {"get_history": {"student_id": "17", "app_name": "math"}, "school_id": "oak"}
    assert len(log.ask(**asked).get_history.windows) == 2
    log.do(**imports("elm", room("elm-5b"), same_people=True))
    assert len(log.ask(**asked).get_history.windows) == 1

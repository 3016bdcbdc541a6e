"""One id is one person: no write joins two schools' ids, unless it confirms them."""

import random

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL, ONE_PERSON_LEVEL
from tests.state.access.school import School
from tests.state.answers.sets import CLOSED, NUMBER, TEXT
from tests.state.snapshot_checks import check_restored
from tests.state.test_schools_apart import imports, lessons_of, publish, room, rooms_of, with_oak
from tests.support.quick_run import few

SCHOOLS = ("oak", "elm", "ash")
ROLES = ("teacher_ids", "student_ids")


def add(name, **fields):
    return {"classroom_id": name, **fields}


def test_a_put_or_an_addition_that_would_join_people_is_refused_until_it_is_confirmed():
    log = with_oak()
    refusal = log.refuse(put_classroom=room("elm-1"), school_id="elm", request_id="r")
    assert (refusal.reason, rooms_of(log, "elm")) == ("IDS_SHARED", [])
    assert "teacher 7 (oak), student 17 (oak)." in refusal.message
    log.do(put_classroom=room("elm-1", "8", "18"), school_id="elm")
    for school in ("elm", ""):  # the classroom has its school, whatever the call names
        joining = add("elm-1", add_teacher_ids=["7"])
        assert log.refuse(change_classroom=joining, school_id=school).reason == "IDS_SHARED"
    log.do(change_classroom=joining | {"same_people": True})
    log.do(put_classroom=room("elm-2", "7", "18"), school_id="elm")  # she is known there now


@pytest.mark.parametrize(
    "second",
    [
        {"put_classroom": room("x")},
        {"change_classroom": add("x")},
        {"import_classrooms": {"classrooms": [room("x")]}},
    ],
)
def test_a_classroom_without_a_school_brings_no_foreign_id_into_one(second):
    log = with_oak()
    log.do(put_classroom=room("x"))
    assert log.refuse(**second, school_id="elm").reason == "IDS_SHARED"
    log.do(**second, school_id="oak")
    assert [each.school_id for each in rooms_of(log)] == ["oak", "oak"]


def test_below_the_level_an_import_takes_over_a_classroom_and_repeats_its_members():
    log = with_oak(ONE_PERSON_LEVEL - 1)
    log.do(put_classroom=room("x"))
    log.do(**imports("elm", room("x"), room("elm-1")))
    assert len(rooms_of(log, "elm")) == 2


def test_an_import_moves_a_shared_id_out_of_a_classroom_that_it_deletes():
    log = with_oak()
    log.do(**imports("elm", room("elm-1"), same_people=True))
    log.do(**imports("oak", add("oak-5b", delete=True), room("oak-6b")))
    assert [each.classroom_id for each in rooms_of(log, "oak")] == ["oak-6b"]


def test_a_school_takes_over_the_classrooms_of_one_that_has_left_one_by_one():
    log = with_oak()
    log.do(put_classroom=room("oak-6a"), school_id="oak")
    log.do(close_school={"school_id": "oak"})
    for name in ("oak-5b", "oak-6a"):
        assert log.do(change_classroom=add(name), school_id="elm").classroom.school_id == "elm"


def test_a_teacher_of_two_schools_makes_a_class_of_her_own():
    log = with_oak()
    log.do(update_settings={"changes": [{"name": "classroom.own_classes", "value": "on"}]})
    log.do(put_classroom=room("elm-1") | {"same_people": True}, school_id="elm")
    assert log.do(put_own_class={"name": "club", "teacher_id": "7"}).own_class_id


def on_a_roster(log):
    log.do(put_classroom=room("elm-1", "8", "17") | {"same_people": True}, school_id="elm")


def after_leaving(log):
    log.do(put_classroom=room("oak-5b", "7", ""))
    log.do(put_classroom=room("elm-1", "8", "17"), school_id="elm")


def in_a_lesson(log):
    publish(log, "oak-5b")
    after_leaving(log)


def in_a_deleted_classroom(log):
    in_a_lesson(log)
    log.do(delete_classroom={"classroom_id": "oak-5b"})


def in_an_answer(log):
    log.do(update_settings={"changes": [{"name": "lesson.retention", "value": "0ms"}]})
    about = {"classroom_id": "oak-5b", "question_id": "why"}
    log.do(put_question=about | TEXT)
    log.do(submit_answer=about | {"student_id": "17", "app_name": "math", "text": "so"})
    after_leaving(log)


def in_a_result(log):
    about = {"classroom_id": "oak-5b"}
    made = log.do(put_set=about | {"state": CLOSED, "questions": [NUMBER]}).question_set
    tries = [{"question_id": made.question_ids[0], "tries": 1, "outcome": "OUTCOME_WRONG"}]
    results = [{"student_id": "17", "questions": tries}]
    log.do(import_results=about | {"set_id": made.set_id, "results": results})
    after_leaving(log)


@pytest.mark.parametrize(
    "share", [on_a_roster, in_a_lesson, in_a_deleted_classroom, in_an_answer, in_a_result]
)
def test_a_call_without_a_school_exports_and_deletes_no_two_children(share):
    log, student = with_oak(), {"student_id": "17"}
    log.ask(export_student_data=student)
    share(log)
    publish(log, "elm-1")
    refusal = log.refuse(delete_student_data=student, request_id="r")
    assert refusal.reason == log.query(export_student_data=student).refusal.reason == "IDS_SHARED"
    assert "several schools have a student 17: elm, oak." in refusal.message
    assert b"student 17" not in b"".join(log.machine.encode())
    assert rooms_of(log, "elm")[0].student_ids == ["17"]
    log.ask(export_student_data=student, school_id="elm")
    log.ask(export_student_data=student | {"same_people": True})
    log.do(delete_student_data=student, school_id="oak")
    assert log.do(delete_student_data=student).deleted.removed_memberships == 1


def test_a_school_that_reuses_the_id_of_a_classroom_shares_none_of_its_earlier_students():
    log = with_oak()
    publish(log, "oak-5b")
    log.do(delete_classroom={"classroom_id": "oak-5b"})
    log.advance(1_000)
    log.do(put_classroom=room("oak-5b", "8", "18"), school_id="elm")
    assert publish(log, "oak-5b", student="18").accepted_count
    log.do(delete_student_data={"student_id": "17"})
    assert lessons_of(log, "") == []


def test_a_child_of_two_schools_is_deleted_in_both_with_a_confirmation():
    log = with_oak()
    on_a_roster(log)
    for name in ("oak-5b", "elm-1", "club"):
        publish(log, name, app=name)
    log.do(delete_student_data={"student_id": "17", "same_people": True})
    assert (lessons_of(log, ""), [each.student_ids for each in rooms_of(log)]) == ([], [[], []])


def schools_by_person(rooms):
    found = {}
    for school, members in rooms.values():
        for person in members if school else ():
            found.setdefault(person, set()).add(school)
    return found


def stored(log):
    return {
        each.classroom_id: (each.school_id, {(at, it) for at in ROLES for it in getattr(each, at)})
        for each in rooms_of(log)
    }


def random_write(draw, rooms):
    """Returns a command, and the rosters after it if it is accepted."""
    name = f"r{draw.randrange(7)}"
    owner, members = rooms.get(name, ("", set()))
    school = draw.choice(["", owner] if owner else ["", *SCHOOLS])
    drawn = {(role, str(draw.randrange(8))) for role in ROLES}
    body = {"classroom_id": name, "same_people": draw.random() < 0.1}
    kind = draw.choice(["put", "add", "add", "remove", "delete"] if name in rooms else ["put"])
    if kind == "delete":
        rest = {key: each for key, each in rooms.items() if key != name}
        return {"delete_classroom": {"classroom_id": name}}, rest
    if kind == "put":
        command = {"put_classroom": body | {role: [person] for role, person in drawn}}
    else:
        command = {"change_classroom": body | {f"{kind}_{role}": [it] for role, it in drawn}}
    members = {"put": drawn, "add": members | drawn, "remove": members - drawn}[kind]
    return command | {"school_id": school}, rooms | {name: (school or owner, members)}


@pytest.mark.parametrize("seed", few(range(40), 3))
def test_exactly_the_writes_that_join_ids_are_refused_and_old_ones_stay_shared(seed):
    draw, log, seen = random.Random(seed), School(level=ONE_PERSON_LEVEL - 1).secure(), set()
    for school in SCHOOLS:
        log.do(put_school={"school_id": school})
    for step in range(250):
        if step == 50:
            log.do(raise_feature_level={"level": FEATURE_LEVEL})
        rooms = stored(log)
        before = schools_by_person(rooms)
        command, wanted = random_write(draw, rooms)
        shared = {at: it for at, it in schools_by_person(wanted).items() if len(it) > 1}
        joins = any(schools - before.get(person, set()) for person, schools in shared.items())
        is_confirmed = next(iter(command.values())).get("same_people", False)
        is_refused = joins and step >= 50 and not is_confirmed
        assert log.apply_fields(**command).refusal.reason == "IDS_SHARED" * is_refused, step
        assert stored(log) == (rooms if is_refused else wanted), step
        seen.add((step >= 50, joins, bool(shared), is_refused))
        if draw.random() < 0.1:
            student = str(draw.randrange(8))
            has_two = len(schools_by_person(stored(log)).get(("student_ids", student), ())) > 1
            result = log.apply_fields(delete_student_data={"student_id": student})
            assert result.refusal.reason == "IDS_SHARED" * (has_two and step >= 50), step
    # Ids were joined below the level, refused from it on, and kept where they were shared.
    assert {
        (False, True, True, False),
        (True, True, True, True),
        (True, False, True, False),
    } <= seen
    check_restored(log.entries, 60)

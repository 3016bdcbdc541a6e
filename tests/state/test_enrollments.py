"""A classroom keeps the enrollments of an import as long as their members, for operators only."""

import pytest
from gaia.classroom.v1.classroom_pb2 import ClassroomImport

from gaia_grpc.state.base.commands import ENROLLMENTS_LEVEL
from tests.state.access.school import TEACHER, School
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.test_classroom_imports import importing, room

KIM, ANA, BEN = b"kim-4567", b"ana-4567ana-89ab", b"ben-4567"
PLAIN = room("a", "ben", "ana", teacher_ids=["kim"])
KNOWN = {**PLAIN, "enrollments": {"teachers": [KIM], "students": [BEN, ANA], "with_people": True}}


def listed(log):
    return log.ask(list_classrooms={"with_enrollments": True}).list_classrooms.classrooms[0]


@pytest.mark.parametrize(
    ("change", "students"),
    [
        ({"change_classroom": {"classroom_id": "a", "remove_student_ids": ["ana"]}}, [BEN]),
        ({"put_classroom": room("a", "al", "ben", teacher_ids=["kim"])}, [b"", BEN]),
        ({"delete_student_data": {"student_id": "ana"}}, [BEN]),
        (importing(PLAIN), []),
    ],
    ids=["remove", "put", "delete", "import"],
)
def test_they_leave_with_their_member(change, students):
    log = Log()
    log.do(put_school={"school_id": "oak"})
    log.do(**importing(KNOWN), school_id="oak")
    assert listed(log).enrollments.students == [ANA, BEN]
    log.do(**change)
    assert listed(log).enrollments.students == students
    log.do(put_classroom=PLAIN)
    assert ANA not in whole(log.machine)


@pytest.mark.parametrize("role", ["teacher", "student"])
def test_one_role_alone_may_have_them_and_its_members_come_and_go(role):
    log, members = Log(), {"teacher_ids": ["x", "y"], "student_ids": ["x", "y"]}

    def known(*digests):
        enrollments = {f"{role}s": digests, "with_terms": True}
        return ClassroomImport(enrollments=enrollments).enrollments

    log.do(**importing(room("a") | members | {"enrollments": known(KIM, BEN)}))
    members[f"{role}_ids"] = ["y", "z"]
    for _ in range(2):
        log.do(put_classroom=room("a") | members)
    before = listed(log)
    assert before.enrollments == known(BEN, b"")
    log.advance(1_000)
    log.do(**importing(room("a") | members | {"enrollments": known(BEN, b"")}))
    assert listed(log) == before
    log.do(put_classroom=room("a") | members | {f"{role}_ids": ["x"]})
    assert listed(log).enrollments == known()


def test_a_snapshot_has_those_of_a_large_classroom():
    log = Log()
    ids = [f"s{at:07}" for at in range(1_200)]
    digests = [each.encode() * (at % 3) for at, each in enumerate(ids)]
    given = {**KNOWN["enrollments"], "students": digests}
    log.do(**importing({**PLAIN, "student_ids": ids, "enrollments": given}))
    before, twin = listed(log), restored(whole(log.machine))
    check_equal(log.machine, twin)
    log.machine = twin
    assert listed(log) == before
    assert (before.enrollments.students, before.enrollments.with_people) == (digests, True)


def test_below_their_level_they_change_nothing():
    plain, known = Log(level=ENROLLMENTS_LEVEL - 1), Log(level=ENROLLMENTS_LEVEL - 1)
    plain.do(**importing(PLAIN))
    known.do(**importing(KNOWN))
    assert listed(known) == listed(plain)
    assert ANA not in whole(known.machine)


def test_a_concurrent_import_notices_a_change_of_them():
    log = Log()
    log.do(**importing(KNOWN))
    late = {**KNOWN, "expected_update_time": listed(log).update_time}
    log.do(**importing({**PLAIN, "enrollments": {"students": [BEN, ANA[:8]]}}))
    assert log.refuse(**importing(late)).reason == "CLASSROOM_CHANGED"


def test_the_first_ones_do_not_outdate_a_concurrent_import():
    log = Log()
    log.do(**importing(PLAIN))
    late = {**KNOWN, "expected_update_time": listed(log).update_time}
    log.advance(1_000)
    log.do(**importing(KNOWN))
    log.do(**importing(late))


def test_a_list_has_them_only_on_request():
    log = Log()
    log.do(**importing(KNOWN))
    assert not log.ask(list_classrooms={}).list_classrooms.classrooms[0].HasField("enrollments")


def test_a_teacher_does_not_get_them():
    school = School().secure()
    school.do(**importing(KNOWN))
    school.add("kim", TEACHER)
    assert listed(school).enrollments.teachers == [KIM]
    with school.caller("kim"):
        assert not listed(school).HasField("enrollments")
        got = school.ask(get_classroom={"classroom_id": "a"}).get_classroom.classroom
        assert not got.HasField("enrollments")

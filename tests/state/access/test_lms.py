"""An LMS that registers itself, and teachers whom it limits to some groups."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_DOOR, ROLE_TEACHER, LmsRegistration

from gaia_grpc.state.access.lms import MAX_LMS
from gaia_grpc.state.base.commands import FEATURE_LEVEL, LMS_LEVEL, MEMORY_LEVEL, ONE_PERSON_LEVEL
from tests.state.access.school import School, digest
from tests.state.answers.sets import NUMBER, OPEN
from tests.state.snapshot_checks import check_restored, restored, whole
from tests.state.test_schools_apart import publish

HOUR_MS = 3_600_000


def invite(log, name, secret=None, **more):
    address = {"lms_id": name, "secret_sha256": digest(secret or name), **more}
    return log.apply_fields(invite_lms={**address, "lifetime_ms": HOUR_MS}).refusal.reason


def register(log, name, secret=None, issuer=None):
    address = {"lms_id": name, "secret_sha256": digest(secret or name)}
    registration = {"issuer": issuer or name, "client_id": "gaia"}
    return log.apply_fields(register_lms={**address, "registration": registration}).refusal.reason


def listed(log, **fields):
    found = log.ask(list_lms=fields).list_lms.systems
    return {each.lms_id: each.registration.issuer for each in found}


def test_an_address_works_once_until_its_end_or_the_next_one():
    log = School().secure()
    for name in "abc":
        invite(log, name)
    invite(log, "b", "newer")
    assert listed(log, secret_sha256=digest("a")) == {"a": ""}
    assert [register(log, "a", "c"), register(log, "a"), register(log, "a")] == [
        "NOT_FOUND", "", "NOT_FOUND",
    ]  # fmt: skip
    assert [register(log, "b"), register(log, "b", "newer")] == ["NOT_FOUND", ""]
    check_restored(log.entries, len(log.entries) - 1)
    log.advance(HOUR_MS)
    assert register(log, "c") == "NOT_FOUND"
    assert not listed(log, secret_sha256=digest("a")) | listed(log, secret_sha256=digest("c"))
    log.do(delete_lms={"lms_id": "b"})
    assert listed(log) == {"a": "a", "c": ""}


def test_a_name_and_a_client_belong_to_one_lms():
    log = School().secure()
    invite(log, "a")
    register(log, "a")
    log.do(put_classroom={"classroom_id": "a:1"})
    assert invite(log, "a") == invite(log, "b") == ""
    assert register(log, "a", issuer="other") == register(log, "b", issuer="a") == "NAME_TAKEN"
    assert listed(log) == {"a": "a", "b": ""}
    assert register(log, "a") == ""


def with_removed_lms(level=FEATURE_LEVEL):
    log = School(level=level).secure()
    invite(log, "a")
    register(log, "a", issuer="first")
    for name in ("a:1", "ab:1"):
        log.do(put_classroom={"classroom_id": name, "teacher_ids": ["a:7"]})
    log.do(delete_lms={"lms_id": "a"})
    return log


def test_the_classrooms_of_a_removed_lms_go_only_to_its_issuer():
    log = with_removed_lms()
    for _ in range(2):  # the second time, only an address was removed
        log.machine = restored(whole(log.machine))
        assert (listed(log), invite(log, "a")) == ({}, "")
        log.machine = restored(whole(log.machine))
        assert log.ask(list_lms={}).list_lms.systems[0].removed_issuer == "first"
        assert register(log, "a", issuer="second") == "NAME_TAKEN"
        log.do(delete_lms={"lms_id": "a"})
    invite(log, "a")
    assert register(log, "a", issuer="first") == ""
    assert not log.ask(list_lms={}).list_lms.systems[0].removed_issuer
    check_restored(log.entries, len(log.entries) - 3)


def test_a_name_is_free_after_its_last_classroom_or_with_a_confirmation():
    log = with_removed_lms()
    assert invite(log, "a", same_people=True) == register(log, "a", issuer="second") == ""
    invite(log, "a", same_people=True)
    assert register(log, "a", issuer="third") == "NAME_TAKEN"
    log.do(delete_lms={"lms_id": "a"})
    log.do(delete_classroom={"classroom_id": "a:1"})
    assert invite(log, "a") == register(log, "a", issuer="third") == ""
    log.do(delete_lms={"lms_id": "a"})
    assert not log.stored("lms")


def test_classrooms_of_an_unknown_issuer_need_a_confirmation():
    log = with_removed_lms(ONE_PERSON_LEVEL - 1)
    assert invite(log, "a") == register(log, "a", issuer="second") == ""
    log.do(delete_lms={"lms_id": "a"})
    log.do(raise_feature_level={"level": ONE_PERSON_LEVEL})
    assert invite(log, "a") == "NAME_TAKEN"
    assert invite(log, "a", same_people=True) == register(log, "a", issuer="second") == ""


def test_a_door_registers_only_its_own_lms_and_a_narrow_one_reads_no_other():
    log = School().secure()
    log.add("wide", ROLE_DOOR, id_prefixes=["a:"])
    log.add("narrow", ROLE_DOOR, id_prefixes=["a:"], lms_only=True)
    for name in "ab":
        invite(log, name)
    with log.caller("wide"):
        assert register(log, "b") == "NOT_YOUR_ROSTER"
        assert list(listed(log)) == ["a", "b"]
    with log.caller("narrow"):
        assert register(log, "a") == ""
        assert list(listed(log)) == ["a"]
        assert log.query(list_lms={"id_prefixes": ["b:"]}).refusal.reason == "NOT_YOUR_ROSTER"


def test_a_door_reads_the_open_sets_without_a_student_only_in_its_own_classes():
    log = School().secure()
    log.add("narrow", ROLE_DOOR, id_prefixes=["a:"], lms_only=True)
    log.do(put_set={"classroom_id": "a:1", "state": OPEN, "questions": [NUMBER]})
    with log.caller("narrow"):
        work = log.ask(get_work={"classroom_id": "a:1"}).get_work
        assert log.query(get_work={"classroom_id": "b:1"}).refusal.reason == "NOT_YOUR_CLASS"
    assert ("How long?" in str(work), "0.75" in str(work)) == (True, False)


def test_there_is_a_bound_and_a_feature_level():
    log = School().secure()
    assert not any(invite(log, f"n{number}") for number in range(MAX_LMS))
    assert (invite(log, "more"), invite(log, "n0")) == ("RESOURCE_EXHAUSTED", "")
    token = log.ask(list_lms={"page_size": MAX_LMS - 1}).list_lms.next_page_token
    assert (len(listed(log)), list(listed(log, page_token=token))) == (MAX_LMS, ["n9"])
    assert invite(School(level=LMS_LEVEL - 1).secure(), "a") == "FEATURE_LEVEL"
    assert invite(School(), "a") == "CLUSTER_OPEN"


@pytest.mark.parametrize(("level", "after_ms"), [(MEMORY_LEVEL - 1, 1_000), (FEATURE_LEVEL, 0)])
def test_only_older_levels_advise_a_retry_at_the_bound_and_a_deletion_makes_room(level, after_ms):
    log, more = School(level=level).secure(), {"lms_id": "more", "secret_sha256": digest("more")}
    for number in range(MAX_LMS):
        invite(log, f"n{number}")
    assert log.refuse(invite_lms=more | {"lifetime_ms": 1}).retry_after_ms == after_ms
    log.do(delete_lms={"lms_id": "n0"})
    assert not invite(log, "more")


def test_one_issuer_serves_several_names_and_a_new_registration_frees_the_earlier_client():
    log = School().secure()

    def registered(name, issuer, client_id):
        invite(log, name)
        address = {"lms_id": name, "secret_sha256": digest(name)}
        body = address | {"registration": {"issuer": issuer, "client_id": client_id}}
        return not log.apply_fields(register_lms=body).HasField("refusal")

    assert registered("a", "moodle", "1")
    assert registered("b", "moodle", "2")
    assert registered("c", "canvas", "1")
    assert not registered("d", "moodle", "2")
    assert registered("b", "moodle", "3")
    assert registered("d", "moodle", "2")


def test_a_list_shows_when_an_lms_has_registered_and_when_its_open_address_ends():
    log, start_ms = School().secure(), School().now_ms

    def times_ms():
        log.machine = restored(whole(log.machine))
        [found] = log.ask(list_lms={}).list_lms.systems
        assert found.HasField("registration") == found.HasField("register_time")
        return [
            getattr(found, name).ToMilliseconds() - start_ms if found.HasField(name) else None
            for name in ("register_time", "address_expire_time")
        ]

    invite(log, "a")
    assert times_ms() == [None, HOUR_MS]
    log.now_ms += 5
    register(log, "a")
    assert times_ms() == [5, None]
    log.now_ms += 2
    invite(log, "a")
    assert times_ms() == [5, HOUR_MS + 7]
    log.now_ms += HOUR_MS
    assert times_ms() == [5, None]


def test_a_registration_is_stored_without_unknown_fields():
    log, known = School().secure(), LmsRegistration(issuer="a")
    sent = LmsRegistration.FromString(known.SerializeToString() + b"\xc0\xa3\x09\x01")
    invite(log, "a")
    log.do(register_lms={"lms_id": "a", "secret_sha256": digest("a"), "registration": sent})
    [found] = log.ask(list_lms={}).list_lms.systems
    assert found.registration.SerializeToString() == known.SerializeToString()


def test_a_narrow_door_lists_those_of_its_systems_that_it_asks_for_in_their_order():
    log = School().secure()
    log.add("narrow", ROLE_DOOR, id_prefixes=["a:", "c:", "d:"], lms_only=True)
    for name in ("d", "c", "b", "aa", "a"):
        invite(log, name)
    with log.caller("narrow"):
        assert list(listed(log)) == ["a", "c", "d"]
        assert list(listed(log, id_prefixes=["c:"])) == ["c"]
        first = log.ask(list_lms={"page_size": 2}).list_lms
        assert list(listed(log, page_size=2, page_token=first.next_page_token)) == ["d"]
        assert log.query(list_lms={"id_prefixes": ["a:", "b:"]}).HasField("refusal")
        assert register(log, "aa") == "NOT_YOUR_ROSTER"


# --- groups


def change(log, students=(), teachers=(), **fields):
    def entries(given):
        return [{"member_id": key, "group_ids": list(ids)} for key, ids in dict(given).items()]

    groups = {"student_groups": entries(students), "limit_teachers": entries(teachers)}
    return log.do(change_classroom={"classroom_id": "5b", **groups, **fields}).classroom


def with_groups(level=FEATURE_LEVEL):
    """Returns a class in which aide has the group 1, and so ana and ben."""
    log = School(("classroom.join_codes", "on"), level=level).secure()
    members = {"add_teacher_ids": ["aide", "kim"], "add_student_ids": ["ana", "ben", "cem", "dua"]}
    change(log, {"ana": "1", "ben": "12", "cem": "2", "eve": "1"}, {"aide": "1"}, **members)
    for name in ("aide", "kim"):
        log.add(name, ROLE_TEACHER)
    return log


def seen_by(log, teacher):
    with log.caller(teacher):
        return list(
            log.ask(get_classroom={"classroom_id": "5b"}).get_classroom.classroom.student_ids
        )


def test_a_limited_teacher_reaches_only_the_students_of_her_groups():
    log, room = with_groups(), {"classroom_id": "5b"}
    everybody = seen_by(log, "kim")
    assert everybody == ["ana", "ben", "cem", "dua"]
    seats = [{"place": place, "student_id": each} for place, each in enumerate(everybody)]
    log.do(put_seats={**room, "seats": seats})
    log.do(open_join={**room, "code": "BCDFGHJK"})
    places = [{"place": {**room, "student_id": each, "online": True}} for each in everybody]
    log.do(report_places={"places": places})
    for student in reversed(everybody):
        assert publish(log, "5b", student=student).accepted_count
    alerts = log.ask(list_alerts={"filter": room}).list_alerts.alerts
    assert {each.student_id: each.teacher_id for each in alerts} == {
        "dua": "kim", "cem": "kim", "ben": "aide", "ana": "aide",
    }  # fmt: skip
    with log.caller("aide"):
        for query in (
            {"get_classroom": room}, {"list_classrooms": {}}, {"get_seats": room},
            {"get_join": room}, {"list_alerts": {}}, {"list_aggregates": room},
            {"list_lessons": {**room, "with_lone_work": True}}, {"get_places": room},
        ):  # fmt: skip
            text = str(log.ask(**query))
            assert [each for each in everybody if f'"{each}"' in text] == ["ana", "ben"], query
        assert not log.ask(get_join=room).get_join.HasField("code")
        of_codes = ("open_join", "close_join", "free_names", "confirm_names")
        for name in ("put_seats", "put_own_class", "end_lesson", *of_codes):
            assert log.refuse(**{name: room}).reason == "ROLE"
    check_restored(log.entries, len(log.entries) - 1)


def test_a_limited_teacher_learns_nothing_of_the_links_and_the_whole_roster():
    log, room = with_groups(), {"classroom_id": "5b"}
    log.do(issue_links={**room, "address": "https://school.example"})
    for teacher, is_told in (("kim", True), ("aide", False)):
        with log.caller(teacher):
            found = log.ask(get_join=room).get_join
        told = found.links_address, found.links_end_ms, found.roster_ms
        assert [bool(each) for each in told] == [is_told] * 3


def answered_by(log, student_id):
    """Makes a set, which the student answers. Returns the commands that would end that answer."""
    room = {"classroom_id": "5b"}
    made = log.do(put_set={**room, "state": OPEN, "questions": [NUMBER]}).question_set
    question = {**room, "question_id": made.question_ids[0]}
    answer = {"student_id": student_id, "app_name": "gaia", "answer_key": made.set_id}
    log.do(submit_answer={**question, **answer, "text": "1"})
    its_set = {**room, "set_id": made.set_id}
    reworded = NUMBER | {"question_id": made.question_ids[0], "text": "How wide?"}
    return [
        {"delete_set": its_set},
        {"put_set": its_set | {"version": made.version}},
        {"delete_question": question},
        {"put_set": its_set | {"version": made.version, "questions": [reworded]}},
        {"put_question": question | {"text": "How wide?", "references": ["1"]}},
    ]


def test_a_limited_teacher_deletes_no_answer_of_another_group():
    log = with_groups()
    own, others = [answered_by(log, "ana")[way] for way in range(3)], answered_by(log, "cem")
    with log.caller("aide"):
        for command in own:
            log.do(**command)
        assert [log.refuse(**command).reason for command in others] == [
            "ROLE", "ROLE", "ROLE", "QUESTION_HAS_ANSWERS", "FAILED_PRECONDITION",
        ]  # fmt: skip
    with log.caller("kim"):
        [left] = log.ask(list_answers={"classroom_id": "5b"}).list_answers.answers
        assert left.student_id == "cem"
        assert log.do(**others[0]).changed_count == 1


def test_groups_and_limits_change_and_end_with_the_membership():
    log = with_groups()
    change(log, {"ana": "", "dua": "1"}, add_student_ids=["eve"])
    assert seen_by(log, "aide") == ["ben", "dua"]
    exported = log.ask(export_student_data={"student_id": "ben"}).export_student_data
    assert exported.data.memberships[0].group_ids == ["1", "2"]
    log.do(delete_student_data={"student_id": "ben"})
    change(log, add_student_ids=["ben"])
    assert seen_by(log, "aide") == ["dua"]
    assert change(log, teachers={"aide": ""}).limited_teacher_ids == ["aide"]
    assert seen_by(log, "aide") == []
    assert not change(log, {"cem": "", "dua": ""}).limited_teacher_ids  # a course without groups
    assert seen_by(log, "aide") == seen_by(log, "kim")
    change(log, {"dua": "1"})
    assert seen_by(log, "aide") == []
    assert not change(log, unlimit_teacher_ids=["aide"]).limited_teacher_ids
    assert seen_by(log, "aide") == seen_by(log, "kim")
    change(log, teachers={"aide": "1"})
    log.do(delete_classroom={"classroom_id": "5b"})
    assert not change(log, add_teacher_ids=["aide"]).limited_teacher_ids


@pytest.mark.parametrize(("level", "count"), [(LMS_LEVEL - 1, 4), (FEATURE_LEVEL, 2)])
def test_groups_count_from_their_feature_level(level, count):
    assert len(seen_by(with_groups(level), "aide")) == count

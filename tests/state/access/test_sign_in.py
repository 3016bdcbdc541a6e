"""SignIn and SignOut: tokens for teachers whom a door has checked."""

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.common.ids import is_plain_id
from gaia_grpc.state.access.record import signed_in_id
from gaia_grpc.state.access.table import SIGN_IN_MS
from gaia_grpc.state.base.commands import FEATURE_LEVEL, LEAVING_LEVEL, TERM_LEVEL
from tests.state.access.school import OPERATOR, digest, with_class
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import restored, whole
from tests.state.test_kept_exports import importing, kept_export


def asking(teacher, token):
    return {"teacher_id": teacher, "token_sha256": digest(token)}


def sign_in(school, teacher, token, **more):
    with school.caller("door"):
        school.do(sign_in=asking(teacher, token), **more)
    school.credentials[token] = school.find(token).credential


def classes_of(school, token):
    with school.caller(token):
        answer = school.query(list_classrooms={})
    return answer.refusal.reason or [
        each.classroom_id for each in answer.list_classrooms.classrooms
    ]


def signed_in(school):
    found = school.ask(list_principals={}).list_principals.principals
    return [each.principal_id for each in found if each.principal_id.startswith("signin:")]


@pytest.fixture
def school():
    school = with_class()
    school.add("door", access_pb2.ROLE_DOOR)
    return school


def test_a_teacher_of_a_roster_gets_the_own_classes_for_twelve_hours(school):
    sign_in(school, "kim", "first")
    school.advance(SIGN_IN_MS - 1_000)
    assert classes_of(school, "first") == [ROOM]
    school.advance(1_000)
    assert classes_of(school, "first") == "CREDENTIAL_EXPIRED"


@pytest.mark.parametrize("who", ["stranger", "ana", "pat", ""])
def test_nobody_else_gets_a_token(school, who):
    assert school.refuse(sign_in=asking(who, "t")).reason == "NOT_FOUND"
    assert signed_in(school) == []


def test_a_fifth_token_replaces_the_oldest_and_never_a_link(school):
    for token in "abcde":
        sign_in(school, "kim", token)
    assert classes_of(school, "a") == "CREDENTIAL_REVOKED"
    assert [classes_of(school, token) for token in (*"bcde", "kim")] == [[ROOM]] * 5


def test_a_sign_in_takes_over_no_token_and_no_principal(school):
    assert school.refuse(sign_in=asking("kim", "pat")).reason == "ALREADY_EXISTS"
    school.add("signin:kim", OPERATOR)
    assert school.refuse(sign_in=asking("kim", "t")).reason == "ROLE_FIXED"


def test_signing_out_ends_one_token_of_a_sign_in_and_no_other(school):
    sign_in(school, "kim", "phone")
    sign_in(school, "kim", "desk")
    with school.caller("door"):
        for token in ("phone", "phone", "kim", "pat", "unknown"):
            school.do(sign_out={"token_sha256": digest(token)})
    assert classes_of(school, "phone") == "CREDENTIAL_REVOKED"
    assert classes_of(school, "desk") == classes_of(school, "kim") == [ROOM]
    assert ROOM in classes_of(school, "pat")


def test_principals_without_a_token_make_room_at_the_next_sign_in(school):
    most = len(school.ask(list_principals={}).list_principals.principals) + 1
    school.do(update_settings={"changes": [{"name": "access.max_principals", "value": str(most)}]})
    sign_in(school, "kim", "monday")
    assert school.refuse(sign_in=asking("lee", "t")).reason == "TOO_MANY_PRINCIPALS"
    school.advance(SIGN_IN_MS)
    sign_in(school, "lee", "tuesday")
    assert signed_in(school) == ["signin:lee"]


def test_each_teacher_has_a_plain_principal_id_of_their_own():
    ids = [signed_in_id(each) for each in ("a@b", "a+b", "a_b", "é" * 128, "a" * 128, "a" * 127)]
    assert all(map(is_plain_id, ids))
    assert len(set(ids)) == len(ids)


def test_an_older_level_signs_nobody_in():
    assert with_class(TERM_LEVEL - 1).refuse(sign_in=asking("kim", "t")).reason == "FEATURE_LEVEL"


def teach(school, *teacher_ids, room="7c"):
    school.do(put_classroom={"classroom_id": room, "teacher_ids": teacher_ids})


def test_an_address_matches_in_any_case_unless_two_ids_differ_only_by_it(school):
    teach(school, "Ö.B@oak.example", "lms:A@oak.example")
    school.machine = restored(whole(school.machine))
    sign_in(school, "ö.b@Oak.example", "one")
    teach(school, "ö.b@oak.example", room="8d")
    sign_in(school, "ö.b@oak.example", "exact")
    assert [classes_of(school, each) for each in ("one", "exact")] == [["7c"], ["8d"]]
    for other in ("ö.B@oak.example", "KIM", "LMS:A@oak.example", "lms:a@oak.example"):
        assert school.refuse(sign_in=asking(other, "t")).reason == "NOT_FOUND"
    teach(school)
    sign_in(school, "Ö.B@oak.example", "left")
    assert classes_of(school, "left") == ["8d"]


@pytest.mark.parametrize(("level", "url"), [(LEAVING_LEVEL - 1, ""), (FEATURE_LEVEL, "https://a")])
def test_a_roster_keeps_the_address_of_its_list_from_its_level_on(level, url):
    school = with_class(level)
    school.do(change_classroom={"classroom_id": ROOM, "members_url": "https://a"})
    teach(school, "kim", room=ROOM)
    school.machine = restored(whole(school.machine))
    assert school.do(change_classroom={"classroom_id": ROOM}).classroom.members_url == url


def test_an_older_level_compares_addresses_letter_by_letter():
    school = with_class(LEAVING_LEVEL - 1)
    teach(school, "A.B@oak.example")
    assert school.refuse(sign_in=asking("a.b@oak.example", "t")).reason == "NOT_FOUND"


def test_a_refusal_says_how_many_ids_differ_from_an_address_only_in_case(school):
    teach(school, "A.B@oak.example", "a.B@oak.example", "A.b@oak.example")
    refusal = school.refuse(sign_in=asking("a.b@oak.example", "t"))
    details = {each.key: each.value for each in refusal.details}
    assert details == {"teacher": "a.b@oak.example", "spellings": "3"}


def test_a_teacher_who_has_left_all_rosters_sees_no_class_and_signs_in_no_more(school):
    sign_in(school, "kim", "first")
    teach(school, "lee", room=ROOM)
    assert classes_of(school, "first") == []
    assert school.refuse(sign_in=asking("kim", "t")).reason == "NOT_FOUND"


def test_the_principal_id_of_a_teacher_is_the_same_in_every_release():
    assert signed_in_id("kim.1") == "signin:kim.1"
    assert signed_in_id("a@b") == f"signin:a_b.{digest('a@b').hex()[:12]}"
    assert signed_in_id("a" * 100) == "signin:" + "a" * 100
    assert signed_in_id("a" * 101) == f"signin:{'a' * 100}.{digest('a' * 101).hex()[:12]}"


@pytest.mark.parametrize("school_id", ["", "oak"])
def test_a_token_reaches_nothing_of_a_classroom_that_is_closed_to_it(school, school_id):
    school.do(put_school={"school_id": "oak"})
    school.errors(4, 3, 2, 1, 0, student="ana")
    [alert] = school.alerts()
    for room in ("imported", "open"):
        school.do(put_classroom={"classroom_id": room, "teacher_ids": ["kim"]})
    school.do(**importing(kept_export(classroom_ids=["imported"])))
    sign_in(school, "kim", "whole")
    with school.caller("door"):
        school.do(sign_in=asking("kim", "part") | {"closed_classroom_ids": [ROOM, "imported"]})
    school.credentials["part"] = school.find("part").credential
    school.machine = restored(whole(school.machine))
    assert classes_of(school, "whole") == ["imported", "open", ROOM]
    assert classes_of(school, "part") == ["imported", "open"]
    with school.caller("part"):
        assert not school.ask(list_alerts={}, school_id=school_id).list_alerts.alerts
        found = school.query(get_classroom={"classroom_id": ROOM}, school_id=school_id)
        assert found.refusal.reason == "NOT_FOUND"
        for command in (
            {"acknowledge_alert": {"alert_id": alert.alert_id}},
            {"record_intervention": {"student_id": "ana", "kind": "help"}},
        ):
            assert school.refuse(**command, school_id=school_id).reason == "NOT_FOUND"

"""What an operator takes from a principal is gone, and the rest stays."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_DOOR

from gaia_grpc.state.base.topics import ACCESS
from tests.state.access.school import APP, OPERATOR, READER, WORKER, School, digest, with_class
from tests.state.metrics.lessons import ROOM

HOUR_MS = 3_600_000
PLACES = {"ana": ROOM, "ben": ROOM, "cem": "room-2"}


def students_of(school, token):
    """Returns those whose metrics the app may send."""
    with school.caller(token):
        return [
            student
            for student, room in PLACES.items()
            if not school.errors(1, student=student, classroom_id=room).reason
        ]


def test_an_app_has_only_the_classrooms_and_the_student_of_its_last_change():
    school = with_class()
    for fields, students in (
        ({"all_classrooms": True}, ["ana", "ben", "cem"]),
        ({"classroom_ids": ["room-2"]}, ["cem"]),
        ({"classroom_ids": [ROOM], "student_id": "ben"}, ["ben"]),
        ({"classroom_ids": [ROOM]}, ["ana", "ben"]),
    ):
        school.do(put_principal={"principal_id": "tablets", "role": APP, **fields})
        assert students_of(school, "tablets") == students


def test_a_door_has_only_the_prefixes_of_its_last_change():
    school, door = School().secure(), {"principal_id": "web", "role": ROLE_DOOR}
    school.add("web", ROLE_DOOR, id_prefixes=["a:", "b:"])
    changed = school.do(put_principal=door | {"id_prefixes": ["c:", "b:", "c:"]}).principal
    assert changed.id_prefixes == ["b:", "c:"]
    with school.caller("web"):
        found = [school.apply_fields(put_classroom={"classroom_id": f"{at}:1"}) for at in "abc"]
    assert [each.refusal.reason for each in found] == ["NOT_YOUR_ROSTER", "", ""]


def test_a_door_can_be_narrowed_to_its_lms_but_not_made_another_role():
    school, door = with_class(), {"principal_id": "web", "role": ROLE_DOOR, "id_prefixes": ["a:"]}
    school.add("web", ROLE_DOOR, id_prefixes=["a:"])
    assert not school.do(put_principal=door).principal.lms_only
    school.do(put_principal=door | {"lms_only": True})
    assert students_of(school, "web") == []
    refusal = school.refuse(put_principal={"principal_id": "web", "role": READER})
    assert refusal.reason == "ROLE_FIXED"


def test_a_principal_can_be_changed_while_there_are_too_many_and_a_deletion_makes_room():
    school, new = with_class(), {"principal_id": "new", "role": WORKER}
    most = len(school.ask(list_principals={}).list_principals.principals)
    school.do(update_settings={"changes": [{"name": "access.max_principals", "value": str(most)}]})
    school.do(put_principal={"principal_id": "tablets", "role": APP, "classroom_ids": ["room-2"]})
    assert school.refuse(put_principal=new).reason == "TOO_MANY_PRINCIPALS"
    school.do(delete_principal={"principal_id": "lee"})
    school.do(put_principal=new)
    listed = school.ask(list_principals={}).list_principals.principals
    assert " ".join(each.principal_id for each in listed) == "kim new page pat tablets w1 w2"


def test_a_deleted_classroom_is_taken_from_its_apps_and_a_new_one_of_that_id_is_not_theirs():
    school = with_class()
    school.add("both", APP, classroom_ids=[ROOM, "room-2"])
    school.add("second", APP, classroom_ids=["room-2"])
    assert school.do(delete_classroom={"classroom_id": ROOM}).classroom_data.apps == 2
    school.do(put_classroom={"classroom_id": ROOM, "student_ids": ["ana", "ben"]})
    assert students_of(school, "tablets") == []
    assert students_of(school, "both") == ["cem"]


def test_a_revocation_ends_one_token_and_frees_its_place():
    school = with_class()
    for token in "abc":
        school.issue("w1", token)
    assert len(school.revoke("b").principal.credentials) == 3
    school.issue("w1", "d")
    assert [each for each in ("w1", *"abcd") if school.find(each).credential] == ["w1", *"acd"]


def test_a_token_of_a_deleted_principal_can_be_given_to_one_with_fewer_rights():
    school = with_class()
    school.add("lou", OPERATOR)
    before = school.credentials["lou"]
    school.do(delete_principal={"principal_id": "lou"})
    school.add("lou", READER)
    assert school.find("lou").principal.role == READER
    assert school.query(get_settings={}, credential=before).refusal.reason == "CREDENTIAL_REVOKED"


def test_a_second_renewal_shortens_the_time_of_older_tokens_and_never_lengthens_it():
    school = with_class()
    for token, hours in (("b", 3), ("c", 1), ("d", 2)):
        school.issue("w1", token, retire_others_ms=hours * HOUR_MS)
    *older, _ = school.principal("w1").credentials
    ends_ms = [each.expire_time.ToMilliseconds() - school.now_ms for each in older]
    assert ends_ms == [HOUR_MS, HOUR_MS, 2 * HOUR_MS]


def test_the_token_that_makes_room_is_the_one_that_ends_first_or_else_the_oldest():
    school = School().secure()
    school.issue("pat", "late", lifetime_ms=2 * HOUR_MS)
    school.issue("pat", "soon", lifetime_ms=HOUR_MS)
    school.issue("pat", "lasting")
    gone, tokens = [], ["pat", "late", "soon", "lasting"]
    for token in "abc":
        school.do(appoint_operator={"principal_id": "pat", "token_sha256": digest(token)})
        gone += [each for each in tokens if each not in gone and not school.find(each).credential]
    assert gone == ["soon", "late", "pat"]


def test_an_appointment_drops_expired_tokens_and_takes_over_no_known_one():
    school = with_class()
    school.issue("pat", "short", lifetime_ms=1)
    school.now_ms += 1
    for token in ("new", "new", "w1"):
        body = {"principal_id": "pat", "token_sha256": digest(token), "label": token}
        found = school.do(appoint_operator=body).principal
        assert [each.label for each in found.credentials] == ["", "new"]
    assert school.find("w1").principal.role == WORKER


def test_only_a_valid_token_of_an_operator_lets_another_operator_go():
    school, leave = with_class(), {"delete_principal": {"principal_id": "pat"}, "request_id": "r"}
    school.do(put_principal={"principal_id": "lou", "role": OPERATOR})
    school.issue("lou", "expired", lifetime_ms=1)
    school.issue("pat", "second")
    school.now_ms += 1
    assert school.revoke("second").HasField("principal")
    assert school.revoke("pat").refusal.reason == school.refuse(**leave).reason == "LAST_OPERATOR"
    school.issue("lou", "valid")
    assert school.do(**leave).principal.principal_id == "pat"


@pytest.mark.parametrize(
    "command",
    [
        {"delete_principal": {"principal_id": "w1"}},
        {"put_principal": {"principal_id": "tablets", "role": APP, "classroom_ids": ["room-2"]}},
    ],
)
def test_the_peer_hears_of_each_change_of_rights(command):
    school = with_class()
    school.machine.take_touched()
    school.do(**command)
    assert ACCESS in school.machine.take_touched()


def test_a_school_exports_and_deletes_only_those_apps_of_a_student_that_are_wholly_its_own():
    school = School().secure()
    for name in ("oak", "elm"):
        school.do(put_school={"school_id": name})
        roster = {"classroom_id": name, "student_ids": ["17"], "same_people": True}
        school.do(put_classroom=roster, school_id=name)
    apps = {"own": ["oak"], "foreign": ["elm"], "mixed": ["elm", "oak"], "everywhere": []}
    for name, rooms in apps.items():
        school.add(name, APP, classroom_ids=rooms, all_classrooms=not rooms, student_id="17")
    school.add("classmate", APP, classroom_ids=["oak"], student_id="18")
    about = {"student_id": "17"}
    exported = school.ask(export_student_data=about, school_id="oak").export_student_data
    assert [each.principal_id for each in exported.data.principals] == ["own"]
    school.do(delete_student_data=about, school_id="oak")
    assert [at for at in (*apps, "classmate") if not school.find(at).credential] == ["own"]

"""Commands about access that are malformed, name nothing, or reach an open cluster."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_DOOR

from gaia_grpc.state.access.table import MAX_CLASSROOMS
from tests.state.access.school import APP, WORKER, School, digest, with_class

NEW, SHORT = digest("new"), b"short"
ISSUE = {"principal_id": "w1", "token_sha256": NEW}
INVITE = {"secret_sha256": NEW, "lifetime_ms": 1}
AN_APP = {"principal_id": "x", "role": APP}
ROOMS = [f"r{number}" for number in range(MAX_CLASSROOMS + 1)]
NO_DIGEST = "has 5 bytes, not 32"


@pytest.mark.parametrize(
    ("name", "body", "field", "words"),
    [
        ("issue_credential", ISSUE | {"token_sha256": SHORT}, "token_sha256", NO_DIGEST),
        ("issue_credential", ISSUE | {"lifetime_ms": -1}, "lifetime", "negative"),
        ("issue_credential", ISSUE | {"retire_others_ms": -1}, "lifetime", "negative"),
        ("appoint_operator", {"token_sha256": NEW}, "principal_id", "is empty"),
        (
            "appoint_operator",
            {"principal_id": "x", "token_sha256": SHORT},
            "token_sha256",
            "not 32",
        ),
        ("sign_in", {"teacher_id": "kim", "token_sha256": SHORT}, "token_sha256", NO_DIGEST),
        ("invite_peer", INVITE | {"secret_sha256": SHORT}, "secret_sha256", NO_DIGEST),
        ("invite_peer", INVITE | {"lifetime_ms": 0}, "lifetime", "needs an end"),
        ("invite_peer", {"lifetime_ms": 1}, "secret_sha256", "is empty"),
        ("invite_lms", INVITE | {"secret_sha256": NEW * 2}, "secret_sha256", "has 64 bytes"),
        ("invite_lms", INVITE | {"lifetime_ms": 0}, "lifetime", "needs an end"),
        ("put_principal", AN_APP | {"classroom_ids": ROOMS}, "classroom_ids", "1 to 100"),
        ("put_principal", AN_APP | {"classroom_ids": ["5b", ""]}, "classroom_ids", "1 to 100"),
        ("put_principal", AN_APP | {"role": 99}, "role", "is not set"),
        (
            "put_principal",
            AN_APP | {"role": ROLE_DOOR, "id_prefixes": ["a:", "b", "c:"]},
            "id_prefixes",
            "must end with a colon",
        ),
    ],
)
def test_a_malformed_command_names_its_field(name, body, field, words):
    refusal = with_class().refuse(**{name: body})
    assert (refusal.reason, refusal.field) == ("INVALID_ARGUMENT", field)
    assert words in refusal.message


def test_an_app_may_have_as_many_classrooms_as_the_limit_says():
    body = AN_APP | {"classroom_ids": ROOMS[1:] * 2}
    found = School().secure().do(put_principal=body).principal
    assert found.classroom_ids == sorted(ROOMS[1:])


def test_what_does_not_exist_is_named():
    school = with_class()
    of_w2 = school.principal("w2").credentials[0].credential_id
    for command, message in (
        ({"delete_principal": {"principal_id": "x"}}, "no principal 'x'"),
        ({"issue_credential": ISSUE | {"principal_id": "x"}}, "no principal 'x'"),
        ({"delete_lms": {"lms_id": "x"}}, "no lms 'x'"),
        (
            {"revoke_credential": {"principal_id": "w1", "credential_id": of_w2}},
            f"no credential '{of_w2}'",
        ),
    ):
        assert school.refuse(**command).message == message
    assert school.query(get_principal={"principal_id": "x"}).refusal.message == "no principal 'x'"


def test_an_open_cluster_says_so_before_anything_else():
    school = School()
    results = [
        *(school.apply_fields(**{at: {}}) for at in ("revoke_credential", "sign_in", "sign_out")),
        *(school.apply_fields(**{at: {}}) for at in ("register_lms", "delete_lms")),
        *(school.query(**{at: {}}) for at in ("get_principal", "list_lms")),
    ]
    assert {each.refusal.reason for each in results} == {"CLUSTER_OPEN"}


def test_a_request_that_an_open_cluster_refused_succeeds_once_it_is_secure():
    school = School()
    sent = {"put_principal": {"principal_id": "w1", "role": WORKER}, "request_id": "r"}
    school.refuse(**sent)
    assert school.secure().do(**sent).principal.principal_id == "w1"


def test_a_snapshot_with_principals_out_of_order_is_not_loaded():
    kim, lee, *_ = with_class().stored("principal")
    for second in (kim, lee):
        loading = next(each for each in School().machine.parts if each.name == "principal")
        loading.load(lee)
        with pytest.raises(ValueError, match="out of order"):
            loading.load(second)

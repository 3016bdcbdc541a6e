"""Principals, credentials and invitations in the state."""

from typing import Any

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.state.base.declarations import COMMANDS
from tests.state.access.school import APP, OPERATOR, TEACHER, WORKER, School, digest, with_class
from tests.state.snapshot_checks import check_restored, restored, whole

HOUR_MS = 3_600_000


def principal(school: School, name: str) -> Any:
    return school.ask(get_principal={"principal_id": name}).get_principal.principal


def test_an_open_state_has_no_principals() -> None:
    school = School()
    for command in (
        {"put_principal": {"principal_id": "eve", "role": OPERATOR}},
        {"delete_principal": {"principal_id": "eve"}},
        {"issue_credential": {"principal_id": "eve", "token_sha256": digest("eve")}},
        {"invite_peer": {"secret_sha256": digest("eve"), "lifetime_ms": 1}},
    ):
        refusal = school.refuse(**command)
        assert (refusal.kind, refusal.reason) == (
            command_pb2.REFUSAL_KIND_FAILED_PRECONDITION,
            "CLUSTER_OPEN",
        )
    assert school.query(list_principals={}).refusal.reason == "CLUSTER_OPEN"
    assert not school.machine.secure
    school.secure()
    assert school.machine.secure
    assert restored(whole(school.machine)).secure


@pytest.mark.parametrize("name", [name for name, each in COMMANDS.items() if each.level == 8])
def test_below_its_level_the_state_stays_open(name: str) -> None:
    body = {"principal_id": "pat", "token_sha256": digest("pat")}
    school = School(level=7)
    sent = body if name == "appoint_operator" else {}
    assert school.refuse(**{name: sent}).reason == "FEATURE_LEVEL"
    assert not school.machine.secure


def test_the_most_principals_are_a_setting() -> None:
    school = School(("access.max_principals", "2")).secure()
    school.add("kim", TEACHER)
    lee = {"principal_id": "lee", "role": TEACHER}
    assert school.refuse(put_principal=lee).reason == "TOO_MANY_PRINCIPALS"
    more = {"changes": [{"name": "access.max_principals", "value": "3"}]}
    school.do(update_settings=more)
    school.do(put_principal=lee)
    older = School(level=10).secure()
    assert older.refuse(update_settings=more).message == "no setting 'access.max_principals'"


def test_a_principal_has_one_role_for_life() -> None:
    school = School().secure()
    school.add("kim", TEACHER)
    assert principal(school, "kim").teacher_id == "kim"
    assert principal(school, "kim").created_by == "pat"
    for change in ({"role": OPERATOR}, {"role": TEACHER, "teacher_id": "lee"}):
        assert school.refuse(put_principal={"principal_id": "kim", **change}).reason == "ROLE_FIXED"
    school.add("tablets", APP, classroom_ids=["6a", "5b", "5b"])
    school.do(put_principal={"principal_id": "tablets", "role": APP, "classroom_ids": ["6b"]})
    changed = principal(school, "tablets")
    assert (changed.classroom_ids, changed.teacher_id) == (["6b"], "")
    assert len(changed.credentials) == 1


@pytest.mark.parametrize(
    ("field", "body"),
    [
        ("principal_id", {"role": WORKER}),
        ("role", {"principal_id": "x"}),
        ("classroom_ids", {"principal_id": "x", "role": APP}),
        ("classroom_ids", {"principal_id": "x", "role": WORKER, "classroom_ids": ["5b"]}),
        ("teacher_id", {"principal_id": "x", "role": WORKER, "teacher_id": "kim"}),
        ("student_id", {"principal_id": "x", "role": TEACHER, "student_id": "ana"}),
    ],
)
def test_a_principal_needs_the_fields_of_its_role(field: str, body: dict[str, Any]) -> None:
    assert School().secure().refuse(put_principal=body).field == field


def test_a_token_is_issued_once_and_a_principal_has_four() -> None:
    school = School().secure()
    school.add("kim", TEACHER)
    first = school.issue("kim", "laptop", label="laptop")
    assert school.issue("kim", "laptop") == first
    assert (first.label, first.created_by) == ("laptop", "pat")
    taken = {"principal_id": "pat", "token_sha256": digest("laptop")}
    assert school.refuse(issue_credential=taken).reason == "ALREADY_EXISTS"
    for token in ("phone", "board"):
        school.issue("kim", token)
    fifth = {"principal_id": "kim", "token_sha256": digest("fifth")}
    refusal = school.refuse(issue_credential=fifth)
    assert refusal.kind == command_pb2.REFUSAL_KIND_RESOURCE_EXHAUSTED
    assert refusal.reason == "TOO_MANY_CREDENTIALS"
    assert len(principal(school, "kim").credentials) == 4


def test_a_renewal_replaces_the_token_that_ends_first_and_retires_the_others() -> None:
    school = School().secure()
    school.add("kim", TEACHER)
    school.issue("kim", "soon", lifetime_ms=HOUR_MS)
    school.issue("kim", "later", lifetime_ms=3 * HOUR_MS)
    school.issue("kim", "phone")
    school.issue("kim", "new", retire_others_ms=2 * HOUR_MS)
    assert not school.find("soon").credential
    ends_ms = [
        each.expire_time.ToMilliseconds() - school.now_ms if each.HasField("expire_time") else 0
        for each in principal(school, "kim").credentials
    ]
    assert ends_ms == [2 * HOUR_MS, 2 * HOUR_MS, 2 * HOUR_MS, 0]
    school.issue("kim", "only", retire_others_ms=0)
    assert [school.find(token).credential > 0 for token in ("kim", "new", "only")] == [
        False, False, True,
    ]  # fmt: skip


def test_expired_tokens_make_room() -> None:
    school = School().secure()
    school.add("kim", TEACHER)
    for token in ("a", "b", "c"):
        school.issue("kim", token, lifetime_ms=HOUR_MS)
    school.now_ms += HOUR_MS
    school.issue("kim", "d")
    assert len(principal(school, "kim").credentials) == 2


def test_17_the_last_operator_stays() -> None:
    school = School().secure()
    [credential] = principal(school, "pat").credentials
    revoked = {"principal_id": "pat", "credential_id": credential.credential_id}
    assert school.refuse(delete_principal={"principal_id": "pat"}).reason == "LAST_OPERATOR"
    assert school.refuse(revoke_credential=revoked).reason == "LAST_OPERATOR"
    school.do(put_principal={"principal_id": "lou", "role": OPERATOR})
    # An operator without a token can't help.
    assert school.refuse(delete_principal={"principal_id": "pat"}).reason == "LAST_OPERATOR"
    school.issue("lou", "lou")
    school.do(delete_principal={"principal_id": "pat"})
    assert not school.find("pat").credential


def test_a_peer_can_always_appoint_an_operator() -> None:
    school = School().secure()
    school.add("kim", TEACHER)
    for number in range(6):
        body = {"principal_id": "pat", "token_sha256": digest(f"new-{number}"), "label": "n1"}
        school.do(appoint_operator=body)
    school.credential = school.find("new-5").credential
    assert len(principal(school, "pat").credentials) == 4
    assert school.find("new-5").principal.principal_id == "pat"
    body = {"principal_id": "kim", "token_sha256": digest("x")}
    assert school.refuse(appoint_operator=body).reason == "ROLE_FIXED"


def test_9_an_invitation_ends_by_log_time_or_by_hand() -> None:
    school = School().secure()
    school.do(invite_peer={"secret_sha256": digest("s1"), "lifetime_ms": HOUR_MS})
    school.do(invite_peer={"secret_sha256": digest("s2"), "lifetime_ms": 2 * HOUR_MS})
    assert school.find("s1").invitation
    school.now_ms += HOUR_MS
    assert [school.find(secret).invitation for secret in ("s1", "s2")] == [False, True]
    assert restored(whole(school.machine)).applied_index == school.machine.applied_index
    school.do(invite_peer={"end_all": True})
    assert not school.find("s2").invitation


def test_a_seventeenth_invitation_waits_for_the_end_of_another() -> None:
    school = School().secure()
    for number in range(16):
        school.do(invite_peer={"secret_sha256": digest(f"s{number}"), "lifetime_ms": HOUR_MS})
    last = {"secret_sha256": digest("last"), "lifetime_ms": HOUR_MS}
    assert school.refuse(invite_peer=last).reason == "RESOURCE_EXHAUSTED"
    school.now_ms += HOUR_MS
    school.do(invite_peer=last)


def test_a_deleted_student_takes_its_own_app_along() -> None:
    school = with_class()
    school.add("anas-tablet", APP, classroom_ids=["room-1"], student_id="ana")
    school.do(delete_student_data={"student_id": "ana"})
    assert not school.find("anas-tablet").credential
    assert school.find("tablets").credential


def test_lists_come_in_pages() -> None:
    school = with_class()
    names: list[str] = []
    token = ""
    while True:
        page = school.ask(list_principals={"page_size": 2, "page_token": token}).list_principals
        names += [each.principal_id for each in page.principals]
        token = page.next_page_token
        if not token:
            break
    assert names == ["kim", "lee", "page", "pat", "tablets", "w1", "w2"]
    teachers = school.ask(list_principals={"role": TEACHER}).list_principals.principals
    assert [each.principal_id for each in teachers] == ["kim", "lee"]


def test_a_restored_machine_has_the_same_principals_and_owners() -> None:
    school = with_class()
    with school.caller("w1"):
        school.register("w1", capacity=3)
        school.enqueue()
        school.do(acquire_lock={"name": "a", "holder": "h"})
    with school.caller("w2"):
        school.do(acquire_lock={"name": "a", "holder": "i", "wait_ms": 9_000})
    with school.caller("tablets"):
        school.errors(1)
    school.do(invite_peer={"secret_sha256": digest("s1"), "lifetime_ms": HOUR_MS})
    school.advance(70_000)
    school.do(delete_principal={"principal_id": "w1"})
    for begin_at in range(8, len(school.entries), 5):
        check_restored(school.entries, begin_at)


def test_a_list_of_one_role_goes_on_after_the_last_of_its_page_and_ends_with_that_role():
    school = with_class()
    school.add("max", TEACHER)
    asked = {"role": TEACHER, "page_size": 2}
    token = school.ask(list_principals=asked).list_principals.next_page_token
    last = school.ask(list_principals=asked | {"page_token": token}).list_principals
    assert ([each.principal_id for each in last.principals], last.next_page_token) == (["max"], "")


def test_a_token_is_found_with_its_own_end_and_without_the_other_tokens():
    school = with_class()
    newer = school.issue("w1", "newer", lifetime_ms=HOUR_MS, label="laptop")
    assert newer.expire_time.ToMilliseconds() == school.now_ms + HOUR_MS
    assert list(school.find("newer").principal.credentials) == [newer]
    [older] = school.find("w1").principal.credentials
    assert not older.HasField("expire_time")


def test_a_repeated_issue_changes_nothing_even_with_other_times():
    school = with_class()
    first, before = school.issue("w1", "newer", lifetime_ms=HOUR_MS), principal(school, "w1")
    assert school.issue("w1", "newer", retire_others_ms=0) == first
    assert principal(school, "w1") == before


def test_a_restored_peer_shows_each_principal_and_token_as_before():
    school = with_class()
    school.now_ms += 7
    school.add("anas", APP, classroom_ids=["6a", "5b"], student_id="ana")
    school.add("kim-at-home", TEACHER, teacher_id="kim")
    school.now_ms += 5
    school.issue("anas", "newer", lifetime_ms=HOUR_MS, label="tablet", retire_others_ms=9)
    before = school.ask(list_principals={})
    school.machine = restored(whole(school.machine))
    assert school.ask(list_principals={}) == before

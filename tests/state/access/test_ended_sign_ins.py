"""A sign-in removes the principals of earlier ones that have no valid token, and no others."""

import pytest

from gaia_grpc.state.access.sign_ins import REMOVED_AT_ONCE
from gaia_grpc.state.access.table import SIGN_IN_MS
from gaia_grpc.state.base.commands import FEATURE_LEVEL, STEPWISE_SIGN_OUT_LEVEL
from tests.state.access.school import TEACHER, WORKER, School, digest
from tests.state.snapshot_checks import restored, whole

HOUR_MS = 3_600_000
MANY = [f"t{number:02d}" for number in range(REMOVED_AT_ONCE + 5)]


class Staff(School):
    def __init__(self, level=FEATURE_LEVEL):
        super().__init__(level=level)
        self.secure()
        teachers = ["kim", "lee", "max", *MANY]
        self.do(put_classroom={"classroom_id": "5b", "teacher_ids": teachers})

    def sign_in(self, teacher, token=""):
        """Returns the reason of a refusal."""
        body = {"teacher_id": teacher, "token_sha256": digest(token or str(len(self.entries)))}
        return self.apply_fields(sign_in=body).refusal.reason

    def sign_out(self, token):
        self.do(sign_out={"token_sha256": digest(token)})

    def names(self):
        found = self.ask(list_principals={}).list_principals.principals
        return [at.principal_id.removeprefix("signin:") for at in found if at.principal_id != "pat"]

    def limit(self, most):
        self.do(
            update_settings={"changes": [{"name": "access.max_principals", "value": str(most)}]}
        )

    def end_many(self):
        """Their ids descend as their ends ascend."""
        for teacher in reversed(MANY):
            self.sign_in(teacher)
            self.now_ms += 1
        self.now_ms += SIGN_IN_MS


@pytest.fixture
def staff():
    return Staff()


def test_a_principal_stays_until_the_last_of_its_tokens_has_ended(staff):
    staff.sign_in("kim")
    staff.now_ms += HOUR_MS
    staff.sign_in("kim")
    staff.issue("signin:kim", "newest and shortest", lifetime_ms=1)
    staff.now_ms += SIGN_IN_MS - 1
    staff.sign_in("lee")
    assert staff.names() == ["kim", "lee"]
    staff.now_ms += 1
    staff.sign_in("lee")
    assert staff.names() == ["lee"]


def test_after_its_newer_token_has_signed_out_a_principal_ends_with_the_older_one(staff):
    staff.sign_in("kim", "desk")
    staff.now_ms += HOUR_MS
    staff.sign_in("kim", "phone")
    staff.sign_out("phone")
    staff.sign_in("lee")
    assert staff.find("desk").credential
    staff.now_ms += SIGN_IN_MS - HOUR_MS
    staff.sign_in("lee")
    assert staff.names() == ["lee"]


def test_a_principal_that_has_signed_out_everywhere_goes_with_the_next_sign_in(staff):
    staff.sign_in("max")
    staff.sign_in("kim", "desk")
    staff.sign_out("desk")
    staff.sign_in("lee")
    assert staff.names() == ["lee", "max"]


def test_a_token_without_an_end_keeps_the_principal_until_it_is_revoked(staff):
    staff.sign_in("kim")
    staff.issue("signin:kim", "link")
    staff.now_ms += SIGN_IN_MS
    staff.sign_in("lee")
    assert staff.names() == ["kim", "lee"]
    staff.revoke("link")
    staff.sign_in("lee")
    assert staff.names() == ["lee"]


@pytest.mark.parametrize(("name", "role"), [("kim", TEACHER), ("signin:kim", WORKER)])
def test_other_principals_are_neither_signed_out_nor_removed(staff, name, role):
    staff.do(put_principal={"principal_id": name, "role": role})
    staff.issue(name, "short", lifetime_ms=1)
    staff.sign_out("short")
    staff.now_ms += 1
    staff.sign_in("lee")
    assert staff.find("short").principal.principal_id == name


def test_a_teacher_who_returns_keeps_her_principal_and_loses_her_ended_tokens(staff):
    staff.sign_in("kim", "monday")
    created = staff.principal("signin:kim").create_time
    staff.now_ms += SIGN_IN_MS
    staff.limit(2)
    assert not staff.sign_in("kim", "tuesday")
    found = staff.principal("signin:kim")
    assert (found.create_time, [each.label for each in found.credentials]) == (created, ["sign-in"])
    assert not staff.find("monday").credential


def test_a_teacher_who_returns_is_not_removed_for_the_end_of_her_earlier_sign_in(staff):
    staff.sign_in("kim")
    staff.sign_in("max")
    staff.do(delete_principal={"principal_id": "signin:max"})
    staff.now_ms += SIGN_IN_MS
    for teacher in ("kim", "max", "lee"):
        staff.sign_in(teacher)
    assert staff.names() == ["kim", "lee", "max"]


def test_a_sign_in_removes_only_so_many_and_those_that_ended_first(staff):
    staff.end_many()
    staff.machine = restored(whole(staff.machine))
    staff.sign_in("kim")
    assert staff.names() == ["kim", *MANY[:5]]
    staff.sign_in("kim")
    assert staff.names() == ["kim"]


def test_the_teacher_who_signs_in_takes_no_place_among_those_that_are_removed(staff):
    staff.end_many()
    staff.sign_in(MANY[-1])
    assert staff.names() == [*MANY[:4], MANY[-1]]


def test_below_its_level_a_sign_in_removes_all_that_have_ended():
    staff = Staff(STEPWISE_SIGN_OUT_LEVEL - 1)
    staff.end_many()
    staff.sign_in("kim")
    assert staff.names() == ["kim"]


def test_after_the_limit_was_lowered_a_sign_in_removes_just_enough_to_make_room(staff):
    staff.end_many()
    staff.limit(4)
    assert not staff.sign_in("kim")
    assert staff.names() == ["kim", *MANY[:2]]


def test_a_refused_sign_in_removes_nobody(staff):
    staff.add("signin:lee", WORKER)
    staff.sign_in("kim")
    staff.now_ms += SIGN_IN_MS
    assert staff.sign_in("lee") == "ROLE_FIXED"
    staff.limit(2)
    assert staff.sign_in("max") == "TOO_MANY_PRINCIPALS"
    assert staff.names() == ["kim", "lee"]


def test_a_sign_in_does_not_take_over_the_principal_of_another_teacher(staff):
    staff.add("signin:kim", TEACHER, teacher_id="lee")
    assert staff.sign_in("kim") == "ROLE_FIXED"

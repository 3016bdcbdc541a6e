"""Invitations of machines: their bound, their replacement and their end."""

import pytest

from gaia_grpc.state.access.invitations import MAX_INVITATIONS
from gaia_grpc.state.base.commands import FEATURE_LEVEL, MEMORY_LEVEL
from gaia_grpc.state.base.topics import ACCESS
from tests.state.access.school import School, digest

HOUR_MS = 3_600_000


def invite(school, secret, lifetime_ms=HOUR_MS, **fields):
    body = {"secret_sha256": digest(secret), "lifetime_ms": lifetime_ms, **fields}
    return school.apply_fields(invite_peer=body)


def full(level=FEATURE_LEVEL):
    school = School(level=level).secure()
    for number in range(MAX_INVITATIONS):
        assert invite(school, str(number)).HasField("done")
    return school


def test_a_secret_that_is_given_again_gets_its_new_end_also_an_earlier_one():
    school = full()
    assert invite(school, "0", 5).HasField("done")
    school.now_ms += 5
    assert [school.find(each).invitation for each in "01"] == [False, True]


def test_ending_all_spares_the_invitation_of_the_same_command():
    school = full()
    invite(school, "new", end_all=True)
    assert [school.find(each).invitation for each in ("0", "new")] == [False, True]


def test_ending_all_leaves_no_record_and_tells_the_peer():
    school = full()
    school.machine.take_touched()
    school.do(invite_peer={"end_all": True, "lifetime_ms": HOUR_MS})
    assert ACCESS in school.machine.take_touched()
    assert not school.ask(find_credential={}).find_credential.invitation
    assert all(invite(school, f"n{at}").HasField("done") for at in range(MAX_INVITATIONS))


@pytest.mark.parametrize(("level", "after_ms"), [(MEMORY_LEVEL - 1, 1_000), (FEATURE_LEVEL, 0)])
def test_only_older_levels_advise_a_retry_when_there_is_no_room(level, after_ms):
    refusal = invite(full(level), "more").refusal
    assert (refusal.reason, refusal.retry_after_ms) == ("RESOURCE_EXHAUSTED", after_ms)

"""The ends of tokens, invitations and addresses of an LMS, when log time skips or is in doubt."""

import pytest
from gaia.command.v1.access_record_pb2 import PrincipalRecord

from gaia_grpc.state.base.commands import CALENDAR_LEVEL, FEATURE_LEVEL, PROBATION_LEVEL
from tests.state.access.school import WORKER, School, digest, with_class
from tests.state.snapshot_checks import restored, whole

HOUR, DAY = 3_600_000, 86_400_000
KINDS = {"token", "invitation", "address"}


def clocks_show(school, ahead_ms):
    school.do(catch_up={"to_ms": school.now_ms + ahead_ms, "clocks": 2, "agreed": True})
    school.now_ms = school.machine.stamp_ms


def give(school, name, lifetime_ms):
    """Makes a token, an invitation and an address, all with this secret."""
    secret = {"secret_sha256": digest(name), "lifetime_ms": lifetime_ms}
    school.do(put_principal={"principal_id": name, "role": WORKER})
    school.issue(name, name, lifetime_ms=lifetime_ms)
    school.do(invite_peer=secret)
    school.do(invite_lms=secret | {"lms_id": name})


def valid(school, name):
    with school.caller(name):
        found = {"token": not school.query(get_settings={}).refusal.reason}
    found["invitation"] = school.find(name).invitation
    found["address"] = school.ask(list_lms={"secret_sha256": digest(name)}).list_lms.systems
    return {kind for kind, is_valid in found.items() if is_valid}


def assert_end_in(school, name, left_ms):
    school.now_ms += left_ms - 1
    assert valid(school, name) == KINDS
    school.now_ms += 1
    assert valid(school, name) == set()


def upgraded():
    """Returns a school whose log time has not caught up yet."""
    school = School(level=CALENDAR_LEVEL - 1).secure()
    school.do(raise_feature_level={"level": FEATURE_LEVEL})
    return school


def test_each_ends_after_exactly_its_lifetime_also_on_a_restored_peer():
    school = School().secure()
    give(school, "a", HOUR)
    school.machine = restored(whole(school.machine))
    assert_end_in(school, "a", HOUR)


def test_the_first_skip_after_an_upgrade_lengthens_what_has_not_ended_and_nothing_else():
    school = upgraded()
    give(school, "ended", HOUR)
    give(school, "running", 3 * HOUR)
    school.now_ms += HOUR
    ended = school.principal("ended")
    clocks_show(school, 10 * DAY)
    assert (valid(school, "ended"), school.principal("ended")) == (set(), ended)
    assert not school.principal("pat").credentials[0].HasField("expire_time")
    assert_end_in(school, "running", 2 * HOUR)


def test_that_skip_leaves_the_stored_record_of_a_registered_lms_as_it_is():
    school, address = upgraded(), {"lms_id": "a", "secret_sha256": digest("a")}
    school.do(invite_lms=address | {"lifetime_ms": HOUR})
    school.do(register_lms=address | {"registration": {"issuer": "a"}})
    before = school.stored("lms")
    clocks_show(school, 10 * DAY)
    assert school.stored("lms") == before


def test_what_was_given_while_log_time_was_ahead_loses_that_lead_in_an_outage():
    school = School().secure()
    give(school, "before", 20 * DAY)
    token = school.principal("before")
    clocks_show(school, 10 * DAY)
    clocks_show(school, -10 * DAY)
    give(school, "during", 12 * DAY)
    clocks_show(school, DAY)  # the peers were off for 11 days
    assert school.principal("before") == token
    assert_end_in(school, "during", DAY)


def test_a_retired_token_loses_the_lead_of_the_moment_of_its_retirement():
    school = School().secure()
    school.add("w1", WORKER)
    clocks_show(school, 10 * DAY)
    clocks_show(school, -10 * DAY)
    school.issue("w1", "newer", retire_others_ms=12 * DAY)
    school.machine = restored(whole(school.machine))
    clocks_show(school, DAY)
    older, newer = school.principal("w1").credentials
    assert older.expire_time.ToMilliseconds() == school.now_ms + DAY
    assert not newer.HasField("expire_time")


def test_below_the_level_of_probation_a_snapshot_has_no_time_of_retirement():
    school = School(level=PROBATION_LEVEL - 1).secure()
    school.add("w1", WORKER)
    school.now_ms += 10 * DAY
    school.issue("w1", "newer", retire_others_ms=12 * DAY)
    *_, stored = map(PrincipalRecord.FromString, school.stored("principal"))
    assert [each.retire_ms for each in stored.credentials] == [0, 0]


def test_while_a_skip_is_in_doubt_what_it_would_end_is_refused():
    school = School().secure()
    give(school, "short", 100 * DAY)
    give(school, "long", 300 * DAY)
    clocks_show(school, 200 * DAY)
    assert (valid(school, "short"), valid(school, "long")) == (set(), KINDS)
    address = {"lms_id": "short", "secret_sha256": digest("short")}
    assert school.refuse(register_lms=address).reason == "NOT_FOUND"


NEW = digest("new")


@pytest.mark.parametrize(
    "command",
    [
        {"issue_credential": {"principal_id": "w1", "token_sha256": NEW, "lifetime_ms": 1}},
        {"issue_credential": {"principal_id": "w1", "token_sha256": NEW, "retire_others_ms": 1}},
        {"sign_in": {"teacher_id": "kim", "token_sha256": NEW}},
        {"invite_peer": {"secret_sha256": NEW, "lifetime_ms": 1}},
        {"invite_lms": {"lms_id": "a", "secret_sha256": NEW, "lifetime_ms": 1}},
    ],
)
def test_nothing_gets_an_end_until_the_doubt_is_over(command):
    school = with_class()
    clocks_show(school, 200 * DAY)
    assert "doubts its clocks" in school.refuse(**command, request_id="r").message
    clocks_show(school, 0)
    school.do(**command, request_id="r")


def test_what_needs_no_end_goes_on_while_a_skip_is_in_doubt():
    school = with_class()
    school.do(invite_peer={"secret_sha256": digest("join"), "lifetime_ms": 300 * DAY})
    clocks_show(school, 200 * DAY)
    school.issue("w1", "newer", retire_others_ms=0)
    school.do(invite_peer={"end_all": True})
    assert not school.find("w1").credential
    assert not school.find("join").invitation

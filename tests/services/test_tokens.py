"""A peer keeps the tokens of one principal apart, and forgets rights that have ended."""

import pytest
from gaia.access.v1 import access_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1.query_pb2 import Query

from gaia_grpc.services.access import guard
from gaia_grpc.services.access.audit_subjects import NamedStudents
from gaia_grpc.services.access.rights import DOOR, OPERATOR, READER
from tests.services.test_access import STATUS, enqueue, first
from tests.support.fake_node import FakeNode
from tests.support.secure_peer import add, as_, digest, serve_school
from tests.support.served_peer import failure_of


@pytest.fixture
async def school(monkeypatch):
    monkeypatch.setattr(guard, "LOOK_AGAIN_S", 0.01)
    monkeypatch.setattr(guard, "GATHER_S", 0)
    async with serve_school() as peer:
        yield peer


async def issue(school, name, token, **fields):
    request = access_pb2.IssueCredentialRequest(
        principal_id=name, token_sha256=digest(token), **fields
    )
    return (await school.access.IssueCredential(request, **as_("pat"))).credential


async def replace(school, name, role):
    """Gives the name and the token to a new principal."""
    deletion = access_pb2.DeletePrincipalRequest(principal_id=name)
    await school.access.DeletePrincipal(deletion, **as_("pat"))
    await add(school, name, role=role)


async def watch(school, token):
    """Opens a stream that reads nothing from the state, which would refuse the token."""
    request = cluster_pb2.WatchStatusRequest(interval_ms=60_000)
    stream = school.cluster.WatchStatus(request, **as_(token))
    await first(stream)
    return stream


async def test_a_token_that_is_given_to_a_lesser_role_has_only_that_role(school):
    await add(school, "lou", role=OPERATOR)
    await enqueue(school, "lou")
    await replace(school, "lou", READER)
    assert (await failure_of(enqueue(school, "lou"))).reason == "ROLE"
    await school.cluster.GetStatus(STATUS, **as_("lou"))


async def test_a_role_that_ended_while_its_token_was_looked_up_is_not_remembered(
    school, monkeypatch
):
    await add(school, "lou", role=OPERATOR)
    read = school.node.read

    async def read_before_a_change(query, **options):
        found = await read(query, **options)
        if Query.FromString(query).find_credential.token_sha256 == digest("lou"):
            monkeypatch.setattr(school.node, "read", read)
            await replace(school, "lou", READER)
            await school.cluster.GetStatus(STATUS, **as_("pat"))
        return found

    monkeypatch.setattr(school.node, "read", read_before_a_change)
    assert (await failure_of(enqueue(school, "lou"))).reason == "CREDENTIAL_REVOKED"
    assert (await failure_of(enqueue(school, "lou"))).reason == "ROLE"


async def test_a_sign_out_ends_that_token_at_once_and_not_the_teachers_other_one(school):
    await add(school, "door", role=DOOR)
    for token in ("desk", "phone"):
        request = access_pb2.SignInRequest(teacher_id="kim", token_sha256=digest(token))
        await school.access.SignIn(request, **as_("door"))
        await school.cluster.GetStatus(STATUS, **as_(token))
    leaving = access_pb2.SignOutRequest(token_sha256=digest("desk"))
    await school.access.SignOut(leaving, **as_("door"))
    failed = await failure_of(school.cluster.GetStatus(STATUS, **as_("desk")))
    assert failed.reason == "CREDENTIAL_REVOKED"
    await school.cluster.GetStatus(STATUS, **as_("phone"))


@pytest.mark.parametrize("revoked", ["older", "newer"])
async def test_a_revocation_ends_all_streams_of_its_token_and_none_of_another(school, revoked):
    ids = {at: (await issue(school, "page", at)).credential_id for at in ("older", "newer")}
    streams = {token: [await watch(school, token), await watch(school, token)] for token in ids}
    request = access_pb2.RevokeCredentialRequest(principal_id="page", credential_id=ids[revoked])
    await school.access.RevokeCredential(request, **as_("pat"))
    for stream in streams.pop(revoked):
        assert (await failure_of(stream)).reason == "CREDENTIAL_REVOKED"
    assert school.port.calls.streams == 2
    for stream in streams.popitem()[1]:
        stream.cancel()


async def test_a_stream_ends_when_its_token_expires_that_had_no_end_at_first(school):
    older, short = await watch(school, "page"), await add(school, "short", role=READER)
    witness = await watch(school, "short")
    await issue(school, "page", "newer", retire_others={"seconds": 60})
    request = access_pb2.RevokeCredentialRequest(
        principal_id="short", credential_id=short.credential_id
    )
    await school.access.RevokeCredential(request, **as_("pat"))
    await failure_of(witness)  # so the peer has looked at its streams since the last change
    await school.node.let_pass(61_000)
    assert (await failure_of(older)).reason == "CREDENTIAL_EXPIRED"


async def test_the_tokens_of_a_principal_share_its_limit_of_calls():
    async with serve_school(FakeNode({"access.principal_calls": "1"})) as school:
        school.port.calls._guard._rate._now_s = lambda: 0.0
        await issue(school, "w1", "newer")
        for token in ("w1", "newer") * 5:
            await enqueue(school, token)
        assert (await failure_of(enqueue(school, "newer"))).reason == "RATE_LIMITED"


async def test_the_use_of_one_token_is_no_use_of_the_principals_others(school):
    for token in ("used", "unused"):
        await issue(school, "w1", token)
    found = await school.access.GetPrincipal(access_pb2.GetPrincipalRequest(), **as_("used"))
    used = [each.HasField("last_use_time") for each in found.principal.credentials]
    assert used == [False, True, False]


def test_the_audit_names_a_student_once_for_each_token_and_each_rpc():
    named = NamedStudents(lambda: 0.0)
    assert named.new_of(["ben"], "c-1", "List") == ["ben"]
    assert named.new_of(["cem", "ben", "ana"], "c-1", "List") == ["ana", "cem"]
    assert named.new_of(["ben"], "c-2", "List") == named.new_of(["ben"], "c-1", "Get") == ["ben"]
    assert named.new_of(["ana", "ben"], "c-1", "List") == []

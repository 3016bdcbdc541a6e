"""A check or scope that reads a field which its body lacks would stop every peer in apply."""

from dataclasses import replace

import pytest
from gaia.access.v1.access_pb2 import ROLE_CALLER, ROLE_DOOR

from gaia_grpc.errors import InvariantError
from gaia_grpc.state.base.declarations import COMMANDS, QUERIES, Check, Query, Scope
from tests.state.access.school import APP, READER, TEACHER, WORKER, with_class
from tests.state.harness import command

CALLERS = {
    APP: "tablets",
    READER: "page",
    TEACHER: "kim",
    WORKER: "w1",
    ROLE_DOOR: "door",
    ROLE_CALLER: "shop",
}


def send_as_each_role(name):
    school = with_class()
    school.do(put_school={"school_id": "oak"})
    school.add("door", ROLE_DOOR, id_prefixes=["lms:"], lms_only=True)
    school.add("shop", ROLE_CALLER, task_types=["essay"])
    roles = (COMMANDS | QUERIES)[name].check.roles
    for caller in (*(CALLERS[role] for role in sorted(roles)), "pat"):
        with school.caller(caller):
            fields = {"school_id": "oak", name: {}}
            yield school.apply(command(**fields)) if name in COMMANDS else school.query(**fields)


@pytest.mark.parametrize("name", [*COMMANDS, *QUERIES])
def test_check_and_scope_fit_the_body(name):
    reasons = {result.refusal.reason for result in send_as_each_role(name)}
    assert not reasons & {"UNAUTHENTICATED", "WRONG_CELL"}, "the call did not get to its check"


@pytest.mark.parametrize("wrong", [{"check": Check.TASK}, {"scope": Scope.ALERT}])
def test_one_that_does_not_fit_is_found(wrong, monkeypatch):
    monkeypatch.setitem(COMMANDS, "renew_lock", replace(COMMANDS["renew_lock"], **wrong))
    with pytest.raises(InvariantError, match="AttributeError"):
        list(send_as_each_role("renew_lock"))


def test_a_query_cannot_have_a_check_that_sets_an_owner():
    with pytest.raises(InvariantError, match="may change the state"):
        Query(Check.SESSION)

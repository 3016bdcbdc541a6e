"""A read that lacks a part stops the start of a peer, instead of failing at its first call."""

from types import SimpleNamespace

import pytest
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.errors import InvariantError
from gaia_grpc.services.methods import methods_of, page, read
from gaia_grpc.services.registry import SERVICES
from gaia_grpc.state.locks.table import LockTable
from gaia_grpc.state.machine import StateMachine

LOCKS = SERVICES["gaia.lock.v1.LockService"]
READS = pytest.mark.parametrize("declare", [read, page])


def load(name, declaration):
    """Loads a service that has only this RPC of LockService."""
    described = SimpleNamespace(full_name=LOCKS.full_name, methods=[LOCKS.methods_by_name[name]])
    contract = SimpleNamespace(services_by_name={LOCKS.name: described})
    return methods_of(type("OneRead", (), {"contract": contract, name: declaration}))


@READS
def test_a_complete_read_is_served(declare):
    assert list(load("ListLocks", declare())) == ["/gaia.lock.v1.LockService/ListLocks"]


@READS
def test_a_read_needs_the_field_consistency(declare):
    with pytest.raises(InvariantError, match=r"RenewLock: .* `consistency` in RenewLockRequest"):
        load("RenewLock", declare())


@READS
@pytest.mark.parametrize(
    ("message", "instead", "part"),
    [
        ("Query", command_pb2.Command, "`ListLocksRequest list_locks` in Query "),
        ("QueryResult", command_pb2.Command, "`ListLocksResponse list_locks` in QueryResult "),
        ("QueryResult", query_pb2.Query, "`ListLocksResponse list_locks` in QueryResult "),
    ],
    ids=["no query", "no result", "a result of another type"],
)
def test_a_read_needs_its_fields_in_query_and_result(declare, message, instead, part, monkeypatch):
    changed = SimpleNamespace(name=message, fields_by_name=instead.DESCRIPTOR.fields_by_name)
    monkeypatch.setattr(query_pb2, message, SimpleNamespace(DESCRIPTOR=changed))
    with pytest.raises(InvariantError, match=f"ListLocks: .* {part}"):
        load("ListLocks", declare())


def test_a_read_needs_its_handler_in_the_state(monkeypatch):
    build = LockTable.__init__

    def without_handler(table, *args, **options):
        build(table, *args, **options)
        table.queries = {name: each for name, each in table.queries.items() if name != "get_lock"}

    monkeypatch.setattr(LockTable, "__init__", without_handler)
    with pytest.raises(InvariantError, match=r"get_lock must be .* in a table"):
        StateMachine()

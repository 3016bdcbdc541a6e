"""Threads take turns with a few connections."""

import threading
from types import SimpleNamespace

import pytest

from gaia_grpc.client._handlers import _connection_limit
from gaia_grpc.client._handlers._connection_limit import MAX_CONNECTIONS, ConnectionLimit
from gaia_grpc.client._handlers._django import STATELESS


class StillWaitingError(Exception):
    pass


class ImpatientCondition(threading.Condition):
    def wait(self, timeout=None):
        raise StillWaitingError


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now_s=100.0)
    monkeypatch.setattr(_connection_limit, "time", SimpleNamespace(monotonic=lambda: clock.now_s))
    return clock


@pytest.fixture
def limit(clock):
    """Threads 0 to 3 have just connected."""
    limit = ConnectionLimit()
    limit._changed = ImpatientCondition()
    for thread in range(MAX_CONNECTIONS):
        limit.wait_for_turn(thread)
    return limit


def admitted(limit, *threads):
    """Returns the threads that need not wait."""
    found = []
    for thread in threads:
        try:
            limit.wait_for_turn(thread)
            found.append(thread)
        except StillWaitingError:
            pass
    return found


def test_a_fifth_thread_waits_until_another_has_closed_its_connection(limit):
    assert admitted(limit, "a") == []
    limit.note_closed(2)
    assert admitted(limit, "a", "b") == ["a"]


def test_a_connected_thread_does_not_wait_for_its_second_database(limit):
    assert admitted(limit, 3) == [3]


def test_only_the_oldest_idle_connection_is_closed_and_only_after_its_turn(limit, clock):
    closed = []
    for thread in (3, 1, 0):
        limit.note_idle(thread, lambda thread=thread: closed.append(thread))
    limit.note_in_use(0)
    assert admitted(limit, "a") == []
    clock.now_s += 0.03
    assert (admitted(limit, "a"), closed) == (["a"], [1])
    assert (admitted(limit, "b", "c"), closed) == (["b"], [1, 3])


def test_an_idle_connection_counts_however_old_it_is(limit, clock):
    closed = []
    for thread in range(MAX_CONNECTIONS):
        limit.note_idle(thread, lambda: closed.append(True))
    clock.now_s += 3_600
    limit.note_in_use(0)  # for a new call, which does not hang yet
    assert admitted(limit, *"abcd") == [*"abc"]
    assert len(closed) == 3


def test_hanging_connections_are_replaced_ever_more_slowly(limit, clock):
    clock.now_s += 0.9
    limit.note_in_use(0)  # the next call of a transaction
    assert admitted(limit, "a") == []
    clock.now_s += 0.2
    assert admitted(limit, "a", "b") == ["a"]  # five connections are stuck only after 1.25 s
    clock.now_s += 0.9
    assert admitted(limit, *"bcde") == [*"bcd"]


@pytest.mark.parametrize(
    ("statement", "is_stateless"),
    [
        ('SELECT "essays"."id" FROM "essays"', True),
        ("\n (select 1) union (select 2)", True),
        ("INSERT INTO notes VALUES ('get_lock')", True),
        ('RELEASE SAVEPOINT "s1"', True),
        ("SET LOCAL statement_timeout = 5", True),
        ("select pg_advisory_xact_lock(1)", True),
        ("SET search_path = oak", False),
        ("select\npg_try_advisory_lock(1)", False),
        ("SELECT GET_LOCK('a', 1)", False),
        ("select set_config('app.school', 'oak', false)", False),
        ("create temporary table drafts (id int)", False),
        ("BEGIN", False),
        ("listen marks", False),
    ],
)
def test_a_statement_may_leave_state_in_the_session(statement, is_stateless):
    assert bool(STATELESS.match(statement)) == is_stateless

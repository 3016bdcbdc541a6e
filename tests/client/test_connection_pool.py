"""Threads take turns with a few connections."""

from contextlib import suppress
from types import SimpleNamespace

import pytest

from gaia_grpc.client._handlers import _connection_pool
from gaia_grpc.client._handlers._connection_pool import ConnectionPool, IdleConnection
from gaia_grpc.client._handlers._django_connection import STATELESS


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now_s=100.0)
    monkeypatch.setattr(_connection_pool, "time", SimpleNamespace(monotonic=lambda: clock.now_s))
    return clock


@pytest.fixture
def pool(clock):
    """The users 0 to 3 are connecting."""
    pool = ConnectionPool(4)
    assert take(pool, *range(4)) == ["new"] * 4
    return pool


def take(pool, *users):
    """Returns the connections of the users that need not wait."""
    found = []
    for user in users:
        with suppress(ConnectionAbortedError):
            idle = pool.take(user, has_left=lambda: True)
            found.append("new" if idle is None else idle.connection)
    return found


def give_back(pool, user, *, is_expected_back=True):
    return pool.give_back(IdleConnection(f"of {user}", user, None, is_expected_back))


def test_a_fifth_user_waits_until_another_has_closed_its_connection(pool):
    assert take(pool, "a") == []
    pool.note_closed(2)
    assert take(pool, "a", "b") == ["new"]


def test_a_user_waits_for_as_long_as_its_caller_does(pool):
    def has_left():
        give_back(pool, 1)
        return False

    assert pool.take("a", has_left).connection == "of 1"


def test_a_user_that_reconnects_within_its_call_does_not_wait(pool):
    assert take(pool, 3) == ["new"]


def test_a_user_gets_its_own_connection_back_or_the_one_that_was_idle_longest(pool):
    assert all(give_back(pool, user) for user in (3, 1, 0))
    assert take(pool, 1, "a", 3, 0) == ["of 1", "of 3", "of 0"]


def test_no_connection_of_a_running_attempt_is_shared_without_need(pool):
    pool.note_closed(3)
    give_back(pool, 0)
    assert take(pool, "a", 0) == ["new", "of 0"]


def test_the_connection_of_an_ended_attempt_is_used_before_any_other(pool):
    pool.note_closed(3)
    give_back(pool, 0)
    give_back(pool, 1, is_expected_back=False)
    assert pool.take_own(1) is None
    assert take(pool, "a") == ["of 1"]
    assert pool.take_free() is None


def test_each_hanging_query_makes_room_for_two_connections_until_it_ends(pool, clock):
    clock.now_s += 0.9
    assert take(pool, "a") == []
    clock.now_s += 0.1
    assert len(take(pool, *range(4, 20))) == 8
    clock.now_s += 1
    assert len(take(pool, *range(12, 40))) == 16
    assert [give_back(pool, user) for user in range(28)].count(True) <= 12
    clock.now_s += 1
    idle = [pool.take_own(user) for user in range(28)]
    assert [pool.give_back(each) for each in idle if each].count(True) == 4


def test_a_connection_stalls_even_if_its_user_goes_on_querying(pool, clock):
    for _ in range(8):
        clock.now_s += 0.125
        pool.note_query(0)
        pool.note_response(0)
    for user in (1, 2, 3):
        pool.note_closed(user)
    assert len(take(pool, *range(4, 20))) == 5


def test_a_long_wait_makes_room_although_no_connection_stalls(pool, clock):
    def has_left():
        clock.now_s += 0.5
        for user in range(4):
            pool._uses[user].since_s = clock.now_s  # as if others had taken their places
        return clock.now_s > 101

    assert pool.take("a", has_left) is None
    assert clock.now_s == 101


def test_the_free_connections_of_a_burst_are_surplus_once_it_is_over(pool, clock):
    clock.now_s += 1
    take(pool, 4, 5)
    for user in (4, 5, 0, 1, 2):
        assert give_back(pool, user, is_expected_back=False)
    assert pool.take_surplus() is None
    pool.note_closed(3)
    assert [pool.take_surplus() is not None for _ in range(2)] == [True, False]


def test_a_connection_that_is_kept_without_queries_stalls_sooner(pool, clock):
    pool.note_response(0)
    pool.note_response(1)
    clock.now_s += 0.2
    pool.note_query(1)
    assert take(pool, "a") == []
    clock.now_s += 0.1
    assert len(take(pool, *"abc")) == 2


def test_after_a_refusal_users_wait_for_the_connections_that_exist(pool, clock):
    assert pool.note_refused(3)
    assert take(pool, 3) == []
    assert give_back(pool, 0)
    assert take(pool, 3) == ["of 0"]
    clock.now_s += 1
    assert take(pool, "a") == ["new"]


def test_a_refusal_is_final_if_no_other_connection_exists(pool):
    assert [pool.note_refused(user) for user in range(4)] == [True, True, True, False]
    assert take(pool, "a") == ["new"]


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
        ("select 1; set role teacher", False),
        ("set local work_mem = 64;\nset role teacher", False),
        ("select 1;\n", True),
        ("SELECT GET_LOCK('a', 1)", False),
        ("select set_config('app.school', 'oak', false)", False),
        ("create temporary table drafts (id int)", False),
        ("BEGIN", False),
        ("select 1 as id into temp drafts", False),
        ("listen marks", False),
    ],
)
def test_a_statement_may_leave_state_in_the_session(statement, is_stateless):
    assert bool(STATELESS.match(statement)) == is_stateless

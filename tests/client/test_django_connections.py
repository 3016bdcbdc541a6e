"""When a worker looks at Django's connections, with stand-ins for Django and its drivers."""

import asyncio
import gc
import sys
import weakref
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from gaia_grpc.client._handlers._django import _forget_connections, max_ages_s
from gaia_grpc.client._handlers._django_connection import WatchedConnection
from gaia_grpc.client._handlers._threads import HandlerThread, ThreadPool
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import in_virtual_time


@pytest.fixture
def django(monkeypatch):
    django = Mock(connections={}, settings=SimpleNamespace(configured=True, DATABASES={}))
    for name in ("django.db", "django.conf"):
        monkeypatch.setitem(sys.modules, name, django)
    return django


class Cursor:
    def __init__(self, **attributes):
        vars(self).update(attributes)


def watch(django):
    wrapper = Mock(alias="default", in_atomic_block=False, make_cursor=lambda cursor: cursor)
    django.connections["default"] = wrapper
    return wrapper, WatchedConnection(wrapper)


@pytest.mark.parametrize(
    ("attributes", "is_open"),
    [
        ({"closed": True, "connection": "open"}, False),
        ({"closed": False, "connection": "open"}, True),
        ({"connection": None}, False),
        ({"connection": "open"}, True),
        ({}, True),
    ],
    ids=["psycopg closed", "psycopg open", "MySQL closed", "MySQL open", "unknown driver"],
)
def test_only_an_open_cursor_keeps_its_connection_and_none_causes_a_collection(
    django, monkeypatch, attributes, is_open
):
    monkeypatch.setattr(gc, "collect", collect := Mock())
    wrapper, watched = watch(django)
    cursor = wrapper.make_cursor(Cursor(**attributes))
    watched.leave_to_cursors()
    assert (collect.called, "default" not in django.connections) == (False, is_open)
    assert not wrapper._close.called
    del cursor
    assert wrapper._close.called == is_open


@pytest.mark.parametrize("state", [{"in_atomic_block": True}, {"connection": None}])
def test_a_transaction_or_a_closed_connection_is_not_left_to_a_cursor(django, state):
    wrapper, watched = watch(django)
    _cursor = wrapper.make_cursor(Cursor())
    wrapper.configure_mock(rollback_exc="the cause", **state)
    watched.leave_to_cursors()
    assert (wrapper.rollback_exc, list(django.connections)) == ("the cause", ["default"])


@pytest.fixture
def checks_s(monkeypatch):
    """The times at which threads are given work, as to check their connections."""
    times_s, put = [], HandlerThread.put

    def noting(thread, work):
        times_s.append(asyncio.get_running_loop().time())
        put(thread, work)

    monkeypatch.setattr(HandlerThread, "put", noting)
    return times_s


@pytest.mark.parametrize(
    ("entries", "expected_s"),
    [
        ([{"CONN_MAX_AGE": each} for each in (600, 0.5, 600, 0, None)], [1.5, 601]),
        ([{}], []),
        ([None], []),
    ],
    ids=["several ages", "default", "wrong"],
)
@in_virtual_time
async def test_an_idle_thread_checks_once_for_each_maximum_age(
    django, checks_s, entries, expected_s
):
    django.settings.DATABASES = dict(enumerate(entries))
    pool = ThreadPool(1, print)
    pool.give_back(pool.take("handler"))
    began_s = pool.loop.time()
    await pass_time(3_600)
    pool.close()
    assert [each - began_s for each in checks_s] == pytest.approx(expected_s)


@in_virtual_time
async def test_a_thread_that_was_taken_or_has_ended_checks_nothing(django, checks_s):
    django.settings.DATABASES = {"a": {"CONN_MAX_AGE": 5}, "b": {"CONN_MAX_AGE": 7}}
    pool = ThreadPool(1, print)
    pool.give_back(pool.take("handler"))
    thread = pool.take("handler")
    await pass_time(60)
    pool.give_back(thread)
    pool.close()
    await pass_time(60)
    assert checks_s == []


def test_a_dropped_error_of_a_query_frees_its_cursor_without_a_collection(django):
    utils = {"__name__": "django.db.utils"}
    exec("def execute(cursor):\n    error = LookupError()\n    raise error", utils)  # a cycle
    wrapper = Mock(execute_wrappers=[])
    WatchedConnection(wrapper)
    [around] = wrapper.execute_wrappers
    assert around(str.upper, "rows") == "ROWS"

    def query(cursor):
        try:
            around(utils["execute"], cursor)
        except LookupError:
            return weakref.ref(cursor)
        pytest.fail("the error was lost")

    cursor = query(Cursor())  # a rewritten `assert` would keep the argument
    assert cursor() is None


def test_the_error_of_an_ended_transaction_keeps_no_connection(django):
    wrapper, watched = watch(django)
    wrapper.rollback_exc = LookupError(wrapper.make_cursor(Cursor()))
    watched.leave_to_cursors()
    assert list(django.connections) == ["default"]


def test_a_worker_does_not_read_the_settings_of_a_django_that_is_not_configured(django):
    django.settings.configured, django.settings.DATABASES = False, {"a": {"CONN_MAX_AGE": 5}}
    assert max_ages_s() == set()


# --- what the hook of a fork does in the child; tests/compat/hosts/test_databases.py really forks


@pytest.fixture
def fork_with(django, monkeypatch):
    def fork_with(*wrappers):
        django.connections = Mock(all=lambda initialized_only: wrappers)
        _forget_connections()

    monkeypatch.setattr("gaia_grpc.client._handlers._django._inherited", [])
    return fork_with


def wrapper_of(vendor, connection, **more):
    return SimpleNamespace(
        vendor=vendor, connection=connection, in_atomic_block=True, close=Mock(), **more
    )


def test_a_forked_child_neither_uses_nor_frees_the_connections_and_pools_of_its_parent(
    fork_with, monkeypatch
):
    """A driver that frees a connection ends its session."""
    pools = {"default": Cursor()}
    backend = SimpleNamespace(DatabaseWrapper=SimpleNamespace(_connection_pools=pools))
    monkeypatch.setitem(sys.modules, "django.db.backends.postgresql.base", backend)
    wrappers = [
        wrapper_of("postgresql", Cursor()),
        wrapper_of("sqlite", Cursor(), is_in_memory_db=lambda: False),
    ]
    inherited = weakref.WeakSet([pools["default"], *(each.connection for each in wrappers)])
    fork_with(*wrappers)
    assert (len(inherited), pools) == (3, {})
    for each in wrappers:
        assert (each.connection, each.in_atomic_block, each.close.called) == (None, False, True)


def test_a_forked_child_keeps_a_database_in_memory(fork_with):
    wrapper = wrapper_of("sqlite", database := Cursor(), is_in_memory_db=lambda: True)
    fork_with(wrapper)
    assert (wrapper.connection, wrapper.close.called) == (database, False)


def test_a_forked_child_does_not_wait_behind_the_attempts_of_its_parent(fork_with):
    wrapper = Mock(connect=(connect := Mock()))
    WatchedConnection(wrapper).begin_request(queue := Mock(), bool)
    fork_with(wrapper)
    wrapper.connect()
    assert (connect.called, queue.connect.called) == (True, False)


def test_a_program_without_django_forks_without_an_error(monkeypatch):
    monkeypatch.delitem(sys.modules, "django.db", raising=False)
    _forget_connections()

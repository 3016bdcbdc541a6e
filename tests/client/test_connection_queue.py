"""Async Django handlers wait in turn for a full database."""

import asyncio
import contextvars
import re
import threading
from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from gaia_grpc.client._handlers import _django_connection
from gaia_grpc.client._handlers._django_connection import REFUSED_WAIT_S, ConnectionQueue
from gaia_grpc.client._handlers._threads import HandlerThread
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually


class Database:
    """Accepts as many connections as it has free."""

    def __init__(self):
        self.now_s, self.free, self.refused, self.connected, self.left = 1_000.0, 0, [], [], set()
        self.closed_idle = threading.Event()
        self.queue = ConnectionQueue("school", self.closed_idle.set)

    def connect(self, name):
        if not self.free:
            self.refused.append(name)
            raise OSError("FATAL: sorry, too many clients already")
        self.free -= 1
        self.connected.append(name)

    async def begin_to_wait(self, name):
        count = len(self.queue.waiters)
        arguments = lambda: self.connect(name), lambda: name in self.left
        wait = asyncio.create_task(asyncio.to_thread(self.queue.connect, *arguments))
        await eventually(lambda: len(self.queue.waiters) > count)
        return wait

    async def refuse_again(self):
        count = len(self.refused)
        await eventually(lambda: len(self.refused) > count + 1)


@pytest.fixture
async def database(monkeypatch):
    database = Database()
    clock = SimpleNamespace(monotonic=lambda: database.now_s)
    monkeypatch.setattr(_django_connection, "time", clock)
    monkeypatch.setattr(_django_connection, "RETRY_S", 0.001)
    yield database
    database.left.update("abc")


async def test_handlers_connect_in_turn_and_the_worker_warns_once(database, caplog):
    waits = [await database.begin_to_wait(name) for name in "abc"]
    await database.refuse_again()
    assert set(database.refused) == {"a"}
    assert database.closed_idle.is_set()
    for wait in waits:  # together they wait for longer than the timeout
        database.now_s += REFUSED_WAIT_S - 1
        await database.refuse_again()
        database.free = 1
        await wait
    assert (database.connected, database.queue.waiters) == (["a", "b", "c"], [])
    [warning] = caplog.messages
    assert "'school' has no free connection" in warning
    assert "connections.close_all" in warning


async def test_handlers_fail_with_the_databases_error_if_none_connects(database):
    first = await database.begin_to_wait("a")
    database.now_s += 2
    second = await database.begin_to_wait("b")
    database.now_s += REFUSED_WAIT_S - 1
    with pytest.raises(OSError, match="too many clients"):
        await first
    await database.refuse_again()
    database.now_s += 2
    with pytest.raises(OSError, match="too many clients"):
        await second


async def test_a_cancelled_handler_leaves_the_queue(database):
    first, second = [await database.begin_to_wait(name) for name in "ab"]
    database.left.add("a")
    with pytest.raises(ConnectionAbortedError):
        await first
    database.free = 1
    await second
    assert database.connected == ["b"]


async def test_another_error_of_the_database_is_raised_at_once(database, caplog):
    def connect():
        raise OSError("password authentication failed")

    with pytest.raises(OSError, match="password"):
        database.queue.connect(connect, has_left=lambda: True)
    assert not caplog.messages


async def test_an_error_between_two_calls_does_not_end_the_thread(caplog):
    thread = HandlerThread()
    thread.put(lambda: 1 / 0)
    answer = thread.run(lambda: 7, contextvars.Context())
    thread.end()
    assert await asyncio.wait_for(answer, PATIENCE_S) == 7
    assert thread.is_spoiled
    assert "ZeroDivisionError" in caplog.text


async def test_a_database_that_is_full_again_gets_the_whole_wait_again(database):
    for name in "ab":
        wait = await database.begin_to_wait(name)
        database.now_s += REFUSED_WAIT_S - 1
        await database.refuse_again()
        database.free = 1
        await wait
        database.now_s += 100 * REFUSED_WAIT_S
    assert database.connected == ["a", "b"]


POSTGRES = 'connection to server at "127.0.0.1", port 5432 failed: FATAL:  '


@pytest.mark.parametrize(
    ("arguments", "is_full"),
    [
        ([POSTGRES + "sorry, too many clients already\n"], True),
        ([POSTGRES + 'too many connections for role "school"'], True),
        ([POSTGRES + "remaining connection slots are reserved for roles with the SUPERUSER"], True),
        ([POSTGRES + "no more connections allowed (max_client_conn)"], True),
        ([f"connection failed: Connection refused\n{POSTGRES}sorry, too many clients"], True),
        (["couldn't get a connection after 30.00 sec"], True),
        ([1040, "Too many connections"], True),
        ([1203, "User school already has more than 'max_user_connections' active"], True),
        ([1226, "User 'school' has exceeded the 'max_user_connections' resource"], True),
        ([1226, "User 'school' has exceeded the 'max_connections_per_hour' resource"], False),
        ([1129, "Host '127.0.0.1' is blocked because of many connection errors"], False),
        ([POSTGRES + "the database system is starting up"], False),
        (["connection timeout expired"], False),
        ([24, "Too many open files"], False),
    ],
)
async def test_the_drivers_and_poolers_say_in_many_ways_that_they_are_full(
    database, arguments, is_full
):
    errors = [Exception(*arguments)]

    def connect():
        if errors:
            raise errors.pop()

    with nullcontext() if is_full else pytest.raises(Exception, match=re.escape(arguments[-1])):
        database.queue.connect(connect, has_left=lambda: False)
    assert database.closed_idle.is_set() == is_full

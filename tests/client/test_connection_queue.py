"""Async Django handlers wait in turn for a full database."""

import asyncio
import contextvars
import threading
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
    assert "set 'GAIA_CLOSE_AFTER_CALL' to True" in warning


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

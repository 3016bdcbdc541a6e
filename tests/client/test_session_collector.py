"""Which failures cause a full garbage collection for the sake of SQLAlchemy, and how often."""

import gc
import weakref
from types import SimpleNamespace

import pytest

from gaia_grpc.client._handlers import _sqlalchemy
from gaia_grpc.client._handlers._sqlalchemy import SessionCollector

orm = pytest.importorskip("sqlalchemy.orm")

COLLECTION_S = 0.5


class World:
    """The clock, the event loop and the garbage collector."""

    def __init__(self):
        self.now_s, self.timer, self.collections = 1.0, None, 0
        self.collector = SessionCollector(self)

    def monotonic(self):
        return self.now_s

    def call_later(self, delay_s, callback):
        self.timer = self.now_s + delay_s, callback
        return self.timer

    def collect(self):
        self.now_s += COLLECTION_S
        self.collections += 1

    def wait(self, seconds):
        end_s = self.now_s + seconds
        while self.timer and self.timer[0] <= end_s:
            (self.now_s, callback), self.timer = self.timer, None
            callback()
        self.now_s = max(self.now_s, end_s)

    def fail(self, began_s=None, after=None):
        self.collector.request(began_s or self.now_s, after)


@pytest.fixture
def world(monkeypatch):
    world = World()
    monkeypatch.setattr(orm.session, "_sessions", weakref.WeakValueDictionary())
    monkeypatch.setattr(_sqlalchemy, "time", world)
    monkeypatch.setattr(_sqlalchemy, "gc", world)
    return world


def begin():
    (session := orm.Session()).begin()
    return session


def test_an_older_transaction_causes_at_most_one_collection(world):
    with begin():
        for _ in range(20):
            world.fail()
            world.wait(10)
        assert world.collections == 1
        world.fail(began_s=0.5)  # the thread that has begun it
        world.wait(10)
        assert world.collections == 2


def test_the_short_transactions_of_other_tasks_cause_none(world):
    for _ in range(20):
        with begin():
            world.fail()
            world.wait(0.02)
    world.wait(10)
    assert world.collections == 0


def test_the_collection_waits_for_the_end_of_the_thread(world):
    thread = SimpleNamespace(is_alive=lambda: world.now_s < 5)
    with begin():
        world.fail(after=thread)
        world.wait(3)
        assert world.collections == 0
        world.wait(3)
        assert world.collections == 1


def test_collections_take_at_most_a_fifth_of_the_loops_time(world):
    sessions = []
    while world.now_s < 25:
        sessions.append(begin())
        world.fail()
        world.wait(0.5)
    assert world.collections == 25 / 5 / COLLECTION_S


def test_it_keeps_no_transaction_alive(world):
    session = begin()
    world.fail()
    left, session = weakref.ref(session), None
    gc.collect()
    assert left() is None


def test_a_session_of_sqlalchemy_1_3_causes_a_collection_too(world):
    class Old:
        pass

    session = orm.session._sessions[1] = Old()
    session.transaction = Old()
    world.fail()
    world.wait(10)
    assert world.collections == 1

"""A session registers again. Nothing of the older incarnation counts for the newer."""

import pytest

from gaia_grpc.state.sessions.record import DEGRADED, FAILED, HEALTHY
from gaia_grpc.state.tasks.record import CLAIMED, PENDING
from tests.state.harness import Log
from tests.state.tasks.metered import MeteredLog

DEGRADED_MS, FAILED_MS = 15_000, 30_000
PLAIN = {"name": "worker", "max_concurrent_tasks": 1}


def renewed(log):
    session_id = log.register("worker")
    log.advance(FAILED_MS)
    assert log.register("worker") == session_id
    return session_id


def names(log):
    return [each.name for each in log.ask(list_sessions={}).list_sessions.sessions]


@pytest.mark.parametrize("incarnation", [1, 3])
def test_a_heartbeat_of_another_incarnation_neither_keeps_nor_heals_the_session(incarnation):
    log = Log()
    session_id = renewed(log)
    body = {"heartbeats": [{"session_id": session_id, "incarnation": incarnation}]}
    health = []
    for _ in range(3):
        log.advance(10_000)
        [outcome] = log.do(record_heartbeats=body).heartbeats.outcomes
        assert outcome.refusal.reason == "STALE_INCARNATION"
        health.append(log.session(session_id).health)
    assert health == [HEALTHY, DEGRADED, FAILED]


def test_the_older_incarnation_can_not_remove_the_newer_or_release_its_tasks():
    log = Log()
    session_id, task_id = renewed(log), log.enqueue()
    log.claim(session_id, incarnation=2)
    refusal = log.refuse(deregister_session={"session_id": session_id, "incarnation": 1})
    assert refusal.reason == "STALE_INCARNATION"
    assert (log.task(task_id).state, log.session(session_id).claimed_tasks) == (CLAIMED, 1)


def test_each_registration_has_a_higher_incarnation_and_its_own_times():
    log = Log()
    for incarnation in (1, 2, 3):
        session = log.session(log.register("worker"))
        assert session.incarnation == incarnation
        assert session.register_time.ToMilliseconds() == log.now_ms
        assert log.machine.next_due_ms() == log.now_ms + DEGRADED_MS
        log.advance(FAILED_MS)


def test_a_repeated_registration_neither_revives_the_session_nor_gets_the_newer_incarnation():
    log = Log()
    session_id = log.do(register_session=PLAIN, request_id="r").session.session.session_id
    log.advance(FAILED_MS)
    log.do(register_session=PLAIN, request_id="r")
    assert log.session(session_id).health == FAILED
    log.register("worker")
    assert log.do(register_session=PLAIN, request_id="r").session.session.incarnation == 1


def test_a_wait_of_the_older_incarnation_gets_no_task_of_the_newer():
    log = Log()
    body = {"session_id": log.register("worker"), "max_tasks": 1, "wait_ms": 60_000}
    log.do(claim_tasks=body, request_id="r")
    log.advance(FAILED_MS)
    log.register("worker")
    assert not log.do(claim_tasks=body, request_id="r").claim.waiter_id
    assert log.task(log.enqueue()).state == PENDING


def test_the_newer_incarnation_keeps_nothing_that_it_does_not_name():
    log = MeteredLog(("session.failed_after", "30s"))
    log.do(put_limit={"name": "key", "max_running": 1})
    described = {"tier": "TIER_MANAGER", "provider": "a", "specialty": "math", "limit": "key"}
    described |= {"labels": [{"key": "room"}], "estimate": {"cost_micros": 5}}
    log.do(register_session={**PLAIN, **described, "max_concurrent_tasks": 9})
    log.advance(FAILED_MS)
    newer, fresh = (log.session(log.register(name, "", 2)) for name in ("worker", "fresh"))
    log.fill(3)
    assert len(log.claim(newer.session_id, 3)) == 2
    log.do(delete_limit={"name": "key"})
    for each in (newer, fresh):
        for name in ("session_id", "name", "incarnation"):
            each.ClearField(name)
    assert newer == fresh


def test_the_retention_of_the_older_incarnation_does_not_remove_the_newer():
    log = Log(("session.retention", "1s"))
    session_id = renewed(log)
    log.advance(FAILED_MS + 999)
    assert log.session(session_id).health == FAILED
    log.advance(1)
    assert names(log) == []


def test_a_full_table_drops_the_session_that_failed_first_and_none_that_came_back():
    log = Log(("session.max_sessions", "4"))
    ids = {name: log.register(name) for name in ("last", "back", "first", "second")}
    for name in ("back", "first", "second", "last"):
        log.advance(1_000)
        log.beat(ids[name])
    log.advance(FAILED_MS)
    log.register("back")
    left = []
    for name in "abc":
        log.register(name)
        left.append(" ".join(names(log)))
    assert left == ["last back second a", "last back a b", "back a b c"]
    assert log.refuse(register_session=PLAIN).reason == "TOO_MANY_SESSIONS"


@pytest.mark.parametrize(("after", "health"), [("2s", DEGRADED), ("25s", HEALTHY)])
def test_a_changed_time_applies_to_the_sessions_that_exist(after, health):
    log = Log()
    session_id = renewed(log)
    log.do(update_settings={"changes": [{"name": "session.degraded_after", "value": after}]})
    log.advance(2_000 if health == DEGRADED else 24_999)
    assert log.session(session_id).health == health

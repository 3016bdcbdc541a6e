"""One holder has an older and a newer holding, or wait. One never counts for the other."""

import pytest

from gaia_grpc.state.base.commands import LOCK_PLACE_LEVEL
from gaia_grpc.state.base.grants import ACCEPT_MS
from tests.state.locks.lock_log import Locks, held
from tests.state.snapshot_checks import restored, whole


@pytest.fixture
def log():
    return Locks()


@pytest.fixture(params=["acquired again", "handed over"])
def follow(request, log):
    """Ends a holding, and returns the next one of the same holder."""

    def follow(older, **fields):
        if request.param == "handed over":
            log.queue("a", older.holder, **fields)
            return log.release(older)
        log.release(older)
        return log.take("a", older.holder, **fields)

    return follow


def holders_in_turn(log):
    holders = []
    while holder := log.release(log.get()).holder:
        holders.append(holder)
    return holders


def test_only_the_token_of_the_newer_holding_renews_or_releases_it(log, follow):
    newer = follow(older := log.take())
    assert newer.fencing_token > older.fencing_token
    log.advance(1_000)
    for token in (0, older.fencing_token, newer.fencing_token + 1):
        for name in ("renew_lock", "release_lock"):
            refusal = log.refuse(**{name: {**held(older), "fencing_token": token}})
            assert refusal.reason == "STALE_LOCK"
    assert log.get() == newer


@pytest.mark.parametrize("lease_ms", [2_000, 9_000])
def test_the_newer_holding_has_its_own_lease(log, follow, lease_ms):
    older = log.take(lease_ms=5_000)
    log.advance(1_000)
    newer = follow(older, lease_ms=lease_ms)
    assert newer.acquire_time.ToMilliseconds() == log.now_ms
    log.advance(lease_ms - 1)
    assert log.get() == newer
    log.advance(1)
    assert not log.get().holder


def test_a_repeated_request_of_the_older_holding_neither_gets_nor_renews_the_newer(log, follow):
    older = log.acquire(request_id="acquire").lock
    log.do(renew_lock=held(older), request_id="renew")
    newer = follow(older)
    log.advance(1_000)
    for _ in range(2):
        assert not log.acquire(request_id="acquire").acquired
    assert log.do(renew_lock=held(older), request_id="renew").repeated_from_index
    assert log.get() == newer


def test_a_repeated_attempt_that_failed_does_not_get_a_later_holding_of_its_holder(log, follow):
    older = log.take()
    assert not log.acquire(request_id="r").acquired
    follow(older)
    assert not log.acquire(request_id="r").acquired


def test_the_wait_of_the_older_holding_is_over_when_the_newer_begins(log, follow):
    first = log.take(holder="ben")
    wait = log.queue("a", "ann", request_id="r", ingress_id=7)
    newer = follow(log.release(first))
    assert not log.lock_waited(wait).acquired
    assert not log.do(accept_lock_waits={"waiter_ids": [wait]}).accepted_waits.waiter_ids
    assert not log.acquire(wait_ms=30_000, request_id="r", ingress_id=7).acquired
    log.do(cancel_lock_wait={"waiter_id": wait})
    log.advance(ACCEPT_MS)
    assert log.get() == newer


@pytest.mark.parametrize("end", ["cancelled", "timed out"])
def test_the_end_of_a_holders_own_wait_leaves_its_holding_and_its_other_wait(log, end):
    lock = log.take()
    kept, ended = log.queue("a", "ann"), log.queue("a", "ann", wait_ms=1_000)
    assert not log.lock_waited(kept).acquired
    if end == "cancelled":
        log.do(cancel_lock_wait={"waiter_id": ended})
    log.advance(1_000)
    log.release(lock)
    assert [log.lock_waited(each).acquired for each in (kept, ended)] == [True, False]


def test_a_holding_outlasts_the_time_of_its_wait(log):
    lock = log.take()
    wait = log.queue(wait_ms=1_000)
    granted = log.release(lock)
    log.advance(5_000)
    assert (log.get(), log.lock_waited(wait).acquired) == (granted, True)


def test_a_grant_that_is_not_accepted_takes_no_other_lock_of_its_peer_along(log):
    locks = [log.take(name) for name in "ab"]
    accepted, _ = (log.queue(name, ingress_id=7) for name in "ab")
    for each in locks:
        log.release(each)
    log.do(accept_lock_waits={"waiter_ids": [accepted]})
    log.advance(ACCEPT_MS)
    assert [log.get(name).holder for name in "ab"] == ["ben", ""]


@pytest.mark.parametrize("is_restored", [False, True])
@pytest.mark.parametrize("has_ended", [False, True])
def test_a_newer_wait_takes_the_place_of_its_holders_older_one(log, has_ended, is_restored):
    log.take()
    waits = {holder: log.queue("a", holder) for holder in ("ben", "cem", "dua", "eva")}
    if has_ended:
        log.do(cancel_lock_wait={"waiter_id": waits["cem"]})
    log.queue("a", "cem", place=waits["cem"])
    if is_restored:
        log.machine = restored(whole(log.machine))
    assert not log.lock_waited(waits["cem"]).waiting
    log.do(cancel_lock_wait={"waiter_id": waits["cem"]})
    assert holders_in_turn(log) == ["ben", "cem", "dua", "eva"]


def test_a_wait_does_not_take_the_place_of_another_holder_or_one_that_is_still_to_come(log):
    log.take()
    wait = log.queue("a", "ben")
    log.queue("a", "cem", place=wait)
    log.queue("a", "dua", place=wait + 3)
    log.queue("a", "eva")
    assert holders_in_turn(log) == ["ben", "cem", "dua", "eva"]


def test_below_its_level_a_place_is_ignored():
    log = Locks(level=LOCK_PLACE_LEVEL - 1)
    log.take()
    wait = log.queue("a", "ben")
    log.queue("a", "cem")
    log.queue("a", "ben", place=wait)
    assert holders_in_turn(log) == ["ben", "cem", "ben"]

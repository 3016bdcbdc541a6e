"""A lock that passes to a waiting caller keeps nothing of its former holder.

The callers differ in every field, and an outage has set log time apart from work time.
"""

import pytest

from gaia_grpc.state.base.grants import ACCEPT_MS
from tests.state.access.school import WORKER, School
from tests.state.locks.lock_log import Locks, held
from tests.state.snapshot_checks import restored, whole

OUTAGE_MS = 50_000_000
ANNS_LEASE_MS, BENS_LEASE_MS, CEMS_LEASE_MS = 5_000, 9_000, 13_000
BENS_ACCEPT_MS, CEMS_ACCEPT_MS = ACCEPT_MS + 1_000, ACCEPT_MS + 4_000


class Queue(School, Locks):
    """Ben was granted ann's lock, and cem and dua wait. Each is a principal of the same name."""

    def __init__(self):
        super().__init__()
        self.secure()
        self.do(catch_up={"to_ms": self.now_ms + OUTAGE_MS, "clocks": 3, "agreed": True})
        self.now_ms += OUTAGE_MS
        for name in ("ann", "ben", "cem", "dua"):
            self.add(name, WORKER)
        with self.caller("ann"):
            first = self.take("a", "ann", lease_ms=ANNS_LEASE_MS)
        self.waits = {}
        self.join("ben", lease_ms=BENS_LEASE_MS, ingress_id=7, accept_ms=BENS_ACCEPT_MS)
        self.join("cem", lease_ms=CEMS_LEASE_MS, ingress_id=8, accept_ms=CEMS_ACCEPT_MS)
        self.join("dua")
        self.former = self.release(first)
        self.last_token = self.take("b").fencing_token

    def join(self, name, **fields):
        self.advance(100)
        with self.caller(name):
            self.waits[name] = self.queue("a", name, wait_ms=60_000, **fields)

    def accept(self, name):
        accepted = self.do(accept_lock_waits={"waiter_ids": [self.waits[name]]}).accepted_waits
        assert accepted.waiter_ids == [self.waits[name]]


def release(log):
    log.advance(700)
    with log.caller("ben"):
        log.release(log.former)


def let_the_lease_expire(log):
    log.accept("ben")
    log.advance(BENS_LEASE_MS)


def cancel_the_grant(log):
    log.advance(700)
    log.do(cancel_lock_wait={"waiter_id": log.waits["ben"]})


def leave_the_grant_unaccepted(log):
    log.advance(BENS_ACCEPT_MS)


@pytest.fixture(
    params=[release, let_the_lease_expire, cancel_the_grant, leave_the_grant_unaccepted]
)
def log(request):
    """The lock has just passed from ben to cem."""
    log = Queue()
    request.param(log)
    return log


def test_the_lock_shows_the_new_holding(log):
    lock = log.get()
    assert (lock.holder, lock.fencing_token, lock.waiting) == ("cem", log.last_token + 1, 1)
    assert lock.acquire_time.ToMilliseconds() == log.now_ms
    assert lock.lease.ToMilliseconds() == CEMS_LEASE_MS
    assert lock.lease_expire_time.ToMilliseconds() == log.now_ms + CEMS_LEASE_MS
    waits = {name: log.lock_waited(wait) for name, wait in log.waits.items()}
    assert {name: (at.waiting, at.acquired, at.must_accept) for name, at in waits.items()} == {
        "ben": (False, False, False),
        "cem": (False, True, True),
        "dua": (True, False, False),
    }


def test_only_the_principal_that_waited_owns_the_lock(log):
    lock = log.get()
    for name in ("ben", "ann", "dua"):
        with log.caller(name):
            assert log.refuse(release_lock=held(lock)).reason == "NOT_YOURS"
    with log.caller("cem"):
        assert log.release(lock).holder == "dua"


@pytest.mark.parametrize(("accepts", "kept_ms"), [(True, CEMS_LEASE_MS), (False, CEMS_ACCEPT_MS)])
def test_the_new_holder_has_its_own_lease_and_its_own_time_to_accept(log, accepts, kept_ms):
    if accepts:
        log.accept("cem")
    log.advance(kept_ms - 1)
    assert log.get().holder == "cem"
    log.advance(1)
    assert log.get().holder == "dua"


def test_a_restored_peer_hands_over_the_same_fields():
    log, twin = Queue(), Queue()
    twin.machine = restored(whole(twin.machine))
    assert twin.get() == log.get()
    for each in (log, twin):
        with each.caller("ann"):
            assert each.refuse(renew_lock=held(each.former)).reason == "NOT_YOURS"
        leave_the_grant_unaccepted(each)
    for section in ("lock", "lock_wait", "lock_counters"):
        assert twin.stored(section) == log.stored(section)


def test_a_lock_that_was_free_belongs_to_whoever_takes_it_next():
    log = Queue()
    with log.caller("ann"):
        log.release(log.take("c", "ann"))
    with log.caller("ben"):
        lock = log.take("c", "ben")
    with log.caller("ann"):
        assert log.refuse(renew_lock=held(lock)).reason == "NOT_YOURS"
    with log.caller("ben"):
        assert log.renew(lock).holder == "ben"


def test_another_principal_with_the_same_holder_name_does_not_get_the_place_of_a_wait():
    log = Queue()
    with log.caller("ann"):
        wait = log.queue("a", "cem", place=log.waits["cem"])
    release(log)
    assert [log.lock_waited(each).acquired for each in (log.waits["cem"], wait)] == [True, False]

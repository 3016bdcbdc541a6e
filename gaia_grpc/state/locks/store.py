"""The held locks and the waits for them, with their timers and snapshots.

At any log index a lock has at most one holder. Each holding has a higher token than all earlier
holdings of any lock. So a free lock needs no record: the next token does not depend on it.
"""

from bisect import bisect_right, insort
from collections.abc import Iterator, Sequence
from itertools import takewhile

from gaia.command.v1 import snapshot_pb2

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.grants import Request
from gaia_grpc.state.base.snapshot import Frozen, FrozenInOrder, Part, Section, records_section
from gaia_grpc.state.locks.record import (
    Lock,
    LockWaiter,
    decode_lock,
    decode_waiter,
    encode_lock,
    encode_waiter,
)

LEASE_TIMER = "lock.lease"
WAIT_TIMER = "lock.wait"
ACCEPT_TIMER = "lock.wait_accept"


class LockStore:
    def __init__(self, context: Context) -> None:
        self._context = context
        self._locks: dict[str, Lock] = {}
        self._names: list[str] = []
        """Names of the held locks, sorted."""
        self._waiters: dict[int, LockWaiter] = {}
        self._last_token = 0
        self.last_waiter_id = 0
        self.waiting_count = 0
        context.timers.register(LEASE_TIMER, self._lease_due, work_time=True)
        context.timers.register(WAIT_TIMER, self._wait_due, work_time=True)
        context.timers.register(ACCEPT_TIMER, self._accept_due, work_time=True)
        self._frozen_locks = Frozen(self._locks, encode_lock)
        self._frozen_waiters = FrozenInOrder(self._waiters, encode_waiter)
        self.parts: Sequence[Part] = (
            Section("lock_counters", self._freeze_counters, self._load_counters),
            records_section("lock", self._frozen_locks, self._load_lock, loaded=self._locks_loaded),
            records_section(
                "lock_wait", self._frozen_waiters, self._load_waiter, loaded=self._waits_loaded
            ),
        )

    def __len__(self) -> int:
        return len(self._locks)

    def find(self, name: str) -> Lock | None:
        """Returns the lock, or None if nobody holds it."""
        return self._locks.get(name)

    def waiter(self, waiter_id: int) -> LockWaiter | None:
        """Returns the wait, or None if it has ended."""
        return self._waiters.get(waiter_id)

    def after(self, name: str) -> Iterator[Lock]:
        """Yields the locks after `name`, sorted by name."""
        for place in range(bisect_right(self._names, name), len(self._names)):
            yield self._locks[self._names[place]]

    # --- holding

    def acquire(self, name: str, holder: str, lease_ms: int) -> Lock:
        """Gives a free lock to a holder."""
        self._frozen_locks.changing(name)
        lock = self._locks[name] = Lock(name)
        insort(self._names, name)
        lock.owner = self._context.owner
        self._hold(lock, holder, lease_ms)
        return lock

    def give(self, lock: Lock, owner: int) -> None:
        """Sets the principal that holds the lock."""
        self._frozen_locks.changing(lock.name)
        lock.owner = owner

    def renew(self, lock: Lock, lease_ms: int) -> None:
        """Restarts the lease."""
        self._frozen_locks.changing(lock.name)
        self._set_lease(lock, lease_ms)

    def end_holding(self, lock: Lock) -> None:
        """Gives the lock to the caller that has waited longest, or frees it."""
        self.forget_grant(lock)
        self._frozen_locks.changing(lock.name)
        if lock.timer is not None:
            self._context.timers.cancel(lock.timer)
            lock.timer = None
        if not lock.waiting:
            del self._locks[lock.name]
            del self._names[bisect_right(self._names, lock.name) - 1]
            return
        waiter = next(iter(lock.waiting.values()))
        self._frozen_waiters.changing(waiter.waiter_id)
        self._leave(lock, waiter)
        lock.owner = waiter.owner
        self._hold(lock, waiter.holder, waiter.lease_ms)
        waiter.granted_token = lock.token
        lock.grant = waiter
        if waiter.ingress_id:
            waiter.expect_acceptance(self._context.work_ms)
            self._set_wait_timer(waiter)
        self._context.touch(topics.lock_wait(waiter.waiter_id))

    def accept(self, waiter: LockWaiter) -> None:
        """Keeps the lock that a wait was granted: its caller is still there."""
        if waiter.accept_by_ms:
            self._frozen_waiters.changing(waiter.waiter_id)
            waiter.accept_by_ms = 0
            self._drop_timer(waiter)

    def forget_grant(self, lock: Lock) -> None:
        """Drops the wait of this holding: its caller fetched the lock, or the holding is over."""
        if lock.grant is not None:
            self._drop_timer(lock.grant)
            self._forget(lock.grant)
            lock.grant = None

    def _hold(self, lock: Lock, holder: str, lease_ms: int) -> None:
        self._last_token = self._context.calendar.next_number(self._last_token)
        lock.token = self._last_token
        lock.holder = holder
        lock.acquire_ms = self._context.now_ms
        self._set_lease(lock, lease_ms)

    def _set_lease(self, lock: Lock, lease_ms: int) -> None:
        lock.lease_ms = lease_ms
        lock.expire_ms = self._context.work_ms + lease_ms
        if lock.timer is not None:
            self._context.timers.cancel(lock.timer)
        self._set_lease_timer(lock)

    def _set_lease_timer(self, lock: Lock) -> None:
        lock.timer = self._context.timers.schedule(lock.expire_ms, LEASE_TIMER, lock.name)

    # --- waiting

    def wait(
        self, lock: Lock, holder: str, lease_ms: int, wait_ms: int, ingress_id: int
    ) -> LockWaiter:
        """Adds a caller to the end of the lock's waits."""
        self.last_waiter_id += 1
        waiter = LockWaiter(self.last_waiter_id, lock.name, holder, lease_ms, ingress_id)
        waiter.deadline_ms = self._context.work_ms + wait_ms
        waiter.owner = self._context.owner
        self._waiters[waiter.waiter_id] = waiter
        lock.waiting[waiter.arrival] = waiter
        self.waiting_count += 1
        self._set_wait_timer(waiter)
        return waiter

    def move_ahead(self, lock: Lock, waiter: LockWaiter, arrival: int) -> None:
        """Gives a new wait the place of its caller's earlier one, unless another holder has it."""
        if (earlier := lock.waiting.get(arrival)) is not None:
            if (earlier.holder, earlier.owner) != (waiter.holder, waiter.owner):
                return
            self.end_wait(earlier)  # its cancellation is still on the way
        del lock.waiting[waiter.arrival]
        waiter.arrival = arrival
        later = list(takewhile(lambda each: each > arrival, reversed(lock.waiting)))
        lock.waiting[arrival] = waiter
        for each in reversed(later):
            lock.waiting.move_to_end(each)

    def changing(self, waiter: LockWaiter) -> None:
        """Must precede a change of the wait, since a snapshot may be under way."""
        self._frozen_waiters.changing(waiter.waiter_id)

    def join_wait(self, waiter: LockWaiter, request: Request) -> int:
        """Adds an attempt to the wait; returns its number."""
        self._frozen_waiters.changing(waiter.waiter_id)
        attempt = waiter.join(request, self._context.work_ms)
        if waiter.accept_by_ms:
            self._drop_timer(waiter)
            self._set_wait_timer(waiter)
        return attempt

    def rename_wait(self, waiter: LockWaiter, ingress_id: int) -> None:
        """Gives the wait a new id, for a new caller.

        The former caller learns that its wait has ended. It can't cancel the new one.
        """
        self._context.touch(topics.lock_wait(waiter.waiter_id))
        self._drop_timer(waiter)
        self._forget(waiter)
        self.last_waiter_id += 1
        waiter.waiter_id = self.last_waiter_id
        waiter.ingress_id = ingress_id
        self._waiters[waiter.waiter_id] = waiter
        self._set_wait_timer(waiter)

    def end_wait(self, waiter: LockWaiter) -> None:
        """Ends a wait without a grant."""
        self._leave(self._locks[waiter.name], waiter)
        self._forget(waiter)
        self._context.touch(topics.lock_wait(waiter.waiter_id))

    def _leave(self, lock: Lock, waiter: LockWaiter) -> None:
        del lock.waiting[waiter.arrival]
        self.waiting_count -= 1
        self._drop_timer(waiter)

    def _forget(self, waiter: LockWaiter) -> None:
        self._frozen_waiters.changing(waiter.waiter_id)
        del self._waiters[waiter.waiter_id]

    def _set_wait_timer(self, waiter: LockWaiter) -> None:
        due_ms, kind = waiter.deadline_ms, WAIT_TIMER
        if waiter.accept_by_ms:
            due_ms, kind = waiter.accept_by_ms, ACCEPT_TIMER
        waiter.timer = self._context.timers.schedule(due_ms, kind, waiter.waiter_id)

    def _drop_timer(self, waiter: LockWaiter) -> None:
        if waiter.timer is not None:
            self._context.timers.cancel(waiter.timer)
            waiter.timer = None

    # --- timers: each looks at its record again

    def _lease_due(self, key: int | str) -> None:
        lock = self._locks[str(key)]
        lock.timer = None
        self.end_holding(lock)

    def _wait_due(self, key: int | str) -> None:
        waiter = self._waiters[int(key)]
        waiter.timer = None
        self.end_wait(waiter)

    def _accept_due(self, key: int | str) -> None:
        granted = self._waiters[int(key)]
        granted.timer = None
        ingresses = granted.ingresses()
        silent = [
            waiter
            for _, waiter in sorted(self._waiters.items())
            if waiter.ingresses() <= ingresses and not waiter.granted_token
        ]
        self._context.timers.spend(len(silent))
        for waiter in silent:
            self.end_wait(waiter)
        self.end_holding(self._locks[granted.name])

    # --- snapshots

    def _freeze_counters(self) -> Iterator[bytes]:
        # No record if no lock was ever acquired: older versions can read such a snapshot.
        if not self._last_token:
            return iter(())
        counters = snapshot_pb2.LockCounters(
            last_token=self._last_token, last_waiter_id=self.last_waiter_id
        )
        return iter((counters.SerializeToString(deterministic=True),))

    def _load_counters(self, record: bytes) -> None:
        counters = snapshot_pb2.LockCounters.FromString(record)
        self._last_token = counters.last_token
        self.last_waiter_id = counters.last_waiter_id

    def _load_lock(self, record: bytes) -> None:
        lock = decode_lock(record)
        if lock.name in self._locks or not 0 < lock.token <= self._last_token:
            raise ValueError(f"the lock {lock.name} is there twice, or its token never was")
        self._locks[lock.name] = lock

    def _locks_loaded(self) -> None:
        self._names.extend(sorted(self._locks))
        for lock in self._locks.values():
            self._set_lease_timer(lock)

    def _load_waiter(self, record: bytes) -> None:
        waiter = decode_waiter(record)
        lock = self._locks.get(waiter.name)
        if lock is None or waiter.waiter_id > self.last_waiter_id:
            raise ValueError(f"the wait {waiter.waiter_id} is for a lock that nobody holds")
        if waiter.granted_token not in (0, lock.token):
            raise ValueError(f"the wait {waiter.waiter_id} was granted what is over")
        self._waiters[waiter.waiter_id] = waiter

    def _waits_loaded(self) -> None:
        # A wait that got another id keeps the place of its arrival.
        for waiter in sorted(self._waiters.values(), key=lambda each: each.arrival):
            lock = self._locks[waiter.name]
            if waiter.granted_token:
                lock.grant = waiter
                if waiter.accept_by_ms:
                    self._set_wait_timer(waiter)
                continue
            lock.waiting[waiter.arrival] = waiter
            self.waiting_count += 1
            self._set_wait_timer(waiter)

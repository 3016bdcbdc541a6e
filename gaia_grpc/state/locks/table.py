"""Locks with a lease in log time and a fencing token (Gray & Cheriton 1989; Chubby's sequencers).

At each index of the log a lock has one holder. In real time a paused holder may still believe that
it has the lock, and learns the truth only when it asks. So each holding has a token. A stale token
is rejected here, and the store that the lock protects can compare tokens too.
"""

from collections.abc import Mapping, Sequence

from gaia.command.v1 import command_pb2, query_pb2
from gaia.lock.v1 import lock_pb2

from gaia_grpc.common.durations import format_duration
from gaia_grpc.state.base import page_tokens, refusal
from gaia_grpc.state.base.commands import ENDED_WAIT_PLACE_LEVEL, LOCK_PLACE_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.grants import decline_cancellation, ingress_of, shares_waits
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.base.snapshot import Part
from gaia_grpc.state.locks.record import Lock, LockWaiter
from gaia_grpc.state.locks.store import LockStore

MIN_LEASE_MS = 50
EXAMINED_PER_PAGE = 5_000
"""A page of one holder's locks ends here, even if it is short, with a token for the next."""


class LockTable:
    """Commands and queries of locks; also stores the outcomes of acquisitions (`Replay`)."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._store = LockStore(context)
        self.parts: Sequence[Part] = self._store.parts
        self.commands: Mapping[str, CommandHandler] = {
            "acquire_lock": self.acquire,
            "renew_lock": self.renew,
            "release_lock": self.release,
            "cancel_lock_wait": self.cancel_wait,
            "accept_lock_waits": self.accept_waits,
        }
        self.queries: Mapping[str, QueryHandler] = {
            "get_lock": self.get,
            "list_locks": self.list_page,
            "lock_wait": self.wait_state,
        }

    def settings_changed(self) -> None:
        """Leases and waits keep their old lengths."""

    def find(self, name: str) -> Lock | None:
        """Returns the lock, or None if nobody holds it."""
        return self._store.find(name)

    def give(self, lock: Lock, owner: int) -> None:
        """Sets the principal that holds the lock."""
        self._store.give(lock, owner)

    # --- commands

    def acquire(self, body: command_pb2.AcquireLock) -> command_pb2.CommandResult:
        """Takes a free lock; otherwise waits for `wait_ms`, behind those that came earlier."""
        if not body.name:
            raise refusal.invalid("name", "name is empty")
        if not body.holder:
            raise refusal.invalid("holder", "holder is empty")
        lease_ms = self._lease_ms(body.lease_ms)
        settings = self._context.settings
        lock = self._store.find(body.name)
        if lock is None:
            if len(self._store) >= settings.integer("lock.max_locks"):
                raise refusal.full("TOO_MANY_LOCKS", "too many locks are held (lock.max_locks)")
            lock = self._store.acquire(body.name, body.holder, lease_ms)
            return _result(self._shown(lock), acquired=True)
        wait_ms = min(body.wait_ms, settings.milliseconds("lock.max_wait"))
        if wait_ms <= 0:
            return _result(self._shown(lock))
        if self._store.waiting_count >= settings.integer("lock.max_waiters"):
            raise refusal.full(
                "TOO_MANY_WAITERS", "too many callers wait for locks (lock.max_waiters)"
            )
        ingress_id = ingress_of(self._context, body.ingress_id)
        waiter = self._store.wait(lock, body.holder, lease_ms, wait_ms, ingress_id)
        if shares_waits(self._context):
            waiter.accept_ms = body.accept_ms
        if 0 < body.place < waiter.waiter_id and self._context.feature_level >= LOCK_PLACE_LEVEL:
            self._store.move_ahead(lock, waiter, body.place)
        return _result(self._shown(lock), waiter_id=waiter.waiter_id)

    def renew(self, body: command_pb2.RenewLock) -> command_pb2.CommandResult:
        """Restarts the lease, with the length of this request."""
        lock = self._held(body.name, body.holder, body.fencing_token)
        self._store.renew(lock, self._lease_ms(body.lease_ms))
        return _result(self._shown(lock), acquired=True)

    def release(self, body: command_pb2.ReleaseLock) -> command_pb2.CommandResult:
        """Releases the lock; the result is its new state."""
        lock = self._held(body.name, body.holder, body.fencing_token)
        self._store.end_holding(lock)
        return _result(self._message(body.name))

    def accept_waits(self, body: command_pb2.AcceptWaits) -> command_pb2.CommandResult:
        """Keeps the locks that waits were granted; names those that were not taken back."""
        accepted = command_pb2.AcceptedWaits()
        for waiter_id in body.waiter_ids:
            waiter = self._store.waiter(waiter_id)
            if waiter is not None and waiter.granted_token:
                self._store.accept(waiter)
                accepted.waiter_ids.append(waiter_id)
        return command_pb2.CommandResult(accepted_waits=accepted)

    def cancel_wait(self, body: command_pb2.CancelLockWait) -> command_pb2.CommandResult:
        """Ends a wait. If the lock was granted but not fetched, releases it."""
        waiter = self._store.waiter(body.waiter_id)
        if waiter is not None:
            self._store.changing(waiter)
            is_granted = bool(waiter.granted_token)
            if result := decline_cancellation(self._context, waiter, body, is_granted=is_granted):
                return result
        if waiter is not None and not waiter.granted_token:
            self._store.end_wait(waiter)
        elif waiter is not None:
            lock = self._store.find(waiter.name)
            if lock is not None:
                self._store.end_holding(lock)
        return command_pb2.CommandResult(done=command_pb2.Done())

    # --- queries

    def get(self, body: lock_pb2.GetLockRequest, now_ms: int) -> query_pb2.QueryResult:
        """Returns one lock; it has no holder if it is free."""
        del now_ms
        if not body.name:
            raise refusal.invalid("name", "name is empty")
        answer = lock_pb2.GetLockResponse(lock=self._message(body.name))
        return query_pb2.QueryResult(get_lock=answer)

    def list_page(self, body: lock_pb2.ListLocksRequest, now_ms: int) -> query_pb2.QueryResult:
        """Returns one page of the held locks, sorted by name."""
        del now_ms
        size = page_tokens.page_size(body.page_size)
        answer = lock_pb2.ListLocksResponse()
        last = ""
        after = page_tokens.decode(body, body.page_token)
        for examined, lock in enumerate(self._store.after(after)):
            if len(answer.locks) == size or examined == EXAMINED_PER_PAGE:
                answer.next_page_token = page_tokens.encode(body, last)
                break
            last = lock.name
            if body.holder in ("", lock.holder):
                answer.locks.append(self._shown(lock))
        return query_pb2.QueryResult(list_locks=answer)

    def wait_state(self, body: query_pb2.LockWaitQuery, now_ms: int) -> query_pb2.QueryResult:
        """Returns the state of a wait. An id that this peer does not know yet counts as waiting."""
        del now_ms
        store = self._store
        waiter = store.waiter(body.waiter_id)
        granted = waiter is not None and waiter.granted_token > 0
        answer = query_pb2.LockWaitResult(
            waiting=body.waiter_id > store.last_waiter_id or (waiter is not None and not granted),
            acquired=granted,
            lock=self._message(body.name),
            must_accept=waiter is not None and waiter.accept_by_ms > 0,
        )
        return query_pb2.QueryResult(lock_wait=answer)

    # --- Replay

    def to_stored(self, result: command_pb2.CommandResult) -> bytes:
        """Keeps the name, and the token or the wait; the rest is in the lock."""
        slim = result
        if result.HasField("lock"):
            slim = _result(
                lock_pb2.Lock(name=result.lock.lock.name),
                acquired=result.lock.acquired,
                waiter_id=result.lock.waiter_id,
            )
            slim.lock.ended_waiter_id = result.lock.ended_waiter_id
            if result.lock.acquired:
                slim.lock.lock.fencing_token = result.lock.lock.fencing_token
        return slim.SerializeToString(deterministic=True)

    def from_stored(
        self, outcome: bytes, command: command_pb2.Command
    ) -> command_pb2.CommandResult:
        """Returns the same grant if it is still valid, or the same wait; else "not acquired".

        Below SHARED_WAITS_LEVEL, the wait or its grant passes to the last attempt in the log.
        """
        result = command_pb2.CommandResult.FromString(outcome)
        if not result.HasField("lock"):
            return result
        kept = result.lock
        name = kept.lock.name
        waiter = self._store.waiter(kept.waiter_id) if kept.waiter_id else None
        lock = self._store.find(name)
        if waiter is None:
            token = kept.lock.fencing_token if kept.acquired else 0
            acquired = lock is not None and lock.token == token
            result = _result(self._message(name), acquired=acquired)
            if self._context.feature_level >= ENDED_WAIT_PLACE_LEVEL:
                result.lock.ended_waiter_id = kept.waiter_id or kept.ended_waiter_id
            return result
        if shares_waits(self._context):
            return self._share(waiter, command)
        if waiter.granted_token and lock is not None:
            self._store.forget_grant(lock)
            return _result(self._shown(lock), acquired=True)
        ingress_id = ingress_of(self._context, command.acquire_lock.ingress_id)
        self._store.rename_wait(waiter, ingress_id)
        return _result(self._message(name), waiter_id=waiter.waiter_id)

    def _share(self, waiter: LockWaiter, command: command_pb2.Command) -> command_pb2.CommandResult:
        result = _result(self._message(waiter.name), waiter_id=waiter.waiter_id)
        if command.ingress_assigned:  # a copy of the only attempt
            return result
        result.lock.attempt = self._store.join_wait(waiter, command.acquire_lock)
        if command.acquire_lock.wait_ms > 0 and (waiter.accept_by_ms or not waiter.granted_token):
            return result
        # This attempt responds at once, which decides the outcome for all.
        if waiter.granted_token:
            self._store.accept(waiter)
        else:
            self._store.end_wait(waiter)
        return _result(self._message(waiter.name), acquired=bool(waiter.granted_token))

    # --- parts

    def _shown(self, lock: Lock) -> lock_pb2.Lock:
        return lock.message(self._context.calendar.paused_ms)

    def _message(self, name: str) -> lock_pb2.Lock:
        lock = self._store.find(name)
        return lock_pb2.Lock(name=name) if lock is None else self._shown(lock)

    def _lease_ms(self, asked_ms: int) -> int:
        settings = self._context.settings
        most_ms = settings.milliseconds("lock.max_lease")
        if not asked_ms:
            return min(settings.milliseconds("lock.lease"), most_ms)
        if not MIN_LEASE_MS <= asked_ms <= most_ms:
            bounds = f"{MIN_LEASE_MS}ms to {format_duration(most_ms)} (lock.max_lease)"
            raise refusal.invalid("lease", f"{format_duration(asked_ms)} is not within {bounds}")
        return asked_ms

    def _held(self, name: str, holder: str, token: int) -> Lock:
        """Returns the lock if this is its current holding; else raises `Refused` (STALE_LOCK)."""
        lock = self._store.find(name)
        if lock is None or lock.token != token or lock.holder != holder:
            raise _stale(name, holder, token, lock)
        return lock


def _result(
    lock: lock_pb2.Lock, *, acquired: bool = False, waiter_id: int = 0
) -> command_pb2.CommandResult:
    result = command_pb2.LockResult(lock=lock, acquired=acquired, waiter_id=waiter_id)
    return command_pb2.CommandResult(lock=result)


def _stale(name: str, holder: str, token: int, lock: Lock | None) -> Refused:
    standing = "held by nobody"
    if lock is not None:
        standing = f"held by {lock.holder} under the token {lock.token}"
    return refused(
        refusal.FAILED_PRECONDITION,
        "STALE_LOCK",
        f"the token {token} of {holder} on the lock {name} is not current: it is {standing}",
        details={
            "name": name,
            "holder": "" if lock is None else lock.holder,
            "fencing_token": "0" if lock is None else str(lock.token),
        },
    )

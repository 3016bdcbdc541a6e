"""LockService: typed calls, and a lock for an `async with` block, which renews itself.

No lock can stop a process that was paused: it learns only afterwards that its lease has expired. So
send `lock.token` with each write, and let the store reject a lower token.
"""

import asyncio
import contextlib
import re
import uuid
from collections.abc import AsyncIterator
from types import TracebackType
from typing import Self

from gaia.lock.v1 import lock_pb2

from gaia_grpc.client._failover._waiting import Waiting
from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api, to_seconds
from gaia_grpc.client.calls._cleanup import shielded
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.resources import LINEARIZABLE, Consistency, duration
from gaia_grpc.errors import (
    FailedPreconditionError,
    GaiaError,
    LockHeldError,
    LockLostError,
    StaleLockError,
    WrongCellError,
)

MAX_WAIT_S = 60.0
"""Longest wait of one call (lock.max_wait)."""
RENEWALS_PER_LEASE = 3
MIN_RENEWAL_S = 0.01
RETRY_PAUSE_S = 0.1
MIN_RELEASE_S = 1.0
_INTERRUPTED_RELEASE_S = 3.0
_ID_WITH_PLACE = re.compile(r"[0-9a-f]{32}\.place\.([0-9]{1,18})")
"""The id of a request that continues a wait. After an `OutcomeUnknownError`, the caller repeats the
request with this id. The cluster then requires the same `place`, which the caller never saw."""


@checked_api
class LocksApi(Api):
    """Calls of LockService. `hold` does all that a lock needs; the others are single calls."""

    def hold(
        self,
        name: str,
        *,
        owner: str,
        lease: Seconds | None = None,
        wait: Seconds | None = 0.0,
    ) -> HeldLock:
        """Returns a lock that is held during an `async with` block.

            async with client.locks.hold("grades:5b", owner="worker-1", wait=10) as lock:
                await store.write(grades, fencing_token=lock.token)

        Args:
            name: the lock.
            owner: name of the owner, for people and error messages. It is not an identity: a second
                `hold` with the same owner has to wait too.
            lease: seconds after which the lock is free if this process dies; by default the
                setting lock.lease (30 s). The SDK renews it three times in that time.
            wait: seconds to wait for the lock; None waits for ever.

        Raises:
            LockHeldError: others held the lock during all of `wait`; raised at the start.
            LockLostError: the lock was lost during the block; raised at its end.
        """
        return HeldLock(self._connection, self, name, owner=owner, lease=lease, wait=wait)

    async def acquire(
        self,
        name: str,
        *,
        owner: str,
        lease: Seconds | None = None,
        wait: Seconds = 0.0,
        request_id: str = "",
        timeout: Seconds | None = None,
        place: int = 0,
    ) -> lock_pb2.AcquireLockResponse:
        """Tries for `wait` seconds (at most 60) to get a lock; the answer has `acquired`.

        To wait on without losing your turn, pass the `place` of that answer. With your own
        `request_id`, a failure may end the wait early, since a request has only one outcome.
        """
        wait, timeout = to_seconds(wait), to_seconds(timeout)
        if request_id and (continued := _ID_WITH_PLACE.fullmatch(request_id)):
            place = int(continued[1])
        request = lock_pb2.AcquireLockRequest(
            name=name,
            holder=owner,
            lease=None if lease is None else duration(lease),
            wait=duration(wait) if wait else None,
            request_id=request_id,
            place=place,
        )
        timeout = await self._connection._after_chores(f"lock {name}", timeout)
        waiting = Waiting(wait) if wait and not request_id else None
        try:
            while True:
                response = await self._connection.call(
                    lambda peer: peer.locks.AcquireLock,
                    request,
                    timeout=timeout + wait,
                    attempt_timeout=self._connection.attempt_timeout + wait,
                )
                if response.acquired or not (waiting and (wait := await waiting.next_wait_s())):
                    return response
                request.wait.CopyFrom(duration(wait))
                request.place = response.place
                request.request_id = f"{uuid.uuid4().hex}.place.{response.place}"
        except asyncio.CancelledError:
            if request.request_id != request_id:  # the caller does not know the id
                self._connection.start_chore(self._give_back(request), f"lock {name}")
            raise

    async def _give_back(self, request: lock_pb2.AcquireLockRequest) -> None:
        request.ClearField("wait")
        with contextlib.suppress(GaiaError):  # it is free after its lease
            answer = await self._connection.call(lambda peer: peer.locks.AcquireLock, request)
            if answer.acquired:
                await self.release(answer.lock)

    async def renew(
        self, lock: lock_pb2.Lock, *, lease: Seconds | None = None, timeout: Seconds | None = None
    ) -> lock_pb2.RenewLockResponse:
        """Renews the lease; raises `StaleLockError` if the lock is no longer held."""
        request = lock_pb2.RenewLockRequest(
            name=lock.name,
            holder=lock.holder,
            fencing_token=lock.fencing_token,
            lease=None if lease is None else duration(lease),
        )
        return await self._call(lambda peer: peer.locks.RenewLock, request, timeout)

    async def release(
        self, lock: lock_pb2.Lock, *, request_id: str = "", timeout: Seconds | None = None
    ) -> lock_pb2.ReleaseLockResponse:
        """Releases a lock; raises `StaleLockError` if it is no longer held."""
        request = lock_pb2.ReleaseLockRequest(
            name=lock.name,
            holder=lock.holder,
            fencing_token=lock.fencing_token,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.locks.ReleaseLock, request, timeout)

    async def get(
        self, name: str, *, consistency: Consistency = LINEARIZABLE, timeout: Seconds | None = None
    ) -> lock_pb2.GetLockResponse:
        """Reads one lock. Its `holder` is empty if it is free."""
        request = lock_pb2.GetLockRequest(name=name, consistency=consistency)
        return await self._call(lambda peer: peer.locks.GetLock, request, timeout)

    def list(
        self,
        *,
        owner: str = "",
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[lock_pb2.Lock]:
        """Yields all held locks, or all of one `owner`, in the order of their names."""
        request = lock_pb2.ListLocksRequest(
            holder=owner, page_size=page_size, consistency=consistency
        )
        return self._pages(lambda peer: peer.locks.ListLocks, request, "locks")


class HeldLock:
    """A lock that is held during an `async with` block. Use `LocksApi.hold`; enter it only once.

    This object counts the lease from the time when it sent the last accepted call, by this
    machine's monotonic clock. The cluster starts later, and in log time, which pauses during an
    outage. So the lock is lost here before anybody else can get it, unless this process is paused.
    """

    def __init__(
        self,
        connection: Connection,
        api: LocksApi,
        name: str,
        *,
        owner: str,
        lease: Seconds | None,
        wait: Seconds | None,
    ) -> None:
        """Use `LocksApi.hold`."""
        self.name = name
        self.owner = owner
        self.lost = asyncio.Event()
        """Set as soon as the lock is lost, or may be."""
        self.last_error: GaiaError | None = None
        """The latest error of a renewal or of the release."""
        self._connection = self._granting = connection
        self._api = api
        self._lease = to_seconds(lease)
        self._wait = to_seconds(wait)
        self._lock: lock_pb2.Lock | None = None
        self._held_until_s = 0.0
        self._renewal: asyncio.Task[None] | None = None

    @property
    def lock(self) -> lock_pb2.Lock:
        """The lock as last acquired or renewed; raises `FailedPreconditionError` before that."""
        if self._lock is None:
            raise FailedPreconditionError(f"the lock {self.name} is not held: enter it first")
        return self._lock

    @property
    def token(self) -> int:
        """The fencing token. Send it with each write, so that the store can reject an older one."""
        return self.lock.fencing_token

    @property
    def lease_left(self) -> float:
        """Seconds for which the lock is certainly held, unless this process is paused."""
        if self._lock is None or self.lost.is_set():
            return 0.0
        return max(self._held_until_s - asyncio.get_running_loop().time(), 0.0)

    def check(self) -> None:
        """Raises `LockLostError` if the lock was lost. Call it before each step of long work."""
        if self.lease_left <= 0.0:
            self.lost.set()
            raise self._lost_error()

    async def __aenter__(self) -> Self:
        try:
            await self._acquire()
        except BaseException:
            if self._lock is not None:
                with shielded():
                    await self._release_after_interruption()
            raise
        self._renewal = asyncio.create_task(self._keep_renewed(), name=f"lock {self.name}")
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        try:
            with shielded():
                if self._renewal is not None:
                    self._renewal.cancel()
                    await asyncio.wait({self._renewal})
                if self.lease_left <= 0.0:
                    self.lost.set()
                if error is None or isinstance(error, Exception):
                    await self._release()
                else:
                    await self._release_after_interruption()
        except asyncio.CancelledError:
            self._connection.start_chore(self._release(), f"lock {self.name}")
            raise
        if not self.lost.is_set():
            return
        if error is None:
            raise self._lost_error() from self.last_error
        # The block's own error is raised, with a note: the lost lock may be its cause.
        error.add_note(f"the lock {self.name} was lost before its block ended")

    async def _acquire(self) -> None:
        loop = asyncio.get_running_loop()
        give_up_s = None if self._wait is None else loop.time() + self._wait
        place = 0
        while True:
            wait_s = MAX_WAIT_S
            if give_up_s is not None:
                wait_s = min(max(give_up_s - loop.time(), 0.0), MAX_WAIT_S)
            sent_s = loop.time()
            answer = await self._api.acquire(
                self.name, owner=self.owner, lease=self._lease, wait=wait_s, place=place
            )
            place = answer.place
            if answer.acquired and await self._accept(answer.lock, sent_s):
                return
            if give_up_s is not None and loop.time() >= give_up_s:
                raise self._held_error(lock_pb2.Lock() if answer.acquired else answer.lock)

    async def _accept(self, lock: lock_pb2.Lock, sent_s: float) -> bool:
        """Returns whether a granted lock is certainly held. Otherwise it releases the lock."""
        # In another cell the same token may be somebody else's.
        self._granting = self._connection.staying()
        self._hold(lock, sent_s)
        now_s = asyncio.get_running_loop().time()
        # After a wait, the lease began at an unknown time before now. A renewal starts a new one.
        is_late = now_s - sent_s > self._lease_s / RENEWALS_PER_LEASE
        if not is_late or await self._renew_until(now_s + self._lease_s):
            return True
        with contextlib.suppress(GaiaError):  # its lease has expired, or will
            await LocksApi(self._granting).release(lock, timeout=MIN_RELEASE_S)
        self._lock = None
        return False

    def _hold(self, lock: lock_pb2.Lock, sent_s: float) -> None:
        self._lock = lock
        self._held_until_s = sent_s + self._lease_s

    @property
    def _lease_s(self) -> float:
        seconds: float = self.lock.lease.ToMilliseconds() / 1000
        return seconds

    async def _keep_renewed(self) -> None:
        loop = asyncio.get_running_loop()
        pause_s = max(self._lease_s / RENEWALS_PER_LEASE, MIN_RENEWAL_S)
        while True:
            # No longer than the lease, so that `lost` is set in time even if calls hang.
            await asyncio.sleep(min(pause_s, max(self._held_until_s - loop.time(), 0.0)))
            if not await self._renew_until(self._held_until_s):
                self.lost.set()
                return

    async def _renew_until(self, give_up_s: float) -> bool:
        """Renews the lease, with retries until `give_up_s`; returns False if the lock is lost."""
        loop = asyncio.get_running_loop()
        sent_s = loop.time()

        def note(_: lock_pb2.RenewLockRequest) -> None:
            nonlocal sent_s
            sent_s = loop.time()

        while (left_s := give_up_s - loop.time()) > 0:
            request = lock_pb2.RenewLockRequest(
                name=self.name,
                holder=self.owner,
                fencing_token=self.token,
                lease=self.lock.lease,
            )
            try:
                async with asyncio.timeout(left_s):
                    answer = await self._granting.call(
                        lambda peer: peer.locks.RenewLock,
                        request,
                        timeout=left_s,
                        before_attempt=note,
                    )
            except (StaleLockError, WrongCellError) as stale:
                self.last_error = stale
                return False
            except TimeoutError:
                return False
            except GaiaError as error:
                self.last_error = error
                await asyncio.sleep(RETRY_PAUSE_S)
                continue
            self._hold(answer.lock, sent_s)
            return True
        return False

    async def _release(self) -> None:
        """Releases even a lock that seems lost: others should not wait until its lease expires."""
        timeout_s = max(self.lease_left, MIN_RELEASE_S)
        try:
            await LocksApi(self._granting).release(self.lock, timeout=timeout_s)
        except StaleLockError as stale:
            self.last_error = stale
            self.lost.set()
        except GaiaError as error:
            # The lock was held until now, and its lease will expire.
            self.last_error = error

    async def _release_after_interruption(self) -> None:
        """Leaves further retries to the background: Ctrl-C must not wait for a long lease."""
        subject = f"lock {self.name}"
        self._connection.start_chore(self._release(), subject)
        with contextlib.suppress(GaiaError):
            await self._connection._after_chores(subject, _INTERRUPTED_RELEASE_S)

    def _lost_error(self) -> LockLostError:
        cause = f": {self.last_error.message}" if self.last_error is not None else ""
        metadata = self.last_error.metadata if self.last_error is not None else {}
        return LockLostError(
            f"the lock {self.name} was lost, and others may have held it meanwhile{cause}; undo or "
            f"repeat what its block did, unless it was guarded by the token {self.token}",
            metadata=metadata,
        )

    def _held_error(self, lock: lock_pb2.Lock) -> LockHeldError:
        waited = "" if not self._wait else f" for {self._wait:g} s"
        standing = f"held by {lock.holder} under the token {lock.fencing_token}"
        return LockHeldError(
            f"the lock {self.name} could not be acquired{waited}: it is "
            f"{standing if lock.holder else 'free again'}; try again, or wait longer",
            metadata={
                "name": self.name,
                "holder": lock.holder,
                "fencing_token": str(lock.fencing_token),
            },
        )

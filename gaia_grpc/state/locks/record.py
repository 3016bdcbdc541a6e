"""A lock and a wait for a lock, in memory and as records of a snapshot."""

from collections import OrderedDict

from gaia.command.v1 import snapshot_pb2
from gaia.lock.v1 import lock_pb2
from google.protobuf.duration_pb2 import Duration

from gaia_grpc.state.base.grants import Wait
from gaia_grpc.state.base.timers import Timer
from gaia_grpc.state.base.timestamps import timestamp


class LockWaiter(Wait):
    """A caller that waits for a lock, or was granted it and has not fetched it yet."""

    __slots__ = (
        "arrival",
        "deadline_ms",
        "granted_token",
        "holder",
        "lease_ms",
        "name",
        "owner",
        "timer",
        "waiter_id",
    )

    def __init__(
        self, waiter_id: int, name: str, holder: str, lease_ms: int, ingress_id: int
    ) -> None:
        super().__init__(ingress_id)
        self.waiter_id = waiter_id
        self.arrival = waiter_id  # keeps its place when the wait gets another id
        self.name = name
        self.holder = holder
        self.lease_ms = lease_ms
        self.owner = 0
        """Number of the principal that waits; 0 if there is none."""
        self.deadline_ms = 0
        self.granted_token = 0
        """0 while the caller waits."""
        self.timer: Timer | None = None


class Lock:
    """A held lock and the callers that wait for it."""

    __slots__ = (
        "acquire_ms",
        "expire_ms",
        "grant",
        "holder",
        "lease_ms",
        "name",
        "owner",
        "timer",
        "token",
        "waiting",
    )

    def __init__(self, name: str) -> None:
        self.name = name
        self.holder = ""
        self.owner = 0
        """Number of the principal that holds it; 0 if there is none."""
        self.token = 0
        self.lease_ms = 0
        self.expire_ms = 0
        """In work time, like the times of its waits."""
        self.acquire_ms = 0
        self.grant: LockWaiter | None = None
        """The wait that got this holding; None once its caller has fetched the lock."""
        self.waiting: OrderedDict[int, LockWaiter] = OrderedDict()
        """Waits by arrival. (A plain dict finds its first key slowly after many removals.)"""
        self.timer: Timer | None = None

    def message(self, paused_ms: int) -> lock_pb2.Lock:
        return lock_pb2.Lock(
            name=self.name,
            holder=self.holder,
            fencing_token=self.token,
            lease_expire_time=timestamp(self.expire_ms + paused_ms),
            waiting=len(self.waiting),
            lease=duration(self.lease_ms),
            acquire_time=timestamp(self.acquire_ms),
        )


def duration(milliseconds: int) -> Duration:
    """Returns a length of time as a protobuf Duration."""
    seconds, rest = divmod(milliseconds, 1_000)
    return Duration(seconds=seconds, nanos=rest * 1_000_000)


def encode_lock(name: str, lock: Lock) -> bytes:
    """Returns the lock's record in a snapshot."""
    return snapshot_pb2.LockRecord(
        name=name,
        holder=lock.holder,
        fencing_token=lock.token,
        lease_ms=lock.lease_ms,
        expire_ms=lock.expire_ms,
        acquire_ms=lock.acquire_ms,
        owner=lock.owner,
    ).SerializeToString(deterministic=True)


def decode_lock(data: bytes) -> Lock:
    """Returns the lock of a record, without its timer and its waits."""
    record = snapshot_pb2.LockRecord.FromString(data)
    lock = Lock(record.name)
    lock.holder = record.holder
    lock.token = record.fencing_token
    lock.lease_ms = record.lease_ms
    lock.expire_ms = record.expire_ms
    lock.acquire_ms = record.acquire_ms
    lock.owner = record.owner
    return lock


def encode_waiter(waiter_id: int, waiter: LockWaiter) -> bytes:
    """Returns the wait's record in a snapshot."""
    return snapshot_pb2.LockWaitRecord(
        waiter_id=waiter_id,
        arrival=waiter.arrival,
        name=waiter.name,
        holder=waiter.holder,
        lease_ms=waiter.lease_ms,
        deadline_ms=waiter.deadline_ms,
        granted_token=waiter.granted_token,
        ingress_id=waiter.ingress_id,
        accept_by_ms=waiter.accept_by_ms,
        accept_ms=waiter.accept_ms,
        attempts=waiter.attempts,
        owner=waiter.owner,
    ).SerializeToString(deterministic=True)


def decode_waiter(data: bytes) -> LockWaiter:
    """Returns the wait of a record, without its timer."""
    record = snapshot_pb2.LockWaitRecord.FromString(data)
    waiter = LockWaiter(
        record.waiter_id, record.name, record.holder, record.lease_ms, record.ingress_id
    )
    waiter.accept_by_ms = record.accept_by_ms
    waiter.accept_ms = record.accept_ms
    waiter.attempts = tuple(record.attempts)
    waiter.arrival = record.arrival
    waiter.deadline_ms = record.deadline_ms
    waiter.granted_token = record.granted_token
    waiter.owner = record.owner
    return waiter

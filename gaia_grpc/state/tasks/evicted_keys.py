"""Remembers the idempotency keys of evicted tasks until the tasks would have expired.

A busy queue evicts millions of tasks within one retention. So a key is a few bytes in a bucket, as
a hash, and no object. The keys count towards task.max_mib.

The same key and content return the task's id and last state, with `existing`. Other content fails
with IDEMPOTENCY_KEY_REUSED. At least 45,000 keys fit at a bound of 16 MiB, and 500,000 at 64 MiB.
The children of flows leave no key.

No deletion removes a key. An enqueue with it still returns the old id, and that call's stored
response has the key itself for request.retention.
"""

import hashlib
from bisect import bisect_right
from struct import Struct
from typing import Final, NamedTuple

from gaia.command.v1.snapshot_pb2 import EvictedKeysRecord

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Frozen, records_section
from gaia_grpc.state.base.sorted_keys import SortedKeys
from gaia_grpc.state.base.sweep import STEP_MS
from gaia_grpc.state.base.timers import Timer
from gaia_grpc.state.tasks.counts import TaskCounts
from gaia_grpc.state.tasks.record import State, Task

TIMER: Final = "task.purge_keys"
BUCKETS: Final = 1 << 14
"""For each kind of retention."""
BUCKET_BYTES: Final = 250
"""A bucket without its keys, with its entries in the indexes."""
BUCKETS_PER_TIMER: Final = 100
BUCKET_US: Final = 10
_ROW: Final = Struct(">q12s8sQQB")
"""See `EvictedKeysRecord`."""
ROW_BYTES: Final = _ROW.size
_TIME_BYTES: Final = 8
BY_SETTING, OWN_RETENTION = range(2)
"""The kinds. A row of the first has the time at which its task finished, so that it follows a
change of task.retention. A row of the second has the time at which it expires."""


class EvictedKey(NamedTuple):
    """The remaining facts about the task that had a key."""

    number: int
    owner: int
    state: State
    has_same_content: bool


class EvictedKeys:
    """All times are work times. The rows of a bucket are in the order of their times."""

    def __init__(self, context: Context, counts: TaskCounts) -> None:
        self._context = context
        self._counts = counts
        self._buckets: dict[int, bytes] = {}
        self._by_time = (SortedKeys[tuple[int, int]](), SortedKeys[tuple[int, int]]())
        """For each kind: (time of the first row, bucket)."""
        self._timer: Timer | None = None
        self._due_ms: int | None = None
        self._frozen = Frozen(self._buckets, _encode)
        self.part = records_section("evicted_keys", self._frozen, self._load, loaded=self.set_timer)
        context.timers.register(TIMER, self._drop_expired, work_time=True)

    def add(self, task: Task, key: tuple[str, str], own_retention_ms: int | None) -> None:
        """Remembers the key of a finished task, whose retention is task.retention if None."""
        context = self._context
        kind = BY_SETTING if own_retention_ms is None else OWN_RETENTION
        # A task from before level 33 lacks that time. Its key may last longer, but never shorter.
        finish_ms = task.finish_work_ms or min(task.update_ms, context.work_ms)
        time_ms = finish_ms + (own_retention_ms or 0)
        if time_ms + self._offset_ms(kind) <= context.work_ms:
            return
        place, hashed = _hash(key)
        bucket = kind * BUCKETS + place
        row = _ROW.pack(time_ms, hashed, _short(task.digest), task.number, task.owner, task.state)
        rows = self._buckets.get(bucket, b"")
        start = _end_of(rows, time_ms)
        self._put(bucket, b"".join([rows[:start], row, rows[start:]]))
        context.work.spent_us += BUCKET_US
        self.set_timer()

    def find(self, key: tuple[str, str], digest: bytes) -> EvictedKey | None:
        """Returns the evicted task of a key, unless its retention has ended."""
        place, hashed = _hash(key)
        found = []
        for kind in (BY_SETTING, OWN_RETENTION):
            rows = self._buckets.get(kind * BUCKETS + place, b"")
            start = rows.rfind(hashed) - _TIME_BYTES
            if start >= 0 and not start % ROW_BYTES:
                time_ms, _, content, number, owner, state = _ROW.unpack_from(rows, start)
                if time_ms + self._offset_ms(kind) > self._context.work_ms:
                    found.append(EvictedKey(number, owner, state, content == _short(digest)))
        return max(found, default=None)

    def _offset_ms(self, kind: int) -> int:
        return self._context.settings.milliseconds("task.retention") if kind == BY_SETTING else 0

    def _put(self, bucket: int, rows: bytes) -> None:
        self._frozen.changing(bucket)
        before, by_time = self._buckets.get(bucket, b""), self._by_time[bucket // BUCKETS]
        if before:
            by_time.remove((_time_at(before, 0), bucket))
        if rows:
            self._buckets[bucket] = rows
            by_time.add((_time_at(rows, 0), bucket))
        else:
            del self._buckets[bucket]
        self._counts.resize_keys(_size_bytes(rows) - _size_bytes(before))

    # --- the timer, which follows from the rows and the setting

    def _next_to_expire(self) -> tuple[int, int] | None:
        """Returns the first time of expiry, and its bucket."""
        firsts = enumerate([each.first() for each in self._by_time])
        ends = [(at[0] + self._offset_ms(kind), at[1]) for kind, at in firsts if at is not None]
        return min(ends, default=None)

    def set_timer(self) -> None:
        """Must also be called when task.retention has changed."""
        first = self._next_to_expire()
        due_ms = None if first is None else -(-first[0] // STEP_MS) * STEP_MS
        if due_ms != self._due_ms:
            timers = self._context.timers
            if self._timer is not None:
                timers.cancel(self._timer)
            self._due_ms = due_ms
            self._timer = None if due_ms is None else timers.schedule(due_ms, TIMER, 0)

    def _drop_expired(self, key: int | str) -> None:
        del key
        self._timer = self._due_ms = None
        now_ms = self._context.work_ms
        for _ in range(BUCKETS_PER_TIMER):
            if (first := self._next_to_expire()) is None or first[0] > now_ms:
                break
            rows, offset_ms = self._buckets[first[1]], self._offset_ms(first[1] // BUCKETS)
            self._put(first[1], rows[_end_of(rows, now_ms - offset_ms) :])
            self._context.work.spent_us += BUCKET_US
        self.set_timer()

    def _load(self, data: bytes) -> None:
        stored = EvictedKeysRecord.FromString(data)
        if stored.bucket >= 2 * BUCKETS or not stored.rows or len(stored.rows) % ROW_BYTES:
            raise ValueError(f"the bucket {stored.bucket} of evicted keys is malformed")
        self._put(stored.bucket, stored.rows)


def _encode(bucket: int, rows: bytes) -> bytes:
    return EvictedKeysRecord(bucket=bucket, rows=rows).SerializeToString(deterministic=True)


def _hash(key: tuple[str, str]) -> tuple[int, bytes]:
    """Returns the place of a key among the buckets, and what its row has of it."""
    digest = hashlib.sha256(f"{len(key[0])} {key[0]}{key[1]}".encode()).digest()
    return int.from_bytes(digest[:2]) % BUCKETS, digest[2:14]


def _short(digest: bytes) -> bytes:
    return hashlib.sha256(digest).digest()[:8]


def _size_bytes(rows: bytes) -> int:
    return BUCKET_BYTES + len(rows) if rows else 0


def _time_at(rows: bytes, start: int) -> int:
    return int.from_bytes(rows[start : start + _TIME_BYTES], signed=True)


def _end_of(rows: bytes, time_ms: int) -> int:
    """Returns where the rows with at most this time end."""
    starts = range(0, len(rows), ROW_BYTES)
    return ROW_BYTES * bisect_right(starts, time_ms, key=lambda start: _time_at(rows, start))

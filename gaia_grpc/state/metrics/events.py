"""Remembers which batches were applied, for those that are named by an `event_id`.

An event is kept as a hash of its sender, timeline, student, app and id, for an hour of work time.
A full table forgets its oldest events and refuses nothing, so events never keep a new sender out.

A million Python objects would take 100 MB, and a dictionary of them stops the loop when it grows.
So events are runs of bytes, in two orders, with 40 bytes an event together:

    chunks    by arrival: what to forget next, and the snapshot. They are replaced, never changed.
    buckets   by hash: whether an event is known. They are rebuilt from the chunks.
"""

from collections import deque
from collections.abc import Iterator
from hashlib import sha256
from typing import Final, NamedTuple

from gaia.command.v1 import command_pb2, metrics_record_pb2

from gaia_grpc.state.base.snapshot import Section
from gaia_grpc.state.metrics.sources import IDLE_AFTER_MS, NEW, Admission, Verdict

MAX_EVENTS: Final = 1_000_000
CHUNK_EVENTS: Final = 256
CHUNK_MS: Final = 60_000
"""A chunk takes events for this long, and is forgotten an hour after that."""
EVICTED_AT_ONCE: Final = 8
"""Chunks."""

_BUCKETS: Final = 16_384
_KEY_BYTES: Final = 12
_SLOT_BYTES: Final = 16
"""In a bucket: the key, and the two counts that a repeat is answered with."""
_ENTRY_BYTES: Final = 24
"""In a chunk: the slot, and a hash of the student, by which a deletion finds it."""


class Chunk(NamedTuple):
    """Events that arrived one after the other."""

    begun_ms: int
    entries: bytes


def event_key(owner: int, batch: command_pb2.PackedBatch) -> bytes:
    """Returns what tells a batch's event from all others. No id contains a line feed."""
    ids = (str(owner), batch.timeline_id, batch.student_id, batch.app_name, batch.event_id)
    return sha256("\n".join(ids).encode()).digest()[:_KEY_BYTES]


class Events:
    """All events. `admit` decides and changes nothing; `record` keeps an applied batch."""

    __slots__ = ("_buckets", "_chunks", "_count")

    def __init__(self) -> None:
        self._chunks: deque[Chunk] = deque()
        self._buckets: dict[int, bytearray] = {}
        self._count = 0

    def __len__(self) -> int:
        return self._count

    def admit(self, key: bytes) -> Verdict:
        """Returns NEW, or the counts of the event's first time, whatever its content was."""
        bucket = self._buckets.get(_bucket_of(key), b"")
        at = _find(bucket, key)
        if at < 0:
            return NEW
        return Verdict(
            Admission.DUPLICATE,
            accepted_count=int.from_bytes(bucket[at + 12 : at + 14], "little"),
            late_count=int.from_bytes(bucket[at + 14 : at + 16], "little"),
        )

    def record(
        self, key: bytes, student_id: str, *, accepted_count: int, late_count: int, now_ms: int
    ) -> None:
        """Keeps a batch that `admit` called NEW."""
        if self._count >= MAX_EVENTS:
            self._drop_oldest()
        slot = key + accepted_count.to_bytes(2, "little") + late_count.to_bytes(2, "little")
        entry = slot + _student_hash(student_id)
        last = self._chunks[-1] if self._chunks else None
        if (
            last is not None
            and len(last.entries) < CHUNK_EVENTS * _ENTRY_BYTES
            and now_ms < last.begun_ms + CHUNK_MS
        ):
            self._chunks[-1] = Chunk(last.begun_ms, last.entries + entry)
        else:
            self._chunks.append(Chunk(now_ms, entry))
        self._index(entry)

    def evict_old(self, now_ms: int) -> None:
        """Forgets some of the events that came more than an hour ago."""
        for _ in range(EVICTED_AT_ONCE):
            if not self._chunks or self._chunks[0].begun_ms + CHUNK_MS + IDLE_AFTER_MS > now_ms:
                return
            self._drop_oldest()

    def count_of(self, student_id: str) -> int:
        """Returns how many events of a student are remembered."""
        student = _student_hash(student_id)
        chunks = [chunk for chunk in self._chunks if student in chunk.entries]
        return sum([each[_SLOT_BYTES:] == student for chunk in chunks for each in _entries(chunk)])

    def forget_student(self, student_id: str, *, keep_keys: bool = False) -> None:
        """Removes a student's events, or with `keep_keys` only what ties them to the student.

        A key alone names nobody: it takes the event's id, which only its sender has, to make it.
        """
        student = _student_hash(student_id)
        chunks: deque[Chunk] = deque()
        for chunk in self._chunks:
            if student not in chunk.entries:
                chunks.append(chunk)
                continue
            others = []
            for entry in _entries(chunk):
                if entry[_SLOT_BYTES:] != student:
                    others.append(entry)
                elif keep_keys:
                    others.append(entry[:_SLOT_BYTES].ljust(_ENTRY_BYTES, b"\0"))
                else:
                    self._unindex(entry)
            if others:
                chunks.append(Chunk(chunk.begun_ms, b"".join(others)))
        self._chunks = chunks

    def _drop_oldest(self) -> None:
        for entry in _entries(self._chunks.popleft()):
            self._unindex(entry)

    def _index(self, entry: bytes) -> None:
        self._buckets.setdefault(_bucket_of(entry), bytearray()).extend(entry[:_SLOT_BYTES])
        self._count += 1

    def _unindex(self, entry: bytes) -> None:
        bucket = self._buckets[_bucket_of(entry)]
        at = _find(bucket, entry[:_KEY_BYTES])
        del bucket[at : at + _SLOT_BYTES]
        self._count -= 1

    # --- snapshots

    def section(self) -> Section:
        """The chunks, oldest first. Without events it is empty, as older versions need it."""
        return Section("events", lambda: map(_encode, list(self._chunks)), self._load)

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.EventsRecord.FromString(data)
        if not stored.entries or len(stored.entries) % _ENTRY_BYTES:
            raise ValueError(f"{len(stored.entries)} bytes are no events")
        self._chunks.append(Chunk(stored.begun_ms, stored.entries))
        for entry in _entries(self._chunks[-1]):
            self._index(entry)


def _encode(chunk: Chunk) -> bytes:
    stored = metrics_record_pb2.EventsRecord(begun_ms=chunk.begun_ms, entries=chunk.entries)
    return stored.SerializeToString(deterministic=True)


def _entries(chunk: Chunk) -> Iterator[bytes]:
    entries = chunk.entries
    return (entries[at : at + _ENTRY_BYTES] for at in range(0, len(entries), _ENTRY_BYTES))


def _bucket_of(key: bytes) -> int:
    return (key[0] << 8 | key[1]) % _BUCKETS


def _student_hash(student_id: str) -> bytes:
    return sha256(student_id.encode()).digest()[: _ENTRY_BYTES - _SLOT_BYTES]


def _find(slots: bytes | bytearray, key: bytes) -> int:
    """Returns the position of the slot that begins with `key`, or -1."""
    at = slots.find(key)
    while at > 0 and at % _SLOT_BYTES:
        at = slots.find(key, at + 1)
    return at

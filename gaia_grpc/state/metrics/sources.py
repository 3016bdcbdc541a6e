"""Remembers which batches were applied, by (source_id, source_epoch, sequence).

Each epoch keeps its highest sequence and its last 1,024 sequences (`metrics.dedup_sequences` when
the epoch began). A sequence takes 16 bytes of a ring: 12 bytes of the content digest, and the two
counts that a repeat is answered with. Sequences may come in any order. One in the kept range that
was not seen is new. One below it may have been counted, so it is refused as OUT_OF_RANGE and never
taken for a success.

An epoch below the newest of its source is served while its own record is kept. An epoch without a
record may be one that was dropped, so it is refused.

Bounds: epochs a source, sources in all and of one principal, and the work time without a batch.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from itertools import islice
from struct import Struct
from typing import Final

from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.base.idle_order import IdleOrder
from gaia_grpc.state.base.snapshot import Section
from gaia_grpc.state.base.snapshot_copies import Copies
from gaia_grpc.state.metrics.spools import SpoolEpochs

KEPT_EPOCHS: Final = 4
MAX_SOURCES: Final = 200_000
IDLE_AFTER_MS: Final = 3_600_000
"""Far longer than the 5 minutes for which a sender repeats a batch."""
EVICTED_AT_ONCE: Final = 64
PIECE_BYTES: Final = 65_536
"""Bytes of slots in one record of a snapshot: encoding them takes some 20 us."""

_SLOT_BYTES: Final = 16
_DIGEST_BYTES: Final = 12
_SLOT: Final = Struct(f"<{_DIGEST_BYTES}sHH")
_ABSENT: Final = b"\xff" * _SLOT_BYTES
"""No batch counts 65,535 accepted and 65,535 late metrics: it has at most 10,000."""


class Admission(Enum):
    """The relation of a batch to those that its source has had applied."""

    NEW = "new"
    DUPLICATE = "duplicate"
    OTHER_CONTENT = "other content"
    TOO_OLD = "too old"
    TABLE_FULL = "table full"
    SHARE_FULL = "share full"


@dataclass(frozen=True, slots=True)
class Verdict:
    """The admission and, for a duplicate, the counts of its first time."""

    admission: Admission
    accepted_count: int = 0
    late_count: int = 0


NEW: Final = Verdict(Admission.NEW)
OTHER_CONTENT: Final = Verdict(Admission.OTHER_CONTENT)
TOO_OLD: Final = Verdict(Admission.TOO_OLD)
TABLE_FULL: Final = Verdict(Admission.TABLE_FULL)
SHARE_FULL: Final = Verdict(Admission.SHARE_FULL)


class EpochRecord:
    """The applied sequences of one epoch."""

    __slots__ = ("high_water", "kept", "slots")

    def __init__(self, kept: int) -> None:
        self.kept = kept
        self.high_water = 0
        self.slots = bytearray()
        """Slot s % kept belongs to sequence s of (high_water - kept, high_water]; grows as used."""

    def find(self, sequence: int, digest: bytes) -> Verdict:
        """Compares a sequence and its content with what was applied."""
        if sequence > self.high_water:
            return NEW
        if sequence <= self.high_water - self.kept:
            return TOO_OLD
        at = sequence % self.kept * _SLOT_BYTES
        slot = self.slots[at : at + _SLOT_BYTES]
        if not slot or slot == _ABSENT:
            return NEW
        known, accepted_count, late_count = _SLOT.unpack(slot)
        if known != digest[:_DIGEST_BYTES]:
            return OTHER_CONTENT
        return Verdict(Admission.DUPLICATE, accepted_count, late_count)

    def may_have(self, sequence: int) -> bool:
        return self.find(sequence, b"") is not NEW

    def has_gaps(self) -> bool:
        """Whether a kept sequence below the highest is missing. No batch has the sequence 0."""
        present = len(self.slots) // _SLOT_BYTES - self.slots.count(_ABSENT)
        return present < min(self.high_water, self.kept)

    def record(self, sequence: int, digest: bytes, accepted_count: int, late_count: int) -> None:
        """Keeps a batch that `find` called NEW."""
        if sequence > self.high_water + 1:
            # The slots of skipped sequences still hold those of `kept` earlier.
            self._clear(max(self.high_water + 1, sequence - self.kept + 1), sequence)
        if sequence > self.high_water:
            self.high_water = sequence
        at = sequence % self.kept * _SLOT_BYTES
        missing = at + _SLOT_BYTES - len(self.slots)
        if missing > 0:
            self.slots += _ABSENT * (missing // _SLOT_BYTES)
        _SLOT.pack_into(self.slots, at, digest, accepted_count, late_count)

    def _clear(self, first: int, end: int) -> None:
        """Empties the slots of `first <= sequence < end`, fewer than are kept.

        It clears at most two runs of the ring. A client chooses how far it jumps, and may do so a
        thousand times in one command.
        """
        start = first % self.kept
        stop = start + end - first
        used = len(self.slots) // _SLOT_BYTES
        for low, high in ((start, min(stop, self.kept)), (0, stop - self.kept)):
            count = min(high, used) - low
            if count > 0:
                at = low * _SLOT_BYTES
                self.slots[at : at + count * _SLOT_BYTES] = _ABSENT * count


class SourceRecord:
    """The epochs of one source, ascending, and when its last batch came."""

    __slots__ = ("epochs", "is_spooled", "owner", "snapshot", "source_id", "touched_ms")

    def __init__(self, source_id: str) -> None:
        self.source_id = source_id
        self.epochs: dict[int, EpochRecord] = {}
        self.touched_ms = 0
        self.owner = 0
        """Number of the principal that it belongs to; 0 if there is none."""
        self.is_spooled = False
        self.snapshot = 0

    def copy(self) -> SourceRecord:
        copied = SourceRecord(self.source_id)
        copied.touched_ms = self.touched_ms
        copied.owner, copied.is_spooled = self.owner, self.is_spooled
        for epoch, known in self.epochs.items():
            twin = copied.epochs[epoch] = EpochRecord(known.kept)
            twin.high_water = known.high_water
            twin.slots = known.slots[:]
        return copied


class Sources:
    """All senders. `admit` decides and changes nothing; `record` keeps an applied batch."""

    __slots__ = ("_copies", "_idle", "_loading", "_owned", "_records", "spools")

    def __init__(self) -> None:
        self._records: dict[str, SourceRecord] = {}
        self._copies: Copies[SourceRecord] = Copies(SourceRecord.copy, encode_source)
        self._loading: SourceRecord | None = None
        self._owned: Counter[int] = Counter()
        """Sources by the number of their principal."""
        self._idle: IdleOrder[str] = IdleOrder()
        self.spools = SpoolEpochs()

    def __len__(self) -> int:
        return len(self._records)

    def owner_of(self, source_id: str) -> int:
        """Returns the number of the principal that a source belongs to, or 0."""
        record = self._records.get(source_id)
        return 0 if record is None else record.owner

    def give(self, source_id: str, owner: int) -> None:
        """Sets the principal that a source belongs to, if the source is known."""
        record = self._records.get(source_id)
        if record is not None:
            self._copies.changing(record)
            self._count(record, -1)
            record.owner = owner
            self._count(record, 1)

    def _count(self, record: SourceRecord, change: int) -> None:
        self._owned[record.owner] += change
        if not self._owned[record.owner]:
            del self._owned[record.owner]

    def admit_owner(self, source_id: str, owner: int, most: int) -> Verdict:
        """Returns SHARE_FULL if the source is new and its principal has its share of the table.

        A principal has no more sources than the table has room left. So two or three that run wild
        still leave room for all others.
        """
        if source_id in self._records:
            return NEW
        is_full = self._owned[owner] >= min(most, MAX_SOURCES - len(self._records))
        return SHARE_FULL if is_full else NEW

    def admit(self, source_id: str, epoch: int, sequence: int, digest: bytes) -> Verdict:
        record = self._records.get(source_id)
        if record is None:
            return NEW if len(self._records) < MAX_SOURCES else TABLE_FULL
        known = record.epochs.get(epoch)
        if known is not None:
            return known.find(sequence, digest)
        return NEW if epoch > max(record.epochs) else TOO_OLD

    def admit_spooled(self, source_id: str, epoch: int, sequence: int) -> Verdict:
        """Returns TOO_OLD if the batch may have been applied before its source was forgotten."""
        return TOO_OLD if self.spools.of(source_id, epoch).may_have(sequence) else NEW

    def continues(self, source_id: str, epoch: int, sequence: int) -> bool:
        """Returns whether the epoch is known, and this sequence and all later ones are new."""
        record = self._records.get(source_id)
        known = None if record is None else record.epochs.get(epoch)
        return known is not None and sequence > known.high_water

    def record(
        self,
        source_id: str,
        epoch: int,
        sequence: int,
        digest: bytes,
        *,
        accepted_count: int,
        late_count: int,
        now_ms: int,
        kept: int,
        owner: int = 0,
        is_spooled: bool = False,
    ) -> None:
        """Keeps a batch that `admit` called NEW; a new epoch remembers `kept` sequences."""
        record = self._records.get(source_id)
        if record is None:
            record = self._records[source_id] = SourceRecord(source_id)
            record.owner = owner
            self._count(record, 1)
            self._copies.added(record)
        else:
            self._copies.changing(record)
        record.touched_ms = now_ms
        record.is_spooled |= is_spooled
        self._idle.use(source_id, now_ms)
        known = record.epochs.get(epoch)
        if known is None:
            known = record.epochs[epoch] = EpochRecord(kept)
            if len(record.epochs) > KEPT_EPOCHS:
                del record.epochs[min(record.epochs)]
        known.record(sequence, digest, accepted_count, late_count)

    def evict_idle(self, now_ms: int) -> int:
        """Forgets up to 64 sources that were silent for an hour, the longest silent first."""
        evicted = 0
        for source_id in islice(self._idle.idle(now_ms - IDLE_AFTER_MS), EVICTED_AT_ONCE):
            self._idle.remove(source_id)
            self._count(record := self._records.pop(source_id), -1)
            for epoch in sorted(record.epochs) if record.is_spooled else ():
                self.spools.keep(source_id, epoch, record.epochs[epoch])
            evicted += 1
        return evicted

    # --- snapshots

    def section(self) -> Section:
        """The sources in the order of their first batches."""
        return Section(
            "source",
            lambda: self._copies.freeze(self._records.values()),
            self._load,
            thaw=self._copies.thaw,
            loaded=self._loaded,
        )

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.SourceRecord.FromString(data)
        if not stored.further_piece:
            if stored.source_id in self._records:
                raise ValueError(f"the source {stored.source_id} is there twice")
            self._loading = self._records[stored.source_id] = SourceRecord(stored.source_id)
            self._loading.touched_ms = stored.touched_ms
            self._loading.owner, self._loading.is_spooled = stored.owner, stored.spooled
            self._count(self._loading, 1)
        if self._loading is None or not stored.epochs:
            raise ValueError("a piece of no source")
        for epoch in stored.epochs:
            _load_epoch(self._loading, epoch)

    def _loaded(self) -> None:
        self._loading = None
        self._idle = IdleOrder((each.touched_ms, each.source_id) for each in self._records.values())


def encode_source(record: SourceRecord) -> Iterator[bytes]:
    """A source as `SourceRecord` messages: one, or more if it remembers a lot."""
    stored = metrics_record_pb2.SourceRecord(
        source_id=record.source_id,
        touched_ms=record.touched_ms,
        owner=record.owner,
        spooled=record.is_spooled,
    )
    room = PIECE_BYTES
    for epoch in sorted(record.epochs):
        known = record.epochs[epoch]
        first = 0
        while True:
            if not room:
                yield stored.SerializeToString(deterministic=True)
                stored = metrics_record_pb2.SourceRecord(further_piece=True)
                room = PIECE_BYTES
            slots = bytes(known.slots[first : first + room])
            stored.epochs.add(
                epoch=epoch, kept=known.kept, high_water=known.high_water, slots=slots
            )
            first += len(slots)
            room -= len(slots)
            if first == len(known.slots):
                break
    yield stored.SerializeToString(deterministic=True)


def _load_epoch(record: SourceRecord, stored: metrics_record_pb2.EpochRecord) -> None:
    known = record.epochs.get(stored.epoch)
    if known is None:
        if stored.kept < 1 or (record.epochs and stored.epoch < max(record.epochs)):
            raise ValueError("an epoch out of order, or that remembers nothing")
        known = record.epochs[stored.epoch] = EpochRecord(stored.kept)
        known.high_water = stored.high_water
    known.slots += stored.slots
    if len(known.slots) % _SLOT_BYTES or len(known.slots) > known.kept * _SLOT_BYTES:
        raise ValueError(f"{len(known.slots)} bytes are no slots of {known.kept} sequences")

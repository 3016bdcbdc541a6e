"""Remembers how far each spool had got when its source was forgotten.

A spool may repeat a batch after weeks. Its source would take too much memory for that long, so only
the highest sequence of each epoch stays, with the gaps below it. The source's id is hashed, since
it may name a student.
"""

import hashlib
from collections import OrderedDict
from typing import Final, NamedTuple, Protocol

from gaia.command.v1.metrics_record_pb2 import SpoolEpochsRecord

from gaia_grpc.state.base.snapshot import list_section

MAX_SPOOL_EPOCHS: Final = 100_000
GAP_BITS: Final = 1_024


class Epoch(Protocol):
    high_water: int

    def has_gaps(self) -> bool: ...

    def may_have(self, sequence: int) -> bool: ...


class Applied(NamedTuple):
    high_water: int = 0
    gaps: int = 0
    """Bit n is set if `high_water - n` was never applied, like a batch that had no right yet."""

    def may_have(self, sequence: int) -> bool:
        return sequence <= self.high_water and not self.gaps >> (self.high_water - sequence) & 1


class SpoolEpochs:
    def __init__(self) -> None:
        self._applied: OrderedDict[bytes, Applied] = OrderedDict()
        """The epoch that was forgotten first is first."""
        self.section = list_section(
            "spool_epochs", lambda: list(self._applied.items()), _encode, self._load
        )

    def of(self, source_id: str, epoch: int) -> Applied:
        return self._applied.get(_key(source_id, epoch), Applied())

    def keep(self, source_id: str, epoch: int, forgotten: Epoch) -> None:
        earlier = self._applied.pop(key := _key(source_id, epoch), Applied())
        highest, gaps = max(earlier.high_water, forgotten.high_water), 0
        if earlier.gaps or forgotten.has_gaps():
            for back in range(min(highest, GAP_BITS)):
                if not (earlier.may_have(highest - back) or forgotten.may_have(highest - back)):
                    gaps |= 1 << back
        self._applied[key] = Applied(highest, gaps)
        if len(self._applied) > MAX_SPOOL_EPOCHS:
            self._applied.popitem(last=False)

    def _load(self, data: bytes) -> None:
        stored = SpoolEpochsRecord.FromString(data)
        for key, sequence, gaps in zip(stored.keys, stored.sequences, stored.gaps, strict=True):
            self._applied[key] = Applied(sequence, int.from_bytes(gaps))


def _key(source_id: str, epoch: int) -> bytes:
    return hashlib.blake2b(f"{epoch} {source_id}".encode(), digest_size=12).digest()


def _encode(items: list[tuple[bytes, Applied]]) -> bytes:
    return SpoolEpochsRecord(
        keys=[key for key, _ in items],
        sequences=[each.high_water for _, each in items],
        gaps=[each.gaps.to_bytes((each.gaps.bit_length() + 7) // 8) for _, each in items],
    ).SerializeToString(deterministic=True)

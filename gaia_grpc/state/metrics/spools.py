"""Remembers how far each spool had got when its source was forgotten.

A spool may repeat a batch after weeks. Its source would take too much memory for that long, so one
number of each epoch stays. The source's id is hashed, since it may name a student.
"""

from __future__ import annotations

import hashlib
from collections import OrderedDict
from typing import Final

from gaia.command.v1.metrics_record_pb2 import SpoolEpochsRecord

from gaia_grpc.state.base.snapshot import list_section

MAX_SPOOL_EPOCHS: Final = 100_000


class SpoolEpochs:
    def __init__(self) -> None:
        self._highest: OrderedDict[bytes, int] = OrderedDict()
        """The highest applied sequence of each epoch. The one that was forgotten first is first."""
        self.section = list_section(
            "spool_epochs", lambda: list(self._highest.items()), _encode, self._load
        )

    def keep(self, source_id: str, epoch: int, sequence: int) -> None:
        self._highest[key := _key(source_id, epoch)] = sequence
        self._highest.move_to_end(key)
        if len(self._highest) > MAX_SPOOL_EPOCHS:
            self._highest.popitem(last=False)

    def may_have_applied(self, source_id: str, epoch: int, sequence: int) -> bool:
        return sequence <= self._highest.get(_key(source_id, epoch), 0)

    def _load(self, data: bytes) -> None:
        stored = SpoolEpochsRecord.FromString(data)
        self._highest.update(zip(stored.keys, stored.sequences, strict=True))


def _key(source_id: str, epoch: int) -> bytes:
    return hashlib.blake2b(f"{epoch} {source_id}".encode(), digest_size=12).digest()


def _encode(items: list[tuple[bytes, int]]) -> bytes:
    keys, sequences = zip(*items, strict=True)
    return SpoolEpochsRecord(keys=keys, sequences=sequences).SerializeToString(deterministic=True)

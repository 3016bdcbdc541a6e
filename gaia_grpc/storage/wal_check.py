"""Tells a torn end of the journal from damage in its middle.

SQLite stops its recovery at the first journal frame with a bad checksum, and drops the rest without
an error. That is right for a torn end: that commit was never acknowledged. It is wrong for a
flipped bit in the middle, because acknowledged commits follow it. Three checks find this:

- **frames**: with `synchronous=FULL` a commit is on disk before the next one begins. So at most one
  commit frame can lie behind the end of a torn journal; two of them mean damage in the middle. A
  bad header with frames behind it means damage too: SQLite syncs a new header before any frame.
- **mark**: after each commit its number is written to a small file beside the database, without
  fsync. It can lag (power failure) but never lead. So a mark above the recovered number proves that
  an acknowledged commit is gone. This also works after a killed process: the page cache survives.
- **rows**: a row with commit number N, in a frame behind the end, proves that commit N - 1 was
  acknowledged. The mark is advanced to that. This finds a commit whose frame header is erased.

The journal is judged before SQLite opens it, because SQLite deletes it when it closes. So a refusal
needs no write, and each later start comes to the same verdict.

No check finds this case: a power failure, with damage to the journal frames of the last commit
before it, while the mark of that commit was still in the page cache. (The kernel writes the mark
within some 30 s; a clean stop syncs it.) This commit then looks as if it was torn before its fsync
returned, and is dropped. So this peer forgets one acknowledged write, either a vote or entries. It
forgets more only if the damage erases commit frames, and no intact row of a later commit is left.
An entry that is larger than a page does not count as such a row.

A committed entry is lost that way only if the peers with the other copies are also away while this
one takes part in an election. Only a second durable write after each commit could tell the two
cases apart, and it would double the cost of a commit. `tests/storage/test_damage.py` checks the
limit: without the mark, only the last commit can be missing.
"""

import os
import struct
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO

from gaia_grpc.storage.journal_rows import commit_numbers

HEADER_BYTES = 32
FRAME_HEADER_BYTES = 24
_MAGICS = (0x377F0682, 0x377F0683)
_MARK = struct.Struct(">8sQI")
_MARK_MAGIC = b"GAIAMARK"


@dataclass(frozen=True, slots=True)
class JournalScan:
    """Findings about the frames of a journal that SQLite would drop."""

    size_bytes: int
    has_lost_commits: bool = False
    """Whether its frames alone prove that acknowledged commits are among them."""
    acknowledged: int = 0
    """The highest commit number that their rows prove to be acknowledged."""


def _checksum(data: bytes, order: str, start: tuple[int, ...] = (0, 0)) -> tuple[int, int]:
    """Computes the journal's own checksum (sqlite.org/fileformat2.html, section 4.2)."""
    first, second = start
    for left, right in struct.iter_unpack(f"{order}2I", data):
        first = (first + left + second) & 0xFFFFFFFF
        second = (second + right + first) & 0xFFFFFFFF
    return first, second


def scan_journal(path: Path) -> JournalScan:
    """Must run before SQLite opens (and recovers) the file. Raises `OSError`."""
    if not path.exists():
        return JournalScan(0)
    size = path.stat().st_size
    if size <= HEADER_BYTES:
        return JournalScan(size)
    with path.open("rb") as file:
        header = file.read(HEADER_BYTES)
        magic, _, page_size = struct.unpack(">3I", header[:12])
        order = ">" if magic & 1 else "<"
        checksum = _checksum(header[:24], order)
        if magic not in _MAGICS or checksum != struct.unpack(">2I", header[24:]):
            return JournalScan(size, has_lost_commits=True)
        recovered_bytes = HEADER_BYTES
        for head, page in _frames(file, page_size):
            checksum = _checksum(head[:8] + page, order, checksum)
            if head[8:] != header[16:24] + struct.pack(">2I", *checksum):
                break
            if _ends_commit(head):
                recovered_bytes = file.tell()
        file.seek(recovered_bytes)
        commits = acknowledged = 0
        for head, page in _frames(file, page_size):
            # One matching salt is enough. Frames of an earlier journal share neither, and the
            # flipped byte may be in the other one.
            if head[8:12] == header[16:20] or head[12:16] == header[20:24]:
                commits += _ends_commit(head)
                if commits == 2:
                    return JournalScan(size, has_lost_commits=True)
                acknowledged = max(acknowledged, max(commit_numbers(page), default=0) - 1)
    return JournalScan(size, acknowledged=acknowledged)


def _frames(file: BinaryIO, page_size: int) -> Iterator[tuple[bytes, bytes]]:
    """Yields header and page of each complete frame, from the file's position on."""
    size = FRAME_HEADER_BYTES + page_size
    while len(frame := file.read(size)) == size:
        yield frame[:FRAME_HEADER_BYTES], frame[FRAME_HEADER_BYTES:]


def _ends_commit(head: bytes) -> bool:
    return any(head[4:8])


class Mark:
    """A number in a file, such as the last acknowledged commit, as far as the system kept it."""

    def __init__(self, path: Path) -> None:
        self._descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)

    def read(self) -> int:
        """Returns the number; 0 if there is none, as a torn or foreign mark proves nothing."""
        data = os.pread(self._descriptor, _MARK.size, 0)
        if len(data) < _MARK.size:
            return 0
        magic, number, crc = _MARK.unpack(data)
        if magic != _MARK_MAGIC or crc != zlib.crc32(data[:-4]):
            return 0
        return int(number)

    def write(self, number: int) -> None:
        """Overwrites the number: one small write into the page cache, without a sync."""
        head = _MARK.pack(_MARK_MAGIC, number, 0)[:-4]
        os.pwrite(self._descriptor, head + struct.pack(">I", zlib.crc32(head)), 0)

    def advance(self, number: int) -> None:
        """Makes the mark at least `number`, durably. Raises `OSError`."""
        if number > self.read():
            self.write(number)
        os.fsync(self._descriptor)

    def clear(self) -> None:
        """Makes the mark 0, durably, also on a full disk. Raises `OSError`."""
        os.ftruncate(self._descriptor, 0)
        os.fsync(self._descriptor)

    def close(self, *, sync: bool) -> None:
        """Closes the file; syncs it first at a clean stop, so that the mark is exact."""
        try:
            if sync:
                os.fsync(self._descriptor)
        finally:
            os.close(self._descriptor)

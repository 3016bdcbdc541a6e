"""The storage interface: all that a peer needs of its disk.

`SqliteLog` is used in production. `MemoryLog` is for tests: it can crash, tear writes and fail.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Protocol

from gaia_grpc.raft.types import Entry, EntryId, Index, Restored, SnapshotMeta, WriteBatch


class LogStorage(Protocol):
    """A durable log with its hard state. All calls block; `write` runs on the writer thread."""

    def load(self) -> Restored:
        """Reads everything; raises `StorageDamagedError` if a row can't be trusted."""
        ...

    def write(self, batches: Sequence[WriteBatch]) -> None:
        """Makes the batches durable in order, in one transaction; returns after the fsync.

        Raises `StorageFullError` (nothing was written, the peer may go on refusing writes) or
        `StorageFailedError` (the process must end: after a failed fsync nothing is known).
        """
        ...

    def read_entries(self, first: Index, count: int) -> tuple[Entry, ...]:
        """Returns up to `count` entries from `first` on, checked against their CRC."""
        ...

    def compact(self, base: EntryId) -> None:
        """Marks entries up to `base` as removable: a snapshot at or after it is durable.

        `maintain` removes them later, some at a time. So after a restart more of them may be there.
        """
        ...

    def clean(self) -> None:
        """Requests that no removed data is left in the files, because someone's data was deleted.

        `maintain` does it later, once all compacted entries are removed.
        """
        ...

    @property
    def needs_maintenance(self) -> bool:
        """Whether `maintain` still has rows to remove or space to give back.

        It may then be called again while there is nothing to write. On a full disk this stays True.
        """
        ...

    def maintain(self) -> None:
        """Does housekeeping, which may take milliseconds. Best called on the writer thread, after
        the completion of a write was reported. Raises like `write`."""
        ...

    def close(self) -> None:
        """Closes the files; later writes raise."""
        ...


@dataclass(frozen=True, slots=True)
class SnapshotInfo:
    """One complete snapshot file. `size_bytes` and `sha256` are those of its content."""

    meta: SnapshotMeta
    size_bytes: int
    sha256: bytes


class SnapshotWriter(Protocol):
    """A snapshot that is being written; invisible before `commit`. Calls block; one thread."""

    def write(self, data: bytes) -> None:
        """Adds content; raises `StorageFullError` (then call `abort`) or `StorageFailedError`."""
        ...

    @property
    def sha256(self) -> bytes:
        """Digest of the content so far. It does not block."""
        ...

    def commit(self) -> SnapshotInfo:
        """Syncs the file, renames it to its final name, syncs the directory."""
        ...

    def abort(self) -> None:
        """Removes the unfinished file. Idempotent; does nothing after `commit`."""
        ...


class SnapshotReader(Protocol):
    """A complete snapshot; stays readable until `close`, even if a newer one replaces it."""

    @property
    def info(self) -> SnapshotInfo: ...

    def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        """Returns up to `size_bytes` of the content from `offset_bytes` on."""
        ...

    def close(self) -> None:
        """Releases the file; idempotent."""
        ...


class IncomingSnapshot(Protocol):
    """A snapshot that is being received, in chunks. Calls block; one thread at a time."""

    @property
    def stored_size_bytes(self) -> int:
        """Size of the content so far. An interrupted transfer continues from here."""
        ...

    def append(self, data: bytes) -> None:
        """Adds the content at `stored_size_bytes`; raises like `SnapshotWriter.write`."""
        ...

    def finish(self) -> None:
        """Checks size and digest, and syncs. Then the snapshot may be promoted.

        Raises `StorageDamagedError` if they differ, and removes the received content.
        """
        ...

    def close(self) -> None:
        """Keeps the received content for a later attempt; idempotent."""
        ...


class SnapshotStore(Protocol):
    """Snapshot files with a SHA-256. A file gets its final name only after it was synced.

    All calls block. At most one incoming snapshot is kept: a transfer with another `meta` removes
    it.
    """

    def latest(self) -> SnapshotInfo | None:
        """Returns the newest complete snapshot, whose digest was checked at the start."""
        ...

    def create(self, meta: SnapshotMeta) -> SnapshotWriter:
        """Starts a snapshot of this peer's own state; raises like `SnapshotWriter.write`."""
        ...

    def open(self, meta: SnapshotMeta) -> SnapshotReader:
        """Opens a complete snapshot; raises `StorageDamagedError` or `NotFoundError`."""
        ...

    def incoming(self, meta: SnapshotMeta, size_bytes: int, sha256: bytes) -> IncomingSnapshot:
        """Starts a transfer, or continues an interrupted one of the same snapshot.

        Ends one that is still open. Raises like `SnapshotWriter.write`, also if the snapshot is
        larger than the free space. A transfer that finds no space leaves no file.
        """
        ...

    def promote(self, meta: SnapshotMeta) -> None:
        """Makes a received snapshot the current one; called by `LogStorage.write`."""
        ...

    def drop_older(self, meta: SnapshotMeta) -> None:
        """Removes complete snapshots before `meta`; called once the log no longer needs them."""
        ...

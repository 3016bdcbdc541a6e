"""Snapshot files of one peer, in a directory of their own.

    snapshot-INDEX-TERM.gaia     complete: synced before it got this name
    incoming-INDEX-TERM.part     arrives from another peer; a transfer can continue after a restart
    making-INDEX-TERM.tmp        unfinished; removed at the next open

The log decides whether a complete snapshot is valid (`choose_snapshot`). Its file alone proves
nothing: a crash may come between the rename and the transaction that installs it. If a complete
snapshot fails its check, the peer does not start, and the file is not touched.

Files are synced every few megabytes, so that the last sync is short. A long one would delay the
log's journal on the same disk.
"""

import re
import threading
from collections.abc import Callable, Iterable
from contextlib import closing

from gaia_grpc.errors import NotFoundError, invariant
from gaia_grpc.raft.types import EntryId, Index, SnapshotMeta, Term
from gaia_grpc.storage.api import SnapshotInfo
from gaia_grpc.storage.files import Files
from gaia_grpc.storage.snapshot_file import BLOCK_BYTES, check_file, damaged_file, read_header
from gaia_grpc.storage.snapshot_handles import Guard, Incoming, Reader, Writer

_COMPLETE = re.compile(r"^snapshot-(\d{20})-(\d{20})\.gaia$")


def choose_snapshot(
    snapshots: Iterable[SnapshotMeta],
    base: EntryId,
    term_at: Callable[[Index], Term | None],
) -> SnapshotMeta | None:
    """Returns the newest snapshot that fits the log.

    A snapshot fits if the log's base or one of its entries has the same index and term. Otherwise
    it was received and never installed. `term_at` returns the terms of entries behind the base, and
    None for all others.
    """
    chosen: SnapshotMeta | None = None
    for meta in snapshots:
        if chosen is not None and meta.index < chosen.index:
            continue
        term = base.term if meta.index == base.index else term_at(meta.index)
        if term == meta.term:
            chosen = meta
    return chosen


class FileSnapshotStore:
    """`SnapshotStore` over `Files`. Any thread may call it."""

    def __init__(
        self, files: Files, *, block_bytes: int = BLOCK_BYTES, read_only: bool = False
    ) -> None:
        """Reads and checks every complete snapshot.

        Raises `StorageDamagedError` (nothing was changed) or `StorageFailedError`.
        """
        self._files = files
        self._block_bytes = block_bytes
        self._lock = threading.RLock()
        self._guard = Guard(files.where)
        self._complete: dict[SnapshotMeta, SnapshotInfo] = {}
        self._finished: dict[SnapshotMeta, SnapshotInfo] = {}
        self._incoming: Incoming | None = None
        with self._guard.during("reading the snapshots"):
            for name in files.names():
                if _COMPLETE.match(name):
                    info = self._check(name)
                    self._complete[info.meta] = info
            if not read_only:
                self._sweep()

    # --- complete ones ---------------------------------------------------------------------------

    def complete(self) -> tuple[SnapshotInfo, ...]:
        """Returns all complete snapshots, oldest first, even those that do not fit the log."""
        return tuple(sorted(self._complete.values(), key=_age))

    def latest(self) -> SnapshotInfo | None:
        # No lock here: it is held during syncs, and the event loop calls this.
        return max(tuple(self._complete.values()), key=_age, default=None)

    def open(self, meta: SnapshotMeta) -> Reader:
        where = self._where(complete_name(meta))
        with self._lock, self._guard.during("opening a snapshot"):
            if meta not in self._complete:
                raise NotFoundError(f"no snapshot at entry {meta.index}")
            try:
                file = self._files.open(complete_name(meta))
            except FileNotFoundError as error:
                raise damaged_file(where, "it is gone") from error
        try:
            with self._guard.during("opening a snapshot"):
                info, layout = read_header(file, where)
            if info != self._complete.get(meta, info):
                raise damaged_file(where, "its header has changed")
        except BaseException:
            file.close()
            raise
        return Reader(self._guard, file, info, layout, where)

    # --- the own state ---------------------------------------------------------------------------

    def create(self, meta: SnapshotMeta) -> Writer:
        with self._guard.during("beginning a snapshot"):
            return Writer(
                self._guard, self._files, _making_name(meta), meta, self._block_bytes, self._added
            )

    def add(self, name: str) -> SnapshotInfo:
        """Makes a file that was put into the directory a complete snapshot, after a check.

        Raises `StorageDamagedError`.
        """
        with self._lock, self._guard.during("adding a snapshot"):
            info = self._read_all(name)
            self._files.rename(name, complete_name(info.meta))
            self._sync_names()
            self._complete[info.meta] = info
        return info

    # --- from another peer -----------------------------------------------------------------------

    def incoming(self, meta: SnapshotMeta, size_bytes: int, sha256: bytes) -> Incoming:
        """See `SnapshotStore.incoming`; ends a transfer that is still open."""
        info = SnapshotInfo(meta, size_bytes, sha256)
        with self._lock, self._guard.during("beginning a transfer"):
            if self._incoming is not None:
                self._incoming.close()
            newest = self.latest()
            # A finished one may be on its way into the log, so it stays until the log is beyond it.
            for other in [each for each in self._finished if each != meta]:
                if newest is not None and other.index <= newest.meta.index:
                    self._finished.pop(other)
            self._finished.pop(meta, None)
            keep = {_incoming_name(each) for each in (*self._finished, meta)}
            self._remove(
                name for name in self._files.names() if _is_incoming(name) and name not in keep
            )
            self._incoming = Incoming(
                self._guard, self._files, _incoming_name(meta), info, self._block_bytes,
                self._received,
            )  # fmt: skip
            return self._incoming

    def promote(self, meta: SnapshotMeta) -> None:
        """See `SnapshotStore.promote`; may be repeated, as writes are after a full disk."""
        with self._lock, self._guard.during("installing a snapshot"):
            if meta in self._complete:
                return
            invariant(meta in self._finished, f"snapshot {meta.index} was not received")
            self._files.rename(_incoming_name(meta), complete_name(meta))
            self._sync_names()
            self._complete[meta] = self._finished.pop(meta)

    # --- giving space back -----------------------------------------------------------------------

    def drop_older(self, meta: SnapshotMeta) -> None:
        """See `SnapshotStore.drop_older`; also removes transfers that came too late or broke off.

        Nothing would continue those, and they may hold data that was deleted since.
        """
        self._drop(lambda each: each.index < meta.index)
        with self._lock, self._guard.during("removing a snapshot"):
            for late in [each for each in self._finished if each.index <= meta.index]:
                self._finished.pop(late)
            # A transfer that is still open keeps its file, which it may yet finish.
            in_use = self._incoming.open_name if self._incoming else ""
            last = _incoming_name(meta)
            names = filter(_is_incoming, self._files.names())
            self._remove([name for name in names if name <= last and name != in_use])

    def drop_newer(self, meta: SnapshotMeta | None) -> None:
        """Removes snapshots that were never installed, at the start. With None, all are removed."""
        self._drop(lambda each: meta is None or (each.index >= meta.index and each != meta))

    def _drop(self, unwanted: Callable[[SnapshotMeta], bool]) -> None:
        with self._lock, self._guard.during("removing a snapshot"):
            gone = [meta for meta in self._complete if unwanted(meta)]
            self._remove(complete_name(meta) for meta in gone)
            for meta in gone:
                del self._complete[meta]

    # --- inside ----------------------------------------------------------------------------------

    def _added(self, info: SnapshotInfo) -> None:
        """Gives a finished file its final name."""
        with self._lock:
            self._files.rename(_making_name(info.meta), complete_name(info.meta))
            self._sync_names()
            self._complete[info.meta] = info

    def _received(self, info: SnapshotInfo) -> None:
        """Notes that a transfer is complete and synced."""
        with self._lock:
            self._finished[info.meta] = info
            self._incoming = None

    def _sync_names(self) -> None:
        self._guard.sync_names(self._files)

    def _read_all(self, name: str) -> SnapshotInfo:
        with closing(self._files.open(name)) as file:
            return check_file(file, self._where(name))

    def _check(self, name: str) -> SnapshotInfo:
        info = self._read_all(name)
        if complete_name(info.meta) != name:
            raise damaged_file(self._where(name), "it is another snapshot than its name says")
        return info

    def _sweep(self) -> None:
        """Removes unfinished files of the last run, but not the newest transfer."""
        names = self._files.names()
        stale = [name for name in names if name.startswith("making-") and name.endswith(".tmp")]
        self._remove(stale + [name for name in names if _is_incoming(name)][:-1])

    def _remove(self, names: Iterable[str]) -> None:
        removed = False
        for name in names:
            self._files.remove(name)
            removed = True
        if removed:
            self._sync_names()

    def _where(self, name: str) -> str:
        return f"{self._files.where}/{name}"


def _age(info: SnapshotInfo) -> tuple[Index, Term]:
    return info.meta.index, info.meta.term


def complete_name(meta: SnapshotMeta) -> str:
    """Returns the name of a complete snapshot in its directory."""
    return f"snapshot-{meta.index:020d}-{meta.term:020d}.gaia"


def _incoming_name(meta: SnapshotMeta) -> str:
    return f"incoming-{meta.index:020d}-{meta.term:020d}.part"


def _making_name(meta: SnapshotMeta) -> str:
    return f"making-{meta.index:020d}-{meta.term:020d}.tmp"


def _is_incoming(name: str) -> bool:
    return name.startswith("incoming-") and name.endswith(".part")

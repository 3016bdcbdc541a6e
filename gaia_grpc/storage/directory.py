"""The data directory of one peer: its identity, and the lock against use by two processes.

    DIR/lock                held (flock) while a process uses the directory; holds its pid
    DIR/raft.db (-wal)      meta rows, hard state, entries: see `sqlite_log`
    DIR/acknowledged.mark   number of the last acknowledged commit: see `wal_check`
    DIR/applied.mark        an index above which nothing was ever applied: see `applied`
    DIR/snapshots/          snapshot files: see `snapshots`

Each new directory gets a new `peer_uuid`. So a peer whose directory was wiped has another identity,
and can't vote although it has forgotten its votes. The boot counter grows durably at each open,
which makes (peer_uuid, boot, counter) unique.
"""

import fcntl
import os
import shutil
import sqlite3
import uuid
from collections.abc import Callable, Iterable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from pathlib import Path

from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.errors import IdentityRefusedError, StartupError, invariant
from gaia_grpc.raft.types import Entry, EntryId, HardState, NodeId, Restored, SnapshotMeta
from gaia_grpc.storage.applied import AppliedBound, AppliedNote, find_bound
from gaia_grpc.storage.database import APPLICATION_ID, Database, fsync_directory, translate
from gaia_grpc.storage.rows import base_crc, damaged, hard_state_crc, meta_crc
from gaia_grpc.storage.snapshots import FileSnapshotStore
from gaia_grpc.storage.spare_files import SpareFiles
from gaia_grpc.storage.sqlite_log import (
    SqliteLog,
    write_base,
    write_entries,
    write_hard_state,
    write_meta,
)
from gaia_grpc.storage.wal_check import Mark

FORMAT = 1
DATABASE_NAME = "raft.db"
MARK_NAME = "acknowledged.mark"
LOCK_NAME = "lock"
SNAPSHOTS_NAME = "snapshots"

_SCHEMA = (
    "CREATE TABLE meta(key TEXT PRIMARY KEY, value TEXT NOT NULL, crc INTEGER NOT NULL)",
    "CREATE TABLE hard_state(id INTEGER PRIMARY KEY, term INTEGER NOT NULL,"
    " voted_for TEXT NOT NULL, commit_index INTEGER NOT NULL, number INTEGER NOT NULL,"
    " crc INTEGER NOT NULL)",
    "CREATE TABLE entries(log_index INTEGER PRIMARY KEY, term INTEGER NOT NULL,"
    " kind INTEGER NOT NULL, number INTEGER NOT NULL, data BLOB NOT NULL, crc INTEGER NOT NULL)",
    "CREATE TABLE base(id INTEGER PRIMARY KEY, log_index INTEGER NOT NULL, term INTEGER NOT NULL,"
    " crc INTEGER NOT NULL)",
)


@dataclass(frozen=True, slots=True)
class Identity:
    """Identity of this peer; `cluster_id` is None until the peer belongs to a cluster."""

    node_id: NodeId
    peer_uuid: str
    cluster_id: str | None
    boot: int
    noted_boot: int = field(default=0, compare=False)
    """The last boot by a version that keeps the note of applied entries true."""
    led_term: int = field(default=0, compare=False)
    """See `AppliedBound`."""

    def applied_bound(self, note: AppliedNote, restored: Restored) -> AppliedBound:
        """Returns what the peer may have applied, while it is stopped."""
        noted_index = note.read() if self.noted_boot == self.boot else None
        return find_bound(noted_index, self.led_term, self.node_id, restored)


class DataDirectory:
    """An opened data directory. `log` is its storage; close the directory, not the log.

    `snapshots` are its snapshot files: at the start, only the one that the log was loaded with.
    """

    def __init__(
        self,
        path: Path,
        lock: int,
        database: Database,
        log: SqliteLog,
        snapshots: FileSnapshotStore,
        identity: Identity,
        applied: AppliedNote,
        applied_index: int,
    ) -> None:
        """Use `open`."""
        self.applied = applied
        self.applied_index = applied_index
        """No earlier process has applied a later entry; see `AppliedBound.last_index`."""
        self.path = path
        self.log = log
        self.snapshots = snapshots
        self._lock = lock
        self._database = database
        self._identity = identity

    @classmethod
    def open(cls, path: Path, node_id: NodeId) -> DataDirectory:
        """Opens `path` for the peer `node_id`, and creates the directory if there is none.

        Raises `StartupError` (in use, not writable, another peer's, another format) or
        `StorageDamagedError`. Each message is one line.
        """
        with ExitStack() as undo:
            lock = _lock_directory(path)
            undo.callback(os.close, lock)
            with os_errors_as(StartupError, f"{path}: can't be written"):
                mark = Mark(path / MARK_NAME)
            undo.callback(mark.close, sync=False)
            snapshots = _open_snapshots(path)
            database = Database(path / DATABASE_NAME, mark)
            undo.callback(database.abandon)
            if database.is_blank():
                if mark.read() > 0:
                    raise damaged(str(database.path), "it is empty, but was written to before")
                if snapshots.latest() is not None:
                    raise damaged(str(database.path), "it is empty, but snapshots are here")
                database.accept()
                _create(database, node_id)
                database.close()
                database = Database(path / DATABASE_NAME)
                undo.callback(database.abandon)
            identity = read_identity(database, path)
            if identity.node_id != node_id:
                raise StartupError(f"{path}: belongs to peer {identity.node_id}, not to {node_id}")
            log = SqliteLog(database, mark, snapshots)
            restored = log.load()
            database.accept()
            snapshots.drop_newer(restored.snapshot)
            if restored.snapshot is not None:
                snapshots.drop_older(restored.snapshot)
            with os_errors_as(StartupError, f"{path}: can't be written"):
                applied = AppliedNote(path)
            undo.callback(applied.close)
            bound = identity.applied_bound(applied, restored)
            identity = _count_boot(identity, database, log, applied, bound)
            undo.pop_all()
        return cls(path, lock, database, log, snapshots, identity, applied, bound.last_index)

    @classmethod
    def restore(
        cls,
        path: Path,
        node_id: NodeId,
        cluster_id: str,
        meta: SnapshotMeta,
        content: Iterable[bytes],
        entries: Sequence[Entry],
        hard_state: HardState,
        *,
        peer_uuid: str,
    ) -> None:
        """Creates the directory of a peer whose cluster begins with a snapshot; call `open` then.

        The caller makes a new `peer_uuid`, because `meta.configuration` contains it.

        All or nothing: the snapshot file comes first, then one transaction makes it valid. An error
        leaves nothing behind; after a crash in between, `open` refuses the directory. `entries`
        follow the snapshot. Raises `StartupError` if the directory is not empty, and storage
        errors.
        """
        invariant(cluster_id != "", "a cluster id is not empty")
        lock = _lock_directory(path)
        try:
            _refuse_other_files(path)
            try:
                _fill(path, node_id, peer_uuid, cluster_id, meta, content, entries, hard_state)
            except BaseException as error:
                for name in (f"{DATABASE_NAME}-wal", DATABASE_NAME, MARK_NAME):
                    (path / name).unlink(missing_ok=True)
                shutil.rmtree(path / SNAPSHOTS_NAME, ignore_errors=True)
                if isinstance(error, OSError):
                    raise StartupError(f"{path}: can't be written: {error}") from error
                raise
        finally:
            os.close(lock)

    def identity(self) -> Identity:
        return self._identity

    @property
    def is_empty(self) -> bool:
        """Whether this directory is unused: no cluster, no vote, no entry."""
        if self._identity.cluster_id is not None:
            return False
        restored = self.log.load()
        if restored.snapshot is not None or restored.entries:
            return False
        return restored.hard_state == HardState()

    def found(self, cluster_id: str, entries: Sequence[Entry], hard_state: HardState) -> None:
        """Writes the founding record: cluster id, first entries and hard state, all or nothing.

        Raises `StartupError` if the directory is not empty.
        """
        if not self.is_empty:
            raise StartupError(f"{self.path}: holds data already, no cluster can be created here")
        invariant(cluster_id != "", "a cluster id is not empty")
        number = self.log.number + 1
        with self._database.transaction("founding the cluster") as connection:
            write_meta(connection, "cluster_id", cluster_id)
            write_entries(connection, entries, number)
            write_hard_state(connection, hard_state, number)
        self.log.acknowledge(number)
        self.log.load(again=True)
        self._identity = replace(self._identity, cluster_id=cluster_id)

    def adopt(self, cluster_id: str) -> None:
        """Notes durably that this peer belongs to `cluster_id`; no change if it does already.

        Raises `IdentityRefusedError` if it belongs to another.
        """
        if self._identity.cluster_id == cluster_id:
            return
        if self._identity.cluster_id is not None:
            raise IdentityRefusedError(
                f"{self.path}: belongs to cluster {self._identity.cluster_id}, not {cluster_id}"
            )
        invariant(cluster_id != "", "a cluster id is not empty")
        number = self.log.number + 1
        with self._database.transaction("joining the cluster") as connection:
            write_meta(connection, "cluster_id", cluster_id)
            write_hard_state(connection, self.log.hard_state, number)
        self.log.acknowledge(number)
        self._identity = replace(self._identity, cluster_id=cluster_id)

    def note_applied(self, index: int) -> None:
        """Notes how far this process has got, once it applies no more entries."""
        if self._lock >= 0:
            self.applied.write(max(self.applied_index, index))

    def close(self) -> None:
        """Closes the log and releases the directory; idempotent."""
        if self._lock < 0:
            return
        try:
            self.log.close()
        finally:
            self.applied.close()
            os.close(self._lock)
            self._lock = -1


def _count_boot(
    identity: Identity, database: Database, log: SqliteLog, note: AppliedNote, bound: AppliedBound
) -> Identity:
    """Also notes what earlier processes may have applied, if they have not done so."""
    boot = identity.boot + 1
    if identity.noted_boot != identity.boot:  # an older version has run since the note was written
        note.withdraw()
    with database.transaction("counting the boot") as connection:
        for key, value in (("boot", boot), ("noted_boot", boot), ("led_term", bound.led_term)):
            write_meta(connection, key, str(value))
        write_hard_state(connection, log.hard_state, log.number + 1)
    log.acknowledge(log.number + 1)
    note.write(bound.last_index)
    return replace(identity, boot=boot, noted_boot=boot, led_term=bound.led_term)


def _open_snapshots(path: Path) -> FileSnapshotStore:
    """Opens DIR/snapshots, and creates it if it is missing: older directories have none."""
    folder = path / SNAPSHOTS_NAME
    with os_errors_as(StartupError, f"{folder}: can't be written"):
        if not folder.is_dir():
            folder.mkdir(mode=0o700)
            fsync_directory(path)
        return FileSnapshotStore(SpareFiles(folder))


def _lock_directory(path: Path) -> int:
    """Creates the directory (mode 0700, with a durable name) and takes its lock."""
    with os_errors_as(StartupError, f"{path}: can't be written"):
        if not path.is_dir():
            path.mkdir(mode=0o700, parents=True, exist_ok=True)
            fsync_directory(path.parent)
        lock = os.open(path / LOCK_NAME, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        os.ftruncate(lock, 0)
        os.pwrite(lock, f"{os.getpid()}\n".encode(), 0)
    except BlockingIOError as error:
        holder = os.pread(lock, 20, 0).decode(errors="replace").strip() or "unknown"
        os.close(lock)
        raise StartupError(f"{path}: in use by another process (pid {holder})") from error
    except OSError as error:
        os.close(lock)
        raise StartupError(f"{path}: can't be written: {error.strerror}") from error
    return lock


def _refuse_other_files(path: Path) -> None:
    with os_errors_as(StartupError, f"{path}: can't be read"):
        found = sorted(name for name in os.listdir(path) if name != LOCK_NAME)
    if found:
        raise StartupError(
            f"{path}: holds {found[0]} already, nothing is restored here: choose another "
            "directory; this one was not changed"
        )


def _fill(
    path: Path,
    node_id: NodeId,
    peer_uuid: str,
    cluster_id: str,
    meta: SnapshotMeta,
    content: Iterable[bytes],
    entries: Sequence[Entry],
    hard_state: HardState,
) -> None:
    """Writes the files of `DataDirectory.restore`."""
    snapshots = _open_snapshots(path)
    writer = snapshots.create(meta)
    for data in content:
        writer.write(data)
    writer.commit()

    def rows(connection: sqlite3.Connection) -> None:
        write_meta(connection, "peer_uuid", peer_uuid)
        write_meta(connection, "cluster_id", cluster_id)
        write_base(connection, EntryId(meta.term, meta.index))
        write_entries(connection, entries, 1)
        write_hard_state(connection, hard_state, 1)

    database = Database(path / DATABASE_NAME)
    try:
        _create(database, node_id, rows)
        mark = Mark(path / MARK_NAME)
        try:
            restored = SqliteLog(database, mark, snapshots).load()
            invariant(restored.snapshot == meta, "the restored snapshot does not count")
            mark.write(1)
        finally:
            mark.close(sync=True)
        database.close()
    except BaseException:
        database.abandon()
        raise
    fsync_directory(path)


def _create(
    database: Database,
    node_id: NodeId,
    more: Callable[[sqlite3.Connection], None] = lambda connection: None,
) -> None:
    """Writes schema and first rows in one transaction: a crash leaves all or nothing."""
    state = HardState()
    crc = hard_state_crc(state.term, state.voted_for, state.commit_index, 0)
    with database.transaction("creating the data directory") as connection:
        connection.execute(f"PRAGMA application_id={APPLICATION_ID}")
        for statement in _SCHEMA:
            connection.execute(statement)
        connection.execute(
            "INSERT INTO hard_state VALUES (1,?,?,?,0,?)",
            (state.term, state.voted_for, state.commit_index, crc),
        )
        connection.execute("INSERT INTO base VALUES (1,0,0,?)", (base_crc(0, 0),))
        write_meta(connection, "format", str(FORMAT))
        write_meta(connection, "node_id", node_id)
        write_meta(connection, "peer_uuid", str(uuid.uuid4()))
        write_meta(connection, "boot", "0")
        more(connection)


def read_identity(database: Database, path: Path) -> Identity:
    """Reads and checks the meta rows; first the format, as another one may have other rows."""
    meta: dict[str, str] = {}
    try:
        for key, value, crc in database.connection.execute("SELECT key, value, crc FROM meta"):
            if (
                not isinstance(key, str)
                or not isinstance(value, str)
                or crc != meta_crc(key, value)
            ):
                raise damaged(str(database.path), "a meta row fails its check")
            meta[key] = value
    except sqlite3.Error as error:
        raise translate(error, database.path, "reading the meta rows") from error
    if "format" in meta and meta["format"] != str(FORMAT):
        raise StartupError(
            f"{path}: has data format {meta['format']}, this version reads {FORMAT} only"
        )
    missing = [key for key in ("format", "node_id", "peer_uuid", "boot") if key not in meta]
    if missing:
        raise damaged(str(database.path), f"the meta row {missing[0]} is missing")
    numbers = [int(meta.get(key, 0)) for key in ("boot", "noted_boot", "led_term")]
    return Identity(NodeId(meta["node_id"]), meta["peer_uuid"], meta.get("cluster_id"), *numbers)

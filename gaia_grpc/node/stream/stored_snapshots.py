"""Snapshots of a cell beside its stream, where every replica finds the newest one."""

import fcntl
import os
import shutil
import tempfile
import uuid
from collections.abc import Callable
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path

from gaia_grpc.common.disk_thread import DiskThread
from gaia_grpc.config import PeerConfig, StorageConfig
from gaia_grpc.errors import (
    NotFoundError,
    StartupError,
    StorageDamagedError,
    StorageError,
    UnavailableError,
)
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.stream.api import LogStream
from gaia_grpc.raft.types import SnapshotMeta
from gaia_grpc.storage.backup_file import read_backup, write_backup
from gaia_grpc.storage.snapshots import FileSnapshotStore, complete_name
from gaia_grpc.storage.spare_files import SpareFiles

_LOADING = "making-loaded.tmp"
_TEMPORARY = "gaia-stream-"
"""Begins the name of a temporary folder, which its peer has locked as long as it lives."""
_RANDOM_PART = "[0-9a-f]" * 32
"""Ends that name. People choose names that begin alike, also for the data of a running peer."""


class SnapshotFolder:
    """A folder for the files on their way. Nothing in it is needed after a restart."""

    def __init__(self, config: PeerConfig) -> None:
        """Raises `StartupError`."""
        self._lock = ExitStack()
        try:
            _remove_leftovers()
            if config.data_dir:
                self.path = Path(config.data_dir) / "stream"
                shutil.rmtree(self.path, ignore_errors=True)
                self.path.mkdir(mode=0o700, parents=True)
            else:
                # Locked before it gets its name, or a peer that starts now would delete it.
                made = Path(tempfile.mkdtemp(prefix="gaia-"))
                _lock_folder(made, self._lock)
                self.path = made.rename(made.with_name(_TEMPORARY + uuid.uuid4().hex))
            self.store = FileSnapshotStore(SpareFiles(self.path))
        except OSError as error:
            place = config.data_dir or tempfile.gettempdir()
            raise StartupError(f"{place}: can't be written: {error.strerror}") from error

    def keep(self, index: int, path: Path) -> bool:
        """Makes the snapshot at `index` a backup outside the folder; returns whether it could."""
        newest = self.store.latest()
        if newest is None or newest.meta.index != index:
            return False
        try:
            write_backup(path, newest.meta, read_backup(self.path / complete_name(newest.meta)))
        except StorageError:
            return False
        return True

    def remove(self) -> None:
        """Deletes the folder."""
        shutil.rmtree(self.path, ignore_errors=True)
        self._lock.close()


def _lock_folder(path: Path, until: ExitStack) -> None:
    """Raises `OSError`, also if somebody else has the lock."""
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC)
    until.callback(os.close, descriptor)
    fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)


def _remove_leftovers() -> None:
    """Deletes the temporary folders of killed peers. Each holds a whole snapshot."""
    with suppress(OSError):  # a peer with a data directory needs no temporary one
        for path in Path(tempfile.gettempdir()).glob(_TEMPORARY + _RANDOM_PART):
            with suppress(OSError), ExitStack() as lock:
                _lock_folder(path, lock)
                shutil.rmtree(path)


class StreamStart:
    """The `LogStart` of a stream: it keeps each snapshot, then deletes the entries before it."""

    def __init__(
        self,
        stream: LogStream,
        folder: SnapshotFolder,
        disk: DiskThread,
        config: StorageConfig,
        damage: Callable[[], str],
    ) -> None:
        """`damage` returns why the stream can't be trusted. It gets no snapshot then."""
        self.erase_through_index = 0
        """No entry up to this one stays once a snapshot covers it; see `erasure.py`."""
        self._disk = disk
        self._damage = damage
        self._stream = stream
        self._folder = folder
        self._config = config

    async def shorten(
        self, snapshot: SnapshotSummary, meta: SnapshotMeta, deletion_index: int
    ) -> int:
        """See `LogStart.shorten`. Some entries stay for replicas that lag."""
        await self._disk.run(partial(self._folder.store.drop_older, meta))
        if damage := self._damage():
            raise UnavailableError(damage)
        await self._stream.store_snapshot(snapshot, self._folder.path / complete_name(meta))
        kept = meta.index - self._config.snapshot_keep_entries
        first_index = 1 + max(kept, deletion_index, min(self.erase_through_index, meta.index))
        await self._stream.delete_before(first_index)
        return first_index

    def clean(self, deletion_index: int) -> None:
        """Leaves that to `Erasure`, which notices each deletion in the state."""


async def load_newest(
    stream: LogStream, folder: SnapshotFolder, disk: DiskThread, at_least: int
) -> SnapshotMeta:
    """Fetches the newest snapshot of the cell into the folder.

    Raises `StorageDamagedError` if there is none at or after `at_least`, or if it is damaged.
    """
    while True:
        newest = await stream.newest_snapshot()
        if newest is None or newest.index < at_least:
            raise StorageDamagedError(
                f"the stream begins after entry {at_least}, and no snapshot holds what came "
                "before: restore a backup into a new stream"
            )
        try:
            await stream.load_snapshot(newest, folder.path / _LOADING)
        except NotFoundError:
            continue  # a newer one has replaced it
        info = await disk.run(partial(folder.store.add, _LOADING))
        return info.meta

"""Snapshot files on their way between peers, at both ends."""

import hashlib
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial

import structlog

from gaia_grpc.common.disk_thread import DiskThread
from gaia_grpc.errors import (
    NotFoundError,
    StorageDamagedError,
    StorageFailedError,
    StorageFullError,
    UnavailableError,
)
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.loop.engine import Engine
from gaia_grpc.node.snapshots.taking import Snapshots
from gaia_grpc.raft.messages import Envelope, SnapshotRequest
from gaia_grpc.raft.types import NodeId, SnapshotMeta, Term
from gaia_grpc.storage.api import IncomingSnapshot, SnapshotReader, SnapshotStore

STALE_TERM = "STALE_TERM"

log = structlog.get_logger("gaia.node")


class OutgoingFile:
    """`OutgoingSnapshot` from a file of this peer's store."""

    def __init__(
        self, reader: SnapshotReader, disk: DiskThread, on_damaged: Callable[[], None]
    ) -> None:
        """`on_damaged` is called if the content no longer fits its digest."""
        self._reader = reader
        self._disk = disk
        self._on_damaged = on_damaged

    @property
    def meta(self) -> SnapshotMeta:
        return self._reader.info.meta

    @property
    def size_bytes(self) -> int:
        return self._reader.info.size_bytes

    @property
    def sha256(self) -> bytes:
        return self._reader.info.sha256

    async def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        try:
            return await self._disk.run(partial(self._reader.read, offset_bytes, size_bytes))
        except StorageDamagedError as error:
            log.error("snapshot_damaged", message=error.message)
            self._on_damaged()
            raise

    async def close(self) -> None:
        with suppress(UnavailableError):  # the peer has stopped, and closed its files
            await self._disk.run(self._reader.close)


class SnapshotContent:
    """`SnapshotStream`: a file for a caller outside the cluster, checked again as a whole."""

    def __init__(self, file: OutgoingFile, state_hash: bytes, chunk_size_bytes: int) -> None:
        meta = file.meta
        self.summary = SnapshotSummary(
            meta.index, meta.term, file.size_bytes, file.sha256, state_hash
        )
        self._file = file
        self._chunk_size_bytes = chunk_size_bytes

    async def __aiter__(self) -> AsyncIterator[bytes]:
        """Yields the content in order; raises `StorageDamagedError` at the end if it is wrong."""
        digest = hashlib.sha256()
        offset = 0
        while chunk := await self._file.read(offset, self._chunk_size_bytes):
            offset += len(chunk)
            digest.update(chunk)
            yield chunk
        if offset != self._file.size_bytes or digest.digest() != self._file.sha256:
            raise StorageDamagedError(f"snapshot {self.summary.index} was read with another digest")

    async def close(self) -> None:
        await self._file.close()


class SpaceWatch:
    """Reports the disk as full for as long as the leader's snapshot does not fit."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._failed_at_bytes = 0
        self._last_index = 0
        """The end of the log when the snapshot did not fit."""

    @contextmanager
    def writing(self, end_bytes: int) -> Iterator[None]:
        """Watches a write up to this offset of the snapshot.

        Under a quota each attempt begins well, so only one that gets further shows new space.
        """
        engine = self._engine
        try:
            yield
        except StorageFullError as error:
            if not engine.disk.snapshot_does_not_fit:
                log.warning("snapshot_does_not_fit", message=error.message)
            self._failed_at_bytes, self._last_index = end_bytes, engine.core.last_index
            engine.set_snapshot_fits(False)
            raise
        if end_bytes > self._failed_at_bytes:
            engine.set_snapshot_fits(True)

    def on_tick(self) -> None:
        """Ends the report once the log grows, as when another leader still has the entries."""
        engine = self._engine
        if engine.disk.snapshot_does_not_fit and engine.core.last_index != self._last_index:
            engine.set_snapshot_fits(True)


class IncomingFile:
    """`SnapshotSink` into this peer's store."""

    def __init__(
        self,
        engine: Engine,
        disk: DiskThread,
        space: SpaceWatch,
        incoming: IncomingSnapshot,
        from_node: NodeId,
        term: Term,
        meta: SnapshotMeta,
    ) -> None:
        self._engine = engine
        self._disk = disk
        self._space = space
        self._incoming = incoming
        self._from_node = from_node
        self._term = term
        self._meta = meta

    @property
    def stored_size_bytes(self) -> int:
        return self._incoming.stored_size_bytes

    async def append(self, data: bytes) -> None:
        """See `SnapshotSink.append`; raises `UnavailableError` if the leader has changed."""
        check_leader(self._engine, self._from_node, self._term)
        try:
            with self._space.writing(self.stored_size_bytes + len(data)):
                await self._disk.run(partial(self._incoming.append, data))
        except StorageFailedError as error:
            self._engine.fail(error)
            raise

    async def finish(self) -> None:
        try:
            with self._space.writing(self.stored_size_bytes):
                await self._disk.run(self._incoming.finish)
        except StorageFailedError as error:
            self._engine.fail(error)
            raise
        log.info("snapshot_received", index=self._meta.index, leader=self._from_node)
        core = self._engine.core
        self._engine.on_message(
            Envelope(self._from_node, core.node_id, self._term, SnapshotRequest(self._meta))
        )

    async def close(self) -> None:
        with suppress(UnavailableError):  # the peer has stopped, and closed its files
            await self._disk.run(self._incoming.close)


async def open_newest(
    store: SnapshotStore, disk: DiskThread, on_damaged: Callable[[], None], at_least: int = 0
) -> OutgoingFile | None:
    """Returns the newest complete snapshot; None if there is none at or after that index.

    `on_damaged` is called if it can't be read.
    """
    info = store.latest()
    if info is None or info.meta.index < at_least:
        return None
    try:
        reader = await disk.run(partial(store.open, info.meta))
    except NotFoundError, StorageFullError:
        # A newer one has just replaced it, or no file can be opened now: the core asks again.
        return None
    except StorageDamagedError as error:
        log.error("snapshot_damaged", message=error.message)
        on_damaged()
        return None
    return OutgoingFile(reader, disk, on_damaged)


async def read_newest(
    store: SnapshotStore, disk: DiskThread, snapshots: Snapshots, chunk_size_bytes: int
) -> SnapshotContent:
    """See `SnapshotSource.read_snapshot`."""
    file = await open_newest(store, disk, snapshots.renew)
    if file is None:
        raise NotFoundError("this peer has no snapshot yet")
    latest = snapshots.latest
    state_hash = b""
    if latest is not None and latest.index == file.meta.index:
        state_hash = latest.state_hash
    return SnapshotContent(file, state_hash, chunk_size_bytes)


class SnapshotTransfer:
    """Opens files for both ends; all methods are called on the loop."""

    def __init__(
        self,
        engine: Engine,
        store: SnapshotStore,
        disk: DiskThread,
        on_damaged: Callable[[], None],
    ) -> None:
        """`on_damaged` is called if this peer's newest snapshot can't be read."""
        self._on_damaged = on_damaged
        self._engine = engine
        self._store = store
        self._disk = disk
        self._space = SpaceWatch(engine)

    def on_tick(self) -> None:
        self._space.on_tick()

    async def open(self, at_least: int = 0) -> OutgoingFile | None:
        """Returns the newest complete snapshot; None if there is none at or after that index."""
        return await open_newest(self._store, self._disk, self._on_damaged, at_least)

    async def receive(
        self, from_node: NodeId, term: Term, meta: SnapshotMeta, size_bytes: int, sha256: bytes
    ) -> IncomingFile:
        """Begins or resumes a transfer; raises `UnavailableError` if it is not wanted."""
        check_leader(self._engine, from_node, term)
        if meta.index <= self._engine.core.commit_index:
            raise UnavailableError(f"the log is committed up to {self._engine.core.commit_index}")
        if self._engine.core.is_installing:
            # The new file would replace the one that waits to be installed.
            raise UnavailableError("another snapshot is being installed", retry_after_ms=100)
        with self._space.writing(0):
            incoming = await self._disk.run(partial(self._store.incoming, meta, size_bytes, sha256))
        return IncomingFile(self._engine, self._disk, self._space, incoming, from_node, term, meta)


def check_leader(engine: Engine, from_node: NodeId, term: Term) -> None:
    """Raises `UnavailableError` unless the sender leads the current term."""
    core = engine.core
    if engine.stopped:
        raise UnavailableError("the peer is stopping")
    if term < core.term:
        raise UnavailableError(f"term {term} is over, this is term {core.term}", reason=STALE_TERM)
    if term > core.term or core.leader_id != from_node:
        raise UnavailableError(f"{from_node} is not known here as the leader of term {term}")

"""Checks backups and creates new clusters from them, even after the loss of a majority.

A backup is accepted only if all of it fits together. Every byte passes its checks. The decoded
state encodes to the same bytes again, and has the chain hash that the backup names. A restored
cluster has a new id, so that no peer, cursor or forgotten process of the old one can take it for
its own. Its first entry names its origin.
"""

import asyncio
import hashlib
import secrets
import tempfile
import uuid
from collections.abc import Iterable, Iterator
from contextlib import closing
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from itertools import tee
from pathlib import Path

import structlog
from gaia.command.v1 import command_pb2

from gaia_grpc.common.previous_python import previous_python
from gaia_grpc.config.loading import given_options, load_stream_config
from gaia_grpc.errors import ConfigError, GaiaError, StartupError, StorageDamagedError
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.clock import SystemClock
from gaia_grpc.node.members.membership import encode_configuration
from gaia_grpc.node.snapshots.contents import Contents, Principal, count_contents, first_header
from gaia_grpc.node.stream.opening import make_stream
from gaia_grpc.node.stream.patience import insist
from gaia_grpc.node.stream.replica import TERM
from gaia_grpc.raft.types import Entry, EntryKind, HardState, Index, NodeId, SnapshotMeta, Term
from gaia_grpc.state.base.commands import stamp
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.restore import SnapshotDecoder
from gaia_grpc.storage.api import SnapshotStore
from gaia_grpc.storage.backup_file import (
    check_backup,
    read_backup,
    read_label,
    read_meta,
    replace_backup,
    write_backup,
)
from gaia_grpc.storage.directory import DataDirectory
from gaia_grpc.storage.sealed_archive import read_archive, write_archive
from gaia_grpc.storage.stopped import StoppedDirectory, read_stopped
from gaia_grpc.transport.api import Member
lazy from gaia_grpc.tls import folder as tls_folder  # open clusters need no cryptography

__all__ = [
    "CellTarget", "Contents", "Principal", "Recovered", "back_up_directory", "find_cluster_id",
    "find_position", "is_encrypted", "load_snapshot", "read_archive", "read_contents", "read_meta",
    "restore_directory", "restore_stream", "save_backup", "seal_backup", "verify_backup",
    "write_archive",
]  # fmt: skip

_CHUNK_BYTES = 256 << 10
MAX_WALL_MS = 8_000_000_000_000
"""The year 2223. Numbers stay below 2**53, which JavaScript and the task queue can hold."""
MAX_AGE_MS = 10 * 365 * 86_400_000
RANGE = 1 << 32
"""More numbers than a cluster gives out between two restores."""

log = structlog.get_logger("gaia.recovery")


@dataclass(frozen=True, slots=True)
class Recovered:
    """Description of a backup. After a restore, `cluster_id` is that of the new cluster."""

    cluster_id: str
    source_cluster_id: str
    index: int
    term: int
    size_bytes: int
    sha256: bytes
    state_hash: bytes
    contents: Contents
    secure: bool = False
    """Whether the cluster has principals, so that its peers need certificates."""
    held_indexes: tuple[int, ...] = ()
    """The entries of the skips of log time that are on probation."""
    former_cluster_ids: tuple[str, ...] = ()
    """The clusters from whose backups it was restored."""


def save_backup(
    path: Path,
    index: int,
    term: int,
    sha256: bytes,
    content: Iterable[bytes],
    passphrase: bytes = b"",
) -> Recovered:
    """Stores a downloaded snapshot as a backup, and verifies the file. A passphrase seals it."""
    meta = SnapshotMeta(Index(index), Term(term), b"")
    return _write(path, meta, content, sha256, passphrase)


def _write(
    path: Path, meta: SnapshotMeta, content: Iterable[bytes], sha256: bytes, passphrase: bytes
) -> Recovered:
    chunks, ahead = tee(content)
    label = _label(ahead, meta)
    del ahead  # or `tee` would keep all chunks for it
    write_backup(path, meta, chunks, sha256=sha256, passphrase=passphrase, label=label)
    return verify_backup(path, passphrase)


def _label(content: Iterable[bytes], meta: SnapshotMeta) -> bytes:
    return f"{first_header(content).cluster_id} {meta.term} {meta.index}".encode()


def is_encrypted(path: Path) -> bool:
    """Raises `GaiaError` if the start of the file is unreadable."""
    return read_label(path) is not None


def seal_backup(path: Path, passphrase: bytes) -> None:
    """Encrypts a clear backup in its place. After a `GaiaError` it is as it was."""
    meta = check_backup(path).meta
    with closing(read_backup(path)) as content:
        label = _label(content, meta)
    replace_backup(path, meta, read_backup(path), passphrase, label)


def find_cluster_id(path: Path, passphrase: bytes = b"") -> str | None:
    """Returns the id of a backup's cluster from the start of the file; None if it does not tell.

    Only a sealed backup without a label needs its passphrase.
    """
    try:
        label = read_label(path)
        if label:
            return label.partition(b" ")[0].decode(errors="replace")
        with closing(read_backup(path, b"" if label is None else passphrase)) as content:
            return first_header(content).cluster_id or None
    except GaiaError, OSError:
        return None


def find_former_ids(path: Path, passphrase: bytes = b"") -> tuple[str, ...]:
    """Returns the clusters from which that of a backup was restored, if the file tells."""
    try:
        with closing(read_backup(path, passphrase if is_encrypted(path) else b"")) as content:
            return tuple(first_header(content).former_cluster_ids)
    except GaiaError, OSError:
        return ()


def find_position(path: Path, passphrase: bytes = b"") -> tuple[int, int] | None:
    """Returns term and index of a backup's last entry; None if the file does not tell.

    Only a sealed backup whose label lacks them needs its passphrase.
    """
    try:
        label = read_label(path)
        if label and b" " in label:
            term, index = label.split()[1:3]
            return int(term), int(index)
        meta = read_meta(path, b"" if label is None else passphrase)
    except GaiaError, OSError, ValueError:
        return None
    return meta.term, meta.index


def read_contents(path: Path, passphrase: bytes = b"") -> Contents | None:
    """Returns what a backup holds; None if it is sealed and there is no passphrase.

    It is much cheaper than `verify_backup`, and finds only damaged bytes. Raises `GaiaError`.
    """
    if read_label(path) is None:
        return count_contents(read_backup(path))
    return count_contents(read_backup(path, passphrase)) if passphrase else None


def verify_backup(path: Path, passphrase: bytes = b"") -> Recovered:
    """Raises the errors of `check_backup` unless the backup is complete and correct."""
    return _verify(path, passphrase)[0]


def _verify(path: Path, passphrase: bytes) -> tuple[Recovered, StateMachine]:
    info = check_backup(path, passphrase)
    machine = _decode(read_backup(path, passphrase))
    if machine.applied_index != info.meta.index:
        raise StorageDamagedError(
            f"{path}: its state is that of entry {machine.applied_index}, not {info.meta.index}"
        )
    digest = hashlib.sha256()
    for data in machine.encode():
        digest.update(data)
    if digest.digest() != info.sha256:
        raise StorageDamagedError(f"{path}: its state does not encode to the same bytes again")
    found = Recovered(
        cluster_id=machine.cluster_id,
        source_cluster_id=machine.cluster_id,
        index=info.meta.index,
        term=info.meta.term,
        size_bytes=info.size_bytes,
        sha256=info.sha256,
        state_hash=_state_hash(machine),
        contents=count_contents(read_backup(path, passphrase)),
        secure=machine.secure,
        held_indexes=tuple(gap.entry for gap in machine.calendar.gaps if not gap.lasting),
        former_cluster_ids=machine.former_cluster_ids,
    )
    return found, machine


def back_up_directory(data_dir: Path, path: Path, passphrase: bytes = b"") -> Recovered:
    """Writes a backup from the directory of a stopped peer. A passphrase seals it.

    It contains the peer's whole log, even entries that the peer did not know to be committed. Some
    of them may have been acknowledged, because a majority that is lost now had them. If several
    directories are left, use the one whose log ends last, by (term, index). It has all entries that
    any of them knows to be acknowledged.
    """
    with read_stopped(data_dir) as stopped:
        machine, snapshot = load_snapshot(stopped), stopped.restored.snapshot
        term = Term(0) if snapshot is None else snapshot.term
        for entry in stopped.restored.entries:
            if entry.index > machine.applied_index:
                machine.apply(entry.index, int(entry.kind), entry.data)
                term = entry.term
    if not machine.cluster_id:
        raise StorageDamagedError(f"{data_dir}: holds no cluster's state")
    meta = SnapshotMeta(Index(machine.applied_index), term, b"")
    return _write(path, meta, machine.encode(), b"", passphrase)


def load_snapshot(stopped: StoppedDirectory) -> StateMachine:
    """Returns the state from which the log of a stopped peer goes on."""
    snapshot = stopped.restored.snapshot
    if snapshot is None:
        return StateMachine(previous_python())
    return _decode(_read_snapshot(stopped.snapshots, snapshot))


def restore_directory(
    path: Path,
    data_dir: Path,
    node_id: str,
    peer_address: str,
    tls: Path | None = None,
    passphrase: bytes = b"",
) -> Recovered:
    """Creates the data directory of a new cluster's only member, with the state of the backup.

    A secure cluster gets a new CA, or the one in the folder `tls` of a peer of the old cluster.
    Raises `StartupError` if the directory holds data, and the errors of `verify_backup`. Then
    nothing is left behind.
    """
    found, machine = _verify(path, passphrase)
    cluster_id, peer_uuid = uuid.uuid4().hex, str(uuid.uuid4())
    member = Member(NodeId(node_id), peer_uuid, peer_address, "")
    meta = SnapshotMeta(
        Index(found.index), Term(found.term), encode_configuration(cluster_id, [member])
    )
    data = _first_command(found, machine, cluster_id)
    first = Entry(meta.term, Index(found.index + 1), EntryKind.COMMAND, data)
    DataDirectory.restore(
        data_dir,
        NodeId(node_id),
        peer_uuid=peer_uuid,
        cluster_id=cluster_id,
        meta=meta,
        content=read_backup(path, passphrase),
        entries=(first,),
        hard_state=HardState(term=meta.term, commit_index=first.index),
    )
    if machine.secure:
        _certify(data_dir, tls)
    return _describe_restored(found, machine, data)


@dataclass(frozen=True, slots=True)
class CellTarget:
    """The cell on an external stream that a backup becomes; see the options of `gaia restore`."""

    engine: str
    cell: str
    credentials: str = ""
    force: bool = False


async def restore_stream(
    path: Path,
    target: CellTarget,
    data_dir: Path | None = None,
    tls: Path | None = None,
    passphrase: bytes = b"",
) -> Recovered:
    """Gives a cell a new stream with the state of the backup, and closes its old one.

    The CA of a secure cluster goes to `data_dir`, unless that has one. Raises `ConfigError`,
    `UnavailableError`, and the errors of `verify_backup`.
    """
    config = load_stream_config()
    found, machine = _verify(path, passphrase)
    secure = found.secure and not given_options({}).get("insecure")
    stream = make_stream(target.engine, target.cell, target.credentials, config, secure=secure)
    if found.secure and data_dir is None:
        raise ConfigError(f"{path} is of a secure cluster: add --data-dir DIR for its certificates")
    data = _first_command(found, machine, uuid.uuid4().hex)
    summary = SnapshotSummary(found.index, TERM, found.size_bytes, found.sha256, found.state_hash)
    try:
        if await insist(config, stream.exists) and not target.force:
            raise ConfigError(f"cell {target.cell} exists; --force replaces all its data")
        if found.secure and data_dir is not None and not (data_dir / "tls").is_dir():
            _certify(data_dir, tls)
        with tempfile.TemporaryDirectory(prefix="gaia-") as folder:
            file = Path(folder) / "snapshot"
            meta = SnapshotMeta(Index(found.index), TERM, b"")
            await asyncio.to_thread(write_backup, file, meta, read_backup(path, passphrase))
            await stream.replace(summary, file, data)
    finally:
        await stream.close()
    return _describe_restored(found, machine, data)


def _first_command(found: Recovered, machine: StateMachine, cluster_id: str) -> bytes:
    """Returns the command that makes a new cluster of the backup's state."""
    wall_ms = SystemClock().wall_ms()
    renewal = command_pb2.Renewal(
        number_floor=_number_floor(machine, wall_ms),
        behind_ms=max(min(machine.wall_ms, wall_ms) - machine.elapsed_ms, 0),
    )
    command = command_pb2.Command(
        restore_cluster=command_pb2.RestoreCluster(
            cluster_id=cluster_id,
            source_cluster_id=found.source_cluster_id,
            source_index=found.index,
            renewal=renewal,
        )
    )
    return stamp(command.SerializeToString(deterministic=True), machine.stamp_ms, wall_ms)


def _number_floor(machine: StateMachine, wall_ms: int) -> int:
    """Returns where the numbers of the new cluster begin: at the microseconds since 1970.

    No cluster gives out a million in a second, so they are higher than all of the lost cluster, and
    than all of an earlier restore.
    """
    age_ms = wall_ms - machine.wall_ms
    floor = min(max(wall_ms, machine.wall_ms), MAX_WALL_MS) * 1000
    if machine.calendar.number_floor:
        # A wrong clock at an earlier restore may have put that one's numbers into the future.
        lost = 1000 * min(max(age_ms, 0), MAX_AGE_MS)
        floor = max(floor, machine.calendar.number_floor + RANGE + lost)
    if age_ms < 0:
        # One of the two clocks is wrong, so each restore of this backup would get the same floor.
        log.warning("clock_is_before_the_backup", seconds=-age_ms // 1000)
        floor += secrets.randbelow(RANGE)
    return floor


def _describe_restored(found: Recovered, machine: StateMachine, first: bytes) -> Recovered:
    machine.apply(found.index + 1, int(EntryKind.COMMAND), first)
    return replace(
        found,
        cluster_id=machine.cluster_id,
        index=machine.applied_index,
        state_hash=_state_hash(machine),
    )


def _certify(data_dir: Path, source: Path | None) -> None:
    try:
        data_dir.mkdir(mode=0o700, parents=True, exist_ok=True)
        if source is None:
            tls_folder.create(data_dir / tls_folder.NAME, datetime.now(UTC))
        else:
            tls_folder.copy_ca(source, data_dir / tls_folder.NAME)
    except OSError as error:
        raise StartupError(f"{data_dir / tls_folder.NAME}: can't be written: {error}") from error


def _decode(content: Iterable[bytes]) -> StateMachine:
    decoder = SnapshotDecoder(previous_python())
    for data in content:
        decoder.feed(data)
    return decoder.finish()


def _read_snapshot(store: SnapshotStore, meta: SnapshotMeta) -> Iterator[bytes]:
    with closing(store.open(meta)) as reader:
        offset = 0
        while data := reader.read(offset, _CHUNK_BYTES):
            yield data
            offset += len(data)


def _state_hash(machine: StateMachine) -> bytes:
    known = machine.state_hash()
    return b"" if known is None else known[1]

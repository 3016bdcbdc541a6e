"""Backups: one snapshot in a file anywhere, in the layout of `snapshot_file`.

With a passphrase, the whole of it is the content of a `sealed_file`.
"""

import hashlib
import os
from collections.abc import Generator, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

from gaia_grpc.errors import ConfigError, NotFoundError, StorageDamagedError
from gaia_grpc.raft.types import SnapshotMeta
from gaia_grpc.storage.api import SnapshotInfo
from gaia_grpc.storage.files import ReadableFile, SystemFiles, WritableFile, translate_os_error
from gaia_grpc.storage.sealed_file import SealedFile, SealingFile, is_sealed, read_head
from gaia_grpc.storage.snapshot_file import (
    BLOCK_BYTES,
    BlockWriter,
    check_file,
    layout_for,
    pack_header,
    read_block,
    read_header,
)


def write_backup(
    path: Path,
    meta: SnapshotMeta,
    chunks: Iterable[bytes],
    *,
    sha256: bytes = b"",
    passphrase: bytes = b"",
    label: bytes = b"",
) -> SnapshotInfo:
    """Writes a backup; `path` is either complete or does not exist. `label` is for a sealed one.

    Raises `StorageDamagedError` if the content does not fit `sha256` (if given), `StorageFullError`
    and `StorageFailedError`. An older file at `path` stays then.
    """
    files = SystemFiles(path.parent)
    name = f".{path.name}.{os.getpid()}.part"
    try:
        file: WritableFile = files.create(name)
        try:
            if passphrase:
                file = SealingFile(file, passphrase, label)
            blocks = BlockWriter(file, layout_for(meta, BLOCK_BYTES), hashlib.sha256(), 0)
            for data in chunks:
                blocks.append(data)
            if sha256 and blocks.sha256 != sha256:
                raise StorageDamagedError(f"{path}: what arrived is not what the peer has")
            blocks.flush()
            info = SnapshotInfo(meta, blocks.size_bytes, blocks.sha256)
            file.write(0, pack_header(info, BLOCK_BYTES))
            file.sync()
        finally:
            file.close()
        files.rename(name, path.name)
        files.sync_names()
    except OSError as error:
        raise translate_os_error(error, str(path), "writing the backup") from error
    finally:
        (path.parent / name).unlink(missing_ok=True)
    return info


def replace_backup(
    path: Path, meta: SnapshotMeta, chunks: Iterable[bytes], passphrase: bytes, label: bytes = b""
) -> None:
    """Writes a sealed backup that takes the place of `path` only after it was read again.

    Raises like `write_backup` and `check_backup`.
    """
    draft = path.with_name(f".{path.name}.{os.getpid()}.new")
    try:
        write_backup(draft, meta, chunks, passphrase=passphrase, label=label)
        check_backup(draft, passphrase)
        draft.replace(path)
        SystemFiles(path.parent).sync_names()
    except OSError as error:
        raise translate_os_error(error, str(path), "writing the backup") from error
    finally:
        draft.unlink(missing_ok=True)


def read_meta(path: Path, passphrase: bytes = b"") -> SnapshotMeta:
    """Reads only the header; raises like `check_backup`."""
    with closing(_open(path, passphrase)) as file:
        return read_header(file, str(path))[0].meta


def check_backup(path: Path, passphrase: bytes = b"") -> SnapshotInfo:
    """Reads and checks a whole backup.

    Raises `NotFoundError` or `StorageDamagedError`. Raises `ConfigError` if only a sealed or only
    an unsealed backup fits the passphrase, and `StorageError` if it is another one.
    """
    with closing(_open(path, passphrase)) as file:
        return check_file(file, str(path))


def read_backup(path: Path, passphrase: bytes = b"") -> Generator[bytes]:
    """Yields the content in blocks, each checked; raises like `check_backup`."""
    with closing(_open(path, passphrase)) as file:
        info, layout = read_header(file, str(path))
        left, number = info.size_bytes, 0
        while left > 0:
            data = read_block(file, layout, number, min(left, layout.block_bytes), str(path))
            yield data
            left -= len(data)
            number += 1


def read_label(path: Path) -> bytes | None:
    """Returns the label of a sealed backup, which may be empty; None if it is not sealed."""
    with _opening(path) as file, closing(file):
        return read_head(file, str(path)).label if is_sealed(file) else None


def _open(path: Path, passphrase: bytes) -> ReadableFile:
    with _opening(path) as file:
        sealed = is_sealed(file)
        if sealed and not passphrase:
            raise ConfigError(
                f"{path} is encrypted: add --passphrase-file with the file of its passphrase"
            )
        if passphrase and not sealed:
            raise ConfigError(f"{path} is not encrypted: leave out --passphrase-file")
        return SealedFile(file, passphrase, str(path)) if sealed else file


@contextmanager
def _opening(path: Path) -> Iterator[ReadableFile]:
    """Yields the open file, and closes it only after an error."""
    try:
        with ExitStack() as undo:
            file = SystemFiles(path.parent).open(path.name)
            undo.callback(file.close)
            yield file
            undo.pop_all()
    except FileNotFoundError as error:
        raise NotFoundError(f"{path}: no such file") from error
    except OSError as error:
        raise translate_os_error(error, str(path), "opening the backup") from error

"""The few file operations that snapshots need, in one directory, and the meaning of their errors.

`SystemFiles` is used in production. Tests have `MemoryFiles`, where a crash loses all unsynced
data. Both raise `OSError`, which `translate_os_error` maps.
"""

import errno
import os
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Protocol

from gaia_grpc.common.syncing import sync_file, sync_folder
from gaia_grpc.errors import StorageError, StorageFailedError, StorageFullError

_FULL = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)
NO_DESCRIPTOR = (errno.EMFILE, errno.ENFILE)


def is_full(error: OSError) -> bool:
    """Returns whether there is no space, or a quota or a file size limit is reached."""
    return error.errno in _FULL


def translate_os_error(error: OSError, where: str, doing: str) -> StorageError:
    """Maps what may work later to `StorageFullError`: a full disk, or no free file descriptor.

    All other errors are fatal.
    """
    if is_full(error):
        return StorageFullError(f"{where}: no space left while {doing}")
    if error.errno in NO_DESCRIPTOR:
        return StorageFullError(f"{where}: too many open files while {doing}; raise `ulimit -n`")
    return StorageFailedError(f"{where}: {doing} failed: {error.strerror or error}")


class ReadableFile(Protocol):
    """An open file; it stays readable after its name is gone."""

    @property
    def size_bytes(self) -> int: ...

    def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        """Returns up to `size_bytes`; fewer only at the end of the file."""
        ...

    def close(self) -> None:
        """Closes the file; idempotent."""
        ...


class WritableFile(Protocol):
    """An open file that is being written."""

    def write(self, offset_bytes: int, data: bytes) -> None:
        """Writes all data, or raises `OSError`; then any part of it may be there."""
        ...

    def sync(self) -> None:
        """Makes content and size durable, but not the name."""
        ...

    def close(self) -> None:
        """Closes the file; idempotent."""
        ...


class File(ReadableFile, WritableFile, Protocol):
    """An open file that is both."""

    def truncate(self, size_bytes: int) -> None:
        """Cuts the file."""
        ...


class Files(Protocol):
    """One flat directory."""

    @property
    def where(self) -> str:
        """Name of the directory for messages."""
        ...

    def names(self) -> list[str]:
        """Returns all names, sorted."""
        ...

    def free_bytes(self) -> int | None:
        """Returns the free space; None if the file system does not tell."""
        ...

    def create(self, name: str) -> File:
        """Creates an empty file; replaces one of that name."""
        ...

    def open(self, name: str, *, writable: bool = False) -> File:
        """Opens an existing file; raises `FileNotFoundError`."""
        ...

    def rename(self, old: str, new: str) -> None:
        """Replaces `new`; durable after `sync_names`."""
        ...

    def remove(self, name: str) -> None:
        """Removes a name, if it exists; durable after `sync_names`."""
        ...

    def sync_names(self) -> None:
        """Makes created, renamed and removed names durable."""
        ...


class SystemFile:
    """A `File` of the operating system."""

    def __init__(self, descriptor: int, release: Callable[[int], None] = os.close) -> None:
        """`release` closes the descriptor."""
        self._descriptor = descriptor
        self._release = release

    @property
    def size_bytes(self) -> int:
        return os.fstat(self._descriptor).st_size

    def read(self, offset_bytes: int, size_bytes: int) -> bytes:
        """Loops, since one call may return less."""
        parts = []
        while size_bytes > 0:
            part = os.pread(self._descriptor, size_bytes, offset_bytes)
            if not part:
                break
            parts.append(part)
            offset_bytes += len(part)
            size_bytes -= len(part)
        return parts[0] if len(parts) == 1 else b"".join(parts)

    def write(self, offset_bytes: int, data: bytes) -> None:
        """Loops: a nearly full disk takes a part and refuses the rest in the next call."""
        view = memoryview(data)
        while view:
            written = os.pwrite(self._descriptor, view, offset_bytes)
            offset_bytes += written
            view = view[written:]

    def truncate(self, size_bytes: int) -> None:
        os.ftruncate(self._descriptor, size_bytes)

    def sync(self) -> None:
        sync_file(self._descriptor)

    def __del__(self) -> None:
        # The caller that waited for the file may be gone before a thread has opened it.
        self.close()

    def close(self) -> None:
        descriptor, self._descriptor = self._descriptor, -1
        if descriptor >= 0:
            self._release(descriptor)


class SystemFiles:
    """`Files` in an existing directory of the system."""

    def __init__(self, path: Path) -> None:
        self._path = path

    @property
    def where(self) -> str:
        return str(self._path)

    def names(self) -> list[str]:
        return sorted(os.listdir(self._path))

    def free_bytes(self) -> int | None:
        try:
            usage = shutil.disk_usage(self._path)
        except OSError:
            return None
        return usage.free if usage.total else None

    def create(self, name: str) -> SystemFile:
        """Creates the file with mode 0600: a snapshot holds all data of the cluster."""
        return self._open(name, os.O_RDWR | os.O_CREAT | os.O_TRUNC)

    def open(self, name: str, *, writable: bool = False) -> SystemFile:
        return self._open(name, os.O_RDWR if writable else os.O_RDONLY)

    def _open(self, name: str, flags: int) -> SystemFile:
        return SystemFile(os.open(self._path / name, flags | os.O_CLOEXEC, 0o600))

    def rename(self, old: str, new: str) -> None:
        os.replace(self._path / old, self._path / new)

    def remove(self, name: str) -> None:
        (self._path / name).unlink(missing_ok=True)

    def sync_names(self) -> None:
        sync_folder(self._path)

"""Writes a file or a folder through to the disk, so that it survives a power cut."""

import errno
import os
import sys
from pathlib import Path
from typing import Final
lazy import fcntl

_NO_FULL_SYNC: Final = (errno.ENOTSUP, errno.EOPNOTSUPP, errno.ENOTTY, errno.EINVAL)
"""The errors of file systems that lack F_FULLFSYNC, such as SMB shares."""


def sync_file(descriptor: int, *, only_data: bool = False) -> None:
    """Raises `OSError`. With `only_data`, the file's times and rights may be lost."""
    if sys.platform == "darwin":
        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)  # `fsync` only reaches the drive's cache
        except OSError as error:
            # After a real failure, a second sync could report success for lost data.
            if error.errno not in _NO_FULL_SYNC:
                raise
            os.fsync(descriptor)
    elif only_data and hasattr(os, "fdatasync"):
        os.fdatasync(descriptor)
    else:
        os.fsync(descriptor)


def sync_folder(path: Path) -> None:
    """Makes the names of its files durable; raises `OSError`."""
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)

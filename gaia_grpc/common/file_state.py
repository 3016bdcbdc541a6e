"""Tells whether a file has changed."""

from pathlib import Path


def signature(path: Path) -> tuple[int, ...]:
    """Returns what changes when the file is written or replaced; nothing if it can't be read."""
    try:
        found = path.stat()
    except OSError:
        return ()
    return found.st_mtime_ns, found.st_size, found.st_ino

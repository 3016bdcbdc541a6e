"""Files that only their owner may read: keys and tokens."""

import os
from pathlib import Path
lazy import secrets

from gaia_grpc.common.syncing import sync_file, sync_folder

FILE_MODE = 0o600
FOLDER_MODE = 0o700


def make_private_folder(path: Path) -> None:
    """Creates the folder and its parents, or takes the rights of others away from it."""
    path.mkdir(mode=FOLDER_MODE, parents=True, exist_ok=True)
    narrow(path)


def write_private(path: Path, data: bytes) -> None:
    """Writes the file durably, all or nothing; raises `OSError`. An older file is replaced."""
    part = path.with_name(f".{path.name}.{secrets.token_hex(4)}.part")
    descriptor = os.open(part, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, FILE_MODE)
    try:
        with os.fdopen(descriptor, "wb") as file:
            file.write(data)
            file.flush()
            sync_file(file.fileno())
        part.replace(path)
    finally:
        part.unlink(missing_ok=True)
    sync_folder(path.parent)


def create_once(path: Path, data: bytes) -> None:
    """Writes a new file, all or nothing. Raises `FileExistsError` if another process was faster."""
    path.parent.mkdir(parents=True, exist_ok=True)
    draft = path.with_name(f".{path.name}.{secrets.token_hex(4)}")
    try:
        write_private(draft, data)
        os.link(draft, path)
    finally:
        draft.unlink(missing_ok=True)


def narrow(path: Path) -> bool:
    """Takes the rights of others away; returns whether they had any. Raises `OSError`."""
    mode = path.stat().st_mode & 0o777
    if mode & 0o077 == 0:
        return False
    path.chmod(mode & 0o700)
    return True

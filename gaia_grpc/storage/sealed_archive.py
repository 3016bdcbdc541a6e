"""Small files in one sealed file, which hides their names too: a tar archive in a backup."""

import io
import tarfile
from collections.abc import Mapping
from pathlib import Path, PurePosixPath

from gaia_grpc.errors import StorageDamagedError
from gaia_grpc.raft.types import Index, SnapshotMeta, Term
from gaia_grpc.storage.backup_file import read_backup, replace_backup

_NO_ENTRY = SnapshotMeta(Index(0), Term(0), b"")


def write_archive(
    path: Path, files: Mapping[PurePosixPath, bytes | None], passphrase: bytes
) -> None:
    """Writes the files; None is a folder. Raises like `replace_backup`."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in sorted(files.items()):
            member = tarfile.TarInfo(str(name))
            member.type = tarfile.DIRTYPE if content is None else tarfile.REGTYPE
            member.size = len(content or b"")
            archive.addfile(member, io.BytesIO(content or b""))
    replace_backup(path, _NO_ENTRY, [buffer.getvalue()], passphrase)


def read_archive(path: Path, passphrase: bytes) -> dict[PurePosixPath, bytes | None]:
    """Returns what `write_archive` was given. Raises like `check_backup`."""
    files = {}
    buffer = io.BytesIO(b"".join(read_backup(path, passphrase)))
    try:
        with tarfile.open(fileobj=buffer, mode="r:") as archive:
            for member in archive:
                name = PurePosixPath(member.name)
                if name.is_absolute() or ".." in name.parts:
                    raise tarfile.ReadError(f"{name} is outside of it")
                file = archive.extractfile(member) if member.isfile() else None
                files[name] = file.read() if file else None
    except tarfile.TarError as error:
        raise StorageDamagedError(f"{path}: is no archive of files: {error}") from error
    return files

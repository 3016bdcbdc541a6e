"""The copy of a machine's set-up beside its backups: `gaia backup --keep N --also PATH`.

Each cluster has a copy of its own, so a cluster that was created by mistake replaces no other's.
It is the folder `setup-CLUSTER/`, or with a passphrase the sealed archive `setup-CLUSTER.sealed`.
An archive that the passphrase does not open is set aside as `setup-CLUSTER.N.sealed`.
"""

import os
import shutil
import stat
import tempfile
import weakref
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from errno import EINVAL, ELOOP, ENOENT
from pathlib import Path, PurePosixPath

from gaia_grpc.cli.upkeep.backups import find_to_restore
from gaia_grpc.common.private_files import FOLDER_MODE, write_private
from gaia_grpc.errors import ConfigError, GaiaError
lazy from gaia_grpc.offline.recovery import (
    find_cluster_id,
    is_encrypted,
    read_archive,
    read_meta,
    write_archive,
)

Files = dict[PurePosixPath, bytes | None]
"""The content of each file by its path in the copy; None for a folder."""

MAX_SET_ASIDE = 5
_SEALED = ".sealed"
_CA = PurePosixPath("tls/ca.pem")
_OPTIONAL = ("/var/lib/gaia/tls", "/var/lib/gaia-web")
"""gaia-backup.service names these on every machine, but only a secure peer has the first, and only
a web server the second."""


class PassphraseNeededError(ConfigError):
    """The backup or the copy of the set-up is encrypted, and no passphrase was given."""


class NotCopiedError(GaiaError):
    """The copy of the set-up is incomplete."""


@dataclass(frozen=True)
class SavedSetup:
    """A backup, and the copies that gaia-backup.service has made with it."""

    backup: Path
    folder: Path
    """Has the copies in the clear. It is temporary, and is deleted with this object."""
    source: Path
    """The place of the copies among the backups; for messages."""
    passphrase: bytes = field(repr=False)
    """Opens `backup`; empty if that is not encrypted."""

    @property
    def etc(self) -> Path:
        return self.folder / "gaia"

    @property
    def tls(self) -> Path:
        return self.folder / "tls"

    @property
    def web_state(self) -> Path:
        return self.folder / "gaia-web"


def find_setup(backups: Path, passphrase: bytes = b"") -> SavedSetup:
    """Returns the newest backup of a folder with its set-up, encrypted or not.

    Raises `PassphraseNeededError`, `StorageError` for a wrong passphrase, and `ConfigError`.
    A passphrase that nothing needs is ignored.
    """
    newest = find_to_restore(backups, passphrase)
    source, files = _read_setup(newest, passphrase)
    if not {PurePosixPath("tls"), PurePosixPath("gaia")} <= files.keys():
        raise ConfigError(
            f"{backups} has no copy of the set-up for {newest.name}: if that file is damaged, move "
            "it away; otherwise use `gaia restore`"
        )
    folder = Path(tempfile.mkdtemp(prefix="gaia-setup-"))
    saved = SavedSetup(newest, folder, source, passphrase if is_encrypted(newest) else b"")
    weakref.finalize(saved, shutil.rmtree, folder, ignore_errors=True)
    _write_clear(folder, files, {})
    return saved


def unpack_setup(backup: Path, target: Path, passphrase: bytes) -> Path:
    """Writes the copies beside a backup into a new folder; returns where they were."""
    try:
        source, files = _read_setup(backup, passphrase)
    except PassphraseNeededError as error:
        raise ConfigError(f"{error.message}; add --passphrase-file") from error
    if not files:
        raise ConfigError(f"{backup.parent} has no copies of `--also` for {backup.name}")
    _write_clear(target, files, {})
    return source


def _read_setup(backup: Path, passphrase: bytes) -> tuple[Path, Files]:
    if is_encrypted(backup):
        if not passphrase:
            raise PassphraseNeededError(f"{backup} is encrypted: its passphrase is needed")
        read_meta(backup, passphrase)  # names a wrong passphrase as the cause
    folder = backup.with_name(f"setup-{find_cluster_id(backup, passphrase)}")
    archives, files = _find_archives(folder), _read_clear(folder)
    if not archives or (files and not passphrase):
        return folder, files
    if not passphrase:
        raise PassphraseNeededError(f"{archives[0]} is encrypted: its passphrase is needed")
    archive, sealed = _read_first(archives, passphrase)
    # Beside an archive, a folder is the newer one: sealing removes it.
    return archive, sealed | files


def save_setup(
    backups: Path, cluster_id: str, paths: Iterable[Path], passphrase: bytes = b""
) -> Iterator[str]:
    """Makes the copies equal to the paths, file by file; yields warnings.

    The copy of a path that is missing or unreadable stays as it is, and `NotCopiedError` is raised
    once the others are saved. With a passphrase, the copies in the clear go into the archive, and
    are deleted once that was read again.
    """
    folder = backups / f"setup-{cluster_id}"
    paths = [path for path in paths if not _is_unused(path)]
    if paths and not passphrase and _archive(folder).exists():
        raise NotCopiedError(
            f"nothing is copied, since {_archive(folder)} is encrypted: add --passphrase-file, or "
            "delete that file to keep the copies in the clear"
        )
    if paths or (passphrase and folder.is_dir()):
        old = _read_clear(folder)
        files: Files = {}
        opened = None
        if passphrase and (archives := _find_archives(folder)):
            with suppress(GaiaError):
                opened, files = _read_first(archives, passphrase)
        files |= old
        missing = [*_update_all(files, paths)]
        if passphrase:
            yield from _seal(folder, files, passphrase, opened)
        else:
            _write_clear(folder, files, old)
        if missing:
            raise NotCopiedError("; ".join(missing))


def delete_setup(backups: Path, cluster_id: str, *, replaced_by: str) -> list[Path]:
    """Deletes a cluster's copy if the other cluster has one; returns what it has deleted."""
    folder, successor = backups / f"setup-{cluster_id}", backups / f"setup-{replaced_by}"
    if not (successor.is_dir() or _archive(successor).exists()):
        return []
    deleted = _find_archives(folder)
    for path in deleted:
        path.unlink()
    if folder.is_dir() and not folder.is_symlink():
        shutil.rmtree(folder)
        deleted.append(folder)
    return deleted


def find_clear_copies(backups: Path) -> list[str]:
    """Returns the ids of the clusters whose copy is not encrypted."""
    found = (path.name for path in backups.glob("setup-*") if path.is_dir())
    return sorted(name.removeprefix("setup-") for name in found)


def has_same_ca(backups: Path, cluster_id: str, paths: Iterable[Path]) -> bool:
    """Returns whether a cluster's clear copy has the CA of the paths, as before a restore."""
    try:
        ca = (backups / f"setup-{cluster_id}" / _CA).read_bytes()
        return any(
            (path / _CA.name).read_bytes() == ca
            for path in paths
            if path.resolve().name == _CA.parent.name
        )
    except OSError:
        return False


def _archive(folder: Path) -> Path:
    return folder.with_name(folder.name + _SEALED)


def _is_unused(path: Path) -> bool:
    try:
        path.lstat()
    except OSError as error:
        return error.errno == ENOENT and str(path).endswith(_OPTIONAL)
    return False


def _update_all(files: Files, paths: Iterable[Path]) -> Iterator[str]:
    """Copies each path under its last name; yields what it could not copy."""
    taken: dict[str, Path] = {}
    for path in paths:
        real = Path(os.path.realpath(path))
        if taken.setdefault(real.name, real) == real:
            yield from _update(files, path, PurePosixPath(real.name))
        else:
            yield f"{path} is not copied: its copy would replace that of {taken[real.name]}"


def _update(
    files: Files, source: Path, name: PurePosixPath, parent: int | None = None
) -> Iterator[str]:
    """Copies a file or a folder. `parent` is the open folder that it lies in."""
    with ExitStack() as stack:
        try:
            descriptor = _open(source, parent)
            stack.callback(os.close, descriptor)
            content, names = _read(descriptor)
        except OSError as error:
            why = (
                "it is a link in another user's folder" if error.errno == ELOOP else error.strerror
            )
            yield f"{source} is not copied: {why}"
            return
        depth = len(name.parts)
        below = [each for each in files if name in each.parents]
        for gone in [each for each in below if each.parts[depth] not in names]:
            del files[gone]
        files[name] = content
        for each in sorted(names):
            yield from _update(files, source / each, name / each, descriptor)


def _open(source: Path, parent: int | None) -> int:
    """Follows no link that another user could have made. The backup may read the CA's key, and a
    restore would hand it to the user in whose folder a link to it lay."""
    flags = os.O_RDONLY | os.O_NONBLOCK
    if parent is None:
        return os.open(source, flags)
    is_trusted = os.fstat(parent).st_uid in (0, os.geteuid())
    return os.open(source.name, flags if is_trusted else flags | os.O_NOFOLLOW, dir_fd=parent)


def _read(descriptor: int) -> tuple[bytes | None, set[str]]:
    """Returns the content of a file, or the names in a folder."""
    mode = os.fstat(descriptor).st_mode
    if stat.S_ISDIR(mode):
        return None, set(os.listdir(descriptor))
    if not stat.S_ISREG(mode):
        raise OSError(EINVAL, "it is neither a file nor a folder")
    with open(descriptor, "rb", closefd=False) as file:
        return file.read(), set()


def _read_clear(folder: Path) -> Files:
    try:
        return {
            PurePosixPath(path.relative_to(folder)): None if path.is_dir() else path.read_bytes()
            for path in folder.rglob("*")
            if not path.is_symlink()
        }
    except OSError as error:
        raise ConfigError(f"{error.filename}: {error.strerror}") from error


def _write_clear(folder: Path, files: Files, old: Files) -> None:
    folder.mkdir(mode=FOLDER_MODE, exist_ok=True)
    for name in sorted(old, reverse=True):
        if name not in files or (files[name] is None) != (old[name] is None):
            (shutil.rmtree if old[name] is None else Path.unlink)(folder / name)
    for name, content in sorted(files.items()):
        if content is None:
            (folder / name).mkdir(mode=FOLDER_MODE, exist_ok=True)
        elif content != old.get(name):
            write_private(folder / name, content)


def _find_set_aside(folder: Path) -> dict[int, Path]:
    """Returns the archives that were set aside by their numbers, the last one first."""
    found = {path.suffixes[-2][1:]: path for path in folder.parent.glob(f"{folder.name}.*.sealed")}
    numbered = ((int(key), path) for key, path in found.items() if key.isdecimal())
    return dict(sorted(numbered, reverse=True))


def _find_archives(folder: Path) -> list[Path]:
    return [each for each in (_archive(folder), *_find_set_aside(folder).values()) if each.exists()]


def _read_first(archives: list[Path], passphrase: bytes) -> tuple[Path, Files]:
    """Reads the first archive that the passphrase opens; else raises the error of the first."""
    errors = []
    for archive in archives:
        try:
            return archive, read_archive(archive, passphrase)
        except GaiaError as error:
            errors.append(error)
    raise errors[0]


def _seal(folder: Path, files: Files, passphrase: bytes, opened: Path | None) -> Iterator[str]:
    """Writes the archive in place of `opened`, so that each passphrase has only one."""
    archive = _archive(folder)
    if opened != archive and archive.exists():
        number = max(_find_set_aside(folder), default=0) + 1
        aside = archive.rename(folder.with_name(f"{folder.name}.{number}{_SEALED}"))
        yield (
            f"{archive} has another passphrase, or is damaged. It is kept as {aside.name} for the "
            f"older backups; the last {MAX_SET_ASIDE} such files stay"
        )
    write_archive(archive, files, passphrase)
    if opened and opened != archive:
        opened.unlink()
    for path in list(_find_set_aside(folder).values())[MAX_SET_ASIDE:]:
        path.unlink()
    if folder.is_dir():
        shutil.rmtree(folder)

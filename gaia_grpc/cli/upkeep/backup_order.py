"""The order of the backups in a folder. It is that of the log, since a name has a clock's date.

The logs of two clusters have no common order: a restore goes back to an earlier entry. So a folder
with several clusters has a file that names the one whose backup was added last.
"""

import re
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import NamedTuple

from gaia_grpc.common.bounded import read_small
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.common.private_files import write_private
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.offline.recovery import find_cluster_id, find_former_ids, find_position

LAST_CLUSTER = "gaia-last-cluster"
INCOMPLETE = "gaia-incomplete"
"""Names the newest backup while the copies of `--also` that belong to it are incomplete."""
MAX_AHEAD = timedelta(hours=1)
"""The clocks of two machines may differ a little."""
_NAME = re.compile(r"gaia-\d{8}T\d{6}Z\.backup")
_FORMAT = "gaia-%Y%m%dT%H%M%SZ.backup"


class Stored(NamedTuple):
    """A backup. What its file does not tell, being damaged or encrypted, is None."""

    path: Path
    cluster_id: str | None
    position: tuple[int, int] | None
    """Term and index of its last entry."""


def new_file(folder: Path, now: datetime) -> Path:
    """Returns the path of a backup that is made now."""
    return folder / f"{now:{_FORMAT}}"


def date_of(path: Path) -> datetime | None:
    """Returns the date in the name; None unless `--keep` has named the file."""
    try:
        is_dated = _NAME.fullmatch(path.name)
        return datetime.strptime(path.name, _FORMAT).replace(tzinfo=UTC) if is_dated else None
    except ValueError:
        return None


def is_ahead(path: Path, now: datetime) -> bool:
    """Returns whether the name has a date in the future."""
    return (date_of(path) or now) - now > MAX_AHEAD


def read_folder(folder: Path, passphrase: bytes) -> list[Stored]:
    """Returns all `*.backup` files in the order of their names."""
    with os_errors_as(ConfigError, folder):
        paths = sorted(each for each in folder.iterdir() if each.suffix == ".backup")
    return [
        Stored(path, find_cluster_id(path, passphrase), find_position(path, passphrase))
        for path in paths
        if path.is_file()
    ]


def sort_by_log(files: Sequence[Stored]) -> list[Stored]:
    """Sorts the files of each cluster among themselves. One without a position keeps its place."""
    result = list(files)
    for cluster_id in {each.cluster_id for each in files}:
        own = [
            (each.position, at)
            for at, each in enumerate(files)
            if each.cluster_id == cluster_id and each.position
        ]
        for (_, place), (_, at) in zip(own, sorted(own), strict=True):
            result[place] = files[at]
    return result


def find_backups(folder: Path, passphrase: bytes = b"") -> list[Stored]:
    """Returns the backups that `--keep` has named, oldest first."""
    files = [each for each in read_folder(folder, passphrase) if date_of(each.path)]
    last = _find_last_cluster(folder, files)
    # An unreadable file may be the newest one, and must not be passed over in silence.
    return sorted(sort_by_log(files), key=lambda each: each.cluster_id in (last, None))


def dated_files(files: Iterable[Stored], cluster_id: str | None) -> list[Path]:
    """Returns a cluster's backups by their dates. A date in the future tells nothing."""
    now = datetime.now(UTC)
    own = [each.path for each in files if each.cluster_id == cluster_id and date_of(each.path)]
    return sorted(each for each in own if not is_ahead(each, now))


def has_outlived(former: Sequence[Path], restored: Sequence[Path]) -> bool:
    """Returns whether a cluster has run beside one that was restored from it, by `dated_files`."""
    return bool(former and restored) and former[-1] > restored[0]


def find_rival(files: Sequence[Stored], passphrase: bytes) -> Path | None:
    """Returns the newest backup of a cluster that may be the school's, instead of the last file's.

    Nothing tells a test copy from a cluster that has replaced another, except that the other ends.
    """
    last = files[-1]
    others = {
        at.cluster_id: at.path for at in files if at.cluster_id not in (last.cluster_id, None)
    }
    former_ids = {*find_former_ids(last.path, passphrase)} if others else set()
    own = dated_files(files, last.cluster_id)
    for cluster_id, path in others.items():
        its, its_former_ids = dated_files(files, cluster_id), find_former_ids(path, passphrase)
        if cluster_id in former_ids:
            is_rival = has_outlived(its, own)
        elif last.cluster_id in its_former_ids:  # a copy that has ended is none
            is_rival = bool(its) and any(its[0] < each < its[-1] for each in own)
        else:
            is_rival = not former_ids.isdisjoint(its_former_ids)
        if is_rival:
            return path
    return None


def note_last_cluster(folder: Path, cluster_id: str, files: Iterable[Stored]) -> None:
    """Records that this cluster has just added a backup, if the folder has others."""
    path = folder / LAST_CLUSTER
    if path.exists() or any(each.cluster_id not in (cluster_id, None) for each in files):
        write_private(path, f"{cluster_id}\n".encode())


def read_note(path: Path) -> str:
    """Returns the line in `LAST_CLUSTER` or `INCOMPLETE`; empty if there is no such file."""
    try:
        return read_small(path).decode(errors="replace").strip()
    except OSError:
        return ""


def _find_last_cluster(folder: Path, files: Sequence[Stored]) -> str | None:
    known = [each for each in files if each.cluster_id]
    noted = read_note(folder / LAST_CLUSTER)
    if any(each.cluster_id == noted for each in known):
        return noted
    # Older releases wrote no such file, so only the dates are left.
    now = datetime.now(UTC)
    believable = [each for each in known if not is_ahead(each.path, now)] or known
    return believable[-1].cluster_id if believable else None

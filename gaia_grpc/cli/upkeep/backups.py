"""A folder of backups: its newest one, their age and their clusters."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime, timedelta
from pathlib import Path

from gaia_grpc.cli.output import counted
from gaia_grpc.cli.upkeep.backup_order import (
    INCOMPLETE,
    date_of,
    find_backups,
    find_rival,
    is_ahead,
    read_folder,
    read_note,
    sort_by_log,
)
from gaia_grpc.cli.upkeep.contents import DOUBT, describe
from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.cli.upkeep.passphrase import find_files
from gaia_grpc.errors import ConfigError, GaiaError
lazy from gaia_grpc.offline.recovery import read_contents

TOO_OLD = timedelta(hours=36)
"""A daily backup that failed once is older."""
MAX_NAMES = 5


def find_newest(folder: Path, passphrase: bytes = b"") -> Path:
    """Returns the newest backup in a folder. Raises `ConfigError` if there is none."""
    found = find_backups(folder, passphrase)
    if not found:
        raise ConfigError(f"{folder} has no file of `gaia backup --keep`")
    return found[-1].path


def find_to_restore(folder: Path, passphrase: bytes) -> Path:
    """Like `find_newest`, but also raises `ConfigError` if that may be a test copy's."""
    newest = find_newest(folder, passphrase)
    if rival := find_rival(find_backups(folder, passphrase), passphrase):
        raise ConfigError(
            f"{folder} has the backups of two clusters with the same origin, such as a school's "
            f"and its test copy's. Their newest are {newest.name} and {rival.name}: give `gaia "
            "restore` the right file, or move the other cluster's files away"
        )
    return newest


def group_by_cluster(folder: Path, passphrase: bytes) -> dict[str | None, list[Path]]:
    """Returns all `*.backup` files by the id of their cluster, each list in the order of its log.

    The key of files that do not tell their cluster is None.
    """
    groups: dict[str | None, list[Path]] = {}
    for each in sort_by_log(read_folder(folder, passphrase)):
        groups.setdefault(each.cluster_id, []).append(each.path)
    return groups


def check_backups(folder: Path | None, now: datetime, passphrase: bytes = b"") -> Finding:
    """Judges the age of the newest backup. A date in the future tells no age."""
    if folder is None:
        return Finding("backups", False, "not checked: add --backups DIR with their folder")
    command = f"let a timer run `gaia backup {folder} --keep-days 14` every day"
    if not folder.exists():
        return Finding("backups", False, f"{folder} does not exist: create it, and {command}")
    found = [each.path for each in find_backups(folder, passphrase)]
    if not found:
        return Finding("backups", False, f"{folder} has none: {command}")
    if read_note(folder / INCOMPLETE) == found[-1].name:
        text = f"{found[-1].name} lacks copies of --also: the output of `gaia backup` says which"
        return Finding("backups", False, text)
    dates = [date for path in found if not is_ahead(path, now) and (date := date_of(path))]
    if not dates:
        text = f"all are dated in the future: correct the clock, and {command}"
        return Finding("backups", False, text)
    hours = (now - dates[-1]) / timedelta(hours=1)
    if now - dates[-1] > TOO_OLD:
        return Finding("backups", False, f"the newest is {hours:.0f} hours old: {command}")
    return Finding(
        "backups", True, f"{len(found)}, the newest is {counted(round(max(hours, 0)), 'hour')} old"
    )


def check_dates(folder: Path, now: datetime) -> Iterator[Finding]:
    """Warns of the backups whose names have a date in the future."""
    if ahead := sorted(path for path in folder.glob("*.backup") if is_ahead(path, now)):
        text = (
            f"{counted(len(ahead), 'file')} dated in the future, such as {ahead[-1].name}: a clock "
            "was wrong, or this machine's is. Restores and --keep go by the order of the log"
        )
        yield Finding("dates of the backups", True, text, warning=True)


def check_files(folder: Path, cluster_id: str | None, passphrase: bytes) -> Iterator[Finding]:
    """Says what the newest backup holds, and lists those of other clusters.

    `cluster_id` is that of the running cluster. If none answers, that of the newest backup counts.
    """
    groups = group_by_cluster(folder, passphrase)
    for newest, its_id, _ in find_backups(folder, passphrase)[-1:]:
        cluster_id = cluster_id or its_id
        if its_id not in (None, cluster_id):
            text = (
                f"{newest.name} is of cluster {its_id}, but the peers run {cluster_id}. After a "
                "restore, make a backup now. Otherwise the peers have lost their data: restore it"
            )
            yield Finding("cluster of the backups", True, text, warning=True)
        yield _check_contents(newest, passphrase)
    yield from check_others(groups, cluster_id)
    yield from check_clear(folder)


def check_clear(folder: Path) -> Iterator[Finding]:
    """Warns of clear backups and copies among encrypted ones, where nobody expects them."""
    clear = [path.name for path in find_files(folder, sealed=False)]
    if clear and find_files(folder, sealed=True):
        names = ", ".join(clear[:MAX_NAMES])
        more = f" and {len(clear) - MAX_NAMES} more" if clear[MAX_NAMES:] else ""
        text = (
            f"not encrypted, though other files in {folder} are: {names}{more}. `gaia backup "
            "--keep` with --passphrase-file encrypts those of its cluster; move the others away"
        )
        yield Finding("clear backups", True, text, warning=True)


def _check_contents(file: Path, passphrase: bytes) -> Finding:
    subject = "newest backup"
    try:
        contents = read_contents(file, passphrase)
    except GaiaError as error:
        # The advice after the semicolon is meant for the directory of a peer.
        return Finding(subject, True, error.message.partition("; ")[0], warning=True)
    if contents is None:
        text = f"{file.name} is encrypted: add --passphrase-file to see what it holds"
        return Finding(subject, True, text, warning=True)
    text = f"{file.name} holds {describe(contents)}"
    if contents.is_empty:
        return Finding(subject, True, f"{text}; {DOUBT}", warning=True)
    return Finding(subject, True, text)


def check_others(
    groups: Mapping[str | None, Sequence[Path]], cluster_id: str | None
) -> Iterator[Finding]:
    """Warns of the files of other clusters, with one finding for each cluster."""
    for key, files in groups.items():
        if key is None:
            subject = "unknown backups"
            whose = "an unknown cluster (unreadable, or encrypted and not opened)"
        elif key != cluster_id:
            subject, whose = f"backups of {key}", f"another cluster, {key}"
        else:
            continue
        names = files[0].name if len(files) == 1 else f"{files[0].name} to {files[-1].name}"
        text = (
            f"{counted(len(files), 'file')} of {whose}: {names}. --keep deletes only what it "
            "knows to be this cluster's, and in time those from before its restore. They may hold "
            "students' data: delete them yourself once you are sure not to need them"
        )
        yield Finding(subject, True, text, warning=True)

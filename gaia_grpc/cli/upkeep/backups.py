"""A folder of backups: the names of its files, which of them are kept, and their age."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from pathlib import Path

from gaia_grpc.cli.output import counted
from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.errors import ConfigError

TOO_OLD = timedelta(hours=36)
"""A daily backup that failed once is older."""
_NAME = re.compile(r"gaia-(\d{8}T\d{6}Z)\.backup")
_TIME = "%Y%m%dT%H%M%SZ"


def new_file(folder: Path, now: datetime) -> Path:
    """Returns the path of a backup that is made now."""
    return folder / f"gaia-{now:{_TIME}}.backup"


def find_backups(folder: Path) -> list[Path]:
    """Returns the backups in a folder, oldest first. Other files there do not count."""
    try:
        return sorted(path for path in folder.iterdir() if _NAME.fullmatch(path.name))
    except OSError as error:
        raise ConfigError(f"{folder}: {error.strerror}") from error


def find_newest(folder: Path) -> Path:
    """Returns the newest backup in a folder. Raises `ConfigError` if there is none."""
    found = find_backups(folder)
    if not found:
        raise ConfigError(f"{folder} has no file of `gaia backup --keep`")
    return found[-1]


def drop_old(folder: Path, keep: int, newest: Path) -> list[Path]:
    """Deletes all backups but `keep`, never `newest`; returns the deleted ones."""
    others = [path for path in find_backups(folder) if path != newest]
    old = others[: max(len(others) - (keep - 1), 0)]
    for path in old:
        path.unlink(missing_ok=True)
    return old


def check_backups(folder: Path | None, now: datetime) -> Finding:
    """Judges the age of the newest backup."""
    if folder is None:
        return Finding("backups", False, "not checked: add --backups DIR with their folder")
    command = f"let a timer run `gaia backup {folder} --keep 14` every day"
    found = find_backups(folder)
    if not found:
        return Finding("backups", False, f"{folder} has none: {command}")
    made = datetime.strptime(found[-1].name[5:21], _TIME).replace(tzinfo=UTC)
    hours = (now - made) / timedelta(hours=1)
    if now - made > TOO_OLD:
        return Finding("backups", False, f"the newest is {hours:.0f} hours old: {command}")
    return Finding(
        "backups", True, f"{len(found)}, the newest is {counted(round(max(hours, 0)), 'hour')} old"
    )

"""Tidies the folder of `gaia backup --keep` once the new backup is complete."""

import os
from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from pathlib import Path
from typing import NamedTuple

from gaia_grpc.cli.upkeep.backup_order import INCOMPLETE, LAST_CLUSTER, Stored, date_of, read_note
from gaia_grpc.common.private_files import write_private


class Keep(NamedTuple):
    """Which backups stay: the last `files`, and all of the last `days` that have any."""

    files: int = 0
    days: int = 0

    def choose(self, paths: Sequence[Path]) -> set[Path]:
        """Returns those that stay, of paths that are in the order of the log.

        Days without a backup don't count, so neither a holiday nor a wrong clock deletes more.
        """
        kept = set(paths[::-1][: self.files])
        days: set[date] = set()
        for path in reversed(paths):
            if made := date_of(path):
                days.add(made.date())
            if len(days) > self.days:
                break
            kept.add(path)
        return kept


def choose_old(
    files: Iterable[Stored], keep: Keep, new: Path, held_indexes: Sequence[int] = ()
) -> list[Path]:
    """Returns the backups of one cluster to delete: all but the last ones in its log.

    `held_indexes` are the entries of the skips on probation. For each, as many backups before it
    stay too, since the clocks may have been wrong ever since. So do `new`, and a file that somebody
    has named. A file that the passphrase does not open is from before its change, so it goes first.
    """
    rotated = [each for each in files if date_of(each.path)]
    rotated.sort(key=lambda each: (each.position or (0, 0), each.path == new, each.path))
    kept = {new, *keep.choose([each.path for each in rotated])}
    for index in held_indexes:
        before = [each.path for each in rotated if not each.position or each.position[1] < index]
        kept |= keep.choose(before)
    return [each.path for each in rotated if each.path not in kept]


def choose_former(former: Iterable[Stored], kept: Sequence[Path], keep: Keep) -> list[Path]:
    """Returns the backups from before a restore to delete, given those that the cluster keeps.

    All stay until it has as many as `keep` asks for. They also stay if one is not older than
    those: the former cluster may still be running, and keep more than this one.
    """
    dates = [made for path in kept if (made := date_of(path))]
    if len(dates) < max(keep.files, 1) or len({each.date() for each in dates}) < keep.days:
        return []
    dated = {each.path: made for each in former if (made := date_of(each.path))}
    return list(dated) if all(made < min(dates) for made in dated.values()) else []


def note_incomplete(files: Iterable[Stored], new: Path, held_indexes: Sequence[int]) -> None:
    """Records that `new` lacks its copies. It replaces the last run's file, if that failed too.

    A unit repeats a failed run every few minutes, which must not fill the disk.
    """
    note = new.with_name(INCOMPLETE)
    names = read_note(note), new.name
    write_private(note, f"{new.name}\n".encode())
    failed = [each for each in files if each.path.name in names]
    for path in choose_old(failed, Keep(files=1), new, held_indexes):
        path.unlink(missing_ok=True)


def give_to_owner(folder: Path) -> Iterator[str]:
    """Gives root's backups and copies to the folder's owner, whose timer must read and delete them.

    Yields what it could not give. It follows no link, since that owner can make links.
    """
    owner = folder.stat()
    if os.geteuid() != 0 or owner.st_uid == 0:
        return
    top = folder.resolve()
    for where, folders, names, descriptor in os.fwalk(top):
        if Path(where) == top:
            folders[:] = filter(_is_ours, folders)
            names[:] = filter(_is_ours, names)
        for name in (*folders, *names):
            try:
                if os.stat(name, dir_fd=descriptor, follow_symlinks=False).st_uid == 0:
                    os.chown(
                        name, owner.st_uid, owner.st_gid, dir_fd=descriptor, follow_symlinks=False
                    )
            except OSError as error:
                yield (
                    f"{where}/{name} still belongs to root, so the backup timer can't read "
                    f"it: {error.strerror}"
                )


def _is_ours(name: str) -> bool:
    is_backup = date_of(Path(name)) is not None
    return is_backup or name in (LAST_CLUSTER, INCOMPLETE) or name.startswith("setup-")

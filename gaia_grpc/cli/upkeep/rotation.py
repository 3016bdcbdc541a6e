"""Tidies the folder of `gaia backup --keep` once the new backup is complete."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from gaia_grpc.cli.upkeep.backup_order import LAST_CLUSTER, Stored, date_of


def choose_old(
    files: Iterable[Stored], keep: int, new: Path, held_indexes: Sequence[int] = ()
) -> list[Path]:
    """Returns the backups of one cluster to delete: all but the last `keep` in its log.

    `held_indexes` are the entries of the skips on probation. For each, the `keep` backups before it
    stay too, since the clocks may have been wrong ever since. So do `new`, and a file that somebody
    has named. A file that the passphrase does not open is from before its change, so it goes first.
    """
    rotated = [each for each in files if date_of(each.path)]
    rotated.sort(key=lambda each: (each.position or (0, 0), each.path == new, each.path))
    kept = {new, *(each.path for each in rotated[-keep:])}
    for index in held_indexes:
        before = [each.path for each in rotated if not each.position or each.position[1] < index]
        kept.update(before[-keep:])
    return [each.path for each in rotated if each.path not in kept]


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
    return name == LAST_CLUSTER or name.startswith("setup-") or date_of(Path(name)) is not None

"""Encrypts what runs without a passphrase have left in a folder of backups."""

from collections.abc import Iterator, Sequence
from pathlib import Path

from gaia_grpc.cli.upkeep import backups, setup_copy
from gaia_grpc.errors import GaiaError
lazy from gaia_grpc.offline.recovery import is_encrypted, seal_backup


def seal_folder(
    folder: Path, cluster_id: str, paths: Sequence[Path], passphrase: bytes
) -> Iterator[str]:
    """Encrypts the files of this cluster, and of those before a restore; yields what fails.

    Those of any other cluster stay, since its operator may not have this passphrase.
    """
    own = {cluster_id}
    for other in setup_copy.find_clear_copies(folder):
        if setup_copy.has_same_ca(folder, other, paths):
            own.add(other)
    for key, files in backups.group_by_cluster(folder, passphrase).items():
        for file in files if key in own else ():
            try:
                # Sealing a link would replace it, and leave the clear file where it is.
                if not (file.is_symlink() or is_encrypted(file)):
                    seal_backup(file, passphrase)
            except GaiaError as error:
                yield f"{file} is not encrypted: {error.message.partition('; ')[0]}"
    # Last, since a run that is interrupted must still find the CA in them.
    for each in sorted(own):
        try:
            yield from setup_copy.save_setup(folder, each, (), passphrase)
        except (GaiaError, OSError) as error:
            yield f"{folder}/setup-{each} is not encrypted: {error}"

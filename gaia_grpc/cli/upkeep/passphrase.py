"""The passphrase of backups, which may be a recovery key as somebody has typed it from paper."""

import re
from contextlib import suppress
from pathlib import Path
from typing import Annotated, Final

import typer

from gaia_grpc.common.bounded import read_small
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.errors import ConfigError, GaiaError
lazy from gaia_grpc.offline.recovery import is_encrypted, read_meta

KEY_LENGTH: Final = 28
"""The characters of a recovery key: 140 bits."""
_MISREAD: Final = str.maketrans("OIL", "011")

PassphraseOption = Annotated[
    Path | None,
    typer.Option(
        "--passphrase-file",
        metavar="P",
        help="File with the passphrase that encrypts or decrypts the backup.",
    ),
]


def read_passphrase(path: Path | None, opens: Path | None = None) -> bytes:
    """Returns the content of the file without the line end that editors add.

    If another spelling of it opens the backup or folder `opens`, it returns that.
    """
    if path is None:
        return b""
    with os_errors_as(ConfigError, f"--passphrase-file {path}"):
        typed = read_small(path).rstrip(b"\r\n")
    if not typed:
        raise ConfigError(f"--passphrase-file {path}: the file is empty")
    if opens is None or len(spellings(typed)) == 1:  # each try takes a third of a second
        return typed
    return find_spelling(typed, opens) or typed


def in_groups(characters: str) -> bytes:
    return "-".join(re.findall("....", characters)).encode()


def spellings(typed: bytes) -> list[bytes]:
    """Returns what somebody may mean: a key as it was printed, or a passphrase as it is."""
    plain = re.sub(r"[\W_]", "", typed.decode(errors="replace")).upper().translate(_MISREAD)
    printed = [in_groups(plain)] if len(plain) == KEY_LENGTH else []
    return list(dict.fromkeys([*printed, typed]))


def find_spelling(typed: bytes, place: Path) -> bytes | None:
    """Returns the spelling that opens a backup, or a file of a folder; None if none does."""
    files = find_files(place if place.is_dir() else place.parent, sealed=True)
    # The newest backups come first. A clear backup may still have a sealed copy beside it.
    files.sort(key=lambda each: (each.suffix == ".backup", each), reverse=True)
    if not place.is_dir():
        files = [place, *(each for each in files if each.suffix != ".backup")]
    for file in files:
        for key in spellings(typed):
            with suppress(GaiaError, OSError):
                read_meta(file, key)
                return key
    return None


def find_files(folder: Path, *, sealed: bool) -> list[Path]:
    """Returns the backups and copies of a folder that are encrypted, or those that are not."""
    found = []
    for path in sorted({*folder.glob("*.backup"), *folder.glob("setup-*.sealed")}):
        with suppress(GaiaError, OSError):
            if path.is_file() and is_encrypted(path) == sealed:
                found.append(path)
    return found if sealed else [*found, *sorted(filter(Path.is_dir, folder.glob("setup-*")))]

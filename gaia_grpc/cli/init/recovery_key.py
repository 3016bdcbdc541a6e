"""The recovery key: the passphrase of the backup folder, made to be kept on paper."""

import secrets
import sys
from dataclasses import replace
from pathlib import Path
from typing import Final

import typer

from gaia_grpc.cli.init.choices import Choices
from gaia_grpc.cli.init.files import RECOVERY_KEY
from gaia_grpc.cli.init.machine import PRIVATE, Machine
from gaia_grpc.cli.upkeep.passphrase import (
    KEY_LENGTH,
    find_files,
    find_spelling,
    in_groups,
    read_passphrase,
    spellings,
)
from gaia_grpc.cli.upkeep.setup_copy import PassphraseNeededError, SavedSetup, find_setup
from gaia_grpc.errors import ConfigError, StorageDamagedError, StorageError

ALPHABET: Final = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
"""Crockford's Base32, which has no two characters that look alike."""


def make_key() -> bytes:
    return in_groups("".join(secrets.choice(ALPHABET) for _ in range(KEY_LENGTH)))


def open_backups(machine: Machine, name: Path, given: bytes) -> tuple[SavedSetup, bytes]:
    """Returns the newest backup of a folder, and the key for further ones. It may ask for that."""
    folder = machine.path(name)
    try:
        return find_setup(folder), given
    except PassphraseNeededError:
        typed = given or _read_own(machine)
    while True:
        for key in spellings(typed) if typed else ():
            try:
                return find_setup(folder, key), key
            except StorageDamagedError:
                raise
            except StorageError:
                continue
        if given:
            raise ConfigError(f"--passphrase-file: that is not the recovery key of {folder}")
        if not sys.stdin.isatty():
            raise ConfigError(
                f"{folder} is encrypted: run this in a terminal, or add --passphrase-file with a "
                "file that has its recovery key"
            )
        question = "That key does not open them. Recovery key" if typed else "Recovery key"
        typed = str(typer.prompt(f"{question} of the backups")).encode(errors="replace")


def _read_own(machine: Machine) -> bytes:
    return read_passphrase(machine.path(RECOVERY_KEY)) if machine.has(RECOVERY_KEY) else b""


def choose(machine: Machine, choices: Choices, key: bytes, *, is_new: bool) -> bytes:
    """Decides whether the backups are encrypted; returns the key that has to be stored for that.

    `key` was given, or has opened a lost machine's backups. `is_new` says that backups begin now.
    """
    settings, asked = machine.settings, choices.given.get("encrypt")
    file, has_key = machine.path(RECOVERY_KEY), machine.has(RECOVERY_KEY)
    if not settings.backups:
        if key or asked:
            machine.warn("recovery key", "not needed here, since this machine makes no backups")
        machine.record.settings = replace(settings, encrypt=None)
        return b""
    if asked is False and (key or has_key):
        raise ConfigError(
            f"--no-encrypt: the backups have a key. To end that, move {file} away first, and name "
            "a new folder with --backups"
        )
    if key and has_key and not (choices.restore or choices.take_over):
        if _read_own(machine) not in spellings(key):
            raise ConfigError(
                f"--passphrase-file: the backups have another key. To change it, move {file} "
                "away first; older backups still need that one"
            )
        key = b""
    elif key and not (choices.restore or choices.take_over):
        key = _match(key, machine.path(settings.backups), may_differ=bool(asked))
    if not (key or has_key) and (asked or (is_new and asked is None) or machine.record.key_due):
        key, machine.record.key_due = make_key(), True
    if key or has_key:
        machine.record.settings = replace(settings, encrypt=True)
    elif settings.encrypt and (choices.restore or choices.take_over):
        # The lost machine had a key, but its own unit did not use it.
        machine.record.settings = replace(settings, encrypt=None)
    elif settings.encrypt:
        raise ConfigError(
            f"{file} is missing: give the recovery key with --passphrase-file, or make a new one "
            "with --encrypt"
        )
    return key


def _match(key: bytes, folder: Path, *, may_differ: bool) -> bytes:
    """Returns the key as the folder has it. With a slip in it, the paper opens no new backup."""
    found = find_spelling(key, folder) if folder.is_dir() else None
    if not (found or may_differ) and find_files(folder, sealed=True):
        raise ConfigError(
            f"--passphrase-file: that is not the recovery key of {folder}. If it is meant to be a "
            "new key, add --encrypt"
        )
    return found or key


def store(machine: Machine, key: bytes) -> None:
    """Only root reads the file; systemd hands it to the unit of the backups as a credential."""
    if key:
        machine.save_record()  # so that a later run shows a key which this one has not
        machine.put(RECOVERY_KEY, key + b"\n", PRIVATE)


def show_once(machine: Machine) -> None:
    if machine.record.key_due and not machine.would("print the new recovery key"):
        print(
            "\nWrite down this recovery key, and keep it apart from the machines and the backups.\n"
            "It is shown only once. Without it, nobody can restore a backup:\n"
            f"    {_read_own(machine).decode()}",
            flush=True,
        )
        machine.record.key_due = False
        machine.save_record()

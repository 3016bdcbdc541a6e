"""What a data directory and a backup sync and close, and a note that can't be written."""

import errno
import os
import shutil
import stat
from contextlib import closing

import pytest

from gaia_grpc.errors import StorageDamagedError, StorageFailedError
from gaia_grpc.storage import applied
from gaia_grpc.storage.applied import NOTE_NAME
from gaia_grpc.storage.backup_file import write_backup
from gaia_grpc.storage.directory import DataDirectory
from gaia_grpc.storage.sqlite_log import write_hard_state, write_meta
from gaia_grpc.storage.stopped import read_stopped
from gaia_grpc.storage.wal_check import Mark
from tests.storage.scenario import N1, batch, entries, meta


@pytest.fixture
def synced(monkeypatch):
    """Maps the inode of each synced folder to its names, and that of each file to its size."""
    found = {}

    def fsync(descriptor):
        status = os.fstat(descriptor)
        is_folder = stat.S_ISDIR(status.st_mode)
        found[status.st_ino] = set(os.listdir(descriptor)) if is_folder else status.st_size

    monkeypatch.setattr(os, "fsync", fsync)
    return found


def applied_index(path):
    with read_stopped(path) as stopped:
        return stopped.applied.last_index


def open_files():
    """Leaves out folders: `SpareFiles` closes its folder only when it is freed."""
    return {each for each in map(int, os.listdir("/dev/fd")) if os.path.isfile(each)}


def fail_notes(monkeypatch, number):
    class FailingMark(Mark):
        def advance(self, _):
            raise OSError(number, os.strerror(number))

    monkeypatch.setattr(applied, "Mark", FailingMark)


def test_the_names_of_a_new_directory_outlast_a_power_cut(directory, synced):
    DataDirectory.open(directory / "n1", N1).close()
    assert synced[directory.stat().st_ino] == {"n1"}
    assert synced[(directory / "n1").stat().st_ino] >= {"raft.db", "snapshots"}


def test_the_name_of_a_backup_outlasts_a_power_cut(directory, synced):
    write_backup(directory / "backup", meta(5), [b"state"])
    assert synced[directory.stat().st_ino] == {"backup"}


def test_a_power_cut_brings_no_withdrawn_note_back(directory, synced):
    with closing(DataDirectory.open(directory, N1)) as opened:
        opened.applied.withdraw()
        assert synced[(directory / NOTE_NAME).stat().st_ino] == 0


def test_the_loss_of_the_commit_that_counted_a_boot_is_noticed(directory):
    DataDirectory.open(directory / "n1", N1).close()
    with closing(DataDirectory.open(directory / "n1", N1)):
        shutil.copytree(directory / "n1", directory / "cut", ignore=shutil.ignore_patterns("*-wal"))
    with pytest.raises(StorageDamagedError):
        DataDirectory.open(directory / "cut", N1)


@pytest.mark.parametrize("has_older_version_run", [False, True])
def test_on_a_full_disk_a_note_stays_only_if_it_is_still_true(
    directory, monkeypatch, has_older_version_run
):
    with closing(DataDirectory.open(directory, N1)) as opened:
        opened.log.write([batch(*entries(1, 9))])
        opened.note_applied(4)
        if has_older_version_run:
            with opened._database.transaction("counting the boot") as connection:
                write_meta(connection, "boot", str(opened.identity().boot + 1))
                write_hard_state(connection, opened.log.hard_state, opened.log.number + 1)
    fail_notes(monkeypatch, errno.ENOSPC)
    DataDirectory.open(directory, N1).close()
    assert applied_index(directory) == (9 if has_older_version_run else 4)


def test_a_closed_directory_notes_nothing(directory):
    opened = DataDirectory.open(directory, N1)
    opened.close()
    opened.note_applied(4)
    assert applied_index(directory) == 0


def test_no_file_stays_open_even_if_a_broken_disk_ends_the_start(directory, monkeypatch):
    before = open_files()
    with closing(DataDirectory.open(directory, N1)) as opened:
        opened.applied.withdraw()
    applied_index(directory)
    fail_notes(monkeypatch, errno.EIO)
    with pytest.raises(StorageFailedError, match=f"{NOTE_NAME}: can't be written"):
        DataDirectory.open(directory, N1)
    assert open_files() <= before

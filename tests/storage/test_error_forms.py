"""Each form of the errors of systems and SQLite, and work that resumes with little space."""

import errno
import hashlib
import os
import shutil
import sqlite3
from contextlib import closing
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from gaia_grpc.errors import StartupError, StorageDamagedError, StorageFailedError, StorageFullError
from gaia_grpc.storage.database import Database
from gaia_grpc.storage.files import SystemFile, SystemFiles
from gaia_grpc.storage.free_pages import KEEP_FREE_PAGES, FreePages
from gaia_grpc.storage.snapshots import FileSnapshotStore
from tests.storage.scenario import content, meta, save

CONTENT = content(meta(7), 300_000)


def os_error(name):
    return OSError(getattr(errno, name), name)


def sqlite_error(name):
    error = sqlite3.OperationalError(name)
    error.sqlite_errorcode = getattr(sqlite3, f"SQLITE_{name}")
    return error


def kind_of_failure(database, error):
    """Returns what a transaction raises for this error, and whether the next one works."""
    kinds = StorageFullError, StorageFailedError, StorageDamagedError
    with pytest.raises(kinds) as raised, database.transaction("writing"):
        raise error
    try:
        with database.transaction("writing again"):
            return raised.type, True
    except StorageFailedError:
        return raised.type, False


@pytest.fixture
def database(tmp_path):
    with closing(Database(tmp_path / "raft.db")) as opened:
        opened.accept()
        yield opened


@pytest.fixture
def store(tmp_path):
    return FileSnapshotStore(SystemFiles(tmp_path))


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("FULL", StorageFullError),
        ("CORRUPT_INDEX", StorageDamagedError),
        ("NOTADB", StorageDamagedError),
        ("IOERR_FSYNC", StorageFailedError),
        ("IOERR_SHORT_READ", StorageFailedError),
        ("READONLY_DBMOVED", StorageFailedError),
    ],
)
def test_an_extended_code_of_sqlite_counts_like_its_primary_one(database, monkeypatch, name, kind):
    """A disk that is also full does not excuse a failed sync."""
    monkeypatch.setattr(SystemFile, "write", Mock(side_effect=os_error("ENOSPC")))
    assert kind_of_failure(database, sqlite_error(name)) == (kind, kind is StorageFullError)


@pytest.mark.parametrize(
    ("name", "is_full"), [("EDQUOT", True), ("ENOSPC", True), ("EIO", False), ("EROFS", False)]
)
@pytest.mark.parametrize("step", ["write", "sync"])
def test_a_failed_write_of_sqlite_is_a_full_disk_only_if_a_probe_lacks_space(
    database, monkeypatch, name, is_full, step
):
    monkeypatch.setattr(SystemFile, step, Mock(side_effect=os_error(name)))
    kind = StorageFullError if is_full else StorageFailedError
    assert kind_of_failure(database, sqlite_error("IOERR_WRITE")) == (kind, is_full)


@pytest.mark.parametrize(
    ("name", "kind", "text"),
    [
        ("BUSY_RECOVERY", StartupError, "in use"),
        ("LOCKED", StartupError, "in use"),
        ("CORRUPT_INDEX", StorageDamagedError, "opening"),
        ("READONLY_DIRECTORY", StartupError, "can't be opened"),
    ],
)
def test_a_start_names_the_cause_for_each_code(tmp_path, monkeypatch, name, kind, text):
    connection = Mock(**{"execute.side_effect": sqlite_error(name)})
    monkeypatch.setattr(sqlite3, "connect", Mock(return_value=connection))
    with pytest.raises(kind, match=text):
        Database(tmp_path / "raft.db")


@pytest.mark.parametrize("name", ["ENOSPC", "EDQUOT", "EFBIG", "EMFILE", "ENFILE"])
def test_a_snapshot_succeeds_after_each_lack_of_a_resource(store, monkeypatch, name):
    for index in (4, 5):
        with monkeypatch.context() as patch:
            patch.setattr(SystemFiles, "create", Mock(side_effect=os_error(name)))
            with pytest.raises(StorageFullError):
                save(store, meta(index))
        save(store, meta(index))
        assert store.latest().meta == meta(index)


def test_a_file_system_may_read_and_write_less_than_it_is_asked_to(store, monkeypatch):
    read, write = os.pread, os.pwrite
    monkeypatch.setattr(os, "pread", lambda file, size, at: read(file, min(size, 999), at))
    monkeypatch.setattr(os, "pwrite", lambda file, data, at: write(file, data[:999], at))
    save(store, meta(7), len(CONTENT))
    with closing(store.open(meta(7))) as reader:
        assert reader.read(0, len(CONTENT)) == CONTENT


# --- with little space


def begin(store, monkeypatch, free_bytes, total_bytes=1 << 30):
    usage = SimpleNamespace(total=total_bytes, free=free_bytes)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: usage)
    return closing(store.incoming(meta(7), len(CONTENT), hashlib.sha256(CONTENT).digest()))


def test_a_resumed_transfer_needs_space_only_for_its_rest(store, monkeypatch):
    with begin(store, monkeypatch, 310_000) as incoming:
        incoming.append(CONTENT[:200_000])
    with begin(store, monkeypatch, 110_000) as incoming:
        assert incoming.stored_size_bytes > 100_000
        incoming.append(CONTENT[incoming.stored_size_bytes :])
        incoming.finish()


def test_a_transfer_whose_rest_does_not_fit_gives_its_space_back(store, monkeypatch, tmp_path):
    with begin(store, monkeypatch, 310_000) as incoming:
        incoming.append(CONTENT[:200_000])
    for free_bytes in (90_000, 290_000, 0):
        with pytest.raises(StorageFullError, match="no space for a snapshot"):
            begin(store, monkeypatch, free_bytes)
        assert os.listdir(tmp_path) == []


def test_a_file_system_that_tells_no_size_is_not_full(store, monkeypatch):
    with begin(store, monkeypatch, 0, total_bytes=0) as incoming:
        incoming.append(CONTENT)
        incoming.finish()


def test_a_lack_of_descriptors_does_not_cost_the_received_part(store, monkeypatch):
    with begin(store, monkeypatch, 310_000) as incoming:
        incoming.append(CONTENT[:200_000])
    with monkeypatch.context() as patch:
        patch.setattr(SystemFiles, "open", Mock(side_effect=os_error("EMFILE")))
        with pytest.raises(StorageFullError, match="too many open files"):
            begin(store, monkeypatch, 310_000)
    with begin(store, monkeypatch, 310_000) as incoming:
        assert incoming.stored_size_bytes > 100_000


def test_deleted_data_is_still_cleaned_away_after_an_attempt_without_space():
    database = Mock(**{"rebuild.side_effect": [StorageFullError("full"), None] * 2})
    pages = FreePages(database)
    for attempts in (2, 4):
        pages.clean()
        with pytest.raises(StorageFullError):
            pages.step()
        assert (pages.step(), database.rebuild.call_count) == (None, attempts)


def test_space_goes_back_after_each_compaction():
    database = Mock(**{"free_pages.side_effect": [KEEP_FREE_PAGES + 9, KEEP_FREE_PAGES] * 2})
    pages = FreePages(database)
    for count in (1, 2):
        pages.removed()
        while pages.due:
            pages.step()
        assert database.shrink.call_count == count

"""Limits of the process and its user, which are no fault of the disk, and old SQLite libraries."""

import os
import re
import resource
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from gaia_grpc.errors import StorageFailedError, StorageFullError
from gaia_grpc.raft.types import HardState, Index, Term
from gaia_grpc.storage.directory import DataDirectory
from tests.storage.scenario import N1, batch, content, entries, entry, meta, save, steps

STATE = HardState(Term(1), N1, Index(9))


@contextmanager
def lowered(limit: int, value: int) -> Iterator[None]:
    soft, hard = resource.getrlimit(limit)
    resource.setrlimit(limit, (value, hard))
    try:
        yield
    finally:
        resource.setrlimit(limit, (soft, hard))


def test_a_log_at_a_file_size_limit_refuses_writes_like_a_full_disk(directory: Path) -> None:
    opened = DataDirectory.open(directory / "n1", N1)
    log = opened.log
    log.write([batch(*entries(1, 9), state=STATE)])
    last = 9

    def fill() -> None:
        nonlocal last
        while True:
            log.write([batch(entry(last + 1, data=bytes(50_000)))])
            last += 1

    with lowered(resource.RLIMIT_FSIZE, 400_000), pytest.raises(StorageFullError, match="limit"):
        fill()
    assert last > 9
    assert len(log.load(again=True).entries) == last
    log.write([batch(entry(last + 1))])
    opened.close()
    again = DataDirectory.open(directory / "n1", N1)
    assert len(again.log.load().entries) == last + 1
    again.close()


def test_a_write_error_without_a_limit_is_fatal(directory: Path) -> None:
    opened = DataDirectory.open(directory / "n1", N1)
    error: Any = sqlite3.OperationalError("disk I/O error")
    error.sqlite_errorcode = sqlite3.SQLITE_IOERR_WRITE
    with pytest.raises(StorageFailedError), opened._database.transaction("writing"):
        raise error
    assert sorted(os.listdir(directory / "n1")) == [
        "acknowledged.mark", "applied.mark", "lock", "raft.db", "raft.db-wal", "snapshots",
    ]  # fmt: skip
    opened.close()


@contextmanager
def no_descriptor_left() -> Iterator[None]:
    """Lets this process open no further file."""
    highest = max(map(int, os.listdir("/dev/fd")))
    held = [os.open(os.devnull, os.O_RDONLY)]
    while held[-1] < highest:  # descriptors below others may be free
        held.append(os.open(os.devnull, os.O_RDONLY))
    try:
        with lowered(resource.RLIMIT_NOFILE, held[-1] + 1):
            yield
    finally:
        for descriptor in held:
            os.close(descriptor)


def test_without_free_descriptors_a_snapshot_is_taken_all_the_same(directory: Path) -> None:
    """Clients may take all descriptors. Without snapshots the log would grow for ever."""
    opened = DataDirectory.open(directory / "n1", N1)
    opened.log.write([batch(*entries(1, 9), state=STATE)])
    store = opened.snapshots
    with no_descriptor_left():
        for index in (4, 5):
            save(store, meta(index))
            store.drop_older(meta(index))
            opened.log.write([batch(entry(index + 6))])
        reader = store.open(meta(5))
        with pytest.raises(StorageFullError, match="too many open files"):
            store.create(meta(6))
        assert reader.read(0, 100) == content(meta(5))[:100]
        reader.close()
        save(store, meta(6))
    opened.close()


def test_each_statement_is_known_to_old_sqlite_libraries(
    directory: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Long-term distributions have 3.26. An unknown PRAGMA has no effect, so those may be newer."""
    statements: list[str] = []
    connect = sqlite3.connect

    def traced(*arguments: Any, **named: Any) -> sqlite3.Connection:
        connection = connect(*arguments, **named)
        connection.set_trace_callback(statements.append)
        return connection

    monkeypatch.setattr(sqlite3, "connect", traced)
    opened = DataDirectory.open(directory / "n1", N1)
    for _ in steps(opened.log, opened.snapshots, 500):
        pass
    opened.close()
    newer = re.compile(r"sqlite_schema|\b(RETURNING|STRICT|MATERIALIZED|IIF)\b|->")
    assert len(statements) > 50
    assert [statement for statement in statements if newer.search(statement)] == []

"""A peer does not start with damaged data, and accepts no damaged snapshot or backup."""

import hashlib
import os
import shutil
import sqlite3
import zlib
from contextlib import closing, contextmanager
from functools import partial

from gaia_grpc.errors import StartupError, StorageDamagedError
from gaia_grpc.raft.types import SnapshotMeta
from gaia_grpc.storage.backup_file import check_backup, read_backup, write_backup
from gaia_grpc.storage.directory import DataDirectory
from gaia_grpc.storage.snapshot_file import BLOCK_BYTES
from tests.sim.system.users.scenario import same

LAST = "log_index = (SELECT max(log_index) FROM entries)"
STATEMENTS = (
    *(f"UPDATE entries SET {at} = {at} + 1 WHERE {LAST}" for at in ("term", "kind", "number")),
    f"UPDATE entries SET data = x'00' WHERE {LAST}",
    f"DELETE FROM entries WHERE {LAST}",
    f"DELETE FROM entries WHERE {LAST} - 1",
    "DELETE FROM entries WHERE log_index = (SELECT log_index + 1 FROM base)",
    *(f"UPDATE hard_state SET {at} = {at} + 1" for at in ("term", "commit_index", "number")),
    "UPDATE hard_state SET voted_for = 'nobody'",
    *(f"UPDATE base SET {at} = {at} + 1" for at in ("term", "log_index")),
    *(f"UPDATE meta SET value = '0' WHERE key = '{at}'" for at in ("peer_uuid", "cluster_id")),
    *(f"DELETE FROM {table}" for table in ("hard_state", "base", "meta")),
)
SNAPSHOT, JOURNAL = "snapshots/*.gaia", "raft.db-wal"
TURNS = 2


@contextmanager
def raises(kind, otherwise):
    try:
        yield
    except kind:
        return
    raise AssertionError(otherwise)


def _execute(statement, folder):
    with closing(sqlite3.Connection(folder / "raft.db", isolation_level=None)) as database:
        database.execute("PRAGMA synchronous=OFF")
        database.execute(statement)


def flip(pattern, position, folder):
    content = bytearray((path := max(folder.glob(pattern))).read_bytes())
    content[position % len(content)] ^= 1
    path.write_bytes(content)


def _cut(pattern, folder):
    os.truncate(path := max(folder.glob(pattern)), path.stat().st_size - 9)


def _remove(pattern, folder):
    for path in folder.glob(pattern):
        path.unlink()


def _flip_after_power_cut(position, folder):
    _remove("*.mark", folder)
    flip(JOURNAL, position, folder)


def _erase_commit_after_power_cut(size, folder):
    """Zeroes the start of the last frame of the last but one commit."""
    _remove("*.mark", folder)
    content = bytearray((folder / JOURNAL).read_bytes())
    commits = [at for at in range(32, len(content), 24 + 4096) if any(content[at + 4 : at + 8])]
    content[commits[-2] : commits[-2] + size] = bytes(size)
    (folder / JOURNAL).write_bytes(content)


def _evidence(folder):
    paths = (*folder.glob(SNAPSHOT), *folder.glob(JOURNAL))
    return {path.name: zlib.crc32(path.read_bytes()) for path in paths}


def check_damage(world, folder):
    """The folder is in use by n1. It has a snapshot, and ends with four writes of an entry."""
    draw = world.random("damage")
    damages = [
        *(partial(_execute, each) for each in STATEMENTS),
        *(partial(flip, SNAPSHOT, at) for at in (draw.randrange(76), 80, draw.getrandbits(20), -1)),
        *(partial(_cut, each) for each in (SNAPSHOT, JOURNAL)),
        *(partial(_remove, each) for each in (SNAPSHOT, JOURNAL, "raft.db*")),
        *(partial(_flip_after_power_cut, at) for at in (draw.randrange(8, 32), 99, 9_000)),
        *(partial(_erase_commit_after_power_cut, size) for size in (24, 512)),
    ]
    for number, damage in enumerate(damages[world.plan.seed % TURNS :: TURNS]):
        damage(copy := shutil.copytree(folder, world.folder / f"damaged-{number}"))
        evidence, what = _evidence(copy), f"{damage.func.__name__}{damage.args}"
        for start in ("first", "second"):
            with raises(StorageDamagedError, f"a peer's {start} start succeeds after {what}"):
                DataDirectory.open(copy, "n1")
        same(_evidence(copy), evidence)
        world.timeline.counts["damaged directories"] += 1
    for path, name in ((folder, "n1"), (shutil.copytree(folder, world.folder / "other"), "n2")):
        with raises(StartupError, "a peer starts on the directory of another"):
            DataDirectory.open(path, name)
    _check_backup(world.folder / "damaged.backup", draw)


def _check_backup(path, draw):
    meta, content = SnapshotMeta(9, 2, b""), draw.randbytes(BLOCK_BYTES + 9)
    digest = write_backup(path, meta, [content]).sha256
    with raises(StorageDamagedError, "an incomplete backup is saved"):
        write_backup(path, meta, [content[:-1]], sha256=digest)
    same(b"".join(read_backup(path)), content)
    flip(path.name, draw.randrange(len(content)), path.parent)
    with raises(StorageDamagedError, "a damaged backup is verified"):
        check_backup(path)


def check_damaged_transfers(store):
    """The next transfer starts anew, also after that of other content for the same entry."""
    meta = SnapshotMeta(10_000, 1, b"")
    store.incoming(meta, 4, bytes(32)).append(b"ot")
    for content in (b"date", b"dat", b"data!", b""):
        incoming = store.incoming(meta, 4, hashlib.sha256(b"data").digest())
        same(incoming.stored_size_bytes, 0)
        with raises(StorageDamagedError, "a damaged transfer is accepted"):
            incoming.append(content)
            incoming.finish()

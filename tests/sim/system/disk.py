"""Real files whose syncs take virtual time, and what a crash leaves of them."""

import os
import shutil
import sqlite3
from pathlib import Path

from tests.sim.system.kernel import KERNEL


class Disk:
    def __init__(self, draw):
        self.sync_s = 0.002
        self.folder = None
        self._draw = draw
        self._synced = {}
        """The durable content of each file that SQLite does not own, by inode."""

    def sync(self, make_durable):
        """Blocks the thread. A crash meanwhile may come before or after the data is durable."""
        took_s = self.sync_s * self._draw.uniform(0.8, 1.0)
        before_s = took_s * self._draw.random()
        KERNEL.sleep(before_s)
        result = make_durable()
        KERNEL.sleep(took_s - before_s)
        return result

    def sync_file(self, descriptor):
        self.sync(lambda: self._keep(os.fstat(descriptor).st_ino))

    def _files(self):
        found = sorted(self.folder.rglob("*"))
        return [path for path in found if path.is_file() and ".db" not in path.name]

    def _keep(self, inode=None):
        for path in self._files():
            if inode in (None, path.stat().st_ino):
                self._synced[path.stat().st_ino] = path.read_bytes()
                # Otherwise a new file could get this inode, and with it the content.
                os.open(path, os.O_RDONLY)

    def crash(self, *, loses_unsynced):
        """Continues with a copy, since a simulated process does not release its file locks."""
        copy = shutil.copytree(self.folder, Path(f"{self.folder}+"))
        for path in self._files() if loses_unsynced else ():
            content = self._synced.get(path.stat().st_ino, b"")
            (copy / path.relative_to(self.folder)).write_bytes(content)
        self.folder = copy
        self._keep()


class Database(sqlite3.Connection):
    """SQLite syncs inside its own library, so the statements that cause a sync are delayed."""

    def execute(self, sql, *parameters):
        execute = super().execute
        if sql.startswith(("COMMIT", "PRAGMA wal_checkpoint")):
            return KERNEL.process.machine.disk.sync(lambda: execute(sql))
        if sql.startswith("PRAGMA synchronous"):
            assert sql.endswith("=FULL"), "only then is a commit as durable as it is simulated"
            sql = "PRAGMA synchronous=OFF"
        return execute(sql, *parameters)

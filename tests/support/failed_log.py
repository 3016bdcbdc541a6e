"""The data directory of a peer that was killed, with a log that fails under `buggy_peer.plant`."""

import shutil

from gaia_grpc.raft.types import Entry, EntryKind, HardState, SnapshotMeta, WriteBatch
from gaia_grpc.state.base.commands import stamp
from gaia_grpc.storage.directory import DataDirectory
from gaia_grpc.storage.stopped import read_stopped
from tests.state.harness import Log, command
from tests.support.buggy_peer import POISON, STUDENT

TERM = 2
POISONED = {"enqueue_tasks": {"tasks": [{"task_type": POISON, "payload": STUDENT.encode()}]}}
HARMLESS = {"enqueue_tasks": {"tasks": [{"task_type": "essay", "payload": b"x" * 6_000}]}}


class FailedLog:
    """Has a snapshot, and an entry after it. `log` applies commands; `add` only appends them."""

    def __init__(self, folder):
        self.path = folder / "n1"
        self.log = Log()
        self.log.enqueue()
        self.snapshot = SnapshotMeta(self.log.machine.applied_index, TERM, b"")
        self._content = b"".join(self.log.machine.encode())
        self.log.enqueue()
        self._added = []

    @property
    def entries(self):
        rows = [(TERM, *each) for each in self.log.entries] + self._added
        return [
            Entry(term, index, EntryKind(kind), data)
            for index, (term, kind, data) in enumerate(rows, 1)
        ]

    def add(self, *, term=TERM, after_ms=0, kind=EntryKind.COMMAND, **fields):
        """Returns the index of the new entry."""
        now_ms = self.log.now_ms + after_ms
        data = stamp(command(**fields).SerializeToString(), now_ms, now_ms)
        self._added.append((term, kind, data if kind is EntryKind.COMMAND else b""))
        return len(self.entries)

    def store(self, *, voted_for="n2", applied=0):
        """Writes the directory, with its last commit still in the journal.

        The peer has noted that it has applied so many entries; with None it has no note.
        """
        running = self.path.with_name("running")
        directory = DataDirectory.open(running, "n1")
        entries = tuple(self.entries)
        state = HardState(entries[-1].term, voted_for, len(entries) - 1)
        directory.log.write([WriteBatch(1, state, entries)])
        writer = directory.snapshots.create(self.snapshot)
        writer.write(self._content)
        writer.commit()
        directory.note_applied(applied or 0)
        if applied is None:
            directory.applied.withdraw()
        shutil.copytree(running, self.path)
        directory.close()
        return self.path


def stored(path):
    with read_stopped(path) as stopped:
        return stopped.restored


def files_of(path):
    """Returns the bytes and the time of the last change of everything in a folder."""
    return {
        each: (each.is_file() and each.read_bytes(), each.stat().st_mtime_ns)
        for each in (path, *path.rglob("*"))
    }

"""Builds the committed log of a run, from the peers' answers and from their disks.

During the run, every peer is asked again and again for its committed entries. An entry must never
differ from an earlier answer of any peer. The content of entries is read from the files of stopped
peers. A snapshot may have replaced a part of them by then, so the record knows how much content it
has.
"""

import asyncio
import shutil
import sqlite3
import tempfile
from collections.abc import Iterable, Mapping
from contextlib import closing
from dataclasses import dataclass
from itertools import chain, zip_longest
from pathlib import Path
from typing import Any

import grpc
from gaia.cluster.v1 import cluster_pb2
from gaia.cluster.v1.cluster_pb2_grpc import ClusterServiceStub
from gaia.command.v1 import command_pb2

from tests.chaos.caller import OPTIONS

POLL_S = 0.4
PAGE_SIZE = 2_000
KIND_COMMAND = 2
Identity = tuple[Any, ...]


@dataclass(frozen=True, slots=True)
class Stored:
    """One entry as a disk holds it."""

    index: int
    term: int
    kind: int
    data: bytes


class LogRecord:
    """The known part of the committed log."""

    def __init__(self) -> None:
        self.shown: dict[int, tuple[int, int, bytes]] = {}
        """Index to (term, kind, checksum), from any peer."""
        self.content: dict[int, Stored] = {}
        self.violations: list[str] = []
        self._held: dict[str, list[Stored]] = {}

    # --- while the run goes on -------------------------------------------------------------------

    async def watch(self, addresses: Mapping[str, str], stopping: asyncio.Event) -> None:
        """Asks all peers until the end of the run."""
        async with asyncio.TaskGroup() as group:
            for node_id, address in addresses.items():
                group.create_task(self._watch_peer(node_id, address, stopping))

    async def _watch_peer(self, node_id: str, address: str, stopping: asyncio.Event) -> None:
        start = 1
        async with grpc.aio.insecure_channel(address, options=OPTIONS) as channel:
            stub = ClusterServiceStub(channel)
            while not stopping.is_set():
                request = cluster_pb2.ListLogEntriesRequest(start_index=start, page_size=PAGE_SIZE)
                try:
                    page = await stub.ListLogEntries(request, timeout=2)
                except grpc.aio.AioRpcError:
                    page = None
                if page is not None and page.entries:
                    start = self.note(node_id, page.entries) + 1
                await asyncio.sleep(POLL_S)

    def note(self, node_id: str, entries: Iterable[cluster_pb2.LogEntry]) -> int:
        """Adds committed entries of a peer; returns the index of the last one."""
        last = 0
        for entry in entries:
            last = entry.index
            found = (entry.term, int(entry.kind), entry.checksum)
            known = self.shown.setdefault(entry.index, found)
            if known != found:
                self.violations.append(
                    f"committed entry {entry.index} was of term {known[0]}, "
                    f"{node_id} now shows term {entry.term} or other content"
                )
        return last

    # --- from the disks of peers that have ended ------------------------------------------------

    def take_disk(self, node_id: str, directory: Path) -> None:
        """Reads the entries of a stopped peer, without changing its files."""
        with tempfile.TemporaryDirectory(prefix="gaia-chaos-log-") as copy:
            for name in ("raft.db", "raft.db-wal"):
                if (directory / name).exists():
                    shutil.copyfile(directory / name, Path(copy) / name)
            if (Path(copy) / "raft.db").exists():
                self._held.setdefault(node_id, []).extend(_entries(Path(copy) / "raft.db"))

    def settle(self) -> None:
        """Decides at the end which stored entries were committed.

        A stored entry with the index and the term of a committed one is that entry (Log Matching).
        """
        for node_id, entries in self._held.items():
            for entry in entries:
                shown = self.shown.get(entry.index)
                if shown is None or shown[0] != entry.term:
                    continue
                known = self.content.setdefault(entry.index, entry)
                if known != entry:
                    self.violations.append(
                        f"entry {entry.index} of term {entry.term} differs on the disk of {node_id}"
                    )
        self._held.clear()

    # --- what it says ----------------------------------------------------------------------------

    @property
    def last_index(self) -> int:
        """The last committed index of any peer."""
        return max(self.shown, default=0)

    @property
    def coverage(self) -> float:
        """Share of the committed entries whose content is known."""
        return len(self.content) / max(self.last_index, 1)

    @property
    def is_complete(self) -> bool:
        """Whether every entry from the first on is known."""
        return len(self.content) == self.last_index > 0

    def commands(self, index: int) -> list[command_pb2.Command]:
        """Returns the commands of an entry, if its content is known."""
        entry = self.content.get(index)
        if entry is None or entry.kind != KIND_COMMAND:
            return []
        command = command_pb2.Command.FromString(entry.data)
        if command.HasField("bundle"):
            return [command_pb2.Command.FromString(each) for each in command.bundle.commands]
        return [command]

    def identities(self) -> dict[Identity, list[int]]:
        """Returns for each operation the indexes at which it is in the log."""
        found: dict[Identity, list[int]] = {}
        for index in sorted(self.content):
            for command in chain.from_iterable(map(calls_of, self.commands(index))):
                for identity in command_identities(command):
                    found.setdefault(identity, []).append(index)
        return found


def _entries(database: Path) -> list[Stored]:
    try:
        with closing(sqlite3.connect(database)) as connection:
            rows = connection.execute("SELECT log_index, term, kind, data FROM entries").fetchall()
    except sqlite3.DatabaseError:  # flipped bytes, or a process that ended while it started
        return []
    return [Stored(*row) for row in rows]


def calls_of(command: command_pb2.Command) -> list[command_pb2.Command]:
    """Returns merged calls as the commands that they stand for, and any other command itself."""
    if not command.HasField("merged_calls"):
        return [command]
    calls, merged = [], command.merged_calls
    for body, request_id in zip_longest(merged.bodies, merged.request_ids, fillvalue=""):
        calls.append(command_pb2.Command.FromString(body))
        calls[-1].request_id = request_id
    return calls


def command_identities(command: command_pb2.Command) -> list[Identity]:
    """Returns the fields that identify the operations in a command."""
    if command.request_id and not command.ingress_assigned:
        return [("request", command.request_id)]
    match command.WhichOneof("body"):
        case "extend_claim":
            extend = command.extend_claim
            return [("extend", extend.task_id, extend.claim_token, extend.checkpoint.decode())]
        case "complete_tasks":
            return [
                ("complete", one.task_id, one.claim_token, one.result.decode())
                for one in command.complete_tasks.completions
            ]
        case "fail_task":
            return [("fail", command.fail_task.task_id, command.fail_task.claim_token)]
        case "release_task":
            return [("release", command.release_task.task_id, command.release_task.claim_token)]
        case "publish_metrics":
            return [
                ("batch", f"{batch.source_id}/{batch.source_epoch}/{batch.sequence}")
                for batch in command.publish_metrics.batches
            ]
        case _:
            return []

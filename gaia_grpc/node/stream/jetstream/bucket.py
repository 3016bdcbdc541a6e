"""The snapshots of a cell, in a stream of their own.

A snapshot is the messages of the subject `INDEX.UPLOAD.data`, and then one of `INDEX.UPLOAD.done`
that describes it. The object store of NATS is not used: it keeps the pieces of an interrupted
upload for good, and they would hold the data of deleted students.

A message of `INDEX.all.fence` ends all uploads from before that index, also that of a replica which
is frozen. Each piece names the last message of its subject, and the servers refuse it if another
came between. The next snapshot deletes the fence, and stands in for it.
"""

import asyncio
import os
import time
import uuid
from contextlib import suppress
from pathlib import Path

from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.errors import GaiaError, NotFoundError
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.snapshots.taking import SnapshotOutdatedError
from gaia_grpc.node.stream.jetstream.connection import Connection
from gaia_grpc.node.stream.jetstream.entries import read_next
from gaia_grpc.node.stream.jetstream.streams import Names
from gaia_grpc.storage.files import translate_os_error

_MAX_CHUNK_BYTES = 512 << 10
_HEADER_BYTES = 128
_CATCH_UP_S = 5.0
_LOOK_S = 0.05
_MAX_FILLER_BYTES = 128 << 10
"""Writes of the log wait behind each message."""


class Bucket:
    """Each call raises `UnavailableError` if the servers don't answer."""

    def __init__(self, connection: Connection, names: Names) -> None:
        self._connection = connection
        self._name = names.bucket
        self._prefix = names.subject("snapshots")

    async def newest(self) -> SnapshotSummary | None:
        """See `LogStream.newest_snapshot`."""
        complete = await self._subjects("*.*.done")
        if not complete:
            return None
        with self._connection.jetstream() as jetstream:
            message = await jetstream.get_last_msg(self._name, max(complete, key=_index_of))
        file = cluster_pb2.SnapshotFile.FromString(message.data or b"")
        return SnapshotSummary(file.index, file.term, file.size_bytes, file.sha256, file.state_hash)

    async def store(self, summary: SnapshotSummary, path: Path) -> None:
        """See `LogStream.store_snapshot`."""
        upload = f"{self._prefix}.{summary.index}.{uuid.uuid4().hex}"
        description = cluster_pb2.SnapshotFile(
            index=summary.index,
            term=summary.term,
            size_bytes=summary.size_bytes,
            sha256=summary.sha256,
            state_hash=summary.state_hash,
        )
        try:
            if await self._upload(f"{upload}.data", summary.index, path):
                await self._publish(f"{upload}.done", description.SerializeToString())
        except OSError as error:
            raise translate_os_error(error, str(path), "reading the snapshot") from error
        for subject in await self._subjects("*.*.*"):
            if _index_of(subject) < summary.index:
                await self.delete(subject)

    async def _upload(self, subject: str, index: int, path: Path) -> bool:
        """Sends the pieces of a snapshot; returns False if a newer one has replaced it."""
        try:
            # Either this upload sees a fence, or the fence sees this message and ends the upload.
            last = await self._publish(subject, b"")
            if await self._is_replaced(index):
                await self.delete(subject)
                return False
            with path.open("rb") as file:
                while piece := await asyncio.to_thread(file.read, self._chunk_bytes()):
                    last = await self._publish(subject, piece, after=last)
        except GaiaError:
            with suppress(GaiaError):  # otherwise the next snapshot deletes the pieces
                await self.delete(subject)
            if await self._is_replaced(index):
                return False
            raise
        return True

    async def fence(self, index: int) -> None:
        """See `LogStream.fence_snapshots`."""
        await self._publish(f"{self._prefix}.{index}.all.fence", b"")
        for subject in await self._subjects("*.*.data"):
            if _index_of(subject) < index:
                await self._publish(subject, b"")  # an empty piece harms no complete snapshot

    async def _is_replaced(self, index: int) -> bool:
        """Returns whether there is a newer snapshot; else raises if there is a newer fence."""
        subjects = await self._subjects("*.*.*")
        newer = {each.rpartition(".")[2] for each in subjects if _index_of(each) > index}
        if "fence" in newer and "done" not in newer:
            raise SnapshotOutdatedError("the snapshot holds data that was deleted meanwhile")
        return "done" in newer

    async def fill(self, size_bytes: int) -> list[str]:
        """See `LogStream.fill_snapshots`. By its index 0, each snapshot deletes what is left.

        Returns the servers that have missed it. When they catch up, they skip what is deleted.
        """
        subject = f"{self._prefix}.0.{uuid.uuid4().hex}.filler"
        chunk_bytes = min(_MAX_FILLER_BYTES, self._chunk_bytes())
        try:
            for _ in range(0, size_bytes, chunk_bytes):
                # Random, because the servers compress their own Raft logs.
                await self._publish(subject, os.urandom(chunk_bytes))
            return await self._wait_for_servers()
        finally:
            with suppress(GaiaError):
                await self.delete(subject)

    async def _wait_for_servers(self) -> list[str]:
        """Waits until each server has all messages so far; returns those that don't get them.

        The flag `current` can't tell: it is false for a healthy server that is busy.
        """
        stored: set[str | None] = set()
        until_s = time.monotonic() + _CATCH_UP_S
        while True:
            with self._connection.jetstream() as jetstream:
                cluster = (await jetstream.stream_info(self._name)).cluster
            others = (cluster and cluster.replicas) or []
            # A new leader knows no lag of a server from which it has not heard.
            stored.update(at.name for at in others if at.active and not (at.lag or at.offline))
            behind = sorted(str(each.name) for each in others if each.name not in stored)
            if not behind or time.monotonic() > until_s:
                return behind
            await asyncio.sleep(_LOOK_S)

    async def load(self, summary: SnapshotSummary, path: Path) -> None:
        """See `LogStream.load_snapshot`."""
        for done in (await self._subjects(f"{summary.index}.*.done"))[:1]:
            try:
                await self._download(done.removesuffix("done") + "data", path)
            except OSError as error:
                raise translate_os_error(error, str(path), "writing the snapshot") from error
        if await self.newest() != summary:  # some of its pieces may have been deleted
            raise NotFoundError(f"the snapshot at {summary.index} is replaced")

    async def delete(self, subject: str | None = None) -> None:
        """Deletes the messages of one subject, or all."""
        with self._connection.jetstream() as jetstream:
            await jetstream.purge_stream(self._name, subject=subject)

    def _chunk_bytes(self) -> int:
        return min(_MAX_CHUNK_BYTES, self._connection.max_payload_bytes - _HEADER_BYTES)

    async def _download(self, subject: str, path: Path) -> None:
        position = 0
        with path.open("wb") as file:
            while piece := await read_next(self._connection, self._name, position + 1, subject):
                position = piece.index
                await asyncio.to_thread(file.write, piece.data)

    async def _publish(self, subject: str, data: bytes, after: int = 0) -> int:
        """Returns the message's number. With `after`, that must be the subject's last message."""
        headers = {"Nats-Expected-Last-Subject-Sequence": str(after)} if after else None
        with self._connection.jetstream() as jetstream:
            return (await jetstream.publish(subject, data, headers=headers)).seq

    async def _subjects(self, pattern: str) -> list[str]:
        with self._connection.jetstream() as jetstream:
            info = await jetstream.stream_info(self._name, f"{self._prefix}.{pattern}")
        return sorted(info.state.subjects or ())


def _index_of(subject: str) -> int:
    index = subject.split(".")[-3]
    return int(index) if index.isdecimal() else 0

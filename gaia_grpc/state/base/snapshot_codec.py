"""Snapshots as bytes: size-delimited `gaia.command.v1.SnapshotRecord`s, header first, trailer last.

Parts encode the messages of their sections. The record around each message is one tag and one size.
They are written by hand here, so that no message is encoded twice.
"""

import hashlib
from collections.abc import Iterator, Sequence

from gaia.command.v1 import snapshot_pb2
from google.protobuf.message import Message

from gaia_grpc.common.wire import varint
from gaia_grpc.errors import InvariantError, invariant
from gaia_grpc.state.base.snapshot import Part

# A peer with an older version may get the file. New sections, fields or formats may only be written
# at a feature level that excludes such peers.
FORMAT = 1
HEADER = "header"
TRAILER = "trailer"
MAX_RECORD_BYTES = 64 << 20
"""A larger size is damage: a task's payload, checkpoint and result are a few MiB at most."""

LENGTH_DELIMITED = 2
"""Wire type of nested messages in protobuf."""


def tag_of(name: str) -> int:
    """Returns the tag of a section: that of its field in `SnapshotRecord`."""
    number: int = snapshot_pb2.SnapshotRecord.DESCRIPTOR.fields_by_name[name].number
    return number << 3 | LENGTH_DELIMITED


def frame(tag: bytes, message: bytes) -> bytes:
    """Returns one record with its size; `tag` is already encoded."""
    size = varint(len(message))
    return varint(len(tag) + len(size) + len(message)) + tag + size + message


class SnapshotEncoder:
    """A snapshot that is being taken. `index` and `state_hash` are those of its last entry.

    `take` returns all of it. A caller that hashes the bytes anyway uses `take_records` and
    `trailer` instead, so that they are hashed only once.
    """

    def __init__(self, header: snapshot_pb2.SnapshotHeader, parts: Sequence[Part]) -> None:
        self.index: int = header.index
        self.state_hash: bytes = header.state_hash
        self._parts = parts
        self._digest = hashlib.sha256()
        self._closed = False
        self._complete = False
        self._has_trailer = False
        self._record_count = 0
        # All parts are frozen here, in the same turn of the event loop as the header.
        sections = [(varint(tag_of(part.name)), part.freeze()) for part in parts]
        self._frames = self._walk(header, sections)

    @property
    def closed(self) -> bool:
        """The snapshot is complete or was given up."""
        return self._closed

    def take(self, max_records: int) -> bytes:
        """Returns the next bytes: up to `max_records` whole records, or none after the last.

        Raises `InvariantError` if the snapshot was given up: the bytes taken so far are no
        snapshot.
        """
        records = self.take_records(max_records)
        self._digest.update(records)
        if self._complete and not self._has_trailer:
            return records + self.trailer(self._digest.digest())
        return records

    def take_records(self, max_records: int) -> bytes:
        """Like `take`, but ends before the trailer."""
        if self._complete:
            return b""
        if self._closed:
            raise InvariantError("the snapshot was given up")
        taken = []
        for _ in range(max(1, max_records)):
            record = next(self._frames, None)
            if record is None:
                self._complete = True
                self.close()
                break
            taken.append(record)
        self._record_count += len(taken)
        return b"".join(taken)

    def trailer(self, digest: bytes) -> bytes:
        """Returns the last record, given the SHA-256 of all bytes before it."""
        invariant(self._complete, "the snapshot has further records")
        self._has_trailer = True
        trailer = snapshot_pb2.SnapshotTrailer(record_count=self._record_count, digest=digest)
        return _message_frame(TRAILER, trailer)

    def encode_rest(self) -> None:
        """Encodes all that is left now, and lets the parts go; `take` goes on as before."""
        self._frames = iter(list(self._frames))
        for part in self._parts:
            part.thaw()
        self._parts = ()

    def close(self) -> None:
        """Ends the snapshot, or gives it up; may be called again."""
        if self._closed:
            return
        self._closed = True
        self._frames = iter(())
        for part in self._parts:
            part.thaw()

    def _walk(
        self,
        header: snapshot_pb2.SnapshotHeader,
        sections: Sequence[tuple[bytes, Iterator[bytes]]],
    ) -> Iterator[bytes]:
        yield _message_frame(HEADER, header)
        for tag, records in sections:
            for record in records:
                yield frame(tag, record)


def _message_frame(name: str, message: Message) -> bytes:
    return frame(varint(tag_of(name)), message.SerializeToString(deterministic=True))

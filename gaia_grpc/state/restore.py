"""Builds a machine from a snapshot's bytes, record by record as they arrive."""

import hashlib

from gaia.command.v1 import snapshot_pb2

from gaia_grpc.common.wire import read_varint
from gaia_grpc.errors import StorageDamagedError, StorageError
from gaia_grpc.state.base.commands import FEATURE_LEVEL, FIRST_LEVEL
from gaia_grpc.state.base.old_quotes import DEFAULT_PYTHON
from gaia_grpc.state.base.snapshot_codec import FORMAT, HEADER, MAX_RECORD_BYTES, TRAILER, tag_of
from gaia_grpc.state.cluster import too_new_text
from gaia_grpc.state.machine import StateMachine

MAX_VARINT_BYTES = 4
"""Enough for `MAX_RECORD_BYTES`."""


class SnapshotDecoder:
    """Builds a `StateMachine`. After an error it must not be used any more."""

    def __init__(self, previous_python: str = DEFAULT_PYTHON) -> None:
        self._machine = StateMachine(previous_python)
        self._buffer = bytearray()
        self._digest = hashlib.sha256()
        self._count = 0
        self._complete = False
        self._trailer_tag = tag_of(TRAILER)
        # Sections come in the order of the parts.
        self._tags = [tag_of(part.name) for part in self._machine.parts]
        self._place = 0

    @property
    def machine(self) -> StateMachine:
        """The machine that is being built; only `finish` makes it usable."""
        return self._machine

    def feed(self, data: bytes) -> None:
        """Takes the next bytes, cut anywhere. Damaged or too new ones raise `StorageError`."""
        buffer = self._buffer
        buffer += data
        start = 0
        while True:
            found = read_size(buffer, start)
            if found is None:
                break
            body, size = found
            if size > MAX_RECORD_BYTES:
                raise damaged(f"a record of {size} bytes")
            end = body + size
            if end > len(buffer):
                break
            if self._complete:
                raise damaged("records behind the trailer")
            self._record(bytes(buffer[start:end]), body - start)
            start = end
        del buffer[:start]

    def finish(self) -> StateMachine:
        """Returns the machine. Raises `StorageDamagedError` if bytes are missing or left over."""
        if not self._complete or self._buffer:
            raise damaged("it is cut short" if not self._complete else "bytes behind the trailer")
        try:
            for part in self._machine.parts:
                part.loaded()
        except Exception as error:
            raise damaged(f"its records do not fit together: {error!r}") from error
        return self._machine

    def _record(self, data: bytes, start: int) -> None:
        """Loads one record: from `start` on a tag, the size of its message, and the message."""
        tag = read_size(data, start)
        size = read_size(data, tag[0]) if tag is not None else None
        if tag is None or size is None or size[0] + size[1] != len(data):
            raise damaged("a record that is no record")
        try:
            self._dispatch(tag[1], data[size[0] :])
        except StorageError:
            raise
        except Exception as error:
            # A table may raise any error for a record that no table wrote.
            raise damaged(f"record {self._count + 1}: {error!r}") from error
        self._digest.update(data)
        self._count += 1

    def _dispatch(self, tag: int, message: bytes) -> None:
        if self._count == 0:
            if tag != tag_of(HEADER):
                raise damaged("it does not begin with a header")
            self._header(snapshot_pb2.SnapshotHeader.FromString(message))
        elif tag == self._trailer_tag:
            self._trailer(snapshot_pb2.SnapshotTrailer.FromString(message))
        else:
            while self._place < len(self._tags) and self._tags[self._place] != tag:
                self._place += 1
            if self._place == len(self._tags):
                raise damaged("a section that this version does not know, or at a wrong place")
            self._machine.parts[self._place].load(message)

    def _header(self, header: snapshot_pb2.SnapshotHeader) -> None:
        if header.format != FORMAT:
            raise damaged(f"its format is {header.format}; this version reads {FORMAT}")
        if header.feature_level > FEATURE_LEVEL:
            raise StorageError(too_new_text(header.feature_level))
        if header.feature_level < FIRST_LEVEL:
            raise damaged(f"its feature level is {header.feature_level}")
        if len(header.state_hash) != self._digest.digest_size:
            raise damaged("it has no chain hash")
        self._machine.restore_header(header)

    def _trailer(self, trailer: snapshot_pb2.SnapshotTrailer) -> None:
        if trailer.record_count != self._count:
            raise damaged(f"{self._count} records, and not {trailer.record_count} as it says")
        if trailer.digest != self._digest.digest():
            raise damaged("its digest does not match")
        self._complete = True


def damaged(what: str) -> StorageDamagedError:
    """Builds the error for a damaged snapshot; `what` says what is wrong."""
    return StorageDamagedError(f"the snapshot is damaged: {what}")


def read_size(data: bytes | bytearray, start: int) -> tuple[int, int] | None:
    """Reads a size or tag; returns (position after it, value), or None if it is cut short."""
    try:
        return read_varint(data, start, MAX_VARINT_BYTES)
    except IndexError:
        return None
    except ValueError:
        raise damaged("a size that is none") from None

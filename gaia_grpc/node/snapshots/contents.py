"""Tells what a snapshot holds. It reads record by record, and builds no state."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from gaia.access.v1 import access_pb2
from gaia.command.v1 import access_record_pb2, snapshot_pb2
from google.protobuf.message import DecodeError

from gaia_grpc.state.base.snapshot_codec import HEADER, MAX_RECORD_BYTES
from gaia_grpc.state.restore import damaged, read_size


class Principal(NamedTuple):
    """A person or program. `role` is a word such as `teacher`."""

    principal_id: str
    role: str
    token_ends_ms: tuple[int, ...]
    """The latest wall time at which each token can end; 0 if it has no end."""


@dataclass(frozen=True, slots=True)
class Contents:
    """Counts of a snapshot's records. `students` are those in a roster or with metrics."""

    last_change_ms: int
    """Wall time of the last command. The log time may be behind it."""
    classrooms: int
    students: int
    tasks: int
    alerts: int
    principals: tuple[Principal, ...]

    @property
    def is_empty(self) -> bool:
        """Whether it holds no more than a new cluster, which may have principals and alerts."""
        return not (self.classrooms or self.students or self.tasks)

    def find_valid_tokens(self, wall_ms: int) -> list[Principal]:
        """Returns the principals that have a token which may be valid at that time."""
        return [
            each
            for each in self.principals
            if any(not end_ms or end_ms > wall_ms for end_ms in each.token_ends_ms)
        ]


def first_header(content: Iterable[bytes]) -> snapshot_pb2.SnapshotHeader:
    """Returns the header, and takes no chunk after it. Raises `StorageDamagedError`."""
    return _header(_records(content))


def count_contents(content: Iterable[bytes]) -> Contents:
    """Reads a whole snapshot. Raises `StorageDamagedError`."""
    records = _records(content)
    header = _header(records)
    wall_ms = header.wall_ms or header.elapsed_ms
    lag_ms = max(wall_ms - header.elapsed_ms, 0)
    sections = Counter[str | None]()
    students: set[str] = set()
    principals = []
    for record in records:
        section = record.WhichOneof("body")
        if section == "classroom":
            students.update(record.classroom.student_ids)
            if record.classroom.further_piece:
                continue
        elif section == "window":
            students.add(record.window.student_id)
        elif section == "history":
            students.add(record.history.student_id)
        elif section == "answer":
            students.add(record.answer.student_id)
        elif section == "principal":
            principals.append(_principal(record.principal, lag_ms))
        sections[section] += 1
    return Contents(
        last_change_ms=wall_ms,
        classrooms=sections["classroom"],
        students=len(students),
        tasks=sections["task"],
        alerts=sections["alert"],
        principals=tuple(sorted(principals)),
    )


def _principal(record: access_record_pb2.PrincipalRecord, lag_ms: int) -> Principal:
    roles = access_pb2.Role
    role = roles.Name(record.role) if record.role in roles.values() else "unknown"
    ends_ms = tuple(each.expire_ms and each.expire_ms + lag_ms for each in record.credentials)
    return Principal(record.principal_id, role.removeprefix("ROLE_").lower(), ends_ms)


def _header(records: Iterator[snapshot_pb2.SnapshotRecord]) -> snapshot_pb2.SnapshotHeader:
    first = next(records, None)
    if first is None or first.WhichOneof("body") != HEADER:
        raise damaged("it does not begin with a header")
    return first.header


def _records(content: Iterable[bytes]) -> Iterator[snapshot_pb2.SnapshotRecord]:
    buffer = bytearray()
    for data in content:
        buffer += data
        start = 0
        while (found := read_size(buffer, start)) is not None:
            body, size = found
            if size > MAX_RECORD_BYTES:
                raise damaged(f"a record of {size} bytes")
            if body + size > len(buffer):
                break
            start = body + size
            try:
                yield snapshot_pb2.SnapshotRecord.FromString(bytes(buffer[body:start]))
            except DecodeError as error:
                raise damaged("a record that is no record") from error
        del buffer[:start]
    if buffer:
        raise damaged("it is cut short")

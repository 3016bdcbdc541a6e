"""The names that teachers have typed. Each goes with its member, or when its class is long unused.

A record is only replaced as a whole and never changed. So a snapshot needs no copies of records.
"""

from bisect import bisect_left, insort
from collections.abc import Collection, Iterator, Mapping
from typing import Final, NamedTuple

from gaia.command.v1 import join_record_pb2
from gaia.join.v1 import join_pb2

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Section
from gaia_grpc.state.schools.classrooms import ClassroomTable

RETENTION_MS: Final = 400 * 86_400_000
ERASED_AT_ONCE: Final = 100


class Record(NamedTuple):
    """See `NamesRecord`."""

    names: Mapping[str, str]
    used_ms: int


class Names:
    """By classroom and student."""

    def __init__(self, context: Context, classrooms: ClassroomTable) -> None:
        self._context = context
        self._records: dict[str, Record] = {}
        self._by_use: list[tuple[int, str]] = []
        self.part = Section("names", self._freeze, self._load)
        classrooms.followers.append(self._follow_roster)

    def of(self, classroom_id: str) -> Mapping[str, str]:
        known = self._records.get(classroom_id)
        return {} if known is None else known.names

    def put(self, classroom_id: str, changed: Mapping[str, str]) -> None:
        """Sets names, and removes the empty ones. The retention of all begins anew."""
        names = {at: name for at, name in {**self.of(classroom_id), **changed}.items() if name}
        if any(at not in names for at in self.of(classroom_id)):
            self._context.note_deletion()
        self._replace(classroom_id, Record(names, self._context.now_ms))

    def _follow_roster(self, classroom_id: str, left: Collection[str], is_deleted: bool) -> None:
        del is_deleted  # then all have left
        if left and (known := self._records.get(classroom_id)):
            names = {at: name for at, name in known.names.items() if at not in left}
            if len(names) < len(known.names):
                self._context.note_deletion()
            self._replace(classroom_id, Record(names, known.used_ms))

    def erase_expired(self) -> None:
        """Drops the names of some classrooms that have been unused for too long."""
        context = self._context
        for used_ms, classroom_id in self._by_use[:ERASED_AT_ONCE]:
            if used_ms + context.calendar.spared_ms(used_ms) + RETENTION_MS > context.now_ms:
                break
            self._replace(classroom_id, Record({}, 0))

    def _replace(self, classroom_id: str, record: Record) -> None:
        if known := self._records.pop(classroom_id, None):
            del self._by_use[bisect_left(self._by_use, (known.used_ms, classroom_id))]
        if record.names:
            self._records[classroom_id] = record
            insort(self._by_use, (record.used_ms, classroom_id))
        self._context.touch(topics.joining(classroom_id))

    def _freeze(self) -> Iterator[bytes]:
        # Copied now and not in the generator's first step: the table may have changed by then.
        records = [(each, self._records[each]) for _, each in self._by_use]
        return (_encode(*each) for each in records)

    def _load(self, data: bytes) -> None:
        stored = join_record_pb2.NamesRecord.FromString(data)
        names = {each.student_id: each.name for each in stored.names}
        self._records[stored.classroom_id] = Record(names, stored.used_ms)
        insort(self._by_use, (stored.used_ms, stored.classroom_id))


def _encode(classroom_id: str, record: Record) -> bytes:
    names = [
        join_pb2.TypedName(student_id=at, name=record.names[at]) for at in sorted(record.names)
    ]
    stored = join_record_pb2.NamesRecord(
        classroom_id=classroom_id, names=names, used_ms=record.used_ms
    )
    return stored.SerializeToString(deterministic=True)

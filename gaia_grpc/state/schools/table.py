"""The schools that live in this cell, and those that lived here and moved away.

Apply checks the school of each call at its place in the log. So a peer that lags behind, or a
client with an old address, never writes for a school that has moved.
"""

from bisect import bisect_right, insort
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from gaia.command.v1 import command_pb2, query_pb2, snapshot_pb2
from gaia.school.v1 import school_pb2

from gaia_grpc.state.base import page_tokens, refusal, topics
from gaia_grpc.state.base.commands import SCHOOLS_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.declarations import Scope
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.base.timestamps import timestamp


@dataclass(frozen=True, slots=True)
class School:
    """One school. It stays known after it has moved, so that callers learn where it is."""

    school_id: str
    open: bool
    moved_to: str
    update_ms: int
    update_index: int
    prefixed_ids: bool = False

    def message(self) -> school_pb2.School:
        return school_pb2.School(
            school_id=self.school_id,
            open=self.open,
            moved_to_cell_id=self.moved_to,
            update_time=timestamp(self.update_ms),
            prefixed_ids=self.prefixed_ids,
        )

    def encode(self) -> bytes:
        """Returns its record in a snapshot."""
        return snapshot_pb2.SchoolRecord(
            school_id=self.school_id,
            open=self.open,
            moved_to_cell_id=self.moved_to,
            update_ms=self.update_ms,
            update_index=self.update_index,
            prefixed_ids=self.prefixed_ids,
        ).SerializeToString(deterministic=True)


class SchoolTable:
    """A record is only replaced as a whole. So a snapshot needs no copies of records."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._records: dict[str, School] = {}
        self._ids: list[str] = []
        """Ids of all schools, sorted."""
        self._last_index = 0
        """Log index of the last change."""
        self.commands: Mapping[str, CommandHandler] = {
            "put_school": self.put,
            "close_school": self.close,
        }
        self.queries: Mapping[str, QueryHandler] = {"list_schools": self.list_page}
        self.parts: Sequence[Part] = (Section("school", self._freeze, self._load),)

    def settings_changed(self) -> None:
        """A lower limit rejects new schools and removes none."""

    def knows(self, school_id: str) -> bool:
        """Returns whether a school lives here or has lived here."""
        return school_id in self._records

    def is_open(self, school_id: str) -> bool:
        """Returns whether a school lives here."""
        known = self._records.get(school_id)
        return known is not None and known.open

    def check(self, school_id: str, scope: Scope) -> str:
        """Returns the school that a call named. Raises `Refused` if it does not live here.

        The refusal is not kept for a request_id, since the school may come back.
        """
        # Older versions don't know the field, and apply the command.
        if not school_id or self._context.feature_level < SCHOOLS_LEVEL:
            return ""
        known = self._records.get(school_id)
        if known is not None and (known.open or scope is Scope.ENDING):
            return school_id
        details = {"school_id": school_id}
        if known is not None and known.moved_to:
            details["cell_id"] = known.moved_to
        raise refusal.refused(
            refusal.FAILED_PRECONDITION,
            "WRONG_CELL",
            f"the school {school_id} does not live in this cell",
            details=details,
            transient=True,
        )

    # --- commands

    def put(self, body: command_pb2.PutSchool) -> command_pb2.CommandResult:
        """Makes this cell serve a school."""
        if not body.school_id:
            raise refusal.invalid("school_id", "school_id is empty")
        most = self._context.settings.integer("school.max_schools")
        if body.school_id not in self._records and len(self._ids) >= most:
            raise refusal.full("TOO_MANY_SCHOOLS", "too many schools (school.max_schools)")
        return self._change(body.school_id, is_open=True, moved_to="")

    def close(self, body: command_pb2.CloseSchool) -> command_pb2.CommandResult:
        """Ends the service for a school. A second call may correct where it moved."""
        if body.school_id not in self._records:
            raise refusal.not_found("school", body.school_id)
        return self._change(body.school_id, is_open=False, moved_to=body.to_cell_id)

    def set_prefixed(self, school_id: str, prefixed: bool) -> None:
        """Remembers for later imports whether a school's ids have its prefix."""
        known, context = self._records[school_id], self._context
        if known.prefixed_ids != prefixed:
            self._store(replace(known, update_index=context.index, prefixed_ids=prefixed))
            context.touch(topics.SCHOOLS)

    def _change(self, school_id: str, *, is_open: bool, moved_to: str) -> command_pb2.CommandResult:
        known = self._records.get(school_id)
        if known is None or (known.open, known.moved_to) != (is_open, moved_to):
            context = self._context
            prefixed = known is not None and known.prefixed_ids
            known = School(school_id, is_open, moved_to, context.now_ms, context.index, prefixed)
            self._store(known)
            context.touch(topics.SCHOOLS)
        return command_pb2.CommandResult(school=known.message())

    def _store(self, record: School) -> None:
        if record.school_id not in self._records:
            insort(self._ids, record.school_id)
        self._records[record.school_id] = record
        self._last_index = max(self._last_index, record.update_index)

    # --- queries

    def list_page(self, body: school_pb2.ListSchoolsRequest, now_ms: int) -> query_pb2.QueryResult:
        """Returns one page, sorted by id. Without a change since `after_index` it costs nothing."""
        del now_ms
        size = page_tokens.page_size(body.page_size)
        after = page_tokens.decode(body, body.page_token)
        answer = school_pb2.ListSchoolsResponse(
            through_index=self._last_index, cluster_id=self._context.cluster_id
        )
        ids = self._ids if self._last_index > body.after_index else []
        for school_id in ids[bisect_right(ids, after) :]:
            record = self._records[school_id]
            if record.update_index <= body.after_index:
                continue
            if len(answer.schools) == size:
                answer.next_page_token = page_tokens.encode(body, answer.schools[-1].school_id)
                break
            answer.schools.append(record.message())
        return query_pb2.QueryResult(list_schools=answer)

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        records = [self._records[school_id] for school_id in self._ids]
        return (record.encode() for record in records)

    def _load(self, data: bytes) -> None:
        stored = snapshot_pb2.SchoolRecord.FromString(data)
        if self._ids and stored.school_id <= self._ids[-1]:
            raise ValueError(f"the school {stored.school_id} is out of order")
        self._store(
            School(
                stored.school_id,
                stored.open,
                stored.moved_to_cell_id,
                stored.update_ms,
                stored.update_index,
                stored.prefixed_ids,
            )
        )

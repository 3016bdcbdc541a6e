"""The caller of the running call, and the school that it named.

Commands and queries carry both, so that the state can judge them where they stand in the log. Work
that several callers share runs in a task of its own, so each of its items has an `Origin`.
"""

from collections.abc import Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from gaia.access.v1 import access_pb2
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.services.port.metadata import Metadata, check_id, find_text

SCHOOL_KEY: Final = "gaia-school"
OF_THE_CELL: Final = (
    "/gaia.cluster.v1.",
    "/gaia.school.v1.",
    "/gaia.access.v1.",
    "/grpc.",
)
"""Calls that concern the cell itself, so they are served whatever school they name."""


@dataclass(frozen=True, slots=True)
class Caller:
    """A principal, as one of its tokens shows."""

    credential: int
    """Number of the credential in the state."""
    credential_id: str
    principal_id: str
    role: access_pb2.Role.ValueType
    teacher_id: str = ""
    expire_ms: int = 0
    """Log time at which the credential expires; 0 if it does not."""
    mark: bytes = field(init=False, repr=False)
    """A serialized Command with only the credential; commands are extended by it."""

    def __post_init__(self) -> None:
        mark = command_pb2.Command(credential=self.credential).SerializeToString()
        object.__setattr__(self, "mark", mark)


CALLER: Final[ContextVar[Caller | None]] = ContextVar("caller", default=None)
"""None in an open cluster, and for work that a peer does by itself."""


SCHOOL: Final[ContextVar[str]] = ContextVar("school", default="")
"""The school that the call named; mostly empty."""


CONCERNED: Final[ContextVar[Sequence[str]]] = ContextVar("concerned", default=())
"""Students whom the call concerned although its answer does not name them; for the audit log."""


class Origin(NamedTuple):
    """Where an item of a shared command comes from."""

    credential: int = 0
    """Number of the caller's credential; 0 in an open cluster."""
    school_id: str = ""


def origin() -> Origin:
    """Returns the origin of the running call."""
    caller = CALLER.get()
    return Origin(0 if caller is None else caller.credential, SCHOOL.get())


def clear_origin() -> None:
    """Begins a call as nobody, for no school. Its task may have served another call before."""
    if CALLER.get() is not None:
        CALLER.set(None)
    if SCHOOL.get():
        SCHOOL.set("")
    if CONCERNED.get():
        CONCERNED.set(())


def take_school(method: str, metadata: Metadata) -> None:
    """Sets `SCHOOL` for the call. Raises `InvalidArgumentError` if it names no valid id."""
    named = find_text(metadata, SCHOOL_KEY)
    if named is not None and not method.startswith(OF_THE_CELL):
        SCHOOL.set(check_id(SCHOOL_KEY, named))


def mark() -> bytes:
    """Returns a serialized Command with only the origin; commands are extended by it."""
    caller, school_id = CALLER.get(), SCHOOL.get()
    credential = b"" if caller is None else caller.mark
    if not school_id:
        return credential
    return credential + command_pb2.Command(school_id=school_id).SerializeToString()


def signed(query: query_pb2.Query) -> query_pb2.Query:
    """Adds the origin to a query."""
    query.credential, query.school_id = origin()
    return query


def fill_teacher(request: Any) -> None:
    """Fills in the teacher_id of a change, if its caller is a teacher.

    The state refuses another teacher's. In lists the field is a filter, and may stay empty.
    """
    caller = CALLER.get()
    if caller is None or not caller.teacher_id:
        return
    fields = request.DESCRIPTOR.fields_by_name
    if "teacher_id" in fields and "request_id" in fields and not request.teacher_id:
        request.teacher_id = caller.teacher_id

"""Finds what a call is about: the target of its request, and the students in its answers.

A read is logged once in 5 minutes for each student, access token, kind of call and peer.
"""

import unicodedata
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Any, Final

from gaia.task.v1 import task_pb2
from google.protobuf.message import Message
from google.protobuf.text_format import MessageToString

from gaia_grpc.common.ids import MAX_CHARACTERS

TARGETS: Final = (
    "student_id", "alert_id", "classroom_id", "task_id", "task_type", "principal_id", "node_id",
    "teacher_id", "school_id", "account", "lms_id",
)  # fmt: skip
"""Fields that say what a call is about; the first one that is set counts."""
PARTS: Final = ("filter", "policy", "budget")
STUDENT: Final = "student:"
MAX_TARGET_CHARACTERS: Final = 4_096
"""Enough for the names of all settings. An id is cut much sooner."""
NAME_AGAIN_S: Final = 300.0
MAX_NAMED: Final = 200_000


def target_of(request: Any) -> str:
    """Returns kind and id of what a request is about, like `student:pupil-17`.

    The request may be unchecked and from anybody, so the text is cut.
    """
    fields = request.DESCRIPTOR.fields_by_name if isinstance(request, Message) else {}
    if isinstance(request, task_pb2.BulkUpdateTasksRequest):
        selection = task_pb2.BulkUpdateTasksRequest(
            action=request.action, filter=request.filter, dry_run=request.dry_run
        )
        return f"tasks:{MessageToString(selection, as_one_line=True)}"[:MAX_TARGET_CHARACTERS]
    if fields and "Schedule" in request.DESCRIPTOR.name:
        named = getattr(request, "schedule", request)
        return f"schedule:{getattr(named, 'name', '')[: 2 * MAX_CHARACTERS + 1]}"
    for name in TARGETS:
        value = getattr(request, name) if name in fields else ""
        if value:
            # A letter with two accents may have come as three characters.
            normal = unicodedata.normalize("NFC", value[: 3 * MAX_CHARACTERS])
            return f"{name.removesuffix('_id')}:{normal[:MAX_CHARACTERS]}"
    for name in PARTS:
        if name in fields:
            return target_of(getattr(request, name))
    if isinstance(request, task_pb2.PutLimitRequest):
        return f"limit:{request.limit.name[:MAX_CHARACTERS]}"
    if isinstance(request, task_pb2.DeleteLimitRequest):
        return f"limit:{request.name[:MAX_CHARACTERS]}"
    if "changes" in fields:
        names = sorted(change.name for change in request.changes[:MAX_TARGET_CHARACTERS])
        return f"setting:{','.join(names)}"[:MAX_TARGET_CHARACTERS]
    return ""


def students_in(answer: Any) -> Iterator[str]:
    """Yields the student of each record in an answer. A roster is no record of a student."""
    for name in _fields_with_students(answer.DESCRIPTOR):
        value = getattr(answer, name)
        if name == "student_id":
            if value:
                yield value
        else:
            for part in (value,) if isinstance(value, Message) else value:
                yield from students_in(part)


@cache
def _fields_with_students(descriptor: Any) -> tuple[str, ...]:
    return tuple(
        each.name
        for each in descriptor.fields
        if each.name == "student_id"
        or (each.message_type is not None and _fields_with_students(each.message_type))
    )


class NamedStudents:
    """The students that each caller's lines have named lately.

    A board reads the same class every few seconds. Its lines name each student once in 5 minutes.
    """

    def __init__(self, now_s: Callable[[], float]) -> None:
        self._now_s = now_s
        self._since_s = now_s()
        self._named: set[tuple[str, str, str]] = set()

    def new_of(self, student_ids: Iterable[str], credential_id: str, method: str) -> list[str]:
        """Returns the students that are not named yet, and remembers them."""
        now_s = self._now_s()
        if now_s - self._since_s >= NAME_AGAIN_S or len(self._named) >= MAX_NAMED:
            self._named, self._since_s = set(), now_s
        new = {(credential_id, method, each) for each in student_ids} - self._named
        self._named |= new
        return sorted(student_id for _, _, student_id in new)

"""The one rule by which grid, board and projector call a student in, offline or out.

On the socket, `presence` of the topic `set` has these fields for each student of the roster:
`state`, the `question_id` on the student's screen, the questions at which the student is `writing`,
and `since_ms`. The state is `online` or `offline` if the student's page has reported its position.
Otherwise it is `in` if a device has joined under the student's name, and `out` if none has.
"""

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Any, Literal, NamedTuple

from gaia.answer.v1 import answer_pb2
from gaia.join.v1 import join_pb2


class Presence(NamedTuple):
    """All states but `out` count as in. Plain `in` is a held name whose page tells nothing."""

    state: Literal["out", "in", "online", "offline"]
    question_id: str = ""
    writing: tuple[str, ...] = ()
    since_ms: int = 0


def read_presence(
    members: Iterable[join_pb2.Member], places: Iterable[answer_pb2.Place]
) -> dict[str, Presence]:
    """Returns one record for each member, since a removed one would cost readers a snapshot."""
    by_student = {each.student_id: each for each in places}
    return {each.student_id: _of(each, by_student.get(each.student_id)) for each in members}


def _of(member: join_pb2.Member, place: answer_pb2.Place | None) -> Presence:
    if place is None:
        return Presence("in" if member.HasField("hold") and not member.hold.has_left else "out")
    writing = tuple(place.writing_question_ids)
    if place.online:
        return Presence("online", place.question_id, writing, place.since_ms)
    return Presence("offline", "", writing, place.since_ms)  # she may have moved on


def count_presence(students: Collection[Presence]) -> dict[str, Any]:
    """Returns only numbers, for the projector."""
    return {
        "states": Counter(each.state for each in students),
        "at": Counter(each.question_id for each in students if each.question_id),
        "writing": Counter(one for each in students for one in each.writing),
    }

"""Which answers a device may see, and the device that a student had in her last lesson.

Answers are numbered as they come, and a name has one holder at a time. So the answers of a device
are spans of numbers. `edges` lists where these begin and end, ascending; the last span of a hold
has no end.

A device is remembered only while one of its answers or their result is kept, so it needs no timer.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from gaia.command.v1.join_record_pb2 import DeviceRecord, DevicesRecord, HoldRecord

from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base.snapshot import Frozen, records_section

type Edges = tuple[int, ...]
ALL_ANSWERS: Final[Edges] = (0,)
MAX_SPANS: Final = 10
"""Of a remembered device. A span ends only where another device has handed in."""


def edges_of(hold: HoldRecord) -> Edges:
    return (*hold.earlier_edges, hold.first_answer)


def shows(edges: Edges, number: int) -> bool:
    return bool(bisect_right(edges, number) % 2)


def _fewest(edges: Iterable[int], numbers: Sequence[int]) -> list[int]:
    """Returns edges that show the same of `numbers`: two with no number between them cancel."""
    kept: list[int] = []
    for edge in edges:
        if kept and bisect_left(numbers, kept[-1]) == bisect_left(numbers, edge):
            kept.pop()
        else:
            kept.append(edge)
    return kept


class Devices:
    """By classroom and student. A record is replaced, never changed."""

    def __init__(self, answers: AnswerStore) -> None:
        self._answers = answers
        self._rooms: dict[str, dict[str, DeviceRecord]] = {}
        self._frozen = Frozen(self._rooms, _encode)
        self.part = records_section("devices", self._frozen, self._load)

    def of(self, classroom_id: str) -> Mapping[str, DeviceRecord]:
        return self._rooms.get(classroom_id, {})

    def waits(self, classroom_id: str, hold: HoldRecord) -> bool:
        """Returns whether the student has answers or text that this hold does not show."""
        numbers = self._answers.in_sets(classroom_id, hold.student_id).numbers
        return hold.hides_text or bool(_fewest((0, *edges_of(hold)), numbers))

    def remember(self, classroom_id: str, hold: HoldRecord, *, is_own: bool) -> None:
        """Keeps the device of a hold that runs out. One without answers replaces no other."""
        numbers = self._answers.in_sets(classroom_id, hold.student_id).numbers
        if edges := _fewest((*edges_of(hold), self._answers.next_number), numbers):
            self._frozen.changing(classroom_id)
            self._rooms.setdefault(classroom_id, {})[hold.student_id] = DeviceRecord(
                student_id=hold.student_id,
                key_sha256=hold.key_sha256,
                edges=edges[-2 * MAX_SPANS :],
                is_own=is_own,
            )

    def pop(self, classroom_id: str, student_id: str, key_sha256: bytes) -> DeviceRecord:
        """Forgets and returns the student's device if it has this key; else an empty record."""
        known = self.of(classroom_id).get(student_id)
        if known is None or known.key_sha256 != key_sha256:
            return DeviceRecord()
        self.forget(classroom_id, [student_id])
        return known

    def forget(self, classroom_id: str, student_ids: Iterable[str]) -> None:
        if room := self._rooms.get(classroom_id):
            self._frozen.changing(classroom_id)
            for student_id in list(student_ids):
                room.pop(student_id, None)
            if not room:
                del self._rooms[classroom_id]

    def forget_all(self) -> None:
        for classroom_id, room in list(self._rooms.items()):
            self.forget(classroom_id, room)

    def follow_removal(self, classroom_id: str, student_id: str) -> None:
        """Forgets a device when its last answer is gone."""
        if known := self.of(classroom_id).get(student_id):
            numbers = self._answers.in_sets(classroom_id, student_id).numbers
            if not _fewest(known.edges, numbers):
                self.forget(classroom_id, [student_id])

    def _load(self, data: bytes) -> None:
        stored = DevicesRecord.FromString(data)
        self._rooms[stored.classroom_id] = {each.student_id: each for each in stored.devices}


def _encode(classroom_id: str, room: Mapping[str, DeviceRecord]) -> bytes:
    stored = DevicesRecord(classroom_id=classroom_id, devices=[room[at] for at in sorted(room)])
    return stored.SerializeToString(deterministic=True)

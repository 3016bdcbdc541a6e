"""Which question each student has on her screen, as the web processes report it.

A reporter sends only changes. One lease vouches for all its students, so being connected costs no
write for each of them. The lease runs on work time: an outage of the cluster turns nobody offline.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from heapq import nsmallest
from typing import Final

from gaia.answer.v1.answer_pb2 import SET_STATE_DRAFT, Place
from gaia.command.v1 import command_pb2, join_record_pb2, query_pb2
from gaia.command.v1.join_record_pb2 import PlaceRecord, ReporterRecord

from gaia_grpc.common.roster_limits import MAX_JOINED, MAX_REPORTED_PLACES, REPORTER_LEASE_MS
from gaia_grpc.state.answers.queries import visible_room
from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base import refusal, topics
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.base.timers import Timer
from gaia_grpc.state.joining.holds import HoldTable
from gaia_grpc.state.schools.classrooms import ClassroomTable

OFFLINE_MS: Final = 45 * 60_000
MAX_REPORTERS: Final = 10_000
PLACE_US: Final = 40
LEASE_TIMER: Final = "reporter"
OFFLINE_TIMER: Final = "place"

type Key = tuple[str, str]
"""(classroom_id, student_id)"""


@dataclass(slots=True)
class Reporter:
    """See `ReporterRecord`."""

    end_ms: int
    timer: Timer
    online: set[Key] = field(default_factory=set)


class PlaceTable:
    """A place has its reporter while it is online, and a timer while it is offline."""

    def __init__(
        self, context: Context, classrooms: ClassroomTable, answers: AnswerStore, holds: HoldTable
    ) -> None:
        self._context = context
        self._classrooms = classrooms
        self._answers = answers
        self._holds = holds
        self._places: dict[Key, PlaceRecord] = {}
        """Each is replaced, never changed."""
        self._rooms: dict[str, set[str]] = {}
        self._timers: dict[Key, Timer] = {}
        self._reporters: dict[str, Reporter] = {}
        self._frozen = Frozen(self._places, lambda _, at: at.SerializeToString(deterministic=True))
        self._frozen_reporters = Frozen(self._reporters, _encode_reporter)
        context.timers.register(LEASE_TIMER, self._lease_due, work_time=True)
        context.timers.register(OFFLINE_TIMER, self._offline_due)
        classrooms.followers.append(self._follow_roster)
        holds.on_end, holds.place_of = self._follow_hold, self.of
        self.commands: Mapping[str, CommandHandler] = {"report_places": self.report}
        self.queries: Mapping[str, QueryHandler] = {"get_places": self.get}
        self.parts: Sequence[Part] = (
            records_section("reporter", self._frozen_reporters, self._load_reporter),
            records_section("place", self._frozen, self._load_place),
        )

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    # --- reading

    def of(self, classroom_id: str, student_id: str) -> Place | None:
        found = self._places.get((classroom_id, student_id))
        return None if found is None else found.place

    def get(self, body: join_record_pb2.GetPlaces, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        context, classroom_id = self._context, body.classroom_id
        visible_room(context, self._answers, classroom_id)
        keys = [(classroom_id, each) for each in sorted(self._rooms.get(classroom_id, ()))]
        places = [self._places[key].place for key in keys if context.sees(*key)]
        return query_pb2.QueryResult(get_places=join_record_pb2.Places(places=places))

    # --- reports

    def report(self, body: join_record_pb2.ReportPlaces) -> command_pb2.CommandResult:
        context = self._context
        # So no door keeps another's students online, and each school hears of its own lapse.
        name = f"{context.owner}/{context.school_id}/{body.reporter_id}"
        known = self._reporters.get(name)
        if known is None and len(self._reporters) >= MAX_REPORTERS:
            text = f"{MAX_REPORTERS:,} reporters have a lease: keep one reporter_id for a process"
            raise refusal.full("RESOURCE_EXHAUSTED", text, field="reporter_id")
        was_unknown = known is None or known.end_ms <= context.work_ms
        self._renew(name, context.work_ms + REPORTER_LEASE_MS)
        for each in body.places:
            if self._takes(name, each):
                self._put(self._cleaned(each.place), name, bool(each.key_sha256))
        context.work.spent_us += len(body.places) * PLACE_US
        return command_pb2.CommandResult(reporter_was_unknown=was_unknown)

    def _takes(self, name: str, sent: join_record_pb2.ReportedPlace) -> bool:
        classroom_id, student_id = key = _key_of(sent.place)
        is_member = student_id and self._classrooms.names(classroom_id, "", student_id)
        if not is_member or not self._context.sees(*key):
            return False
        digest = sent.key_sha256
        if digest and self._holds.hold_with(*key, digest, self._context.now_ms) is None:
            return False
        if not sent.place.online:  # her page may have gone on at another web process
            return key in self._reporters[name].online
        return key in self._places or len(self._rooms.get(classroom_id, ())) < MAX_JOINED

    def _cleaned(self, sent: Place) -> Place:
        """A student's device chooses these ids, so only those of questions reach the teacher."""
        questions = self._answers.room(sent.classroom_id).questions

        def is_known(question_id: str) -> bool:
            question = questions.get(question_id)
            its_set = None if question is None else self._answers.set_of(question)
            return its_set is not None and its_set.state != SET_STATE_DRAFT

        return Place(
            classroom_id=sent.classroom_id,
            student_id=sent.student_id,
            question_id=sent.question_id if is_known(sent.question_id) else "",
            writing_question_ids=filter(is_known, dict.fromkeys(sent.writing_question_ids)),
            online=sent.online,
        )

    def _renew(self, name: str, end_ms: int) -> None:
        self._frozen_reporters.changing(name)
        timer = self._context.timers.schedule(end_ms, LEASE_TIMER, name)
        if known := self._reporters.get(name):
            self._context.timers.cancel(known.timer)
            known.end_ms, known.timer = end_ms, timer
        else:
            self._reporters[name] = Reporter(end_ms, timer)

    # --- endings

    def _lease_due(self, name: int | str) -> None:
        """Turns a bounded share of the places offline, and stays due for the rest."""
        context, reporter = self._context, self._reporters[str(name)]
        for key in nsmallest(MAX_REPORTED_PLACES, reporter.online):
            known, place = self._places[key], Place()
            place.CopyFrom(known.place)
            place.online = False
            self._put(place, "", known.by_hold)
            context.work.spent_us += PLACE_US
        if reporter.online:
            reporter.timer = context.timers.schedule(reporter.end_ms, LEASE_TIMER, name)
        else:
            self._frozen_reporters.changing(str(name))
            del self._reporters[str(name)]

    def _offline_due(self, key: int | str) -> None:
        classroom_id, student_id = str(key).split("\n")
        del self._timers[classroom_id, student_id]
        self._remove(classroom_id, [student_id])

    def end_lesson(self, classroom_id: str) -> None:
        """Removes the places of those who are offline."""
        students = self._rooms.get(classroom_id, ())
        self._remove(classroom_id, [at for at in students if (classroom_id, at) in self._timers])

    def drop_all(self) -> None:
        """After a restore each reporter hears that it is unknown, and sends all again."""
        for classroom_id in sorted(self._rooms):
            self._remove(classroom_id, self._rooms[classroom_id])
        for name in list(self._reporters):
            self._frozen_reporters.changing(name)
            self._context.timers.cancel(self._reporters.pop(name).timer)

    def _follow_roster(self, classroom_id: str, left: Collection[str], is_deleted: bool) -> None:
        del is_deleted  # then all have left
        if classroom_id in self._rooms:
            self._remove(classroom_id, left)

    def _follow_hold(self, classroom_id: str, student_id: str) -> None:
        known = self._places.get((classroom_id, student_id))
        if known is not None and known.by_hold:
            self._remove(classroom_id, [student_id])

    # --- changing

    def _put(self, place: Place, name: str, by_hold: bool) -> None:
        """Stores a place, and sets its time."""
        key = _key_of(place)
        old = self.of(*key) or Place()
        stays = (old.question_id, old.online) == (place.question_id, place.online)
        place.since_ms = old.since_ms if stays else self._context.now_ms
        self._release(key)
        self._insert(
            PlaceRecord(place=place, reporter=name if place.online else "", by_hold=by_hold)
        )
        if place != old:
            self._context.touch(topics.places(place.classroom_id))

    def _insert(self, record: PlaceRecord) -> None:
        classroom_id, student_id = key = _key_of(record.place)
        self._places[key] = record
        self._rooms.setdefault(classroom_id, set()).add(student_id)
        if record.reporter:
            self._reporters[record.reporter].online.add(key)
        else:
            due_ms = record.place.since_ms + OFFLINE_MS
            self._timers[key] = self._context.timers.schedule(due_ms, OFFLINE_TIMER, "\n".join(key))

    def _release(self, key: Key) -> None:
        """Takes a place that is about to change from its reporter or its timer."""
        self._frozen.changing(key)
        if timer := self._timers.pop(key, None):
            self._context.timers.cancel(timer)
        elif (known := self._places.get(key)) and known.reporter:
            self._reporters[known.reporter].online.remove(key)

    def _remove(self, classroom_id: str, student_ids: Iterable[str]) -> None:
        room = self._rooms.get(classroom_id, set())
        for student_id in sorted(room.intersection(student_ids)):
            self._release((classroom_id, student_id))
            del self._places[classroom_id, student_id]
            room.remove(student_id)
            self._holds.note_left(classroom_id, student_id)
            self._context.touch(topics.places(classroom_id))
        if not room:
            self._rooms.pop(classroom_id, None)

    # --- snapshots

    def _load_reporter(self, data: bytes) -> None:
        stored = ReporterRecord.FromString(data)
        self._renew(stored.name, stored.end_ms)

    def _load_place(self, data: bytes) -> None:
        self._insert(PlaceRecord.FromString(data))


def _key_of(place: Place) -> Key:
    return place.classroom_id, place.student_id


def _encode_reporter(name: str, reporter: Reporter) -> bytes:
    return ReporterRecord(name=name, end_ms=reporter.end_ms).SerializeToString(deterministic=True)

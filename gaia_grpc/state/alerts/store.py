"""All alerts with the log of their events. Every change of an alert goes through here.

A record is kept while it is open or one of its events is retained. `listener` is called after each
change, so that notification.py can keep its counts; they depend on the records alone.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Final

from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.alerts.log import AlertLog, EventRecord, ScopeIndex, scope_of
from gaia_grpc.state.alerts.record import NO_PUSH, AlertRecord, decode_alert, encode_alert
from gaia_grpc.state.alerts.timeline_timers import TimelineTimers
from gaia_grpc.state.base import topics
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import FAILED_PRECONDITION, invalid, not_found, refused
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.base.text import is_digits
from gaia_grpc.state.base.timestamps import timestamp
from gaia_grpc.state.windows.timelines import LIVE, Timelines

ID_PREFIX: Final = "alert-"
EVENT_US: Final = 100

SEVERITY_WORDS: Final[Mapping[int, str]] = {
    alert_pb2.SEVERITY_LOW: "low",
    alert_pb2.SEVERITY_MEDIUM: "medium",
    alert_pb2.SEVERITY_HIGH: "high",
    alert_pb2.SEVERITY_CRITICAL: "critical",
}

type Change = alert_pb2.AlertChange.ValueType
type Listener = Callable[[AlertRecord, alert_pb2.Alert | None], None]
"""Called with a record and its alert after a change; None if the record was removed."""
type Recorder = Callable[[int, alert_pb2.Alert, Change], None]
"""Called with the number of a live alert of a student, the changed alert, and the change."""


class AlertStore:
    """Alerts by number, their order by scope, and the log."""

    def __init__(
        self,
        context: Context,
        timelines: Timelines,
        timers: TimelineTimers,
        teachers_of: Callable[[str], Sequence[str]],
    ) -> None:
        self._context = context
        self._timelines = timelines
        self._timers = timers
        self._teachers_of = teachers_of
        self.records: dict[int, AlertRecord] = {}
        self.index = ScopeIndex()
        self.log = AlertLog()
        self.last_number = 0
        self.listener: Listener = _ignore
        self.recorder: Recorder = lambda number, alert, change: None
        self._retained = 0
        self._frozen = Frozen(self.records, lambda _, record: encode_alert(record, self.log))
        self.read_settings()

    def read_settings(self) -> None:
        """Reads how many events are retained."""
        self._retained = self._context.settings.integer("alert.retained_events")

    def sections(self) -> tuple[Part, Part]:
        """The events, and the records, which must follow the counters."""
        return self.log.section(), records_section("alert", self._frozen, self._load)

    # --- reading

    def get(self, number: int) -> AlertRecord | None:
        return self.records.get(number)

    def existing(self, alert_id: str) -> AlertRecord:
        """The record of an id. Raises `Refused` (NOT_FOUND)."""
        digits = alert_id.removeprefix(ID_PREFIX)
        known = is_digits(digits) and len(digits) <= 18
        record = self.records.get(int(digits)) if known else None
        if record is None or alert_id != f"{ID_PREFIX}{record.number}":
            raise not_found("alert", alert_id)
        return record

    def existing_open(self, alert_id: str, teacher_id: str) -> AlertRecord:
        """The open record that a teacher names. Raises `Refused`."""
        if not teacher_id:
            raise invalid("teacher_id", "teacher_id is empty")
        record = self.existing(alert_id)
        if not record.is_open:
            raise refused(FAILED_PRECONDITION, "ALERT_RESOLVED", f"{alert_id} is resolved")
        return record

    def of_student(self, student_id: str) -> list[AlertRecord]:
        """The alerts of a student that the call reaches, by number."""
        own = [each for each in self.records.values() if each.student_id == student_id]
        return [each for each in own if self._context.sees(each.message().classroom_id, student_id)]

    def clock_ms(self, timeline_id: str) -> int:
        """The time on a timeline; log time if the timeline was dropped."""
        timeline = self._timelines.get(timeline_id)
        if timeline_id == LIVE or timeline is None:
            return self._context.now_ms
        running_ms = self._timers.running_ms(timeline_id)
        return timeline.clock_ms if running_ms is None else running_ms

    def all_open(self) -> Iterator[AlertRecord]:
        """Open alerts by number."""
        for record in self.records.values():
            if record.is_open:
                yield record

    def open_by_severity(self) -> dict[str, int]:
        """Counts the open alerts about students, without those of timelines."""
        live = [self.records[number] for number in self.index.of((LIVE, ""))]
        found = Counter([each.severity for each in live if each.is_open and each.student_id])
        return {word: found[severity] for severity, word in SEVERITY_WORDS.items()}

    # --- changes

    def new(self, alert: alert_pb2.Alert) -> AlertRecord:
        """Creates a record with the next number; the caller calls `emit` next."""
        self.last_number = self._context.calendar.next_number(self.last_number)
        self._frozen.changing(self.last_number)
        record = AlertRecord(self.last_number, alert.student_id)
        self.records[record.number] = record
        self.index.append(scope_of(alert), alert.classroom_id, record.number)
        alert.alert_id = f"{ID_PREFIX}{record.number}"
        alert.state = alert_pb2.ALERT_STATE_OPEN
        alert.create_time.CopyFrom(timestamp(self._context.now_ms))
        return record

    def emit(
        self,
        record: AlertRecord,
        alert: alert_pb2.Alert,
        change: Change,
        *,
        pushed: bool = False,
        push_wait: int = NO_PUSH,
        peak: int = 0,
    ) -> None:
        """Stores the alert, the event of its change, and the reason why its push waits.

        `peak`: see `EventRecord`.
        """
        self._frozen.changing(record.number)
        record.last_sequence = alert.last_sequence = self.log.newest + 1
        record.severity = alert.severity
        record.state = alert.state
        record.push_wait = push_wait if record.is_open else NO_PUSH
        record.body = self._append(record.number, alert, change, pushed, peak)
        self.listener(record, alert)
        if alert.student_id and not alert.timeline_id:
            self.recorder(record.number, alert, change)

    def hold_push(self, record: AlertRecord, alert: alert_pb2.Alert, push_wait: int) -> None:
        """Changes only the reason why its push waits, which no reader sees."""
        self._frozen.changing(record.number)
        record.push_wait = push_wait
        self.listener(record, alert)

    def _append(
        self, number: int, alert: alert_pb2.Alert, change: Change, pushed: bool, peak: int = 0
    ) -> bytes:
        """Adds an event with the changed alert; returns the alert's bytes."""
        body = alert.SerializeToString(deterministic=True)
        self.log.append(
            EventRecord(
                sequence=alert.last_sequence,
                change=change,
                applied_index=self._context.index,
                alert_number=number,
                timeline_id=scope_of(alert),
                classroom_id=alert.classroom_id,
                student_id=alert.student_id,
                severity=alert.severity,
                body=body,
                pushed=pushed,
                peak=peak,
            )
        )
        self._context.touch(topics.ALERTS)
        if alert.classroom_id:
            self._context.touch(topics.classroom_alerts(alert.classroom_id))
            for teacher_id in self._teachers_of(alert.classroom_id):
                self._context.touch(topics.teacher_alerts(teacher_id))
                self._context.work.spent_us += 1
        self._context.work.spent_us += EVENT_US
        self.drop_events()
        return body

    def drop_events(self) -> None:
        """Drops events beyond the limit."""
        self._keep_newest(self._retained)

    def drop_through(self, sequence: int, limit: int) -> int:
        """Drops up to `limit` of the oldest events, up to a sequence; returns how many."""
        count = max(0, min(sequence - self.log.oldest + 1, limit))
        self._keep_newest(len(self.log) - count)
        return count

    def _keep_newest(self, count: int) -> None:
        """Drops all other events, and closed alerts together with their last event."""
        for event in self.log.drop_beyond(count):
            record = self.records.get(event.alert_number)
            if (
                record is not None
                and record.last_sequence == event.sequence
                and record.state == alert_pb2.ALERT_STATE_RESOLVED
            ):
                self._frozen.changing(event.alert_number)
                del self.records[event.alert_number]
                self.index.discard(event.timeline_id, event.classroom_id, record.number)

    def forget_student(self, student_id: str) -> tuple[int, int]:
        """Drops a student's alerts and empties their events; returns how many events and alerts.

        Each alert gets one more event, which names nobody. This scans all alerts, and the events of
        their classrooms: some 10 ms for 100,000.
        """
        numbers = [record.number for record in self.of_student(student_id)]
        return self._erase(numbers, student_id), len(numbers)

    def forget_classrooms(self, classroom_ids: Collection[str]) -> int:
        """Drops the alerts of classrooms as those of a deleted student; returns how many."""
        numbers = self.index.in_classrooms(classroom_ids)
        self._erase(numbers, "")
        return len(numbers)

    def _erase(self, numbers: Sequence[int], student_id: str) -> int:
        """Drops alerts, and empties the student's events in their classrooms; returns how many."""
        alerts = [self.records[number].message() for number in numbers]
        scopes = sorted({(alert.timeline_id, alert.classroom_id) for alert in alerts})
        sees = self._context.sees if student_id else None
        events = sum([self.log.erase(student_id, scope, sees) for scope in scopes])
        for number, alert in zip(numbers, alerts, strict=True):
            self._frozen.changing(number)
            record = self.records.pop(number)
            self.listener(record, None)
            self.index.discard(scope_of(alert), alert.classroom_id, number)
        # Only now, because a new event may push out old ones together with their records.
        for number, alert in zip(numbers, alerts, strict=True):
            self._emit_erased(number, alert)
        return events

    def _emit_erased(self, number: int, alert: alert_pb2.Alert) -> None:
        """Adds an event that makes boards drop the alert; to old clients it reads as resolved."""
        left = alert_pb2.Alert(
            alert_id=alert.alert_id,
            classroom_id=alert.classroom_id,
            timeline_id=alert.timeline_id,
            severity=alert.severity,
            state=alert_pb2.ALERT_STATE_RESOLVED,
            resolved_at_ms=self.clock_ms(alert.timeline_id),
            last_sequence=self.log.newest + 1,
        )
        self._append(number, left, alert_pb2.ALERT_CHANGE_ERASED, False)

    # --- snapshots

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.AlertRecord.FromString(data)
        if stored.number <= next(reversed(self.records), 0) or stored.number > self.last_number:
            raise ValueError(f"alert {stored.number} is out of order")
        record, timeline_id, classroom_id = decode_alert(stored, self.log)
        self.records[record.number] = record
        self.index.append(timeline_id, classroom_id, record.number)

    def notify_all(self) -> None:
        """Calls the listener for every open alert."""
        for record in self.all_open():
            self.listener(record, record.message())


def _ignore(record: AlertRecord, alert: alert_pb2.Alert | None) -> None:
    """The listener until notification.py sets its own."""
    del record, alert

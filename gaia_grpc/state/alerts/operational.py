"""Alerts about the cluster: session failed, task dead-lettered, peer lost (feature level 3),
certificate expires (feature level 11), clock wrong (feature level 14), limit paused and budget
spent (feature level 18), clock skipped (feature level 19), memory high (feature level 26).

Each session name, task type or member has one alert. Repetitions while it is open are counted. An
event (RECURRED) reports the count at most once in 5 s, so a queue that fails as a whole is one
alert with few events.

A failed session's alert ends when the session registers again or is dropped, and a lost member's
when it answers. The alert of dead letters ends after `alert.operational_quiet` without another one.
A peer repeats its report about a certificate every day. So that alert ends if the peer has left.
Beyond `MOST_OPEN` alerts of one kind, all others share one with the subject `*`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import command_pb2, metrics_record_pb2

from gaia_grpc.state.alerts.record import AlertRecord
from gaia_grpc.state.alerts.store import AlertStore
from gaia_grpc.state.alerts.timeline_timers import TimelineTimers
from gaia_grpc.state.base.commands import LIFE_LEVEL, STORES_NOTHING_LEVEL
from gaia_grpc.state.base.context import (
    BEHIND,
    BUDGET_SPENT,
    CERTIFICATE_EXPIRES,
    CLOCK_SKIPPED,
    CLOCK_WRONG,
    LIMIT_PAUSED,
    MEMORY_HIGH,
    PEER_LOST,
    SESSION_FAILED,
    TASK_DEAD_LETTERED,
    CommandHandler,
    Context,
)
from gaia_grpc.state.base.refusal import invalid
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.windows.timelines import LIVE

TIMER: Final = "alert_operational"
REPORT_EVERY_MS: Final = 5_000
MOST_OPEN: Final = 1_000
THE_REST: Final = "*"
CERTIFICATE_QUIET_MS: Final = 2 * 24 * 3600 * 1000

_SEVERITIES: Final = {
    SESSION_FAILED: alert_pb2.SEVERITY_MEDIUM,
    TASK_DEAD_LETTERED: alert_pb2.SEVERITY_MEDIUM,
    PEER_LOST: alert_pb2.SEVERITY_HIGH,
    CERTIFICATE_EXPIRES: alert_pb2.SEVERITY_MEDIUM,
    CLOCK_WRONG: alert_pb2.SEVERITY_HIGH,
    LIMIT_PAUSED: alert_pb2.SEVERITY_MEDIUM,
    BUDGET_SPENT: alert_pb2.SEVERITY_MEDIUM,
    CLOCK_SKIPPED: alert_pb2.SEVERITY_HIGH,
    MEMORY_HIGH: alert_pb2.SEVERITY_MEDIUM,
}


@dataclass(slots=True)
class Trouble:
    """The subject of an open operational alert, and its counts."""

    number: int
    pattern: str
    subject: str
    occurrences: int = 0
    last_ms: int = 0
    reported: int = 0
    """Occurrences in its newest event."""
    reported_ms: int = 0


class OperationalAlerts:
    """The open alerts. `Context.report` calls this class."""

    def __init__(self, context: Context, store: AlertStore, timers: TimelineTimers) -> None:
        self._context = context
        self._store = store
        self._timers = timers
        self._troubles: dict[int, Trouble] = {}
        self._numbers: dict[tuple[str, str], int] = {}
        self.counts: dict[str, int] = dict.fromkeys(_SEVERITIES, 0)
        """Open alerts by pattern; only this class changes it."""
        self._frozen = Frozen(self._troubles, _encode)
        self.commands: Mapping[str, CommandHandler] = {
            "report_peer": self.report_peer,
            "report_certificate": self.report_certificate,
        }
        self.parts: Sequence[Part] = (
            records_section("operational", self._frozen, self._load, loaded=self.settings_changed),
        )
        context.reporter = self.report
        timers.register(TIMER, self._due)
        self._read_settings()

    def _read_settings(self) -> None:
        self._quiet_ms = self._context.settings.milliseconds("alert.operational_quiet")

    def settings_changed(self) -> None:
        """Applies new limits and sets all timers again."""
        self._read_settings()
        for trouble in self._troubles.values():
            self._set_due(trouble)

    def report_peer(self, body: command_pb2.ReportPeer) -> command_pb2.CommandResult:
        """Handles the leader's report that a member does not answer, or answers again."""
        if not body.node_id:
            raise invalid("node_id", "node_id is empty")
        number = self._numbers.get((PEER_LOST, body.node_id))
        # A new leader may repeat the report, which is no new occurrence.
        if number is None or not body.lost:
            self.report(PEER_LOST, body.node_id, over=not body.lost)
        number = self._numbers.get((PEER_LOST, body.node_id), number)
        record = self._store.get(number) if number is not None else None
        alert = record.message() if record is not None else alert_pb2.Alert()
        return command_pb2.CommandResult(alert=alert)

    def report_certificate(self, body: command_pb2.ReportCertificate) -> command_pb2.CommandResult:
        """Handles a peer's report about its certificates that no peer renews."""
        if not body.node_id:
            raise invalid("node_id", "node_id is empty")
        number = self._numbers.get((CERTIFICATE_EXPIRES, body.node_id))
        if not body.severity:
            self.report(CERTIFICATE_EXPIRES, body.node_id, over=True)
        elif number is None:
            self._open(CERTIFICATE_EXPIRES, body.node_id, body.severity)
        else:
            self._go_on(self._troubles[number], body.severity)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def _go_on(self, trouble: Trouble, severity: alert_pb2.Severity.ValueType) -> None:
        """Keeps an alert open, with another severity if it has changed."""
        self._frozen.changing(trouble.number)
        trouble.last_ms = self._context.now_ms
        self._set_due(trouble)
        record = self._store.records[trouble.number]
        if record.severity == severity:
            return
        raised = severity > record.severity
        alert = record.message()
        alert.severity = severity
        change = (
            alert_pb2.ALERT_CHANGE_SEVERITY_RAISED
            if raised
            else alert_pb2.ALERT_CHANGE_SEVERITY_LOWERED
        )
        self._store.emit(record, alert, change, pushed=raised)

    def subjects(self, pattern: str) -> tuple[str, ...]:
        """Subjects with an open alert of a pattern, sorted."""
        return tuple(sorted([subject for name, subject in self._numbers if name == pattern]))

    def is_open(self, pattern: str, subject: str) -> bool:
        return (pattern, subject) in self._numbers

    def report(self, pattern: str, subject: str, *, over: bool = False, text: str = "") -> None:
        """Records that a pattern occurred, or that it is over."""
        if self._context.feature_level < LIFE_LEVEL:
            return
        number = self._numbers.get((pattern, subject))
        if over:
            if number is not None:
                self._close(self._troubles[number])
            return
        if number is None and self.counts[pattern] >= MOST_OPEN:
            subject = THE_REST
            number = self._numbers.get((pattern, subject))
        if number is None:
            self._open(pattern, subject, _SEVERITIES[pattern], text)
            return
        trouble = self._troubles[number]
        self._frozen.changing(number)
        trouble.occurrences += 1
        trouble.last_ms = self._context.now_ms
        self._set_due(trouble)

    def resolve(self, record: AlertRecord, operator: str, note: str) -> bool:
        """Closes an alert for an operator; False if it is not operational."""
        trouble = self._troubles.get(record.number)
        if trouble is None:
            return False
        self._close(trouble, operator, note)
        return True

    def _open(
        self, pattern: str, subject: str, severity: alert_pb2.Severity.ValueType, text: str = ""
    ) -> None:
        now_ms = self._context.now_ms
        alert = alert_pb2.Alert(
            kind=alert_pb2.ALERT_KIND_OPERATIONAL,
            pattern=pattern,
            subject=subject,
            severity=severity,
            detected_at_ms=now_ms,
            occurrences=1,
            explanation=text or explain(pattern, subject, 1, self._context.feature_level),
            pushed=True,
            pushed_at_ms=now_ms,
        )
        record = self._store.new(alert)
        trouble = Trouble(record.number, pattern, subject, 1, now_ms, 1, now_ms)
        self._frozen.changing(record.number)
        self._add(trouble)
        self._set_due(trouble)
        self._store.emit(record, alert, alert_pb2.ALERT_CHANGE_OPENED, pushed=True)

    def _add(self, trouble: Trouble) -> None:
        self._troubles[trouble.number] = trouble
        self._numbers[trouble.pattern, trouble.subject] = trouble.number
        self.counts[trouble.pattern] += 1

    def _close(self, trouble: Trouble, operator: str = "", note: str = "") -> None:
        self._frozen.changing(trouble.number)
        del self._troubles[trouble.number]
        del self._numbers[trouble.pattern, trouble.subject]
        self.counts[trouble.pattern] -= 1
        self._timers.set(LIVE, TIMER, trouble.number, None)
        record = self._store.records[trouble.number]
        alert = self._counted(record, trouble)
        alert.state = alert_pb2.ALERT_STATE_RESOLVED
        alert.resolved_at_ms = self._context.now_ms
        alert.resolved_by = operator
        alert.resolution_note = note
        self._store.emit(record, alert, alert_pb2.ALERT_CHANGE_RESOLVED)

    def _counted(self, record: AlertRecord, trouble: Trouble) -> alert_pb2.Alert:
        alert = record.message()
        alert.occurrences = trouble.occurrences
        if trouble.pattern != CLOCK_SKIPPED:
            level = self._context.feature_level
            alert.explanation = explain(
                trouble.pattern, trouble.subject, trouble.occurrences, level
            )
        return alert

    def _due(self, timeline_id: str, key: int | str, now_ms: int) -> None:
        del timeline_id
        trouble = self._troubles[int(key)]
        end_ms = self._end_ms(trouble)
        if end_ms is not None and end_ms <= now_ms:
            self._close(trouble)
            return
        if (
            trouble.occurrences > trouble.reported
            and trouble.reported_ms + REPORT_EVERY_MS <= now_ms
        ):
            self._frozen.changing(trouble.number)
            trouble.reported = trouble.occurrences
            trouble.reported_ms = now_ms
            record = self._store.records[trouble.number]
            alert = self._counted(record, trouble)
            self._store.emit(record, alert, alert_pb2.ALERT_CHANGE_RECURRED)
        self._set_due(trouble)

    def _set_due(self, trouble: Trouble) -> None:
        due: list[int] = []
        if trouble.occurrences > trouble.reported:
            due.append(trouble.reported_ms + REPORT_EVERY_MS)
        end_ms = self._end_ms(trouble)
        if end_ms is not None:
            due.append(end_ms)
        self._timers.set(LIVE, TIMER, trouble.number, min(due) if due else None)

    def _end_ms(self, trouble: Trouble) -> int | None:
        """Returns when an alert ends if it does not happen again; None if it needs a report."""
        if trouble.pattern == CERTIFICATE_EXPIRES:
            return trouble.last_ms + CERTIFICATE_QUIET_MS
        if trouble.pattern == TASK_DEAD_LETTERED or trouble.subject == THE_REST:
            return trouble.last_ms + self._quiet_ms
        return None

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.OperationalRecord.FromString(data)
        if stored.number not in self._store.records or stored.pattern not in _SEVERITIES:
            raise ValueError(f"no operational alert {stored.number}")
        self._add(
            Trouble(
                stored.number,
                stored.pattern,
                stored.subject,
                stored.occurrences,
                stored.last_ms,
                stored.told,
                stored.told_ms,
            )
        )


def explain(pattern: str, subject: str, occurrences: int, level: int) -> str:
    """The text of an alert at a feature level."""
    named = "further ones" if subject == THE_REST else subject
    if pattern == TASK_DEAD_LETTERED:
        return f"{occurrences} task(s) of the type {named} failed for good"
    if pattern == CERTIFICATE_EXPIRES:
        return f"a certificate of {named} ends soon, and no peer renews it; see `gaia status`"
    if pattern == LIMIT_PAUSED:
        return f"workers have paused the limit {named} for over a minute; see `gaia limits list`"
    if pattern == BUDGET_SPENT:
        return f"{occurrences} task(s) were over the budget of {named}; see `gaia budgets list`"
    if pattern == MEMORY_HIGH:
        return f"the cluster has reached 80 % of the memory that {named} allows; see `gaia doctor`"
    if pattern == CLOCK_WRONG and subject == BEHIND:
        return "log time is more than clock.max_skip behind the clocks; see `gaia doctor`"
    if pattern == CLOCK_WRONG:
        return "log time is ahead of the clocks; see `gaia doctor`"
    times = "" if occurrences == 1 else f" ({occurrences} times)"
    if pattern == SESSION_FAILED:
        return f"no heartbeat of the session {named} for session.failed_after{times}"
    if level >= STORES_NOTHING_LEVEL:
        return f"the member {named} does not respond, or stores nothing{times}; see `gaia doctor`"
    return f"the member {named} does not answer the leader{times}"


def _encode(number: int, trouble: Trouble) -> bytes:
    return metrics_record_pb2.OperationalRecord(
        number=number,
        pattern=trouble.pattern,
        subject=trouble.subject,
        occurrences=trouble.occurrences,
        last_ms=trouble.last_ms,
        told=trouble.reported,
        told_ms=trouble.reported_ms,
    ).SerializeToString(deterministic=True)

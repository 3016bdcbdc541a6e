"""Assigns alerts to teachers, pushes them, and escalates them if nobody reacts (feature level 3).

An alert belongs to the teacher of its classroom's roster with the fewest open alerts (ties: lowest
id). An important change is pushed, unless the alert is muted (acknowledged, snoozed, or a teacher
acted) or the teacher's budget for the minute is used up. Then the alert waits, and is pushed
(PUSHED) as soon as possible if it is still open. An escalation is a push to the second teacher and
uses that budget.

An alert that is still OPEN becomes ESCALATED `alert.acknowledge_timeout` after the latest of its
first push, its student's last listing and the end of a mute. It then goes to one more teacher by
the same rule, if the roster has another one. With `alert.weigh_answers`, an alert that has fallen
to LOW notifies nobody. A teacher who mutes one alert mutes the student (student_limits.py).
"""

from collections.abc import Sequence
from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.push_budget import Owner, PushBudgets, Rank
from gaia_grpc.state.alerts.record import MUTED, NO_PLACE, NO_PUSH, AlertRecord
from gaia_grpc.state.alerts.store import AlertStore, Change
from gaia_grpc.state.alerts.student_limits import StudentLimits
from gaia_grpc.state.alerts.timeline_timers import TimelineTimers
from gaia_grpc.state.base.commands import SNOOZED_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Part
from gaia_grpc.state.detector.patterns import ASKED_FOR_HELP
from gaia_grpc.state.schools.classrooms import ClassroomTable

ALERT_TIMER: Final = "alert_care"
PUSH_TIMER: Final = "alert_push"
ON_THE_WAY_MS: Final = 300_000
"""An alert may end by itself while the teacher is on the way. A visit this soon after it counts."""
SAME_MUTE_MS: Final = 1_000
"""A board acts on a student's alerts one by one, which must not mute each of them anew."""


class AlertNotifier:
    """Assigned teachers, pushes and escalation of all alerts of students."""

    def __init__(
        self,
        context: Context,
        store: AlertStore,
        classrooms: ClassroomTable,
        timers: TimelineTimers,
        limits: StudentLimits,
    ) -> None:
        self._context = context
        self._store = store
        self._classrooms = classrooms
        self._timers = timers
        self._limits = limits
        self._budgets = PushBudgets(1)
        self._assigned: dict[int, tuple[str, tuple[str, ...]]] = {}
        """For each open alert: its timeline and the teachers that it counts for."""
        self._open_counts: dict[tuple[str, str], int] = {}
        store.listener = self._update
        timers.register(ALERT_TIMER, self._alert_due)
        timers.register(PUSH_TIMER, self._push_due)
        self.parts: Sequence[Part] = (self._budgets.section(self.settings_changed),)
        self.read_settings()

    def read_settings(self) -> None:
        settings = self._context.settings
        self._timeout_ms = settings.milliseconds("alert.acknowledge_timeout")
        self._mute_ms = settings.milliseconds("alert.acknowledged_mute")
        self._weighs_answers = settings.is_on("alert.weigh_answers")
        self._budgets.most = settings.integer("alert.push_budget")

    def settings_changed(self) -> None:
        """Applies new limits and sets all timers again; also called after a snapshot was loaded."""
        self.read_settings()
        self._store.notify_all()
        for owner in self._budgets.owners():
            self._set_push_due(owner)

    # --- changes of an alert

    def assign_teacher(self, alert: alert_pb2.Alert) -> None:
        """Assigns a new alert to a teacher."""
        alert.teacher_id = self._next_teacher(alert)

    def emit(
        self, record: AlertRecord, alert: alert_pb2.Alert, change: Change, *, notify: bool
    ) -> None:
        """Stores a change; with `notify` it is pushed now, or as soon as it may be."""
        if not notify:
            self._store.emit(record, alert, change, push_wait=record.push_wait)
            return
        push_wait = self._reserve_push(alert)
        if push_wait == NO_PUSH:
            _mark_pushed(alert, self._store.clock_ms(alert.timeline_id))
            if change != alert_pb2.ALERT_CHANGE_ESCALATED:
                self._count_push(alert)
        self._store.emit(record, alert, change, pushed=push_wait == NO_PUSH, push_wait=push_wait)

    def lower(self, record: AlertRecord, alert: alert_pb2.Alert, peak: int) -> None:
        """Stores a lower severity. A push that waits is dropped if the student is not listed."""
        push_wait = NO_PUSH if self._is_unlisted(alert) else record.push_wait
        change = alert_pb2.ALERT_CHANGE_SEVERITY_LOWERED
        self._store.emit(record, alert, change, push_wait=push_wait, peak=peak)

    def _is_unlisted(self, alert: alert_pb2.Alert) -> bool:
        return self._weighs_answers and alert.severity < alert_pb2.SEVERITY_MEDIUM

    def push(self, record: AlertRecord, alert: alert_pb2.Alert) -> None:
        """Pushes an alert without another change, now or as soon as it may be."""
        push_wait = self._reserve_push(alert)
        if push_wait == NO_PUSH:
            self._push(record, alert)
        else:
            self._store.hold_push(record, alert, push_wait)

    def acknowledge(self, record: AlertRecord, teacher_id: str) -> alert_pb2.Alert:
        """Acknowledges and mutes an alert. The same teacher again changes nothing."""
        alert = record.message()
        clock_ms = self._store.clock_ms(alert.timeline_id)
        again = alert.acknowledged_by == teacher_id and clock_ms < alert.muted_until_ms
        if not again or alert.snoozed or alert.state != alert_pb2.ALERT_STATE_ACKNOWLEDGED:
            self.note_action(record, alert, teacher_id, alert_pb2.ALERT_CHANGE_ACKNOWLEDGED)
        return alert

    def note_action(
        self, record: AlertRecord, alert: alert_pb2.Alert, teacher_id: str, change: Change
    ) -> None:
        """Stores a change that acknowledges an alert unless it has ended, and mutes its student.

        An acknowledgement only mutes her while she has an open alert, since nobody may come.
        """
        now_ms = self._store.clock_ms(alert.timeline_id)
        until_ms = now_ms + self._mute_ms
        if record.is_open:
            alert.state = alert_pb2.ALERT_STATE_ACKNOWLEDGED
            alert.acknowledged_by = teacher_id
            alert.muted_until_ms = until_ms
        alert.snoozed = False
        self._store.emit(record, alert, change)
        if not record.is_open and now_ms - alert.resolved_at_ms > ON_THE_WAY_MS:
            return  # a note about the past
        if change == alert_pb2.ALERT_CHANGE_INTERVENTION:
            self._limits.keep_mute(alert, until_ms)
        self._mute_others(alert, until_ms, is_snooze=False)

    def snooze(self, record: AlertRecord, length_ms: int) -> alert_pb2.Alert:
        """Mutes an alert for a time. If it is still open then, it is pushed again."""
        alert = record.message()
        alert.muted_until_ms = self._store.clock_ms(alert.timeline_id) + length_ms
        self._store_mute(record, alert, is_snooze=True)
        self._limits.keep_mute(alert, alert.muted_until_ms)
        self._mute_others(alert, alert.muted_until_ms, is_snooze=True)
        return alert

    def _store_mute(self, record: AlertRecord, alert: alert_pb2.Alert, *, is_snooze: bool) -> None:
        alert.snoozed = is_snooze and self._context.feature_level >= SNOOZED_LEVEL
        wanted = (is_snooze and alert.pushed) or record.push_wait != NO_PUSH
        push_wait = MUTED if wanted and not self._is_unlisted(alert) else NO_PUSH
        self._store.emit(record, alert, alert_pb2.ALERT_CHANGE_SNOOZED, push_wait=push_wait)

    def _mute_others(self, alert: alert_pb2.Alert, until_ms: int, *, is_snooze: bool) -> None:
        for record, other in self._limits.others(alert):
            is_other_kind = other.snoozed != alert.snoozed
            if is_other_kind or abs(other.muted_until_ms - until_ms) > SAME_MUTE_MS:
                other.muted_until_ms = until_ms
                self._store_mute(record, other, is_snooze=is_snooze)

    def end_mute(self, alert: alert_pb2.Alert) -> None:
        """Ends a student's mute after one of her alerts was closed. Her open alerts keep it."""
        self._limits.keep_mute(alert, 0)

    def end_timeline(self, timeline_id: str) -> None:
        """Drops the budgets of a timeline; its alerts are closed already."""
        self._budgets.forget_timeline(timeline_id)

    # --- pushes

    def _reserve_push(self, alert: alert_pb2.Alert) -> int:
        """Reserves a push in the budget; returns the reason if it must wait."""
        now_ms = self._store.clock_ms(alert.timeline_id)
        if alert.muted_until_ms > now_ms:
            return MUTED
        owner = _owner(alert)
        if owner is None:
            return NO_PUSH
        taken = self._budgets.take(owner, now_ms)
        self._set_push_due(owner)
        return NO_PUSH if taken else NO_PLACE

    def _push(self, record: AlertRecord, alert: alert_pb2.Alert) -> None:
        _mark_pushed(alert, self._store.clock_ms(alert.timeline_id))
        self._count_push(alert)
        self._store.emit(record, alert, alert_pb2.ALERT_CHANGE_PUSHED, pushed=True)

    def _count_push(self, alert: alert_pb2.Alert) -> None:
        """Counts a push for its student. It replaces those that wait and are no more severe."""
        self._limits.note_push(alert)
        for record, other in self._limits.others(alert):
            if record.push_wait != NO_PUSH and record.severity <= alert.severity:
                self._store.hold_push(record, other, NO_PUSH)

    def _push_due(self, timeline_id: str, key: int | str, now_ms: int) -> None:
        owner: Owner = (timeline_id, str(key))
        while (number := self._budgets.take_next(owner, now_ms)) is not None:
            record = self._store.records[number]
            self._push(record, record.message())
        self._set_push_due(owner)

    def _set_push_due(self, owner: Owner) -> None:
        self._timers.set(owner[0], PUSH_TIMER, owner[1], self._budgets.due_ms(owner))

    # --- timers

    def _alert_due(self, timeline_id: str, key: int | str, now_ms: int) -> None:
        record = self._store.records[int(key)]
        alert = record.message()
        escalate_ms = self._escalate_ms(alert)
        if escalate_ms is not None and escalate_ms <= now_ms:
            alert.state = alert_pb2.ALERT_STATE_ESCALATED
            alert.escalated_to = self._next_teacher(alert)
            alert.escalated_at_ms = escalate_ms
            notify = not self._was_escalated(alert)
            self.emit(record, alert, alert_pb2.ALERT_CHANGE_ESCALATED, notify=notify)
        elif record.push_wait == MUTED and alert.muted_until_ms <= now_ms:
            self._push_after_mute(record, alert)

    def _was_escalated(self, alert: alert_pb2.Alert) -> bool:
        """Returns whether another alert has called a second teacher during this listing."""
        others = self._limits.others(alert)
        return any(other.escalated_at_ms > alert.listed_at_ms for _, other in others)

    def _push_after_mute(self, record: AlertRecord, alert: alert_pb2.Alert) -> None:
        """Pushes the most severe of a student's alerts that have waited for the end of her mute."""
        waiting = [each for each in self._limits.others(alert) if each[0].push_wait == MUTED]
        waiting.append((record, alert))
        waiting.sort(key=lambda each: (-each[0].severity, each[0].number))
        for other_record, other in waiting[1:]:
            self._store.hold_push(other_record, other, NO_PUSH)
        self.push(*waiting[0])

    def _escalate_ms(self, alert: alert_pb2.Alert) -> int | None:
        if (
            alert.state != alert_pb2.ALERT_STATE_OPEN
            or not alert.pushed_at_ms
            or not self._timeout_ms
            or self._is_unlisted(alert)
        ):
            return None
        return max(alert.pushed_at_ms, alert.listed_at_ms, alert.muted_until_ms) + self._timeout_ms

    def _update(self, record: AlertRecord, alert: alert_pb2.Alert | None) -> None:
        """Updates teachers' counts, timers and waiting pushes after a change."""
        number = record.number
        assigned = self._assigned.pop(number, None)
        if assigned is not None:
            self._count(assigned, -1)
        left = self._budgets.leave(number)
        if left is not None:
            self._set_push_due(left)
        if alert is None or not record.is_open or alert.kind == alert_pb2.ALERT_KIND_OPERATIONAL:
            if assigned is not None:
                self._timers.set(assigned[0], ALERT_TIMER, number, None)
            return
        timeline_id = alert.timeline_id
        teachers = (alert.teacher_id, alert.escalated_to)
        assigned = self._assigned[number] = (
            timeline_id,
            tuple([each for each in teachers if each]),
        )
        self._count(assigned, 1)
        due = [self._escalate_ms(alert)]
        if record.push_wait == MUTED:
            due.append(alert.muted_until_ms)
        elif record.push_wait == NO_PLACE:
            self._wait(number, alert)
        times = [each for each in due if each is not None]
        self._timers.set(timeline_id, ALERT_TIMER, number, min(times) if times else None)

    def _wait(self, number: int, alert: alert_pb2.Alert) -> None:
        owner = _owner(alert)
        if owner is None:
            return
        rank: Rank = (-alert.severity, -alert.confidence, number)
        self._budgets.wait(number, owner, rank)
        self._set_push_due(owner)

    def _count(self, assigned: tuple[str, tuple[str, ...]], change: int) -> None:
        for teacher_id in assigned[1]:
            place = (assigned[0], teacher_id)
            count = self._open_counts.get(place, 0) + change
            if count:
                self._open_counts[place] = count
            else:
                del self._open_counts[place]

    def _next_teacher(self, alert: alert_pb2.Alert) -> str:
        """The teacher in the classroom with the fewest open alerts, who does not have it yet."""
        best = ""
        fewest = 0
        for teacher_id in self._classrooms.teachers_of(alert.classroom_id):
            if teacher_id in (alert.teacher_id, alert.escalated_to):
                continue
            if not self._classrooms.groups.allows(alert.classroom_id, teacher_id, alert.student_id):
                continue
            count = self._open_counts.get((alert.timeline_id, teacher_id), 0)
            if not best or count < fewest:
                best, fewest = teacher_id, count
        return best


def _owner(alert: alert_pb2.Alert) -> Owner | None:
    """The owner of the budget for a push; None if it needs none, or the alert belongs to no one."""
    if alert.pattern == ASKED_FOR_HELP:
        return None
    teacher_id = alert.escalated_to or alert.teacher_id
    if teacher_id:
        return alert.timeline_id, f"teacher/{teacher_id}"
    if alert.classroom_id:
        return alert.timeline_id, f"classroom/{alert.classroom_id}"
    return None


def _mark_pushed(alert: alert_pb2.Alert, now_ms: int) -> None:
    alert.pushed = True
    alert.pushed_at_ms = alert.pushed_at_ms or now_ms

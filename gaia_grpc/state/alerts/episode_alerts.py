"""The alert of each episode: opens it, rewrites it, ends it, and moves it with its student.

An episode covers one group of patterns of one student in one app (episode_store.py), and has one
alert at a time. episodes.py decides its severity. An alert ends when its pattern has not held for
`alert.exit_after`, unless the model rates it MEDIUM or above.

If the student's app names another classroom, the alert is closed in the former one and opened anew
in the other, from feature level 6 on. So the lists of both classrooms are right, and the alert goes
to a teacher of the student's classroom like any new one. In a secure cluster it is only closed,
from level 14 on, because its figures are those of the former classroom.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.episode_store import Episode, EpisodeKey, Episodes, next_tick
from gaia_grpc.state.alerts.model import AnyEstimate, ModelSeverities
from gaia_grpc.state.alerts.notification import AlertNotifier
from gaia_grpc.state.alerts.peak import is_worst, reason_of, show_worst
from gaia_grpc.state.alerts.record import AlertRecord
from gaia_grpc.state.alerts.store import AlertStore, Change
from gaia_grpc.state.alerts.student_limits import StudentLimits
from gaia_grpc.state.alerts.timeline_timers import TimelineTimers
from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import (
    LIFE_LEVEL,
    LISTINGS_LEVEL,
    MOVES_LEVEL,
    RECORD_RIGHTS_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Part, records_section
from gaia_grpc.state.detector.error_patterns import Finding
from gaia_grpc.state.detector.patterns import (
    ANSWERS_GROUP,
    GROUPS,
    HELP_GROUP,
    HELP_HOLDS_MS,
    MIXED_STRUGGLE,
    STRUGGLE_GROUP,
)
from gaia_grpc.state.detector.severity import LOW, beside_usual
from gaia_grpc.state.detector.text import MEDIUM_PUSH_CONFIDENCE, is_pushed
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import Key, Timeline

TIMER: Final = "alert"
MEDIUM: Final = int(alert_pb2.SEVERITY_MEDIUM)
MAY_PUSH: Final = (alert_pb2.ALERT_CHANGE_OPENED, alert_pb2.ALERT_CHANGE_SEVERITY_RAISED)
ALL_GROUPS: Final = (*GROUPS, STRUGGLE_GROUP)
LISTING_GROUPS: Final = (*ALL_GROUPS, ANSWERS_GROUP)
"""All but the requests for help."""
OF_ONE_CLASSROOM: Final = (
    "acknowledged_by", "escalated_at_ms", "escalated_to", "interventions", "listed_at_ms",
    "muted_until_ms", "pushed", "pushed_at_ms", "snoozed", "teacher_id",
)  # fmt: skip
"""Fields that an alert loses with its classroom: they say what its teachers did."""

MIN_PUSH_CONFIDENCE: Final = 0.20
"""With a lower risk, even a HIGH alert is only listed, once the app's base rate is known."""
PUSH_GAP_MS: Final = 60_000
"""A severity often rises within seconds of a push, which is no news to the teacher."""

VOID_NOTE: Final = "a mark was corrected"


def is_void(alert: alert_pb2.Alert) -> bool:
    """Returns whether an alert has ended because it rested on a mark that no longer counts."""
    return alert.resolution_note == VOID_NOTE and not alert.resolved_by


class EpisodeAlerts:
    """All episodes with their alerts."""

    def __init__(
        self,
        context: Context,
        store: AlertStore,
        notifier: AlertNotifier,
        timers: TimelineTimers,
        model: ModelSeverities,
        episodes: Episodes,
        limits: StudentLimits,
    ) -> None:
        self._context = context
        self._store = store
        self._notifier = notifier
        self._timers = timers
        self._model = model
        self._limits = limits
        self.episodes = episodes
        timers.register(TIMER, self._due)
        self.parts: Sequence[Part] = (
            records_section("episode", self.episodes.frozen, self._load_episode),
        )
        self.read_settings()

    def settings_changed(self) -> None:
        """Applies new limits and sets all timers again."""
        self.read_settings()
        for episode in self.episodes.all():
            self._schedule_next(episode)

    def read_settings(self) -> None:
        settings = self._context.settings
        self._pattern_window_ms = settings.milliseconds("alert.errors_window")
        self._exit_after_ms = settings.milliseconds("alert.exit_after")
        self._cooldown_ms = settings.milliseconds("alert.cooldown")

    # --- reading

    def followed(self, timeline_id: str, key: Key) -> Episode | None:
        """The open episode whose alert takes the model's severity."""
        own = self.episodes.get((timeline_id, *key, STRUGGLE_GROUP))
        if own is not None and own.is_open:
            return own
        standing = self.episodes.open_among(timeline_id, key, GROUPS)
        records = self._store.records
        standing.sort(key=lambda each: (-records[each.number].severity, each.number))
        return standing[0] if standing else None

    def severity(self, episode: Episode) -> int:
        """The severity of an open episode's alert."""
        return self._store.records[episode.number].severity

    def pattern_severity(self, episode: Episode) -> int:
        """The severity by patterns alone; 0 for an episode of the model."""
        if episode.key[3] == STRUGGLE_GROUP:
            return 0
        timeline_id, student_id, app_name, _ = episode.key
        ceiling = self._model.ceiling(timeline_id, (student_id, app_name))
        return min(episode.severity + episode.mixed, ceiling)

    @property
    def _weighed_groups(self) -> Sequence[str]:
        return LISTING_GROUPS if self._context.feature_level >= LISTINGS_LEVEL else ALL_GROUPS

    def _is_held_by_model(self, episode: Episode) -> bool:
        """Whether the model keeps a pattern's alert open."""
        timeline_id, student_id, app_name, _ = episode.key
        key = (student_id, app_name)
        if self._model.severity(timeline_id, key) < MEDIUM:
            return False
        return self.followed(timeline_id, key) is episode

    # --- changes

    def open(
        self,
        key: EpisodeKey,
        alert: alert_pb2.Alert,
        severity: int,
        timeline: Timeline,
        hold_until_ms: int,
    ) -> None:
        """Begins an episode with this alert."""
        self._begin(Episode(0, key, severity, timeline.clock_ms, hold_until_ms), alert)

    def _begin(self, episode: Episode, alert: alert_pb2.Alert) -> None:
        former = self.episodes.get(episode.key)
        if former is not None:
            self.forget(former)
        if self._context.feature_level >= LIFE_LEVEL:
            self._notifier.assign_teacher(alert)
        record = self._store.new(alert)
        alert.muted_until_ms = self._limits.muted_until_ms(alert)
        episode.number = record.number
        self.episodes.add(episode)
        self._schedule_next(episode)
        self._emit(record, episode, alert, alert_pb2.ALERT_CHANGE_OPENED)

    def rewrite(
        self,
        record: AlertRecord,
        episode: Episode,
        findings: Sequence[Finding],
        estimate: AnyEstimate | None,
        severity: int,
    ) -> None:
        """Sets the severity of an alert, and its evidence and text."""
        alert = record.message()
        change: Change = alert_pb2.ALERT_CHANGE_UPDATED
        if severity != record.severity:
            change = alert_pb2.ALERT_CHANGE_SEVERITY_LOWERED
            if severity > record.severity:
                change = alert_pb2.ALERT_CHANGE_SEVERITY_RAISED
        alert.severity = alert_pb2.Severity.ValueType(severity)
        if findings and findings[0].group == episode.key[3]:
            alert.pattern = findings[0].pattern
        if episode.mixed:
            alert.pattern = MIXED_STRUGGLE
        if estimate is not None:
            self._model.describe(alert, findings, estimate, self._pattern_window_ms)
        self._emit(record, episode, alert, change)

    def _emit(
        self, record: AlertRecord, episode: Episode, alert: alert_pb2.Alert, change: Change
    ) -> None:
        if self._context.feature_level < LIFE_LEVEL:
            alert.pushed = alert.pushed or is_pushed(alert.severity, alert.confidence)
            self._store.emit(record, alert, change)
            return
        if self._context.feature_level >= LISTINGS_LEVEL:
            if record.severity < MEDIUM <= alert.severity:
                alert.listed_at_ms = self._listed_since_ms(alert)
            if is_worst(episode, alert):
                self.episodes.frozen.changing(episode.number)
                episode.peak_reason = reason_of(alert)
        if alert.severity > episode.peak:
            self.episodes.frozen.changing(episode.number)
            episode.peak = alert.severity
        if episode.key[3] == STRUGGLE_GROUP and alert.severity > episode.severity:
            episode.severity = alert.severity
        if change == alert_pb2.ALERT_CHANGE_SEVERITY_LOWERED:
            self._notifier.lower(record, alert, self._peak_above(episode, alert))
            return
        notify = change in MAY_PUSH and self._takes_push(episode, alert)
        self._notifier.emit(record, alert, change, notify=notify)

    def _listed_since_ms(self, alert: alert_pb2.Alert) -> int:
        """Returns the time from which an alert's student has been listed without a break."""
        listed = [other for _, other in self._limits.others(alert) if other.severity >= MEDIUM]
        now_ms = self._store.clock_ms(alert.timeline_id)
        return min([now_ms, *[each.listed_at_ms or each.detected_at_ms for each in listed]])

    def _takes_push(self, episode: Episode, alert: alert_pb2.Alert) -> bool:
        """Returns whether a new or more severe alert is pushed."""
        timeline_id, student_id, app_name, group = episode.key
        confidence = beside_usual(alert.confidence, alert.base_rate)
        is_due = is_pushed(alert.severity, confidence)
        if group in self._weighed_groups and self._model.weighs(timeline_id, app_name):
            # In some apps, most students recover from a run of errors by themselves.
            if confidence < MIN_PUSH_CONFIDENCE and self._model.is_calibrated(
                timeline_id, app_name
            ):
                return False
            return is_due and self._limits.take_push(alert, PUSH_GAP_MS)
        if self._model.severity(timeline_id, (student_id, app_name)) >= MEDIUM:
            return True
        return is_due and (
            confidence >= MEDIUM_PUSH_CONFIDENCE
            or group == HELP_GROUP
            or self._limits.take_push(alert)
        )

    def push_if_due(self, episode: Episode) -> None:
        """Pushes an open alert that was never pushed, if it would be pushed as a new one."""
        record = self._store.records[episode.number]
        if record.state == alert_pb2.ALERT_STATE_OPEN and not record.push_wait:
            alert = record.message()
            if not alert.pushed and self._takes_push(episode, alert):
                self._notifier.push(record, alert)

    def _peak_above(self, episode: Episode, alert: alert_pb2.Alert) -> int:
        """Returns a higher severity whose subscribers must learn that the alert fell or ended."""
        return episode.peak if self._model.rule.is_on and episode.peak > alert.severity else 0

    def _close(self, episode: Episode, at_ms: int, teacher_id: str = "", note: str = "") -> None:
        self.episodes.frozen.changing(episode.number)
        episode.closed_ms = at_ms
        if episode.key[3] == HELP_GROUP:
            self._context.touch(topics.student_marks(episode.key[1]))
        record = self._store.records[episode.number]
        alert = record.message()
        alert.state = alert_pb2.ALERT_STATE_RESOLVED
        alert.resolved_at_ms = at_ms
        alert.resolved_by = teacher_id
        alert.resolution_note = note
        if self._context.feature_level >= LISTINGS_LEVEL:
            show_worst(episode, alert)
            episode.peak_reason = b""
        peak = self._peak_above(episode, alert)
        self._store.emit(record, alert, alert_pb2.ALERT_CHANGE_RESOLVED, peak=peak)

    def regroup(self, episode: Episode, finding: Finding) -> None:
        """Makes an open episode that of a finding, whose group must have none."""
        self.episodes.remove(episode)
        episode.key = (*episode.key[:3], finding.group)
        episode.severity, episode.hold_until_ms = finding.severity, finding.hold_until_ms
        self.episodes.add(episode)
        self._schedule_next(episode)

    def lower_pattern(self, episode: Episode) -> None:
        """Makes the pattern of an open episode LOW; the alert itself is not changed."""
        self.episodes.frozen.changing(episode.number)
        episode.severity, episode.mixed = LOW, False

    def hold(self, episode: Episode, until_ms: int) -> None:
        """Sets until when the pattern of an open episode holds; that may be sooner than before."""
        self.episodes.frozen.changing(episode.number)
        episode.hold_until_ms = until_ms
        self._schedule_next(episode)

    def end(self, episode: Episode, at_ms: int, teacher_id: str = "", note: str = "") -> None:
        """Ends an episode; its quiet time begins."""
        self._close(episode, at_ms, teacher_id, note)
        self._schedule_next(episode)

    def void(self, episode: Episode) -> None:
        """Ends an episode that rested on a mark that no longer counts. No quiet time follows."""
        self.end(episode, self._store.clock_ms(episode.key[0]), note=VOID_NOTE)
        self.forget(episode)

    def detected_ms(self, episode: Episode) -> int:
        """Returns when an open episode's alert was detected, or last listed its student."""
        alert = self._store.records[episode.number].message()
        return max(alert.detected_at_ms, alert.listed_at_ms)

    def change_classroom(self, timeline_id: str, key: Key, classroom_id: str) -> None:
        """Moves the open alerts of a student in an app to the classroom that the app names now."""
        if self._context.feature_level < MOVES_LEVEL:
            return
        follows = not self._context.secure or self._context.feature_level < RECORD_RIGHTS_LEVEL
        self._limits.forget(timeline_id, key)
        if not follows:
            self._model.forget_severity(timeline_id, key)
        groups = (*ALL_GROUPS, HELP_GROUP, ANSWERS_GROUP)
        found = [self.episodes.get((timeline_id, *key, group)) for group in groups]
        known = [episode for episode in found if episode is not None]
        for episode in sorted(known, key=lambda each: each.number):
            if not episode.is_open:
                # Its quiet time was for the former teachers.
                self.forget(episode)
                continue
            if not follows:
                note = "the student is in another classroom now"
                self._close(episode, self._store.clock_ms(timeline_id), note=note)
                self.forget(episode)
                continue
            moved = replace(episode)
            if self._context.feature_level >= LISTINGS_LEVEL:
                moved.peak, moved.peak_reason = 0, b""
            alert = self._store.records[episode.number].message()
            note = f"the student is in {classroom_id} now"
            self._close(episode, self._store.clock_ms(timeline_id), note=note)
            for field in OF_ONE_CLASSROOM:
                alert.ClearField(field)
            alert.classroom_id = classroom_id
            self._begin(moved, alert)

    def resolve(self, record: AlertRecord, teacher_id: str, note: str) -> None:
        """Ends an episode for a teacher. The answers so far don't list the student again."""
        episode = self.episodes.by_number(record.number)
        timeline_id, student_id, app_name, group = episode.key
        self.end(episode, self._store.clock_ms(timeline_id), teacher_id, note)
        self._notifier.end_mute(record.message())
        if self._model.rule.is_on and group in self._weighed_groups:
            episode.dismissed = True
            self._model.drop_floor(timeline_id, (student_id, app_name))

    def end_dismissal(self, episode: Episode) -> None:
        """Notes that new trouble has come since a teacher closed an episode."""
        self.episodes.frozen.changing(episode.number)
        episode.dismissed = False

    # --- time

    def _due(self, timeline_id: str, key: int | str, now_ms: int) -> None:
        episode = self.episodes.by_number(int(key))
        if not episode.is_open:
            if self._forget_ms(episode) <= now_ms:
                self.forget(episode)
                return
        elif not self._is_held_by_model(episode):
            exit_ms = self._exit_ms(episode)
            if exit_ms <= now_ms:
                if self._model.weighs(timeline_id, episode.key[2]):
                    # It may have listed a failing student for minutes after its pattern ended.
                    exit_ms = max(exit_ms, episode.due_ms)
                self._close(episode, exit_ms)
        elif self._exit_ms(episode) <= now_ms and self._model.weighs(timeline_id, episode.key[2]):
            # Its pattern is over, so the answers alone decide its severity from now on.
            self.lower_pattern(episode)
        self._schedule_next(episode)

    def _schedule_next(self, episode: Episode) -> None:
        self.episodes.frozen.changing(episode.number)
        if not episode.is_open:
            episode.due_ms = self._forget_ms(episode)
        else:
            episode.due_ms = self._exit_ms(episode)
            if self._is_held_by_model(episode):
                soon_ms = next_tick(self._store.clock_ms(episode.key[0]) + 1)
                episode.due_ms = max(episode.due_ms, soon_ms)
        self._set_timer(episode)

    def _exit_ms(self, episode: Episode) -> int:
        ends_at_once = episode.key[3] in (HELP_GROUP, ANSWERS_GROUP)
        return episode.exit_ms(0 if ends_at_once else self._exit_after_ms)

    def _forget_ms(self, episode: Episode) -> int:
        # An answered request must be known for as long as a late copy of it could open a new one.
        is_request = episode.key[3] == HELP_GROUP
        return episode.forget_ms(HELP_HOLDS_MS if is_request else self._cooldown_ms)

    def _set_timer(self, episode: Episode) -> None:
        # An episode of the model ends when the model's severity does.
        waits = episode.is_open and episode.key[3] == STRUGGLE_GROUP
        due_ms = None if waits else episode.due_ms
        self._timers.set(episode.key[0], TIMER, episode.number, due_ms)

    # --- removal and snapshots

    def end_all(self, timeline_id: str, at_ms: int) -> None:
        """Ends all episodes of a timeline, without a quiet time."""
        for episode in self.episodes.all():
            if episode.key[0] == timeline_id:
                if episode.is_open:
                    self._close(episode, at_ms)
                self.forget(episode)

    def forget_classrooms(self, numbers: Collection[int], windows: Sequence[StudentWindow]) -> None:
        """Drops the episodes of deleted alerts and windows; the store drops the alerts."""
        places = {(window.timeline_id, *window.key) for window in windows}
        for episode in self.episodes.all():
            if episode.number in numbers:
                self.forget(episode)
            elif episode.key[:3] in places:
                if episode.is_open:
                    # It is from an earlier window in another classroom, and nothing would end it.
                    self._close(episode, self._store.clock_ms(episode.key[0]))
                self.forget(episode)

    def forget(self, episode: Episode) -> None:
        self._timers.set(episode.key[0], TIMER, episode.number, None)
        self.episodes.remove(episode)

    def _load_episode(self, data: bytes) -> None:
        # The due time is part of the snapshot: a prolonged episode keeps its earlier check.
        episode = self.episodes.load(data)
        # In its quiet time an episode may outlive its alert.
        if episode.number > self._store.last_number or (
            episode.is_open and episode.number not in self._store.records
        ):
            raise ValueError(f"the episode {episode.number} has no alert")
        self._set_timer(episode)

"""Requests for help: a student asked, so a teacher is told at once (feature level 7).

A metric of type `help` opens an alert; a `hint` from the app does not. More requests of the student
in the same app belong to the same alert. Its pushes need no place in the teachers' budget, because
a person asks and not a detector. It ends when a teacher notes a visit or closes it, or 15 minutes
after the last request.

From level 29 on, a teacher's action can name the time up to which it answers requests, and a new
request ends a mute and is pushed. Only a teacher mutes, so a student who keeps pressing the button
causes at most one push for each action of a teacher.
"""

from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.episode_alerts import EpisodeAlerts
from gaia_grpc.state.alerts.episode_store import Episode
from gaia_grpc.state.alerts.model import ModelSeverities
from gaia_grpc.state.alerts.notification import AlertNotifier
from gaia_grpc.state.alerts.record import AlertRecord
from gaia_grpc.state.alerts.store import AlertStore
from gaia_grpc.state.base.commands import HELP_LEVEL, LATER_REQUESTS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.detector.error_patterns import Finding
from gaia_grpc.state.detector.patterns import (
    ASKED_FOR_HELP,
    HELP_GROUP,
    HELP_HOLDS_MS,
    Touched,
    span_of,
)
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import LIVE, Key, Timeline

HELP_TYPES: Final = ("help",)
CLOCK_LAG_MS: Final = 5_000
"""A mute that a request ends is dated back by this much: a page's clock lags behind the log's."""


class HelpRequests:
    """Opens, prolongs and ends the alerts of students who asked for help."""

    def __init__(
        self,
        context: Context,
        store: AlertStore,
        notifier: AlertNotifier,
        model: ModelSeverities,
        alerts: EpisodeAlerts,
    ) -> None:
        self._context = context
        self._store = store
        self._notifier = notifier
        self._model = model
        self._alerts = alerts

    def observe(
        self, timeline: Timeline, key: Key, window: StudentWindow, touched: Touched
    ) -> None:
        """Looks for a request among a window's new metrics of these types and times."""
        span = span_of(touched, HELP_TYPES)
        if span is None or self._context.feature_level < HELP_LEVEL:
            return
        asked_ms = _last_request(window, *span)
        if asked_ms < 0 or asked_ms + HELP_HOLDS_MS <= timeline.clock_ms:
            return
        episode = self._alerts.episodes.get((timeline.timeline_id, *key, HELP_GROUP))
        if episode is not None and episode.is_open:
            self._prolong(episode, asked_ms)
        elif episode is None or episode.closed_ms < asked_ms:
            self._open(timeline, key, window, asked_ms)
        # Otherwise it arrived late, and a teacher has been there since.

    def closed_ms(self, classroom_id: str, key: Key) -> int:
        """Returns when a student's last live request in a classroom was closed, or 0."""
        episode = self._alerts.episodes.get((LIVE, *key, HELP_GROUP))
        record = None if episode is None or episode.is_open else self._store.get(episode.number)
        alert = None if record is None else record.message()
        return alert.resolved_at_ms if alert and alert.classroom_id == classroom_id else 0

    def is_later(self, record: AlertRecord, until_ms: int) -> bool:
        """Returns whether an open alert has a request that was made, or opened it, after a time.

        The time 0 stands for an action that answers all requests.
        """
        if not self._limits(until_ms) or not record.is_open:
            return False
        if record.message().pattern != ASKED_FOR_HELP:
            return False
        episode = self._alerts.episodes.by_number(record.number)
        return max(episode.opened_ms, episode.hold_until_ms - HELP_HOLDS_MS) > until_ms

    def later_than(self, student_id: str, timeline_id: str, until_ms: int) -> list[int]:
        """Returns the numbers of a student's alerts for which `is_later` holds."""
        return [
            episode.number
            for episode in self._alerts.episodes.of_student(timeline_id, student_id)
            if episode.is_open and self.is_later(self._store.records[episode.number], until_ms)
        ]

    def end_by_visit(self, visit: alert_pb2.Intervention, until_ms: int) -> None:
        """Ends a student's requests up to a time, in any app, if the teacher can see them."""
        sight = self._context.sight
        for episode in self._alerts.episodes.of_student(visit.timeline_id, visit.student_id):
            if not episode.is_open or episode.key[3] != HELP_GROUP:
                continue
            record = self._store.records[episode.number]
            alert = record.message()
            if sight is not None and not sight.sees(alert.classroom_id, alert.student_id):
                continue
            if not self.is_later(record, until_ms):
                at_ms = self._store.clock_ms(visit.timeline_id)
                self._alerts.end(episode, at_ms, visit.teacher_id)
                self.note_answered(record, until_ms)
            elif alert.acknowledged_by == visit.teacher_id:
                # The acknowledgement of this visit was delayed, and arrived after the request.
                self._push_again(record, alert)

    def note_answered(self, record: AlertRecord, until_ms: int) -> None:
        """Lets a later request that is still on its way follow an alert that was just closed."""
        if self._limits(until_ms) and record.message().pattern == ASKED_FOR_HELP:
            episode = self._alerts.episodes.by_number(record.number)
            self._alerts.episodes.frozen.changing(episode.number)
            episode.closed_ms = min(episode.closed_ms, until_ms)

    def _limits(self, until_ms: int) -> bool:
        return until_ms > 0 and self._context.feature_level >= LATER_REQUESTS_LEVEL

    def _open(self, timeline: Timeline, key: Key, window: StudentWindow, asked_ms: int) -> None:
        alert = alert_pb2.Alert(
            classroom_id=window.classroom_id,
            student_id=key[0],
            app_name=key[1],
            timeline_id=timeline.timeline_id,
            detected_at_ms=asked_ms,
            pattern=ASKED_FOR_HELP,
            severity=alert_pb2.SEVERITY_HIGH,
        )
        hold_until_ms = asked_ms + HELP_HOLDS_MS
        asked = Finding(
            ASKED_FOR_HELP, alert.severity, asked_ms, 0, hold_until_ms, HELP_GROUP, MICRO
        )
        estimate = self._model.estimate(window, key[1], max(timeline.clock_ms, asked_ms))
        self._model.describe(alert, [asked], estimate, 0)
        episode_key = (timeline.timeline_id, *key, HELP_GROUP)
        self._alerts.open(episode_key, alert, alert.severity, timeline, hold_until_ms)

    def _prolong(self, episode: Episode, asked_ms: int) -> None:
        is_new = asked_ms + HELP_HOLDS_MS > episode.hold_until_ms
        self._alerts.episodes.frozen.changing(episode.number)
        episode.hold_until_ms = max(episode.hold_until_ms, asked_ms + HELP_HOLDS_MS)
        record = self._store.records[episode.number]
        alert = record.message()
        if alert.muted_until_ms > self._store.clock_ms(alert.timeline_id):
            if is_new and self._context.feature_level >= LATER_REQUESTS_LEVEL:
                self._push_again(record, alert)
        elif record.state == alert_pb2.ALERT_STATE_ACKNOWLEDGED:
            self._push_again(record, alert)  # whoever wanted to go did not come

    def _push_again(self, record: AlertRecord, alert: alert_pb2.Alert) -> None:
        if alert.state == alert_pb2.ALERT_STATE_ACKNOWLEDGED:
            alert.state = alert_pb2.ALERT_STATE_OPEN
            alert.acknowledged_by = ""
        now_ms = self._store.clock_ms(alert.timeline_id)
        if alert.muted_until_ms > now_ms:
            # Not 0: the time until an escalation counts from the end of the mute.
            alert.muted_until_ms = max(now_ms - CLOCK_LAG_MS, 0)
        self._notifier.push(record, alert)


def _last_request(window: StudentWindow, from_ms: int, to_ms: int) -> int:
    """The latest request in `from_ms <= t <= to_ms`; -1 if all of them have the value 0."""
    latest = -1
    for series, first, last in window.ranges(HELP_TYPES, from_ms - 1, to_ms):
        for at in range(last - 1, first - 1, -1):
            if series.values[at] > 0:
                latest = max(latest, series.times[at])
                break
    return latest

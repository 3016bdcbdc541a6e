"""One limit of pushes and one mute for a student in a classroom, whichever of her alerts is open.

Both outlast an alert, so they are kept in the windows, and are deleted with them. Requests for help
have rules of their own. Below feature level 30, the limit is that of one app, and each alert has
only its own mute.

A higher severity is pushed again only if the last push is a minute old. After a snooze or an
intervention, the mute also covers the student's later alerts, until a teacher has closed the open
ones. Limit and mute end with the lesson. When a snooze expires, a pushed alert that has listed the
student throughout is pushed again.
"""

from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.episode_store import Episodes
from gaia_grpc.state.alerts.record import AlertRecord
from gaia_grpc.state.alerts.store import AlertStore
from gaia_grpc.state.base.commands import APP_LEVEL, LISTINGS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.detector.patterns import ASKED_FOR_HELP, HELP_GROUP
from gaia_grpc.state.windows.level import Level
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import Key, Timelines

OTHER_ALERT_US: Final = 5


class StudentLimits:
    """Reads and writes what the alerts of one student share."""

    def __init__(
        self, context: Context, timelines: Timelines, store: AlertStore, episodes: Episodes
    ) -> None:
        self._context = context
        self._timelines = timelines
        self._store = store
        self._episodes = episodes

    def is_shared(self, alert: alert_pb2.Alert) -> bool:
        """Returns whether an alert shares its mute and its time on the list with others."""
        return (
            self._context.feature_level >= LISTINGS_LEVEL
            and bool(alert.student_id)
            and alert.pattern != ASKED_FOR_HELP
        )

    def others(self, alert: alert_pb2.Alert) -> list[tuple[AlertRecord, alert_pb2.Alert]]:
        """Returns the other open alerts that share with this one, by number."""
        if not self.is_shared(alert):
            return []
        found = []
        for episode in self._episodes.of_student(alert.timeline_id, alert.student_id):
            if episode.is_open and episode.key[3] != HELP_GROUP:
                self._context.work.spent_us += OTHER_ALERT_US
                record = self._store.records[episode.number]
                other = record.message()
                if other.classroom_id == alert.classroom_id and other.alert_id != alert.alert_id:
                    found.append((record, other))
        return found

    # --- pushes

    def take_push(self, alert: alert_pb2.Alert, gap_ms: int = 0) -> bool:
        """Returns whether a pattern may push now (from feature level 12 on).

        A burst of errors is normal in a fast app. So the next push needs more: an hour, a higher
        severity, or the model's agreement. A higher severity needs `gap_ms` since the last push.
        Below level 30 the push counts at once, even if it has to wait and is never sent.
        """
        timeline, window = self._timelines.get(alert.timeline_id), self._window_of(alert)
        if timeline is None or window is None or self._context.feature_level < APP_LEVEL:
            return True
        if not self.is_shared(alert):
            is_allowed = self._allows(self._changing(window), alert, timeline.clock_ms, gap_ms)
            if is_allowed:
                self._changing(window).pushed = (timeline.clock_ms, alert.severity)
            return is_allowed
        now_ms = self._store.clock_ms(alert.timeline_id)
        levels = [each.level for each in self._windows(alert) if each.level is not None]
        return all(self._allows(each, alert, now_ms, gap_ms) for each in levels)

    def _allows(self, level: Level, alert: alert_pb2.Alert, now_ms: int, gap_ms: int) -> bool:
        if not level.pushed:
            return True
        pushed_ms, pushed_severity = level.pushed
        since_ms = now_ms - pushed_ms
        is_higher = alert.severity > pushed_severity and (not gap_ms or since_ms >= gap_ms)
        again_ms = self._context.settings.milliseconds("alert.push_again_after")
        return is_higher or since_ms >= again_ms

    def note_push(self, alert: alert_pb2.Alert) -> None:
        """Counts a push that is sent now."""
        if self.is_shared(alert) and (window := self._window_of(alert)) is not None:
            now_ms = self._store.clock_ms(alert.timeline_id)
            self._changing(window).pushed = (now_ms, alert.severity)

    # --- the mute

    def muted_until_ms(self, alert: alert_pb2.Alert) -> int:
        """Returns the end of the mute of an alert's student; 0 if she is not muted."""
        ends = [each.level.muted_until_ms for each in self._windows(alert) if each.level]
        # An acknowledgement is only in her open alerts.
        ends += [other.muted_until_ms for _, other in self.others(alert)]
        until_ms = max(ends, default=0)
        return until_ms if until_ms > self._store.clock_ms(alert.timeline_id) else 0

    def keep_mute(self, alert: alert_pb2.Alert, until_ms: int) -> None:
        """Stores the mute of an alert's student for her later alerts; 0 ends it."""
        for window in self._windows(alert):
            if until_ms or (window.level is not None and window.level.muted_until_ms):
                self._changing(window).muted_until_ms = until_ms

    # --- both

    def forget(self, timeline_id: str, key: Key) -> None:
        """Lets patterns push at once, because the student has other teachers now."""
        if (window := self._window(timeline_id, key)) is not None:
            self._clear(window)

    def reset(self, classroom_id: str, student_id: str) -> None:
        """Ends a student's limit and mute, because each lesson has its own."""
        if self._context.feature_level >= LISTINGS_LEVEL:
            for window in self._timelines.live.windows_in(classroom_id, student_id):
                self._clear(window)

    def _clear(self, window: StudentWindow) -> None:
        if window.level is not None:
            level = self._changing(window)
            level.pushed, level.muted_until_ms = (), 0

    def _window(self, timeline_id: str, key: Key) -> StudentWindow | None:
        timeline = self._timelines.get(timeline_id)
        return None if timeline is None else timeline.windows.get(key)

    def _window_of(self, alert: alert_pb2.Alert) -> StudentWindow | None:
        return self._window(alert.timeline_id, (alert.student_id, alert.app_name))

    def _windows(self, alert: alert_pb2.Alert) -> list[StudentWindow]:
        timeline = self._timelines.get(alert.timeline_id)
        if timeline is None or not self.is_shared(alert):
            return []
        windows = timeline.windows_in(alert.classroom_id, alert.student_id)
        self._context.work.spent_us += len(windows)
        return windows

    def _changing(self, window: StudentWindow) -> Level:
        # No batch has announced a change of the window if a timer or a teacher causes it.
        self._timelines.changing(window)
        if window.level is None:
            window.level = Level()
        return window.level

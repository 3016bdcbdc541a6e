"""Asks the detector's model about students, and keeps its severity for each student in each app.

From feature level 3 on the model (detector/struggle_model.py) evaluates a window after a batch, at
a limited rate. While the severity may still change, it also does so every 5 s of the timeline's
clock. After each evaluation episodes.py applies the severity to the alerts. Below level 3 the first
version's model only gives a confidence to the alerts of patterns.

From level 12 on there is one model for all apps (detector/app_model.py), unless the settings name
an older one. It looks only when answers or hints arrive.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final, TypeAlias

from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.alerts.app_rates import AppRates
from gaia_grpc.state.alerts.episode_store import EpisodeKey
from gaia_grpc.state.alerts.timeline_timers import TimelineTimers
from gaia_grpc.state.base.commands import APP_LEVEL, LIFE_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.detector import prior_model
from gaia_grpc.state.detector.app_model import AppEstimate, AppModel
from gaia_grpc.state.detector.error_patterns import Finding
from gaia_grpc.state.detector.explanation import describe_alert
from gaia_grpc.state.detector.patterns import Touched
from gaia_grpc.state.detector.severity import IDLE, SeverityState, next_check_ms, read_ladder, step
from gaia_grpc.state.detector.struggle_model import Detector, Estimate
from gaia_grpc.state.detector.text import describe
from gaia_grpc.state.models import any_1
from gaia_grpc.state.windows.level import Level
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import Key, Timeline, Timelines

TIMER: Final = "alert_struggle"
ESTIMATE_US: Final = 40
DESCRIPTION_US: Final = 150
SEPARATOR: Final = "\n"
"""Separates student and app in the key of a timer; no id can hold it."""

ModelEstimate: TypeAlias = AppEstimate | Estimate
AnyEstimate: TypeAlias = ModelEstimate | prior_model.Estimate
Follower: TypeAlias = Callable[
    [Timeline, Key, StudentWindow | None, ModelEstimate | None, int], None
]
Place: TypeAlias = tuple[str, str, str]
"""(timeline_id, student_id, app_name)."""


class ModelSeverities:
    """Runs the model, and stores each severity that is not idle."""

    def __init__(
        self, context: Context, timelines: Timelines, timers: TimelineTimers, rates: AppRates
    ) -> None:
        self._context = context
        self._rates = rates
        self._timelines = timelines
        self._timers = timers
        self._severities: dict[Place, tuple[SeverityState, int]] = {}
        """Each with the time of its next evaluation."""
        self._frozen = Frozen(self._severities, _encode)
        self.follower: Follower = _ignore
        timers.register(TIMER, self._due)
        self.parts: Sequence[Part] = (records_section("struggle", self._frozen, self._load),)
        self.read_settings()

    def read_settings(self) -> None:
        """Reads the models in use and the thresholds."""
        settings = self._context.settings
        self._window_ms = settings.milliseconds("metrics.window")
        self._detector = Detector(settings)
        self._app_model = AppModel(settings)
        self._ladder = read_ladder(settings)
        self._push_again_ms = settings.milliseconds("alert.push_again_after")

    # --- estimates

    def estimate(self, window: StudentWindow, app_name: str, end_ms: int) -> AnyEstimate:
        """Applies the model to the window that ends at `end_ms`."""
        if self._context.feature_level < LIFE_LEVEL:
            return prior_model.estimate(window, app_name, end_ms, self._window_ms)
        return self._evaluate(window, app_name, end_ms)

    def _evaluate(self, window: StudentWindow, app_name: str, end_ms: int) -> ModelEstimate:
        self._context.work.spent_us += ESTIMATE_US
        if not self._is_by_app(app_name):
            return self._detector.evaluate(window, app_name, end_ms)
        app = self._rates.get(window.timeline_id, app_name)
        return self._app_model.evaluate(window, app, end_ms)

    def describe(
        self,
        alert: alert_pb2.Alert,
        findings: Sequence[Finding],
        found: AnyEstimate,
        pattern_window_ms: int,
    ) -> None:
        """Writes evidence and text into an alert; below level 3 also pattern, severity and push."""
        self._context.work.spent_us += DESCRIPTION_US
        if isinstance(found, AppEstimate):
            found = found.explained()
        if isinstance(found, Estimate):
            describe_alert(alert, findings, found, pattern_window_ms=pattern_window_ms)
        else:
            describe(
                alert,
                findings[0],
                found,
                errors_window_ms=pattern_window_ms,
                window_ms=self._window_ms,
            )

    # --- severities

    def severity(self, timeline_id: str, key: Key) -> int:
        """The model's severity for a student in an app; 0 without an episode."""
        known = self._severities.get((timeline_id, *key))
        return IDLE if known is None else known[0].severity

    def take_push(self, episode_key: EpisodeKey, severity: int) -> bool:
        """Returns whether a pattern may push now, and remembers it (from feature level 12 on).

        A burst of errors is normal in a fast app. So the next push needs more: an hour, a higher
        severity, or the model's agreement.
        """
        timeline_id, student_id, app_name, _ = episode_key
        timeline = self._timelines.get(timeline_id)
        window = timeline.windows.get((student_id, app_name)) if timeline is not None else None
        if timeline is None or window is None or self._context.feature_level < APP_LEVEL:
            return True
        level = window.level
        if level is None:
            level = window.level = Level()
        if level.pushed:
            pushed_ms, pushed_severity = level.pushed
            is_soon = timeline.clock_ms - pushed_ms < self._push_again_ms
            if is_soon and severity <= pushed_severity:
                return False
        level.pushed = (timeline.clock_ms, severity)
        return True

    def forget_push(self, timeline_id: str, key: Key) -> None:
        """Lets patterns push at once, because the student has other teachers now."""
        timeline = self._timelines.get(timeline_id)
        window = timeline.windows.get(key) if timeline is not None else None
        if window is not None and window.level is not None:
            window.level.pushed = ()

    def note(self, timeline_id: str, app_name: str, touched: Touched) -> bool:
        """Remembers what an app sends; returns whether metrics of these types are news."""
        return not self._is_by_app(app_name) or self._rates.note(timeline_id, app_name, touched)

    def _is_by_app(self, app_name: str) -> bool:
        return self._detector.model_of(app_name) is any_1.MODEL

    def evaluate(self, timeline: Timeline, key: Key, window: StudentWindow) -> None:
        """Evaluates a window after new metrics, if it is time; the window may change."""
        clock_ms = timeline.clock_ms
        if not self._detector.due(window, clock_ms):
            return
        found = self._evaluate(window, key[1], clock_ms)
        if isinstance(found, AppEstimate):
            for time_ms, confidence_micro in self._app_model.learn(window, found, clock_ms):
                self._rates.learn(window, time_ms, confidence_micro)
        else:
            self._detector.learn(window, found, clock_ms)
        self._step(timeline, key, window, found, clock_ms)

    def start_over(self, timeline: Timeline, key: Key, window: StudentWindow) -> bool:
        """Drops a severity that the window would not begin now; returns whether there is none."""
        place, fresh, now_ms = (timeline.timeline_id, *key), SeverityState(), timeline.clock_ms
        if place in self._severities:
            step(fresh, now_ms, self._evaluate(window, key[1], now_ms), self._ladder)
            if next_check_ms(fresh, now_ms) is not None:
                return False
        self._drop(place)
        return True

    def _due(self, timeline_id: str, key: int | str, now_ms: int) -> None:
        student_id, _, app_name = str(key).partition(SEPARATOR)
        timeline = self._timelines.get(timeline_id)
        if timeline is None:
            return
        window = timeline.windows.get((student_id, app_name))
        if window is None:
            # The window was dropped, after a long silence or with the student.
            self._drop((timeline_id, student_id, app_name))
            self.follower(timeline, (student_id, app_name), None, None, IDLE)
            return
        found = self._evaluate(window, app_name, now_ms)
        self._step(timeline, (student_id, app_name), window, found, now_ms)

    def _step(
        self,
        timeline: Timeline,
        key: Key,
        window: StudentWindow,
        found: ModelEstimate,
        now_ms: int,
    ) -> None:
        place = (timeline.timeline_id, *key)
        known = self._severities.get(place)
        state = SeverityState() if known is None else known[0]
        if known is not None:
            self._frozen.changing(place)
        step(state, now_ms, found, self._ladder)
        due_ms = next_check_ms(state, now_ms)
        if due_ms is None:
            if known is not None:
                self._drop(place)
        else:
            if known is None:
                self._frozen.changing(place)
            self._severities[place] = (state, due_ms)
            self._set_due(place, due_ms)
        if known is not None or due_ms is not None:
            self.follower(timeline, key, window, found, state.severity)

    def _drop(self, place: Place) -> None:
        if place in self._severities:
            self._frozen.changing(place)
            del self._severities[place]
            self._set_due(place, None)

    def _set_due(self, place: Place, due_ms: int | None) -> None:
        timeline_id, student_id, app_name = place
        self._timers.set(timeline_id, TIMER, f"{student_id}{SEPARATOR}{app_name}", due_ms)

    def end_timeline(self, timeline_id: str) -> None:
        """Drops the severities and rates of a timeline that is dropped."""
        self.drop_all(timeline_id)
        self._rates.end_timeline(timeline_id)

    def drop_all(self, timeline_id: str) -> None:
        """Drops the severities of a timeline."""
        for place in [place for place in self._severities if place[0] == timeline_id]:
            self._drop(place)

    def forget_student(self, student_id: str, selects: Callable[[Place], bool]) -> None:
        """Drops the selected severities of a student."""
        for place in [each for each in self._severities if each[1] == student_id and selects(each)]:
            self._drop(place)

    def forget_severity(self, timeline_id: str, key: Key) -> None:
        """Drops the severity of a window that was deleted or emptied."""
        self._drop((timeline_id, *key))

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.StruggleRecord.FromString(data)
        place = (stored.timeline_id, stored.student_id, stored.app_name)
        if place in self._severities:
            raise ValueError(f"a machine of {place} is there twice")
        self._severities[place] = (SeverityState.unpack(list(stored.machine)), stored.due_ms)
        self._set_due(place, stored.due_ms)


def _encode(place: Place, standing: tuple[SeverityState, int]) -> bytes:
    return metrics_record_pb2.StruggleRecord(
        timeline_id=place[0],
        student_id=place[1],
        app_name=place[2],
        machine=standing[0].pack(),
        due_ms=standing[1],
    ).SerializeToString(deterministic=True)


def _ignore(
    timeline: Timeline,
    key: Key,
    window: StudentWindow | None,
    found: ModelEstimate | None,
    severity: int,
) -> None:
    """The follower until episodes.py sets its own."""
    del timeline, key, window, found, severity

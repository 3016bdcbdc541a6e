"""Asks the detector's model about students, and keeps its severity for each student in each app.

From feature level 3 on the model (detector/struggle_model.py) evaluates a window after a batch, at
a limited rate. While the severity may still change, it also does so every 5 s of the timeline's
clock. After each evaluation episodes.py applies the severity to the alerts. Below level 3 the first
version's model only gives a confidence to the alerts of patterns.

From level 12 on there is one model for all apps (detector/app_model.py), unless the settings name
an older one. It looks only when answers or hints arrive.

From level 29 on, the severity of a failing student has a floor, and that of any other student is at
most LOW (listing.py). The floor is checked every 5 s too.
"""

from binascii import crc32
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.alerts.app_rates import AppRates
from gaia_grpc.state.alerts.episode_store import TICK_MS, next_tick
from gaia_grpc.state.alerts.timeline_timers import TimelineTimers
from gaia_grpc.state.base.commands import (
    EMPTY_WINDOW_LEVEL,
    LIFE_LEVEL,
    LISTINGS_LEVEL,
    OWN_USUAL_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Frozen, Part, records_section
from gaia_grpc.state.detector import prior_model
from gaia_grpc.state.detector.app_model import AppEstimate, AppModel
from gaia_grpc.state.detector.app_rate import PRIOR_OUTCOMES, SENDS_RIGHT
from gaia_grpc.state.detector.error_patterns import Finding
from gaia_grpc.state.detector.explanation import describe_alert
from gaia_grpc.state.detector.failing import NO_FLOOR, FailingRule, Floor
from gaia_grpc.state.detector.features import WINDOW_MS
from gaia_grpc.state.detector.patterns import Touched
from gaia_grpc.state.detector.severity import (
    CRITICAL,
    HIGH,
    IDLE,
    LOW,
    MEDIUM,
    SeverityState,
    next_check_ms,
    read_ladder,
    step,
)
from gaia_grpc.state.detector.struggle_model import Detector, Estimate
from gaia_grpc.state.detector.text import describe
from gaia_grpc.state.models import any_1
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import LIVE, Key, Timeline, Timelines

TIMER: Final = "alert_struggle"
ESTIMATE_US: Final = 40
DESCRIPTION_US: Final = 150
FLOOR_CHECK_US: Final = 150
MAX_CHECKS_TOGETHER: Final = 50
"""So many checks share one log entry. More would delay the alerts of other students."""
CHECK_SLOT_MS: Final = 250
SEPARATOR: Final = "\n"
"""Separates student and app in the key of a timer; no id can hold it."""

type ModelEstimate = AppEstimate | Estimate
type AnyEstimate = ModelEstimate | prior_model.Estimate
type Follower = Callable[[Timeline, Key, StudentWindow | None, ModelEstimate | None, bool], None]
"""Gets the window, None if it was dropped, its estimate, and whether a timer caused the call."""
type Place = tuple[str, str, str]
"""(timeline_id, student_id, app_name)."""


class Standing(NamedTuple):
    """The stored severity of one student in one app."""

    state: SeverityState
    floor: Floor
    due_ms: int
    """Time of the next evaluation."""


class ModelSeverities:
    """Runs the model, and stores each severity that is not idle."""

    def __init__(
        self, context: Context, timelines: Timelines, timers: TimelineTimers, rates: AppRates
    ) -> None:
        self._context = context
        self._rates = rates
        self._timelines = timelines
        self._timers = timers
        self._severities: dict[Place, Standing] = {}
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
        self.rule = FailingRule(settings)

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
            found = found.explained(is_own=self._context.feature_level >= OWN_USUAL_LEVEL)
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
        if known is None:
            return IDLE
        if not self.weighs(timeline_id, key[1]):
            return known.state.severity
        if known.floor.severity:
            # The answers and the risk are two signs, like two patterns at once.
            return max(min(known.state.severity + 1, CRITICAL), known.floor.severity)
        return min(known.state.severity, LOW)

    def weighs(self, timeline_id: str, app_name: str) -> bool:
        """Returns whether right and wrong answers together decide who is listed in an app."""
        return (
            self.rule.is_on
            and bool(self._rates.get(timeline_id, app_name).sends & SENDS_RIGHT)
            and self._is_by_app(app_name)
        )

    def is_calibrated(self, timeline_id: str, app_name: str) -> bool:
        """Returns whether an app's own outcomes count more than the initial base rate."""
        return self._rates.get(timeline_id, app_name).outcomes >= PRIOR_OUTCOMES

    def ceiling(self, timeline_id: str, key: Key) -> int:
        """Returns the highest severity of a pattern.

        CRITICAL puts a student above all others. Where the risk can be trusted, it must agree.
        """
        if not self.weighs(timeline_id, key[1]) or not self.is_calibrated(timeline_id, key[1]):
            return CRITICAL
        known = self._severities.get((timeline_id, *key))
        return CRITICAL if known is not None and known.state.severity >= MEDIUM else HIGH

    def floor(self, timeline_id: str, key: Key) -> int:
        """Returns the lowest severity of a failing student; 0 for any other."""
        known = self._severities.get((timeline_id, *key))
        return IDLE if known is None else known.floor.severity

    def raise_floor(self, timeline: Timeline, key: Key, severity: int) -> None:
        """Notes that a student is failing; the caller calls `evaluate` next.

        The floor is also kept in an app without right answers, since the first may come soon.
        """
        place, now_ms = (timeline.timeline_id, *key), timeline.clock_ms
        known = self._severities.get(place)
        state, floor = (known.state, known.floor) if known else (SeverityState(), NO_FLOOR)
        self._keep(place, state, floor.after(severity, now_ms), now_ms)

    def drop_floor(self, timeline_id: str, key: Key) -> None:
        """Forgets that a student is failing. The next evaluation applies that to other alerts."""
        place = (timeline_id, *key)
        if (known := self._severities.get(place)) is not None:
            self._frozen.changing(place)
            self._severities[place] = known._replace(floor=NO_FLOOR)

    def note(self, timeline_id: str, app_name: str, touched: Touched) -> bool:
        """Remembers what an app sends; returns whether metrics of these types are news."""
        return not self._is_by_app(app_name) or self._rates.note(timeline_id, app_name, touched)

    def _is_by_app(self, app_name: str) -> bool:
        return self._detector.model_of(app_name) is any_1.MODEL

    def evaluate(
        self, timeline: Timeline, key: Key, window: StudentWindow, *, at_once: bool = False
    ) -> None:
        """Evaluates a window after new metrics, if it is time; the window may change."""
        clock_ms = timeline.clock_ms
        if not at_once and not self._detector.due(window, clock_ms):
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
        if self.weighs(timeline.timeline_id, key[1]):
            if place in self._severities and self.rule.judge(window, now_ms).severity:
                return False
        elif place in self._severities:
            step(fresh, now_ms, self._evaluate(window, key[1], now_ms), self._ladder)
            if not fresh.idle:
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
            self.follower(timeline, (student_id, app_name), None, None, True)
            return
        place = (timeline_id, student_id, app_name)
        state, floor, _ = self._severities[place]
        if floor.severity:
            self._context.work.spent_us += FLOOR_CHECK_US
            severity = self.rule.judge(window, now_ms).severity if self.rule.is_on else IDLE
            self._keep(place, state, floor.after(severity, now_ms), now_ms)
            if state.idle and not self.weighs(timeline_id, app_name):
                if self._context.feature_level >= LISTINGS_LEVEL:
                    # The floor may have counted until a setting was changed.
                    self.follower(timeline, (student_id, app_name), window, None, True)
                return
        found = self._evaluate(window, app_name, now_ms)
        self._step(timeline, (student_id, app_name), window, found, now_ms, is_tick=True)

    def _step(
        self,
        timeline: Timeline,
        key: Key,
        window: StudentWindow,
        found: ModelEstimate,
        now_ms: int,
        *,
        is_tick: bool = False,
    ) -> None:
        place = (timeline.timeline_id, *key)
        known = self._severities.get(place)
        state, floor = (known.state, known.floor) if known else (SeverityState(), NO_FLOOR)
        if known is not None:
            self._frozen.changing(place)
        may_end = known is not None and self._context.feature_level >= EMPTY_WINDOW_LEVEL
        is_empty = may_end and _is_empty(window, found, now_ms)
        step(state, now_ms, found, self._ladder, is_empty=is_empty)
        if known is not None or is_tick or not state.idle:
            self._keep(place, state, floor, now_ms)
            self.follower(timeline, key, window, found, is_tick)

    def _keep(self, place: Place, state: SeverityState, floor: Floor, now_ms: int) -> None:
        """Stores a severity until its next evaluation, or drops one that holds no information."""
        due_ms = (
            self._floor_due_ms(place, now_ms) if floor.severity else next_check_ms(state, now_ms)
        )
        if due_ms is None:
            self._drop(place)
            return
        self._frozen.changing(place)
        self._severities[place] = Standing(state, floor, due_ms)
        self._set_due(place, due_ms)

    def _floor_due_ms(self, place: Place, now_ms: int) -> int:
        """Returns the time of a floor's next check. Among many, each student has an own slot."""
        timeline_id, student_id, _ = place
        offset_ms = 0
        if timeline_id == LIVE and len(self._severities) > MAX_CHECKS_TOGETHER:
            offset_ms = crc32(student_id.encode()) % (TICK_MS // CHECK_SLOT_MS) * CHECK_SLOT_MS
        return next_tick(now_ms + 1 - offset_ms) + offset_ms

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
        state = SeverityState.unpack(list(stored.machine))
        floor = Floor(stored.floor, stored.floor_ms)
        self._severities[place] = Standing(state, floor, stored.due_ms)
        self._set_due(place, stored.due_ms)


def _is_empty(window: StudentWindow, found: ModelEstimate, now_ms: int) -> bool:
    """Returns whether the window has nothing left that the model reads."""
    if isinstance(found, AppEstimate):
        return not found.answers.decisions and not found.answers.hints
    return not any(
        each.times and each.times[-1] > now_ms - WINDOW_MS for each in window.series.values()
    )


def _encode(place: Place, standing: Standing) -> bytes:
    return metrics_record_pb2.StruggleRecord(
        timeline_id=place[0],
        student_id=place[1],
        app_name=place[2],
        machine=standing.state.pack(),
        due_ms=standing.due_ms,
        floor=standing.floor.severity,
        floor_ms=standing.floor.held_ms,
    ).SerializeToString(deterministic=True)


def _ignore(
    timeline: Timeline,
    key: Key,
    window: StudentWindow | None,
    found: ModelEstimate | None,
    is_tick: bool,
) -> None:
    """The follower until episodes.py sets its own."""
    del timeline, key, window, found, is_tick

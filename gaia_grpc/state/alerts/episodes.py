"""Decides which alerts students have, and how severe each is. episode_alerts.py writes them.

An episode covers one group of patterns of one student in one app. Its severity is that of the worst
finding in the group; more evidence never lowers it. If two groups hold at once, the most severe
alert becomes mixed_struggle, one severity higher.

The model has its own severity for each student in each app (model.py). If a pattern's alert is
open, that alert takes the higher of both severities. Otherwise the model opens an alert of its own,
in the group `struggle`. For `alert.cooldown` after an episode of the same student and app, the
model opens none, except a more severe one. A pattern's alert does not end while the model rates it
MEDIUM or above. Below feature level 3 only the group of errors exists.

From level 29 on, listing.py weighs all of this against the student's right answers.
"""

from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.episode_alerts import ALL_GROUPS, MEDIUM, EpisodeAlerts
from gaia_grpc.state.alerts.episode_store import Episode
from gaia_grpc.state.alerts.listing import Listing
from gaia_grpc.state.alerts.model import AnyEstimate, ModelEstimate, ModelSeverities
from gaia_grpc.state.alerts.store import AlertStore
from gaia_grpc.state.base.commands import LIFE_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.detector.channels import ERROR_TYPES, PLACES_OF
from gaia_grpc.state.detector.error_patterns import (
    ERRORS_GROUP,
    EXCESSIVE_ERRORS,
    REPEATED_ERRORS,
    Finding,
    find_errors,
)
from gaia_grpc.state.detector.failing import NewTrouble, first_trouble_ms
from gaia_grpc.state.detector.features import WINDOW_MS
from gaia_grpc.state.detector.patterns import (
    EXCESSIVE_CORRECTIONS,
    GROUPS,
    REPEATED_CORRECTIONS,
    STRUGGLE_GROUP,
    Touched,
    find_patterns,
    read_limits,
    span_of,
)
from gaia_grpc.state.detector.severity import LOW
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import Key, Timeline

RISK_STEP: Final = 1.15
MIN_RISK_STEP: Final = 0.01
"""A listed alert gets the current risk when that has changed by this factor and this amount."""


class AlertEpisodes:
    """Opens and changes episodes by the findings of patterns and by the model."""

    def __init__(
        self,
        context: Context,
        store: AlertStore,
        model: ModelSeverities,
        alerts: EpisodeAlerts,
        listing: Listing,
    ) -> None:
        self._context = context
        self._store = store
        self._model = model
        self._alerts = alerts
        self._listing = listing
        model.follower = self._apply_model
        self.read_settings()

    def read_settings(self) -> None:
        """Reads the thresholds of the patterns."""
        settings = self._context.settings
        self._limits = read_limits(settings)
        self._cooldown_ms = settings.milliseconds("alert.cooldown")

    # --- patterns

    def observe(
        self,
        timeline: Timeline,
        key: Key,
        window: StudentWindow,
        touched: Touched,
        mixed_answers: bool,
    ) -> None:
        """Checks a window that got metrics of these types and times."""
        if self._context.feature_level < LIFE_LEVEL:
            span = span_of(touched, ERROR_TYPES)
            finding = find_errors(window, *span, self._limits.errors) if span else None
            if finding is not None:
                self._apply_finding(timeline, key, window, finding)
            return
        timeline_id = timeline.timeline_id
        has_news = self._model.note(timeline_id, key[1], touched)
        findings = find_patterns(window, touched, self._limits)
        trouble_ms = first_trouble_ms(window, touched) if has_news else None
        at_once = False
        if findings or trouble_ms is not None:
            floor = self._model.floor(timeline_id, key)
            is_worse = False
            new = None if trouble_ms is None else NewTrouble(trouble_ms, not mixed_answers)
            for finding in self._listing.weigh(timeline, key, window, new, findings):
                is_worse |= self._apply_finding(timeline, key, window, finding)
            if is_worse and not self._listing.is_outweighed(timeline, key, window):
                self._raise_mixed(timeline, key, window)
            has_risen = self._model.floor(timeline_id, key) > floor
            at_once = has_risen and self._model.weighs(timeline_id, key[1])
        if has_news:
            if self._alerts.episodes.has_student(timeline_id, key[0]):
                self._lower_outweighed(timeline, key, window)
            self._model.evaluate(timeline, key, window, at_once=at_once)

    def _lower_outweighed(self, timeline: Timeline, key: Key, window: StudentWindow) -> None:
        """Lowers the alerts of patterns that right answers have come to outweigh."""
        now_ms = self._store.clock_ms(timeline.timeline_id)
        for episode in self._listing.outweighed(timeline.timeline_id, key, window, now_ms):
            self._alerts.lower_pattern(episode)
            estimate = self._model.estimate(window, key[1], now_ms)
            self._rewrite(timeline, window, episode, estimate, LOW)

    def reconsider(
        self, timeline: Timeline, key: Key, window: StudentWindow, withdrawn_ms: int
    ) -> None:
        """Ends the alerts that don't hold without an error of this time, which was taken back."""
        if withdrawn_ms <= timeline.clock_ms - WINDOW_MS:
            return
        groups = (ERRORS_GROUP, STRUGGLE_GROUP)
        if not self._model.start_over(timeline, key, window):
            return
        for episode in self._alerts.episodes.open_among(timeline.timeline_id, key, groups):
            detected_ms = self._alerts.detected_ms(episode)
            from_ms = max(detected_ms, timeline.clock_ms - WINDOW_MS)
            holds = episode.key[3] == ERRORS_GROUP and find_errors(
                window, from_ms, timeline.clock_ms, self._limits.errors
            )
            if withdrawn_ms <= detected_ms and not holds:
                self._alerts.void(episode)
            elif episode.key[3] == STRUGGLE_GROUP:
                self._alerts.end(episode, timeline.clock_ms)

    def _apply_finding(
        self, timeline: Timeline, key: Key, window: StudentWindow, finding: Finding
    ) -> bool:
        """Applies a finding; returns whether an alert opened or its pattern got more severe."""
        episode_key = (timeline.timeline_id, *key, finding.group)
        episode = self._alerts.episodes.get(episode_key)
        if episode is not None and not episode.is_open:
            over_ms = episode.closed_ms + self._cooldown_ms
            is_quiet = timeline.clock_ms < over_ms and finding.severity <= episode.severity
            if is_quiet and not self._listing.is_failing(timeline.timeline_id, key):
                return False
            self._alerts.forget(episode)
            episode = None
        if episode is None and self._adopt(timeline, key, window, finding):
            return True
        if episode is None:
            alert = self._new_alert(timeline, key, window, finding.at_ms)
            alert.pattern = finding.pattern
            ceiling = self._model.ceiling(timeline.timeline_id, key)
            alert.severity = alert_pb2.Severity.ValueType(min(finding.severity, ceiling))
            estimate = self._estimate(timeline, key, window, finding)
            self._model.describe(alert, [finding], estimate, self._limits.window_ms)
            self._alerts.open(episode_key, alert, finding.severity, timeline, finding.hold_until_ms)
            return True
        self._alerts.episodes.frozen.changing(episode.number)
        episode.hold_until_ms = max(episode.hold_until_ms, finding.hold_until_ms)
        if finding.severity > episode.severity:
            episode.severity = finding.severity
            record = self._store.records[episode.number]
            severity = max(self._alerts.pattern_severity(episode), record.severity)
            if severity > record.severity:
                estimate = self._estimate(timeline, key, window, finding)
                self._alerts.rewrite(record, episode, [finding], estimate, severity)
            return True
        milder = REPEATED_CORRECTIONS if finding.pattern == EXCESSIVE_CORRECTIONS else ""
        if finding.pattern == EXCESSIVE_ERRORS and finding.severity == LOW:
            milder = REPEATED_ERRORS
        if milder and not episode.mixed:
            # A worse pattern with the same severity replaces the milder one.
            record = self._store.records[episode.number]
            if record.message().pattern == milder:
                estimate = self._estimate(timeline, key, window, finding)
                self._alerts.rewrite(record, episode, [finding], estimate, record.severity)
        return False

    def _adopt(self, timeline: Timeline, key: Key, window: StudentWindow, finding: Finding) -> bool:
        """Gives a pattern the alert that already lists a failing student; returns whether it did.

        A second alert would list her again right after a teacher has answered the first.
        """
        episode = self._alerts.episodes.get((timeline.timeline_id, *key, STRUGGLE_GROUP))
        if episode is None or not episode.is_open or self._alerts.severity(episode) < MEDIUM:
            return False
        if not self._listing.is_failing(timeline.timeline_id, key):
            return False
        self._alerts.regroup(episode, finding)
        record = self._store.records[episode.number]
        severity = max(self._alerts.pattern_severity(episode), record.severity)
        estimate = self._estimate(timeline, key, window, finding)
        self._alerts.rewrite(record, episode, [finding], estimate, severity)
        return True

    def _raise_mixed(self, timeline: Timeline, key: Key, window: StudentWindow) -> None:
        """Raises the worst of two groups by one severity, in whichever order they came or rose."""
        standing = self._alerts.episodes.open_among(timeline.timeline_id, key, GROUPS)
        if len(standing) < 2:
            return
        worst = min(standing, key=lambda each: (-each.severity, each.number))
        wanted = min(worst.severity + 1, self._model.ceiling(timeline.timeline_id, key))
        if any(each.mixed and self._alerts.pattern_severity(each) >= wanted for each in standing):
            return
        self._alerts.episodes.frozen.changing(worst.number)
        worst.mixed = True
        record = self._store.records[worst.number]
        found = self._current_findings(timeline, key, window, worst)
        estimate = self._model.estimate(window, key[1], timeline.clock_ms)
        self._alerts.rewrite(record, worst, found, estimate, max(wanted, record.severity))

    def _current_findings(
        self, timeline: Timeline, key: Key, window: StudentWindow, first: Episode
    ) -> list[Finding]:
        """Current findings of the patterns with open alerts, those of episode `first` first."""
        now_ms = self._store.clock_ms(timeline.timeline_id)
        from_ms = now_ms - self._limits.window_ms + 1
        touched = [(name, from_ms, now_ms) for name in PLACES_OF]
        standing = self._alerts.episodes.open_among(timeline.timeline_id, key, GROUPS)
        groups = {each.key[3] for each in standing}
        found = find_patterns(window, touched, self._limits)
        found = [each for each in found if each.group in groups]
        return sorted(found, key=lambda each: each.group != first.key[3])

    # --- the model

    def _apply_model(
        self,
        timeline: Timeline,
        key: Key,
        window: StudentWindow | None,
        estimate: ModelEstimate | None,
        is_tick: bool,
    ) -> None:
        """Applies the model's severity to a student's alerts; a dropped window is None."""
        timeline_id = timeline.timeline_id
        severity = self._model.severity(timeline_id, key)
        if is_tick and window is not None:
            self._lower_outweighed(timeline, key, window)
        target = self._alerts.followed(timeline_id, key)
        if target is None:
            if severity and window is not None and not self._is_quiet(timeline, key, severity):
                at_ms = self._store.clock_ms(timeline_id)
                alert = self._new_alert(timeline, key, window, at_ms)
                alert.pattern = STRUGGLE_GROUP
                alert.severity = alert_pb2.Severity.ValueType(severity)
                if estimate is not None:
                    self._model.describe(alert, [], estimate, self._limits.window_ms)
                self._alerts.open(
                    (timeline_id, *key, STRUGGLE_GROUP), alert, severity, timeline, at_ms
                )
            return
        if not severity and target.key[3] == STRUGGLE_GROUP:
            self._alerts.end(target, self._store.clock_ms(timeline_id))
            return
        record = self._store.records[target.number]
        wanted = max(self._alerts.pattern_severity(target), severity)
        if wanted != record.severity:
            self._rewrite(timeline, window, target, estimate, wanted)
        elif severity >= MEDIUM:
            if is_tick and estimate is not None and self._model.weighs(timeline_id, key[1]):
                self._update_risk(timeline, window, target, estimate)
            self._alerts.push_if_due(target)

    def _update_risk(
        self,
        timeline: Timeline,
        window: StudentWindow | None,
        episode: Episode,
        estimate: ModelEstimate,
    ) -> None:
        """Keeps the risk of a listed alert current, because boards order their list by it."""
        record = self._store.records[episode.number]
        low, high = sorted((record.message().confidence, estimate.confidence))
        if high >= max(low * RISK_STEP, low + MIN_RISK_STEP):
            self._rewrite(timeline, window, episode, estimate, record.severity)

    def _rewrite(
        self,
        timeline: Timeline,
        window: StudentWindow | None,
        episode: Episode,
        estimate: AnyEstimate | None,
        severity: int,
    ) -> None:
        """Gives an alert a severity, with the patterns that hold now."""
        findings = []
        if window is not None and episode.key[3] != STRUGGLE_GROUP:
            findings = self._current_findings(timeline, window.key, window, episode)
        record = self._store.records[episode.number]
        self._alerts.rewrite(record, episode, findings, estimate, severity)

    def _is_quiet(self, timeline: Timeline, key: Key, severity: int) -> bool:
        """Whether an episode of any group ended a short time ago and was as severe."""
        if self._listing.is_failing(timeline.timeline_id, key):
            return False
        after_ms = self._store.clock_ms(timeline.timeline_id) - self._cooldown_ms
        return severity <= self._alerts.episodes.ended_after(
            timeline.timeline_id, key, ALL_GROUPS, after_ms
        )

    # --- records

    def _estimate(
        self, timeline: Timeline, key: Key, window: StudentWindow, finding: Finding
    ) -> AnyEstimate:
        # An app's clock may be a little ahead of its sent_at_ms: include the finding.
        return self._model.estimate(window, key[1], max(timeline.clock_ms, finding.at_ms))

    def _new_alert(
        self, timeline: Timeline, key: Key, window: StudentWindow, at_ms: int
    ) -> alert_pb2.Alert:
        return alert_pb2.Alert(
            classroom_id=window.classroom_id,
            student_id=key[0],
            app_name=key[1],
            timeline_id=timeline.timeline_id,
            detected_at_ms=at_ms,
        )

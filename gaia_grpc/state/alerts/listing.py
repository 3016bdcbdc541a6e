"""Decides who is listed, by right and wrong answers together (feature level 29).

A student is *listed* while she has an open alert of at least MEDIUM. detector/failing.py has the
rule. It applies to apps that have sent a right answer, while `alert.weigh_answers` is on:

- A failing student has a floor under the model's severity (model.py). So she gets an alert without
  a pattern too, and keeps it if she gives up. Only a new error or hint sets a floor.
- A pattern that right answers outweigh is LOW, or becomes LOW when they arrive.
- After a teacher has closed an alert, only later answers count, for the length of the cooldown.

Further rules:

- The rule doesn't apply to `asked_for_help` or with the models `math-1` and `default-1`.
- An alert falls to LOW 5 to 15 s after the rule has ceased to hold.
- In a run of wrong answers, each metric counts once, whatever its value. Answers of one batch and
  time, as on a worksheet, count in their order.
- A pattern takes over the `struggle` alert of a listed student.
- One alert can list a student several times. The seat's age, the escalation and the lesson's record
  count from the last listing, so listings of under 2 minutes are never escalated.
- Only 10 right answers outweigh `performance_degradation`.
- The severity by risk counts one level higher for a failing student, and at most LOW for any other.
- Once an app's base rate rests on 100 outcomes, a push needs a risk of 0.20, and a critical alert
  one of 0.30.
- The risk of a listed alert is checked every 5 s. A change of 15 % causes an UPDATED event.
"""

from collections.abc import Sequence
from dataclasses import replace

from gaia_grpc.state.alerts.episode_alerts import LISTING_GROUPS, EpisodeAlerts
from gaia_grpc.state.alerts.episode_store import Episode
from gaia_grpc.state.alerts.model import ModelSeverities
from gaia_grpc.state.detector.error_patterns import ERRORS_GROUP, Finding
from gaia_grpc.state.detector.failing import NewTrouble, Verdict
from gaia_grpc.state.detector.patterns import GROUPS, MIXED_STRUGGLE
from gaia_grpc.state.detector.severity import LOW, MEDIUM
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import Key, Timeline


class Listing:
    """Applies the rule to batches and to open alerts. episodes.py writes the alerts."""

    def __init__(self, model: ModelSeverities, alerts: EpisodeAlerts) -> None:
        self._model = model
        self._alerts = alerts

    def weigh(
        self,
        timeline: Timeline,
        key: Key,
        window: StudentWindow,
        new: NewTrouble | None,
        findings: Sequence[Finding],
    ) -> Sequence[Finding]:
        """Updates the student's floor after a batch; returns the findings, lowered if need be."""
        rule, timeline_id, now_ms = self._model.rule, timeline.timeline_id, timeline.clock_ms
        if not rule.is_on:
            return findings
        verdict = rule.judge(window, now_ms, new=new)
        if verdict.severity < MEDIUM and not findings:
            return findings
        is_weighed = self._model.weighs(timeline_id, key[1])
        dismissed = self._dismissed(timeline_id, key)
        if dismissed:
            after_ms = max([each.closed_ms for each in dismissed])
            is_new = rule.judge(window, now_ms, new=new, after_ms=after_ms).severity
            peak = max([each.peak for each in dismissed])
            if not is_new and not _is_worse(findings, verdict, peak):
                return [_lowered(each) for each in findings] if is_weighed else findings
            for episode in dismissed:
                self._alerts.end_dismissal(episode)
        if new is not None and verdict.severity:
            self._model.raise_floor(timeline, key, verdict.severity)
        if not is_weighed:
            return findings
        return [
            _lowered(each) if self._outweighs(timeline_id, key, verdict, each.group) else each
            for each in findings
        ]

    def _outweighs(self, timeline_id: str, key: Key, verdict: Verdict, group: str) -> bool:
        """Like the verdict, but errors keep their severity for as long as the floor lasts."""
        has_floor = group == ERRORS_GROUP and self._model.floor(timeline_id, key)
        return not has_floor and verdict.outweighs(group)

    def _dismissed(self, timeline_id: str, key: Key) -> list[Episode]:
        found = [self._alerts.episodes.get((timeline_id, *key, each)) for each in LISTING_GROUPS]
        return [each for each in found if each is not None and each.dismissed]

    def is_failing(self, timeline_id: str, key: Key) -> bool:
        """Returns whether a student must be listed, also during a cooldown."""
        return bool(self._model.floor(timeline_id, key)) and self._model.weighs(timeline_id, key[1])

    def is_outweighed(self, timeline: Timeline, key: Key, window: StudentWindow) -> bool:
        """Returns whether two patterns together must not list a student either."""
        timeline_id = timeline.timeline_id
        if not self._model.weighs(timeline_id, key[1]):
            return False
        return bool(self._dismissed(timeline_id, key)) or self._model.rule.judge(
            window, timeline.clock_ms
        ).outweighs(MIXED_STRUGGLE)

    def is_dismissed(self, timeline_id: str, key: Key, time_ms: int) -> bool:
        """Returns whether a teacher has closed an alert since the answer of this time."""
        return any(each.closed_ms >= time_ms for each in self._dismissed(timeline_id, key))

    def outweighed(
        self, timeline_id: str, key: Key, window: StudentWindow, now_ms: int
    ) -> list[Episode]:
        """Returns the open episodes of patterns that list a student and should be LOW."""
        standing = self._alerts.episodes.open_among(timeline_id, key, GROUPS)
        serious = [each for each in standing if self._alerts.severity(each) >= MEDIUM]
        if not serious or not self._may_lower(timeline_id, key):
            return []
        verdict = self._model.rule.judge(window, now_ms)
        return [each for each in serious if verdict.outweighs(each.key[3])]

    def _may_lower(self, timeline_id: str, key: Key) -> bool:
        return self._model.weighs(timeline_id, key[1]) and not self._model.floor(timeline_id, key)


def _lowered(finding: Finding) -> Finding:
    return replace(finding, severity=LOW)


def _is_worse(findings: Sequence[Finding], verdict: Verdict, severity: int) -> bool:
    """Returns whether a finding that is not outweighed exceeds a severity, and would list."""
    return any(
        each.severity > max(severity, LOW) and not verdict.outweighs(each.group)
        for each in findings
    )

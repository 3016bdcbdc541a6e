"""The alert of a student whose written answers were wrong several times in a row (level 18).

Written answers come minutes apart, so the patterns of errors, which look at a minute, miss them.
answers/ finds the run. Its alert ends with a right answer, with a correction, or when the run is
too old. A quiet time follows only if a teacher closed it or its time ran out, and ends
with the lesson.

From level 30 on, where answers are weighed (listing.py), a run that the patterns see is left to
them. Right answers outweigh a slower run, unless it consists of texts.
"""

from typing import NamedTuple

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.episode_alerts import EpisodeAlerts
from gaia_grpc.state.alerts.listing import Listing
from gaia_grpc.state.alerts.model import ModelSeverities
from gaia_grpc.state.base.commands import LISTINGS_LEVEL, NEXT_LESSON_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.detector.error_patterns import Finding
from gaia_grpc.state.detector.features import WINDOW_MS
from gaia_grpc.state.detector.patterns import ANSWERS_GROUP, WRONG_ANSWERS
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import LIVE, Key, Timelines


class Run(NamedTuple):
    """Wrong answers in a row."""

    length: int
    first_ms: int
    last_ms: int
    """Times of the first and the last hand-in."""
    hold_until_ms: int
    is_text: bool
    """Whether none of them is a choice or a number."""


class WrongAnswers:
    """Opens, prolongs and ends these alerts."""

    def __init__(
        self,
        context: Context,
        timelines: Timelines,
        model: ModelSeverities,
        alerts: EpisodeAlerts,
        listing: Listing,
    ) -> None:
        self._context = context
        self._timelines = timelines
        self._model = model
        self._alerts = alerts
        self._listing = listing

    def follow(
        self, classroom_id: str, key: Key, run: Run | None, withdrawn_ms: int, ended_ms: int
    ) -> None:
        """Makes the alert of a student in an app fit the run that the marks show now.

        `withdrawn_ms` is the earliest hand-in that has just ceased to be wrong, or 0.
        `ended_ms` is when the teacher last ended a lesson, or 0.
        """
        window = self._timelines.live.windows.get(key)
        if window is not None and window.classroom_id != classroom_id:
            return  # the student has other teachers now
        episode = self._alerts.episodes.get((LIVE, *key, ANSWERS_GROUP))
        if (
            episode is not None
            and run is not None
            and not episode.is_open
            and episode.opened_ms <= ended_ms < run.first_ms
            and self._context.feature_level >= NEXT_LESSON_LEVEL
        ):
            self._alerts.forget(episode)
            episode = None
        if episode is None:
            if run is not None and window is not None and self._lists(window, run):
                self._open(key, window, run)
        elif (
            episode.is_open
            and run is None
            and 0 < withdrawn_ms <= self._alerts.detected_ms(episode)
        ):
            self._alerts.void(episode)
        elif episode.is_open and run is None:
            self._alerts.end(episode, self._context.now_ms)
            self._alerts.forget(episode)
        elif episode.is_open and run is not None:
            self._alerts.hold(episode, run.hold_until_ms)

    def _lists(self, window: StudentWindow, run: Run) -> bool:
        context = self._context
        if context.feature_level < LISTINGS_LEVEL:
            return True
        if self._listing.is_dismissed(LIVE, window.key, run.first_ms):
            return False
        if not self._model.weighs(LIVE, window.key[1]):
            return True
        is_quick = run.last_ms - run.first_ms < context.settings.milliseconds("alert.errors_window")
        if is_quick and run.first_ms > context.now_ms - WINDOW_MS:
            return False
        verdict = self._model.rule.judge(window, context.now_ms)
        return run.is_text or not verdict.outweighs(ANSWERS_GROUP)

    def _open(self, key: Key, window: StudentWindow, run: Run) -> None:
        alert = alert_pb2.Alert(
            classroom_id=window.classroom_id,
            student_id=key[0],
            app_name=key[1],
            detected_at_ms=run.last_ms,
            pattern=WRONG_ANSWERS,
            severity=alert_pb2.SEVERITY_MEDIUM,
        )
        until_ms, amount = run.hold_until_ms, run.length * MICRO
        found = Finding(
            WRONG_ANSWERS, alert.severity, run.last_ms, 0, until_ms, ANSWERS_GROUP, amount
        )
        estimate = self._model.estimate(window, key[1], self._context.now_ms)
        self._model.describe(alert, [found], estimate, 0)
        episode_key = (LIVE, *key, ANSWERS_GROUP)
        self._alerts.open(episode_key, alert, alert.severity, self._timelines.live, until_ms)

"""What hand-ins and marks do to metrics, lessons and alerts.

A hand-in is the metric `hand_in`. The mark that counts is a second metric, dated at the hand-in: a
teacher who marks a pile at once must not make a burst of errors. When the mark changes, that metric
is taken back. So all that is made of metrics follows the marks, and has no rules of its own.

Below feature level 21 only an answer's first mark becomes a metric, and stays.

An alert that depended on a changed mark is removed from the lesson's record, unless a teacher went
to the student. If it has already ended, it is removed only if no teacher closed it and its basis is
gone: no run of wrong answers remains, or the student has fewer than 3 errors in that lesson. The
alert log keeps it.

The alert `wrong_answers` is for answers that come too slowly for the other patterns, so three
within 60 s don't raise it. Nor do choices and numbers among 5 or more right answers. It does not
open after the teacher has ended the lesson. It ends when a later answer is correct, when a mark is
corrected, or when the first of its three answers is 15 minutes old.
"""

from bisect import bisect_right
from collections.abc import Sequence
from functools import partial
from itertools import islice
from operator import attrgetter
from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.alerts.wrong_answers import Run
from gaia_grpc.state.answers.record import CHOICE, CORRECT, NUMBER, WRONG, Answer
from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base.commands import RECORDS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.work import Backlog, Item
from gaia_grpc.state.detector.error_patterns import EXCESSIVE_ERRORS, REPEATED_ERRORS
from gaia_grpc.state.detector.features import WINDOW_MS
from gaia_grpc.state.detector.patterns import STRUGGLE_GROUP, WRONG_ANSWERS
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.metrics.table import MetricsTable

RUN_ANSWERS: Final = 200
"""A run of wrong answers is looked for among so many of a student's newest ones."""
FOLLOW_US: Final = 60
METRIC_TYPES: Final = {CORRECT: "correct", WRONG: "error"}
HAND_IN: Final = "hand_in"
HAND_IN_AT_HOME: Final = "hand_in_at_home"
"""Only in the backlog; its metric is `HAND_IN` too."""
TAKEN_BACK: Final = "-"
"""Precedes the type of a metric that is to be removed."""


class Effects:
    """Its backlog has items of classroom, student and app, and perhaps a metric's type and time."""

    def __init__(
        self,
        context: Context,
        store: AnswerStore,
        metrics: MetricsTable,
        alerts: AlertsTable,
        lessons: LessonTable,
    ) -> None:
        self._context = context
        self._store = store
        self._metrics = metrics
        self._alerts = alerts
        self._lessons = lessons
        self.backlog = Backlog("changed_marks", context.work, context.timers, self._carry_out)

    def follow_hand_in(self, answer: Answer, at_home: bool) -> None:
        """Counts a new answer as work."""
        if self._context.feature_level >= RECORDS_LEVEL:
            self.backlog.add([_item(answer, HAND_IN_AT_HOME if at_home else HAND_IN)])

    def follow_marks(self, classroom_id: str, answers: Sequence[Answer]) -> None:
        """Lets metrics and alerts follow the marks of these answers."""
        if self._context.feature_level < RECORDS_LEVEL:
            self._follow_first_marks(classroom_id, answers)
            return
        changed = [each for each in answers if not each.recorded and each.metric != each.verdict]
        # All go before any comes, so that no moment in between raises an alert.
        items = [
            _item(each, TAKEN_BACK + METRIC_TYPES[each.metric]) for each in changed if each.metric
        ]
        items += [_item(each, METRIC_TYPES[each.verdict]) for each in changed if each.verdict]
        # The earliest of each student, and the earliest that the detector's window still has.
        withdrawn: dict[tuple[str, str], dict[bool, str]] = {}
        for each in sorted(changed, key=lambda each: each.number):
            if each.metric == WRONG:
                is_recent = each.submit_ms > self._context.now_ms - WINDOW_MS
                own = withdrawn.setdefault((each.student_id, each.app_name), {})
                own.setdefault(is_recent, str(each.submit_ms))
        for answer in changed:
            with self._store.changing(answer):
                answer.metric = answer.verdict
        for key in _keys(answers):
            times = [time for _, time in sorted(withdrawn.get(key, {}).items())]
            items += [(classroom_id, *key, "", time) for time in times or ["0"]]
        self.backlog.add(items)

    def follow_deletion(self, classroom_id: str, answers: Sequence[Answer]) -> None:
        """Lets the alert wrong_answers follow deleted answers. Their metrics stay."""
        self._follow_runs(classroom_id, answers, ())

    def _follow_first_marks(self, classroom_id: str, answers: Sequence[Answer]) -> None:
        first = [each for each in answers if not each.recorded and each.verdict]
        for answer in first:
            with self._store.changing(answer):
                answer.recorded = True
        if self._context.work.is_bounded:
            marks = [_item(each, METRIC_TYPES[each.verdict]) for each in first]
        else:
            marks = []
            events = [
                ((each.student_id, each.app_name), METRIC_TYPES[each.verdict], each.submit_ms)
                for each in first
            ]
            self._metrics.record(classroom_id, events)
        self._follow_runs(classroom_id, answers, marks)

    def _follow_runs(
        self, classroom_id: str, answers: Sequence[Answer], before: Sequence[Item]
    ) -> None:
        if self._context.work.is_bounded:
            self.backlog.add([*before, *[(classroom_id, *key) for key in _keys(answers)]])
            return
        for key in _keys(answers):
            self._follow_run(classroom_id, key, 0)

    def _carry_out(
        self, classroom_id: str, student_id: str, app_name: str, kind: str = "", time: str = "0"
    ) -> None:
        """Adds or removes a metric; without one, updates the student's alerts."""
        self._context.work.spent_us += FOLLOW_US
        key, time_ms = (student_id, app_name), int(time)
        if kind.startswith(TAKEN_BACK):
            self._metrics.take_back(classroom_id, key, kind.removeprefix(TAKEN_BACK), time_ms)
            if kind == TAKEN_BACK + METRIC_TYPES[WRONG]:
                is_groundless = partial(self._is_groundless, app_name, time_ms)
                self._lessons.drop_ended_alerts(classroom_id, student_id, time_ms, is_groundless)
        elif kind in (HAND_IN, HAND_IN_AT_HOME):
            self._lessons.note_hand_in(classroom_id, student_id, time_ms, kind == HAND_IN_AT_HOME)
            self._metrics.record(classroom_id, [(key, HAND_IN, time_ms)], moves=True)
        elif kind:
            self._metrics.record(classroom_id, [(key, kind, time_ms)])
        else:
            self._follow_run(classroom_id, key, time_ms)

    def _is_groundless(
        self, app_name: str, withdrawn_ms: int, alert: alert_pb2.Alert, wrong: int
    ) -> bool:
        """Whether an alert that has ended needed the wrong answer of this time.

        The errors of its window may be gone, so the `wrong` ones of its lesson stand for them.
        """
        if alert.app_name != app_name:
            return False
        if alert.pattern == WRONG_ANSWERS:
            return not self._had_run(alert)
        return (
            alert.pattern in (REPEATED_ERRORS, EXCESSIVE_ERRORS, STRUGGLE_GROUP)
            and withdrawn_ms > alert.detected_at_ms - WINDOW_MS
            and wrong < self._context.settings.integer("alert.repeated_errors")
        )

    def _had_run(self, alert: alert_pb2.Alert) -> bool:
        """Whether the marks of today show a run of wrong answers in the time of an ended alert."""
        settings, answers = self._context.settings, self._store.of_student(alert.student_id)
        from_ms = alert.detected_at_ms - settings.milliseconds("alert.wrong_answers_window")
        first = bisect_right(answers, from_ms, key=attrgetter("submit_ms"))
        end = bisect_right(answers, alert.resolved_at_ms, key=attrgetter("submit_ms"))
        if end - first > RUN_ANSWERS:
            return True
        self._context.work.spent_us += end - first
        length = 0
        for answer in answers[first:end]:
            if (answer.question.classroom_id, answer.app_name) == (
                alert.classroom_id,
                alert.app_name,
            ):
                length = length + 1 if answer.verdict == WRONG else 0
                if length == settings.integer("alert.wrong_answers"):
                    return True
        return False

    def _follow_run(self, classroom_id: str, key: tuple[str, str], withdrawn_ms: int) -> None:
        if withdrawn_ms:
            self._alerts.reconsider(key, withdrawn_ms)
        run = self._run_of(classroom_id, *key)
        # A teacher who has ended the lesson marks the rest in an empty room.
        if run is None or not self._lessons.was_ended(classroom_id, run.last_ms):
            ended_ms = self._lessons.last_end_ms(classroom_id) if run else 0
            self._alerts.wrong_answers.follow(classroom_id, key, run, withdrawn_ms, ended_ms)

    def _run_of(self, classroom_id: str, student_id: str, app_name: str) -> Run | None:
        """Returns the last run of wrong answers that is recent, and that no right one follows.

        An answer without a mark interrupts a run, but does not end an earlier one.
        """
        settings = self._context.settings
        needed = settings.integer("alert.wrong_answers")
        window_ms = settings.milliseconds("alert.wrong_answers_window")
        run: list[Answer] = []
        most = RUN_ANSWERS if self._context.work.is_bounded else None
        for answer in islice(reversed(self._store.of_student(student_id)), most):
            if answer.submit_ms + window_ms <= self._context.now_ms:
                break
            if (answer.question.classroom_id, answer.app_name) != (classroom_id, app_name):
                continue
            if answer.verdict == CORRECT:
                break
            run = [*run, answer] if answer.verdict == WRONG else []
            if len(run) == needed:
                first_ms, last_ms = answer.submit_ms, run[0].submit_ms
                is_text = all(each.question.form.kind not in (CHOICE, NUMBER) for each in run)
                return Run(needed, first_ms, last_ms, first_ms + window_ms, is_text)
        return None


def _item(answer: Answer, kind: str) -> Item:
    ids = answer.question.classroom_id, answer.student_id, answer.app_name
    return (*ids, kind, str(answer.submit_ms))


def _keys(answers: Sequence[Answer]) -> list[tuple[str, str]]:
    return list(dict.fromkeys([(each.student_id, each.app_name) for each in answers]))

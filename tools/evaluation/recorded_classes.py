"""T6: replays recorded learners as classes through the state machine, and notes the teacher's list.

Each sitting of a learner is one student, so the risk lacks the usual error rate of earlier lessons.
No teacher reacts. teacher_list.py scores the result.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from random import Random
from typing import NamedTuple

from gaia.alert.v1 import alert_pb2

from gaia_grpc.classroom.recordings import RecordedMetric
from gaia_grpc.state.detector.answers import LAST_ANSWERS, WINDOW_MS
from tools.evaluation.logs import App, Log
from tools.evaluation.points import GRID_MS, SEED, label_of
from tools.evaluation.senders import Sender

CLASS_SIZE = 25
MINUTE_MS = 60_000
PAUSE_MS = 15 * MINUTE_MS
"""A longer pause ends a sitting."""
MIN_SITTING_MS, MAX_SITTING_MS = 6 * MINUTE_MS, 45 * MINUTE_MS
SEND_MS = 10_000
"""An app sends each student's metrics of this time as one batch."""
BEGIN_MS = 1_000_000_000


class Seat(NamedTuple):
    """One student at one look."""

    student_id: str
    label: int | None
    """1 if the next 5 minutes go badly; None if they have too few steps."""
    alerts: tuple[alert_pb2.Alert, ...]
    """Those that are open, as a subscriber knows them."""
    pushes: int
    """Pushes since the last look, without escalations to a second teacher."""
    answers: tuple[bool, ...]
    """Whether each answer of the last 5 minutes was wrong. It comes from the log, not from GAIA."""

    @property
    def wrong_of_last_10(self) -> float:
        """Share of wrong answers among the last 10; 0 without any."""
        last = self.answers[-LAST_ANSWERS:]
        return sum(last) / len(last) if last else 0.0


def sittings(app: App) -> list[Log]:
    """Cuts the logs into sittings that begin at 1 ms, in an order that is drawn once."""
    found = [part for _, log in sorted(app.items()) for part in _cut(log)]
    Random(SEED).shuffle(found)
    return found


def _cut(log: Log) -> Iterator[Log]:
    times = [each.at_ms for each in log.metrics]
    begin = 0
    for end in range(1, len(times) + 1):
        first_ms, last_ms = times[begin], times[end - 1]
        next_ms = times[end] if end < len(times) else None
        if next_ms is not None and next_ms <= min(last_ms + PAUSE_MS, first_ms + MAX_SITTING_MS):
            continue
        if last_ms - first_ms >= MIN_SITTING_MS:
            shift_ms = 1 - first_ms
            steps = [each for each in log.steps if first_ms <= each.begin_ms <= last_ms]
            yield Log(
                [each._replace(at_ms=each.at_ms + shift_ms) for each in log.metrics[begin:end]],
                [each._replace(begin_ms=each.begin_ms + shift_ms) for each in steps],
            )
        begin = end


def replay(logs: Sequence[Log], sender: Sender) -> list[list[Seat]]:
    """Returns each look at each class: the seats of the students who are still working.

    The classes follow one another, so that the app's base rate is learnt.
    """
    school = _School(sender)
    looks: list[list[Seat]] = []
    for room, first in enumerate(range(0, len(logs), CLASS_SIZE)):
        members = logs[first : first + CLASS_SIZE]
        looks += school.lesson(room, {f"s{room}-{at}": log for at, log in enumerate(members)})
    return looks


class _School:
    """A state machine, and a subscriber to its alerts."""

    def __init__(self, sender: Sender) -> None:
        self._sender = sender
        self._cursor = 0
        self._open: dict[str, dict[str, alert_pb2.Alert]] = defaultdict(dict)

    def lesson(self, room: int, logs: Mapping[str, Log]) -> Iterator[list[Seat]]:
        self._sender.begin(f"c{room}", logs, BEGIN_MS + room * 2 * MAX_SITTING_MS)
        end_ms = max(log.metrics[-1].at_ms for log in logs.values())
        for now_ms in range(SEND_MS, end_ms + 1, SEND_MS):
            due = {name: _between(log, now_ms - SEND_MS, now_ms) for name, log in logs.items()}
            self._sender.send(due, now_ms)
            if now_ms % GRID_MS == 0:
                pushed = self._read_events()
                yield [
                    Seat(
                        name,
                        label_of(log.steps, now_ms),
                        tuple(self._open[name].values()),
                        pushed.count(name),
                        _answers(log, now_ms),
                    )
                    for name, log in logs.items()
                    if now_ms <= log.metrics[-1].at_ms
                ]

    def _read_events(self) -> list[str]:
        """Follows the new events; returns the student of each push."""
        pushed = []
        for event in self._sender.state.alert_events(self._sender.timeline_id, self._cursor):
            self._cursor, alert = event.sequence, event.alert
            self._open[alert.student_id][alert.alert_id] = alert
            if alert.state == alert_pb2.ALERT_STATE_RESOLVED:
                del self._open[alert.student_id][alert.alert_id]
            if event.pushed and event.change != alert_pb2.ALERT_CHANGE_ESCALATED:
                pushed.append(alert.student_id)
        return pushed


def _between(log: Log, after_ms: int, through_ms: int) -> Sequence[RecordedMetric]:
    first, last = (bisect_right(log.metrics, each, key=_time) for each in (after_ms, through_ms))
    return log.metrics[first:last]


def _time(metric: RecordedMetric) -> int:
    return metric.at_ms


def _answers(log: Log, now_ms: int) -> tuple[bool, ...]:
    return tuple(
        each.metric_type == "error"
        for each in _between(log, now_ms - WINDOW_MS, now_ms)
        if each.metric_type in ("error", "correct")
        for _ in range(round(each.value))
    )

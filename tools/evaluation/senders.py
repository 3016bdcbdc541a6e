"""T6: the two ways by which recorded answers reach the state machine: as metrics, and to sets."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol

from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import answer_record_pb2, command_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.classroom.recordings import RecordedMetric
from gaia_grpc.common.question_limits import MAX_OPEN_SETS, MAX_SET_SIZE, OWN_APP
from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.offline import OfflineState
from gaia_grpc.state.windows.timelines import LIVE
from tools.evaluation.logs import Log

RIGHT, WRONG = "1", "2"
"""The texts that a student hands in."""
MAX_QUESTIONS = MAX_OPEN_SETS * MAX_SET_SIZE
MAX_TRIES = Settings().integer("answer.max_attempts")

type Due = Mapping[str, Sequence[RecordedMetric]]
"""By student. Their times count from the beginning of the lesson."""


class Sender(Protocol):
    """Sends the work of one class after another to a state machine."""

    state: OfflineState
    timeline_id: str

    def begin(self, classroom_id: str, logs: Mapping[str, Log], begin_ms: int) -> None:
        """Begins the lesson of the next class."""

    def send(self, due: Due, now_ms: int) -> None:
        """Sends what has happened since the last call, up to this time of the lesson."""


class ByMetrics:
    """An app that sends one batch for each student and call."""

    timeline_id = "classes"

    def __init__(self, app_name: str, settings: Sequence[tuple[str, str]] = ()) -> None:
        self.state = OfflineState(settings)
        self._app_name = app_name
        self._classroom_id = ""
        self._begin_ms = self._batches = 0

    def begin(self, classroom_id: str, logs: Mapping[str, Log], begin_ms: int) -> None:
        del logs
        self._classroom_id, self._begin_ms = classroom_id, begin_ms

    def send(self, due: Due, now_ms: int) -> None:
        batches = []
        for student_id, metrics in due.items():
            if not metrics:
                continue
            self._batches += 1
            batch = metrics_pb2.MetricBatch(
                source_id=self.timeline_id,
                source_epoch=1,
                sequence=self._batches,
                sent_at_ms=self._begin_ms + now_ms,
                timeline_id=self.timeline_id,
                classroom_id=self._classroom_id,
                student_id=student_id,
                app_name=self._app_name,
            )
            for each in metrics:
                time_ms = self._begin_ms + each.at_ms
                batch.metrics.add(
                    metric_type=each.metric_type, value=each.value, event_time_ms=time_ms
                )
            batches.append(batch)
        self.state.publish(batches)


@dataclass(slots=True)
class _Place:
    """A student's question, and her wrong tries at it."""

    question: int = 0
    tries: int = 0

    def move(self, answer: RecordedMetric) -> None:
        self.tries += 1
        if answer.metric_type == "correct" or self.tries == MAX_TRIES:
            self.question, self.tries = self.question + 1, 0


def as_answers(log: Log) -> Log:
    """Returns what sets can express of a sitting: single answers, to as many as can be open."""
    place, answers = _Place(), []
    for metric in log.metrics:
        for _ in range(round(metric.value) if metric.metric_type in ("error", "correct") else 0):
            if place.question < MAX_QUESTIONS:
                answers.append(metric._replace(value=1.0))
                place.move(metric)
    return Log(answers, log.steps)


class BySets:
    """The students' page: it hands in each answer of `as_answers` at once, to number questions."""

    timeline_id = LIVE

    def __init__(self, settings: Sequence[tuple[str, str]] = ()) -> None:
        self.state = OfflineState(settings)
        self._classroom_id = ""
        self._begin_ms = self._hand_ins = 0
        self._question_ids: list[str] = []
        self._places: dict[str, _Place] = {}

    def begin(self, classroom_id: str, logs: Mapping[str, Log], begin_ms: int) -> None:
        self.state.run_until(begin_ms)
        self._classroom_id, self._begin_ms = classroom_id, begin_ms
        self._question_ids = []
        self._places = {student_id: _Place() for student_id in logs}

    def send(self, due: Due, now_ms: int) -> None:
        answers = [(student_id, each) for student_id, own in due.items() for each in own]
        for student_id, answer in sorted(answers, key=lambda each: each[1].at_ms):
            self.state.run_until(self._begin_ms + answer.at_ms)
            self._hand_in(student_id, answer)
        self.state.run_until(self._begin_ms + now_ms)

    def _hand_in(self, student_id: str, answer: RecordedMetric) -> None:
        place = self._places[student_id]
        if place.question == len(self._question_ids):
            self._open_set()
        self._hand_ins += 1
        body = answer_record_pb2.SubmitAnswer(
            classroom_id=self._classroom_id,
            student_id=student_id,
            app_name=OWN_APP,
            answer_key=str(self._hand_ins),
            question_id=self._question_ids[place.question],
            text=RIGHT if answer.metric_type == "correct" else WRONG,
        )
        self.state.apply(command_pb2.Command(submit_answer=body))
        place.move(answer)

    def _open_set(self) -> None:
        question = answer_pb2.Question(
            kind=answer_pb2.QUESTION_KIND_NUMBER, text="How many?", references=[RIGHT]
        )
        body = answer_record_pb2.PutSet(
            classroom_id=self._classroom_id,
            title="Recorded steps",
            state=answer_pb2.SET_STATE_OPEN,
            questions=[question] * MAX_SET_SIZE,
        )
        stored = self.state.apply(command_pb2.Command(put_set=body)).question_set
        self._question_ids += stored.question_ids

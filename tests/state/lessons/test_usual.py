"""A student's usual error rate outlives the lesson, in the peers as in `make evaluate`."""

import pytest

from gaia_grpc.classroom.recordings import RecordedMetric
from tests.state.metrics.lessons import ROOM, Lesson
from tests.state.snapshot_checks import check_restored
from tools.evaluation.logs import Log
from tools.evaluation.points import GRID_MS, Classroom

DAY = 86_400_000
STUDENT = "pupil-7"


def hold_lesson(log, kinds, **fields):
    """Sends an answer at each look of the evaluation; returns them."""
    sent = []
    log.do(advance_time={})  # drops the window of the lesson before
    for kind in kinds:
        log.publish([(kind, 1, log.now_ms)], student=STUDENT, source_id="t", **fields)
        sent.append(RecordedMetric(log.now_ms, STUDENT, "reading", kind, 1))
        log.advance(GRID_MS)
    return sent


def level_of(log):
    return log.metrics_table()._timelines.live.windows[STUDENT, "reading"].level


@pytest.mark.parametrize(("days", "is_kept"), [(1, True), (364, True), (366, False)])
def test_peers_and_evaluation_have_the_same_rate_in_the_next_lesson(days, is_kept):
    log = Lesson()
    sent = hold_lesson(log, ["error", "error", "correct"] * 5)
    log.advance(days * DAY)
    sent += hold_lesson(log, ["correct"])
    last = list(Classroom("reading").walk(STUDENT, Log(sent, ())))[-1].estimate
    level = level_of(log)
    assert (level.count > 10) == is_kept
    # The evaluation looks once more while the last answer of a lesson is fresh.
    assert level.count == pytest.approx(last.windows, abs=3)
    mean = last.model.weights[0].mean
    assert level.mean(0, mean) == pytest.approx(last.usual, abs=0.03)
    check_restored(log.entries, len(log.entries) - 1)


@pytest.mark.parametrize(
    "command",
    [
        {"delete_student_data": {"student_id": STUDENT}},
        {"delete_classroom": {"classroom_id": ROOM}},
        {"update_settings": {"changes": [{"name": "lesson.retention", "value": "0ms"}]}},
    ],
    ids=lambda command: next(iter(command)),
)
def test_it_is_erased(command):
    log = Lesson()
    log.do(put_classroom={"classroom_id": ROOM})
    hold_lesson(log, ["error", "correct"] * 5)
    log.advance(DAY)
    log.do(advance_time={})
    [usual] = [part for part in log.machine.parts if part.name == "usual"]
    assert STUDENT.encode() in b"".join(usual.freeze())
    log.do(**command)
    assert not list(usual.freeze())


def test_another_classroom_does_not_get_it():
    log = Lesson()
    hold_lesson(log, ["error", "correct"] * 5)
    log.advance(DAY)
    hold_lesson(log, ["correct"], classroom_id="room-2")
    assert not level_of(log).count

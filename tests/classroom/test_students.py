"""A simulated student records her planned measurements."""

from types import SimpleNamespace

from gaia_grpc.classroom.lessons import Measurement
from gaia_grpc.classroom.pace import ClassClock
from gaia_grpc.classroom.students import attend


class Buffer:
    def __init__(self):
        self.batches = [[]]

    def record(self, metric_type, value, at_ms):
        self.batches[-1].append(metric_type)

    async def flush(self, timeout):
        self.batches.append([])

    close = flush


async def test_a_right_answer_is_stored_before_a_burst_begins_however_fast_the_class_is():
    buffer = Buffer()
    planned = [
        Measurement(1, "ana", "math", "correct", 1.0),
        Measurement(2, "ana", "math", "error", 1.0, injected=True),
    ]
    desk = SimpleNamespace(
        plan=SimpleNamespace(of_student=lambda _: planned, length_ms=2),
        clock=ClassClock(speed=1, length_ms=2, now_s=iter(range(100)).__next__),
        buffer=lambda *_: buffer,
        timeline_id="",
        error_times={("ana", "math"): []},
        publish_seconds=[],
    )
    await attend(desk, "ana")
    assert [each for each in buffer.batches if each] == [["correct"], ["error"]]

"""A state machine without peers, as "what if" questions and the evaluation use it."""

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state import offline
from tests.state.harness import START_MS


def errors_of(student_id, timeline_id):
    errors = [{"metric_type": "error", "value": 1, "event_time_ms": START_MS}] * 8
    return metrics_pb2.MetricBatch(
        source_id=student_id,
        source_epoch=1,
        sequence=1,
        sent_at_ms=START_MS,
        timeline_id=timeline_id,
        classroom_id="5b",
        student_id=student_id,
        app_name="math",
        metrics=errors,
    )


def test_the_events_of_a_timeline_can_be_read_from_any_sequence_on(monkeypatch):
    monkeypatch.setattr(offline, "PAGE", 2)
    state = offline.OfflineState()
    timelines = {"ana": "a", "ben": "other", "cem": "a", "dua": "a"}
    state.publish([errors_of(*each) for each in timelines.items()])
    events = state.alert_events("a")
    assert [each.alert.student_id for each in events] == ["ana", "cem", "dua"]
    for place, event in enumerate(events):
        assert state.alert_events("a", event.sequence) == events[place + 1 :]

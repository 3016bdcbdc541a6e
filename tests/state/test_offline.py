"""A state machine without peers, as "what if" questions and the evaluation use it."""

from gaia.command.v1.query_pb2 import Query, QueryResult
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state import offline
from tests.state.harness import START_MS, command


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


def test_running_until_a_time_runs_each_timer_when_it_is_due():
    state = offline.OfflineState()
    state.advance(START_MS)
    tasks = [{"task_type": "grade", "deadline_ms": each} for each in (1_000, 3_000, 9_000)]
    state.apply(command(enqueue_tasks={"tasks": tasks}))
    state.run_until(START_MS + 5_000)
    state.apply(command(cancel_task={"task_id": "t-000000000003"}))
    data = state.machine.query(Query(list_tasks={}).SerializeToString(), 0)
    ended = QueryResult.FromString(data).list_tasks.tasks
    assert [each.update_time.ToMilliseconds() - START_MS for each in ended] == [1_000, 3_000, 5_000]

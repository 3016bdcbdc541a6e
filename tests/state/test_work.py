"""An entry stops when its work is done, and the rest follows without loss."""

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.base import work
from gaia_grpc.state.base.commands import FEATURE_LEVEL, SHARES_LEVEL
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.metrics import sources, writer
from gaia_grpc.state.requests import series
from gaia_grpc.state.windows.packing import pack_batch
from tests.state.access.school import APP, with_class
from tests.state.metrics import scenario
from tests.state.metrics.lessons import MAX_FUTURE_MS, ROOM, Lesson, counts, metric
from tests.state.snapshot_checks import check_restored
from tests.state.snapshots import restored, step, whole_snapshot
from tests.support.quick_run import few

WINDOW_MS = 300_000
STUDENTS = [f"s{number:02d}" for number in range(12)]


@pytest.fixture
def short_entries(monkeypatch):
    monkeypatch.setattr(work, "ENTRY_US", 600)
    monkeypatch.setattr(work, "FRESH_US", 1)


def packed(batches, **fields):
    found = [pack_batch(batch, max_future_ms=MAX_FUTURE_MS).batch for batch in batches]
    for batch in found:
        batch.MergeFrom(command_pb2.PackedBatch(**fields))
    return {"batches": found}


def three_errors(lesson, **fields):
    now_ms = fields.get("sent_at_ms", lesson.now_ms)
    fields["source_id"] = "server"
    return [lesson.batch([("error", 3, now_ms)], student=each, **fields) for each in STUDENTS]


def open_alerts(lesson):
    return [each for each in lesson.alerts() if each.state != alert_pb2.ALERT_STATE_RESOLVED]


def past(lesson):
    asked = {"student_id": "ana", "app_name": "reading", "page_size": 1_000}
    return [counts(each.aggregate) for each in lesson.ask(get_history=asked).get_history.windows]


@pytest.mark.parametrize("level", [SHARES_LEVEL - 1, FEATURE_LEVEL])
def test_batches_that_an_entry_leaves_have_no_trace(short_entries, level):
    lesson = Lesson(level=level)
    batches = three_errors(lesson)
    done = len(lesson.do(publish_metrics=packed(batches)).publish.results)
    assert done == len(lesson.windows()) == len(lesson.alerts())
    assert (0 < done < 12) if level >= SHARES_LEVEL else done == 12
    statuses = [each.status for each in lesson.send(*batches)]
    assert statuses.count(metrics_pb2.BATCH_STATUS_ACCEPTED) == 12 - done


@pytest.mark.slow
def test_a_replay_has_the_same_alerts_in_short_entries(monkeypatch):
    def replay():
        lesson = Lesson()
        for at_ms in (1_000_000, 1_100_000, 5_000_000):
            lesson.send(*three_errors(lesson, timeline_id="t", sent_at_ms=at_ms))
        events = lesson.events(limit=1_000, timeline_id="t").events
        return lesson, [(each.change, each.alert.SerializeToString()) for each in events]

    whole, expected = replay()
    monkeypatch.setattr(work, "ENTRY_US", 300)
    monkeypatch.setattr(work, "FRESH_US", 1)
    short, found = replay()
    assert found == expected
    assert len(short.entries) > 5 * len(whole.entries)
    check_restored(short.entries, len(short.entries) - 15)


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(3), 1))
@pytest.mark.uncounted
def test_a_restored_peer_stops_each_entry_at_the_same_place(short_entries, seed):
    """Its caches are empty, and the work must not depend on them."""
    entries = scenario.run(seed, 120).entries
    first = second = StateMachine()
    for number, entry in enumerate(entries):
        if number % 20 == 1:
            second = restored(whole_snapshot(first))
        expected = step(first, entry)
        if number:
            assert step(second, entry) == expected
            assert second._context.work.spent_us == first._context.work.spent_us


def test_timers_go_on_in_the_next_entry(short_entries):
    lesson = Lesson()
    lesson.send(*three_errors(lesson))
    lesson.now_ms += 30 * WINDOW_MS
    lesson.do(advance_time={})
    assert open_alerts(lesson)
    lesson.advance(0)
    assert not open_alerts(lesson)


def test_the_alerts_of_an_ended_lesson_end_with_the_next_entries(short_entries):
    lesson = Lesson()
    lesson.send(*three_errors(lesson))
    lesson.do(end_lesson={"classroom_id": ROOM})
    assert 0 < len(open_alerts(lesson)) < 12
    index = len(lesson.entries)
    lesson.do(delete_student_data={"student_id": STUDENTS[-1]})
    assert STUDENTS[-1].encode() not in whole_snapshot(lesson.machine)
    lesson.publish([("help", 1, lesson.now_ms)], student=STUDENTS[-2])
    lesson.advance(0)
    assert [each.pattern for each in open_alerts(lesson)] == ["asked_for_help"]
    check_restored(lesson.entries, index)


@pytest.mark.slow
def test_a_pile_of_marks_reaches_windows_and_alerts_with_the_next_entries(short_entries):
    lesson, answer_ids = Lesson(), []
    for question_id in "abcdefg":
        named = {"classroom_id": ROOM, "question_id": question_id}
        lesson.do(put_question={**named, "text": "Why?"})
        for student_id in STUDENTS:
            ids = {"student_id": student_id, "app_name": "reading", "answer_key": question_id}
            answer_ids.append(lesson.do(submit_answer={**named, **ids}).hand_in.answer_id)
    marks = {"answer_ids": answer_ids, "verdict": answer_pb2.VERDICT_WRONG}
    assert lesson.do(mark_answers={"classroom_id": ROOM, **marks}).changed_count == 84
    assert sum("error" in counts(window) for window in lesson.windows()) < 12
    index = len(lesson.entries)
    lesson.do(delete_question={"classroom_id": ROOM, "question_id": "g"})
    lesson.advance(0)
    assert [counts(window) for window in lesson.windows()] == [{"error": 7, "hand_in": 7}] * 12
    assert [each.pattern for each in lesson.alerts()].count("wrong_answers") == 12
    check_restored(lesson.entries, index)


def test_windows_are_packed_step_by_step_before_they_move_or_go(short_entries):
    school = with_class()
    for _ in range(2):
        school.publish([(f"t{kind}", 1, school.now_ms) for kind in range(30)])
        school.advance(WINDOW_MS)
    before = len(school.entries)
    school.publish([("moved", 1, school.now_ms)], classroom_id="room-2")
    assert len(school.entries) > before + 1
    school.advance(5 * WINDOW_MS)
    for _ in range(3):
        school.do(advance_time={})
    assert not school.metrics_table()._timelines.live.windows
    assert [sum(each.values()) for each in past(school)] == [30, 30, 1]
    check_restored(school.entries, before + 1)


def test_a_flood_of_one_type_is_counted_as_missing_and_leaves_room_for_help():
    lesson = Lesson(("metrics.max_per_window", "100"))
    now_ms = lesson.now_ms
    flood = [("mouse_move", 1, now_ms)] * 70 + [("mouse_move", 1, now_ms - 2 * WINDOW_MS)] * 5
    first, second = lesson.publish(flood), lesson.publish(flood)
    assert (first.accepted_count, first.over_limit_count, first.late_count) == (50, 20, 5)
    assert (second.accepted_count, second.over_limit_count, second.late_count) == (0, 70, 5)
    assert lesson.publish([("help", 1, now_ms)]).accepted_count == 1
    assert [each.pattern for each in lesson.alerts()] == ["asked_for_help"]
    moves = metric(lesson.window(), "mouse_move")
    assert (moves.count, moves.omitted_count) == (50, 90)
    lesson.advance(WINDOW_MS)
    assert lesson.publish([("mouse_move", 1, lesson.now_ms)] * 50).over_limit_count == 0


def test_further_types_are_counted_as_missing_unless_the_detector_needs_them():
    lesson = Lesson(("metrics.max_types", "3"))
    now_ms = lesson.now_ms
    result = lesson.publish([(kind, 1, now_ms) for kind in "abcde"])
    assert (result.accepted_count, result.over_limit_count) == (3, 2)
    result = lesson.omit(
        ("f", 2, now_ms), samples=[(x, 1, now_ms) for x in ("Error", "error", "a")]
    )
    assert (result.accepted_count, result.over_limit_count) == (2, 1)
    assert counts(lesson.window()) == {"a": 2, "b": 1, "c": 1, "Error": 1}
    assert lesson.window().completeness == 0.5


def long_past(lesson, student="ana"):
    """Returns a batch with 100 past windows, of which the oldest four are expired."""
    end_ms = lesson.now_ms // WINDOW_MS * WINDOW_MS
    times_ms = [end_ms - age * WINDOW_MS for age in range(1, 100)]
    samples = [(kind, 1, time_ms) for time_ms in times_ms for kind in ("correct", "error", "level")]
    batch = lesson.batch(samples, student=student)
    batch.omissions.add(metric_type="level", count=2, event_time_ms=times_ms[80])
    return batch


def test_a_long_past_is_written_by_several_entries_as_it_was_by_one():
    old, new = Lesson(level=SHARES_LEVEL - 1), Lesson()
    expected, found = [each.send(long_past(each)) for each in (old, new)]
    assert found == expected
    assert found[0].expired_count == 3 * 4
    assert 0 < len(past(new)) < 95
    index = len(new.entries)
    other = packed([long_past(new, "ben")])
    assert not new.do(publish_metrics=other).publish.results
    new.advance(0)
    asked = {"student_id": "ana", "app_name": "reading", "page_size": 1_000}
    assert new.ask(get_history=asked) == old.ask(get_history=asked)
    assert new.do(publish_metrics=other).publish.results
    check_restored(new.entries, index)


def test_the_past_that_waits_is_deleted_with_its_student():
    lesson = Lesson()
    lesson.send(long_past(lesson))
    lesson.do(delete_student_data={"student_id": "ana"})
    lesson.publish([("keypress", 1, lesson.now_ms)])
    lesson.advance(0)
    assert not past(lesson)


def test_a_request_for_help_finds_room_in_a_window_that_many_types_have_filled():
    lesson = Lesson(("metrics.max_per_window", "100"))
    for kind in range(10):
        lesson.publish([(f"t{kind}", 1, lesson.now_ms)] * 100)
    result = lesson.publish([(kind, 1, lesson.now_ms) for kind in ("help", "other")])
    assert (result.accepted_count, result.over_limit_count) == (1, 1)
    assert [each.pattern for each in lesson.alerts()] == ["asked_for_help"]


def test_only_the_types_within_the_window_count_for_its_limit():
    lesson = Lesson(("metrics.max_types", "2"))
    lesson.publish([(kind, 1, lesson.now_ms) for kind in "ab"])
    assert lesson.publish([("c", 1, lesson.now_ms - 3 * WINDOW_MS)]).late_count == 1
    lesson.advance(WINDOW_MS)
    assert lesson.publish([(kind, 1, lesson.now_ms) for kind in "de"]).accepted_count == 2


def test_a_student_has_a_bounded_number_of_apps(monkeypatch):
    monkeypatch.setattr(writer, "MAX_APPS", 2)
    lesson = Lesson()
    lesson.publish([("a", 1, 0)], student="anabel")
    reasons = [lesson.publish([("a", 1, 0)], app=app).reason for app in "xyzx"]
    assert reasons == ["", "", "RESOURCE_EXHAUSTED", ""]


def test_a_held_key_is_counted_exactly_and_still_alerts():
    lesson = Lesson()
    for _ in range(20):
        lesson.errors(*[at / 100 for at in range(30)])
        lesson.advance(1_000)
    assert counts(lesson.window()) == {"error": 600}
    assert [each.severity for each in open_alerts(lesson)] == [alert_pb2.SEVERITY_CRITICAL]


@pytest.mark.parametrize("each_batch", [2, 400])
def test_a_fall_of_the_accuracy_shows_at_the_end_of_a_dense_window(each_batch):
    lesson = Lesson()
    for _ in range(400 // each_batch):
        lesson.publish([("accuracy", 1, lesson.now_ms - at) for at in range(each_batch)])
        lesson.advance(10)
    lesson.publish([("accuracy", 0, lesson.now_ms)] * 3)
    assert "performance_degradation" in [each.pattern for each in lesson.alerts()]


def test_calls_beyond_the_room_of_a_series_keep_their_outcomes(monkeypatch):
    monkeypatch.setattr(series, "MAX_OUTCOMES", 2)
    lesson = Lesson()
    body = command_pb2.Command(enqueue_tasks={"tasks": [{"task_type": "a"}]}).SerializeToString()

    def call(number, below=0):
        columns = {"bodies": [body], "request_ids": [""], "digests": [b"d"], "numbers": [number]}
        merged = lesson.do(merged_calls={**columns, "receipt": {"series": "s", "below": below}})
        return command_pb2.CommandResult.FromString(merged.merged.results[0])

    first = [call(number) for number in (1, 2, 3)]
    assert call(1, below=4).refusal.reason == "REQUEST_ENDED"
    assert call(3).tasks == first[2].tasks
    check_restored(lesson.entries, 5)


def test_each_principal_leaves_room_for_the_sources_of_others(monkeypatch):
    monkeypatch.setattr(sources, "MAX_SOURCES", 16)
    school = with_class()

    def take(app, most=100, names="abcdefghijkl"):
        if app not in school.credentials:
            school.add(app, APP, all_classrooms=True)
        batches = [school.batch([("a", 1, 0)], source_id=f"{app}-{each}") for each in names]
        with school.caller(app):
            results = school.do(publish_metrics=packed(batches, max_sources=most)).publish.results
        assert {each.reason for each in results} <= {"", "RESOURCE_EXHAUSTED"}
        return sum(not each.reason for each in results)

    assert [take("small", most=2), take("wild"), take("wilder"), take("next")] == [2, 7, 4, 2]
    index = len(school.entries)
    assert take("wild") == 7  # the same sources again
    check_restored(school.entries, index)
    school.advance(sources.IDLE_AFTER_MS)
    school.do(advance_time={})
    assert take("small", most=2, names="xyz") == 2


def test_a_restored_peer_finds_the_same_falls_in_a_window_that_becomes_dense():
    """Only the first peer has a search that has seen all of the window."""
    lesson = Lesson()
    lesson.publish([("accuracy", 1, lesson.now_ms - at) for at in range(3)])
    for _ in range(100):
        lesson.advance(10)
        lesson.publish([("accuracy", 0.85, lesson.now_ms - at) for at in range(2)])
    other = restored(whole_snapshot(lesson.machine))
    lesson.advance(1_000)
    lesson.machine.take_touched()
    lesson.publish([("accuracy", 0.7, lesson.now_ms - at) for at in range(120)])
    for entry in lesson.entries[other.applied_index :]:
        step(other, entry)
    assert whole_snapshot(other) == whole_snapshot(lesson.machine)


def test_merged_calls_stop_when_the_entry_has_done_its_work(short_entries):
    lesson = Lesson()
    body = command_pb2.Command(enqueue_tasks={"tasks": [{"task_type": "a"}] * 10})
    columns = {"request_ids": [""] * 9, "digests": [b""] * 9, "numbers": [0] * 9}
    merged = lesson.do(merged_calls={"bodies": [body.SerializeToString()] * 9, **columns}).merged
    assert 0 < len(merged.results) < 9
    assert lesson.stats().enqueued_total == 10 * len(merged.results)

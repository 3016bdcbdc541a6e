"""Idle windows are dropped in the order of their last batches, whatever happened before."""

import pytest

from gaia_grpc.state.windows import timelines
from gaia_grpc.state.windows.timelines import WINDOW_IDLE_MS
from tests.state.metrics.lessons import BY_BATCHES_ALONE, ROOM, Lesson
from tests.state.snapshot_checks import restored, whole


def work(lesson, student="ana", count=1, **place):
    lesson.publish([("click", 1, lesson.now_ms)] * count, student=student, **place)


def left_after_a_batch(lesson, wait_ms=0, **filters):
    lesson.advance(wait_ms)
    work(lesson, "zoe", classroom_id="elsewhere")
    return [(each.student_id, each.app_name) for each in lesson.windows(**filters)]


def test_work_in_one_app_does_not_keep_the_window_of_another():
    lesson = Lesson()
    work(lesson, app="math")
    work(lesson)
    lesson.advance(1)
    work(lesson, app="math")
    assert left_after_a_batch(lesson, WINDOW_IDLE_MS - 1) == [("ana", "math")]


@pytest.mark.parametrize("returns", [False, True])
@pytest.mark.parametrize(
    "deletion",
    [{"delete_student_data": {"student_id": "ana"}}, {"delete_classroom": {"classroom_id": ROOM}}],
    ids=["student", "classroom"],
)
def test_a_deleted_window_leaves_no_time_behind(deletion, returns):
    lesson = Lesson()
    lesson.do(put_classroom={"classroom_id": ROOM})
    for app in ("art", "math", "reading"):
        work(lesson, app=app)
    lesson.do(**deletion)
    assert lesson.windows() == []
    lesson.advance(1)
    if returns:
        work(lesson)
    assert left_after_a_batch(lesson, WINDOW_IDLE_MS - 1) == [("ana", "reading")] * returns
    assert left_after_a_batch(lesson, 1) == []


def test_a_shorter_window_shortens_the_time_for_which_idle_ones_are_kept():
    lesson = Lesson(("metrics.window", "1h"))
    work(lesson)
    assert left_after_a_batch(lesson, WINDOW_IDLE_MS) == [("ana", "reading")]
    lesson.do(update_settings={"changes": [{"name": "metrics.window", "value": "10s"}]})
    assert left_after_a_batch(lesson) == []


def test_a_restored_peer_drops_each_window_at_its_time():
    lesson = Lesson(("metrics.window", "1h"))
    for student in ("ben", "ana", "cem", "ben"):
        lesson.advance(1)
        work(lesson, student)
    lesson.machine = restored(whole(lesson.machine))
    left = [left_after_a_batch(lesson, wait_ms) for wait_ms in (2 * 3_600_000 - 3, 1, 1, 1)]
    assert ["".join(student[0] for student, _ in each) for each in left] == ["abc", "bc", "b", ""]


def test_a_batch_drops_idle_windows_until_it_has_packed_enough_metrics(monkeypatch):
    monkeypatch.setattr(timelines, "METRICS_EVICTED_AT_ONCE", 5)
    lesson = Lesson(level=BY_BATCHES_ALONE)
    for student, count in (("dua", 2), ("cem", 3), ("ana", 7), ("ben", 1)):
        work(lesson, student, count)
        lesson.advance(1)
    left = [left_after_a_batch(lesson, wait_ms) for wait_ms in (WINDOW_IDLE_MS, 0, 0)]
    assert ["".join(student[0] for student, _ in each) for each in left] == ["ab", "b", ""]

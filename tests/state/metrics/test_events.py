"""Batches that are named by an event: counted once, bounded, in snapshots, and erased."""

import random
from hashlib import sha256

import pytest
from gaia.metrics.v1.metrics_pb2 import BATCH_STATUS_ACCEPTED as ACCEPTED
from gaia.metrics.v1.metrics_pb2 import BATCH_STATUS_DUPLICATE as DUPLICATE

from gaia_grpc.state.base.commands import DOORS_LEVEL, FEATURE_LEVEL, SHARES_LEVEL
from gaia_grpc.state.metrics import events, sources
from tests.state.access.school import APP, with_class
from tests.state.metrics.lessons import ROOM, Lesson
from tests.state.snapshots import restored, whole_snapshot

MINUTE_MS = 60_000


def event(lesson, event_id, *ages_ms, **fields):
    samples = [("correct", 1, lesson.now_ms - age_ms) for age_ms in ages_ms or [0]]
    unnumbered = {"source_id": "", "source_epoch": 0, "sequence": 0}
    return lesson.batch(samples, event_id=event_id, **unnumbered, **fields)


def status(lesson, event_id, **fields):
    return lesson.send(event(lesson, event_id, **fields))[0].status


def test_the_first_content_of_an_event_counts():
    lesson = Lesson()
    first, again = lesson.send(event(lesson, "e1", 0, 0, 6 * MINUTE_MS), event(lesson, "e1"))
    assert (first.status, again.status, again.event_id) == (ACCEPTED, DUPLICATE, "e1")
    assert (again.accepted_count, again.late_count) == (2, 1)
    assert lesson.window().accepted_total == 2
    assert len(lesson.metrics_table().sources) == 0


@pytest.mark.parametrize("other", [{"student": "ben"}, {"app": "math"}, {"timeline_id": "t"}])
def test_the_same_id_elsewhere_is_another_event(other):
    lesson = Lesson()
    assert [status(lesson, "e1"), status(lesson, "e1", **other)] == [ACCEPTED, ACCEPTED]


def test_one_principal_does_not_use_up_the_ids_of_another():
    school = with_class()
    school.add("moodle", APP, classroom_ids=[ROOM])
    found = []
    for name in ("tablets", "moodle", "tablets", "moodle"):
        with school.caller(name):
            found.append(status(school, "e1"))
    assert found == [ACCEPTED, ACCEPTED, DUPLICATE, DUPLICATE]


def test_a_refused_event_counts_when_it_is_sent_again():
    school = with_class()
    with school.caller("tablets"):
        assert school.send(event(school, "e1", student="new"))[0].reason == "NOT_YOUR_CLASS"
    school.do(put_classroom={"classroom_id": ROOM, "student_ids": ["new"]})
    with school.caller("tablets"):
        assert status(school, "e1", student="new") == ACCEPTED


def test_an_event_is_remembered_for_an_hour_of_work_time():
    lesson = Lesson()
    status(lesson, "first")
    lesson.advance(MINUTE_MS - 1)
    status(lesson, "last")
    night_ms = 14 * 60 * MINUTE_MS
    lesson.do(catch_up={"to_ms": lesson.now_ms + night_ms, "clocks": 3, "agreed": True})
    lesson.now_ms += night_ms
    lesson.advance(60 * MINUTE_MS)
    lesson.do(advance_time={})
    assert status(lesson, "last") == DUPLICATE
    lesson.advance(1)
    lesson.do(advance_time={})
    assert len(lesson.metrics_table().events) == 0
    assert status(lesson, "last") == ACCEPTED


@pytest.mark.slow
def test_a_full_table_forgets_the_oldest_and_keeps_no_new_app_out(monkeypatch):
    monkeypatch.setattr(events, "MAX_EVENTS", 1_000)
    monkeypatch.setattr(sources, "MAX_SOURCES", 200)
    lesson = Lesson()
    results = lesson.send(*[event(lesson, f"e{number}") for number in range(2_500)])
    assert {result.status for result in results} == {ACCEPTED}
    assert 1_000 - events.CHUNK_EVENTS < len(lesson.metrics_table().events) <= 1_000
    assert [status(lesson, "e2499"), status(lesson, "e0")] == [DUPLICATE, ACCEPTED]
    assert lesson.errors(0, app="new").status == ACCEPTED


@pytest.mark.parametrize(("level", "kept"), [(SHARES_LEVEL - 1, 401), (FEATURE_LEVEL, 802)])
def test_no_event_names_a_deleted_student_and_no_retry_brings_one_back(level, kept):
    lesson = Lesson(level=level)
    status(lesson, "deleted", student="ana")
    for student in ("ben", "ana", "ben", "ana"):
        lesson.send(
            *[event(lesson, f"{len(lesson.entries)}.{n}", student=student) for n in range(200)]
        )
    status(lesson, "kept", student="ben")
    trace = sha256(b"ana").digest()[:8]
    assert trace in whole_snapshot(lesson.machine)
    lesson.do(delete_student_data={"student_id": "ana"})
    assert trace not in whole_snapshot(lesson.machine)
    assert len(lesson.metrics_table().events) == kept
    assert (status(lesson, "deleted", student="ana") == DUPLICATE) == (level >= SHARES_LEVEL)
    assert status(lesson, "kept", student="ben") == DUPLICATE


@pytest.mark.parametrize("seed", range(3))
def test_a_machine_restored_from_a_running_snapshot_goes_on_alike(seed, monkeypatch):
    monkeypatch.setattr(events, "MAX_EVENTS", 20)
    monkeypatch.setattr(events, "CHUNK_EVENTS", 3)
    draw, lesson = random.Random(seed), Lesson()

    def go_on(steps):
        for _ in range(steps):
            student, choice = draw.choice(["ana", "ben"]), draw.random()
            if choice < 0.9:
                status(lesson, f"e{draw.randrange(20)}", student=student)
            elif choice < 0.98:
                lesson.advance(draw.choice([1, 20]) * MINUTE_MS)
            else:
                lesson.do(delete_student_data={"student_id": student})

    go_on(100)
    begun, encoder, taken = len(lesson.entries), lesson.machine.begin_snapshot(), []
    go_on(100)
    while data := encoder.take(1_000):
        taken.append(data)
    twin = restored(b"".join(taken))
    for entry in lesson.entries[begun:]:
        twin.apply(twin.applied_index + 1, *entry)
    assert whole_snapshot(twin) == whole_snapshot(lesson.machine)


def test_below_its_level_apply_does_not_know_the_field():
    named, plain = Lesson(level=DOORS_LEVEL - 1), Lesson(level=DOORS_LEVEL - 1)
    assert named.errors(0, event_id="e1") == plain.errors(0)
    assert len(named.metrics_table().events) == 0

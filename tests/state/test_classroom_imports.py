"""An import changes all classrooms or none, and a deleted classroom leaves nothing to inherit."""

import random

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.classroom.v1 import classroom_pb2

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import ROSTERS_LEVEL
from tests.state.access.school import APP, TEACHER, with_class
from tests.state.alerts.test_model import known_app, struggle
from tests.state.harness import Log
from tests.state.metrics.lessons import ROOM, Lesson
from tests.state.snapshot_checks import check_frozen, check_restored, whole
from tests.support.quick_run import few

MINUTE_MS = 60_000


def rooms(log):
    return {
        room.classroom_id: room for room in log.ask(list_classrooms={}).list_classrooms.classrooms
    }


def importing(*items):
    return {"import_classrooms": {"classrooms": list(items)}}


def room(classroom_id, *students, **fields):
    return {"classroom_id": classroom_id, "student_ids": students, **fields}


def test_an_import_creates_replaces_and_deletes_and_deletions_make_room():
    log = Log(("classroom.max_classrooms", "3"), ("classroom.max_members", "4"))
    log.do(**importing(room("a", "ana"), room("b", "ben"), room("z", "zoe", teacher_ids=["kim"])))
    before = rooms(log)
    log.do(**importing(room("a", "ana"), room("b", "bo"), room("c", "cem", "cy"),
                       room("z", delete=True)))  # fmt: skip
    after = rooms(log)
    assert {name: list(each.student_ids) for name, each in after.items()} == {
        "a": ["ana"], "b": ["bo"], "c": ["cem", "cy"],
    }  # fmt: skip
    assert after["a"] == before["a"]
    assert not log.ask(list_classrooms={"teacher_id": "kim"}).list_classrooms.classrooms


@pytest.mark.parametrize(
    ("last", "reason"),
    [
        (room("c", expected_update_time={"seconds": 1}), "CLASSROOM_CHANGED"),
        (room("b", expected_update_time={}), "CLASSROOM_CHANGED"),
        (room("c", delete=True), "NOT_FOUND"),
        (room("a"), "INVALID_ARGUMENT"),
        (room("b", ""), "INVALID_ARGUMENT"),
        (room("c"), "TOO_MANY_CLASSROOMS"),
        (room("b", "ben", "bo", "bea"), "TOO_MANY_MEMBERS"),
    ],
)
def test_a_refusal_of_the_last_classroom_changes_none(last, reason):
    log = Log(("classroom.max_classrooms", "2"), ("classroom.max_members", "3"))
    log.do(**importing(room("a", "ana"), room("b", "ben")))
    before = rooms(log)
    refusal = log.refuse(**importing(room("a", "eva"), last))
    assert (refusal.reason, refusal.retry_after_ms) == (reason, 0)
    assert rooms(log) == before


@pytest.mark.parametrize(
    "change",
    [
        {"change_classroom": {"classroom_id": "a", "add_student_ids": ["ben"]}},
        {"delete_student_data": {"student_id": "ana"}},
        {"delete_classroom": {"classroom_id": "a"}},
    ],
    ids=lambda change: next(iter(change)),
)
def test_an_import_notices_a_change_within_the_same_millisecond(change):
    log = Log()
    log.do(**importing(room("a", expected_update_time={})))
    log.do(**importing(room("a", "ana", expected_update_time=rooms(log)["a"].update_time)))
    late = importing(room("a", "ana", "eva", expected_update_time=rooms(log)["a"].update_time))
    log.do(**change)
    assert log.refuse(**late).reason == "CLASSROOM_CHANGED"


def test_below_its_level_nothing_is_served_and_times_are_as_before():
    log = Log(level=ROSTERS_LEVEL - 1)
    log.do(put_classroom=room("a"))
    changed = log.do(put_classroom=room("a", "ana")).classroom
    assert changed.update_time.ToMilliseconds() == log.now_ms
    for command in (importing(room("b")), {"delete_classroom": {"classroom_id": "a"}}):
        assert log.refuse(**command).reason == "FEATURE_LEVEL"


def test_a_school_cannot_delete_the_classroom_of_another():
    log = Log()
    for school_id in ("north", "east"):
        log.do(put_school={"school_id": school_id})
    log.do(**importing(room("a")), school_id="north")
    delete = {"delete_classroom": {"classroom_id": "a"}}
    assert log.refuse(**delete, school_id="east").reason == "NAME_TAKEN"
    log.do(**delete, school_id="north")
    assert rooms(log) == {}


def test_repeated_requests_neither_revive_a_classroom_nor_delete_the_next():
    log = Log()
    put = {"put_classroom": room("a", "ana"), "request_id": "r1"}
    delete = {"delete_classroom": {"classroom_id": "a"}, "request_id": "r2"}
    log.do(**put)
    log.do(**delete)
    assert log.do(**put).classroom == classroom_pb2.Classroom(classroom_id="a")
    assert rooms(log) == {}
    log.do(put_classroom=room("a"))
    log.do(**delete)
    assert list(rooms(log)) == ["a"]


def busy_school():
    """Gives a student of each classroom history, a closed and an open alert, and a visit."""
    school = with_class()
    for minutes in (20, 0):
        for student, classroom_id in (("ana", ROOM), ("cem", "room-2")):
            school.errors(4, 3, 2, 1, 0, student=student, classroom_id=classroom_id)
        school.advance(minutes * MINUTE_MS)
    school.errors(2, 1, 0, timeline_id="t")
    for student in ("ana", "cem"):
        visit = {"student_id": student, "teacher_id": "kim", "kind": "help", "app_name": "reading"}
        school.do(record_intervention=visit)
    return school


def seen_of(school, student, classroom_id):
    """Returns how many records of each kind the caller sees."""
    history = school.ask(get_history={"student_id": student, "app_name": "reading"})
    visits = school.ask(list_interventions={"classroom_id": classroom_id})
    return [
        len(history.get_history.windows),
        len(visits.list_interventions.interventions),
        len(school.windows(classroom_id) + school.windows(classroom_id, timeline_id="t")),
        len(school.alerts(student_id=student) + school.alerts(student_id=student, timeline_id="t")),
        len(school.events(student_id=student).events),
    ]


def test_a_later_classroom_with_the_same_id_inherits_nothing():
    school = busy_school()
    with school.caller("kim"):
        before = seen_of(school, "ana", ROOM)
    others = seen_of(school, "cem", "room-2")
    assert all(before + others)
    removed = school.do(delete_classroom={"classroom_id": ROOM}).classroom_data
    assert (removed.windows, removed.alerts, removed.interventions) == (2, before[3], 1)
    assert (removed.history > 0, removed.apps) == (True, 1)
    school.do(put_classroom=room(ROOM, "ana", teacher_ids=["max"]))
    school.add("max", TEACHER)
    # The old class's tablets have no right to send for the new one.
    with school.caller("tablets"):
        assert school.errors(0, source_id="tablet").reason == "NOT_YOUR_CLASS"
    with school.caller("max"):
        assert seen_of(school, "ana", ROOM) == [0] * 5
    assert seen_of(school, "cem", "room-2") == others
    school.do(put_principal={"principal_id": "tablets", "role": APP, "classroom_ids": [ROOM]})
    with school.caller("tablets"):
        assert school.errors(2, 1, 0, source_id="tablet").accepted_count == 3
    with school.caller("max"):
        assert len(school.alerts()) == 1


def test_watchers_learn_of_the_deletion_and_no_byte_of_a_student_stays():
    name = "pupil-7f3a91"
    lesson = Lesson(("lesson.retention", "0ms"))  # records of lessons outlast their classroom
    lesson.do(put_classroom=room(ROOM, name))
    lesson.errors(6, 5, 4, 3, 2, 1, 0, student=name, source_id="tablet")
    lesson.machine.take_touched()
    lesson.do(delete_classroom={"classroom_id": ROOM})
    woken = {topics.CLASSROOMS, topics.classroom_metrics("", ROOM), topics.classroom_alerts(ROOM)}
    assert woken <= set(lesson.machine.take_touched())
    assert [event.change for event in lesson.events().events] == [alert_pb2.ALERT_CHANGE_ERASED]
    assert name.encode() not in whole(lesson.machine)


def test_the_detector_forgets_a_student_whose_alert_is_no_longer_retained():
    name = "pupil-7f3a91"
    lesson = Lesson(("alert.retained_events", "100"), ("lesson.retention", "0ms"))
    lesson.do(put_classroom=room(ROOM))
    for _ in range(12):
        samples = [(kind, 1, lesson.now_ms) for kind in ("error", "error", "hint")]
        lesson.publish(samples, student=name, app="math", source_id="tablet")
        lesson.advance(20_000)
    for alert in lesson.alerts():
        lesson.apply_fields(resolve_alert={"alert_id": alert.alert_id, "teacher_id": "kim"})
    for number in range(100):
        lesson.errors(2, 1, 0, student=f"s{number}", classroom_id="room-2")
    assert lesson.do(delete_classroom={"classroom_id": ROOM}).classroom_data.alerts == 0
    assert name.encode() not in whole(lesson.machine)


def test_the_risk_of_a_student_goes_with_the_classroom():
    lesson = known_app()
    lesson.do(put_classroom=room(ROOM))
    struggle(lesson, 300)
    lesson.do(delete_classroom={"classroom_id": ROOM})
    lesson.publish([("correct", 1, lesson.now_ms)])
    lesson.advance(10_000)
    assert lesson.alerts() == []


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(4), 1))
def test_deletions_amid_lessons_leave_a_state_that_snapshots_restore(seed):
    draw = random.Random(seed)
    lesson = Lesson(("alert.retained_events", "100"))
    erased = 0
    for _ in range(150):
        classroom_id = draw.choice(["room-1", "room-2"])
        student = draw.choice(["ana", "ben"])
        kind = draw.random()
        if kind < 0.12:
            lesson.do(put_classroom=room(classroom_id, teacher_ids=["t1"]))
            removed = lesson.do(delete_classroom={"classroom_id": classroom_id}).classroom_data
            erased += removed.alerts
        elif kind < 0.2:
            visit = {"student_id": student, "teacher_id": "t1", "app_name": "reading"}
            lesson.do(record_intervention={**visit, "kind": "help"})
        elif kind < 0.5:
            lesson.advance(draw.choice([1_000, 40_000, 6 * MINUTE_MS, 16 * MINUTE_MS]))
        else:
            samples = [(draw.choice(["error", "error", "help"]), 1, lesson.now_ms)] * 6
            timeline_id = draw.choice(["", "", "t"])
            lesson.publish(
                samples, student=student, classroom_id=classroom_id, timeline_id=timeline_id
            )
    assert erased
    assert check_frozen(lesson.entries, 30, lambda: draw.randrange(6))
    check_restored(lesson.entries, len(lesson.entries) // 2)
    lesson.advance(60 * MINUTE_MS)
    assert all(alert.state == alert_pb2.ALERT_STATE_RESOLVED for alert in lesson.alerts())

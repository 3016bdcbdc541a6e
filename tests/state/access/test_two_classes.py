"""Rights follow the classroom of each record: a student with two teachers, and one who moves."""

import pytest
from gaia.alert.v1.alert_pb2 import ALERT_STATE_OPEN
from gaia.command.v1 import query_pb2

from gaia_grpc.state.base import page_tokens
from gaia_grpc.state.base.commands import FEATURE_LEVEL, LATE_BATCH_LEVEL, RECORD_RIGHTS_LEVEL
from gaia_grpc.state.base.refusal import INVALID_ARGUMENT, NOT_FOUND
from tests.state.access.school import with_class
from tests.state.metrics.lessons import ROOM, counts
from tests.state.snapshots import restored, whole_snapshot

OTHER = "room-2"
BEFORE = RECORD_RIGHTS_LEVEL - 1
FIVE = (4, 3, 2, 1, 0)


def shared_student(level=FEATURE_LEVEL):
    """Returns a school in which ana is in kim's classroom and in lee's."""
    school = with_class(level)
    school.do(change_classroom={"classroom_id": OTHER, "add_student_ids": ["ana"]})
    return school


def visit(school, teacher="kim", **fields):
    with school.caller(teacher):
        return school.do(record_intervention={"student_id": "ana", "kind": "help", **fields})


def listed(school, teacher, **filters):
    with school.caller(teacher):
        return list(school.ask(list_interventions=filters).list_interventions.interventions)


def test_page_tokens_name_no_student_of_another_class_and_none_who_left():
    school = with_class()
    for student in ("abe", "ana", "ben", "zoe"):
        school.errors(*FIVE, student=student)
    page = {"classroom_id": ROOM, "page_size": 1}
    with school.caller("lee"):
        assert not school.ask(list_aggregates=page).list_aggregates.ByteSize()
    with school.caller("kim"):
        for name, field, body, students in (
            ("list_aggregates", "aggregates", page, ["ana", "ben"]),
            ("list_alerts", "alerts", {"page_size": 1}, ["ben", "ana"]),
        ):
            first = getattr(school.ask(**{name: body}), name)
            last = getattr(school.ask(**{name: body | {"page_token": first.next_page_token}}), name)
            found = [*getattr(first, field), *getattr(last, field)]
            assert [each.student_id for each in found] == students
            assert not last.next_page_token


def test_a_teacher_gets_no_alert_events_of_a_student_who_is_not_on_the_roster():
    school = with_class()
    for student in ("ana", "zoe"):
        school.errors(*FIVE, student=student)
    assert {each.student_id for each in school.alerts()} == {"ana", "zoe"}
    with school.caller("kim"):
        events = school.ask(alert_events={}).alert_events.events
    assert {each.alert.student_id for each in events} == {"ana"}


@pytest.mark.parametrize("name", ["list_alerts", "list_interventions"])
def test_a_page_token_without_a_number_is_refused(name):
    token = page_tokens.encode(getattr(query_pb2.Query(), name), "x")
    assert with_class().query(**{name: {"page_token": token}}).refusal.kind == INVALID_ARGUMENT


@pytest.mark.parametrize(
    ("level", "outcome"), [(BEFORE, (OTHER, 2, "kim")), (FEATURE_LEVEL, (ROOM, 0, ""))]
)
def test_an_intervention_stays_in_the_classroom_of_its_teacher(level, outcome):
    school = shared_student(level)
    school.errors(1, 0, classroom_id=OTHER)
    school.publish([("help", 1, school.now_ms)], classroom_id=OTHER)
    found = visit(school, app_name="reading").intervention
    [request] = school.alerts()
    assert (found.classroom_id, found.before.errors, request.resolved_by) == outcome
    assert listed(school, "kim" if found.classroom_id == ROOM else "lee") == [found]
    assert listed(school, "lee" if found.classroom_id == ROOM else "kim") == []


def test_the_figures_after_an_intervention_are_not_those_of_the_next_lesson():
    school = shared_student()
    school.errors(1)
    assert visit(school, app_name="reading").intervention.before.errors == 1
    school.advance(10_000)
    school.errors(1, 0, classroom_id=OTHER)
    school.advance(300_000)
    [found] = listed(school, "kim")
    assert found.after.end_ms
    assert found.after.errors == 0


def test_a_replay_of_another_class_does_not_exist_for_a_teacher():
    school = shared_student()
    school.errors(1, classroom_id=OTHER, timeline_id="replay")
    assert visit(school, "lee", timeline_id="replay").intervention.classroom_id == OTHER
    with school.caller("kim"):
        body = {"student_id": "ana", "kind": "help", "timeline_id": "replay"}
        assert school.refuse(record_intervention=body).kind == NOT_FOUND


def test_a_teacher_of_two_classes_files_a_visit_where_the_student_works():
    school = shared_student()
    school.do(change_classroom={"classroom_id": OTHER, "add_teacher_ids": ["kim"]})
    school.errors(1)
    school.advance(1_000)
    school.errors(1, classroom_id=OTHER, app="math")
    filed = [visit(school, app_name=app).intervention.classroom_id for app in ("", "reading")]
    assert filed == [OTHER, ROOM]


@pytest.mark.parametrize(("level", "filed"), [(BEFORE, ""), (FEATURE_LEVEL, ROOM)])
def test_a_teacher_lists_the_own_intervention_for_a_student_without_metrics(level, filed):
    school = shared_student(level)
    found = visit(school).intervention
    assert found.classroom_id == filed
    assert listed(school, "kim") == listed(school, "kim", classroom_id=ROOM) == [found]
    assert listed(school, "kim", classroom_id=OTHER) == listed(school, "lee") == []
    school.do(change_classroom={"classroom_id": ROOM, "remove_student_ids": ["ana"]})
    assert listed(school, "kim") == []


@pytest.mark.parametrize(
    ("level", "seen"), [(BEFORE, {"correct": 1, "error": 2}), (FEATURE_LEVEL, {"correct": 1})]
)
def test_a_window_begins_anew_in_another_classroom_and_the_history_loses_nothing(level, seen):
    school = shared_student(level)
    school.errors(1, 0)
    school.publish([("correct", 1, school.now_ms)], classroom_id=OTHER)
    with school.caller("lee"):
        assert counts(school.window("ana")) == seen
    school.advance(700_000)
    history = {"student_id": "ana", "app_name": "reading"}
    [past] = school.ask(get_history=history).get_history.windows
    assert counts(past.aggregate) == {"correct": 1, "error": 2}
    with school.caller("lee"):
        assert not school.ask(get_history=history).get_history.windows


def test_a_snapshot_during_a_move_holds_the_window_as_it_was():
    school = shared_student()
    school.errors(1, 0)
    before = whole_snapshot(school.machine)
    encoder = school.machine.begin_snapshot()
    school.errors(0, classroom_id=OTHER)
    assert b"".join(iter(lambda: encoder.take(1_000), b"")) == before
    after = whole_snapshot(school.machine)
    assert whole_snapshot(restored(after)) == after != before


@pytest.mark.parametrize(("level", "followed"), [(BEFORE, 1), (FEATURE_LEVEL, 0)])
def test_an_alert_does_not_take_its_figures_to_another_classroom(level, followed):
    school = shared_student(level)
    school.errors(*FIVE)
    school.publish([("correct", 1, school.now_ms)], classroom_id=OTHER)
    school.advance(20_000)
    assert len(school.alerts(classroom_id=OTHER)) == followed
    [closed] = school.alerts(classroom_id=ROOM)
    assert closed.resolved_at_ms
    assert (OTHER in closed.resolution_note) == bool(followed)


def test_a_teacher_answers_no_alert_that_her_student_has_in_another_class():
    school = shared_student()
    school.errors(*FIVE, classroom_id=OTHER)
    [alert] = school.alerts()
    with school.caller("kim"):
        body = {"alert_id": alert.alert_id, "student_id": "ana", "kind": "help"}
        assert school.refuse(record_intervention=body).kind == NOT_FOUND
    assert visit(school, "lee", alert_id=alert.alert_id).intervention.classroom_id == OTHER


def test_an_operator_who_names_no_school_files_an_intervention_in_no_classroom():
    school = with_class()
    school.do(put_school={"school_id": "oak"})
    school.do(put_classroom={"classroom_id": "oak-5b", "student_ids": ["ana"]}, school_id="oak")
    assert visit(school, "pat", teacher_id="kim").intervention.classroom_id == ""


@pytest.mark.parametrize("is_omission", [False, True])
@pytest.mark.parametrize(
    ("level", "age_s", "stays"),
    [
        (LATE_BATCH_LEVEL, 1_800, True),
        (LATE_BATCH_LEVEL, 300, True),
        (LATE_BATCH_LEVEL, 299, False),
        (LATE_BATCH_LEVEL - 1, 1_800, False),
    ],
)
def test_an_old_batch_of_another_class_closes_no_request_for_help(level, age_s, stays, is_omission):
    school = shared_student(level)
    school.publish([("help", 1.0, school.now_ms)], classroom_id=OTHER)
    if is_omission:
        school.omit(("error", 1, school.now_ms - age_s * 1_000))
    else:
        result = school.errors(age_s)
        assert result.expired_count == stays
    [alert] = school.alerts()
    assert (alert.state == ALERT_STATE_OPEN) is stays
    assert school.window().classroom_id == (OTHER if stays else ROOM)

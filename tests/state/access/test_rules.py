"""The four rules of a secure state: alive, own things, own students, own class."""

from typing import Any

import pytest
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.state.access.school import TEACHER, WORKER, School, digest, with_class
from tests.state.metrics.lessons import ROOM

HOUR_MS = 3_600_000
UNAUTHENTICATED = command_pb2.REFUSAL_KIND_UNAUTHENTICATED
PERMISSION_DENIED = command_pb2.REFUSAL_KIND_PERMISSION_DENIED
NOT_FOUND = command_pb2.REFUSAL_KIND_NOT_FOUND


def reason_of(refusal: command_pb2.Refusal) -> tuple[int, str]:
    return refusal.kind, refusal.reason


def alert_of(school: School, student: str, room: str = ROOM) -> str:
    """Raises an alert of a student; returns its id."""
    school.errors(5, 4, 3, 2, 1, student=student, classroom_id=room)
    [alert] = school.alerts(student_id=student)
    return alert.alert_id


# --- alive


def test_15_an_expired_credential_is_refused_by_log_time() -> None:
    school = with_class()
    school.issue("w1", "short", lifetime_ms=HOUR_MS)
    with school.caller("short"):
        school.enqueue()
        school.now_ms += HOUR_MS
        expired = (UNAUTHENTICATED, "CREDENTIAL_EXPIRED")
        assert reason_of(school.refuse(enqueue_tasks={})) == expired
        assert reason_of(school.query(list_tasks={}).refusal) == expired


def test_an_expired_credential_is_refused_in_each_item_of_a_shared_command() -> None:
    school = with_class()
    school.issue("pat", "short", lifetime_ms=1_000)
    with school.caller("short"):
        session_id = school.register("w")
        school.advance(1_000)
        [beat], batch = school.beat(session_id), school.errors(0)
    assert (beat.refusal.reason, batch.reason) == ("CREDENTIAL_EXPIRED",) * 2


def test_a_revoked_credential_changes_and_reads_nothing_more() -> None:
    school = with_class()
    known = school.ask(get_principal={"principal_id": "w1"}).get_principal.principal
    with school.caller("w1"):
        session_id = school.register("w1")
    body = {"principal_id": "w1", "credential_id": known.credentials[0].credential_id}
    school.do(revoke_credential=body)
    with school.caller("w1"):
        revoked = (UNAUTHENTICATED, "CREDENTIAL_REVOKED")
        assert reason_of(school.refuse(enqueue_tasks={})) == revoked
        assert reason_of(school.query(list_tasks={}).refusal) == revoked
        assert reason_of(school.beat(session_id)[0].refusal) == revoked
        result = school.errors(1)
    assert (result.status, result.reason) == (
        metrics_pb2.BATCH_STATUS_REFUSED,
        "CREDENTIAL_REVOKED",
    )


def test_a_refusal_tells_a_missing_credential_from_a_revoked_one():
    school = with_class()
    school.credential = 0
    assert school.refuse(enqueue_tasks={}).message == "the call has no credential"
    assert school.refuse(enqueue_tasks={}, credential=99).message == "the credential was revoked"


def test_the_limits_of_one_read_do_not_apply_to_the_next():
    school = with_class()
    alert_of(school, "ana")
    task_id = school.enqueue(payload=b"essay")
    for token in ("page", "lee"):
        with school.caller(token):
            school.ask(get_settings={})
        assert school.ask(get_task={"task_id": task_id}, credential=0).get_task.task.payload
        assert school.alerts()


def test_a_client_needs_a_credential_and_a_peer_does_not() -> None:
    school = with_class()
    school.credential = 0
    assert reason_of(school.refuse(enqueue_tasks={})) == (UNAUTHENTICATED, "UNAUTHENTICATED")
    school.do(advance_time={})
    school.do(report_peer={"node_id": "n2"})
    assert school.query(list_tasks={}).WhichOneof("body") == "list_tasks"


def test_no_denial_is_kept_for_a_request_id() -> None:
    school = with_class()
    sent: dict[str, Any] = {
        "request_id": "r1",
        "request_digest": b"d",
        "enqueue_tasks": {"tasks": [{"task_type": "grade"}]},
    }
    school.refuse(**sent, credential=99)
    first = school.do(**sent)
    assert not first.repeated_from_index
    # Another principal's request is another one, and a revoked caller does not get the outcome.
    with school.caller("w1"):
        assert not school.do(**sent).repeated_from_index
    assert school.do(**sent).repeated_from_index
    assert reason_of(school.refuse(**sent, credential=99)) == (
        UNAUTHENTICATED,
        "CREDENTIAL_REVOKED",
    )


def test_requests_and_keys_of_open_days_are_still_found() -> None:
    school = School()
    sent: dict[str, Any] = {
        "request_id": "r1",
        "request_digest": b"d",
        "enqueue_tasks": {"tasks": [{"task_type": "grade", "idempotency_key": "essay-7"}]},
    }
    first = school.do(**sent)
    school.secure()
    school.add("w1", WORKER)
    with school.caller("w1"):
        assert school.do(**sent).repeated_from_index
        again = school.do(enqueue_tasks=sent["enqueue_tasks"]).tasks
    assert (again.existing[0], again.tasks[0].task_id) == (True, first.tasks.tasks[0].task_id)


# --- own things


def test_25_a_session_belongs_to_its_principal() -> None:
    school = with_class()
    with school.caller("w1"):
        session_id = school.register("grader")
    denied = (PERMISSION_DENIED, "NOT_YOURS")
    with school.caller("w2"):
        assert reason_of(school.beat(session_id)[0].refusal) == denied
        assert reason_of(school.refuse(claim_tasks={"session_id": session_id})) == denied
        taken = {"name": "grader", "max_concurrent_tasks": 1}
        assert school.refuse(register_session=taken).reason == "NAME_TAKEN"
        school.advance(15_000)
        school.advance(15_000)
        assert reason_of(school.refuse(register_session=taken)) == denied
    with school.caller("w1"):
        assert school.register("grader") == session_id
    school.do(deregister_session={"session_id": session_id})


def test_26_a_lock_and_a_task_belong_to_their_principals() -> None:
    school = with_class()
    with school.caller("w1"):
        task_id = school.enqueue()
        held = {"name": "grades", "holder": "h"}
        lock = school.do(acquire_lock=held).lock.lock
        waiting = {"name": "grades", "holder": "i", "wait_ms": 9_000}
    with school.caller("w2"):
        school.do(acquire_lock=waiting)
        stolen = {**held, "fencing_token": lock.fencing_token}
        denied = (PERMISSION_DENIED, "NOT_YOURS")
        assert reason_of(school.refuse(renew_lock=stolen)) == denied
        assert reason_of(school.refuse(release_lock=stolen)) == denied
        assert reason_of(school.refuse(cancel_task={"task_id": task_id})) == denied
    with school.caller("w1"):
        school.do(release_lock=stolen)
        school.do(cancel_task={"task_id": task_id})
        taken = {"name": "grades", "holder": "i", "fencing_token": lock.fencing_token + 1}
        assert reason_of(school.refuse(renew_lock=taken)) == denied
    with school.caller("w2"):
        school.do(renew_lock=taken)


def test_things_of_open_days_belong_to_the_first_that_uses_them() -> None:
    school = School()
    session_id = school.register("grader")
    task_id = school.enqueue()
    school.secure()
    school.add("w1", WORKER)
    school.add("w2", WORKER)
    with school.caller("w2"):
        assert school.beat(session_id)[0].HasField("session")
        school.do(cancel_task={"task_id": task_id})
    with school.caller("w1"):
        assert school.beat(session_id)[0].refusal.reason == "NOT_YOURS"
        assert school.refuse(requeue_task={"task_id": task_id}).reason == "NOT_YOURS"


def test_30_the_claims_of_a_deleted_worker_go_back_at_once() -> None:
    school = with_class()
    with school.caller("w1"):
        gone = school.register("w1", capacity=3)
        for _ in range(3):
            school.enqueue()
        assert len(school.claim(gone, 3)) == 3
    school.do(delete_principal={"principal_id": "w1"})
    with school.caller("w2"):
        claimed = school.claim(school.register("w2", capacity=3), 3)
    assert [task.retry_count for task in claimed] == [0, 0, 0]
    # A later principal with the name does not own what the first one made.
    school.add("w1", WORKER)
    with school.caller("w2"):
        school.do(cancel_task={"task_id": claimed[0].task_id})


# --- own students


def test_19_a_teacher_speaks_for_nobody_else() -> None:
    school = with_class()
    denied = (PERMISSION_DENIED, "OTHER_TEACHER")
    with school.caller("kim"):
        wanted = {"filter": {"teacher_id": "lee"}}
        assert reason_of(school.query(list_alerts=wanted).refusal) == denied
        assert reason_of(school.query(alert_events=wanted).refusal) == denied
        assert reason_of(school.query(list_classrooms={"teacher_id": "lee"}).refusal) == denied


def test_20_an_alert_of_another_class_does_not_exist() -> None:
    school = with_class()
    alert_id = alert_of(school, "ana")
    missing = f"{alert_id}0"
    with school.caller("lee"):
        for name in ("acknowledge_alert", "resolve_alert"):
            hidden = school.refuse(**{name: {"alert_id": alert_id}})
            assert hidden.kind == NOT_FOUND
            never = school.refuse(**{name: {"alert_id": missing}})
            assert never.message.replace(missing, alert_id) == hidden.message
        assert school.alerts() == []
        assert list(school.events().events) == []
        helped = {"alert_id": alert_id, "student_id": "ana", "kind": "help"}
        assert school.refuse(record_intervention=helped).kind == NOT_FOUND
        helped = {"student_id": "ana", "kind": "help", "app_name": "reading"}
        assert school.refuse(record_intervention=helped).kind == NOT_FOUND
        assert school.ask(list_interventions={}).list_interventions.interventions == []
    with school.caller("kim"):
        [alert] = school.alerts()
        assert alert.state == 1
        done = school.do(acknowledge_alert={"alert_id": alert_id}).alert
        assert done.acknowledged_by == "kim"
        helped = {"alert_id": alert_id, "student_id": "ana", "kind": "help"}
        assert school.do(record_intervention=helped).intervention.teacher_id == "kim"


def test_colleagues_of_a_class_see_who_has_helped() -> None:
    school = with_class()
    school.errors(1, student="ana")
    school.do(change_classroom={"classroom_id": ROOM, "add_teacher_ids": ["lee"]})
    with school.caller("kim"):
        helped = {"student_id": "ana", "kind": "help", "app_name": "reading"}
        school.do(record_intervention=helped)
    for filters in ({}, {"classroom_id": ROOM}, {"teacher_id": "kim"}):
        with school.caller("lee"):
            [visit] = school.ask(list_interventions=filters).list_interventions.interventions
            assert visit.teacher_id == "kim"


def test_22_a_student_who_left_the_roster_is_gone_for_the_teacher_only() -> None:
    school = with_class()
    school.errors(1, student="ana")
    school.advance(700_000)
    history = {"student_id": "ana", "app_name": "reading"}
    with school.caller("kim"):
        assert school.ask(get_history=history).get_history.windows
        assert [each.student_id for each in school.windows()] == ["ana"]
    school.do(change_classroom={"classroom_id": ROOM, "remove_student_ids": ["ana"]})
    with school.caller("kim"):
        assert school.query(get_history=history).refusal.kind == NOT_FOUND
        assert school.query(get_aggregate=history).refusal.kind == NOT_FOUND
        assert school.windows() == []
    assert school.ask(get_history=history).get_history.windows
    assert school.windows()


@pytest.mark.parametrize(("level", "hidden"), [(13, 4), (FEATURE_LEVEL, 3)])
def test_a_new_teacher_sees_what_is_measured_from_then_on(level: int, hidden: int) -> None:
    school = with_class(level)
    for _ in range(3):
        school.errors(1, student="ana")
        school.advance(400_000)
    school.do(change_classroom={"classroom_id": ROOM, "remove_student_ids": ["ana"]})
    school.do(change_classroom={"classroom_id": "room-2", "add_student_ids": ["ana"]})
    history = {"student_id": "ana", "app_name": "reading"}
    for _ in range(4):
        school.errors(1, student="ana", classroom_id="room-2")
        school.advance(400_000)
        with school.caller("lee"):
            seen = school.ask(get_history=history).get_history.windows
        everything = school.ask(get_history=history).get_history.windows
        # The fourth is the one in which the student moved. It has no metric from before.
        assert list(seen) == list(everything)[hidden:]
    assert len(seen) == 7 - hidden


def test_a_teacher_reads_the_own_classrooms() -> None:
    school = with_class()
    with school.caller("kim"):
        assert school.query(get_classroom={"classroom_id": "room-2"}).refusal.kind == NOT_FOUND
        assert school.ask(get_classroom={"classroom_id": ROOM}).get_classroom.classroom.student_ids
        rooms = school.ask(list_classrooms={}).list_classrooms.classrooms
        assert [each.classroom_id for each in rooms] == [ROOM]
        assert school.windows("room-2") == []


def test_whoever_is_no_operator_reads_only_itself() -> None:
    school = with_class()
    with school.caller("kim"):
        assert school.ask(get_principal={}).get_principal.principal.principal_id == "kim"
        refusal = school.query(get_principal={"principal_id": "lee"}).refusal
        assert reason_of(refusal) == (PERMISSION_DENIED, "ROLE")
    assert school.ask(get_principal={}).get_principal.principal.principal_id == "pat"


def test_an_operator_reads_any_principal_and_others_may_name_themselves():
    school = with_class()
    assert school.principal("kim").principal_id == "kim"
    with school.caller("w1"):
        assert school.principal("w1") == school.principal("")


def test_a_teacher_writes_in_the_own_name_only():
    school = with_class()
    about = {"alert_id": alert_of(school, "ana"), "teacher_id": "lee"}
    with school.caller("kim"):
        for name, body in (
            ("acknowledge_alert", about),
            ("record_intervention", about | {"kind": "help"}),
            ("put_own_class", {"name": "5b", "teacher_id": "lee"}),
        ):
            assert school.refuse(**{name: body}).reason == "OTHER_TEACHER"
        school.do(acknowledge_alert=about | {"teacher_id": "kim"})


# --- own class


def test_23_a_pupil_whom_no_roster_names_is_refused_until_one_does() -> None:
    school = with_class()
    with school.caller("tablets"):
        stranger = school.batch([("error", 1.0, school.now_ms)], student="cem")
        known = school.batch([("error", 1.0, school.now_ms)], student="ana", classroom_id="")
        refused, accepted = school.send(stranger, known)
        assert refused.reason == "NOT_YOUR_CLASS"
        assert accepted.status == metrics_pb2.BATCH_STATUS_ACCEPTED
    assert school.window("ana").classroom_id == ROOM
    school.do(change_classroom={"classroom_id": ROOM, "add_student_ids": ["cem"]})
    with school.caller("tablets"):
        assert school.send(stranger)[0].status == metrics_pb2.BATCH_STATUS_ACCEPTED
        assert school.send(stranger)[0].status == metrics_pb2.BATCH_STATUS_DUPLICATE
    assert school.window("cem").accepted_total == 1


@pytest.mark.parametrize(
    "fields",
    [
        {"timeline_id": "t"},
        {"classroom_id": "room-2"},
        {"student": "cem", "classroom_id": "room-2"},
    ],
)
def test_24_an_app_sends_only_live_metrics_of_its_class(fields: dict[str, str]) -> None:
    school = with_class()
    with school.caller("tablets"):
        assert school.errors(1, **fields).reason == "NOT_YOUR_CLASS"


@pytest.mark.parametrize(("level", "cause"), [(13, ""), (FEATURE_LEVEL, "CLASS_NOT_IN_TOKEN")])
def test_an_app_is_told_whether_its_token_or_the_roster_is_the_cause(level, cause):
    school = with_class(level)
    school.do(change_classroom={"classroom_id": "room-2", "add_student_ids": ["ana"]})
    with school.caller("tablets"):
        lacked = school.errors(1, student="ana", classroom_id="room-2")
        missed = school.errors(1, student="cem")
    assert (lacked.reason, lacked.cause) == ("NOT_YOUR_CLASS", cause)
    assert ("room-2" in lacked.message) == bool(cause)
    assert (missed.reason, missed.cause) == ("NOT_YOUR_CLASS", "")


def test_an_app_without_a_classroom_in_its_batch_gets_only_those_of_its_token():
    school = with_class()
    school.do(change_classroom={"classroom_id": "room-2", "add_student_ids": ["ana"]})
    with school.caller("tablets"):
        assert "no roster" in school.errors(1, student="cem", classroom_id="").message
        school.errors(1, student="ana", classroom_id="")
    assert school.window("ana").classroom_id == ROOM


def test_an_app_of_one_student_sends_nothing_of_others() -> None:
    school = with_class()
    school.add("anas", 4, classroom_ids=[ROOM], student_id="ana")
    with school.caller("anas"):
        assert school.errors(1, student="ana").status == metrics_pb2.BATCH_STATUS_ACCEPTED
        assert school.errors(1, student="ben").reason == "NOT_YOUR_CLASS"
        own = school.errors(1, student="ana", source_id="s")
        assert own.status == metrics_pb2.BATCH_STATUS_ACCEPTED
    with school.caller("tablets"):
        assert school.errors(1, student="ana", source_id="s").reason == "NOT_YOURS"


def test_27_a_reader_sees_no_student_and_no_content_of_tasks() -> None:
    school = with_class()
    alert_of(school, "ana")
    session_id = school.register("w")
    task_id = school.enqueue(payload=b"essay")
    school.complete(school.claim(session_id)[0], result=b"A")
    with school.caller("page"):
        task = school.task(task_id)
        assert (task.payload, task.result, task.state) == (b"", b"", 4)
        assert school.alerts() == []
        assert school.query(list_alerts={"filter": {"kind": 1}}).refusal.reason == "ROLE"
        assert list(school.events().events) == []
    assert school.task(task_id).result == b"A"


def test_a_teacher_by_another_name_is_found_in_rosters_by_id() -> None:
    school = with_class()
    school.add("kim-at-home", TEACHER, teacher_id="kim")
    alert_of(school, "ana")
    with school.caller("kim-at-home"):
        assert len(school.alerts()) == 1
    assert school.find("kim-at-home").principal.teacher_id == "kim"
    assert not school.find("nobody").credential
    assert digest("a") != digest("b")

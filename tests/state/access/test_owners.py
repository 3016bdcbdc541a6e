"""Sessions, tasks, locks and sources whose owner is unknown, deleted, or an operator."""

import pytest
from gaia.command.v1.access_record_pb2 import PrincipalRecord

from tests.state.access.school import WORKER, School
from tests.state.answers.quiz import Quiz


def session(school):
    session_id = school.register("s")
    return lambda: school.apply_fields(claim_tasks={"session_id": session_id, "max_tasks": 1})


def heartbeat(school):
    session_id = school.register("s")
    return lambda: school.beat(session_id)[0]


def task(school):
    task_id = school.enqueue()
    return lambda: school.apply_fields(cancel_task={"task_id": task_id})


def lock(school):
    held = {"name": "a", "holder": "h"}
    held["fencing_token"] = school.do(acquire_lock=held).lock.lock.fencing_token
    return lambda: school.apply_fields(renew_lock=held)


def source(school):
    school.errors(1)
    return lambda: school.errors(1)


def with_workers(school):
    for name in ("w1", "w2"):
        school.add(name, WORKER)
    return school


def reasons(school, use, *tokens):
    found = []
    for token in tokens:
        with school.caller(token):
            result = use()
        found.append(getattr(result, "refusal", result).reason)
    return found


EACH_KIND = pytest.mark.parametrize("make", [session, heartbeat, task, lock, source])


@EACH_KIND
def test_what_has_no_owner_goes_to_the_first_who_uses_it_and_is_no_operator(make):
    school = School()
    use = make(school)
    with_workers(school.secure())
    assert reasons(school, use, "pat", "w2", "w1", "w2") == ["", "", "NOT_YOURS", ""]


@EACH_KIND
def test_an_operator_uses_what_is_anothers_without_taking_it(make):
    school = with_workers(School().secure())
    with school.caller("w1"):
        use = make(school)
    assert reasons(school, use, "w2", "pat", "w2", "w1") == ["NOT_YOURS", "", "NOT_YOURS", ""]


@pytest.mark.parametrize("make", [task, lock, source])
def test_what_a_deleted_principal_had_goes_to_the_first_who_uses_it_whatever_its_name(make):
    school = with_workers(School().secure())
    with school.caller("w1"):
        use = make(school)
    school.do(delete_principal={"principal_id": "w1"})
    school.add("w1", WORKER)
    assert reasons(school, use, "w2", "w1") == ["", "NOT_YOURS"]


def test_a_deleted_worker_takes_all_its_sessions_along_and_no_other():
    school = School()
    school.register("ownerless")
    with_workers(school.secure())
    for token, name in (("w1", "first"), ("w2", "other"), ("w1", "second")):
        with school.caller(token):
            school.register(name)
    school.do(delete_principal={"principal_id": "w1"})
    left = school.ask(list_sessions={}).list_sessions.sessions
    assert [each.name for each in left] == ["ownerless", "other"]


def test_what_does_not_exist_is_left_to_its_table_to_refuse():
    school = with_workers(School().secure())
    held = {"name": "a", "holder": "h", "fencing_token": 1}
    work = {"session_id": "s-000000000009", "task_id": "t-000000000009"}
    for use in (
        lambda: school.apply_fields(release_task=work),
        lambda: school.query(get_grading_work=work),
        lambda: school.apply_fields(cancel_task={"task_id": work["task_id"]}),
        lambda: school.apply_fields(renew_lock=held),
    ):
        of_worker, of_operator = reasons(school, use, "w1", "pat")
        assert of_worker == of_operator != ""


def test_a_read_adopts_no_session_and_is_refused_once_another_worker_has():
    quiz = Quiz()
    quiz.submit()
    held = quiz.held(quiz.take())
    with_workers(quiz.secure())

    def read():
        return quiz.query(get_grading_work=held)

    assert reasons(quiz, read, "w1", "w2") == ["", ""]
    with quiz.caller("w2"):
        quiz.beat(quiz.grader)
    assert reasons(quiz, read, "w1", "w2") == ["NOT_YOURS", ""]


def test_after_a_restore_a_new_owner_has_a_number_in_the_new_range():
    school, floor = School().secure(), 1 << 30
    school.do(renew_cluster={"number_floor": floor})
    school.do(put_principal={"principal_id": "w1", "role": WORKER})
    _, stored = map(PrincipalRecord.FromString, school.stored("principal"))
    assert stored.number == floor + school.machine.applied_index


def test_a_child_of_a_flow_without_an_owner_is_not_the_workers_that_added_it():
    school = School()
    school.enqueue()
    with_workers(school.secure())
    with school.caller("w1"):
        [flow] = school.claim(school.register("s"))
        child = {"task_type": "part", "idempotency_key": "k"}
        school.do(enqueue_child_tasks=school.held(flow, tasks=[child]))
    [child] = school.ask(list_tasks={"parent_task_id": flow.task_id}).list_tasks.tasks
    with school.caller("w2"):
        school.do(cancel_task={"task_id": child.task_id})

"""A door that serves only an LMS."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_DOOR

from gaia_grpc.state.base.commands import FEATURE_LEVEL, SHARES_LEVEL
from tests.state.access.school import School, digest
from tests.state.snapshot_checks import check_restored
from tests.state.test_schools_apart import publish, room

DOOR = {"principal_id": "web", "role": ROLE_DOOR, "id_prefixes": ["lms:"]}


def with_door(level=FEATURE_LEVEL, **fields):
    log = School(level=level).secure()
    for prefix in ("", "lms:"):
        log.do(put_classroom=room(f"{prefix}5b", f"{prefix}7", f"{prefix}17 lms:18"))
        question = {"question_id": "q", "text": "Why?", "references": ["so"]}
        log.do(put_question={"classroom_id": f"{prefix}5b", **question})
    log.add("web", ROLE_DOOR, id_prefixes=["lms:"], **fields)
    return log


def refusals(log, prefix):
    """Returns the reasons of all that a door does for the people with a prefix."""
    classroom, student = f"{prefix}5b", f"{prefix}17"
    key = {"classroom_id": classroom, "student_id": student, "app_name": "a", "answer_key": "k"}
    token = digest(str(log.machine.applied_index))
    with log.caller("web"):
        results = [
            log.apply_fields(sign_in={"teacher_id": f"{prefix}7", "token_sha256": token}),
            log.apply_fields(submit_answer={**key, "question_id": "q", "text": "so"}),
            log.query(get_mark=key),
            log.query(list_question_texts={"classroom_id": classroom}),
        ]
        batches = [publish(log, each, student=student) for each in (classroom, "")]
    return [each.refusal.reason for each in results] + [each.reason for each in batches]


def test_it_acts_only_for_the_people_of_its_lms():
    log = with_door(lms_only=True)
    assert not any(refusals(log, "lms:"))
    assert refusals(log, "") == ["NOT_YOUR_ROSTER", *["NOT_YOUR_CLASS"] * 5]
    with log.caller("web"):
        assert publish(log, "5b", student="lms:18").reason == "NOT_YOUR_CLASS"
        assert publish(log, "", student="lms:18").accepted_count == 1
    check_restored(log.entries, len(log.entries) - 1)


@pytest.mark.parametrize("older", [{}, {"level": SHARES_LEVEL - 1, "lms_only": True}])
def test_other_doors_keep_their_rights(older):
    assert not any(refusals(with_door(**older), ""))


def test_only_a_change_that_says_so_widens_it():
    log = with_door(lms_only=True)
    assert log.do(put_principal=DOOR).principal.lms_only
    assert log.refuse(put_principal={**DOOR, "id_prefixes": []}).field == "lms_only"
    log.do(put_principal={**DOOR, "lms_only": False})
    assert not any(refusals(log, ""))


def test_it_takes_no_codes_and_no_holds():
    log, student = with_door(lms_only=True), {"classroom_id": "lms:5b", "student_id": "lms:17"}
    with log.caller("web"):
        assert not log.query(get_work=student).HasField("refusal")
        results = [
            log.query(get_work=student | {"hold_key": "key"}),
            log.query(look_up_code={"code": "BCDFGHJK"}),
            log.apply_fields(take_name=student | {"key_sha256": digest("key")}),
        ]
    assert all("need no code" in each.refusal.message for each in results)


def test_it_reads_no_work_of_a_student_whom_the_roster_does_not_name():
    log = with_door(lms_only=True)
    with log.caller("web"):
        found = log.query(get_work={"classroom_id": "lms:5b", "student_id": "lms:99"})
    assert "no roster" in found.refusal.message


@pytest.mark.parametrize("lms_only", [True, False])
def test_it_reports_only_the_places_of_its_students_who_have_no_hold(lms_only):
    log = with_door(lms_only=lms_only)
    log.do(update_settings={"changes": [{"name": "classroom.join_codes", "value": "on"}]})
    log.do(change_classroom={"classroom_id": "lms:5b", "add_student_ids": ["17"]})
    log.do(open_join={"classroom_id": "lms:5b", "code": "BCDFGHJK"})
    held = {"classroom_id": "lms:5b", "student_id": "lms:18", "key_sha256": digest("key")}
    log.do(take_name=held | {"code": "BCDFGHJK"})
    sent = [("5b", "lms:18"), ("lms:5b", "17"), ("lms:5b", "lms:17"), ("lms:5b", "lms:18")]
    places = [
        {"place": {"classroom_id": at, "student_id": who, "online": True}} for at, who in sent
    ]
    places[-1]["key_sha256"] = digest("key")
    with log.caller("web"):
        log.do(report_places={"places": places})
    found = [
        (each.classroom_id, each.student_id)
        for at in ("5b", "lms:5b")
        for each in log.ask(get_places={"classroom_id": at}).get_places.places
    ]
    assert found == ([("lms:5b", "lms:17")] if lms_only else sent)


def test_it_sends_nothing_of_a_member_of_its_class_who_is_not_of_its_lms():
    log = with_door(lms_only=True)
    log.do(change_classroom={"classroom_id": "lms:5b", "add_student_ids": ["17"]})
    with log.caller("web"):
        assert "serves only an LMS" in publish(log, "lms:5b", student="17").message

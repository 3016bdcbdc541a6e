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

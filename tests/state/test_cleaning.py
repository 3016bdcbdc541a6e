"""Which commands make the peers clean their files. `tests/node/test_cleaning.py` has the peers."""

import pytest

from gaia_grpc.state.base.commands import CLEANING_LEVEL, FEATURE_LEVEL
from gaia_grpc.state.cluster import FORMER_IDS_KEPT
from gaia_grpc.state.spanning.cleaning import EVERY_MS
from tests.state.answers.sets import NUMBER, OwnClass
from tests.state.harness import Log
from tests.state.snapshot_checks import restored, whole


def without_first_question(room):
    body = room.revised()
    return {"put_set": body | {"questions": body["questions"][1:]}}


def roster(room, *names):
    members = {"teacher_ids": ["kim"], "student_ids": [room.ids[each] for each in names]}
    return {"put_classroom": room.room | members}


OF_ANSWERS = {
    "start again": lambda at: {"remove_answers": at.set_ids | at.student("Ana")},
    "set": lambda at: {"delete_set": at.set_ids},
    "question": lambda at: {"delete_question": at.room | {"question_id": at.set.question_ids[0]}},
    "question in the editor": without_first_question,
}
OF_STUDENTS = {
    "class": lambda at: {"delete_classroom": at.room},
    "own class": lambda at: {"delete_own_class": at.room},
    "removed": lambda at: {"put_own_class": at.room | {"remove_student_ids": [at.ids["Ana"]]}},
    "name": lambda at: {"put_own_class": at.room | {"names": [{"student_id": at.ids["Ana"]}]}},
    "name with its member": lambda at: roster(at, "Ben"),
}


def cleans(room, body):
    """Applies a command; returns whether a peer that loads the state cleans up to it."""
    before = room.machine.applied_index
    with room.caller("pat"):
        room.do(**body)
    return restored(whole(room.machine)).deletion_index > before


@pytest.mark.parametrize("kind", [*OF_ANSWERS, *OF_STUDENTS])
@pytest.mark.parametrize("waited_days", [0, 36], ids=["texts", "only results"])
def test_a_command_that_deletes_data_of_a_student_causes_a_cleaning(kind, waited_days):
    room = OwnClass()
    room.hand_in("0.75")
    room.wait(waited_days * EVERY_MS)
    assert cleans(room, (OF_ANSWERS | OF_STUDENTS)[kind](room))


@pytest.mark.parametrize("kind", OF_ANSWERS)
def test_one_that_finds_no_answer_does_not(kind):
    room = OwnClass()
    assert not cleans(room, OF_ANSWERS[kind](room))


@pytest.mark.parametrize("kind", OF_ANSWERS)
def test_nor_does_any_at_an_older_level(kind):
    room = OwnClass(level=CLEANING_LEVEL - 1)
    room.hand_in("0.75")
    room.wait(2 * EVERY_MS)
    assert not cleans(room, OF_ANSWERS[kind](room))
    assert room.machine.cleaning_index == 0


def test_new_words_delete_the_answers_of_a_student_who_has_left_and_so_does_the_classroom():
    for kind in ("words", "classroom"):
        room = OwnClass(questions=[NUMBER])
        room.hand_in("0.75")
        assert cleans(room, roster(room))
        if kind == "words":
            room.do(put_set=room.revised(text="How wide?"))
            assert room.machine.deletion_index == room.machine.applied_index
        else:
            assert cleans(room, {"delete_classroom": room.room})


def test_ordinary_work_and_an_empty_classroom_cause_none():
    room = OwnClass()
    room.hand_in("0.75")
    for body in (
        {"put_set": room.revised(hint="think")},
        {"put_own_class": room.room | {"add_names": ["Dan"]}},
        {"change_classroom": room.room | {"add_student_ids": ["nameless"]}},
        {"change_classroom": room.room | {"remove_student_ids": ["nameless"]}},
        {"put_classroom": {"classroom_id": "empty", "teacher_ids": ["kim"]}},
        {"delete_classroom": {"classroom_id": "empty"}},
    ):
        assert not cleans(room, body)


def test_a_classroom_that_has_only_a_roster_causes_one():
    room = OwnClass()
    assert not cleans(room, {"put_classroom": {"classroom_id": "6a", "student_ids": ["eve"]}})
    assert cleans(room, {"delete_classroom": {"classroom_id": "6a"}})


def test_the_first_day_begins_with_the_upgrade():
    log = Log(level=CLEANING_LEVEL - 1)
    log.do(raise_feature_level={"level": CLEANING_LEVEL})
    for wait_ms, is_over in ((0, False), (EVERY_MS - 1, False), (1, True)):
        log.advance(wait_ms)
        log.do(advance_time={})
        assert bool(log.machine.cleaning_index) == is_over


def test_each_day_ends_with_one_cleaning_also_across_snapshots():
    log, hours = Log(), []
    log.do(advance_time={})
    for hour in range(1, 73):
        log.machine = restored(whole(log.machine))
        before = log.machine.cleaning_index
        log.advance(EVERY_MS // 24)
        log.do(advance_time={})
        hours += [hour] * (log.machine.cleaning_index > before)
    assert (hours, log.machine.deletion_index) == ([24, 48, 72], 0)


@pytest.mark.parametrize("level", [CLEANING_LEVEL - 1, FEATURE_LEVEL])
def test_a_restored_cluster_knows_its_last_ids(level):
    log = Log(level=level)
    ids = [log.machine.cluster_id, *(f"c-{number}" for number in range(FORMER_IDS_KEPT + 1))]
    for new in ids[1:]:
        log.do(restore_cluster={"cluster_id": new, "source_cluster_id": log.machine.cluster_id})
    former = restored(whole(log.machine)).former_cluster_ids
    assert list(former) == (ids[1:-1] if level >= CLEANING_LEVEL else [])

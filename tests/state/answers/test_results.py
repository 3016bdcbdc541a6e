"""Results outlive the texts of answers, follow corrections, and expire as a whole."""

import random

import pytest
from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import OUTCOME_CORRECT as RIGHT
from gaia.answer.v1.answer_pb2 import OUTCOME_RECEIVED as RECEIVED
from gaia.answer.v1.answer_pb2 import OUTCOME_UNMARKED as UNMARKED
from gaia.answer.v1.answer_pb2 import OUTCOME_WRONG as WRONG

from gaia_grpc.state.base.commands import FEATURE_LEVEL, NEW_START_LEVEL, RESULTS_LEVEL
from tests.state.answers.sets import CHOICE, CLOSED, FREE, NUMBER, OPEN, TEXT, OwnClass
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.state.snapshots import restored
from tests.support.quick_run import few

HOUR_MS, DAY_MS = 3_600_000, 86_400_000
TEXTS_MS, RESULTS_MS = 35 * DAY_MS, 365 * DAY_MS


@pytest.fixture
def room():
    """Ana has a right number at her second try, a wrong choice, an unmarked text and a free one."""
    room = OwnClass()
    for place, text in ((0, "75"), (0, "0.75"), (1, "1/3"), (2, "It is cold"), (3, "Nothing")):
        room.hand_in(text, place)
    return room


def tallies(result):
    return [(each.tries, each.outcome) for each in result.questions]


def score(result):
    return result.score.right, result.score.out_of, result.score.unmarked


def size_bytes(machine):
    return machine._memory.messages()[0].used_bytes


def test_an_expired_text_closes_no_set_removes_no_score_and_returns_no_try(room):
    [before], version = room.results(), room.stored_set().version
    assert tallies(before) == [(2, RIGHT), (1, WRONG), (1, UNMARKED), (1, RECEIVED)]
    assert score(before) == (1, 3, 1)
    room.wait(TEXTS_MS - 1)
    assert len(room.texts()) == 5
    room.wait(1)
    before.score.never_marked = 1
    assert (room.texts(), room.results()) == ([], [before])
    assert b"It is cold" not in room.snapshot()
    found = room.stored_set()
    assert (found.state, found.version, found.keeps_results) == (OPEN, version, True)
    left = [room.hand_in(text, place) for place, text in enumerate(["1", "1/2", "Air", "More"])]
    assert left == ["TOO_MANY_ATTEMPTS", "TOO_MANY_ATTEMPTS", 3, "TOO_MANY_ATTEMPTS"]
    assert tallies(room.results()[0])[2] == (2, UNMARKED)
    assert tallies(room.results(only_deleted=True)[0])[2] == (1, UNMARKED)


def test_a_result_follows_marks_and_a_corrected_key(room):
    answers = room.ask(list_answers=room.room).list_answers.answers
    mark = {**room.room, "answer_ids": [answers[3].answer_id]}
    room.do(mark_answers={**mark, "verdict": answer_pb2.VERDICT_CORRECT})
    room.do(put_set=room.revised(1, references=["1/3"]))
    assert score(room.results()[0]) == (3, 3, 0)
    room.do(mark_answers={**mark, "undo": True})
    room.wait(TEXTS_MS)
    assert score(room.results()[0]) == (2, 3, 1)


@pytest.mark.parametrize(("level", "deleted"), [(32, WRONG), (FEATURE_LEVEL, UNMARKED)])
def test_a_wrong_try_hides_no_earlier_one_without_a_mark(level, deleted):
    room = OwnClass(level=level, questions=(TEXT,))
    room.hand_in("It is light")
    room.wait(DAY_MS)
    room.hand_in("It is cold")
    last = room.ask(list_answers=room.room).list_answers.answers[1].answer_id
    room.do(mark_answers={**room.room, "answer_ids": [last], "verdict": "VERDICT_WRONG"})
    seen = []
    for length_ms in (0, TEXTS_MS - DAY_MS, DAY_MS):
        room.wait(length_ms)
        [result] = room.results()
        seen.append((len(room.texts()), result.questions[0].outcome, result.score.never_marked))
    assert seen == [(2, UNMARKED, 0), (1, UNMARKED, 1), (0, deleted, deleted == UNMARKED)]


def test_an_earlier_try_that_the_teacher_marks_right_counts(room):
    room.hand_in("It is light", 2)
    first = room.ask(list_answers=room.room).list_answers.answers[3].answer_id
    room.do(mark_answers={**room.room, "answer_ids": [first], "verdict": "VERDICT_CORRECT"})
    room.wait(TEXTS_MS)
    assert tallies(room.results()[0])[2] == (2, RIGHT)


def test_the_results_of_a_set_expire_together_after_its_last_hand_in(room):
    start_ms = room.now_ms
    room.wait(50 * DAY_MS)
    room.hand_in("1/2", 1, "Ben")
    found = room.stored_set()
    assert found.answers_expire_ms == start_ms + 50 * DAY_MS + TEXTS_MS
    assert found.results_expire_ms == start_ms + 50 * DAY_MS + RESULTS_MS
    room.wait(RESULTS_MS - 1)
    assert len(room.results()) == 2
    room.wait(1)
    found = room.stored_set()
    assert (room.results(), found.results_expired, found.state) == ([], True, CLOSED)
    assert (found.answers_expire_ms, found.results_expire_ms) == (0, 0)
    room.do(put_set=room.revised(state=OPEN))
    room.hand_in("1/2", 1, "Cem")
    assert score(room.results()[0]) == (1, 3, 0)


def test_results_last_as_long_as_the_texts_where_no_lessons_are_kept():
    room = OwnClass(("lesson.retention", "0ms"))
    room.hand_in("0.75")
    room.wait(DAY_MS)
    room.hand_in("0.75", name="Ben")
    room.wait(TEXTS_MS - 1)
    assert (len(room.texts()), len(room.results())) == (1, 2)
    room.wait(1)
    assert room.results() == []


def test_a_skip_on_probation_erases_no_result(room):
    room.wait(RESULTS_MS - 85 * DAY_MS)
    room.do(catch_up={"to_ms": room.now_ms + 100 * DAY_MS, "clocks": 3, "agreed": True})
    room.wait(100 * DAY_MS)
    assert len(room.results()) == 1
    with room.caller("pat"):
        room.do(confirm_skips={})
    room.wait(0)
    assert room.results() == []


def test_an_upgrade_keeps_the_retention_and_has_results_of_the_answers_that_exist():
    room = OwnClass(level=RESULTS_LEVEL - 1)
    room.hand_in("0.75")
    room.wait(6 * DAY_MS)
    room.hand_in("0.75", name="Ben")
    second = room.do(put_set=room.new_set([NUMBER])).question_set
    room.hand_in("0.75", question_id=second.question_ids[0])
    room.wait(DAY_MS)
    room.do(raise_feature_level={"level": RESULTS_LEVEL})
    room.wait(6 * DAY_MS)
    assert room.texts() == []
    incomplete, whole = room.results()
    assert (tallies(incomplete), incomplete.HasField("score")) == ([(1, RIGHT)], False)
    assert score(whole) == (1, 1, 0)


def test_results_stay_with_their_questions(room):
    room.wait(TEXTS_MS)
    assert room.refuse(put_set=room.revised(text="Other?")).reason == "QUESTION_HAS_ANSWERS"
    body = room.revised()
    body["questions"] = [body["questions"][at] for at in (3, 2, 0)]
    room.do(put_set=body)
    [result] = room.results()
    assert (tallies(result), score(result)) == (
        [(1, RECEIVED), (1, UNMARKED), (2, RIGHT)],
        (1, 2, 1),
    )


@pytest.mark.parametrize("level", [NEW_START_LEVEL, NEW_START_LEVEL - 1])
def test_a_new_start_that_removes_a_result_updates_the_set_but_not_its_version(level):
    room = OwnClass(level=level)
    room.hand_in("0.75")
    room.wait(TEXTS_MS)
    before = room.stored_set()
    room.do(remove_answers=room.set_ids | room.student("Ana"))
    after = room.stored_set()
    assert (after.update_ms > before.update_ms) == (level == NEW_START_LEVEL)
    assert after.version == before.version


DELETIONS = {
    "start again": lambda at: at.do(remove_answers=at.set_ids | at.student("Ana")),
    "student": lambda at: at.do(delete_student_data={"student_id": at.ids["Ana"]}),
    "set": lambda at: at.do(delete_set=at.set_ids),
    "class": lambda at: at.do(delete_classroom=at.room),
}


@pytest.mark.parametrize("kind", DELETIONS)
def test_a_deletion_takes_the_results_along(room, kind):
    room.wait(TEXTS_MS)
    with room.caller("pat"):
        DELETIONS[kind](room)
        assert room.results() == []
    [part] = [each for each in room.machine.parts if each.name == "results"]
    assert list(part.freeze()) == []
    part.thaw()
    assert size_bytes(room.machine) == size_bytes(restored(room.snapshot()))


def test_another_teacher_reads_no_result(room):
    with room.caller("lee"):
        assert room.query(list_results=room.room).refusal.reason == "NOT_FOUND"


def test_pages_lose_and_repeat_no_result(room):
    second = room.do(put_set=room.new_set([NUMBER])).question_set
    for name in room.ids:
        room.hand_in("1", name=name, question_id=second.question_ids[0])
    found, token = [], ""
    while token or not found:
        page = room.ask(
            list_results={**room.room, "page_size": 1, "page_token": token}
        ).list_results
        found, token = [*found, *page.results], page.next_page_token
    assert (len(found), found) == (4, room.results())
    assert room.results(student_id=room.ids["Ben"], only_scores=True)[0].questions == []


@pytest.mark.slow
def test_full_memory_costs_old_texts_of_closed_sets_first_and_never_todays():
    room = OwnClass(("answer.max_mib", "1"), ("answer.max_attempts", "100"), questions=[NUMBER])
    closed = room.do(put_set=room.new_set([NUMBER])).question_set
    today = room.do(put_set=room.new_set([NUMBER] * 4)).question_set

    def write(text, question_id, count):
        names = list(room.ids) * count
        return [room.hand_in(text, name=name, question_id=question_id) for name in names]

    write("1", room.set.question_ids[0], 50)
    write("2", closed.question_ids[0], 50)
    found = room.ask(get_set={**room.room, "set_id": closed.set_id}).get_set
    named = {"set_id": closed.set_id, "version": closed.version}
    room.do(put_set=room.new_set(found.questions, state=CLOSED, **named))
    room.wait(2 * DAY_MS)
    before = room.results()
    outcomes = write("3", today.question_ids[0], 100) + write("3", today.question_ids[1], 100)
    assert (room.texts().count("1"), 0 < room.texts().count("2") < 150) == (150, True)
    outcomes += write("3", today.question_ids[2], 60)
    assert (0 < room.texts().count("1") < 150, room.texts().count("2")) == (True, 0)
    assert all(isinstance(each, int) for each in outcomes)
    assert write("3", today.question_ids[3], 30)[-1] == "TOO_MANY_ANSWERS"
    assert (set(room.texts()), room.results()[:6]) == ({"3"}, before)
    assert size_bytes(room.machine) <= 1 << 20


def test_imported_results_expire_when_they_would_have_and_replace_none(room):
    tries = [{"question_id": room.set.question_ids[1], "tries": 1, "outcome": RIGHT}]
    results = [{"student_id": room.ids[name], "questions": tries} for name in ("Ana", "Ben")]
    other = room.do(put_set=room.new_set([CHOICE], state=CLOSED)).question_set
    with room.caller("pat"):
        room.do(confirm_skips={})  # the results are older than the outage, which is on probation
        assert room.do(import_results={**room.set_ids, "results": results}).changed_count == 1
        body = {**room.room, "set_id": other.set_id, "results": results}
        assert room.refuse(import_results=body).field == "results"
        tries[0]["question_id"] = other.question_ids[0]
        source = {"open_ms": 7, "results_expire_ms": room.now_ms + DAY_MS}
        room.do(import_results={**body, "source": source})
    assert sorted(map(score, room.results())) == [(1, 1, 0), (1, 1, 0), (1, 3, 0), (1, 3, 1)]
    assert room.ask(list_sets=room.room).list_sets.sets[1].open_ms == 7
    room.wait(DAY_MS)
    assert room.results(set_id=other.set_id) == []


# --- what a student reads


def closed_set(room, key="", name="Ana"):
    return room.work(name, key, set_id=room.set.set_id).sets[0]


def test_a_student_reads_her_score_and_the_right_answers_only_once_allowed_and_closed(room):
    def right_answers():
        return [list(each.right_answers) for each in closed_set(room).questions]

    room.assign(shows_right_answers=True)
    room.lead(reveal_question_id=room.set.question_ids[1])
    assert (right_answers(), closed_set(room).HasField("score")) == ([[]] * 4, False)
    room.do(put_set=room.revised(state=CLOSED))
    assert right_answers() == [["0.75"], ["1/2"], ["less dense"], []]
    assert score(closed_set(room)) == score(room.work(with_closed=True).closed_sets[0]) == (1, 3, 1)
    room.assign(shows_right_answers=False)
    assert right_answers() == [[], ["1/2"], [], []]
    assert room.work("Ben", set_id=room.set.set_id).sets == []


def test_a_device_sees_the_results_of_only_its_own_deleted_answers():
    room = OwnClass()
    room.join("own")
    room.hand_in("0.75")
    room.do(put_set=room.revised(state=CLOSED))
    assert closed_set(room).answers_expire_ms == room.now_ms + TEXTS_MS
    room.wait(TEXTS_MS)
    room.join("other")
    hidden = closed_set(room, "other")
    assert (hidden.questions[0].earlier_answers, hidden.HasField("score")) == (1, False)
    assert (hidden.questions[0].HasField("deleted"), room.member().waits) == (False, True)
    room.leave("other")
    room.join("again", earlier="own", own=True)
    shown = closed_set(room, "again")
    assert (shown.questions[0].deleted.outcome, score(shown)) == (RIGHT, (1, 3, 0))
    assert (shown.answers_expire_ms, shown.result_expires_ms) == (0, room.now_ms + 330 * DAY_MS)


def test_a_mark_that_is_taken_back_is_news(room):
    wrong = room.ask(list_answers=room.room).list_answers.answers[2].answer_id
    mark = {**room.room, "answer_ids": [wrong]}
    room.do(mark_answers={**mark, "verdict": answer_pb2.VERDICT_CORRECT})
    room.wait(HOUR_MS)
    room.do(mark_answers={**mark, "undo": True})
    [answer] = room.work().sets[0].questions[1].answers
    assert (answer.marked_again, answer.mark.mark_ms) == (True, room.now_ms)


# --- against a model


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(3), 1))
def test_results_equal_those_of_a_cluster_that_keeps_all_texts(seed):
    """Both get the same commands. Only marks need a text, so they come with the hand-in."""
    rooms = [
        OwnClass(("answer.retention", kept), questions=[NUMBER, CHOICE, TEXT, FREE, NUMBER])
        for kept in ("3d", "365d")
    ]
    draw, with_deleted = random.Random(seed), 0
    for step in range(120):
        choice, name, place = draw.random(), draw.choice(["Ana", "Ben", "Cem"]), draw.randrange(5)
        text = draw.choice(["1/2", "1/3"] if place == 1 else ["0.75", "1", "2", "3"])
        verdict, state = draw.randrange(3), draw.choice([OPEN, OPEN, CLOSED])
        seen = []
        for room in rooms:
            if choice < 0.6:
                seen.append(left := room.hand_in(text, place, name))
                if isinstance(left, int) and verdict and place != 3:
                    newest = room.ask(list_answers=room.room).list_answers.answers[-1].answer_id
                    room.do(mark_answers={**room.room, "answer_ids": [newest], "verdict": verdict})
            elif choice < 0.8:
                room.wait(DAY_MS)
            elif choice < 0.86:
                room.do(remove_answers=room.set_ids | room.student(name))
            elif choice < 0.93:
                room.assign(reopen_student_id=room.ids[name])
            else:
                room.do(put_set=room.revised(state=state))
        assert seen[:1] == seen[1:], step
        first, second = [[(tallies(at), score(at)) for at in each.results()] for each in rooms]
        assert first == second, step
        with_deleted += rooms[0].texts() != rooms[1].texts()
    short = rooms[0]
    assert with_deleted > 20
    assert size_bytes(short.machine) == size_bytes(restored(short.snapshot()))
    check_restored(short.entries, len(short.entries) // 2)
    assert check_frozen(short.entries, 10, lambda: draw.randrange(4))

"""At answer.max_mib only marked answers make room, and no result changes by that."""

import random

import pytest
from gaia.answer.v1 import answer_pb2

from gaia_grpc.state.answers.expiry import SPARED_MS, Expiry
from gaia_grpc.state.answers.table import AnswerTable
from gaia_grpc.state.base.commands import FEATURE_LEVEL, RESULTS_LEVEL
from tests.state.answers.quiz import Quiz
from tests.state.answers.sets import CLOSED, FREE, NUMBER, OPEN, TEXT, OwnClass
from tests.state.snapshots import restored
from tests.support.quick_run import few

MARKED = answer_pb2.ANSWER_STATE_MARKED
WRONG = answer_pb2.VERDICT_WRONG


@pytest.fixture
def bound(monkeypatch):
    """Sets the bound to a size in bytes, since 1 MiB takes 800 answers."""
    return lambda size_bytes: monkeypatch.setattr(Expiry, "max_bytes", size_bytes)


def table(room):
    return next(each for each in room.machine._tables if isinstance(each, AnswerTable))


def stored(room):
    asked = {**room.room, "page_size": 1_000}
    return {each.answer_id: each for each in room.ask(list_answers=asked).list_answers.answers}


def unevictable_bytes(room):
    return room.ask(count_records={}).count_records.unevictable_answer_bytes


def set_state(room, set_id, state):
    found = room.ask(get_set={**room.room, "set_id": set_id}).get_set
    named = {"set_id": set_id, "version": found.set.version}
    room.do(put_set=room.new_set(found.questions, state=state, **named))


@pytest.mark.parametrize("level", [32, FEATURE_LEVEL])
def test_unmarked_homework_stays_and_new_answers_are_refused_until_it_is_marked(bound, level):
    room = OwnClass(questions=[TEXT, FREE], level=level)
    today = room.do(put_set=room.new_set([NUMBER])).question_set.question_ids[0]
    room.hand_in("It is cold")
    room.hand_in("Nothing", 1)
    set_state(room, room.set.set_id, CLOSED)
    bound(table(room).store.size_bytes)
    if level == 32:
        assert room.hand_in("1", question_id=today) == 4
        assert "It is cold" not in room.texts()
        return
    body = {**room.student("Ben"), "app_name": "gaia", "question_id": today, "text": "1"}
    with room.caller("door"):
        refusal = room.refuse(submit_answer=body)
    assert (refusal.reason, "mark the answers" in refusal.message) == ("TOO_MANY_ANSWERS", True)
    assert unevictable_bytes(room) == table(room).store.size_bytes
    room.do(mark_answers={**room.room, "answer_ids": [min(stored(room))], "verdict": WRONG})
    assert room.hand_in("1", question_id=today) == 4
    assert sorted(room.texts()) == ["1", "Nothing"]


def test_a_device_sees_no_result_of_an_earlier_answer_that_was_evicted_later(bound):
    room = OwnClass(questions=[TEXT, NUMBER])
    other = room.do(put_set=room.new_set([NUMBER])).question_set.question_ids[0]
    room.join("first")
    room.hand_in("It is cold")
    room.leave("first")
    room.join("second")
    room.hand_in("1", 1)
    results, expiry = table(room).results, table(room).expiry
    early, late = table(room).store.answers
    set_state(room, room.set.set_id, CLOSED)
    bound(0)
    expiry.make_room()
    assert results.first_number(room.set.set_id, room.ids["Ana"]) == late
    room.do(mark_answers={**room.room, "answer_ids": [*stored(room)], "verdict": WRONG})
    assert room.hand_in("1", name="Ben", question_id=other) == 4
    bound(1 << 20)
    set_state(room, room.set.set_id, OPEN)
    seen = next(
        at for at in room.work(key="second").sets if at.set_id == room.set.set_id
    ).questions[0]
    assert (seen.deleted.tries, seen.earlier_answers) == (0, 1)
    assert list(table(room).store.in_sets(**room.student("Ana")).numbers) == [early]
    room.snapshot()


def test_a_device_sees_no_result_that_begins_with_an_answer_of_another_device(bound):
    room = OwnClass(questions=[NUMBER, NUMBER])
    room.join("first")
    room.hand_in("1")
    room.leave("first")
    room.join("second")
    room.hand_in("2", 1)
    set_state(room, room.set.set_id, CLOSED)
    bound(0)
    table(room).expiry.make_room()
    bound(1 << 20)
    set_state(room, room.set.set_id, OPEN)
    seen = room.work(key="second").sets[0].questions[0]
    assert (room.texts(), seen.deleted.tries, seen.earlier_answers) == ([], 0, 1)


@pytest.mark.parametrize(("level", "state"), [(RESULTS_LEVEL - 1, CLOSED), (32, OPEN)])
def test_older_levels_refuse_in_their_own_words(bound, level, state):
    room = OwnClass(level=level)
    room.hand_in("1")
    set_state(room, room.set.set_id, state)
    bound(0)
    refusal = room.refuse(put_set=room.new_set([NUMBER]))
    assert refusal.message == "questions and answers may take 0 MiB (answer.max_mib)"


def test_a_marked_try_can_make_room_once_the_unmarked_one_before_it_has_expired():
    room = OwnClass(("answer.retention", "2d"), questions=[TEXT])
    room.hand_in("It is cold")
    room.wait(86_400_000)
    room.hand_in("It is light")
    room.do(mark_answers={**room.room, "answer_ids": [max(stored(room))], "verdict": WRONG})
    assert unevictable_bytes(room) == table(room).store.size_bytes
    room.wait(86_400_000)
    [kept] = table(room).store.answers.values()
    for _ in range(2):
        assert unevictable_bytes(room) == table(room).store.size_bytes - kept.size_bytes
        room.machine = restored(room.snapshot())
    room.do(delete_classroom=room.room)
    assert unevictable_bytes(room) == 0


def test_a_marked_answer_outside_a_set_makes_no_room():
    quiz = Quiz()
    quiz.mark(WRONG, quiz.submit())
    assert unevictable_bytes(quiz) == table(quiz).store.size_bytes


def evictable_by_scan(room):
    """Returns the answers that may make room, in the order in which they go."""
    store, found, pinned = table(room).store, [], set()
    for answer in store.answers.values():
        tries = answer.question.number, answer.student_id
        if not answer.verdict:
            pinned.add(tries)
        if tries not in pinned:
            found.append(answer)
    return sorted(found, key=lambda each: store.set_of(each.question).state == OPEN)


def check_index(room):
    store, evictable = table(room).store, evictable_by_scan(room)
    assert unevictable_bytes(room) == store.size_bytes - sum(each.size_bytes for each in evictable)
    first = next(iter(evictable), None)
    if first and store.set_of(first.question).state == OPEN:
        first = first if first.submit_ms + SPARED_MS <= room.machine.elapsed_ms else None
    assert table(room).expiry.next_to_evict() is first


def act(room, source, sets):
    """Does one thing that a student or a teacher does."""
    choice, record, answers = source.random(), source.choice(sets[-3:]), stored(room)
    if choice < 0.55:
        text, name = source.choice(["0.75", "1", "2"]), source.choice([*room.ids])
        room.hand_in(text, name=name, question_id=source.choice(record.question_ids))
    elif choice < 0.85 and answers:
        mark = {"verdict": source.choice([WRONG, WRONG, answer_pb2.VERDICT_CORRECT])}
        mark |= {"undo": source.random() < 0.15, "hint": "x" * source.randrange(40)}
        for answer_id in source.sample([*answers], min(len(answers), 3)):
            room.apply_fields(mark_answers={**room.room, "answer_ids": [answer_id], **mark})
    elif choice < 0.9:
        set_state(room, record.set_id, source.choice([OPEN, CLOSED]))
    elif choice < 0.94:
        room.wait(SPARED_MS // 2)
    elif choice < 0.98:
        if made := room.apply_fields(
            put_set=room.new_set([NUMBER, TEXT, FREE])
        ).question_set.set_id:
            sets.append(room.ask(get_set={**room.room, "set_id": made}).get_set.set)
    else:
        room.machine = restored(room.snapshot())


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(30), 1))
def test_no_history_loses_an_unmarked_answer_or_changes_a_result(bound, monkeypatch, seed):
    source, room = random.Random(seed), OwnClass(questions=[NUMBER, TEXT, FREE], level=32)
    sets, evicted, make_room = [room.set], [], Expiry.make_room
    for _ in range(60):
        act(room, source, sets)
    room.do(raise_feature_level={"level": FEATURE_LEVEL})
    bound(table(room).store.size_bytes + 25_000)

    def outcomes():
        results = table(room).results
        return [
            results.tally(question, student).followed_by(question.by_student.get(student, ()))
            for question in table(room).store.questions.values()
            for student in room.ids.values()
        ]

    def checked(expiry):
        before, answers = outcomes(), dict(table(room).store.answers)
        make_room(expiry)
        evicted.extend(each for at, each in answers.items() if at not in table(room).store.answers)
        assert outcomes() == before

    with monkeypatch.context() as patch:
        patch.setattr(Expiry, "make_room", checked)
        for _ in range(250):
            act(room, source, sets)
            check_index(room)
    assert {each.mark().state for each in evicted} == {MARKED}
    room.do(delete_classroom=room.room)
    assert unevictable_bytes(room) == table(room).store.size_bytes == 0

"""A lesson that begins right after the teacher has ended another one."""

from random import Random

import pytest
from gaia.alert.v1.alert_pb2 import SEVERITY_MEDIUM
from gaia.lesson.v1.lesson_pb2 import LESSON_STATE_ENDED_BY_TEACHER, LESSON_STATE_RUNNING

from gaia_grpc.state.base.commands import FEATURE_LEVEL, NEXT_LESSON_LEVEL
from tests.state.answers.sets import CODE, DRAFT, NUMBER, OPEN, TEXT, OwnClass
from tests.state.snapshot_checks import check_frozen
from tests.support.quick_run import few

NAMES = ("Ana", "Ben", "Cem")
BEGINNINGS = {
    "code": lambda room: room.do(open_join={**room.room, "code": CODE}),
    "set": lambda room: room.do(put_set=room.new_set([NUMBER])),
}
NO_BEGINNINGS = {
    "nothing": lambda room: None,
    "draft": lambda room: room.do(put_set=room.new_set([NUMBER], state=DRAFT)),
    "correction": lambda room: room.do(put_set=room.revised(state=OPEN, hint="look again")),
    "homework": lambda room: room.assign(due_ms=room.now_ms + 86_400_000),
}


def lessons(room):
    """Returns lessons and lone work, the oldest first."""
    return room.ask(list_lessons={**room.room, "with_lone_work": True}).list_lessons.lessons[::-1]


def listed(room):
    alerts = room.ask(list_alerts={}).list_alerts.alerts
    ids = {
        at.student_id for at in alerts if not at.resolved_at_ms and at.severity >= SEVERITY_MEDIUM
    }
    return {name for name in NAMES if room.ids[name] in ids}


def fail(room, names, place, gap_ms, times=5):
    for _ in range(times):
        room.wait(gap_ms)
        for name in names:
            room.hand_in("9", place, name)


def first_lesson(**founding):
    room = OwnClass(("lesson.silence", "20m"), questions=[NUMBER] * 3, **founding)
    for name in NAMES:
        room.hand_in("0.75", 0, name)
    return room


@pytest.mark.parametrize("seed", few(range(400), 15))
def test_whatever_came_before_the_end_those_who_fail_after_it_are_listed(seed):
    random, room = Random(seed), first_lesson()
    gaps_ms = (1_000, 5_000, 20_000, 45_000, 100_000)
    before = random.sample(NAMES, random.randint(0, 3))
    fail(room, before, 1, random.choice(gaps_ms), random.randint(1, 5))
    room.wait(random.choice(gaps_ms))
    assert room.do(end_lesson=room.room).lesson_end.ended
    [ended] = lessons(room)
    room.wait(random.choice((1, *gaps_ms)))
    assert listed(room) == set()

    action = random.choice([*BEGINNINGS, *NO_BEGINNINGS])
    (BEGINNINGS | NO_BEGINNINGS)[action](room)
    room.snapshot()
    failing = random.sample(NAMES, random.randint(1, 3))
    gap_ms = random.choice(gaps_ms)
    times = random.randint(3, 5) if gap_ms > 30_000 else 5  # a slow run lists a student sooner
    fail(room, failing, 2, gap_ms, times)
    assert listed(room) == {*failing}

    old, *new = lessons(room)
    assert [each.alerts for each in old.students] == [each.alerts for each in ended.students]
    wrong = sum(each.totals.wrong for each in (old, *new))
    assert wrong == ended.totals.wrong + times * len(failing)
    if action in BEGINNINGS:
        assert old == ended
        [new] = new
        is_lone = len(failing) == 1 and action != "code"
        assert (new.state, new.lone_work) == (LESSON_STATE_RUNNING, is_lone)
        assert sum(bool(each.alerts) for each in new.students) == len(failing)
    room.snapshot()


@pytest.mark.parametrize("level", [NEXT_LESSON_LEVEL - 1, FEATURE_LEVEL])
def test_a_slow_run_of_wrong_answers_has_no_quiet_time_in_the_next_lesson(level):
    room = first_lesson(level=level)
    fail(room, ["Ana"], 1, 100_000, times=3)
    assert listed(room) == {"Ana"}
    room.do(end_lesson=room.room)
    fail(room, ["Ana"], 2, 70_000, times=2)
    assert listed(room) == set()
    fail(room, ["Ana"], 2, 70_000, times=1)
    assert listed(room) == ({"Ana"} if level >= NEXT_LESSON_LEVEL else set())


def test_a_student_who_missed_the_ended_lesson_keeps_her_one_alert():
    room = OwnClass(("lesson.silence", "1m"), questions=[NUMBER, NUMBER, TEXT])
    fail(room, ["Ana"], 0, 1_000, times=3)
    room.wait(70_000)
    fail(room, ["Ben", "Cem"], 0, 1_000, times=1)
    assert room.do(end_lesson=room.room).lesson_end.ended
    room.hand_in("It is cold", 2)
    fail(room, ["Ana"], 1, 1_000, times=3)
    assert [each.pattern for each in room.alerts()].count("wrong_answers") == 1


@pytest.mark.parametrize("first", BEGINNINGS)
def test_the_next_lesson_begins_with_the_first_of_a_code_and_a_set(first):
    room = first_lesson()
    room.do(end_lesson=room.room)
    [ended], begin_at = lessons(room), len(room.entries)
    room.advance(1_000)
    BEGINNINGS[first](room)
    room.advance(2_000)
    [second] = BEGINNINGS.keys() - {first}
    BEGINNINGS[second](room)
    with room.caller("pat"):
        room.errors(1, student=room.ids["Ana"], **room.room)
    old, new = lessons(room)
    assert (old, new.totals.wrong) == (ended, 1)
    check_frozen(room.entries, begin_at, lambda: 0)


@pytest.mark.parametrize("action", NO_BEGINNINGS)
def test_without_a_new_beginning_the_last_answers_count_for_the_ended_lesson(action):
    room = first_lesson()
    room.do(end_lesson=room.room)
    NO_BEGINNINGS[action](room)
    fail(room, NAMES, 1, 1_000, times=1)
    [lesson] = lessons(room)
    assert (lesson.state, lesson.totals.wrong) == (LESSON_STATE_ENDED_BY_TEACHER, 3)


@pytest.mark.parametrize("action", BEGINNINGS)
def test_a_code_or_a_set_does_not_divide_a_running_lesson(action):
    room = first_lesson()
    BEGINNINGS[action](room)
    fail(room, NAMES, 1, 1_000, times=1)
    assert len(lessons(room)) == 1


def test_the_level_before_adds_all_to_the_ended_lesson():
    room = first_lesson(level=NEXT_LESSON_LEVEL - 1)
    room.do(end_lesson=room.room)
    BEGINNINGS["code"](room)
    fail(room, NAMES, 1, 1_000)
    assert (len(lessons(room)), listed(room)) == (1, set())

"""Work under a teacher's code is a lesson, however few students there are."""

from random import Random

import pytest

from gaia_grpc.state.base.commands import SMALL_LESSONS_LEVEL
from tests.state.answers.sets import NUMBER, OwnClass
from tests.state.lessons.test_back_to_back import lessons
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.support.quick_run import few

MINUTE_MS = 60_000
NAMES = ["Ana", "Ben", "Cem", "Dua", "Eva", "Fin"]


def class_of_six(**founding):
    room = OwnClass(("answer.max_attempts", "100"), questions=[NUMBER], **founding)
    room.do(put_own_class={**room.room, "name": "5b", "add_names": NAMES[3:]})
    room.ids = {each.name[:3]: each.student_id for each in room.members()}
    return room


def join(room, names, **options):
    for name in names:
        assert not room.join(f"{name}-{len(room.entries)}", name, **options)


def work(room, names):
    for name in names:
        assert isinstance(room.hand_in("9", name=name), int)


def records(room):
    return [("lone" if at.lone_work else "lesson", at.totals.students) for at in lessons(room)]


@pytest.mark.parametrize("talk_minutes", [0, 40])
@pytest.mark.parametrize("level", [SMALL_LESSONS_LEVEL - 1, SMALL_LESSONS_LEVEL])
def test_the_first_work_begins_it_also_after_the_code_has_run_out(level, talk_minutes):
    room = class_of_six(level=level)
    join(room, NAMES)
    room.wait(talk_minutes * MINUTE_MS)
    work(room, ["Ana"])
    assert records(room) == [("lesson" if level == SMALL_LESSONS_LEVEL else "lone", 1)]


@pytest.mark.parametrize(("size", "then"), [(2, "lesson"), (6, "lone")])
def test_after_a_silence_a_pair_goes_on_but_one_of_a_class_replaces_no_summary(size, then):
    room = class_of_six()
    join(room, NAMES[:size])
    work(room, NAMES[:size])
    room.wait(11 * MINUTE_MS)
    work(room, ["Ana"])
    assert records(room) == [("lesson", size), (then, 1)]


@pytest.mark.parametrize("later", ["after the end", "in the evening"])
def test_an_own_device_begins_no_lesson_later(later):
    room = class_of_six()
    join(room, ["Ana"], own=True)
    if later == "after the end":
        work(room, ["Ana"])
        room.wait(1)
        room.do(end_lesson=room.room)
    room.wait((3 if later == "after the end" else 300) * MINUTE_MS)
    work(room, ["Ana"])
    assert records(room)[-1] == ("lone", 1)


@pytest.mark.parametrize("is_ended", [False, True])
@pytest.mark.parametrize(("minutes", "then"), [(40, "lesson"), (90, "lone")])
def test_a_code_for_a_week_at_the_bell_makes_no_lesson_of_the_afternoon(is_ended, minutes, then):
    room = class_of_six()
    join(room, NAMES[1:])
    work(room, NAMES[1:])
    room.wait(MINUTE_MS)
    if is_ended:
        room.do(end_lesson=room.room)
    join(room, ["Ana"], own=True)
    room.wait(minutes * MINUTE_MS)
    work(room, ["Ana"])
    assert records(room) == [("lesson", 5), (then, 1)]


@pytest.mark.parametrize("seed", few(range(200), 10))
def test_each_code_and_end_leave_one_lesson_with_exactly_its_work(seed):
    draw, room, expected = Random(seed), class_of_six(), []
    for _ in range(4):
        join(room, present := draw.sample(NAMES, draw.randint(1, 6)))
        room.wait(draw.choice([1, MINUTE_MS, 30 * MINUTE_MS]))
        writers = draw.choices(present, k=draw.randint(1, 5))
        for name in writers:
            work(room, [name])
            room.wait(draw.choice([1, MINUTE_MS, 9 * MINUTE_MS]))
        assert room.do(end_lesson=room.room).lesson_end.ended
        expected.append((False, len({*writers}), len(writers)))
        room.wait(draw.choice([1, MINUTE_MS, 60 * MINUTE_MS]))
    assert [(at.lone_work, at.totals.students, at.totals.wrong) for at in lessons(room)] == expected
    assert check_frozen(room.entries, 20, lambda: draw.randrange(12))
    check_restored(room.entries, len(room.entries) // 2)

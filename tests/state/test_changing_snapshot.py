"""One random log changes many tables while snapshots are written; each equals one taken at rest."""

import random

import pytest

from gaia_grpc.state.windows.series import Series
from tests.state.answers.quiz import ROOM
from tests.state.answers.test_simulated import STUDENTS, RandomLesson
from tests.state.metrics.scenario import MORE_KINDS, _live
from tests.state.snapshot_checks import _step, rest_of, whole
from tests.support.quick_run import few

pytestmark = [pytest.mark.slow, pytest.mark.uncounted]


def publish(lesson: RandomLesson, draw: random.Random) -> None:
    oldest_ms = draw.choice([1, 1, 20_000, 700_000])
    kinds = [*draw.sample(MORE_KINDS, 3), *["keypress"] * 40]
    samples = [
        (kind, draw.choice([1, 1, 0.5, 40]), lesson.now_ms - draw.randrange(oldest_ms))
        for kind in kinds
    ]
    lesson.omit(
        *[("scroll", 3, lesson.now_ms)] * draw.randrange(2),
        samples=samples,
        student=draw.choice(STUDENTS),
        classroom_id=draw.choices([ROOM, "room-2"], [20, 1])[0],
        timeline_id=draw.choices(["", "t"], [9, 1])[0],
    )


def coordinate(lesson: RandomLesson, draw: random.Random) -> None:
    name, body = _step(lesson, draw)
    if name in ("advance", "noop", "deregister_session", "update_settings"):
        name, body = "acquire_lock", {"name": draw.choice("ab"), "holder": draw.choice("xy")}
    lesson.apply_fields(**{name: body}, request_id=f"r{len(lesson.entries)}")


def differing_snapshots(seed: int):
    """Yields the index of each snapshot that a later change has reached."""
    lesson = RandomLesson(seed)
    draw = lesson.draw
    changes = [publish, coordinate, _live, *[lambda *_: lesson.step()] * 3]
    for _ in range(150):
        at_rest, encoder, taken = whole(lesson.machine), lesson.machine.begin_snapshot(), b""
        for _ in range(draw.randint(1, 7)):
            draw.choice(changes)(lesson, draw)
            if draw.random() < 0.3:
                taken += encoder.take(draw.randint(1, 40))
        if taken + rest_of(encoder) != at_rest:
            yield encoder.index


@pytest.mark.parametrize("seed", few(range(30), 1))
def test_no_change_reaches_a_snapshot_that_has_begun(seed):
    assert list(differing_snapshots(seed)) == []


@pytest.mark.parametrize("name", ["_insert", "remove_one", "cut"])
def test_the_log_shows_each_change_of_columns_that_a_snapshot_shares(monkeypatch, name):
    change = getattr(Series, name)

    def careless(*args):
        with monkeypatch.context() as patch:
            patch.setattr(Series, "_own", lambda _: None)
            return change(*args)

    monkeypatch.setattr(Series, name, careless)
    assert any(differing_snapshots(0))

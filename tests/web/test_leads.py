"""The teacher's pages show a pause or a pace for as long as the students' devices have it."""

from types import SimpleNamespace

import pytest

from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.projector import ProjectorFeed, Screen
from gaia_grpc.web.topics.sets import SetFeed, Students
from tests.state.answers.test_at_home import MINUTE_MS, Evening


@pytest.mark.parametrize("device", ["link", "sign-in", "STAY_WEEK", "STAY_LESSON"])
@pytest.mark.parametrize("kind", ["homework", "classwork"])
async def test_the_grid_and_the_projector_agree_with_the_device(kind, device):
    room = Evening(device, kind)
    led = room.lead(paused=True, paced_question_id=room.set.question_ids[0])
    clock = SimpleNamespace(now_ms=lambda: room.now_ms)
    grid = SetFeed(None, led.classroom_id, led.set_id, clock, Names())
    wall = ProjectorFeed(None, Screen(led.classroom_id, led.set_id, frozenset(), ""), clock, "")
    for feed in (grid, wall):
        feed._sets[led.set_id] = led

    for wait_ms in (15 * MINUTE_MS - 1, 1):
        room.wait(wait_ms)
        for feed in (grid, wall):
            await feed._take_students(Students(None, room.ask(get_join=room.room).get_join))
        [work] = room.work(key=room.devices["Ana"]).sets
        [in_grid], on_wall = grid.read(0)[0]["sets"], wall.read(0)[0]["set"]
        wanted = work.paused, work.paced_question_id
        assert (in_grid.get("paused", False), in_grid.get("pacedQuestionId", "")) == wanted
        assert (on_wall["paused"], on_wall["paced_question_id"]) == wanted
    assert bool(work.paced_question_id) == (device == "STAY_LESSON")

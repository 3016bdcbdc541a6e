"""A board subtracts a pause that it has not seen."""

import re

import pytest

pytest.importorskip("playwright.async_api")

from gaia.answer.v1.answer_pb2 import SET_STATE_OPEN, Place, PlaceReport
from playwright.async_api import expect

from tests.web.browser import visit
from tests.web.sets.ice import QUESTIONS

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

PASSED_MS = 6 * 60_000


async def let_time_pass(page, before_ms):
    """Reloads a page whose socket shows all times before `before_ms` as 6 minutes older."""

    def older(found):
        time_ms = int(found[0])
        return str(time_ms - PASSED_MS if time_ms < before_ms else time_ms)

    def route(socket):
        server = socket.connect_to_server()
        server.on_message(lambda text: socket.send(re.sub(r"\b\d{13}\b", older, text)))

    await page.route_web_socket(re.compile("."), route)
    await page.reload()


@pytest.mark.parametrize(
    ("name", "before", "seat"),
    [("long", 1, "question 1"), ("short", 0, "question 1, 6 min")],
    ids=["six minutes of pause", "six minutes before a short pause"],
)
async def test_a_pause_on_the_projector_counts_on_no_other_device(site, name, before, seat):
    sets, student = site.client.sets, f"{name}-1"
    await site.client.classrooms.put(name, teacher_ids=["kim"], student_ids=[student])
    made = await sets.put(name, "Ice", QUESTIONS, state=SET_STATE_OPEN)
    place = Place(
        classroom_id=name, student_id=student, question_id=made.question_ids[0], online=True
    )
    await sets.report_places(name, [PlaceReport(place=place)])
    async with visit(site.browser, site.link(f"/sets/{name}/{made.set_id}"), "kim") as laptop:
        await laptop.page.get_by_role("link", name="Projector").click()
        await laptop.page.locator(".wall").wait_for()
        for button in ("Pause", "Resume"):
            await laptop.page.get_by_role("button", name=button).click()
        await laptop.page.get_by_role("button", name="Pause").wait_for()
    times_ms = (await sets.get(name, made.set_id)).set.lead_times_ms
    assert not await sets.report_places(name, []), "the place has expired"
    async with visit(site.browser, site.link(f"/class/{name}"), "kim") as other:
        await let_time_pass(other.page, times_ms[before])
        await expect(other.page.locator(".seat small")).to_have_text(seat)

"""A week with two lessons, two overlapping homeworks, a shared tablet and an absent student.

The peer's clock begins in the past and ends today, so that no other clock needs moving.
"""

from contextlib import AsyncExitStack

import pytest

pytest.importorskip("playwright.async_api")

from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED
from playwright.async_api import expect

from gaia_grpc.testing import Cluster, WebProcess
from tests.support.patience import PATIENCE_S
from tests.web.browser import open_browser, visit
from tests.web.join.homework import RIGHT, WRONG, ClassWithLinks, answer, expect_question, scan
from tests.web.join.room import ON, pick
from tests.web.sets.test_lesson_pages import GO, press
from tests.web.sets.two_lessons.figures import shows
from tests.web.sets.weekly import DAY_S, SHIFTED
from tests.web.term.pages import download

pytestmark = [pytest.mark.e2e, pytest.mark.timeout(300)]

NAMES = ("Ana", "Ben", "Cem", "Dana")
MONDAY, TUESDAY, FRIDAY, SATURDAY = -5, -4, -1, 0
SETTINGS = ON | {"detector.min_activity": "1h"}
"""Otherwise the detector's estimates would begin on a slow machine, and not on a quick one."""


def clock_of(day):
    return {"PEER_WALL_SHIFT_S": str(day * DAY_S)}


class Week(ClassWithLinks):
    """Has the school's tablet, Cem's phone, and the computer of the sisters Ana and Dana."""

    async def open_devices(self, stack):
        start = f"{self.web.origin}/join"
        self.tablet, self.phone, self.home = [
            await stack.enter_async_context(self.device(start)) for _ in range(3)
        ]
        board = f"{self.web.origin}/class/{self.id}#{self.web.tokens.teacher}"
        self.teacher = (await stack.enter_async_context(visit(self.browser, board, "kim"))).page
        await expect(self.teacher.locator(".seat")).to_have_count(len(NAMES))

    async def move_to(self, cluster, day):
        for page in (self.tablet, self.phone, self.home):
            await page.goto("about:blank")
        await cluster.aio.terminate("n1")
        cluster.set_environment("n1", clock_of(day))
        await cluster.aio.restart("n1")

    async def show(self, name, title=None):
        parts = [name, self.id, *([self.sets[title].set_id] if title else [])]
        await self.teacher.evaluate(GO, "/".join(["", *parts]))
        return self.teacher

    async def end_lesson(self):
        page = await self.show("class")
        for button in ("End the lesson", "End it now"):
            await press(page, button)
        await expect(page.locator(".said")).to_contain_text(["The lesson is over"])


async def expect_last_lesson(page):
    """Work at home, if it counted as a lesson, would have Dana present and Ben absent."""
    await shows(page, ".summary .unvisited > p", ["Ana, Ben, Cem"])
    await shows(page, ".summary .absent > p", ["Dana"])


async def monday_in_class(week):
    """Dana is absent all week. Ben and Ana share the tablet, and Ana tries her card on it."""
    tablet, phone = week.tablet, week.phone
    await week.open_set("Quiz")
    code = await week.show_code()
    for page, name in ((tablet, "Ben"), (phone, "Cem")):
        await scan(page, code)
        await pick(page, name)
    await answer(tablet, "Quiz 1", WRONG)
    for button in ("Not Ben?", "Sign out"):
        await press(tablet, button)
    await pick(tablet, "Ana")
    await answer(tablet, "Quiz 1")
    await week.open_set("Sums", 2, due_in_days=3)
    await week.open_set("Shapes", 2, due_in_days=7)
    await expect(phone.locator("option")).to_have_count(3)
    await expect(phone.get_by_role("button", name="I need help")).to_be_visible()
    await answer(phone, "Quiz 1")
    await scan(tablet, week.links["Ana"])
    await expect_question(tablet, "Sums 1")
    await week.end_lesson()
    await expect_last_lesson(week.teacher)


async def tuesday_at_home(week):
    """Three students work in one evening, which in class would be a lesson."""
    home, phone = week.home, week.phone
    await scan(phone, week.links["Cem"])
    await answer(phone, "Sums 1")
    for name, second in (("Ana", RIGHT), ("Dana", WRONG)):
        await scan(home, week.links[name])
        await answer(home, "Sums 1")
        await press(home, "Next question")
        await answer(home, "Sums 2", second)
        await press(home, "Go to your homework: Shapes")
        await answer(home, "Shapes 1")
        await expect(home.get_by_role("button", name="I need help")).to_have_count(0)

    page = await week.show("sets", "Sums")
    await expect(page.locator(".state [role=status]")).to_contain_text("2 of 4 done")
    await shows(page, "td.score", ["2/2", "", "1/2", "1/2"])
    await expect(page.locator(".where")).to_have_count(0)
    await expect(page.get_by_role("button", name="Pause")).to_have_count(0)


async def friday_in_class(week):
    """Both devices have a link: the tablet has Ana's, and Cem's phone his own."""
    tablet, phone = week.tablet, week.phone
    await expect_last_lesson(await week.show("class"))  # Monday's
    await week.open_set("Review")
    code = await week.show_code()
    for page, name, text in ((tablet, "Ben", RIGHT), (phone, "Cem", WRONG)):
        await scan(page, code)
        await pick(page, name)
        await answer(page, "Review 1", text)
    await shows(phone, ".earlier .points", ["1/2"])
    await week.client.joining.free(week.id, everybody=True)
    await pick(tablet, "Ana")
    await answer(tablet, "Review 1")
    await shows(await week.show("sets", "Review"), "td.score", ["1/1", "1/1", "0/1", ""])
    await week.client.sets.set_state(week.id, week.sets["Review"].set_id, SET_STATE_CLOSED)
    await shows(tablet, ".score", ["1 of 1 right."])
    await week.end_lesson()
    await expect_last_lesson(week.teacher)


async def saturday_at_home(week):
    """Dana is still signed in, although the teacher has signed the room out."""
    home = week.home
    await home.goto(f"{week.web.origin}/join")
    await shows(home, "header > bdi", ["Dana"])
    await shows(home, ".earlier button", ["Sums 1/2"])
    await press(home, "Next question")
    await answer(home, "Shapes 2")
    await expect(home.get_by_role("button", name="Go on with: Quiz")).to_be_visible()
    page = await week.show("sets", "Shapes")
    await expect(page.locator(".state [role=status]")).to_contain_text("1 of 4 done")


async def check_lessons(week):
    await expect_last_lesson(await week.show("class"))
    page = await week.show("term")
    await shows(page, ".students tbody td:first-of-type", [2, 2, 2, 0])
    columns = ("name", "right", "wrong", "lone_work")
    assert [" ".join(row[each] for each in columns) for row in await download(page)] == [
        "Dana 1 0 yes",  # Saturday
        *("Ana 1 0 no", "Ben 1 0 no", "Cem 0 1 no"),
        *("Ana 3 0 yes", "Cem 1 0 yes", "Dana 2 1 yes"),
        *("Ana 1 0 no", "Ben 0 1 no", "Cem 1 0 no"),  # Monday
    ]


async def check_results(week):
    """The homework "Shapes" is still running, so the page's totals leave it out."""
    scores = {
        "Review": ["1/1", "1/1", "0/1", "not done"],
        "Shapes": ["1/2", "not done", "not done", "2/2"],
        "Sums": ["2/2", "not done", "1/2", "1/2"],
        "Quiz": ["1/1", "0/1", "1/1", "not done"],
    }
    page = await week.show("results")
    await shows(page, ".on-screen thead a", scores)
    by_student = zip(*scores.values(), strict=True)
    await shows(page, ".on-screen td a", [cell for row in by_student for cell in row])
    await shows(page, ".on-screen td.total", ["4/4", "1/2", "2/4", "1/2"])
    await shows(page, ".on-screen td.sets-done", ["3 of 3", "2 of 3", "3 of 3", "1 of 3"])
    rows = await download(page, "CSV")
    for title, cells in scores.items():
        [column] = [each for each in rows[0] if each.startswith(title)]
        assert [row[column] for row in rows] == [each.partition("/")[0] for each in cells]


@pytest.mark.long
async def test_each_page_agrees_with_what_the_students_did_in_a_week():
    clocks = {"program": SHIFTED, "environment_of": {"n1": clock_of(MONDAY)}}
    async with (
        open_browser() as browser,
        Cluster(1, settings=SETTINGS, **clocks) as cluster,
        cluster.client(timeout=PATIENCE_S) as client,
        AsyncExitStack() as stack,
    ):
        web = stack.enter_context(WebProcess(cluster.addresses))
        week = await Week(client, web, browser).create(NAMES, "kim")
        await week.open_devices(stack)
        await monday_in_class(week)
        await week.move_to(cluster, TUESDAY)
        await tuesday_at_home(week)
        await week.move_to(cluster, FRIDAY)
        await friday_in_class(week)
        await week.move_to(cluster, SATURDAY)
        await saturday_at_home(week)
        await check_lessons(week)
        await check_results(week)

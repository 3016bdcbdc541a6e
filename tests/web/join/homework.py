"""A class with personal links and several sets, and what a student does on her page."""

from contextlib import asynccontextmanager

from gaia.answer.v1.answer_pb2 import QUESTION_KIND_NUMBER, SET_STATE_OPEN, Question
from playwright.async_api import expect

from tests.web.browser import visit
from tests.web.join.test_page import REFUSALS
from tests.web.support import open_socket

DAY_MS = 86_400_000
RIGHT, WRONG = "7", "8"


class ClassWithLinks:
    """The questions of a set "Sums" are "Sums 1", "Sums 2" and so on."""

    def __init__(self, client, web, browser):
        self.client, self.web, self.browser = client, web, browser
        self.sets = {}

    async def create(self, names, teacher):
        self.id = await self.client.own_classes.create("7a", names, teacher_id=teacher)
        members = (await self.client.joining.get(self.id)).members
        self.ids = {each.name: each.student_id for each in members}
        async with open_socket(self.web) as socket:
            request = {"classroom_id": self.id, "address": self.web.origin}
            await socket.send(type="act", id="a", do="issue_links", **request)
            urls = {at["student_id"]: at["url"] for at in (await socket.receive("done"))["links"]}
        self.links = {name: urls[self.ids[name]] for name in names}
        return self

    async def open_set(self, title, size=1, due_in_days=0):
        sets = self.client.sets
        questions = [
            Question(kind=QUESTION_KIND_NUMBER, text=f"{title} {at + 1}", references=[RIGHT])
            for at in range(size)
        ]
        draft = self.sets[title] = await sets.put(self.id, title, questions)
        if due_in_days:
            await sets.assign(self.id, draft.set_id, due_ms=draft.update_ms + due_in_days * DAY_MS)
        else:
            await sets.set_state(self.id, draft.set_id, SET_STATE_OPEN)

    async def show_code(self, **options):
        """Returns the address of the code."""
        return f"{self.web.origin}/join#{(await self.client.joining.open(self.id, **options)).code}"

    @asynccontextmanager
    async def device(self, address, **options):
        size = {"width": 375, "height": 667}
        async with visit(self.browser, address, viewport=size, **options) as student:
            yield student.page
            student.errors[:] = [each for each in student.errors if not REFUSALS.search(each)]


async def expect_question(page, text):
    await expect(page.locator("#question")).to_have_text(text)


async def answer(page, question, text=RIGHT):
    """Answers the question that must be on the screen, and waits for its mark."""
    await expect_question(page, question)
    await page.get_by_role("textbox").fill(text)
    await page.locator("form .main").click()
    await page.locator(".card.right" if text == RIGHT else ".card.wrong").wait_for()


async def scan(page, address):
    """Loads the page anew, as a camera does."""
    await page.goto("about:blank")
    await page.goto(address)

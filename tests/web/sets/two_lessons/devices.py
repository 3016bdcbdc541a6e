"""A student's device: the page in Chromium, or a program that makes the page's calls."""

import asyncio
import itertools
import json
import re
import secrets

from playwright.async_api import expect

from tests.support.patience import PATIENCE_S
from tests.web.join.room import ANSWERS, join_in
from tests.web.lesson import until
from tests.web.sets.two_lessons.script import QUESTIONS, Try

MOVE_CLOCK = """globalThis.Date = class extends Date {
    constructor(...given) { super(...(given.length ? given : [Date.now()])); }
    static now() { return super.now() + %d; }
}"""
VERDICTS = {"right": "VERDICT_CORRECT", "wrong": "VERDICT_WRONG"}
TITLES = {"right": "Right", "wrong": "Not (yet|right)"}


async def press(page, name):
    await page.get_by_role("button", name=name, exact=True).click()


def card_of(one: Try) -> re.Pattern:
    """Returns what a student reads about a try."""
    text = re.escape(f"Your answer: {one.text}" + f"Hint: {one.words}" * bool(one.words))
    return re.compile(rf"^\s*{TITLES.get(one.mark, 'Handed in')}.*{text}")


class Chromium:
    """Its storage outlasts its page."""

    def __init__(self, school):
        self._school, self._context, self.page = school, None, None

    async def open(self, path, width=375):
        school = self._school
        self._context = self._context or await school.browser.new_context(
            viewport={"width": width, "height": 768}, timezone_id=school.zone
        )
        self.page = await self._context.new_page()
        self.page.set_default_timeout(PATIENCE_S * 1000)
        self.page.on("pageerror", lambda error: school.errors.append(error))
        await self.page.add_init_script(MOVE_CLOCK % school.ahead_ms)
        await self.page.goto(school.origin + path)

    async def switch_off(self):
        if self.page:
            await self.page.close()
        self.page = None

    async def join(self, code, name):
        if not self.page:
            await self.open("/join")
        await join_in(self.page, code, name)

    async def go(self, number):
        await self.page.locator("nav.steps button").nth(number - 1).click()
        await expect(self.page.locator("#question")).to_have_text(QUESTIONS[number].text)

    async def hand_in(self, one: Try, tries_left: int):
        page = self.page
        await self.go(one.number)
        left = "one try" if tries_left == 1 else f"{tries_left} tries"
        await expect(page.locator(".hand-in p")).to_contain_text(left)
        if QUESTIONS[one.number].choices:
            await page.get_by_label(one.text).check()
        else:
            await page.get_by_role("textbox").fill(one.text)
        await page.locator("form .main").click()
        await expect(page.locator(".outcome")).to_have_text(card_of(one))

    async def read_closed_set(self, last: list[Try], has_news: bool):
        entry, cards = self.page.locator(".earlier button"), self.page.locator(".closed .card")
        await expect(entry).to_have_text(re.compile(f"^Ice{' New' * has_news} +[0-3]/3$"))
        await entry.click()
        await expect(cards.filter(has_text="Your answer:")).to_have_text(list(map(card_of, last)))

    async def check_lacks(self, texts):
        """Looks at each question, and into the storage."""
        found = await self.page.evaluate("JSON.stringify([localStorage, sessionStorage])")
        for number in QUESTIONS:
            await self.go(number)
            found += await self.page.locator("body").aria_snapshot()
        assert [each for each in texts if each in found] == []


class Program:
    """Like the page, it always has a call that waits for work, and asks again after a failure."""

    def __init__(self, school):
        self._school, self._serial = school, itertools.count(1)
        self._pass, self._question_id, self._following, self._work = "", "", None, {}

    async def _post(self, path, headers=(), **request):
        headers = dict(headers) | ({"Authorization": f"Bearer {self._pass}"} if self._pass else {})
        responses = []

        async def is_answered():
            responses.append(await self._school.http.post(path, json=request, headers=headers))
            return responses[-1].status_code not in (429, 503, 504)

        await until(is_answered)
        last = responses[-1]
        assert last.is_success, (last.headers.get("gaia-reason"), last.text)
        return last.json()

    def _place(self):
        place = {"questionId": self._question_id, "writing": []}
        return place | {"tab": "only", "serial": next(self._serial)}

    async def _follow(self):
        while True:
            wait = {"knownVersion": self._work["version"], "wait": "25s"}
            place = {"Gaia-Place": json.dumps(self._place())}
            self._work = await self._post(f"{ANSWERS}GetWork", place, withClosed=True, **wait)

    async def switch_off(self):
        following, self._following = self._following, None
        while following and not following.done():
            following.cancel()
            await asyncio.wait([following], timeout=1)  # httpx may swallow a cancellation
        if following and not following.cancelled():
            assert "NAME_FREED" in repr(following.exception())

    async def join(self, code, name):
        earlier, self._pass = {"earlier": self._pass} if self._pass else {}, ""
        offer = await self._post("/join/names", code=code)
        [ticket] = [each["ticket"] for each in offer["names"] if each["name"] == name]
        taken = await self._post("/join/take", ticket=ticket, key=secrets.token_hex(16), **earlier)
        self._pass, self._question_id = taken["pass"], ""
        self._work = await self._post(f"{ANSWERS}GetWork", withClosed=True)
        self._following = asyncio.create_task(self._follow())

    async def go(self, number):
        self._question_id = self._school.set.question_ids[number - 1]
        await self._post("/join/place", **self._place())

    async def hand_in(self, one: Try, tries_left: int):
        async def is_offered():
            questions = [each["questions"][one.number - 1] for each in self._work.get("sets", ())]
            return [each.get("attemptsLeft") for each in questions] == [tries_left]

        await until(is_offered)
        await self.go(one.number)
        answer = {"questionId": self._question_id, "text": one.text}
        await self._post(f"{ANSWERS}SubmitAnswer", answerKey=secrets.token_hex(8), **answer)

    async def read_closed_set(self, last: list[Try], has_news: bool):
        [closed] = (await self._post(f"{ANSWERS}GetWork", withClosed=True))["closedSets"]
        assert ("markedMs" in closed) == has_news
        [found] = (await self._post(f"{ANSWERS}GetWork", setId=closed["setId"]))["sets"]
        answers = [each["answers"][-1] for each in found["questions"] if "answers" in each]
        assert [
            (e["text"], e["mark"].get("verdict"), e["mark"].get("hint", "")) for e in answers
        ] == [(each.text, VERDICTS.get(each.mark), each.words) for each in last]

"""A class with a set of questions, and what its students' devices do."""

import asyncio
import secrets
from contextlib import aclosing, suppress
from dataclasses import dataclass

from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import NumberRule, Question

from tests.support.patience import PATIENCE_S

ON = {"classroom.join_codes": "on", "classroom.own_classes": "on"}
NAMES = ("Ben Okafor", "Anna Berg", "Anna Braun", "Carla")
WICKED = "<img src=x onerror=document.title='broken'>"
CHOICE = Question(
    kind=answer_pb2.QUESTION_KIND_CHOICE,
    text="You put the ice cube into salt water. What happens?",
    choices=["It sinks", "It floats higher", "It floats lower", "Nothing changes"],
    references=["It floats higher"],
)
NUMBER = Question(
    kind=answer_pb2.QUESTION_KIND_NUMBER,
    text="10 cm³ of ice weigh 9.2 g. What is its density?",
    references=["0.92"],
    number=NumberRule(unit="g/cm³"),
    hint="Divide the mass by the volume.",
)
TEXT = Question(text="Why does ice float on water?", references=["It is less dense."])
FREE = Question(kind=answer_pb2.QUESTION_KIND_FREE, text="What surprised you today?")
ANSWERS = "/api/gaia.answer.v1.AnswerService/"
LEAVE = "/api/gaia.join.v1.JoinService/LeaveName"


@dataclass
class Room:
    client: object
    id: str
    students: dict[str, str]
    """Their ids, by name."""
    set: answer_pb2.QuestionSet
    code: str

    async def answers(self):
        return [each async for each in self.client.answers.list(self.id)]

    async def until_places(self, **wanted):
        """Waits for the places, by given name: "at 2 writing 1 3", or "offline"."""
        names = {student_id: name.split()[0] for name, student_id in self.students.items()}
        numbers = {each: str(at) for at, each in enumerate(["", *self.set.question_ids])}

        def text(place):
            writing = sorted(numbers[each] for each in place.writing_question_ids)
            parts = ["at", numbers[place.question_id], *(writing and ["writing", *writing])]
            return " ".join(parts) if place.online else "offline"

        found, watch = None, self.client.sets.watch(self.id, self.set.set_id, with_places=True)
        with suppress(TimeoutError):
            async with asyncio.timeout(PATIENCE_S), aclosing(watch) as views:
                async for view in views:
                    found = {names[each.student_id]: text(each) for each in view.places}
                    if found == wanted:
                        return
        raise AssertionError(f"{found} is not {wanted}")

    async def held(self):
        members = (await self.client.joining.get(self.id)).members
        return sorted(each.name for each in members if each.HasField("hold"))


async def open_room(client, questions=(CHOICE, NUMBER, TEXT, FREE), names=NAMES, **joining):
    """Does a teacher's steps: makes a class, opens a set, and lets the students join."""
    teacher = f"teacher-{secrets.token_hex(4)}"
    room = await client.own_classes.create("6a Science", names, teacher_id=teacher)
    opened = await client.sets.put(room, "Ice", questions, state=answer_pb2.SET_STATE_OPEN)
    students = {each.name: each.student_id for each in (await client.joining.get(room)).members}
    return Room(client, room, students, opened, (await client.joining.open(room, **joining)).code)


class Device:
    """A program in the place of the page. It keeps all that it was told."""

    def __init__(self, http, **headers):
        self.http, self.headers, self.key = http, headers, secrets.token_hex(16)
        self.told = ""

    async def post(self, path, **request):
        """Returns the answer, or the reason of the refusal."""
        response = await self.http.post(path, json=request, headers=self.headers)
        self.told += f"{response.headers}{response.text}"
        return response.json() if response.is_success else response.headers["gaia-reason"]

    async def tickets(self, code):
        offer = await self.post("/join/names", code=code)
        return {each["name"]: each.get("ticket") for each in offer["names"]}

    async def take(self, ticket, **more):
        """Returns the reason of the refusal, or nothing."""
        taken = await self.post("/join/take", ticket=ticket, key=self.key, **more)
        if isinstance(taken, str):
            return taken
        self.headers["Authorization"] = f"Bearer {taken['pass']}"
        return ""

    async def join(self, code, name, **more):
        assert await self.take((await self.tickets(code))[name], **more) == ""
        return self

    async def work(self, **request):
        return await self.post(f"{ANSWERS}GetWork", **request)

    async def hand_in(self, question_id, text, key=""):
        request = {"questionId": question_id, "text": text}
        key = key or secrets.token_hex(8)
        return await self.post(f"{ANSWERS}SubmitAnswer", answerKey=key, **request)

    async def ask_for_help(self):
        batch = {"eventId": secrets.token_hex(8), "metrics": [{"metricType": "help", "value": 1}]}
        path = "/api/gaia.metrics.v1.MetricsService/PublishMetrics"
        return await self.post(path, batches=[batch])


async def join_in(page, code, name):
    """Types the code and picks the name, in any language."""
    await page.locator("#code").fill(code)
    await page.keyboard.press("Enter")
    await pick(page, name)


async def pick(page, name):
    await page.get_by_role("button", name=name, exact=True).click()
    await page.locator("footer .main").click()
    await page.locator("#question, .idle p").wait_for()

"""A class of 24 in the middle of a set, in which 14 of 21 got question 2 wrong."""

import asyncio
import secrets
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field

from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import NumberRule, Question

from gaia_grpc.client import Client
from gaia_grpc.web.feeds import repeat

SETTINGS = {"classroom.join_codes": "on", "classroom.own_classes": "on"}
RENEW_S = 10
NAMES = (
    "Anna Berg", "Anna Brandt", "Ben Özdemir", "Carla", "Dario", "Elif", "Finn", "Hugo", "Ida",
    "Jonas", "Lena", "Leon", "Mia", "Nora", "Omar", "Paul", "Rosa", "Sami", "Sofia", "Tariq",
    "Yusuf", "Kofi", "Greta", "Milan",
)  # fmt: skip
QUESTIONS = (
    Question(
        kind=answer_pb2.QUESTION_KIND_CHOICE,
        text="Ice or water: which is denser?",
        choices=["Ice", "Water"],
        references=["Water"],
    ),
    Question(
        kind=answer_pb2.QUESTION_KIND_CHOICE,
        text="You put the ice cube into salt water. What happens?",
        choices=["It sinks", "It floats higher", "It floats lower", "Nothing changes"],
        references=["It floats higher"],
    ),
    Question(
        kind=answer_pb2.QUESTION_KIND_NUMBER,
        text="10 cm³ of ice weigh 9.2 g. What is its density?",
        references=["0.92"],
        number=NumberRule(tolerance="0.01", unit="g/cm³"),
        hint="Divide the mass by the volume.",
    ),
    Question(text="Why does ice float on water?", references=["Ice is less dense than water."]),
    Question(kind=answer_pb2.QUESTION_KIND_FREE, text="What was hard today?"),
)
SECOND = ["It sinks", "It floats higher", "It sinks"] * 5 + [
    *("It sinks", "It floats higher", "It floats lower"),
    *("It floats lower", "It floats higher", "Nothing changes"),
]


@dataclass
class Room:
    """An own class with one open set."""

    client: Client
    classroom_id: str
    ids: dict[str, str]
    """The students by name."""
    set_id: str
    question_ids: list[str]
    keys: dict[str, str] = field(default_factory=dict)
    """The last hold key of each student's device."""

    async def hand_in(self, name: str, number: int, text: str) -> None:
        who = self.classroom_id, self.ids[name], "gaia"
        await self.client.answers.submit(*who, self.question_ids[number - 1], text)

    async def record(self, name: str, *metric_types: str) -> None:
        async with self.client.metrics.buffer(
            student_id=self.ids[name], app_name="gaia", classroom_id=self.classroom_id
        ) as buffer:
            for each in metric_types:
                buffer.record(each)

    async def join(self, *names: str, week: bool = False) -> None:
        code = (await self.client.joining.open(self.classroom_id, week=week)).code
        for name in names:
            earlier, self.keys[name] = self.keys.get(name, ""), secrets.token_hex(16)
            await self.client.joining.take(
                code, self.classroom_id, self.ids[name], self.keys[name], earlier_key=earlier
            )

    async def put_place(
        self, name: str, number: int, *, writing: Sequence[int] = (), online: bool = True
    ) -> None:
        place = answer_pb2.Place(
            classroom_id=self.classroom_id,
            student_id=self.ids[name],
            question_id=self.question_ids[number - 1],
            writing_question_ids=[self.question_ids[each - 1] for each in writing],
            online=online,
        )
        report = answer_pb2.PlaceReport(place=place, hold_key=self.keys.get(name, ""))
        await self.client.sets.report_places("door", [report])

    @asynccontextmanager
    async def reporting(self) -> AsyncIterator[None]:
        """Keeps the places online, as a web process does."""

        async def renew() -> None:
            await self.client.sets.report_places("door", [])

        task = asyncio.create_task(repeat(RENEW_S, renew))
        try:
            yield
        finally:
            task.cancel()
            await asyncio.wait([task])


async def make_room(client: Client, teacher_id: str, names=NAMES, questions=QUESTIONS) -> Room:
    classroom_id = await client.own_classes.create("6a Science", names, teacher_id=teacher_id)
    ids = {each.name: each.student_id for each in (await client.joining.get(classroom_id)).members}
    made = await client.sets.put(
        classroom_id, "Ice and water", questions, state=answer_pb2.SET_STATE_OPEN
    )
    return Room(client, classroom_id, ids, made.set_id, list(made.question_ids))


async def begin_ice(client: Client, teacher_id: str) -> Room:
    """22 are in, and 21 are at question 2."""
    room = await make_room(client, teacher_id)
    await room.join(*NAMES[:22])
    for name in NAMES[:22]:
        await room.hand_in(name, 1, "Ice" if name in ("Jonas", "Paul") else "Water")
    for name, text in zip(NAMES, SECOND, strict=False):
        await room.hand_in(name, 2, text)
    return room


async def go_on(room: Room) -> None:
    """Most get further, and Ben asks for help."""
    for name, text in (("Ben Özdemir", "92"), ("Ben Özdemir", "9.2"), ("Finn", "1.09")):
        await room.hand_in(name, 3, text)
    for place, name in enumerate(NAMES[:18]):
        if name not in ("Ben Özdemir", "Jonas"):
            await room.hand_in(name, 3, ("0.92", "0,92", "0.92 g/cm³")[place % 3])
    why = ("It is less dense", "because it is cold", "Ice is less dense than water.", "It has air")
    for place, name in enumerate(NAMES[1:9]):
        await room.hand_in(name, 4, why[place % 4])
    for name, text in (("Carla", "The salt water"), ("Elif", "Dividing")):
        await room.hand_in(name, 5, text)
    for at, name in enumerate(NAMES[:22]):
        number = 3 if at > 17 or name in ("Ben Özdemir", "Jonas") else 5 if 0 < at < 9 else 4
        await room.put_place(name, number, writing=[4] if name in ("Lena", "Omar") else [])
    await room.put_place("Kofi", 2, online=False)
    await room.record("Ben Özdemir", "help_request")

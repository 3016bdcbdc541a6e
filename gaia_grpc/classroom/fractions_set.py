"""A set of questions that a simulated class is working through. The answers are invented."""

import asyncio
import random
import secrets
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import Question

from gaia_grpc.classroom.invented import Room
from gaia_grpc.client import Client
from gaia_grpc.errors import DomainError

TITLE: Final = "Fractions"
APP: Final = "gaia"
NUMBER: Final = answer_pb2.QUESTION_KIND_NUMBER
QUESTIONS: Final = (
    Question(
        kind=answer_pb2.QUESTION_KIND_CHOICE,
        text="Which is largest?",
        choices=["1/2", "2/3", "3/8"],
        references=["2/3"],
    ),
    Question(kind=NUMBER, text="What is half of 3/4?", references=["3/8"], hint="Draw it."),
    Question(
        kind=NUMBER,
        text="What is 1/2 + 1/3?",
        references=["5/6"],
        hint="First give both the same denominator.",
    ),
    Question(
        kind=NUMBER,
        text="A rope of 3 m is cut into 4 equal parts. How long is each?",
        references=["0.75"],
        number=answer_pb2.NumberRule(unit="m"),
    ),
    Question(kind=answer_pb2.QUESTION_KIND_FREE, text="What was hard today?"),
)
ANSWERS: Final = (
    ("2/3",) * 6 + ("3/8",),
    ("3/8",) * 6 + ("0.375", "3/2"),
    ("2/5", "2/5", "2/5", "1/5", "5/6", "5/6"),
    ("0.75", "0,75 m", "3/4", "3/4 m", "75"),
    ("adding fractions", "the denominators", "nothing", "question 3"),
)
"""For each question what students write, by how often."""
NEXT_ANSWER_S: Final = (60.0, 240.0)


class FractionsSet:
    """`begin` opens the set and hands in the answers so far, `run` the others."""

    def __init__(
        self, client: Client, room: Room, is_at_work: Callable[[str], bool], seed: int = 1
    ) -> None:
        """Does no I/O. The students who are in trouble stay out, so a visitor finds a free name."""
        self._client = client
        self._room = room.classroom_id
        self._students = list(room.students)
        self._is_at_work = is_at_work
        self._random = random.Random(f"gaia-set:{seed}")
        self._left: dict[str, list[tuple[str, str]]] = {}
        """By student: the ids of her next questions, each with her answer."""

    async def begin(self) -> None:
        """Replaces the set of an earlier demo on this cluster."""
        sets, joining = self._client.sets, self._client.joining
        for known in [each async for each in sets.list(self._room) if each.title == TITLE]:
            await sets.delete(self._room, known.set_id)
        made = await sets.put(self._room, TITLE, QUESTIONS, state=answer_pb2.SET_STATE_OPEN)
        code = await joining.open(self._room) if (await joining.get()).join_codes else None
        for student_id in filter(self._is_at_work, self._students):
            texts = map(self._random.choice, ANSWERS)
            self._left[student_id] = list(zip(made.question_ids, texts, strict=True))
            if code is not None:
                with suppress(DomainError):  # an earlier demo holds the name
                    await joining.take(code.code, self._room, student_id, secrets.token_hex())
            for _ in range(self._random.choice([1, 2, 3, 3, 3, 4])):
                await self._hand_in(student_id)

    async def run(self) -> None:
        """Returns when all are through."""
        await asyncio.gather(*map(self._work, self._left))

    async def _work(self, student_id: str) -> None:
        while self._left[student_id]:
            await asyncio.sleep(self._random.uniform(*NEXT_ANSWER_S))
            await self._hand_in(student_id)

    async def _hand_in(self, student_id: str) -> None:
        with suppress(DomainError):  # the visitor has changed or closed the set
            await self._client.answers.submit(
                self._room, student_id, APP, *self._left[student_id].pop(0)
            )

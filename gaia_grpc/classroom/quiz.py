"""Written answers during a simulated lesson, and the embedded grader that marks them.

The answers are those of papers.py, so they are invented. The first question was asked before the
begin, and the teacher has marked its first answers. The second one is asked during the lesson.
"""

import asyncio
import random
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import replace

from gaia_grpc.classroom.invented import MATHS, READING, TEACHER, Room
from gaia_grpc.classroom.papers import TOPICS, Paper, write_papers
from gaia_grpc.client import Client, Worker
from gaia_grpc.errors import NotFoundError, ResourceExhaustedError
from gaia_grpc.grading.handlers import EMBEDDED, GRADE, REGRADE, EmbeddedHandler

QUESTIONS = {MATHS.classroom_id: ("q1", "q4"), READING.classroom_id: ("q3", "q2")}
SHARE_HANDED_IN = 0.8
MARKED_BEFORE = 4
"""One fewer than the grader needs, so that the visitor sees it begin."""
NEXT_ANSWER_S = (4.0, 20.0)
NEXT_TRY_S = (70.0, 150.0)
TRIES = 6


class Quiz:
    """The questions of one class. `begin` hands in the answers so far, `run` the others."""

    def __init__(
        self,
        client: Client,
        room: Room,
        is_at_work: Callable[[str], bool],
        seed: int = 1,
        writers: Collection[str] = (),
    ) -> None:
        """Does no I/O. Only students who are at work answer, so that the quiet ones stay so.

        The `writers` do nothing else, so they answer first, and then try again and again.
        """
        self._client = client
        self._room = room
        self._is_at_work = is_at_work
        self._random = random.Random(f"gaia-quiz:{seed}:{room.classroom_id}")
        papers = write_papers(seed, len(TOPICS) * len(room.students), list(room.students))
        self._random.shuffle(papers)
        self._first, self._second = (
            [each for each in papers if each.question_id == question_id]
            for question_id in QUESTIONS[room.classroom_id]
        )
        self._first.sort(key=lambda each: each.student_id not in writers)
        self._writers = writers
        self._asked: list[Paper] = []
        """The papers for the newest question."""

    async def begin(self) -> None:
        """Asks the first question, hands in most answers, and marks a few as the teacher."""
        await self._ask(self._first)
        papers = [each for each in self._first if self._is_at_work(each.student_id)]
        early = papers[: round(len(papers) * SHARE_HANDED_IN)]
        self._first = papers[len(early) :]
        answer_ids = [await self._hand_in(each) for each in early]
        for paper, answer_id in zip(early[:MARKED_BEFORE], answer_ids, strict=False):
            if answer_id:
                await self._client.answers.mark(
                    self._room.classroom_id, [answer_id], paper.correct, teacher_id=TEACHER
                )

    async def run(self) -> None:
        """Returns when all have answered both questions."""
        async with asyncio.TaskGroup() as group:
            for student_id in self._writers:
                group.create_task(self._try_again(student_id))
            await self._trickle(self._first)
            await self._ask(self._second)
            await self._trickle(self._second)

    async def _try_again(self, student_id: str) -> None:
        for _ in range(TRIES):
            await asyncio.sleep(self._random.uniform(*NEXT_TRY_S))
            await self._hand_in(replace(self._random.choice(self._asked), student_id=student_id))

    async def _ask(self, papers: Sequence[Paper]) -> None:
        paper = papers[0]
        topic = paper.topic
        await self._client.questions.put(
            self._room.classroom_id,
            paper.question_id,
            topic.question,
            [topic.reference],
            hint=topic.hint,
        )
        self._asked = list(papers)

    async def _trickle(self, papers: Sequence[Paper]) -> None:
        for paper in papers:
            await asyncio.sleep(self._random.uniform(*NEXT_ANSWER_S))
            if self._is_at_work(paper.student_id):
                await self._hand_in(paper)

    async def _hand_in(self, paper: Paper) -> str:
        """Returns the answer's id. It is empty if the visitor has deleted the question, or if
        earlier demos on this cluster have used up the student's attempts."""
        ids = self._room.classroom_id, paper.student_id, self._room.app_name, paper.question_id
        with suppress(NotFoundError, ResourceExhaustedError):
            return (await self._client.answers.submit(*ids, paper.text)).answer_id
        return ""


def embedded_grader(client: Client) -> Worker:
    """Returns a worker that grades as `gaia worker` does."""
    worker = Worker(client, name="embedded-grader", provider=EMBEDDED, concurrency=4)
    worker.task(GRADE, REGRADE)(EmbeddedHandler(client).grade)
    return worker

"""A class in the middle of a lesson, as pictures of the board show it."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace

from gaia_grpc.classroom.invented import MATHS
from gaia_grpc.classroom.live import LiveClass
from gaia_grpc.classroom.quiz import Quiz
from gaia_grpc.client import Client, Pause, Usage, Worker
from tests.web.support import raise_alert

CLASSROOM, APP = MATHS.classroom_id, MATHS.app_name
ROOM = replace(MATHS, students={name: name for name in MATHS.students.values()})


async def set_stage(client: Client) -> LiveClass:
    """Makes three classes. In one of them two teachers are busy: one is with Sami, and one was with
    Ida."""
    await client.classrooms.put(
        CLASSROOM, name=MATHS.title, teacher_ids=["kim", "lee"], student_ids=list(ROOM.students)
    )
    school = LiveClass(client, ROOM)
    await school.begin()
    for classroom in ("6a", "7c"):
        student = f"{classroom}-1"
        await client.classrooms.put(classroom, teacher_ids=["kim"], student_ids=[student])
    await raise_alert(client, "6a-1", "6a")
    await raise_alert(client, "Sami", CLASSROOM)
    async for alert in client.alerts.list(classroom_id=CLASSROOM, student_id="Sami"):
        await client.alerts.acknowledge(alert.alert_id, teacher_id="lee")
    await client.alerts.intervene("guidance", student_id="Ida", teacher_id="kim", app_name=APP)
    return school


async def stage_quiz(client: Client, school: LiveClass) -> Quiz:
    """Asks that class a question, which most have answered."""
    quiz = Quiz(client, ROOM, school.is_at_work)
    await quiz.begin()
    return quiz


@asynccontextmanager
async def stage_pause(client: Client) -> AsyncIterator[None]:
    """Lets a pretended model work until its provider is busy."""
    await client.limits.put(
        "example-model", requests_per_minute=600, input_tokens_per_minute=900_000
    )
    await client.budgets.put("oak", 2, period=30 * 86_400)
    worker = Worker(client, name="tutor-1", limit="example-model", estimate=Usage(900, 200, 0.05))

    @worker.task("feedback")
    async def write(job):
        if job.payload:
            raise Pause("HTTP 529: the provider is overloaded", after=120)
        job.use(input_tokens=930, output_tokens=214, cost=0.031)

    async with worker:
        for _ in range(14):
            await client.tasks.wait(await client.tasks.enqueue("feedback", b"", account="oak"))
        essay = b'{"essay": "My holidays. We went to the sea, and it rained all week."}'
        await client.tasks.enqueue("feedback", essay, fair_key="5b", account="oak")
        yield

"""A worker that runs a flow until it needs the next message. It runs with any release's SDK.

Argument: the cluster's address. The first worker sends a child an argument that loses its zone.
"""

import asyncio
import sys
from datetime import datetime
from zoneinfo import ZoneInfo

from pydantic import BaseModel

from gaia_grpc.app import App, Mailbox, step
from gaia_grpc.client import Client, Worker

EDITS = 4
LESSON = datetime(2027, 3, 25, 8, tzinfo=ZoneInfo("Europe/Berlin"))


class Update(BaseModel):
    name: str | None = None
    language: str = "en"


app, edits, stages = App(), Mailbox("edits", Update), []


async def plan() -> datetime:
    return LESSON


@app.task("remind")
async def remind(lesson: datetime) -> int:
    return lesson.hour


@app.flow("week")
async def week(update: Update) -> list:
    seen = [f"{update.name} {update.language}", *await remind.map("remind", [LESSON])]
    try:
        for number in range(EDITS):
            update = await edits.next(timeout=86_400)
            seen += [f"{update.name} {update.language}", (await step(f"plan-{number}", plan)).hour]
        return seen
    finally:
        stages[-1].set()


def first_task():
    return week.spec(Update(name="Ana"))


def edit():
    return edits._codec.encode(Update(name="Ben"))


async def work(address):
    stages.append(asyncio.Event())
    async with Client.connect(address) as client:
        await app.register(worker := Worker(client, name="values"))
        async with worker:
            await stages[-1].wait()


if __name__ == "__main__":
    asyncio.run(work(sys.argv[1]))

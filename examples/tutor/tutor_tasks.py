"""The chat. The web app imports it to ask, and `gaia worker tutor_tasks:app` runs it."""

import asyncio
from collections.abc import AsyncIterator
from datetime import timedelta
from typing import Literal
from uuid import UUID

from pydantic import BaseModel, Field

from gaia_grpc.app import App, Dialog
from gaia_grpc.client import current_job
from gaia_grpc.errors import TaskCancelledError, TaskOutcomeError

KEPT_EXCHANGES = 20


class Message(BaseModel):
    id: UUID
    text: str = Field(min_length=1, max_length=2_000)


class Exchange(BaseModel):
    message: Message
    reply: str = ""
    outcome: Literal["answered", "stopped", "failed"] = "answered"

    @classmethod
    def of(cls, message: Message, result: str | TaskOutcomeError) -> Exchange:
        if isinstance(result, str):
            return cls(message=message, reply=result)
        is_stopped = isinstance(result, TaskCancelledError)
        return cls(message=message, outcome="stopped" if is_stopped else "failed")


app = App()
tutor = Dialog("tutor", Message, reply=str)


async def model(texts: list[str]) -> AsyncIterator[str]:
    """Stands in for a paid language model. The student's texts alternate with its own."""
    current_job().use(cost=0.002)
    hint = "What do you know about it already? Tell me your first idea, and we will test it."
    for word in f"Question {len(texts) // 2 + 1} is “{texts[-1]}” {hint}".split(" "):
        await asyncio.sleep(0.1)
        yield f"{word} "


@app.task("tutor-answer")
async def answer(texts: list[str]) -> str:
    reply = ""
    async for word in model(texts):
        current_job().write(word)
        reply += word
    return reply


@app.flow("tutor-chat")
async def chat(history: list[Exchange]) -> list[Exchange]:
    """Answers one message in each round, so the round's argument is the chat's state."""
    try:
        turn = await tutor.next(timeout=timedelta(days=30))
    except TimeoutError:  # the student has left
        return history
    texts = [text for each in history if each.reply for text in (each.message.text, each.reply)]
    result = await turn.reply(answer, [*texts, turn.message.text])
    return chat.continue_as_new([*history, Exchange.of(turn.message, result)][-KEPT_EXCHANGES:])

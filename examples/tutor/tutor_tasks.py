"""The chat. The web app imports it to ask, and `gaia worker tutor_tasks:app` runs it.

To use a real model, give the worker TUTOR_MODEL and OPENAI_API_KEY, and set your prices below.
"""

import os
from datetime import timedelta
from typing import Literal
from uuid import UUID

import tutor_model
from openai import AsyncOpenAI
from openai.types.chat import (
    ChatCompletionAssistantMessageParam,
    ChatCompletionMessageParam,
    ChatCompletionToolParam,
)
from pydantic import BaseModel, Field

from gaia_grpc.app import App, Dialog, Signal, step
from gaia_grpc.client import current_job
from gaia_grpc.errors import TaskCancelledError, TaskOutcomeError

MODEL = os.environ.get("TUTOR_MODEL")
INPUT_PRICE, OUTPUT_PRICE = 2e-6, 8e-6  # of a token
EXCHANGES_IN_PROMPT = 20
MAX_STATE_BYTES = 500_000  # a round's argument may have 1 MiB
PROMPT = "You are a tutor. Give hints, and give a solution only if ask_teacher allows it."
ASK_TEACHER: ChatCompletionToolParam = {
    "type": "function",
    "function": {"name": "ask_teacher", "description": "Asks whether you may give the solution."},
}
ASKING = "I am asking your teacher whether I may show you the solution.\n"

type Outcome = Literal["answered", "stopped", "failed"]


class Message(BaseModel, str_strip_whitespace=True):
    id: UUID
    text: str = Field(min_length=1, max_length=2_000)


class Exchange(BaseModel):
    number: int
    """It counts from 1, so the page can tell how many were dropped."""
    message: Message
    reply: str
    outcome: Outcome


app = App()
tutor = Dialog("tutor", Message, reply=str)
approval = Signal("approval", bool, about=str)


async def complete(
    messages: list[ChatCompletionMessageParam], *, may_ask: bool
) -> ChatCompletionAssistantMessageParam:
    """Streams one response to the student, and books its cost."""
    job = current_job()
    client = AsyncOpenAI() if MODEL else AsyncOpenAI(base_url=tutor_model.start(), api_key="mock")
    request = client.chat.completions.stream(
        model=MODEL or "mock",
        messages=messages,
        tools=[ASK_TEACHER],
        tool_choice="auto" if may_ask else "none",
        stream_options={"include_usage": True},
    )
    read, written = len(str(messages)) // 4, 0  # an estimate, for a stream that is stopped
    async with client, request as stream:
        try:
            async for event in stream:
                if event.type == "content.delta":
                    job.write(event.delta)
                    written += 1
            response = stream.current_completion_snapshot
            if response.usage:
                read, written = response.usage.prompt_tokens, response.usage.completion_tokens
        finally:
            cost = read * INPUT_PRICE + written * OUTPUT_PRICE
            job.use(input_tokens=read, output_tokens=written, cost=cost)
    said = response.choices[0].message
    message: ChatCompletionAssistantMessageParam = {"role": "assistant", "content": said.content}
    if said.tool_calls:
        function = {"name": "ask_teacher", "arguments": "{}"}
        message["tool_calls"] = [
            {"id": each.id, "type": "function", "function": function} for each in said.tool_calls
        ]
    return message


async def ask_teacher(question: str) -> str:
    """The tool. The student's question is stored with the wait, and is erased with her."""
    try:
        is_allowed = await approval.wait(timeout=timedelta(minutes=10), about=question)
    except TimeoutError:
        return "The teacher has not answered, so a hint must do."
    return "The teacher allows the solution." if is_allowed else "The teacher allows only a hint."


@app.flow("tutor-answer")
async def answer(messages: list[ChatCompletionMessageParam]) -> str:
    """It is a flow, so it needs no worker while it waits for the teacher."""
    draft = await step("draft", complete, messages, may_ask=True)
    text = str(draft.get("content") or "")
    if not (calls := draft.get("tool_calls")):
        return text
    current_job().write(ASKING)
    verdict = await ask_teacher(str(messages[-1]["content"]))
    messages = [*messages, draft]
    messages += [{"role": "tool", "tool_call_id": each["id"], "content": verdict} for each in calls]
    final = await step("final", complete, messages, may_ask=False)
    return f"{text}{ASKING}{final.get('content') or ''}"


def outcome_of(result: str | TaskOutcomeError) -> Outcome:
    if isinstance(result, str):
        return "answered"
    return "stopped" if isinstance(result, TaskCancelledError) else "failed"


async def written_by(task_id: str) -> str:
    text = ""
    async for chunk in answer.handle(task_id).output():
        text = chunk.text if chunk.restarted else text + chunk.text
    return text


def prompt_for(history: list[Exchange], question: str) -> list[ChatCompletionMessageParam]:
    messages: list[ChatCompletionMessageParam] = [{"role": "system", "content": PROMPT}]
    for each in [each for each in history if each.outcome == "answered"][-EXCHANGES_IN_PROMPT:]:
        messages.append({"role": "user", "content": each.message.text})
        messages.append({"role": "assistant", "content": each.reply})
    return [*messages, {"role": "user", "content": question}]


def newest(history: list[Exchange]) -> list[Exchange]:
    """Returns as many as the state can hold."""
    size_bytes = 0
    for count, each in enumerate(reversed(history)):
        size_bytes += len(each.model_dump_json().encode())
        if size_bytes > MAX_STATE_BYTES and count:
            return history[-count:]
    return history


@app.flow("tutor-chat")
async def chat(history: list[Exchange]) -> list[Exchange]:
    """Answers one message in each round, so the round's argument is the chat's state."""
    try:
        turn = await tutor.next(timeout=timedelta(days=30))
    except TimeoutError:  # the student has left
        return history
    result = await turn.reply(answer, prompt_for(history, turn.message.text))
    reply = result if isinstance(result, str) else ""
    if isinstance(result, TaskCancelledError):
        reply = await step("stopped", written_by, result.task_id)
    number = history[-1].number + 1 if history else 1
    last = Exchange(number=number, message=turn.message, reply=reply, outcome=outcome_of(result))
    return chat.continue_as_new(newest([*history, last]))

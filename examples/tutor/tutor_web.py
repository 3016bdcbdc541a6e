"""The web app. It keeps no state, so each request may be repeated, at any of its processes."""

import logging
from collections.abc import AsyncIterable
from contextlib import suppress
from pathlib import Path
from typing import Annotated, Any

from fastapi import Depends, FastAPI, Request, Response
from fastapi.middleware.trustedhost import TrustedHostMiddleware
from fastapi.responses import FileResponse
from tutor_tasks import Exchange, Message, chat, tutor

from gaia_grpc.app import TaskHandle
from gaia_grpc.errors import (
    AlreadyExistsError,
    FailedPreconditionError,
    GaiaError,
    TaskOutcomeError,
)

api = FastAPI()
api.add_middleware(TrustedHostMiddleware, allowed_hosts=["127.0.0.1", "localhost"])


async def current_student() -> str:
    # There is no sign-in: every visitor is this student, so serve it on loopback only.
    # A real app checks the request's session here, and returns that student's id.
    return "student-17"


Student = Annotated[str, Depends(current_student)]


async def ask(message: Message, student: Student) -> TaskHandle[str]:
    """Returns the message's reply. A repeated message gets the same one, and costs nothing."""
    handle = await chat.ensure(student, [], student_id=student)
    return await handle.ask(tutor, message, message_id=str(message.id), timeout=30)


Reply = Annotated[TaskHandle[str], Depends(ask)]


@api.get("/")
async def page() -> FileResponse:
    return FileResponse(Path(__file__).with_name("index.html"))


@api.get("/chat")
async def history(student: Student) -> list[Exchange]:
    return await chat.state(student, timeout=30) or []


@api.post("/chat")
async def say(message: Message, reply: Reply) -> AsyncIterable[dict[str, Any]]:
    """Sends a line of JSON for each chunk of the reply, and then one with the outcome."""
    async for chunk in reply.output():
        yield {"text": chunk.text, "restarted": chunk.restarted}
    try:
        result = await reply.result()
    except TaskOutcomeError as error:
        result = error
    yield {"outcome": Exchange.of(message, result).outcome}


@api.post("/chat/stop", status_code=204)
async def stop(reply: Reply) -> None:
    """Takes the message, not a task's id, so that a student can stop only her own replies."""
    with suppress(FailedPreconditionError):  # it has just finished
        await reply.cancel()


@api.exception_handler(GaiaError)
async def refuse(request: Request, error: GaiaError) -> Response:
    """After 503 the page repeats its request. 409 means that the message's id has another text."""
    logging.getLogger(__name__).warning("%s failed: %s", request.url.path, error)
    return Response(status_code=409 if isinstance(error, AlreadyExistsError) else 503)

"""The web app. It keeps no state, so each request may be repeated, at any of its processes."""

import logging
from collections.abc import AsyncIterable
from contextlib import suppress
from pathlib import Path
from typing import Annotated, Any

from fastapi import Body, Depends, FastAPI, Request, Response
from fastapi.middleware.trustedhost import TrustedHostMiddleware
from fastapi.responses import FileResponse
from tutor_tasks import Message, answer, approval, chat, outcome_of, tutor

from gaia_grpc.app import TaskHandle
from gaia_grpc.errors import (
    AlreadyExistsError,
    FailedPreconditionError,
    GaiaError,
    NotFoundError,
    TaskOutcomeError,
)

api = FastAPI()
api.add_middleware(TrustedHostMiddleware, allowed_hosts=["127.0.0.1", "localhost"])


async def current_student() -> str:
    # There is no sign-in: every visitor is this student, so serve it on loopback only.
    # A real app checks the request's session here, and returns that student's id.
    return "student-17"


async def require_teacher() -> None:
    """A real app checks here that the visitor is a teacher, and below that it is her student."""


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
async def history(student: Student) -> dict[str, Any]:
    """The page repeats each open message, and so gets its reply."""
    exchanges, turns = await chat.view(student, tutor)
    return {"exchanges": exchanges or [], "open": [each.message for each in turns]}


@api.post("/chat")
async def say(reply: Reply) -> AsyncIterable[dict[str, Any]]:
    """Sends a line of JSON for each chunk of the reply, and then one with the outcome."""
    try:
        async for chunk in reply.output():
            yield {"text": chunk.text, "restarted": chunk.restarted}
        outcome = outcome_of(await reply.result())
    except TaskOutcomeError as error:
        outcome = outcome_of(error)
    except NotFoundError:  # the student was deleted, so the page must not send her question again
        outcome = "failed"
    yield {"outcome": outcome}


@api.post("/chat/stop", status_code=204)
async def stop(reply: Reply) -> None:
    """Takes the message, not a task's id, so that a student can stop only her own replies."""
    with suppress(FailedPreconditionError):  # it has just finished
        await reply.cancel()


@api.get("/teacher", dependencies=[Depends(require_teacher)])
async def teachers_page() -> FileResponse:
    return FileResponse(Path(__file__).with_name("teacher.html"))


@api.get("/requests", dependencies=[Depends(require_teacher)])
async def requests() -> list[dict[str, Any]]:
    return [
        {"id": each.handle.task_id, "student": each.student_id, "question": each.about}
        async for each in answer.waiting(approval)
    ]


@api.post("/requests/{task_id}", status_code=204, dependencies=[Depends(require_teacher)])
async def decide(task_id: str, is_allowed: Annotated[bool, Body()]) -> None:
    """The signal goes to the reply, and not to the chat."""
    await answer.handle(task_id).send(approval, is_allowed)


@api.exception_handler(GaiaError)
async def refuse(request: Request, error: GaiaError) -> Response:
    """After 503 a page repeats its request. 409 is final; only a new message resumes a chat."""
    logging.getLogger(__name__).warning("%s failed: %s", request.url.path, error)
    is_late = error.instance_reason in ("SIGNAL_EXPIRED", "TASK_FINISHED")
    has_failed = error.instance_reason == "NO_REPLY" and error.metadata.get("state") != "COMPLETED"
    is_final = is_late or has_failed or isinstance(error, AlreadyExistsError | NotFoundError)
    return Response(status_code=409 if is_final else 503)

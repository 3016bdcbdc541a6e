"""The web app. It has no sign-in: add your own before others can reach it."""

import json
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

from essay_tasks import Essay, Verdict, grade_class, review, verdict
from fastapi import FastAPI, HTTPException
from fastapi.encoders import jsonable_encoder
from fastapi.responses import FileResponse, StreamingResponse

from gaia_grpc.app import TaskHandle
from gaia_grpc.errors import AlreadyExistsError, FailedPreconditionError, GaiaError, NotFoundError

api = FastAPI()


@api.get("/")
def page() -> FileResponse:
    return FileResponse(Path(__file__).with_name("index.html"))


@api.post("/classes")
async def start(essays: list[Essay]) -> dict[str, str]:
    return {"id": (await grade_class.enqueue(essays, deadline=600)).task_id}


@api.get("/classes/{task_id}")
def follow(task_id: str) -> StreamingResponse:
    return events_of(grade_class.handle(task_id))


@api.post("/reviews")
async def start_review(essay: Essay) -> dict[str, str]:
    return {"id": (await review.enqueue(essay)).task_id}


@api.get("/reviews/{task_id}")
def follow_review(task_id: str) -> StreamingResponse:
    return events_of(review.handle(task_id))


@api.post("/reviews/{task_id}/verdict", status_code=204)
async def decide(task_id: str, answer: Verdict) -> None:
    """Check here that the signed-in teacher may decide on this essay."""
    try:
        await review.handle(task_id).send(verdict, answer)
    except (AlreadyExistsError, FailedPreconditionError, NotFoundError):
        raise HTTPException(409, "This review is no longer open.") from None


def events_of(handle: TaskHandle[Any]) -> StreamingResponse:
    """Sends the feedback as server-sent events, and then the result."""

    async def events() -> AsyncIterator[str]:
        try:
            async for chunk in handle.output():
                yield f"data: {json.dumps({'text': chunk.text, 'restarted': chunk.restarted})}\n\n"
            yield f"event: summary\ndata: {json.dumps(jsonable_encoder(await handle.result()))}\n\n"
        except GaiaError:
            yield "event: error\ndata: \n\n"

    return StreamingResponse(events(), media_type="text/event-stream")

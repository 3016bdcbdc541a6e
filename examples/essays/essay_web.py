"""The web app. It has no sign-in: add your own before others can reach it."""

import json
from collections.abc import AsyncIterator, Callable
from pathlib import Path
from typing import Any

from essay_tasks import Essay, Summary, Verdict, give_feedback, review, verdict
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
    handles = [
        await give_feedback.enqueue(each, student_id=each.student, deadline=600) for each in essays
    ]
    return {"id": ",".join(each.task_id for each in handles)}


@api.get("/classes/{task_ids}")
def follow(task_ids: str) -> StreamingResponse:
    return events_of([give_feedback.handle(each) for each in task_ids.split(",")], add_up)


def add_up(*summaries: Summary) -> Summary:
    total = Summary()
    for each in summaries:
        total.points |= each.points
        total.unmarked += each.unmarked
    return total


@api.post("/reviews")
async def start_review(essay: Essay) -> dict[str, str]:
    return {"id": (await review.enqueue(essay, student_id=essay.student)).task_id}


@api.get("/reviews/{task_id}")
def follow_review(task_id: str) -> StreamingResponse:
    return events_of([review.handle(task_id)], lambda mark: mark)


@api.post("/reviews/{task_id}/verdict", status_code=204)
async def decide(task_id: str, answer: Verdict) -> None:
    """Check here that the signed-in teacher may decide on this essay."""
    try:
        await review.handle(task_id).send(verdict, answer)
    except AlreadyExistsError, FailedPreconditionError, NotFoundError:
        raise HTTPException(409, "This review is no longer open.") from None


def events_of(handles: list[TaskHandle[Any]], summarize: Callable[..., Any]) -> StreamingResponse:
    """Sends the feedback of each task as server-sent events, and then a summary of the results."""

    async def events() -> AsyncIterator[str]:
        shown, results = "", []
        try:
            for handle in handles:
                earlier = shown
                async for chunk in handle.output():
                    shown = (earlier if chunk.restarted else shown) + chunk.text
                    text = shown if chunk.restarted else chunk.text
                    yield f"data: {json.dumps({'text': text, 'restarted': chunk.restarted})}\n\n"
                results.append(await handle.result())
            yield f"event: summary\ndata: {json.dumps(jsonable_encoder(summarize(*results)))}\n\n"
        except GaiaError:
            yield "event: error\ndata: \n\n"

    return StreamingResponse(events(), media_type="text/event-stream")

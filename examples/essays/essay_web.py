"""The web app. It has no sign-in: add your own before others can reach it."""

import json
from collections.abc import AsyncIterator
from pathlib import Path

from essay_tasks import Essay, grade_class
from fastapi import FastAPI
from fastapi.responses import FileResponse, StreamingResponse

from gaia_grpc.errors import GaiaError

api = FastAPI()


@api.get("/")
def page() -> FileResponse:
    return FileResponse(Path(__file__).with_name("index.html"))


@api.post("/classes")
async def start(essays: list[Essay]) -> dict[str, str]:
    return {"id": (await grade_class.enqueue(essays, deadline=600)).task_id}


@api.get("/classes/{task_id}")
def follow(task_id: str) -> StreamingResponse:
    """Sends the feedback as server-sent events, and then the summary."""
    handle = grade_class.handle(task_id)

    async def events() -> AsyncIterator[str]:
        try:
            async for chunk in handle.output():
                yield f"data: {json.dumps({'text': chunk.text, 'restarted': chunk.restarted})}\n\n"
            yield f"event: summary\ndata: {(await handle.result()).model_dump_json()}\n\n"
        except GaiaError:
            yield "event: error\ndata: \n\n"

    return StreamingResponse(events(), media_type="text/event-stream")

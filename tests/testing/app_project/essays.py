"""The application of a project that uses the plugin; `test_apps.py` runs its cases."""

from fastapi import FastAPI

from gaia_grpc.app import App

app = App()
web = FastAPI()


@app.task("mark")
def mark(text: str) -> int:
    return len(text.split())


@web.post("/essays")
async def submit(essay: dict[str, str]):
    return {"task_id": (await mark.enqueue(essay["text"])).task_id}


mark.enqueue_blocking("at import")

"""A failed flow, for the commands and pages that show one."""

from gaia_grpc.app import App, step
from gaia_grpc.client import Fail, Worker, current_job
from tests.support.patience import PATIENCE_S

app = App()


async def ask_model(text):
    current_job().write(f"You wrote: {text}")
    current_job().use(cost=0.01)
    return {"quote": text} if text else {"points": 0}


@app.task("mark")
async def mark(text: str) -> int:
    draft = await step("draft", ask_model, text)
    return draft["points"]


@app.flow("mark-class")
async def mark_class(essays: list[str]) -> None:
    await mark.map("marks", essays, max_retries=0)
    raise Fail("an essay has no mark")


async def fail_flow(client, count, text="Ice floats because it is less dense than water."):
    """Returns the ids of the flow and of its last child, which has failed after one step."""
    spec = mark_class.spec([""] * (count - 1) + [text], headers={"request-id": "r-17"})
    [flow] = (await client.tasks.enqueue_batch([spec])).tasks
    worker = Worker(client, name="essays-1", concurrency=8)
    await app.register(worker)
    async with worker:
        await client.tasks.wait(flow, timeout=PATIENCE_S)
    return flow.task_id, [each.task_id async for each in client.tasks.list(parent=flow)][-1]

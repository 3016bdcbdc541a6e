"""The tasks. The web app imports them to enqueue, and `gaia worker essay_tasks:app` runs them."""

import asyncio
from datetime import timedelta

from pydantic import BaseModel

from gaia_grpc.app import App, Signal, step
from gaia_grpc.client import Fail, current_job

app = App()


class Essay(BaseModel):
    student: str
    text: str


class Mark(BaseModel):
    points: int
    feedback: str


class Summary(BaseModel):
    points: dict[str, int] = {}
    unmarked: list[str] = []


class Verdict(BaseModel):
    is_approved: bool


verdict = Signal("verdict", Verdict)


async def ask_model(question: str, text: str) -> str:
    """Stands in for a paid language model."""
    await asyncio.sleep(0.1)
    current_job().use(cost=0.002)
    if question == "points":
        return str(min(len(text.split()), 10))
    return "You give a reason. Well done!" if "because" in text else "Say why that is so."


async def stream_feedback(notes: str) -> None:
    """Stands in for a model that sends its response word by word."""
    for word in notes.split(" "):
        await asyncio.sleep(0.03)
        current_job().write(f"{word} ")
    current_job().write("\n")


@app.task("grade-essay")
async def grade(essay: Essay) -> Mark:
    if not essay.text.strip():
        raise Fail("the essay is empty")
    points = await step("points", ask_model, "points", essay.text)
    feedback = await step("feedback", ask_model, "feedback", essay.text)
    return Mark(points=int(points), feedback=feedback)


@app.flow("give-feedback")
async def give_feedback(essay: Essay) -> Summary:
    """A flow has one student, with whom it is deleted. So a class needs one for each essay."""
    [mark] = await grade.map("mark", [essay])
    if not isinstance(mark, Mark):
        return Summary(unmarked=[essay.student])
    await step("feedback", stream_feedback, f"{essay.student}: {mark.feedback}")
    return Summary(points={essay.student: mark.points})


@app.flow("review-essay")
async def review(essay: Essay) -> Mark | None:
    """The model drafts a mark. It counts only if the teacher approves it within three days."""
    [draft] = await grade.map("draft", [essay])
    if not isinstance(draft, Mark):
        raise draft
    await step("show", stream_feedback, f"Draft: {draft.points} points. {draft.feedback}")
    try:
        answer = await verdict.wait(timeout=timedelta(days=3))
    except TimeoutError:
        return None
    return draft if answer.is_approved else None

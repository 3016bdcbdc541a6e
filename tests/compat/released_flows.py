"""An application of `gaia_grpc.app`, whose unfinished flows are in the records.

Never change its tasks, types or step names: the stored steps and children depend on them.
No dict here has its keys in sorted order.
"""

import asyncio
from dataclasses import dataclass, field
from datetime import date
from enum import Enum

from gaia.common.v1.common_pb2 import Usage
from pydantic import BaseModel, Field

from gaia_grpc.app import App, step
from gaia_grpc.client import Fail, current_job

app = App()


@dataclass
class Provider:
    """Stands for a paid service. During an outage, some tasks hang between their steps."""

    has_outage: bool = False
    calls: list[str] = field(default_factory=list)
    hanging: int = 0

    async def wait_out_outage(self):
        if self.has_outage:
            self.hanging += 1
            await asyncio.Event().wait()


provider = Provider()


class Level(Enum):
    BASIC = "basic"
    ADVANCED = "advanced"


class Rubric(BaseModel):
    weights: dict[str, float]
    level: Level = Level.BASIC
    pass_mark: int = Field(default=5, alias="passMark")
    due: date | None = None


class Essay(BaseModel):
    student: str
    pages: dict[int, str]
    language: str = "en"
    tags: set[str] = set()
    rubric: Rubric | None = None


class Mark(BaseModel):
    points: dict[str, float]
    comment: str = "Schön, [so] weiter"


@dataclass
class Scan:
    student: str
    image: bytes
    margins: dict[str, int]
    dpi: int = 300


class Exam(BaseModel):
    title: str
    texts: dict[str, str]
    language: str = "en"


def exam_of(run):
    names = ("zoe", "late", "blank", "half", "ada")
    return Exam(title=f"exam-{run}", texts={f"{name}-{run}": "Ice floats." for name in names})


def essay_of(student):
    return Essay(student=student, pages={2: "So does wood. " * 30, 10: "The end.", 1: "Ice."})


async def load_weights(title) -> dict[str, float]:
    provider.calls.append(f"weights {title}")
    return {"style": 0.25, "content": 1.0, "grammar": 1e-07}


async def write_rubric(title) -> Rubric:
    provider.calls.append(f"rubric {title}")
    weights = await step("weights", load_weights, title)
    current_job().write("The rubric is ready. ")
    return Rubric(weights=weights, passMark=6, due=date(2027, 3, 1))


def load_roster(title):
    """Runs in a thread, and has no annotation."""
    provider.calls.append(f"roster {title}")
    return {"teacher": "kim", "rooms": ("5b", "5a"), "absent": None}


async def estimate(title) -> Usage:
    provider.calls.append(f"estimate {title}")
    return Usage(input_tokens=900)


async def load_hints() -> str:
    raise LookupError("there are no hints")


async def ask_model(purpose, student) -> Mark:
    provider.calls.append(f"{purpose} {student}")
    current_job().write(f"{purpose}. ")
    current_job().use(input_tokens=100, cost=0.25)
    return Mark(points={"style": len(student), "content": len(purpose)})


async def publish(title) -> None:
    provider.calls.append(f"publish {title}")


@app.task("read-scan")
def read_scan(scan: Scan) -> dict[int, str]:
    provider.calls.append(f"scan {scan.student}")
    return {2: scan.image.hex(), 10: f"{scan.dpi} dpi", 1: scan.student}


@app.task("mark")
async def mark(essay: Essay) -> Mark:
    if essay.student.startswith("blank"):
        provider.calls.append(f"reject {essay.student}")
        raise Fail("the page is blank", error_type="Blank")
    if essay.student.startswith("late"):
        await provider.wait_out_outage()
    draft = await step("draft", ask_model, "draft", essay.student)
    if essay.student.startswith("half"):
        await provider.wait_out_outage()
    review = await step("review", ask_model, "review", essay.student)
    provider.calls.append(f"return {essay.student}")
    return Mark(points={name: draft.points[name] + review.points[name] for name in draft.points})


@app.flow("mark-exam")
async def mark_exam(exam: Exam) -> list[str]:
    """During an outage, it waits with one finished map, and one that is half done."""
    rubric, roster, usage = await asyncio.gather(
        step("rubric", write_rubric, exam.title),
        step("roster", load_roster, exam.title),
        step("estimate", estimate, exam.title),
    )
    try:
        hints = await step("hints", load_hints)
    except LookupError as error:
        hints = str(error)
    scans = [Scan(name, b"\xfb\xff\xfe", {"top": 2, "left": 1}) for name in exam.texts]
    scanned = await read_scan.map("scans", scans)
    tags = {"physics", "homework", "ice"}
    essays = [
        Essay(student=name, pages=pages, language=exam.language, tags=tags, rubric=rubric)
        for name, pages in zip(exam.texts, scanned, strict=True)
    ]
    marks = await mark.map("marks", essays, priority=3)
    await step("publish", publish, exam.title)
    totals = [
        sum(each.points.values()) if isinstance(each, Mark) else type(each).__name__
        for each in marks
    ]
    seen = rubric, roster, usage.input_tokens, hints, scanned, totals, dict(current_job().headers)
    return [repr(each) for each in seen]


@app.flow("mark-term")
async def mark_term(run: int) -> list[str]:
    """Its child is a flow."""
    [report] = await mark_exam.map("exams", [exam_of(f"term-{run}")])
    return report

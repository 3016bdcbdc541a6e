"""The app of test_typed_tasks.py. Each paid call is a line in the file that BILL names."""

import asyncio
import os
from pathlib import Path

from gaia_grpc.app import App, step
from gaia_grpc.client import current_job

app = App()
STEPS = ("draft", "review", "hint")


def bill(line):
    with Path(os.environ["BILL"]).open("a") as file:
        file.write(f"{line}\n")


async def ask(name: str, essay: int) -> int:
    current_job().write(f"[{name}]")
    bill(f"{name} {essay}")
    if name == "review" and essay >= int(os.environ.get("HANG_FROM", 10**6)):
        await asyncio.Event().wait()
    current_job().use(cost=0.25)
    return essay


@app.task("essay")
async def grade(essay: int) -> int:
    return sum([await step(name, ask, name, essay) for name in STEPS])


@app.flow("class")
async def grade_class(count: int) -> list[int]:
    return await grade.map("marks", range(count))


@app.task("large")
async def large(count: int) -> None:
    for number in range(count):
        await step(f"part-{number}", lambda: os.urandom(5_000).hex())


@app.task("tick")
def tick(text: str) -> None:
    bill(text)


if os.environ.get("TICK"):
    app.schedule("tick", tick.spec("tick"), every=1)

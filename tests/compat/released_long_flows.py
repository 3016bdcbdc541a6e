"""An application whose flows are patched, retry after a race, or wake in a queue.

They are in the records from 0.11.0 on. Never change its tasks, types, or the names of its steps,
patches and waits.
"""

import asyncio

from gaia_grpc.app import App, patched, sleep, step
from gaia_grpc.client import Retry, current_job
from tests.compat.released_mailboxes import proceed, race, verdict
from tests.compat.released_waits import MONTH_S, NIGHT_S, pay

app = App()
unpatched_app = App()
"""The code before the patch."""


async def explain(title) -> str:
    current_job().write("." * 3_000)  # long enough that a checksum confirms it
    return await pay("explain", title)


async def teach(title: str) -> list[str]:
    explained = await step("explain", explain, title)
    return [explained, await verdict.wait(timeout=MONTH_S), await proceed.wait(timeout=MONTH_S)]


unpatched_app.flow("tutor")(teach)


@app.flow("tutor")
async def greet_and_teach(title: str) -> list[str]:
    opening = [await step("greet", pay, "greet", title)] if await patched("opening") else []
    return [*opening, *await teach(title)]


async def book(title: str) -> None:
    await pay("book", title)
    await asyncio.Event().wait()


booking = app.task("book")(book)


async def undo(title) -> str:
    await asyncio.sleep(0.05)  # a loser is only kept if it ends before this step
    return await pay("undo", title)


@app.flow("trip")
async def trip(title: str) -> list[str]:
    """Its booking loses a race, and is undone. The retry must not book again."""
    work = booking.map("room", [title]) if "map" in title else step("book", book, title)
    winner, _ = await race(booking=work, limit=sleep("limit", 0.5))
    undone = await step("undo", undo, title)
    await verdict.wait(timeout=MONTH_S)
    if current_job().attempt == 1:
        raise Retry("the school's office is closed", after=NIGHT_S if "delayed" in title else 0)
    await proceed.wait(timeout=MONTH_S)
    return [winner, undone, f"attempt {current_job().attempt}"]


async def answer(title: str) -> list[str]:
    return [await verdict.wait(timeout=MONTH_S), await step("answer", pay, "answer", title)]


app.flow("in-line")(answer)
app.flow("in-queue")(answer)

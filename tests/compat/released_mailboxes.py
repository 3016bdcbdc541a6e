"""An application whose flows read mailboxes, or race waits. They are in the records from 0.10.0 on.

Never change its tasks, types, or the names of its steps and waits.
"""

import asyncio
from contextlib import suppress

from gaia_grpc.app import App, Mailbox, Signal, sleep, step
from gaia_grpc.client import Fail, Retry, current_job
from tests.compat.released_waits import MONTH_S, NIGHT_S, pay

app = App()
inbox = Mailbox("inbox", str)
verdict = Signal("verdict", str)
proceed = Signal("proceed", str)


async def answer(title, question) -> str:
    current_job().write("About ")
    return await pay(question, title)


@app.flow("chat")
async def chat(title: str) -> list[str]:
    history: list[str] = []
    current_job().write("Hello. ")
    with suppress(TimeoutError):
        while (question := await inbox.next(timeout=NIGHT_S)) != "bye":
            history.append(await step(f"answer-{len(history)}", answer, title, question))
            current_job().write("Next? ")
    return history


@app.flow("collect")
async def collect(title: str) -> list[str]:
    """It reads one message, and the others only after a signal."""
    messages = [await inbox.next(timeout=NIGHT_S), await proceed.wait(timeout=MONTH_S)]
    while (message := await inbox.next(timeout=NIGHT_S)) != "bye":
        messages.append(message)
    return [*messages, await step("send", pay, "send", title)]


async def race(**branches):
    """Returns the name and the value of the first branch that ends, and cancels the others."""
    tasks = {name: asyncio.create_task(each) for name, each in branches.items()}
    done, others = await asyncio.wait(tasks.values(), return_when=asyncio.FIRST_COMPLETED)
    for each in others:
        each.cancel()
    return next((name, each.result()) for name, each in tasks.items() if each in done)


@app.flow("race")
async def race_then_wait(title: str) -> list[str]:
    """Each replay must find the same winner, even if the loser has ended since."""
    delay_s = 0.05 if title.startswith("won-by-sleep") else NIGHT_S
    winner, value = await race(
        signal=verdict.wait(timeout=MONTH_S),
        message=inbox.next(timeout=MONTH_S),
        sleep=sleep("deadline", delay_s),
    )
    paid = await step(winner, pay, winner, title)
    return [paid, repr(value), await proceed.wait(timeout=MONTH_S)]


async def draft_in_third_attempt(title) -> str:
    if current_job().attempt < 3:
        raise Retry("the model is busy", after=0)
    return await pay("draft", title)


@app.flow("grade")
async def grade(title: str) -> list[str]:
    """It waits in its third attempt. Release 0.10.0 counts from 1 again after a wait."""
    draft = await step("draft", draft_in_third_attempt, title)
    mark = await verdict.wait(timeout=MONTH_S)
    branch = f"attempt-{current_job().attempt}"
    paid = await step(branch, pay, branch, title)
    return [draft, mark, paid, await proceed.wait(timeout=MONTH_S)]


@app.flow("scan")
async def scan(page: str) -> str:
    if page.startswith("blank"):
        raise Fail("the page is blank")
    if page.startswith("slow"):
        await sleep("night", NIGHT_S)
    return await step("scan", pay, "scan", page)


@app.flow("scan-all")
async def scan_all(title: str) -> list[str]:
    """Its map is open beside a sleep, with a completed, a failed and a sleeping child."""

    async def scan_pages():
        pages = [f"{kind} page in {title}" for kind in ("quick", "blank", "slow")]
        scans = await scan.map("pages", pages)
        return ["failed" if isinstance(each, Exception) else each for each in scans]

    winner, scans = await race(sleep=sleep("deadline", MONTH_S), map=scan_pages())
    return [await step(winner, pay, winner, title), *scans]

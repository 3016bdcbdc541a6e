"""An application whose flows sleep, or wait for signals. They are in the records from 0.9.0 on.

Never change its tasks, types, or the names of its steps and waits.
"""

import asyncio

from pydantic import BaseModel

from gaia_grpc.app import App, Signal, sleep, step
from gaia_grpc.client import Retry, current_job
from tests.compat import released_flows

NIGHT_S = 8 * 3_600
MONTH_S = 30 * 86_400

app = App()


class Verdict(BaseModel):
    teacher: str
    points: dict[str, float]


verdict = Signal("verdict", Verdict)
withdrawn = Signal("withdrawn", str)


async def pay(purpose, title) -> str:
    released_flows.provider.calls.append(f"{purpose} {title}")
    current_job().write(f"{purpose}. ")
    return f"{purpose} of {title}"


@app.flow("remind")
async def remind(title: str) -> list[str]:
    """It sleeps after a failed attempt and a sleep that has ended."""
    if current_job().attempt == 1:
        raise Retry("the mail server is busy", after=0)
    draft = await step("draft", pay, "draft", title)
    slept = [await sleep("moment", 0), await sleep("night", NIGHT_S)]
    return [draft, repr(slept), await step("send", pay, "send", title)]


@app.flow("review")
async def review(title: str) -> list[str]:
    draft = await step("draft", pay, "draft", title)
    if await sleep("night", NIGHT_S, unless=verdict):
        return [draft, await step("reminder", pay, "reminder", title)]
    return [draft, repr(await verdict.wait(timeout=NIGHT_S))]


@app.flow("approve")
async def approve(title: str) -> list[str]:
    draft = await step("draft", pay, "draft", title)
    try:
        return [draft, repr(await verdict.wait(timeout=NIGHT_S))]
    except TimeoutError:
        return [draft, "no verdict"]


@app.flow("accept")
async def accept(title: str) -> list[str]:
    slept = await sleep("night", NIGHT_S, unless=verdict)
    return [repr(slept), repr(await verdict.wait(timeout=NIGHT_S)), title]


@app.flow("publish")
async def publish(title: str) -> list[str]:
    """It waits for its signal only after the sleep."""
    await sleep("embargo", NIGHT_S)
    return [repr(await verdict.wait(timeout=MONTH_S)), await step("send", pay, "send", title)]


@app.flow("decide")
async def decide(title: str) -> list[str]:
    waits = [asyncio.create_task(each.wait(timeout=NIGHT_S)) for each in (withdrawn, verdict)]
    done, others = await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
    for each in others:
        each.cancel()
    return [*(repr(each.result()) for each in done), await step("send", pay, "send", title)]


@app.flow("renew")
async def renew(title: str) -> list[str]:
    await sleep("month", MONTH_S)
    return [await step("send", pay, "send", title)]

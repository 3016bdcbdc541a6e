"""A worker of flows that take turns. It runs with the SDK of any release from 0.9.0 on.

Arguments: the cluster's addresses, and a name. Each input line starts or stops it, and is answered.
"""

import asyncio
import sys

import gaia_grpc
from gaia_grpc import app as typed
from gaia_grpc.app import App, Signal, sleep, step
from gaia_grpc.client import Client, Fail, Retry, Worker, current_job

DAY_S = 86_400
app, stop = App(), Signal("stop", str)


def answer_to(question):
    """Long enough that a checksum confirms it."""
    return question.ljust(3_000, ".")


async def answer(question: str) -> str:
    current_job().write(answer_to(question))
    return f"{question} by {sys.argv[2]}"


async def draft() -> None:
    if current_job().attempt == 1:
        raise Retry("the model is busy", after=0)


@app.flow("review")
async def review(turns: int) -> list[str]:
    await step("draft", draft)
    await sleep("moment", 0)
    answers = []
    for turn in range(turns):
        question = await Signal(f"turn-{turn}", str).wait(timeout=DAY_S)
        answers.append(await step(f"answer-{turn}", answer, question))
    return answers


@app.flow("scan")
async def scan(page: str) -> str:
    if page == "blank" and sys.argv[2] == "old":
        raise Fail("the page is blank")
    return await stop.wait(timeout=DAY_S) if page == "slow" else page


@app.flow("chat")
async def chat(_: None) -> list[str]:
    """It needs 0.10.0: it reads messages beside a signal and a map."""

    async def converse():
        while True:
            question = await typed.Mailbox("inbox", str).next(timeout=DAY_S)
            answers.append(await step(f"answer-{len(answers)}", answer, question))

    answers = []
    scans = asyncio.create_task(scan.map("pages", ["blank", "slow"]))
    conversation = asyncio.create_task(converse())
    await stop.wait(timeout=DAY_S)
    conversation.cancel()
    return [*answers, *map(str, await scans)]


async def work(addresses, name):
    async with Client.connect(addresses) as client:
        while await asyncio.to_thread(sys.stdin.readline):
            await app.register(worker := Worker(client, name=name))
            async with worker:
                print(gaia_grpc.__version__, flush=True)
                await asyncio.to_thread(sys.stdin.readline)
            print("stopped", flush=True)


if __name__ == "__main__":
    asyncio.run(work(*sys.argv[1:]))

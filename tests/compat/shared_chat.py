"""A worker of a chat. Under the name "new", it has the call `continue_as_new` behind a patch.

It is started and stopped like shared_waits.py. Without that call it runs with the SDK of 0.11.0.
"""

import asyncio
import sys

import gaia_grpc
from gaia_grpc.app import App, Mailbox, patched, step
from gaia_grpc.client import Client, Worker, current_job

ROUND_TURNS = 3
app, inbox = App(), Mailbox("inbox", str)


async def answer(question: str) -> str:
    current_job().write(text := f"{question} by {sys.argv[2]}\n")
    return text


@app.flow("chat")
async def chat(earlier: list[str] | None) -> list[str]:
    answers, turn = list(earlier or []), 0
    while (question := await inbox.next(timeout=86_400)) != "bye":
        answers.append(await step(f"answer-{turn}", answer, question))
        turn += 1
        if sys.argv[2] == "new" and turn >= ROUND_TURNS and await patched(f"continue-{turn}"):
            return chat.continue_as_new(answers)
    return answers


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

"""A chat that continues as new, for test_endless_chat.py.

Each call of its model is a line in the file BILL: the question, and what the worker has used so far
in CPU seconds and in bytes of responses.
"""

import os
import time
from datetime import timedelta
from pathlib import Path

from gaia_grpc.app import App, Mailbox, step
from gaia_grpc.client import current_job
from gaia_grpc.client.connection import Connection

ROUND_TURNS = 20
app = App()
inbox = Mailbox("inbox", str)
read_bytes = 0


async def counted_call(*arguments, usual=Connection.call, **options):
    global read_bytes
    response = await usual(*arguments, **options)
    read_bytes += response.ByteSize()
    return response


if "BILL" in os.environ:  # only in the worker
    Connection.call = counted_call


def answer_to(question):
    return f"About {question}".ljust(249, ".") + "\n"


def ask_model(question: str) -> str:
    with Path(os.environ["BILL"]).open("a") as file:
        print(question, time.process_time(), read_bytes, file=file)
    current_job().write(answer := answer_to(question))
    return answer


@app.flow("chat")
async def chat(earlier_turns: int) -> int:
    for turn in range(ROUND_TURNS):
        if (question := await inbox.next(timeout=timedelta(days=1))) == "bye":
            return earlier_turns + turn
        await step(f"answer-{turn}", ask_model, question)
    return chat.continue_as_new(earlier_turns + ROUND_TURNS)

"""The manual's chat, for test_chat.py. Each call of its model is a line in the file BILL."""

import os
from datetime import timedelta
from pathlib import Path

from gaia_grpc.app import App, Mailbox, step
from gaia_grpc.client import current_job

app = App()
inbox = Mailbox("inbox", str)


def ask_model(history: list[str]) -> str:
    bill = Path(os.environ["BILL"])
    with bill.open("a") as file:
        file.write(f"{history[-1]}\n")
    if len(bill.read_text().splitlines()) % int(os.environ["FAILS_EVERY"]) == 0:
        raise ConnectionError("HTTP 503")
    answer = f"About {history[-1]}"
    current_job().write(answer + "\n")
    return answer


@app.flow("chat")
async def chat(_: None) -> list[str]:
    history: list[str] = []
    while (question := await inbox.next(timeout=timedelta(days=1))) != "bye":
        history.append(question)
        history.append(await step(f"answer-{len(history)}", ask_model, history))
    return history

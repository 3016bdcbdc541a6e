"""An application whose flows continue as new. They are in the records from 0.12.0 on.

Never change its tasks, types, or the names of its steps and waits.
"""

from dataclasses import dataclass

from gaia_grpc.app import App, step
from gaia_grpc.client import current_job
from tests.compat.released_mailboxes import answer, inbox, proceed
from tests.compat.released_waits import MONTH_S

TURNS_IN_ROUND = 2

app = App()


@dataclass
class Chat:
    title: str
    history: list[str]


@app.flow("endless-chat")
async def chat(state: Chat) -> list[str]:
    """A chat whose title begins with "unread" reads on only after a signal."""
    current_job().write(f"Round {current_job().task.round}. ")
    if state.history and state.title.startswith("unread"):
        await proceed.wait(timeout=MONTH_S)
    for turn in range(TURNS_IN_ROUND):
        question = await inbox.next(timeout=MONTH_S)
        if question == "bye":
            return state.history
        state.history.append(await step(f"answer-{turn}", answer, state.title, question))
    return chat.continue_as_new(state)

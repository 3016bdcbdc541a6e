"""An application with a dialog, and a faulty release of it. They are in the records from 0.13.0 on.

Never change its tasks, types, or the names of its steps and waits.
"""

from gaia_grpc.app import App, Dialog, step
from gaia_grpc.client import Fail
from tests.compat.released_mailboxes import inbox, proceed, verdict
from tests.compat.released_rounds import Chat
from tests.compat.released_waits import MONTH_S, pay

app = App()
faulty_app = App()
"""Its chat fails at the message "bug", and its invoice has renamed a step."""
tutor = Dialog("tutor", str, reply=str)


def declare(release: App, *, is_faulty: bool) -> None:
    @release.task("reply")
    async def reply(state: Chat) -> str:
        if state.history[-1] == "forbidden":
            raise Fail("the model refuses")
        return await pay(state.history[-1], state.title)

    @release.flow("dialog")
    async def chat(state: Chat) -> list[str]:
        """A chat whose title begins with "unread" reads on only after a signal."""
        if state.history and state.title.startswith("unread"):
            await proceed.wait(timeout=MONTH_S)
        turn = await tutor.next(timeout=MONTH_S)
        if is_faulty and turn.message == "bug":
            raise Fail("a bug")
        text = await turn.reply(reply, Chat(state.title, [*state.history, turn.message]))
        if isinstance(text, str):
            state.history.append(text)
        return state.history if turn.message in ("bye", "end") else chat.continue_as_new(state)

    @release.flow("invoice")
    async def invoice(title: str) -> list[str]:
        charged = await step("charge-card" if is_faulty else "charge", pay, "charge", title)
        return [
            charged,
            await verdict.wait(timeout=MONTH_S),
            await step("send", pay, "send", title),
        ]

    @release.flow("quiz")
    async def quiz(title: str) -> list[str]:
        """Its first wait times out, and closes the mailbox."""
        try:
            return [await inbox.next(timeout=0.05, close=True)]
        except TimeoutError:
            return [await verdict.wait(timeout=MONTH_S), await step("mark", pay, "mark", title)]


declare(app, is_faulty=False)
declare(faulty_app, is_faulty=True)

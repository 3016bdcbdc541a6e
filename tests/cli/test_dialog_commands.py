"""`gaia tasks enqueue --ensure` and `gaia tasks ask`, against a flow on real peers."""

import asyncio
import json
import uuid

import pytest

from gaia_grpc.app import App, Dialog
from gaia_grpc.client import Worker, current_job
from tests.support.patience import PATIENCE_S

tutor = Dialog("tutor", list[str], reply=str)
flows = App()


@flows.task("answer")
async def answer(history: list[str]) -> str:
    current_job().write("Thinking")
    return " ".join(history)


@flows.flow("chat")
async def chat(history: list[str]) -> None:
    turn = await tutor.next(timeout=3_600)
    if not turn.message:
        return None
    await turn.reply(answer, history + turn.message)
    return chat.continue_as_new(history + turn.message)


@pytest.fixture
def ensure(gaia):
    """Runs the command with this test's key. Returns the flow's id, and what else it prints."""
    key = uuid.uuid4().hex

    def run(payload):
        code, out, _ = gaia(
            "tasks", "enqueue", "chat", "--key", key, "--ensure", "--payload", payload
        )
        assert code == 0
        return out.strip().split(" ", 1)

    return run


async def test_a_chat_from_its_start_to_its_replacement(gaia, ensure, shared_cluster):
    def talk():
        flow, note = ensure('["why"]')
        assert (note, ensure("[]")) == ("enqueued", [flow, "existed already"])
        ask = ("tasks", "ask", flow, "tutor", "--value")
        reply = gaia(*ask, '["ice","floats"]', "--message-id", "m1")[1].strip()
        assert gaia("tasks", "output", reply, "--follow")[1].strip() == "Thinking"
        assert gaia("tasks", "wait", reply)[1] == '"why ice floats"\n'

        again = gaia(*ask, '[ "ice", "floats" ]', "--message-id", "m1", "--json")[1]
        assert json.loads(again)["replyTaskId"] == reply
        assert gaia(*ask, '["wood"]', "--message-id", "m1")[:2] == (1, "")
        assert len({gaia(*ask, '["too"]')[1] for _ in range(2)}) == 2

        for unanswered in ("5", "[]"):  # of another type; the end of the chat
            code, out, error = gaia(*ask, unanswered)
            assert (code, out, "no reply" in error.lower().replace("_", " ")) == (1, "", True)
        assert gaia("tasks", "wait", flow)[0] == 0
        following, note = ensure("[]")
        assert (following != flow, note) == (True, "enqueued")

    async with shared_cluster.client(timeout=PATIENCE_S) as client:
        worker = Worker(client, name="chats")
        await flows.register(worker)
        async with worker:
            await asyncio.to_thread(talk)


def test_without_a_worker_the_error_names_the_id_of_the_kept_message(gaia, ensure):
    flow, _ = ensure("[]")
    ask = ("tasks", "ask", flow, "tutor", "--timeout", "0.1", "--value")
    assert "--value is not JSON" in gaia(*ask, "ice")[2]
    code, out, error = gaia(*ask, '["ice"]')
    assert (code, out) == (1, "")
    message_id = error.partition("message_id ")[2].partition(",")[0]
    assert message_id in gaia(*ask, '["ice"]', "--message-id", message_id)[2]
    assert "unread messages 1" in " ".join(gaia("tasks", "get", flow)[1].split())

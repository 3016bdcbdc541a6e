"""Unit tests, without a cluster: `pytest examples/tutor`."""

import asyncio
from uuid import uuid4

import pytest
import tutor_tasks
from tutor_tasks import KEPT_EXCHANGES, Message, answer, chat, tutor

from gaia_grpc.client import Fail


@pytest.fixture(autouse=True)
def prompts(monkeypatch):
    """Replaces the model, and returns what it has been given."""
    given = []

    async def model(texts):
        given.append(texts)
        if texts[-1] == "refuse":
            raise Fail("the model refuses")
        yield "About "
        yield texts[-1]

    monkeypatch.setattr(tutor_tasks, "model", model)
    return given


def talk(*texts):
    messages = [Message(id=uuid4(), text=text) for text in texts]
    return asyncio.run(chat.local([], signals={tutor: messages}))


def test_a_reply_is_streamed():
    store = {}
    assert asyncio.run(answer.local(["ice"], store)) == store["output"] == "About ice"


def test_the_model_gets_the_earlier_exchanges(prompts):
    assert [each.reply for each in talk("ice", "wood")] == ["About ice", "About wood"]
    assert prompts == [["ice"], ["ice", "About ice", "wood"]]


def test_the_chat_outlives_a_failed_reply(prompts):
    assert [each.outcome for each in talk("refuse", "ice")] == ["failed", "answered"]
    assert prompts[-1] == ["ice"]


def test_the_state_keeps_only_the_last_exchanges():
    texts = [f"question {number}" for number in range(KEPT_EXCHANGES + 2)]
    assert [each.message.text for each in talk(*texts)] == texts[2:]

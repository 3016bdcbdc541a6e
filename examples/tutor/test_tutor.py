"""Unit tests, without a cluster: `pytest examples/tutor`."""

import asyncio
from uuid import uuid4

import pytest
import tutor_model
import tutor_tasks
from tutor_tasks import ASKING, Message, answer, approval, chat, prompt_for, tutor

from gaia_grpc.client import Fail


@pytest.fixture(autouse=True)
def prompts(monkeypatch):
    """Makes the mock quick, and returns the texts that it has been given."""
    given = []

    def words(messages):
        given.append(texts := [each["content"] for each in messages[1:]])
        yield "About "
        yield texts[-1]

    monkeypatch.setattr(tutor_tasks, "MODEL", None)
    monkeypatch.setattr(tutor_model, "words", words)
    return given


def talk(*texts):
    messages = [Message(id=uuid4(), text=text) for text in texts]
    return asyncio.run(chat.local([], signals={tutor: messages}))


def test_a_reply_is_streamed():
    store = {}
    assert asyncio.run(answer.local(prompt_for([], "ice"), store)) == store["output"] == "About ice"


@pytest.mark.parametrize(
    ("signals", "text"),
    [({approval: True}, "the solution"), ({approval: False}, "only a hint"), ({}, "not answered")],
)
def test_the_solution_needs_the_teacher(signals, text):
    store = {}
    reply = asyncio.run(answer.local(prompt_for([], "The solution?"), store, signals=signals))
    assert reply == store["output"]
    assert text in reply.removeprefix(ASKING)


def test_the_model_gets_the_earlier_exchanges(prompts):
    assert [each.reply for each in talk("ice", "wood")] == ["About ice", "About wood"]
    assert prompts == [["ice"], ["ice", "About ice", "wood"]]


def test_the_chat_outlives_a_failed_reply(prompts, monkeypatch):
    async def complete(messages, *, may_ask, real=tutor_tasks.complete):
        if messages[-1]["content"] == "refuse":
            raise Fail("the model refuses")
        return await real(messages, may_ask=may_ask)

    monkeypatch.setattr(tutor_tasks, "complete", complete)
    assert [each.outcome for each in talk("refuse", "ice")] == ["failed", "answered"]
    assert prompts == [["ice"]]


def test_the_state_keeps_more_than_the_prompt_and_counts_what_it_drops(prompts, monkeypatch):
    monkeypatch.setattr(tutor_tasks, "EXCHANGES_IN_PROMPT", 1)
    monkeypatch.setattr(tutor_tasks, "MAX_STATE_BYTES", 400)
    assert [each.number for each in talk(*"abcde")] == [3, 4, 5]
    assert prompts[-1] == ["d", "About d", "e"]

"""The messages of providers' libraries arrive as they were sent, or their sender refuses them."""

import os
import random
import warnings
from functools import cache
from importlib import import_module

import pytest
from pydantic import BaseModel, create_model

from gaia_grpc.app import Mailbox, Signal, step
from gaia_grpc.errors import InvalidArgumentError
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.support.random_values import UndrawableError, draw_value
from tests.support.served_peer import TIMEOUT_S

# ruff: noqa: F811 - the fixture is imported

pytestmark = [pytest.mark.twin_only, pytest.mark.slow]

SEEDS = 300 if os.environ.get("GAIA_LONG") else 25
LEAST_ACCEPTED = {
    "openai.types.chat:ChatCompletionMessageParam": 1,
    "openai.types.chat:ChatCompletion": 1,
    "openai.types.responses:ResponseInputItemParam": 1,
    "openai.types.responses:Response": 1,
    # A block may be a model or a dict, and only a step's value can tell these apart.
    "anthropic.types:MessageParam": 0.8,
    "anthropic.types:Message": 1,
    # Its validators replace some drawn parts, such as a deprecated one.
    "pydantic_ai.messages:ModelMessage": 0.6,
}


@cache
def kind_of(name):
    module, _, name = name.partition(":")
    return getattr(import_module(module), name)


def described(value):
    """`==` would compare the copy that a provider's SDK keeps of a field with an alias."""
    if isinstance(value, BaseModel):
        fields = {name: getattr(value, name) for name in type(value).model_fields}
        return type(value), value.model_fields_set & fields.keys(), described(fields)
    if isinstance(value, dict):
        return {key: described(each) for key, each in value.items()}
    return [*map(described, value)] if isinstance(value, list) else (type(value), value)


def drawn(kind):
    for seed in range(SEEDS):
        try:
            with warnings.catch_warnings(action="ignore"):
                yield [draw_value(random.Random(seed), kind)]
        except UndrawableError:
            continue


@pytest.mark.parametrize(("name", "least"), LEAST_ACCEPTED.items())
async def test_as_an_argument_step_child_signal_message_state_and_result(rig, name, least):
    history = list[kind_of(name)]
    signal, inbox, seen = Signal("signal", history, lasting=True), Mailbox("inbox", history), []

    async def keep(messages: history) -> history:
        return messages

    child = rig.app.task("child")(keep)

    @rig.app.flow("chat")
    async def chat(state: tuple[int, history]) -> history:
        turn, messages = state
        seen.append(messages)
        if turn:
            return messages
        seen.append(messages := await step("keep", keep, messages))
        seen.extend(await child.map("child", [messages]))
        seen.append(await signal.wait(timeout=TIMEOUT_S))
        return chat.continue_as_new((1, await inbox.next(timeout=TIMEOUT_S)))

    accepted, refusals = 0, []
    async with rig.worker():
        for messages in drawn(kind_of(name)):
            try:
                handle = await chat.enqueue((0, messages))
            except InvalidArgumentError as error:
                refusals.append(error.message)
                continue
            await handle.send(signal, messages)
            await handle.send(inbox, messages)
            seen.append(await handle.result(timeout=TIMEOUT_S))
            assert len(seen) >= 6
            assert described(seen) == [described(messages)] * len(seen)
            accepted, seen[:] = accepted + 1, []
    assert accepted >= least * (accepted + len(refusals)) > 0, refusals
    assert all(" arrives as " in each or " changes" in each for each in refusals), refusals


@pytest.mark.parametrize("library", ["openai", "anthropic"])
def test_a_response_in_a_history_is_refused_by_name_and_its_dump_arrives(library):
    if library == "openai":
        kind = kind_of("openai.types.chat:ChatCompletionMessageParam")
        model = kind_of("openai.types.chat:ChatCompletionMessage")(
            role="assistant", content="Yes", annotations=[]
        )
    else:
        kind = kind_of("anthropic.types:MessageParam")
        model = kind_of("anthropic.types:TextBlock")(type="text", text="Yes")

    def history(part):
        return [part if library == "openai" else {"role": "assistant", "content": [part]}]

    codec = Signal("history", list[kind])._codec
    with pytest.raises(InvalidArgumentError, match=rf"{type(model).__name__}.*model_dump"):
        codec.encode(history(model))
    sent = history(model.model_dump(exclude_none=True))
    assert codec.decode(codec.encode(sent)) == sent


@pytest.mark.parametrize(
    "name", ["openai.types.chat:ChatCompletionMessageParam", "anthropic.types:MessageParam"]
)
def test_a_model_may_have_messages_with_parts(name):
    kind = create_model("Chat", messages=list[kind_of(name)])
    messages = [{"role": "user", "content": [{"type": "text", "text": "Why?"}]}]
    codec = Signal("chat", kind)._codec
    assert codec.decode(codec.encode(kind(messages=messages))).messages == messages

"""Mailboxes, without a cluster."""

import asyncio
from contextlib import suppress

import pytest

from gaia_grpc.app import After, App, Mailbox, Signal, sleep, step
from gaia_grpc.client import Fail, Retry
from gaia_grpc.errors import InvalidArgumentError, UndecodableError
from tests.client.test_typed_waits import DAY, attempt, child, race

inbox = Mailbox("inbox", str)


async def test_messages_keep_their_order_and_a_timeout_closes_nothing(caplog):
    async def body():
        seen = []
        while "bye" not in seen:
            try:
                seen.append(await inbox.next(timeout=DAY))
            except TimeoutError:
                seen.append("timeout")
        return seen

    messages = ["yes", "yes", After(2.5 * DAY, "late"), "bye"]
    seen = await attempt(body, signals={inbox: messages})
    assert (seen, caplog.messages) == (["yes", "yes", "timeout", "timeout", "late", "bye"], [])


async def test_a_cancelled_call_loses_no_message():
    async def body():
        winners = await race(message=inbox.next(timeout=9 * DAY), timer=sleep("timer", DAY))
        return [*winners, await inbox.next(timeout=9 * DAY)]

    assert await attempt(body, signals={inbox: [After(2 * DAY, "hi")]}) == ["timer", "hi"]


async def test_concurrent_readers_get_one_message_each():
    def body():
        return asyncio.gather(*(inbox.next(timeout=DAY) for _ in range(3)))

    assert await attempt(body, signals={inbox: ["a", After(5, "b"), "c"]}) == ["a", "b", "c"]


async def test_a_signal_stops_a_conversation_and_unread_messages_are_reported(caplog):
    stop, answered = Signal("stop", None), []

    async def converse():
        for turn in range(9):
            await step(f"answer-{turn}", answered.append, await inbox.next(timeout=DAY))

    messages = [After(1, "a"), After(2, "b"), After(4, "c"), "d"]
    signals = {inbox: messages, stop: After(3, None)}
    winners = await attempt(
        lambda: race(chat=converse(), stop=stop.wait(timeout=DAY)), signals=signals
    )
    assert (winners, answered) == (["stop"], ["a", "b"])
    assert caplog.messages == ["flow local ends without having read 2 of its messages"]


async def answer_until(stop, answer):
    """Races each message against one wait for the signal."""
    answers, stopped = [], asyncio.create_task(stop.wait(timeout=DAY))
    while True:
        message = asyncio.create_task(inbox.next(timeout=DAY))
        await asyncio.wait([message, stopped], return_when=asyncio.FIRST_COMPLETED)
        if not message.done():
            message.cancel()
            return answers
        answers.append(await step(f"answer-{len(answers)}", answer, message.result()))


@pytest.mark.parametrize("stop_s", [0, 1])
async def test_a_signal_overtakes_no_earlier_message_in_any_run(stop_s, caplog):
    stop, answered = Signal("stop", None), []

    async def body():
        await answer_until(stop, answered.append)
        await sleep("replay", DAY)
        return [await inbox.next(timeout=DAY)]

    signals = {inbox: ["a", "b", "c", After(2, "late")], stop: After(stop_s, None)}
    assert await attempt(body, signals=signals) == ["late"]
    assert (answered, caplog.messages) == (["a", "b", "c"], [])


@pytest.mark.parametrize("is_late", [False, True])
async def test_a_listener_gets_the_messages_that_come_with_the_signal_that_ends_it(is_late):
    stop = Signal("stop", None)

    async def body():
        async def listen():
            while True:
                votes.append(await inbox.next(timeout=DAY))

        votes = []
        if is_late:
            await sleep("first", 1)
        await race(stop=stop.wait(timeout=DAY), listen=listen())
        return votes

    assert await attempt(body, signals={inbox: ["a", "b", "c"], stop: None}) == ["a", "b", "c"]


async def test_a_step_can_not_read_an_earlier_message_either():
    async def body():
        await sleep("first", 1)
        return await step("read", inbox.next, timeout=DAY)

    with pytest.raises(Fail, match="outside its steps"):
        await attempt(body, signals={inbox: ["a"]})


@pytest.mark.parametrize("waits", [False, True])
async def test_a_flow_that_never_asks_for_its_messages_is_reported(waits, caplog):
    async def body():
        if waits:
            await sleep("first", DAY)

    await attempt(body, signals={inbox: ["a"]})
    assert caplog.messages == ["flow local ends without having read 1 of its messages"]


@pytest.mark.parametrize("reader", ["parent", "child"])
async def test_local_reports_no_message_that_is_for_another_of_its_flows(reader, caplog):
    async def read_as(role):
        return [await inbox.next(timeout=DAY)] if role == reader else []

    @App().flow("inner")
    async def inner(_: None) -> list[str]:
        return await read_as("child")

    async def body():
        return [*await read_as("parent"), *(await inner.map("inner", [None]))[0]]

    assert (await attempt(body, signals={inbox: ["a"]}), caplog.messages) == (["a"], [])


async def test_a_message_of_another_type_can_be_skipped():
    async def body():
        with suppress(UndecodableError):
            return await inbox.next(timeout=DAY)
        return await inbox.next(timeout=DAY)

    assert await attempt(body, signals={Mailbox("inbox", int | str): [7, "hi"]}) == "hi"


async def test_a_retry_from_the_start_can_not_discard_a_read_message():
    async def body():
        await inbox.next(timeout=DAY)
        raise Retry(from_start=True)

    with pytest.raises(Fail, match="can't discard signals"):
        await attempt(body, signals={inbox: ["hi"]})


async def test_a_flow_whose_message_was_deleted_fails_with_the_remedy():
    store = {}
    assert await attempt(lambda: inbox.next(timeout=DAY), store, signals={inbox: ["hi"]}) == "hi"
    store["messages"]["inbox"].clear()
    with pytest.raises(Fail, match=r"was deleted.*--from-start"):
        await attempt(lambda: inbox.next(timeout=DAY), store)


async def test_wrong_arguments_are_refused():
    with pytest.raises(InvalidArgumentError, match="needs a list of messages"):
        await child.local(None, signals={inbox: "hi"})
    with pytest.raises(InvalidArgumentError, match="message_id is for a Mailbox"):
        await child.handle("t-1").send(Signal("verdict", str), "good", message_id="1")

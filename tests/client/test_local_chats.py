"""A long-lived flow in a unit test: its state, its clock, its output and further messages."""

import time

import pytest

from gaia_grpc.app import After, App, Dialog, Mailbox, Signal, sleep, step
from gaia_grpc.client import Fail, current_job
from gaia_grpc.client._typed.stand_ins import _local
from gaia_grpc.errors import InvalidArgumentError, OutOfRangeError
from gaia_grpc.state.base.settings import Settings

DAY_S = 86_400
app = App()
tutor, inbox, stop = Dialog("tutor", str, reply=str), Mailbox("inbox", str), Signal("stop", bool)


@app.task("answer")
async def answer(question: str) -> str:
    return question.upper()


@app.flow("chat")
async def chat(history: list[str]) -> None:
    try:
        turn = await tutor.next(timeout=DAY_S)
    except TimeoutError:
        return chat.continue_as_new(history)
    if turn.message == "bye":
        return None
    return chat.continue_as_new([*history, await turn.reply(answer, turn.message)])


@app.flow("notes")
async def notes(count: int) -> list[str]:
    """Reads so many messages in one round. A timeout counts as one."""
    read = []
    for number in range(count):
        try:
            read.append(await step(f"note-{number}", str, await inbox.next(timeout=DAY_S)))
        except TimeoutError:
            read.append("-")
    if read[-1] == "-":
        raise Fail("silence")
    return read


@pytest.mark.parametrize(
    ("messages", "state"),
    [
        ([], ["Hi"]),
        (["ice", "wood"], ["Hi", "ICE", "WOOD"]),
        (["ice", After(5 * DAY_S + 1, "wood")], ["Hi", "ICE", "WOOD"]),
        (["ice", "bye"], None),
    ],
)
async def test_the_state_of_an_endless_chat_after_its_last_message(messages, state):
    assert await chat.local_state(["Hi"], signals={tutor: messages}) == state


async def test_the_state_reflects_a_late_signal():
    @App().flow("poll")
    async def poll(days: int) -> None:
        return poll.continue_as_new(days + 1 if await sleep("day", DAY_S, unless=stop) else -days)

    stop = Signal("stop", bool, lasting=True)
    assert await poll.local_state(0, signals={stop: After(3.5 * DAY_S, True)}) == -3


async def test_only_rounds_without_a_message_count_as_endless(monkeypatch):
    monkeypatch.setattr(_local, "MAX_ROUNDS", 3)
    messages = [After(number * 2 * DAY_S, "a") for number in range(6)]
    assert await chat.local_state([], signals={tutor: messages}) == ["A"] * 6
    with pytest.raises(Fail, match="use local_state"):
        await chat.local([], signals={tutor: messages})


async def test_a_second_call_continues_the_chat_with_further_messages():
    store = {}
    assert await chat.local_state([], store, signals={tutor: ["ice"]}) == ["ICE"]
    assert await chat.local_state([], store, signals={tutor: ["ice", "ice"]}) == ["ICE", "ICE"]


async def test_the_store_has_the_output_of_a_round_without_messages():
    @App().flow("greeting")
    async def greeting(count: int) -> None:
        current_job().write("Hi")
        return greeting.continue_as_new(count + 1)

    assert (await greeting.local_state(0, store := {}), store["output"]) == (1, "Hi")


@pytest.mark.parametrize(
    ("mistake", "error", "text"),
    [
        (lambda turn: step("reply", turn.reply, answer, "a"), Fail, "outside its steps"),
        (lambda turn: step("read", inbox.next, timeout=1), Fail, "outside its steps"),
        (lambda turn: turn.reply(str.upper, "a"), Fail, "a function of @app.task"),
        (lambda turn: inbox.next(timeout="5s"), InvalidArgumentError, "^timeout must be"),
    ],
    ids=["reply in a step", "next in a step", "reply by a function", "timeout"],
)
async def test_a_mistake_in_a_chat_is_named(mistake, error, text):
    @App().flow("wrong")
    async def wrong(_: None) -> None:
        await mistake(await tutor.next(timeout=DAY_S))

    with pytest.raises(error, match=text):
        await wrong.local(None, signals={tutor: ["ice"]})


async def test_a_reply_or_a_read_after_the_flow_is_refused():
    @App().flow("keeping")
    async def keeping(_: None) -> None:
        turns.append(await tutor.next(timeout=DAY_S))

    turns = []
    await keeping.local(None, signals={tutor: ["ice"]})
    for call in (turns[0].reply(answer, "ice"), tutor.next(timeout=DAY_S)):
        with pytest.raises(Fail, match=r"only in a function of @app\.flow"):
            await call


@pytest.mark.parametrize("wait", [lambda: inbox.next(timeout=1), lambda: sleep("nap", 1)])
async def test_a_task_that_waits_is_told_to_be_a_flow(wait):
    @App().task("waiting")
    async def waiting(_: None) -> None:
        await wait()

    with pytest.raises(Fail, match=r"only in a function of @app\.flow"):
        await waiting.local(None)


async def test_a_further_message_is_sent_after_the_waits_of_the_first_call():
    @App().flow("reminding")
    async def reminding(_: None) -> list[float]:
        await inbox.next(timeout=DAY_S)
        await sleep("pause", DAY_S)
        if len(store["messages"]["inbox"]) == 1:
            raise Fail("not yet")
        await inbox.next(timeout=DAY_S)
        return [at / 1000 for at, _ in store["messages"]["inbox"]]

    with pytest.raises(Fail, match="not yet"):
        await reminding.local(None, store := {}, signals={inbox: ["a"]})
    assert await reminding.local(None, store, signals={inbox: ["a", "b"]}) == [0, DAY_S]


@pytest.mark.parametrize("messages", [[], ["c"], ["a", "c"], ["b", "a", "c"]])
async def test_a_second_call_can_not_take_messages_back(messages):
    with pytest.raises(Fail, match="silence"):
        await notes.local(3, store := {}, signals={inbox: ["a", "b"]})
    with pytest.raises(InvalidArgumentError, match="list those first"):
        await notes.local(3, store, signals={inbox: messages})
    assert await notes.local(4, store, signals={inbox: [*"abc"]}) == [*"ab-c"]


async def test_a_step_that_reads_the_clock_sees_the_skipped_time():
    flows = App()

    @flows.task("look")
    async def look(_: None) -> float:
        return await step("now", time.time)

    @flows.flow("daily")
    async def daily(times: list[float]) -> list[float]:
        times = [*times, await step("now", time.time)]
        await sleep("day", DAY_S)
        if len(times) < 3:
            return daily.continue_as_new(times)
        return times + await look.map("child", [None])

    times = [*await daily.local([]), await step("outside", time.time)]
    assert [round((each - time.time()) / DAY_S) for each in times] == [0, 1, 2, 3, 0]


@app.flow("write")
async def write(sizes_kib: list[int]) -> None:
    """Writes each size in a round of its own."""
    current_job().write("é" * 512 * sizes_kib[0])
    await sleep("pause", 1)
    return write.continue_as_new(sizes_kib[1:]) if sizes_kib[1:] else None


@pytest.mark.parametrize("sizes_kib", [[1024], [512] * 5, [513, 1024], [300, 300, 724]])
async def test_output_that_a_cluster_accepts(sizes_kib):
    await write.local(sizes_kib, store := {})
    assert len(store["output"]) == 512 * sum(sizes_kib)


@pytest.mark.parametrize("sizes_kib", [[1025], [512, 513], [200, 200, 625], [300, 300, 725]])
async def test_output_that_a_cluster_refuses(sizes_kib):
    with pytest.raises(OutOfRangeError, match="max_output_kib"):
        await write.local(sizes_kib)


async def test_the_limit_of_output_is_the_default_or_that_of_the_store():
    @app.flow("parent")
    async def parent(_: None) -> list[str]:
        return [repr(each) for each in await write.map("writes", [[2048]])]

    assert Settings().integer("task.max_output_kib") == _local.MAX_OUTPUT_KIB
    assert await parent.local(None, {"max_output_kib": 2048}) == ["None"]
    assert "too large" in (await parent.local(None))[0]

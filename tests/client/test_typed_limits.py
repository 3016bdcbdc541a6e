"""The warnings before a flow's limits, and for I/O outside steps, without a cluster."""

import asyncio
import threading
from contextlib import asynccontextmanager, suppress

import anyio
import pytest

from gaia_grpc.app import After, Mailbox, sleep, step
from gaia_grpc.client import Fail
from gaia_grpc.client._typed.waits import _limits, _mailboxes
from tests.client import timer_shapes
from tests.client.test_typed_mailboxes import inbox
from tests.client.test_typed_waits import DAY, attempt, child, race, verdict

NEAR = "task local has used 80 % of "
IN_IO = "flow local leaves its worker for a wait while {} seems to await something outside a step"


def warnings(caplog, separator=";"):
    return [each.partition(separator)[0] for each in caplog.messages]


async def test_a_flow_is_warned_once_before_its_steps_are_too_large(caplog):
    counts = []

    async def body():
        for number in range(9):
            await step(f"page-{number}", str.ljust, "", 110_000)
            await sleep(f"pause-{number}", 1)
            await step(f"count-{number}", lambda: counts.append(len(caplog.messages)))

    await attempt(body)
    assert (counts, warnings(caplog)) == ([0] * 7 + [1] * 2, [NEAR + "the 1 MiB for its steps"])
    assert "continue in a new task" in caplog.text
    assert "return flow.continue_as_new(state)" in caplog.text


@pytest.mark.parametrize(("size", "count"), [(4, 0), (5, 1), (6, 1), (7, 1), (8, 1)])
async def test_a_flow_is_warned_once_before_it_has_too_many_children(
    size, count, monkeypatch, caplog
):
    async def body():
        await child.map("many", [None] * size)
        for number in range(3):
            await sleep(f"pause-{number}", 1)

    monkeypatch.setattr(_limits, "MAX_CHILDREN", 10)
    await attempt(body)
    assert warnings(caplog) == [NEAR + "its 10,000 children"] * count


@pytest.mark.parametrize("gap_s", [0, 1, 3], ids=["backlog", "one by one", "with timeouts"])
@pytest.mark.parametrize(("limit", "value"), [("MAX_MESSAGES", 10), ("MAX_MAILBOX_BYTES", 30)])
async def test_a_flow_is_warned_once_before_its_mailbox_is_full(
    limit, value, gap_s, monkeypatch, caplog
):
    counts = {}

    async def body():
        read_count = 0
        while read_count < 10:
            with suppress(TimeoutError):
                await inbox.next(timeout=2)
                counts.setdefault(read_count := read_count + 1, len(caplog.messages))
        await sleep("replay", 1)

    monkeypatch.setattr(_mailboxes, limit, value)
    await attempt(body, signals={inbox: [After(gap_s * at, "a") for at in range(10)]})
    assert list(counts.values()) == [0] * 8 + [1] * 2
    assert warnings(caplog) == [NEAR + "its mailbox inbox"]
    assert "return flow.continue_as_new(state)" in caplog.text


async def query(awaitable):
    await awaitable


@pytest.mark.parametrize(
    "io",
    [asyncio.Future, timer_shapes.long_sleep, lambda: anyio.Event().wait()],
    ids=["future", "sleep", "anyio"],
)
@pytest.mark.parametrize("place", ["branch", "main", "group"])
async def test_io_outside_steps_beside_a_wait_is_reported(io, place, caplog):
    async def body():
        if runs:
            return
        runs.append(1)
        if place == "branch":
            await asyncio.gather(verdict.wait(timeout=DAY), sleep("pause", DAY), query(io()))
        elif place == "group":
            await timer_shapes.in_group(verdict.wait(timeout=DAY), query(io()))
        else:
            runs.append(asyncio.create_task(verdict.wait(timeout=DAY)))
            await query(io())

    runs = []
    with pytest.raises(Fail, match="returns where it had called the signal 'verdict'"):
        await attempt(body)  # the second run returns at once
    assert warnings(caplog, ".") == [IN_IO.format("query")]


@pytest.mark.parametrize(
    "shape",
    [
        timer_shapes.in_gather,
        timer_shapes.in_group,
        timer_shapes.in_wait,
        timer_shapes.in_shield,
        timer_shapes.in_as_completed,
        lambda wait: query(asyncio.create_task(wait)),
    ],
)
async def test_a_branch_that_awaits_a_wait_is_not_reported(shape, caplog):
    await attempt(lambda: shape(sleep("pause", DAY)))
    assert caplog.messages == []


async def in_generator(wait):
    async def events():
        yield await asyncio.wait([asyncio.create_task(wait)])

    async for _ in events():
        pass


async def in_context_manager(wait):
    @asynccontextmanager
    async def open_group():
        async with asyncio.TaskGroup() as group:
            yield group

    async with open_group() as group:
        group.create_task(wait)


@pytest.mark.parametrize("shape", [in_generator, in_context_manager])
async def test_a_branch_behind_an_async_generator_is_not_reported(shape, caplog):
    await attempt(lambda: shape(sleep("pause", DAY)))
    assert caplog.messages == []


async def test_a_stalled_async_generator_is_not_taken_for_changed_code(caplog):
    async def events():
        yield await (asyncio.Event().wait() if len(runs) == 2 else asyncio.sleep(0))

    async def branch():
        await anext(events())
        await sleep("night", DAY)

    async def pauses():
        await sleep("first", 1)
        await sleep("second", 1)

    async def body():
        runs.append(1)
        await asyncio.gather(pauses(), branch())

    runs = []
    await attempt(body)
    assert (len(runs), caplog.messages) == (4, [])


async def test_branches_that_await_each_other_are_not_reported(caplog):
    votes = Mailbox("votes", str)

    async def body():
        async def produce():
            queue.put_nowait(await votes.next(timeout=DAY))

        queue = asyncio.Queue()
        return await asyncio.gather(produce(), produce(), queue.get(), child.map("map", [None]))

    assert (await attempt(body, signals={votes: [After(1, "a"), After(2, "b")]}))[2] == "a"
    assert caplog.messages == []


@pytest.fixture
def agent():
    return pytest.importorskip("pydantic_ai").Agent("test")


@pytest.mark.parametrize("is_in_step", [False, True])
async def test_an_agent_beside_a_signal_is_reported_unless_it_runs_in_a_step(
    agent, is_in_step, caplog
):
    @agent.instructions
    def instructions() -> str:  # a plain function runs in a thread
        if not is_in_step:
            has_ended.wait(60)
        return "Be brief."

    async def answer() -> str:
        return (await agent.run("Why does ice float?")).output

    def body():
        work = step("answer", answer) if is_in_step else answer()
        return race(stop=verdict.wait(timeout=2 * DAY), answer=work)

    has_ended = threading.Event()
    winners = await attempt(body, signals={verdict: After(DAY, None)})
    has_ended.set()
    assert winners == ["answer" if is_in_step else "stop"]
    assert (IN_IO.format(answer.__qualname__) in caplog.text) != is_in_step


async def test_an_agent_whose_tool_waits_is_not_reported(agent, caplog):
    @agent.tool_plain
    async def ask_teacher() -> str | None:
        return await verdict.wait(timeout=2 * DAY)

    async def body():
        return (await agent.run("May I go?")).output

    assert "yes" in await attempt(body, signals={verdict: After(DAY, "yes")})
    assert caplog.messages == []

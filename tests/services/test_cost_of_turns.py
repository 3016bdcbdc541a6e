"""A turn of a flow writes and reads only what is new, through a worker and the client port."""

import asyncio

import pytest
from gaia.command.v1.command_pb2 import Command
from gaia.task.v1 import task_pb2

from gaia_grpc.app import Mailbox, Signal, sleep, step
from gaia_grpc.client import current_job
from gaia_grpc.client._typed.replay._run import current_run
from gaia_grpc.client._typed.waits._children import Children, Wait
from gaia_grpc.client._typed.waits._keys import end_ms_of
from gaia_grpc.client.tasks import TasksApi
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.state.base.commands import LONG_FLOWS_LEVEL
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.services.test_typed_waits import DAY_S, blocked
from tests.support.served_peer import TIMEOUT_S

# ruff: noqa: F811 - the fixture is imported

pytestmark = pytest.mark.twin_only

inbox, stop = Mailbox("inbox", int), Signal("stop", None)
REPORT = "a long report, " * 2_000


def answer_to(turn: int) -> str:
    return f"{turn} ".ljust(2_000, "x")


async def bytes_of_turn(rig, task_id, wake):
    """Returns what the log gains from a wake to the next wait."""
    await blocked(rig, task_id)
    first = rig.node.machine.applied_index + 1
    await wake()
    await blocked(rig, task_id)
    return sum(each.size_bytes for each in await rig.node.log_entries(first, 1_000))


async def output_of(handle):
    return "".join([each.text async for each in handle.output()])


@pytest.mark.slow
@pytest.mark.parametrize("writes_in_step", [True, False])
@pytest.mark.parametrize("turns", [12, pytest.param(240, marks=pytest.mark.long)])
async def test_a_late_turn_of_a_chat_adds_at_most_10_kb_to_the_log(rig, turns, writes_in_step):
    async def stream(turn: int) -> str:
        current_job().write(answer_to(turn))
        return answer_to(turn)

    @rig.app.flow("chat")
    async def chat(_: None) -> None:
        for turn in range(turns):
            await inbox.next(timeout=DAY_S)
            if writes_in_step:
                await step(f"answer-{turn}", stream, turn)
            else:
                current_job().write(await step(f"answer-{turn}", answer_to, turn))
        await stop.wait(timeout=DAY_S)

    task = await rig.start(chat, None)
    for _ in range(turns - 1):
        await rig.tasks.send_message(task, "inbox", b"1")
    async with rig.worker():
        handle = chat.handle(task.task_id)
        size_bytes = await bytes_of_turn(rig, task.task_id, lambda: handle.send(inbox, 1))
        await handle.send(stop, None)
        assert await output_of(handle) == "".join(map(answer_to, range(turns)))
    assert 4_000 < size_bytes <= 10_000


@pytest.mark.parametrize("kind", ["sleep", "signal", "map", "step"])
async def test_a_report_is_not_sent_again_after_any_kind_of_wait(rig, kind):
    part = rig.app.remote("part", None, None)

    async def write() -> None:
        current_job().write(REPORT)

    @rig.app.flow("report")
    async def report(_: None) -> None:
        await (step("write", write) if kind == "step" else write())
        if kind == "sleep":
            await sleep("poll", 1)
        elif kind == "map":
            await part.map("parts", [None])
        else:
            await stop.wait(timeout=DAY_S)
        await Signal("end", None).wait(timeout=DAY_S)

    async def wake():
        rig.node.advance(1_000)
        if kind == "map":
            await rig.tasks.cancel(await anext(rig.tasks.list(task_type="part")))
        elif kind != "sleep":
            await handle.send(stop, None)

    async with rig.worker():
        handle = await report.enqueue(None)
        assert await bytes_of_turn(rig, handle.task_id, wake) < 2_000
        await handle.send(Signal("end", None), None)
        assert await output_of(handle) == REPORT


async def test_a_retried_step_that_writes_something_else_costs_only_its_own_output(rig):
    async def write(text: str) -> None:
        current_job().write(text)
        if text.endswith("attempt 1"):
            raise ConnectionError

    @rig.app.flow("report")
    async def report(_: None) -> None:
        await step("report", write, REPORT)
        await stop.wait(timeout=DAY_S)
        await step("summary", write, f"attempt {current_job().attempt}")
        await sleep("day", DAY_S)

    async with rig.worker():
        handle = await report.enqueue(None)
        await blocked(rig, handle.task_id)
        first = rig.node.machine.applied_index + 1
        await handle.send(stop, None)
        await blocked(rig, handle.task_id)
        await handle.cancel()
        assert (await anext(rig.tasks.output(handle.task_id))).text == f"{REPORT}attempt 2"
    entries = await rig.node.log_entries(first, 1_000)
    # The retry rewrites the journal, which has the report once.
    assert sum(each.size_bytes for each in entries) < 1.5 * len(REPORT)


async def test_a_task_that_has_never_waited_tries_no_checksum(rig, monkeypatch):
    async def write(tasks, task, data, real=TasksApi.write, **options):
        rig.calls["checksums" if options["skipped_crc32"] is not None else "writes"] += 1
        return await real(tasks, task, data, **options)

    @rig.app.task("report")
    async def report(_: None) -> None:
        current_job().write(REPORT)

    monkeypatch.setattr(TasksApi, "write", write)
    async with rig.worker():
        await rig.run(report, None)
    assert rig.calls == {"writes": 1}


@pytest.mark.parametrize("cause", ["other bytes", "old level"])
async def test_after_a_refused_checksum_the_bytes_are_sent(rig, cause):
    if cause == "old level":
        rig.node.machine._context.feature_level = LONG_FLOWS_LEVEL - 1

    @rig.app.flow("report")
    async def report(_: None) -> None:
        rig.calls["run"] += cause == "other bytes"
        current_job().write(f"{rig.calls['run']} {REPORT}")
        await stop.wait(timeout=DAY_S)
        current_job().write("end")

    async with rig.worker():
        handle = await report.enqueue(None, max_retries=0)
        await blocked(rig, handle.task_id)
        await handle.send(stop, None)
        await handle.result(timeout=TIMEOUT_S)
        assert await output_of(handle) == f"{rig.calls['run']} {REPORT}end"


@pytest.mark.slow
async def test_reading_100_messages_beside_a_signal_reads_at_most_400_children(rig, monkeypatch):
    async def count(*arguments, read=Children.read):
        rig.calls["children"] += len(children := await read(*arguments))
        return children

    async def double(number: int) -> int:
        rig.node.advance(1)
        return 2 * number

    @rig.app.flow("collect")
    async def collect(_: None) -> int:
        stopped, total = asyncio.create_task(stop.wait(timeout=DAY_S)), 0
        for number in range(100):
            total += await step(f"store-{number}", double, await inbox.next(timeout=DAY_S))
        stopped.cancel()
        return total

    monkeypatch.setattr(Children, "read", count)
    task = await rig.start(collect, None)
    for number in range(100):
        await rig.tasks.send_message(task, "inbox", b"%d" % number)
    rig.node.advance(1)
    async with rig.worker():
        assert (await rig.wait(task)).result == b"9900"
    assert 100 < rig.calls["children"] <= 400


@pytest.mark.parametrize("change", ["end", "new child"])
@pytest.mark.parametrize("has_caught_up", [False, True])
async def test_no_change_is_missed_after_a_skip_of_the_clock_is_taken_back(
    rig, has_caught_up, change
):
    async def do(**body):
        await rig.node.propose(Command(**body).SerializeToString(), timeout_s=TIMEOUT_S)

    async def take_skip_back():
        await do(catch_up={"to_ms": real_ms, "clocks": 2, "agreed": True})
        await do(take_back_skips={})
        assert rig.node.machine.calendar.taken_back_ms == skip_ms

    await do(update_settings={"changes": [{"name": "session.failed_after", "value": "1h"}]})
    real_ms, skip_ms = rig.node.elapsed_ms, 400_000
    await do(catch_up={"to_ms": real_ms + skip_ms, "clocks": 2, "agreed": True})
    rig.node.elapsed_ms += skip_ms

    @rig.app.flow("flow")
    async def flow(_: None) -> list[int]:
        children, task = current_run.get().children, current_job().task
        await children.wait(early := Wait(signal="early"), DAY_S)
        await children.wait(wait := Wait(signal="stop"), DAY_S)
        await rig.tasks.send_signal(task, "early", b"null")
        await children.ended(set())
        await take_skip_back()
        await rig.tasks.send_signal(task, "stop" if change == "end" else "other", b"null")
        if has_caught_up:
            rig.node.advance(skip_ms + 1)
            await rig.tasks.extend(task)
        await children.ended(set())
        sent = wait if change == "end" else Wait(signal="other")
        ends = [await children.wait(each, DAY_S) for each in (early, sent)]
        return [end_ms_of(each) for [each] in ends]

    async with rig.worker():
        handle = await flow.enqueue(None, max_retries=0)
        assert await handle.result(timeout=TIMEOUT_S) == [real_ms, real_ms]


@pytest.mark.parametrize("time", [{"seconds": 2**62}, {"seconds": -(2**62)}, {"nanos": 10**9}])
async def test_a_list_refuses_an_impossible_time(rig, time):
    request = task_pb2.ListTasksRequest(changed_since=time)
    with pytest.raises(InvalidArgumentError, match="changed_since"):
        await rig.client.call(lambda peer: peer.tasks.ListTasks, request)

"""A flow's last child or wait goes with its release, and its children come with its claim."""

import asyncio

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.app import Dialog, sleep, step
from gaia_grpc.client import jobs
from gaia_grpc.client._typed.waits import _children
from gaia_grpc.client.held_claim import HeldClaim
from gaia_grpc.errors import ResourceExhaustedError, TaskFailedError
from gaia_grpc.state.base.commands import QUICK_FLOWS_LEVEL
from tests.services.test_typed_tasks import rig as rig  # a fixture
from tests.services.test_typed_waits import DAY_S, blocked
from tests.support.served_peer import TIMEOUT_S, eventually

pytestmark = pytest.mark.twin_only


def entries_of(rig):
    """Returns the names of the calls in each entry, and forgets them."""
    found = []
    for each in rig.node.commands:
        calls = [*map(type(each).FromString, each.merged_calls.bodies)] or [each]
        found.append([call.WhichOneof("body") for call in calls])
    rig.node.commands.clear()
    return found


def intercept(rig, monkeypatch, kind, before):
    """Awaits `before` ahead of each call with this kind of request."""

    async def call(method, request, real=rig.client.connection.call, **options):
        if isinstance(request, kind):
            await before()
        return await real(method, request, **options)

    monkeypatch.setattr(rig.client.connection, "call", call)


def add_flow(rig):
    @rig.app.task("double")
    async def double(number: int) -> int:
        return 2 * number

    @rig.app.flow("flow")
    async def flow(number: int) -> list[int]:
        rig.calls["runs"] += 1
        return await double.map("all", [number, number + 1])

    return flow


@pytest.fixture
def quick_clean_up(monkeypatch):
    """On a busy machine, any clean-up may take long."""
    monkeypatch.setattr(jobs, "LAST_START_DELAY_S", TIMEOUT_S)


@pytest.mark.usefixtures("quick_clean_up")
async def test_a_turn_lists_no_children_and_each_start_shares_the_entry_of_its_release(
    rig, monkeypatch
):
    tutor = Dialog("tutor", str, reply=str)

    @rig.app.task("answer")
    async def answer(text: str) -> str:
        return text.upper()

    @rig.app.flow("chat")
    async def chat(_: None) -> None:
        turn = await tutor.next(timeout=DAY_S)
        await turn.reply(answer, turn.message)
        return chat.continue_as_new(None)

    async def count():
        rig.calls["lists"] += 1

    async with rig.worker():
        handle = await chat.ensure("ana", None)
        await blocked(rig, handle.task_id)
        intercept(rig, monkeypatch, task_pb2.ListTasksRequest, count)
        entries_of(rig)
        assert await (await handle.ask(tutor, "why")).result(timeout=TIMEOUT_S) == "WHY"
        await eventually(
            lambda: any(b"tutor" in at.SerializeToString() for at in rig.node.commands[3:])
        )
        await blocked(rig, handle.task_id)
    starts = [at[:2] for at in entries_of(rig) if {"enqueue_child_tasks", "add_wait"} & {*at}]
    assert starts == [["enqueue_child_tasks", "release_task"], ["add_wait", "release_task"]]
    assert not rig.calls["lists"]


async def test_a_release_that_overtakes_its_child_is_repeated(rig, monkeypatch):
    async def after_the_release():
        await eventually(lambda: rig.calls["releases"])
        await rig.tasks.stats()

    async def count():
        rig.calls["releases"] += 1

    flow = add_flow(rig)
    intercept(rig, monkeypatch, task_pb2.EnqueueChildTasksRequest, after_the_release)
    real = rig.client.connection.call

    async def call(method, request, **options):
        try:
            return await real(method, request, **options)
        finally:
            if isinstance(request, task_pb2.ReleaseTaskRequest):
                await count()

    monkeypatch.setattr(rig.client.connection, "call", call)
    async with rig.worker() as worker:
        assert await (await flow.enqueue(1)).result(timeout=TIMEOUT_S) == [2, 4]
    assert (rig.calls["runs"], rig.calls["releases"], worker.counters.lost) == (2, 2, 0)


async def test_a_flow_whose_last_child_has_no_room_waits_without_failing(rig, monkeypatch):
    async def refuse_once():
        rig.calls["starts"] += 1
        if rig.calls["starts"] == 1:
            raise ResourceExhaustedError("the queue is full")

    flow = add_flow(rig)
    intercept(rig, monkeypatch, task_pb2.EnqueueChildTasksRequest, refuse_once)
    async with rig.worker() as worker:
        handle = await flow.enqueue(1, max_retries=0)
        await eventually(lambda: worker.counters.released)
        assert (await handle.status()).state == "SCHEDULED"
        rig.node.advance(int(1_000 * _children.FULL_QUEUE_DELAY_S))
        assert await handle.result(timeout=TIMEOUT_S) == [2, 4]


@pytest.mark.parametrize("level", [QUICK_FLOWS_LEVEL - 1, QUICK_FLOWS_LEVEL])
async def test_a_flow_whose_last_child_is_invalid_fails_for_good(rig, level):
    """During an upgrade, new workers meet a cluster that ignores `awaited_key`."""
    rig.node.machine._context.feature_level = level
    part = rig.app.remote("part", None, None)

    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        await part.map("all", [None], priority=1_000_000)

    async with rig.worker():
        with pytest.raises(TaskFailedError, match=r"after 1 failed attempt.*map: .*priority"):
            await (await flow.enqueue(None)).result(timeout=TIMEOUT_S)


async def test_beside_a_branch_the_child_starts_at_once(rig):
    """The branch is outside all calls when the map begins, and then waits for the child."""

    @rig.app.task("part")
    async def part(_: None) -> None:
        has_run.set()

    async def wait_for_part() -> None:
        await has_run.wait()

    async def branch():
        for _ in range(3):
            await asyncio.sleep(0)
        await step("wait", wait_for_part)

    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        beside = asyncio.create_task(branch())
        await part.map("all", [None])
        await beside

    has_run = asyncio.Event()
    async with rig.worker(concurrency=2):
        assert await (await flow.enqueue(None)).result(timeout=TIMEOUT_S) is None


@pytest.mark.parametrize("place", ["finally", "hook"])
async def test_a_slow_clean_up_does_not_delay_the_child(rig, place):
    @rig.app.task("part")
    async def part(_: None) -> None:
        has_run.set()

    @rig.app.around_attempt
    async def hook(job):
        try:
            yield
        finally:
            if (place, job.task_type) == ("hook", "flow"):
                await has_run.wait()

    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        try:
            await part.map("all", [None])
        finally:
            if place == "finally":
                await has_run.wait()

    has_run = asyncio.Event()
    async with rig.worker(concurrency=2):
        assert await (await flow.enqueue(None)).result(timeout=TIMEOUT_S) is None


async def test_the_claim_is_renewed_while_its_last_child_is_retried(rig, monkeypatch):
    async def keep(_):
        is_kept.set()

    flow, is_kept = add_flow(rig), asyncio.Event()
    monkeypatch.setattr(HeldClaim, "keep", keep)
    intercept(rig, monkeypatch, task_pb2.EnqueueChildTasksRequest, is_kept.wait)
    async with rig.worker():
        assert await (await flow.enqueue(1)).result(timeout=TIMEOUT_S) == [2, 4]


@pytest.mark.usefixtures("quick_clean_up")
async def test_a_wait_under_a_timer_of_asyncio_is_refused_and_not_added(rig):
    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        async with asyncio.timeout(DAY_S):
            await sleep("nap", DAY_S)

    async with rig.worker():
        task = await rig.run(flow, None)
    assert ("can't end the wait" in task.last_error, task.child_count) == (True, 0)

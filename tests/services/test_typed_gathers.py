"""Children and sleeps that a flow starts concurrently share their writes."""

import asyncio

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.app import Mailbox, Signal, sleep
from gaia_grpc.errors import InvalidArgumentError, TaskFailedError
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.services.test_typed_waits import DAY_S, blocked
from tests.support.served_peer import TIMEOUT_S

# ruff: noqa: F811 - the fixture is imported

COUNT = 250
STARTS = task_pb2.EnqueueChildTasksRequest, task_pb2.AddWaitRequest


@pytest.fixture
def child(rig):
    @rig.app.task("child")
    async def child(number: int) -> int:
        return number

    return child


async def keys_of(rig, handle):
    return [each.idempotency_key async for each in rig.tasks.list(parent=handle.task_id)]


@pytest.mark.parametrize("kinds", [["map"], ["sleep"], ["map", "sleep"]], ids="+".join)
async def test_they_start_in_their_order_and_in_a_few_rounds(rig, child, monkeypatch, kinds):
    names = [f"{kind}-{number}" for number in range(COUNT) for kind in kinds]

    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        await asyncio.gather(
            *(
                sleep(at, DAY_S) if "sleep" in at else child.map(at, [0], delay=DAY_S)
                for at in names
            )
        )

    async def call(method, request, real=rig.client.connection.call, **options):
        is_start = isinstance(request, STARTS)
        rig.calls["rounds"] += is_start and not rig.calls["open"]
        rig.calls["open"] += is_start
        response = await real(method, request, **options)
        rig.calls["open"] -= is_start
        return response

    monkeypatch.setattr(rig.client.connection, "call", call)
    async with rig.worker():
        await blocked(rig, (handle := await flow.enqueue(None)).task_id)
    started = [each.partition("/")[0] for each in await keys_of(rig, handle)]
    for kind in kinds:
        assert [at for at in started if kind in at] == [at for at in names if kind in at]
    assert len(kinds) <= rig.calls["rounds"] <= 3 * len(kinds)


async def test_a_refused_map_fails_the_flow_under_its_own_name(rig, child, monkeypatch):
    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        await asyncio.gather(*(child.map(name, [0]) for name in "abcd"))

    async def call(method, request, real=rig.client.connection.call, **options):
        if isinstance(request, task_pb2.EnqueueChildTasksRequest):
            names = "".join(each.idempotency_key[0] for each in request.tasks)
            if "c" in names:
                raise InvalidArgumentError(f"refused {names}")
        return await real(method, request, **options)

    monkeypatch.setattr(rig.client.connection, "call", call)
    async with rig.worker():
        with pytest.raises(TaskFailedError, match=r"map: refused c\b"):
            await (handle := await flow.enqueue(None)).result(timeout=TIMEOUT_S)
    assert [each[0] for each in await keys_of(rig, handle)][:2] == ["a", "b"]


WAITS = {
    "pause": lambda: sleep("pause", DAY_S),
    "verdict": lambda: Signal("verdict", str).wait(timeout=DAY_S),
    "inbox": lambda: Mailbox("inbox", str).next(timeout=DAY_S),
}


@pytest.mark.twin_only
@pytest.mark.parametrize("name", WAITS)
async def test_a_refused_wait_fails_the_flow_under_its_own_name(rig, monkeypatch, name):
    @rig.app.flow("flow")
    async def flow(_: None) -> None:
        await asyncio.gather(*(each() for each in WAITS.values()))

    async def add_wait(*arguments, real=rig.tasks.add_wait, **names):
        if name in names.values():
            raise InvalidArgumentError("refused")
        return await real(*arguments, **names)

    monkeypatch.setattr(rig.tasks, "add_wait", add_wait)
    async with rig.worker():
        with pytest.raises(TaskFailedError, match=f"the wait {name}: refused"):
            await (await flow.enqueue(None)).result(timeout=TIMEOUT_S)

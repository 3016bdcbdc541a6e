"""Small calls of plain stubs: they share commands and need no task, and each is its own call."""

import asyncio
from contextlib import contextmanager

import grpc
import pytest
from gaia.access.v1 import access_pb2
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import UnavailableError
from gaia_grpc.node.api import Applied
from gaia_grpc.services.batches.plain import PlainCalls
from gaia_grpc.services.client_port import ClientPort
from gaia_grpc.services.overload.arrivals import Arrivals
from tests.services.test_access import BATCH
from tests.support.local_cluster import LocalCluster, running
from tests.support.secure_peer import as_, serve_school
from tests.support.served_peer import (
    TIMEOUT_S,
    ServedPeer,
    eventually,
    failure_of,
    peer_config,
    serve_peer,
)

CODE = grpc.StatusCode
OF_GRPCIO = ("UnaryUnaryCall", "_schedule_rpc_coro", "_handle_exceptions", "_Source._accept")
SHARED = {
    "Turns._on_tick",
    "Expiries._expire",
    # These queues have one for each command, however many calls it holds.
    "HeartbeatCollector._flush",
    "HeartbeatCollector._send",
    "Publisher._serve",
    "Publisher._send",
}


def enqueue(task_type="grade", **fields):
    return task_pb2.EnqueueTaskRequest(task_type=task_type, **fields)


async def at_once(peer, *calls):
    """Enqueues in one round of the peer's loop; takes requests with their arguments."""

    async def call(request, options):
        try:
            return (await peer.tasks.EnqueueTask(request, **options)).task
        except grpc.aio.AioRpcError as error:
            return error.code()

    ports, answers = [], []
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(PlainCalls, "_perform", lambda plain: ports.append(plain))
        for each in calls:
            answers.append(asyncio.create_task(call(*each)))
            await eventually(lambda: bool(ports) and len(ports[0]._open) == len(answers))
    ports[0]._perform()
    return await asyncio.gather(*answers)


def merged_of(peer):
    return [each for each in peer.node.commands if each.HasField("merged_calls")]


async def test_calls_of_one_moment_share_a_command_and_fail_alone():
    requests = [enqueue(payload=b"%d" % number) for number in range(30)]
    requests[7] = enqueue("")
    requests[8] = enqueue(depends_on=["t-000000000999"])
    async with serve_peer() as peer:
        tasks = await at_once(peer, *((each, {}) for each in requests))
        assert [tasks.pop(7), tasks.pop(7)] == [CODE.INVALID_ARGUMENT, CODE.NOT_FOUND]
        assert len({each.task_id for each in tasks}) == 28
        assert len(peer.node.commands) == 1
        for task, request in zip(tasks, requests[:7] + requests[9:], strict=True):
            stored = await peer.tasks.GetTask(task_pb2.GetTaskRequest(task_id=task.task_id))
            assert stored.task.payload == request.payload


async def test_a_merged_call_is_the_same_call_when_it_comes_again_alone():
    async with serve_peer() as peer:
        tasks = await at_once(peer, *((enqueue(request_id=f"r{n}"), {}) for n in range(10)))
        assert merged_of(peer)
        for number, task in enumerate(tasks):
            again = await peer.tasks.EnqueueTask(enqueue(request_id=f"r{number}"))
            assert again.task.task_id == task.task_id
        other = await failure_of(peer.tasks.EnqueueTask(enqueue("other", request_id="r3")))
        assert other.code is CODE.ALREADY_EXISTS


async def test_callers_on_one_connection_keep_their_rights_and_their_lines_in_the_audit(tmp_path):
    tokens = ["pat"] * 6 + ["kim"] * 6 + ["nobody"] * 6
    async with serve_school(data_dir=str(tmp_path)) as peer:
        tasks = await at_once(peer, *((enqueue(), as_(token)) for token in tokens))
        assert merged_of(peer)
        assert set(tasks[6:12]) == {CODE.PERMISSION_DENIED}
        assert set(tasks[12:]) == {CODE.UNAUTHENTICATED}
        assert len({each.task_id for each in tasks[:6]}) == 6
        request = access_pb2.ListAuditEventsRequest()
        events = (await peer.access.ListAuditEvents(request, **as_("pat"))).events
        refused = [each for each in events if each.principal_id == "kim"]
        assert sum(each.count for each in refused) == 6


async def test_a_short_deadline_ends_no_other_call(early_answers):
    async with serve_peer() as peer:
        peer.node.answers.clear()
        calls = [(enqueue(), {"timeout": seconds}) for seconds in (TIMEOUT_S, TIMEOUT_S, 2.0)]
        ended = asyncio.create_task(at_once(peer, *calls))
        await eventually(lambda: bool(peer.node.commands) and peer.port.calls.running < 3)
        peer.node.answers.set()
        first, second, late = await ended
        assert first.task_id != second.task_id
        assert late in (CODE.UNKNOWN, CODE.DEADLINE_EXCEEDED)


@pytest.mark.parametrize(("is_refusing", "commands"), [(False, 2), (True, 1)])
async def test_only_an_overloaded_peer_merges_calls_whose_deadlines_differ_by_seconds(
    monkeypatch, is_refusing, commands
):
    monkeypatch.setattr(Arrivals, "refuses_new_work", is_refusing)
    async with serve_peer() as peer:
        await at_once(peer, *((enqueue(), {"timeout": seconds}) for seconds in (240, 200)))
        assert len(peer.node.commands) == commands


@pytest.mark.ordered_tasks
async def test_calls_with_other_deadlines_keep_their_order():
    calls = [(enqueue(), {"timeout": TIMEOUT_S * (1 + number % 2)}) for number in range(8)]
    async with serve_peer() as peer:
        ids = [each.task_id for each in await at_once(peer, *calls)]
        assert ids == sorted(ids)


@pytest.mark.parametrize("refusal", [None, UnavailableError("no quorum")])
async def test_calls_for_which_only_a_lost_attempt_had_room_are_not_done_again(refusal):
    async with serve_peer() as peer:
        usual = peer.node._propose

        async def repeated_in_a_full_entry(command, timeout_s):
            peer.node._propose, peer.node.error = usual, refusal
            applied = await usual(command, timeout_s)
            result = command_pb2.CommandResult.FromString(applied.result)
            del result.merged.results[1:]
            return Applied(applied.term, applied.index, result.SerializeToString())

        peer.node._propose = repeated_in_a_full_entry
        first, second = await at_once(peer, (enqueue(), {}), (enqueue(), {}))
        peer.node.error = None
        stored = (await peer.tasks.ListTasks(task_pb2.ListTasksRequest())).tasks
        assert list(stored) == [first, stored[1] if refusal else second]
        assert not refusal or second is CODE.UNKNOWN


async def test_calls_that_wait_for_a_leader_go_alone():
    async with serve_peer() as peer:
        peer.node.set_status(leader="")
        await asyncio.gather(*(peer.tasks.EnqueueTask(enqueue()) for _ in range(40)))
        assert len(peer.node.commands) == 40


async def test_a_caller_that_leaves_frees_its_place_and_the_others_get_their_answers():
    async with serve_peer() as peer:
        peer.node.answers.clear()
        calls = [peer.tasks.EnqueueTask(enqueue()) for _ in range(6)]
        await eventually(lambda: peer.port.calls.running == 6)
        calls.pop(0).cancel()
        await eventually(lambda: peer.port.calls.running == 5)
        peer.node.answers.set()
        assert len({each.task.task_id for each in await asyncio.gather(*calls)}) == 5
        assert peer.port.calls.running == 0


@contextmanager
def counted(monkeypatch):
    """Yields the names of the tasks and timers that are made."""
    loop, made = asyncio.get_running_loop(), []

    def count(name):
        usual = getattr(loop, name)

        def counting(*arguments, **options):
            work = arguments[name == "call_at"]
            made.append(getattr(work, "__qualname__", repr(work)))
            return usual(*arguments, **options)

        patch.setattr(loop, name, counting)

    with monkeypatch.context() as patch:
        count("create_task")
        count("call_at")
        yield made


async def test_small_calls_need_no_task_or_timer_at_the_leader(tmp_path, monkeypatch):
    # The health service's periodic timer would be counted if the calls take over a second.
    monkeypatch.setattr("gaia_grpc.services.port.health.FOLLOW_INTERVAL_S", 3_600)
    async with running(LocalCluster(tmp_path, ("n1",))) as cluster:
        driver = cluster.drivers[await cluster.leader()]
        port = ClientPort(driver, peer_config(), None, None)
        await port.start()
        try:
            async with grpc.aio.insecure_channel(f"127.0.0.1:{port.port}") as channel:
                peer = ServedPeer(driver, None, port, channel)
                session = await peer.register()
                with counted(monkeypatch) as made:
                    for number in range(1, 6):
                        await cycle(peer, session, number)
        finally:
            await port.stop()
    assert {each for each in made if not each.startswith(OF_GRPCIO)} <= SHARED
    assert made.count("Expiries._expire") < 10


async def cycle(peer, session, number):
    timed = {"timeout": TIMEOUT_S}
    own = {"session_id": session.session_id}
    await peer.tasks.EnqueueTask(enqueue(), **timed)
    [task] = (await peer.tasks.ClaimTasks(task_pb2.ClaimTasksRequest(**own), **timed)).tasks
    done = task_pb2.CompleteTaskRequest(task_id=task.task_id, claim_token=task.claim_token, **own)
    await peer.tasks.CompleteTask(done, **timed)
    await peer.sessions.Heartbeat(session_pb2.HeartbeatRequest(**own), **timed)
    request = metrics_pb2.PublishMetricsRequest(batches=[BATCH])
    request.batches[0].sequence = number
    await peer.metrics.PublishMetrics(request, **timed)

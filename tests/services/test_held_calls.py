"""A peer whose backlog is full, as plain stubs, streams and the SDK meet it."""

import asyncio
from types import SimpleNamespace
from unittest.mock import AsyncMock

import grpc
import pytest
from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from grpc_health.v1 import health_pb2

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.http2.choice import NGHTTP2
from gaia_grpc.node.api import Applied
from gaia_grpc.services.batches import service
from gaia_grpc.services.open_call import SHED
from gaia_grpc.services.overload import arrivals, backlog, held
from tests.services.test_access import BATCH
from tests.support.fake_node import FakeNode
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.loop_errors import collect_loop_errors
from tests.support.served_peer import TIMEOUT_S, eventually, failure_of
from tests.support.skips import needs_tested_grpcio
from tests.support.streamed_calls import (
    answers_of,
    enqueue,
    exchange,
    merged_of,
    message_of,
    names_in,
    raw_stream,
    stream_of,
    streaming,
)

pytestmark = [pytest.mark.twin_only, needs_tested_grpcio]
REFUSED = grpc.StatusCode.RESOURCE_EXHAUSTED
TIMED = {"timeout": TIMEOUT_S}


@pytest.fixture
def state(peer, monkeypatch):
    """Says whether the backlog of new work is full, and how long its calls take."""
    state = SimpleNamespace(is_full=True, needed_s=0.0)
    for name in vars(state):
        read = property(lambda _, name=name: getattr(state, name))
        monkeypatch.setattr(backlog.Backlog, name, read)
    create = arrivals.Arrivals.__init__

    def with_free_lane(it, load):
        create(it, load)
        it._others.backlog = None

    monkeypatch.setattr(arrivals.Arrivals, "__init__", with_free_lane)
    peer.port.calls.arrivals._others.backlog = None
    monkeypatch.setattr(arrivals, "BEHIND_S", 0.0)
    holds = arrivals.Arrivals.holds
    monkeypatch.setattr(
        arrivals.Arrivals, "holds", lambda it, lane: lane != arrivals.STREAMED and holds(it, lane)
    )
    return state


def waiting(peer):
    return peer.port.calls.arrivals._weight


async def stored(peer):
    return (await peer.tasks.ListTasks(task_pb2.ListTasksRequest(page_size=1000), **TIMED)).tasks


def tasks(count):
    return task_pb2.BatchEnqueueTasksRequest(tasks=[{"task_type": "grade"}] * count)


def metrics_of(name, count=1, **fields):
    request = metrics_pb2.PublishMetricsRequest(batches=[BATCH] * count, **fields)
    for number, batch in enumerate(request.batches):
        batch.source_id = batch.student_id = f"{name}{number}"
    return request


def run_batch(peer, *requests, **fields):
    message = message_of(*requests, **fields)
    calls = zip(message.methods, message.requests, message.timeouts_ms, strict=True)
    batch = batch_pb2.RunBatchRequest(
        calls=[{"method": m, "request": r, "timeout_ms": t} for m, r, t in calls]
    )
    return batch_pb2_grpc.BatchServiceStub(peer.channel).RunBatch(batch, **TIMED)


def codes(results):
    names = {each.value[0]: each.name for each in grpc.StatusCode}
    return [names[each.code] for each in results]


@pytest.fixture
def clock(monkeypatch):
    """Decides how long a stream goes on refusing new work."""
    clock = SimpleNamespace(now_s=0.0)
    monkeypatch.setattr(held, "time", SimpleNamespace(monotonic=lambda: clock.now_s))
    return clock


@pytest.fixture
def disk(peer, monkeypatch):
    """Holds all writes until it is set. Each counts as slow, at a busy peer."""
    monkeypatch.setattr(backlog, "LONG_WAIT_S", 0.0)
    monkeypatch.setattr(backlog, "MIN_LOAD", 0.0)
    disk, propose = asyncio.Event(), peer.node._propose

    async def slowly(*arguments):
        await disk.wait()
        return await propose(*arguments)

    monkeypatch.setattr(peer.node, "_propose", slowly)
    return disk


@pytest.mark.parametrize("kind", ["task", "tasks", "metrics"])
async def test_a_late_call_is_refused_with_a_retry_time_and_has_no_effect(peer, state, kind):
    state.needed_s, before = 2 * TIMEOUT_S, len(peer.node.commands)
    if kind == "task":
        call = peer.tasks.EnqueueTask(enqueue(), **TIMED)
    elif kind == "tasks":
        call = peer.tasks.BatchEnqueueTasks(tasks(2), **TIMED)
    else:
        call = peer.metrics.PublishMetrics(
            metrics_pb2.PublishMetricsRequest(batches=[BATCH]), **TIMED
        )
    failure = await failure_of(call)
    assert (failure.code, failure.reason, failure.retry_after_ms) == (REFUSED, "OVERLOADED", 1_000)
    assert (len(peer.node.commands), peer.port.calls.arrivals.refused) == (before, 1)


async def test_probes_and_a_worker_pass_the_new_work_that_waits(peer, state):
    state.is_full = False
    await peer.tasks.EnqueueTask(enqueue(), **TIMED)
    state.is_full = True
    flood = [peer.tasks.EnqueueTask(enqueue()) for _ in range(300)]
    await eventually(lambda: waiting(peer) == len(flood))
    own = {"session_id": (await peer.register()).session_id}
    await peer.health.Check(health_pb2.HealthCheckRequest(), **TIMED)
    await peer.cluster.GetStatus(cluster_pb2.GetStatusRequest(), **TIMED)
    await peer.sessions.Heartbeat(session_pb2.HeartbeatRequest(**own), **TIMED)
    [task] = (await peer.tasks.ClaimTasks(task_pb2.ClaimTasksRequest(**own), **TIMED)).tasks
    done = task_pb2.CompleteTaskRequest(task_id=task.task_id, claim_token=task.claim_token, **own)
    await peer.tasks.CompleteTask(done, **TIMED)
    assert len(await stored(peer)) == 1
    state.is_full = False
    await asyncio.gather(*flood)


async def test_a_stop_ends_the_calls_that_wait(serve, state, transport):
    async with serve() as peer:
        call = peer.tasks.EnqueueTask(enqueue())
        await eventually(lambda: waiting(peer) == 1)
        await peer.port.stop()
        assert await call.code() is not grpc.StatusCode.OK
        if transport == NGHTTP2:  # grpcio cancels them
            assert "nothing was applied" in await call.details()
        assert not waiting(peer)


@pytest.mark.parametrize("way", ["merged", "one command", "RunBatch"])
async def test_slow_commands_of_new_work_fill_the_backlog_until_they_end(peer, disk, way):
    count = backlog.MIN_ITEMS
    requests = [enqueue(f"r{number}") for number in range(count)]
    if way == "merged":
        call = asyncio.create_task(exchange(await raw_stream(peer), *requests))
    elif way == "RunBatch":
        call = run_batch(peer, *requests)
    else:
        call = peer.tasks.BatchEnqueueTasks(tasks(count), **TIMED)
    await eventually(lambda: peer.port.calls.arrivals.backlog.is_full)
    disk.set()
    await call
    await eventually(lambda: not peer.port.calls.arrivals.backlog._begun)


@pytest.mark.parametrize("is_late", [False, True])
async def test_only_the_new_work_of_a_batch_waits_or_is_refused(peer, state, is_late):
    beat = session_pb2.HeartbeatRequest(session_id=(await peer.register()).session_id)
    before = len(peer.node.commands)
    call = run_batch(peer, enqueue("a"), beat, enqueue("b"))
    await eventually(lambda: waiting(peer) and len(peer.node.commands) > before)
    assert not await stored(peer)
    state.is_full, state.needed_s = is_late, 2 * TIMEOUT_S if is_late else 0.0
    code = REFUSED.value[0] if is_late else 0
    assert [each.code for each in (await call).results] == [code, 0, code]
    assert len(await stored(peer)) == (0 if is_late else 2)
    assert peer.port.calls.arrivals.refused == (2 if is_late else 0)


@pytest.mark.parametrize("way", ["stream", "RunBatch"])
async def test_a_claim_finds_the_task_that_was_enqueued_before_it_in_one_message(peer, state, way):
    own = {"session_id": (await peer.register()).session_id}
    first, last = [task_pb2.ClaimTasksRequest(request_id=each, **own) for each in ("b", "c")]
    requests = first, enqueue("a"), session_pb2.HeartbeatRequest(**own), last
    before = len(peer.node.commands)
    if way == "stream":
        call = asyncio.create_task(exchange(await raw_stream(peer), *requests))
    else:
        call = run_batch(peer, *requests)
    await eventually(lambda: waiting(peer) and len(peer.node.commands) > before)
    state.is_full = False
    results = await call if way == "stream" else (await call).results
    claims = [task_pb2.ClaimTasksResponse.FromString(results[each].response) for each in (0, 3)]
    assert [len(each.tasks) for each in claims] == [0, 1]


async def test_the_claims_of_a_stream_whose_work_piles_up_pass_it(peer, state):
    claim = task_pb2.ClaimTasksRequest(session_id=(await peer.register()).session_id)
    stream = await raw_stream(peer)
    await stream.write(message_of(enqueue("a")))
    await stream.write(message_of(enqueue("b"), claim, call_ids=[1, 2]))
    assert (await stream.read()).call_ids == [2]
    stream.cancel()


async def test_slow_calls_of_streams_hold_back_further_ones_and_a_late_one_is_refused(
    peer, disk, clock
):
    first, second, third = [await raw_stream(peer) for _ in range(3)]
    slow = [task_pb2.CancelTaskRequest(task_id="t-1")] * backlog.MIN_ITEMS
    running = asyncio.create_task(exchange(first, *slow))
    await eventually(lambda: peer.port.calls.arrivals.streamed_backlog.is_full)
    [late] = await exchange(second, task_pb2.ListTasksRequest(), timeouts_ms=[1])
    patient = asyncio.create_task(exchange(third, task_pb2.ListTasksRequest()))
    await eventually(lambda: waiting(peer) == 1)
    disk.set()
    await running
    assert (late.code, (await patient)[0].code) == (REFUSED.value[0], 0)
    assert codes(await exchange(second, task_pb2.ListTasksRequest())) == ["OK"]


@pytest.mark.parametrize("method", ["ClaimTasks", "CancelTask"], ids=["merged", "alone"])
async def test_slow_plain_writes_hold_back_further_calls_but_no_probe(peer, disk, method):
    disk.set()
    session = await peer.register()
    task_id = (await peer.tasks.EnqueueTask(enqueue("a"), **TIMED)).task.task_id
    disk.clear()
    request = {
        "ClaimTasks": task_pb2.ClaimTasksRequest(session_id=session.session_id),
        "CancelTask": task_pb2.CancelTaskRequest(task_id=task_id),
    }[method]
    call, writes = getattr(peer.tasks, method), peer.port.calls.arrivals.write_backlog
    calls = [call(request, **TIMED) for _ in range(backlog.MIN_ITEMS)]
    await eventually(lambda: writes.is_full)
    calls.append(call(request, **TIMED))
    await eventually(lambda: waiting(peer) == 1)
    await peer.cluster.GetStatus(cluster_pb2.GetStatusRequest(), **TIMED)
    disk.set()
    await asyncio.gather(*calls)
    assert not writes._begun


async def test_slow_new_work_holds_back_no_other_call(peer, disk):
    large = task_pb2.EnqueueTaskRequest(task_type="grade", payload=bytes(20_000))
    calls = [peer.tasks.EnqueueTask(large, **TIMED) for _ in range(backlog.MIN_ITEMS)]
    await eventually(lambda: peer.port.calls.arrivals.backlog.is_full)
    assert await stored(peer) == []
    disk.set()
    await asyncio.gather(*calls)


@pytest.mark.parametrize("size", [10, 17_000], ids=["merged", "alone"])
async def test_slow_writes_of_a_stream_hold_back_no_plain_call(peer, disk, size):
    write = task_pb2.CompleteTaskRequest(
        task_id="t-1", session_id="s-1", claim_token=1, result=bytes(size)
    )
    running = asyncio.create_task(exchange(await raw_stream(peer), *[write] * backlog.MIN_ITEMS))
    await eventually(lambda: peer.port.calls.running == backlog.MIN_ITEMS)
    assert not peer.port.calls.arrivals.write_backlog.is_full
    assert await stored(peer) == []
    disk.set()
    await running


async def test_heartbeats_and_status_pass_the_limit_on_calls(peer):
    beat = session_pb2.HeartbeatRequest(session_id=(await peer.register()).session_id)
    calls = peer.port.calls
    calls.running += calls.limits.max_concurrent_calls
    await peer.sessions.Heartbeat(beat, **TIMED)
    await peer.cluster.GetStatus(cluster_pb2.GetStatusRequest(), **TIMED)
    assert (await failure_of(peer.tasks.EnqueueTask(enqueue(), **TIMED))).code is REFUSED
    calls.running -= calls.limits.max_concurrent_calls


async def test_a_stream_has_all_its_waiting_work_refused_once_a_part_is_late(peer, state):
    stream, read = await raw_stream(peer), task_pb2.ListTasksRequest()
    await stream.write(message_of(enqueue("a"), enqueue("b"), read, timeouts_ms=[60_000, 0, 0]))
    assert (await answers_of(stream, 1))[0].code == 0
    state.needed_s = 100
    assert [each.code for each in await answers_of(stream, 2)] == [REFUSED.value[0]] * 2
    state.is_full = False
    assert (len(await stored(peer)), peer.port.calls.arrivals.refused) == (0, 2)


async def test_work_that_was_sent_before_a_refusal_arrived_does_not_overtake_the_retry(
    peer, state, clock
):
    stream, state.needed_s = await raw_stream(peer), 2 * TIMEOUT_S
    [first] = await exchange(stream, enqueue("a"))
    state.is_full, clock.now_s = False, 0.9
    [second] = await exchange(stream, enqueue("b"))
    clock.now_s = SHED.retry_after_ms / 1000
    retries = await exchange(stream, enqueue("a"), enqueue("b"))
    assert [each.code for each in (first, second, *retries)] == [REFUSED.value[0]] * 2 + [0, 0]
    assert peer.port.calls.arrivals.refused == 2


async def test_a_call_that_was_cancelled_while_it_waited_on_a_stream_is_not_stored(peer, state):
    stream = await raw_stream(peer)
    await stream.write(message_of(enqueue("a", "gone"), enqueue("b", "kept")))
    await stream.write(batch_pb2.StreamCallsRequest(cancelled_call_ids=[0]))
    assert codes(await answers_of(stream, 1)) == ["CANCELLED"]
    state.is_full = False
    assert codes(await answers_of(stream, 1)) == ["OK"]
    assert [each.task_type for each in await stored(peer)] == ["kept"]


async def test_the_sdk_repeats_refused_enqueues_in_their_order(peer, state, monkeypatch):
    monkeypatch.setattr(held, "REFUSING_S", 0.0)
    async with streaming(peer) as client:
        calls = [asyncio.create_task(client.tasks.enqueue("grade")) for _ in range(100)]
        await eventually(lambda: waiting(peer) == len(calls))
        state.needed_s = 2 * TIMEOUT_S
        stream = stream_of(client.connection)
        await eventually(lambda: not stream.sent)
        state.is_full, state.needed_s = False, 0.0
        calls.append(asyncio.create_task(client.tasks.enqueue("grade")))
        ids = [each.task_id for each in await asyncio.gather(*calls)]
    assert ids == sorted(ids)


async def test_a_request_beyond_the_limit_of_grpc_names_the_limits_of_the_peer(serve):
    async with serve(max_message_size_bytes=2 << 20) as peer, streaming(peer) as client:
        with pytest.raises(InvalidArgumentError, match="a payload or a result may have 1 MiB"):
            await client.tasks.enqueue("grade", bytes(5 << 20))


async def send_work(peer, way, kind, name, count):
    """Sends so many tasks, or batches of metrics."""
    metrics = metrics_of(name, count)
    calls = [enqueue(f"{name}{each}") for each in range(count)] if kind == "tasks" else [metrics]
    if way == "stream":
        await exchange(await raw_stream(peer), *calls)
    elif way == "batch":
        await run_batch(peer, *calls)
    elif kind == "tasks":
        await peer.tasks.BatchEnqueueTasks(tasks(count), **TIMED)
    else:
        await peer.metrics.PublishMetrics(metrics, **TIMED)


@pytest.mark.parametrize("flood_way", ["plain", "stream"])
@pytest.mark.parametrize("way", ["plain", "stream", "batch"])
@pytest.mark.parametrize(("flood", "other"), [("metrics", "tasks"), ("tasks", "metrics")])
async def test_slow_metrics_hold_back_only_metrics_and_slow_tasks_only_tasks(
    peer, disk, flood, other, way, flood_way
):
    """Metrics wait in a queue of their own, so their age says nothing about an enqueue's time."""
    port = peer.port.calls.arrivals
    backlogs = {"tasks": port.backlog, "metrics": port.metric_backlog}
    calls = [asyncio.create_task(send_work(peer, flood_way, flood, "a", backlog.MIN_ITEMS))]
    await eventually(lambda: backlogs[flood].is_full)
    calls.append(asyncio.create_task(send_work(peer, way, other, "b", 1)))
    await eventually(lambda: backlogs[other]._items == 1)
    assert not waiting(peer)
    calls.append(asyncio.create_task(send_work(peer, way, flood, "c", 1)))
    await eventually(lambda: waiting(peer))
    disk.set()
    await asyncio.gather(*calls)
    assert not any(each._begun for each in backlogs.values())


async def test_the_claims_of_a_stream_pass_while_its_new_work_is_refused(peer, state, clock):
    claim = task_pb2.ClaimTasksRequest(session_id=(await peer.register()).session_id)
    stream, state.needed_s = await raw_stream(peer), 2 * TIMEOUT_S
    assert codes(await exchange(stream, enqueue("a"))) == [REFUSED.name]
    assert codes(await exchange(stream, enqueue("b"), claim)) == [REFUSED.name, "OK"]


@pytest.mark.parametrize("end", ["cancelled", "stored"])
async def test_a_claim_keeps_its_place_again_once_no_work_of_its_stream_waits(peer, state, end):
    session_id = (await peer.register()).session_id
    claim = task_pb2.ClaimTasksRequest(session_id=session_id, task_types=["new"], request_id="c")
    stream = await raw_stream(peer)
    await stream.write(message_of(enqueue("a", "old"), call_ids=[7]))
    await eventually(lambda: waiting(peer))
    if end == "cancelled":
        await stream.write(batch_pb2.StreamCallsRequest(cancelled_call_ids=[7]))
    state.is_full = end == "cancelled"
    await answers_of(stream, 1)
    await eventually(lambda: not waiting(peer))
    state.is_full = True
    await stream.write(message_of(enqueue("b", "new"), claim))
    await eventually(lambda: waiting(peer))
    state.is_full = False
    _, claimed = await answers_of(stream, 2)
    assert task_pb2.ClaimTasksResponse.FromString(claimed.response).tasks


async def test_work_that_was_refused_with_a_late_call_does_not_begin_later(peer, state):
    errors, stream, state.needed_s = collect_loop_errors(), await raw_stream(peer), 2
    results = await exchange(stream, enqueue("a"), enqueue("b"), timeouts_ms=[1_000, 0])
    state.is_full = False
    await eventually(lambda: not waiting(peer))
    assert (codes(results), errors) == ([REFUSED.name] * 2, [])
    assert not await stored(peer)


async def test_the_waiting_work_of_a_stream_that_has_ended_is_dropped_and_freed(peer, state):
    errors = collect_loop_errors()
    async with leaving_no_garbage():
        stream = await raw_stream(peer)
        await stream.write(message_of(enqueue("a")))
        await eventually(lambda: waiting(peer))
        freeze()
        stream.cancel()
        del stream
        await eventually(lambda: not peer.port.calls.is_busy)
        state.is_full = False
        await eventually(lambda: not waiting(peer))
    assert (list(await stored(peer)), errors) == ([], [])


@pytest.mark.parametrize(("timeout_ms", "least_s", "most_s"), [(0, 5, 5), (50_000, 10, 50)])
async def test_a_call_that_has_waited_keeps_its_timeout_or_the_default(
    peer, state, monkeypatch, timeout_ms, least_s, most_s
):
    monkeypatch.setattr(peer.node, "propose", propose := AsyncMock(wraps=peer.node.propose))
    stream = batch_pb2_grpc.BatchServiceStub(peer.channel).StreamCalls()
    await stream.write(message_of(enqueue("a"), timeouts_ms=[timeout_ms]))
    await eventually(lambda: waiting(peer))
    state.is_full = False
    await eventually(lambda: propose.called)
    assert least_s <= propose.call_args.kwargs["timeout_s"] <= most_s
    assert codes(await answers_of(stream, 1)) == ["OK"]


async def test_calls_that_have_begun_leave_room_for_the_next_to_start(peer, state, monkeypatch):
    monkeypatch.setattr(arrivals, "MAX_STARTING", 1)
    call = run_batch(peer, enqueue("a"))
    await eventually(lambda: waiting(peer) > 1)
    state.is_full = False
    await call
    await peer.tasks.EnqueueTask(enqueue("b"), **TIMED)
    assert len(await stored(peer)) == 2


async def test_metrics_that_may_wait_pass_a_full_backlog(peer, state):
    state.needed_s = 2 * TIMEOUT_S
    requests = metrics_of("a"), metrics_of("b", may_wait=True)
    results = await exchange(await raw_stream(peer), *requests, hurry=True)
    assert codes(results) == [REFUSED.name, "OK"]


@pytest.mark.parametrize("urgent", [0, 1])
async def test_metrics_that_may_wait_fill_no_backlog(peer, disk, urgent):
    requests = [metrics_of("a", backlog.MIN_ITEMS, may_wait=True), *[metrics_of("b")] * urgent]
    call = asyncio.create_task(exchange(await raw_stream(peer), *requests, hurry=True))
    await eventually(lambda: peer.port.calls.running == len(requests))
    assert not peer.port.calls.arrivals.metric_backlog.is_full
    disk.set()
    await call


@pytest.mark.parametrize(("way", "is_full"), [("heartbeat", False), ("batch", True)])
async def test_a_slow_write_of_a_batch_holds_back_other_calls_and_a_heartbeat_does_not(
    peer, disk, monkeypatch, way, is_full
):
    disk.set()
    own = {"session_id": (await peer.register()).session_id}
    disk.clear()
    monkeypatch.setattr(backlog, "MIN_ITEMS", 1)
    before = len(peer.node.commands)
    if way == "batch":
        call = run_batch(peer, task_pb2.ClaimTasksRequest(**own))
    else:
        call = peer.sessions.Heartbeat(session_pb2.HeartbeatRequest(**own), **TIMED)
    await eventually(lambda: len(peer.node.commands) > before)
    assert peer.port.calls.arrivals.write_backlog.is_full == is_full
    disk.set()
    await call


async def test_a_batch_whose_calls_are_all_late_has_a_refusal_for_each(peer, state):
    state.needed_s = 2 * TIMEOUT_S
    assert codes((await run_batch(peer, enqueue("a"), enqueue("b"))).results) == [REFUSED.name] * 2


async def test_a_flood_of_tasks_delays_no_metrics_of_a_stream_and_refuses_no_wait(peer, state):
    state.needed_s, peer.port.calls.arrivals._metrics.backlog = 2 * TIMEOUT_S, None
    claim = task_pb2.ClaimTasksRequest(session_id=(await peer.register()).session_id, wait={})
    results = await exchange(await raw_stream(peer), enqueue("a"), metrics_of("b"), claim)
    assert codes(results) == [REFUSED.name, "OK", "OK"]


async def test_new_tasks_of_a_stream_pass_its_slow_other_calls(peer, disk, monkeypatch):
    monkeypatch.setattr(backlog, "MIN_ITEMS", 1)
    stream, streamed = await raw_stream(peer), peer.port.calls.arrivals.streamed_backlog
    await stream.write(message_of(task_pb2.CancelTaskRequest(task_id="t-1")))
    await eventually(lambda: peer.port.calls.running)
    assert streamed.is_full
    await stream.write(message_of(tasks(1), call_ids=[1]))
    await eventually(lambda: peer.port.calls.running == 2 or waiting(peer))
    assert not waiting(peer)
    disk.set()
    assert codes(await answers_of(stream, 2)) == ["NOT_FOUND", "OK"]
    assert not streamed.is_full


async def test_a_receipt_enters_the_log_once_for_all_calls_that_have_waited(peer, state):
    stream, receipt = await raw_stream(peer), {"series": "s", "below": 5, "kept": [1, 2]}
    fields = {"timeouts_ms": [50_000, 0], "numbers": [5, 6], "receipt": receipt}
    await stream.write(message_of(enqueue("s.5"), enqueue("s.6"), **fields))
    await eventually(lambda: waiting(peer))
    state.is_full = False
    assert codes(await answers_of(stream, 2)) == ["OK", "OK"]
    sent = [(each.receipt.series, each.receipt.kept) for each in merged_of(peer)]
    assert sent == [("s", [1, 2]), ("s", [])]


async def test_a_flood_of_tasks_refuses_no_metrics_of_a_batch_and_hides_no_wrong_call(peer, state):
    state.needed_s, peer.port.calls.arrivals._metrics.backlog = 2 * TIMEOUT_S, None
    batch = await run_batch(peer, enqueue("a"), metrics_of("b"), tasks(1))
    assert codes(batch.results) == [REFUSED.name, "OK", "UNIMPLEMENTED"]


async def test_a_call_of_a_batch_that_expires_while_it_waits_has_no_effect(peer, state):
    call = run_batch(peer, enqueue("a", "kept"), enqueue("b", "late"), timeouts_ms=[0, 1])
    await eventually(lambda: waiting(peer))
    await asyncio.sleep(0.002)
    state.is_full = False
    assert codes((await call).results) == ["OK", REFUSED.name]
    assert [each.task_type for each in await stored(peer)] == ["kept"]


async def test_a_batch_does_not_wait_for_a_slow_call_whose_retry_has_one_effect(
    peer, disk, monkeypatch
):
    monkeypatch.setattr(service, "LINGER_S", 0.0)
    batch = await run_batch(peer, enqueue("a"), enqueue("b", task_type=""))
    assert codes(batch.results) == ["UNAVAILABLE", "INVALID_ARGUMENT"]
    assert "repeat it with the same request_id" in batch.results[0].message
    disk.set()
    assert codes((await run_batch(peer, enqueue("a"))).results) == ["OK"]
    assert len(await stored(peer)) == 1


async def test_a_call_whose_caller_has_left_fills_no_backlog(peer, disk, monkeypatch):
    monkeypatch.setattr(backlog, "MIN_ITEMS", 1)
    call = peer.tasks.EnqueueTask(enqueue("a"), **TIMED)
    await eventually(lambda: peer.port.calls.arrivals.backlog.is_full)
    call.cancel()
    await eventually(lambda: not peer.port.calls.running)
    assert not peer.port.calls.arrivals.backlog.is_full


async def test_calls_for_which_an_entry_had_no_room_stay_in_the_backlog(peer, disk, monkeypatch):
    monkeypatch.setattr(backlog, "MIN_ITEMS", 1)
    slowly = peer.node._propose

    async def with_room_for_one(command, timeout_s):
        peer.node._propose = slowly
        applied = await FakeNode._propose(peer.node, command, timeout_s)
        result = command_pb2.CommandResult.FromString(applied.result)
        del result.merged.results[1:]
        return Applied(applied.term, applied.index, result.SerializeToString())

    peer.node._propose, stream = with_room_for_one, await raw_stream(peer)
    wrong = enqueue("a")
    wrong.depends_on.append("t-000000000999")
    await stream.write(message_of(wrong, enqueue("b")))
    assert codes(await answers_of(stream, 1)) == ["NOT_FOUND"]
    assert peer.port.calls.arrivals.backlog.is_full
    disk.set()
    assert codes(await answers_of(stream, 1)) == ["OK"]


async def test_a_stop_stores_the_metrics_whose_command_is_under_way(peer, disk):
    call = peer.metrics.PublishMetrics(metrics_of("a"), **TIMED)
    await eventually(lambda: peer.node.commands)
    call.cancel()
    before = peer.node.machine.applied_index
    asyncio.get_running_loop().call_later(0.02, disk.set)
    await peer.port.services.close(TIMEOUT_S)
    assert peer.node.machine.applied_index == before + 1


async def test_a_flood_of_metrics_does_not_reorder_the_calls_about_tasks(peer, state):
    peer.port.calls.arrivals._tasks.backlog = None
    own = {"session_id": (await peer.register()).session_id}
    stream, claim = await raw_stream(peer), task_pb2.ClaimTasksRequest(request_id="c", **own)
    done = task_pb2.CompleteTaskRequest(task_id="t-000000000001", claim_token=1, **own)
    await exchange(stream, enqueue("a"), claim, done)
    assert list(map(names_in, merged_of(peer))) == [
        ["enqueue_tasks", "claim_tasks", "complete_tasks"]
    ]


async def test_a_message_without_a_receipt_begins_no_series(peer):
    await exchange(await raw_stream(peer), enqueue("a"))
    assert [each.HasField("receipt") for each in merged_of(peer)] == [False]

"""Heartbeats, waits, watches, chunks and the window, between the SDK and a served peer."""

import asyncio
import math
from contextlib import nullcontext
from unittest.mock import Mock

import grpc
import pytest
from gaia.batch.v1.batch_pb2 import StreamCallsRequest
from gaia.task.v1 import task_pb2
from gaia.task.v1.task_pb2_grpc import TaskServiceStub

from gaia_grpc.client import Client
from gaia_grpc.client._failover import _link, _stream, _supervisor, _unary, _window
from gaia_grpc.client.channels import PeerSet
from gaia_grpc.client.retry import Next
from gaia_grpc.client.rpc_errors import to_gaia_error
from gaia_grpc.errors import OutcomeUnknownError, UnauthenticatedError, UnavailableError
from gaia_grpc.services.batches import stream as served
from gaia_grpc.services.batches.outbox import CHUNK_BYTES
from gaia_grpc.testing.network import Network
from tests.support.patience import PATIENCE_S
from tests.support.secure_peer import serve_school
from tests.support.served_peer import eventually, serve_peer
from tests.support.streamed_calls import (
    cancel,
    hide_others,
    merged_of,
    message_of,
    open_stream,
    raw_stream,
    stream_of,
    streaming,
)


async def test_a_heartbeat_names_the_peer_and_its_present_health():
    async with serve_peer() as peer:
        stream, status = await raw_stream(peer), peer.node.status()
        for writable in (False, True):
            peer.node.set_status(writable=writable)
            await stream.write(StreamCallsRequest(ping=True))
            found = (await stream.read()).heartbeat
            assert (found.node_id, found.cluster_id) == (status.node_id, status.cluster_id)
            assert found.writable == writable


async def test_a_link_pings_only_for_an_overdue_attempt():
    async with serve_peer() as peer, streaming(peer) as client:
        [link] = client.connection._supervisor._links
        peer.node.answers.clear()
        call, last_s = asyncio.create_task(client.tasks.enqueue("slow")), link.heartbeat_s
        await eventually(lambda: link.heartbeat_s > last_s)
        peer.node.answers.set()
        await call
        await eventually(lambda: link.pinged_s is None)
        assert link._judge(link.heartbeat_s + 3600) == float("inf")
        assert link.pinged_s is None


@pytest.mark.parametrize(
    ("has_stream", "is_balancer"), [(True, True), (False, False), (False, True)]
)
async def test_a_long_poll_pings_often_only_without_a_stream_behind_a_balancer(
    monkeypatch, has_stream, is_balancer
):
    monkeypatch.setattr(PeerSet, "may_be_balancer", lambda *_: is_balancer)
    monkeypatch.setattr(_link.Link, "ping", ping := Mock())
    async with serve_peer() as peer, streaming(peer, attempt_timeout=300) as client:
        [link] = client.connection._supervisor._links
        await client.locks.acquire("a", owner="first")
        waiting = asyncio.create_task(client.locks.acquire("a", owner="second", wait=60))
        await eventually(lambda: bool(link.attempts))
        link.is_refused, link.heartbeat_s = not has_stream, asyncio.get_running_loop().time() + 10
        ping.reset_mock()
        link._judge(link.heartbeat_s + _link.MAX_PATIENCE_S / 2)
        assert ping.called == (is_balancer and not has_stream)
        await cancel(waiting)


async def test_a_ping_reopens_a_lost_stream():
    """A status could come from another peer behind the same address."""
    async with serve_peer() as peer, streaming(peer) as client:
        [link] = client.connection._supervisor._links
        link.stream.close()
        await eventually(lambda: link.stream is None)
        assert not link.is_open
        link.ping()
        await eventually(lambda: link.is_open)


async def test_a_large_response_excuses_no_other_peer_on_its_connection(monkeypatch):
    monkeypatch.setattr(_link, "MAX_PATIENCE_S", PATIENCE_S)
    monkeypatch.setattr(_unary, "BUSY_ITERATION_S", PATIENCE_S)
    async with serve_peer() as peer, streaming(peer) as client:
        peer.node.set_status(node_id="other")
        await open_stream(client.connection.with_token("token"))
        await client.tasks.get((await client.tasks.enqueue("large", bytes(1 << 19))).task_id)
        assert [each.is_busy for each in client.connection._supervisor._links] == [True, False]


@pytest.mark.parametrize(
    ("waits", "method", "has_stream", "is_moved"),
    [
        (True, "", True, True),
        (False, "", True, False),
        (True, "M", True, False),
        (True, "", False, False),
    ],
    ids=["a plain long poll", "no long poll", "on a stream", "no stream for its retry"],
)
async def test_of_the_calls_that_may_block_heartbeats_only_a_plain_long_poll_moves_at_once(
    monkeypatch, waits, method, has_stream, is_moved
):
    async with serve_peer() as peer, streaming(peer) as client:
        supervisor, loop = client.connection._supervisor, asyncio.get_running_loop()
        [link] = supervisor._links
        await open_stream(client.connection.with_token("token"))
        _, better = supervisor._links
        attempt = _stream.Attempt(loop.create_future(), loop.time(), *[math.inf] * 3, is_large=True)
        attempt.waits, attempt.method, better.is_open = waits, method, has_stream
        link.add(attempt)
        monkeypatch.setattr(_supervisor, "MAX_PATIENCE_S", 0)
        monkeypatch.setattr(PeerSet, "shows_failure", lambda *_: False)
        for name in ("is_silent", "is_suspect"):
            monkeypatch.setattr(_link.Link, name, True)
        await supervisor._move(link, better)
        assert bool(attempt.result.done() and attempt.result.exception()) == is_moved


async def test_a_stall_of_the_client_is_not_silence_of_the_peer():
    async with serve_peer() as peer, streaming(peer, timeout=300, attempt_timeout=300) as client:
        [link] = client.connection._supervisor._links
        peer.node.answers.clear()
        call = asyncio.create_task(client.tasks.enqueue("slow"))
        await eventually(lambda: bool(link.attempts))
        link.ping()
        now_s = asyncio.get_running_loop().time() + 20
        link._judge(now_s)
        assert not link.is_silent
        for step in range(100):
            link._judge(now_s + step / 10)
        assert link.is_silent
        peer.node.answers.set()
        await call


async def test_waits_do_not_stop_reading_and_end_with_their_caller_or_stream(monkeypatch):
    monkeypatch.setattr(served, "MAX_OWED", 2)
    async with serve_peer() as peer, streaming(peer) as client:
        await client.locks.acquire("a", owner="first")
        waits = [
            asyncio.create_task(client.locks.acquire("a", owner=name, request_id=name, wait=60))
            for name in "bcde"
        ]
        await eventually(lambda: peer.port.calls.running == 4)
        assert len(stream_of(client.connection).sent) == 4
        await client.tasks.enqueue("beside")
        await cancel(waits[0])
        async with asyncio.timeout(30):  # before the waits end by themselves
            await eventually(lambda: peer.port.calls.running == 3)
            other = await raw_stream(peer)
            await other.write(message_of(*[task_pb2.WatchTasksRequest()] * 2, call_ids=[1, 1]))
            await eventually(lambda: peer.port.calls.streams == 1)
            other.cancel()
            await client.close()
            await eventually(lambda: not peer.port.calls.is_busy)
        await eventually(lambda: not peer.port.calls.budget.unsent_bytes)


@pytest.mark.parametrize("size", [served.SMALL_BYTES, 2 * CHUNK_BYTES, 1 << 20])
async def test_a_large_response_comes_in_chunks_only_on_request(size):
    payload = bytes(number % 251 for number in range(size))
    async with serve_peer() as peer, streaming(peer) as client:
        task_id = (await client.tasks.enqueue("large", payload)).task_id
        found = await asyncio.gather(*(client.tasks.get(task_id) for _ in range(3)))
        assert [each.task.payload for each in found] == [payload] * 3
        for accepts in (False, True):
            stream = await raw_stream(peer)
            request = task_pb2.GetTaskRequest(task_id=task_id)
            await stream.write(message_of(request, accepts_chunks=accepts))
            assert len((await stream.read()).chunk) == accepts * served.SMALL_BYTES
            stream.cancel()
        await eventually(lambda: not peer.port.calls.budget.unsent_bytes)


async def test_a_watch_that_nobody_reads_ends_and_resumes_without_a_gap(monkeypatch):
    monkeypatch.setattr(_stream, "MAX_UNREAD", 2)
    async with serve_peer() as peer, streaming(peer) as client, asyncio.timeout(PATIENCE_S):
        task_id = (await client.tasks.enqueue("watched")).task_id
        async with client.tasks.watch(task_id=task_id, interval=0.1) as watch:
            while (await watch.next()).kind != task_pb2.WATCH_KIND_COMPLETE:
                pass
            await eventually(lambda: not peer.port.calls.streams)
            await client.tasks.cancel(task_id)
            assert (await watch.next()).task.state == task_pb2.TASK_STATE_CANCELLED
            assert watch.reconnects


@pytest.mark.parametrize(("size", "fitting"), [(0, 4), (3 * _window.MIN_CALL_BYTES // 2, 3)])
@pytest.mark.ordered_tasks
async def test_calls_beyond_the_window_wait_and_are_never_sent_late(monkeypatch, size, fitting):
    monkeypatch.setattr(_window, "WINDOW_BYTES", 4 * _window.MIN_CALL_BYTES)
    async with serve_peer() as peer, streaming(peer) as client:
        peer.node.answers.clear()
        calls = [asyncio.create_task(client.tasks.enqueue("a", bytes(size))) for _ in range(9)]
        await eventually(lambda: peer.port.calls.running >= fitting)
        with pytest.raises(UnavailableError, match="too many earlier calls"):
            await client.tasks.enqueue("late", timeout=0.05)
        await client.tasks.stats()  # another method has a window of its own
        assert peer.port.calls.running == fitting
        await cancel(calls.pop())
        peer.node.answers.set()
        await asyncio.gather(*calls)
        assert [each.task_type async for each in client.tasks.list()] == ["a"] * 8
        assert not any(vars(client.connection._supervisor.windows).values())


@pytest.mark.ordered_tasks
async def test_large_calls_take_turns_and_small_ones_pass_them():
    async with serve_peer() as peer, streaming(peer) as client:
        peer.node.answers.clear()
        calls = [asyncio.create_task(client.tasks.enqueue("a", bytes(1 << 20))) for _ in range(6)]
        calls.append(asyncio.create_task(client.tasks.enqueue("small")))
        await eventually(lambda: peer.port.calls.running >= 5)
        with pytest.raises(UnavailableError, match="too many earlier calls"):
            await client.tasks.enqueue("late", bytes(200_000), timeout=0.05)
        assert peer.port.calls.running == 5
        peer.node.answers.set()
        await asyncio.gather(*calls)
        types = [each.task_type async for each in client.tasks.list()]
        assert (sorted(types[:5]), types[5:]) == (["a"] * 4 + ["small"], ["a"] * 2)


def batch_of(size):
    return task_pb2.BatchEnqueueTasksRequest(tasks=[task_pb2.NewTask(payload=bytes(size))])


@pytest.mark.parametrize(
    ("stuck_mib", "size", "is_sent"),
    [
        ([12] * 3, (2 << 20) - 100, True),
        ([3], 12 << 20, True),
        ([4], 2 << 20, False),
        ([3] * 2, 3 << 20, False),
    ],
    ids=["a smaller one passes", "3 MiB leave room", "4 MiB fill the window", "so do two of 3 MiB"],
)
@pytest.mark.ordered_tasks
async def test_the_largest_calls_have_their_own_window(monkeypatch, stuck_mib, size, is_sent):
    async def attempt(call):
        return call._request if call._request is late else await asyncio.Future()

    late = batch_of(size)
    async with serve_peer() as peer, streaming(peer) as client:
        monkeypatch.setattr(_unary.UnaryCall, "attempt", attempt)
        stuck = [asyncio.create_task(client.call(None, batch_of(at << 20))) for at in stuck_mib]
        await asyncio.sleep(0)
        with nullcontext() if is_sent else pytest.raises(UnavailableError, match="too many"):
            assert await client.call(None, late, timeout=10 if is_sent else 0.05) is late
        for each in stuck:
            await cancel(each)
        assert not any(vars(client.connection._supervisor.windows).values())


@pytest.mark.parametrize("is_refused", [True, False], ids=["by a proxy", "no response"])
@pytest.mark.ordered_tasks
async def test_large_calls_that_a_proxy_refuses_leave_the_window(monkeypatch, is_refused):
    async def send(call, _):
        if call._request is late:
            return late
        failed.append(call)
        if not is_refused:
            raise OutcomeUnknownError("no response")
        none = grpc.aio.Metadata()
        raise to_gaia_error(grpc.aio.AioRpcError(grpc.StatusCode.UNKNOWN, none, none, "Too Large"))

    late, failed = batch_of(200_000), []
    async with serve_peer() as peer, streaming(peer) as client:
        monkeypatch.setattr(_unary.UnaryCall, "_wants_stream", lambda *_: False)
        monkeypatch.setattr(_unary.UnaryCall, "_send_alone", send)
        stuck = [asyncio.create_task(client.call(None, batch_of(1 << 20))) for _ in range(4)]
        await eventually(lambda: len(set(failed)) == 4)
        with nullcontext() if is_refused else pytest.raises(UnavailableError, match="too many"):
            assert await client.call(None, late, timeout=10 if is_refused else 0.05) is late
        for each in stuck:
            await cancel(each)


async def test_retries_after_an_unknown_outcome_stay_on_a_stream():
    async with serve_peer() as peer, streaming(peer) as client:
        peer.node.answers.clear()
        calls = asyncio.gather(*(client.tasks.enqueue("once") for _ in range(20)))
        await eventually(lambda: bool(merged_of(peer)))
        (lost := stream_of(client.connection)).close()
        await eventually(lambda: stream_of(client.connection) not in (lost, None))
        await eventually(lambda: len(stream_of(client.connection).sent) == 20)
        peer.node.answers.set()
        ids = {each.task_id for each in await calls}
        assert {each.task_id async for each in client.tasks.list()} == ids


async def test_a_stub_without_the_clients_token_does_not_borrow_that_of_the_stream():
    async with serve_school() as peer:
        hide_others(peer)
        async with Client.connect(peer.address, connect_timeout=0) as client:
            client.peer().signed = lambda metadata: (*metadata, ("authorization", "Bearer pat"))
            await eventually(lambda: stream_of(client.connection) is not None)
            await client.tasks.stats()
            bare, request = TaskServiceStub(client.peer().channel), task_pb2.GetQueueStatsRequest()
            with pytest.raises(UnauthenticatedError):
                await client.call(lambda _: bare.GetQueueStats, request)


@pytest.mark.parametrize("fault", ["breaks", "buffers"])
async def test_calls_get_through_a_proxy_that_passes_no_stream_of_calls(monkeypatch, fault):
    monkeypatch.setattr(served.CallStream, "_give", lambda _: 1 / 0 if fault == "breaks" else None)
    async with serve_peer() as peer:
        hide_others(peer)
        async with Client.connect(peer.address, attempt_timeout=0.3) as client:
            assert len({(await client.tasks.enqueue("a")).task_id for _ in range(3)}) == 3
            async with (
                asyncio.timeout(PATIENCE_S),
                client.tasks.watch(task_id="t-000000000001") as watch,
            ):
                await watch.next()
            [link] = client.connection._supervisor._links
            link.ping()
            await eventually(lambda: link.pinged_s is None)


@pytest.mark.slow
async def test_a_slow_response_outlasts_its_attempt_and_renewals_pass_it(monkeypatch):
    monkeypatch.setattr(_unary, "BUSY_ITERATION_S", PATIENCE_S)  # also on a busy machine
    async with serve_peer() as peer, streaming(peer) as near:
        task_id = (await near.tasks.enqueue("large", bytes(1 << 20))).task_id
        session_id = (await peer.register()).session_id
        with Network() as network:
            address = network.link("app", "peer", peer.address)
            network.limit("peer", ["app"], 400_000)
            async with Client.connect(address, attempt_timeout=1, timeout=PATIENCE_S) as client:
                await open_stream(client.connection)
                first, attempts = client.peer(), []
                request = task_pb2.GetTaskRequest(task_id=task_id)
                get = client.call(
                    lambda at: at.tasks.GetTask, request, before_attempt=attempts.append
                )
                large, [link] = asyncio.create_task(get), client.connection._supervisor._links
                await eventually(lambda: link.is_busy)
                client.connection._supervisor.note_failure(link, Next.SILENT_PEER)
                assert client.peer() is not first
                await client.sessions.heartbeat(session_id)
                assert len((await large).task.payload) == 1 << 20
                assert len(attempts) == 1


@pytest.mark.parametrize("wait", ["lock", "watch"])
async def test_a_wait_that_meets_a_lost_connection_gets_a_new_stream(monkeypatch, wait):
    """As a plain RPC, it would hold one of a proxy's few connections until its end."""
    async with serve_peer() as peer, streaming(peer) as client:
        await client.locks.acquire("a", owner="first")
        task_id = (await client.tasks.enqueue("a")).task_id
        channel, states = client.connection.peers.preferred.channel, [grpc.ChannelConnectivity.IDLE]
        get_state = channel.get_state
        monkeypatch.setattr(
            channel, "get_state", lambda **more: states.pop() if states else get_state(**more)
        )
        if wait == "lock":
            waiting = asyncio.create_task(client.locks.acquire("a", owner="second", wait=60))
            await eventually(lambda: peer.port.calls.running == 1)
        else:
            waiting = asyncio.create_task(read_for_ever(client.tasks.watch(task_id=task_id)))
            await eventually(lambda: peer.port.calls.streams == 1)
        links = client.connection._supervisor._links
        assert not states
        assert sum(len(each.stream.sent) for each in links if each.stream) == 1
        await cancel(waiting)


async def test_a_call_that_meets_a_lost_connection_is_sent_without_the_stream(monkeypatch):
    async with serve_peer() as peer, streaming(peer) as client:
        channel = client.connection.peers.preferred.channel
        monkeypatch.setattr(channel, "get_state", lambda **_: grpc.ChannelConnectivity.IDLE)
        assert (await client.tasks.enqueue("a")).task_id
        assert not merged_of(peer)


async def read_for_ever(watch):
    async with watch:
        async for _ in watch:
            pass

"""After a link has recovered, its next fault is treated and logged like the first."""

import asyncio
import errno
import socket
from contextlib import suppress
from dataclasses import replace
from unittest.mock import AsyncMock, Mock

import pytest
from grpc import ChannelConnectivity as State
from structlog.testing import capture_logs

from gaia_grpc.raft.messages import AppendResponse
from gaia_grpc.transport import append_stream, port_probe
from gaia_grpc.transport.channels import PATIENCE_S, PeerChannels
from gaia_grpc.transport.links import ConnectTimeout, FrameQueue
from gaia_grpc.transport.options import TransportOptions
from tests.support.local_cluster import until
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import in_virtual_time


async def append_until(leader, condition):
    await until(lambda: condition() or (leader.append("b", term=3) and False))


async def test_each_outage_of_a_follower_begins_with_the_shortest_pause(cluster, monkeypatch):
    monkeypatch.setattr(append_stream, "pause", pause := AsyncMock())
    a, b = await cluster(2)
    options = a.transport._options
    expected = [min(options.backoff_min_ms << each, options.backoff_max_ms) for each in range(6)]
    for _ in range(2):
        known = len(a.recorder.payloads(AppendResponse))
        await append_until(a, lambda at=known: len(a.recorder.payloads(AppendResponse)) > at)
        pause.reset_mock()
        await b.stop()
        await append_until(a, lambda: pause.call_count >= len(expected))
        assert [call.args[0] for call in pause.call_args_list[: len(expected)]] == expected
        b.bind()
        await b.start()


async def test_each_time_of_refusals_is_logged_once(cluster, monkeypatch):
    monkeypatch.setattr(append_stream, "pause", AsyncMock())
    a, b = await cluster(2)
    for _ in range(2):
        await b.stop()
        b.recorder.refused = ["uuid-a"]
        with capture_logs() as lines:
            b.bind()
            await b.start()
            wanted = a.transport.stats()["b"].refused + 3
            await append_until(a, lambda at=wanted: a.transport.stats()["b"].refused >= at)
        assert [line["event"] for line in lines].count("peer refuses our log entries") == 1
        b.recorder.refused, known = [], len(a.recorder.payloads(AppendResponse))
        await append_until(a, lambda at=known: len(a.recorder.payloads(AppendResponse)) > at)


async def test_a_leader_can_be_called_after_each_outage_and_not_during_it(cluster):
    a, b = await cluster(2)
    a.transport._options = replace(a.transport._options, unreachable_after_ms=400)
    a.transport.set_peers(a.addresses)
    forwards = a.transport._links["b"].forwards
    for _ in range(2):
        await b.stop()
        await until(lambda: forwards.down_ms > 0)
        since_s = forwards.down_since_s
        await until(lambda: not a.transport.can_call("b"))
        assert forwards.down_since_s == since_s
        b.bind()
        await b.start()
        await until(lambda: a.transport.can_call("b"))


def test_the_frames_that_a_break_has_dropped_take_no_room():
    queue = FrameQueue(max_frames=9, max_size_bytes=100)
    for _ in range(2):
        assert [queue.put(1, None, 40) for _ in range(3)] == [True, True, False]
        assert queue.clear() == 2


@in_virtual_time
async def test_the_time_to_connect_is_short_again_after_a_quick_connection():
    timeout, now_s = ConnectTimeout(TransportOptions()), asyncio.get_running_loop().time
    for _ in range(2):
        waits_s = []
        for length_s in (*[60] * 6, 0.1):
            began_s = now_s()
            with suppress(TimeoutError):
                async with timeout.apply():
                    await pass_time(length_s)
            waits_s.append(now_s() - began_s)
        assert waits_s == pytest.approx([0.5, 1, 2, 4, 8, 8, 0.1])


@pytest.mark.parametrize("failing", [State.CONNECTING, State.TRANSIENT_FAILURE])
@in_virtual_time
async def test_a_certificate_that_does_not_fit_is_logged_once_in_each_outage(failing):
    async def logged_in(state, length_s, reason="it has expired"):
        channel.get_state.return_value, security.explain.return_value = state, reason
        with capture_logs() as lines:
            await pass_time(length_s)
        return [line["reason"] for line in lines]

    channel, security = Mock(), AsyncMock()
    channels = PeerChannels(TransportOptions(), security)
    watching = asyncio.create_task(channels.watch(channel, "b", "b:1", "uuid-b"))
    for _ in range(2):
        assert await logged_in(State.READY, 10.5) == []
        assert await logged_in(failing, PATIENCE_S - 1.5) == []
        assert await logged_in(failing, 10) == ["it has expired"]
        assert await logged_in(State.IDLE, 10) == []
        assert await logged_in(failing, 10) == []
    assert await logged_in(failing, 10, "of another cluster") == ["of another cluster"]
    watching.cancel()


@pytest.mark.parametrize(
    ("errors", "is_gone"),
    [
        ("ECONNREFUSED ECONNREFUSED", True),
        ("EADDRNOTAVAIL ECONNREFUSED", True),
        ("EADDRNOTAVAIL", False),
        ("ECONNREFUSED ETIMEDOUT", False),
        ("ECONNREFUSED EHOSTUNREACH", False),
        ("ECONNRESET", False),
        ("EMFILE", False),
        ("", False),
    ],
)
@in_virtual_time
async def test_a_leader_is_gone_only_if_each_address_within_reach_refuses(
    monkeypatch, errors, is_gone
):
    """Each address is named after its error. A name without addresses is unknown."""

    async def connect(host, _):
        raise OSError(getattr(errno, host), host)

    monkeypatch.setattr(asyncio, "open_connection", connect)
    resolve = AsyncMock(side_effect=[errors.split() or socket.gaierror()])
    monkeypatch.setattr(port_probe, "resolve", resolve)
    assert await port_probe.refuses_connections("leader:1") is is_gone

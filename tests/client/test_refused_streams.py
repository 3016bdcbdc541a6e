"""A proxy's refusal ends a new stream. One that has had a message warns, and loses nothing."""

import asyncio
from contextlib import aclosing

import grpc
import pytest

from gaia_grpc.client import Client
from gaia_grpc.client._failover import _reader
from gaia_grpc.errors import UnavailableError
from gaia_grpc.http2.choice import TRANSPORTS
from gaia_grpc.testing._conformance._error_server import NOT_FOUND, serve_error
from tests.client.fake_peer import refuse
from tests.client.test_watches import status
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

TIMEOUT_S = 0.05
FORBIDDEN = grpc.StatusCode.PERMISSION_DENIED, "Received http2 header with status: 403"
NO_PEER = grpc.StatusCode.UNAVAILABLE, "Received http2 header with status: 503"
STREAMS = (
    lambda client: client.tasks.output("t-000000000001"),
    lambda client: client.tasks.watch(task_id="t-000000000001"),
    lambda client: client.tasks.watch(),
    lambda client: client.sessions.watch(),
    lambda client: client.alerts.listen(),
    lambda client: client.cluster.watch_status(),
)


def lazy_client(address, **options):
    return Client.connect(
        address, connect_timeout=0, timeout=TIMEOUT_S, discover_peers=False, **options
    )


def warnings(caplog):
    return [each.getMessage() for each in caplog.records if each.name == _reader.LOG.name]


def serve(peer, *script):
    """Each stream gets the next item: the term of a message, or a proxy's response."""
    items = iter(script)

    async def watch(request, context):
        if isinstance(item := next(items), tuple):
            await refuse(context, item[0], message=item[1])
        yield status(item)

    peer.streams["WatchStatus"] = watch


async def read_terms(peer, count):
    async with (
        lazy_client(peer.address) as client,
        aclosing(client.cluster.watch_status()) as watch,
    ):
        return [(await anext(watch)).status.term for _ in range(count)]


@pytest.mark.parametrize("transport", TRANSPORTS)
async def test_a_stream_that_is_only_refused_raises_at_the_timeout_of_its_client(transport):
    with serve_error(*NOT_FOUND) as address:
        async with lazy_client(address, transport=transport) as client, asyncio.timeout(PATIENCE_S):
            for open_stream in STREAMS:
                with pytest.raises(UnavailableError, match="a proxy has no route"):
                    await anext(open_stream(client))


async def test_a_stream_with_a_longer_timeout_of_its_own_only_warns(caplog):
    with serve_error(*NOT_FOUND) as address:
        async with lazy_client(address) as client, client.tasks.watch(timeout=600) as watch:
            reading = asyncio.create_task(anext(watch, None))
            await eventually(lambda: reading.done() or watch.reconnects >= 5)
            assert not reading.done()
        await reading
    assert len(warnings(caplog)) == 1


async def test_a_stream_that_has_had_a_message_warns_once_and_continues(peers, caplog):
    serve(peers[0], 1, *[FORBIDDEN] * 4, 2)
    assert await read_terms(peers[0], 2) == [1, 2]
    [warning] = warnings(caplog)
    assert "a proxy blocks the call" in warning


async def test_a_later_refusal_is_warned_of_again(peers, caplog, monkeypatch):
    monkeypatch.setattr(_reader, "WARNING_INTERVAL_S", 0)
    serve(peers[0], 1, *[FORBIDDEN] * 4, 2, *[FORBIDDEN] * 4, 3)
    counts = []
    async with (
        lazy_client(peers[0].address) as client,
        aclosing(client.cluster.watch_status()) as watch,
    ):
        for _ in range(3):
            await anext(watch)
            counts.append(len(warnings(caplog)))
    assert 0 == counts[0] < counts[1] < counts[2]


async def test_a_new_stream_outlasts_a_short_refusal_silently(peers, connect, caplog):
    serve(peers[0], FORBIDDEN, FORBIDDEN, 1)
    client = await connect(peers[0], timeout=PATIENCE_S, discover_peers=False)
    async with aclosing(client.cluster.watch_status()) as watch:
        assert (await anext(watch)).status.term == 1
    assert not warnings(caplog)


async def test_refusals_that_are_far_apart_do_not_add_up(peers, monkeypatch):
    monkeypatch.setattr(_reader, "REFUSALS_APART_S", 0)
    serve(peers[0], *[FORBIDDEN] * 4, 1)
    assert await read_terms(peers[0], 1) == [1]


async def test_a_new_stream_warns_and_waits_while_its_proxy_has_no_peer(peers, caplog):
    serve(peers[0], FORBIDDEN, NO_PEER, NO_PEER, FORBIDDEN, 1)
    assert await read_terms(peers[0], 1) == [1]
    assert len(warnings(caplog)) == 1

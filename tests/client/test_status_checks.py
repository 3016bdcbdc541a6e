"""The checks for a silent peer must not add to its load, or leave connections open."""

import asyncio
from contextlib import suppress

import grpc
import pytest

from gaia_grpc.client._statuses import ask_and_close
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.silence import is_silent
from tests.client.fake_peer import never
from tests.support.patience import PATIENCE_S

SHUTDOWN = grpc.ChannelConnectivity.SHUTDOWN


@pytest.mark.slow
async def test_large_calls_at_a_slow_peer_share_one_new_connection(peers, connect, monkeypatch):
    slow, _ = peers
    client = await connect(*peers)
    known, opened = client.connection.peers, []

    def open_connection(address):
        opened.append(Peer(address))
        return opened[-1]

    monkeypatch.setattr(known, "connect", open_connection)
    slow.answers["GetStatus"] = never
    peer = known.get(slow.address)
    await asyncio.gather(*(is_silent(known, peer, is_large=True) for _ in range(200)))
    assert [each.channel.get_state() for each in opened] == [SHUTDOWN]


async def test_a_check_that_is_cancelled_as_it_ends_closes_its_connection(peers, monkeypatch):
    peer = Peer(peers[0].address)
    close = peer.channel.close

    def cancel_and_close():
        check.cancel()
        return close()

    monkeypatch.setattr(peer.channel, "close", cancel_and_close)
    check = asyncio.create_task(ask_and_close([peer], PATIENCE_S))
    with suppress(asyncio.CancelledError):
        await check
    assert peer.channel.get_state() is SHUTDOWN

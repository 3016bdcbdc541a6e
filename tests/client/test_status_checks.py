"""The checks for a silent peer must not add to its load, or leave connections open."""

import asyncio

import grpc
import pytest

from gaia_grpc.client.channels import PeerSet
from gaia_grpc.client.peer import Peer
from tests.client.fake_peer import never
from tests.support.served_peer import eventually


@pytest.mark.slow
@pytest.mark.parametrize("has_other", [True, False])
async def test_calls_at_a_slow_peer_share_new_connections_which_close_with_the_client(
    peers, connect, monkeypatch, has_other
):
    (slow, other), opened = peers, []

    def open_connection(_, address):
        opened.append(Peer(address))
        return opened[-1]

    monkeypatch.setattr(PeerSet, "connect", open_connection)
    client = await connect(*peers, attempt_timeout=300)
    slow.answers, other.status.writable = {"GetStatus": never, "GetTask": never}, has_other
    calls = [asyncio.create_task(client.tasks.get("t-1", timeout=300)) for _ in range(200)]
    await eventually(lambda: bool(opened))
    await client.close()
    await asyncio.wait(calls)
    assert len(opened) < 5
    assert {each.channel.get_state() for each in opened} == {grpc.ChannelConnectivity.SHUTDOWN}

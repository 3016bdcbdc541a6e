"""The client port notices a device that has left without a word."""

import asyncio

import pytest

from gaia_grpc.services import client_port
from tests.http2 import frames as f
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import serve_peer


@pytest.mark.slow
async def test_a_client_that_answers_no_ping_is_dropped(monkeypatch):
    monkeypatch.setattr(client_port, "KEEPALIVE_INTERVAL_MS", 500)
    monkeypatch.setattr(client_port, "KEEPALIVE_TIMEOUT_MS", 500)
    async with serve_peer() as peer, f.connected(peer.address) as wire:
        await wire.until(f.SETTINGS)
        wire.send(f.frame(f.SETTINGS, f.ACK))
        await wire.until(f.PING)
        # By itself, grpcio waits for a minute.
        await asyncio.wait_for(wire.rest(), PATIENCE_S / 2)

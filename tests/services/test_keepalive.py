"""The client port notices a device that has left without a word, and lets clients ping."""

import asyncio
from contextlib import asynccontextmanager, closing, suppress

import grpc
import pytest

from gaia_grpc.services import client_port
from tests.http2 import frames as f
from tests.reference.service_config import KEEPALIVE, service_config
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


@asynccontextmanager
async def tapped(address):
    """Yields an address that leads to the peer, and a queue of the frames that the peer sends."""
    seen, accepted = asyncio.Queue(), asyncio.Queue()

    async def down(peer, writer):
        while frame := await peer.next():
            seen.put_nowait(frame)
            writer.write(f.frame(*frame))

    async def relay():
        reader, writer = await accepted.get()
        with closing(writer), suppress(ConnectionError):
            async with f.connected(address, b"") as peer:
                tasks.append(asyncio.create_task(down(peer, writer)))
                while data := await reader.read(f.FRAME_BYTES):
                    peer.send(data)

    server = await asyncio.start_server(lambda *ends: accepted.put_nowait(ends), "127.0.0.1")
    tasks = [asyncio.create_task(relay())]
    try:
        yield f"127.0.0.1:{server.sockets[0].getsockname()[1]}", seen
    finally:
        server.close()
        for task in tasks:
            task.cancel()
        await asyncio.wait(tasks)


@pytest.mark.slow
@pytest.mark.parametrize("has_stream", [False, True])
async def test_the_recommended_keepalive_is_accepted(monkeypatch, has_stream):
    """Both sides run 5 times as fast, since grpcio pings at most once a second."""
    least_ms = client_port.LEAST_CLIENT_PING_INTERVAL_MS
    monkeypatch.setattr(client_port, "LEAST_CLIENT_PING_INTERVAL_MS", least_ms // 5)
    options = KEEPALIVE | {name: int(PATIENCE_S * 1000) for name in KEEPALIVE if "timeout" in name}
    options["grpc.keepalive_time_ms"] //= 5
    if has_stream:  # the health check is a silent one
        options["grpc.service_config"] = service_config()
    async with (
        serve_peer() as peer,
        tapped(peer.address) as (address, seen),
        grpc.aio.insecure_channel(address, [*options.items()]) as channel,
        asyncio.timeout(PATIENCE_S),
    ):
        await channel.channel_ready()
        assert peer.port.calls.streams == has_stream
        answered = 0
        while answered < 6:
            frame = await seen.get()
            assert frame.kind != f.GOAWAY, frame
            answered += (frame.kind, frame.flags) == (f.PING, f.ACK)

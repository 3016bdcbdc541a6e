"""A loop reads all of grpcio's wake-ups at once, so that grpcio's thread never waits for it."""

import asyncio
import select
import socket

import grpc
import pytest

from gaia_grpc.common import event_loop
from tests.support.skips import needs_tested_grpcio

CALLS = 100


@needs_tested_grpcio
def test_the_reader_of_the_installed_grpcio_is_recognised(monkeypatch):
    handled, handle = [], event_loop._handle

    async def fail_many():
        async with grpc.aio.insecure_channel("127.0.0.1:1") as channel:
            calls = [channel.unary_unary("/no.Service/Call")(b"") for _ in range(CALLS)]
            await asyncio.gather(*calls, return_exceptions=True)

    monkeypatch.setattr(event_loop, "_handle", lambda *given: handled.append(handle(*given)))
    with asyncio.Runner(loop_factory=event_loop.new_busy_event_loop) as runner:
        runner.run(fail_many())
    assert handled


def test_grpcio_gets_exactly_its_one_byte():
    reading, writing = socket.socketpair()
    with reading, writing:
        read = []
        writing.send(b"1" * 500)
        for _ in range(2):
            event_loop._handle(reading, lambda: read.append(reading.recv(1)))
        assert read == [b"1"]
        assert not select.select([reading], [], [], 0)[0]


def test_a_completion_for_a_closed_loop_does_not_lose_the_later_ones():
    reading, writing = socket.socketpair()
    completions, handled = ["of a closed loop", "second", "third"], []

    def handle_as_grpcio_does():
        reading.recv(1)
        while completions:
            if (completion := completions.pop(0)) == "of a closed loop":
                raise RuntimeError("Event loop is closed")
            handled.append(completion)

    with reading, writing:
        writing.send(b"1" * len(completions))
        with pytest.raises(RuntimeError):
            event_loop._handle(reading, handle_as_grpcio_does)
        event_loop._handle(reading, handle_as_grpcio_does)
        assert handled == ["second", "third"]
        assert not select.select([reading], [], [], 0)[0]

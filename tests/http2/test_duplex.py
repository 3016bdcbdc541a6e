"""A stream's messages as function calls: without a task on nghttp2, and alike on grpcio."""

import asyncio
from collections import deque
from contextlib import asynccontextmanager
from contextvars import ContextVar

import grpc
import pytest

from gaia_grpc.http2.choice import NGHTTP2, TRANSPORTS, create_nghttp2_server, open_channel
from gaia_grpc.http2.duplex import Duplex, direct_writer
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually

CALLER = ContextVar("caller", default="nobody")


class Echo:
    """Sends each message back, and notes how it travelled."""

    def __init__(self):
        self.taken, self.written_by_task, self._unsent = [], [], deque()

    async def serve(self, requests, context):
        CALLER.set("ana")
        self.duplex = Duplex(requests, self._take, self._give, direct_writer(context))
        await context.send_initial_metadata(())
        reading = asyncio.create_task(self.duplex.read())
        reading.add_done_callback(lambda _: self.duplex.finish())
        try:
            async for message in self.duplex:
                self.written_by_task.append(message)
                await context.write(message)
        finally:
            reading.cancel()
        if reading.exception():
            await context.abort(grpc.StatusCode.ABORTED, str(reading.exception()))

    def _take(self, message):
        if message == b"fail":
            raise ValueError("told to fail")
        if message == b"pause":
            self.duplex.pause_reading()
        self.taken.append((message, CALLER.get(), asyncio.current_task() is not None))
        self._unsent.append(message)
        self.duplex.flush()

    def _give(self):
        return self._unsent.popleft() if self._unsent else None


@asynccontextmanager
async def echoing(transport):
    echo = Echo()
    server = create_nghttp2_server(None, ()) if transport == NGHTTP2 else grpc.aio.server()
    handlers = {"Echo": grpc.stream_stream_rpc_method_handler(echo.serve)}
    server.add_generic_rpc_handlers((grpc.method_handlers_generic_handler("test", handlers),))
    port = server.add_insecure_port("127.0.0.1:0")
    await server.start()
    try:
        async with open_channel(NGHTTP2, f"127.0.0.1:{port}", ()) as channel:
            call = channel.stream_stream("/test/Echo")(timeout=PATIENCE_S)
            await call.write(b"first")
            assert await call.read() == b"first"
            del echo.taken[:], echo.written_by_task[:]
            yield echo, call
    finally:
        await server.stop(None)


@pytest.mark.parametrize("transport", TRANSPORTS)
async def test_only_grpcio_needs_tasks_and_both_keep_the_context(transport):
    async with echoing(transport) as (echo, call):
        await call.write(b"hello")
        assert await call.read() == b"hello"
    needs_tasks = transport != NGHTTP2
    assert echo.taken == [(b"hello", "ana", needs_tasks)]
    assert bool(echo.written_by_task) == needs_tasks


@pytest.mark.parametrize("transport", TRANSPORTS)
async def test_messages_keep_their_order_when_some_have_to_wait(transport):
    messages = [b"%d " % number * (100_000 if number % 50 == 7 else 1) for number in range(300)]
    async with echoing(transport) as (echo, call):
        for message in messages:
            await call.write(message)
        await call.done_writing()
        assert [each async for each in call] == messages
    assert echo.written_by_task, "the client read nothing while it wrote"


@pytest.mark.parametrize("transport", TRANSPORTS)
async def test_no_message_is_taken_while_reading_is_paused(transport):
    async with echoing(transport) as (echo, call):
        for message in (b"pause", b"later"):
            await call.write(message)
        assert await call.read() == b"pause"
        await asyncio.sleep(0.05)
        assert len(echo.taken) == 1
        echo.duplex.resume_reading()
        await eventually(lambda: len(echo.taken) == 2)


@pytest.mark.parametrize("transport", TRANSPORTS)
async def test_an_error_of_the_owner_ends_the_reading_and_only_its_call(transport):
    async with echoing(transport) as (echo, call):
        for message in (b"fail", b"later"):
            await call.write(message)
        assert (await call.code(), await call.details()) == (
            grpc.StatusCode.ABORTED,
            "told to fail",
        )
    assert echo.taken == []

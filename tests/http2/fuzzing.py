"""A server's and a client's end of a connection as targets for fuzzing, without a network."""

import asyncio
import gzip
import socket
from contextlib import contextmanager, suppress

import grpc
import structlog
from grpc import ChannelConnectivity as State

from gaia_grpc.http2.channel import Channel, _ClientConnection
from gaia_grpc.http2.limits import Limits
from gaia_grpc.http2.server import Server
from gaia_grpc.http2.server_connection import ServerConnection
from tests.http2 import frames as f
from tests.http2.interop import TRAILING_KEY, Service, Stub
from tests.limits.readers import Target

LIMITS = Limits(
    max_received_bytes=2_000, max_sent_bytes=90_000, max_streams=8, max_buffered_bytes=60_000
)
ITERATIONS = 4
"""The loop runs so often after each read."""


class Socket(asyncio.Transport):
    """Takes all that is written, and is as strict about its end as uvloop's transports."""

    def __init__(self, protocol, idle):
        super().__init__({"socket": idle, "peername": ("127.0.0.1", 1)})
        self._protocol, self._is_closing, self.is_paused = protocol, False, False
        protocol.connection_made(self)

    def write(self, data):
        assert not self._is_closing

    def get_write_buffer_size(self):
        return 0

    def pause_reading(self):
        self.is_paused = True

    def resume_reading(self):
        self.is_paused = False

    def is_closing(self):
        return self._is_closing

    def close(self):
        if not self._is_closing:
            self._is_closing = True
            asyncio.get_running_loop().call_soon(self._protocol.connection_lost, None)

    abort = close

    async def feed(self, reads):
        for data in reads:
            while self.is_paused and not self._is_closing:  # noqa: ASYNC110
                await asyncio.sleep(0)
            if not self._is_closing:
                self._protocol.data_received(data)
            for _ in range(ITERATIONS):
                await asyncio.sleep(0)
            streams = self._protocol.streams.values()
            assert self._protocol.held_bytes == sum(each.held_bytes for each in streams)
        self.close()


async def to_server(reads, idle):
    """Returns how many calls have reached the handler `Hang`."""
    server, service = Server(LIMITS), Service()
    service.add_to(server, Fail=grpc.unary_unary_rpc_method_handler(service.Unary))
    with structlog.testing.capture_logs() as logs:
        await Socket(ServerConnection(server, None), idle).feed([f.PREFACE, *reads])
        await server.stop(None)
    assert [each for each in logs if each["log_level"] == "error"] == []
    assert (server.buffered_bytes, server.running_bytes, server.connections) == (0, 0, {})
    assert service.cancelled == len(service.contexts)
    return len(service.contexts)


async def to_client(reads, idle):
    """Returns the codes of three calls, all of which must end."""

    async def finish(call):
        with suppress(grpc.aio.AioRpcError):
            await (call if call is calls[0] else read_all(call))

    async def read_all(call):
        async for _ in call:
            pass

    async def refuse(hosts):
        raise ConnectionRefusedError

    async with Channel("127.0.0.1:1", [("grpc.max_receive_message_length", 2_000)]) as channel:
        channel._open, channel._loop = refuse, asyncio.get_running_loop()
        channel._current, channel.state = _ClientConnection(channel, None), State.READY
        wire, stub = Socket(channel._current, idle), Stub(channel)
        calls = [stub.Unary(b"1"), stub.Download(b"1"), stub.Duplex([bytes(70_000)] * 2)]
        finishing = asyncio.gather(*map(finish, calls))
        await wire.feed([f.frame(f.SETTINGS), *reads])
        async with asyncio.timeout(60):
            await finishing
    return [(await call.code()).name for call in calls]


@contextmanager
def running():
    """Yields a function that gives reads to one end, and raises whatever went wrong there."""
    errors = []
    idle, other = socket.socketpair()
    with idle, other, asyncio.Runner(loop_factory=asyncio.SelectorEventLoop) as runner:
        loop = runner.get_loop()
        loop.set_exception_handler(lambda _, context: errors.append(context))

        def run(end, reads):
            errors.clear()
            result = loop.run_until_complete(end(reads, idle))
            loop.run_until_complete(asyncio.sleep(0))
            assert not errors, repr(errors[0].get("exception") or errors[0]["message"])
            assert not asyncio.all_tasks(loop), "a task is left"
            assert all(timer.cancelled() for timer in loop._scheduled), "a timer is left"
            return result

        yield run


ZIPPED = f.message(gzip.compress(b"7".ljust(500, b"\0"), mtime=0), 1)
OPTIONS = {"grpc-encoding": "gzip", "grpc-timeout": "100S", TRAILING_KEY: "YWJj"}
ROOM = f.frame(f.WINDOW_UPDATE, 0, 0, b"\0\1\0\0")
TO_SERVER = (
    f.call(1, "Unary", b"9") + f.call(3, "Hang") + f.ping() + f.reset(3),
    f.request(1, "Duplex", OPTIONS) + f.data(1, ZIPPED * 2) + f.data(1, f.message(b"fail now")),
    f.call(1, "Download", b"70000 5") + ROOM + f.call(3, "Hang") + f.goaway(0),
    f.request(1, "Upload") + f.data(1, f.message(b"abc") * 3) + f.trailers(1) + f.call(3, "None"),
)
TO_CLIENT = (
    f.response(1) + f.data(1, f.message(b"a")) + f.trailers(1) + f.ping() + f.goaway(3),
    f.headers(
        3,
        f.block([(":status", "200"), ("content-type", "application/grpc")])
        + f.block(OPTIONS.items()),
    )
    + f.data(3, ZIPPED * 2)
    + f.trailers(3)
    + ROOM
    + f.reset(1, f.REFUSED),
)


@contextmanager
def transport_targets():
    """The last byte of an input says how long its reads are."""

    def target(end, seeds):
        def feed(data):
            size = (data[-1] if data else 0) or len(data) or 1
            size = max(size, len(data) // 50)
            return run(end, [data[:-1][at : at + size] for at in range(0, len(data) - 1, size)])

        return Target(feed, [seed + size for seed in seeds for size in (b"\0", b"\x20")])

    with running() as run:
        yield {
            "http2 server": target(to_server, TO_SERVER),
            "http2 client": target(to_client, TO_CLIENT),
        }

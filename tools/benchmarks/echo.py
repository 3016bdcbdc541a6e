"""A bare grpc.aio server without log, disk or other peers: no peer can be faster.

The module is also the server's program: it prints its port and serves until its stdin closes.
"""

import asyncio
import sys
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager

import grpc

from gaia_grpc.common.channels import CONNECT_OPTIONS
from tools.benchmarks.load import Calls, repeat

METHOD = "/gaia.bench.Echo/Call"
PAYLOAD = b"x" * 100


def _identity(data: bytes) -> bytes:
    return data


async def serve() -> None:
    async def echo(request: bytes, context: grpc.aio.ServicerContext[bytes, bytes]) -> bytes:
        return request

    server = grpc.aio.server(options=[("grpc.so_reuseport", 0)])
    handler = grpc.unary_unary_rpc_method_handler(
        echo, request_deserializer=_identity, response_serializer=_identity
    )
    service, _, method = METHOD.strip("/").partition("/")
    server.add_generic_rpc_handlers(
        (grpc.method_handlers_generic_handler(service, {method: handler}),)
    )
    port = server.add_insecure_port("127.0.0.1:0")
    await server.start()
    print(port, flush=True)
    await asyncio.to_thread(sys.stdin.read)
    await server.stop(None)


@asynccontextmanager
async def echo_server() -> AsyncIterator[str]:
    """Starts a server in its own process; yields its address."""
    process = await asyncio.create_subprocess_exec(
        sys.executable,
        "-m",
        "tools.benchmarks.echo",
        stdin=asyncio.subprocess.PIPE,
        stdout=asyncio.subprocess.PIPE,
        start_new_session=True,  # like the peers; see `run_server`
    )
    try:
        if process.stdout is None:
            raise RuntimeError("the echo server has no output")
        port = int(await process.stdout.readline())
        yield f"127.0.0.1:{port}"
    finally:
        process.terminate()
        await process.wait()


@asynccontextmanager
async def connect_echo() -> AsyncIterator[Callable[[bytes], Awaitable[bytes]]]:
    """Yields a function that calls a new server."""
    async with (
        echo_server() as address,
        grpc.aio.insecure_channel(address, options=CONNECT_OPTIONS) as channel,
    ):
        call = channel.unary_unary(
            METHOD, request_serializer=_identity, response_deserializer=_identity
        )
        await call(PAYLOAD)
        yield call


async def measure_echo(seconds: float, in_flight: int) -> Calls:
    """Calls a new server for `seconds`."""
    async with connect_echo() as call:
        return await repeat(lambda: call(PAYLOAD), seconds, in_flight)


if __name__ == "__main__":
    asyncio.run(serve())

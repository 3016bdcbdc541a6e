"""A server comes back at another address under its name. Run by test_names.py, which lets
/etc/hosts be the file that this program gets. It prints which channels have found the server."""

import asyncio
import sys
from pathlib import Path

import grpc

from gaia_grpc.client.peer import CHANNEL_OPTIONS
from gaia_grpc.transport.options import TransportOptions, channel_arguments
from tests.support.patience import PATIENCE_S

NAME = "school.test"


def point_name_at(host: str, hosts: Path) -> None:
    hosts.write_text(f"{host} {NAME}\n")


async def answer(request: bytes, context: object) -> bytes:
    return b"here"


async def start_server(host: str, port: int) -> tuple[grpc.aio.Server, int]:
    server = grpc.aio.server(options=(("grpc.so_reuseport", 0),))
    handler = grpc.unary_unary_rpc_method_handler(answer)
    server.add_generic_rpc_handlers(
        (grpc.method_handlers_generic_handler("test.Names", {"Ask": handler}),)
    )
    port = server.add_insecure_port(f"{host}:{port}")
    await server.start()
    return server, port


async def ask(channel: grpc.aio.Channel) -> None:
    """Returns as soon as the server answers."""
    while True:
        try:
            await channel.unary_unary("/test.Names/Ask")(b"", timeout=PATIENCE_S)
        except grpc.aio.AioRpcError:
            await asyncio.sleep(0.05)
        else:
            return


async def main(hosts: Path) -> None:
    point_name_at("127.0.0.2", hosts)
    server, port = await start_server("127.0.0.2", 0)
    options = {
        "client": CHANNEL_OPTIONS,
        "peer": channel_arguments(TransportOptions()),
        "plain": (("grpc.use_local_subchannel_pool", 1), ("grpc.enable_http_proxy", 0)),
    }
    channels = {
        name: grpc.aio.insecure_channel(f"{NAME}:{port}", options=each)
        for name, each in options.items()
    }
    await asyncio.gather(*map(ask, channels.values()))
    await server.stop(0)
    point_name_at("127.0.0.3", hosts)
    server, _ = await start_server("127.0.0.3", port)
    asked = {name: asyncio.create_task(ask(channel)) for name, channel in channels.items()}
    await asyncio.gather(asked["client"], asked["peer"])
    sys.stdout.write(" ".join(name for name, task in asked.items() if task.done()))
    asked["plain"].cancel()
    await server.stop(0)


asyncio.run(main(Path(sys.argv[1])))

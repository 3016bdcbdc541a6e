"""Binding of a port, by all addresses of its name."""

import asyncio
import socket
from collections.abc import AsyncIterator, Iterator

import grpc
import pytest

from gaia_grpc.errors import StartupError
from gaia_grpc.http2.choice import NGHTTP2, create_nghttp2_server
from gaia_grpc.services.port import binding
from gaia_grpc.services.port.binding import bind
from gaia_grpc.testing import free_ports


@pytest.fixture
async def server(transport: str) -> AsyncIterator[grpc.aio.Server]:
    if transport == NGHTTP2:
        server = create_nghttp2_server(None, ())
    else:
        server = grpc.aio.server(options=(("grpc.so_reuseport", 0),))
    yield server
    await server.stop(None)


@pytest.fixture
def taken() -> Iterator[socket.socket]:
    with socket.socket() as holder:
        holder.bind(("127.0.0.1", free_ports(1)[0]))
        holder.listen()
        yield holder


async def assert_served(host: str, port: int) -> None:
    """Waits for the server's first byte. asyncio leaks a socket if its server stops before that."""
    reader, writer = await asyncio.open_connection(host, port)
    assert await reader.read(1)
    writer.close()
    await writer.wait_closed()


@pytest.mark.parametrize("host", ["127.0.0.1", "localhost"])
async def test_a_used_port_is_refused_whatever_its_name(
    server: grpc.aio.Server,
    taken: socket.socket,
    host: str,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(binding, "PATIENCE_S", 0)
    address = f"{host}:{taken.getsockname()[1]}"
    with pytest.raises(StartupError, match=f"the client address {address} is in use"):
        await bind(server, address, "client address")


async def test_a_port_that_becomes_free_is_bound(
    server: grpc.aio.Server, taken: socket.socket, monkeypatch: pytest.MonkeyPatch
) -> None:
    port = taken.getsockname()[1]
    pauses: list[float] = []
    sleep = asyncio.sleep

    async def free_it(pause_s: float) -> None:
        pauses.append(pause_s)
        if len(pauses) == 3:
            taken.close()
        await sleep(0)

    monkeypatch.setattr(binding, "PATIENCE_S", float("inf"))
    monkeypatch.setattr(binding.asyncio, "sleep", free_it)
    assert await bind(server, f"127.0.0.1:{port}", "client address") == port
    assert len(pauses) == 3


async def test_a_name_is_bound_by_all_addresses_that_the_machine_has(
    server: grpc.aio.Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def addresses(address: str) -> list[str]:
        return ["192.0.2.1", "127.0.0.1", "127.0.0.2"]

    monkeypatch.setattr(binding, "find_hosts", addresses)
    [port] = free_ports(1)
    assert await bind(server, f"school:{port}", "client address") == port
    await server.start()
    for host in ("127.0.0.1", "127.0.0.2"):
        await assert_served(host, port)


async def test_a_free_port_is_the_same_for_all_addresses_of_a_name(
    server: grpc.aio.Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def addresses(address: str) -> list[str]:
        return ["127.0.0.1", "127.0.0.2"]

    monkeypatch.setattr(binding, "find_hosts", addresses)
    port = await bind(server, "school:0", "client address")
    await server.start()
    for host in ("127.0.0.1", "127.0.0.2"):
        await assert_served(host, port)


async def test_an_address_of_another_machine_is_refused_at_once(
    server: grpc.aio.Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(binding, "PATIENCE_S", float("inf"))
    with pytest.raises(StartupError, match="1024 can't be bound: "):
        await bind(server, "192.0.2.1:1024", "client address")


async def test_a_name_that_is_not_known_is_named(
    server: grpc.aio.Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def unknown(address: str) -> list[str]:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    monkeypatch.setattr(binding, "find_hosts", unknown)
    monkeypatch.setattr(binding, "PATIENCE_S", 0)
    with pytest.raises(StartupError, match="the peer address school:1 can't be bound: Name or"):
        await bind(server, "school:1", "peer address")

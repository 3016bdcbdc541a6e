"""Web processes and clients of their socket."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path

from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed

from gaia_grpc.client import Client
from gaia_grpc.testing import WebProcess, free_ports
from tests.support.patience import PATIENCE_S


@contextmanager
def web_processes(
    cluster: Sequence[str], folder: Path, count: int = 1
) -> Iterator[list[WebProcess]]:
    """Starts web processes that know one another."""
    ports = free_ports(count)
    started: list[WebProcess] = []
    try:
        for port in ports:
            others = [each for each in ports if each != port]
            started.append(WebProcess(cluster, folder / "tokens.json", port, others))
        yield started
    finally:
        for each in started:
            each.stop()


class Socket:
    """A client that writes and reads single messages."""

    def __init__(self, connection: ClientConnection) -> None:
        self.connection = connection

    async def send(self, **message: object) -> None:
        await self.connection.send(json.dumps(message))

    async def receive(self, *kinds: str, name: str | None = None) -> dict:
        """Returns the next message of one of these types, and with this id if one is given."""
        return await self.receive_until(
            lambda message: message["type"] in kinds and name in (None, message.get("id"))
        )

    async def receive_until(self, fits: Callable[[dict], bool]) -> dict:
        async with asyncio.timeout(PATIENCE_S):
            while True:
                message = json.loads(await self.connection.recv())
                if fits(message):
                    return message

    async def closed_with(self) -> int:
        """Waits until the server closes the socket; returns the code."""
        async with asyncio.timeout(PATIENCE_S):
            await self.connection.wait_closed()
        assert self.connection.close_code is not None
        return self.connection.close_code


@asynccontextmanager
async def open_socket(
    web: WebProcess, token: str | None = None, **options: object
) -> AsyncIterator[Socket]:
    """Yields a socket that has sent its hello; as a teacher by default."""
    url = f"ws://{web.address}/ws"
    async with connect(url, subprotocols=["gaia.v1"], proxy=None, **options) as connection:
        socket = Socket(connection)
        with suppress(ConnectionClosed):  # the server refuses some connections before their hello
            await socket.send(type="hello", token=web.tokens.teacher if token is None else token)
        yield socket


async def work(
    client: Client, student: str, classroom: str, *metric_types: str, app: str = "math"
) -> None:
    """Sends metrics of one student, as one batch."""
    async with client.metrics.buffer(
        student_id=student, app_name=app, classroom_id=classroom, urgent_types=frozenset()
    ) as buffer:
        for metric_type in metric_types:
            buffer.record(metric_type)


async def raise_alert(client: Client, student: str, classroom: str) -> None:
    """Sends the errors of one student that raise one alert."""
    await work(client, student, classroom, *["error"] * 5)

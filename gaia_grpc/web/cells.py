"""The cells that a web process shows. A socket belongs to one of them, and so do all its ids."""

import asyncio
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass

import structlog

from gaia_grpc.client import Client
from gaia_grpc.client._failover._methods import TRACING
from gaia_grpc.errors import NotFoundError
from gaia_grpc.http2.choice import choose_peer_transport
from gaia_grpc.web.actions import CLIENT_ID
from gaia_grpc.web.feeds import Feeds
from gaia_grpc.web.pulse import Pulse

ASK_TIMEOUT_S = 5.0

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


@dataclass(frozen=True, slots=True)
class Cell:
    """What the sockets of one cluster share."""

    client: Client
    pulse: Pulse
    feeds: Feeds


@asynccontextmanager
async def open_cell(addresses: Sequence[str]) -> AsyncIterator[Cell]:
    """Yields a cell. It begins without any peer, and connects when one answers."""
    # OpenTelemetry sees only grpcio's calls, which the SDK then chooses.
    transport = None if TRACING in sys.modules else choose_peer_transport()
    async with Client.connect(
        addresses, client_id=CLIENT_ID, connect_timeout=0, transport=transport
    ) as client:
        cell = Cell(client, Pulse(client), Feeds())
        pulse = asyncio.create_task(cell.pulse.run())
        try:
            yield cell
        finally:
            pulse.cancel()
            await asyncio.gather(pulse, return_exceptions=True)
            await cell.feeds.close()


class Cells:
    """The cell of `--cluster`, and the others that the process may show."""

    def __init__(self, own: Cell, names: Sequence[str], stack: AsyncExitStack) -> None:
        self.own = own
        self._names = names
        self._stack = stack
        self._open = {"": own}

    @property
    def others(self) -> list[str]:
        """Names of the other cells."""
        return [name for name in self._names if name != self.own.pulse.cell_id]

    async def get(self, name: str) -> Cell:
        """Returns a cell; for an empty name the own one, whose peers tell where the others are.

        Raises:
            NotFoundError: the process does not show it, or the peers don't know it.
            UnavailableError: they don't answer.
        """
        if name in self._names and name not in self._open:
            known = await self.own.client.schools.cells(timeout=ASK_TIMEOUT_S)
            addresses = {cell.cell_id: cell.client_addresses for cell in known}
            if name not in addresses:
                log.warning("unknown_cell", cell=name, known=list(addresses))
            elif name not in self._open:  # another socket may have been faster
                self._open[name] = await self._stack.enter_async_context(open_cell(addresses[name]))
        if name not in self._open:
            raise NotFoundError("these pages show no such cell")
        return self._open[name]

"""Finds the cell of a school, and keeps a connection to each cell that was needed.

An old answer does no harm: a cell refuses a school that lives elsewhere.
"""

import asyncio
from contextlib import suppress
from typing import NamedTuple

from gaia.school.v1 import school_pb2

from gaia_grpc.client.cells.api import SchoolsApi
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.resources import ClusterApi
from gaia_grpc.errors import NotFoundError, UnavailableError, WrongCellError

ASK_S = 3.0
"""Time for an answer that the client can do without."""


class Cell(NamedTuple):
    """A cell, and a connection to it that names no school."""

    cell_id: str
    connection: Connection


class Route:
    """The way to one school."""

    def __init__(self, school_id: str, given: Connection, *, secure: bool) -> None:
        """`given` has the user's addresses. If it is `secure`, its token goes to no others."""
        self.given = given
        self.current: Cell | None = None
        """Where the school was last said to be."""
        self._school_id = school_id
        self._secure = secure
        self._to_ask: list[Connection] = []
        """Who may know better than `current`."""
        self._finding = asyncio.Lock()
        self._cells: dict[str, Cell] = {}
        self._opened: dict[tuple[str, ...], Connection] = {}

    def distrust(self, cell_id: str, *, answers: bool) -> None:
        """Notes that a cell has refused the school or is silent: the next call asks the way."""
        if self.current is not None and self.current.cell_id == cell_id and not self._secure:
            # A cell that has closed a school is the first to know where it went.
            self._to_ask = [self.current.connection, self.given] if answers else [self.given]

    async def cell(self, cell_id: str, timeout_s: float) -> Cell:
        """Returns a cell by name; for an empty one that of the school.

        Raises:
            WrongCellError: there is no such cell.
            UnavailableError: nobody tells the way.
        """
        if cell_id and cell_id in self._cells:
            return self._cells[cell_id]
        if not cell_id and self.current is not None and not self._to_ask:
            return self.current
        try:
            async with asyncio.timeout(timeout_s), self._finding:
                return await (self._find_named(cell_id) if cell_id else self._find_school())
        except TimeoutError as error:
            raise UnavailableError(
                f"no peer reported the cell of the school {self._school_id} in time: check "
                f"the addresses, and `gaia schools find`{self.given.advice}"
            ) from error

    async def _find_school(self) -> Cell:
        if self.current is None:
            self.current = await self._find_first()
            if self.current.connection is not self.given:
                # The answer may be old, and no cell refuses calls such as GetStatus.
                self._to_ask = [self.current.connection]
        while self._to_ask:
            try:
                with suppress(NotFoundError, UnavailableError):
                    found = await SchoolsApi(self._to_ask[0]).find(self._school_id, timeout=ASK_S)
                    self.current = await self._enter(found)
                    self._to_ask = []
            finally:
                # Also if time is up, or calls with little time would never get past a silent peer.
                del self._to_ask[:1]
        return self.current

    async def _find_first(self) -> Cell:
        if self._secure:
            cell = Cell((await ClusterApi(self.given).status()).cell_id, self.given)
            return self._cells.setdefault(cell.cell_id, cell)
        try:
            return await self._enter(await SchoolsApi(self.given).find(self._school_id))
        except NotFoundError as error:
            raise WrongCellError(
                f"{error.message}; `gaia schools put {self._school_id}` assigns it to a cell",
                metadata={"school_id": self._school_id},
            ) from error

    async def _find_named(self, cell_id: str) -> Cell:
        with suppress(WrongCellError):  # the records of a closed school stay readable
            await self._find_school()
        if cell_id in self._cells:
            return self._cells[cell_id]
        if self._secure:
            raise WrongCellError(f"an id of the cell {cell_id} needs that cell's credentials")
        for found in await SchoolsApi(self.given).cells():
            if found.cell_id == cell_id:
                return await self._enter(found)
        raise WrongCellError(f"an id names the cell {cell_id!r}, which the peers don't know")

    async def _enter(self, found: school_pb2.Cell) -> Cell:
        given, addresses = self.given, tuple(found.client_addresses)
        given.require_open()
        connection = self._opened.get(addresses) if found.cell_id and addresses else given
        if connection is None:
            connection = self._opened[addresses] = Connection(
                addresses,
                client_id=given.client_id,
                attempt_timeout=given.attempt_timeout,
                draw=given.draw,
                transport=given.transport,
                discover_peers=given.discover_peers,
            )
            with suppress(UnavailableError):  # the file of cells may name only some of the peers
                await connection.discover(ASK_S)
        cell = self._cells[found.cell_id] = Cell(found.cell_id, connection)
        return cell

    async def close(self) -> None:
        """Closes all channels; idempotent."""
        await self.given.close()
        for connection in self._opened.values():
            await connection.close()

"""Finds the cell of a school. Each peer asks all cells for their schools, one apart from the other.

The answers may be old, and that is safe: a cell refuses schools that live elsewhere.
"""

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Final

import structlog
from gaia.command.v1 import query_pb2
from gaia.common.v1 import common_pb2
from gaia.school.v1 import school_pb2

from gaia_grpc.common import cycles
from gaia_grpc.common.file_state import signature
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import AlreadyExistsError, ConfigError, GaiaError
from gaia_grpc.node.api import ReadConsistency, ReplicatedLog
from gaia_grpc.services.access.caller import SCHOOL
from gaia_grpc.services.ingress import WRONG_CELL, read
from gaia_grpc.services.port.error_table import MAX_TEXT_SIZE_BYTES
from gaia_grpc.services.schools.cell import Cell, Page, RemotePeers
lazy from gaia_grpc.files.cells import CellEntry, read_cells

ASK_EVERY_S = 10.0
LOOK_EVERY_S = 2.0
"""Time between two looks at the file."""
READ_TIMEOUT_S: Final = 1.0
NEWS_TIMEOUT_S: Final = 1.0
"""So long a call waits for the other cells."""
SEARCH_EVERY_S = 2.0
"""Callers with an unknown school make this peer ask all cells at most so often."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services")


class Directory:
    """All cells that the file names; without a file, only this one."""

    def __init__(self, replicated: ReplicatedLog, config: PeerConfig) -> None:
        """Raises `ConfigError` if the file can't be used."""
        self._log = replicated
        self._path = Path(config.cells) if config.cells else None
        self.own_id = config.cell
        self._cells: dict[str, Cell] = {}
        self._tasks: dict[str, asyncio.Task[None]] = {}
        """One for each other cell, and one for the file."""
        self._searched_s = float("-inf")
        self._seen: tuple[int, ...] = ()
        self._entries: Mapping[str, CellEntry] = {config.cell: CellEntry(config.cell, ())}
        if self._path is not None:
            self._seen = signature(self._path)
            self._entries = read_cells(self._path, config.cell)
        self._cells[config.cell] = Cell(self._entries[config.cell], self._ask_own)

    def start(self) -> None:
        """Begins to ask the other cells."""
        self._follow_all()
        if self._path is not None:
            self._tasks[""] = asyncio.create_task(self._follow_file(self._path))

    async def close(self) -> None:
        tasks = list(self._tasks.values())
        for task in tasks:
            task.cancel()
        if tasks:
            await cycles.wait(tasks)

    async def cells(self) -> list[school_pb2.Cell]:
        """Returns the cells of the file by name; none without a file."""
        own = self._cells[self.own_id]
        await own.refresh()
        if self._path is None:
            return []
        messages = [self._cells[cell_id].message() for cell_id in sorted(self._cells)]
        for each in messages:
            each.former_school_ids.extend(self._cells[each.cell_id].former_school_ids(own))
        return messages

    async def find(self, school_id: str) -> school_pb2.Cell | None:
        """Returns the cell of a school; None if no cell is known to serve it."""
        own = self._cells[self.own_id]
        await own.refresh()
        known = [
            (cell is own, school.update_time.ToMilliseconds(), cell, school)
            for cell in self._cells.values()
            if (school := cell.schools.get(school_id)) is not None
        ]
        # This peer knows its own cell exactly. Of the others, the newest change is right.
        known.sort(key=lambda each: each[:2], reverse=True)
        found = next((cell for *_, cell, school in known if school.open), None)
        if found is None:
            moved = [school.moved_to_cell_id for *_, school in known]
            found = next((self._cells[name] for name in moved if name in self._cells), None)
        if found is None:
            return None
        message = found.message()
        if not message.client_addresses:
            members = self._log.status().members
            message.client_addresses.extend(
                member.client_address for member in members if member.client_address
            )
        return message

    async def search(self, school_id: str) -> school_pb2.Cell | None:
        """Like `find`, but asks all cells for an unknown school: it may be a moment old."""
        found = await self.find(school_id)
        now_s = asyncio.get_running_loop().time()
        if found is not None or now_s - self._searched_s < SEARCH_EVERY_S:
            return found
        self._searched_s = now_s
        await self._ask_others()
        return await self.find(school_id)

    async def check_free(self, school_id: str) -> None:
        """Raises `AlreadyExistsError` if another cell serves the school and says so now.

        A cell that does not answer may be lost for ever, so its schools may go elsewhere.
        """
        await self._ask_others()
        for cell in self._others():
            if (
                cell.serves(school_id)
                and await cell.refresh(common_pb2.CONSISTENCY_LINEARIZABLE)
                and cell.serves(school_id)
            ):
                raise AlreadyExistsError(
                    f"the cell {cell.entry.cell_id} serves the school {school_id}: close it there "
                    "first",
                    reason="NAME_TAKEN",
                    metadata={"school_id": school_id, "cell_id": cell.entry.cell_id},
                )

    async def explain(self, error: Exception) -> None:
        """Adds to a refusal for WRONG_CELL where the school lives, as far as that is known."""
        if not isinstance(error, GaiaError) or error.instance_reason != WRONG_CELL:
            return
        school_id = error.metadata.setdefault("school_id", SCHOOL.get())
        cell = await self.find(school_id)
        if cell is None:
            return
        error.metadata["cell_id"] = cell.cell_id
        if cell.cell_id != self.own_id:
            error.message += f"; its cell is {cell.cell_id}"
        addresses = ""
        for address in cell.client_addresses:
            longer = f"{addresses},{address}" if addresses else address
            if len(longer) > MAX_TEXT_SIZE_BYTES - 3:
                break  # A longer text would be cut within an address.
            addresses = longer
        if addresses:
            error.metadata["addresses"] = addresses

    # --- the other cells

    def _others(self) -> list[Cell]:
        return [cell for cell_id, cell in self._cells.items() if cell_id != self.own_id]

    async def _ask_others(self) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(NEWS_TIMEOUT_S), asyncio.TaskGroup() as group:
                for cell in self._others():
                    group.create_task(cell.refresh(common_pb2.CONSISTENCY_LINEARIZABLE))

    async def _ask_own(self, request: school_pb2.ListSchoolsRequest) -> Page:
        query = query_pb2.Query(list_schools=request)
        found = await read(self._log, query, ReadConsistency.LOCAL, READ_TIMEOUT_S)
        return found.list_schools

    def _follow_all(self) -> None:
        """Follows the cells of the file as it is now."""
        for cell_id, entry in self._entries.items():
            known = self._cells.get(cell_id)
            if cell_id == self.own_id:
                self._cells[cell_id].entry = entry
            elif known is None or known.entry != entry:
                self._leave(cell_id)
                peers = RemotePeers(entry)
                cell = self._cells[cell_id] = Cell(entry, peers.ask)
                self._tasks[cell_id] = asyncio.create_task(_follow(cell, peers))
        for cell_id in self._cells.keys() - self._entries.keys():
            del self._cells[cell_id]
            self._leave(cell_id)

    def _leave(self, cell_id: str) -> None:
        task = self._tasks.pop(cell_id, None)
        if task is not None:
            task.cancel()

    async def _follow_file(self, path: Path) -> None:
        """Reads the file again after each change. A bad one leaves the cells as they are."""
        while True:
            await asyncio.sleep(LOOK_EVERY_S)
            # In a thread, since a disk may hang and the peer must go on.
            seen = await asyncio.to_thread(signature, path)
            if seen == self._seen:
                continue
            self._seen = seen
            try:
                self._entries = await asyncio.to_thread(read_cells, path, self.own_id)
            except ConfigError as error:
                log.warning("the cells file is not used", reason=error.message)
                continue
            self._follow_all()


async def _follow(cell: Cell, peers: RemotePeers) -> None:
    try:
        while True:
            await cell.refresh()
            await asyncio.sleep(ASK_EVERY_S)
    finally:
        await peers.close()

"""One cell as this peer last heard of it: its schools, and whether it answers."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any, Final

import grpc
import structlog
from gaia.common.v1 import common_pb2
from gaia.school.v1 import school_pb2, school_pb2_grpc

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.errors import GaiaError, IdentityRefusedError
lazy from gaia_grpc.files.cells import CellEntry

PAGE: Final = 1_000
ANSWER_TIMEOUT_S: Final = 5.0

Page = school_pb2.ListSchoolsResponse
Ask = Callable[[school_pb2.ListSchoolsRequest], Awaitable[Page]]

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services")


class Cell:
    """Keeps the schools of a cell. `ask` sends a request to it."""

    def __init__(self, entry: CellEntry, ask: Ask) -> None:
        self.entry = entry
        self.schools: dict[str, school_pb2.School] = {}
        self._ask = ask
        self._reachable: bool | None = None
        """None before the first answer or failure."""
        self._cluster_id = ""
        self._through_index = 0
        self._refreshing = asyncio.Lock()
        """Of two at once, the older answer might come last, and hide a change for ever."""

    def serves(self, school_id: str) -> bool:
        return school_id in self.schools and self.schools[school_id].open

    def message(self) -> school_pb2.Cell:
        return school_pb2.Cell(
            cell_id=self.entry.cell_id,
            cluster_id=self._cluster_id,
            client_addresses=self.entry.addresses,
            reachable=bool(self._reachable),
            school_count=sum([school.open for school in self.schools.values()]),
        )

    def former_school_ids(self, own: Cell) -> list[str]:
        """A school that this peer's `own` cell serves has left all others, even a silent one."""
        return sorted(
            name
            for name in self.schools
            if not self.serves(name) or (self is not own and own.serves(name))
        )

    async def refresh(
        self, consistency: common_pb2.Consistency.ValueType = common_pb2.CONSISTENCY_LOCAL
    ) -> bool:
        """Takes what changed since the last answer; returns whether the cell answers.

        A silent cell keeps its schools.
        """
        problem = ""
        try:
            async with self._refreshing:
                await self._take_changes(consistency)
        except GaiaError as error:
            problem = error.message
        except grpc.aio.AioRpcError as error:
            problem = error.details() or error.code().name
        if problem and self._reachable is not False:
            log.warning("cell does not answer", cell=self.entry.cell_id, reason=problem)
        self._reachable = not problem
        return not problem

    async def _take_changes(self, consistency: common_pb2.Consistency.ValueType) -> None:
        request = school_pb2.ListSchoolsRequest(
            page_size=PAGE, after_index=self._through_index, consistency=consistency
        )
        page = await self._ask(request)
        if page.cell_id not in ("", self.entry.cell_id):
            raise IdentityRefusedError(f"its peers belong to the cell {page.cell_id}")
        if page.cluster_id != self._cluster_id:
            self._cluster_id, self._through_index = page.cluster_id, 0
            self.schools.clear()
            if request.after_index:  # the cell was restored
                request.after_index = 0
                page = await self._ask(request)
        # Another peer may have answered before, and this one may lag behind it.
        through_index = max(self._through_index, page.through_index)
        self._take(page)
        while page.next_page_token:
            request.page_token = page.next_page_token
            page = await self._ask(request)
            self._take(page)
        self._through_index = through_index

    def _take(self, page: Page) -> None:
        self.schools.update({school.school_id: school for school in page.schools})


class RemotePeers:
    """Asks the peers of another cell, and stays at the one that answers."""

    def __init__(self, entry: CellEntry) -> None:
        self._entry = entry
        self._place = 0
        self._channel: grpc.aio.Channel | None = None

    async def ask(self, request: school_pb2.ListSchoolsRequest) -> Page:
        """Raises the error of the last peer if none answers."""
        for _ in self._entry.addresses[1:]:
            try:
                return await self._ask_one(request)
            except grpc.aio.AioRpcError:
                await self.close()
                self._place = (self._place + 1) % len(self._entry.addresses)
        return await self._ask_one(request)

    async def _ask_one(self, request: school_pb2.ListSchoolsRequest) -> Page:
        address, credentials = self._entry.addresses[self._place], self._entry.credentials
        if self._channel is None and credentials is None:
            self._channel = grpc.aio.insecure_channel(address, options=CONNECT_OPTIONS)
        elif self._channel is None and credentials is not None:
            tls, options = credentials.secure(CONNECT_OPTIONS)
            self._channel = grpc.aio.secure_channel(address, tls, options=options)
        channel: Any = self._channel
        signed = channel if credentials is None else credentials.sign(channel)
        stub: Any = school_pb2_grpc.SchoolServiceStub(signed)
        page: Page = await stub.ListSchools(request, timeout=ANSWER_TIMEOUT_S)
        return page

    async def close(self) -> None:
        channel, self._channel = self._channel, None
        if channel is not None:
            await channel.close()

"""SchoolService: typed calls. Each loads the contract itself, since most programs make none."""

from collections.abc import AsyncIterator, Sequence

lazy from gaia.school.v1 import school_pb2
lazy from gaia.school.v1.school_pb2 import (
    CloseSchoolRequest,
    FindSchoolRequest,
    ListCellsRequest,
    ListSchoolsRequest,
    PutSchoolRequest,
)

from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.resources import LINEARIZABLE, Consistency


@checked_api
class SchoolsApi(Api):
    """Calls of SchoolService. "This cell" is the one that the client's calls go to."""

    async def put(
        self, school_id: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> school_pb2.PutSchoolResponse:
        """Makes this cell serve a school; raises `AlreadyExistsError` if another one does."""
        request = PutSchoolRequest(school_id=school_id, request_id=request_id)
        return await self._call(lambda peer: peer.schools.PutSchool, request, timeout)

    async def close(
        self, school_id: str, *, to: str = "", request_id: str = "", timeout: Seconds | None = None
    ) -> school_pb2.CloseSchoolResponse:
        """Ends this cell's service for a school. Its clients go on in the cell `to`."""
        request = CloseSchoolRequest(school_id=school_id, to_cell_id=to, request_id=request_id)
        return await self._call(lambda peer: peer.schools.CloseSchool, request, timeout)

    async def find(self, school_id: str, *, timeout: Seconds | None = None) -> school_pb2.Cell:
        """Returns the cell in which a school lives, or to which it moves.

        Raises `NotFoundError` if there is none.
        """
        request = FindSchoolRequest(school_id=school_id)
        answer = await self._call(lambda peer: peer.schools.FindSchool, request, timeout)
        return answer.cell

    async def cells(self, *, timeout: Seconds | None = None) -> Sequence[school_pb2.Cell]:
        """Returns all cells by name; none if the peers have no cells file."""
        request = ListCellsRequest()
        answer = await self._call(lambda peer: peer.schools.ListCells, request, timeout)
        return answer.cells

    def list(
        self, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[school_pb2.School]:
        """Yields the schools of this cell by id, also those that it has closed."""
        request = ListSchoolsRequest(page_size=page_size, consistency=consistency)
        return self._pages(lambda peer: peer.schools.ListSchools, request, "schools")

"""SchoolService: which schools live in this cell, and in which cell another school lives."""

from __future__ import annotations

from gaia.command.v1 import command_pb2, query_pb2
from gaia.school.v1 import school_pb2, school_pb2_grpc

from gaia_grpc.errors import NotFoundError
from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.listing import read_page
from gaia_grpc.services.port.deadlines import Context
from gaia_grpc.services.schools.directory import Directory


class SchoolService(school_pb2_grpc.SchoolServiceServicer):
    """See `protos/gaia/school/v1/school.proto`."""

    def __init__(self, ingress: Ingress, directory: Directory) -> None:
        self._ingress = ingress
        self._directory = directory

    async def FindSchool(
        self, request: school_pb2.FindSchoolRequest, context: Context
    ) -> school_pb2.FindSchoolResponse:
        self._ingress.check(request)
        cell = await self._directory.search(request.school_id)
        if cell is None:
            raise NotFoundError(f"no cell is known to serve the school {request.school_id}")
        return school_pb2.FindSchoolResponse(cell=cell)

    async def ListSchools(
        self, request: school_pb2.ListSchoolsRequest, context: Context
    ) -> school_pb2.ListSchoolsResponse:
        self._ingress.check(request)
        query = query_pb2.Query(list_schools=request)
        page: school_pb2.ListSchoolsResponse = await read_page(self._ingress, context, query)
        page.cell_id = self._directory.own_id
        return page

    async def PutSchool(
        self, request: school_pb2.PutSchoolRequest, context: Context
    ) -> school_pb2.PutSchoolResponse:
        self._ingress.check(request)
        await self._directory.check_free(request.school_id)
        body = command_pb2.PutSchool(school_id=request.school_id)
        command = command_pb2.Command(put_school=body)
        outcome = await self._ingress.submit(context, command, request.request_id)
        return school_pb2.PutSchoolResponse(
            school=outcome.result.school, term=outcome.term, applied_index=outcome.index
        )

    async def CloseSchool(
        self, request: school_pb2.CloseSchoolRequest, context: Context
    ) -> school_pb2.CloseSchoolResponse:
        self._ingress.check(request)
        body = command_pb2.CloseSchool(school_id=request.school_id, to_cell_id=request.to_cell_id)
        command = command_pb2.Command(close_school=body)
        outcome = await self._ingress.submit(context, command, request.request_id)
        return school_pb2.CloseSchoolResponse(
            school=outcome.result.school, term=outcome.term, applied_index=outcome.index
        )

    async def ListCells(
        self, request: school_pb2.ListCellsRequest, context: Context
    ) -> school_pb2.ListCellsResponse:
        self._ingress.check(request)
        return school_pb2.ListCellsResponse(cells=await self._directory.cells())

"""SchoolService: which schools live in this cell, and in which cell another school lives."""

from gaia.command.v1 import command_pb2, query_pb2
from gaia.school.v1 import school_pb2

from gaia_grpc.errors import NotFoundError
from gaia_grpc.services.access.rights import EVERYBODY
from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.listing import read_page
from gaia_grpc.services.methods import Service, rpc, write
from gaia_grpc.services.port.deadlines import Context
from gaia_grpc.services.port.validation import NOT_NEGATIVE, Rules, optional_id, required_id
from gaia_grpc.services.schools.directory import Directory

BY_ID: Rules = {"school_id": required_id}
"""The id is in metadata and perhaps in a DNS name, so it is plain."""


class SchoolService(Service):
    """See `protos/gaia/school/v1/school.proto`."""

    contract = school_pb2.DESCRIPTOR

    def __init__(self, ingress: Ingress, directory: Directory) -> None:
        super().__init__(ingress)
        self._directory = directory

    @rpc(*EVERYBODY, uses=("list_schools",), rules=BY_ID, reads=True, small=True)
    async def FindSchool(
        self, request: school_pb2.FindSchoolRequest, context: Context
    ) -> school_pb2.FindSchoolResponse:
        cell = await self._directory.search(request.school_id)
        if cell is None:
            # The error is final, so this peer must not lag behind the school's creation.
            query = query_pb2.Query(list_schools=school_pb2.ListSchoolsRequest(page_size=1))
            await read_page(self.ingress, context, query)
            cell = await self._directory.find(request.school_id)
        if cell is None:
            raise NotFoundError(f"no cell is known to serve the school {request.school_id}")
        return school_pb2.FindSchoolResponse(cell=cell)

    @rpc(*EVERYBODY, rules={"after_index": NOT_NEGATIVE}, reads=True)
    async def ListSchools(
        self, request: school_pb2.ListSchoolsRequest, context: Context
    ) -> school_pb2.ListSchoolsResponse:
        query = query_pb2.Query(list_schools=request)
        page: school_pb2.ListSchoolsResponse = await read_page(self.ingress, context, query)
        page.cell_id = self._directory.own_id
        return page

    @rpc(audited=True, rules=BY_ID)
    async def PutSchool(
        self, request: school_pb2.PutSchoolRequest, context: Context
    ) -> school_pb2.PutSchoolResponse:
        await self._directory.check_free(request.school_id)
        body = command_pb2.PutSchool(school_id=request.school_id)
        command = command_pb2.Command(put_school=body)
        outcome = await self.ingress.submit(context, command, request.request_id)
        return school_pb2.PutSchoolResponse(
            school=outcome.result.school, term=outcome.term, applied_index=outcome.index
        )

    CloseSchool = write(
        audited=True,
        rules={**BY_ID, "to_cell_id": optional_id},
        answer={"school": lambda result: result.school},
    )

    @rpc(*EVERYBODY, uses=(), reads=True)
    async def ListCells(
        self, request: school_pb2.ListCellsRequest, context: Context
    ) -> school_pb2.ListCellsResponse:
        return school_pb2.ListCellsResponse(cells=await self._directory.cells())

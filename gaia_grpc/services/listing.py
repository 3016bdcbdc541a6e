"""Reads the pages of lists in pieces, and ends them before they are too large.

A read of the state can't be interrupted. A page of 1,000 records in one read would block the loop,
and with it the heartbeats of consensus, for tens of milliseconds.
"""

import asyncio
from typing import Any

from gaia.command.v1 import query_pb2
from gaia.common.v1 import common_pb2

from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.port.answer_size import MAX_ANSWER_SIZE_BYTES
from gaia_grpc.services.port.deadlines import Context
from gaia_grpc.state.base.declarations import QUERIES

CHUNKS = {name: each.chunk for name, each in QUERIES.items() if each.chunk}


async def read_page(ingress: Ingress, context: Context, query: query_pb2.Query) -> Any:
    """Returns one page. Its first piece has the requested consistency.

    Later pieces come from this peer's own state, which is no older. A short piece ends the page
    even if it names a next one: the state limits how many records it searches at once. A piece that
    makes the page too large is left for the next page.
    """
    name = query.WhichOneof("body") or ""
    most_per_read, field = CHUNKS[name]
    request: Any = getattr(query, name)
    left = ingress.page_size(request.page_size)
    consistency = request.consistency
    response: Any = None
    size_bytes = 0
    while True:
        request.page_size = min(left, most_per_read)
        piece = getattr(await ingress.query(context, query, consistency), name)
        records = getattr(piece, field)
        size_bytes += piece.ByteSize()
        if size_bytes > MAX_ANSWER_SIZE_BYTES:
            if response is not None:
                return response
            if len(records) > 1:
                most_per_read, size_bytes = len(records) // 2, 0
                continue
        left -= len(records)
        if response is None:
            response = piece
        else:
            getattr(response, field).extend(records)
            response.next_page_token = piece.next_page_token
        if left <= 0 or len(records) < request.page_size or not piece.next_page_token:
            return response
        request.page_token = piece.next_page_token
        consistency = common_pb2.CONSISTENCY_LOCAL
        await asyncio.sleep(0)

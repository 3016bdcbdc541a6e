"""Reads the pages of lists in pieces, and ends them before they are too large.

A read of the state can't be interrupted. A page of 1,000 records in one read would block the loop,
and with it the heartbeats of consensus, for tens of milliseconds.
"""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from typing import Any

from gaia.command.v1 import query_pb2
from gaia.common.v1 import common_pb2

from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.port.answer_size import MAX_ANSWER_SIZE_BYTES
from gaia_grpc.services.port.deadlines import Context

RECORDS_PER_READ: Mapping[str, tuple[str, int]] = {
    "list_sessions": ("sessions", 100),
    "list_tasks": ("tasks", 100),
    "list_task_policies": ("policies", 100),
    "list_limits": ("limits", 100),
    "list_budgets": ("budgets", 100),
    "list_alerts": ("alerts", 100),
    "list_interventions": ("interventions", 100),
    "list_locks": ("locks", 100),
    "list_principals": ("principals", 100),
    "list_classrooms": ("classrooms", 20),
    "list_schools": ("schools", 100),
    "list_sets": ("sets", 100),
    "list_answers": ("answers", 100),
    "list_question_texts": ("questions", 100),
    # A question may have 180 KB.
    "list_questions": ("questions", 10),
    # Computes quantiles.
    "list_aggregates": ("aggregates", 20),
    # Unpacks records and sums up metrics that are not packed yet.
    "list_lessons": ("lessons", 20),
    "get_history": ("windows", 20),
    "list_detector_inputs": ("windows", 20),
}
"""Query -> the field with the records, and how many are read at once."""


async def read_page(ingress: Ingress, context: Context, query: query_pb2.Query) -> Any:
    """Returns one page. Its first piece has the requested consistency.

    Later pieces come from this peer's own state, which is no older. A short piece ends the page
    even if it names a next one: the state limits how many records it searches at once. A piece that
    makes the page too large is left for the next page.
    """
    name = query.WhichOneof("body") or ""
    field, most_per_read = RECORDS_PER_READ[name]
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

"""The personal links of a class, with their QR codes."""

from __future__ import annotations

import asyncio
from typing import Any

from gaia_grpc.client import Client
from gaia_grpc.web.access import Visitor
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.join.codes import link_path
from gaia_grpc.web.messages import Request
from gaia_grpc.web.topics.projector import is_local, qr_rows, students_address


async def issue_links(
    client: Client, visitor: Visitor, request: Request, config: WebConfig
) -> dict[str, Any]:
    """Makes the missing links, replaces the named ones, and returns all."""
    classroom_id = request.text("classroom_id", required=True)
    address = students_address(request, config)
    await client.joining.issue_links(
        classroom_id,
        replace=request.texts("replace_student_ids"),
        request_id=request.text("request_id"),
    )
    found, links = await client.joining.links(classroom_id), []
    for each in found.links:
        url = address + link_path(config.pass_key, each.link_id)
        links.append({"student_id": each.student_id, "url": url, "qr": qr_rows(url)})
        await asyncio.sleep(0)  # a QR code takes some milliseconds
    return {"links": links, "end_ms": found.end_ms, "is_local": is_local(address)}

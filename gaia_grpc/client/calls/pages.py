"""All items of a list call, however many pages they fill."""

from collections.abc import AsyncIterator
from typing import Any

from google.protobuf.message import Message

from gaia_grpc.client.connection import Connection, UnaryMethod


async def pages[Request: Message](
    connection: Connection,
    method: UnaryMethod[Request, Any],
    request: Request,
    field: str,
) -> AsyncIterator[Any]:
    """Yields the items of `field` of every page; fetches a page when the one before is used up."""
    while True:
        page = await connection.call(method, request)
        for item in getattr(page, field):
            yield item
        if not page.next_page_token:
            return
        request.page_token = page.next_page_token  # type: ignore[attr-defined]  # list requests only

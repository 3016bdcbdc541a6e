"""The base of the groups of calls that a client has, such as `client.alerts`."""

from collections.abc import AsyncIterator, Awaitable
from typing import Any

from google.protobuf.message import Message

from gaia_grpc.client.calls._arguments import Seconds
from gaia_grpc.client.calls.pages import pages
from gaia_grpc.client.connection import Connection, UnaryMethod


class Api:
    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    def _call[Request: Message, Response: Message](
        self, method: UnaryMethod[Request, Response], request: Request, timeout: Seconds | None
    ) -> Awaitable[Response]:
        """`timeout` is required, so that no method forgets to pass on its caller's."""
        return self._connection.call(method, request, timeout=timeout)

    def _pages[Request: Message](
        self, method: UnaryMethod[Request, Any], request: Request, field: str
    ) -> AsyncIterator[Any]:
        return pages(self._connection, method, request, field)

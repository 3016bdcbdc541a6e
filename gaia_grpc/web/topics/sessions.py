"""All AI sessions that the cluster knows."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from gaia.session.v1 import session_pb2

from gaia_grpc.client import Client
from gaia_grpc.web.feeds import Feed, Shape
from gaia_grpc.web.json_form import plain


class SessionsFeed(Feed):
    """`sessions` in the order of their ids."""

    sections: ClassVar[Mapping[str, Shape]] = {"sessions": Shape.LIST}

    def __init__(self, client: Client) -> None:
        super().__init__()
        self._client = client

    async def run(self) -> None:
        existing: dict[str, Any] = {}
        async with self._client.sessions.watch() as watch:
            async for message in watch:
                session = message.session
                match message.kind:
                    case session_pb2.WATCH_KIND_RESYNC:
                        existing = {}
                    case session_pb2.WATCH_KIND_EXISTING:
                        existing.update({each.session_id: plain(each) for each in message.sessions})
                    case session_pb2.WATCH_KIND_COMPLETE:
                        self.replace("sessions", existing)
                        self.complete()
                    case session_pb2.WATCH_KIND_CHANGED:
                        self.put("sessions", {session.session_id: plain(session)})
                    case session_pb2.WATCH_KIND_REMOVED:
                        self.remove("sessions", session.session_id)

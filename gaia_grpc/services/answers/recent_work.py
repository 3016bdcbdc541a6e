"""Keeps the response that has ended a wait of GetWork, until its page begins the next wait.

That call would compute the same response again, only to find the version unchanged.
"""

import asyncio
from collections.abc import Sequence
from copy import copy
from typing import Final

from gaia.answer.v1.answer_pb2 import GetWorkResponse
from gaia.command.v1.query_pb2 import Query
from gaia.common.v1.common_pb2 import CONSISTENCY_LOCAL

from gaia_grpc.node.api import ReplicatedLog
from gaia_grpc.services.access.caller import signed
from gaia_grpc.state.base.topics import ACCESS, CLASSROOMS, SCHOOLS, SETTINGS

KEEP_S: Final = 2.0
MAX_RESPONSES: Final = 128
MAX_RESPONSE_BYTES: Final = 32 << 10
OTHER_TOPICS: Final = (ACCESS, CLASSROOMS, SCHOOLS, SETTINGS)
"""These end no wait, but may change the response to a new call."""


class RecentWork:
    """`versions` are those of the wait's topics, from before its read."""

    def __init__(self, log: ReplicatedLog) -> None:
        self._log = log
        self._kept: dict[bytes, tuple[list[int], GetWorkResponse]] = {}

    def keep(self, query: Query, versions: Sequence[int], work: GetWorkResponse) -> None:
        if query.get_work.consistency != CONSISTENCY_LOCAL or work.ByteSize() > MAX_RESPONSE_BYTES:
            return
        if len(self._kept) < MAX_RESPONSES:
            following = copy(query)
            following.get_work.known_version = work.version
            key = signed(following).SerializeToString()
            self._kept[key] = self._with_others(versions), work
            asyncio.get_running_loop().call_later(KEEP_S, self._kept.pop, key, None)

    def take(self, query: Query, versions: Sequence[int]) -> GetWorkResponse | None:
        """Returns the response that this caller already has, if nothing has changed since."""
        kept = self._kept.pop(signed(query).SerializeToString(), None)
        return kept[1] if kept and kept[0] == self._with_others(versions) else None

    def _with_others(self, versions: Sequence[int]) -> list[int]:
        return [*versions, *map(self._log.topic_version, OTHER_TOPICS)]

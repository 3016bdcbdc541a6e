"""How far a run has read each mailbox. A replay reads the same messages again."""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field

from gaia.task.v1.task_pb2 import Task

from gaia_grpc.client._typed._children import Children, Wait
from gaia_grpc.client.attempts import LOG
from gaia_grpc.errors import GaiaError

UNREAD = "flow %s ends without having read %d of its messages"
LAST_WAIT_S = 0.001


@dataclass
class _Position:
    read_count: int = 0
    wait_count: int = 0
    """Waits for the next message so far."""
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)
    """Concurrent readers take turns, so that each message goes to one of them."""


class MailboxReaders:
    def __init__(self, children: Children) -> None:
        self._children = children
        self._positions: defaultdict[str, _Position] = defaultdict(_Position)

    async def next(self, mailbox: str, perform: Callable[[Wait], Awaitable[Task]]) -> Task:
        """Returns the next message, or the wait that has ended without one.

        A message counts as read only once this returns, so a cancelled call loses none.
        """
        position = self._positions[mailbox]
        async with position.lock:
            wait = Wait("", "", mailbox, position.read_count, position.wait_count)
            position.wait_count += 1
            found = await perform(wait)
            if found.result:
                position.read_count, position.wait_count = position.read_count + 1, 0
            return found

    async def finish(self) -> None:
        """Tells the cluster of the last read messages, by a wait for the next. Warns of others."""
        if not self._positions and not self._children.may_have_messages:  # spares a call
            return
        waits = [
            Wait(mailbox=name, read_count=at.read_count) for name, at in self._positions.items()
        ]
        with suppress(GaiaError):  # the flow's result matters more
            for wait in waits:
                await self._children.start_wait(wait, LAST_WAIT_S)
            if count := await self._children.count_unread():
                LOG.warning(UNREAD, self._children.claim.task.task_id, count)

"""Passes on each entry of a log once and in order, and notices if the servers lost some.

The stream's leader sends each entry to all replicas once it is committed. Such a message can be
lost, so after a gap, a silence or a new connection the follower reads by position. A consumer of
JetStream would do that too, but it lives on one server and needs a failover of its own.

Servers that lost the end of a stream give the same positions to new entries. So the follower goes
on only after it has found its last entry in its place.

If another program writes to the cell's subject, all peers skip its messages, and log
`foreign_entry_skipped`.
"""

import asyncio
import time
from collections import OrderedDict, deque
from collections.abc import Callable
from contextlib import suppress

from nats.aio.msg import Msg

from gaia_grpc.errors import GaiaError, StorageDamagedError
from gaia_grpc.node.stream.api import LOST_DATA, StreamEntry
from gaia_grpc.node.stream.jetstream.connection import Connection
from gaia_grpc.node.stream.jetstream.entries import Entries, make_entry
from gaia_grpc.node.stream.patience import end_task

SILENCE_S = 1.5
"""An idle cell writes an entry each second."""
_NEXT_SERVER_S = 2.0
_AGAIN_S = 0.1
_REMEMBERED = 10_000
_MOST_EARLY = 256


class Follower:
    """Gets the leader's messages by `on_stored`."""

    def __init__(self, connection: Connection, entries: Entries) -> None:
        self.damage = ""
        """Why no more entries are passed on; empty if nothing is wrong."""
        self._connection = connection
        self._entries = entries
        self._on_entry: Callable[[StreamEntry], None] = lambda entry: None
        self._next = 0
        self._identities: OrderedDict[int, str] = OrderedDict()
        """Of the last entries that were passed on, by index."""
        self._early: deque[StreamEntry] = deque(maxlen=_MOST_EARLY)
        self._in_step_on = 0
        """Number of the connection whose messages are passed on at once; 0 for none."""
        self._behind = asyncio.Event()
        self._task: asyncio.Task[None] | None = None

    async def start(self, first: int, on_entry: Callable[[StreamEntry], None]) -> None:
        """See `LogStream.follow`."""
        await self.stop()
        self._next, self._on_entry = first, on_entry
        self._task = asyncio.create_task(self._run(), name="follow-stream")

    async def stop(self) -> None:
        await end_task(self._task)
        self._in_step_on = 0

    async def on_stored(self, message: Msg) -> None:
        """Takes an entry that the leader has sent."""
        position = (message.headers or {}).get("Nats-Sequence", "")
        if not position.isdecimal():
            return
        entry = make_entry(int(position), message.headers, message.data)
        in_step = self._in_step_on == self._connection.number
        if entry.index < self._next or (in_step and entry.index == self._next):
            self._take(entry)
        else:
            self._early.append(entry)
            self._behind.set()

    def _take(self, entry: StreamEntry) -> None:
        """Passes on a new entry, and compares an old one with what was there before."""
        if self._identities.get(entry.index, entry.identity) != entry.identity:
            self.damage = self.damage or f"entry {entry.index} of the stream changed: {LOST_DATA}"
        if entry.index >= self._next and not self.damage:
            self._next = entry.index + 1
            self._identities[entry.index] = entry.identity
            if len(self._identities) > _REMEMBERED:
                self._identities.popitem(last=False)
            self._on_entry(entry)

    async def _run(self) -> None:
        while not self.damage:
            await self._get_in_step()
            seen = 0
            while seen != self._next and not self._behind.is_set():
                seen = self._next
                await self._wait_for_news(SILENCE_S)

    async def _get_in_step(self) -> None:
        self._in_step_on = 0
        since_s = time.monotonic()
        while not self.damage:
            number, before = self._connection.number, self._next
            try:
                if await self._catch_up():
                    self._in_step_on = number
                    self._behind.clear()
                    return
            except StorageDamagedError as error:
                self.damage = error.message
            except GaiaError:
                pass  # the sender tells that the servers don't answer
            if self._next != before:
                since_s = time.monotonic()
                continue
            if time.monotonic() - since_s >= _NEXT_SERVER_S:
                self._connection.try_next_server()
                since_s = time.monotonic()
            await self._wait_for_news(_AGAIN_S)
            self._behind.clear()

    async def _wait_for_news(self, timeout_s: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(timeout_s):
                await self._behind.wait()

    async def _catch_up(self) -> bool:
        """Reads from the last known entry to the end; returns whether nothing is missing.

        Without a new entry it returns False: a leader that is cut off answers for some more time.
        """
        before = self._next
        last = (await self._entries.ends()).last
        if last < before:
            return False
        async for entry in self._entries.read(max(before - 1, 1), last):
            self._take(entry)
        if self._next == before:
            return False
        while self._early and self._early[0].index <= self._next:
            self._take(self._early.popleft())
        return not self._early

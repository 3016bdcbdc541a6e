"""Shared subscriptions: the newest records of one subject, for all sockets that look at it.

A feed asks the cluster once, however many sockets there are. Each record has the version at which
it last changed. So a reader keeps one number and no queue: a slow one gets less often the newest,
and holds up nobody.
"""

import asyncio
import time
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Awaitable, Callable, Hashable, Mapping
from contextlib import asynccontextmanager
from enum import Enum, auto
from itertools import count, takewhile
from typing import Any, ClassVar, NamedTuple, NoReturn, cast

import structlog

from gaia_grpc.client import Client
from gaia_grpc.errors import (
    GaiaError,
    OutcomeUnknownError,
    OverloadedError,
    ResourceExhaustedError,
    UnavailableError,
)

log = structlog.get_logger("gaia.web")

LINGER_S = 10.0
"""A feed without readers goes on for so long: most of them come back, after a reload or a break."""


LEAST_PAUSE_S = 0.05
MAX_PAUSE_S = 60.0
PAUSE_PER_READ = 4
RETRY_S = 1.0


class Shape(Enum):
    """How a message holds the records of one section."""

    LIST = auto()
    """As a list; the records name themselves."""
    BY_KEY = auto()
    """As an object, by their keys."""
    ONE = auto()
    """The section is one record."""


class _Record(NamedTuple):
    rank: int
    """Messages have the records in the order in which they first came."""
    version: int
    key: str
    value: Any


class Feed(ABC):
    """The newest records, in named sections."""

    sections: ClassVar[Mapping[str, Shape]]
    pause_s: ClassVar[float] = 1.0
    """Shortest time between two messages to one reader."""

    def __init__(self) -> None:
        self._records: dict[str, dict[str, _Record]] = {name: {} for name in self.sections}
        """In the order of their versions, so that a reader finds the new ones at the end."""
        self._ranks = count()
        self._version = 0
        self._removed_at = 0
        self._ready = False
        self._news = asyncio.Event()
        self._failure: GaiaError | None = None

    @abstractmethod
    async def run(self) -> None:
        """Keeps the records up to date until it is cancelled."""

    def put(self, section: str, records: Mapping[str, Any]) -> None:
        """Adds or replaces some records."""
        known = self._records[section]
        changed = {
            key: value
            for key, value in records.items()
            if key not in known or known[key].value != value
        }
        if changed:
            self._version += 1
            for key, value in changed.items():
                rank = known.pop(key).rank if key in known else next(self._ranks)
                known[key] = _Record(rank, self._version, key, value)
            self._tell()

    def replace(self, section: str, records: Mapping[str, Any]) -> None:
        """Sets all records of a section."""
        self.remove(section, *(self._records[section].keys() - records.keys()))
        self.put(section, records)

    def replace_in_order(self, section: str, records: Mapping[str, Any]) -> None:
        """Like `replace`, but if the order of the keys changes, readers get a new snapshot."""
        known = [each.key for each in sorted(self._records[section].values())]
        if known != list(records):
            self.remove(section, *known)
        self.put(section, records)

    def remove(self, section: str, *keys: str) -> None:
        """Removes records, if they exist."""
        found = [key for key in keys if self._records[section].pop(key, None) is not None]
        if found:
            self._version += 1
            self._removed_at = self._version
            self._tell()

    def forget(self, section: str, is_old: Callable[[Any], bool]) -> None:
        """Drops records that readers drop by themselves, so that nobody gets a new snapshot."""
        known = self._records[section]
        for key in [key for key, each in known.items() if is_old(each.value)]:
            del known[key]

    def complete(self) -> None:
        """Says that all sections have their first records. Before, readers get nothing."""
        if not self._ready:
            self._ready = True
            self._version += 1
            self._tell()

    def fail(self, failure: GaiaError) -> None:
        """Ends the feed for all its readers."""
        self._failure = failure
        self._tell()

    def _tell(self) -> None:
        told, self._news = self._news, asyncio.Event()
        told.set()

    async def wait_newer(self, version: int) -> None:
        """Waits until there is more than at `version`. Raises the failure that ended the feed."""
        while self._failure is None and not (self._ready and self._version > version):
            await self._news.wait()
        if self._failure is not None:
            raise self._failure

    def read(self, after: int) -> tuple[dict[str, Any], int]:
        """Returns a message with all that is newer than `after`, and the version to go on from.

        It holds the whole picture if the reader has nothing yet, or has a record that is gone.
        """
        whole = after < max(self._removed_at, 1)
        message: dict[str, Any] = {"type": "snapshot" if whole else "changed"}
        for name, shape in self.sections.items():
            newest_first = reversed(self._records[name].values())
            newer = takewhile(lambda each: whole or each.version > after, newest_first)
            found = {each.key: each.value for each in sorted(newer)}
            if shape is Shape.ONE:
                if found or whole:
                    message[name] = next(iter(found.values()), None)
            elif found or whole:
                message[name] = found if shape is Shape.BY_KEY else list(found.values())
        return message, self._version


class Feeds:
    """All feeds of this process. Each runs while somebody reads it, and a little longer."""

    def __init__(self) -> None:
        self._open: dict[Hashable, _OpenFeed] = {}

    @asynccontextmanager
    async def read(self, key: Hashable, make: Callable[[], Feed]) -> AsyncIterator[Feed]:
        """Yields the feed with this key, and starts it if it does not run."""
        found = self._open.get(key)
        if found is None or found.task.done():
            found = self._open[key] = _OpenFeed(make())
        found.enter()
        try:
            yield found.feed
        finally:
            found.leave(lambda: self._forget(key, found))

    def _forget(self, key: Hashable, feed: _OpenFeed) -> None:
        feed.task.cancel()
        if self._open.get(key) is feed:
            del self._open[key]

    async def close(self) -> None:
        """Ends all feeds."""
        tasks = [each.task for each in self._open.values()]
        for each in list(self._open.items()):
            self._forget(*each)
        await asyncio.gather(*tasks, return_exceptions=True)


class PolledFeed(Feed):
    """A feed that reads all its records again after each interval."""

    interval_s: ClassVar[float]
    may_be_large: ClassVar[bool] = False
    """Whether a long read gets a long pause."""

    def __init__(self, client: Client) -> None:
        super().__init__()
        self._client = client

    async def run(self) -> None:
        if self.may_be_large:
            await repeat_sparingly(self.interval_s, self._read)
        else:
            await repeat(self.interval_s, self._read)

    @abstractmethod
    async def _read(self) -> None: ...


async def repeat(interval_s: float, *reads: Callable[[], Awaitable[None]]) -> NoReturn:
    """Polls one after the other, and begins anew after each interval."""
    while True:
        begin_s = time.monotonic()
        for read in reads:
            await poll(read)
        await asyncio.sleep(max(interval_s - (time.monotonic() - begin_s), LEAST_PAUSE_S))


async def repeat_sparingly(interval_s: float, read: Callable[[], Awaitable[None]]) -> NoReturn:
    """Like `repeat`, for a read that may cover many records: a long read gets a long pause."""
    while True:
        begin_s = time.monotonic()
        has_answer = await poll(read)
        pause_s = PAUSE_PER_READ * (time.monotonic() - begin_s) if has_answer else 0.0
        await asyncio.sleep(max(interval_s, min(pause_s, MAX_PAUSE_S)))


async def insist(read: Callable[[], Awaitable[None]]) -> None:
    """Reads until a peer answers, since a reader takes an empty section for a fact."""
    while not await poll(read):  # noqa: ASYNC110  # no event tells of a peer's return
        await asyncio.sleep(RETRY_S)


async def poll(read: Callable[[], Awaitable[None]]) -> bool:
    """Reads once; returns whether a peer answered. If none did, the records stay as they are."""
    try:
        await read()
    except (
        UnavailableError,
        OutcomeUnknownError,
        OverloadedError,
        ResourceExhaustedError,
    ) as error:
        log.info("read_failed", error=error.message)
        return False
    return True


class _OpenFeed:
    def __init__(self, feed: Feed) -> None:
        self.feed = feed
        self.task = asyncio.create_task(self._run())
        self._readers = 0
        self._end: asyncio.TimerHandle | None = None

    async def _run(self) -> None:
        try:
            await self.feed.run()
        except* GaiaError as refusals:  # a feed with several tasks raises a group
            self.feed.fail(cast(GaiaError, refusals.exceptions[0]))
        except* Exception:
            log.exception("feed_failed", feed=type(self.feed).__name__)
            self.feed.fail(GaiaError("the web server has a bug; its log says more"))

    def enter(self) -> None:
        self._readers += 1
        if self._end is not None:
            self._end.cancel()

    def leave(self, forget: Callable[[], None]) -> None:
        self._readers -= 1
        if not self._readers:
            self._end = asyncio.get_running_loop().call_later(LINGER_S, forget)

"""The parts that all sockets of one web process share: the cells, the tokens and the entrance."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, aclosing, asynccontextmanager, suppress

from gaia_grpc.client.connection import Connection
from gaia_grpc.web import room
from gaia_grpc.web.access import TEACHER, Tokens, Visitor, ask_who
from gaia_grpc.web.cells import Cells, open_cell
from gaia_grpc.web.config import WebConfig, netloc
from gaia_grpc.web.doors.entrance import Entrance
from gaia_grpc.web.join.reporter import Reporters
from gaia_grpc.web.shares import Shares
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.signin.provider import Remote
from gaia_grpc.web.topics.cluster import ClusterFeed

LEAVE_TIMEOUT_S = 2.0
CLUSTER_FEED = ("", "cluster")
"""The key of the feed that always runs. It has no student's data, so all operators share it."""


class Site:
    """One web process, while it runs."""

    def __init__(self, cells: Cells, tokens: Tokens | None, config: WebConfig) -> None:
        """Without `tokens` the cluster is secure and says whose token it is."""
        self.cells = cells
        self._tokens = tokens
        own = cells.own.client.connection
        self.entrance = Entrance(
            own, tokens, config.pass_key, self._connection_to, lambda: cells.own.pulse.max_delay_ms
        )
        self.places = Reporters()
        self.entrance.attend = self.places.attend
        self.config = config
        self.names = Names(config.doors.name_files)
        self.remote = Remote()
        self.also = config.also
        """Origins of other web processes, where a page can go on."""
        self.closing = self.entrance.closing
        """Set when all sockets must end."""
        self.shares = Shares()
        self.sockets = 0
        self._empty = asyncio.Event()

    async def _connection_to(self, cell: str) -> Connection:
        return (await self.cells.get(cell)).client.connection

    def allows(self, origin: str, hosts: Sequence[str]) -> bool:
        """Returns whether a page of `origin` may open a socket at one of the `hosts`.

        The scheme does not count: a proxy may end TLS. Programs that are no browsers send no
        origin.
        """
        if not origin:
            return True
        allowed = {host.strip().lower().removesuffix(":80").removesuffix(":443") for host in hosts}
        return netloc(origin) in allowed | {netloc(each) for each in self.also}

    async def identify(self, token: str) -> Visitor | None:
        """Returns whose token it is; None if it is nobody's. Raises `UnavailableError`."""
        if self._tokens is not None:
            visitor = self._tokens.identify(token)
        else:
            own = self.cells.own
            state = own.pulse.state()
            is_stopped = state["live"] and not state["writable"]
            visitor = await ask_who(own.client, token, is_stopped=is_stopped)
        return None if visitor and visitor.role != TEACHER and room.is_outside() else visitor

    def enter(self) -> None:
        """Counts a new socket."""
        self.sockets += 1
        self._empty.clear()

    def leave(self) -> None:
        """Counts the end of a socket."""
        self.sockets -= 1
        if not self.sockets:
            self._empty.set()

    async def send_away(self) -> None:
        """Ends all sockets, so that their clients go on at another web process at once."""
        self.closing.set()
        if self.sockets:
            with suppress(TimeoutError):
                async with asyncio.timeout(LEAVE_TIMEOUT_S):
                    await self._empty.wait()


@asynccontextmanager
async def open_site(config: WebConfig, tokens: Tokens | None) -> AsyncIterator[Site]:
    """Yields the site. It begins without any peer, and connects when one answers.

    In a secure cluster there are no `tokens`, and the process has a credential of its own.
    """
    async with (
        open_cell(config.cluster) as own,
        # Operators want to look back on what happened before they came.
        own.feeds.read(CLUSTER_FEED, lambda: ClusterFeed(own.client)),
        AsyncExitStack() as others,
    ):
        site = Site(Cells(own, config.cells, others), tokens, config)
        others.push_async_callback(site.remote.close)
        async with aclosing(site.places):  # before the cells, which open later
            yield site

"""Resolves the names of peers, and keeps their last addresses for when a name server fails.

Each use starts a new lookup, because a restarted container has a new address under its old name.
But glibc waits 5 s for a silent name server, which is far longer than an election.
"""

import asyncio
import socket
from contextlib import suppress
from ipaddress import ip_address
from typing import Final
from weakref import WeakKeyDictionary

from gaia_grpc.common import cycles
from gaia_grpc.common.addresses import find_hosts, split_address
from gaia_grpc.errors import ConfigError

FRESH_WAIT_S: Final = 0.05
"""If a lookup takes longer, callers get the last addresses, and the lookup continues."""
MAX_NAMES: Final = 1_024


class _Name:
    def __init__(self, address: str) -> None:
        self.hosts: list[str] = []
        self._address = address
        self._lookup: asyncio.Task[list[str]] | None = None

    def look_up(self) -> asyncio.Task[list[str]]:
        """Returns the running lookup, or starts one. Each occupies a thread, so they are shared."""
        if self._lookup is None:
            self._lookup = asyncio.create_task(find_hosts(self._address), name="resolve")
            self._lookup.add_done_callback(self._store)
        return self._lookup

    def _store(self, lookup: asyncio.Task[list[str]]) -> None:
        self._lookup = None
        if lookup.cancelled():
            return
        if (error := lookup.exception()) is None:
            self.hosts = lookup.result()
        elif isinstance(error, socket.gaierror) and error.errno == socket.EAI_NONAME:
            self.hosts = []  # another machine may get the address of a deleted name


_NAMES: WeakKeyDictionary[asyncio.AbstractEventLoop, dict[str, _Name]] = WeakKeyDictionary()


def _name_of(address: str) -> _Name | None:
    """Returns None for a numeric address."""
    try:
        ip_address(split_address(address)[0])
    except ValueError:
        names = _NAMES.setdefault(asyncio.get_running_loop(), {})
        names[address] = names.pop(address, _Name(address))
        if len(names) > MAX_NAMES:
            del names[next(iter(names))]
        return names[address]
    return None


def prefetch(address: str) -> None:
    """Starts a lookup, so that the first connection need not wait for a name server."""
    with suppress(ConfigError):  # the connection reports a malformed address
        if (name := _name_of(address)) is not None:
            name.look_up()


async def resolve(address: str) -> list[str]:
    """Returns the numeric hosts of HOST:PORT; raises `OSError` if none is known.

    Only the system's resolver limits the time of the first lookup.
    """
    if (name := _name_of(address)) is None:
        return await find_hosts(address)
    lookup = name.look_up()
    await cycles.wait([lookup], timeout=FRESH_WAIT_S if name.hosts else None)
    return name.hosts or lookup.result()

"""Reads entries of a log by their position. The leader of the stream answers."""

import asyncio
import json
import sys
from collections.abc import AsyncIterator, Mapping
from datetime import datetime
from functools import partial

from nats.js import api, errors

from gaia_grpc.errors import NotFoundError, StorageDamagedError, UnavailableError
from gaia_grpc.node.stream.api import StreamEnds, StreamEntry
from gaia_grpc.node.stream.jetstream.connection import Connection
from gaia_grpc.node.stream.jetstream.streams import LOOK_TIMEOUT_S, Names

IDENTITY = "Nats-Msg-Id"
_MOST_AT_ONCE = 16
_NO_MESSAGE = 10037


def make_entry(index: int, headers: Mapping[str, str] | None, data: bytes | None) -> StreamEntry:
    """Returns the entry that a message of NATS holds."""
    return StreamEntry(index, (headers or {}).get(IDENTITY, ""), data or b"")


async def read_next(
    connection: Connection, stream: str, index: int, subject: str = ">"
) -> StreamEntry | None:
    """Returns the first message of a stream at or after `index`."""
    with connection.jetstream() as jetstream:
        try:
            found = await jetstream.get_msg(stream, index, subject, next=True)
        except errors.NotFoundError as error:
            if error.err_code != _NO_MESSAGE:
                raise
            return None
    return make_entry(found.seq or 0, found.headers, found.data)


class Entries:
    """Each call raises `UnavailableError` if the servers don't answer."""

    def __init__(self, connection: Connection, names: Names) -> None:
        self.max_message_bytes = sys.maxsize
        """The stream's own limit, as of the last call of `ends`."""
        self._connection = connection
        self._names = names

    async def ends(self) -> StreamEnds:
        """See `LogStream.ends`."""
        name = self._names.log
        with self._connection.jetstream(LOOK_TIMEOUT_S) as jetstream:
            try:
                info = await jetstream.stream_info(name)
            except errors.NotFoundError as error:
                raise NotFoundError(f"the stream {name} is gone") from error
        limit = info.config.max_msg_size or 0
        self.max_message_bytes = limit if limit > 0 else sys.maxsize
        if info.config.sealed:
            raise StorageDamagedError(
                f"`gaia restore` has closed the stream {name}: once that command has succeeded, "
                "start this peer again"
            )
        if info.state.last_seq < (info.config.first_seq or 1) > 1:
            raise NotFoundError(f"`gaia restore` did not finish the stream {name}: repeat it")
        return StreamEnds(max(info.state.first_seq, 1), info.state.last_seq)

    async def wall_ms(self) -> int:
        """See `LogStream.wall_ms`. The client library leaves the time out of a stream's info."""
        with self._connection.use() as client:
            subject = f"{api.DEFAULT_PREFIX}.STREAM.INFO.{self._names.log}"
            info = json.loads((await client.request(subject, timeout=LOOK_TIMEOUT_S)).data)
        if "error" in info:
            raise UnavailableError(f"the stream {self._names.log} does not answer")
        return int(datetime.fromisoformat(info["ts"]).timestamp() * 1000) if "ts" in info else 0

    async def read(self, first: int, last: int) -> AsyncIterator[StreamEntry]:
        """Yields the entries from `first` to `last` that the stream holds.

        It begins with one at a time: a server drops a client for which too many bytes wait.
        """
        get = partial(read_next, self._connection, self._names.log)
        count = 1
        while first <= last:
            wanted = range(first, min(first + count, last + 1))
            for entry in await asyncio.gather(*map(get, wanted), return_exceptions=True):
                if isinstance(entry, BaseException):
                    raise entry
                if entry is None or entry.index > last:
                    return
                if entry.index >= first:
                    first = entry.index + 1
                    yield entry
            count = min(2 * count, _MOST_AT_ONCE)

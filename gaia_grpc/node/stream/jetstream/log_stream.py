"""`JetStreamLog`: the `LogStream` of one cell on NATS JetStream."""

import json
import uuid
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path

import structlog
from nats.aio.msg import Msg
from nats.js.errors import APIError

from gaia_grpc.config import StreamConfig
from gaia_grpc.errors import (
    GaiaError,
    StartupError,
    StorageDamagedError,
    StorageFullError,
    UnavailableError,
)
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.stream.api import RefusedError, StreamEnds, StreamEntry
from gaia_grpc.node.stream.jetstream import streams
from gaia_grpc.node.stream.jetstream.bucket import Bucket
from gaia_grpc.node.stream.jetstream.connection import (
    NO_ROOM,
    WANTED_VERSION,
    Connection,
    dotted,
    no_room,
    refusal,
)
from gaia_grpc.node.stream.jetstream.entries import IDENTITY, Entries, read_next
from gaia_grpc.node.stream.jetstream.follower import Follower
from gaia_grpc.node.stream.patience import insist

_MIN_PAYLOAD_BYTES = 64 << 10
"""Larger commands go in pieces, but small ones that share an entry need some room."""
_HEADER_BYTES = 128
"""More than the header with an entry's identity needs."""
_WRONG_LAST_SEQUENCE = (10071, 10164)
_TOO_LARGE = 10054
_PASSING = (10008, 10109, 10158)
"""JetStream's error codes for a new leader, a closed stream, and a repetition that came early."""

log = structlog.get_logger("gaia.node")


class JetStreamLog:
    """See `LogStream` for all methods."""

    block_size_bytes = 8 << 20
    """The largest block file of nats-server; it has no setting."""

    def __init__(
        self,
        servers: Sequence[str],
        cell: str,
        credentials: str,
        config: StreamConfig,
        *,
        secure: bool = False,
    ) -> None:
        self._connection = Connection(servers, credentials, secure=secure)
        self._config = config
        self._receipts = f"_INBOX.{uuid.uuid4().hex}"
        self._generations: list[streams.Names] = []
        self._behind: list[str] = []
        """The servers that have missed the last filler."""
        self._oldest_version: tuple[int, ...] = WANTED_VERSION
        """Of the servers that answered then."""
        self._choose(streams.Names(cell, 1))

    def _choose(self, names: streams.Names) -> None:
        self._names = names
        self._entries = Entries(self._connection, names)
        self._follower = Follower(self._connection, self._entries)
        self._bucket = Bucket(self._connection, names)

    @property
    def max_entry_size_bytes(self) -> int:
        limit = min(self._connection.max_payload_bytes, self._entries.max_message_bytes)
        return limit - _HEADER_BYTES

    @property
    def erasure_obstacle(self) -> str:
        if self._behind:
            return f"start or repair each NATS server that is behind: {', '.join(self._behind)}"
        if (version := min(self._connection.version, self._oldest_version)) >= WANTED_VERSION:
            return ""
        return (
            f"NATS {dotted(version)} may keep it in its files: upgrade all servers to "
            f"{dotted(WANTED_VERSION)} or newer"
        )

    # --- life ---

    async def exists(self) -> bool:
        await self._connection.open()
        try:
            self._generations = await streams.find_streams(self._connection, self._names.cell)
        except UnavailableError:
            self._connection.try_next_server()
            raise
        if self._generations:
            self._choose(self._generations[-1])
        return bool(self._generations)

    async def open(self, *, create: bool) -> None:
        if not await self.exists():
            if not create:
                raise StartupError(
                    f"these NATS servers have no cell {self._names.cell}: correct --cell, restore "
                    "a backup if its streams are lost (gaia restore --engine), or start once "
                    "with --bootstrap to create the cluster"
                )
            await streams.create_bucket(self._connection, self._names, self._config)
            await streams.create_log(self._connection, self._names, self._config)
        await self._connection.subscribe(self._names.subject("stored"), self._follower.on_stored)
        await self._connection.subscribe(self._receipts, self._on_receipt)
        if self._connection.max_payload_bytes < _MIN_PAYLOAD_BYTES:
            log.warning(
                "calls may be refused: raise `max_payload` of the NATS servers or account to 1MB",
                max_payload=self._connection.max_payload_bytes,
            )

    async def close(self) -> None:
        await self._follower.stop()
        await self._connection.close()

    async def replace(self, summary: SnapshotSummary, path: Path, entry: bytes) -> None:
        connection, config = self._connection, self._config
        step = partial(insist, config)
        had_log = await insist(config, self.exists)
        new = streams.Names(self._names.cell, self._names.generation + had_log)
        self._choose(new)
        try:
            await step(lambda: streams.create_bucket(connection, new, config))
            await step(self._bucket.delete)  # an interrupted restore may have left another backup
            await step(lambda: self._bucket.store(summary, path))
            await step(lambda: streams.create_log(connection, new, config, summary.index + 1))
        except StartupError, StorageFullError:
            with suppress(GaiaError):
                await streams.delete_unused(connection, new)
            raise
        for old in self._generations:  # an interrupted restore may have left one open
            await step(partial(streams.seal_log, connection, old))
        await step(lambda: self._begin_log(summary.index, entry))

    async def _begin_log(self, last: int, data: bytes) -> None:
        """Appends the first entry, unless an attempt without an answer has done so."""
        if await self._append_after(last, data):
            return
        first = await read_next(self._connection, self._names.log, 1)
        if first is None or (first.index, first.data) != (last + 1, data):
            raise StartupError(
                f"the stream {self._names.log} did not take the backup's entry {last + 1}: stop "
                "all else that writes to the cell, check the servers' versions, and restore again"
            )

    # --- entries ---

    async def ends(self) -> StreamEnds:
        if self._follower.damage:
            raise StorageDamagedError(self._follower.damage)
        return await self._entries.ends()

    async def wall_ms(self) -> int:
        return await self._entries.wall_ms()

    async def found(self, data: bytes) -> bool:
        return await self._append_after(0, data)

    async def _append_after(self, last: int, data: bytes) -> bool:
        headers = {"Nats-Expected-Last-Sequence": str(last)}
        with self._connection.jetstream() as jetstream:
            try:
                await jetstream.publish(self._names.subject("log"), data, headers=headers)
            except APIError as error:
                if error.err_code in _WRONG_LAST_SEQUENCE:
                    return False
                raise
        return True

    async def append(self, data: bytes, identity: str) -> None:
        with self._connection.use() as client:
            if len(data) > self.max_entry_size_bytes:
                why = (
                    f"an entry of {len(data)} bytes exceeds the {self.max_entry_size_bytes} that "
                    "NATS takes: raise `max_payload` of the servers or account, or the stream's "
                    "`max_msg_size`"
                )
                self._connection.tell("entry_too_large", why)
                raise RefusedError(why)
            subject = self._names.subject("log")
            await client.publish(subject, data, self._receipts, {IDENTITY: identity})

    async def flush(self) -> None:
        await self._connection.flush()

    async def _on_receipt(self, message: Msg) -> None:
        """Tells the operator why the servers don't store an entry."""
        if b'"error"' not in message.data:
            return
        error = json.loads(message.data)["error"]
        code, description = error.get("err_code"), error.get("description")
        if code in NO_ROOM:
            self._connection.tell("log_full", no_room(description).message)
        elif code == _TOO_LARGE:
            with suppress(GaiaError):
                await self._entries.ends()  # learns the new limit, so the next attempt is refused
        elif code not in _PASSING:
            self._connection.tell("entry_refused", refusal(description).message)

    async def follow(self, first: int, on_entry: Callable[[StreamEntry], None]) -> None:
        await self._follower.start(first, on_entry)

    async def read(self, first: int, count: int) -> tuple[StreamEntry, ...]:
        ends = await self._entries.ends()
        first = max(first, ends.first)
        last = min(first + count - 1, ends.last)
        return tuple([entry async for entry in self._entries.read(first, last)])

    async def delete_before(self, index: int) -> None:
        if index > 1:
            with self._connection.jetstream() as jetstream:
                await jetstream.purge_stream(self._names.log, seq=index)

    # --- the other replicas ---

    async def announce(self, data: bytes) -> None:
        with self._connection.use() as client:
            await client.publish(self._names.subject("presence"), data)

    async def listen(self, on_data: Callable[[bytes], None]) -> None:
        async def receive(message: Msg) -> None:
            on_data(message.data)

        await self._connection.subscribe(self._names.subject("presence"), receive)

    # --- snapshots ---

    async def newest_snapshot(self) -> SnapshotSummary | None:
        return await self._bucket.newest()

    async def store_snapshot(self, summary: SnapshotSummary, path: Path) -> None:
        await self._bucket.store(summary, path)

    async def fence_snapshots(self, index: int) -> None:
        await self._bucket.fence(index)

    async def fill_snapshots(self, size_bytes: int) -> None:
        self._behind = await self._bucket.fill(size_bytes)
        self._oldest_version = await self._connection.oldest_version()

    async def load_snapshot(self, summary: SnapshotSummary, path: Path) -> None:
        await self._bucket.load(summary, path)

"""`JetStreamLog`: the `LogStream` of one cell on NATS JetStream."""

from __future__ import annotations

import json
import time
import uuid
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import structlog
from nats.aio.msg import Msg
from nats.js.errors import APIError

from gaia_grpc.config import StreamConfig
from gaia_grpc.errors import StartupError, StorageDamagedError, UnavailableError
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.stream.api import StreamEnds, StreamEntry
from gaia_grpc.node.stream.jetstream import streams
from gaia_grpc.node.stream.jetstream.bucket import Bucket
from gaia_grpc.node.stream.jetstream.connection import NO_ROOM, Connection, no_room
from gaia_grpc.node.stream.jetstream.entries import IDENTITY, Entries
from gaia_grpc.node.stream.jetstream.follower import Follower
from gaia_grpc.node.stream.patience import insist

_WANTED_PAYLOAD_BYTES = 8 << 20
_WRONG_LAST_SEQUENCE = (10071, 10164)
_TELL_EVERY_S = 30.0

log = structlog.get_logger("gaia.node")


class JetStreamLog:
    """See `LogStream` for all methods."""

    def __init__(
        self, servers: Sequence[str], cell: str, credentials: str, config: StreamConfig
    ) -> None:
        self._connection = Connection(servers, credentials)
        self._config = config
        self._receipts = f"_INBOX.{uuid.uuid4().hex}"
        self._quiet_until_s = 0.0
        self._choose(streams.Names(cell, 1))

    def _choose(self, names: streams.Names) -> None:
        self._names = names
        self._entries = Entries(self._connection, names)
        self._follower = Follower(self._connection, self._entries)
        self._bucket = Bucket(self._connection, names)

    @property
    def max_entry_size_bytes(self) -> int:
        return self._connection.max_payload_bytes

    # --- life ---

    async def exists(self) -> bool:
        await self._connection.open()
        try:
            names = await streams.find_streams(self._connection, self._names.cell)
        except UnavailableError:
            self._connection.try_next_server()
            raise
        if names is not None:
            self._choose(names)
        return names is not None

    async def open(self, *, create: bool) -> None:
        if not await self.exists():
            if not create:
                raise StartupError(
                    f"these NATS servers have no cell {self._names.cell}: correct --cell, or start "
                    "with --bootstrap to create the cluster"
                )
            await streams.create_bucket(self._connection, self._names, self._config.copies)
            await streams.create_log(self._connection, self._names, self._config.copies)
        await self._connection.subscribe(self._names.subject("stored"), self._follower.on_stored)
        await self._connection.subscribe(self._receipts, self._on_receipt)
        if self.max_entry_size_bytes < _WANTED_PAYLOAD_BYTES:
            log.warning(
                "large calls will be refused: set `max_payload: 8MB` on the NATS servers",
                max_payload=self.max_entry_size_bytes,
            )

    async def close(self) -> None:
        await self._follower.stop()
        await self._connection.close()

    async def replace(self, summary: SnapshotSummary, path: Path, entry: bytes) -> None:
        connection, copies = self._connection, self._config.copies
        step = partial(insist, self._config)
        had_log = await insist(self._config, self.exists)
        old = self._names
        self._choose(streams.Names(old.cell, old.generation + had_log))
        await step(lambda: streams.create_bucket(connection, self._names, copies))
        await step(self._bucket.delete)  # an interrupted restore may have left another backup
        await step(lambda: self._bucket.store(summary, path))
        if had_log:
            await step(lambda: streams.seal_log(connection, old))
        await step(lambda: streams.create_log(connection, self._names, copies, summary.index + 1))
        await step(lambda: self._append_after(summary.index, entry))

    # --- entries ---

    async def ends(self) -> StreamEnds:
        if self._follower.damage:
            raise StorageDamagedError(self._follower.damage)
        return await self._entries.ends()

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
            subject = self._names.subject("log")
            await client.publish(subject, data, self._receipts, {IDENTITY: identity})

    async def _on_receipt(self, message: Msg) -> None:
        """Tells the operator about a full log. Other refusals pass, or `ends` explains them."""
        if b'"error"' not in message.data or time.monotonic() < self._quiet_until_s:
            return
        error = json.loads(message.data)["error"]
        if error.get("err_code") in NO_ROOM:
            self._quiet_until_s = time.monotonic() + _TELL_EVERY_S
            log.error("log_full", reason=no_room(error.get("description")).message)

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

    async def load_snapshot(self, summary: SnapshotSummary, path: Path) -> None:
        await self._bucket.load(summary, path)

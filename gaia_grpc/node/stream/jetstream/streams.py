"""The two streams of a cell: its log, and the bucket of its snapshots.

Each restore makes a new generation of both. The newest log is in force.

A cell's NATS account needs 2 streams, and 2 more for each restore until the old ones are deleted.
Each copy needs storage for the log between two snapshots (64 MiB), two snapshots, and 16 MiB for an
erasure. Each peer has one connection with 4 subscriptions, and so has `gaia restore`. A
`max_payload` of 64 KB suffices, since a large call is sent in chunks.
"""

import json
import re
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from nats.js import api
from nats.js.errors import APIError, NotFoundError

from gaia_grpc.config import StreamConfig
from gaia_grpc.errors import StartupError
from gaia_grpc.node.stream.jetstream.connection import (
    OLDEST_VERSION,
    WANTED_VERSION,
    Connection,
    dotted,
)

LOOK_TIMEOUT_S = 1.0
"""For small questions. Servers without a leader never answer them, so they are asked again soon."""
_NOT_CLUSTERED = 10074
_TAKEN = (10058, 10065)
"""JetStream's error codes for a name and for subjects that another stream has."""


@dataclass(frozen=True, slots=True)
class Names:
    """Names of one generation. All subjects of a cell begin with `gaia.CELL.`."""

    cell: str
    generation: int

    @property
    def log(self) -> str:
        return f"gaia-log-{self.cell}-{self.generation}"

    @property
    def bucket(self) -> str:
        return f"gaia-snapshots-{self.cell}-{self.generation}"

    def subject(self, purpose: str) -> str:
        return f"gaia.{self.cell}.{self.generation}.{purpose}"


async def find_streams(connection: Connection, cell: str) -> list[Names]:
    """Returns the generations that have a log, the one in force last. Raises `StartupError`."""
    question = json.dumps({"subject": f"gaia.{cell}.*.log"}).encode()
    with connection.use() as client:
        reply = await client.request("$JS.API.STREAM.NAMES", question, timeout=LOOK_TIMEOUT_S)
        answer = json.loads(reply.data)
        if "error" in answer:
            APIError.from_error(answer["error"])
    generations = []
    for name in answer["streams"] or ():
        own = re.fullmatch(rf"gaia-log-{cell}-(\d+)", name)
        if own is None:
            raise _taken(cell, f"the stream {name} has its subjects")
        generations.append(int(own[1]))
    return [Names(cell, generation) for generation in sorted(generations)]


async def create_bucket(connection: Connection, names: Names, config: StreamConfig) -> None:
    """Creates the stream for snapshots, unless it exists."""
    await _create(connection, names, config, names.bucket, names.subject("snapshots.>"))


async def create_log(
    connection: Connection, names: Names, config: StreamConfig, first: int = 1
) -> None:
    """Creates the log, unless it exists. Its leader sends each stored entry to all replicas.

    Raises `StartupError` if it does not begin at `first`.
    """
    subject = names.subject("log")
    republish = api.RePublish(src=subject, dest=names.subject("stored"))
    made = await _create(
        connection, names, config, names.log, subject, republish=republish, first_seq=first
    )
    if (made.first_seq or 1) != first:
        raise StartupError(
            f"a NATS server is older than {dotted(OLDEST_VERSION)}, and can't begin a stream after "
            f"the entries of a backup: upgrade all servers to {dotted(WANTED_VERSION)} or newer; "
            "nothing was changed"
        )


async def delete_unused(connection: Connection, names: Names) -> None:
    """Deletes the streams of one generation, unless its log holds entries."""
    with connection.jetstream() as jetstream:
        with suppress(NotFoundError):
            if (await jetstream.stream_info(names.log)).state.messages:
                return
            await jetstream.delete_stream(names.log)
        with suppress(NotFoundError):
            await jetstream.delete_stream(names.bucket)


async def seal_log(connection: Connection, names: Names) -> None:
    """Makes a log refuse entries for good."""
    with connection.jetstream() as jetstream:
        config = (await jetstream.stream_info(names.log)).config
        if not config.sealed:
            await jetstream.update_stream(config, sealed=True)


async def _create(
    connection: Connection, names: Names, config: StreamConfig, name: str, subject: str, **more: Any
) -> api.StreamConfig:
    with connection.jetstream() as jetstream:
        try:
            info = await jetstream.add_stream(
                name=name,
                subjects=[subject],
                storage=api.StorageType.FILE,
                num_replicas=config.copies,
                max_bytes=config.max_size_bytes or None,
                discard=api.DiscardPolicy.NEW,  # a limit must never delete old entries
                deny_delete=True,
                **more,
            )
        except APIError as error:
            if error.err_code in _TAKEN:
                raise _taken(names.cell, f"{name}: {error.description}") from error
            if error.err_code == _NOT_CLUSTERED:
                raise StartupError(
                    f"the log needs a cluster of {config.copies} NATS servers, and this one is "
                    "alone; GAIA_STREAM_COPIES=1 allows that for a trial"
                ) from error
            raise
    return info.config


def _taken(cell: str, why: str) -> StartupError:
    return StartupError(
        f"something else uses the name of cell {cell} ({why}): choose another --cell, or delete "
        "that stream"
    )

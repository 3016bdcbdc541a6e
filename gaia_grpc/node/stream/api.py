"""An external stream as the log of one cell. Each implementation stands for one product.

The stream gives one total order, and delivers an entry only once a majority of its servers has it
on disk. Nothing else is asked of it. An entry that was appended may come late, twice, or never.
Each carries its identity, by which the replicas skip a repetition.
"""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from gaia_grpc.errors import UnavailableError
from gaia_grpc.node.api import SnapshotSummary

LOST_DATA = (
    "its servers lost data; keep the peers running, back up from one of them, and restore into a "
    "new stream (gaia backup, gaia restore --engine)"
)


class RefusedError(UnavailableError):
    """Healthy servers refuse a call for a limit or a setting, so a repetition won't help."""


@dataclass(frozen=True, slots=True)
class StreamEntry:
    """One entry as the stream holds it."""

    index: int
    """Position in the stream; the first is 1, and there are no gaps."""
    identity: str
    """As it was given to `append`; empty for entries from `found`, `replace`, or a stranger."""
    data: bytes


@dataclass(frozen=True, slots=True)
class StreamEnds:
    """The entries that the stream holds; `last` is `first` - 1 if there are none."""

    first: int
    last: int


class LogStream(Protocol):
    """One cell's stream, its snapshots, and the voices of its replicas.

    Each call raises `UnavailableError` if the servers don't answer in time.
    """

    @property
    def max_entry_size_bytes(self) -> int:
        """The largest entry that the servers take; known after `open`. It may change."""
        ...

    @property
    def block_size_bytes(self) -> int:
        """Deleted data leaves the servers' files once so many deleted bytes follow it."""
        ...

    @property
    def erasure_obstacle(self) -> str:
        """Why deleted data may stay in the servers' files even then; empty if it leaves."""
        ...

    async def exists(self) -> bool:
        """Returns whether the cell has a stream. Needs no `open` before it, and raises like it."""
        ...

    async def open(self, *, create: bool) -> None:
        """Connects; with `create` it makes the stream if the cell has none.

        Raises `StartupError` with a line that says what to do: the credential is refused, or the
        stream is missing or belongs to something else.
        """
        ...

    async def close(self) -> None:
        """Ends all that `follow` and `listen` began."""
        ...

    async def ends(self) -> StreamEnds:
        """Returns the first and last position.

        Raises `StorageDamagedError` if entries have changed or another stream has taken its place,
        and `NotFoundError` if it is gone. A server that is cut off may give an outdated answer.
        A replica asks this when its entries do not come back.
        """
        ...

    async def wall_ms(self) -> int:
        """Returns a server's clock in milliseconds since 1970; 0 if it does not tell."""
        ...

    async def found(self, data: bytes) -> bool:
        """Appends the first entry of an empty stream; returns whether it was still empty."""
        ...

    async def append(self, data: bytes, identity: str) -> None:
        """Sends an entry without waiting for its place in the order.

        `identity` is `ORIGIN.NUMBER`: 32 hexadecimal digits that each start of a process draws, and
        a number that grows. A repetition with the same one is dropped within some minutes, mostly.
        Raises `UnavailableError` if nothing left this process; `RefusedError` if nothing will.
        """
        ...

    async def flush(self) -> None:
        """Returns once no entry from an earlier `append` is on its way to a server any more."""
        ...

    async def follow(self, first: int, on_entry: Callable[[StreamEntry], None]) -> None:
        """Begins to pass on every entry from `first` on, in order, and returns.

        It goes on after failures, until `close` or the next call of `follow`. If entries from
        `first` on are deleted already, it begins with the first one that is left.
        """
        ...

    async def read(self, first: int, count: int) -> tuple[StreamEntry, ...]:
        """Returns up to `count` entries from `first` on."""
        ...

    async def delete_before(self, index: int) -> None:
        """Deletes all entries before `index`; see `block_size_bytes`."""
        ...

    async def announce(self, data: bytes) -> None:
        """Sends data to all replicas of the cell that listen now. It is not stored."""
        ...

    async def listen(self, on_data: Callable[[bytes], None]) -> None:
        """Begins to pass on what replicas announce, one's own included, until `close`."""
        ...

    async def newest_snapshot(self) -> SnapshotSummary | None:
        """Describes the snapshot with the highest index; None if there is none."""
        ...

    async def store_snapshot(self, summary: SnapshotSummary, path: Path) -> None:
        """Stores a snapshot file as it is, then deletes all older snapshots.

        The file has the format of `storage/snapshot_file.py`. `summary` describes its content, so
        size and digest are not those of the file. Raises `StorageFullError` if there is no room,
        and `SnapshotOutdatedError` for a snapshot from before a fence. Stores nothing if there is
        a newer snapshot.
        """
        ...

    async def fence_snapshots(self, index: int) -> None:
        """Makes the servers refuse every part of a snapshot from before `index`."""
        ...

    async def fill_snapshots(self, size_bytes: int) -> None:
        """Writes so much filler after the stored snapshots, and deletes it again.

        Raises `StorageFullError` if there is no room for all of it.
        """
        ...

    async def load_snapshot(self, summary: SnapshotSummary, path: Path) -> None:
        """Writes the file of a stored snapshot to `path`. Its reader checks the content.

        Raises `NotFoundError` if a newer snapshot has replaced it.
        """
        ...

    async def replace(self, summary: SnapshotSummary, path: Path, entry: bytes) -> None:
        """Gives the cell a new stream, which holds a snapshot file and the entry after it.

        The old stream refuses entries from then on. Needs no `open` before it. Raises
        `StartupError` if the servers can't make that stream; the old one then stays in force.
        """
        ...

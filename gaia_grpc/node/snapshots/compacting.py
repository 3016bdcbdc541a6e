"""Shortens the embedded log after a snapshot, but not for followers that still need it.

A restart reads one snapshot, and a log of up to about 64 MiB or half the snapshot's size, whichever
is larger.
"""

from gaia_grpc.config import StorageConfig
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.loop.engine import Engine
from gaia_grpc.raft.node import RaftNode
from gaia_grpc.raft.types import Index, SnapshotMeta

_ENTRY_BYTES = 200
"""Memory that an entry takes beside its data."""
_MAX_HELD_ENTRIES = 200_000
"""Limit for the entries that one check visits; more would block the loop."""


class Compactor:
    """The `LogStart` of the embedded log."""

    def __init__(self, engine: Engine, config: StorageConfig, patience_ticks: int) -> None:
        """A follower that was silent for `patience_ticks` is not waited for."""
        self._engine = engine
        self._config = config
        self._patience_ticks = patience_ticks
        self._cleaned_index = 0
        """Index of the last deletion after which the files were cleaned, since the start."""

    async def shorten(
        self, snapshot: SnapshotSummary, meta: SnapshotMeta, deletion_index: int
    ) -> int:
        del snapshot
        keep_entries = entries_to_keep(
            self._engine.core, meta, self._config, self._patience_ticks, deletion_index
        )
        base = self._engine.compact(meta, keep_entries)
        self.clean(deletion_index)
        return base.index + 1

    def clean(self, deletion_index: int) -> None:
        """Cleans the files once the log no longer holds deleted data. This is also done once after
        each start, as the last process may have ended in the middle of it."""
        if self._cleaned_index < deletion_index < self._engine.core.first_index:
            self._cleaned_index = deletion_index
            self._engine.writer.clean()


def entries_to_keep(
    core: RaftNode,
    meta: SnapshotMeta,
    config: StorageConfig,
    patience_ticks: int,
    deletion_index: int = 0,
) -> int:
    """Returns how many entries before a snapshot stay in the log, within the limits of `config`.

    No entry up to `deletion_index` stays, as those hold deleted data. A follower without them gets
    the snapshot.

    More entries stay for a follower that answers: all that it lacks, or that follow the snapshot
    which it is getting. Otherwise they would be compacted before the snapshot has arrived. A
    follower that was silent for `patience_ticks`, or whose connection broke, does not count.
    """
    known = (core.progress(name) for name in (*core.members.voters, *core.members.learners))
    reached = (
        max(each.match_index, each.snapshot_index)
        for each in known
        if each and each.state != "probe" and each.heard_ticks_ago <= patience_ticks
    )
    lag = min(meta.index - min(reached, default=meta.index), _MAX_HELD_ENTRIES)
    first = max(
        core.first_index,
        meta.index - max(lag, config.snapshot_keep_entries) + 1,
        deletion_index + 1,
    )
    count = size_bytes = 0
    for entry in reversed(core.entries(Index(first), meta.index - first + 1)):
        size_bytes += len(entry.data) + _ENTRY_BYTES
        kept = (
            count < config.snapshot_keep_entries and size_bytes <= config.snapshot_keep_size_bytes
        )
        held = count < lag and size_bytes <= config.snapshot_hold_size_bytes
        if not kept and not held:
            break
        count += 1
    return count

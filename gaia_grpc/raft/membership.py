"""The configurations (lists of members) that a log holds, and which changes of them are safe.

A configuration is in force from the moment its entry is appended, committed or not. It is taken
back if that entry is truncated (thesis 4.1). Each one differs from the one before by at most one
voter. So any majority of the old one and any of the new one share a peer, and no term has two
leaders.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass

from gaia_grpc.errors import InvariantError, invariant
from gaia_grpc.raft.types import Entry, EntryKind, Index, Members, NodeId, Restored, SnapshotMeta

_CONFIGURATION = EntryKind.CONFIGURATION  # looked up once: each entry is compared with it

NOBODY = Members(())
"""The members as known to a peer that has never heard from a leader."""


def flaw_of(members: Members) -> str | None:
    """Describes the error in a configuration, for people; None if it is well formed."""
    for what, names in (("voters", members.voters), ("learners", members.learners)):
        if list(names) != sorted(set(names)) or "" in names:
            return f"{what} must be sorted, unique and not empty names: {names}"
    if not members.voters:
        return "a cluster has at least one voter"
    if [name for name in members.learners if name in members.voters]:
        return "a peer is a voter or a learner, not both"
    return None


def flaw_of_change(before: Members, after: Members) -> str | None:
    """Describes the error in a change from one configuration to the next; None if it is safe."""
    flaw = flaw_of(after)
    changed = [name for name in before.voters if name not in after.voters]
    changed += [name for name in after.voters if name not in before.voters]
    if flaw is None and len(changed) > 1:
        flaw = f"a change touches one voter at a time, not {', '.join(changed)}"
    return flaw


@dataclass(frozen=True, slots=True)
class Configuration:
    """One configuration; `index` is that of its entry, or of a snapshot that holds it."""

    index: Index
    data: bytes
    members: Members


class Configurations:
    """The configurations of one log. Invariant: never empty, indexes strictly grow.

    The first one is that of the snapshot, or the initial one with index 0. It is committed, as is
    every other but the last (thesis 4.1), so at most the last one can be taken back.
    """

    __slots__ = ("_held", "_initial", "decode")

    def __init__(
        self, restored: Restored, initial: Members, decode: Callable[[bytes], Members]
    ) -> None:
        self.decode = decode
        self._initial = initial
        self._held = [Configuration(Index(0), b"", initial)]
        snapshot_index = 0
        if restored.snapshot is not None:
            self.installed(restored.snapshot)
            snapshot_index = restored.snapshot.index
        self.appended(entry for entry in restored.entries if entry.index > snapshot_index)

    @property
    def in_force(self) -> Configuration:
        """The last one, committed or not."""
        return self._held[-1]

    @property
    def before(self) -> Configuration:
        """The one before the last; the last one if no other is known."""
        return self._held[-2] if len(self._held) > 1 else self._held[-1]

    def at(self, index: Index) -> Configuration:
        """Returns the configuration at `index`, which is not before the snapshot."""
        for each in reversed(self._held):
            if each.index <= index:
                return each
        raise InvariantError(f"the configuration at {index} is not known any more")

    def appended(self, entries: Iterable[Entry]) -> bool:
        """Takes up the configurations among new entries; True if there are any."""
        found = [entry for entry in entries if entry.kind is _CONFIGURATION]
        self._held += [self._read(entry.index, entry.data) for entry in found]
        return bool(found)

    def truncated(self, first_removed: Index) -> bool:
        """Goes back to the configuration before `first_removed`; True if that is another one."""
        count = len(self._held)
        while self._held[-1].index >= first_removed:
            self._held.pop()
        return len(self._held) < count

    def compacted(self, meta: SnapshotMeta) -> None:
        """Forgets configurations that are older than the one in the snapshot `meta`."""
        kept = self.at(meta.index)
        invariant(
            meta.configuration == kept.data,
            f"the snapshot {meta.index} does not hold the configuration {kept.index}",
        )
        del self._held[: self._held.index(kept)]

    def installed(self, meta: SnapshotMeta) -> None:
        """Starts again from the configuration of a received snapshot."""
        self._held = [self._read(meta.index, meta.configuration)]

    def _read(self, index: Index, data: bytes) -> Configuration:
        if not data:  # a snapshot from before the first configuration
            return Configuration(index, data, self._initial)
        members = self.decode(data)
        flaw = flaw_of(members)
        invariant(flaw is None, f"configuration {index}: {flaw}")
        return Configuration(index, data, members)


def others(members: Members, node_id: NodeId) -> tuple[NodeId, ...]:
    """Returns all members but one, sorted: every loop over peers uses this order."""
    return tuple(sorted(name for name in members.voters + members.learners if name != node_id))

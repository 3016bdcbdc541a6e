"""Checks Raft's rules at the moment of each message, commit and read, against the disks."""

import os

from gaia.command.v1 import command_pb2

from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.node.driver import NodeDriver
from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.node.loop.engine import Engine
from gaia_grpc.node.members.membership import decode_configuration
from gaia_grpc.raft.messages import (
    AppendRequest,
    AppendResponse,
    Envelope,
    SnapshotRequest,
    VoteResponse,
)
from gaia_grpc.raft.node import RaftNode
from gaia_grpc.raft.types import EntryKind
from gaia_grpc.storage.snapshots import FileSnapshotStore
from gaia_grpc.storage.sqlite_log import SqliteLog
from gaia_grpc.transport.grpc_transport import GrpcTransport
from gaia_grpc.transport.snapshot_stream import SnapshotStream
from tests.sim.system.disk import Database
from tests.sim.system.hooks import after, around, before
from tests.sim.system.kernel import KERNEL

CLOCK_TOLERANCE_MS = 1_000
MAX_LAG_MS = 15_000
"""Log time does not catch up after each short outage."""


def _as_stored(state):
    return state.term, state.voted_for, state.lost and f"{state.lost.term}/{state.lost.index}"


class Witness:
    def __init__(self, world):
        self._world, self._expect = world, world.expect
        self.skips = 0
        self.forget()
        before(GrpcTransport, "send", self._sending)
        before(SnapshotStream, "carry", self._sending_snapshot)
        before(Engine, "on_message", self._receiving)
        before(RaftNode, "__init__", self._starting)
        after(SqliteLog, "write", self._written)
        after(Database, "make_durable", self._synced)
        after(FileSnapshotStore, "drop_older", self._check_base)
        before(FileSnapshotStore, "create", self._check_snapshot)
        before(FileSnapshotStore, "promote", self._check_snapshot)
        before(os, "replace", self._renaming)
        before(Applier, "committed", self._committing)
        after(Applier, "replace", self._replaced)
        around(NodeDriver, "read", self._read)

    def forget(self):
        """A restore begins another log."""
        self.log, self.commit_index = {}, 0
        self._sent, self._leaders, self._votes, self._configurations = set(), {}, {}, {}
        self._voters, self._bases = [], {}

    def _sending(self, peer, _, envelope):
        self._sent.add(hash(envelope))
        stored, term, message = peer.disk.log, envelope.term, envelope.payload
        if isinstance(message, AppendRequest):
            leader = self._leaders.setdefault(term, peer)
            self._expect(leader is peer, f"term {term} has two leaders")
            self._check_vote(peer, term, peer.name)
        elif isinstance(message, VoteResponse) and message.granted:
            self._check_vote(peer, term, envelope.to_node)
        elif isinstance(message, AppendResponse) and message.success:
            is_stored = (stored.term, stored.last_index) >= (term, message.match_index)
            self._expect(is_stored, f"{peer.name} acknowledges what its disk does not have")

    def _sending_snapshot(self, peer, stream, term, snapshot):
        """It may be newer than the one that the core has asked for, as after a back-off."""
        self._sent.add(
            hash(Envelope(peer.name, stream._peer, term, SnapshotRequest(snapshot.meta)))
        )

    def _check_vote(self, peer, term, candidate):
        stored = peer.disk.log
        is_stored = stored.term > term or (stored.term, stored.voted_for) == (term, candidate)
        self._expect(is_stored, f"the vote of {peer.name} is not on its disk")
        first = self._votes.setdefault((stored, term), candidate)
        self._expect(first == candidate, f"{peer.name} votes twice in term {term}")

    def _receiving(self, peer, _, envelope):
        if hash(envelope) not in self._sent:
            self._world.timeline.fail(f"{peer.name} gets what nobody sent: {envelope!s:.300}")

    def _starting(self, peer, _, __, restored, *___):
        state, last_index = restored.hard_state, restored.base.index + len(restored.entries)
        stored = peer.disk.log
        is_same = _as_stored(state) == stored.hard_state
        self._expect(is_same and last_index == stored.last_index, f"{peer.name} loads another log")
        self._check_term(restored.base)

    def _written(self, peer, _, batches):
        stored = peer.disk.log
        state, last_index = stored.hard_state, stored.last_index
        for batch in batches:
            if batch.hard_state:
                state = _as_stored(batch.hard_state)
            if last := batch.entries[-1] if batch.entries else batch.snapshot:
                last_index = last.index
        is_same = (state, last_index) == (stored.hard_state, stored.last_index)
        self._expect(is_same, f"the disk of {peer.name} does not have what was written")

    def _synced(self, peer, _):
        if self._bases.get(peer) != peer.disk.log.base:
            self._bases[peer] = peer.disk.log.base
            self._check_base(peer)

    def _replaced(self, peer, applier, *_):
        self._expect(not applier.topics.waiting, f"a watch at {peer.name} misses a new state")

    def _check_base(self, peer, *_):
        if peer.disk.folder and (base := peer.disk.log.base):
            newest = max(peer.disk.durable_snapshots(), default=0)
            self._expect(newest >= base, f"{peer.name} has no durable snapshot of entry {base}")

    def _check_snapshot(self, peer, _, meta):
        self._check_term(meta)
        if earlier := [data for at, data in self._configurations.items() if at <= meta.index]:
            self._expect(meta.configuration == earlier[-1], "a snapshot has the wrong members")

    def _check_term(self, place):
        entry = self.log.get(place.index, place)
        self._expect(entry.term == place.term, f"entry {place.index} is stored with another term")

    def _renaming(self, peer, old, new):
        if peer.disk.folder and str(new).endswith(".gaia"):
            self._expect(peer.disk.is_synced(old), "a snapshot is complete before it is synced")

    def _committing(self, peer, _, entries):
        for entry in entries:
            if entry.index not in self.log:
                self._add(peer, entry)
            self._expect(self.log[entry.index] == entry, f"entry {entry.index} has changed")

    def _add(self, peer, entry):
        self.log[entry.index], self.commit_index = entry, entry.index
        # The leader counts by its newest configuration, which it may have changed a moment ago.
        choices = self._voters, peer.engine.core.members.voters
        is_durable = not self._leaders or any(self._has_majority(entry, each) for each in choices)
        self._expect(is_durable, f"entry {entry.index} is committed before a majority has it")
        if entry.kind is EntryKind.CONFIGURATION:
            added_index = max(self._configurations, default=0)
            self._configurations[entry.index] = entry.data
            voters = [
                each.node_id for each in decode_configuration(entry.data)[1] if not each.learner
            ]
            changed = set(voters) ^ set(self._voters or voters)
            self._expect(len(changed) <= 1, "several voters change at once")
            for each in self._world.network.machines.values():
                if each.name in changed and each.name in voters:
                    has_caught_up = each.disk.log.last_index >= added_index
                    self._expect(has_caught_up, f"{each.name} gets its vote before it has the log")
            self._voters = voters
        elif entry.kind is EntryKind.COMMAND:
            command = command_pb2.Command.FromString(entry.data)
            self.skips += command.HasField("catch_up")
            lag_ms = self._world.wall_ms() - command.elapsed_ms
            self._expect(lag_ms > -CLOCK_TOLERANCE_MS, f"log time is ahead by {-lag_ms} ms")
            if KERNEL.now > self._world.progress.quiet_since_s:
                self._expect(lag_ms < MAX_LAG_MS, f"log time is behind by {lag_ms} ms")

    def _has_majority(self, entry, voters):
        disks = [each.disk for each in self._world.network.machines.values() if each.name in voters]
        return 2 * sum(disk.log.has(entry.index, entry.term) for disk in disks) > len(voters)

    def check_acknowledged(self, response):
        """An entry gets into `log` only once the disks of a majority have it."""
        if index := getattr(response, "applied_index", 0):
            self._expect(index <= self.commit_index, f"entry {index} is acknowledged too early")

    async def _read(self, read, driver, query, *, consistency, **options):
        index, peer = self.commit_index, KERNEL.process.machine
        result = await read(driver, query, consistency=consistency, **options)
        if consistency is not ReadConsistency.LOCAL:
            is_fresh = peer.engine.applier.machine.applied_index >= index
            self._expect(is_fresh, f"{peer.name} serves a read without entry {index}")
        return result

"""Three real peers with data directories, on a clock that only the test moves."""

import asyncio
import shutil
from dataclasses import replace

from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.config import StorageConfig
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.node.loop import real_time
from gaia_grpc.node.members import clocks
from gaia_grpc.node.snapshots import cleaning, taking
from gaia_grpc.offline import recovery
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.storage.backup_file import read_backup
from tests.state.snapshot_checks import restored, whole
from tests.support.local_cluster import FAST, LocalCluster, engine_of, result_of, until
from tests.support.patience import PATIENCE_S

CONSENSUS = replace(
    FAST, heartbeat_interval_ms=20, election_timeout_min_ms=100, election_timeout_max_ms=200
)
"""Each morning begins with an election."""
STORAGE = StorageConfig(snapshot_every_entries=100, snapshot_keep_entries=20)
"""The lessons are small, so the limits are too: a snapshot about every other day."""


class HandClock:
    def __init__(self, now_ms):
        self.now_ms = now_ms

    def monotonic_ns(self):
        return 0

    def wall_ms(self):
        return self.now_ms


class Peers:
    """The cluster, and a `witness`: a state that applies the same log and is never restarted.

    The peers load a snapshot every morning, which would hide a leak in their memory.
    """

    def __init__(self, root, start_ms, settings, monkeypatch):
        self.clock = HandClock(start_ms)
        self.cluster = LocalCluster(root)
        self.cluster.clocks = dict.fromkeys(self.cluster.names, self.clock)
        self.cluster.storage, self.cluster.settings = STORAGE, settings
        self.cluster.consensus = CONSENSUS
        self.witness = StateMachine()
        self._backup = root / "backup"
        self._requests = 0
        apply = StateMachine.apply

        def apply_to_witness_too(machine, index, kind, data):
            if index == self.witness.applied_index + 1:
                apply(self.witness, index, kind, data)
                self.witness.take_touched()
            return apply(machine, index, kind, data)

        monkeypatch.setattr(StateMachine, "apply", apply_to_witness_too)
        monkeypatch.setattr(recovery, "SystemClock", lambda: self.clock)
        # A day takes a moment here, and must have its cleaning.
        monkeypatch.setattr(taking, "DELAY_MS", 0)
        monkeypatch.setattr(taking, "ROUND_MS", 1)
        monkeypatch.setattr(cleaning, "PAUSE_MS", 0)
        monkeypatch.setattr(cleaning, "SPACING", 0)
        # A busy machine is no failure.
        monkeypatch.setattr(real_time, "CHECK_TIMEOUT_S", PATIENCE_S)
        monkeypatch.setattr(clocks, "OTHERS_TIMEOUT_S", PATIENCE_S)

    async def _leader(self):
        return self.cluster.drivers[await self.cluster.leader()]

    # --- calls

    async def propose(self, **fields):
        """Returns the result of a command, which may be a refusal."""
        data = command_pb2.Command(**fields).SerializeToString()
        return result_of(await (await self._leader()).propose(data, timeout_s=PATIENCE_S))

    async def do(self, credential, **fields):
        """Sends a command with a request id; fails if it is refused."""
        self._requests += 1
        fields.setdefault("request_id", f"request-{self._requests}")
        result = await self.propose(credential=credential, request_digest=b"same", **fields)
        assert not result.HasField("refusal"), (fields, result.refusal)
        return result

    async def query(self, credential, **fields):
        data = query_pb2.Query(credential=credential, **fields).SerializeToString()
        answer = await (await self._leader()).read(
            data, consistency=ReadConsistency.LINEARIZABLE, timeout_s=PATIENCE_S
        )
        return query_pb2.QueryResult.FromString(answer)

    async def ask(self, credential, **fields):
        """Returns the body of a query's answer; fails if it is refused."""
        result = await self.query(credential, **fields)
        assert not result.HasField("refusal"), (fields, result.refusal)
        return getattr(result, result.WhichOneof("body"))

    # --- time

    async def run_for(self, length_ms):
        """Lets time pass while the peers run, as if the leader had ticked through it."""
        time = engine_of(await self._leader()).time
        # A comparison of the clocks that spans the jump would mix times from before and after it.
        await until(lambda: time.real._check is None)
        time.clock.start(time.now_ms() + length_ms)
        self.clock.now_ms += length_ms
        await self.propose(advance_time={})

    async def switch_on(self, now_ms):
        self.clock.now_ms = now_ms
        await self.cluster.start()

    async def switch_off(self):
        """Ends the peers without notice. Their nightly restarts have not changed the state."""
        await self.cluster.agree()
        await until(lambda: not any(map(_owes_snapshot, self.cluster.drivers.values())))
        machines = [engine_of(each).applier.machine for each in self.cluster.drivers.values()]
        await self.cluster.close()
        # The leader may have committed an AdvanceTime of its own since they agreed.
        current = [each for each in machines if each.applied_index == self.witness.applied_index]
        assert {whole(machine) for machine in current} == {whole(self.witness)}

    # --- snapshots and files

    def snapshot(self):
        return whole(self.witness)

    async def compact(self):
        await self.cluster.agree()
        drivers = self.cluster.drivers.values()
        await asyncio.gather(*(each.take_snapshot(timeout_s=PATIENCE_S) for each in drivers))

    def files(self, name):
        return [path for path in (self.cluster.root / name).rglob("*") if path.is_file()]

    def back_up(self):
        """The peers must be off."""
        recovery.back_up_directory(self.cluster.root / "n1", self._backup)

    async def restore(self, now_ms):
        """Loses all disks, makes a cluster of the backup, and adds two new peers to it."""
        cluster, self.clock.now_ms = self.cluster, now_ms
        for name in cluster.names:
            shutil.rmtree(cluster.root / name)
        self.witness = restored(b"".join(read_backup(self._backup)))
        alone = replace(cluster.joining("n1"), join=False)
        recovery.restore_directory(self._backup, cluster.root / "n1", "n1", alone.peer_listen)
        await cluster.start("n1", config=alone)
        await cluster.leader()
        for name in cluster.names[1:]:
            joined = await cluster.wait_to_join(name)
            await cluster.add(name, via="n1")
            await joined


def _owes_snapshot(driver):
    """Half a snapshot would make the size of the files a matter of chance."""
    status = driver.status()
    is_due = status.applied_index - status.snapshot_index >= STORAGE.snapshot_every_entries
    is_due |= engine_of(driver).applier.machine.cleaning_index > status.snapshot_index
    return is_due or driver.inbound.running().snapshots._making is not None

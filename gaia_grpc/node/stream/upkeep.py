"""All that one replica does beside commands: enters the cell, announces itself, takes snapshots.

It connects the parts of a replica, and implements `ReplicaEvents`.
"""

import asyncio
import uuid
from collections.abc import Callable, Coroutine
from contextlib import suppress
from functools import partial
from pathlib import Path

import structlog
from gaia.raft.v1 import raft_pb2

from gaia_grpc import __version__
from gaia_grpc.common.disk_thread import DiskThread
from gaia_grpc.common.previous_python import previous_python
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import (
    GaiaError,
    InvariantError,
    StartupError,
    StorageDamagedError,
    UnavailableError,
)
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.node.members.feature_levels import FeatureLevels, announced_level
from gaia_grpc.node.members.founding import founding_command
from gaia_grpc.node.members.lost_peers import LostPeers
from gaia_grpc.node.resources import ResourceMeter
from gaia_grpc.node.snapshots.restoring import Restorer
from gaia_grpc.node.snapshots.taking import Snapshots
from gaia_grpc.node.stream.api import LOST_DATA, LogStream, StreamEntry
from gaia_grpc.node.stream.damage import watch_for_damage
from gaia_grpc.node.stream.erasure import Erasure
from gaia_grpc.node.stream.patience import end_task, insist
from gaia_grpc.node.stream.presence import EVERY_S, Presence
from gaia_grpc.node.stream.replica import Replica, begins_cell
from gaia_grpc.node.stream.stored_snapshots import SnapshotFolder, StreamStart, load_newest
from gaia_grpc.node.topics import STATUS_TOPIC, TopicBoard
from gaia_grpc.raft.types import SnapshotMeta
from gaia_grpc.state.machine import StateMachine

_AGAIN_S = 0.5
_GREETING_S = 0.3
_RESCUE_S = 600.0

log = structlog.get_logger("gaia.node")


class Upkeep:
    """Created once the stream is open; see the module."""

    def __init__(
        self,
        config: PeerConfig,
        stream: LogStream,
        folder: SnapshotFolder,
        disk: DiskThread,
        clock: Clock,
        topics: TopicBoard,
        *,
        on_failed: Callable[[GaiaError], None],
        on_state_loaded: Callable[[], None],
    ) -> None:
        self._config = config
        self._stream = stream
        self.folder = folder
        self._disk = disk
        self._clock = clock
        self._topics = topics
        self._tell_failed = on_failed
        self._on_state_loaded = on_state_loaded
        self.presence = Presence(
            raft_pb2.ReplicaAnnouncement(
                node_id=config.node_id,
                peer_uuid=str(uuid.uuid4()),
                client_address=config.client_address,
                feature_level=announced_level(config.consensus),
                software_version=__version__,
            ),
            lambda: self._announce_now.set(),  # it should know this one soon
        )
        tick_ms = config.consensus.tick_ms
        self.replica = Replica(
            stream, Applier(StateMachine(previous_python()), topics), clock, config, self
        )
        start = StreamStart(stream, folder, disk, config.storage, lambda: self.replica.damage)
        self.snapshots = Snapshots(self.replica, start, folder.store, disk, config.storage, tick_ms)
        self.erasure = Erasure(stream, self.replica, self.snapshots, start)
        self._restorer = Restorer(self.replica, folder.store, disk, self._on_restored)
        self._restoring: SnapshotMeta | None = None
        self._levels = FeatureLevels(self.replica, self.presence, tick_ms)
        self._lost_peers = LostPeers(self.replica, self._silent_ms, tick_ms)
        self.resources = ResourceMeter(folder.path, disk, tick_ms)
        self._announce_now = asyncio.Event()
        self._tasks: set[asyncio.Task[None]] = set()
        self._has_entered = False
        self._followed = 0
        """Number of the latest call of `follow`."""

    # --- life ---

    async def enter_cell(self) -> None:
        """Founds the cell or restores its state, and returns once the stream is applied.

        Raises `StartupError`, `StorageDamagedError`, `UnavailableError`.
        """
        last = await insist(self._config.stream, self._find_start)
        self.replica.start()
        self._start_task(watch_for_damage(self._stream, self.replica), "watch-for-damage")
        await self._stream.listen(self._on_announced)
        await self._follow()
        await self.replica.applier.wait_applied(last)
        self._levels.check(self.replica.applier.machine.feature_level)
        self._start_task(self._announce_always(), "announce")
        if last > 1:
            # Only the others can know that the stream has lost its end. They answer at once.
            await asyncio.sleep(_GREETING_S)
        self._has_entered = True

    async def _find_start(self) -> int:
        """Makes the state that the stream goes on from; returns the index of its last entry."""
        ends, newest = await self._stream.ends(), await self._stream.newest_snapshot()
        if newest is not None or ends.first > 1:
            await self._restore(ends.first - 1)
            ends = await self._stream.ends()  # the snapshot may be newer than the first answer
            if self.replica.last_index > ends.last:
                raise StorageDamagedError(
                    f"the stream ends at entry {ends.last}, but its snapshot holds "
                    f"{self.replica.last_index}: its servers lost data; restore a backup into a "
                    "new stream"
                )
        elif ends.last == 0:
            await self._found()
            ends = await self._stream.ends()
        else:
            await self._check_first_entry()
        return ends.last

    async def _found(self) -> None:
        if not self._config.bootstrap:
            raise StartupError(
                f"the stream of cell {self._config.cell} is empty: restore a backup if it is lost "
                "(gaia restore --engine), or start once with --bootstrap to create the cluster"
            )
        level = announced_level(self._config.consensus)
        command = founding_command(uuid.uuid4().hex, level, self._config, self._clock)
        if await self._stream.found(command):
            log.info("founded", cell=self._config.cell)

    async def _check_first_entry(self) -> None:
        """Raises `StartupError` for a stream that something else has written."""
        entries = await self._stream.read(1, 1)
        if not entries or not begins_cell(entries[0].data):
            raise StartupError(
                f"the stream of cell {self._config.cell} holds something else than a cluster's "
                "log: choose another --cell, or delete that stream"
            )

    async def _follow(self) -> None:
        """Begins to take entries after the last applied one, and none of an earlier call."""
        machine = self.replica.applier.machine
        self.presence.own.cluster_id = machine.cluster_id
        self._followed += 1
        number = self._followed

        def on_entry(entry: StreamEntry) -> None:
            if number == self._followed:
                self.replica.on_entry(entry)

        await self._stream.follow(machine.applied_index + 1, on_entry)

    async def _restore(self, at_least: int) -> None:
        """Makes the newest snapshot the state."""
        self._restoring = await load_newest(self._stream, self.folder, self._disk, at_least)
        self._restorer.start(self._restoring)
        await self.replica.applier.wait_applied(self._restoring.index)

    def _on_restored(self, summary: SnapshotSummary) -> None:
        if self._restoring is not None:
            self.replica.restored(self._restoring)
        self.snapshots.note(summary)
        self._on_state_loaded()

    async def stop(self) -> None:
        """Stops all parts."""
        await asyncio.gather(*map(end_task, self._tasks))
        await self.erasure.stop()
        await self.replica.stop()
        await self.snapshots.stop()
        await self._restorer.stop()
        self.on_status()

    def _start_task(self, work: Coroutine[None, None, None], name: str) -> None:
        task = asyncio.create_task(work, name=name)
        self._tasks.add(task)
        task.add_done_callback(self._task_ended)

    def _task_ended(self, task: asyncio.Task[None]) -> None:
        self._tasks.discard(task)
        error = None if task.cancelled() else task.exception()
        if isinstance(error, GaiaError):
            self.replica.fail(error)
        elif error is not None:
            log.error("replica_bug", exc_info=error)
            self.replica.fail(InvariantError(f"internal error in {task.get_name()}: {error!r}"))

    # --- the other replicas ---

    async def _announce_always(self) -> None:
        while True:
            self._announce_now.clear()
            with suppress(UnavailableError):
                await self.announce()
            with suppress(TimeoutError):
                async with asyncio.timeout(EVERY_S):
                    await self._announce_now.wait()

    async def announce(self, *, leaving: bool = False) -> None:
        """Tells the other replicas how this one is; raises `UnavailableError`."""
        own, machine = self.presence.own, self.replica.applier.machine
        index, state_hash = machine.state_hash() or (0, b"")
        own.cluster_id, own.wall_ms = machine.cluster_id, self._clock.wall_ms()
        own.applied.index, own.applied.state_hash = index, state_hash
        own.leaving, own.damage = leaving, self.replica.damage
        own.snapshot_index = self.snapshots.newest_index
        await self._stream.announce(own.SerializeToString())

    def _on_announced(self, data: bytes) -> None:
        said = self.presence.note(data, self._clock.wall_ms())
        if said is None:
            return
        self.snapshots.note_shared(said.snapshot_index)
        if said.damage:
            self.replica.report_damage(said.damage)
        mine = self.replica.applier.machine.state_hash(said.applied.index)
        if said.applied.index and mine is not None and mine[1] != said.applied.state_hash:
            self.replica.report_damage(
                f"the state after entry {said.applied.index} differs between {said.node_id} and "
                f"{self._config.node_id}: back up from the one whose data is right, and restore "
                "into a new stream; during an upgrade, first compare their GAIA_PREVIOUS_PYTHON"
            )

    def _silent_ms(self) -> dict[str, int]:
        return self.presence.silent_ms(self.replica.applier.machine.lost_peers())

    # --- ReplicaEvents ---

    def on_failed(self, error: GaiaError) -> None:
        self.on_status()
        self._tell_failed(error)

    def on_gap(self, index: int) -> None:
        log.info("snapshot_needed", first_index=index)
        self._followed += 1
        self._start_task(self._catch_up(index - 1), "catch-up")

    async def _catch_up(self, at_least: int) -> None:
        """Restores a snapshot that is newer than what this replica has applied."""
        while True:
            try:
                await self._restore(at_least)
                await self._follow()
                return
            except UnavailableError:
                await asyncio.sleep(_AGAIN_S)
            except StorageDamagedError:
                # The process must go on: its state may be the last copy.
                self.replica.report_damage(f"the stream lacks entry {at_least}: {LOST_DATA}")
                return

    def on_damage(self) -> None:
        self.on_status()
        if not self._has_entered:
            self.replica.fail(StorageDamagedError(self.replica.damage))
        elif self._config.data_dir:
            self._start_task(self._rescue(), "rescue")

    async def _rescue(self) -> None:
        """Writes the state to the data directory, where it outlives the process."""
        index = self.replica.applier.machine.applied_index
        path = Path(self._config.data_dir) / f"rescued-{index}.backup"
        for _ in range(2):  # the first wait may be for an older snapshot
            with suppress(UnavailableError):  # the stream does not take it, the folder has it
                await self.snapshots.take(_RESCUE_S)
            if await self._disk.run(partial(self.folder.keep, index, path)):
                log.warning("state_rescued", backup=str(path))
                return

    def on_status(self) -> None:
        self._topics.touch((STATUS_TOPIC,))

    def on_tick(self) -> None:
        self.snapshots.on_tick(self.resources.latest, patience=1 + self.presence.rank())
        self.erasure.on_tick(self._clock.wall_ms, self.presence.place)
        self._levels.on_tick()
        self._lost_peers.on_tick()
        self.resources.on_tick()

    def rank(self) -> int:
        return self.presence.rank()

    def clock_leads_ms(self) -> list[int]:
        return self.presence.clock_leads_ms()

    def speaks_for_all(self) -> bool:
        return self.presence.is_settled and self.presence.rank() == 0

"""A cell of replicas in one event loop, over the twin of an external stream."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace

from gaia.command.v1 import command_pb2

from gaia_grpc.config import ConsensusConfig, PeerConfig, StorageConfig, StreamConfig
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.stream.log import StreamLog
from gaia_grpc.state.machine import StateMachine
from tests.support.local_cluster import until
from tests.support.memory_stream import MemoryStream, StreamServers
from tests.support.virtual_time import VirtualClock


def replica_config(name: str) -> PeerConfig:
    """Returns the configuration of one replica. Its address is only a name."""
    return PeerConfig(
        node_id=name,
        listen=f"127.0.0.1:5005{name[1:]}",
        peer_listen="",
        peers=(),
        data_dir="",
        engine="nats://127.0.0.1:4222",
        cell="north",
        bootstrap=True,
        consensus=ConsensusConfig(tick_ms=10),
        stream=StreamConfig(resend_ms=50),
    )


def machine_of(log: StreamLog) -> StateMachine:
    """Returns the state of a started replica."""
    return log._running().replica.applier.machine


def large(size_bytes: int, fill: bytes = b"x") -> bytes:
    """Returns a command of a little more than this size, which adds four tasks."""
    task = command_pb2.TaskSpec(task_type="t", payload=fill * (size_bytes // 4 // len(fill)))
    body = command_pb2.EnqueueTasks(tasks=[task] * 4)
    return command_pb2.Command(enqueue_tasks=body).SerializeToString()


def pieces_in(log: StreamLog) -> int:
    """Returns how many pieces of large commands the state holds."""
    return sum(map(len, machine_of(log)._pieces._pieces.values()))


class StreamCell:
    """Replicas by name."""

    def __init__(self, servers: StreamServers | None = None) -> None:
        self.servers = servers or StreamServers()
        self.logs: dict[str, StreamLog] = {}
        self.streams: dict[str, MemoryStream] = {}
        self.clocks: dict[str, Clock] = {}
        self.storage = StorageConfig()
        self.agreed_index = 0
        """Index of the last comparison."""

    async def start(self, name: str, **options: object) -> StreamLog:
        """Starts a replica; returns when it has applied the stream."""
        stream = self.streams[name] = MemoryStream(self.servers)
        config = replace(replica_config(name), storage=self.storage, **options)
        self.logs[name] = StreamLog(config, stream, clock=self.clocks.get(name, VirtualClock()))
        await self.logs[name].start()
        return self.logs[name]

    async def stop(self, name: str) -> None:
        await self.logs.pop(name).stop()

    async def agree(self) -> bytes:
        """Waits until all replicas have applied the whole stream; returns the hash of the state.

        Replicas go on adding entries, so they are compared at one index.
        """
        index = self.agreed_index = self.servers.last
        await until(lambda: min(log.status().applied_index for log in self.logs.values()) >= index)
        hashes = {log.status(index).state_hash for log in self.logs.values()}
        assert len(hashes) == 1
        return hashes.pop()


@asynccontextmanager
async def running_cell(*names: str, cell: StreamCell | None = None) -> AsyncIterator[StreamCell]:
    """Starts replicas one after the other, and stops all at the end."""
    cell = cell or StreamCell()
    try:
        for name in names:
            await cell.start(name)
        yield cell
    finally:
        for name in list(cell.logs):
            await cell.stop(name)

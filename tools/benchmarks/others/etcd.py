"""Three members of etcd with their default durability: an answer means fsync at a majority."""

import asyncio
import itertools
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Any

import grpc
from google.protobuf.empty_pb2 import Empty
from google.protobuf.unknown_fields import UnknownFieldSet

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.http2.choice import GRPCIO, open_channel
from gaia_grpc.testing.process import free_ports
from tools.benchmarks.others.install import MissingError, find_program
from tools.benchmarks.others.system import PAYLOAD, System, run_server, wait_until_it_works

PUT = "/etcdserverpb.KV/Put"
STATUS = "/etcdserverpb.Maintenance/Status"
MEMBERS = 3


def encode_put(key: bytes, value: bytes) -> bytes:
    """Returns a PutRequest, whose fields 1 and 2 are the key and the value, of up to 127 bytes."""
    return b"\x0a" + bytes([len(key)]) + key + b"\x12" + bytes([len(value)]) + value


@asynccontextmanager
async def start_etcd(folder: Path) -> AsyncIterator[System]:
    """Starts the members; a write puts a new key at their leader."""
    etcd = find_program("etcd", "etcd-server")
    ports = free_ports(2 * MEMBERS)
    members = [
        (f"m{number}", f"http://127.0.0.1:{ports[2 * number]}", ports[2 * number + 1])
        for number in range(MEMBERS)
    ]
    cluster = ",".join(f"{name}={peer_url}" for name, peer_url, _ in members)
    async with AsyncExitStack() as stack:
        # No member answers before a majority runs, so they start at the same time.
        async with asyncio.TaskGroup() as group:
            starts = []
            for name, peer_url, port in members:
                client_url = f"http://127.0.0.1:{port}"
                command = [
                    *etcd, "--name", name, "--data-dir", str(folder / name),
                    "--listen-peer-urls", peer_url, "--initial-advertise-peer-urls", peer_url,
                    "--listen-client-urls", client_url, "--advertise-client-urls", client_url,
                    "--initial-cluster", cluster, "--initial-cluster-state", "new",
                ]  # fmt: skip
                member = run_server(command, port, folder / f"{name}.log")
                starts.append(group.create_task(stack.enter_async_context(member)))
        channels = [
            await stack.enter_async_context(
                open_channel(GRPCIO, f"127.0.0.1:{port}", CONNECT_OPTIONS)
            )
            for *_, port in members
        ]
        leader = await wait_until_it_works(lambda: _find_leader(channels))
        put: grpc.aio.UnaryUnaryMultiCallable[bytes, bytes] = leader.unary_unary(PUT)
        numbers = itertools.count()

        async def write() -> None:
            await put(encode_put(b"%d" % next(numbers), PAYLOAD), wait_for_ready=True)

        await wait_until_it_works(write)
        yield System(write, pids=[start.result() for start in starts])


async def _find_leader(channels: Sequence[grpc.aio.Channel]) -> grpc.aio.Channel:
    """A follower would forward each write, and so be slower."""
    for channel in channels:
        ask: Any = channel.unary_unary(STATUS)
        status = _fields_of(await ask(b""))
        if _fields_of(status[1])[2] == status.get(4):  # the member's own id, and the leader's
            return channel
    raise MissingError("etcd has no leader")


def _fields_of(message: bytes) -> dict[int, Any]:
    fields: Any = UnknownFieldSet(Empty.FromString(message))
    return {each.field_number: each.data for each in fields}

"""Real peers with the real limits and a cap on their memory, under more than they allow.

`-rP` shows the figures. It needs Linux, and 2,500 open files.
"""

import asyncio
import gzip
import os
import re
import resource
from contextlib import AsyncExitStack, suppress
from itertools import chain
from pathlib import Path

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.common import open_files
from gaia_grpc.common.credentials import read_credentials
from gaia_grpc.common.peer_names import CLUSTER
from gaia_grpc.http2.choice import NGHTTP2, TRANSPORTS, VARIABLE, open_channel
from gaia_grpc.http2.tls import ClientTls, TlsSession, client_context
from gaia_grpc.testing import Cluster
from tests.e2e.support import report
from tests.http2 import frames as f
from tests.support.patience import PATIENCE_S

pytestmark = [pytest.mark.e2e, pytest.mark.uncounted]

MIB = 1 << 20
CAP_BYTES = 1_536 * MIB
"""With the stacks of threads, most of which is never used."""
CHECK = "/grpc.health.v1.Health/Check"
ENQUEUE = "/gaia.task.v1.TaskService/EnqueueTask"
GET = "/gaia.task.v1.TaskService/GetTask"
REFLECT = "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"
LONG = bool(os.environ.get("GAIA_LONG"))
SLOW_ELECTIONS = {
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MIN_MS": "1000" if LONG else "3000",
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MAX_MS": "1500" if LONG else "3500",
}
"""A garbage collection over all open calls takes 0.1 s of CPU, and longer on a busy machine."""
IDLE_CONNECTIONS = 1_000 if LONG else 100
HANDSHAKES = 1_000 if LONG else 300
"""On a busy machine 1,000 take longer than the 20 s that a peer allows for one."""
CALLS = 20_000 if LONG else 3_000
"""Of one connection; a whole peer allows 4,000."""
FLOOD_S = 60
ROUND_TRIP = f.frame(f.SETTINGS)
"""A flood waits for the response to it, and so stays within its window."""


def memory(cluster, node, field="VmRSS"):
    status = Path(f"/proc/{cluster.peer(node).pid}/status").read_text()
    return int(re.search(rf"{field}:\s+(\d+)", status)[1]) << 10


def capped_cluster(variables, *, secure):
    open_files.raise_limit()
    with Cluster(3, secure=secure, environment={VARIABLE: NGHTTP2, **variables}) as cluster:
        for node in cluster.node_ids:
            resource.prlimit(cluster.peer(node).pid, resource.RLIMIT_DATA, (CAP_BYTES, CAP_BYTES))
        yield cluster


@pytest.fixture
def open_cluster():
    yield from capped_cluster(SLOW_ELECTIONS, secure=False)


@pytest.fixture
def secure_cluster():
    yield from capped_cluster({} if LONG else SLOW_ELECTIONS, secure=True)


async def term_of(cluster):
    async with cluster.client(timeout=PATIENCE_S) as client:
        await client.tasks.enqueue("grade")
        return (await client.cluster.status()).term


async def test_many_handshakes_at_once_cost_no_leadership_and_under_100_kb_each(secure_cluster):
    cluster, loop = secure_cluster, asyncio.get_running_loop()
    term, leader = await term_of(cluster), await cluster.aio.leader()
    address, ca = cluster.address(leader), read_credentials(Path(cluster.credentials)).ca
    # All first messages are ready, so they reach the peer faster than real devices could send them.
    sessions = [TlsSession(client_context(ca, None), CLUSTER) for _ in range(HANDSHAKES)]
    for session in sessions:
        session.shake_hands(b"")

    async def finish(session, wire):
        while session.shake_hands(await wire.reader.read(MIB)) is None:
            assert not wire.reader.at_eof()
        wire.send(session.output() + session.encrypt(f.PREFACE + f.call(1, CHECK)))
        received = b""
        while f.message(b"\x08\x01") not in received:
            received += session.decrypt(await wire.reader.read(MIB))
            assert not wire.reader.at_eof()

    before = memory(cluster, leader)
    async with AsyncExitStack() as stack:
        wires = [await stack.enter_async_context(f.connected(address, b"")) for _ in sessions]
        began_s = loop.time()
        for session, wire in zip(sessions, wires, strict=True):
            wire.send(session.output())
        await asyncio.gather(*map(finish, sessions, wires, strict=False))
        took_s, each = loop.time() - began_s, (memory(cluster, leader) - before) / HANDSHAKES
    report(f"{HANDSHAKES:,} handshakes took {took_s:.1f} s, and {each / 1_000:.0f} kB each")
    assert each < 100_000
    assert await term_of(cluster) == term


async def test_an_idle_connection_with_tls_takes_under_100_kb_also_after_a_large_call(
    secure_cluster,
):
    cluster = secure_cluster
    tls = ClientTls(read_credentials(Path(cluster.credentials)).ca, CLUSTER)
    async with AsyncExitStack() as stack:
        for what, request in (
            ("a small call", b""),
            ("100 kB", b"\x7a\xa0\x8d\x06" + bytes(100_000)),
        ):
            before = memory(cluster, "n1")
            for _ in range(IDLE_CONNECTIONS):
                channel = open_channel(NGHTTP2, cluster.address("n1"), (), tls)
                await stack.enter_async_context(channel)
                await channel.unary_unary(CHECK)(request)
            each = (memory(cluster, "n1") - before) / IDLE_CONNECTIONS
            report(f"an idle connection after {what}: {each / 1_000:.0f} kB")
            assert each < 100_000


def pings():
    yield f.ping() * 10_000


def settings():
    for _ in range(CALLS // 200):
        yield f.frame(f.SETTINGS) * 1_000


def resets():
    for number in f.numbers(2 * CALLS):
        yield f.request(number, ENQUEUE) + f.reset(number)


def open_calls():
    for number in f.numbers(CALLS):
        yield f.request(number, ENQUEUE)


def swelling_headers():
    first = f.request_block(ENQUEUE)
    yield f.headers(1, first + f.block([("a", "b" * 4_000)], indexed=True))
    for number in f.numbers(CALLS)[1:]:
        yield f.headers(number, first + b"\xbe" * (3 if number % 10 > 1 else 30))


def unfinished_requests():
    for number in f.numbers(2):
        yield f.request(number, ENQUEUE) + f.data(number, f.message(b"", length=32 * MIB))
        for _ in range(31 * 8):
            yield f.data(number, bytes(MIB // 8))
            yield ROUND_TRIP


BOMB = f.message(gzip.compress(bytes(31 * MIB)), 1)


def swelling_requests():
    for number in f.numbers(10):
        yield f.request(number, ENQUEUE, {"grpc-encoding": "gzip"}) + f.data(number, BOMB)


def unread_responses():
    symbol = f.message(b"\x22\x18gaia.task.v1.TaskService")
    for number in f.numbers(500):
        yield f.request(number, REFLECT) + f.data(number, symbol * 3)


@pytest.mark.parametrize(
    "flood",
    [
        *(pings, open_calls, unfinished_requests, swelling_requests),
        *(
            pytest.param(each, marks=pytest.mark.long)
            for each in (settings, resets, swelling_headers, unread_responses)
        ),
    ],
)
async def test_a_flood_of_eight_connections_costs_neither_leadership_nor_memory(
    open_cluster, flood
):
    cluster = open_cluster
    term, leader = await term_of(cluster), await cluster.aio.leader()
    before = memory(cluster, leader)

    async def send(wire):
        acknowledged = asyncio.Semaphore(0)

        async def read():
            while (found := await wire.next()) is not None:
                if (found.kind, found.flags) == (f.SETTINGS, f.ACK):
                    acknowledged.release()
            timeout.reschedule(0)

        with suppress(ConnectionError, TimeoutError):
            async with asyncio.timeout(FLOOD_S) as timeout:
                reading = asyncio.create_task(read())
                try:
                    await acknowledged.acquire()
                    for part in chain([f.frame(f.SETTINGS, f.ACK)], flood(), [ROUND_TRIP]):
                        wire.send(part)
                        await (
                            acknowledged.acquire() if part is ROUND_TRIP else wire.writer.drain()
                        )
                    await asyncio.wait([reading], timeout=5)
                finally:
                    reading.cancel()

    async with AsyncExitStack() as stack:
        wires = [
            await stack.enter_async_context(f.connected(cluster.address(leader))) for _ in range(8)
        ]
        await asyncio.gather(*map(send, wires))
        term_after = await term_of(cluster)
    grown = memory(cluster, leader, "VmHWM") - before
    limits = sorted(set(re.findall(r"limit=(\w+)", cluster.log(leader))))
    report(f"{flood.__name__}: at most {grown // MIB} MiB more; {limits}")
    assert term_after == term
    assert grown < 384 * MIB
    assert "Traceback" not in cluster.log(leader)


@pytest.fixture(params=TRANSPORTS)
def single_peer(request):
    with Cluster(1, environment={VARIABLE: request.param}) as cluster:
        resource.prlimit(cluster.peer("n1").pid, resource.RLIMIT_DATA, (1 << 30, 1 << 30))
        yield cluster


async def test_unread_responses_of_1_mib_grow_a_peer_by_at_most_300_mib(single_peer):
    cluster, count = single_peer, 4_000 if LONG else 400
    async with (
        cluster.client(timeout=PATIENCE_S) as client,
        f.connected(cluster.address("n1")) as wire,
    ):
        task_id = (await client.tasks.enqueue("grade", bytes(MIB))).task_id
        request = task_pb2.GetTaskRequest(task_id=task_id).SerializeToString()
        before, (*numbers, last) = memory(cluster, "n1"), f.numbers(count + 1)
        wire.send(f.frame(f.SETTINGS, f.ACK))
        wire.send(b"".join(f.call(number, GET, request) for number in numbers) + f.call(last, GET))
        while (found := await wire.next()).stream != last:
            if found.kind == f.PING:
                wire.send(f.frame(f.PING, f.ACK, payload=found.payload))
        assert len((await client.tasks.get(task_id)).task.payload) == MIB
        grown = memory(cluster, "n1", "VmHWM") - before
    report(f"{count} unread responses: at most {grown // MIB} MiB more")
    assert grown < 300 * MIB

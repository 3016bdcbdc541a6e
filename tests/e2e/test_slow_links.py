"""Peers on a slow line: a large batch holds up no other write, and costs no leader its office."""

import asyncio
import json
from asyncio.subprocess import PIPE
from itertools import cycle
from typing import Any

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.testing.injured import InjuredCluster
from tests.e2e.support import report
from tests.support.forked_commands import python_command
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

SLOWER = 5
"""The line and the elections, compared with 100 Mbit/s and the defaults: then a busy machine can't
delay heartbeats as much as a line that is in use."""
LINE_BYTES_PER_S = 100e6 / 8 / SLOWER
ELECTIONS = {
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MIN_MS": str(SLOWER * 300),
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MAX_MS": str(SLOWER * 500),
}
DELAY_S = 0.01
"""One way: an answer takes 20 ms."""
BATCH = [task_pb2.NewTask(task_type="large", payload=bytes(4 << 10))] * 1_000
BATCH_EVERY_S = 5.0
CLASS = ("--students", "10", "--minutes", "1", "--speed", "10", "--json")


def slow_down(cluster: InjuredCluster) -> None:
    """Gives each peer one line to the others."""
    for source in cluster.node_ids:
        cluster.network.limit(source, cluster.node_ids, LINE_BYTES_PER_S)
        for target in cluster.node_ids:
            if target != source:
                cluster.network.delay(source, target, DELAY_S)


async def hold_class(cluster: InjuredCluster) -> dict[str, Any]:
    """Runs `gaia demo` on the cluster; returns its report."""
    process = await asyncio.create_subprocess_exec(
        *python_command(), "-m", "gaia_grpc", "demo", *CLASS,
        "--cluster", ",".join(cluster.addresses), stdout=PIPE, stderr=PIPE,
    )  # fmt: skip
    try:
        output, errors = await process.communicate()
    finally:
        if process.returncode is None:
            process.kill()
            await process.wait()
    assert process.returncode == 0, (output, errors)
    found: dict[str, Any] = json.loads(output)
    return found


async def write_until(done: asyncio.Event, client: Client, answered: list[float]) -> None:
    """Adds one small task after the other; notes how long each took."""
    loop = asyncio.get_running_loop()
    while not done.is_set():
        began_s = loop.time()
        await client.tasks.enqueue("small")
        answered.append(loop.time() - began_s)


@pytest.mark.long
async def test_a_class_goes_on_while_large_batches_arrive() -> None:
    async with (
        InjuredCluster(3, settings=PATIENT, environment=ELECTIONS) as cluster,
        cluster.client() as client,
    ):
        slow_down(cluster)
        term = cluster.status("n1").term
        done, small_s = asyncio.Event(), list[float]()
        batches_s, passed = list[float](), list[int]()
        loop = asyncio.get_running_loop()
        async with asyncio.TaskGroup() as group:
            lesson = group.create_task(hold_class(cluster))
            writing = group.create_task(write_until(done, client, small_s))
            for node_id in cycle(cluster.node_ids):
                async with Client.connect(cluster.address(node_id), timeout=PATIENCE_S) as other:
                    began_s, before = loop.time(), len(small_s)
                    added = await other.tasks.enqueue_batch(BATCH)
                assert len(added.tasks) == len(BATCH)
                batches_s.append(loop.time() - began_s)
                passed.append(len(small_s) - before)
                await asyncio.wait({lesson}, timeout=BATCH_EVERY_S)
                if lesson.done():
                    break
            done.set()
        await writing
        report(f"batches took {[f'{each:.2f}' for each in batches_s]} s; {passed} others passed")
        report(f"longest of {len(small_s)} small writes: {max(small_s):.3f} s")
        report(f"elections: {cluster.status('n1').term - term}")
        assert lesson.result()["reconciled"]
        assert min(passed) > 1, "other writes were answered while a batch was on its way"
        assert cluster.status("n1").term == term
        await cluster.aio.assert_equal_logs_and_hashes()
